//! Raises health checks for the outcomes of calls. Every record passes here, so a new way to fail needs no code of its own.

use tandem_health::{Check, Incident};
use tandem_model::{Blame, DispatchRuleId, ProjectId, ReasonCode, TrunkId};

use crate::carrier_check::{self, CarrierCheck, cause};
use crate::{CallRecord, Direction};

/// An upgrade causes these, and the peer then tries another gateway or notices nothing.
const PLANNED: [ReasonCode; 3] = [
    ReasonCode::Draining,
    ReasonCode::NotReady,
    ReasonCode::RoomMoved,
];

/// These have the blame `node`, but somebody has chosen them. Any customer could wake the operator with them.
const CHOSEN: [ReasonCode; 14] = [
    ReasonCode::NoRule,
    ReasonCode::NoOutboundTrunk,
    ReasonCode::BadRoomName,
    ReasonCode::LoopDetected,
    ReasonCode::OutsideRegions,
    ReasonCode::GatewaysDraining,
    ReasonCode::TooManyStreams,
    ReasonCode::NotSigned,
    ReasonCode::RecordingLimit,
    ReasonCode::TranscriptionNotConfigured,
    ReasonCode::TranscriptionOutsideRegions,
    ReasonCode::TranscriptionForbidden,
    ReasonCode::TranscriptionLimit,
    ReasonCode::TranscriptionBusy,
];

/// An inbound call ends with these if its outbound leg does. That leg reports them, for the trunk that is at fault.
const OF_OUTBOUND_LEG: [ReasonCode; 10] = [
    ReasonCode::Declined,
    ReasonCode::FallbackFailed,
    ReasonCode::PhoneSilent,
    ReasonCode::TrunkAuthFailed,
    ReasonCode::TrunkFailed,
    ReasonCode::TrunkRefused,
    ReasonCode::TrunkSilent,
    ReasonCode::TrunkTlsFailed,
    ReasonCode::TrunkUnresolved,
    ReasonCode::TrunkUntrusted,
];

/// Changes a record, and reports its new notices at once. The call may go on for an hour.
pub(crate) fn change_and_report(record: &mut CallRecord, change: impl FnOnce(&mut CallRecord)) {
    let known = record.notices.len();
    change(record);
    for notice in record.notices.iter().skip(known) {
        report_notice(record, *notice);
    }
}

pub(crate) fn report_notice(record: &CallRecord, notice: ReasonCode) {
    if let Some(check) = check_for_notice(record, notice) {
        raise(check, record, notice);
    }
}

/// Reports the end of a call to the health checks. A [`CallLog`](crate::CallLog) does that for its own records.
pub fn report_end(record: &CallRecord) {
    let failure = record.failure();
    let check = failure.and_then(|reason| check_for_failure(record, reason));
    match (failure, check) {
        (Some(reason), Some(check)) if !record.has_failed_by_notice(reason) => {
            raise(check, record, record.tls_cause().unwrap_or(reason));
        }
        (None, _) if record.times.answered.is_some() => resolve(record),
        (_, _) => {}
    }
    if check != Some(Check::CarrierFailing) {
        carrier_check::count_end(record);
    }
}

/// Reports an outbound call that no gateway has taken, and that therefore has no record.
pub fn report_unplaced(project: ProjectId, trunk: Option<&TrunkId>, reason: ReasonCode) {
    let incident = match (reason.blame(), trunk) {
        (Blame::Node, _) if PLANNED.contains(&reason) => return,
        (Blame::Node, _) if CHOSEN.contains(&reason) => Incident::new(Check::CallsRejected, ""),
        (Blame::Node, _) => Incident::new(Check::CallsFailing, ""),
        (Blame::Carrier, Some(trunk)) => Incident::new(Check::CarrierFailing, trunk.as_str()),
        (Blame::Carrier | Blame::Application | Blame::Caller | Blame::Nobody, _) => return,
    };
    let cause = cause(reason);
    incident
        .in_project(project)
        .with_remedy(reason.remedy())
        .raise(format_args!(
            "outbound calls were refused with {reason}. {cause}"
        ));
}

fn check_for_notice(record: &CallRecord, notice: ReasonCode) -> Option<Check> {
    if record.has_failed_by_notice(notice) {
        return check_for_failure(record, notice);
    }
    if notice == ReasonCode::NoMedia {
        return record.trunk().map(|_| Check::CarrierFailing);
    }
    (notice.blame() == Blame::Node && !PLANNED.contains(&notice)).then_some(Check::CallsDegraded)
}

