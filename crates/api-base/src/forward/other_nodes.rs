//! Requests to the other nodes, for a call that this node does not have or for their part of a list.
//!
//! Rooms and recordings are found in the same way as calls: a node that lacks one answers with `unknown_call`, and the
//! next node is asked.

use std::time::Duration;

use futures::future::join_all;
use prost::Message;
use tokio::time::timeout;

use super::Forwarder;
use crate::call::{Call, MethodName, Reply};
use crate::context::Context;
use crate::{ApiError, Code, Outcome};

/// How long to wait for the answer of one node.
const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long to wait for a node that must plan a draft or read a past revision first.
const LONG_WORK_TIMEOUT: Duration = Duration::from_secs(8);

/// The `reason` in the error of a node that does not have the call.
pub(crate) const UNKNOWN_CALL: &str = "unknown-call";

/// LiveKit's text for a room that no node has.
pub const NO_ROOM: &str = "requested room does not exist";

impl Forwarder {
    /// The addresses of the other nodes. Empty for a forwarded request, which is not forwarded again.
    pub fn other_nodes(&self, context: &Context) -> Vec<String> {
        if context.is_forwarded {
            return Vec::new();
        }
        self.other_addresses()
    }

    /// The addresses of all members but this node.
    pub fn other_addresses(&self) -> Vec<String> {
        let own = self.plane.node_id();
        let members = self.plane.status().members;
        let other_nodes = members.into_iter().filter(|(node, _)| *node != own);
        other_nodes.map(|(_, other)| other.member.address).collect()
    }

    /// Asks all other nodes at once, for work that can take seconds. A node that fails or is late gives `None`.
    pub async fn ask_all_nodes(&self, method: MethodName<'_>, call: &Call) -> Vec<Option<Reply>> {
        let ask = |address: String| async move {
            let asked = self.to_node(&address, method, call);
            timeout(LONG_WORK_TIMEOUT, asked).await.ok()?.ok()
        };
        join_all(self.other_nodes(&call.context).into_iter().map(ask)).await
    }

    /// Returns the answer of the node that has the call.
    ///
    /// # Errors
    /// The error of that node, or the argument `unknown` if no node has the call.
    pub async fn to_call_node(
        &self,
        method: MethodName<'_>,
        call: &Call,
        unknown: ApiError,
    ) -> Result<Reply, ApiError> {
        for address in self.other_nodes(&call.context) {
            match self.to_node(&address, method, call).await {
                Err(error) if is_unknown_call(&error) => {}
                // The node is unreachable, and the call may be on another one.
                Err(error) if error.undecided().is_some() => {}
                answered => return answered,
            }
        }
        Err(unknown)
    }

    /// The answer of the node that has the room.
    pub async fn to_room_node<T: Message + Default>(
        &self,
        context: &Context,
        method: MethodName<'_>,
        request: &impl Message,
    ) -> Outcome<T> {
        let call = Call::protobuf(context, request);
        let unknown = unknown_call(NO_ROOM);
        let reply = self.to_call_node(method, &call, unknown);
        Ok(reply.await?.read::<T>()?.into())
    }

    /// The answers of all other nodes that respond in time.
    pub async fn ask_other_nodes(&self, method: MethodName<'_>, call: &Call) -> Vec<Reply> {
        let addresses = self.other_nodes(&call.context);
        let asked = addresses
            .iter()
            .map(|address| timeout(NODE_TIMEOUT, self.to_node(address, method, call)));
        let outcomes = join_all(asked).await.into_iter();
        outcomes.filter_map(|outcome| outcome.ok()?.ok()).collect()
    }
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
