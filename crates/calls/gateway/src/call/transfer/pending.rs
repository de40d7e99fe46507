//! A transfer that a peer has requested by REFER, until its target has answered or failed.
//!
//! Phones hang up as soon as their transfer is accepted. If the target then fails, the transferred party is alone. The phone
//! is called back in that case, and the party is hung up only if that fails too.
//!
//! The *referrer* is the call whose peer has sent the REFER. The *transferred party* is the call that shares a *bridge*
//! with it: the two are in one room, and would otherwise end together. In an attended transfer, the *consultation* is
//! the phone's own call to the target.

use std::collections::HashMap;
use std::time::Duration;

use tandem_model::{CallId, ReasonCode, attribute};
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::ReferRequest;

use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::ringing::{self, bridge, emergency};
use crate::call::{CallContext, Side};
use crate::command::orders::RoomBridge;
use crate::command::{ReferOutcome, RingCommand};
use crate::slot::Slot;
use crate::toll;

/// How long a phone is called back.
const CALL_BACK_TIMEOUT: Duration = Duration::from_secs(30);

/// The transfers of one SIP thread, by the slot of their referrer, which may have ended. Each has a call to its target, so the
/// limits on calls bound them.
#[derive(Default)]
pub(crate) struct PendingTransfers(HashMap<Slot, PendingTransfer>);

/// The calls that follow if the target fails. They are built at once, because the referrer may leave.
struct PendingTransfer {
    referrer: CallId,
    /// The call to a target that rings in the phone's consultation, in case the phone cancels that before it is taken over.
    redial: Option<OutboundRequest>,
    /// `None` if the referrer is in no bridge, so that nobody ends with it.
    party: Option<TransferredParty>,
}

/// The other party of a referrer.
pub(crate) struct TransferredParty {
    bridge: RoomBridge,
    /// `None` unless the referrer is the phone of an account.
    call_back: Option<OutboundRequest>,
}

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
        let transfer = PendingTransfer {
            referrer: call.id.clone(),
            redial,
            party,
        };
        self.0.insert(call.slot, transfer);
    }
}

/// The transfers that have led to a call.
pub(super) fn transfers(call: CallProfile<'_>) -> u8 {
    match call.side {
        Side::Inbound(_) => 0,
        Side::Outbound(outbound) => outbound.request().limits.transfers,
    }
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
        let status = ringing::status_for_caller(&error);
        ReferOutcome::failed(status, error.reason()).post(referrer, &sender);
    });
}

/// Tells the referrer the final status of its target, or takes care of its other party if it has hung up.
pub(crate) fn finish(referrer: Slot, outcome: ReferOutcome, cx: &mut CallContext<'_>) {
    let ReferOutcome { status, failure } = outcome;
    let Some(mut transfer) = cx.transfers.0.remove(&referrer) else {
        return;
    };
    if let Some(target) = transfer.redial.take().filter(|_| status == 481) {
        tracing::debug!(call = %transfer.referrer, "a consultation has ended, and its target is dialled again");
        ring(referrer, &transfer.referrer, target, cx);
        cx.transfers.0.insert(referrer, transfer);
        return;
    }
    let mut party = transfer.party.filter(|_| failure.is_some());
    if let Some(party) = &mut party {
        party
            .call_back
            .take_if(|_| failure.is_some_and(ends_conversation));
    }
    if cx
        .calls
        .get(referrer)
        .is_some_and(|call| call.closing.is_none())
    {
        cx.with_call(referrer, |referrer, cx| {
            referrer.referral.keep_party(party, cx.now);
            referrer.notify_referrer(status, cx);
        });
    } else if let Some(party) = party {
        party.call_back(cx);
    }
}

impl TransferredParty {
    /// Calls the referrer's phone, and hangs this party up if that fails.
    pub(crate) fn call_back(self, cx: &CallContext<'_>) {
        let Some(request) = self.call_back else {
            return bridge::leave_from_outside(self.bridge, cx);
        };
        tracing::debug!(call = %request.call, "a phone is called back after its transfer has failed");
        let sender = cx.command_sender.clone();
        let ringer = &cx.services.ringer;
        cx.ringing.ring_detached(request, ringer, move |result| {
            if result.is_err() {
                RingCommand::LeaveBridge(self.bridge).post(&sender);
            }
        });
    }
}

/// Whether a target has ended because its other party has, or because an application wants that.
fn ends_conversation(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::OtherPartyHangup | ReasonCode::Removed | ReasonCode::RoomDeleted
    )
}
