//! Tracks the sources that a new offer or answer has *replaced* by naming another address. They usually send for a moment
//! longer, and must not draw our media away from the new address (RFC 3264 §8.3.1).

use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// The most sources to track: enough for the early media of several forks. The oldest is forgotten.
const MAX_SOURCES: usize = 8;
/// A source behind a NAT that still sends this long after the change has not moved.
const MAX_OVERLAP: Duration = Duration::from_secs(3);

/// The effect of a new description on a former source.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Replacement {
    /// The former description has named this very source, so the new one can be believed too.
    Certain,
    /// A NAT hides the peer, whose packets may keep their source although its description has changed.
    Possible,
}

/// The replaced sources, oldest first.
#[derive(Clone, Default, Debug)]
pub(super) struct ReplacedSources(Vec<ReplacedSource>);

#[derive(Clone, Copy, Debug)]
pub(super) struct ReplacedSource {
    pub(super) address: SocketAddr,
    /// The address in the description under which this source was the peer.
    pub(super) signalled: SocketAddr,
    pub(super) replacement: Replacement,
    pub(super) replaced_at: Instant,
    /// The time of its last packet since the change, or else that of the change.
    pub(super) heard_at: Instant,
}

impl ReplacedSources {
    pub(super) fn add(&mut self, source: ReplacedSource) {
        self.0.retain(|other| other.address != source.address);
        if self.0.len() == MAX_SOURCES {
            self.0.remove(0);
        }
        self.0.push(source);
    }

    /// Forgets the sources of an address that the peer has named again.
    pub(super) fn reinstate(&mut self, signalled: SocketAddr) {
        self.0
            .retain(|source| source.signalled != signalled && source.address != signalled);
    }

    /// Forgets the sources whose further packets would not be late ones. `max_pause` ends the stream of a source that
    /// was certainly replaced.
    pub(super) fn expire(&mut self, max_pause: Duration, now: Instant) {
        self.0.retain(|source| match source.replacement {
            Replacement::Certain => now < source.heard_at + max_pause,
            Replacement::Possible => now < source.replaced_at + MAX_OVERLAP,
        });
    }

    pub(super) fn get(&self, address: SocketAddr) -> Option<&ReplacedSource> {
        self.0.iter().find(|source| source.address == address)
    }

    /// Takes a packet. `None` unless its source was replaced.
    pub(super) fn record_packet(
        &mut self,
        address: SocketAddr,
        now: Instant,
    ) -> Option<Replacement> {
        let source = self.0.iter_mut().find(|source| source.address == address)?;
        source.heard_at = now;
        Some(source.replacement)
    }

    /// Whether the last change has replaced this source, and not an earlier one.
    pub(super) fn is_latest(&self, address: SocketAddr) -> bool {
        let latest = self.0.last().map(|source| source.signalled);
        self.get(address)
            .is_some_and(|source| Some(source.signalled) == latest)
    }
}
