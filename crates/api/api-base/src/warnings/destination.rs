//! Warnings about rules whose calls connect, but hardly as their writer has meant it.
//!
//! A *blocklist* is a rule that rejects the callers that it lists.

use std::collections::{BTreeSet, HashSet};
use std::hash::Hash;

use tandem_catalog::{ProjectCatalog, Property, is_broad, written_targets};
use tandem_dispatch::{precedence, takes_calls};
use tandem_model::{
    DestinationKind, DispatchRule, MediaConfig, PhoneNumber, Region, RoutingPolicy,
    RuleDestination, RuleDirection, RuleScope, TrunkId, WaitPolicy, attribute,
};
use tandem_ssml::SpokenText;
use tandem_twiml::{Document, Verb};

use super::references::quoted;
use super::scope::receives_number_of;

/// The most rules that one rule is ranked against, so that a write takes no longer in a large catalog.
const MAX_RANKED_RULES: usize = 1_000;
/// The most of those whose lists of trunks and numbers are compared.
const MAX_COMPARED_RULES: usize = 64;

/// Warns that the callers of a menu or a bot hear each other.
pub(super) fn shared_room(rule: &DispatchRule) -> Option<String> {
    let application = match RuleDestination::from_rule(&rule.spec).kind() {
        DestinationKind::Twiml => "TwiML application",
        DestinationKind::Bot => "bot",
        DestinationKind::Menu => "menu",
        DestinationKind::Agent
        | DestinationKind::Phone
        | DestinationKind::Number
        | DestinationKind::Room
        | DestinationKind::Rule
        | DestinationKind::Rejection => return None,
    };
    rule.spec.kind.is_shared().then(|| {
        format!("the callers of this {application} share one room, so they hear each other: give each caller a room (--individual call, or dispatch_rule_individual)")
    })
}

/// Warns of a blocklist that has lost its last caller. A rule that only closes some numbers needs no priority, and a
/// target only rejects the calls that are sent to it.
pub(super) fn empty_blocklist(rule: &DispatchRule) -> Option<String> {
    let spec = &rule.spec;
    let closes_numbers = !spec.scope.numbers.is_empty() && spec.priority() == 0;
    let is_deliberate = closes_numbers || spec.is_target_only();
    (rejects(rule) && !spec.selects_callers() && !is_deliberate).then(|| {
        "this rule lists no callers, so it rejects everybody whom no other rule takes first: if it is a blocklist, list the callers (--callers, or inbound_numbers), or delete it".to_owned()
    })
}

/// Warns that blocked callers get through. `rule` may be the blocklist, or the rule that admits them.
pub(super) fn outranked_blocklist(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let (blocklist, winner) = outranked_pairs(rule, catalog, |blocklist, other| {
        is_blocklist(blocklist) && admits_everybody(other)
    })
    .find(|(blocklist, other)| share_calls(&blocklist.spec.scope, &other.spec.scope))?;
    Some(format!(
        "rule {} comes before the blocklist {}, so blocked callers get through: {}",
        label(winner),
        label(blocklist),
        remedy(blocklist, winner)
    ))
}

/// Warns that a rule for whole trunks takes the calls of a rule that lists numbers, but no trunks. `rule` may be either.
pub(super) fn outranked_numbers(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let (loser, winner) = outranked_pairs(rule, catalog, |loser, winner| {
        selects_numbers_on_any_trunk(loser) && takes_whole_trunks(winner)
    })
    .find(|(loser, winner)| receives_number_of(winner, loser, catalog))?;
    let loser = label(loser);
    let winner = label(winner);
    Some(format!(
        "rule {winner} names its trunks, so it comes first and takes their calls to the numbers of rule {loser}: name the trunks in {loser} too (--trunks)"
    ))
}

/// Warns of an application that never runs, because its rule rejects every call.
pub(super) fn rejected_application(rule: &DispatchRule) -> Option<String> {
    let name = [
        attribute::VOICE_URL,
        attribute::VOICE_TWIML,
        attribute::STREAM_URL,
    ]
    .into_iter()
    .find(|name| rule.spec.attributes.contains_key(*name))?;
    rejects(rule).then(|| {
        format!(
            "{name} has no effect, because {} rejects every call: remove one of them",
            attribute::ROUTE_REFUSE
        )
    })
}

