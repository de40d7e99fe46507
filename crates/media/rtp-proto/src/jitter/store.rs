//! The audio that waits in a jitter buffer. G.711 and G.722 are cut into *chunks* of 10 ms in a ring buffer, so that
//! packets of any length come out as *frames* of 20 ms. Opus cannot be cut, so its packets are kept whole. Every `at`
//! and `next` is a timestamp in ticks of 8 kHz; `HALF` is the ticks of 10 ms.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{CHUNK, CHUNKS, FRAME, HALF};
use crate::{Codec, prefetch};

/// Chunks in a new ring: 80 ms, enough for a stream without jitter.
const FIRST_CHUNKS: usize = 8;

/// The payload of a stream, by timestamp in ticks of 8 kHz.
pub(super) enum Store {
    /// G.711 and G.722, where an octet is a tick.
    Octets(Ring),
    /// Opus: whole packets, at most as many as a ring has chunks.
    Packets(VecDeque<StoredPacket>),
}

/// Grows with the delay, by doubling, because a small ring stays in the processor's cache.
pub(super) struct Ring {
    chunks: Vec<Chunk>,
    frame: [u8; Codec::FRAME_OCTETS],
}

/// 10 ms, which may come from several packets.
#[derive(Clone, Copy)]
struct Chunk {
    /// A multiple of [`HALF`]. Stale payload is recognised by it, so no chunk has to be cleared.
    at: i64,
    /// A bit for each octet that has arrived.
    arrived: u128,
    octets: [u8; CHUNK],
}

/// A stored packet.
pub(super) struct StoredPacket {
    at: i64,
    ticks: i64,
    octets: Arc<[u8]>,
}

/// 10 ms of an Opus packet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Part {
    /// The whole packet.
    pub octets: Arc<[u8]>,
    /// The timestamp of the packet, which identifies it.
    pub at: i64,
    /// The position of this part in the packet, from 0.
    pub index: usize,
}

impl Store {
    pub(super) fn new(codec: Codec) -> Self {
        match codec {
            Codec::Opus => Self::Packets(VecDeque::new()),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Self::Octets(Ring {
                chunks: vec![Chunk::EMPTY; FIRST_CHUNKS],
                frame: [0; Codec::FRAME_OCTETS],
            }),
        }
    }

    /// Whether a packet can begin at this timestamp. Opus is played in parts of 10 ms.
    pub(super) fn fits(&self, at: i64) -> bool {
        matches!(self, Self::Octets(_)) || at % HALF == 0
    }

    /// Stores a payload of `ticks`. Audio before `next`, the next to play, is dropped.
    pub(super) fn put(&mut self, at: i64, ticks: i64, payload: &[u8], next: i64) {
        match self {
            Self::Octets(ring) => ring.put(at, payload, next),
            Self::Packets(held) => {
                held.retain(|one| one.at + one.ticks > next && one.at != at);
                if held.len() == CHUNKS {
                    held.pop_front();
                }
                let octets = payload.into();
                held.push_back(StoredPacket { at, ticks, octets });
            }
        }
    }

    pub(super) fn prefetch(&self, at: i64) {
        if let Self::Octets(ring) = self {
            prefetch(&ring.chunks[ring.slot(at)]);
        }
    }

    /// Whether all of the frame at this timestamp has arrived.
    pub(super) fn is_whole(&self, at: i64) -> bool {
        [at, at + HALF].into_iter().all(|at| match self {
            Self::Octets(ring) => ring.chunks[ring.slot(at)].is_whole(at),
            Self::Packets(held) => held.iter().any(|one| one.contains(at)),
        })
    }

    /// The frame at this timestamp, which must be whole.
    pub(super) fn frame(&mut self, next: i64) -> Option<super::Frame<'_>> {
        match self {
            Self::Octets(ring) => {
                let [first, second] = [next, next + HALF].map(|at| ring.slot(at));
                ring.frame[..CHUNK].copy_from_slice(&ring.chunks[first].octets);
                ring.frame[CHUNK..].copy_from_slice(&ring.chunks[second].octets);
                Some(super::Frame::Packet(&ring.frame))
            }
            Self::Packets(held) => {
                let parts = [part(held, next)?, part(held, next + HALF)?];
                Some(super::Frame::Parts(parts))
            }
        }
    }

    /// The replacement for a lost frame, with the next Opus packet if it has arrived.
    pub(super) fn lost(&self, next: i64) -> super::Frame<'_> {
        match self {
            Self::Octets(_) => super::Frame::Lost,
            Self::Packets(held) => {
                let follower = held.iter().find(|one| one.at == next + FRAME);
                follower.map_or(super::Frame::Lost, |one| {
                    super::Frame::LostBefore(Arc::clone(&one.octets))
                })
            }
        }
    }
}

impl Ring {
    fn put(&mut self, mut at: i64, mut payload: &[u8], next: i64) {
        while !payload.is_empty() {
            let chunk_at = at.div_euclid(HALF) * HALF;
            let offset = usize::try_from(at - chunk_at).unwrap_or(0);
            let (piece, rest) = payload.split_at(payload.len().min(CHUNK - offset));
            if let Ok(ahead) = usize::try_from((chunk_at - next) / HALF) {
                self.grow(ahead);
                let slot = self.slot(chunk_at);
                self.chunks[slot].put(chunk_at, offset, piece);
            }
            at = chunk_at + HALF;
            payload = rest;
        }
    }

    /// Makes room for a chunk that is this far ahead of the next one to play.
    fn grow(&mut self, ahead: usize) {
        while self.chunks.len() <= ahead.min(CHUNKS - 1) {
            // Each chunk is then in both slots that it can have in the doubled ring.
            self.chunks.extend_from_within(..);
        }
    }

    /// Consecutive chunks have consecutive slots. The length of the ring is a power of two.
    fn slot(&self, at: i64) -> usize {
        usize::try_from(at / HALF).unwrap_or(0) & (self.chunks.len() - 1)
    }
}

impl Chunk {
    const EMPTY: Self = Self {
        at: i64::MIN,
        arrived: 0,
        octets: [0; CHUNK],
    };

    fn put(&mut self, at: i64, offset: usize, piece: &[u8]) {
        if std::mem::replace(&mut self.at, at) != at {
            self.arrived = 0;
        }
        self.arrived |= ((1 << piece.len()) - 1) << offset;
        self.octets[offset..][..piece.len()].copy_from_slice(piece);
    }

    fn is_whole(&self, at: i64) -> bool {
        self.at == at && self.arrived == (1 << CHUNK) - 1
    }
}

impl StoredPacket {
    fn contains(&self, at: i64) -> bool {
        (self.at..self.at + self.ticks).contains(&at)
    }
}

fn part(held: &VecDeque<StoredPacket>, at: i64) -> Option<Part> {
    let packet = held.iter().find(|one| one.contains(at))?;
    Some(Part {
        octets: Arc::clone(&packet.octets),
        at: packet.at,
        index: usize::try_from((at - packet.at) / HALF).ok()?,
    })
}
