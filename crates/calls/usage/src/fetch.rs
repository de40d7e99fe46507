//! Fetches the counts that other nodes have held back, for a user who wants to see them.

use std::collections::HashMap;
use std::time::Duration;

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;
use tandem_wire::internal::ListCountsRequest;
use tandem_wire::internal::usage_client::UsageClient;
use tokio::time::{Instant, sleep_until};

use crate::Usage;
use crate::exchange::EXCHANGE_TIMEOUT;
use crate::informed::Processes;

/// The shortest time between two fetches, so that a client cannot make this node flood the others.
const FETCH_INTERVAL: Duration = Duration::from_millis(250);
/// The most pages of one node in one fetch. The next fetch goes on from there.
const MAX_PAGES: usize = 32;

#[derive(Default)]
pub(crate) struct Fetcher {
    /// The start of the last complete fetch.
    started_at: Option<Instant>,
    /// Also set by a fetch that is cancelled, or a client could avoid the pause by disconnecting.
    paused_until: Option<Instant>,
    cursors: HashMap<(NodeId, Incarnation), u64>,
    /// The nodes that have returned all their changes in the last complete fetch.
    answered: Vec<NodeId>,
}

/// How far the fetch from one node has come.
struct Progress {
    /// Where the next fetch goes on.
    cursor: u64,
    is_complete: bool,
}

impl Usage {
    /// Brings [`Self::totals`] up to date for all owners, by asking each reachable node for its changes. Concurrent
    /// callers share one round of requests.
    ///
    /// Returns the members that are down, or have not answered within 0.5 s. Their last known counts apply.
    pub async fn refresh(&self) -> Vec<NodeId> {
        let answered = self.fetch(self.topology().peers().clone()).await;
        let mut missing = self.nodes.peers().others();
        missing.retain(|node| !answered.contains(node));
        missing
    }

    /// Returns the nodes that have returned all their changes.
    async fn fetch(&self, peers: Processes) -> Vec<NodeId> {
        if peers.is_empty() {
            return Vec::new();
        }
        let asked_at = Instant::now();
        let mut fetcher = self.fetcher.lock().await;
        if fetcher.started_at.is_some_and(|at| at > asked_at) {
            return fetcher.answered.clone();
        }
        if let Some(until) = fetcher.paused_until {
            sleep_until(until).await;
        }
        let started_at = Instant::now();
        fetcher.paused_until = Some(started_at + FETCH_INTERVAL);
        let fetches = peers.into_iter().map(|process| {
            let cursor = fetcher.cursors.get(&process).copied().unwrap_or(0);
            async move { (process, self.fetch_from(process.0, cursor).await) }
        });
        let outcomes = join_all(fetches).await;
        fetcher.cursors = outcomes
            .iter()
            .map(|(process, progress)| (*process, progress.cursor))
            .collect();
        fetcher.answered = outcomes
            .iter()
            .filter(|(_, progress)| progress.is_complete)
            .map(|((node, _), _)| *node)
            .collect();
        fetcher.started_at = Some(started_at);
        fetcher.answered.clone()
    }

    async fn fetch_from(&self, node: NodeId, mut cursor: u64) -> Progress {
        let mut is_complete = false;
        for _ in 0..MAX_PAGES {
            let request = ListCountsRequest { cursor };
            let list =
                |channel| async move { UsageClient::new(channel).list_counts(request).await };
            let Ok(page) = self.nodes.peers().call(node, EXCHANGE_TIMEOUT, list).await else {
                break;
            };
            self.merge(page.report.unwrap_or_default());
            cursor = page.cursor;
            if !page.has_more {
                is_complete = true;
                break;
            }
        }
        Progress {
            cursor,
            is_complete,
        }
    }
}
