//! Builds and places the calls of a [`PendingTransfer`], which decides what follows the outcome of a transfer target.

use std::collections::HashMap;
use std::time::Duration;

use tandem_call::{PendingStep, PendingTransfer, TransferredParty};
use tandem_model::{CallId, attribute};
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::ReferRequest;

use crate::call::CallContext;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::ringing::{self, bridge, emergency};
use crate::command::ReferOutcome;
use crate::command::orders::RoomBridge;
use crate::slot::Slot;
use crate::toll;

/// How long a phone is called back.
const CALL_BACK_TIMEOUT: Duration = Duration::from_secs(30);

/// The transfers of one SIP thread, with the slot and the id of their referrer, which may have ended. Each has a call to its
/// target, so the limits on calls bound them.
#[derive(Default)]
pub(crate) struct PendingTransfers(
    HashMap<Slot, (CallId, PendingTransfer<RoomBridge, OutboundRequest>)>,
);

impl PendingTransfers {
    /// Begins the transfer of a call to `target`, and marks that as its successor. [`finish`] must follow.
    pub(super) fn begin(
        &mut self,
        call: CallProfile<'_>,
        refer: &ReferRequest,
        target: &mut OutboundRequest,
        node: LocalNode<'_>,
    ) {
        let mut redial = ringing::transfer::redial(call, refer, node);
        let mut call_back = ringing::transfer::call_back(call, CALL_BACK_TIMEOUT, node);
        let room = target.participant.room.clone();
        for request in [target]
            .into_iter()
            .chain(&mut redial)
            .chain(&mut call_back)
        {
            request.limits.transfers = transfers(call) + 1;
            if call.info.bridge.is_some() {
                let attributes = &mut request.participant.attributes;
                attributes.insert(attribute::REFERRER_CALL_ID.into(), call.id.as_str().into());
            }
        }
        let party = call.info.bridge.clone().map(|id| TransferredParty {
            bridge: RoomBridge::new(room, id, call.id.clone()),
            call_back,
        });
        let transfer = PendingTransfer::new(redial, party);
        self.0.insert(call.slot, (call.id.clone(), transfer));
    }
}

/// The transfers that have led to a call.
pub(super) fn transfers(call: CallProfile<'_>) -> u8 {
    call.side
        .request()
        .map_or(0, |request| request.limits.transfers)
}

/// Rings the target of the call in the slot `referrer` as a branch, which any gateway may place.
pub(super) fn ring(referrer: Slot, id: &CallId, target: OutboundRequest, cx: &CallContext<'_>) {
    let emergency_call = target.is_emergency.then(|| id.clone());
    if target.is_emergency {
        emergency::report_dialled(id, cx.services);
    }
    if let Err(denied) = toll::check_destination(&cx.services.plane, &target) {
        let outcome = ReferOutcome::failed(toll::status_of(&denied), denied.reason);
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
pub(crate) fn finish(referrer: Slot, outcome: ReferOutcome, cx: &mut CallContext<'_>) {
    let ReferOutcome { status, failure } = outcome;
    let Some((id, transfer)) = cx.transfers.0.remove(&referrer) else {
        return;
    };
    let has_referrer = cx
        .calls
        .get(referrer)
        .is_some_and(|call| call.closing.is_none());
    match transfer.handle_outcome(status, failure, has_referrer) {
        None => {}
        Some(PendingStep::Redial(target, transfer)) => {
            tracing::debug!(call = %id, "a consultation has ended, and its target is dialled again");
            ring(referrer, &id, target, cx);
            cx.transfers.0.insert(referrer, (id, transfer));
        }
        Some(PendingStep::Notify(party)) => cx.with_call(referrer, |referrer, cx| {
            referrer.referral.keep_party(party, cx.now);
            referrer.notify_referrer(status, cx);
        }),
        Some(PendingStep::CallBack(party)) => bridge::call_back(party, cx),
    }
}
