//! Decides when a silent agent is probed.

use std::time::Duration;

use tandem_rooms::PROBE_TIMEOUT;
use tokio::time::Instant;

/// Silence on signalling after which an agent is probed. LiveKit's SDKs send a ping every 5 s.
const SIGNAL_SILENCE: Duration = Duration::from_millis(7_500);
const PROBE_INTERVAL: Duration = Duration::from_millis(500);

/// Finds out within seconds whether an agent is dead, because its caller waits in silence until it is replaced.
///
/// Neither a closed WebSocket nor missing audio proves that: proxies close sockets, and an idle agent hardly sends any
/// packets. So an agent that is silent on signalling gets data packets, which its SCTP stack acknowledges.
pub(super) struct Watchdog {
    heard_at: Instant,
    /// The first and the last probe since then.
    probes: Option<(Instant, Instant)>,
}

impl Watchdog {
    pub(super) fn new() -> Self {
        Self {
            heard_at: Instant::now(),
            probes: None,
        }
    }

    /// Notes a sign of life on signalling.
    pub(super) fn heard(&mut self) {
        *self = Self::new();
    }

    pub(super) fn next_probe(&self, has_signalling: bool) -> Instant {
        match self.probes {
            Some((_, last)) => last + PROBE_INTERVAL,
            None if has_signalling => self.heard_at + SIGNAL_SILENCE,
            // Without a WebSocket no ping can come, so the first probe is due at once.
            None => self.heard_at,
        }
    }

    pub(super) fn probed(&mut self) {
        let now = Instant::now();
        let first = self.probes.map_or(now, |(first, _)| first);
        self.probes = Some((first, now));
    }

    /// Whether a failure of the media can be the result of unanswered probes. An earlier one has another cause, such as the
    /// loss of the client's node, and the client will join again.
    pub(super) fn has_waited(&self) -> bool {
        self.probes
            .is_some_and(|(first, _)| first.elapsed() >= PROBE_TIMEOUT - PROBE_INTERVAL)
    }
}
