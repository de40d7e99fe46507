//! The retries and timeouts of the re-INVITE after a take-over.
//!
//! In a *take-over*, this process continues the call of a failed one, its *former primary*, and moves the peer here by a
//! re-INVITE. The call is *contested* if the former primary is only silent, and so may still carry it. A contested
//! re-INVITE that gets no response is *recalled*: its retransmissions stop. A *probe* is an OPTIONS in the dialog,
//! which shows whether the peer can be reached without moving it.

use std::time::{Duration, Instant};

/// How long the peer may take to accept the re-INVITE: five transmissions over UDP.
const TIMEOUT: Duration = Duration::from_secs(8);
/// How long a re-INVITE without any response is repeated while the former primary may still carry the call: four
/// transmissions over UDP. A later one could take the call from a region that was only cut off for a while.
const CONTESTED_RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the final response to a contested re-INVITE may take after a provisional one. Longer than timer B of a
/// proxy (RFC 3261 §17.1.1.2), because the peer must not move after this process has given the call back.
const CONTESTED_TIMEOUT: Duration = Duration::from_secs(33);
/// How long a phone may take to connect again. Browsers and softphones try within seconds, and a person whose call is
/// silent for longer has hung up.
const RECONNECTION_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the former primary gets to show itself after its peer has answered a probe: the time for a lost SYN, a TLS
/// handshake with another continent, and a question.
const RETURN_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause before a failed re-INVITE is repeated.
const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// The attempts of the re-INVITE that moves the call of a failed process to this one.
pub struct Resumption {
    /// `None` unless another re-INVITE is planned.
    invites_at: Option<Instant>,
    /// `None` unless a probe is planned.
    probes_at: Option<Instant>,
    /// When the pending re-INVITE of a contested call is recalled.
    recalls_at: Option<Instant>,
    /// Whether a re-INVITE waits for its final response.
    is_pending: bool,
    /// No re-INVITE begins later.
    last_attempt_at: Instant,
    gives_up_at: Instant,
    is_contested: bool,
    has_dialog: bool,
}

/// The next action for a [`Resumption`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResumptionStep {
    /// Send an OPTIONS in the dialog, and pass its response to [`Resumption::probed`].
    Probe,
    /// Send the re-INVITE. If it succeeds, drop the resumption.
    Invite,
    /// Stop repeating the re-INVITE if it has had no response at all, and then call [`Resumption::recalled`].
    Recall,
    /// The call cannot be continued.
    GiveUp {
        /// Whether the peer may still have the dialog, and needs a BYE.
        has_dialog: bool,
    },
}

impl Resumption {
    /// `is_contested` if the call's former node is only silent, and so may still carry the call.
    #[must_use]
    pub fn new(is_contested: bool, now: Instant) -> Self {
        Self {
            invites_at: Some(now),
            probes_at: None,
            recalls_at: None,
            is_pending: false,
            last_attempt_at: now + TIMEOUT,
            gives_up_at: now + TIMEOUT,
            is_contested,
            has_dialog: true,
        }
    }

    /// Waits longer, for a peer that may only be reached over a connection that it opens itself. Call it before the first
    /// step.
    pub fn await_reconnection(&mut self) {
        self.last_attempt_at += RECONNECTION_TIMEOUT.saturating_sub(TIMEOUT);
        self.gives_up_at = self.last_attempt_at;
    }

    /// Sends the re-INVITE only a while after the peer has answered a probe. If a partition has healed, the former primary is
    /// back by then, and keeps the call. Call it before the first step.
    pub fn probe_first(&mut self) {
        self.probes_at = self.invites_at.take();
    }

    /// The peer has answered the probe.
    pub fn probed(&mut self, now: Instant) {
        if now < self.last_attempt_at && !self.is_pending {
            self.last_attempt_at = self.last_attempt_at.max(now + RETURN_TIMEOUT + TIMEOUT);
            self.retry_at(now + RETURN_TIMEOUT);
        }
    }

    /// The peer has registered over a new flow, and no re-INVITE is pending any more.
    pub fn found_flow(&mut self, now: Instant) {
        self.retry_at(now);
    }

    /// Handles a final response without a usable answer. `glare_wait` applies after 491 (RFC 3261 §14.1).
    pub fn refused(&mut self, status: u16, glare_wait: Duration, now: Instant) {
        // After 481 the peer has no dialog that a BYE could end (RFC 3261 §12.2.1.2).
        self.has_dialog = status != 481;
        match status {
            491 => self.retry_at(now + glare_wait),
            // 500: an INVITE of the former primary is still pending at the peer (RFC 3261 §14.2).
            500 | 503 => self.failed(now),
            _ => self.gives_up_at = now,
        }
    }

    /// The re-INVITE got no response. The peer may still connect again, and send its own.
    pub fn failed(&mut self, now: Instant) {
        self.retry_at(now + RETRY_PAUSE);
    }

    /// The re-INVITE is no longer repeated. The peer may still send its own.
    pub fn recalled(&mut self) {
        self.is_pending = false;
        self.gives_up_at = self.last_attempt_at;
    }

