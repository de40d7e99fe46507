//! Finds the node of a call, and passes the messages of its phone there.
//!
//! Each call has a *lane*: a queue of its messages, and a task that sends them in order. The task tries the node that
//! had the call last, and otherwise asks all gateways.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tandem_consensus::NodeId;
use tandem_model::CallId;
use tandem_sip_proto::{Flow, Message};
use tandem_wire::internal::FindCallRequest;
use tokio::time::{Instant, sleep};
use tonic::Status;

use super::lanes::Items;
use super::{Ends, wire};

/// How long a search goes on while a gateway does not answer, because its calls may be on their way to another one.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(6);
/// The pause between two rounds of a search.
const ROUND_PAUSE: Duration = Duration::from_millis(500);
/// How long the result of a futile search is used, so that a former peer cannot keep all gateways busy.
const MISS_LIFETIME: Duration = Duration::from_secs(2);

/// The input of a call's lane.
pub(super) enum Item {
    Message(Box<Message>, Flow),
    /// The named node has sent the phone a message of the call. That node gets the response even if the call has ended.
    Primary(NodeId),
}

/// The task of one call's lane.
struct CallLane {
    ends: Arc<Ends>,
    call: CallId,
    /// The node that had the call last.
    primary: Option<NodeId>,
    next_search_at: Instant,
}

pub(super) async fn run(ends: Arc<Ends>, call: CallId, mut items: Items<Item>) {
    let mut lane = CallLane {
        ends,
        call,
        primary: None,
        next_search_at: Instant::now(),
    };
    while let Some(item) = items.next().await {
        match item {
            Item::Primary(node) => lane.primary = Some(node),
            Item::Message(message, flow) => {
                // This node then answers 481, unless it has taken the call over meanwhile.
                if !lane.pass(&message, flow).await {
                    lane.ends.receive(*message, flow);
                }
            }
        }
    }
}

impl CallLane {
    /// Returns whether another node has taken the message.
    async fn pass(&mut self, message: &Message, flow: Flow) -> bool {
        if self.pass_to_primary(message, flow).await {
            return true;
        }
        if Instant::now() < self.next_search_at {
            return false;
        }
        self.primary = self.search().await;
        tracing::debug!(call = %self.call, node = self.primary, "searched for the call of a peer that has connected here");
        let is_passed = self.pass_to_primary(message, flow).await;
        if !is_passed {
            self.next_search_at = Instant::now() + MISS_LIFETIME;
        }
        is_passed
    }

    async fn pass_to_primary(&self, message: &Message, flow: Flow) -> bool {
        let plane = self.ends.nodes.plane();
        let Some(primary) = self.primary.filter(|primary| *primary != plane.node_id()) else {
            return false;
        };
        let relayed = wire::message(&self.call, flow, message.bytes().clone());
        let passed = self.ends.is_accepted(primary, |mut client| async move {
            client.pass_to_call(relayed).await
        });
        matches!(passed.await, Ok(true))
    }

    /// The first gateway that has the call. Only the call's id is sent, because the call may be bound to other regions.
    async fn search(&self) -> Option<NodeId> {
        let deadline = Instant::now() + SEARCH_TIMEOUT;
        loop {
            let gateways = self.ends.nodes.gateways().into_iter();
            let ask = |node| async move { (node, self.has_call(node).await) };
            let mut answers: FuturesUnordered<_> =
                gateways.map(|gateway| gateway.node).map(ask).collect();
            let mut is_certain = true;
            while let Some((node, answer)) = answers.next().await {
                match answer {
                    Ok(true) => return Some(node),
                    Ok(false) => {}
                    Err(_) => is_certain = false,
                }
            }
            if is_certain || Instant::now() >= deadline {
                return None;
            }
            sleep(ROUND_PAUSE).await;
        }
    }

    async fn has_call(&self, node: NodeId) -> Result<bool, Status> {
        let plane = self.ends.nodes.plane();
        if node == plane.node_id() {
            return Ok(plane.calls().has_live(&self.call));
        }
        let request = FindCallRequest {
            call_id: self.call.to_string(),
        };
        self.ends
            .is_accepted(
                node,
                |mut client| async move { client.find_call(request).await },
            )
            .await
    }
}
