//! Passes the messages of this node's calls to the node that has their phone's connection.
//!
//! Each connection has a *lane*: a queue of its messages, and a task that sends them in order.

use std::sync::Arc;

use tandem_consensus::NodeId;
use tandem_model::CallId;
use tandem_sip_proto::Transmit;

use super::lanes::Items;
use super::{Ends, wire};

/// The input of a connection's lane.
pub(super) struct Item {
    pub(super) call: CallId,
    pub(super) transmit: Transmit,
}

/// The task of the lane to one connection of `node`.
pub(super) async fn run(ends: Arc<Ends>, node: NodeId, mut items: Items<Item>) {
    while let Some(Item { call, transmit }) = items.next().await {
        let flow = transmit.flow;
        let relayed = wire::message(&call, flow, transmit.bytes);
        let passed = ends.is_accepted(node, |mut client| async move {
            client.pass_to_phone(relayed).await
        });
        if !matches!(passed.await, Ok(true)) {
            tracing::debug!(%call, node, "another node could not send a message of a call");
            ends.report_unreachable(flow);
        }
    }
}
