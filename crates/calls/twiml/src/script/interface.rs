//! Inputs and outputs of a `Script`, which runs the TwiML verbs of one call. A *stream* carries the call's audio over a
//! WebSocket to a *bot*.

use tandem_model::{ReasonCode, StreamSpec};

use crate::{Dial, Target, Verb};

/// Tells the streams of one script apart, also those that have ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StreamId(pub(super) u32);

/// Work for the gateway. Actions are carried out in the order in which they are returned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// Send the voice webhook, then call [`Script::handle_document`](super::Script::handle_document).
    Fetch {
        /// The application.
        target: Target,
        /// The outcome of the `<Dial>` whose action this is.
        dialled: Option<DialOutcome>,
    },
    /// Drop the pending request.
    CancelFetch,
    /// Connect to a bot, then call [`Script::handle_stream_end`](super::Script::handle_stream_end).
    StartStream {
        /// Names the stream from now on.
        id: StreamId,
        /// The bot.
        stream: Box<StreamSpec>,
        /// Whether the stream already ran at another gateway, from which this one has taken the call over.
        is_continued: bool,
    },
    /// Close a stream.
    StopStream(StreamId),
    /// Call a second party, then call [`Script::handle_dial_end`](super::Script::handle_dial_end).
    Dial(Dial),
    /// End the call to the second party, if it is still there. Follows every [`Self::Dial`].
    CancelDial,
    /// Answer the call, if it still rings.
    Answer,
    /// Add a notice to the call's record.
    Notice(ReasonCode),
    /// Turn to the rule's fallback. Without one, end the call with this reason.
    Fail(ReasonCode),
    /// End the call.
    End {
        /// For a call that still rings; 400 to 699.
        status: u16,
        /// For the record.
        reason: ReasonCode,
    },
}

/// How a stream has ended by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StreamEnd {
    /// The bot has closed it cleanly.
    Finished,
    /// The bot or its connection has failed.
    Failed(ReasonCode),
    /// Its participant was removed from the room.
    Removed,
}

/// How the call of a `<Dial>` has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DialOutcome {
    /// The callee has answered, and has hung up.
    Completed,
    /// The callee is busy, or has declined.
    Busy,
    /// The callee has not answered in time.
    NoAnswer,
    /// The callee could not be called.
    Failed,
}

/// A request of an API client for a running call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ScriptChange {
    /// End the current verb, and run these in place of the remaining ones. A URL is one [`Verb::Redirect`].
    Replace(Vec<Verb>),
    /// Start a stream beside the verbs. Its end does not end the call.
    AddStream(StreamSpec),
    /// Close the stream with this name. The call stays in its room.
    RemoveStream(Box<str>),
}

/// Why a [`ScriptChange`] is refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ScriptError {
    /// The call is in no room yet, is ending, or is moving to another gateway.
    #[error("the call is not in progress: try again when it has been answered")]
    NotInProgress,
    /// Another stream of the call has the name.
    #[error("the call has a stream with this name: choose another one")]
    NameTaken,
    /// No stream of the call has the name.
    #[error("the call has no stream with this name")]
    UnknownStream,
    /// The call has as many streams as it may.
    #[error("the call has too many streams: remove one first")]
    TooManyStreams,
}

impl DialOutcome {
    /// The value of Twilio's field `DialCallStatus`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Completed => "completed",
            Self::Busy => "busy",
            Self::NoAnswer => "no-answer",
            Self::Failed => "failed",
        }
    }
}
