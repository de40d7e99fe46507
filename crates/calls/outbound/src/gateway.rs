//! The gateway's side of outbound calls: repeated requests for one call place it only once.

use std::collections::{HashMap, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};
use tandem_dispatch::placement::GatewayState;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, ReasonCode};
use tandem_tasks::lock;
use tandem_usage::Denied;

use crate::hand_over::settle_at;
use crate::passed_calls::PassedCalls;
use crate::{
    CallChange, CallFailed, MoveError, MoveRequest, NotTaken, OutboundRequest, PlacedCall,
    SaveOutcome, ScriptOutcome, ScriptRefusal, ScriptRequest, SensitiveInputChange,
    SensitiveInputError, SensitiveInputOutcome, Settlement, TransferError, TransferRequest,
    Transferred,
};

/// The time for which a placed call is remembered by its id.
const KNOWN_FOR: Duration = Duration::from_secs(600);
/// The maximum number of remembered calls; the oldest are dropped first.
const MAX_KNOWN: usize = 65_536;
/// A call that was passed on leaves this gateway one trip over the network after its next INVITE.
const DEPARTURE_TIMEOUT: Duration = Duration::from_secs(2);
const DEPARTURE_CHECK_INTERVAL: Duration = Duration::from_millis(5);

/// The gateway of this node, which places calls.
pub trait Originate: Send + Sync + 'static {
    /// Begins a call. The future resolves once the participant is in the room and the INVITE is handed to the SIP
    /// stack. An error means that no INVITE was sent or will be sent. Called once for each call; the call must continue
    /// if the future is dropped.
    fn originate(&self, request: OutboundRequest) -> BoxFuture<'static, Result<Begun, NotTaken>>;

    /// Records a call that the queue of its trunk has refused. By default nothing is recorded.
    fn record_refusal(&self, _request: &OutboundRequest, _denied: &Denied) {}

    /// Ends an unanswered call because its requester is gone. Ignored for answered calls.
    fn abandon(&self, call: &CallId);

    /// Ends a call of either direction, in any state. Ignored for unknown calls.
    ///
    /// # Errors
    /// [`GatewayBusy`]; the call then continues.
    fn hang_up(&self, call: &CallId, reason: ReasonCode) -> Result<(), GatewayBusy>;

    /// Updates the failover copy of a call at once if the call has `change`, after all earlier commands to the gateway.
    /// By default, calls have no copies.
    fn save(&self, _call: &CallId, _change: CallChange) -> BoxFuture<'static, SaveOutcome> {
        std::future::ready(SaveOutcome::Needless).boxed()
    }

    /// Connects or ends a *branch*: one of several calls that ring for one answer. Resolves with a connected call once
    /// it is in its room. By default, no call is connected.
    fn settle(
        &self,
        _call: &CallId,
        _settlement: Settlement,
    ) -> BoxFuture<'static, Option<PlacedCall>> {
        std::future::ready(None).boxed()
    }

    /// Transfers the peer of a call, and resolves with the outcome.
    fn transfer(
        &self,
        request: TransferRequest,
    ) -> BoxFuture<'static, Result<Transferred, TransferError>>;

    /// Moves the participant of a call to another room.
    fn relocate(&self, request: MoveRequest) -> BoxFuture<'static, Result<(), MoveError>>;

    /// Changes the verbs or streams of a call.
    fn change_script(&self, request: ScriptRequest) -> BoxFuture<'static, ScriptOutcome>;

    /// Starts or stops a sensitive input of a call. `None` only lists them. By default no call is known.
    fn change_sensitive_inputs(
        &self,
        _call: &CallId,
        _change: Option<SensitiveInputChange>,
    ) -> BoxFuture<'static, SensitiveInputOutcome> {
        Box::pin(async { Err(SensitiveInputError::UnknownCall) })
    }
}

/// The gateway's queue of commands is full, or the gateway has stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the gateway is too busy to end the call")]
pub struct GatewayBusy;

/// A call that has begun.
pub struct Begun {
    /// The reply to the requester.
    pub call: PlacedCall,
    /// Resolves when the call is answered, or with the reason why it ended before.
    pub answer: BoxFuture<'static, Result<(), CallFailed>>,
}

/// [`Begun`], shared by all requesters of the call.
#[derive(Clone)]
pub(crate) struct SharedCall {
    pub(crate) call: PlacedCall,
    answer: Shared<BoxFuture<'static, Result<(), CallFailed>>>,
    /// Set if the call must end when its last requester is gone: its id, and the gateway that ends it.
    ends: Option<(CallId, Arc<dyn Originate>)>,
    /// The number of requesters that wait for the answer.
    waiting: Arc<AtomicUsize>,
}

