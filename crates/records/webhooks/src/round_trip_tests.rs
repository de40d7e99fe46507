//! The round trip of the records in the journal and in its copies. Their tags are written by hand, not generated.

use prost::Message as _;
use tandem_round_trip::{RoundTrips, fill, samples};

use crate::record::{Batch, Change, Record};
use crate::{Delivery, DeliveryStatus, Subject};

samples! { s,
    struct Record { sequence, change }
    enum Change { Added(s.any()), Status(s.any()), Removed(()), Subject(s.any()), AddedCallback(s.any()) }
    struct Delivery { event_id, event, receiver, room, call, created_at, body, project, callback }
    struct DeliveryStatus { state: s.within(0..3), attempts, error }
    struct Subject { id, final_event, project }
}

#[test]
fn records() {
    RoundTrips::without_messages().run(|s| {
        let batch = fill!(s, Batch { records });
        let read = Batch::decode(&*batch.encode_to_vec()).expect("valid");
        assert_eq!(format!("{read:?}"), format!("{batch:?}"));
    });
}
