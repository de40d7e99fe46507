//! Round trips of the records of phones, which the journal stores in the same form.

use tandem_model::{AccountId, Timestamp};
use tandem_registrar::{Batch, BatchReply, Record};
use tandem_round_trip::{RoundTrips, assert_same_fields, fill};

use super::{from_wire, to_wire};

/// Before every expiry of the samples.
const NOW: Timestamp = Timestamp {
    unix_nanos: 1_000_000_000,
};

#[test]
fn batches() {
    RoundTrips::new(
        "internal",
        "PhoneBatch PhoneBatchReply PhoneRecord PhoneBinding PhoneDialog PhoneMessages",
    )
    .run(|s| {
        let batch = fill! { s, Batch { node, process, sequence, records, wanted, unwanted } };
        let read = from_wire::batch(batch.node, &s.send(&to_wire::batch(&batch, NOW)), NOW);
        assert_same_fields! { read, batch, Batch { node, process, sequence, records, wanted, unwanted } };

        let reply = fill!(s, BatchReply { process, records });
        let read = from_wire::reply(&s.send(&to_wire::reply(&reply, NOW)), NOW);
        assert_same_fields!(read, reply, BatchReply { process, records });
    });
}

#[test]
fn file() {
    RoundTrips::new("internal", "StoredPhones").run(|s| {
        let mut records: Vec<(AccountId, Record)> = s.any();
        let read = from_wire::stored(&s.send(&to_wire::stored(&records, NOW)));
        // The calls that survive a restart report their dialogs again.
        for activity in records
            .iter_mut()
            .flat_map(|(_, record)| &mut record.activity)
        {
            activity.dialogs.clear();
        }
        assert_eq!(read, records);
    });
}
