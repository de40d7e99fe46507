//! The messages of a media stream, as its connection needs them.

use std::sync::Arc;
use std::task::Waker;

use tandem_model::{ReasonCode, StreamFormat, StreamSpec};
use tandem_stream_proto::{Command, Message, ProtocolError};

use crate::connection::{Protocol, Received};
use crate::pipe::Pipe;

pub(crate) struct MediaProtocol {
    pipe: Arc<Pipe>,
    format: StreamFormat,
    listens: bool,
}

impl MediaProtocol {
    pub(crate) fn new(pipe: Arc<Pipe>, spec: &StreamSpec) -> Self {
        Self {
            pipe,
            format: spec.format,
            listens: spec.listen.is_some(),
        }
    }

    fn obey(&self, command: Result<Command, ProtocolError>) -> Result<Received, ProtocolError> {
        let received = match command {
            Ok(Command::Disconnect) => return Ok(Received::Disconnect),
            Ok(Command::Audio(_)) => Received::Content,
            Ok(_) | Err(_) => Received::Other,
        };
        match command.and_then(|command| self.pipe.session().handle_command(command)) {
            Ok(()) => Ok(received),
            // A transcriber may send its results in any form.
            Err(error) if self.listens && error.reason() == ReasonCode::StreamBadMessage => {
                Ok(Received::Other)
            }
            Err(error) => Err(error),
        }
    }
}

impl Protocol for MediaProtocol {
    fn register(&self, waker: &Waker) {
        self.pipe.wake_for_messages(waker);
    }

    fn handle_text(&self, text: &str) -> Result<Received, ProtocolError> {
        self.obey(Command::from_text(self.format, text))
    }

    fn handle_binary(&self, octets: &[u8]) -> Result<Received, ProtocolError> {
        self.obey(Command::from_binary(self.format, octets))
    }

    fn poll_message(&self) -> Option<Message> {
        self.pipe.session().poll_message()
    }

    fn has_overflowed(&self) -> bool {
        self.pipe.session().has_overflowed()
    }
}
