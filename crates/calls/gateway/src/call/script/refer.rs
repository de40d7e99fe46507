//! The transfer of a `<Refer>`, as a script sees it. It is the same transfer that an API client can request.

use std::time::{Duration, Instant};

use tandem_call::TransferStatuses;
use tandem_model::{ApplicationStep, CallId, ReasonCode, StepError, StepKind};
use tandem_outbound::{TransferError, TransferRequest, Transferred};
use tandem_twiml::{Refer, ReferOutcome, ReferStatuses};
use tandem_usage::CallOwner;
use tokio::sync::oneshot::{self, error::TryRecvError};

use super::{CallScript, ScriptRunner};
use crate::command::orders::TransferOrder;

/// How long the target may take to answer. Twilio's verb has no attribute for it. The caller of a peer that reports nothing
/// hears silence for this long.
pub(in crate::call) const TIMEOUT: Duration = Duration::from_secs(60);

/// The script as the requester of a transfer.
pub(super) struct PendingRefer {
    /// The value of `Refer-To`.
    to: Box<str>,
    result: oneshot::Receiver<Result<Transferred, TransferError>>,
}

/// The request for the transfer of a `<Refer>`.
pub(in crate::call) fn request(call: &CallId, refer: &Refer, owner: CallOwner) -> TransferRequest {
    TransferRequest {
        call: call.clone(),
        to: refer.refer_to().into(),
        headers: Vec::new(),
        timeout: TIMEOUT,
        dialtone: None,
        owner,
    }
}

impl CallScript {
    /// The value of `Refer-To` whose outcome the script waits for.
    pub(in crate::call) fn awaited_transfer(&self) -> Option<&str> {
        Some(&self.running.as_ref()?.refer.as_ref()?.to)
    }

    /// Makes the script the requester of a transfer. [`ScriptRunner::follow_transfer`] must follow each of its events.
    pub(in crate::call) fn order_transfer(&mut self, request: TransferRequest) -> TransferOrder {
        let (requester, result) = oneshot::channel();
        self.await_transfer(request.to.clone(), result);
        TransferOrder { request, requester }
    }

    /// Like [`Self::order_transfer`], for a transfer that has begun already.
    pub(in crate::call) fn await_transfer(
        &mut self,
        to: Box<str>,
        result: oneshot::Receiver<Result<Transferred, TransferError>>,
    ) {
        self.running().refer = Some(PendingRefer { to, result });
    }

    fn handle_transfer(
        &mut self,
        statuses: ReferStatuses,
        outcome: Option<ReferOutcome>,
        now: Instant,
    ) {
        let running = self.running();
        running.refer.take_if(|_| outcome.is_some());
        running.script.handle_refer(statuses, outcome, now);
    }
}

impl ScriptRunner<'_> {
    /// Tells the script how far its transfer has got. `sent` has the statuses of the last REFER to that target.
    pub(in crate::call) fn follow_transfer(&mut self, sent: TransferStatuses) {
        let Some(pending) = &mut self.script.running().refer else {
            return;
        };
        let mut statuses = ReferStatuses {
            refer: sent.refer,
            notify: sent.notify,
        };
        let outcome = match pending.result.try_recv() {
            Err(TryRecvError::Empty) => None,
            Err(TryRecvError::Closed) => Some(ReferOutcome::Failed),
            Ok(result) => {
                if let Err(TransferError::Denied(denied)) = &result {
                    self.note_mistake(denied.reason, &denied.text);
                }
                Some(outcome_of(&result, &mut statuses))
            }
        };
        if let Some(outcome) = outcome {
            tracing::debug!(call = %self.call.id, ?outcome, "a Refer is over");
        }
        self.script.handle_transfer(statuses, outcome, self.now);
    }

    fn note_mistake(&self, reason: ReasonCode, detail: &str) {
        let mut step = ApplicationStep {
            element: "<Refer>".into(),
            reason: Some(reason),
            ..ApplicationStep::new(StepKind::Verb)
        };
        step.fail(StepError::Invalid, detail);
        self.script.timeline(self.call, self.services).add(step);
    }
}

/// Also corrects `statuses`. The phones of an account ring without a REFER, and their status counts as that of a NOTIFY.
fn outcome_of(
    result: &Result<Transferred, TransferError>,
    statuses: &mut ReferStatuses,
) -> ReferOutcome {
    match result {
        Ok(Transferred::Completed) => {
            statuses.notify.get_or_insert(200);
            ReferOutcome::Answered
        }
        Err(TransferError::Status {
            status,
            was_accepted,
            ..
        }) => {
            if *was_accepted {
                statuses.notify.get_or_insert(*status);
            }
            statuses.failure()
        }
        Err(TransferError::TimedOut) => ReferOutcome::NoAnswer,
        Err(TransferError::Unsubscribed) => ReferOutcome::Failed,
        // The script of an ended call has stopped by now, so another peer has replaced the one that got the REFER.
        Ok(Transferred::CallEnded) | Err(TransferError::Abandoned | TransferError::CallGone) => {
            ReferOutcome::Canceled
        }
        // No REFER was sent, so any statuses are those of an earlier one.
        Err(
            TransferError::Denied(_)
            | TransferError::Elsewhere
            | TransferError::NotEstablished
            | TransferError::UnknownCall,
        ) => {
            *statuses = ReferStatuses::default();
            ReferOutcome::Failed
        }
    }
}
