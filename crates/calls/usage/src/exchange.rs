//! Exchanges counts with the other nodes, and ends calls whose minutes are used up.
//!
//! Each node counts its own calls for each project, API key and account, and for each trunk with a quota. A *report* has
//! counts for another node, which answers with its counts of the same owners.

use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_membership::nodes::HEARTBEAT_EXPIRY;
use tandem_model::{CallId, Quota, ReasonCode};
use tandem_peers::upgrade;
use tandem_tasks::{Spawner, coarse_sleep};
use tandem_wire::internal::usage_client::UsageClient;
use tandem_wire::internal::usage_server::{self, UsageServer};
use tandem_wire::internal::{ListCountsRequest, ListCountsResponse, UsageReport};
use tokio::time::sleep;
use tonic::{Request, Response, Status};

use crate::count::{Headroom, Limits};
use crate::informed::Processes;
use crate::ledger::{Ledger, Report, ReportKind};
use crate::router::{Topology, headroom};
use crate::{Budget, Denied, QuotaOwner, Usage, from_wire, now_ms, to_wire};

/// How long a node may take to answer, beside the time to connect. After that its last known counts apply.
pub(crate) const EXCHANGE_TIMEOUT: Duration = Duration::from_millis(500);
/// How often talk time is counted.
const TICK: Duration = Duration::from_secs(1);
/// How often a call tries again after it has competed with calls at other nodes.
const MAX_RETRIES: u32 = 4;
/// The longest pause before such a try, beside two round trips.
const RETRY_PAUSE: Duration = Duration::from_millis(50);
/// The most counts in a request or in an answer to `ListCounts`, which then has less than a megabyte.
const PAGE_SIZE: usize = 10_000;

async fn count_minutes(usage: Arc<Usage>, cut_off: impl Fn(&CallId, ReasonCode)) {
    loop {
        coarse_sleep(TICK).await;
        for call in usage.count_talk_time() {
            tracing::debug!(%call, "minutes of call are used up");
            cut_off(&call, ReasonCode::MinutesPerDay);
        }
    }
}

impl Usage {
    /// Starts to count talk time. `cut_off` ends a call whose minutes are used up, and is called each second until the
    /// call has ended.
    pub fn enforce_minutes(
        self: &Arc<Self>,
        cut_off: impl Fn(&CallId, ReasonCode) + Send + 'static,
        tasks: &Spawner,
    ) {
        tasks.spawn(
            "counter of minutes",
            count_minutes(Arc::clone(self), cut_off),
        );
    }

    /// Counts a new call like [`Usage::admit`], and waits until the disk and the collector have the count. From half
    /// of a limit on, it waits for all reachable nodes.
    ///
    /// A node counts first and reads the others afterwards. Of two calls that compete for the last place, at least one
    /// therefore sees the other. It steps back, and tries again after a random pause.
    ///
    /// # Errors
    /// [`Denied`]. The call is not counted then.
    pub async fn reserve(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        if budgets.is_empty() {
            return Ok(());
        }
        self.admit(call, budgets)?;
        // `outbound` sets the rate to `u32::MAX` for a call that has passed its trunk's queue, which enforces the real rate.
        // Without further limits such a call is only counted, and need not wait for the other nodes.
        let paced = Quota {
            calls_per_second: u32::MAX,
            ..Quota::default()
        };
        if budgets
            .iter()
            .all(|budget| budget.quota == paced || budget.quota.is_unlimited())
        {
            return Ok(());
        }
        let began = tokio::time::Instant::now();
        let mut outcome = self.confirm(call, budgets).await;
        // The first exchange has measured the round trip. Competing calls must pause for longer to miss each other.
        let longest_pause = RETRY_PAUSE + 2 * began.elapsed();
        for _ in 0..MAX_RETRIES {
            if outcome.is_ok() {
                break;
            }
            tracing::debug!(%call, "call competes for a quota, trying again");
            sleep(longest_pause.mul_f64(rand::random())).await;
            if self.admit(call, budgets).is_ok() {
                outcome = self.confirm(call, budgets).await;
            }
        }
        // Otherwise a crash right after the INVITE would give the call back to the daily quota.
        if outcome.is_ok() && budgets.iter().any(|budget| budget.quota.calls_per_day > 0) {
            self.saved().await;
        }
        outcome
    }

