use crate::low_pass::kaiser_sinc;

/// The length of the resampling filter in samples of the lower rate.
const TAPS: usize = 16;
/// Filter coefficients per sample of the lower rate.
const PHASES: usize = 512;

/// Converts between any two rates. The resamplers of calls are faster, but only know whole ratios.
pub(super) fn resampled(input: &[f32], from: usize, to: usize) -> Vec<i16> {
    if from == to {
        return input.iter().map(|sample| *sample as i16).collect();
    }
    let filter = kaiser_sinc(PHASES, TAPS);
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