impl SharedCall {
    /// Waits for the answer. If the last waiting future is dropped before the answer, a call with `ends_with_asker` is
    /// abandoned.
    pub(crate) async fn wait(self) -> Result<(), CallFailed> {
        self.waiting.fetch_add(1, Ordering::Relaxed);
        // A guard, because a requester that disconnects drops this future in the middle of the wait.
        let _waiter = Waiter(&self);
        self.answer.clone().await
    }
}

/// Counts one requester that waits for the answer.
struct Waiter<'a>(&'a SharedCall);

impl Drop for Waiter<'_> {
    fn drop(&mut self) {
        let is_last = self.0.waiting.fetch_sub(1, Ordering::Relaxed) == 1;
        if let Some((call, originate)) = self.0.ends.as_ref().filter(|_| is_last)
            && self.0.answer.peek().is_none()
        {
            tracing::debug!(%call, "last requester left before the answer");
            originate.abandon(call);
        }
    }
}

type Beginning = Shared<BoxFuture<'static, Result<SharedCall, NotTaken>>>;

/// This node's gateway, and the outbound calls that were requested from it.
pub struct LocalGateway {
    nodes: Arc<Nodes>,
    /// Unset on nodes without the role, and until the SIP threads run.
    originate: OnceLock<Arc<dyn Originate>>,
    recent: Mutex<RecentCalls>,
    passed: Arc<PassedCalls>,
}

#[derive(Default)]
struct RecentCalls {
    calls: HashMap<CallId, Beginning>,
    /// The calls in the order of their requests.
    order: VecDeque<(Instant, CallId)>,
}

impl LocalGateway {
    pub(crate) fn new(nodes: Arc<Nodes>, passed: Arc<PassedCalls>) -> Self {
        Self {
            nodes,
            passed,
            originate: OnceLock::new(),
            recent: Mutex::default(),
        }
    }

    /// Sets the gateway that places outbound calls from this node. Can be set only once.
    pub fn register(&self, originate: Arc<dyn Originate>) {
        if self.originate.set(originate).is_err() {
            tracing::error!("a second gateway was registered and is ignored");
        }
    }

    /// See [`Originate::save`].
    pub async fn save(&self, call: &CallId, change: CallChange) -> SaveOutcome {
        let Some(gateway) = self.originate.get() else {
            return SaveOutcome::Needless;
        };
        match (gateway.save(call, change).await, change) {
            // The room has given the changed participant to the call's next gateway.
            (SaveOutcome::Moved, CallChange::Participant(_))
                if self.passed.gateway_of(call).is_some() =>
            {
                SaveOutcome::Needless
            }
            (outcome, _) => outcome,
        }
    }

    /// Asks this node's gateway to end a call in any state. Ignored if the call is not live here.
    ///
    /// # Errors
    /// [`GatewayBusy`]; the call then continues.
    pub fn hang_up(&self, call: &CallId) -> Result<(), GatewayBusy> {
        self.cut_off(call, ReasonCode::Removed)
    }

    /// Moves the participant of a call on this node to another room.
    ///
    /// # Errors
    /// [`MoveError`]; the participant then stays in the old room.
    pub async fn move_call(&self, request: MoveRequest) -> Result<(), MoveError> {
        match self.originate.get() {
            Some(originate) => originate.relocate(request).await,
            None => Err(MoveError::UnknownCall),
        }
    }

    /// Transfers the peer of a call on this node, and resolves with the outcome.
    ///
    /// # Errors
    /// [`TransferError`].
    pub async fn transfer_call(
        &self,
        request: TransferRequest,
    ) -> Result<Transferred, TransferError> {
        match self.originate.get() {
            Some(originate) => originate.transfer(request).await,
            None => Err(TransferError::UnknownCall),
        }
    }

    /// Changes the verbs or streams of a call on this node. Resolves when they are set, and does not wait for them to run.
    ///
    /// # Errors
    /// [`ScriptRefusal`].
    pub async fn change_script(&self, request: ScriptRequest) -> ScriptOutcome {
        match self.originate.get() {
            Some(originate) => originate.change_script(request).await,
            None => Err(ScriptRefusal::UnknownCall),
        }
    }

    /// Starts or stops a sensitive input of a call on this node. `None` only lists them.
    ///
    /// # Errors
    /// [`SensitiveInputError`].
    pub async fn change_sensitive_inputs(
        &self,
        call: &CallId,
        change: Option<SensitiveInputChange>,
    ) -> SensitiveInputOutcome {
        let originate = self
            .originate
            .get()
            .ok_or(SensitiveInputError::UnknownCall)?;
        originate.change_sensitive_inputs(call, change).await
    }

    pub(crate) fn record_refusal(&self, request: &OutboundRequest, denied: &Denied) {
        if let Some(gateway) = self.originate.get() {
            gateway.record_refusal(request, denied);
        }
    }

    /// Like [`Self::hang_up`], but records `reason`, such as a limit that the call has reached.
    ///
    /// # Errors
    /// [`GatewayBusy`].
    pub fn cut_off(&self, call: &CallId, reason: ReasonCode) -> Result<(), GatewayBusy> {
        self.originate
            .get()
            .map_or(Ok(()), |gateway| gateway.hang_up(call, reason))
    }

