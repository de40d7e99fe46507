//! The call events that the stream has, and their messages.

use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_calls::call_to_wire::call_to_wire;
use tandem_call_log::{CallEvent, CallRecord, MoveStep, TransferStep};
use tandem_model::{CallId, Timestamp};
use tandem_wire::admin as wire;

/// An event, with its call as it was then.
pub(super) struct Recorded {
    kind: &'static str,
    step: &'static str,
    time: Timestamp,
    call: RecordedCall,
}

enum RecordedCall {
    Whole(Box<CallRecord>),
    Erased(CallId),
}

impl Recorded {
    /// `None` for an event that the stream leaves out.
    pub(super) fn new(event: CallEvent, call: &CallRecord, time: Timestamp) -> Option<Self> {
        let (kind, step) = match event {
            CallEvent::Began => ("began", ""),
            CallEvent::Rings => ("ringing", ""),
            CallEvent::Answered => ("answered", ""),
            CallEvent::Changed => ("changed", ""),
            CallEvent::Hold if call.hold.is_some() => ("held", ""),
            CallEvent::Hold => ("unheld", ""),
            CallEvent::Beep => ("beep", ""),
            CallEvent::AnsweredBy => ("answered_by", ""),
            CallEvent::AgentSilent => ("agent_silent", ""),
            CallEvent::Emergency => ("emergency", ""),
            CallEvent::Transfer(step) => ("transfer", transfer_step(step)),
            CallEvent::Move(step) => ("move", move_step(step)),
            CallEvent::HandedOver => ("handed_over", ""),
            CallEvent::Resumed => ("resumed", ""),
            CallEvent::Ended => ("ended", ""),
            // DTMF digits may be the number of a credit card, which the grant to list calls does not cover.
            CallEvent::Dtmf(_) => return None,
        };
        Some(Self {
            kind,
            step,
            time,
            call: RecordedCall::Whole(Box::new(call.clone())),
        })
    }

    /// `None` after an erasure.
    pub(super) fn call(&self) -> Option<&CallRecord> {
        match &self.call {
            RecordedCall::Whole(call) => Some(call),
            RecordedCall::Erased(_) => None,
        }
    }

    /// The same event with nothing of its call but the id.
    pub(super) fn erased(&self, id: CallId) -> Self {
        Self {
            call: RecordedCall::Erased(id),
            ..*self
        }
    }

    pub(super) fn to_wire(&self, node_id: u64) -> wire::CallEvent {
        let call = match &self.call {
            RecordedCall::Whole(call) => call_to_wire(call),
            RecordedCall::Erased(id) => wire::Call {
                call_id: id.to_string(),
                ..Default::default()
            },
        };
        wire::CallEvent {
            kind: self.kind.to_owned(),
            step: self.step.to_owned(),
            event_time: Some(timestamp(self.time)),
            call: Some(wire::Call { node_id, ..call }),
        }
    }
}

fn transfer_step(step: TransferStep) -> &'static str {
    match step {
        TransferStep::Initiated => "initiated",
        TransferStep::Accepted => "accepted",
        TransferStep::Trying => "trying",
        TransferStep::Ringing => "ringing",
        TransferStep::Completed => "completed",
        TransferStep::Failed => "failed",
    }
}

fn move_step(step: MoveStep) -> &'static str {
    match step {
        MoveStep::Initiated => "initiated",
        MoveStep::Completed => "completed",
        MoveStep::Failed => "failed",
    }
}
