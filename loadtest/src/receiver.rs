//! Evaluates the packets that one stream receives.

use std::ops::Range;
use std::time::{Duration, Instant};

use tandem_audio::{Decoder, EDGE_FRAME};
use tandem_rtp_proto::{Codec, ReceiveStats, RtpHeader, RtpPacket};

use crate::histogram::Histogram;
use crate::marker::{Payload, Stamp};

/// The clock rate of the generated RTP, in hertz.
const CLOCK: u32 = 8_000;
/// The amplitude above which a sample belongs to a burst.
const LOUD: u16 = 2000;
/// The audio in one packet.
const FRAME: Duration = Duration::from_millis(20);
/// The duration of a packet in clock ticks.
const FRAME_TICKS: u32 = CLOCK / 50;
/// The gap between two packets from which the second counts as held up.
const HELD_UP: Duration = Duration::from_millis(30);
/// The number of quiet frames after which a loud sample begins a new burst.
const QUIET_FRAMES: u32 = 10;

/// The receiver of one stream.
pub struct StreamReceiver {
    /// The stream that is expected here.
    partner: u32,
    own: u32,
    decoder: Option<Decoder>,
    stats: Option<ReceiveStats>,
    /// The packet with the highest sequence number so far, with any content.
    newest: Option<RtpHeader>,
    /// The index and the timestamp of the partner's last packet.
    last: Option<(u32, u32)>,
    first_received_at: Option<Instant>,
    received_at: Option<Instant>,
    fillers_in_row: u32,
    quiet_frames: u32,
    counts: Counts,
}

/// The counters of one stream since the end of the warm-up.
#[derive(Clone, Copy, Default, Debug)]
pub struct Counts {
    /// Received packets with any content.
    pub packets: u64,
    /// Packets or bursts from the partner.
    pub marked: u64,
    /// Packets that arrived twice or out of order.
    pub disordered: u64,
    /// Packets between two of the partner's packets without new audio: silence, concealment, or a repeated packet.
    pub fillers: u64,
    /// Lost packets of the partner that were not replaced: the indexes advance further than the timestamps.
    pub left_out: u64,
    /// Packets of the partner that arrived 30 ms or more after the previous one.
    pub held_up: u64,
    /// Packets from a stream outside the room.
    pub crosstalk: u64,
    /// Packets from the receiving stream itself.
    pub itself: u64,
    /// The longest gap between two packets of the partner.
    pub longest_gap: Duration,
}

/// The time of a packet's arrival, with the state of the run.
pub struct Arrival {
    /// The beginning of the run, from which stamps count.
    pub epoch: Instant,
    /// The time of arrival.
    pub now: Instant,
    /// The first index after the warm-up.
    pub first_counted: u32,
    /// When the partner began to send its last burst.
    pub burst_at: Option<Instant>,
}

impl StreamReceiver {
    /// Makes the receiver of stream `own`, which expects stream `partner`. With a codec it detects bursts, without one
    /// it reads stamps.
    #[must_use]
    pub fn new(own: u32, partner: u32, bursts: Option<Codec>) -> Self {
        Self {
            partner,
            own,
            decoder: bursts.map(Decoder::new),
            stats: None,
            newest: None,
            last: None,
            first_received_at: None,
            received_at: None,
            fillers_in_row: 0,
            quiet_frames: QUIET_FRAMES,
            counts: Counts::default(),
        }
    }

    /// Evaluates a datagram, and adds the delay to `delays`.
    pub fn receive(&mut self, octets: &[u8], arrival: &Arrival, delays: &mut Histogram) {
        let Ok(packet) = RtpPacket::parse(octets) else {
            return;
        };
        let header = packet.header;
        let now = arrival.now;
        let stats = self
            .stats
            .get_or_insert_with(|| ReceiveStats::new(header.ssrc, CLOCK, header.sequence, now));
        stats.receive(header.sequence, header.timestamp, now);
        self.counts.packets += 1;
        let newest = self.newest;
        let is_newest = newest.is_none_or(|newest| is_behind(newest.sequence, header.sequence));
        if is_newest {
            self.newest = Some(header);
        }
        if self.decoder.is_some() {
            self.detect_burst(packet.payload, arrival, delays);
        } else {
            self.read_stamp(&packet, is_newest, arrival, delays);
        }
    }

    /// The counters so far.
    #[must_use]
    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// The longest time without the partner's packets, also before the first and after the last one of this period.
    #[must_use]
    pub fn longest_silence(&self, period: &Range<Instant>) -> Duration {
        let first = self.first_received_at.unwrap_or(period.end);
        let last = self.received_at.unwrap_or(period.start);
        self.counts
            .longest_gap
            .max(first.saturating_duration_since(period.start))
            .max(period.end.saturating_duration_since(last))
    }

    /// The number of missing sequence numbers.
    #[must_use]
    pub fn sequence_lost(&self) -> u64 {
        self.stats.as_ref().map_or(0, |stats| stats.lost().into())
    }

    /// The interarrival jitter (RFC 3550) in milliseconds.
    #[must_use]
    pub fn jitter_ms(&self) -> f64 {
        self.stats
            .as_ref()
            .map_or(0.0, |stats| f64::from(stats.jitter()) / 8.0)
    }

