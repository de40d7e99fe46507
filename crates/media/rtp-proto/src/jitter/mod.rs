//! The jitter buffer. Timestamps and delays are in ticks of an 8 kHz clock, also for Opus. The *transit* of a packet is
//! its arrival time minus its timestamp. The *spread* is the longest recent transit minus the shortest, and sets the
//! playout delay.
//!
//! A *frame* is 20 ms of audio, and the *reader* is the code that takes frames out. A *stream* is a run of packets with
//! continuous timestamps; a jump of the timestamps or a silence ends it. The reader has three ways to take frames:
//! `pop` gives one every 20 ms, for mixing; `pop_expected` (`forward.rs`) waits for late frames, for forwarding to
//! another phone; `pop_arrived` (`arrival.rs`) gives each frame as soon as it is next in order.

mod arrival;
mod forward;
mod store;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::{Duration, Instant};

pub use self::store::Part;
use self::store::Store;
use crate::Codec;

/// Octets, and ticks, in 10 ms: the unit of the buffer.
const CHUNK: usize = Codec::FRAME_OCTETS / 2;
/// Ticks in half a frame (10 ms).
const HALF: i64 = 80;
/// Ticks in a frame (20 ms).
const FRAME: i64 = 160;
/// A jump of the timestamp by this much more than a packet begins a new stream: 300 ms.
const MAX_JUMP: i64 = HALF * 30;
/// Chunks in the buffer: 2.56 s, enough for the packets of a stall of 2 s, a long packet and the longest delay.
const CHUNKS: usize = 256;
/// The same in ticks.
const CAPACITY: i64 = HALF * 256;
/// Ticks of the RTP clock in a millisecond.
const TICKS_PER_MS: i64 = 8;
/// The shortest delay: packets that are late by less are in time. A clean stream is played within 45 ms: this delay, up
/// to 20 ms until the reader takes its next frame, and 5 ms of the reader. Busy senders are sometimes 17 ms late.
const LEAST_DELAY: i64 = 20 * TICKS_PER_MS;
/// The longest delay that jitter causes. Packets that are later and have been overtaken are lost.
const GREATEST_DELAY: i64 = 120 * TICKS_PER_MS;
/// Excess delay, beyond one frame, that is tolerated.
const SLACK: i64 = 5 * TICKS_PER_MS;
/// How long the reader may look for a pause in which to shed excess delay. Music has none, so frames are dropped then.
const MAX_EXCESS_TIME: Duration = Duration::from_secs(8);
/// When all packets have been late for this long, the sender has restarted its timestamps.
const RESTART_AFTER: Duration = Duration::from_millis(40);
/// Length of a [`Window`]. The delay depends on the last two, so a late packet counts for two to four seconds.
const WINDOW: Duration = Duration::from_secs(2);
/// If a packet is overdue for this long, the peer is silent, and no frames are concealed.
const SILENCE: Duration = Duration::from_millis(180);

/// Puts the packets of one stream in order and plays them at an even pace (RFC 3550 §2.1 leaves the method open).
///
/// Payload is stored by timestamp, so that packets of any length come out as frames of 20 ms. Opus packets are stored
/// whole, and a frame refers to the packets it is in. The delay follows the largest lateness of the last seconds. It
/// grows at once, also by the whole length of a stall, so that no word is lost. It shrinks when the reader finds a pause:
/// see [`Self::is_behind`].
pub struct JitterBuffer {
    codec: Codec,
    store: Store,
    stream: Option<Stream>,
    /// The transit spread of the previous stream.
    last_spread: i64,
    /// The timestamp at which the next stream begins. It is above all earlier ones, so that no stale payload is played.
    unused_from: i64,
    /// Forwarded frames that have not arrived yet: see [`Self::expect_frame`].
    expected: u8,
    counters: JitterCounters,
}

