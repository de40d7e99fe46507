use std::sync::LazyLock;

use crate::frame::frame_len;
use crate::low_pass::kaiser_sinc;
use crate::{EDGE_FRAME, Resampler};

/// The rates that the faster resampler of calls knows, in hertz.
const CALL_RATES: [u32; 4] = [8_000, 16_000, 24_000, 48_000];
/// The length of the filter for other rates, in samples of the lower rate.
const TAPS: usize = 16;
/// Filter coefficients per sample of the lower rate.
const PHASES: usize = 512;

/// Converts between two rates in hertz. `to` is one of [`CALL_RATES`].
pub(super) fn resampled(input: &[f32], from: u32, to: u32) -> Vec<i16> {
    if CALL_RATES.contains(&from) {
        by_frames(input, from, to)
    } else {
        by_interpolation(input, from as usize, to as usize)
    }
}

fn by_frames(input: &[f32], from: u32, to: u32) -> Vec<i16> {
    let len = (input.len() * to as usize).div_ceil(from as usize);
    let mut samples = Vec::from_iter(input.iter().map(|sample| *sample as i16));
    samples.resize(input.len().next_multiple_of(frame_len(from)), 0);
    let mut resampler = Resampler::new(from, to);
    let mut converted = [0; EDGE_FRAME];
    let mut output = Vec::with_capacity(len + EDGE_FRAME);
    for frame in samples.chunks(frame_len(from)) {
        output.extend_from_slice(resampler.process(frame, &mut converted));
    }
    output.truncate(len);
    output
}

fn by_interpolation(input: &[f32], from: usize, to: usize) -> Vec<i16> {
    static FILTER: LazyLock<Vec<f32>> = LazyLock::new(|| kaiser_sinc(PHASES, TAPS));
    let filter = &*FILTER;
    // The distance of two inputs in the filter, and half of the filter's length in inputs.
    let step = (PHASES * from.min(to)) as f64 / from as f64;
    let reach = filter.len() as f64 / 2.0 / step;
    let output = |index: usize| {
        let start = index as f64 * from as f64 / to as f64 - reach;
        let first = start.ceil().max(0.0);
        let mut at = (first - start) * step;
        let mut sum = 0.0;
        for sample in input.iter().skip(first as usize) {
            let Some(tap) = filter.get(at as usize) else {
                break;
            };
            sum += sample * tap;
            at += step;
        }
        (sum * step as f32).round() as i16
    };
    (0..(input.len() * to).div_ceil(from)).map(output).collect()
}
