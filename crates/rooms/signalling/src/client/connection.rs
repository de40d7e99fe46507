//! The signalling connection of a client: a WebSocket, or a gRPC stream from the node that has the WebSocket.
//!
//! `Transport` carries the frames. `Connection` outlives a transport, so that a client can resume on a new one. It also
//! *charges* each request to the client's budget (`budgets.rs`), and handles no further request while that is
//! overdrawn.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use axum::extract::ws::{Message as Frame, WebSocket};
use bytes::Bytes;
use futures::SinkExt as _;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};
use tandem_wire::internal::SignalFrame;
use tandem_wire::internal::signal_frame::Frame as NodeFrame;
use tandem_wire::{Bounded as _, livekit_rtc as wire};
use tokio::sync::mpsc;
use tokio::time::{timeout, timeout_at};
use tonic::{Status, Streaming};

use super::budgets::{Allowance, Resource};
use super::to_wire;

/// How long a client may take to accept a message before its connection counts as interrupted.
const SEND_TIMEOUT: Duration = Duration::from_secs(10);
/// A shorter frame counts as this many bytes.
const LEAST_COST: usize = 256;
/// The bytes of requests that may wait while a client at another node is beyond its budget.
const MAX_BACKLOG: usize = 4 << 20;

/// Carries the signalling of a client.
pub(crate) enum Transport {
    WebSocket(Box<WebSocket>),
    /// The client is connected to another node.
    Node {
        from: Box<Streaming<SignalFrame>>,
        to: mpsc::Sender<Result<SignalFrame, Status>>,
    },
}

impl Transport {
    /// The next message; `None` when the connection has ended.
    pub(crate) async fn receive(&mut self) -> Option<Bytes> {
        loop {
            match self {
                Self::WebSocket(socket) => match socket.recv().await? {
                    Ok(Frame::Binary(octets)) => return Some(octets),
                    // No current client sends JSON. These frames count against the budget, and mean nothing.
                    Ok(Frame::Text(text)) => return Some(filler(text.len())),
                    // Returned as empty messages, so that a flood of control frames counts against the budget too.
                    Ok(Frame::Ping(_) | Frame::Pong(_)) => return Some(Bytes::new()),
                    Ok(Frame::Close(_)) => return None,
                    Err(error) => {
                        if let Some(tungstenite::Error::Capacity(_)) =
                            error.into_inner().downcast_ref()
                        {
                            webrtc_limited(WebrtcLimit::Frame);
                        }
                        return None;
                    }
                },
                Self::Node { from, .. } => {
                    if let Some(NodeFrame::Message(octets)) = from.message().await.ok()??.frame {
                        return Some(octets);
                    }
                }
            }
        }
    }

    /// Sends a message. Returns `false` if the connection has ended.
    pub(crate) async fn send(&mut self, octets: Bytes) -> bool {
        match self {
            Self::WebSocket(socket) => in_time(socket.send(Frame::Binary(octets))).await,
            Self::Node { to, .. } => {
                let frame = Some(NodeFrame::Message(octets));
                in_time(to.send(Ok(SignalFrame { frame }))).await
            }
        }
    }

    /// Like [`Self::send`], but a short message may wait for [`Self::flush`].
    async fn feed(&mut self, octets: Bytes) -> bool {
        match self {
            Self::WebSocket(socket) => in_time(socket.feed(Frame::Binary(octets))).await,
            Self::Node { .. } => self.send(octets).await,
        }
    }

    async fn flush(&mut self) -> bool {
        match self {
            Self::WebSocket(socket) => in_time(socket.flush()).await,
            Self::Node { .. } => true,
        }
    }

    /// Keeps proxies from closing the connection. Between nodes, gRPC does that.
    async fn ping(&mut self) -> bool {
        match self {
            Self::WebSocket(socket) => in_time(socket.send(Frame::Ping(Bytes::new()))).await,
            Self::Node { .. } => true,
        }
    }

    pub(super) async fn close(self) {
        if let Self::WebSocket(mut socket) = self {
            // The client may have closed it.
            in_time(socket.send(Frame::Close(None))).await;
        }
    }

    /// Tells the client to join again, and closes the connection.
    pub(super) async fn refuse(mut self, message: wire::signal_response::Message) {
        self.send(to_wire::encoded(message).into()).await;
        self.close().await;
    }
}

/// A request of this length that cannot be decoded, because no protobuf field has the number 0.
fn filler(length: usize) -> Bytes {
    vec![0; length].into()
}

/// The bytes that a request counts as.
fn cost(octets: &[u8]) -> usize {
    octets.len().max(LEAST_COST)
}

/// Whether sending succeeds within [`SEND_TIMEOUT`].
async fn in_time<E>(sending: impl Future<Output = Result<(), E>>) -> bool {
    matches!(timeout(SEND_TIMEOUT, sending).await, Ok(Ok(())))
}

