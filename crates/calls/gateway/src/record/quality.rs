//! The quality of a call over time, from the reports of its media leg.
//!
//! A *sample* has the loss and the jitter of both directions during one *step* of time, at first 5 s. When a record has
//! 60 samples, neighbours are merged in pairs and the step doubles. So a call of any length fits into its record.

use std::time::Duration;

use tandem_call_log::{Impairment, QualitySample, SentQuality};
use tandem_rtp_io::{LegReport, PeerReport};

/// The length of the samples of a call's first five minutes. It doubles whenever the call has outgrown its samples.
const FIRST_STEP: Duration = Duration::from_secs(5);
/// The shortest time between the last sample and the end of a call that still gets a sample. In a shorter one, a single
/// lost packet would look like a burst.
const MIN_REST: Duration = Duration::from_secs(1);
/// The most samples of a call.
const MAX_SAMPLES: usize = 60;

/// Turns the running counts of a media leg into samples. The samples stay in the record, so another gateway can add to
/// them.
#[derive(Default)]
pub(crate) struct QualityMeter {
    /// The counts at the end of the last sample.
    received: Counts,
    sent: Counts,
}

impl QualityMeter {
    /// Adds a sample if a step has ended since the last one. `offset` is the time since the answer.
    pub(crate) fn add(
        &mut self,
        samples: &mut Vec<QualitySample>,
        report: &LegReport,
        offset: Duration,
    ) {
        let step = step_at(offset).as_secs();
        let last = samples.last().map_or(Duration::ZERO, |last| last.offset);
        if offset.as_secs() / step > last.as_secs() / step {
            self.push(samples, report, offset);
        }
    }

    /// Adds the rest of a call that has ended. A call shorter than a step gets no sample.
    pub(crate) fn finish(
        &mut self,
        samples: &mut Vec<QualitySample>,
        report: &LegReport,
        offset: Duration,
    ) {
        let earliest = samples
            .last()
            .map_or(FIRST_STEP, |last| last.offset + MIN_REST);
        if offset >= earliest {
            self.push(samples, report, offset);
        }
    }

    fn push(&mut self, samples: &mut Vec<QualitySample>, report: &LegReport, offset: Duration) {
        let received = Counts {
            expected: report.packets_in + report.lost,
            lost: report.lost,
        };
        let sent = |peer: PeerReport| {
            let counts = Counts {
                expected: peer.packets_out.into(),
                lost: peer.lost.into(),
            };
            self.sent.advance(counts, peer.jitter_us.into())
        };
        let sample = QualitySample {
            offset,
            sent: report.peer.and_then(sent),
            received: self.received.advance(received, report.jitter_us),
        };
        // A call without audio allocates nothing.
        if samples.is_empty() && sample.received.is_none() && sample.sent.is_none() {
            return;
        }
        if samples.len() >= MAX_SAMPLES {
            *samples = merge_neighbours(samples);
        }
        samples.push(sample);
    }
}

/// The peer's view of the whole call.
pub(crate) fn sent_quality(peer: PeerReport) -> SentQuality {
    SentQuality {
        packets_lost: peer.lost.into(),
        jitter_ms: milliseconds(peer.jitter_us.into()),
        round_trip_ms: peer.round_trip_us.map(|micros| milliseconds(micros.into())),
        mos: f32::from(peer.mos_hundredths) / 100.0,
    }
}

/// The packets of one direction since the leg was opened.
#[derive(Clone, Copy, Default)]
struct Counts {
    expected: u64,
    lost: u64,
}

impl Counts {
    /// Moves on to later counts, and returns the impairment in between; `None` if no packet was expected.
    fn advance(&mut self, later: Self, jitter_us: u64) -> Option<Impairment> {
        let earlier = std::mem::replace(self, later);
        // Late packets lower the loss, and a restart of the stream resets it (RFC 3550 §A.3).
        let lost = later.lost.saturating_sub(earlier.lost);
        let expected = later.expected.saturating_sub(earlier.expected);
        #[expect(clippy::cast_precision_loss, reason = "a sample has few packets")]
        let loss = lost.min(expected) as f32 / expected as f32;
        (expected > 0).then(|| Impairment {
            loss,
            jitter_ms: milliseconds(jitter_us),
        })
    }
}

