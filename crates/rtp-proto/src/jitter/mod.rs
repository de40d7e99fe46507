//! The jitter buffer. Timestamps and delays are in ticks of an 8 kHz clock, also for Opus. The *transit* of a packet is
//! its arrival time minus its timestamp. The *spread* is the longest recent transit minus the shortest, and sets the
//! playout delay.

mod arrival;
mod forward;
mod store;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::{Duration, Instant};

pub use self::store::Part;
use self::store::Store;
use crate::{Codec, prefetch};

/// Octets, and ticks, in 10 ms: the unit of the buffer.
const CHUNK: usize = Codec::FRAME_OCTETS / 2;
/// Ticks in half a frame (10 ms).
const HALF: i64 = 80;
/// Ticks in a frame (20 ms).
const FRAME: i64 = 160;
/// A jump of the timestamp by this much begins a new stream: half of the buffer.
const MAX_JUMP: i64 = HALF * 32;
/// Chunks in the buffer: 640 ms, more than the longest packet and the longest delay.
const CHUNKS: usize = 64;
/// Ticks of the RTP clock in a millisecond.
const TICKS_PER_MS: i64 = 8;
/// The shortest delay: packets that are late by less are in time. A clean stream is played within 45 ms: this delay, up
/// to 20 ms until the next tick, and 5 ms of the reader. Busy senders are sometimes 17 ms late.
const LEAST_DELAY: i64 = 20 * TICKS_PER_MS;
/// The longest delay; later packets are lost.
const GREATEST_DELAY: i64 = 120 * TICKS_PER_MS;
/// Excess delay, beyond one frame, before a frame is dropped.
const SLACK: i64 = 5 * TICKS_PER_MS;
/// When all packets have been late for this long, the sender has restarted its timestamps.
const RESTART_AFTER: Duration = Duration::from_millis(40);
/// Length of a [`Window`]. The delay depends on the last two, so a late packet counts for two to four seconds.
const WINDOW: Duration = Duration::from_secs(2);
/// Without a packet for this long, the peer is silent, and no frames are concealed.
const SILENCE: Duration = Duration::from_millis(200);

/// Puts the packets of one stream in order and plays them at an even pace (RFC 3550 §2.1 leaves the method open).
///
/// Payload is stored by timestamp, so that packets of 10 to 60 ms come out as frames of 20 ms. Opus packets are stored
/// whole, and a frame refers to the packets it is in. The delay follows the largest lateness of the last seconds. It
/// grows at once, and shrinks by dropping a frame when that lateness is out of the window.
pub struct JitterBuffer {
    store: Store,
    /// The timestamp of the payload in each slot, unwrapped. Boxed, because a packet needs only two of them.
    filled: Box<[i64; CHUNKS]>,
    stream: Option<Stream>,
    /// The transit spread of the previous stream.
    last_spread: i64,
    /// Forwarded frames that have not arrived yet: see [`Self::expect_frame`].
    expected: u8,
    counters: JitterCounters,
}

/// State of the current stream.
struct Stream {
    /// Time zero for arrivals.
    epoch: Instant,
    last_arrival: Instant,
    /// The highest timestamp, unwrapped.
    newest: i64,
    /// The next timestamp to play.
    next: i64,
    is_playing: bool,
    /// When packets began to be late without exception, and the transit spread at that time.
    late_since: Option<(Instant, i64)>,
    /// The last frame was concealed.
    is_concealing: bool,
    /// Frames of delay added while waiting for the next frame.
    added_delay: u8,
    transit: Window,
}

/// The shortest and longest transit times of the last seconds, in ticks.
struct Window {
    since: Instant,
    current: (i64, i64),
    before: (i64, i64),
    /// The spread of the previous stream: a lower bound until the first window of this stream is complete.
    min_spread: i64,
}

/// The output for 20 ms.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Frame<'a> {
    /// Payload of G.711 or G.722.
    Packet(&'a [u8; Codec::FRAME_OCTETS]),
    /// Two parts of Opus packets, 10 ms each.
    Parts([Part; 2]),
    /// The payload did not arrive in time: conceal it.
    Lost,
    /// The same, with the Opus packet that follows. Its in-band FEC may have the lost frame at lower quality (RFC 6716
    /// §2.1.7).
    LostBefore(Arc<[u8]>),
    /// Silence: the stream has not begun, or pauses.
    Empty,
}

