#!/usr/bin/env bash
# opus-rs 0.1.40 (Rust) folds frequencies above 4 kHz into the speech band when it decodes hybrid packets at 8 kHz.
# A tone at 6 kHz comes out at its full level, -15 dBov. ropus 0.12.18, another port of libopus, leaves -70 dBov of it.
# Recorded full-band speech loses 0.4 of PESQ by that.
# Expected: a decoder at a lower rate leaves the higher frequencies out (RFC 6716 §2, §4.2.9).
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cargo init -q --name finding
cargo add -q opus-rs@=0.1.40 ropus@=0.12.18
cat > src/main.rs <<'RUST'
fn main() {
    // Two seconds of a tone at 6 kHz, which audio at 8 kHz cannot contain.
    let tone = |at: u32| (8_000.0 * (std::f32::consts::TAU * (at % 8) as f32 / 8.0).sin()) as i16;
    let samples: Vec<i16> = (0..96_000).map(tone).collect();
    let encoder = ropus::Encoder::builder(48_000, ropus::Channels::Mono, ropus::Application::Voip);
    let mut encoder = encoder.bitrate(ropus::Bitrate::Bits(24_000)).signal(ropus::Signal::Voice).build().unwrap();
    let mut one = opus_rs::OpusDecoder::new(8_000, 1).unwrap();
    let mut other = ropus::Decoder::new(8_000, ropus::Channels::Mono).unwrap();
    let (mut heard, mut other_heard) = ([0.0_f32; 160], [0.0_f32; 160]);
    let mut packet = [0; 1275];
    for frame in samples.chunks(960) {
        let length = encoder.encode(frame, &mut packet).unwrap();
        one.decode(&packet[..length], 160, &mut heard).unwrap();
        other.decode_float(&packet[..length], &mut other_heard, ropus::DecodeMode::Normal).unwrap();
    }
    let level = |frame: [f32; 160]| 10.0 * (frame.iter().map(|x| x * x).sum::<f32>() / 160.0 + 1e-12).log10();
    let (one, other) = (level(heard), level(other_heard));
    println!("configuration {} | opus-rs 0.1.40: {one:.0} dBov | ropus 0.12.18: {other:.0} dBov", packet[0] >> 3);
    assert!(one > other + 20.0, "the behaviour has changed");
}
RUST
cargo run -q