/// State of the current stream.
struct Stream {
    /// Time zero for arrivals.
    epoch: Instant,
    last_arrival: Instant,
    /// Added to the timestamps of packets, on their own clock. Those of the buffer then begin at a whole frame.
    offset: u32,
    /// The highest timestamp, unwrapped, and the length of that packet.
    newest: i64,
    length: i64,
    /// The next timestamp to play: a multiple of [`FRAME`].
    next: i64,
    is_playing: bool,
    /// Whether the reader forwards frames. It then waits for a late frame for 60 ms at most, so the stream does not go
    /// back for the packets of a stall.
    is_forwarded: bool,
    /// Since when the delay has been longer than necessary.
    behind_since: Option<Instant>,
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
    /// The shortest and the longest transit since `since`. `before` has those of the previous window.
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
            codec,
            store: Store::new(codec),
            stream: None,
            last_spread: 0,
            unused_from: 0,
            expected: 0,
            counters: JitterCounters::default(),
        }
    }

    /// Takes the payload of a packet.
    pub fn push(&mut self, timestamp: u32, payload: &[u8], now: Instant) {
        self.put(timestamp, payload, now, true);
    }

    /// Takes a packet that was read late because this node was busy. Its arrival time is unknown, so it does not change
    /// the delay.
    pub fn push_belated(&mut self, timestamp: u32, payload: &[u8], now: Instant) {
        self.put(timestamp, payload, now, false);
    }

    /// `sent` is the RTP timestamp of the packet, on the sender's clock.
    fn put(&mut self, sent: u32, payload: &[u8], now: Instant, is_arrival_known: bool) {
        let Some(length) = self.codec.payload_ticks(payload) else {
            return;
        };
        let ratio = self.clock_ratio();
        let length = i64::from(length) / ratio;
        let is_continued = self.stream.as_mut().is_some_and(|stream| {
            let timestamp = stream.timestamp(sent, ratio);
            self.store.fits(timestamp) && stream.continues_with(timestamp, length, now)
        });
        if !is_continued {
            self.begin(sent, length, now);
        }
        let Some(stream) = &mut self.stream else {
            return;
        };
        let timestamp = stream.timestamp(sent, ratio);
        if timestamp > stream.newest {
            stream.advance_to(timestamp, length);
        }
        stream.last_arrival = now;
        if is_arrival_known {
            let transit = stream.elapsed(now) - timestamp + frame_wait(timestamp, length);
            stream.transit.add(transit, now);
        }
        // A late packet has counted for the delay above, so that the next one like it is in time.
        if timestamp + length <= stream.next {
            self.counters.late += 1;
            return;
        }
        self.unused_from = self.unused_from.max(timestamp + length);
        self.store.put(timestamp, length, payload, stream.next);
    }

    /// Ticks of the codec's clock in one tick of 8 kHz.
    fn clock_ratio(&self) -> i64 {
        i64::from(self.codec.frame_ticks()) / FRAME
    }

    /// Begins a stream with a packet of `length`. The transit spread of the previous one is kept, as the network is the same. So
    /// is its audio, if that has yet to be played.
    fn begin(&mut self, sent: u32, length: i64, now: Instant) {
        let unplayed = self.stream.as_ref().filter(|stream| {
            stream.has_unplayed() && stream.end() + length - stream.next <= CAPACITY
        });
        let fresh = (self.unused_from + FRAME - 1) / FRAME * FRAME;
        let first = unplayed.map_or(fresh, Stream::end);
        let next = unplayed.map_or(fresh, |stream| stream.next);
        let is_playing = unplayed.is_some_and(|stream| stream.is_playing);
        self.end_stream();
        let transit = frame_wait(first, length) - first;
        self.stream = Some(Stream {
            epoch: now,
            last_arrival: now,
            offset: wrapped(first * self.clock_ratio()).wrapping_sub(sent),
            newest: first,
            length,
            next,
            is_playing,
            is_forwarded: false,
            behind_since: None,
            late_since: None,
            is_concealing: false,
            added_delay: 0,
            transit: Window::with_spread(self.last_spread, transit, now),
        });
    }

    /// Plays 20 ms. Call this every 20 ms, and again for each frame that is left out.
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
        if due - stream.next <= FRAME + SLACK {
            stream.behind_since = None;
        } else if now >= *stream.behind_since.get_or_insert(now) + MAX_EXCESS_TIME {
            self.counters.dropped += 1;
            stream.next += FRAME;
        }
        let is_whole = |at| self.store.is_whole(at);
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

    /// Whether the delay is longer than necessary, after [`Self::pop`]. The reader then leaves that frame out if it belongs to a
    /// pause, and takes the next one.
    #[must_use]
    pub fn is_behind(&self, now: Instant) -> bool {
        let stream = self.stream.as_ref();
        stream.is_some_and(|stream| stream.due(now) - stream.next > SLACK) && self.has_frames()
    }

    /// Notes that the reader has left the last frame out. As long as it finds pauses, the buffer drops no frame itself.
    pub fn note_left_out(&mut self) {
        self.counters.dropped += 1;
        if let Some(stream) = &mut self.stream {
            stream.behind_since = None;
        }
    }

    /// The frames that the newest packet touches: 1 to 10 for usual senders, and 1 without a stream.
    #[must_use]
    pub fn packet_frames(&self) -> u8 {
        let length = self.stream.as_ref().map_or(FRAME, |stream| stream.length);
        u8::try_from((length + FRAME - 1) / FRAME).unwrap_or(u8::MAX)
    }

    /// The delay that covers the recent jitter: 20 to 120 ms.
    #[must_use]
    pub fn target_delay(&self) -> Duration {
        let ticks = self.stream.as_ref().map_or(LEAST_DELAY, Stream::delay);
        Duration::from_millis((ticks / TICKS_PER_MS).unsigned_abs())
    }

    /// [Prefetches](crate::prefetch) the slots of the packet after the newest one.
    pub fn prefetch_push(&self) {
        if let Some(stream) = &self.stream {
            self.prefetch_frame(stream.newest + FRAME);
        }
    }

    /// [Prefetches](crate::prefetch) the next frame to play.
    pub fn prefetch_pop(&self) {
        if let Some(stream) = &self.stream {
            self.prefetch_frame(stream.next);
        }
    }

    fn prefetch_frame(&self, timestamp: i64) {
        for at in [timestamp, timestamp + HALF] {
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

    /// The timestamp in the buffer for that of a packet, whose clock has `ratio` ticks in one of ours.
    fn timestamp(&self, sent: u32, ratio: i64) -> i64 {
        // It wraps on the packet's own clock, so it is unwrapped before it is scaled.
        unwrapped(ratio * self.newest, sent.wrapping_add(self.offset)).div_euclid(ratio)
    }

    /// The timestamp after the newest packet.
    fn end(&self) -> i64 {
        self.newest + self.length
    }

    fn has_unplayed(&self) -> bool {
        self.end() >= self.next + FRAME
    }

    /// Notes a packet that no other has overtaken. If the packet's time has already been concealed, the sender has
    /// stalled: playing goes back to this packet, so that no word is lost.
    fn advance_to(&mut self, timestamp: i64, length: i64) {
        if !self.is_forwarded && timestamp >= self.end() {
            self.next = self.next.min(timestamp / FRAME * FRAME);
        }
        self.newest = timestamp;
        self.length = length;
    }

    fn delay(&self) -> i64 {
        self.transit.spread().clamp(LEAST_DELAY, GREATEST_DELAY)
    }

    /// The timestamp that is due now, with the current delay.
    fn due(&self, now: Instant) -> i64 {
        self.due_without_jitter(now) + LEAST_DELAY - self.delay()
    }

    /// The timestamp that would be due now with the shortest delay.
    fn due_without_jitter(&self, now: Instant) -> i64 {
        self.elapsed(now) - self.transit.least() - LEAST_DELAY
    }

    fn is_silent(&self, now: Instant) -> bool {
        let packet_time = Duration::from_millis((self.length / TICKS_PER_MS).unsigned_abs());
        now - self.last_arrival >= packet_time + SILENCE && !self.has_unplayed()
    }

    /// Whether a packet belongs to this stream. Otherwise it begins a new one.
    fn continues_with(&mut self, timestamp: i64, length: i64, now: Instant) -> bool {
        let is_near = (timestamp - self.newest).abs() < MAX_JUMP + self.length;
        if !is_near || timestamp + length - self.next > CAPACITY || self.is_silent(now) {
            return false;
        }
        let has_stalled = !self.is_forwarded && timestamp >= self.end();
        if timestamp + length > self.next || has_stalled {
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

/// How many ticks before a packet's timestamp the first frame that needs this packet may begin. Such a frame has to
/// wait for the packet, so this counts as transit. It is 0 if packets consist of whole frames.
fn frame_wait(timestamp: i64, length: i64) -> i64 {
    // Packets of this length begin at multiples of `step` within a frame.
    let step = [160, 80, 40, 32, 16, 8]
        .into_iter()
        .find(|step| length % step == 0);
    timestamp.rem_euclid(FRAME).max(FRAME - step.unwrap_or(1))
}

/// Extends a timestamp to 64 bits: the value closest to `near`.
fn unwrapped(near: i64, timestamp: u32) -> i64 {
    near + i64::from(timestamp.wrapping_sub(wrapped(near)).cast_signed())
}

fn wrapped(timestamp: i64) -> u32 {
    u32::try_from(timestamp.rem_euclid(1 << 32)).unwrap_or(0)
}
