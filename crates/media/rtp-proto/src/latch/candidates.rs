//! Tracks the addresses that send RTP to a call, other than the *locked* one, which `SourceLatch` has accepted as the
//! peer. Such a source is *valid* once it has sent two packets in sequence, and may then become the locked one.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// The most sources to track. They take 4 kB, which a call only needs when strangers send to it.
const MAX_SOURCES: usize = 64;
/// Packets in sequence that make a source valid (RFC 3550 §A.1).
const MIN_SEQUENTIAL: u8 = 2;
/// Sequence numbers that a valid source may skip (RFC 3550 §A.1).
pub(super) const MAX_DROPOUT: u16 = 3000;
/// A source that is silent for this long has to become valid again.
const MAX_SILENCE: Duration = Duration::from_secs(1);

/// Sources that are not locked, with the progress of each towards a valid stream.
///
/// Each source has its own sequence, so that packets of others in between do not disturb it. When the table is full, a
/// new source replaces one of the same host, or a random one: a flood of forged sources cannot keep a steady sender out
/// for long, nor choose which source it replaces.
#[derive(Clone, Default, Debug)]
pub(super) struct Candidates {
    sources: Vec<Candidate>,
    /// Chooses the source to replace. Every packet changes it, so that no sender can predict it.
    random: u32,
}

#[derive(Clone, Copy, Debug)]
struct Candidate {
    address: SocketAddr,
    ssrc: u32,
    highest: u16,
    in_sequence: u8,
    heard_at: Instant,
}

impl Candidates {
    /// Takes a packet. Returns whether its source is now valid.
    pub(super) fn record_packet(
        &mut self,
        address: SocketAddr,
        sequence: u16,
        ssrc: u32,
        now: Instant,
    ) -> bool {
        self.random = (self.random ^ ssrc ^ u32::from(sequence))
            .wrapping_mul(0x9e37_79b1)
            .rotate_left(15);
        let known = self
            .sources
            .iter_mut()
            .find(|candidate| candidate.address == address);
        if let Some(candidate) = known {
            return candidate.record_packet(sequence, ssrc, now);
        }
        let first = Candidate {
            address,
            ssrc,
            highest: sequence,
            in_sequence: 1,
            heard_at: now,
        };
        if self.sources.len() < MAX_SOURCES {
            self.sources.push(first);
        } else {
            let place = self.index_to_replace(address);
            self.sources[place] = first;
        }
        false
    }

    pub(super) fn forget(&mut self, address: SocketAddr) {
        self.sources
            .retain(|candidate| candidate.address != address);
    }

    pub(super) fn forget_all(&mut self) {
        self.sources.clear();
    }

    fn index_to_replace(&self, address: SocketAddr) -> usize {
        let same_host = self
            .sources
            .iter()
            .position(|candidate| candidate.address.ip() == address.ip());
        let drawn = usize::try_from(self.random >> 16).unwrap_or(0) % MAX_SOURCES;
        same_host.unwrap_or(drawn)
    }
}

impl Candidate {
    fn record_packet(&mut self, sequence: u16, ssrc: u32, now: Instant) -> bool {
        let is_valid = self.in_sequence >= MIN_SEQUENTIAL;
        let ahead = sequence.wrapping_sub(self.highest);
        let is_older = ahead > u16::MAX - MAX_DROPOUT;
        // A valid source may lose, repeat and reorder packets; others may not.
        let in_sequence =
            if ssrc != self.ssrc || now.saturating_duration_since(self.heard_at) > MAX_SILENCE {
                1
            } else if is_valid && (is_older || ahead < MAX_DROPOUT) {
                self.in_sequence
            } else if !is_valid && ahead == 1 {
                self.in_sequence + 1
            } else {
                1
            };
        let stays_valid = is_valid && in_sequence >= MIN_SEQUENTIAL;
        if !(stays_valid && is_older) {
            self.highest = sequence;
        }
        self.ssrc = ssrc;
        self.in_sequence = in_sequence;
        self.heard_at = now;
        in_sequence >= MIN_SEQUENTIAL
    }
}
