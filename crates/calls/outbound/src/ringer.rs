//! Runs the ringing of several callees for one answer as a task, so that SIP threads and API requests can start and
//! stop it. `ring.rs` places and settles the calls.
//!
//! Each outbound call of such a *ring* is a *branch*. The *lead* is the branch that is in the room while it rings.

use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_model::{BranchRole, EndCause, ReasonCode};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_tasks::{LocalTasks, Spawner};
use tokio::sync::oneshot;
use tracing::Instrument as _;

use crate::ring::{Ring, Stop};
use crate::{
    Branch, CallFailed, Outbound, OutboundRequest, PlaceError, RingStep, RingSteps, Settlement,
};

/// Rings several callees for one answer.
pub struct Ringer {
    outbound: Arc<Outbound>,
    phones: Arc<PhoneRegistry>,
    /// Each task has a call at some gateway, so the limits on calls bound them.
    tasks: Spawner,
}

/// Stops the ringing when it is dropped. A branch that is being connected still wins.
#[must_use]
pub struct RingHandle(oneshot::Sender<RingOrder>);

enum RingOrder {
    Detach,
    Abandon,
    Stop(EndCause),
}

impl RingHandle {
    /// The future resolves with `reason` when the handle is dropped.
    fn new(reason: ReasonCode) -> (Self, BoxFuture<'static, Stop>) {
        let (sender, order) = oneshot::channel();
        let stop = async move {
            let cause = match order.await {
                // The handle was detached, so nothing can stop the ringing through it any more.
                Ok(RingOrder::Detach) => std::future::pending().await,
                Ok(RingOrder::Abandon) => {
                    return Stop {
                        reason: ReasonCode::AskerGone,
                        cause: EndCause::default(),
                    };
                }
                Ok(RingOrder::Stop(cause)) => cause,
                Err(_) => EndCause::default(),
            };
            Stop { reason, cause }
        };
        (Self(sender), stop.boxed())
    }

    /// Lets the callees ring on without their requester.
    pub fn detach(self) {
        // The ringing may be over.
        let _ = self.0.send(RingOrder::Detach);
    }

    /// Stops the ringing as the failure of this node would. A callee that has answered in its caller's room stays there.
    pub fn abandon(self) {
        // The ringing may be over.
        let _ = self.0.send(RingOrder::Abandon);
    }

    /// Stops the ringing, and tells the callees the cause with which their caller has ended.
    pub fn stop(self, cause: EndCause) {
        // The ringing may be over.
        let _ = self.0.send(RingOrder::Stop(cause));
    }
}

impl Ringer {
    /// The shutdown of `tasks` aborts the ringing of [`Self::call_phones`].
    #[must_use]
    pub fn new(outbound: Arc<Outbound>, phones: Arc<PhoneRegistry>, tasks: &Spawner) -> Self {
        Self {
            outbound,
            phones,
            tasks: tasks.clone(),
        }
    }

    /// The tasks for [`Self::ring`] on one thread. See [`LocalTasks::new`] for `on_ready`.
    pub fn local_tasks(&self, on_ready: impl Fn() + Send + Sync + 'static) -> LocalTasks {
        LocalTasks::new(self.tasks.runtime().clone(), on_ready)
    }

    /// Rings callees, as one of the `tasks` of the caller's thread. `report` receives the branch that was answered first, once it is in its room.
    pub fn ring(
        &self,
        steps: RingSteps,
        tasks: &LocalTasks,
        report: impl FnOnce(Result<Branch, PlaceError>) + Send + 'static,
    ) -> RingHandle {
        let (handle, stop) = RingHandle::new(ReasonCode::Cancelled);
        tasks.spawn(
            "ringing",
            self.ringing(steps, stop, None, report).in_current_span(),
        );
        handle
    }

    /// Hangs up a connected branch whose caller is gone.
    pub fn dismiss(&self, branch: Branch) {
        let outbound = Arc::clone(&self.outbound);
        let end = Settlement::End(ReasonCode::OtherPartyHangup, EndCause::default());
        self.spawn_for_call(async move {
            outbound.settle(branch.node, &branch.id, end).await;
        });
    }

    /// Runs a short task for a call, from any thread: one that cleans up after a ring, or seeks the next trunk. Shutdown
    /// aborts it.
    pub fn spawn_for_call(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.tasks
            .spawn_transient("ringing", task.in_current_span());
    }

    /// Places a call to the phones of an account. Resolves when they ring; with the answer, if the request waits for it.
    ///
    /// # Errors
    /// [`PlaceError`]; status 480 if no phone is registered.
    pub async fn call_phones(&self, mut request: OutboundRequest) -> Result<Branch, PlaceError> {
        let (handle, stop) = RingHandle::new(ReasonCode::AskerGone);
        let (lead_sender, lead) = oneshot::channel();
        let (outcome_sender, outcome) = oneshot::channel();
        let lead_sender = (!request.wait_until_answered).then_some(lead_sender);
        if !(request.wait_until_answered && request.ends_with_asker) {
            handle.detach();
        }
        request.role = Some(BranchRole::Lead);
        // The requester may have disconnected.
        let report = |result| drop(outcome_sender.send(result));
        let steps = vec![RingStep::All(vec![request])];
        self.spawn_for_call(self.ringing(steps, stop, lead_sender, report));
        // The sender is dropped if the requester waits for the answer, or if no lead was placed.
        match lead.await {
            Ok(lead) => Ok(lead),
            Err(_) => outcome
                .await
                .map_err(|_| CallFailed::unavailable(ReasonCode::Draining))?,
        }
    }

    fn ringing(
        &self,
        steps: RingSteps,
        stop: BoxFuture<'static, Stop>,
        lead: Option<oneshot::Sender<Branch>>,
        report: impl FnOnce(Result<Branch, PlaceError>) + Send + 'static,
    ) -> BoxFuture<'static, ()> {
        let outbound = Arc::clone(&self.outbound);
        let phones = Arc::clone(&self.phones);
        // Boxed at once, because the future is large, and each wrapper would copy it.
        Box::pin(async move {
            Ring::new(&outbound, &phones, stop, lead)
                .run(steps, report)
                .await;
        })
    }
}
