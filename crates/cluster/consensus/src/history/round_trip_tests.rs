//! Round trips of the rows in the journal's index.

use tandem_round_trip::{RoundTrips, assert_same_fields, samples};

use super::rows::{Extent, Form, RevisionRow, Version};
use super::table::Row;
use super::{ObjectKey, ObjectKind};

samples! { s,
    struct RevisionRow { revision, time, kinds, other_kinds, other_projects, project, envelope }
    struct Version { key, revision, form, event }
    enum Form { Whole, Deletion, Delta }
    type Extent = Self::new(s.any(), s.any::<String>().as_bytes());
    type ObjectKey = Self::new(s.any(), s.pick(&ObjectKind::ALL), s.any::<String>().as_bytes());
}

fn stored<R: Row>(row: R) -> R {
    let mut bytes = Vec::new();
    row.write(&mut bytes);
    assert_eq!(bytes.len(), R::BYTES);
    R::read(&mut &bytes[..])
}

#[test]
fn rows() {
    RoundTrips::without_messages().run(|s| {
        let version: Version = s.any();
        assert_eq!(stored(version), version);
        let row: RevisionRow = s.any();
        assert_same_fields! { stored(row), row, RevisionRow { revision, time, kinds, other_kinds, other_projects, project, envelope } };
    });
}
