//! Checks the trunks and the URLs that the policies of a rule name.
//!
//! A *policy* is a group of attributes with one prefix that says how the rule's calls are handled: `tandem.wait.*`,
//! `tandem.ring.*`, `tandem.route.*` or `tandem.voice.*`. Each may name an outbound trunk over which it calls phone
//! numbers.

use tandem_model::{Fallback, RuleAttributes, TrunkId, UrlAttribute};

use crate::{ProjectCatalog, Refusal};

const FIELD: &str = "dispatch_rule.attributes";

/// Checks that the URLs are whole, and that the trunks exist. A trunk that the `stored` rule names already may have been
/// deleted since, which must not prevent other changes.
pub(crate) fn check(
    catalog: &ProjectCatalog,
    attributes: &RuleAttributes,
    stored: Option<&RuleAttributes>,
) -> Result<(), Refusal> {
    check_url_tokens(attributes)?;
    for (policy, trunk) in fallback_trunks(attributes) {
        let is_unchanged = stored
            .into_iter()
            .flat_map(fallback_trunks)
            .any(|former| former == (policy, trunk));
        if !is_unchanged && !catalog.is_outbound_target(trunk) {
            let text = format!(
                "attribute tandem.{policy}.trunk is \"{trunk}\": write the id of an outbound trunk"
            );
            return Err(Refusal::invalid(FIELD, text));
        }
    }
    Ok(())
}

/// Refuses a URL that was copied from an answer, and has lost its tokens.
pub(crate) fn check_url_tokens(attributes: &RuleAttributes) -> Result<(), Refusal> {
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
            Fallback::Number(_, trunk) | Fallback::Dialled(trunk) => Some((policy, trunk)),
            Fallback::Agent(_) | Fallback::Account(_) | Fallback::Room(_) | Fallback::Rule(_) => {
                None
            }
        },
    );
    // A forwarded call also has a ring policy, and its error must name the attribute that the rule has.
    named.chain(of_fallbacks)
}
