use std::sync::{Mutex, MutexGuard, PoisonError};

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_model::{BranchRole, ReasonCode};
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tracing::Instrument as _;

use super::ring::Ring;
use super::{Branch, CallFailed, OutboundRequest, PlaceError, RingSteps, Settlement};
use crate::ControlPlane;

/// A task for each caller whose callees ring. Each has a call at some gateway, so the limits on calls bound them.
pub(crate) struct RingTasks {
    runtime: Handle,
    tasks: Mutex<JoinSet<()>>,
}

/// Stops the ringing when it is dropped.
#[must_use]
pub struct RingHandle(Option<oneshot::Sender<()>>);

impl RingHandle {
    /// The future resolves with `reason` when the handle is dropped.
    fn new(reason: ReasonCode) -> (Self, BoxFuture<'static, ReasonCode>) {
        let (sender, detached) = oneshot::channel();
        let stop = async move {
            match detached.await {
                Ok(()) => std::future::pending().await,
                Err(_) => reason,
            }
        };
        (Self(Some(sender)), stop.boxed())
    }

    /// Lets the callees ring on without their requester.
    pub fn detach(self) {
        // The ringing may be over.
        let _ = self.0.map(|sender| sender.send(()));
    }

    /// Stops the ringing. A branch that is being connected still wins.
    pub fn stop(&mut self) {
        self.0 = None;
    }
}

impl RingTasks {
    /// Must be called within a runtime.
    pub(crate) fn new() -> Self {
        Self {
            runtime: Handle::current(),
            tasks: Mutex::default(),
        }
    }

    pub(crate) async fn shutdown(&self) {
        let mut tasks = std::mem::take(&mut *self.tasks());
        tasks.shutdown().await;
    }

    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let mut tasks = self.tasks();
        while tasks.try_join_next().is_some() {}
        tasks.spawn_on(task.in_current_span(), &self.runtime);
    }

    fn tasks(&self) -> MutexGuard<'_, JoinSet<()>> {
        self.tasks.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ControlPlane {
    /// Rings callees, from any thread. `report` receives the branch that was answered first, once it is in its room.
    pub fn ring(
        &self,
        steps: RingSteps,
        report: impl FnOnce(Result<Branch, PlaceError>) + Send + 'static,
    ) -> RingHandle {
        let (plane, (handle, stop)) = (self.clone(), RingHandle::new(ReasonCode::Cancelled));
        self.inner
            .rings
            .spawn(async move { Ring::new(&plane, stop, None).run(steps, report).await });
        handle
    }

    /// Hangs up a connected branch whose caller is gone.
    pub fn dismiss(&self, branch: Branch) {
        let (plane, end) = (self.clone(), Settlement::End(ReasonCode::OtherPartyHangup));
        self.inner.rings.spawn(async move {
            plane.settle(branch.node, &branch.id, end).await;
        });
    }

    /// Runs a short task that cleans up after a ring, from any thread. Shutdown aborts it.
    pub fn spawn_after_ring(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.inner.rings.spawn(task);
    }

    /// Places a call to the phones of an account. Resolves when they ring; with the answer, if the request waits for it.
    ///
    /// # Errors
    /// [`PlaceError`]; status 480 if no phone is registered.
    pub async fn call_phones(&self, mut request: OutboundRequest) -> Result<Branch, PlaceError> {
        let (plane, (handle, stop)) = (self.clone(), RingHandle::new(ReasonCode::AskerGone));
        let ((lead_sender, lead), (outcome_sender, outcome)) =
            (oneshot::channel(), oneshot::channel());
        let lead_sender = (!request.wait_until_answered).then_some(lead_sender);
        if !(request.wait_until_answered && request.ends_with_asker) {
            handle.detach();
        }
        request.role = Some(BranchRole::Lead);
        self.inner.rings.spawn(async move {
            // The requester may have disconnected.
            let report = |result| drop(outcome_sender.send(result));
            Ring::new(&plane, stop, lead_sender)
                .run(vec![vec![request]], report)
                .await;
        });
        match lead.await {
            Ok(lead) => Ok(lead),
            Err(_) => outcome
                .await
                .map_err(|_| CallFailed::unavailable(ReasonCode::Draining))?,
        }
    }
}
