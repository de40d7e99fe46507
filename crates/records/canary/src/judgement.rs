//! The change that is judged, and the result.

use std::fmt;

use tandem_catalog::{Change, ObjectId};
use tandem_model::{ProjectId, ReasonCode, Revision, Timestamp};

use crate::Sample;

/// A revision with a guard.
#[derive(Clone, Debug)]
pub struct GuardedRevision {
    /// The revision that has made the changes.
    pub revision: Revision,
    /// When the leader recorded it.
    pub changed_at: Timestamp,
    /// The former and the new state of each object, with its project.
    pub changes: Vec<(ProjectId, Change)>,
}

/// The effect of a change on calls.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Verdict {
    /// The calls so far prove neither of the others.
    #[default]
    TooFewCalls,
    /// The calls do not fail clearly more often than before.
    Fine,
    /// They do, and the change is the likely cause.
    Worse,
}

/// Why calls that do not fail more often still do not prove a change fine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Doubt {
    /// A new share of a split has had too few calls.
    QuietShare,
    /// Most calls fail for another cause, which would hide a fault of the change.
    OtherCause,
    /// Clearly more callers hang up before the answer, find no registered phone, or find all workers full.
    Unanswered,
}

/// A verdict with its statistics. It displays as a clause without personal data.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Judgement {
    /// The verdict on the whole revision.
    pub verdict: Verdict,
    /// The changed object that the samples are of: the worst, or else the busiest. `None` if no change affects calls.
    pub object: Option<ObjectId>,
    /// Its calls before the change.
    pub before: Sample,
    /// Its calls since the change. Failures that the change cannot have caused are not among the failed ones.
    pub after: Sample,
    /// The most frequent failure since the change.
    pub reason: Option<ReasonCode>,
    /// The further failed calls, whose reason is not the change's: it had begun before, for example.
    pub excused: u64,
    /// Only with [`Verdict::TooFewCalls`].
    pub doubt: Option<Doubt>,
    /// Whether a node or a database has not answered.
    pub is_partial: bool,
}

impl fmt::Display for Judgement {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.verdict == Verdict::TooFewCalls {
            formatter.write_str(match self.doubt {
                None => "too few calls for a verdict: ",
                Some(Doubt::QuietShare) => "too few calls have reached a new share of the split: ",
                Some(Doubt::OtherCause) => "too few calls succeed for a verdict: ",
                Some(Doubt::Unanswered) => "more calls end without an answer: ",
            })?;
        }
        let Some(object) = &self.object else {
            return formatter.write_str("no call is known to depend on the change");
        };
        let Self { before, after, .. } = self;
        let Sample { calls, failed } = after;
        if *calls == 0 {
            write!(formatter, "no call has passed {object} since the change")?;
        } else {
            write!(
                formatter,
                "{failed} of {calls} calls of {object} have failed"
            )?;
        }
        if let Some(reason) = self.reason {
            write!(formatter, ", mostly with {reason}")?;
        }
        let Sample { calls, failed } = before;
        match (calls, after.calls) {
            (0, _) => formatter.write_str(", and it had no calls in the half hour before"),
            (_, 0) => write!(formatter, ", against {calls} before it"),
            (_, _) => write!(formatter, ", against {failed} of {calls} before the change"),
        }?;
        if self.excused > 0 {
            let excused = self.excused;
            write!(formatter, "; {excused} more have failed for other causes")?;
        }
        if self.is_partial {
            formatter.write_str(" (not all nodes have answered)")?;
        }
        Ok(())
    }
}
