use crate::tone::Sine;

/// Amplitude of a single tone: half of full scale. Each of the two tones of a key has half of that.
const AMPLITUDE: i16 = 16_384;
/// Frequencies of the rows of a keypad, in hertz (ITU-T Q.23).
pub(crate) const ROWS: [f32; 4] = [697.0, 770.0, 852.0, 941.0];
/// Frequencies of the columns, in hertz.
pub(crate) const COLUMNS: [f32; 4] = [1209.0, 1336.0, 1477.0, 1633.0];
/// The keys by row and column.
pub(crate) const KEYS: [[char; 4]; 4] = [
    ['1', '2', '3', 'A'],
    ['4', '5', '6', 'B'],
    ['7', '8', '9', 'C'],
    ['*', '0', '#', 'D'],
];

/// A tone for the caller. Call progress tones are the European ones of ETSI TR 101 041-2, at 425 Hz.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Signal {
    /// Dial tone: continuous.
    Dial,
    /// Ringback tone: 1 s on, 4 s off.
    Ringback,
    /// Busy tone: 0.5 s on, 0.5 s off.
    Busy,
    /// DTMF tone, continuous: `0` to `9`, `*`, `#`, `A` to `D`. Any other character is silent.
    Key(char),
}

/// Generates the samples of a [`Signal`].
pub struct SignalTone {
    signal: Signal,
    sines: [Sine; 2],
    /// The tone is on for the first `on_samples` of each cycle.
    on_samples: usize,
    cycle_samples: usize,
    cycle_position: usize,
}

impl SignalTone {
    /// The start of a signal, at a sample rate in hertz.
    #[must_use]
    pub fn new(signal: Signal, rate: u32) -> Self {
        let second = usize::try_from(rate).unwrap_or(8_000);
        let (on_samples, cycle_samples) = match signal {
            Signal::Dial | Signal::Key(_) => (second, second),
            Signal::Ringback => (second, 5 * second),
            Signal::Busy => (second / 2, second),
        };
        let (hertz, amplitude) = match signal {
            Signal::Key(key) => (key_hertz(key), AMPLITUDE / 2),
            Signal::Dial | Signal::Ringback | Signal::Busy => ([425.0, 0.0], AMPLITUDE),
        };
        Self {
            signal,
            sines: hertz.map(|hertz| Sine::new(hertz, rate, amplitude)),
            on_samples,
            cycle_samples,
            cycle_position: 0,
        }
    }

    #[must_use]
    pub fn signal(&self) -> Signal {
        self.signal
    }

    /// The tone and the pause after it.
    pub(crate) fn into_cycle(mut self) -> Vec<i16> {
        let mut samples = vec![0; self.cycle_samples];
        self.fill(&mut samples);
        samples
    }

    /// Writes the next samples.
    pub fn fill(&mut self, samples: &mut [i16]) {
        let [one, other] = &mut self.sines;
        for sample in samples {
            let mut both = [[0; 1]; 2];
            if self.cycle_position < self.on_samples {
                one.fill(&mut both[0]);
                other.fill(&mut both[1]);
            }
            *sample = both[0][0] + both[1][0];
            self.cycle_position = (self.cycle_position + 1) % self.cycle_samples;
        }
    }
}

/// The two frequencies of a key, or zeros for an unknown character.
fn key_hertz(key: char) -> [f32; 2] {
    for (row, keys) in ROWS.into_iter().zip(KEYS) {
        if let Some(column) = keys.iter().position(|known| *known == key) {
            return [row, COLUMNS[column]];
        }
    }
    [0.0, 0.0]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tone::power;

    fn second(tone: &mut SignalTone, rate: usize) -> Vec<i16> {
        let mut samples = vec![0; rate];
        for frame in samples.chunks_mut(rate / 50) {
            tone.fill(frame);
        }
        samples
    }

    #[test]
    fn ringback_rings_one_second_of_five_at_each_rate() {
        for rate in [8_000_u16, 16_000, 48_000] {
            let mut tone = SignalTone::new(Signal::Ringback, rate.into());
            for number in 0..11 {
                let heard = power(&second(&mut tone, rate.into()), 425.0, rate.into());
                let is_ringing = number % 5 == 0;
                assert_eq!(heard > 1e7, is_ringing, "second {number}: {heard}");
                assert!(is_ringing || heard < 1.0, "second {number}: {heard}");
            }
        }
    }

    #[test]
    fn key_has_two_tones() {
        let heard = second(&mut SignalTone::new(Signal::Key('8'), 8_000), 8_000);
        for (hertz, is_there) in [
            (852.0, true),
            (1336.0, true),
            (697.0, false),
            (1477.0, false),
        ] {
            assert_eq!(power(&heard, hertz, 8_000) > 1e6, is_there, "{hertz} Hz");
        }
        let silent = second(&mut SignalTone::new(Signal::Key('x'), 8_000), 8_000);
        assert!(silent.iter().all(|sample| *sample == 0));
    }
}
