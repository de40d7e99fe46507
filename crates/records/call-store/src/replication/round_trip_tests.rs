//! The round trip of the file that says where the other copies of records are.

use std::time::Instant;

use tandem_round_trip::{RoundTrips, samples};

use super::ledger::{Ledger, Location, Mark, Shard};

samples! { s,
    struct Mark { shard, location }
    enum Shard { Origin(s.any()), ForPostgres, Recordings }
    enum Location { Replica { node, database }, Nowhere { residency } }
}

#[test]
fn ledger() {
    RoundTrips::without_messages().run(|s| {
        let now = Instant::now();
        let mut ledger = Ledger::default();
        for (mark, since) in s.any::<Vec<_>>() {
            ledger.add(mark, since, now);
        }
        let read = Ledger::decode(&ledger.encode(), now).expect("valid");
        assert!(read.marks().eq(ledger.marks()));
    });
}
