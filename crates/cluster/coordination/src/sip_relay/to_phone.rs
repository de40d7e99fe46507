//! Passes the messages of this node's calls to the node that has their phone's connection.

use std::sync::Arc;

use tandem_consensus::NodeId;
use tandem_model::CallId;
use tandem_sip_proto::Transmit;

use super::lanes::Items;
use super::{Ends, is_accepted, wire};

/// The input of a connection's lane.
pub(super) struct Item {
    pub(super) call: CallId,
    pub(super) transmit: Transmit,
}

/// The task of the lane to one connection of `node`.
pub(super) async fn run(ends: Arc<Ends>, node: NodeId, mut items: Items<Item>) {
    while let Some(Item { call, transmit }) = items.next().await {
        let plane = ends.nodes.plane();
        let flow = transmit.flow;
        let relayed = plane.to_node(wire::message(&call, plane.node_id(), flow, transmit.bytes));
        let outcome = async { is_accepted(ends.client(node)?.pass_to_phone(relayed)).await };
        if !matches!(outcome.await, Ok(true)) {
            tracing::debug!(%call, node, "another node could not send a message of a call");
            ends.report_unreachable(flow);
        }
    }
}
