use std::convert::Infallible;
use std::sync::Arc;

use tandem_stream_proto::Session;
use tokio::sync::oneshot;

use crate::pipe::Pipe;

/// A running stream. Dropping it sends `stop`, closes the socket and leaves the room. No method blocks.
pub struct StreamHandle {
    sid: Box<str>,
    pipe: Arc<Pipe>,
    _keeps_task: oneshot::Sender<Infallible>,
}

impl StreamHandle {
    /// The receiver completes when the handle is dropped.
    pub(crate) fn new(sid: Box<str>, pipe: Arc<Pipe>) -> (Self, oneshot::Receiver<Infallible>) {
        let (sender, dropped) = oneshot::channel();
        let handle = Self {
            sid,
            pipe,
            _keeps_task: sender,
        };
        (handle, dropped)
    }

    /// The `streamSid`: `MZ` and 32 hexadecimal digits.
    #[must_use]
    pub fn sid(&self) -> &str {
        &self.sid
    }

    /// Sends the first messages, at once or as soon as the bot is connected. Until then, the bot gets nothing and is not
    /// heard. A call begins its streams when it is answered, so that no greeting is lost. May be repeated.
    pub fn begin(&self) {
        self.pipe.update(Session::begin);
    }

    /// Whether a bot that is meant to speak has sent messages, and none of them has had a meaning.
    #[must_use]
    pub fn has_only_unknown_messages(&self) -> bool {
        self.pipe.session().has_only_unknown_messages()
    }

    /// Sends a key of the caller to a stream that only listens. Participants get the keys from their room.
    pub fn key(&self, key: char) {
        self.pipe.update(|session| session.handle_key(key));
    }
}
