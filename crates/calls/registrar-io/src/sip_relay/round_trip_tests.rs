//! The round trip of a relayed SIP message.

use bytes::Bytes;
use tandem_model::CallId;
use tandem_round_trip::RoundTrips;
use tandem_sip_proto::Flow;

use super::wire;

#[test]
fn relayed_message() {
    RoundTrips::new("internal", "RelayedMessage").run(|s| {
        let (call, flow, octets): (CallId, Flow, Bytes) = s.any();
        let message = s.send(&wire::message(&call, flow, octets.clone()));
        assert_eq!(wire::call(&message.call_id).expect("valid"), call);
        assert_eq!(wire::flow(&message).expect("valid"), flow);
        assert_eq!(message.message, octets);
    });
}
