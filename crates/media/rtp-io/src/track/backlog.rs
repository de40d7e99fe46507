//! Hides the stalls of a peer's link from the subscribers of its track.
//!
//! A subscriber would take a stall for jitter, and keep it as delay for many seconds. So the packets that have waited leave at their
//! usual pace, and pauses are shortened here until none is left. The subscriber only sees one pause that is longer.
//!
//! A *stall* is a time in which the caller's packets are held up in the network, and then arrive all at once. A *pause*
//! is a silence in its speech.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket};

use super::numbering::MIN_STALL;
use crate::side_decoder::PauseFinder;

/// A packet may leave this long before its time, because the queue is only looked at every 20 ms.
const TOLERANCE: Duration = Duration::from_millis(10);
/// If no pause is found for this long, as in music, all packets leave at once. The subscriber then plays them faster.
const MAX_WAIT_FOR_PAUSE: Duration = Duration::from_secs(8);
/// The same happens with more packets than these: 2.5 s in packets of 5 ms.
const MAX_PACKETS: usize = 500;
/// A queue stays for this long although it is empty, because the packets of a stall may drain slowly.
const MIN_LIFETIME: Duration = Duration::from_millis(200);
/// A pause without packets is shortened to this length.
const MIN_PAUSE: Duration = Duration::from_millis(100);

/// The packets of a peer that wait after a stall.
#[derive(Default)]
pub(super) struct Backlog {
    /// The end of the newest packet: its timestamp, and the time at which the next one should arrive.
    newest: Option<(u32, Instant)>,
    /// `None` unless a stall is being made up for.
    queue: Option<Box<Queue>>,
}

struct Queue {
    packets: VecDeque<Waiting>,
    /// The time at which the audio of the last released packet ends.
    due_at: Instant,
    /// When the stall has ended, or a pause was last shortened.
    shortened_at: Instant,
    pauses: Option<Box<PauseFinder>>,
    has_withheld: bool,
    /// Whether the last packet that was not overtaken has been left out.
    is_shortening: bool,
}

/// A packet in the queue.
pub(super) struct Waiting {
    pub(super) codec: Codec,
    pub(super) header: RtpHeader,
    pub(super) payload: Vec<u8>,
    pub(super) duration: Duration,
    /// Whether a packet before it was not for the track.
    pub(super) follows_withheld: bool,
    /// The audio time between the previous packet and this one; `None` if a later packet arrived first.
    gap: Option<Duration>,
    is_pause: bool,
}

/// The next step for the track.
pub(super) enum Release {
    Send(Waiting),
    /// Leave this much audio out, and move later timestamps back so that no gap remains.
    LeaveOut(Codec, Duration),
}

impl Backlog {
    /// Takes a packet of `duration`, unless it can leave at once. Returns whether it waits for [`Self::poll`].
    pub(super) fn hold(
        &mut self,
        codec: Codec,
        packet: &RtpPacket<'_>,
        duration: Duration,
        now: Instant,
    ) -> bool {
        let (end, expected_at) = self.newest.unwrap_or((packet.header.timestamp, now));
        let ticks = packet.header.timestamp.wrapping_sub(end).cast_signed();
        let gap = u64::try_from(ticks).ok();
        let gap = gap.map(|ticks| Duration::from_secs(ticks) / codec.clock());
        // A packet that is far behind has restarted the timestamps.
        if gap.is_some() || ticks.unsigned_abs() > codec.clock() {
            let length = codec.payload_ticks(packet.payload).unwrap_or(0);
            self.newest = Some((packet.header.timestamp.wrapping_add(length), now + duration));
        }

        self.queue.take_if(|queue| queue.has_caught_up(now));
        let Some(queue) = &mut self.queue else {
            if gap.is_some_and(|gap| now >= expected_at + gap + MIN_STALL) {
                self.queue = Some(Box::new(Queue::new(now + duration)));
            }
            return false;
        };
        let pauses = PauseFinder::get_or_create(&mut queue.pauses, codec);
        let is_pause = pauses.is_pause_packet(packet.payload);
        queue.packets.push_back(Waiting {
            codec,
            header: packet.header,
            payload: packet.payload.to_vec(),
            duration,
            follows_withheld: std::mem::take(&mut queue.has_withheld),
            gap,
            is_pause,
        });
        true
    }

    /// Notes a packet that is not for the track.
    pub(super) fn withhold(&mut self) {
        if let Some(queue) = &mut self.queue {
            queue.has_withheld = true;
        }
    }

    /// Call this after [`Self::hold`] and every 20 ms, until it returns `None`.
    pub(super) fn poll(&mut self, now: Instant) -> Option<Release> {
        self.queue.as_mut()?.poll(now)
    }
}

impl Queue {
    fn new(due_at: Instant) -> Self {
        Self {
            packets: VecDeque::new(),
            due_at,
            shortened_at: due_at,
            pauses: None,
            has_withheld: false,
            is_shortening: false,
        }
    }

    fn has_caught_up(&self, now: Instant) -> bool {
        let is_on_time = now + TOLERANCE >= self.due_at && now >= self.shortened_at + MIN_LIFETIME;
        self.packets.is_empty() && (is_on_time || self.has_given_up(now))
    }

    fn has_given_up(&self, now: Instant) -> bool {
        now >= self.shortened_at + MAX_WAIT_FOR_PAUSE || self.packets.len() > MAX_PACKETS
    }

    fn poll(&mut self, now: Instant) -> Option<Release> {
        // A duplicate or an overtaken packet has no place in a pause that is gone.
        let is_shortening = self.is_shortening;
        while self
            .packets
            .pop_front_if(|one| is_shortening && one.gap.is_none())
            .is_some()
        {}
        let has_given_up = self.has_given_up(now);
        let has_successor = self.packets.len() > 1;
        let first = self.packets.front_mut()?;
        let Some(gap) = first.gap.filter(|_| !has_given_up) else {
            return self.packets.pop_front().map(Release::Send);
        };
        // Time that has passed without a packet counts for the pause too.
        let pause = MIN_PAUSE.max(now.saturating_duration_since(self.due_at));
        let pause = Duration::from_millis(20 * (pause.as_millis() as u64).div_ceil(20));
        if gap > pause {
            first.gap = Some(pause);
            self.shortened_at = now;
            return Some(Release::LeaveOut(first.codec, gap - pause));
        }
        if now + TOLERANCE < self.due_at + gap {
            return None;
        }
        let first = self.packets.pop_front()?;
        self.due_at += gap;
        self.is_shortening = first.is_pause && has_successor;
        if self.is_shortening {
            self.shortened_at = now;
            return Some(Release::LeaveOut(first.codec, first.duration));
        }
        self.due_at += first.duration;
        Some(Release::Send(first))
    }
}
