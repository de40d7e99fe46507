//! Reports the handshake and the end of a bot's WebSocket to the timeline of its call.

use std::sync::Arc;

use http::StatusCode;
use tandem_model::{ApplicationStep, ReasonCode, SocketUrl, StepError, StepKind};
use tandem_stream_proto::ProtocolError;
use tokio::time::Instant;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;

use crate::connect::OpenError;
use crate::connection::BotEnd;
use crate::{ConnectError, StreamEvent};

/// Takes the steps of a stream, which are not yet redacted. It is called from the stream's task, and must not block.
pub type StepSink = Arc<dyn Fn(ApplicationStep) + Send + Sync>;

#[derive(Clone)]
pub(crate) struct BotTimeline {
    sink: StepSink,
    url: Box<str>,
    /// The step that ends the present phase of the stream; `None` after the last one.
    awaited: Option<StepKind>,
    since: Instant,
}

impl BotTimeline {
    pub(crate) fn new(url: &SocketUrl, sink: StepSink) -> Self {
        Self {
            sink,
            url: url.as_str().into(),
            awaited: Some(StepKind::BotConnect),
            since: Instant::now(),
        }
    }

    pub(crate) fn note_connection(&mut self) {
        self.end_phase(|step| step.status = Some(StatusCode::SWITCHING_PROTOCOLS.as_u16()));
        self.awaited = Some(StepKind::BotClose);
        self.since = Instant::now();
    }

    pub(crate) fn note_open_error(&mut self, error: &OpenError) {
        self.end_phase(|step| {
            let kind = match error {
                OpenError::Unsigned(_) | OpenError::Signature(_) => StepError::Unsigned,
                OpenError::Late(_) => StepError::Timeout,
                OpenError::Connect(ConnectError::Connection(error)) => error.step_error(),
                OpenError::Connect(ConnectError::Handshake) => StepError::Protocol,
                OpenError::Connect(ConnectError::Refused(status)) => {
                    step.status = Some(*status);
                    StepError::Status
                }
            };
            step.fail(kind, error);
            step.reason = Some(error.reason());
        });
    }

    pub(crate) fn note_bad_message(&self, error: ProtocolError) {
        let mut step = self.step(StepKind::BotMessage);
        step.fail(StepError::Invalid, error);
        step.reason = Some(error.reason());
        (self.sink)(step);
    }

    pub(crate) fn note_bot_end(&mut self, end: &BotEnd) {
        self.end_phase(|step| {
            step.error = match end {
                BotEnd::Finished => None,
                BotEnd::ProtocolError(ProtocolError::Stalled) => Some(StepError::Timeout),
                BotEnd::ProtocolError(_) | BotEnd::BadFrame => Some(StepError::Invalid),
                BotEnd::Closed(_) | BotEnd::Lost => Some(StepError::Closed),
            };
            step.detail = end.to_string().into();
            step.reason = end.failure();
            if let BotEnd::Closed(frame) = end {
                step.status = Some(frame.code.into());
                // The bot's own words are not in the text of `end`, which is logged.
                if !frame.reason.is_empty() {
                    step.detail = format!("{end} ({})", frame.reason).into();
                }
            }
        });
    }

    /// Notes an end that this node has caused, unless the bot was first. `last` is `None` for a stream that was stopped.
    pub(crate) fn note_stop(&mut self, last: Option<StreamEvent>) {
        self.end_phase(|step| match last.and_then(StreamEvent::failure) {
            Some(reason @ ReasonCode::TooManyStreams) => step.fail(StepError::Busy, reason.cause()),
            Some(reason) => step.detail = reason.cause().into(),
            None if step.kind == StepKind::BotConnect => step.abandon(),
            None => {
                step.status = Some(CloseCode::Normal.into());
                step.detail = "Tandem has ended the stream".into();
            }
        });
    }

    fn end_phase(&mut self, describe: impl FnOnce(&mut ApplicationStep)) {
        if let Some(kind) = self.awaited.take() {
            let mut step = self.step(kind);
            step.duration = self.since.elapsed();
            describe(&mut step);
            (self.sink)(step);
        }
    }

    fn step(&self, kind: StepKind) -> ApplicationStep {
        ApplicationStep {
            url: self.url.clone(),
            ..ApplicationStep::new(kind)
        }
    }
}
