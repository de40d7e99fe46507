//! Feeds the health check `carrier-failing`, which judges each trunk by its share of good calls.
//!
//! Records say most of it. The gateway adds what they lack: the attempts that a route set has saved, whose limit has refused a
//! call, and whether a rejected caller is a carrier.

use std::fmt::Display;
use std::time::Duration;

use tandem_health::{Check, Incident};
use tandem_model::{ProjectId, ReasonCode};

use crate::{CallRecord, Direction};

/// Healthy trunks have such calls too, so it takes a larger share of them to raise the check.
const SUSPECT: [ReasonCode; 3] = [
    ReasonCode::CalleeUnknown,
    ReasonCode::NoTrunk,
    ReasonCode::NoMedia,
];
/// A shorter call may have ended before its first packet was due.
const MIN_SILENT_CALL: Duration = Duration::from_secs(2);

/// The share of good calls of one trunk, as one project sees it.
#[derive(Clone, Copy, Debug)]
pub struct CarrierCheck<'a>(Incident<'a>);

impl<'a> CarrierCheck<'a> {
    /// `carrier` is the id of a trunk, or the address of a carrier whose calls belong to no single trunk.
    #[must_use]
    pub fn new(project: ProjectId, carrier: &'a str) -> Self {
        Self(Incident::new(Check::CarrierFailing, carrier).in_project(project))
    }

    /// Counts a bad call whose record has this reason. `cause` has no phone number and no secret.
    pub fn count_call(self, reason: ReasonCode, cause: impl Display) {
        let remedy = format!(
            "{} To see the calls, run `tandem call list --reason {reason}`.",
            reason.remedy()
        );
        let outcome = if reason == ReasonCode::NoMedia {
            "got the notice"
        } else {
            "failed with"
        };
        self.count(
            reason,
            &remedy,
            format_args!("calls have {outcome} {reason}. {cause}"),
        );
    }

    /// Counts an attempt that has failed, and whose call has gone on to the next trunk of its route set.
    pub fn count_attempt(self, reason: ReasonCode) {
        let cause = cause(reason);
        let text = format_args!("attempts of route sets have failed with {reason}. {cause}");
        self.count(reason, reason.remedy(), text);
    }

    /// Counts a bad call that no record may show. `text` is a clause, and `remedy` has whole sentences.
    pub fn count(self, reason: ReasonCode, remedy: &str, text: impl Display) {
        let incident = self.0.with_remedy(remedy);
        if SUSPECT.contains(&reason) {
            incident.suspect(text);
        } else {
            incident.raise(text);
        }
    }

    /// Takes back the calls that were counted with this text, because they were not the carrier's.
    pub fn withdraw(self, text: &str) {
        self.0.withdraw(text);
    }
}

/// The general cause of a reason, without its full stop.
pub(crate) fn cause(reason: ReasonCode) -> &'static str {
    reason.cause().trim_end_matches('.')
}

/// Counts an ended call that has not failed because of its trunk.
pub(crate) fn count_end(record: &CallRecord) {
    // That notice was counted when it came.
    let Some(trunk) = record
        .trunk()
        .filter(|_| !record.notices.contains(&ReasonCode::NoMedia))
    else {
        return;
    };
    let project = record.id.project();
    if has_no_audio(record) {
        CarrierCheck::new(project, trunk.as_str()).count(
            ReasonCode::NoMedia,
            "Let the carrier's UDP through to rtp.ports. Behind NAT, set rtp.advertised_ip to the public address.",
            "answered calls have received no audio",
        );
    } else if has_never_rung(record) {
        // A phone that is switched off ends a call in this way too.
        CarrierCheck::new(project, trunk.as_str())
            .0
            .with_remedy("Ask your carrier why the calls do not reach their callees. To see them, run `tandem call list --reason no-answer`.")
            .suspect("calls have ended with no-answer, and no callee has rung");
    } else if has_reached_callee(record) {
        count_good(project, trunk.as_str());
        if record.direction == Direction::Inbound {
            count_good(project, &record.parties.source.ip().to_string());
        }
    }
}

/// The operator judges the callers of a lent trunk, whose good calls belong to its borrowers.
fn count_good(project: ProjectId, carrier: &str) {
    CarrierCheck::new(project, carrier).0.resolve();
    if !project.is_default() {
        CarrierCheck::new(ProjectId::DEFAULT, carrier).0.resolve();
    }
}

fn has_no_audio(record: &CallRecord) -> bool {
    // After a move, the report may cover only the call's last moments.
    record
        .media
        .is_some_and(|media| media.packets_received == 0)
        && record.times.duration() >= Some(MIN_SILENT_CALL)
        && !record.has_moved()
}

/// The carrier has sent 408, 480 or 487 at once, or only 100 until the timeout.
fn has_never_rung(record: &CallRecord) -> bool {
    record.direction == Direction::Outbound
        && record.reason == Some(ReasonCode::NoAnswer)
        && record.times.ringing.or(record.times.answered).is_none()
}

/// A busy callee shows as well as an answer does that the trunk works.
fn has_reached_callee(record: &CallRecord) -> bool {
    let has_decided = matches!(
        record.reason,
        Some(ReasonCode::Busy | ReasonCode::Declined | ReasonCode::NoAnswer)
    );
    has_decided || record.times.ringing.or(record.times.answered).is_some()
}