    /// Connects or ends a branch. Returns the call if it is now answered and in its room.
    pub(crate) async fn settle(&self, call: &CallId, settlement: Settlement) -> Option<PlacedCall> {
        match self.passed.gateway_of(call) {
            Some(node) => settle_at(&self.nodes, node, call, settlement).await,
            None => self.originate.get()?.settle(call, settlement).await,
        }
    }

    /// Whether this node's gateway accepts a call now. Repeated requests for a placed call are always accepted.
    pub(crate) fn accepts_call(&self, call: &CallId) -> Result<(), NotTaken> {
        if self.has_placed(call) {
            return Ok(());
        }
        let no = |reason, text| Err(NotTaken::new(reason, text));
        match self.nodes.own_state() {
            GatewayState::Draining => no(
                ReasonCode::GatewaysDraining,
                "the gateway is drained or stopping",
            ),
            GatewayState::Ready(load) if load.is_full() => no(
                ReasonCode::GatewaysFull,
                "the gateway has reached its limit of calls or of load",
            ),
            GatewayState::Ready(_) if self.originate.get().is_some() => Ok(()),
            GatewayState::Ready(_) | GatewayState::Starting | GatewayState::Away => {
                no(ReasonCode::GatewaysAway, "the gateway is still starting")
            }
        }
    }

    /// A live call counts even if its request is forgotten, as after a take-over.
    pub(crate) fn has_placed(&self, call: &CallId) -> bool {
        let is_remembered = self.recent().get(call).is_some();
        is_remembered || self.nodes.plane().calls().has_live(call)
    }

    /// Begins a call, or joins an earlier request for it. Calls with `ends_with_asker` cannot be requested again, so
    /// they are not remembered.
    pub(crate) async fn begin(&self, request: OutboundRequest) -> Result<SharedCall, NotTaken> {
        let Some(originate) = self.originate.get() else {
            return Err(NotTaken::new(
                ReasonCode::GatewaysAway,
                "this node has no gateway",
            ));
        };
        let is_passed_on = request.earlier.is_some();
        if is_passed_on {
            // The call may be coming back, and its first request would wait for itself.
            self.wait_for_departure(&request.call).await;
        }
        if is_passed_on || request.ends_with_asker {
            self.passed.forget(&request.call);
            return begin(request, originate).await;
        }
        let beginning = self.recent().join(request, originate, Instant::now());
        beginning.await
    }

    /// Waits until the SIP thread has let go of a call that it has passed on.
    async fn wait_for_departure(&self, call: &CallId) {
        let deadline = Instant::now() + DEPARTURE_TIMEOUT;
        while self.nodes.plane().calls().has_live(call) && Instant::now() < deadline {
            tokio::time::sleep(DEPARTURE_CHECK_INTERVAL).await;
        }
    }

    fn recent(&self) -> MutexGuard<'_, RecentCalls> {
        lock(&self.recent)
    }
}

impl RecentCalls {
    /// `None` also for a request that was not taken. That has sent no INVITE, so its repeat may begin the call, here or at
    /// another gateway.
    fn get(&self, call: &CallId) -> Option<&Beginning> {
        self.calls
            .get(call)
            .filter(|begun| !matches!(begun.peek(), Some(Err(_))))
    }

    fn join(
        &mut self,
        request: OutboundRequest,
        originate: &Arc<dyn Originate>,
        now: Instant,
    ) -> Beginning {
        self.forget(now);
        let call = request.call.clone();
        if let Some(before) = self.get(&call) {
            return before.clone();
        }
        let begun = begin(request, originate).boxed().shared();
        if self.calls.insert(call.clone(), begun.clone()).is_none() {
            self.order.push_back((now, call));
        }
        begun
    }

    fn forget(&mut self, now: Instant) {
        let is_old = |since: Instant| now.saturating_duration_since(since) >= KNOWN_FOR;
        while let Some((since, _)) = self.order.front()
            && (is_old(*since) || self.order.len() >= MAX_KNOWN)
        {
            if let Some((_, call)) = self.order.pop_front() {
                self.calls.remove(&call);
            }
        }
    }
}

/// Begins a call at the gateway.
fn begin(
    request: OutboundRequest,
    originate: &Arc<dyn Originate>,
) -> impl Future<Output = Result<SharedCall, NotTaken>> + Send + use<> {
    tracing::debug!(call = %request.call, "call passed to the local gateway");
    let ends = request
        .ends_with_asker
        .then(|| (request.call.clone(), Arc::clone(originate)));
    let begun = originate.originate(request);
    begun.map(|outcome| {
        outcome.map(|begun| SharedCall {
            call: begun.call,
            answer: begun.answer.shared(),
            ends,
            waiting: Arc::default(),
        })
    })
}