/// Relays messages between a client and the node of its room, until one side ends the connection.
pub(super) async fn copy(
    mut client: Transport,
    to: mpsc::Sender<SignalFrame>,
    mut from: Streaming<SignalFrame>,
) {
    loop {
        tokio::select! {
            request = client.receive() => {
                let frame = request.map(NodeFrame::Message);
                if frame.is_none() || to.send(SignalFrame { frame }).await.is_err() {
                    return client.close().await;
                }
            }
            response = from.message() => {
                let frame = response.ok().flatten().and_then(|response| response.frame);
                let Some(NodeFrame::Message(octets)) = frame else {
                    return client.close().await;
                };
                if !client.send(octets).await {
                    return;
                }
            }
        }
    }
}

/// The signalling of a client, which may be interrupted.
pub(super) struct Connection {
    transport: Option<Transport>,
    allowance: Allowance,
    /// Requests from another node that wait for the budget, and the sum of their costs.
    backlog: VecDeque<Bytes>,
    backlog_octets: usize,
}

impl Connection {
    pub(super) fn new(transport: Transport, allowance: Allowance) -> Self {
        Self {
            transport: Some(transport),
            allowance,
            backlog: VecDeque::new(),
            backlog_octets: 0,
        }
    }

    /// Continues on a new transport.
    pub(super) fn resume(&mut self, transport: Transport) {
        self.transport = Some(transport);
    }

    /// Counts work that the client has caused as bytes. Beyond its budget, its next requests wait.
    pub(super) fn charge(&mut self, octets: usize) {
        let now = Instant::now();
        self.allowance.spend(Resource::Signalling, octets, now);
        if self
            .allowance
            .overdrawn_until(Resource::Signalling, now)
            .is_some()
        {
            webrtc_limited(WebrtcLimit::RequestRate);
        }
    }

    pub(super) fn is_open(&self) -> bool {
        self.transport.is_some()
    }

    /// The next request; `None` once when the connection ends.
    pub(super) async fn receive(&mut self) -> Option<wire::signal_request::Message> {
        loop {
            if let Some(until) = self
                .allowance
                .overdrawn_until(Resource::Signalling, Instant::now())
            {
                // `fill_backlog` returns before the time is up only if the transport has ended.
                if timeout_at(until.into(), self.fill_backlog()).await.is_ok() {
                    return None;
                }
            }
            let octets = self.next_frame().await?;
            // Charged before decoding, so that malformed frames cost as much as valid ones.
            self.charge(cost(&octets));
            // A ping or pong of the WebSocket.
            if octets.is_empty() {
                continue;
            }
            // Requests that are not known belong to features that are not offered.
            let request = wire::SignalRequest::decode_bounded(&octets);
            if let Ok(Some(request)) = request.map(|request| request.message) {
                return Some(request);
            }
            webrtc_limited(WebrtcLimit::Frame);
        }
    }

    /// Reads ahead from another node, because unread frames would stop the other streams of its HTTP/2 connection. Returns
    /// when the transport ends, or is dropped for a full backlog. A WebSocket is not read: TCP slows its client down.
    async fn fill_backlog(&mut self) {
        let Some(node @ Transport::Node { .. }) = &mut self.transport else {
            return std::future::pending().await;
        };
        while let Some(octets) = node.receive().await {
            self.backlog_octets += cost(&octets);
            if self.backlog_octets > MAX_BACKLOG {
                self.backlog = VecDeque::new();
                self.backlog_octets = 0;
                break;
            }
            // A copy, because a slice would keep the whole buffer of the stream.
            self.backlog.push_back(Bytes::copy_from_slice(&octets));
        }
        self.transport = None;
    }

    async fn next_frame(&mut self) -> Option<Bytes> {
        if let Some(octets) = self.backlog.pop_front() {
            self.backlog_octets -= cost(&octets);
            return Some(octets);
        }
        let Some(transport) = &mut self.transport else {
            // The end has been reported once. The session's loop would spin if this returned again.
            return std::future::pending().await;
        };
        let octets = transport.receive().await;
        self.transport.take_if(|_| octets.is_none());
        octets
    }

    /// Sends a message, at the latest with [`Self::flush`]. Without a connection it is lost: the client gets the whole
    /// state when it returns.
    pub(super) async fn send(&mut self, message: wire::signal_response::Message) {
        if let Some(transport) = &mut self.transport
            && !transport.feed(to_wire::encoded(message).into()).await
        {
            self.transport = None;
        }
    }

    pub(super) async fn flush(&mut self) {
        if let Some(transport) = &mut self.transport
            && !transport.flush().await
        {
            self.transport = None;
        }
    }

    pub(super) async fn ping(&mut self) {
        if let Some(transport) = &mut self.transport
            && !transport.ping().await
        {
            self.transport = None;
        }
    }

    pub(super) async fn close(&mut self) {
        if let Some(transport) = self.transport.take() {
            transport.close().await;
        }
    }
}