fn check_for_failure(record: &CallRecord, reason: ReasonCode) -> Option<Check> {
    // An answered call ends with `draining` only if no node could take it over in time.
    let is_lost = if matches!(reason, ReasonCode::RoomLost | ReasonCode::Draining) {
        record.times.answered.is_some()
    } else {
        reason.is_loss()
    };
    if is_lost {
        return Some(Check::CallsLost);
    }
    let is_known_peer = !record.is_of_stranger();
    let is_of_other_leg =
        record.direction == Direction::Inbound && OF_OUTBOUND_LEG.contains(&reason);
    match record.blame_for(reason) {
        Blame::Node if PLANNED.contains(&reason) => None,
        Blame::Node if CHOSEN.contains(&reason) => is_known_peer.then_some(Check::CallsRejected),
        Blame::Node => Some(Check::CallsFailing),
        Blame::Application => Some(Check::ApplicationFailing),
        Blame::Carrier if is_of_other_leg => None,
        Blame::Carrier => record.trunk().map(|_| Check::CarrierFailing),
        // A carrier that has lost its routes, or wants another format, knows no number at all.
        Blame::Caller
            if reason == ReasonCode::CalleeUnknown && record.direction == Direction::Outbound =>
        {
            record.trunk().map(|_| Check::CarrierFailing)
        }
        // A scanner can reach this limit at an open trunk, so it is not critical.
        Blame::Caller if reason == ReasonCode::SourceLimit => {
            is_known_peer.then_some(Check::LimitReached)
        }
        Blame::Caller | Blame::Nobody => None,
    }
}

fn raise(check: Check, record: &CallRecord, reason: ReasonCode) {
    let cause = cause(reason);
    if let (Check::CarrierFailing, Some(trunk)) = (check, record.trunk()) {
        return CarrierCheck::new(record.id.project(), trunk.as_str()).count_call(reason, cause);
    }
    let outcome = if check == Check::CallsDegraded {
        "got the notice"
    } else {
        "failed with"
    };
    let remedy = format!(
        "{} To see the calls, run `tandem call list --reason {reason}`.",
        reason.remedy()
    );
    Incident::new(check, source(check, record))
        .in_project(record.id.project())
        .with_remedy(&remedy)
        .raise(format_args!("calls have {outcome} {reason}. {cause}"));
}

fn resolve(record: &CallRecord) {
    let project = record.id.project();
    for check in [Check::CallsFailing, Check::ApplicationFailing] {
        let incident = Incident::new(check, source(check, record));
        incident.in_project(project).resolve();
    }
    Incident::new(Check::ProjectLimitReached, "")
        .in_project(project)
        .resolve();
    // A full node refuses calls before it knows their rule, and any call that it has carried shows that this is over.
    if !source(Check::CallsFailing, record).is_empty() {
        let incident = Incident::new(Check::CallsFailing, "");
        incident.in_project(project).resolve();
    }
}

