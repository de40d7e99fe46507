//! The sentences of an explanation that follow a call from the rule that matches it to its destination.

use tandem_model::list_entry::is_withheld;
use tandem_model::{
    DispatchRule, HoursPolicy, ReasonCode, RuleExit, RuleHop, Timestamp, attribute,
};

use super::search::Search;
use super::{account, label, list, policies, quoted};
use crate::call_path::Stop;
use crate::links::written;
use crate::{CallPath, CallTime, RuleLinks};

/// The `cause` of a call that a rule has taken. `admitted` is its first clause, which names the trunk.
pub(super) fn cause(search: &Search<'_>, path: &CallPath, admitted: &str) -> String {
    let wrong_keys = path.wrong_keys().iter().filter_map(|(index, key)| {
        let rule = name(path.rule(*index)?);
        Some(format!(" The menu of rule {rule} has no key {key}."))
    });
    steps(search, path, admitted) + &String::from_iter(wrong_keys)
}

fn steps(search: &Search<'_>, path: &CallPath, admitted: &str) -> String {
    let first = path.rule(0).map(name).unwrap_or_default();
    let reason = search.routed.reason();
    if reason == Some(ReasonCode::OpenRelay) {
        return format!(
            "{admitted} without a password or an address of its own, so rule {first} does not forward it to the dialled number."
        );
    }
    if path.hops().is_empty() {
        let conjunction = if reason == Some(ReasonCode::BadRoomName) {
            "but"
        } else {
            "and"
        };
        return format!("{admitted}, {conjunction} rule {}", end(search, path));
    }
    let mut text = format!("{admitted}, and rule {first} takes it.");
    for (index, hop) in path.hops().iter().enumerate() {
        text += &step(hop, path.rule(index), path.time());
        text += &side(search, path, index).unwrap_or_default();
    }
    if path.rule(path.hops().len()).is_some() {
        text += &format!(" Rule {}", end(search, path));
    }
    text
}

fn name(rule: &DispatchRule) -> String {
    label(rule.id.as_str(), &rule.spec.name)
}

/// `rule` is the one that the call leaves, if the catalog has it.
fn step(hop: &RuleHop, rule: Option<&DispatchRule>, time: CallTime) -> String {
    let is_closed = hop.exit == RuleExit::Closed;
    let open = rule
        .filter(|_| !is_closed)
        .and_then(|rule| openness(rule, time));
    let callback = rule
        .filter(|_| hop.exit == RuleExit::Forward)
        .and_then(policies::callback);
    let cause = rule
        .filter(|_| is_closed)
        .and_then(|rule| closure(rule, hop.time));
    format!(
        "{} Rule {}{} passes the call on to {}, because {}.",
        open.unwrap_or_default(),
        label(hop.rule.as_str(), &hop.rule_name),
        callback.unwrap_or_default(),
        hop.target,
        cause.unwrap_or_else(|| hop.exit.cause())
    )
}

/// A sentence on the hop with this index, if its target is a split.
fn side(search: &Search<'_>, path: &CallPath, index: usize) -> Option<String> {
    let exit = path.hops().get(index)?.exit;
    let text = path.rule(index)?.spec.target(exit)?.rule()?;
    let split = search.routing.catalog().target_split(text)?;
    let place = path
        .region()
        .filter(|_| !split.regions().is_empty())
        .map(|region| format!(" in the region {region}"))
        .unwrap_or_default();
    let text = quoted(text);
    Some(if is_withheld(search.call.caller) {
        format!(
            " That is one side of the split {text}{place}, and a caller without a number may get any."
        )
    } else {
        format!(" That is this caller's side of the split {text}{place}.")
    })
}

