//! The request for a stream, and its events.
//!
//! A *stream* connects a call or a room to a *bot*, a server that exchanges audio over a WebSocket.

use tandem_model::{
    CallId, DispatchRuleId, PoolOwner, ReasonCode, Residency, RoomName, StreamFormat, StreamSides,
    StreamSpec,
};
use tandem_rtp_io::LegId;
use tandem_stream_proto::{CallInfo, StreamInfo};

/// A request to connect a bot.
#[derive(Clone, Debug)]
pub struct StreamRequest {
    /// The bot.
    pub spec: StreamSpec,
    /// The room that the stream enters, unless it only listens to a call. It is created if it does not exist.
    pub room: RoomName,
    /// The regions in which the room may be.
    pub residency: Residency,
    /// The name of the API key that signs the handshake; `None` for the default key.
    pub key: Option<Box<str>>,
    /// `None` for a stream that belongs to the room. If such a stream only listens, it is a hidden participant, and gets
    /// the mix of the room as its inbound track.
    pub call: Option<StreamCall>,
}

/// The call that a stream belongs to.
#[derive(Clone, Debug)]
pub struct StreamCall {
    /// The `callSid`.
    pub id: CallId,
    /// The W3C trace context of the call; `None` unless it is traced.
    pub traceparent: Option<Box<str>>,
    /// The leg that a listening stream taps.
    pub leg: LegId,
    /// The parameter `from_number`.
    pub from: Box<str>,
    /// The parameter `to_number`.
    pub to: Box<str>,
    /// Whether Tandem has placed the call.
    pub is_outbound: bool,
    /// Whether a former gateway of the call has had this stream. The bot gets the parameter `continued`.
    pub is_continued: bool,
    /// The rule of an inbound call. Its streams count together, whichever servers its TwiML names.
    pub rule: Option<DispatchRuleId>,
}

/// An event of a stream. All but the first two variants end it. A stream that is stopped by its handle or by a shutdown has no
/// last event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StreamEvent {
    /// The bot has accepted the connection, and the stream is in its room. It does not wait for
    /// [`StreamHandle::begin`](crate::StreamHandle::begin).
    Started,
    /// The bot has sent an invalid message, which was dropped. Reported once.
    DroppedMessage,
    /// The bot has closed the stream cleanly, and its last speech has been played.
    Finished,
    /// The bot, its connection or its room has failed.
    Failed(ReasonCode),
    /// The stream's participant was removed from the room, or the room or the stream's API key has ended.
    Removed,
}

impl StreamRequest {
    /// The API keys that have placed the call and added the stream. The stream of a rule has none.
    pub(crate) fn api_keys(&self) -> Vec<Box<str>> {
        let keys = self.key.iter().chain(&self.spec.added_by);
        keys.cloned().collect()
    }

    /// The API key or person that has asked for the stream; `None` for the stream of a rule.
    #[must_use]
    pub fn requester(&self) -> Option<&str> {
        self.spec.added_by.as_deref().or(self.key.as_deref())
    }

    /// The owner of the stream in the node's pool.
    pub(crate) fn pool_owner(&self) -> PoolOwner {
        let own = self
            .requester()
            .or_else(|| Some(self.call.as_ref()?.rule.as_ref()?.as_str()));
        self.room.project().pool_owner(own.unwrap_or_default())
    }

    pub(crate) fn info(&self, sid: &str, account: &str) -> StreamInfo {
        let call = self.call.as_ref().map(|call| CallInfo {
            id: match self.spec.format {
                StreamFormat::Twilio => call.id.to_sid().into(),
                StreamFormat::Pcm(_) => call.id.as_str().into(),
            },
            from: call.from.clone(),
            to: call.to.clone(),
            is_outbound: call.is_outbound,
            is_continued: call.is_continued,
        });
        // A room has no sides.
        let of_room = self.spec.listen.map(|_| StreamSides::Inbound);
        StreamInfo {
            sid: sid.into(),
            account: account.into(),
            format: self.spec.format,
            listen: if call.is_some() {
                self.spec.listen
            } else {
                of_room
            },
            parameters: self.spec.parameters.clone(),
            call,
        }
    }
}

impl StreamEvent {
    pub(crate) fn failure(self) -> Option<ReasonCode> {
        match self {
            Self::Failed(reason) => Some(reason),
            Self::Started | Self::DroppedMessage | Self::Finished | Self::Removed => None,
        }
    }

    /// The label of the metric for the last event of a stream.
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Started | Self::DroppedMessage => "started",
            Self::Finished => "finished",
            Self::Failed(reason) => reason.code(),
            Self::Removed => "removed",
        }
    }
}
