//! A guard and its events. The leader watches the calls after a guarded revision, and undoes that revision if clearly more
//! of them fail.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::{ProjectId, Revision, Role, Timestamp};

/// The guard of one revision.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Guard {
    /// The guarded revision.
    pub revision: Revision,
    /// The project of the change.
    pub project: ProjectId,
    /// The API key or person that has made the change.
    pub author: Box<str>,
    /// When the change was decided.
    pub started_at: Timestamp,
    /// The author's request.
    pub terms: GuardTerms,
    /// `None` while the guard runs.
    pub conclusion: Option<GuardConclusion>,
}

/// The request for a guard.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct GuardTerms {
    /// Within [`Guard::DURATIONS`].
    pub duration: Duration,
    /// The role with which the author has made the change. The undo never has a higher one.
    pub role: Role,
}

/// The recorded end of a guard.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GuardConclusion {
    /// The revision that has recorded it, which is also that of the undo.
    pub revision: Revision,
    /// When it was decided.
    pub at: Timestamp,
    /// The result.
    pub verdict: GuardVerdict,
}

/// The result of a guard.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GuardVerdict {
    /// The effect on the change.
    pub outcome: GuardOutcome,
    /// The affected calls since the change.
    pub after: GuardCalls,
    /// The same calls in the time before the change.
    pub before: GuardCalls,
    /// The cause of the outcome, as a clause without phone numbers.
    pub explanation: Box<str>,
}

/// The calls of one period.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct GuardCalls {
    /// Includes the failed ones.
    pub total: u64,
    /// Only the failures that count against a change.
    pub failed: u64,
}

/// The ways in which a guard ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum GuardOutcome {
    /// The calls did not fail more often than before.
    Passed,
    /// Clearly more calls failed, and the change is undone.
    Undone,
    /// There were too few calls for a verdict.
    Inconclusive,
    /// A later change has touched the same objects.
    Superseded,
    /// The change could not be undone.
    Blocked,
}

/// A change of the guards.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum GuardEvent {
    /// Guards the other events of its envelope, for that envelope's actor.
    Started(GuardTerms),
    /// Ends the guard of this revision.
    Ended(Revision, GuardVerdict),
    /// A guard in a snapshot, which has no envelopes.
    Restored(Arc<Guard>),
}

impl Guard {
    /// The name of guards as the actor of an envelope.
    pub const ACTOR: &str = "guard";

    /// The allowed durations.
    pub const DURATIONS: RangeInclusive<Duration> =
        Duration::from_secs(10)..=Duration::from_hours(24);

    /// The time at which the guard ends unless it has ended before.
    #[must_use]
    pub fn deadline(&self) -> Timestamp {
        self.started_at.saturating_add(self.terms.duration)
    }

    /// Whether no verdict is recorded yet, also after the deadline.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.conclusion.is_none()
    }
}

impl GuardOutcome {
    /// The name in the API and in the history.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}