    /// The service with which other nodes exchange counts.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> UsageServer<UsageService> {
        UsageServer::new(UsageService(Arc::downgrade(self)))
    }

    async fn confirm(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        let topology = self.topology();
        if !self.confirm_at_collector(budgets, &topology).await {
            let report = self.own_report(ReportKind::Broadcast, budgets);
            self.exchange(report, topology.peers().clone()).await;
        }
        self.change(|ledger, now| {
            // The totals already contain this call.
            ledger
                .check(budgets, 0, now)
                .inspect_err(|_| ledger.cancel(call, now))
        })
    }

    /// Returns whether all budgets are below half of their limits by the collector's counts. The other half covers the
    /// calls that a new collector may not know yet.
    async fn confirm_at_collector(&self, budgets: &[Budget], topology: &Topology) -> bool {
        let Some(collector) = topology.collector() else {
            return false;
        };
        if topology.always_broadcasts() || self.is_near_limit(budgets) {
            return false;
        }
        let report = to_wire::report(self.own_report(ReportKind::Collect, budgets), now_ms());
        self.exchange_with(collector, &report).await && !self.is_near_limit(budgets)
    }

    fn is_near_limit(&self, budgets: &[Budget]) -> bool {
        let limits = self.limits_reader();
        let ledger = self.ledger();
        budgets.iter().any(|Budget { owner, .. }| {
            headroom(&ledger, owner, limits(owner), now_ms()) == Headroom::Low
        })
    }

    fn own_report(&self, kind: ReportKind, budgets: &[Budget]) -> Report {
        let owners = budgets.iter().map(|budget| &budget.owner);
        self.ledger().own_report(kind, owners, now_ms())
    }

    /// Leaves out the members that lack a recent heartbeat, because each call would wait for their timeout.
    pub(crate) fn topology(&self) -> Topology {
        let plane = self.nodes.plane();
        let members = plane.members();
        let mut topology = Topology::new(plane.node_id(), members.voters().into_keys().collect());
        for (node, _) in members.iter() {
            if node != plane.node_id()
                && let Some((heartbeat, age)) = self.nodes.heartbeat_of(node)
                && age < HEARTBEAT_EXPIRY
            {
                topology.add(node, heartbeat.incarnation);
            }
        }
        topology
    }

    /// Reads the limits of owners from the present catalog; `None` for an owner that it does not have.
    pub(crate) fn limits_reader(&self) -> impl Fn(&QuotaOwner) -> Option<Limits> + use<> {
        let cluster = self.nodes.plane().cluster_catalog();
        move |owner| match owner {
            QuotaOwner::Project(id) => {
                let limits = &cluster.projects().get(*id)?.spec.limits;
                Some(Limits::new(limits.quota).with_speech(limits.speech))
            }
            QuotaOwner::Key(key) => {
                let key = cluster.api_keys().get(key)?;
                Some(Limits::new(key.spec.limits.usage.quota))
            }
            QuotaOwner::Account(id) => {
                let account = cluster
                    .containing(id.as_str())
                    .accounts()
                    .by_id(id.as_str())?;
                Some(Limits::new(Budget::of_account(account).quota))
            }
            QuotaOwner::Trunk(id) => {
                let catalog = cluster.containing(id.as_str());
                let inbound = catalog.inbound_trunk(id).map(|trunk| &trunk.spec.options);
                let outbound = catalog.outbound_trunk(id).map(|trunk| &trunk.spec.options);
                let options = inbound.or(outbound)?.as_ref();
                Some(
                    options
                        .map_or_else(Limits::default, |options| Limits::new(options.limits.quota)),
                )
            }
        }
    }

    /// Stores the counts of another node.
    pub(crate) fn merge(&self, report: UsageReport) {
        self.receive(|ledger, now| ledger.merge(from_wire::report(report, now)));
    }

    /// Received counts may bring an owner near a limit, which all nodes must then learn.
    fn receive<T>(&self, change: impl FnOnce(&mut Ledger, u64) -> T) -> T {
        let mut ledger = self.ledger();
        let outcome = change(&mut ledger, now_ms());
        if ledger.has_unsent() {
            self.changed.notify_one();
        }
        outcome
    }

    /// Returns the nodes that have answered. For the others their last known counts apply.
    pub(crate) async fn exchange(&self, report: Report, nodes: Processes) -> Processes {
        let report = &to_wire::report(report, now_ms());
        let exchanges = nodes.into_iter().map(|(node, incarnation)| async move {
            let has_answered = self.exchange_with(node, report).await;
            has_answered.then_some((node, incarnation))
        });
        join_all(exchanges).await.into_iter().flatten().collect()
    }

    /// Returns whether the node has answered.
    async fn exchange_with(&self, node: NodeId, report: &UsageReport) -> bool {
        for part in parts(report) {
            let exchange = |channel| async { UsageClient::new(channel).exchange(part).await };
            let peers = self.nodes.peers();
            let Ok(reply) = peers.call(node, EXCHANGE_TIMEOUT, exchange).await else {
                return false;
            };
            self.merge(reply);
        }
        true
    }

    /// Adds the talk time since the last tick. Returns the calls whose minutes are used up.
    fn count_talk_time(&self) -> Vec<CallId> {
        // Limits are read from the present catalog, so that raising one keeps live calls from being cut off.
        let limits = self.limits_reader();
        let limit = |budget: &Budget| {
            limits(&budget.owner).map_or(budget.quota.minutes_per_day, Limits::minutes_per_day)
        };
        self.change(|ledger, now| {
            ledger.advance(|call| self.nodes.plane().calls().has_live(call), now);
            ledger.out_of_minutes(limit, now)
        })
    }
}

