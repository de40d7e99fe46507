//! Observes the audio that a peer is sent: its quality by the peer's reports, and the beginning of speech.

use tandem_audio::{Decoder, EDGE_FRAME, level_below};
use tandem_rtp_proto::{Codec, ReceptionReport};

use crate::event::PeerReport;
use crate::stats::score;

/// Audio that is at most this many dB below full scale counts as speech. Comfort noise and ambient sounds are quieter.
const SPEECH_BELOW: u8 = 45;
/// The most payloads that are decoded in search of speech: two minutes of 20 ms.
const MAX_EXAMINED: u16 = 6_000;
/// A longer round trip comes from a wrong report or from a step of the clock.
const MAX_ROUND_TRIP_US: u32 = 10_000_000;
/// The sign bit of the cumulative loss, which duplicates make negative (RFC 3550 §6.4.1).
const NEGATIVE_LOSS: u32 = 1 << 23;

/// The peer's last report, and the search for speech in the audio for the peer.
#[derive(Default)]
pub(crate) struct SentAudio {
    report: Option<PeerReport>,
    search: Option<Box<SpeechSearch>>,
    has_found_speech: bool,
}

impl SentAudio {
    pub(crate) fn report(&self) -> Option<PeerReport> {
        self.report
    }

    /// Takes a report that has arrived at the NTP time `ntp`, after `packets_out` packets were sent.
    pub(crate) fn take_report(
        &mut self,
        report: ReceptionReport,
        codec: Codec,
        packets_out: u64,
        ntp: u64,
    ) {
        let packets_out = u32::try_from(packets_out).unwrap_or(u32::MAX);
        let lost = if report.lost < NEGATIVE_LOSS {
            report.lost.min(packets_out)
        } else {
            0
        };
        let jitter_us = u64::from(report.jitter) * 1_000_000 / u64::from(codec.clock());
        let former_round_trip = self.report.and_then(|former| former.round_trip_us);
        self.report = Some(PeerReport {
            packets_out,
            lost,
            jitter_us: u32::try_from(jitter_us).unwrap_or(u32::MAX),
            round_trip_us: round_trip_us(report, ntp).or(former_round_trip),
            mos_hundredths: score(codec, lost.into(), packets_out.into(), jitter_us),
        });
    }

    pub(crate) fn await_speech(&mut self, codec: Codec) {
        self.search = Some(Box::new(SpeechSearch {
            decoder: Decoder::without_concealment(codec),
            goal: Goal::Speech { examined: 0 },
        }));
    }

    pub(crate) fn await_sound(&mut self, codec: Codec) {
        self.search = Some(Box::new(SpeechSearch {
            decoder: Decoder::without_concealment(codec),
            goal: Goal::Sound,
        }));
    }

    /// Whether the audio of the room counts although the peer hears something else.
    pub(crate) fn awaits_sound(&self) -> bool {
        self.search
            .as_ref()
            .is_some_and(|search| matches!(search.goal, Goal::Sound))
    }

    /// Looks for the awaited sound in 20 ms of the room that the peer is not sent.
    pub(crate) fn examine_unsent(&mut self, samples: &[i16]) {
        if self.awaits_sound() && level_below(samples) <= SPEECH_BELOW {
            self.has_found_speech = true;
            self.search = None;
        }
    }

    /// Looks for speech in a payload of any length, if speech is awaited.
    pub(crate) fn examine(&mut self, codec: Codec, payload: &[u8]) {
        let Some(search) = &mut self.search else {
            return;
        };
        self.has_found_speech = search.has_speech(codec, payload);
        let has_expired = match &mut search.goal {
            Goal::Speech { examined } => {
                *examined += 1;
                *examined >= MAX_EXAMINED
            }
            Goal::Sound => false,
        };
        if self.has_found_speech || has_expired {
            self.search = None;
        }
    }

    /// Whether the awaited speech was found. Returns `true` once.
    pub(crate) fn take_speech(&mut self) -> bool {
        std::mem::take(&mut self.has_found_speech)
    }
}

/// The payloads are decoded again, because a gateway only forwards those of a room on another node.
struct SpeechSearch {
    decoder: Decoder,
    goal: Goal,
}

