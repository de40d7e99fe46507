//! Round trips of the reports of usage, which are also its file, and of the owners of calls.

use tandem_model::ProjectId;
use tandem_round_trip::{RoundTrips, Sampler, samples};
use tandem_wire::internal as wire;

use crate::count::{Count, Reach};
use crate::ledger::{Report, ReportKind};
use crate::{CallOwner, QuotaOwner, from_wire, to_wire};

const NOW_MS: u64 = 1 << 41;

samples! { s,
    struct Report { kind, counts, destinations }
    enum ReportKind { Urgent, Broadcast, Collect, Direct }
    enum QuotaOwner {
        Trunk(s.any()), Key(s.any()), Account(s.any()), Project(ProjectId::from_random(s.within(1..u128::MAX))),
    }
    struct Count {
        version, updated_at: s.within(0..NOW_MS), day, calls, talk_ms, speech, live, recent,
        // Each node notes for itself how far it has passed a count on.
        reach: Reach::default(), was_urgent: false, sequence: 0,
    }
    struct CallOwner { key, account, limits, narrowed, inherited, trunks }
}

#[test]
fn reports() {
    RoundTrips::new("internal", "UsageReport UsageCount KnownDestination").run(|s| {
        let (report, sent) = s.twice(Sampler::any::<Report>);
        let read = from_wire::report(s.send(&to_wire::report(sent, NOW_MS)), NOW_MS);
        assert_eq!(format!("{read:?}"), format!("{report:?}"));
    });
}

#[test]
fn owners() {
    RoundTrips::new("internal", "CallOwner").run(|s| {
        let owner: CallOwner = s.any();
        s.receive::<wire::CallOwner>(&owner.encode());
        assert_eq!(CallOwner::decode(owner.encode()), Some(owner));
    });
}
