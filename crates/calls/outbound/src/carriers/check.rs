//! Carries out the checks that [`CarrierPaths`](tandem_dispatch::carrier_paths::CarrierPaths) asks for.
//!
//! A check has three steps: an OPTIONS from this gateway, one from each witness, and another from this gateway. Without the
//! last, a carrier that returns between the first two would look like a lost path.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use futures::future::{OptionFuture, join, join_all};
use futures::stream::FuturesUnordered;
use rand::seq::SliceRandom as _;
use tandem_consensus::NodeId;
use tandem_dispatch::carrier_paths::{CarrierServer, Finding, PathCheck, Reach, Verdict};
use tandem_dispatch::placement::GatewayState;
use tokio::time::sleep_until;

use super::Carriers;
use super::witness::probe_timeout;

/// Most servers respond within this time, and then no witness is needed.
const FIRST_TIMEOUT: Duration = Duration::from_millis(300);
/// The witnesses of the gateway's own region, and the other regions that have one each. A whole region may lose its path.
const NEAR_WITNESSES: usize = 2;
const FAR_WITNESSES: usize = 2;
/// The most gateways that are asked because they may get this one's floating addresses.
const MAX_SUBSTITUTES: usize = 8;

/// Runs until it is aborted. The table of paths bounds the checks that run at once.
pub(super) async fn run(carriers: Arc<Carriers>) {
    let mut changes = carriers.paths.subscribe();
    let mut running = FuturesUnordered::new();
    loop {
        let due_at = changes.borrow_and_update().poll_timeout();
        tokio::select! {
            _ = changes.changed() => {}
            Some(()) = OptionFuture::from(due_at.map(|at| sleep_until(at.into()))) => {
                let due = carriers.change_paths(|paths| paths.poll_check(Instant::now()));
                running.extend(due.map(|check| carriers.check(check)));
            }
            Some((address, finding)) = running.next() => carriers.end_check(address, finding),
        }
    }
}

impl Carriers {
    async fn check(&self, check: PathCheck) -> (SocketAddr, Finding) {
        let finding = self.find(&check).await;
        (
            check.server.address,
            finding.unwrap_or(Finding::Unwitnessed),
        )
    }

    /// `None` if this gateway cannot probe, or has no witness.
    async fn find(&self, check: &PathCheck) -> Option<Finding> {
        let server = &check.server;
        let prober = self.prober.get()?;
        let timeout = probe_timeout(server);
        let Some(silent_since) = check.silent_since else {
            return prober
                .probe(server, timeout)
                .await?
                .then_some(Finding::Responds);
        };
        let witnesses = self.witnesses();
        if witnesses.is_empty() {
            return None;
        }
        if prober.probe(server, FIRST_TIMEOUT).await? {
            return Some(Finding::Responds);
        }
        let (node, reach) = self.best_reply(&witnesses, server, silent_since).await?;
        let mut has_substitutes = false;
        if reach != Reach::Silent {
            let substitutes = async {
                check.is_floating && self.all_substitutes_reach(server, silent_since).await
            };
            let has_responded;
            (has_responded, has_substitutes) =
                join(prober.probe(server, timeout), substitutes).await;
            if has_responded? {
                return Some(Finding::Responds);
            }
        }
        Some(Finding::Witnessed {
            node,
            reach,
            has_substitutes,
        })
    }

    fn end_check(&self, address: SocketAddr, finding: Finding) {
        let peer = address.ip();
        self.change_paths(|paths| {
            let now = Instant::now();
            let was_lost = paths.verdict(peer, now) == Some(Verdict::Lost);
            paths.end_check(address, finding, now);
            let verdict = paths.verdict(peer, now);
            tracing::debug!(?finding, ?verdict, "the path to a silent peer is checked");
            if verdict == Some(Verdict::Lost) && !was_lost {
                tracing::warn!(
                    ?finding,
                    "another gateway reaches a carrier that this one does not"
                );
                self.handle_loss(paths, peer);
            }
        });
    }

    /// Chosen at random, so that a witness that has lost the same path does not decide every check.
    fn witnesses(&self) -> Vec<NodeId> {
        let here = self.nodes.here();
        let mut gateways = self.nodes.running_gateways();
        gateways.retain(|one| one.node != here.node && matches!(one.state, GatewayState::Ready(_)));
        gateways.shuffle(&mut rand::rng());
        let (near, mut far): (Vec<_>, Vec<_>) = gateways
            .into_iter()
            .partition(|gateway| gateway.region == here.region);
        let mut regions = BTreeSet::new();
        far.retain(|gateway| regions.insert(gateway.region.clone()));
        near.iter()
            .take(NEAR_WITNESSES)
            .chain(far.iter().take(FAR_WITNESSES))
            .map(|gateway| gateway.node)
            .collect()
    }

    /// Does not wait for further witnesses once one has got a response.
    async fn best_reply(
        &self,
        witnesses: &[NodeId],
        server: &CarrierServer,
        silent_since: Instant,
    ) -> Option<(NodeId, Reach)> {
        let ask = |&node| async move { Some((node, self.ask(node, server, silent_since).await?)) };
        let mut replies: FuturesUnordered<_> = witnesses.iter().map(ask).collect();
        let mut best = None;
        while let Some(reply) = replies.next().await {
            best = best
                .into_iter()
                .chain(reply)
                .max_by_key(|(_, reach)| *reach);
            if best.is_some_and(|(_, reach)| reach == Reach::Responds) {
                break;
            }
        }
        best
    }

    /// All of them must, because keepalived chooses among them by its own priorities.
    async fn all_substitutes_reach(&self, server: &CarrierServer, silent_since: Instant) -> bool {
        let substitutes = self.nodes.floating_ip_candidates();
        let asked = substitutes.iter().take(MAX_SUBSTITUTES);
        let replies = join_all(asked.map(|node| self.ask(*node, server, silent_since))).await;
        !replies.is_empty() && replies.iter().all(|reach| *reach > Some(Reach::Silent))
    }
}
