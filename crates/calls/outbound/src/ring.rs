//! Rings several callees for one answer, at any gateways, by carrying out the outputs of a [`Fork`].
//!
//! Each *branch* is an outbound call. To *settle* a branch is to connect or end it. The *lead*, if there is one, is the
//! branch that is in the room while it rings, and represents all branches there.

use futures::future::{BoxFuture, join_all};
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use tandem_call::ringing::{Fork, ForkInput, ForkOutput};
use tandem_consensus::NodeId;
use tandem_model::{BranchRole, CallId, EndCause, ReasonCode};
use tandem_registrar_io::phones::PhoneRegistry;
use tokio::sync::{oneshot, watch};

use crate::branches::branches;
use crate::forwarding::Forwardings;
use crate::outcome::RingingCall;
use crate::{
    CallFailed, Outbound, OutboundRequest, PlaceError, PlacedCall, RingStep, RingSteps, Settlement,
};

/// The most branches that ring at once for one caller.
const MAX_BRANCHES: usize = 64;

/// A placed branch.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Branch {
    /// Its gateway.
    pub node: NodeId,
    /// The id of its call.
    pub id: CallId,
    /// Its participant and `Call-ID`.
    pub call: PlacedCall,
}

/// Why a ring must stop.
pub(crate) struct Stop {
    pub(crate) reason: ReasonCode,
    /// The cause with which the caller has ended its call.
    pub(crate) cause: EndCause,
}

enum Event {
    Placed {
        id: CallId,
        is_lead: bool,
        result: Result<RingingCall, PlaceError>,
    },
    Outcome(Branch, Result<(), PlaceError>),
}

/// The branches of one caller.
pub(crate) struct Ring<'a> {
    outbound: &'a Outbound,
    phones: &'a PhoneRegistry,
    events: FuturesUnordered<BoxFuture<'a, Event>>,
    forwardings: Forwardings,
    /// Resolves with the reason if the ringing must stop.
    stop: BoxFuture<'static, Stop>,
    /// The cause of the stop, once it has come.
    cause: EndCause,
    /// Changes when a step is over. Its branches that still wait in the queue of their trunk are then not placed.
    step_over: watch::Sender<()>,
    /// Receives the lead once it is in the room.
    lead: Option<oneshot::Sender<Branch>>,
}

impl<'a> Ring<'a> {
    pub(crate) fn new(
        outbound: &'a Outbound,
        phones: &'a PhoneRegistry,
        stop: BoxFuture<'static, Stop>,
        lead: Option<oneshot::Sender<Branch>>,
    ) -> Self {
        Self {
            outbound,
            phones,
            events: FuturesUnordered::new(),
            forwardings: Forwardings::default(),
            stop,
            cause: EndCause::default(),
            step_over: watch::Sender::new(()),
            lead,
        }
    }

    /// Rings until a branch is connected or all have failed, passes that to `report`, and ends the other branches.
    pub(crate) async fn run(
        mut self,
        steps: RingSteps,
        report: impl FnOnce(Result<Branch, PlaceError>),
    ) {
        let mut fork = Fork::new(steps);
        let mut report = Some(report);
        loop {
            match fork.poll_output() {
                Some(ForkOutput::Place(step)) => {
                    if matches!(step, RingStep::Fallback(_)) {
                        fork.mark_fallback();
                    }
                    let mut calls = step.calls(self.phones).await;
                    calls.retain(|call| !self.forwardings.has_reached(call));
                    self.place(calls);
                }
                Some(ForkOutput::Connect(branch)) => {
                    if let Some(call) = settle(self.outbound, &branch, Settlement::Connect).await {
                        tracing::debug!(call = %branch.id, node = branch.node, "branch answered first");
                        fork.handle(ForkInput::Connected(Branch { call, ..branch }));
                    }
                }
                Some(ForkOutput::Report(result)) => {
                    let report = report.take().expect("a fork reports once");
                    report(result.map_err(|(reason, error)| {
                        error.unwrap_or_else(|| CallFailed::unavailable(reason).into())
                    }));
                }
                Some(ForkOutput::End(branches, reason)) => {
                    self.step_over.send_replace(());
                    let outbound = self.outbound;
                    let end = Settlement::End(reason, self.cause);
                    join_all(branches.iter().map(|branch| settle(outbound, branch, end))).await;
                }
                None if fork.is_over() => return,
                None => fork.handle(self.next_input(fork.is_ringing()).await),
            }
        }
    }

