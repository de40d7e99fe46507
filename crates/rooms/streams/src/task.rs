//! The course of one stream: connect, attach to the audio, exchange messages, end.
//!
//! A *stream* is the WebSocket to a *bot*. It gets its audio as a participant of a room. If it only listens to a call,
//! it uses *taps* instead, which copy the audio that the call's leg receives or sends.

use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use tandem_model::{ReasonCode, StreamSides};
use tandem_rtp_io::{FrameSink, LegId, TapSide};
use tandem_signing::{Signer, SigningKeys};
use tandem_stream_proto::Track;
use tandem_tasks::CancellationToken;
use tandem_telemetry::instruments::{self, ActiveStream};
use tandem_telemetry::spans;
use tokio::sync::oneshot;
use tokio::time::sleep;
use tracing::debug;
use tracing::field::{DisplayValue, display};

use crate::config::Context;
use crate::connection::{BotEnd, Connection};
use crate::handshake::Handshake;
use crate::media_protocol::MediaProtocol;
use crate::participant::{Participant, stream_audio};
use crate::pipe::Pipe;
use crate::timeline::{BotTimeline, StepSink};
use crate::{StreamEvent, StreamRequest};

/// The time that the end of the bot's speech needs to pass the jitter buffers. The stream waits this long, so that the
/// caller hears all of it before the BYE.
const LAST_WORD_DELAY: Duration = Duration::from_millis(200);
/// How often a stream checks its API keys. An expiry causes no event that it could wait for.
const KEY_CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Runs one stream.
pub(crate) struct StreamTask {
    sid: Box<str>,
    request: StreamRequest,
    signer: Signer,
    /// The trace context of the call, or of the API request that has started the stream of a room.
    traceparent: Option<Box<str>>,
    pipe: Arc<Pipe>,
    on_event: Arc<dyn Fn(StreamEvent) + Send + Sync>,
    context: Arc<Context>,
    /// `None` before the handshake, and once the bot has finished.
    connection: Option<Connection<MediaProtocol>>,
    audio: Attachment,
    timeline: BotTimeline,
}

/// The way in which a stream gets its audio. Dropping it ends that.
enum Attachment {
    None,
    Room(Box<Participant>),
    Taps { _sinks: Vec<Arc<dyn FrameSink>> },
}

/// The two causes that end a stream without an event: its handle is dropped, or the node shuts down.
pub(crate) struct Stop {
    handle_dropped: oneshot::Receiver<Infallible>,
    stopping: CancellationToken,
}

impl StreamTask {
    pub(crate) fn new(
        sid: Box<str>,
        request: StreamRequest,
        signer: Signer,
        pipe: Arc<Pipe>,
        on_event: Box<dyn Fn(StreamEvent) + Send + Sync>,
        on_step: StepSink,
        context: Arc<Context>,
    ) -> Self {
        let traceparent = match &request.call {
            Some(call) => call.traceparent.clone(),
            None => spans::traceparent().map(Box::from),
        };
        Self {
            timeline: BotTimeline::new(&request.spec.url, on_step),
            sid,
            request,
            signer,
            traceparent,
            pipe,
            on_event: on_event.into(),
            context,
            connection: None,
            audio: Attachment::None,
        }
    }

    pub(crate) async fn run(mut self, stop: Stop) {
        let context = Arc::clone(&self.context);

        let Some(_permit) = context.capacity.try_acquire(&self.request.pool_owner()) else {
            return self.report_end(Some(StreamEvent::Failed(ReasonCode::TooManyStreams)));
        };
        let _active = ActiveStream::begin();
        let api_keys = self.request.api_keys();
        let last = tokio::select! {
            biased;
            () = stop.requested() => None,
            () = end_of_any(&api_keys, &context.keys) => Some(StreamEvent::Removed),
            Err(last) = self.serve() => Some(last),
        };
        self.pipe.session().stop();
        self.report_end(last);
        self.audio = Attachment::None;
        if let Some(connection) = self.connection.take() {
            connection.close(last.and_then(StreamEvent::failure)).await;
        }
    }

    /// The error is the last event of the stream.
    async fn serve(&mut self) -> Result<Infallible, StreamEvent> {
        let connection = self.connect().await.map_err(StreamEvent::Failed)?;
        self.connection = Some(connection);
        self.audio = self.attach().await?;
        (self.on_event)(StreamEvent::Started);
        let end = self.converse().await?;
        self.timeline.note_bot_end(&end);
        if end.keeps_speech() {
            self.play_last_speech(end.failure()).await?;
        }
        Err(end
            .failure()
            .map_or(StreamEvent::Finished, StreamEvent::Failed))
    }

