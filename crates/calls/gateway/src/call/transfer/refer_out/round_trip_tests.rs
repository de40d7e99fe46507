//! Round trips of the transfers in the copy of a call.

use std::time::Instant;

use tandem_call::SavedReferral;
use tandem_round_trip::{RoundTrips, Sampler, fill};
use tandem_wire::internal as wire;

use super::LiveTransfer;
use crate::call::transfer::refer_in::{self, IncomingTransfer};
use crate::saved_call::SavedParts;
use crate::saved_call::round_trip_tests::answered_call;

#[test]
fn transfers() {
    let status = |s: &mut Sampler| s.maybe(|s| s.within(100..300));
    RoundTrips::new("internal", "SavedTransfer SavedReferral")
        .seeds(100)
        .run(|s| {
            let referral = fill! { s, SavedReferral { id, notifies, status, awaits_last } };
            let mut parts = SavedParts::default();
            refer_in::save(&IncomingTransfer::inherited(referral), &mut parts);
            assert_eq!(refer_in::restore(&s.send(&parts)).save(), Some(referral));

            // A live transfer has channels and cannot be compared, so this trip begins with the message.
            let saved = fill! { s, wire::SavedTransfer {
                refer_to, deadline_ms: s.any::<u32>().into(), refer_status: status(s), notify_status: status(s),
            } };
            let began = Instant::now();
            let transfer = LiveTransfer::restore(s.send(&saved), &answered_call(s), began);
            assert_eq!(transfer.expect("valid").save(began), Some(saved));
        });
}
