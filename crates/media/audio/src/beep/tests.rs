use tandem_rtp_proto::Codec;

use super::*;
use crate::tone::Sine;
use crate::{Decoder, EDGE_FRAME, Encoder, Prompt, Ringback, Signal, SignalTone};

const RATE: u32 = 8_000;

fn tone(hertz: f32, ms: usize, rate: u32) -> Vec<i16> {
    let mut samples = vec![0; ms * usize::try_from(rate / 1_000).expect("small")];
    Sine::new(hertz, rate, 4_000).fill(&mut samples);
    samples
}

/// The beeps in this audio, which silence follows.
fn beeps(samples: &[i16], rate: u32) -> usize {
    let mut detector = BeepDetector::default();
    let frames = samples.chunks_exact(usize::try_from(rate / 50).expect("small"));
    let frames = frames.chain([[].as_slice(); 35]);
    frames.filter(|frame| detector.detect(frame, rate)).count()
}

fn through(codec: Codec, samples: &[i16]) -> Vec<i16> {
    let mut encoder = Encoder::new(codec);
    let mut decoder = Decoder::new(codec);
    let mut heard = Vec::new();
    for frame in samples.chunks_exact(codec.frame_samples()) {
        let mut payload = [0; Codec::FRAME_OCTETS];
        let length = encoder.encode(frame, &mut payload);
        heard.extend(decoder.decode(&payload[..length], &mut [0; EDGE_FRAME]));
    }
    heard
}

#[test]
fn beeps_of_any_pitch_pass_every_codec() {
    for codec in Codec::ALL {
        let rate = codec.sample_rate();
        for hertz in [500.0, 620.0, 850.0, 1_000.0, 1_400.0, 2_000.0] {
            for ms in [180, 500, 2_000] {
                let audio = [
                    tone(0.0, 107, rate),
                    tone(hertz, ms, rate),
                    tone(0.0, 200, rate),
                ];
                let heard = through(codec, &audio.concat());
                assert_eq!(beeps(&heard, rate), 1, "{codec:?} {hertz} Hz {ms} ms");
            }
        }
    }
}

#[test]
fn beep_after_speech_on_a_noisy_line() {
    let rate = Prompt::RATE;
    let greeting = Prompt::EnterPin.samples().to_vec();
    let mut audio = [greeting, tone(1_000.0, 400, rate), tone(0.0, 300, rate)].concat();
    // About 20 dB below the beep.
    let mut state = 1_u16;
    for sample in &mut audio {
        state = state.wrapping_mul(25_173).wrapping_add(13_849);
        *sample = sample.saturating_add(state.cast_signed() / 64);
    }
    assert_eq!(beeps(&audio, rate), 1);
}

#[test]
fn speech_is_no_beep() {
    for prompt in [Prompt::EnterPin, Prompt::WrongPin, Prompt::Joining] {
        assert_eq!(beeps(prompt.samples(), Prompt::RATE), 0, "{prompt:?}");
    }
}

#[test]
fn keys_and_ringback_are_no_beeps() {
    let ringbacks = [
        Ringback::Etsi,
        Ringback::Us,
        Ringback::Uk,
        Ringback::Jp,
        Ringback::Au,
    ];
    let keys = "159D".chars().map(Signal::Key);
    for signal in ringbacks.map(Signal::Ringback).into_iter().chain(keys) {
        let mut samples = vec![0; 16_000];
        SignalTone::new(signal, RATE).fill(&mut samples);
        assert_eq!(beeps(&samples, RATE), 0, "{signal:?}");
    }
}

#[test]
fn tones_of_france_and_china_are_no_beeps() {
    let cadence = |hertz, on, off| {
        [tone(hertz, on, RATE), tone(0.0, off, RATE)]
            .concat()
            .repeat(3)
    };
    for (hertz, on, off) in [
        (440.0, 1_500, 3_500),
        (450.0, 1_000, 4_000),
        (440.0, 500, 500),
        (450.0, 350, 350),
    ] {
        assert_eq!(
            beeps(&cadence(hertz, on, off), RATE),
            0,
            "{hertz} Hz, {on} ms"
        );
    }
    for ms in [180, 500] {
        assert_eq!(beeps(&tone(440.0, ms, RATE), RATE), 1, "{ms} ms");
    }
}

#[test]
fn other_tones_are_no_beeps() {
    let special_information = [950.0, 1_400.0, 1_800.0].map(|hertz| tone(hertz, 330, RATE));
    for (name, audio) in [
        ("click", tone(1_000.0, 80, RATE)),
        ("busy", tone(425.0, 500, RATE)),
        ("fax", tone(2_100.0, 2_000, RATE)),
        ("test tone", tone(1_000.0, 4_000, RATE)),
        ("special information", special_information.concat()),
    ] {
        assert_eq!(beeps(&audio, RATE), 0, "{name}");
    }
}
