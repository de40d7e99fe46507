//! Carries SIP between the node that has a phone's connection and the node that has its call.
//!
//! ```text
//! phone ══ TCP, TLS or WebSocket ══ this node ── PassToCall ──►  the call's node
//!                                             ◄─ PassToPhone ──
//! ```
//!
//! Messages pass unchanged, and with their true source. So the call's node runs the transactions and checks the sender,
//! as if the phone had connected there. Audio does not pass through here.
//!
//! Messages wait in *lanes*, queues with a task each: one for each call towards the call's node, and one for each
//! connection towards the phone.

mod lanes;
mod service;
mod to_call;
mod to_phone;
mod wire;

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::future::BoxFuture;
use tandem_consensus::NodeId;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, Region, Residency};
use tandem_peers::PeerChannel;
use tandem_sip_proto::{Flow, Message, Method, Transmit};
use tandem_tasks::Spawner;
use tandem_wire::internal::RelayReply;
use tandem_wire::internal::sip_relay_client::SipRelayClient;
use tonic::{Response, Status};

use lanes::Lanes;

pub use service::SipRelayService;

/// How long another node may take for one message.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// The SIP threads of this node. No method blocks.
pub trait SipThreads: Send + Sync {
    /// Handles a message as if it had just arrived on this flow, without passing it to the relay again.
    fn receive(&self, message: Message, flow: Flow);

    /// Sends a message over the open connection from the flow's peer. Resolves with whether there is one.
    fn send(&self, transmit: Transmit) -> BoxFuture<'static, bool>;

    /// Fails the transactions of a flow through another node.
    fn report_unreachable(&self, flow: Flow);
}

/// Both directions of the relay at one node.
pub struct SipRelay {
    ends: Arc<Ends>,
    to_calls: Lanes<CallId, to_call::Item>,
    to_phones: Lanes<(NodeId, SocketAddr), to_phone::Item>,
}

/// The SIP threads at one end of the lanes, and the other nodes at the other.
struct Ends {
    nodes: Arc<Nodes>,
    /// Unset at a node without a gateway.
    threads: OnceLock<Box<dyn SipThreads>>,
}

impl SipRelay {
    /// The shutdown of `tasks` drops the messages that are on their way.
    #[must_use]
    pub fn new(nodes: Arc<Nodes>, tasks: &Spawner) -> Self {
        Self {
            ends: Arc::new(Ends {
                nodes,
                threads: OnceLock::new(),
            }),
            to_calls: Lanes::new(tasks),
            to_phones: Lanes::new(tasks),
        }
    }

    /// Connects the relay with this node's gateway. Only the first use has an effect.
    pub fn attach(&self, threads: Box<dyn SipThreads>) {
        self.ends.threads.get_or_init(|| threads);
    }

    /// Passes a message to the node that has its call. If none has, it returns through [`SipThreads::receive`]. Returns
    /// `false` if the message stays here: it is a response, ACK or CANCEL of a call for which nothing has been relayed
    /// lately, or too many messages are on their way.
    ///
    /// This may ask all gateways, so check first that the cluster has made the message's tag.
    #[must_use]
    pub fn pass_to_call(&self, call: &CallId, message: Message, flow: Flow) -> bool {
        let begins_transaction =
            message.is_request() && !matches!(message.method(), Method::Ack | Method::Cancel);
        (begins_transaction || self.to_calls.is_open(call))
            && self.queue_for_call(call, flow, to_call::Item::Message(Box::new(message), flow))
    }

    /// Sends a message of a call on a flow through another node. [`SipThreads::report_unreachable`] follows a failure.
    pub fn pass_to_phone(&self, call: CallId, transmit: Transmit) {
        let flow = transmit.flow;
        let is_queued = flow.relay().is_some_and(|node| {
            let item = to_phone::Item { call, transmit };
            let run = |items| to_phone::run(Arc::clone(&self.ends), node, items);
            self.to_phones
                .push(&(node, flow.peer), flow.peer.ip(), item, run)
        });
        if !is_queued {
            self.ends.report_unreachable(flow);
        }
    }

    /// Whether the signalling of a call may pass through a node.
    #[must_use]
    pub fn may_carry(&self, node: NodeId, residency: &Residency) -> bool {
        if !residency.is_restricted() {
            return true;
        }
        let members = self.ends.nodes.plane().status().members;
        members.get(&node).is_some_and(|status| {
            Region::try_new(&status.member.region)
                .is_ok_and(|region| residency.allows(Some(&region)))
        })
    }

    fn queue_for_call(&self, call: &CallId, flow: Flow, item: to_call::Item) -> bool {
        let run = |items| to_call::run(Arc::clone(&self.ends), call.clone(), items);
        self.to_calls.push(call, flow.peer.ip(), item, run)
    }
}

impl Ends {
    fn receive(&self, message: Message, flow: Flow) {
        if let Some(threads) = self.threads.get() {
            threads.receive(message, flow);
        }
    }

    fn report_unreachable(&self, flow: Flow) {
        if let Some(threads) = self.threads.get() {
            threads.report_unreachable(flow);
        }
    }

    /// Whether another node accepts a request in time.
    async fn is_accepted<F>(
        &self,
        node: NodeId,
        request: impl FnOnce(SipRelayClient<PeerChannel>) -> F,
    ) -> Result<bool, Status>
    where
        F: Future<Output = Result<Response<RelayReply>, Status>>,
    {
        let request = |channel| request(SipRelayClient::new(channel));
        let reply = self
            .nodes
            .peers()
            .call(node, REQUEST_TIMEOUT, request)
            .await?;
        Ok(reply.is_accepted)
    }
}

#[cfg(test)]
mod round_trip_tests;
