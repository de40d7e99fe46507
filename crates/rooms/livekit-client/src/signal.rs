//! The signalling WebSocket to the LiveKit server for one join of a caller (a *session*), with its pings and its
//! resumption after an interruption.

use std::convert::Infallible;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use prost::Message as _;
use serde_json::Value;
use tandem_rooms::NotEntered;
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, interval, sleep, timeout};
use tokio_tungstenite::tungstenite::Message as Frame;
pub(crate) use wire::signal_request::Message as Request;
pub(crate) use wire::signal_response::Message as Response;

use crate::error::ServerError;
use crate::server::{WebSocket, with_timeout};
use crate::shared::Shared;
use crate::to_wire;

/// Messages that may wait in each direction.
const MESSAGE_BOUND: usize = 256;
/// The interval of pings, and the silence after which the WebSocket counts as lost. Both are LiveKit's values.
const PING_INTERVAL: Duration = Duration::from_secs(5);
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
/// The pause before another attempt. It varies, so that the calls of a node do not return all at once.
const RETRY_PAUSE: Range<Duration> = Duration::from_millis(200)..Duration::from_secs(1);
/// How long the server may take to confirm that the caller has left.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(2);

/// The signalling of one session. A task resumes it after interruptions, so that a slow socket delays no audio.
pub(crate) struct Signal {
    requests: mpsc::Sender<Request>,
    events: mpsc::Receiver<SignalEvent>,
    /// Aborts the task on drop.
    _task: JoinSet<()>,
}

pub(crate) enum SignalEvent {
    Message(Box<Response>),
    /// Messages may be lost from now until `Response::Reconnect`.
    Interrupted,
    /// The session cannot be resumed.
    Failed(ServerError),
}

struct SignalTask {
    shared: Arc<Shared>,
    claims: Value,
    /// The participant's id; empty before the server has named it.
    sid: String,
    requests: mpsc::Receiver<Request>,
    events: mpsc::Sender<SignalEvent>,
}

pub(crate) fn retry_pause() -> Duration {
    rand::random_range(RETRY_PAUSE)
}

impl Signal {
    /// Joins the room that `claims` name.
    pub(crate) async fn connect(shared: Arc<Shared>, claims: Value) -> Result<Self, ServerError> {
        let socket = shared
            .server
            .connect(claims.clone(), &to_wire::join_request(""))
            .await?;
        let (request_sender, requests) = mpsc::channel(MESSAGE_BOUND);
        let (events, event_receiver) = mpsc::channel(MESSAGE_BOUND);
        let mut task = JoinSet::new();
        task.spawn(
            SignalTask {
                shared,
                claims,
                sid: String::new(),
                requests,
                events,
            }
            .run(socket),
        );
        Ok(Self {
            requests: request_sender,
            events: event_receiver,
            _task: task,
        })
    }

    pub(crate) fn send(&self, request: Request) {
        // The queue fills only during an interruption, after which the session sends its state again.
        let _ = self.requests.try_send(request);
    }

    /// Safe to cancel.
    pub(crate) async fn next(&mut self) -> SignalEvent {
        self.events
            .recv()
            .await
            .unwrap_or_else(|| SignalEvent::Failed(closed()))
    }

    /// Leaves the room. Otherwise the server would show the caller for another 20 s.
    pub(crate) async fn leave(mut self, request: Request) {
        self.send(request);
        let closed = async { while let SignalEvent::Message(_) = self.next().await {} };
        if timeout(LEAVE_TIMEOUT, closed).await.is_err() {
            tracing::debug!("the LiveKit server did not confirm that a caller has left");
        }
    }
}

impl SignalTask {
    async fn run(mut self, mut socket: WebSocket) {
        loop {
            let Err(error) = self.exchange(socket).await;
            // A resume names the participant, so it is impossible before the server's `Join`.
            if self.sid.is_empty() {
                return self.report(SignalEvent::Failed(error)).await;
            }
            self.report(SignalEvent::Interrupted).await;
            socket = match self.resume().await {
                Ok(socket) => socket,
                Err(error) => return self.report(SignalEvent::Failed(error)).await,
            };
        }
    }

    /// Tries until the server answers. The session limits the time.
    async fn resume(&self) -> Result<WebSocket, ServerError> {
        let request = to_wire::join_request(&self.sid);
        loop {
            sleep(retry_pause()).await;
            match self
                .shared
                .server
                .connect(self.claims.clone(), &request)
                .await
            {
                Err(error) if error.reason() == NotEntered::BackendUnreachable => {}
                answered => return answered,
            }
        }
    }

    async fn exchange(&mut self, mut socket: WebSocket) -> Result<Infallible, ServerError> {
        let mut pings = interval(PING_INTERVAL);
        let mut heard_at = Instant::now();
        while heard_at.elapsed() < SILENCE_TIMEOUT {
            let request = tokio::select! {
                frame = socket.next() => {
                    heard_at = Instant::now();
                    self.read(frame.ok_or_else(closed)?.map_err(ServerError::unreachable)?).await;
                    continue;
                }
                Some(request) = self.requests.recv() => request,
                _ = pings.tick() => to_wire::ping(),
            };
            let octets = wire::SignalRequest {
                message: Some(request),
            }
            .encode_to_vec();
            with_timeout(socket.send(Frame::Binary(octets.into()))).await?;
        }
        Err(ServerError::unreachable("no answer to pings"))
    }

    /// Ignores messages that only later versions know.
    async fn read(&mut self, frame: Frame) {
        if let Frame::Binary(octets) = frame
            && let Ok(wire::SignalResponse {
                message: Some(message),
            }) = wire::SignalResponse::decode(octets)
        {
            if let Response::Join(wire::JoinResponse {
                participant: Some(own),
                ..
            }) = &message
            {
                self.sid.clone_from(&own.sid);
            }
            self.report(SignalEvent::Message(Box::new(message))).await;
        }
    }

    async fn report(&self, event: SignalEvent) {
        // Fails only while this task is being aborted.
        let _ = self.events.send(event).await;
    }
}

pub(crate) fn closed() -> ServerError {
    ServerError::unreachable("the WebSocket was closed")
}
