/// The share of a frame in which one source fades into the next: 5 ms.
const FADE_DIVISOR: usize = 4;

/// The origin of the audio that a peer hears.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// A mix at this rate. Its decoders and resamplers begin anew when the rate changes.
    Room(u32),
    Player,
    Tone,
}

/// Smooths the step between two sources, which would be heard as a click.
#[derive(Default)]
pub(super) struct Splicer {
    /// `None` if the peer's last frame is unknown.
    source: Option<Source>,
    last_sample: i16,
}

impl Splicer {
    /// Fades in from the last sample if the source has changed.
    pub(super) fn join(&mut self, source: Source, frame: &mut [i16]) {
        let former = self.source.replace(source);
        if former.is_some_and(|former| former != source) {
            let fade_len = frame.len() / FADE_DIVISOR;
            fade_in(self.last_sample, &mut frame[..fade_len]);
        }
        self.last_sample = frame.last().copied().unwrap_or(0);
    }

    /// Notes a frame of silence.
    pub(super) fn pause(&mut self) {
        self.last_sample = 0;
    }
}

fn fade_in(from: i16, samples: &mut [i16]) {
    let steps = i32::try_from(samples.len()).unwrap_or(i32::MAX);
    let from = i32::from(from);
    for (sample, step) in samples.iter_mut().zip(1..) {
        let faded = from + (i32::from(*sample) - from) * step / steps;
        *sample = i16::try_from(faded).expect("between two samples");
    }
}
