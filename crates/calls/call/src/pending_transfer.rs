//! A transfer that a peer has requested by REFER, until its target has answered or failed.
//!
//! Phones hang up as soon as their transfer is accepted. If the target then fails, the transferred party is alone. The phone
//! is called back in that case, and the party is hung up only if that fails too.
//!
//! The *referrer* is the call whose peer has sent the REFER. The *transferred party* is the call that shares a *bridge*
//! with it: the two are in one room, and would otherwise end together. In an attended transfer, the *consultation* is
//! the phone's own call to the target.

use tandem_model::ReasonCode;

/// The calls that follow if the target fails. They are built at once, because the referrer may leave. `B` names a bridge,
/// and `C` is the request for a call.
#[derive(PartialEq, Eq, Debug)]
pub struct PendingTransfer<B, C> {
    redial: Option<C>,
    party: Option<TransferredParty<B, C>>,
}

/// The other party of a referrer.
#[derive(PartialEq, Eq, Debug)]
pub struct TransferredParty<B, C> {
    /// The bridge in which the party waits.
    pub bridge: B,
    /// `None` unless the referrer is the phone of an account.
    pub call_back: Option<C>,
}

/// The action that follows the outcome of a target.
#[derive(PartialEq, Eq, Debug)]
pub enum PendingStep<B, C> {
    /// Place this call, and pass its outcome to this transfer.
    Redial(C, PendingTransfer<B, C>),
    /// Pass the party and then the status to the referrer's [`Referral`](crate::Referral).
    Notify(Option<TransferredParty<B, C>>),
    /// Place the party's call back. Hang the party up if there is none, or if it fails.
    CallBack(TransferredParty<B, C>),
}

impl<B, C> PendingTransfer<B, C> {
    /// `redial` calls a target that rings in the phone's consultation, in case the phone cancels that before it is taken
    /// over. `party` is `None` if the referrer is in no bridge, so that nobody ends with it.
    pub fn new(redial: Option<C>, party: Option<TransferredParty<B, C>>) -> Self {
        Self { redial, party }
    }

    /// Handles the final status of the target. `failure` is `None` after an answer, and `has_referrer` is `false` if the
    /// referrer has ended.
    pub fn handle_outcome(
        mut self,
        status: u16,
        failure: Option<ReasonCode>,
        has_referrer: bool,
    ) -> Option<PendingStep<B, C>> {
        // The INVITE with Replaces has not found the consultation.
        if let Some(target) = self.redial.take_if(|_| status == 481) {
            return Some(PendingStep::Redial(target, self));
        }
        let party = self.party.zip(failure).map(|(mut party, reason)| {
            party.call_back.take_if(|_| ends_conversation(reason));
            party
        });
        if has_referrer {
            return Some(PendingStep::Notify(party));
        }
        party.map(PendingStep::CallBack)
    }
}

/// Whether a target has ended because its other party has, or because an application wants that.
fn ends_conversation(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::OtherPartyHangup | ReasonCode::Removed | ReasonCode::RoomDeleted
    )
}

#[cfg(test)]
mod tests;
