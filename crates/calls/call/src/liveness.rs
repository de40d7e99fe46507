use std::time::{Duration, Instant};

/// Decides whether a peer that sends no media is still there. Many peers send none: listeners, muted phones, phones that
/// suppress silence. So a silence ends a call only if the peer does not answer in the dialog either.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Liveness {
    /// When the peer last sent a request, or answered one of ours.
    signalled_at: Option<Instant>,
    /// When the pending check fails.
    check_ends_at: Option<Instant>,
}

impl Liveness {
    /// How long the peer may take to answer a check; 8 s, in which a request is sent five times over UDP.
    pub const CHECK: Duration = Duration::from_secs(8);

    /// No media came for this long. Returns whether to send a check: a request in the dialog that has no other effect.
    #[must_use]
    pub fn media_silent(&mut self, silence: Duration, now: Instant) -> bool {
        let is_recent = |at| now.saturating_duration_since(at) < silence;
        if self.check_ends_at.is_some() || self.signalled_at.is_some_and(is_recent) {
            return false;
        }
        self.check_ends_at = Some(now + Self::CHECK);
        true
    }

    /// Whether a check waits for its answer.
    #[must_use]
    pub fn is_checking(&self) -> bool {
        self.check_ends_at.is_some()
    }

    /// Media comes again.
    pub fn media_returned(&mut self) {
        self.check_ends_at = None;
    }

    /// A request or a response of the peer came in the dialog.
    pub fn signalled(&mut self, now: Instant) {
        // The answer to a check does not count as recent signalling: every second silence would go unchecked.
        if self.check_ends_at.take().is_none() {
            self.signalled_at = Some(now);
        }
    }

    /// When [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.check_ends_at
    }

    /// Returns whether the peer is gone: it sends no media and has not answered the check.
    #[must_use]
    pub fn handle_timeout(&mut self, now: Instant) -> bool {
        self.check_ends_at.take_if(|at| *at <= now).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);
    const SILENCE: Duration = Duration::from_secs(15);

    #[test]
    fn unanswered_check() {
        let mut liveness = Liveness::default();
        let now = Instant::now();
        assert!(liveness.media_silent(SILENCE, now));
        assert!(!liveness.media_silent(SILENCE, now + SECOND), "it is open");
        assert!(!liveness.handle_timeout(now + SECOND * 7));
        assert_eq!(liveness.poll_timeout(), Some(now + SECOND * 8));
        assert!(liveness.handle_timeout(now + SECOND * 8));
        assert_eq!(liveness.poll_timeout(), None);
    }

    #[test]
    fn each_silence_is_checked() {
        let mut liveness = Liveness::default();
        let start = Instant::now();
        for round in 1..=10 {
            let now = start + SILENCE * round;
            assert!(liveness.media_silent(SILENCE, now), "{round}");
            liveness.signalled(now + SECOND);
            assert!(!liveness.handle_timeout(now + SECOND * 14));
        }
    }

    #[test]
    fn recent_signalling_replaces_a_check() {
        let mut liveness = Liveness::default();
        let now = Instant::now();
        liveness.signalled(now);
        assert!(!liveness.media_silent(SILENCE, now + SECOND * 14));
        assert!(liveness.media_silent(SILENCE, now + SECOND * 29));
    }

    #[test]
    fn returning_media_ends_a_check() {
        let mut liveness = Liveness::default();
        let now = Instant::now();
        assert!(liveness.media_silent(SILENCE, now));
        liveness.media_returned();
        assert!(!liveness.handle_timeout(now + SECOND * 9));
    }
}
