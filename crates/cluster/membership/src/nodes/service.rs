//! Answers requests for this node's heartbeat. Each answer is delayed for as long as the request asks. So a request is
//! nearly always open, and its sender notices the end of this process at once.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::nodes_server::{self, NodesServer};
use tokio::sync::watch;
use tokio::time::timeout;
use tonic::{Request, Response, Status};

use super::report::Cursor;
use super::{Nodes, from_wire, to_wire};

/// Serves `tandem.internal.v1.Nodes`. The handle is weak, so that open connections do not keep the control plane alive.
pub struct NodesService {
    nodes: Weak<Nodes>,
}

impl Nodes {
    /// The heartbeat service for other nodes. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> NodesServer<NodesService> {
        NodesServer::new(NodesService {
            nodes: Arc::downgrade(self),
        })
    }
}

impl nodes_server::Nodes for NodesService {
    async fn heartbeat(
        &self,
        request: Request<wire::HeartbeatRequest>,
    ) -> Result<Response<wire::HeartbeatReply>, Status> {
        let sender = Sender::of(&request)?;
        let arrived_at = Instant::now();
        let request = from_wire::request(sender.node, request.get_ref());
        // The handle is not kept meanwhile, so that a held request does not delay the shutdown.
        let urgent = {
            let nodes = upgrade(&self.nodes)?;
            nodes.members.detector().handle_request(&request);
            nodes.members.watch_urgent_gossip()
        };
        // Urgent gossip and the end of the hold both lead to the answer.
        let _ = timeout(request.hold, urgent_gossip(urgent, request.gossip_after)).await;
        let nodes = upgrade(&self.nodes)?;
        let own = nodes.heartbeat();
        let answer = nodes
            .members
            .change(|detector| detector.answer(&request, own));
        let reply = to_wire::answer(&answer, arrived_at.elapsed());
        Ok(Response::new(reply))
    }
}

/// Resolves when there is an urgent report after the cursor, or the node has shut down.
async fn urgent_gossip(mut urgent: watch::Receiver<Cursor>, cursor: Option<Cursor>) {
    let is_wanted = |place: &Cursor| cursor.is_some_and(|cursor| cursor.lacks(*place));
    // The caller notices the shutdown itself.
    let _ = urgent.wait_for(is_wanted).await;
}
