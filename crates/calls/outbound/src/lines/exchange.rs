//! Sends this node's claims to the members that lack them, and receives theirs.
//!
//! A *line* is an outbound trunk that one gateway registers at its provider, and a *claim* says that a node does so. A
//! node's *report* has all its claims. Request and reply each carry one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tandem_consensus::NodeId;
use tandem_membership::nodes::{HEARTBEAT_EXPIRY, HEARTBEAT_INTERVAL, Incarnation};
use tandem_peers::{Sender, upgrade};
use tandem_tasks::coarse_interval;
use tandem_wire::internal::LineReport;
use tandem_wire::internal::lines_client::LinesClient;
use tandem_wire::internal::lines_server::{self, LinesServer};
use tokio::time::sleep;
use tonic::{Request, Response, Status};

use super::{Lines, wire};

/// How long a node may take to answer, beside the time to connect.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(2);

/// A process of a member, and a version of this node's report.
type Delivery = (Incarnation, u64);

/// Runs until it is aborted. Sends nothing while no line exists, or all members have the last report.
pub(super) async fn inform_members(lines: Arc<Lines>) {
    let mut changes = lines.table.subscribe();
    let mut ticks = coarse_interval(HEARTBEAT_INTERVAL);
    let mut delivered: BTreeMap<NodeId, Delivery> = BTreeMap::new();
    // One request at a time for each member, so that a silent one delays no other.
    let mut asked = BTreeSet::new();
    let mut requests = FuturesUnordered::new();
    loop {
        tokio::select! {
            _ = ticks.tick() => {}
            _ = changes.changed() => {}
            Some((node, delivery)) = requests.next() => {
                asked.remove(&node);
                if let Some(delivery) = delivery {
                    delivered.insert(node, delivery);
                }
            }
        }
        for (node, delivery) in lines.wanted_deliveries() {
            if delivered.get(&node) != Some(&delivery) && asked.insert(node) {
                requests.push(deliver(&lines, node, delivery));
            }
        }
    }
}

async fn deliver(lines: &Lines, node: NodeId, delivery: Delivery) -> (NodeId, Option<Delivery>) {
    if lines.exchange_with(node).await.is_none() {
        // The pause before the next try.
        sleep(HEARTBEAT_INTERVAL).await;
        return (node, None);
    }
    (node, Some(delivery))
}

impl Lines {
    /// The service with which other nodes exchange claims.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> LinesServer<LinesService> {
        LinesServer::new(LinesService(Arc::downgrade(self)))
    }

    fn wanted_deliveries(&self) -> Vec<(NodeId, Delivery)> {
        let version = self.table.borrow().version();
        if version == 0 && !self.is_wanted() {
            return Vec::new();
        }
        let plane = self.nodes.plane();
        let members = plane.status().members.into_keys();
        let others = members.filter(|node| *node != plane.node_id());
        let reachable = others.filter_map(|node| {
            let (heartbeat, age) = self.nodes.heartbeat_of(node)?;
            let is_reachable = age < HEARTBEAT_EXPIRY;
            is_reachable.then_some((node, (heartbeat.incarnation, version)))
        });
        reachable.collect()
    }

    async fn exchange_with(&self, node: NodeId) -> Option<()> {
        let report = self.own_report();
        let exchange = |channel| async { LinesClient::new(channel).exchange(report).await };
        let reply = self
            .nodes
            .peers()
            .call(node, EXCHANGE_TIMEOUT, exchange)
            .await;
        self.merge(node, reply.ok()?);
        Some(())
    }

    fn own_report(&self) -> LineReport {
        wire::encode_report(&self.table.borrow().report())
    }

    fn merge(&self, sender: NodeId, report: LineReport) {
        let report = wire::decode_report(sender, report);
        self.table.send_if_modified(|table| table.merge(report));
    }
}

/// Serves `tandem.internal.v1.Lines`.
pub struct LinesService(Weak<Lines>);

impl lines_server::Lines for LinesService {
    async fn exchange(&self, request: Request<LineReport>) -> Result<Response<LineReport>, Status> {
        let sender = Sender::of(&request)?;
        let lines = upgrade(&self.0)?;
        lines.merge(sender.node, request.into_inner());
        Ok(Response::new(lines.own_report()))
    }
}