enum Goal {
    /// Speech that the peer is sent, with the number of payloads that had none.
    Speech { examined: u16 },
    /// Any sound of the room, also behind music.
    Sound,
}

impl SpeechSearch {
    fn has_speech(&mut self, codec: Codec, payload: &[u8]) -> bool {
        if self.decoder.codec() != codec {
            self.decoder = Decoder::without_concealment(codec);
        }
        if codec == Codec::Opus {
            return !payload.is_empty() && self.is_loud(payload);
        }
        payload.chunks(Codec::FRAME_OCTETS).any(|part| {
            // The decoder takes whole frames. A part of 10 ms has the same level when it is repeated.
            let frame: [u8; Codec::FRAME_OCTETS] = std::array::from_fn(|at| part[at % part.len()]);
            self.is_loud(&frame)
        })
    }

    fn is_loud(&mut self, frame: &[u8]) -> bool {
        let mut samples = [0; EDGE_FRAME];
        level_below(self.decoder.decode(frame, &mut samples)) <= SPEECH_BELOW
    }
}

/// The time since the sender report that `report` names, without the time that it has spent at the peer.
fn round_trip_us(report: ReceptionReport, ntp: u64) -> Option<u32> {
    if report.last_report == 0 {
        return None;
    }
    // All three times are in 1/65536 s.
    let [_, _, high, low, more, less, _, _] = ntp.to_be_bytes();
    let arrival = u32::from_be_bytes([high, low, more, less]);
    let since_sent = arrival.wrapping_sub(report.last_report);
    let units = since_sent.checked_sub(report.delay)?;
    let micros = u32::try_from(u64::from(units) * 1_000_000 / 65_536).ok()?;
    (micros <= MAX_ROUND_TRIP_US).then_some(micros)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The times are those of RFC 3550, figure 2.
    #[test]
    fn report_gives_loss_jitter_and_round_trip() {
        let report = ReceptionReport {
            lost: 90,
            jitter: 240,
            last_report: 0xb705_2000,
            delay: 0x0005_4000,
            ..ReceptionReport::default()
        };
        let mut sent = SentAudio::default();
        sent.take_report(report, Codec::Pcmu, 1_000, 0xb710_8000 << 16);
        let read = sent.report().expect("a report");
        assert_eq!((read.lost, read.jitter_us), (90, 30_000));
        assert_eq!(read.round_trip_us, Some(6_125_000));
        assert!((300..360).contains(&read.mos_hundredths), "{read:?}");
    }

    #[test]
    fn impossible_values_of_a_report_are_bounded() {
        for (lost, expected) in [(0xff_fffe, 0), (5_000, 100)] {
            let report = ReceptionReport {
                lost,
                jitter: u32::MAX,
                last_report: 1,
                delay: u32::MAX,
                ..ReceptionReport::default()
            };
            let mut sent = SentAudio::default();
            sent.take_report(report, Codec::Pcmu, 100, 7 << 32);
            let read = sent.report().expect("a report");
            assert_eq!((read.lost, read.round_trip_us), (expected, None));
        }
    }

    #[test]
    fn unsent_audio_counts_only_as_sound() {
        let loud = [4_000; 160];
        let mut sent = SentAudio::default();
        sent.await_speech(Codec::Pcmu);
        sent.examine_unsent(&loud);
        assert!(!sent.take_speech());
        sent.await_sound(Codec::Pcmu);
        for _ in 0..=MAX_EXAMINED {
            sent.examine(Codec::Pcmu, &[]);
        }
        sent.examine_unsent(&[0; 160]);
        assert!(!sent.take_speech());
        sent.examine_unsent(&loud);
        assert!(sent.take_speech());
    }

    #[test]
    fn speech_is_found_once_in_packets_of_any_length() {
        for octets in [80, 160, 240] {
            let loud = vec![0xa0; octets];
            let mut sent = SentAudio::default();
            sent.await_speech(Codec::Pcmu);
            sent.examine(Codec::Pcmu, &[]);
            sent.examine(Codec::Pcmu, &vec![0xfe; octets]);
            assert!(!sent.take_speech());
            sent.examine(Codec::Pcmu, &loud);
            assert!(sent.take_speech());
            sent.examine(Codec::Pcmu, &loud);
            assert!(!sent.take_speech());
        }
    }
}