/// Counts of a stream's frames and packets.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct JitterCounters {
    /// Frames played.
    pub played: u64,
    /// Frames concealed.
    pub concealed: u64,
    /// Packets that arrived too late, or twice.
    pub late: u64,
    /// Frames dropped to shorten the delay.
    pub dropped: u64,
}

impl JitterBuffer {
    /// Creates an empty buffer.
    #[must_use]
    pub fn new(codec: Codec) -> Self {
        Self {
            store: Store::new(codec),
            filled: Box::new([i64::MIN; CHUNKS]),
            stream: None,
            last_spread: 0,
            expected: 0,
            counters: JitterCounters::default(),
        }
    }

    /// Takes the payload of a packet. A remainder of less than 10 ms is dropped.
    pub fn push(&mut self, timestamp: u32, payload: &[u8], now: Instant) {
        self.put(timestamp, payload, now, true);
    }

    /// Takes a packet that was read late because this node was busy. Its arrival time is unknown, so it does not change
    /// the delay.
    pub fn push_belated(&mut self, timestamp: u32, payload: &[u8], now: Instant) {
        self.put(timestamp, payload, now, false);
    }

    fn put(&mut self, timestamp: u32, payload: &[u8], now: Instant, is_arrival_known: bool) {
        // The timestamp wraps on the stream's own clock, so it is unwrapped before it is scaled to 8 kHz.
        let factor = self.store.clock_ratio();
        let timestamp = match &self.stream {
            Some(stream) => unwrapped(factor * stream.newest, timestamp),
            None => i64::from(timestamp),
        };
        let timestamp = timestamp.div_euclid(factor);
        let Some(length) = self.store.ticks(payload) else {
            return;
        };
        let is_continued = self
            .stream
            .as_mut()
            .is_some_and(|stream| stream.continues_with(timestamp, length, now));
        // If the packet ends in the middle of a frame, that frame has to wait for the next packet.
        let wait = if length % FRAME == 0 { 0 } else { HALF };
        if !is_continued {
            self.begin(timestamp, wait - timestamp, now);
        }
        let Some(stream) = &mut self.stream else {
            return;
        };
        stream.last_arrival = now;
        stream.newest = stream.newest.max(timestamp);
        let arrival = stream.elapsed(now);
        if is_arrival_known {
            stream.transit.add(arrival - timestamp + wait, now);
        }
        // A late packet has counted for the delay above, so that the next one like it is in time.
        if timestamp + length <= stream.next {
            self.counters.late += 1;
            return;
        }
        let end = self.store.put(timestamp, payload, stream.next);
        for at in (timestamp..end).step_by(CHUNK) {
            self.filled[slot(at)] = at;
        }
    }

    /// Begins a stream. The transit spread of the previous one is kept, as the network is the same.
    fn begin(&mut self, timestamp: i64, transit: i64, now: Instant) {
        self.end_stream();
        self.store.clear();
        self.filled.fill(i64::MIN);
        let transit = Window::with_spread(self.last_spread, transit, now);
        self.stream = Some(Stream {
            epoch: now,
            last_arrival: now,
            newest: timestamp,
            next: timestamp,
            is_playing: false,
            late_since: None,
            is_concealing: false,
            added_delay: 0,
            transit,
        });
    }

