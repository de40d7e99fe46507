//! Loss and delay of all streams in one direction.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_audio::level_below;
use tandem_loadtest::histogram::Histogram;

use crate::narrow::{FRAME, NarrowDecoder};
use crate::source::{Match, Source};
use crate::speech::{FRAME_TIME, SPEECH_LEVEL};
use crate::tape::{Received, Tape};

/// Packets that may be in flight or unread at the edges of a measurement, and do not count as lost.
const MAX_IN_FLIGHT: usize = 10;

pub struct Direction {
    packets_per_stream: usize,
    expected: usize,
    lost: usize,
    speech: usize,
    codecs: BTreeSet<&'static str>,
    delay: Histogram,
}

impl Direction {
    /// For a measurement that took this long.
    pub fn new(elapsed: Duration) -> Self {
        Self {
            packets_per_stream: elapsed.div_duration_f64(FRAME_TIME) as usize,
            expected: 0,
            lost: 0,
            speech: 0,
            codecs: BTreeSet::new(),
            delay: Histogram::default(),
        }
    }

    /// Adds the stream that a tape has received. Without its source, the delay and skipped frames stay unknown.
    pub fn add(&mut self, tape: &Tape, source: Option<&Source>) {
        let packets = &tape.content().received;
        let mut decoder = NarrowDecoder::new();
        let decode = |packet: &Received| decoder.decode(packet.codec, &packet.payload);
        let heard: Vec<_> = packets.iter().map(decode).collect();
        let arrivals: Vec<_> = packets.iter().map(|packet| packet.at).collect();
        let matches = source.map_or(Vec::new(), |source| source.find(&heard, &arrivals));
        for one in &matches {
            self.delay.add(one.delay);
        }
        // A mixer numbers its packets without gaps even if it drops audio, and a stream that ends early has no gap.
        let missing = (self.packets_per_stream).saturating_sub(packets.len() + MAX_IN_FLIGHT);
        self.lost += gaps(packets).max(skipped(&matches)).max(missing);
        self.expected += self.packets_per_stream;
        let speech = heard.iter().filter(|one| level_below(*one) <= SPEECH_LEVEL);
        self.speech += speech.count();
        self.codecs
            .extend(packets.iter().map(|packet| packet.codec.name()));
    }

    pub fn report(&self) -> Value {
        let percent = |packets: f64| 100.0 * packets / self.expected as f64;
        json!({
            "codecs": self.codecs,
            "packets": self.expected,
            "lost": self.lost,
            "speech_percent": percent(self.speech as f64),
            "recognised_percent": (self.delay.total() > 0).then(|| percent(self.delay.total() as f64)),
            "delay_p50_ms": self.delay.percentile_ms(0.5),
            "delay_p99_ms": self.delay.percentile_ms(0.99),
        })
    }
}

/// The packets that are missing according to the sequence numbers.
fn gaps(packets: &[Received]) -> usize {
    let (Some(first), Some(last)) = (packets.first(), packets.last()) else {
        return 0;
    };
    let numbered = usize::from(last.sequence.wrapping_sub(first.sequence)) + 1;
    numbered.saturating_sub(packets.len())
}

/// The frames of the source, between the first and the last recognised one, for which no packet has arrived.
fn skipped(matches: &[Match]) -> usize {
    let (Some(first), Some(last)) = (matches.first(), matches.last()) else {
        return 0;
    };
    let sent = last.position.saturating_sub(first.position) / FRAME;
    sent.saturating_sub(last.index - first.index)
}