    fn read_stamp(
        &mut self,
        packet: &RtpPacket<'_>,
        is_newest: bool,
        arrival: &Arrival,
        delays: &mut Histogram,
    ) {
        let Some(stamp) = Stamp::read(packet.payload) else {
            self.fillers_in_row += 1;
            return;
        };
        if stamp.stream == self.own && self.own != self.partner {
            self.counts.itself += 1;
            return;
        }
        if stamp.stream != self.partner {
            self.counts.crosstalk += 1;
            return;
        }
        if stamp.index < arrival.first_counted {
            self.fillers_in_row = 0;
            return;
        }
        let timestamp = packet.header.timestamp;
        if let Some((index, before)) = self.last {
            if stamp.index <= index {
                // An old stamp with a new sequence number is a repeated frame, by which the server conceals loss in
                // G.722.
                if is_newest {
                    self.fillers_in_row += 1;
                } else {
                    self.counts.disordered += 1;
                }
                return;
            }
            let places = timestamp.wrapping_sub(before) / FRAME_TICKS;
            self.counts.left_out += u64::from((stamp.index - index).saturating_sub(places));
        }
        self.last = Some((stamp.index, timestamp));
        self.counts.marked += 1;
        self.counts.fillers += u64::from(std::mem::take(&mut self.fillers_in_row));
        self.note_gap(arrival.now);
        let sent = arrival.epoch + Duration::from_micros(stamp.sent_us);
        delays.add(arrival.now.saturating_duration_since(sent));
    }

    fn detect_burst(&mut self, payload: &[u8], arrival: &Arrival, delays: &mut Histogram) {
        let (Some(decoder), Some(payload)) = (
            &mut self.decoder,
            payload.first_chunk::<{ Codec::FRAME_OCTETS }>(),
        ) else {
            return;
        };
        let payload: &Payload = payload;
        let mut samples = [0; EDGE_FRAME];
        let rate = decoder.codec().sample_rate();
        let decoded = decoder.decode(payload, &mut samples);
        let Some(first) = decoded
            .iter()
            .position(|sample| sample.unsigned_abs() > LOUD)
        else {
            self.quiet_frames += 1;
            return;
        };
        let was_quiet = std::mem::take(&mut self.quiet_frames) >= QUIET_FRAMES;
        let counted_from = arrival.epoch + FRAME * arrival.first_counted;
        let is_counted = |burst_at: &Instant| was_quiet && *burst_at >= counted_from;
        let Some(burst_at) = arrival.burst_at.filter(is_counted) else {
            return;
        };
        self.counts.marked += 1;
        self.note_gap(arrival.now);
        let into = Duration::from_secs(first as u64) / rate;
        delays.add((arrival.now + into).saturating_duration_since(burst_at));
    }

    fn note_gap(&mut self, now: Instant) {
        self.first_received_at.get_or_insert(now);
        if let Some(before) = self.received_at.replace(now) {
            let gap = now.saturating_duration_since(before);
            self.counts.longest_gap = self.counts.longest_gap.max(gap);
            self.counts.held_up += u64::from(gap >= HELD_UP);
        }
    }
}

/// Whether `one` comes before `other`, with wrap-around.
fn is_behind(one: u16, other: u16) -> bool {
    other.wrapping_sub(one).cast_signed() > 0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::marker::silence;

    fn packet(sequence: u16, place: u32, stamp: Option<Stamp>) -> Vec<u8> {
        let header = RtpHeader {
            marker: false,
            payload_type: 0,
            sequence,
            timestamp: place * FRAME_TICKS,
            ssrc: 1,
        };
        let mut octets = [0; RtpHeader::OCTETS];
        header.write(&mut octets);
        let mut payload = [silence(Codec::Pcmu); Codec::FRAME_OCTETS];
        if let Some(stamp) = stamp {
            stamp.write(&mut payload);
        }
        [&octets[..], &payload].concat()
    }

    #[test]
    fn losses_fillers_and_crosstalk() {
        let epoch = Instant::now();
        let mut receiver = StreamReceiver::new(1, 2, None);
        let mut delays = Histogram::default();
        let from = |stream, index| {
            let sent_us = u64::from(index) * 20_000;
            Some(Stamp {
                stream,
                index,
                sent_us,
            })
        };
        // The sequence number, the timestamp in frames, and the stamp of each packet.
        let packets = [
            (0, 4, from(2, 4)),
            (1, 5, from(2, 5)),
            (2, 6, None),
            (3, 7, from(2, 7)),
            (3, 7, from(2, 7)),
            (4, 8, from(1, 8)),
            (5, 9, from(9, 9)),
            // A repeated frame replaces a lost one. Then frames 9 to 11 are lost, but the timestamps have room for only
            // two.
            (6, 10, from(2, 7)),
            (7, 11, from(2, 12)),
            (8, 12, from(2, 13)),
            (9, 13, None),
        ];
        for (turn, (sequence, place, stamp)) in (0_u64..).zip(packets) {
            let arrival = Arrival {
                epoch,
                now: epoch + Duration::from_millis(130 + 20 * turn),
                first_counted: 5,
                burst_at: None,
            };
            receiver.receive(&packet(sequence, place, stamp), &arrival, &mut delays);
        }
        let counts = receiver.counts();
        assert_eq!(
            (counts.marked, counts.fillers),
            (4, 2),
            "the last filler is the end, no gap"
        );
        assert_eq!((counts.left_out, counts.held_up), (1, 2));
        assert_eq!(
            (counts.itself, counts.crosstalk, counts.disordered),
            (1, 1, 1)
        );
        assert_eq!(counts.longest_gap, Duration::from_millis(100));
        // The partner's first counted packet has arrived after 150 ms, and its last one after 310 ms.
        let ms = Duration::from_millis;
        let silence_in =
            |start, end| receiver.longest_silence(&(epoch + ms(start)..epoch + ms(end)));
        assert_eq!(silence_in(100, 330), ms(100));
        assert_eq!(silence_in(0, 330), ms(150));
        assert_eq!(silence_in(100, 1000), ms(690));
        assert_eq!(delays.total(), 4);
        assert!(
            (delays.longest_ms() - 50.0).abs() < 0.01,
            "{}",
            delays.longest_ms()
        );
    }
}
