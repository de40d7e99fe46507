//! A watcher receives every revision once, in order and with whole objects, even from different nodes. It is told of a
//! compaction only if a recorded cut has dropped its next revision.

use crate::history::{History, WatchAnswer};

pub(crate) fn check(history: &History) {
    let envelopes = history.envelopes();
    let catalogs = history.catalogs();
    for (expected, answer) in &history.watched {
        match answer {
            WatchAnswer::Change(revision, envelope) => {
                assert_eq!(revision, expected, "a watcher has a gap or a duplicate");
                assert_eq!(envelopes[revision], &**envelope, "a watcher at {revision}");
            }
            WatchAnswer::Compacted { oldest, committed } => {
                let cut = catalogs[committed.0 as usize].cut().unwrap_or_default();
                assert!(
                    expected < oldest && *oldest <= cut.first_envelope(),
                    "a watcher at {expected} is sent to {oldest} after {cut:?}"
                );
            }
        }
    }
}
