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
    /// Whether a node or a database has not answered.
    pub is_partial: bool,
}

impl fmt::Display for Judgement {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.verdict == Verdict::TooFewCalls {
            formatter.write_str("too few calls for a verdict: ")?;
        }
        let Some(object) = &self.object else {
            return formatter.write_str("no call is known to depend on the change");
        };
        let Self { before, after, .. } = self;
        write!(
            formatter,
            "{} of {} calls of {object} have failed",
            after.failed, after.calls
        )?;
        if let Some(reason) = self.reason {
            write!(formatter, ", mostly with {reason}")?;
        }
        write!(
            formatter,
            ", against {} of {} before the change",
            before.failed, before.calls
        )?;
        if self.is_partial {
            formatter.write_str(" (not all nodes have answered)")?;
        }
        Ok(())
    }
}
