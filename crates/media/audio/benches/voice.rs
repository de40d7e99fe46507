//! Runs the detectors that are written in Rust for `tests/audio/voice_activity`, which compares them with others.
//!
//! The argument names the detector. Standard input has 16-bit little-endian samples at 8 kHz. The first line of the output has
//! `1` or `0` for each frame of 20 ms, and the second one the seconds that this took. `machine` prints its result and its frame.

#![expect(clippy::print_stdout, reason = "a bench prints its figures")]

use std::io::{self, Read};
use std::time::Instant;

use nnnoiseless::DenoiseState;
use tandem_audio::{
    MachineDetector, ROOM_FRAME, SpeechDetector, Upsampler, VoiceDetector, level_below,
};
use tandem_model::MachineDetection;

const RATE: u32 = 8_000;
type Frame = [i16; 160];

fn main() -> io::Result<()> {
    let Some(name) = std::env::args()
        .nth(1)
        .filter(|name| !name.starts_with('-'))
    else {
        println!("run this bench with `cargo xtask long voice`");
        return Ok(());
    };
    let mut octets = Vec::new();
    io::stdin().read_to_end(&mut octets)?;
    let samples = Vec::from_iter(octets.as_chunks().0.iter().copied().map(i16::from_le_bytes));
    let frames = samples.as_chunks().0;
    match name.as_str() {
        "level" => {
            let mut detector = SpeechDetector::default();
            show(frames, |frame| detector.hears_sound(level_below(frame)));
        }
        "voice" => {
            let mut detector = VoiceDetector::default();
            show(frames, |frame| {
                detector.hears_voice(frame, level_below(frame))
            });
        }
        "rnnoise" => show(frames, rnnoise()),
        "machine" => show_answer(frames),
        _ => {
            return Err(io::Error::other(format!(
                "unknown detector {name}: use level, voice, rnnoise or machine"
            )));
        }
    }
    Ok(())
}

fn rnnoise() -> impl FnMut(&Frame) -> bool {
    let mut upsampler = Upsampler::new(RATE);
    let mut state = DenoiseState::new();
    move |frame| {
        let mut raised = [0; ROOM_FRAME];
        upsampler.process(frame, &mut raised);
        let sum: f32 = raised
            .map(f32::from)
            .chunks(DenoiseState::FRAME_SIZE)
            .map(|half| state.process_frame(&mut [0.0; DenoiseState::FRAME_SIZE], half))
            .sum();
        sum / 2.0 >= 0.5
    }
}

fn show(frames: &[Frame], mut has_voice: impl FnMut(&Frame) -> bool) {
    let start = Instant::now();
    let marks: String = frames
        .iter()
        .map(|frame| if has_voice(frame) { '1' } else { '0' })
        .collect();
    println!("{marks}\n{}", start.elapsed().as_secs_f64());
}

fn show_answer(frames: &[Frame]) {
    let mut detector = MachineDetector::new(MachineDetection::default());
    for (index, frame) in frames.iter().enumerate() {
        if let Some(result) = detector.detect(frame[..].into()) {
            println!("{result:?}\n{index}");
            return;
        }
    }
    println!("Unknown\n{}", frames.len());
}
