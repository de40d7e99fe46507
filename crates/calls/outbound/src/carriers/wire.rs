//! Converts the questions to a witness and its replies to and from protobuf.

use std::time::Duration;

use tandem_dispatch::carrier_paths::{CarrierServer, Reach};
use tandem_sip_proto::Transport;
use tandem_wire::internal as wire;

pub(super) fn encode_request(server: &CarrierServer, silence: Duration) -> wire::ReachRequest {
    wire::ReachRequest {
        transport: server.transport.as_str().to_owned(),
        address: server.address.to_string(),
        tls_name: server.tls_name.to_string(),
        silence_ms: u64::try_from(silence.as_millis()).unwrap_or(u64::MAX),
    }
}

pub(super) fn decode_request(request: wire::ReachRequest) -> Option<(CarrierServer, Duration)> {
    let server = CarrierServer {
        transport: Transport::of(request.transport.as_bytes())?,
        address: request.address.parse().ok()?,
        tls_name: request.tls_name.into(),
    };
    Some((server, Duration::from_millis(request.silence_ms)))
}

pub(super) fn encode_reply(reach: Reach) -> wire::ReachReply {
    wire::ReachReply {
        responds_to_options: reach == Reach::Responds,
        responds_to_others: reach == Reach::Traffic,
    }
}

pub(super) fn decode_reply(reply: wire::ReachReply) -> Reach {
    if reply.responds_to_options {
        Reach::Responds
    } else if reply.responds_to_others {
        Reach::Traffic
    } else {
        Reach::Silent
    }
}
