//! The notifier's side of a REFER that a peer has sent. That peer is the *referrer*.

use std::time::{Duration, Instant};

/// A phone that sends BYE within this time after a failed transfer has not noticed the failure: it hangs up because its
/// REFER was accepted.
const UNNOTICED_FAILURE: Duration = Duration::from_secs(1);

/// Decides which NOTIFYs a peer receives about the call that it requested by REFER (RFC 3515), and when it is hung up.
///
/// Pass in each response status of that call's INVITE, and the peer's response to each NOTIFY. Before the first REFER, all
/// events are ignored. `P` is the peer's other party, a [`TransferredParty`](crate::TransferredParty).
pub struct Referral<P> {
    /// Boxed, because most peers never send a REFER.
    last: Option<Box<Subscription<P>>>,
}

/// The subscription that a REFER implies.
struct Subscription<P> {
    id: Option<u32>,
    notifies: bool,
    /// The last reported status; 0 before the first.
    reported: u16,
    /// The NOTIFY with the final status has no response yet.
    awaits_last: bool,
    /// The other party of the peer, and the time at which the target has failed.
    party: Option<(P, Instant)>,
    /// Whether another process has accepted the REFER.
    is_inherited: bool,
}

/// The state from which another process continues a [`Referral`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SavedReferral {
    /// See [`Referral::subscription_id`].
    pub id: Option<u32>,
    /// Whether the peer wants NOTIFYs.
    pub notifies: bool,
    /// The last status of the requested call.
    pub status: u16,
    /// The NOTIFY with the final status has no response yet.
    pub awaits_last: bool,
}

/// An action for the gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReferralStep {
    /// Send NOTIFY with this status. One that cannot be sent counts as unanswered.
    Notify {
        /// The response status of the requested call.
        status: u16,
        /// Whether this NOTIFY ends the subscription.
        is_last: bool,
    },
    /// Hang up the peer: the requested call was answered.
    Release,
}

impl<P> Default for Referral<P> {
    fn default() -> Self {
        Self { last: None }
    }
}

impl<P> Referral<P> {
    /// Begins the subscription of the REFER with this CSeq number. `notifies` is `false` if the REFER suppresses it
    /// (RFC 4488).
    pub fn accept(&mut self, sequence: Option<u32>, notifies: bool) {
        self.last = Some(Box::new(Subscription {
            id: sequence.filter(|_| self.last.is_some()),
            notifies,
            reported: 0,
            awaits_last: false,
            party: None,
            is_inherited: false,
        }));
    }

    /// `None` before the first REFER.
    #[must_use]
    pub fn save(&self) -> Option<SavedReferral> {
        self.last.as_ref().map(|last| SavedReferral {
            id: last.id,
            notifies: last.notifies,
            status: last.reported,
            awaits_last: last.awaits_last,
        })
    }

    /// The referral of another process. Take [`Self::unfinished_step`] once the peer has accepted this one.
    #[must_use]
    pub fn inherited(saved: SavedReferral) -> Self {
        let last = Subscription {
            id: saved.id,
            notifies: saved.notifies,
            reported: saved.status,
            awaits_last: saved.awaits_last,
            party: None,
            is_inherited: true,
        };
        Self {
            last: Some(Box::new(last)),
        }
    }

    /// Whether another process has accepted the last REFER.
    #[must_use]
    pub fn is_inherited(&self) -> bool {
        self.last.as_ref().is_some_and(|last| last.is_inherited)
    }

    /// The step after the outcome that a former process has not completed.
    #[must_use]
    pub fn unfinished_step(&self) -> Option<ReferralStep> {
        let last = self.last.as_ref()?;
        if !last.awaits_last {
            return last.release();
        }
        Some(ReferralStep::Notify {
            status: last.reported,
            is_last: true,
        })
    }

    /// Whether the requested call was answered, and so has taken the peer's place.
    #[must_use]
    pub fn has_succeeded(&self) -> bool {
        self.last.as_ref().and_then(|last| last.release()).is_some()
    }

    /// The `id` in the NOTIFYs. Absent for the first REFER of a dialog (RFC 3515 §2.4.6).
    #[must_use]
    pub fn subscription_id(&self) -> Option<u32> {
        self.last.as_ref()?.id
    }

    /// Whether a REFER has no outcome yet.
    #[must_use]
    pub fn is_pending(&self) -> bool {
        self.last.as_ref().is_some_and(|last| last.reported < 200)
    }

    /// Handles a response status of the requested call. Only a status above the last one is reported, and none after
    /// the final one.
    pub fn handle_status(&mut self, status: u16) -> Option<ReferralStep> {
        let last = self.last.as_mut()?;
        if last.reported >= 200 || status <= last.reported {
            return None;
        }
        last.reported = status;
        if !last.notifies {
            return last.release();
        }
        let is_last = status >= 200;
        last.awaits_last = is_last;
        Some(ReferralStep::Notify { status, is_last })
    }

    /// Handles the response status of a NOTIFY; `None` if no response came.
    pub fn handle_notify_response(&mut self, status: Option<u16>) -> Option<ReferralStep> {
        let last = self.last.as_mut()?;
        if matches!(status, Some(481 | 489)) {
            // The peer has ended the subscription.
            last.notifies = false;
        }
        let was_last = std::mem::take(&mut last.awaits_last);
        last.release().filter(|_| was_last)
    }

    /// Keeps the other party of a failed transfer, in case the peer's BYE is already on its way.
    pub fn keep_party(&mut self, party: Option<P>, now: Instant) {
        if let Some(last) = &mut self.last {
            last.party = party.map(|party| (party, now));
        }
    }

    /// The other party of a peer that hangs up just after its transfer has failed.
    pub fn take_stranded_party(&mut self, now: Instant) -> Option<P> {
        let (party, failed_at) = self.last.as_mut()?.party.take()?;
        (now < failed_at + UNNOTICED_FAILURE).then_some(party)
    }
}

impl<P> Subscription<P> {
    /// Only a peer whose target has answered is hung up.
    fn release(&self) -> Option<ReferralStep> {
        matches!(self.reported, 200..=299).then_some(ReferralStep::Release)
    }
}

#[cfg(test)]
mod tests;