/// Why a rule was closed at this instant, as a clause.
fn closure(rule: &DispatchRule, at: Timestamp) -> Option<String> {
    let policy = rule.spec.attributes.hours_policy()?;
    let by_hand =
        (policy.is_overridden() && !policy.is_open(at)).then(|| "it is closed by hand".to_owned());
    let by_hours = policy
        .hours()
        .filter(|hours| !hours.is_open(at))
        .map(|hours| {
            let schedule = quoted(written(rule, attribute::HOURS_OPEN).unwrap_or_default());
            let time = hours.describe_time(at);
            format!("it is closed on {time}, which is outside its hours {schedule}")
        });
    let clauses = Vec::from_iter(by_hand.into_iter().chain(by_hours));
    (!clauses.is_empty()).then(|| clauses.join(", and "))
}

/// A sentence on a rule that could be closed, but is not.
fn openness(rule: &DispatchRule, time: CallTime) -> Option<String> {
    let policy = rule.spec.attributes.hours_policy();
    let at = time.instant().filter(|_| !time.is_closed(rule))?;
    if time == CallTime::At(at) && policy.is_some_and(HoursPolicy::is_overridden) {
        return Some(format!(" Rule {} is opened by hand.", name(rule)));
    }
    let local_time = policy?.hours()?.describe_time(at);
    Some(format!(" Rule {} is open on {local_time}.", name(rule)))
}

/// The sentences on the last rule. They begin with its name.
fn end(search: &Search<'_>, path: &CallPath) -> String {
    let rule = path.last_rule();
    let name = name(rule);
    let open = openness(rule, path.time()).unwrap_or_default();
    let callback = policies::callback(rule).unwrap_or_default();
    match (path.stop(), policies::refusal(rule)) {
        (Some(Stop::AsksPin), _) => format!("{name} asks for a PIN."),
        (Some(Stop::Rejection { reason, .. }), _) if reason != ReasonCode::RefusedByRule => {
            format!("{name} {}.", failure(reason))
        }
        (_, Some(status)) => format!("{name}{callback} refuses it with {status}.{open}"),
        (_, None) => {
            let room = search.routed.room.as_deref().unwrap_or_default();
            let sentences = [
                account::callees(search),
                repeated_ringing(rule),
                agents(path),
                Some(policies::parties(rule, path.region())),
                path.chosen_agent()
                    .map(|name| format!(" This caller gets the agent {}.", quoted(name))),
                further_links(search, path),
            ];
            let sentences: String = sentences.into_iter().flatten().collect();
            format!("{name}{callback} sends it to room {room:?}.{open}{sentences}")
        }
    }
}

/// The predicate of a sentence whose subject is the last rule.
fn failure(reason: ReasonCode) -> &'static str {
    if reason == ReasonCode::BadRoomName {
        "makes no valid room name from its prefix and the number"
    } else if reason == ReasonCode::WrongPin {
        "has another PIN than the dialled one"
    } else if reason == ReasonCode::NoMenuChoice {
        "ends the call, because the caller presses no key of its menu"
    } else if reason == ReasonCode::TooManyRules {
        "ends the call, which has continued at too many targets"
    } else if reason == ReasonCode::OutsideRegions {
        "ends the call, because its target has none of the call's regions"
    } else {
        "ends the call, because no call can continue at its target"
    }
}

fn repeated_ringing(rule: &DispatchRule) -> Option<String> {
    let ring = rule.spec.attributes.ring_policy()?;
    let timeout = written(rule, attribute::WAIT_TIMEOUT)?;
    ring.fallback
        .is_none()
        .then(|| format!(" If none answers, they ring again for up to {timeout}."))
}

/// Names the agents of a rule that the reader has only met as a target.
fn agents(path: &CallPath) -> Option<String> {
    path.hops().last()?.next_rule.as_ref()?;
    let names = path.last_rule().spec.room.agent_names();
    (!names.is_empty()).then(|| format!(" It requests the agent {}.", list(&names)))
}

fn further_links(search: &Search<'_>, path: &CallPath) -> Option<String> {
    let links: Vec<_> = RuleLinks::from_path(search.routing.catalog(), path)
        .nearest()
        .map(|link| format!("{} ({})", link.target(), link.condition()))
        .collect();
    (!links.is_empty()).then(|| {
        format!(
            " From there, calls can go on to {}.",
            links.join(", or to ")
        )
    })
}
