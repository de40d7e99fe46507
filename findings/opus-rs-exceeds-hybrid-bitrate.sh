#!/usr/bin/env bash
# opus-rs 0.1.40 (Rust) exceeds the bitrate that it is given when it encodes mono speech at 48 kHz and 32 kbit/s, in hybrid mode.
# The signal below takes 39 kbit/s, and recorded speech 42. ropus 0.12.18, another port of libopus, keeps to the bitrate with both.
# Expected: the average stays near the bitrate that is set, as a receiver asks with `maxaveragebitrate` (RFC 7587 §6.1).
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cargo init -q --name finding
cargo add -q opus-rs@=0.1.40 ropus@=0.12.18
cat > src/main.rs <<'RUST'
fn main() {
    // Five seconds of a vowel-like buzz, whose pitch and level move, with breath noise.
    let (mut phase, mut noise) = (0.0_f32, 1_i32);
    let voice = |at: u32| {
        let time = at as f32 / 48_000.0;
        phase = (phase + (140.0 + 30.0 * (5.0 * time).sin()) / 48_000.0).fract();
        noise = noise.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (((phase - 0.5) * 8_000.0 + (noise >> 21) as f32) * (1.2 + (19.0 * time).sin())) as i16
    };
    let samples: Vec<i16> = (0..240_000).map(voice).collect();
    let kilobits = |encode: &mut dyn FnMut(&[i16], &mut [u8]) -> usize| {
        samples.chunks(960).map(|frame| encode(frame, &mut [0; 1275])).sum::<usize>() * 8 / 5_000
    };
    let mut one = opus_rs::OpusEncoder::new(48_000, 1, opus_rs::Application::Voip).unwrap();
    one.bitrate_bps = 32_000;
    let other = ropus::Encoder::builder(48_000, ropus::Channels::Mono, ropus::Application::Voip);
    let mut other = other.bitrate(ropus::Bitrate::Bits(32_000)).build().unwrap();
    let one = kilobits(&mut |frame, packet| one.encode_i16(frame, 960, packet).unwrap());
    let other = kilobits(&mut |frame, packet| other.encode(frame, packet).unwrap());
    println!("set to 32 kbit/s | opus-rs 0.1.40: {one} | ropus 0.12.18: {other}");
    assert!(one >= 38 && other <= 32, "the behaviour has changed");
}
RUST
cargo run -q
