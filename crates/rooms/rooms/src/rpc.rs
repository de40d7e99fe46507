//! LiveKit's RPC between participants, which travels in data packets: its errors, and the requests that phones answer.

use prost::Message as _;
use tandem_wire::livekit_rtc as wire;
use wire::data_packet::Value;

use crate::Data;

/// The longest payload, in bytes.
pub(crate) const MAX_PAYLOAD_LEN: usize = 15 << 10;

/// Why a method has returned nothing. Codes below 1400 are those of the application.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("RpcError {code}: {message}{}", if data.is_empty() { String::new() } else { format!(": {data}") })]
pub struct RpcError {
    pub code: u32,
    pub message: String,
    pub data: String,
}

impl RpcError {
    pub const APPLICATION_ERROR: u32 = 1500;
    pub const UNSUPPORTED_METHOD: u32 = 1400;
    pub const RECIPIENT_NOT_FOUND: u32 = 1401;
    pub const PAYLOAD_TOO_LARGE: u32 = 1402;
    pub const CONNECTION_TIMEOUT: u32 = 1501;
    pub const RESPONSE_TIMEOUT: u32 = 1502;
    pub const RESPONSE_TOO_LARGE: u32 = 1504;

    /// An error without `data`.
    #[must_use]
    pub fn new(code: u32, message: &str) -> Self {
        Self {
            code,
            message: message.to_owned(),
            data: String::new(),
        }
    }
}

/// An RPC request that is addressed to a phone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RpcRequest {
    /// The identity that receives the answer.
    requester: Box<str>,
    id: String,
    pub method: String,
    pub payload: String,
}

impl RpcRequest {
    /// The request in a message; `None` if it has none.
    #[must_use]
    pub fn of(data: &Data) -> Option<Self> {
        // Transcripts and other messages to all are frequent, and no request is among them.
        if data.to.is_empty() {
            return None;
        }
        let Value::RpcRequest(octets) = wire::DataPacket::decode(data.packet.clone()).ok()?.value?
        else {
            return None;
        };
        let request = wire::RpcRequest::decode(&*octets).ok()?;
        Some(Self {
            requester: data.from.identity.clone(),
            id: request.id,
            method: request.method,
            payload: request.payload,
        })
    }

    /// The acknowledgement, which the phone with this identity sends at once.
    #[must_use]
    pub fn ack(&self, identity: &str) -> Data {
        let ack = wire::RpcAck {
            request_id: self.id.clone(),
        };
        self.answer(identity, Value::RpcAck(ack.encode_to_vec()))
    }

    /// The response, which follows the acknowledgement.
    #[must_use]
    pub fn response(&self, identity: &str, result: Result<String, RpcError>) -> Data {
        let response = wire::RpcResponse {
            request_id: self.id.clone(),
            value: Some(response_value(result)),
        };
        self.answer(identity, Value::RpcResponse(response.encode_to_vec()))
    }

    fn answer(&self, identity: &str, value: Value) -> Data {
        let packet = wire::DataPacket {
            participant_identity: identity.to_owned(),
            destination_identities: vec![self.requester.to_string()],
            value: Some(value),
            ..wire::DataPacket::default()
        };
        Data::to_one(&self.requester, packet.encode_to_vec().into())
    }
}

fn response_value(result: Result<String, RpcError>) -> wire::rpc_response::Value {
    let error = match result {
        Ok(payload) if payload.len() <= MAX_PAYLOAD_LEN => {
            return wire::rpc_response::Value::Payload(payload);
        }
        Ok(_) => RpcError::new(RpcError::RESPONSE_TOO_LARGE, "Response payload too large"),
        Err(error) => error,
    };
    wire::rpc_response::Value::Error(wire::RpcError {
        code: error.code,
        message: error.message,
        data: error.data,
    })
}
