//! Round trips of the questions to a witness.

use std::time::Duration;

use tandem_dispatch::carrier_paths::{CarrierServer, Reach};
use tandem_round_trip::{RoundTrips, fill};

use super::wire;

#[test]
fn questions_to_a_witness() {
    RoundTrips::new("internal", "ReachRequest ReachReply").run(|s| {
        let server = fill!(
            s,
            CarrierServer {
                transport,
                address,
                tls_name
            }
        );
        let silence: Duration = s.any();
        let request = s.send(&wire::encode_request(&server, silence));
        assert_eq!(wire::decode_request(request), Some((server, silence)));

        for reach in [Reach::Silent, Reach::Traffic, Reach::Responds] {
            assert_eq!(
                wire::decode_reply(s.send(&wire::encode_reply(reach))),
                reach
            );
        }
    });
}
