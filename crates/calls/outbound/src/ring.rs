//! Rings several callees for one answer, at any gateways.
//!
//! Each *branch* is an outbound call. Only this module connects a branch to the room, so two phones that answer at the
//! same moment cannot both win.
//!
//! The callees ring in *steps*, one after the other. To *settle* a branch is to connect or end it. The *lead*, if there
//! is one, is the branch that is in the room while it rings, and represents all branches there.

use futures::future::{BoxFuture, join_all};
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use tandem_consensus::NodeId;
use tandem_model::{BranchRole, CallId, ReasonCode};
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
    unsettled: Vec<Branch>,
    forwardings: Forwardings,
    /// Resolves with the reason if the ringing must stop.
    stop: BoxFuture<'static, ReasonCode>,
    is_stopped: bool,
    /// Changes when a step is over. Its branches that still wait in the queue of their trunk are then not placed.
    step_over: watch::Sender<()>,
    /// Receives the lead once it is in the room.
    lead: Option<oneshot::Sender<Branch>>,
}

impl<'a> Ring<'a> {
    pub(crate) fn new(
        outbound: &'a Outbound,
        phones: &'a PhoneRegistry,
        stop: BoxFuture<'static, ReasonCode>,
        lead: Option<oneshot::Sender<Branch>>,
    ) -> Self {
        Self {
            outbound,
            phones,
            events: FuturesUnordered::new(),
            unsettled: Vec::new(),
            forwardings: Forwardings::default(),
            stop,
            is_stopped: false,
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
        let mut failure = CallFailed::unavailable(ReasonCode::NotRegistered).into();
        for step in steps {
            let mut calls = step.calls(self.phones).await;
            calls.retain(|call| !self.forwardings.has_reached(call));
            self.place(calls);
            if let Some(winner) = self.first_answer(&mut failure).await {
                tracing::debug!(call = %winner.id, node = winner.node, "branch answered first");
                // Reported first, so that the caller does not wait until the other branches have ended.
                report(Ok(winner));
                return self.end_branches(ReasonCode::AnsweredElsewhere).await;
            }
            self.end_branches(failure.reason()).await;
            if self.is_stopped {
                break;
            }
        }
        report(Err(failure));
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
                let result = outbound.begin_call(&request, holder, cancelled).await;
                let is_lead = request.role == Some(BranchRole::Lead);
                Event::Placed {
                    id: request.call,
                    is_lead,
                    result,
                }
            }));
        }
    }

    /// Connects the first branch that is answered. `failure` keeps the most informative failure.
    async fn first_answer(&mut self, failure: &mut PlaceError) -> Option<Branch> {
        while !self.is_stopped {
            let event = tokio::select! {
                // A caller that has hung up must not be connected, even if an answer is waiting.
                biased;
                reason = &mut self.stop => {
                    self.is_stopped = true;
                    *failure = CallFailed::unavailable(reason).into();
                    break;
                }
                event = self.events.next() => event?,
            };
            if let Some(request) = self.forwarded(&event) {
                let calls = RingStep::All(vec![request]).calls(self.phones).await;
                self.place(calls);
                continue;
            }
            match event {
                Event::Placed {
                    id,
                    is_lead,
                    result: Ok(ringing),
                } => self.await_outcome(id, is_lead, ringing),
                // If this branch cannot be connected, it stays unsettled and the others ring on.
                Event::Outcome(branch, Ok(())) => {
                    if let Some(call) = self
                        .outbound
                        .settle(branch.node, &branch.id, Settlement::Connect)
                        .await
                    {
                        self.unsettled.retain(|other| other.id != branch.id);
                        return Some(Branch { call, ..branch });
                    }
                }
                Event::Placed {
                    result: Err(error), ..
                }
                | Event::Outcome(_, Err(error)) => {
                    self.is_stopped = stops_all(error.reason());
                    if self.is_stopped || rank(&error) >= rank(failure) {
                        *failure = error;
                    }
                }
            }
        }
        None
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

    fn await_outcome(&mut self, id: CallId, is_lead: bool, ringing: RingingCall) {
        let branch = Branch {
            node: ringing.node,
            id,
            call: ringing.call,
        };
        if let Some(requester) = self.lead.take_if(|_| is_lead) {
            // The requester may have disconnected.
            let _ = requester.send(branch.clone());
        }
        self.unsettled.push(branch.clone());
        self.events.push(
            ringing
                .answer
                .map(|outcome| Event::Outcome(branch, outcome))
                .boxed(),
        );
    }

    /// Ends all branches, also those that are still being placed.
    async fn end_branches(&mut self, reason: ReasonCode) {
        let outbound = self.outbound;
        self.step_over.send_replace(());
        loop {
            let branches = std::mem::take(&mut self.unsettled).into_iter();
            join_all(branches.map(|branch| async move {
                outbound
                    .settle(branch.node, &branch.id, Settlement::End(reason))
                    .await
            }))
            .await;
            // A branch that is placed only now would ring on, so it is ended in the next round.
            match self.events.next().await {
                Some(Event::Placed {
                    id,
                    result: Ok(ringing),
                    ..
                }) => self.await_outcome(id, false, ringing),
                Some(Event::Placed { .. } | Event::Outcome(..)) => {}
                None => return,
            }
        }
    }
}

/// Whether the lead was removed from the room, where it stands for all branches.
fn stops_all(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::Removed | ReasonCode::RoomDeleted | ReasonCode::OtherPartyHangup
    )
}

/// A phone that rang tells the caller more than one that refused, and a refusal tells more than a phone that was not
/// reached.
fn rank(error: &PlaceError) -> (bool, bool, bool) {
    let reason = error.reason();
    (
        reason == ReasonCode::NoAnswer,
        matches!(reason, ReasonCode::Busy | ReasonCode::Declined),
        reason != ReasonCode::NotRegistered,
    )
}
