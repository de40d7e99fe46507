//! Exchanges counts with the other nodes, and ends calls whose minutes are used up.
//!
//! Each node counts its own calls for each trunk, API key and account with a quota. It sends a *report* of the changed
//! counts to all reachable nodes. A node that may have missed one gets all counts in a *catch-up*.

use std::path::Path;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_membership::nodes::{HEARTBEAT_EXPIRY, Nodes};
use tandem_model::{CallId, Quota, ReasonCode};
use tandem_peers::upgrade;
use tandem_tasks::{Spawner, coarse_interval, coarse_sleep};
use tandem_wire::internal::UsageReport;
use tandem_wire::internal::usage_client::UsageClient;
use tandem_wire::internal::usage_server::{self, UsageServer};
use tokio::time::sleep;
use tonic::{Request, Response, Status};

use crate::informed::{Informed, Processes};
use crate::ledger::Report;
use crate::{Budget, Denied, QuotaOwner, Usage, from_wire, now_ms, to_wire};

/// How long a node may take to answer, beside the time to connect. After that its last known counts apply.
const EXCHANGE_TIMEOUT: Duration = Duration::from_millis(500);
/// The pause after a report, in which further changes gather.
const REPORT_PAUSE: Duration = Duration::from_millis(5);
/// How often talk time is counted.
const TICK: Duration = Duration::from_secs(1);
/// How often all counts are sent to the nodes that may have missed a report.
const CATCH_UP_INTERVAL: Duration = Duration::from_secs(3);
/// How often a call tries again after it has competed with calls at other nodes.
const MAX_RETRIES: u32 = 4;
/// The longest pause before such a try, beside two round trips.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// Sends nothing while no count changes and all nodes have the last report.
async fn send_changes(usage: Arc<Usage>) {
    let mut informed = Informed::default();
    let mut catch_ups = coarse_interval(CATCH_UP_INTERVAL);
    loop {
        tokio::select! {
            () = usage.changed.notified() => {
                let unsent = usage.ledger().take_unsent(now_ms());
                if let Some(report) = unsent {
                    informed.note_change(&usage.exchange(report, usage.reachable()).await);
                }
                sleep(REPORT_PAUSE).await;
            }
            _ = catch_ups.tick() => {
                let lacking = informed.lacking(usage.reachable());
                informed.note_catch_up(usage.catch_up(lacking).await);
            }
        }
    }
}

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
    /// Reads the saved counts from `dir`, which must exist, and starts the tasks that save and exchange them.
    pub async fn start(nodes: Arc<Nodes>, dir: &Path, tasks: &Spawner) -> Arc<Self> {
        let usage = Arc::new(Self::open(nodes, dir.join("usage")).await);
        tasks.spawn_graceful(
            "writer of usage",
            Arc::clone(&usage).keep_saved(tasks.stopping()),
        );
        if usage.nodes.plane().cluster().is_some() {
            tasks.spawn("sender of usage", send_changes(Arc::clone(&usage)));
        }
        usage
    }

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

    /// Counts a new call like [`Usage::admit`], and waits until the disk and all reachable nodes have the count.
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
        let owners: Vec<_> = budgets.iter().map(|budget| budget.owner.clone()).collect();
        let report = self.ledger().own_report(owners, now_ms());
        self.exchange(report, self.reachable()).await;
        self.change(|ledger, now| {
            // The totals already contain this call.
            ledger
                .check(budgets, 0, now)
                .inspect_err(|_| ledger.cancel(call, now))
        })
    }

    /// The other members, without those that lack a recent heartbeat, because each call would wait for their timeout.
    fn reachable(&self) -> Processes {
        let plane = self.nodes.plane();
        let members = plane.status().members.into_keys();
        let others = members.filter(|node| *node != plane.node_id());
        let reachable = others.filter_map(|node| {
            let (heartbeat, age) = self.nodes.heartbeat_of(node)?;
            (age < HEARTBEAT_EXPIRY).then_some((node, heartbeat.incarnation))
        });
        reachable.collect()
    }

    /// Sends everything to some nodes. Returns those that have it now.
    async fn catch_up(&self, nodes: Processes) -> Processes {
        if nodes.is_empty() {
            return nodes;
        }
        let report = self.ledger().catch_up_report(now_ms());
        let Some(report) = report else {
            return nodes;
        };
        tracing::debug!(nodes = ?nodes.keys(), "sending all counts of usage");
        self.exchange(report, nodes).await
    }

    /// Returns the nodes that have answered. For the others their last known counts apply.
    async fn exchange(&self, report: Report, nodes: Processes) -> Processes {
        let report = &to_wire::report(report);
        let exchanges = nodes.into_iter().map(|(node, incarnation)| async move {
            let has_answered = self.exchange_with(node, report).await;
            has_answered.then_some((node, incarnation))
        });
        join_all(exchanges).await.into_iter().flatten().collect()
    }

    /// Returns whether the node has answered.
    async fn exchange_with(&self, node: NodeId, report: &UsageReport) -> bool {
        let exchange = |channel| async { UsageClient::new(channel).exchange(report.clone()).await };
        let Ok(reply) = self
            .nodes
            .peers()
            .call(node, EXCHANGE_TIMEOUT, exchange)
            .await
        else {
            return false;
        };
        let reply = from_wire::report(reply);
        self.ledger().merge(reply, now_ms());
        true
    }

    /// Adds the talk time since the last tick. Returns the calls whose minutes are used up.
    fn count_talk_time(&self) -> Vec<CallId> {
        let catalog = self.nodes.plane().catalog();
        // Limits are read from the present catalog, so that raising one keeps live calls from being cut off.
        let limit = |budget: &Budget| {
            if let QuotaOwner::Project(id) = budget.owner
                && let Some(project) = catalog.projects().get(id)
            {
                return project.spec.limits.quota.minutes_per_day;
            }
            if let QuotaOwner::Account(id) = &budget.owner
                && let Some(account) = catalog
                    .containing(id.as_str())
                    .accounts()
                    .by_id(id.as_str())
            {
                return Budget::of_account(account).quota.minutes_per_day;
            }
            let QuotaOwner::Trunk(id) = &budget.owner else {
                return budget.quota.minutes_per_day;
            };
            let catalog = catalog.containing(id.as_str());
            let inbound = catalog.inbound_trunk(id).map(|trunk| &trunk.spec.options);
            match inbound.or(catalog.outbound_trunk(id).map(|trunk| &trunk.spec.options)) {
                Some(options) => options
                    .as_ref()
                    .map_or(0, |options| options.limits.quota.minutes_per_day),
                None => budget.quota.minutes_per_day,
            }
        };
        self.change(|ledger, now| {
            ledger.advance(|call| self.nodes.plane().calls().has_live(call), now);
            ledger.out_of_minutes(limit, now)
        })
    }
}

/// Serves `tandem.internal.v1.Usage`.
pub struct UsageService(Weak<Usage>);

impl usage_server::Usage for UsageService {
    async fn exchange(
        &self,
        request: Request<UsageReport>,
    ) -> Result<Response<UsageReport>, Status> {
        let report = from_wire::report(request.into_inner());
        let usage = upgrade(&self.0)?;
        let mut ledger = usage.ledger();
        let own = ledger.own_report(report.counts.iter().map(|count| count.0.clone()), now_ms());
        ledger.merge(report, now_ms());
        Ok(Response::new(to_wire::report(own)))
    }
}