    /// Plays 20 ms. Call this every 20 ms.
    pub fn pop(&mut self, now: Instant) -> Frame<'_> {
        self.drop_expected();
        let Some(stream) = &mut self.stream else {
            return Frame::Empty;
        };
        if stream.is_silent(now) {
            self.end_stream();
            return Frame::Empty;
        }
        let due = stream.due(now);
        if !stream.is_playing && due < stream.next {
            return Frame::Empty;
        }
        stream.is_playing = true;
        if due - stream.next > FRAME + SLACK {
            self.counters.dropped += 1;
            stream.next += FRAME;
        }
        let is_whole = |at| is_whole(&self.filled, at);
        let after = stream.next + FRAME;
        if stream.is_concealing && !is_whole(stream.next) && is_whole(after) {
            // The frame was lost, not late, and has been concealed already: skip it, so that the delay does not grow.
            stream.next = after;
        }
        let next = stream.next;
        let is_there = is_whole(next);
        // A missing frame that is not due yet may still arrive: wait for it, which increases the delay.
        if is_there || due >= next {
            stream.next += FRAME;
        }
        stream.is_concealing = !is_there;
        if !is_there {
            self.counters.concealed += 1;
            return self.store.lost(next);
        }
        self.counters.played += 1;
        self.store.frame(next).unwrap_or(Frame::Lost)
    }

    /// [Prefetches](prefetch) the slots of the packet after the newest one.
    pub fn prefetch_push(&self) {
        if let Some(stream) = &self.stream {
            self.prefetch_frame(stream.newest + FRAME);
        }
    }

    /// [Prefetches](prefetch) the next frame to play.
    pub fn prefetch_pop(&self) {
        if let Some(stream) = &self.stream {
            self.prefetch_frame(stream.next);
        }
    }

    fn prefetch_frame(&self, timestamp: i64) {
        for at in [timestamp, timestamp + HALF] {
            prefetch(&self.filled[slot(at)]);
            self.store.prefetch(at);
        }
    }

    /// Ends the stream, for example when another source begins.
    pub fn reset(&mut self) {
        self.end_stream();
    }

    fn end_stream(&mut self) {
        self.expected = 0;
        if let Some(stream) = self.stream.take() {
            let spread = stream.transit.spread();
            self.last_spread = stream.late_since.map_or(spread, |(_, before)| before);
        }
    }

    /// The counts since the buffer was created.
    #[must_use]
    pub fn counters(&self) -> JitterCounters {
        self.counters
    }
}

impl Stream {
    fn elapsed(&self, now: Instant) -> i64 {
        i64::try_from((now - self.epoch).as_micros()).unwrap_or(0) * TICKS_PER_MS / 1000
    }

    /// The timestamp that is due now, with the current delay.
    fn due(&self, now: Instant) -> i64 {
        let delay = self.transit.spread().clamp(LEAST_DELAY, GREATEST_DELAY);
        self.due_without_jitter(now) + LEAST_DELAY - delay
    }

    /// The timestamp that would be due now with the shortest delay.
    fn due_without_jitter(&self, now: Instant) -> i64 {
        self.elapsed(now) - self.transit.least() - LEAST_DELAY
    }

    fn is_silent(&self, now: Instant) -> bool {
        now - self.last_arrival >= SILENCE
    }

    /// Whether a packet belongs to this stream. Otherwise it begins a new one.
    fn continues_with(&mut self, timestamp: i64, length: i64, now: Instant) -> bool {
        let jump = timestamp - self.newest;
        // A timestamp off the grid of 10 ms would not fit the slots.
        let is_near = jump.abs() < MAX_JUMP && (timestamp - self.next) % HALF == 0;
        if !is_near || self.is_silent(now) {
            return false;
        }
        if timestamp + length > self.next {
            self.late_since = None;
            return true;
        }
        let spread = self.transit.spread();
        let (late_since, _) = *self.late_since.get_or_insert((now, spread));
        now - late_since < RESTART_AFTER
    }
}

impl Window {
    fn with_spread(spread: i64, transit: i64, now: Instant) -> Self {
        let range = (transit, transit);
        Self {
            since: now,
            current: range,
            before: range,
            min_spread: spread,
        }
    }

    fn add(&mut self, transit: i64, now: Instant) {
        if now - self.since >= WINDOW {
            self.since = now;
            self.min_spread = 0;
            self.before = std::mem::replace(&mut self.current, (transit, transit));
        }
        self.current = (self.current.0.min(transit), self.current.1.max(transit));
    }

    fn least(&self) -> i64 {
        self.current.0.min(self.before.0)
    }

    fn spread(&self) -> i64 {
        let seen = self.current.1.max(self.before.1) - self.least();
        seen.max(self.min_spread)
    }
}

/// Whether both halves of the frame at this timestamp are in the buffer.
fn is_whole(filled: &[i64; CHUNKS], at: i64) -> bool {
    // A slot holds the timestamp of its payload, so stale payload is recognised without clearing the slot.
    filled[slot(at)] == at && filled[slot(at + HALF)] == at + HALF
}

/// The slot of a timestamp. Consecutive timestamps have consecutive slots.
fn slot(timestamp: i64) -> usize {
    usize::try_from(timestamp.div_euclid(HALF).rem_euclid(64)).expect("a remainder below 64 fits")
}

/// Extends a timestamp to 64 bits: the value closest to `near`.
fn unwrapped(near: i64, timestamp: u32) -> i64 {
    let low = u32::try_from(near.rem_euclid(1 << 32)).unwrap_or(0);
    near + i64::from(timestamp.wrapping_sub(low).cast_signed())
}
