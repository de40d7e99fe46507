use tandem_model::ReasonCode;

/// Why the stream of a bot is ended. The texts contain nothing that the bot has sent, so they may be logged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ProtocolError {
    /// A text message is not JSON.
    #[error("a text message is not JSON")]
    Json,
    /// A known message lacks a field, or has one of the wrong type.
    #[error("a message lacks the string {0}")]
    Field(&'static str),
    /// A message of a conversation breaks this rule.
    #[error("{0}")]
    Invalid(&'static str),
    /// The audio of a `media` message is not Base64.
    #[error("media.payload is not Base64")]
    Base64,
    /// A stream in Twilio's form has got a binary message.
    #[error("the format twilio has no binary messages: choose the format pcm")]
    Binary,
    /// A stream in jambonz's form has got audio in JSON.
    #[error("playAudio is not supported: send the audio in binary messages")]
    PlayAudio,
    /// The name of a mark is longer than [`MAX_MARK_LEN`](crate::MAX_MARK_LEN).
    #[error("the name of a mark is too long")]
    MarkName,
    /// More than [`MAX_QUEUED_AUDIO`](crate::MAX_QUEUED_AUDIO) waits to be played.
    #[error("too much audio waits to be played")]
    TooMuchAudio,
    /// More than [`MAX_MARKS`](crate::MAX_MARKS) wait to be returned.
    #[error("too many marks wait to be returned")]
    TooManyMarks,
    /// The bot has not answered a ping in time, or too many messages wait for it.
    #[error("the bot does not read")]
    Stalled,
}

impl ProtocolError {
    /// The code for the call's record and for the metrics.
    #[must_use]
    pub fn reason(self) -> ReasonCode {
        match self {
            Self::Json
            | Self::Field(_)
            | Self::Invalid(_)
            | Self::Base64
            | Self::Binary
            | Self::PlayAudio
            | Self::MarkName => ReasonCode::StreamBadMessage,
            Self::TooMuchAudio | Self::TooManyMarks => ReasonCode::StreamOverflow,
            Self::Stalled => ReasonCode::StreamStalled,
        }
    }
}
