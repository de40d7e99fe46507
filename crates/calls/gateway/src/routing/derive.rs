//! Makes a changed copy of a dispatch rule for one call. The changes come from the *answer* of the rule's routing
//! callback, an HTTP request to an application. Later steps only see the copy, and need not know of the answer.
//!
//! The copy keeps the id, the regions, the media settings and `hide_phone_number` of its rule.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{Attributes, DispatchRule, Fallback, RuleAttributes, RuleKind, attribute};

use super::answer::{Answer, BadAnswer, wrong};

/// The rule with the changes of an answer.
pub(crate) fn with_answer(
    rule: &Arc<DispatchRule>,
    answer: &Answer,
) -> Result<Arc<DispatchRule>, BadAnswer> {
    if *answer == Answer::default() {
        return Ok(Arc::clone(rule));
    }
    let mut rule = DispatchRule::clone(rule);
    let spec = &mut rule.spec;
    spec.attributes = attributes(&spec.attributes, answer);
    spec.attributes
        .check()
        .map_err(|fault| BadAnswer(fault.without_value()))?;
    if let Some(room_name) = answer.room.clone() {
        spec.kind = RuleKind::Direct { room_name };
    }
    if let Some(metadata) = &answer.metadata {
        spec.metadata.clone_from(metadata);
    }
    if names_party(answer) {
        spec.room.agent_split = Box::default();
        if let Some(config) = &mut spec.room.config {
            config.agents.clear();
        }
    }
    if let Some(agent) = answer.agent.clone() {
        spec.room.config.get_or_insert_default().agents.push(agent);
    }
    Ok(Arc::new(rule))
}

/// Checks that the target of an answer's `forward` can be called. `rule` has the answer's changes.
pub(crate) fn check_target(
    rule: &DispatchRule,
    answer: &Answer,
    catalog: &ProjectCatalog,
) -> Result<(), BadAnswer> {
    let policy = rule.spec.attributes.routing_policy();
    let target = policy.and_then(|policy| policy.forward.as_ref());
    match target.filter(|_| has(&answer.attributes, attribute::ROUTE_FORWARD)) {
        Some(Fallback::Account(name)) if catalog.accounts().named(name).is_none() => {
            Err(wrong("forward", "write an account that exists"))
        }
        Some(Fallback::Number(_, trunk) | Fallback::Dialled(trunk))
            if catalog.first_trunk(trunk).is_none() =>
        {
            Err(wrong(
                "forward",
                "set tandem.route.trunk to an outbound trunk",
            ))
        }
        Some(Fallback::Rule(name)) => catalog
            .check_target(name)
            .map_err(|error| wrong("forward", &error.to_string())),
        Some(_) | None => Ok(()),
    }
}

fn attributes(of_rule: &Attributes, answer: &Answer) -> RuleAttributes {
    let mut attributes = of_rule.clone();
    attributes.remove(attribute::ROUTE_REFUSE);
    // The parameters of the rule's stream may have tokens for another server.
    if answer.attributes.contains_key(attribute::STREAM_URL) {
        attributes.retain(|name, _| !name.starts_with(attribute::STREAM_PREFIX));
    }
    if names_party(answer) {
        remove_parties(
            &mut attributes,
            has(&answer.attributes, attribute::RING_ACCOUNTS),
        );
    }
    // Case does not matter in the name of a header, so the answer's spelling replaces any other.
    attributes.retain(|name, _| {
        let is_replaced = || {
            answer
                .attributes
                .keys()
                .any(|other| other.eq_ignore_ascii_case(name))
        };
        !(name.starts_with(attribute::HEADERS_ADD) && is_replaced())
    });
    for (name, value) in &answer.attributes {
        if value.is_empty() {
            attributes.remove(name);
        } else {
            attributes.insert(name.clone(), value.clone());
        }
    }
    replace_trunks(&mut attributes, answer);
    attributes.into()
}

/// Makes the numbers that a callback has chosen leave only over `tandem.route.trunk`. The rule has its other trunks for
/// its own numbers.
fn replace_trunks(attributes: &mut Attributes, answer: &Answer) {
    for (fallback, trunk) in [
        (attribute::RING_FALLBACK, attribute::RING_TRUNK),
        (attribute::WAIT_FALLBACK, attribute::WAIT_TRUNK),
    ] {
        let Some(value) = answer.attributes.get(fallback) else {
            continue;
        };
        attributes.remove(trunk);
        if value.starts_with("number:")
            && let Some(allowed) = attributes.get(attribute::ROUTE_TRUNK).cloned()
        {
            attributes.insert(trunk.into(), allowed);
        }
    }
    // Without this attribute, `<Dial>` uses the trunk of the callback.
    if has(&answer.attributes, attribute::VOICE_URL)
        || has(&answer.attributes, attribute::VOICE_TWIML)
    {
        attributes.remove(attribute::VOICE_TRUNK);
    }
}

/// Whether the answer says whom the caller talks to: an agent, a bot, accounts, a forwarding, a rule or a TwiML script. The
/// party that the rule names is then removed, or both would talk to the caller.
fn names_party(answer: &Answer) -> bool {
    let attributes = &answer.attributes;
    let talks =
        has(attributes, attribute::STREAM_URL) && !has(attributes, attribute::STREAM_LISTEN);
    let others = [
        attribute::ROUTE_FORWARD,
        attribute::RING_ACCOUNTS,
        attribute::VOICE_URL,
        attribute::VOICE_TWIML,
    ];
    answer.agent.is_some() || talks || others.iter().any(|name| has(attributes, name))
}

/// Removes the rule's own choice of whom the caller talks to. A stream that only listens stays. So do the settings
/// `tandem.ring.*`, if the answer rings accounts.
fn remove_parties(attributes: &mut Attributes, rings_accounts: bool) {
    let talks = !has(attributes, attribute::STREAM_LISTEN);
    attributes.retain(|name, _| {
        let is_party = [
            attribute::ROUTE_AGENTS,
            attribute::ROUTE_FORWARD,
            attribute::VOICE_URL,
            attribute::VOICE_METHOD,
            attribute::VOICE_TWIML,
        ]
        .contains(&&**name)
            || name.starts_with(attribute::MENU_PREFIX)
            || (talks && name.starts_with(attribute::STREAM_PREFIX))
            || (!rings_accounts && name.starts_with(attribute::RING_PREFIX));
        !is_party
    });
}

fn has(attributes: &Attributes, name: &str) -> bool {
    attributes.get(name).is_some_and(|value| !value.is_empty())
}