/// Splits a report into requests. The receiver merges each count and each destination by itself, so they need not come together.
fn parts(report: &UsageReport) -> impl Iterator<Item = UsageReport> {
    let len = report.counts.len().max(report.destinations.len());
    (0..len.max(1)).step_by(PAGE_SIZE).map(|start| UsageReport {
        counts: page(&report.counts, start),
        destinations: page(&report.destinations, start),
        kind: report.kind,
    })
}

fn page<T: Clone>(items: &[T], start: usize) -> Vec<T> {
    items.iter().skip(start).take(PAGE_SIZE).cloned().collect()
}

/// Serves `tandem.internal.v1.Usage`.
pub struct UsageService(Weak<Usage>);

impl usage_server::Usage for UsageService {
    async fn exchange(
        &self,
        request: Request<UsageReport>,
    ) -> Result<Response<UsageReport>, Status> {
        // Under one lock, so that of two competing calls the later one sees the earlier.
        let reply = upgrade(&self.0)?.receive(|ledger, now| {
            let report = from_wire::report(request.into_inner(), now);
            let reply = ledger.reply(&report, now);
            ledger.merge(report);
            to_wire::report(reply, now)
        });
        Ok(Response::new(reply))
    }

    async fn list_counts(
        &self,
        request: Request<ListCountsRequest>,
    ) -> Result<Response<ListCountsResponse>, Status> {
        let now = now_ms();
        let cursor = request.into_inner().cursor;
        let page = upgrade(&self.0)?.ledger().page(cursor, PAGE_SIZE, now);
        Ok(Response::new(ListCountsResponse {
            report: Some(to_wire::report(page.report, now)),
            cursor: page.cursor,
            has_more: page.has_more,
        }))
    }
}

#[cfg(test)]
mod tests {
    use tandem_wire::internal::{KnownDestination, UsageCount};

    use super::*;

    #[test]
    fn long_report_is_split() {
        let report = UsageReport {
            counts: vec![UsageCount::default(); 2 * PAGE_SIZE + 1],
            destinations: vec![KnownDestination::default(); PAGE_SIZE + 2],
            kind: 3,
        };
        let lens =
            parts(&report).map(|part| (part.counts.len(), part.destinations.len(), part.kind));
        let expected = [(PAGE_SIZE, PAGE_SIZE, 3), (PAGE_SIZE, 2, 3), (1, 0, 3)];
        assert_eq!(Vec::from_iter(lens), expected);
        assert_eq!(parts(&UsageReport::default()).count(), 1);
    }
}
