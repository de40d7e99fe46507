#!/usr/bin/env bash
# silero-vad-pure 0.1.1 (Rust) gives its model each chunk alone. Silero's own wrapper puts the last 32 samples of the previous chunk
# before it, so that the network sees four spectra and not three. With the same weights (silero-vad 6.2) and 8 kHz speech of espeak-ng,
# the crate agrees with ONNX Runtime only if that gets no context either. Against the documented use, probabilities differ by more than 0.3.
# Expected: the probabilities of Silero's wrapper, since the crate's README calls itself faithful to ONNX Runtime.
# Needs espeak-ng.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv venv
venv/bin/pip install -q --disable-pip-version-check numpy==2.4.6 onnxruntime==1.32.0
venv/bin/pip install -q --disable-pip-version-check --no-deps silero-vad==6.2.0
espeak-ng -w speech.wav "Yes. My number is four one five, five five five, zero one two two."
cargo init -q --name finding
cargo add -q silero-vad-pure@=0.1.1 --no-default-features
cat > src/main.rs <<'RUST'
use silero_vad_pure::{SampleRate, SileroVad};

fn main() {
    let octets = std::fs::read("speech.f32").unwrap();
    let samples: Vec<f32> = octets.chunks(4).map(|four| f32::from_le_bytes(four.try_into().unwrap())).collect();
    let mut detector = SileroVad::new(SampleRate::Hz8000).unwrap();
    for chunk in samples.chunks_exact(256) {
        println!("{}", detector.process(chunk).unwrap());
    }
}
RUST
venv/bin/python - <<'PYTHON'
import subprocess
import wave
from importlib.metadata import distribution

import numpy as np
import onnxruntime

with wave.open("speech.wav") as file:
    wide = np.frombuffer(file.readframes(10**7), "<i2") / 32768
    length = len(wide) * 8000 // file.getframerate()
speech = (np.fft.irfft(np.fft.rfft(wide)[: length // 2 + 1], length) * length / len(wide)).astype("<f4")
speech.tofile("speech.f32")
of_crate = np.array(subprocess.check_output(["cargo", "run", "-q"]).split(), float)
model = onnxruntime.InferenceSession(str(distribution("silero-vad").locate_file("silero_vad/data/silero_vad.onnx")))


def largest_difference(context):
    audio, state, probabilities = np.pad(speech, (context, 0)), np.zeros((2, 1, 128), "f4"), []
    for start in range(0, 256 * len(of_crate), 256):
        output, state = model.run(None, {"input": audio[None, start : start + context + 256], "state": state, "sr": np.array(8000)})
        probabilities.append(output.item())
    return np.abs(of_crate - probabilities).max()


without, documented = largest_difference(0), largest_difference(32)
print(f"largest difference from ONNX Runtime: {without:.5f} without context, {documented:.2f} with it")
assert without < 0.001 and documented > 0.3, "the behaviour has changed"
PYTHON
