//! Every answer is linearizable: it is the right one for the committed catalog at some moment of its request.
//!
//! The log gives the only possible order of the changes, so no search is needed. A change must be right for the
//! revision before its own. An answer without events must be right for one of the revisions during the request.

use tandem_model::Revision;

use crate::history::{History, Outcome};

pub(crate) fn check(history: &History) {
    let catalogs = history.catalogs();
    for operation in &history.operations {
        let answer_at = |revision: u64| operation.change.events(&catalogs[revision as usize]);
        let mut during = operation.began.0..=operation.ended.0;
        let is_right = match operation.outcome {
            Outcome::Recorded(Revision(revision)) => {
                revision > operation.began.0
                    && during.contains(&revision)
                    && answer_at(revision - 1).is_ok_and(|events| !events.is_empty())
            }
            Outcome::Unchanged(Revision(revision)) => {
                during.contains(&revision) && answer_at(revision) == Ok(Vec::new())
            }
            Outcome::Refused(reason) => during.any(|revision| answer_at(revision) == Err(reason)),
            Outcome::Never | Outcome::Unknown => true,
        };
        assert!(is_right, "the answer is not linearizable: {operation:?}");
    }
}
