//! The notifier's side of a REFER that a peer has sent.

/// Decides which NOTIFYs a peer receives about the call that it requested by REFER (RFC 3515), and when it is hung up.
///
/// Pass in each response status of that call's INVITE, and the peer's response to each NOTIFY.
#[derive(Clone, Debug)]
pub struct Referral {
    notifies: bool,
    /// The last reported status; 0 before the first.
    reported: u16,
    /// The NOTIFY with the final status has no response yet.
    awaits_last: bool,
}

/// An action for the gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReferralStep {
    /// Send NOTIFY with this status.
    Notify {
        /// The response status of the requested call.
        status: u16,
        /// Whether this NOTIFY ends the subscription.
        is_last: bool,
    },
    /// Hang up the peer: the requested call was answered.
    Release,
}

impl Referral {
    /// An accepted REFER. `notifies` is `false` if the REFER suppresses the subscription (RFC 4488).
    #[must_use]
    pub fn new(notifies: bool) -> Self {
        Self {
            notifies,
            reported: 0,
            awaits_last: false,
        }
    }

    /// Whether the requested call was answered or has failed.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.reported >= 200
    }

    /// Handles a response status of the requested call. Only a status above the last one is reported, and none after
    /// the final one.
    pub fn handle_status(&mut self, status: u16) -> Option<ReferralStep> {
        if self.is_over() || status <= self.reported {
            return None;
        }
        self.reported = status;
        let is_last = self.is_over();
        match (self.notifies, self.has_succeeded()) {
            (true, _) => {
                self.awaits_last = is_last;
                Some(ReferralStep::Notify { status, is_last })
            }
            (false, true) => Some(ReferralStep::Release),
            (false, false) => None,
        }
    }

    /// Handles the response status of a NOTIFY; `None` if no response came.
    pub fn handle_notify_response(&mut self, status: Option<u16>) -> Option<ReferralStep> {
        if status.is_some_and(|status| matches!(status, 481 | 489)) {
            // The peer has ended the subscription.
            self.notifies = false;
        }
        let was_last = std::mem::take(&mut self.awaits_last);
        (was_last && self.has_succeeded()).then_some(ReferralStep::Release)
    }

    fn has_succeeded(&self) -> bool {
        (200..300).contains(&self.reported)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn notify(status: u16, is_last: bool) -> Option<ReferralStep> {
        Some(ReferralStep::Notify { status, is_last })
    }

    #[test]
    fn referrer_is_notified_then_hung_up() {
        let mut referral = Referral::new(true);
        for (status, step) in [
            (100, notify(100, false)),
            (100, None),
            (183, notify(183, false)),
            (180, None),
            (200, notify(200, true)),
            (200, None),
            (486, None),
        ] {
            assert_eq!(referral.handle_status(status), step, "{status}");
        }
        assert!(referral.is_over());
        assert_eq!(
            referral.handle_notify_response(Some(200)),
            Some(ReferralStep::Release)
        );
        assert_eq!(referral.handle_notify_response(Some(200)), None);
    }

    #[test]
    fn failed_call_keeps_referrer() {
        let mut referral = Referral::new(true);
        assert_eq!(referral.handle_status(486), notify(486, true));
        assert_eq!(referral.handle_notify_response(Some(200)), None);
        assert_eq!(referral.handle_status(200), None);
    }

    #[test]
    fn hangup_without_subscription() {
        let mut referral = Referral::new(false);
        assert_eq!(referral.handle_status(100), None);
        assert_eq!(referral.handle_status(200), Some(ReferralStep::Release));
        let mut failed = Referral::new(false);
        assert_eq!(failed.handle_status(503), None);
        // A peer that ends the subscription is still hung up at the end.
        let mut ended = Referral::new(true);
        assert_eq!(ended.handle_status(100), notify(100, false));
        assert_eq!(ended.handle_notify_response(Some(481)), None);
        assert_eq!(ended.handle_status(180), None);
        assert_eq!(ended.handle_status(200), Some(ReferralStep::Release));
        let mut silent = Referral::new(true);
        assert_eq!(silent.handle_status(200), notify(200, true));
        assert_eq!(
            silent.handle_notify_response(None),
            Some(ReferralStep::Release)
        );
    }
}