    async fn connect(&mut self) -> Result<Connection<MediaProtocol>, ReasonCode> {
        let handshake = Handshake {
            url: &self.request.spec.url,
            signer: &self.signer,
            traceparent: self.traceparent.as_deref(),
            call: self.request.call.as_ref().map(|call| &call.id),
            sid: &self.sid,
        };
        let socket = handshake.run(&self.context, &mut self.timeline).await?;
        let on_event = Arc::clone(&self.on_event);
        let timeline = self.timeline.clone();
        let on_bad_message = move |error| {
            timeline.note_bad_message(error);
            on_event(StreamEvent::DroppedMessage);
        };
        Ok(Connection::new(
            socket,
            MediaProtocol::new(Arc::clone(&self.pipe), &self.request.spec),
            self.context.limits.stall_timeout,
            on_bad_message,
        ))
    }

    async fn attach(&self) -> Result<Attachment, StreamEvent> {
        if let (Some(call), Some(sides)) = (&self.request.call, self.request.spec.listen) {
            return Ok(self.tap(call.leg, sides));
        }
        let participant =
            Participant::enter(&self.sid, &self.request, &self.pipe, &self.context).await?;
        Ok(Attachment::Room(Box::new(participant)))
    }

    fn tap(&self, leg: LegId, sides: StreamSides) -> Attachment {
        let audio = stream_audio(self.request.spec.format);
        let tap = |side, track| {
            let sink = self.pipe.sink(track);
            self.context
                .media
                .tap(leg, side, audio, Arc::downgrade(&sink));
            sink
        };
        let mut sinks = Vec::new();
        if sides != StreamSides::Outbound {
            sinks.push(tap(TapSide::Received, Track::Inbound));
        }
        if sides != StreamSides::Inbound {
            sinks.push(tap(TapSide::Sent, Track::Outbound));
        }
        Attachment::Taps { _sinks: sinks }
    }

    /// Succeeds when the bot is gone, and fails when the room ends the stream.
    async fn converse(&mut self) -> Result<BotEnd, StreamEvent> {
        let connection = self.connection.as_mut().expect("the bot is connected");
        let end = tokio::select! {
            biased;
            last = self.audio.ended() => return Err(last),
            end = connection.exchange() => end,
        };
        debug!(call = self.call(), stream = %self.sid, %end, "the bot of a stream is gone");
        Ok(end)
    }

    /// The socket is closed meanwhile, because the bot waits for the confirmation.
    async fn play_last_speech(&mut self, failure: Option<ReasonCode>) -> Result<(), StreamEvent> {
        let speech = self.pipe.session().finish();
        let connection = self.connection.take().expect("the bot is connected");
        let closing = async {
            connection.close(failure).await;
            pending().await
        };
        tokio::select! {
            () = sleep(speech + LAST_WORD_DELAY) => Ok(()),
            last = self.audio.ended() => Err(last),
            never = closing => never,
        }
    }

    /// `None` if the stream was stopped.
    fn report_end(&mut self, last: Option<StreamEvent>) {
        self.timeline.note_stop(last);
        let outcome = last.map_or("stopped", StreamEvent::label);
        debug!(call = self.call(), stream = %self.sid, outcome, "a stream has ended");
        instruments::stream_ended(outcome);
        if let Some(last) = last {
            (self.on_event)(last);
        }
    }

    /// The field `call` of a log line.
    fn call(&self) -> Option<DisplayValue<&str>> {
        let call = self.request.call.as_ref()?;
        Some(display(call.id.as_str()))
    }
}

/// Waits until one of the named API keys is revoked, has expired, or has lost its role.
pub(crate) async fn end_of_any(names: &[Box<str>], keys: &SigningKeys) {
    if names.is_empty() {
        return pending().await;
    }
    while !names.iter().any(|name| keys.has_ended(name)) {
        sleep(KEY_CHECK_INTERVAL).await;
    }
    debug!(keys = ?names, "a stream ends with its API key");
}

impl Attachment {
    /// Waits until the room ends the stream. Taps end with their call, which then drops the handle.
    async fn ended(&mut self) -> StreamEvent {
        match self {
            Self::Room(participant) => participant.stay().await,
            Self::None | Self::Taps { .. } => pending().await,
        }
    }
}

impl Stop {
    pub(crate) fn new(
        handle_dropped: oneshot::Receiver<Infallible>,
        stopping: CancellationToken,
    ) -> Self {
        Self {
            handle_dropped,
            stopping,
        }
    }

    pub(crate) async fn requested(self) {
        tokio::select! {
            biased;
            _ = self.handle_dropped => {}
            () = self.stopping.cancelled() => {}
        }
    }
}