/// The id of the rule or trunk whose next call shows whether the problem is over.
fn source(check: Check, record: &CallRecord) -> &str {
    let rule = record
        .verdict
        .as_ref()
        .and_then(|verdict| verdict.rule.as_ref())
        .map(DispatchRuleId::as_str);
    let trunk = record.trunk().map(TrunkId::as_str);
    // A loss concerns the node, and a thousand rules must not make a thousand problems.
    rule.or(trunk)
        .filter(|_| !check.is_loss())
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use tandem_health::Severity;
    use tandem_model::{PinInput, Revision};

    use super::*;
    use crate::VerdictRecord;
    use crate::log::tests::record;

    fn call_of_trunk() -> CallRecord {
        CallRecord {
            verdict: Some(VerdictRecord {
                code: "enter",
                trunk: TrunkId::try_new("ST_carrier").ok(),
                account: None,
                rule: None,
                revision: Revision(1),
                pin: PinInput::NotAsked,
                is_private: false,
            }),
            ..record(1)
        }
    }

    #[test]
    fn every_unplanned_failure_of_the_node_raises_a_check() {
        let silent: Vec<_> = ReasonCode::ALL
            .iter()
            .copied()
            .filter(|reason| reason.blame() == Blame::Node)
            .filter(|reason| check_for_failure(&call_of_trunk(), *reason).is_none())
            .collect();
        assert_eq!(silent, PLANNED);
    }

    #[test]
    fn only_losses_and_failures_of_the_node_are_critical() {
        let warning = Some(Severity::Warning);
        let critical = Some(Severity::Critical);
        for (reason, at_trunk, of_scanner) in [
            (ReasonCode::NodeLost, critical, critical),
            (ReasonCode::AudioNotMoved, critical, critical),
            (ReasonCode::TranscriptionFailed, critical, critical),
            (ReasonCode::TranscriptionLimit, warning, None),
            (ReasonCode::NoRule, warning, None),
            (ReasonCode::SourceLimit, warning, None),
            (ReasonCode::NoAck, warning, None),
            (ReasonCode::VoiceUrlFailed, warning, warning),
            (ReasonCode::TrunkFailed, None, None),
            (ReasonCode::NoTrunk, None, None),
            (ReasonCode::Busy, None, None),
            (ReasonCode::CallsPerDay, None, None),
        ] {
            let severity = |record| check_for_failure(&record, reason).map(Check::severity);
            assert_eq!(severity(call_of_trunk()), at_trunk, "{reason}");
            assert_eq!(severity(record(1)), of_scanner, "{reason}");
        }
    }

    #[test]
    fn only_an_answered_call_is_lost_with_its_room_or_at_a_stop() {
        let ringing = call_of_trunk();
        let mut answered = call_of_trunk();
        answered.times.answered = Some(tandem_model::Timestamp { unix_nanos: 1 });
        for (reason, while_ringing) in [
            (ReasonCode::RoomLost, Some(Check::CallsFailing)),
            (ReasonCode::Draining, None),
        ] {
            assert_eq!(check_for_failure(&ringing, reason), while_ringing);
            assert_eq!(check_for_failure(&answered, reason), Some(Check::CallsLost));
        }
    }

    #[test]
    fn unplaced_call_names_its_trunk() {
        let trunk = TrunkId::try_new("ST_typo").ok();
        report_unplaced(
            ProjectId::DEFAULT,
            trunk.as_ref(),
            ReasonCode::TrunkUnresolved,
        );

        let checks: Vec<_> = tandem_health::recent_problems()
            .into_iter()
            .filter(|problem| problem.source == "ST_typo")
            .map(|problem| problem.check)
            .collect();
        assert_eq!(checks, [Check::CarrierFailing]);
    }

    /// Whether a trunk has a problem after ten rounds of outbound calls with these ends.
    fn is_named(trunk: &str, ends: &[fn(&mut CallRecord)]) -> bool {
        for end in ends.iter().cycle().take(10 * ends.len()) {
            let mut record = call_of_trunk();
            record.direction = Direction::Outbound;
            record.verdict.as_mut().expect("it has one").trunk = TrunkId::try_new(trunk).ok();
            change_and_report(&mut record, end);
            report_end(&record);
        }
        tandem_health::recent_problems()
            .iter()
            .any(|problem| problem.source == trunk && problem.check == Check::CarrierFailing)
    }

    fn talk(record: &mut CallRecord, packets_received: u64) {
        let at = |seconds: u64| tandem_model::Timestamp {
            unix_nanos: seconds * 1_000_000_000,
        };
        record.times.answered = Some(at(1));
        record.times.ended = Some(at(11));
        record.reason = Some(ReasonCode::CalleeHangup);
        record.media = Some(crate::MediaReport {
            packets_received,
            ..crate::MediaReport::default()
        });
    }

    #[test]
    fn trunk_is_judged_by_its_share_of_good_calls() {
        type End = fn(&mut CallRecord);
        let good: End = |record| talk(record, 500);
        let mute: End = |record| talk(record, 0);
        let stalled: End = |record| record.notice(ReasonCode::NoMedia);
        let busy: End = |record| record.reason = Some(ReasonCode::Busy);
        let unknown: End = |record| record.reason = Some(ReasonCode::CalleeUnknown);
        let unrung: End = |record| record.reason = Some(ReasonCode::NoAnswer);
        let rung: End = |record| {
            record.times.ringing = Some(record.times.started);
            record.reason = Some(ReasonCode::NoAnswer);
        };
        let cancelled: End = |record| record.reason = Some(ReasonCode::Cancelled);
        assert!(is_named(
            "ST_unrung",
            &[unrung, cancelled, cancelled, cancelled, cancelled]
        ));
        assert!(!is_named(
            "ST_rung",
            &[unrung, rung, rung, rung, rung, rung]
        ));
        assert!(!is_named("ST_cancelled", &[cancelled]));
        assert!(is_named("ST_mute", &[mute]));
        assert!(is_named("ST_stalled", &[stalled]));
        assert!(is_named("ST_unknown", &[unknown]));
        assert!(is_named(
            "ST_mixed",
            &[unknown, mute, good, good, good, good]
        ));
        assert!(!is_named("ST_busy", &[busy]));
        assert!(!is_named(
            "ST_dialler",
            &[unknown, busy, busy, busy, good, good]
        ));
    }

    #[test]
    fn failure_is_counted_once_and_before_the_end() {
        let count = || {
            let problems = tandem_health::recent_problems().into_iter();
            let own = problems.filter(|problem| problem.text.contains("twiml-loop"));
            own.map(|problem| problem.count).sum::<u64>()
        };
        let mut record = call_of_trunk();

        change_and_report(&mut record, |record| record.notice(ReasonCode::TwimlLoop));
        assert_eq!(count(), 1);
        record.reason = Some(ReasonCode::TwimlLoop);
        report_end(&record);
        assert_eq!(count(), 1);
    }
}
