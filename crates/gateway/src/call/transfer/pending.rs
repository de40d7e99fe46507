//! A transfer that a peer has requested by REFER, until its target has answered or failed.
//!
//! Phones hang up as soon as their transfer is accepted. If the target then fails, the transferred party is alone. The phone
//! is called back in that case, and the party is hung up only if that fails too.

use std::time::Duration;

use tandem_coordination::outbound::{OutboundRequest, RingStep};
use tandem_model::{CallId, REFERRER_ATTRIBUTE, ReasonCode};
use tandem_sip_io::CommandSender;
use tandem_sip_proto::ReferRequest;

use super::refer_in;
use crate::call::CallContext;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::ringing::{self, bridge, emergency};
use crate::command::orders::RoomBridge;
use crate::command::{GatewayCommand, RingCommand};
use crate::slot::Slot;
use crate::toll;

/// How long a phone is called back.
const CALL_BACK_TIMEOUT: Duration = Duration::from_secs(30);

/// A transfer, with the calls that follow if its target fails. They are built at once, because the referrer may leave.
#[derive(Debug)]
pub struct PendingTransfer {
    referrer: Slot,
    referrer_id: CallId,
    /// The call to a target that rings in the phone's consultation, in case the phone cancels that before it is taken over.
    redial: Option<OutboundRequest>,
    /// `None` if the referrer is in no bridge, so that nobody ends with it.
    party: Option<TransferredParty>,
}

/// The other party of a referrer.
#[derive(Debug)]
pub(crate) struct TransferredParty {
    bridge: RoomBridge,
    /// `None` unless the referrer is the phone of an account.
    call_back: Option<OutboundRequest>,
}

/// The end of the call to a transfer's target, or its answer.
#[derive(Clone, Copy, Debug)]
pub struct TransferOutcome {
    /// The status for the referrer.
    pub(crate) status: u16,
    /// `None` after an answer.
    pub(crate) reason: Option<ReasonCode>,
}

impl PendingTransfer {
    /// Begins the transfer of a call to `target`, and marks that as its successor.
    pub(super) fn new(
        call: CallProfile<'_>,
        refer: &ReferRequest,
        target: &mut OutboundRequest,
        node: LocalNode<'_>,
    ) -> Box<Self> {
        let mut redial = ringing::transfer::redial(call, refer, node);
        let mut call_back = ringing::transfer::call_back(call, CALL_BACK_TIMEOUT, node);
        let room = target.participant.room.clone();
        for request in [target]
            .into_iter()
            .chain(&mut redial)
            .chain(&mut call_back)
        {
            request.limits.transfers = refer_in::transfers(call) + 1;
            if call.facts.bridge.is_some() {
                let attributes = &mut request.participant.attributes;
                attributes.insert(REFERRER_ATTRIBUTE.into(), call.id.as_str().into());
            }
        }
        let party = call.facts.bridge.clone().map(|id| TransferredParty {
            bridge: RoomBridge::new(room, id, call.id.clone()),
            call_back,
        });
        Box::new(Self {
            referrer: call.slot,
            referrer_id: call.id.clone(),
            redial,
            party,
        })
    }

    /// The call whose peer has sent the REFER. It may have ended.
    pub(crate) fn referrer(&self) -> Slot {
        self.referrer
    }

    /// Rings the target as a branch, which any gateway may place.
    pub(super) fn ring(self: Box<Self>, target: OutboundRequest, cx: &CallContext<'_>) {
        let is_emergency = target.is_emergency;
        if is_emergency {
            emergency::report_dialled(&self.referrer_id, cx.services);
        }
        if let Err(denied) = toll::check_destination(&cx.services.plane, &target) {
            return self.fail(toll::status_of(&denied), denied.reason, cx.command_sender);
        }
        let sender = cx.command_sender.clone();
        let ringer = cx.services.coordination.ringer();
        let handle = ringer.ring(vec![RingStep::All(vec![target])], move |result| {
            let Err(error) = result else {
                return self.post(200, None, &sender);
            };
            if is_emergency {
                emergency::report_failed(&self.referrer_id, error.reason());
            }
            self.fail(ringing::status_for_caller(&error), error.reason(), &sender);
        });
        handle.detach();
    }

    /// Reports that the target has not answered. The thread handles that as a command, because the referrer may be lent out.
    pub(crate) fn fail(
        self: Box<Self>,
        status: u16,
        reason: ReasonCode,
        sender: &CommandSender<GatewayCommand>,
    ) {
        self.post(status, Some(reason), sender);
    }

    fn post(
        self: Box<Self>,
        status: u16,
        reason: Option<ReasonCode>,
        sender: &CommandSender<GatewayCommand>,
    ) {
        RingCommand::Referred(self, TransferOutcome { status, reason }).post(sender);
    }

    /// Tells the referrer the outcome, or takes care of its other party if it has hung up.
    pub(crate) fn finish(mut self: Box<Self>, outcome: TransferOutcome, cx: &mut CallContext<'_>) {
        if let Some(target) = self.redial.take().filter(|_| outcome.status == 481) {
            tracing::debug!(call = %self.referrer_id, "a consultation has ended, and its target is dialled again");
            return self.ring(target, cx);
        }
        let mut party = self.party.filter(|_| outcome.reason.is_some());
        if let Some(party) = &mut party {
            party
                .call_back
                .take_if(|_| outcome.reason.is_some_and(ends_conversation));
        }
        let referrer = cx.calls.get(self.referrer);
        if referrer.is_some_and(|call| call.closing.is_none()) {
            cx.with_call(self.referrer, |referrer, cx| {
                referrer.referral.keep_party(party);
                referrer.notify_referrer(outcome.status, cx);
            });
        } else if let Some(party) = party {
            party.call_back(cx);
        }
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
        let ringer = cx.services.coordination.ringer();
        let handle = ringer.ring(vec![RingStep::All(vec![request])], move |result| {
            if result.is_err() {
                RingCommand::LeaveBridge(self.bridge).post(&sender);
            }
        });
        handle.detach();
    }
}

/// Whether a target has ended because its other party has, or because an application wants that.
fn ends_conversation(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::OtherPartyHangup | ReasonCode::Removed | ReasonCode::RoomDeleted
    )
}
