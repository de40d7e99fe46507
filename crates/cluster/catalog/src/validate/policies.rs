//! Checks the policies in the attributes of a rule, such as `tandem.wait.*`.
//!
//! A *policy* is a group of attributes with one prefix that says how the rule's calls are handled: `tandem.wait.*`,
//! `tandem.ring.*`, `tandem.route.*` or `tandem.voice.*`. Each may name an outbound trunk over which it calls phone
//! numbers.

use tandem_model::{
    DispatchRuleSpec, Fallback, RuleAttributes, RuleDirection, TrunkId, UrlAttribute, attribute,
};
use tandem_twiml::check_inline;

use crate::{Catalog, Refusal};

const FIELD: &str = "dispatch_rule.attributes";

/// Checks that the policies are well-formed, and that the trunks of their fallbacks exist.
pub(crate) fn check(catalog: &Catalog, attributes: &RuleAttributes) -> Result<(), Refusal> {
    check_syntax(attributes)?;
    for (policy, trunk) in fallback_trunks(attributes) {
        if !catalog.is_outbound_target(trunk) {
            let text = format!(
                "attribute tandem.{policy}.trunk is \"{trunk}\": write the id of an outbound trunk"
            );
            return Err(Refusal::invalid(FIELD, text));
        }
    }
    Ok(())
}

/// Checks the policies without looking for the trunks that they name.
pub(crate) fn check_syntax(attributes: &RuleAttributes) -> Result<(), Refusal> {
    check_tokens(attributes)?;

    /// Refuses a URL that was copied from an answer, and has lost its tokens.
    fn check_tokens(attributes: &RuleAttributes) -> Result<(), Refusal> {
        let lacks_token = |url: &UrlAttribute| {
            !attributes.sealed_urls().contains_key(url)
                && attributes
                    .get(url.name())
                    .is_some_and(|value| UrlAttribute::lacks_token(value))
        };
        match UrlAttribute::ALL.into_iter().find(lacks_token) {
            Some(url) => Err(Refusal::invalid(
                FIELD,
                format!(
                    "attribute {} has *** in place of a token: write the whole URL",
                    url.name()
                ),
            )),
            None => Ok(()),
        }
    }
    if let Some(name) = attributes
        .keys()
        .find(|name| name.starts_with(attribute::MACHINE_PREFIX))
    {
        let text = format!(
            "attribute {name} is set, but only the request for an outbound call detects machines: remove it"
        );
        return Err(Refusal::invalid(FIELD, text));
    }
    attributes
        .check()
        .map_err(|fault| Refusal::invalid(FIELD, fault.to_string()))?;
    match attributes.voice_policy() {
        Some(policy) => check_inline(policy).map_err(|fault| Refusal::invalid(FIELD, fault)),
        None => Ok(()),
    }
}

/// Refuses a routing policy (`tandem.route.*`) in a rule for outbound calls.
pub(super) fn check_direction(spec: &DispatchRuleSpec) -> Result<(), Refusal> {
    let options = spec.options.as_ref();
    let is_outbound = options.is_some_and(|options| options.direction == RuleDirection::Outbound);
    if is_outbound && spec.attributes.routing_policy().is_some() {
        let text = "the rule is for outbound calls: remove the attributes tandem.route.*";
        return Err(Refusal::invalid(FIELD, text));
    }
    Ok(())
}

/// The trunks over which the policies call numbers, each with the name of its policy.
pub(crate) fn fallback_trunks(
    attributes: &RuleAttributes,
) -> impl Iterator<Item = (&'static str, &TrunkId)> {
    let wait = attributes
        .wait_policy()
        .and_then(|policy| policy.fallback.as_ref());
    let ring = attributes
        .ring_policy()
        .and_then(|policy| policy.fallback.as_ref());
    let route = attributes
        .routing_policy()
        .and_then(|policy| policy.trunk.as_ref());
    let voice = attributes
        .voice_policy()
        .and_then(|policy| policy.trunk.as_ref());
    let named = [("route", route), ("voice", voice)]
        .into_iter()
        .filter_map(|(policy, trunk)| Some((policy, trunk?)));
    let of_fallbacks = [("wait", wait), ("ring", ring)].into_iter().filter_map(
        |(policy, fallback)| match fallback? {
            Fallback::Number(_, trunk) => Some((policy, trunk)),
            Fallback::Agent(_) | Fallback::Account(_) | Fallback::Room(_) => None,
        },
    );
    // A forwarded call also has a ring policy, and its error must name the attribute that the rule has.
    named.chain(of_fallbacks)
}
