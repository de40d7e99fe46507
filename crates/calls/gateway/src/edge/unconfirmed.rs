//! Bounds the answered calls that wait for their ACK.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_sip_proto::ServerTx;

/// The most calls of one thread that wait the whole 32 s for their ACK.
const MAX_WAITING: usize = 256;
/// Every call may wait this long: enough for the ACK of the first retransmission of its 200.
pub(crate) const MIN_WAIT: Duration = Duration::from_millis(800);

/// Answered calls of known peers without an ACK. While there are more than `MAX_WAITING`, the oldest are ended early.
/// Otherwise a burst of calls whose callers have given up would keep all RTP ports for 32 s.
#[derive(Default)]
pub(crate) struct Unconfirmed {
    /// The earliest end of each wait. Older INVITEs have lower numbers.
    ends_at: BTreeMap<ServerTx, Instant>,
}

impl Unconfirmed {
    pub(crate) fn insert(&mut self, invite: ServerTx, now: Instant) {
        self.ends_at.insert(invite, now + MIN_WAIT);
    }

    pub(crate) fn remove(&mut self, invite: ServerTx) {
        self.ends_at.remove(&invite);
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let (_, at) = self.ends_at.first_key_value()?;
        (self.ends_at.len() > MAX_WAITING).then_some(*at)
    }

    /// Removes an INVITE whose call must end now.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<ServerTx> {
        self.poll_timeout().filter(|at| *at <= now)?;
        self.ends_at.pop_first().map(|(invite, _)| invite)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_oldest_beyond_the_limit_end_early() {
        let mut calls = Unconfirmed::default();
        let now = Instant::now();
        for number in 0..MAX_WAITING as u64 + 3 {
            calls.insert(ServerTx(number), now);
        }
        calls.remove(ServerTx(1));
        assert_eq!(calls.pop_due(now), None);
        let ended: Vec<_> = std::iter::from_fn(|| calls.pop_due(now + MIN_WAIT)).collect();
        assert_eq!(ended, [ServerTx(0), ServerTx(2)]);
        assert_eq!(calls.poll_timeout(), None);
    }
}
