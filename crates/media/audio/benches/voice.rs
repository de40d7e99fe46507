//! Runs the detectors of a call over a sound, for `tests/audio/voice_activity`.
//!
//! Standard input has 16-bit little-endian samples at 8 kHz. Each line of the output has an event and its frame of 20 ms.
//! The argument says what the call does:
//!
//! - `machine` and `message-end` detect an answering machine.
//! - `question` listens for an answer, and `prompt` does so while a prompt plays.

#![expect(clippy::print_stdout, reason = "a bench prints its figures")]

use std::io::{self, Read};

use tandem_audio::{Endpointer, Endpointing, MachineDetector, PcmFrame, Prompt, VoiceEvent};
use tandem_model::MachineDetection;

const RATE: u32 = 8_000;
type Frame = [i16; 160];

fn main() -> io::Result<()> {
    let Some(mode) = std::env::args()
        .nth(1)
        .filter(|mode| !mode.starts_with('-'))
    else {
        println!("run this bench with `cargo xtask long voice`");
        return Ok(());
    };
    let mut octets = Vec::new();
    io::stdin().read_to_end(&mut octets)?;
    let samples = Vec::from_iter(octets.as_chunks().0.iter().copied().map(i16::from_le_bytes));
    let frames = samples.as_chunks().0;
    match mode.as_str() {
        "machine" | "message-end" => {
            let settings = MachineDetection {
                awaits_message_end: mode == "message-end",
                ..MachineDetection::default()
            };
            show_answer(frames, settings);
        }
        "question" => show_events(frames, &[]),
        "prompt" => show_events(frames, Prompt::TestCall.samples()),
        _ => {
            return Err(io::Error::other(format!(
                "unknown mode {mode}: use machine, message-end, question or prompt"
            )));
        }
    }
    Ok(())
}

fn show_events(frames: &[Frame], prompt: &[i16]) {
    let mut endpointer = Endpointer::new(Endpointing::default(), RATE);
    let mut prompt = prompt.chunks_exact(Prompt::RATE as usize / 50).cycle();
    for (index, frame) in frames.iter().enumerate() {
        endpointer.push_prompt(prompt.next().map(PcmFrame::from));
        for event in endpointer.push(frame[..].into()) {
            let name = match event {
                VoiceEvent::Began => "began",
                VoiceEvent::BargeIn => "barge-in",
                VoiceEvent::Ended(utterance) if utterance.is_doubtful() => "doubtful",
                VoiceEvent::Ended(_) => "speech",
                VoiceEvent::Cancelled => "cancelled",
            };
            println!("{name} {index}");
        }
    }
}

fn show_answer(frames: &[Frame], settings: MachineDetection) {
    let mut detector = MachineDetector::new(settings);
    for (index, frame) in frames.iter().enumerate() {
        if let Some(result) = detector.detect(frame[..].into()) {
            println!("{result:?} {index}");
            return;
        }
    }
    println!("Unknown {}", frames.len());
}
