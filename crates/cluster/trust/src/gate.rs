//! Checks each request on the port between nodes, before its service sees it.
//!
//! A request passes if the certificate of its connection belongs to a member. The check is repeated for each frame of
//! the request's body, so that an open stream ends when its sender is removed. There are three exceptions. Anyone may
//! use `OPEN_SERVICES`. A *newcomer*, which joined later than this node's log reaches, may use Raft if it may vote. An
//! *outdated* member, whose connection has a certificate of a replaced authority, keeps its open `CALL_STREAMS`.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use hyper::body::Frame;
use tokio::time::timeout;
use tonic::Status;
use tonic::body::Body;
use tower::{Layer, Service};

use crate::certificate::Claims;
use crate::key::PublicKey;
use crate::listen::Client;
use crate::peer::Peer;
use crate::refusal::Refusal;
use crate::state::{PeerStatus, State};
use crate::trust::Trust;

/// The services that authenticate their callers by themselves: by a token, a join secret or a pinned key.
const OPEN_SERVICES: [&str; 2] = [
    "/tandem.internal.v1.Enrolment/",
    "/tandem.internal.v1.CertificatesService/",
];

/// The service by which a node that lags behind learns of new members.
const RAFT: &str = "/tandem.raft.v1.Raft/";

/// The streams that last as long as a call, a WebRTC client or an agent worker. They survive a rotation of the
/// certificate authority; all others are opened again.
const CALL_STREAMS: [&str; 3] = [
    "/tandem.internal.v1.Calls/Place",
    "/tandem.internal.v1.Forward/Signal",
    "/tandem.internal.v1.Forward/Peer",
];

/// How long the request of a new member waits until this node's log has the member.
const NEWCOMER_TIMEOUT: Duration = Duration::from_secs(2);

/// Puts a [`Gate`] before all services of a server whose connections come from [`Trust::incoming`].
#[derive(Clone)]
pub struct GateLayer(pub Trust);

/// Passes on only the requests of members.
#[derive(Clone)]
pub struct Gate<S> {
    trust: Trust,
    services: S,
}

impl<S> Layer<S> for GateLayer {
    type Service = Gate<S>;

    fn layer(&self, services: S) -> Gate<S> {
        let trust = self.0.clone();
        Gate { trust, services }
    }
}

impl<S> Service<http::Request<Body>> for Gate<S>
where
    S: Service<http::Request<Body>, Response = http::Response<Body>> + Clone + Send + 'static,
    S::Future: Send,
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = BoxFuture<'static, Result<S::Response, S::Error>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.services.poll_ready(context)
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        // The instance that was polled is the one that is ready.
        let clone = self.services.clone();
        let mut services = std::mem::replace(&mut self.services, clone);
        let trust = self.trust.clone();
        Box::pin(async move {
            match admit(trust, request).await {
                Ok(request) => services.call(request).await,
                Err(status) => Ok(status.into_http()),
            }
        })
    }
}

async fn admit(trust: Trust, request: http::Request<Body>) -> Result<http::Request<Body>, Status> {
    let path = request.uri().path().to_owned();
    if is_open_to_strangers(&path) {
        return Ok(request);
    }
    let client = request.extensions().get::<Client>().cloned();
    let client = client.ok_or_else(|| refused(&Refusal::NoCertificate))?;
    let mut pass = Pass {
        trust,
        peer: Arc::clone(&client.peer),
        admits_newcomer: path.starts_with(RAFT) && may_vote(&client.peer),
        admits_outdated: false,
    };
    pass.wait_for_membership().await;
    if let Err(status) = pass.check() {
        let node = client.peer.claims().map(|claims| claims.node);
        tracing::debug!(node, path, cause = status.message(), "refused a request");
        client.dismissal.notify_one();
        return Err(status);
    }
    // Marks the connection as a member's, so that the listener does not close it to make room for unknown clients.
    client.connection.verify();
    // Set only after the first check: an open stream may outlast a rotation, but a new one needs a current certificate.
    pass.admits_outdated = CALL_STREAMS.contains(&path.as_str());
    Ok(request.map(|body| Body::new(CheckedBody { body, pass })))
}

