//! An event id is recorded only once, even if it is submitted several times.

use std::collections::BTreeMap;

use crate::history::History;

pub(crate) fn check(history: &History) {
    let mut revisions = BTreeMap::new();
    for applied in &history.applied {
        let first = revisions
            .entry(applied.event_id().to_string())
            .or_insert(applied.revision);
        assert_eq!(
            *first,
            applied.revision,
            "{} is recorded twice",
            applied.event_id()
        );
    }
}
