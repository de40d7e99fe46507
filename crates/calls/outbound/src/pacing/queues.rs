//! The coordinator's side: the queues of this node, and the task that grants their turns.
//!
//! A trunk with a limit of calls per second has one queue in the whole cluster, at the gateway that is its
//! *coordinator*. A *turn* is the permit to send one INVITE.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

use tandem_catalog::ClusterCatalog;
use tandem_membership::nodes::{HEARTBEAT_INTERVAL, Nodes};
use tandem_model::{CallId, Revision, TrunkId};
use tandem_peers::{Sender, upgrade};
use tandem_tasks::{coarse_sleep, lock};
use tandem_wire::internal::pacing_server::{Pacing, PacingServer};
use tandem_wire::internal::{
    EndTurnReply, EndTurnRequest, TakeTurnReply, TakeTurnRequest, TurnOutcome,
};
use tokio::sync::{Notify, oneshot, watch};
use tokio::time::sleep_until;
use tonic::{Request, Response, Status};

use super::coordinators::Coordinators;
use super::queue::Queue;
use super::waiters::Waiter;

/// The sleep of the task while no queue exists. A new call wakes it.
const IDLE_SLEEP: Duration = Duration::from_secs(3_600);

/// The channel to a waiting requester. Dropping it says that another node has the queue.
struct Reply {
    sender: oneshot::Sender<TurnOutcome>,
    /// The requester has been declined too often, so its call stays even if this node is not the coordinator.
    is_forced: bool,
}

struct TrunkQueue {
    queue: Queue<Reply>,
    /// The revision that the rate was read from.
    revision: Revision,
}

/// The queues that this node has for the whole cluster. A queue exists until a second after its last call.
pub struct Queues {
    nodes: Arc<Nodes>,
    coordinators: watch::Sender<Coordinators>,
    trunks: Mutex<BTreeMap<TrunkId, TrunkQueue>>,
    changed: Notify,
}

impl Queues {
    pub(super) fn new(nodes: Arc<Nodes>) -> Self {
        Self {
            nodes,
            coordinators: watch::Sender::default(),
            trunks: Mutex::default(),
            changed: Notify::new(),
        }
    }

