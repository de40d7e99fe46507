//! LiveKit's RPC from an API client to a participant.
//!
//! The request travels as a data packet. The participant answers with two packets: an acknowledgement, and then the
//! response.

use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use tandem_model::RoomName;
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};
use wire::data_packet::Value;

use crate::rpc::{MAX_PAYLOAD_LEN, RpcError};
use crate::{Data, ParticipantSink, RoomEvent, RoomUpdate, Rooms, Sender};

/// How long a participant may take to confirm that it has the request.
const ACK_TIMEOUT: Duration = Duration::from_secs(7);

/// The version of the messages.
const VERSION: u32 = 1;

/// Receives the messages that answer a request.
struct Answers(mpsc::Sender<Arc<Data>>);

impl ParticipantSink for Answers {
    fn room_event(&self, _event: RoomEvent) {}

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update {
            // The queue holds an acknowledgement and a response. Messages that do not fit are dropped.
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
        if payload.len() > MAX_PAYLOAD_LEN {
            let text =
                format!("Request payload too large: the maximum is {MAX_PAYLOAD_LEN} octets");
            return Err(RpcError::new(RpcError::PAYLOAD_TOO_LARGE, &text));
        }
        if self.participant(room, identity).is_err() {
            let text = "Recipient not found";
            return Err(RpcError::new(RpcError::RECIPIENT_NOT_FOUND, text));
        }
        let id = format!("{:032x}", rand::random::<u128>());
        // Room for the acknowledgement and the response.
        let (answers, mut inbox) = mpsc::channel(2);
        // An API client is no participant, so the id of the request serves as the identity that the answers are
        // addressed to.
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

    /// Delivers messages to `identity`, which is no participant, to `sink` until the result is dropped.
    fn listen(&self, name: &RoomName, identity: &str, sink: Arc<dyn ParticipantSink>) -> Listener {
        self.change(name, |room| room.set_listener(identity, Some(sink)));
        Listener {
            rooms: self.clone(),
            room: name.clone(),
            identity: identity.into(),
        }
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
        is_sensitive: false,
        to: vec![to.into()],
    }
}

async fn answer(
    inbox: &mut mpsc::Receiver<Arc<Data>>,
    timeout: Duration,
) -> Result<String, RpcError> {
    let began = Instant::now();
    let mut deadline = began + timeout.min(ACK_TIMEOUT);
    let mut has_ack = false;
    loop {
        let Ok(Some(data)) = timeout_at(deadline, inbox.recv()).await else {
            return Err(if has_ack {
                RpcError::new(RpcError::RESPONSE_TIMEOUT, "Response timeout")
            } else {
                RpcError::new(RpcError::CONNECTION_TIMEOUT, "Connection timeout")
            });
        };
        let packet = wire::DataPacket::decode(data.packet.clone());
        let value = packet.ok().and_then(|packet| packet.value);
        if let Some(Value::RpcResponse(response)) = &value {
            return payload(response);
        }
        if let Some(Value::RpcAck(_)) = value {
            deadline = began + timeout;
            has_ack = true;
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

/// A receiver of messages that is no participant.
struct Listener {
    rooms: Rooms,
    room: RoomName,
    identity: Box<str>,
}

impl Drop for Listener {
    fn drop(&mut self) {
        self.rooms
            .change(&self.room, |room| room.set_listener(&self.identity, None));
    }
}
