//! Keeps a process that may have been replaced from ending a call.
//!
//! A call whose peer has followed another node looks like one with any other fault: its audio stops, its room removes it, its
//! bot is out of reach. A BYE could end it at that node too, and its end would be reported twice.
//!
//! So while the call's ownership is uncertain, its end is held back. It is carried out once no other node can have the
//! call, or the peer shows by a request, a response or continued audio that it still talks to this process.

use std::time::{Duration, Instant};

use tandem_model::ReasonCode;

use crate::Ownership;

/// How long the peer's audio must go on after the decision to end its call. Packets that were on their way when the peer
/// moved, or waited in a socket during a pause, have been read by then, and the media leg has reported the silence.
const MEDIA_PROOF: Duration = Duration::from_secs(1);

/// Decides when this process may end one call, by the call's [`Ownership`] and by the signs of its peer.
#[derive(Default)]
pub struct EndGuard {
    media: PeerMedia,
    held: Option<HeldEnd>,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum PeerMedia {
    #[default]
    Never,
    Flowing,
    Stalled,
}

struct HeldEnd {
    reason: ReasonCode,
    since: Instant,
    asked_at: Instant,
    /// Only audio after this time counts. Audio that returns as a partition heals is faster than the news of a move.
    proof_from: Instant,
    /// Whether the peer has shown by SIP that it talks to this process.
    is_confirmed: bool,
}

impl EndGuard {
    /// Returns whether the end must wait. [`Self::may_end`] then tells for how long.
    pub fn hold(&mut self, reason: ReasonCode, ownership: Ownership, now: Instant) -> bool {
        if ownership == Ownership::Certain || ends_at_once(reason) {
            return false;
        }
        self.held = Some(HeldEnd {
            reason,
            since: now,
            asked_at: now,
            proof_from: now,
            is_confirmed: false,
        });
        true
    }

    /// How long an end has waited; `None` if none does.
    #[must_use]
    pub fn held_for(&self, now: Instant) -> Option<Duration> {
        Some(now.saturating_duration_since(self.held.as_ref()?.since))
    }

    /// Whether the end that waits may be carried out. Ask again at least every 500 ms.
    pub fn may_end(&mut self, ownership: Ownership, now: Instant) -> bool {
        let Some(held) = &mut self.held else {
            return false;
        };
        // After a pause, this may run before anything else has noticed it.
        let has_paused = now > std::mem::replace(&mut held.asked_at, now) + MEDIA_PROOF;
        match ownership {
            Ownership::Certain => true,
            Ownership::InDoubt if !has_paused => {
                if self.media != PeerMedia::Flowing {
                    held.proof_from = now;
                }
                held.is_confirmed || now >= held.proof_from + MEDIA_PROOF
            }
            // This process may have just woken up, and then all that it has seen of the peer is old.
            Ownership::InDoubt | Ownership::Asking | Ownership::Moved => {
                held.since = now;
                held.proof_from = now;
                held.is_confirmed = false;
                false
            }
        }
    }

    /// Whether an end that cannot wait may be carried out. In doubt, only the peer's audio shows that it is still here.
    #[must_use]
    pub fn may_end_at_once(&self, ownership: Ownership) -> bool {
        match ownership {
            Ownership::Certain => true,
            Ownership::InDoubt => self.has_media(),
            Ownership::Asking | Ownership::Moved => false,
        }
    }

    /// Removes the end that has waited.
    pub fn take(&mut self) -> Option<ReasonCode> {
        self.held.take().map(|held| held.reason)
    }

    /// Whether RTP of the peer arrives. If not, only an OPTIONS in the dialog can tell where the peer is.
    #[must_use]
    pub fn has_media(&self) -> bool {
        self.media == PeerMedia::Flowing
    }

    /// Notes that RTP of the peer has begun to arrive, or has stopped for half a second.
    pub fn handle_media(&mut self, is_flowing: bool) {
        self.media = if is_flowing {
            PeerMedia::Flowing
        } else {
            PeerMedia::Stalled
        };
    }

    /// Notes a request of the peer in the dialog. The peer sends those to the process that it has accepted last.
    pub fn handle_request(&mut self) {
        if let Some(held) = &mut self.held {
            held.is_confirmed = true;
        }
    }

