use crate::frame::frame_len;
use crate::{Downsampler, EDGE_FRAME, PcmFrame, ROOM_FRAME, ROOM_RATE, Upsampler};

/// Converts a stream between any two of 8, 16, 24 and 48 kHz. It goes by way of 48 kHz, unless the new rate is a multiple
/// of the old one.
pub struct Resampler {
    from: u32,
    to: u32,
    up: Option<Box<Upsampler>>,
    down: Option<Box<Downsampler>>,
}

impl Resampler {
    /// Both rates are in hertz.
    #[must_use]
    pub fn new(from: u32, to: u32) -> Self {
        Self {
            from,
            to,
            up: (from != to && from != ROOM_RATE).then(|| Box::new(Upsampler::new(from))),
            down: (!to.is_multiple_of(from)).then(|| Box::new(Downsampler::new(to))),
        }
    }

    /// Converts 20 ms.
    pub fn process<'a>(&mut self, input: &[i16], output: &'a mut [i16; EDGE_FRAME]) -> &'a [i16] {
        let Some(down) = &mut self.down else {
            let output = &mut output[..frame_len(self.to)];
            raise(self.up.as_deref_mut(), input, output);
            return output;
        };
        let mut wide = [0; ROOM_FRAME];
        raise(self.up.as_deref_mut(), input, &mut wide);
        down.process(&wide, output)
    }
}

/// Without an upsampler, the input has the rate of the output.
fn raise(up: Option<&mut Upsampler>, input: &[i16], output: &mut [i16]) {
    match up {
        Some(up) => up.process(input, output),
        None => output.copy_from_slice(input),
    }
}

/// Brings a stream to a wanted rate. Both rates may change, and it has no state while they are equal.
#[derive(Default)]
pub struct RateConverter(Option<Box<Resampler>>);

impl RateConverter {
    /// Converts 20 ms in place. `rate` is in hertz.
    pub fn convert(&mut self, frame: &mut PcmFrame, rate: u32) {
        let from = frame.rate();
        self.0.take_if(|old| old.from != from || old.to != rate);
        if from == rate {
            return;
        }
        let resampler = self
            .0
            .get_or_insert_with(|| Box::new(Resampler::new(from, rate)));
        *frame = PcmFrame::written_by(|output| resampler.process(frame, output));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::level_below;
    use crate::tone::Sine;

    const RATES: [u32; 4] = [8_000, 16_000, 24_000, 48_000];

    #[test]
    fn tone_keeps_its_level_between_all_rates() {
        let mut converter = RateConverter::default();
        for from in RATES {
            for to in RATES {
                let mut sine = Sine::new(1_000.0, from, 10_000);
                let mut next = || {
                    let mut frame = PcmFrame::silence(from);
                    sine.fill(&mut frame);
                    converter.convert(&mut frame, to);
                    frame
                };
                next();
                let frame = next();
                assert_eq!(frame.rate(), to);
                assert_eq!(level_below(&frame), 13, "{from} to {to}");
            }
        }
    }
}
