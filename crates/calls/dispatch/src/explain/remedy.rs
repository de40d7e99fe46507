//! Finds the changes that let a rejected call enter.
//!
//! Each change of a trunk or rule is tried on a copy of the catalog. So a remedy never suggests a change that would be
//! refused as a conflict, and includes the steps that only show after the first one.

use std::sync::Arc;

use tandem_catalog::{Draft, Object, plan};
use tandem_model::{
    AllowedAddress, CallerPattern, InboundTrunk, InboundTrunkSpec, InvalidNumber, PhoneNumber,
    ReasonCode, Stamps, Timestamp, TrunkId,
};

use super::predicate::{Comparison, Mismatch, has};
use super::quoted;
use super::search::Search;
use super::subject::Subject;
use crate::{Attempt, CallPathInput, PinInput, Refusal, Routed, Routing, Verdict};

/// The maximum number of trunks, and of rules, whose change is tried.
const MAX_TRIED: usize = 8;

/// A change that was tried: its steps in words, the catalog and matcher after it, and their decision on the call.
struct Trial {
    steps: Vec<String>,
    routing: Routing,
    routed: Routed,
}

/// The steps as sentences; empty if the call needs none.
pub(super) fn remedy(search: &Search<'_>) -> String {
    if search.needs_trunk() {
        return trunk_remedy(search);
    }
    if search.routed.decision.verdict != Verdict::Challenge {
        return sentences(&rule_steps(search));
    }
    // `|_| true` lets the caller pass the challenge, to find the steps that it needs after that.
    let routed = search
        .routing
        .route(&search.call, &CallPathInput::default(), |_| true);
    sentences(&steps_after_trunk(&Search::new(
        search.routing,
        &search.call,
        &routed,
    )))
}

/// The remedy for a call that no trunk admits: change one of the nearest trunks, or else create a new one.
fn trunk_remedy(search: &Search<'_>) -> String {
    if let Some(Subject::Trunk(nearest)) = search.trunks.first().map(|one| &one.subject)
        && search.routing.catalog().is_lent(&nearest.id)
    {
        return "The nearest trunk is a lent one. The operator must reserve the called number for this project, and let that trunk \
                admit the source and the caller. If you do not know the peer, change nothing."
            .to_owned();
    }
    let changed = try_nearest(search, &search.trunks, |routed| routed.trunk().is_some());
    let is_changed = changed.is_some();
    let Some(mut trial) = changed.or_else(|| try_new_trunk(search)) else {
        return "Let the peer send valid numbers in To and From, or admit its address with an inbound trunk that has \
                no numbers and no allowed_numbers."
            .to_owned();
    };
    trial.steps.extend(steps_after_trunk(&Search::new(
        &trial.routing,
        &search.call,
        &trial.routed,
    )));
    let mut text = sentences(&trial.steps);
    if search.routed.reason() == Some(ReasonCode::NoTrunk) {
        if is_changed {
            text +=
                " Or create a separate inbound trunk with the called number, and a rule for it.";
        }
        let only_lacks_trunk = |rule: &Comparison<'_>| {
            rule.mismatches == [Mismatch::NoTrunk] && rule.subject.trunk_ids().is_empty()
        };
        if search.rules.iter().any(only_lacks_trunk) {
            text += " Or set sip.calls_without_trunk = true, which admits calls from anybody.";
        }
    }
    text + " If you do not know the peer, change nothing."
}

/// The steps that remain once a trunk admits the call: its credentials, if it has any, and then a rule.
fn steps_after_trunk(search: &Search<'_>) -> Vec<String> {
    let protected = search
        .routed
        .trunk()
        .filter(|trunk| trunk.spec.auth.password.is_some());
    let credentials = protected.map(|trunk| {
        format!(
            "give the peer the username {:?} and the password of {}; if the peer cannot authenticate, remove \
             auth_username and auth_password, and list {} in allowed_addresses",
            trunk.spec.auth.username,
            Subject::Trunk(trunk),
            search.values.source(),
        )
    });
    credentials.into_iter().chain(rule_steps(search)).collect()
}

fn rule_steps(search: &Search<'_>) -> Vec<String> {
    match &search.routed.decision.verdict {
        Verdict::Enter(_) => Vec::from_iter(path_step(search)),
        Verdict::AskPin(_) | Verdict::Challenge => Vec::new(),
        Verdict::Refuse(Refusal::WrongPin) => {
            let rule = search
                .rules
                .iter()
                .find(|rule| rule.mismatches == [Mismatch::Pin]);
            rule.map_or_else(|| vec!["dial the PIN of a rule, then #".to_owned()], steps)
        }
        Verdict::Refuse(_) => {
            let trunk = search.values.trunk;
            let stored = trunk.filter(|id| **id != new_trunk_id());
            // A rule that takes the call only to reject it is no remedy.
            let works = |routed: &Routed| routed.rule().is_some() && routed.reason().is_none();
            // A step cannot name a trunk that has no id yet.
            let trial = (stored == trunk).then(|| try_nearest(search, &search.rules, works));
            match (trial.flatten(), stored) {
                (Some(trial), _) => trial.steps,
                (None, Some(id)) => {
                    vec![format!("create a dispatch rule with trunk_ids [\"{id}\"]")]
                }
                (None, None) => {
                    vec!["create a dispatch rule with the new trunk in trunk_ids".to_owned()]
                }
            }
        }
    }
}

