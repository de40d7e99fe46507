//! The timers of a call that waits for its peer at a floating address: see `floating.rs`.

use std::time::{Duration, Instant};

use tandem_failover_io::ADDRESS_CHECK_TIMEOUT;
use tandem_sip_proto::SavedDialog;

use crate::saved_call::SKIPPED_REQUESTS;

/// How long the peer's audio may take before the peer gets an OPTIONS. Packets have at most 200 ms (RFC 3551 §4.2).
const PROBE_DELAY: Duration = Duration::from_millis(250);

/// The wait for a sign that the peer of a restored call reaches this host.
pub(super) struct AddressCheck {
    /// `None` once the OPTIONS has been sent.
    probes_at: Option<Instant>,
    fails_at: Instant,
    /// The CSeq numbers to skip when the check has passed.
    skipped_requests: u32,
}

impl AddressCheck {
    /// Sets back the CSeq of a dialog that has skipped these take-overs, so that the OPTIONS repeats the last number of the
    /// former primary. After a higher one, the peer would reject the BYE of a primary that keeps the call.
    pub(super) fn new(dialog: &mut SavedDialog, take_overs: u32, now: Instant) -> Self {
        let skipped_requests = SKIPPED_REQUESTS.saturating_mul(take_overs);
        dialog.local_sequence = dialog
            .local_sequence
            .saturating_sub(skipped_requests)
            .saturating_sub(1);
        Self {
            probes_at: Some(now + PROBE_DELAY),
            fails_at: now + ADDRESS_CHECK_TIMEOUT,
            skipped_requests,
        }
    }

    pub(super) fn poll_timeout(&self) -> Instant {
        self.probes_at.unwrap_or(self.fails_at)
    }

    pub(super) fn fail(&mut self, now: Instant) {
        self.fails_at = now;
    }

    pub(super) fn has_failed(&self, now: Instant) -> bool {
        now >= self.fails_at
    }

    /// Whether the OPTIONS must be sent now. This is true once.
    pub(super) fn poll_probe(&mut self, now: Instant) -> bool {
        self.probes_at.take_if(|at| now >= *at).is_some()
    }

    pub(super) fn skipped_requests(&self) -> u32 {
        self.skipped_requests
    }
}
