//! Round trips of the small files beside the log.

use prost::Message as _;
use tandem_round_trip::{RoundTrips, assert_same_fields, fill};

use super::identity::Identity;
use super::watermark::Mark;
use crate::generated::raft as wire;
use crate::round_trip_tests::{log_id, vote};

#[test]
fn watermark() {
    RoundTrips::new("raft", "Watermark").run(|s| {
        let mark = fill! { s, Mark { vote: s.maybe(vote), last: s.maybe(log_id), committed: s.maybe(log_id) } };
        let bytes = mark.encode();
        let after_checksum = &bytes[size_of::<u32>()..];
        s.send(&wire::Watermark::decode_length_delimited(after_checksum).expect("valid"));
        assert_eq!(Mark::decode(&bytes), Some(mark));
    });
}

#[test]
fn identity() {
    RoundTrips::without_messages().seeds(8).run(|s| {
        let identity = fill!(s, Identity { id, cluster });
        let dir = tempfile::tempdir().expect("a directory");
        Identity::write(dir.path(), identity.id, &identity.cluster).expect("written");
        let read = Identity::read(dir.path()).expect("valid").expect("a file");
        assert_same_fields!(read, identity, Identity { id, cluster });
    });
}