    fn place(&mut self, step: Vec<OutboundRequest>) {
        let outbound = self.outbound;
        let branches = step
            .into_iter()
            .flat_map(|request| branches(outbound.nodes(), self.phones, request));
        for (request, holder) in branches.take(MAX_BRANCHES) {
            let mut step_over = self.step_over.subscribe();
            self.forwardings.note(&request);
            self.events.push(Box::pin(async move {
                let cancelled = step_over.changed().map(drop);
                let id = request.call.clone();
                let is_lead = request.role == Some(BranchRole::Lead);
                let result = outbound.begin_call(request, holder, cancelled).await;
                Event::Placed {
                    id,
                    is_lead,
                    result,
                }
            }));
        }
    }

    /// Waits for the next event. While the step `is_ringing`, it also follows forwardings, and notices the stop.
    async fn next_input(&mut self, is_ringing: bool) -> ForkInput<Branch, PlaceError> {
        loop {
            let event = tokio::select! {
                // A caller that has hung up must not be connected, even if an answer is waiting.
                biased;
                stop = &mut self.stop, if is_ringing => {
                    self.cause = stop.cause;
                    return ForkInput::Cancelled(stop.reason);
                }
                event = self.events.next() => event,
            };
            let Some(event) = event else {
                return ForkInput::Idle;
            };
            if is_ringing && let Some(request) = self.forwarded(&event) {
                let calls = RingStep::All(vec![request]).calls(self.phones).await;
                self.place(calls);
                continue;
            }
            return match event {
                Event::Placed {
                    id,
                    is_lead,
                    result: Ok(ringing),
                } => ForkInput::Placed(self.await_outcome(id, is_lead && is_ringing, ringing)),
                Event::Outcome(branch, Ok(())) => ForkInput::Answered(branch),
                Event::Outcome(branch, Err(PlaceError::Failed(mut failed))) => {
                    failed.sip_call_id = Some(branch.call.sip_call_id);
                    ForkInput::Failed(failed.reason, failed.into())
                }
                Event::Placed {
                    result: Err(error), ..
                }
                | Event::Outcome(_, Err(error)) => ForkInput::Failed(error.reason(), error),
            };
        }
    }

    /// The call that takes the place of a branch whose phone has forwarded it.
    fn forwarded(&mut self, event: &Event) -> Option<OutboundRequest> {
        let Event::Outcome(branch, Err(PlaceError::Failed(failed))) = event else {
            return None;
        };
        let target = failed.forward_to.as_deref()?;
        let catalog = self
            .outbound
            .nodes()
            .plane()
            .catalog_of(branch.id.project());
        let request =
            self.forwardings
                .follow(&branch.id, target, &catalog, self.outbound.router())?;
        tracing::debug!(call = %branch.id, next = %request.call, "branch is forwarded");
        Some(request)
    }

    fn await_outcome(&mut self, id: CallId, is_lead: bool, ringing: RingingCall) -> Branch {
        let branch = Branch {
            node: ringing.node,
            id,
            call: ringing.call,
        };
        if let Some(requester) = self.lead.take_if(|_| is_lead) {
            // The requester may have disconnected.
            let _ = requester.send(branch.clone());
        }
        let placed = branch.clone();
        self.events.push(
            ringing
                .answer
                .map(|outcome| Event::Outcome(branch, outcome))
                .boxed(),
        );
        placed
    }
}

async fn settle(outbound: &Outbound, branch: &Branch, how: Settlement) -> Option<PlacedCall> {
    outbound.settle(branch.node, &branch.id, how).await
}
