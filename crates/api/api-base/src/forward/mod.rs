//! Requests between the nodes of a cluster. A node forwards a write that it cannot decide to the leader, and returns the
//! leader's answer unchanged.
//!
//! ```text
//! client ─► any node: decides, or forwards the request ─► leader: decides, or answers that it does not lead
//!                ▲                                          │
//!                └────── retry with the same event ID ──────┘
//! ```
//!
//! To *decide* a write is to record or refuse it, which is the Raft leader's task. An *undecided* error means that no
//! decision is known.
//!
//! The event ID is forwarded too, so that a request with an unknown outcome can be retried without being recorded
//! twice. A forwarded request is never forwarded again.

pub mod answer;
mod key_limits;
mod leader_client;
mod message;
pub mod other_nodes;
pub mod service;
mod stream;

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use tandem_control_plane::{
    ControlPlane, Decided, ExecuteError, ForwardError, Leader, NodeId, NotApplied, Undecided,
};
use tandem_membership::nodes::Nodes;
use tandem_model::KeyLimits;
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_client::ForwardClient;

use crate::auth::REQUIRED_ROLE;
use crate::error::{Applied, UPGRADE_NEEDED};
use crate::missing_nodes::MissingNodes;
use crate::request::{Encoding, MethodName, Reply, Request};
use crate::timeouts::TimeLimit;
use crate::{ApiError, Code};
use leader_client::{LeaderClient, LeaderConnection};
use message::{read_answer, unreachable, unreadable, write_request};

/// The default time limit for finding a node that decides a request.
pub const FORWARD_TIMEOUT: Duration = Duration::from_secs(3);
/// How much longer a write looks for a leader while the voters are far apart. An election takes 3 to 6 s there.
const SLOW_FORWARD_FACTOR: u32 = 3;

/// The longest body that is sent in a batch, in bytes; a longer one would delay the others.
const MAX_BATCHED_LEN: usize = 16 << 10;

/// Sends requests to other nodes. Clones share the stream to the leader.
#[derive(Clone)]
pub struct Forwarder {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    leader_client: LeaderClient,
    /// The limits of the API keys in this node's configuration.
    configured_limits: Arc<BTreeMap<String, KeyLimits>>,
    /// How long a write looks for a node that decides it.
    timeout: Duration,
}

impl Forwarder {
    /// Also returns the task that keeps the stream to the leader. It ends when the last clone is dropped.
    pub fn new(
        plane: ControlPlane,
        nodes: Arc<Nodes>,
        configured_limits: BTreeMap<String, KeyLimits>,
        timeout: Duration,
    ) -> (Self, BoxFuture<'static, ()>) {
        let (leader_client, connection) = LeaderConnection::new(plane.peers().clone());
        (
            Self {
                plane,
                nodes,
                leader_client,
                configured_limits: Arc::new(configured_limits),
                timeout,
            },
            Box::pin(connection.run()),
        )
    }

    /// Serves a request on this node, by `here`, or on the leader if this node cannot decide it.
    pub async fn serve<F: Future<Output = Result<Reply, ApiError>>>(
        &self,
        method: MethodName<'_>,
        limit: TimeLimit,
        request: Request,
        here: impl Fn(Request) -> F,
    ) -> Result<Reply, ApiError> {
        // Reads, and writes on the leader, end with this attempt. On a follower a write fails as undecided.
        let served = here(request.clone()).await;
        if request.context.is_forwarded {
            return served;
        }
        let first = match decided(served) {
            Ok(decided) => return mark_partial(decided.answer, &request.context.missing_nodes),
            Err(undecided) => undecided,
        };
        let request = &request;
        let here = &here;
        let again = || async move { decided(here(request.clone()).await) };
        let forward =
            |node| async move { decided(self.to_any_release(node, method, request, here).await) };
        let time_limit = self.time_limit(limit, request);
        self.plane
            .forwarding()
            .write(time_limit, first, again, forward)
            .await
            .map_err(|error| self.explain(error.into()))?
    }

    /// Adds the address at which the leader does not answer.
    fn explain(&self, mut error: ApiError) -> ApiError {
        if let Some(cause) = self.nodes.unreachable_leader(self.plane.node_id()) {
            error.message = format!("{}; {cause}", error.message);
        }
        error
    }

    fn time_limit(&self, limit: TimeLimit, request: &Request) -> Duration {
        let is_bulk = limit == TimeLimit::Bulk && self.plane.leader() != Leader::Nobody;
        match request.context.time_left() {
            Some(granted) if is_bulk => granted,
            Some(_) | None if self.plane.is_slow() => SLOW_FORWARD_FACTOR * self.timeout,
            Some(_) | None => self.timeout,
        }
    }

    /// Like [`Self::to_leader`], but keeps a write from a leader that cannot read it.
    async fn to_any_release<F: Future<Output = Result<Reply, ApiError>>>(
        &self,
        node: NodeId,
        method: MethodName<'_>,
        request: &Request,
        here: impl Fn(Request) -> F,
    ) -> Result<Reply, ApiError> {
        if self.plane.older_leader().is_none() {
            return self.to_leader(node, method, request).await;
        }
        check_readable(request.clone(), here).await?;
        match self.to_leader(node, method, request).await {
            // The leader calls a method that it lacks unavailable, but no retry would help.
            Err(error) if error.message == unreadable("method").message => {
                let field = "this method";
                Err(ExecuteError::NotApplied(NotApplied::UpgradeNeeded { node, field }).into())
            }
            answer => answer,
        }
    }