/// The step for a call that a rule has taken, but that fails on its path.
fn path_step(search: &Search<'_>) -> Option<String> {
    let reason = search.routed.reason()?;
    let rule = Subject::Rule(search.routed.last_rule()?);
    Some(if reason == ReasonCode::RefusedByRule {
        format!("remove the attribute tandem.route.refuse of {rule}")
    } else if reason == ReasonCode::OpenRelay {
        format!(
            "if the caller is your PBX, give its trunk a password, or list {} in allowed_addresses",
            search.values.source()
        )
    } else if reason == ReasonCode::BadRoomName {
        format!("shorten room_prefix of {rule}, or give it a fixed room")
    } else if reason == ReasonCode::WrongPin {
        format!("dial the PIN of {rule}, then #")
    } else if reason == ReasonCode::OutsideRegions {
        format!("add a region of the call to the target of {rule}")
    } else {
        reason.remedy().trim_end_matches('.').to_owned()
    })
}

fn steps(compared: &Comparison<'_>) -> Vec<String> {
    compared.failed().map(|failed| failed.remedy).collect()
}

/// The first change of a near candidate that can be stored and that `works` accepts.
fn try_nearest(
    search: &Search<'_>,
    candidates: &[Comparison<'_>],
    works: impl Fn(&Routed) -> bool,
) -> Option<Trial> {
    let near = candidates
        .iter()
        .filter(|candidate| candidate.distance() <= Comparison::OTHER_NUMBER);
    let mut trials = near
        .take(MAX_TRIED)
        .filter_map(|one| try_object(search, amended(one)?, steps(one)));
    trials.find(|trial| works(&trial.routed))
}

/// Stands for the id of a trunk that the remedy creates.
fn new_trunk_id() -> TrunkId {
    TrunkId::from_random(0)
}

fn try_new_trunk(search: &Search<'_>) -> Option<Trial> {
    let called = search.call.called;
    let source = search.values.source().to_string();
    let mut spec = InboundTrunkSpec {
        allowed_addresses: vec![AllowedAddress::try_new(&source).ok()?],
        ..InboundTrunkSpec::default()
    };
    add(&mut spec.numbers, called).ok()?;
    let step = format!(
        "create an inbound trunk with numbers [{}] and allowed_addresses [{source:?}]",
        quoted(called)
    );
    let trunk = InboundTrunk {
        id: new_trunk_id(),
        stamps: Stamps::default(),
        spec,
    };
    let trial = try_object(search, Object::InboundTrunk(Arc::new(trunk)), vec![step]);
    trial.filter(|trial| trial.routed.trunk().is_some())
}

fn try_object(search: &Search<'_>, object: Object, steps: Vec<String>) -> Option<Trial> {
    // Only the operator can change a lent trunk.
    if matches!(&object, Object::InboundTrunk(trunk) if search.routing.catalog().is_lent(&trunk.id))
    {
        return None;
    }
    let draft = Draft {
        put: vec![object],
        ..Draft::default()
    };
    let planned = plan(search.routing.catalog(), &draft, Timestamp::default()).ok()?;
    let routing = search.routing.with_catalog(planned.catalog);
    let call = Attempt {
        pin: PinInput::NotAsked,
        ..search.call
    };
    // `|_| true` assumes that the caller knows the trunk's password. `steps_after_trunk` makes that a step of its own.
    let routed = routing.route(&call, &CallPathInput::default(), |_| true);
    Some(Trial {
        steps,
        routing,
        routed,
    })
}

/// The object after the remedies of all its mismatches; `None` if one of them is no change of a list.
fn amended(compared: &Comparison<'_>) -> Option<Object> {
    let Comparison {
        subject, values, ..
    } = compared;
    let mut numbers = subject.numbers().to_vec();
    let mut callers = subject.callers().to_vec();
    let mut sources = subject.sources().to_vec();
    let mut patterns = subject.caller_patterns().to_vec();
    let mut trunk_ids = subject.trunk_ids().to_vec();
    for mismatch in &compared.mismatches {
        match mismatch {
            Mismatch::Number => add(&mut numbers, values.called()).ok()?,
            Mismatch::Caller => add(&mut callers, values.caller()).ok()?,
            Mismatch::CalledAmongCallers => callers
                .drain(..)
                .try_for_each(|number| add(&mut numbers, number.as_str()))
                .ok()?,
            Mismatch::CallerPattern => patterns.push(CallerPattern::try_new(values.caller()).ok()?),
            Mismatch::Source => {
                sources.push(AllowedAddress::try_new(&values.source().to_string()).ok()?)
            }
            Mismatch::Trunk => trunk_ids.push(values.trunk?.clone()),
            Mismatch::Outbound
            | Mismatch::Idle
            | Mismatch::TargetOnly
            | Mismatch::NoTrunk
            | Mismatch::Pin => return None,
        }
    }
    Some(match *subject {
        Subject::Trunk(trunk) => {
            let mut trunk = trunk.clone();
            trunk.spec.numbers = numbers;
            trunk.spec.allowed_numbers = callers;
            trunk.spec.allowed_addresses = sources;
            if let Some(options) = &mut trunk.spec.options {
                options.allowed_callers = patterns;
            }
            Object::InboundTrunk(Arc::new(trunk))
        }
        Subject::Rule(rule) => {
            let mut rule = rule.clone();
            rule.spec.scope.numbers = numbers;
            rule.spec.scope.inbound_numbers = callers;
            rule.spec.scope.trunk_ids = trunk_ids;
            if let Some(options) = &mut rule.spec.options {
                options.allowed_callers = patterns;
                options.allowed_addresses = sources;
            }
            Object::DispatchRule(Arc::new(rule))
        }
    })
}

/// Adds a number unless the list has it.
fn add(numbers: &mut Vec<PhoneNumber>, text: &str) -> Result<(), InvalidNumber> {
    let number = PhoneNumber::new(text);
    number.check()?;
    if !has(numbers, &number.normalized()) {
        numbers.push(number);
    }
    Ok(())
}

fn sentences(steps: &[String]) -> String {
    let mut text = steps.join(". Then ");
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
        text.push('.');
    }
    text
}
