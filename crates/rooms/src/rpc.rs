//! Calls to methods of participants, by messages on their data channels: from API clients, and to phones.

use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use tandem_model::RoomName;
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};
use wire::data_packet::Value;

use crate::{Data, ParticipantSink, RoomEvent, RoomUpdate, Rooms, Sender};

/// The longest payload, in octets.
const LONGEST_PAYLOAD: usize = 15 << 10;
/// How long a participant may take to confirm that it has the request.
const ACK_TIMEOUT: Duration = Duration::from_secs(7);
/// The version of the messages.
const VERSION: u32 = 1;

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

/// A call to a method of a phone.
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

    /// The acknowledgement and the response, which the phone with this identity sends in this order.
    #[must_use]
    pub fn answers(&self, identity: &str, result: Result<String, RpcError>) -> [Data; 2] {
        let ack = wire::RpcAck {
            request_id: self.id.clone(),
        };
        let response = wire::RpcResponse {
            request_id: self.id.clone(),
            value: Some(response_value(result)),
        };
        let values = [
            Value::RpcAck(ack.encode_to_vec()),
            Value::RpcResponse(response.encode_to_vec()),
        ];
        values.map(|value| {
            let packet = wire::DataPacket {
                participant_identity: identity.to_owned(),
                destination_identities: vec![self.requester.to_string()],
                value: Some(value),
                ..wire::DataPacket::default()
            };
            Data::to_one(&self.requester, packet.encode_to_vec().into())
        })
    }
}

fn response_value(result: Result<String, RpcError>) -> wire::rpc_response::Value {
    let error = match result {
        Ok(payload) if payload.len() <= LONGEST_PAYLOAD => {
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

/// Receives the messages that answer a request.
struct Answers(mpsc::Sender<Arc<Data>>);

impl ParticipantSink for Answers {
    fn room_event(&self, _event: RoomEvent) {}

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update {
            // A participant that sends more answers than one is not heard.
            let _ = self.0.try_send(Arc::clone(data));
        }
    }
}

impl Rooms {
    /// Calls a method of a participant once, and returns its payload.
    ///
    /// # Errors
    /// [`RpcError`].
    pub async fn perform_rpc(
        &self,
        room: &RoomName,
        identity: &str,
        method: String,
        payload: String,
        timeout: Duration,
    ) -> Result<String, RpcError> {
        if payload.len() > LONGEST_PAYLOAD {
            let text =
                format!("Request payload too large: the maximum is {LONGEST_PAYLOAD} octets");
            return Err(RpcError::new(RpcError::PAYLOAD_TOO_LARGE, &text));
        }
        if self.participant(room, identity).is_err() {
            let text = "Recipient not found";
            return Err(RpcError::new(RpcError::RECIPIENT_NOT_FOUND, text));
        }
        let id = format!("{:032x}", rand::random::<u128>());
        let (answers, mut inbox) = mpsc::channel(2);
        let listener = self.listen(room, &id, Arc::new(Answers(answers)));
        let request = wire::RpcRequest {
            id: id.clone(),
            method,
            payload,
            response_timeout_ms: u32::try_from(timeout.as_millis()).unwrap_or(u32::MAX),
            version: VERSION,
        };
        let sender = Sender {
            peer: None,
            sid: "".into(),
            identity: id.as_str().into(),
        };
        self.send_as_client(room, message(sender, identity, &request), &[]);
        let answered = answer(&mut inbox, timeout).await;
        drop(listener);
        answered
    }
}

fn message(from: Sender, to: &str, request: &wire::RpcRequest) -> Data {
    let packet = wire::DataPacket {
        participant_identity: from.identity.to_string(),
        destination_identities: vec![to.to_owned()],
        value: Some(Value::RpcRequest(request.encode_to_vec())),
        ..wire::DataPacket::default()
    };
    Data {
        from,
        packet: packet.encode_to_vec().into(),
        is_reliable: true,
        key: None,
        to: vec![to.into()],
    }
}

async fn answer(
    inbox: &mut mpsc::Receiver<Arc<Data>>,
    timeout: Duration,
) -> Result<String, RpcError> {
    let began = Instant::now();
    let (mut deadline, mut has_ack) = (began + timeout.min(ACK_TIMEOUT), false);
    loop {
        let Ok(Some(data)) = timeout_at(deadline, inbox.recv()).await else {
            return Err(match has_ack {
                true => RpcError::new(RpcError::RESPONSE_TIMEOUT, "Response timeout"),
                false => RpcError::new(RpcError::CONNECTION_TIMEOUT, "Connection timeout"),
            });
        };
        let packet = wire::DataPacket::decode(data.packet.clone());
        let value = packet.ok().and_then(|packet| packet.value);
        if let Some(Value::RpcResponse(response)) = &value {
            return payload(response);
        }
        if let Some(Value::RpcAck(_)) = value {
            (deadline, has_ack) = (began + timeout, true);
        }
    }
}

fn payload(response: &[u8]) -> Result<String, RpcError> {
    use wire::rpc_response::Value;
    match wire::RpcResponse::decode(response).map(|response| response.value) {
        Ok(Some(Value::Payload(payload))) => Ok(payload),
        Ok(Some(Value::Error(error))) => Err(RpcError {
            code: error.code,
            message: error.message,
            data: error.data,
        }),
        Ok(None) => Ok(String::new()),
        Err(_) => Err(RpcError::new(
            RpcError::APPLICATION_ERROR,
            "Application error in method handler",
        )),
    }
}