/// Warns of a forwarding to a name. Only some SIP servers can call one.
pub(super) fn forwarding_without_digits(rule: &DispatchRule) -> Option<String> {
    let destination = RuleDestination::from_rule(&rule.spec);
    let target = destination.target();
    let has_digits = target.bytes().any(|byte| byte.is_ascii_digit());
    let is_name = !has_digits && !rule.spec.forwards_to_dialled();
    (destination.kind() == DestinationKind::Number && is_name).then(|| {
        format!("calls are forwarded to {}, which is not a phone number: write one such as +14155550122, or ring an account (--phone)", quoted(target))
    })
}

/// Warns that a caller is answered for a sound, and is hung up in the same instant if the rule's phones are busy.
pub(super) fn answered_in_vain(rule: &DispatchRule) -> Option<String> {
    let attributes = &rule.spec.attributes;
    let ring = attributes.ring_policy()?;
    let wait = attributes.wait_policy()?;
    let is_forwarding = ring.accounts.is_empty();
    // An announcement before a forwarding is common, and promises no wait.
    let has_sound = wait.music.is_some() || (wait.announcement.is_some() && !is_forwarding);
    // An agent in the room keeps the caller.
    if !has_sound || rule.spec.names_agent() {
        return None;
    }
    if is_forwarding {
        return Some(format!(
            "callers are answered for the music, and are hung up at once if the forwarding fails: remove {}, or ring accounts (--phone) with {}",
            attribute::WAIT_MUSIC,
            attribute::WAIT_TIMEOUT
        ));
    }
    (ring.fallback.is_none() && wait.timeout.is_none()).then(|| {
        format!(
            "callers are answered for the music or announcement, and are hung up at once if the phones are busy or offline: set {} to ring them again, or set {}",
            attribute::WAIT_TIMEOUT,
            attribute::RING_FALLBACK
        )
    })
}

/// Warns of the first part of a rule's own TwiML that has no effect.
pub(super) fn skipped_twiml(rule: &DispatchRule) -> Option<String> {
    let document = own_twiml(rule)?;
    let part = document.skipped.first()?;
    Some(format!(
        "calls skip {part} in {}, because {}: correct or remove it",
        attribute::VOICE_TWIML,
        part.cause()
    ))
}

/// Warns of media settings that no call uses. A required encryption does count at a target.
pub(super) fn unused_media(rule: &DispatchRule) -> Option<String> {
    let media = rule
        .spec
        .media
        .as_ref()
        .filter(|_| rule.spec.is_target_only())?;
    let only_encryption = MediaConfig {
        encryption: media.encryption,
        ..MediaConfig::default()
    };
    let settings = if media.codecs.is_empty() {
        "the settings in media, except for a required encryption,"
    } else {
        "the codecs in media"
    };
    (*media != only_encryption).then(|| {
        format!("{settings} have no effect, because this rule is only a target, and a call keeps the media of its first rule: set them on that rule, or on the trunk")
    })
}

/// Warns of headers that only a rule for outbound calls would send.
pub(super) fn unsent_headers(rule: &DispatchRule) -> Option<String> {
    let headers = &rule.spec.options.as_ref()?.headers;
    (!headers.from_attributes.is_empty() && rule.direction() == RuleDirection::Inbound).then(|| {
        "attributes_to_headers has no effect on a rule for inbound calls: set it on the trunk"
            .to_owned()
    })
}

/// The regions to which the splits of a rule limit a share. A misspelt one would leave its share without calls.
pub(super) fn regions_of_shares(rule: &DispatchRule, catalog: &ProjectCatalog) -> Vec<Region> {
    let agents = rule
        .spec
        .attributes
        .routing_policy()
        .map(|policy| policy.agents.clone());
    let regions: BTreeSet<_> = written_targets(&rule.spec)
        .iter()
        .filter_map(|(_, text)| catalog.target_split(text))
        .chain(agents)
        .flat_map(|split| split.regions())
        .collect();
    Vec::from_iter(regions)
}

/// The texts of a rule's own TwiML or menu, and of its announcement.
pub(super) fn spoken_texts(rule: &DispatchRule) -> Vec<SpokenText> {
    let announcement = rule
        .spec
        .attributes
        .wait_policy()
        .and_then(|policy| {
            policy
                .announcement
                .as_deref()?
                .strip_prefix(WaitPolicy::TEXT_PREFIX)
        })
        .map(|text| SpokenText::from_markup(text, None, None));
    let menu = || rule.spec.attributes.menu_policy().map(Document::from);
    let verbs = own_twiml(rule).or_else(menu).unwrap_or_default().verbs;
    verbs
        .iter()
        .flat_map(Verb::spoken_texts)
        .chain(announcement)
        .collect()
}

