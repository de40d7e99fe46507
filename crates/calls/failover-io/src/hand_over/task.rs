//! The task that offers this node's calls to other gateways.
//!
//! In each round it asks the gateways for their *vacancy*, the number of calls that they still take, and lets the
//! `Plan` choose a *successor* for each call. It then *freezes* the call's signalling, and sends the successor a copy.
//! The successor sends the peer a re-INVITE. If the peer accepts, the call is dropped here; otherwise it goes on.

mod lost_path;
mod requested;

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use futures::future::{join_all, join4};
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, GatewayView};
use tandem_model::{CallId, ReasonCode};
use tandem_peers::PeerChannel;
use tandem_tasks::stop_on_panic;
use tandem_wire::internal as wire;
use tandem_wire::internal::successor_client::SuccessorClient;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::{Response, Status};

use super::plan::{Plan, Vacancy};
use super::{HandOver, LocalCall, MovableCalls, OfferOutcome, codec};
use crate::{Replication, to_wire};

/// How often the remaining calls are checked.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// Gateways of each region that are asked for their vacancy, so that a large cluster costs few connections.
const MAX_ASKED_PER_REGION: usize = 8;
/// How long a gateway may take for any other request than an offer.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// Longer than a successor waits for the peer and for the room.
const OFFER_TIMEOUT: Duration = Duration::from_secs(40);
/// How long the peer of an offered call hears nothing if it does not respond. A peer that moves later may latch onto this
/// node's audio, and the successor then has to repair that.
const MAX_AUDIO_PAUSE: Duration = Duration::from_secs(1);
/// Offers at a time. Their re-INVITEs fit into the socket buffer of a peer.
const MAX_OFFERS: usize = 50;

/// The plan for this node's calls.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Goal {
    Keep,
    Move,
    /// They move, and the task ends when none is worth waiting for, or at the deadline.
    Stop {
        since: Instant,
        deadline: Instant,
    },
}

/// Owns the task that hands this node's calls over. Dropping it aborts the task, and may leave calls frozen.
///
/// One task serves a drain and the shutdown that follows it, so that no offer is interrupted between the two.
pub struct HandOverOwner {
    goal: watch::Sender<Goal>,
    task: JoinSet<Option<Vec<CallId>>>,
}

impl HandOverOwner {
    /// Lets other gateways hand calls to this one, and starts the task. Call it once, after [`Failover::start`].
    ///
    /// [`Failover::start`]: crate::Failover::start
    #[must_use]
    pub fn start(hand_over: &HandOver, calls: Arc<dyn MovableCalls>) -> Self {
        hand_over.calls.get_or_init(|| Arc::clone(&calls));
        let task = Offering {
            replication: Arc::clone(&hand_over.replication),
            calls,
        };
        let (goal, goals) = watch::channel(Goal::Keep);
        let (sender, requests) = mpsc::channel(requested::MAX_REQUESTS);
        hand_over.requests.get_or_init(|| sender);
        let all = async move {
            let requested = task.serve_requests(requests, goals.clone());
            let stalls = task.watch_stalls(goals.clone());
            let losses = task.watch_losses(goals.clone());
            let (hopeless, ..) = join4(task.run(goals), requested, stalls, losses).await;
            hopeless
        };
        Self {
            goal,
            task: JoinSet::from_iter([stop_on_panic("hand-over of calls", all)]),
        }
    }

    /// Begins or ends to move calls. Those that cannot move stay, and are tried again when that may help.
    pub fn set_moving(&self, is_moving: bool) {
        let goal = if is_moving { Goal::Move } else { Goal::Keep };
        self.goal.send_replace(goal);
    }

    /// Moves the calls of a node that stops. Returns when the remaining ones are not worth waiting for, or after `grace`
    /// and the offers that are then under way. The result lists those that no other process could continue either.
    pub async fn finish(mut self, grace: Duration) -> Vec<CallId> {
        let since = Instant::now();
        let deadline = since + grace;
        self.goal.send_replace(Goal::Stop { since, deadline });
        // After a panic of the task, all calls are left as copies.
        let ended = self.task.join_next().await;
        ended.and_then(Result::ok).flatten().unwrap_or_default()
    }
}

struct Offering {
    replication: Arc<Replication>,
    calls: Arc<dyn MovableCalls>,
}

impl Offering {
    async fn run(&self, mut goals: watch::Receiver<Goal>) -> Vec<CallId> {
        let new_plan = || Plan::new(self.replication.copies().address_timeout());
        let mut plan = new_plan();
        loop {
            let goal = *goals.borrow_and_update();
            if goal == Goal::Keep {
                plan = new_plan();
                if goals.changed().await.is_err() {
                    return Vec::new();
                }
                continue;
            }
            // A gateway that does not respond has no call that could be moved.
            let calls = self.calls.list().await.unwrap_or_default();
            let offers = self
                .offer_due(&calls, self.other_gateways(), &mut plan)
                .await;
            if let Goal::Stop { since, deadline } = goal
                && (Instant::now() >= deadline || !self.delays_stop(&calls, &plan, since.elapsed()))
            {
                return plan.hopeless();
            }
            if offers == 0 {
                // A change and the timeout both lead to the next check.
                let _ = timeout(CHECK_INTERVAL, goals.changed()).await;
            }
        }
    }

    fn delays_stop(&self, calls: &[LocalCall], plan: &Plan, waited: Duration) -> bool {
        let others = self.other_gateways().into_iter();
        let regions: Vec<_> = others.map(|gateway| gateway.region).collect();
        calls
            .iter()
            .any(|call| plan.delays_stop(call, &regions, waited))
    }