    /// Takes the final response to an OPTIONS in the dialog. Returns whether the peer has followed another process.
    pub fn handle_probe(&mut self, status: u16, ownership: Ownership) -> bool {
        match status {
            // The peer has seen a higher CSeq number (RFC 3261 §12.2.2). If it had refused that re-INVITE, its audio would
            // still arrive.
            500 => self.media == PeerMedia::Stalled && ownership != Ownership::Certain,
            // A proxy has not reached the peer, or the call is over, and another process may have reported that.
            408 | 480 | 481 | 503 | 504 => false,
            _ => {
                self.handle_request();
                false
            }
        }
    }
}

/// The reasons that need not wait. Every other one does, so that a new reason is safe by default.
fn ends_at_once(reason: ReasonCode) -> bool {
    // The process is about to exit, and an operator has asked it to hang up.
    reason == ReasonCode::Draining
}

#[cfg(test)]
mod tests {
    use super::Ownership::{Asking, Certain, InDoubt};
    use super::*;

    fn holding(now: Instant) -> EndGuard {
        let mut guard = EndGuard::default();
        guard.handle_media(true);
        assert!(guard.hold(ReasonCode::Removed, InDoubt, now));
        guard
    }

    #[test]
    fn end_that_cannot_wait_spares_a_moved_call() {
        let mut guard = EndGuard::default();
        assert!(guard.may_end_at_once(Certain));
        assert!(!guard.may_end_at_once(InDoubt));

        guard.handle_media(true);
        assert!(guard.may_end_at_once(InDoubt));
        assert!(!guard.may_end_at_once(Asking));
        assert!(!guard.may_end_at_once(Ownership::Moved));
    }

    #[test]
    fn every_reason_but_one_waits_out_a_doubt() {
        let now = Instant::now();
        for &reason in ReasonCode::ALL {
            let is_held = EndGuard::default().hold(reason, InDoubt, now);
            assert_eq!(is_held, reason != ReasonCode::Draining, "{reason}");
            assert!(!EndGuard::default().hold(reason, Certain, now));
        }
    }

    #[test]
    fn only_later_audio_proves_ownership() {
        let now = Instant::now();
        let mut guard = holding(now);
        assert!(!guard.may_end(InDoubt, now));
        assert!(guard.may_end(InDoubt, now + MEDIA_PROOF));
        guard.handle_media(false);
        assert!(!guard.may_end(InDoubt, now + MEDIA_PROOF));
        assert!(guard.may_end(Certain, now));
    }

    #[test]
    fn audio_that_returns_must_last() {
        let now = Instant::now();
        let mut guard = holding(now);
        guard.handle_media(false);
        let healed_at = now + MEDIA_PROOF;
        assert!(!guard.may_end(InDoubt, healed_at));
        guard.handle_media(true);
        assert!(!guard.may_end(InDoubt, healed_at));
        assert!(guard.may_end(InDoubt, healed_at + MEDIA_PROOF));
    }

    #[test]
    fn signs_from_before_a_pause_prove_nothing() {
        for ownership in [Asking, InDoubt] {
            let now = Instant::now();
            let mut guard = holding(now);
            guard.handle_request();
            let awake = now + 10 * MEDIA_PROOF;
            assert!(!guard.may_end(ownership, awake));
            assert!(!guard.may_end(InDoubt, awake));
        }
    }

    #[test]
    fn responses_of_a_silent_peer() {
        let now = Instant::now();
        for (status, has_moved, may_end) in [
            (200, false, true),
            (405, false, true),
            (481, false, false),
            (408, false, false),
            (500, true, false),
        ] {
            let mut guard = holding(now);
            guard.handle_media(false);
            assert_eq!(guard.handle_probe(status, InDoubt), has_moved, "{status}");
            assert_eq!(guard.may_end(InDoubt, now), may_end, "{status}");
        }
    }

    #[test]
    fn peer_that_has_refused_a_standby_has_not_moved() {
        assert!(!holding(Instant::now()).handle_probe(500, InDoubt));
    }
}