#[expect(clippy::cast_precision_loss, reason = "jitters and delays are small")]
fn milliseconds(micros: u64) -> f32 {
    micros as f32 / 1000.0
}

/// The length of new samples in a call of this age.
fn step_at(offset: Duration) -> Duration {
    let mut step = FIRST_STEP;
    while offset > step * MAX_SAMPLES as u32 {
        step *= 2;
    }
    step
}

fn merge_neighbours(samples: &[QualitySample]) -> Vec<QualitySample> {
    let mut merged: Vec<QualitySample> = Vec::with_capacity(MAX_SAMPLES);
    for &[first, second] in samples.as_chunks().0 {
        let begin = merged.last().map_or(Duration::ZERO, |last| last.offset);
        let whole = second
            .offset
            .saturating_sub(begin)
            .max(Duration::from_nanos(1));
        let weight = first.offset.saturating_sub(begin).div_duration_f32(whole);
        merged.push(QualitySample {
            offset: second.offset,
            received: mean(first.received, second.received, weight),
            sent: mean(first.sent, second.sent, weight),
        });
    }
    merged
}

/// `weight` is the share of `first`, 0 to 1.
fn mean(first: Option<Impairment>, second: Option<Impairment>, weight: f32) -> Option<Impairment> {
    let (Some(first), Some(second)) = (first, second) else {
        return first.or(second);
    };
    Some(Impairment {
        loss: first.loss * weight + second.loss * (1.0 - weight),
        jitter_ms: first.jitter_ms * weight + second.jitter_ms * (1.0 - weight),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The report of a call that loses every tenth packet from the peer after its first hour, and none to the peer.
    fn report(seconds: u32) -> LegReport {
        let lost = u64::from(seconds.saturating_sub(3_600)) * 5;
        LegReport {
            packets_in: u64::from(seconds) * 50 - lost,
            lost,
            peer: Some(PeerReport {
                packets_out: seconds * 50,
                jitter_us: 8_000,
                ..PeerReport::default()
            }),
            ..LegReport::default()
        }
    }

    #[test]
    fn long_call_keeps_its_course_in_few_samples() {
        let mut meter = QualityMeter::default();
        let mut samples = Vec::new();
        for seconds in (3..7_200).step_by(3) {
            meter.add(
                &mut samples,
                &report(seconds),
                Duration::from_secs(seconds.into()),
            );
            assert!(samples.len() <= MAX_SAMPLES);
        }
        meter.finish(&mut samples, &report(7_200), Duration::from_secs(7_200));
        assert!(samples.len() > MAX_SAMPLES / 2, "{}", samples.len());
        assert_eq!(
            samples.last().map(|last| last.offset.as_secs()),
            Some(7_200)
        );
        let mut begin = 0;
        for sample in samples {
            let end = sample.offset.as_secs();
            let loss = sample.received.expect("audio").loss;
            assert!(end - begin <= 330, "{begin} to {end}");
            assert!(end > 3_600 || loss == 0.0, "{sample:?}");
            assert!(begin < 3_600 || (loss - 0.1).abs() < 0.001, "{sample:?}");
            assert!((sample.sent.expect("reports").jitter_ms - 8.0).abs() < 0.001);
            begin = end;
        }
    }

    #[test]
    fn short_and_idle_calls_allocate_nothing() {
        for (report, seconds) in [(report(4), 4), (LegReport::default(), 100)] {
            let mut meter = QualityMeter::default();
            let mut samples = Vec::new();
            meter.add(&mut samples, &report, Duration::from_secs(seconds));
            meter.finish(&mut samples, &report, Duration::from_secs(seconds));
            assert_eq!(samples.capacity(), 0);
        }
    }
}