    /// Offers each call that is due to one of these gateways, and waits for the outcomes. Returns their number.
    async fn offer_due(
        &self,
        calls: &[LocalCall],
        gateways: Vec<GatewayView>,
        plan: &mut Plan,
    ) -> usize {
        let due = plan.due(calls, Instant::now());
        if due.is_empty() {
            return 0;
        }
        let mut vacancies = self.vacancies_of(gateways).await;
        let mut offers = Vec::new();
        for call in due {
            if let Some(node) = plan.assign(call, &mut vacancies, Instant::now()) {
                offers.push(async move { (&call.id, node, self.hand_over(&call.id, node).await) });
            }
        }
        let count = offers.len();
        let mut outcomes = futures::stream::iter(offers).buffer_unordered(MAX_OFFERS);
        while let Some((call, node, outcome)) = outcomes.next().await {
            // A call that could not be frozen has ended, or has just become busy.
            if let Some(outcome) = outcome {
                tracing::debug!(%call, node, ?outcome, "an offer of a call has its outcome");
                plan.record(call, node, outcome, Instant::now());
            }
        }
        count
    }

    /// `None` if the call was not offered.
    async fn hand_over(&self, call: &CallId, node: NodeId) -> Option<OfferOutcome> {
        if !self.calls.freeze(call).await {
            return None;
        }
        let mut offer = pin!(self.offer(call, node));
        let outcome = match timeout(MAX_AUDIO_PAUSE, &mut offer).await {
            Ok(outcome) => outcome,
            Err(_) => {
                self.calls.resume_audio(call);
                offer.await
            }
        };
        if outcome != OfferOutcome::Moved {
            self.calls.keep(call);
        } else if let Some(reason) = self.calls.let_go(call).await {
            self.end_moved(call, reason, node).await;
        }
        if outcome == OfferOutcome::Unknown {
            self.replication.copies().question(call);
        }
        Some(outcome)
    }

    async fn offer(&self, call: &CallId, node: NodeId) -> OfferOutcome {
        let Some(copy) = self.replication.copies().offer(call, node) else {
            return OfferOutcome::Declined;
        };
        let vault = self.replication.plane().vault();
        let primary = self.replication.own_process();
        let request = to_wire::offer(primary, call.clone(), copy, vault, Instant::now());
        match self
            .call(node, OFFER_TIMEOUT, |mut client| async move {
                client.offer(request).await
            })
            .await
        {
            Ok(reply) => codec::from_wire(reply),
            Err(error) => {
                tracing::warn!(%call, error = error.message(), "a gateway did not reply to the offer of a call");
                OfferOutcome::Unknown
            }
        }
    }

    async fn end_moved(&self, call: &CallId, reason: ReasonCode, node: NodeId) {
        tracing::debug!(%call, %reason, "a call has ended during its move");
        let request = wire::EndMovedRequest {
            call_id: call.to_string(),
            reason: reason.code().to_owned(),
        };
        if let Err(error) = self
            .call(node, REQUEST_TIMEOUT, |mut client| async move {
                client.end_moved(request).await
            })
            .await
        {
            tracing::warn!(%call, error = error.message(), "the end of a call did not reach its new gateway");
        }
    }

    /// Asks the gateways themselves, because in a rolling upgrade their last heartbeats are often out of date.
    async fn vacancies_of(&self, mut gateways: Vec<GatewayView>) -> Vec<Vacancy> {
        let here = self.replication.nodes().here();
        gateways.sort_by_key(|gateway| {
            let is_ready = matches!(gateway.state, GatewayState::Ready(_));
            (!is_ready, gateway.node.wrapping_sub(here.node))
        });
        let mut asked_by_region = BTreeMap::new();
        gateways.retain(|gateway| {
            let asked = asked_by_region.entry(gateway.region.clone()).or_insert(0);
            *asked += 1;
            *asked <= MAX_ASKED_PER_REGION
        });
        let asked = gateways.into_iter().map(|gateway| {
            let is_near = gateway.region == here.region;
            self.vacancy(gateway, is_near)
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// `None` if the gateway takes no calls, or does not respond.
    async fn vacancy(&self, gateway: GatewayView, is_near: bool) -> Option<Vacancy> {
        let node = gateway.node;
        let request = wire::VacancyRequest {};
        let asked_at = Instant::now();
        match self
            .call(node, REQUEST_TIMEOUT, |mut client| async move {
                client.vacancy(request).await
            })
            .await
        {
            Ok(reply) => Some(Vacancy {
                node,
                region: gateway.region,
                distance: (!is_near).then(|| asked_at.elapsed()),
                calls: reply.calls?,
            }),
            Err(error) => {
                tracing::debug!(
                    node,
                    error = error.message(),
                    "a gateway did not report its vacancy"
                );
                None
            }
        }
    }

    fn other_gateways(&self) -> Vec<GatewayView> {
        let mut gateways = self.replication.nodes().gateways();
        gateways.retain(|gateway| gateway.node != self.replication.plane().node_id());
        gateways
    }

    async fn call<T, F>(
        &self,
        node: NodeId,
        time_limit: Duration,
        request: impl FnOnce(SuccessorClient<PeerChannel>) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let request = |channel| request(SuccessorClient::new(channel));
        self.replication
            .plane()
            .peers()
            .call(node, time_limit, request)
            .await
    }
}
