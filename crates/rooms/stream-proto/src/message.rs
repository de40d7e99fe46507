/// A WebSocket message for a bot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Message {
    /// One JSON object.
    Text(String),
    /// Samples without a header.
    Binary(Vec<u8>),
}

/// The side of a call that a frame comes from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Track {
    /// The speech of the phone, or the mix of the room for a stream that is a participant.
    Inbound,
    /// The audio that the phone hears.
    Outbound,
}

impl Message {
    pub(crate) fn json(value: &serde_json::Value) -> Self {
        Self::Text(value.to_string())
    }
}
