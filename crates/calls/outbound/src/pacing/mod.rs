//! Lets the calls above a trunk's rate wait for their *turn*: the `Permit` to send one INVITE. The *rate* is the
//! trunk's limit of calls per second.
//!
//! One gateway, the trunk's *coordinator*, has the queue for the whole cluster. A call waits at the node that was asked for
//! it, with one open request to the coordinator. If the coordinator changes, the call asks the new one, and keeps its place.

mod coordinators;
mod queue;
mod queues;
mod rate;
#[cfg(test)]
mod tests;
mod waiters;

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use tandem_consensus::NodeId;
use tandem_membership::nodes::{Admission, Nodes};
use tandem_model::{CallId, ReasonCode, TrunkId};
use tandem_tasks::Spawner;
use tandem_telemetry::instruments;
use tandem_usage::Denied;
use tandem_wire::internal::pacing_client::PacingClient;
use tandem_wire::internal::{EndTurnRequest, TakeTurnRequest, TurnOutcome};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_stream::wrappers::ReceiverStream;

pub use queues::{PacingService, Queues};
pub use rate::Rate;

/// The pause before a call asks again, after its coordinator has failed or has declined the queue.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// After so many tries at one node, the views of the nodes differ for longer than a heartbeat takes to expire.
const MAX_TRIES: u32 = 40;
/// How much longer than its limit a call may wait. It was admitted by an estimate, which a change of the coordinator or
/// slow calls before it can upset.
const GRACE: Duration = Duration::from_secs(10);
/// The most ends of turns that wait to be reported, or are being reported. A lost one expires at its coordinator.
const MAX_ENDS: usize = 4_096;
/// How long such a report may take.
const END_TIMEOUT: Duration = Duration::from_secs(3);

/// Gets turns for the calls that are requested at this node.
pub struct Pacer {
    nodes: Arc<Nodes>,
    queues: Arc<Queues>,
    ends: mpsc::Sender<(NodeId, EndTurnRequest)>,
}

/// The right to send one INVITE now. Drop it when the INVITE has left.
#[must_use]
pub struct Permit {
    coordinator: NodeId,
    end: EndTurnRequest,
    ends: mpsc::Sender<(NodeId, EndTurnRequest)>,
}

impl Permit {
    /// Passes the turn to the next call, because no INVITE was sent.
    pub fn give_back(mut self) {
        self.end.is_used = false;
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let end = std::mem::take(&mut self.end);
        let _ = self.ends.try_send((self.coordinator, end));
    }
}

/// Counts a call in the gauge of waiting calls.
struct Waiting;

impl Waiting {
    fn begin() -> Self {
        instruments::pacing_waiting(1);
        Self
    }
}

impl Drop for Waiting {
    fn drop(&mut self) {
        instruments::pacing_waiting(-1);
    }
}

impl Pacer {
    /// Adds the tasks that grant and end turns to `tasks`.
    pub(crate) fn start(nodes: Arc<Nodes>, tasks: &Spawner) -> Arc<Self> {
        let queues = Arc::new(Queues::new(Arc::clone(&nodes)));
        tasks.spawn("pacing", Arc::clone(&queues).grant_turns());
        if nodes.plane().cluster().is_some() {
            tasks.spawn(
                "coordinators of pacing",
                Arc::clone(&queues).follow_gateways(),
            );
        }
        let (ends, ended) = mpsc::channel(MAX_ENDS);
        let pacer = Arc::new(Self {
            nodes,
            queues,
            ends,
        });
        let reporter = Arc::clone(&pacer);
        tasks.spawn("reports of pacing", async move {
            let report = |(node, end)| reporter.report_end(node, end);
            let ended = ReceiverStream::new(ended);
            ended.for_each_concurrent(MAX_ENDS, report).await;
        });
        pacer
    }

    /// The queues that this node has as a coordinator.
    #[must_use]
    pub fn queues(&self) -> &Arc<Queues> {
        &self.queues
    }

