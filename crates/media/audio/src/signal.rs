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

/// A tone for the caller. Dial and busy tone are the European ones of ETSI TR 101 041-2, at 425 Hz.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Signal {
    /// Dial tone: continuous.
    Dial,
    /// Ringback tone.
    Ringback(Ringback),
    /// Busy tone: 0.5 s on, 0.5 s off.
    Busy,
    /// DTMF tone, continuous: `0` to `9`, `*`, `#`, `A` to `D`. Any other character is silent.
    Key(char),
}

/// National ringback tones (ITU-T E.180, Supplement 2).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Ringback {
    /// Europe: 425 Hz, 1 s on, 4 s off.
    Etsi,
    /// North America: 440 and 480 Hz, 2 s on, 4 s off.
    Us,
    /// United Kingdom: 400 and 450 Hz, a double ring every 3 s.
    Uk,
    /// Japan: 400 Hz modulated by 16 Hz, 1 s on, 2 s off.
    Jp,
    /// Australia: 425 Hz modulated by 25 Hz, a double ring every 3 s.
    Au,
}

impl Signal {
    /// The milliseconds of one cycle, on and off in turn.
    fn cadence(self) -> &'static [usize] {
        match self {
            Self::Dial | Self::Key(_) => &[1_000],
            Self::Busy => &[500, 500],
            Self::Ringback(Ringback::Etsi) => &[1_000, 4_000],
            Self::Ringback(Ringback::Us) => &[2_000, 4_000],
            Self::Ringback(Ringback::Uk | Ringback::Au) => &[400, 200, 400, 2_000],
            Self::Ringback(Ringback::Jp) => &[1_000, 2_000],
        }
    }

    /// The sines of the tone. Their amplitudes add up to [`AMPLITUDE`].
    fn sines(self, rate: u32) -> Vec<Sine> {
        let sine = |hertz, divisor: i16| Sine::new(hertz, rate, AMPLITUDE / divisor);
        let pair = |both: [f32; 2]| both.map(|hertz| sine(hertz, 2)).into();
        // Amplitude modulation gives a sideband of half the amplitude on each side of the carrier.
        let modulated = |carrier: f32, by: f32| {
            vec![
                sine(carrier - by, 4),
                sine(carrier, 2),
                sine(carrier + by, 4),
            ]
        };
        match self {
            Self::Dial | Self::Busy | Self::Ringback(Ringback::Etsi) => vec![sine(425.0, 1)],
            Self::Key(key) => pair(key_hertz(key)),
            Self::Ringback(Ringback::Us) => pair([440.0, 480.0]),
            Self::Ringback(Ringback::Uk) => pair([400.0, 450.0]),
            Self::Ringback(Ringback::Jp) => modulated(400.0, 16.0),
            Self::Ringback(Ringback::Au) => modulated(425.0, 25.0),
        }
    }
}

/// Generates the samples of a [`Signal`].
pub struct SignalTone {
    signal: Signal,
    sines: Vec<Sine>,
    /// The samples of each step of the cadence. The tone is on in the steps with an even index.
    steps: Vec<usize>,
    step: usize,
    step_position: usize,
}

impl SignalTone {
    /// The start of a signal, at a sample rate in hertz.
    #[must_use]
    pub fn new(signal: Signal, rate: u32) -> Self {
        let second = usize::try_from(rate).unwrap_or(8_000);
        let cadence = signal.cadence().iter();
        Self {
            signal,
            sines: signal.sines(rate),
            steps: cadence.map(|millis| millis * second / 1_000).collect(),
            step: 0,
            step_position: 0,
        }
    }

    #[must_use]
    pub fn signal(&self) -> Signal {
        self.signal
    }

    /// The tone and the pause after it.
    pub(crate) fn into_cycle(mut self) -> Vec<i16> {
        let mut samples = vec![0; self.steps.iter().sum()];
        self.fill(&mut samples);
        samples
    }

    /// Writes the next samples.
    pub fn fill(&mut self, samples: &mut [i16]) {
        for sample in samples {
            *sample = self.next_sample();
        }
    }

    fn next_sample(&mut self) -> i16 {
        let mut sum = 0;
        if self.step.is_multiple_of(2) {
            for sine in &mut self.sines {
                let mut sample = [0];
                sine.fill(&mut sample);
                sum += sample[0];
            }
        }
        self.step_position += 1;
        if self.step_position >= self.steps[self.step] {
            self.step = (self.step + 1) % self.steps.len();
            self.step_position = 0;
        }
        sum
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
            let mut tone = SignalTone::new(Signal::Ringback(Ringback::Etsi), rate.into());
            for number in 0..11 {
                let heard = power(&second(&mut tone, rate.into()), 425.0, rate.into());
                let is_ringing = number % 5 == 0;
                assert_eq!(heard > 1e7, is_ringing, "second {number}: {heard}");
                assert!(is_ringing || heard < 1.0, "second {number}: {heard}");
            }
        }
    }

    #[test]
    fn national_ringback_tones() {
        // Each character of a cadence stands for 200 ms.
        for (ringback, frequencies, cadence) in [
            (
                Ringback::Us,
                &[440.0, 480.0][..],
                "##########....................",
            ),
            (Ringback::Uk, &[400.0, 450.0], "##.##.........."),
            (Ringback::Jp, &[384.0, 400.0, 416.0], "#####.........."),
            (Ringback::Au, &[400.0, 425.0, 450.0], "##.##.........."),
        ] {
            let mut tone = SignalTone::new(Signal::Ringback(ringback), 8_000);
            for (step, mark) in cadence.repeat(2).chars().enumerate() {
                let mut samples = [0; 1_600];
                tone.fill(&mut samples);
                for hertz in frequencies {
                    let is_heard = power(&samples, *hertz, 8_000) > 2e6;
                    assert_eq!(
                        is_heard,
                        mark == '#',
                        "{ringback:?}, step {step}, {hertz} Hz"
                    );
                }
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