    /// The service with which other nodes ask for turns.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> PacingServer<PacingService> {
        PacingServer::new(PacingService(Arc::downgrade(self)))
    }

    pub(super) fn watch_coordinators(&self) -> watch::Receiver<Coordinators> {
        self.coordinators.subscribe()
    }

    /// Waits for a turn. Dropping the future leaves the queue.
    pub(super) async fn take_turn(&self, request: &TakeTurnRequest) -> TurnOutcome {
        let (sender, outcome) = oneshot::channel();
        self.enqueue(self.nodes.plane().node_id(), request, sender);
        self.changed.notify_one();
        outcome.await.unwrap_or(TurnOutcome::Unspecified)
    }

    pub(super) fn end_turn(&self, request: &EndTurnRequest) {
        if let Ok(trunk) = TrunkId::try_new(request.trunk_id.as_str())
            && let Ok(call) = CallId::try_new(request.call_id.as_str())
            && let Some(trunk) = lock(&self.trunks).get_mut(&trunk)
        {
            trunk.queue.end(&call, request.is_used, Instant::now());
        }
        self.changed.notify_one();
    }

    /// Grants turns until it is aborted.
    pub(super) async fn grant_turns(self: Arc<Self>) {
        loop {
            let now = Instant::now();
            let next = self.grant_due(now).unwrap_or(now + IDLE_SLEEP);
            tokio::select! {
                () = sleep_until(next.into()) => {}
                () = self.changed.notified() => {}
            }
        }
    }

    /// Keeps the choice of coordinators current until it is aborted.
    pub(super) async fn follow_gateways(self: Arc<Self>) {
        loop {
            let ready = Coordinators::candidates(&self.nodes);
            let update = |known: &mut Coordinators| known.update(ready, Instant::now());
            if self.coordinators.send_if_modified(update) {
                self.changed.notify_one();
            }
            coarse_sleep(HEARTBEAT_INTERVAL).await;
        }
    }

    /// Queues a call, or answers that the queue is full. The result means nothing: it only allows `?`.
    fn enqueue(
        &self,
        node: u64,
        request: &TakeTurnRequest,
        sender: oneshot::Sender<TurnOutcome>,
    ) -> Option<()> {
        let now = Instant::now();
        let id = TrunkId::try_new(request.trunk_id.as_str()).ok()?;
        let waited = Duration::from_millis(request.waited_ms);
        let waiter = Waiter {
            call: CallId::try_new(request.call_id.as_str()).ok()?,
            node,
            one_way: self.nodes.links().round_trip(node) / 2,
            since: now.checked_sub(waited).unwrap_or(now),
            is_urgent: request.is_urgent,
            reply: Reply {
                sender,
                is_forced: request.is_forced,
            },
        };
        let mut trunks = lock(&self.trunks);
        let trunk = trunks.entry(id).or_insert_with(|| TrunkQueue {
            queue: Queue::new(now),
            revision: Revision(0),
        });
        // This node's catalog may lag behind that of the requester.
        if Revision(request.revision) >= trunk.revision {
            trunk.revision = Revision(request.revision);
            trunk.queue.set_rate(request.calls_per_second);
        }
        let max_wait = Duration::from_millis(request.max_wait_ms);
        let refused = trunk.queue.push(waiter, max_wait).err()?;
        refused.sender.send(TurnOutcome::Full).ok()
    }

    /// Returns the time of the next turn.
    fn grant_due(&self, now: Instant) -> Option<Instant> {
        let catalog = self.nodes.plane().cluster_catalog();
        let mut trunks = lock(&self.trunks);
        trunks.retain(|id, trunk| {
            self.update(id, trunk, &catalog);
            while let Some((call, reply)) = trunk.queue.grant(now) {
                if reply.sender.send(TurnOutcome::Granted).is_err() {
                    trunk.queue.end(&call, false, now);
                }
            }
            trunk.queue.poll_timeout().is_some()
        });
        trunks
            .values()
            .filter_map(|trunk| trunk.queue.poll_timeout())
            .min()
    }

    /// Follows changes of the rate and of the coordinator, and drops the calls whose requesters have gone.
    fn update(&self, id: &TrunkId, trunk: &mut TrunkQueue, catalog: &ClusterCatalog) {
        if catalog.revision() > trunk.revision
            && let Some(stored) = catalog.containing(id.as_str()).outbound_trunk(id)
        {
            let options = stored.spec.options.as_ref();
            let rate = options.map_or(0, |options| options.limits.quota.calls_per_second);
            trunk.revision = catalog.revision();
            trunk.queue.set_rate(rate);
        }
        let coordinators = self.coordinators.borrow();
        let coordinator = coordinators.of(catalog, id);
        let has_moved = coordinator.is_some_and(|node| node != self.nodes.plane().node_id());
        let leaves = |reply: &Reply| reply.sender.is_closed() || (has_moved && !reply.is_forced);
        trunk.queue.remove(leaves);
        if let Some(until) = coordinators.pause_of(catalog, id) {
            trunk.queue.pause(until);
        }
    }
}

/// Serves `tandem.internal.v1.Pacing`.
pub struct PacingService(Weak<Queues>);

impl Pacing for PacingService {
    async fn take_turn(
        &self,
        request: Request<TakeTurnRequest>,
    ) -> Result<Response<TakeTurnReply>, Status> {
        let node = Sender::of(&request)?.node;
        let (sender, outcome) = oneshot::channel();
        // The handle is not kept during the wait.
        {
            let queues = upgrade(&self.0)?;
            queues.enqueue(node, request.get_ref(), sender);
            queues.changed.notify_one();
        }
        let outcome = outcome.await.unwrap_or(TurnOutcome::Unspecified).into();
        Ok(Response::new(TakeTurnReply { outcome }))
    }

    async fn end_turn(
        &self,
        request: Request<EndTurnRequest>,
    ) -> Result<Response<EndTurnReply>, Status> {
        upgrade(&self.0)?.end_turn(request.get_ref());
        Ok(Response::new(EndTurnReply {}))
    }
}
