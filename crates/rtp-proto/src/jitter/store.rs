use std::collections::VecDeque;
use std::sync::Arc;

use super::{CHUNK, CHUNKS, FRAME, HALF};
use crate::{Codec, opus_ms, prefetch};

/// Chunks in a new ring: 80 ms, enough for a stream without jitter.
const FIRST_CHUNKS: usize = 8;

/// The payload of a stream, by timestamp in ticks of 8 kHz.
pub(super) enum Store {
    /// G.711 and G.722, where an octet is a tick: 10 ms in each slot.
    Octets(Ring),
    /// Opus: whole packets, at most as many as there are slots.
    Packets(VecDeque<StoredPacket>),
}

/// Grows with the delay, by doubling, because a small ring stays in the processor's cache.
pub(super) struct Ring {
    chunks: Vec<[u8; CHUNK]>,
    frame: [u8; Codec::FRAME_OCTETS],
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
                chunks: vec![[0; CHUNK]; FIRST_CHUNKS],
                frame: [0; Codec::FRAME_OCTETS],
            }),
        }
    }

    /// Ticks of the stream's clock in one tick of 8 kHz.
    pub(super) fn clock_ratio(&self) -> i64 {
        match self {
            Self::Octets(_) => 1,
            Self::Packets(_) => 6,
        }
    }

    /// The duration of a payload in ticks; `None` if it is not valid.
    pub(super) fn ticks(&self, payload: &[u8]) -> Option<i64> {
        match self {
            Self::Octets(_) => i64::try_from(payload.len()).ok(),
            Self::Packets(_) => Some(i64::from(opus_ms(payload)?) * HALF / 10),
        }
    }

    /// Stores a payload and returns the timestamp of its end. Opus packets that end before `next` are dropped.
    pub(super) fn put(&mut self, at: i64, payload: &[u8], next: i64) -> i64 {
        match self {
            Self::Octets(ring) => {
                let chunks = payload.as_chunks::<CHUNK>().0;
                for (chunk, at) in chunks.iter().zip((at..).step_by(CHUNK)) {
                    ring.put(at, chunk, next);
                }
                at + HALF * i64::try_from(chunks.len()).unwrap_or(0)
            }
            Self::Packets(held) => {
                let ticks = i64::from(opus_ms(payload).unwrap_or(0)) * HALF / 10;
                held.retain(|one| one.at + one.ticks > next && one.at != at);
                if held.len() == CHUNKS {
                    held.pop_front();
                }
                let octets = payload.into();
                held.push_back(StoredPacket { at, ticks, octets });
                at + ticks
            }
        }
    }

    pub(super) fn prefetch(&self, at: i64) {
        if let Self::Octets(ring) = self {
            prefetch(&ring.chunks[slot(at, ring.chunks.len())]);
        }
    }

    /// The frame at this timestamp, which must be complete.
    pub(super) fn frame(&mut self, next: i64) -> Option<super::Frame<'_>> {
        match self {
            Self::Octets(ring) => {
                let slot = |at| slot(at, ring.chunks.len());
                ring.frame[..CHUNK].copy_from_slice(&ring.chunks[slot(next)]);
                ring.frame[CHUNK..].copy_from_slice(&ring.chunks[slot(next + HALF)]);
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
                let mut held = held.iter();
                let follower = held.find(|one| one.at == next + FRAME);
                follower.map_or(super::Frame::Lost, |one| {
                    super::Frame::LostBefore(Arc::clone(&one.octets))
                })
            }
        }
    }

    pub(super) fn clear(&mut self) {
        if let Self::Packets(held) = self {
            held.clear();
        }
    }
}

impl Ring {
    /// Stores a chunk unless it is before `next`, the next one to play.
    fn put(&mut self, at: i64, chunk: &[u8; CHUNK], next: i64) {
        let Ok(ahead) = usize::try_from((at - next).div_euclid(HALF)) else {
            return;
        };
        while self.chunks.len() <= ahead.min(CHUNKS - 1) {
            // Each chunk is then in both slots that it can have in the doubled ring.
            self.chunks.extend_from_within(..);
        }
        let slot = slot(at, self.chunks.len());
        self.chunks[slot] = *chunk;
    }
}

/// The slot of a timestamp in a ring whose length is a power of two.
fn slot(timestamp: i64, length: usize) -> usize {
    super::slot(timestamp) & (length - 1)
}

fn part(held: &VecDeque<StoredPacket>, at: i64) -> Option<Part> {
    let mut held = held.iter();
    let packet = held.find(|one| (one.at..one.at + one.ticks).contains(&at))?;
    Some(Part {
        octets: Arc::clone(&packet.octets),
        at: packet.at,
        index: usize::try_from((at - packet.at) / HALF).ok()?,
    })
}
