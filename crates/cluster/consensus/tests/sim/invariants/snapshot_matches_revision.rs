//! An installed catalog, from disk or from another node, equals the result of all changes up to its revision.

use crate::history::{History, digest};

pub(crate) fn check(history: &History) {
    let catalogs = history.catalogs();
    for one in &history.installed {
        let expected = digest(&catalogs[one.revision.0 as usize]);
        assert_eq!(
            one.digest, expected,
            "node {} holds another catalog at {}",
            one.node, one.revision
        );
    }
}