pub(super) fn needs_recogniser(rule: &DispatchRule) -> bool {
    own_twiml(rule).is_some_and(|document| document.verbs.iter().any(Verb::needs_recogniser))
}

fn own_twiml(rule: &DispatchRule) -> Option<Document> {
    let text = rule.spec.attributes.voice_policy()?.twiml.as_deref()?;
    tandem_twiml::parse(text, None).ok()
}

/// The relevant pairs of a rule and one that comes before it. `rule` is one of the two, and one of a relevant pair must be
/// [broad](is_broad).
fn outranked_pairs<'a>(
    rule: &'a DispatchRule,
    catalog: &'a ProjectCatalog,
    is_relevant: fn(&DispatchRule, &DispatchRule) -> bool,
) -> impl Iterator<Item = (&'a DispatchRule, &'a DispatchRule)> {
    let others: Box<dyn Iterator<Item = _>> = if is_broad(rule) {
        Box::new(catalog.dispatch_rules())
    } else {
        Box::new(catalog.rules_with(Property::Broad))
    };
    others
        .take(MAX_RANKED_RULES)
        .filter(move |other| other.id != rule.id)
        .flat_map(move |other| [(rule, &**other), (&**other, rule)])
        .filter(move |&(loser, winner)| {
            let yields = winner.spec.pin.is_some() && loser.spec.rejects_listed_callers();
            is_relevant(loser, winner) && precedence(winner, loser).is_lt() && !yields
        })
        .take(MAX_COMPARED_RULES)
}

/// Blocklists do not count, because they have a warning of their own.
fn selects_numbers_on_any_trunk(rule: &DispatchRule) -> bool {
    let scope = &rule.spec.scope;
    scope.trunk_ids.is_empty()
        && !scope.numbers.is_empty()
        && !is_blocklist(rule)
        && takes_calls(rule)
}

fn takes_whole_trunks(rule: &DispatchRule) -> bool {
    let scope = &rule.spec.scope;
    !scope.trunk_ids.is_empty()
        && scope.numbers.is_empty()
        && !rule.spec.selects_callers()
        && takes_calls(rule)
}

fn remedy(blocklist: &DispatchRule, winner: &DispatchRule) -> &'static str {
    let scope = &blocklist.spec.scope;
    if scope.trunk_ids.is_empty() && !winner.spec.scope.trunk_ids.is_empty() {
        "name the trunks in the blocklist too (--trunks), and give it a higher priority (--priority)"
    } else if scope.inbound_numbers.is_empty() {
        "list the callers in the blocklist's inbound_numbers (--callers)"
    } else {
        "give the blocklist a higher priority (--priority)"
    }
}

fn rejects(rule: &DispatchRule) -> bool {
    rule.spec
        .attributes
        .routing_policy()
        .and_then(RoutingPolicy::refuses_all)
        .is_some()
}

fn is_blocklist(rule: &DispatchRule) -> bool {
    rejects(rule) && rule.spec.selects_callers() && takes_calls(rule)
}

/// A rule that names its callers is a deliberate exception from a blocklist.
fn admits_everybody(rule: &DispatchRule) -> bool {
    !rejects(rule) && !rule.spec.selects_callers() && takes_calls(rule)
}

fn share_calls(one: &RuleScope, other: &RuleScope) -> bool {
    overlap(&one.trunk_ids, &other.trunk_ids, TrunkId::as_str)
        && overlap(&one.numbers, &other.numbers, PhoneNumber::normalized)
}

/// An empty list matches everything.
fn overlap<'a, T, K: Eq + Hash>(one: &'a [T], other: &'a [T], key: impl Fn(&'a T) -> K) -> bool {
    if one.is_empty() || other.is_empty() {
        return true;
    }
    let keys: HashSet<K> = one.iter().map(&key).collect();
    other.iter().any(|value| keys.contains(&key(value)))
}

fn label(rule: &DispatchRule) -> String {
    match &*rule.spec.name {
        "" => quoted(rule.id.as_str()),
        name => quoted(name),
    }
}
