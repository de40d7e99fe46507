//! Statistics of received audio.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, SystemTime};

use anyhow::{Result, ensure};
use rtc::rtp::Packet;
use serde_json::{Value, json};
use tandem_audio::level_below;
use tandem_loadtest::histogram::Histogram;
use tandem_rtp_proto::Codec;
use tokio::time::{Instant, sleep};

use crate::TIMEOUT;
use crate::narrow::NarrowDecoder;
use crate::observer::Observer;
use crate::speech::{self, FRAME_TIME, SPEECH_LEVEL};

/// The share of a measurement during which each stream must carry speech.
const MIN_SPEECH_SHARE: f64 = 0.8;

/// Shared by all receivers of one measurement.
#[derive(Clone, Default)]
pub struct Reception(Arc<Mutex<Counts>>);

#[derive(Default)]
struct Counts {
    received: u32,
    /// According to the sequence numbers.
    expected: u32,
    /// For each stream.
    speech_frames: Vec<u32>,
    delay: Histogram,
}

/// Counts the streams of one receiver.
pub struct Receiver {
    reception: Reception,
    /// By SSRC.
    streams: HashMap<u32, Stream>,
}

struct Stream {
    /// In [`Counts::speech_frames`].
    index: usize,
    decoder: NarrowDecoder,
    highest: Option<u16>,
}

impl Observer for Receiver {
    fn received(&mut self, codec: Codec, packet: &Packet, _: SystemTime) {
        let mut counts = self.reception.counts();
        let stream = self.streams.entry(packet.header.ssrc);
        let stream = stream.or_insert_with(|| counts.add_stream());
        let delay = speech::age(&packet.payload).filter(|_| codec == Codec::Opus);
        // A stamped packet is the generator's own speech, and needs no decoding.
        let is_speech = delay.is_some()
            || level_below(&stream.decoder.decode(codec, &packet.payload)) <= SPEECH_LEVEL;
        counts.received += 1;
        counts.speech_frames[stream.index] += u32::from(is_speech);
        let number = packet.header.sequence_number;
        let step = stream
            .highest
            .map_or(1, |highest| number.wrapping_sub(highest));
        if step.cast_signed() > 0 {
            stream.highest = Some(number);
            counts.expected += u32::from(step);
        }
        if let Some(delay) = delay {
            counts.delay.add(delay);
        }
    }
}

impl Reception {
    pub fn receiver(&self) -> Receiver {
        Receiver {
            reception: self.clone(),
            streams: HashMap::new(),
        }
    }

    /// Waits until this many streams have carried speech, for at most [`TIMEOUT`].
    pub async fn wait_for_speech(&self, streams: usize) -> Result<()> {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let heard = self.counts().streams_with_speech(1.0);
            if heard >= streams {
                return Ok(());
            }
            ensure!(
                Instant::now() < deadline,
                "only {heard} of {streams} streams carry speech"
            );
            sleep(Duration::from_millis(2)).await;
        }
    }

    /// Sets all counts to zero, and keeps the streams.
    pub fn reset(&self) {
        let mut counts = self.counts();
        *counts = Counts {
            speech_frames: vec![0; counts.speech_frames.len()],
            ..Counts::default()
        };
    }

    /// The figures since the reset. Fails if streams were interrupted, because the server then did less work.
    pub fn report(&self, streams: usize, elapsed: Duration, cpu: Duration) -> Result<Value> {
        let counts = self.counts();
        let frames = elapsed.div_duration_f64(FRAME_TIME);
        let heard = counts.streams_with_speech(frames * MIN_SPEECH_SHARE);
        ensure!(
            heard == streams,
            "{heard} of {streams} streams carried speech throughout; if the machine is overloaded, lower --rooms"
        );
        let lost = counts.expected.saturating_sub(counts.received);
        Ok(json!({
            "packets": counts.received,
            "loss_percent": 100.0 * f64::from(lost) / f64::from(counts.expected),
            "delay_p50_ms": counts.delay.percentile_ms(0.5),
            "delay_p99_ms": counts.delay.percentile_ms(0.99),
            "cpu_us_per_packet": cpu.as_secs_f64() * 1e6 / f64::from(counts.received),
        }))
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        self.0.lock().expect("counting does not panic")
    }
}

impl Counts {
    fn add_stream(&mut self) -> Stream {
        self.speech_frames.push(0);
        Stream {
            index: self.speech_frames.len() - 1,
            decoder: NarrowDecoder::new(),
            highest: None,
        }
    }

    fn streams_with_speech(&self, min_frames: f64) -> usize {
        let streams = self.speech_frames.iter();
        streams
            .filter(|frames| f64::from(**frames) >= min_frames)
            .count()
    }
}
