//! Requests to the other nodes, for a call that this node does not have or for their part of a list.
//!
//! Rooms and recordings are found in the same way as calls: a node that lacks one answers with `unknown_call`, and the
//! answer of another node counts. Nodes that are known to be down are not asked, and every node without an answer is noted
//! in [`Context::missing_nodes`].

use std::collections::BTreeMap;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use prost::Message;
use tandem_membership::nodes::NodeState;
use tokio::time::timeout;

use super::Forwarder;
use crate::context::Context;
use crate::request::{MethodName, Reply, Request};
use crate::{ApiError, Code, Outcome};

/// How long to wait for the answer of one node.
pub const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long to wait for a node that must plan a draft or read a past revision first.
pub const LONG_WORK_TIMEOUT: Duration = Duration::from_secs(8);

/// The `reason` in the error of a node that does not have the call.
pub(crate) const UNKNOWN_CALL: &str = "unknown-call";

/// LiveKit's text for a room that no node has.
pub const NO_ROOM: &str = "requested room does not exist";

impl Forwarder {
    /// The other nodes, apart from those that are known to be down. Empty for a forwarded request, which
    /// is not forwarded again.
    fn other_nodes(&self, context: &Context) -> OtherNodes {
        let mut others = OtherNodes::default();
        if context.is_forwarded {
            return others;
        }
        let liveness = self.nodes.watch_liveness().borrow().clone();
        for node in self.plane.peers().others() {
            let verdict = liveness.get(&node);
            if verdict.is_none_or(|verdict| verdict.state == NodeState::Alive) {
                others.alive.push(node);
            } else {
                others.down.push(node);
            }
        }
        others
    }

    /// The ids of the other members, each with whether it may be running.
    pub fn other_members(&self) -> BTreeMap<u64, bool> {
        let others = self.other_nodes(&Context::default());
        others
            .alive
            .into_iter()
            .map(|node| (node, true))
            .chain(others.down.into_iter().map(|node| (node, false)))
            .collect()
    }

    /// [`Self::ask_other_nodes`] for work that can take seconds. A node that fails, is late or is down gives `None`.
    pub async fn ask_all_nodes(
        &self,
        method: MethodName<'_>,
        request: &Request,
    ) -> Vec<Option<Reply>> {
        self.gather(method, request, LONG_WORK_TIMEOUT).await
    }

    /// Returns the answer of the node that has the call. All nodes are asked at once, so that a far or unreachable one
    /// delays no request about a call of another.
    ///
    /// # Errors
    /// The error of that node, or the argument `unknown` if no node that answers has the call.
    pub async fn to_call_node(
        &self,
        method: MethodName<'_>,
        request: &Request,
        unknown: ApiError,
    ) -> Result<Reply, ApiError> {
        let others = self.other_nodes(&request.context);
        let mut missing = others.down;
        let mut answers = FuturesUnordered::new();
        for node in others.alive {
            answers.push(async move { (node, self.to_node(node, method, request).await) });
        }
        while let Some((node, answer)) = answers.next().await {
            match answer {
                Err(error) if is_unknown_call(&error) => {}
                // The node is unreachable, and the call may be on another one.
                Err(error) if error.undecided().is_some() => missing.push(node),
                answered => return answered,
            }
        }
        request.context.missing_nodes.add(missing);
        Err(unknown)
    }

    /// The answer of the node that has the room.
    pub async fn to_room_node<T: Message + Default>(
        &self,
        context: &Context,
        method: MethodName<'_>,
        message: &impl Message,
    ) -> Outcome<T> {
        let request = Request::protobuf(context, message);
        let unknown = unknown_call(NO_ROOM);
        let reply = self.to_call_node(method, &request, unknown);
        Ok(reply.await?.read::<T>()?.into())
    }

    /// The answers of all other nodes that respond in time.
    pub async fn ask_other_nodes(&self, method: MethodName<'_>, request: &Request) -> Vec<Reply> {
        let replies = self.gather(method, request, NODE_TIMEOUT).await;
        replies.into_iter().flatten().collect()
    }

    /// The answer of one node. A node that fails, or is silent for `limit` after it has connected, is noted as missing.
    pub async fn ask_node(
        &self,
        node: u64,
        method: MethodName<'_>,
        request: &Request,
        limit: Duration,
    ) -> Option<Reply> {
        let limit = self.plane.peers().with_connect_time(node, limit);
        match timeout(limit, self.to_node(node, method, request)).await {
            Ok(Ok(reply)) => return Some(reply),
            // The node has answered, and has no part.
            Ok(Err(error)) if error.code == Code::NotFound => {}
            Ok(Err(_)) | Err(_) => request.context.missing_nodes.add([node]),
        }
        None
    }

    /// Asks all running nodes at once. The result has an item for each other node, which is `None` without a reply.
    async fn gather(
        &self,
        method: MethodName<'_>,
        request: &Request,
        limit: Duration,
    ) -> Vec<Option<Reply>> {
        let missing = &request.context.missing_nodes;
        let others = self.other_nodes(&request.context);
        missing.add(others.down.iter().copied());
        let mut asked = Vec::new();
        for node in others.alive {
            asked.push(self.ask_node(node, method, request, limit));
        }
        let mut replies = join_all(asked).await;
        replies.extend(others.down.iter().map(|_| None));
        replies
    }
}

#[derive(Default)]
struct OtherNodes {
    alive: Vec<u64>,
    down: Vec<u64>,
}

/// The error of a node that does not have the call.
pub fn unknown_call(text: impl Into<String>) -> ApiError {
    ApiError::new(Code::NotFound, text).with("reason", UNKNOWN_CALL)
}

/// Whether the error leaves open that another node has the call.
pub fn is_unknown_call(error: &ApiError) -> bool {
    let reason = error.meta.get("reason").map(String::as_str);
    error.code == Code::NotFound && reason == Some(UNKNOWN_CALL)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unknown_calls_are_forwarded() {
        assert!(is_unknown_call(&unknown_call("unknown call")));
        let no_participant = ApiError::new(Code::NotFound, "participant not found");
        assert!(!is_unknown_call(&no_participant));
        let other = ApiError::new(Code::Aborted, "x").with("reason", UNKNOWN_CALL);
        assert!(!is_unknown_call(&other));
    }
}