    /// Forwards a request to the leader, which does not forward it again. Short requests are sent in batches.
    pub async fn to_leader(
        &self,
        node: NodeId,
        method: MethodName<'_>,
        request: &Request,
    ) -> Result<Reply, ApiError> {
        let (encoding, message) = self.forwarded(node, method, request)?;
        let response = if message.body.len() <= MAX_BATCHED_LEN {
            self.leader_client.send(node, message).await?
        } else {
            self.call_unary(node, message).await?
        };
        read_answer(encoding, response)
    }

    /// Forwards a request to a node that need not lead. The stream to the leader stays open.
    pub async fn to_node(
        &self,
        node: NodeId,
        method: MethodName<'_>,
        request: &Request,
    ) -> Result<Reply, ApiError> {
        let (encoding, message) = self.forwarded(node, method, request)?;
        let answer = read_answer(encoding, self.call_unary(node, message).await?);
        let lacks_role = answer
            .as_ref()
            .is_err_and(|error| error.meta.contains_key(REQUIRED_ROLE));
        // One gateway believes no other the role admin, so a voter checks the token and passes the request on.
        if lacks_role
            && self.is_gateway()
            && !self.plane.is_trusted(node)
            && let Some(voter) = self.running_voter()
        {
            let (encoding, mut message) = self.forwarded(voter, method, request)?;
            message.relay_to = Some(node);
            return read_answer(encoding, self.call_unary(voter, message).await?);
        }
        answer
    }

    fn is_gateway(&self) -> bool {
        !self.plane.is_trusted(self.plane.node_id())
    }

    fn running_voter(&self) -> Option<NodeId> {
        let members = self.other_members();
        self.plane
            .voters()
            .into_keys()
            .find(|voter| members.get(voter) == Some(&true))
    }

    /// The forwarded form of a request with the limits of its key, and the encoding of its answer.
    fn forwarded(
        &self,
        node: NodeId,
        method: MethodName<'_>,
        request: &Request,
    ) -> Result<(Encoding, wire::CallRequest), ApiError> {
        let (encoding, mut message) = write_request(method, request)?;
        if let Some(limits) = self.configured_limits.get(request.context.caller.key()) {
            key_limits::write(limits, &mut message.headers);
        }
        // The token never goes to a gateway, which could use it for requests of its own.
        if self.is_gateway() && self.plane.is_trusted(node) {
            message.token = request
                .context
                .caller
                .token()
                .unwrap_or_default()
                .to_owned();
        }
        Ok((encoding, message))
    }

    async fn call_unary(
        &self,
        node: NodeId,
        message: wire::CallRequest,
    ) -> Result<wire::CallResponse, ApiError> {
        let send = |channel| async {
            // `http.max_body_bytes` has bounded the request, and may allow more than other messages have.
            ForwardClient::new(channel)
                .max_encoding_message_size(usize::MAX)
                .call(message)
                .await
        };
        // The method decides how long it may take: a transfer, for example, waits for an answer.
        self.plane
            .peers()
            .call(node, Duration::MAX, send)
            .await
            .map_err(|status| unreachable(&status))
    }
}

/// Tries a write on this node first, because a leader with an earlier release would silently drop fields that it does not
/// know. Other results of the trial do not count: this node's catalog may be behind.
async fn check_readable<F: Future<Output = Result<Reply, ApiError>>>(
    mut request: Request,
    here: impl Fn(Request) -> F,
) -> Result<(), ApiError> {
    request.context.is_trial = true;
    match here(request).await {
        Err(error)
            if error
                .meta
                .get("reason")
                .is_some_and(|reason| reason == UPGRADE_NEEDED) =>
        {
            Err(error)
        }
        Ok(_) | Err(_) => Ok(()),
    }
}

/// Tells the client which nodes are missing from an answer.
fn mark_partial(
    served: Result<Reply, ApiError>,
    missing: &MissingNodes,
) -> Result<Reply, ApiError> {
    let mut reply = served.map_err(|error| missing.qualify(error))?;
    reply.warnings.extend(missing.warning());
    Ok(reply)
}

/// Separates the leader's answers, which include refusals, from the errors after which a write is tried again.
fn decided(served: Result<Reply, ApiError>) -> Result<Decided<Result<Reply, ApiError>>, Undecided> {
    let undecided = served.as_ref().err().and_then(ApiError::undecided);
    match (served, undecided) {
        (Err(error), Some(Applied::No)) => Err(Undecided::NotApplied(error.message)),
        (Err(error), Some(Applied::Unknown)) => Err(Undecided::Unknown(error.message)),
        (answer, _) => Ok(Decided {
            revision: answer.as_ref().ok().and_then(|reply| reply.revision),
            answer,
        }),
    }
}

impl From<ForwardError> for ApiError {
    fn from(error: ForwardError) -> Self {
        let text = error.to_string();
        match error {
            ForwardError::Undecided(Undecided::NotApplied(_)) => Self::not_applied(text),
            ForwardError::Undecided(Undecided::Unknown(_)) => Self::unknown(text),
            // Not `unavailable`, after which SDKs send a write again.
            ForwardError::Behind(revision) => Self::new(Code::DeadlineExceeded, text)
                .with("applied", "yes")
                .with("reason", "behind")
                .with("revision", revision.to_string()),
        }
    }
}

#[cfg(test)]
mod round_trip_tests;