/// The condition under which one request is served.
struct Pass {
    trust: Trust,
    peer: Arc<Peer>,
    admits_newcomer: bool,
    admits_outdated: bool,
}

impl Pass {
    async fn wait_for_membership(&self) {
        let is_known = |state: &State| state.peer_status(&self.peer) != PeerStatus::Newcomer;
        if self.admits_newcomer || is_known(&self.trust.state()) {
            return;
        }
        let mut state = self.trust.subscribe();
        // The check that follows reports the outcome.
        let _ = timeout(NEWCOMER_TIMEOUT, state.wait_for(is_known)).await;
    }

    fn check(&self) -> Result<(), Status> {
        match self.trust.state().peer_status(&self.peer) {
            PeerStatus::Member => Ok(()),
            PeerStatus::Newcomer if self.admits_newcomer => Ok(()),
            PeerStatus::Outdated if self.admits_outdated => Ok(()),
            PeerStatus::Newcomer => Err(Status::unavailable(
                "the caller is no member as far as this node's log reaches",
            )),
            // A member repeats the request on a new connection.
            PeerStatus::Outdated => Err(Status::unavailable(
                "the CA of this connection's certificate has been replaced",
            )),
            PeerStatus::Refused(refusal) => Err(refused(&refusal)),
        }
    }
}

/// The messages of a request, which end with an error as soon as its condition no longer holds.
struct CheckedBody {
    body: Body,
    pass: Pass,
}

impl hyper::body::Body for CheckedBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        Poll::Ready(frame.map(|frame| self.pass.check().and(frame)))
    }
}

/// Whether the method with this path serves nodes that are no members, or have no valid certificate.
#[must_use]
pub fn is_open_to_strangers(path: &str) -> bool {
    OPEN_SERVICES.iter().any(|open| path.starts_with(open))
}

/// Checks the id that a request gives for its sender. Without certificates that name their node, any id passes.
///
/// # Errors
/// `PERMISSION_DENIED` if the caller is another node.
pub fn check_sender<T>(request: &tonic::Request<T>, sender: u64) -> Result<(), Status> {
    match claims(request) {
        Some(claims) if claims.node != sender => Err(Status::permission_denied(format!(
            "the certificate of node {} cannot speak for node {sender}",
            claims.node
        ))),
        Some(_) | None => Ok(()),
    }
}

/// Checks that the caller may be a voter. Without certificates that name their node, any caller may.
///
/// # Errors
/// `PERMISSION_DENIED`
pub fn check_voter<T>(request: &tonic::Request<T>) -> Result<(), Status> {
    match claims(request) {
        Some(claims) if !claims.may_vote => Err(refused(&Refusal::NoVoter(claims.node))),
        Some(_) | None => Ok(()),
    }
}

/// Whether the caller's certificate names its node, and allows a vote. Unlike [`check_voter`], this is false without such
/// certificates.
#[must_use]
pub fn is_certified_voter<T>(request: &tonic::Request<T>) -> bool {
    claims(request).is_some_and(|claims| claims.may_vote)
}

/// The key that the caller has proved to hold. Its certificate may be expired, or of any authority.
#[must_use]
pub fn caller_key<T>(request: &tonic::Request<T>) -> Option<PublicKey> {
    request.extensions().get::<Client>()?.peer.key.clone()
}

fn claims<T>(request: &tonic::Request<T>) -> Option<&Claims> {
    request.extensions().get::<Client>()?.peer.claims()
}

fn may_vote(peer: &Peer) -> bool {
    peer.claims().is_none_or(|claims| claims.may_vote)
}

fn refused(refusal: &Refusal) -> Status {
    Status::permission_denied(refusal.to_string())
}