    /// Waits until a call may be placed. An urgent call goes before the others of its project. Dropping the future leaves the queue.
    ///
    /// With a `max_wait` of one second, this asks whether the trunk is below its rate.
    ///
    /// # Errors
    /// [`Denied`]: `calls-per-second` if the queue is full, and `gateways-draining` if this node shuts down.
    pub async fn turn(
        &self,
        rate: &Rate,
        call: &CallId,
        is_urgent: bool,
    ) -> Result<Permit, Denied> {
        let _waiting = Waiting::begin();
        let mut admission = self.nodes.watch_admission();
        let stopping = async {
            let _ = admission
                .wait_for(|now| *now == Admission::ShuttingDown)
                .await;
        };
        let granted = timeout(rate.max_wait + GRACE, self.ask(rate, call, is_urgent));
        let turn = tokio::select! {
            granted = granted => granted.ok().flatten().ok_or_else(|| queue_full(rate)),
            () = stopping => Err(Denied {
                reason: ReasonCode::GatewaysDraining,
                text: "the node at which the call waits is shutting down".to_owned(),
            }),
        };
        let outcome = if turn.is_ok() { "granted" } else { "refused" };
        tracing::debug!(%call, trunk = %rate.trunk, outcome, "a call has waited for its turn");
        instruments::pacing_turn(outcome);
        turn
    }

    /// Asks one coordinator after the other. `None` if the queue is full.
    async fn ask(&self, rate: &Rate, call: &CallId, is_urgent: bool) -> Option<Permit> {
        let began = Instant::now();
        let mut request = TakeTurnRequest {
            trunk_id: rate.trunk.to_string(),
            call_id: call.to_string(),
            calls_per_second: rate.calls_per_second,
            revision: self.nodes.plane().revision().0,
            waited_ms: 0,
            max_wait_ms: millis(rate.max_wait),
            is_urgent,
            is_forced: false,
        };
        let mut tries = 0;
        loop {
            let node = self.coordinator(&rate.trunk);
            request.waited_ms = millis(began.elapsed());
            request.is_forced = tries >= MAX_TRIES;
            let outcome = tokio::select! {
                outcome = self.ask_node(node, &request) => outcome,
                // A coordinator that has lost its power leaves the request open.
                () = self.coordinator_changed(&rate.trunk, node) => TurnOutcome::Unspecified,
            };
            match outcome {
                TurnOutcome::Granted => return Some(self.granted(node, request)),
                TurnOutcome::Full => return None,
                TurnOutcome::Unspecified => sleep(RETRY_PAUSE).await,
            }
            let is_same = self.coordinator(&rate.trunk) == node;
            tries = if is_same { tries + 1 } else { 0 };
        }
    }

    async fn ask_node(&self, node: NodeId, request: &TakeTurnRequest) -> TurnOutcome {
        let plane = self.nodes.plane();
        if node == plane.node_id() {
            return self.queues.take_turn(request).await;
        }
        // The coordinator answers when the turn has come, and `turn` has the time limit.
        let take = |channel| async { PacingClient::new(channel).take_turn(request.clone()).await };
        match plane.peers().call(node, Duration::MAX, take).await {
            Ok(reply) => reply.outcome(),
            Err(_) => {
                self.nodes.doubt(node);
                TurnOutcome::Unspecified
            }
        }
    }

    fn granted(&self, coordinator: NodeId, request: TakeTurnRequest) -> Permit {
        Permit {
            coordinator,
            end: EndTurnRequest {
                trunk_id: request.trunk_id,
                call_id: request.call_id,
                is_used: true,
            },
            ends: self.ends.clone(),
        }
    }

    async fn report_end(&self, node: NodeId, end: EndTurnRequest) {
        let plane = self.nodes.plane();
        if node == plane.node_id() {
            self.queues.end_turn(&end);
        } else {
            let report = |channel| async { PacingClient::new(channel).end_turn(end).await };
            // Without the report, the turn expires.
            let _ = plane.peers().call(node, END_TIMEOUT, report).await;
        }
    }

    fn coordinator(&self, trunk: &TrunkId) -> NodeId {
        let plane = self.nodes.plane();
        let coordinators = self.queues.watch_coordinators();
        let chosen = coordinators.borrow().of(&plane.cluster_catalog(), trunk);
        chosen.unwrap_or_else(|| plane.node_id())
    }

    async fn coordinator_changed(&self, trunk: &TrunkId, from: NodeId) {
        let mut coordinators = self.queues.watch_coordinators();
        while self.coordinator(trunk) == from && coordinators.changed().await.is_ok() {}
    }
}

fn queue_full(rate: &Rate) -> Denied {
    Denied {
        reason: ReasonCode::CallsPerSecond,
        text: format!(
            "trunk {} has reached its limit calls_per_second = {}, and its queue is full for max_queue_time = {}s",
            rate.trunk,
            rate.calls_per_second,
            rate.max_wait.as_secs_f64()
        ),
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
