//! The results of a run, as text and as JSON.

use std::fmt;
use std::ops::Range;
use std::time::{Duration, Instant};

use serde::Serialize;

use crate::cpu::Reading;
use crate::histogram::Histogram;
use crate::pump::Pattern;
use crate::receiver::StreamReceiver;

/// The results for the audio of one run.
#[derive(Clone, Default, Serialize, Debug)]
pub struct MediaReport {
    /// The kind of marker: `stamps` or `bursts`.
    pub marker: &'static str,
    /// The beginning of the run, from which its stamps count.
    #[serde(skip)]
    pub epoch: Option<Instant>,
    /// Expected streams.
    pub streams: u64,
    /// Streams that received no packet from their partner.
    pub dead: u64,
    /// Packets sent, warm-up included.
    pub sent: u64,
    /// Packets received, with any content.
    pub received: u64,
    /// Packet counts after the warm-up.
    pub loss: Loss,
    /// Delays and gaps.
    pub times: Times,
    /// The server's processor time; `None` if its process is unknown.
    pub cost: Option<Cost>,
}

/// Packet counts after the warm-up.
#[derive(Clone, Default, Serialize, Debug)]
pub struct Loss {
    /// Expected packets or bursts.
    pub expected: u64,
    /// Packets or bursts that arrived.
    pub arrived: u64,
    /// Packets or bursts that did not arrive. Bursts in transit at the end count as lost.
    pub lost: u64,
    /// Missing sequence numbers in the received streams.
    pub sequence_lost: u64,
    /// Packets that arrived twice or out of order.
    pub disordered: u64,
    /// Packets of silence or concealment between two of the partner's packets.
    pub fillers: u64,
    /// Lost frames that were not replaced, for example because a jitter buffer reduced its delay.
    pub left_out: u64,
    /// Packets from a stream in another room.
    pub crosstalk: u64,
    /// Packets from the receiving stream itself.
    pub itself: u64,
}

/// Delays and gaps in milliseconds.
#[derive(Clone, Default, Serialize, Debug)]
pub struct Times {
    /// The median time from sending to receiving.
    pub delay_p50_ms: Option<f64>,
    /// The 99th percentile of that time.
    pub delay_p99_ms: Option<f64>,
    /// The maximum of that time.
    pub delay_max_ms: f64,
    /// The longest gap between two packets of a partner, over all streams. Not measured with bursts.
    pub longest_gap_ms: f64,
    /// The same, including the time before a stream's first packet and after its last one.
    pub longest_silence_ms: f64,
    /// Packets that arrived 30 ms or more after the previous one of their stream.
    pub held_up: u64,
    /// The highest interarrival jitter (RFC 3550) of a stream.
    pub jitter_max_ms: f64,
    /// The maximum delay of the generator itself, which the figures above include.
    pub generator_behind_ms: f64,
}

/// The server's processor time after the warm-up.
#[derive(Clone, Copy, Serialize, Debug)]
pub struct Cost {
    /// Packets that the server forwarded.
    pub forwarded: u64,
    /// Microseconds per forwarded packet, for the whole process.
    pub process_us: f64,
    /// Microseconds per forwarded packet, for the media threads only.
    pub media_us: f64,
    /// Use of one core by the whole process, in percent.
    pub core_percent: f64,
}

impl MediaReport {
    pub(crate) fn new(pattern: Pattern, sent: u64, expected: u64) -> Self {
        Self {
            marker: if pattern.bursts { "bursts" } else { "stamps" },
            sent,
            loss: Loss {
                expected,
                ..Loss::default()
            },
            ..Self::default()
        }
    }

    pub(crate) fn add(&mut self, receiver: &StreamReceiver, counted: &Range<Instant>) {
        let counts = receiver.counts();
        self.streams += 1;
        self.dead += u64::from(counts.marked == 0);
        self.received += counts.packets;
        self.loss.arrived += counts.marked;
        self.loss.sequence_lost += receiver.sequence_lost();
        self.loss.disordered += counts.disordered;
        self.loss.fillers += counts.fillers;
        self.loss.left_out += counts.left_out;
        self.loss.crosstalk += counts.crosstalk;
        self.loss.itself += counts.itself;
        let gap = counts.longest_gap.as_secs_f64() * 1000.0;
        if self.marker == "stamps" {
            self.times.longest_gap_ms = self.times.longest_gap_ms.max(gap);
            let silence = receiver.longest_silence(counted).as_secs_f64() * 1000.0;
            self.times.longest_silence_ms = self.times.longest_silence_ms.max(silence);
            self.times.held_up += counts.held_up;
        }
        self.times.jitter_max_ms = self.times.jitter_max_ms.max(receiver.jitter_ms());
    }

    pub(crate) fn finish(&mut self, delays: &Histogram, behind: Duration) {
        self.loss.lost = self.loss.expected.saturating_sub(self.loss.arrived);
        self.times.delay_p50_ms = delays.percentile_ms(0.5);
        self.times.delay_p99_ms = delays.percentile_ms(0.99);
        self.times.delay_max_ms = delays.longest_ms();
        self.times.generator_behind_ms = behind.as_secs_f64() * 1000.0;
    }

    #[expect(
        clippy::cast_precision_loss,
        reason = "nanoseconds of a run of minutes"
    )]
    pub(crate) fn spend(&mut self, spent: Reading, forwarded: u64, time: Duration) {
        let each = 1000.0 * forwarded.max(1) as f64;
        self.cost = Some(Cost {
            forwarded,
            process_us: spent.process_ns as f64 / each,
            media_us: spent.media_ns as f64 / each,
            core_percent: spent.process_ns as f64 / time.as_nanos().max(1) as f64 * 100.0,
        });
    }
}

impl fmt::Display for MediaReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let loss = &self.loss;
        let times = &self.times;
        writeln!(
            f,
            "  streams {} (dead {}), packets sent {}, received {}, recognised by {}",
            self.streams, self.dead, self.sent, self.received, self.marker
        )?;
        writeln!(
            f,
            "  counted {}: arrived {}, lost {} (left out {}); sequence lost {}, fillers {}, disordered {}, crosstalk {}, own voice {}",
            loss.expected,
            loss.arrived,
            loss.lost,
            loss.left_out,
            loss.sequence_lost,
            loss.fillers,
            loss.disordered,
            loss.crosstalk,
            loss.itself
        )?;
        writeln!(
            f,
            "  delay p50 {:.2} ms, p99 {:.2}, max {:.2}; longest gap {:.1} ms, {} of 30 ms and more; jitter up to {:.2} ms; generator behind by {:.1} ms at worst",
            times.delay_p50_ms.unwrap_or(f64::NAN),
            times.delay_p99_ms.unwrap_or(f64::NAN),
            times.delay_max_ms,
            times.longest_gap_ms,
            times.held_up,
            times.jitter_max_ms,
            times.generator_behind_ms
        )?;
        match &self.cost {
            Some(cost) => writeln!(
                f,
                "  processor: {:.2} µs a forwarded packet (media threads {:.2}), {:.1} % of a core",
                cost.process_us, cost.media_us, cost.core_percent
            ),
            None => Ok(()),
        }
    }
}
