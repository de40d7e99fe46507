//! Builds and places the calls of a [`PendingTransfer`], which decides what follows the outcome of a transfer target.

use std::collections::HashMap;
use std::time::Duration;

use tandem_call::{PendingStep, PendingTransfer, TransferredParty};
use tandem_model::{CallId, RoomName, attribute};
use tandem_outbound::OutboundRequest;
use tandem_outbound::toll::status_of;
use tandem_sip_proto::ReferRequest;

use crate::call::CallContext;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::ringing::{self, bridge, emergency};
use crate::command::orders::RoomBridge;
use crate::command::{ReferOutcome, Referrer};
use crate::slot::Slot;
use crate::toll;

/// How long a phone is called back.
const CALL_BACK_TIMEOUT: Duration = Duration::from_secs(30);

/// The transfers of one SIP thread. Each has a call to its target, so the limits on calls bound them.
#[derive(Default)]
pub(crate) struct PendingTransfers {
    /// By the slot of the referrer, which may have ended. A later REFER takes the place of an earlier one, because only one
    /// of them may decide on the transferred party.
    latest: HashMap<Slot, Pending>,
    /// The sequence number of the last REFER.
    sequence: u64,
}

struct Pending {
    sequence: u64,
    /// The id of the referrer.
    id: CallId,
    transfer: PendingTransfer<RoomBridge, OutboundRequest>,
}

impl PendingTransfers {
    /// Begins the transfer of a call to `target`, and marks that as its successor. [`finish`] must follow.
    pub(super) fn begin(
        &mut self,
        call: CallProfile<'_>,
        refer: &ReferRequest,
        target: &mut OutboundRequest,
        node: LocalNode<'_>,
    ) -> Referrer {
        mark_successor(target, call);
        let redial = ringing::transfer::redial(call, refer, node);
        self.add(call, target.participant.room.clone(), redial, node)
    }

    /// Begins a transfer whose target is called into `room`. [`finish`] must follow.
    pub(super) fn add(
        &mut self,
        call: CallProfile<'_>,
        room: RoomName,
        mut redial: Option<OutboundRequest>,
        node: LocalNode<'_>,
    ) -> Referrer {
        let mut call_back = ringing::transfer::call_back(call, CALL_BACK_TIMEOUT, node);
        for request in redial.iter_mut().chain(&mut call_back) {
            mark_successor(request, call);
        }
        let party = call.info.bridge.clone().map(|id| TransferredParty {
            bridge: RoomBridge::new(room, id, call.id.clone()),
            call_back,
        });
        self.sequence += 1;
        let pending = Pending {
            sequence: self.sequence,
            id: call.id.clone(),
            transfer: PendingTransfer::new(redial, party),
        };
        self.latest.insert(call.slot, pending);
        Referrer {
            slot: call.slot,
            sequence: self.sequence,
        }
    }

    /// Whether this REFER has no outcome yet, and is the latest of its call.
    pub(crate) fn is_pending(&self, referrer: Referrer) -> bool {
        self.latest
            .get(&referrer.slot)
            .is_some_and(|pending| pending.sequence == referrer.sequence)
    }

    /// Leaves the transfer of a call to the gateway that has taken the call over.
    pub(super) fn forget(&mut self, referrer: Slot) {
        self.latest.remove(&referrer);
    }

    fn take(&mut self, referrer: Referrer) -> Option<Pending> {
        if !self.is_pending(referrer) {
            return None;
        }
        self.latest.remove(&referrer.slot)
    }
}

/// Makes a call the successor of its referrer. A gateway that takes the referrer over finds it by the attribute.
fn mark_successor(request: &mut OutboundRequest, referrer: CallProfile<'_>) {
    request.limits.transfers = transfers(referrer) + 1;
    request.participant.attributes.insert(
        attribute::REFERRER_CALL_ID.into(),
        referrer.id.as_str().into(),
    );
}

/// The transfers that have led to a call.
pub(super) fn transfers(call: CallProfile<'_>) -> u8 {
    call.side
        .request()
        .map_or(0, |request| request.limits.transfers)
}

/// Rings the target of a REFER as a branch, which any gateway may place.
pub(super) fn ring(referrer: Referrer, id: &CallId, target: OutboundRequest, cx: &CallContext<'_>) {
    let emergency_call = target.is_emergency.then(|| id.clone());
    if target.is_emergency {
        emergency::report_dialled(id, cx.services);
    }
    if let Err(denied) = toll::check_destination(&cx.services.plane, &target) {
        let outcome = ReferOutcome::failed(status_of(&denied), denied.reason);
        return outcome.post(referrer, cx.command_sender);
    }
    let sender = cx.command_sender.clone();
    let ringer = &cx.services.ringer;
    cx.ringing.ring_detached(target, ringer, move |result| {
        let Err(error) = result else {
            return ReferOutcome::ANSWERED.post(referrer, &sender);
        };
        if let Some(call) = &emergency_call {
            emergency::report_failed(call, error.reason());
        }
        let status = error.failure().status_for_caller();
        ReferOutcome::failed(status, error.reason()).post(referrer, &sender);
    });
}

/// Tells the referrer the final status of its target, or takes care of its other party if it has hung up.
pub(crate) fn finish(referrer: Referrer, outcome: ReferOutcome, cx: &mut CallContext<'_>) {
    let ReferOutcome { status, failure } = outcome;
    let Some(mut pending) = cx.transfers.take(referrer) else {
        return;
    };
    let has_referrer = cx
        .calls
        .get(referrer.slot)
        .is_some_and(|call| call.closing.is_none());
    match pending
        .transfer
        .handle_outcome(status, failure, has_referrer)
    {
        None => {}
        Some(PendingStep::Redial(target, transfer)) => {
            tracing::debug!(call = %pending.id, "a consultation has ended, and its target is dialled again");
            ring(referrer, &pending.id, target, cx);
            pending.transfer = transfer;
            cx.transfers.latest.insert(referrer.slot, pending);
        }
        Some(PendingStep::Notify(party)) => cx.with_call(referrer.slot, |referrer, cx| {
            referrer.referral.keep_party(party, cx.now);
            referrer.notify_referrer(status, cx);
        }),
        Some(PendingStep::CallBack(party)) => bridge::call_back(party, cx),
    }
}
