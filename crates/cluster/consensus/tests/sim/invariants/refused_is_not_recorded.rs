//! Refused, unchanged and unapplied changes are not recorded on any node.

use std::collections::BTreeSet;

use crate::history::{History, Outcome};

pub(crate) fn check(history: &History) {
    let recorded: BTreeSet<_> = history
        .applied
        .iter()
        .map(|one| one.event_id().to_string())
        .collect();
    for operation in &history.operations {
        let there = recorded.contains(&operation.event_id.to_string());
        assert!(
            !there || matches!(operation.outcome, Outcome::Recorded(_) | Outcome::Unknown),
            "{} was reported as not applied",
            operation.event_id
        );
    }
}
