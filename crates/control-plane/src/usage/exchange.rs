//! Exchanges counts with the other nodes, and ends calls whose minutes are used up.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tandem_model::{CallId, ReasonCode};
use tandem_wire::internal::UsageReport;
use tandem_wire::internal::usage_client::UsageClient;
use tandem_wire::internal::usage_server::{self, UsageServer};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::{Request, Response, Status};

use super::ledger::Report;
use super::{Budget, Denied, Payer, Usage, from_wire, now_ms, to_wire};
use crate::nodes::HEARTBEAT_EXPIRY;
use crate::{ControlPlane, WeakControlPlane};

/// How long a node may take to answer. After that its last known counts apply.
const EXCHANGE_TIMEOUT: Duration = Duration::from_millis(500);
/// The pause after a report, in which further changes gather.
const REPORT_PAUSE: Duration = Duration::from_millis(5);
/// How often talk time is counted.
const TICK: Duration = Duration::from_secs(1);
/// Unchanged counts are sent again after this many ticks.
const TICKS_PER_RESEND: u32 = 3;
/// How often a call tries again after it has competed with calls at other nodes.
const MOST_RETRIES: u32 = 4;
/// The longest pause before such a try, beside two round trips.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// Owns the tasks that send, count and save.
pub(crate) struct UsageOwner {
    periodic: JoinSet<()>,
    saving: JoinSet<()>,
    stop: watch::Sender<()>,
}

impl UsageOwner {
    pub(crate) fn start(plane: &ControlPlane) -> Self {
        let (stop, stopped) = watch::channel(());
        let mut periodic = JoinSet::new();
        periodic.spawn(count_minutes(plane.downgrade()));
        if plane.cluster().is_some() {
            periodic.spawn(send_changes(plane.downgrade(), Arc::clone(plane.usage())));
        }
        let saving = JoinSet::from_iter([Arc::clone(plane.usage()).keep_saved(stopped)]);
        Self {
            periodic,
            saving,
            stop,
        }
    }

    pub(crate) async fn shutdown(mut self) {
        self.periodic.shutdown().await;
        drop(self.stop);
        self.saving.join_all().await;
    }
}

async fn send_changes(plane: WeakControlPlane, usage: Arc<Usage>) {
    loop {
        usage.changed.notified().await;
        let unsent = usage.ledger().take_unsent(now_ms());
        if let Some((plane, report)) = plane.upgrade().zip(unsent) {
            plane.exchange_usage(report).await;
        }
        sleep(REPORT_PAUSE).await;
    }
}

async fn count_minutes(plane: WeakControlPlane) {
    for tick in (0..TICKS_PER_RESEND).cycle() {
        sleep(TICK).await;
        let Some(plane) = plane.upgrade() else { return };
        plane.end_calls_without_minutes();
        if tick == 0 {
            plane.usage().ledger().resend();
            plane.usage().changed.notify_one();
        }
    }
}

impl ControlPlane {
    /// Counts a new call like [`Usage::admit`], and waits until the disk and all reachable nodes have the count.
    ///
    /// A node counts first and reads the others afterwards. Of two calls that compete for the last place, at least one
    /// therefore sees the other. It steps back, and tries again after a random pause.
    ///
    /// # Errors
    /// [`Denied`]. The call is not counted then.
    pub async fn reserve_usage(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        if budgets.is_empty() {
            return Ok(());
        }
        let usage = self.usage();
        usage.admit(call, budgets)?;
        let began = tokio::time::Instant::now();
        let mut outcome = self.confirm_usage(call, budgets).await;
        let longest_pause = RETRY_PAUSE + 2 * began.elapsed();
        for _ in 0..MOST_RETRIES {
            if outcome.is_ok() {
                break;
            }
            sleep(longest_pause.mul_f64(rand::random())).await;
            if usage.admit(call, budgets).is_ok() {
                outcome = self.confirm_usage(call, budgets).await;
            }
        }
        if outcome.is_ok() && budgets.iter().any(|budget| budget.quota.calls_per_day > 0) {
            usage.saved().await;
        }
        outcome
    }

    /// The service with which other nodes exchange counts. Serve it only on the listener between nodes.
    #[must_use]
    pub fn usage_server(&self) -> UsageServer<Usage> {
        UsageServer::from_arc(Arc::clone(self.usage()))
    }

    async fn confirm_usage(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        let payers: Vec<_> = budgets.iter().map(|budget| budget.payer.clone()).collect();
        let report = self.usage().ledger().own_report(payers, now_ms());
        self.exchange_usage(report).await;
        self.usage().change(|ledger, now| {
            ledger
                .check(budgets, 0, now)
                .inspect_err(|_| ledger.cancel(call, now))
        })
    }

    async fn exchange_usage(&self, report: Report) {
        let report = &to_wire::report(report);
        let mut others: Vec<_> = self.status().members.keys().copied().collect();
        others.retain(|node| {
            *node != self.node_id()
                && self
                    .pulse_of(*node)
                    .is_some_and(|(_, age)| age < HEARTBEAT_EXPIRY)
        });
        let exchanges = others.into_iter().map(|node| async move {
            let mut client = UsageClient::new(self.channel_to(node)?);
            let reply = timeout(
                EXCHANGE_TIMEOUT,
                client.exchange(self.to_node(report.clone())),
            )
            .await;
            let reply = from_wire::report(reply.ok()?.ok()?.into_inner());
            self.usage().ledger().merge(reply, now_ms());
            Some(())
        });
        join_all(exchanges).await;
    }

    fn end_calls_without_minutes(&self) {
        let catalog = self.catalog();
        // An operator who raises the limit of a trunk or account saves its live calls.
        let limit = |budget: &Budget| {
            if let Payer::Account(id) = &budget.payer
                && let Some(account) = catalog.accounts().by_id(id.as_str())
            {
                return Budget::of_account(account).quota.minutes_per_day;
            }
            let Payer::Trunk(id) = &budget.payer else {
                return budget.quota.minutes_per_day;
            };
            let inbound = catalog.inbound_trunk(id).map(|trunk| &trunk.spec.options);
            match inbound.or(catalog.outbound_trunk(id).map(|trunk| &trunk.spec.options)) {
                Some(options) => options
                    .as_ref()
                    .map_or(0, |options| options.limits.quota.minutes_per_day),
                None => budget.quota.minutes_per_day,
            }
        };
        let spent = self.usage().change(|ledger, now| {
            ledger.advance(|call| self.calls().has_live(call), now);
            ledger.out_of_minutes(limit, now)
        });
        let Some(gateway) = self.pending_calls().originate() else {
            return;
        };
        for call in spent {
            // A busy gateway is asked again at the next tick.
            let _ = gateway.cut_off(&call, ReasonCode::MinutesPerDay);
        }
    }
}

#[tonic::async_trait]
impl usage_server::Usage for Usage {
    async fn exchange(
        &self,
        request: Request<UsageReport>,
    ) -> Result<Response<UsageReport>, Status> {
        let report = from_wire::report(request.into_inner());
        let mut ledger = self.ledger();
        let own = ledger.own_report(report.counts.iter().map(|count| count.0.clone()), now_ms());
        ledger.merge(report, now_ms());
        Ok(Response::new(to_wire::report(own)))
    }
}