    /// The former primary has ended, so a failure no longer leaves the call to it.
    pub fn end_contest(&mut self) {
        self.is_contested = false;
        self.gives_up_at = self.gives_up_at.min(self.last_attempt_at);
    }

    /// The former primary is back. No further re-INVITE begins, but the peer may still accept a pending one.
    pub fn withdraw(&mut self, now: Instant) {
        self.last_attempt_at = now;
        if !self.is_pending {
            self.gives_up_at = now;
        }
    }

    /// Gives up at once, even if a re-INVITE is pending.
    pub fn abandon(&mut self, now: Instant) {
        self.last_attempt_at = now;
        self.gives_up_at = now;
    }

    /// The action that is due.
    pub fn poll_step(&mut self, now: Instant) -> Option<ResumptionStep> {
        if now >= self.gives_up_at {
            return Some(ResumptionStep::GiveUp {
                has_dialog: self.has_dialog,
            });
        }
        if self.probes_at.take_if(|at| now >= *at).is_some() {
            return Some(ResumptionStep::Probe);
        }
        if self.recalls_at.take_if(|at| now >= *at).is_some() {
            return Some(ResumptionStep::Recall);
        }
        self.invites_at.take_if(|at| now >= *at)?;
        self.is_pending = true;
        if self.is_contested {
            self.recalls_at = Some(now + CONTESTED_RESPONSE_TIMEOUT);
            self.gives_up_at = now + CONTESTED_TIMEOUT;
        }
        Some(ResumptionStep::Invite)
    }

    /// The next instant at which [`Self::poll_step`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Instant {
        let steps = [self.probes_at, self.invites_at, self.recalls_at];
        steps
            .into_iter()
            .flatten()
            .fold(self.gives_up_at, Instant::min)
    }

    fn retry_at(&mut self, at: Instant) {
        self.is_pending = false;
        self.recalls_at = None;
        self.invites_at = Some(at);
        self.gives_up_at = self.last_attempt_at;
    }
}

#[cfg(test)]
mod tests {
    use super::ResumptionStep::{GiveUp, Invite, Probe, Recall};
    use super::*;

    #[test]
    fn phone_may_reconnect_after_the_usual_timeout() {
        let start = Instant::now();
        let mut resumption = Resumption::new(false, start);
        resumption.await_reconnection();
        assert_eq!(resumption.poll_step(start), Some(Invite));
        let later = start + 2 * TIMEOUT;
        assert_eq!(resumption.poll_step(later), None);
        resumption.found_flow(later);
        assert_eq!(resumption.poll_step(later), Some(Invite));
        let end = resumption.poll_step(start + RECONNECTION_TIMEOUT);
        assert_eq!(end, Some(GiveUp { has_dialog: true }));
    }

    #[test]
    fn former_primary_may_return_after_a_probe() {
        for has_returned in [false, true] {
            let start = Instant::now();
            let mut resumption = Resumption::new(true, start);
            resumption.probe_first();
            assert_eq!(resumption.poll_step(start), Some(Probe));
            let answered = start + TIMEOUT - RETRY_PAUSE;
            resumption.probed(answered);
            assert_eq!(resumption.poll_step(start + TIMEOUT), None);
            let mut next = Invite;
            if has_returned {
                resumption.withdraw(start + TIMEOUT);
                next = GiveUp { has_dialog: true };
            }
            assert_eq!(resumption.poll_step(answered + RETURN_TIMEOUT), Some(next));
        }
    }

    #[test]
    fn only_passing_refusals_are_repeated() {
        let now = Instant::now();
        let glare = Duration::from_secs(3);
        for (is_contested, status, wait, step) in [
            (false, Some(491), glare, Invite),
            (false, Some(500), RETRY_PAUSE, Invite),
            (
                false,
                Some(488),
                Duration::ZERO,
                GiveUp { has_dialog: true },
            ),
            (
                true,
                Some(481),
                Duration::ZERO,
                GiveUp { has_dialog: false },
            ),
            (false, None, TIMEOUT, GiveUp { has_dialog: true }),
            (true, None, CONTESTED_RESPONSE_TIMEOUT, Recall),
        ] {
            let mut resumption = Resumption::new(is_contested, now);
            assert_eq!(resumption.poll_step(now), Some(Invite));
            assert_eq!(resumption.poll_step(now), None);
            if let Some(status) = status {
                resumption.refused(status, glare, now);
            }
            assert_eq!(resumption.poll_timeout(), now + wait, "{status:?}");
            assert_eq!(resumption.poll_step(now + wait), Some(step), "{status:?}");
        }
    }

    #[test]
    fn contested_call_waits_only_for_a_peer_that_has_responded() {
        let start = Instant::now();
        let mut resumption = Resumption::new(true, start);
        assert_eq!(resumption.poll_step(start), Some(Invite));
        resumption.withdraw(start);
        let later = start + CONTESTED_RESPONSE_TIMEOUT;
        assert_eq!(resumption.poll_step(later), Some(Recall));
        assert_eq!(resumption.poll_timeout(), start + CONTESTED_TIMEOUT);
        resumption.recalled();
        assert_eq!(
            resumption.poll_step(later),
            Some(GiveUp { has_dialog: true })
        );
    }
}
