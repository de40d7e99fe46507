//! Answers requests for this node's heartbeat. Each answer is delayed for as long as the request asks. So a request is
//! nearly always open, and its sender notices the end of this process at once.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_peers::{Sender, upgrade};
use tandem_tasks::{coarse_deadline, coarse_sleep};
use tandem_wire::internal as wire;
use tandem_wire::internal::nodes_server::{self, NodesServer};
use tokio::time::timeout_at;
use tonic::{Request, Response, Status};

use super::report::Cursor;
use super::{HEARTBEAT_INTERVAL, Nodes, from_wire, to_wire};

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
        upgrade(&self.nodes)?
            .members
            .detector()
            .handle_request(&request);
        // News and the end of the hold both lead to the answer.
        let _ = timeout_at(
            coarse_deadline(request.hold),
            self.news(request.gossip_after),
        )
        .await;
        let nodes = upgrade(&self.nodes)?;
        let own = nodes.heartbeat();
        let answer = nodes
            .members
            .change(|detector| detector.answer(&request, own));
        let reply = to_wire::answer(&answer, arrived_at.elapsed());
        Ok(Response::new(reply))
    }
}

impl NodesService {
    /// Resolves when there is an urgent report after the cursor or, for a sender that reads no gossip, when this node's
    /// heartbeat has changed. The handle is not kept meanwhile, so that a held request does not delay the shutdown.
    async fn news(&self, gossip_after: Option<Cursor>) -> Result<(), Status> {
        if let Some(cursor) = gossip_after {
            let mut urgent = upgrade(&self.nodes)?.members.watch_urgent_gossip();
            // The caller notices a shutdown itself.
            let _ = urgent.wait_for(|place| cursor.lacks(*place)).await;
            return Ok(());
        }
        let mut held_ips = upgrade(&self.nodes)?.held_ips.subscribe();
        let earlier = upgrade(&self.nodes)?.heartbeat();
        loop {
            tokio::select! {
                () = coarse_sleep(HEARTBEAT_INTERVAL) => {}
                // Calls follow a floating address, so its move must not wait for the interval.
                Ok(()) = held_ips.changed() => {}
            }
            if upgrade(&self.nodes)?.heartbeat().has_news_since(&earlier) {
                return Ok(());
            }
        }
    }
}
