//! Joins the sounds of a text's phrases.

use std::sync::Arc;
use std::time::Duration;

use tandem_audio::{Sound, SoundError};
use tandem_model::ReasonCode;

use crate::LoadedSound;
use crate::sounds::SoundKey;

/// As for a file.
const MAX_LENGTH: Duration = Duration::from_secs(600);
/// A text of which nothing can be spoken still takes time, or a loop of it would run as fast as the node.
const MIN_LENGTH: Duration = Duration::from_millis(100);

/// The sound of one phrase, as its voice has made it.
pub(crate) struct Clip {
    pub(crate) key: SoundKey,
    pub(crate) sound: Arc<LoadedSound>,
    pub(crate) gain_db: i8,
    pub(crate) pause: Duration,
    pub(crate) notices: Vec<ReasonCode>,
}

/// The clips of one text.
pub(crate) struct Passage(Vec<Clip>);

impl Passage {
    pub(crate) fn new(clips: Vec<Clip>) -> Self {
        Self(clips)
    }

    pub(crate) fn notices(&self) -> impl Iterator<Item = ReasonCode> {
        self.0.iter().flat_map(|clip| &clip.notices).copied()
    }

    /// The sound of a text that needs no joining, as most do not.
    pub(crate) fn as_single(&self) -> Option<Arc<LoadedSound>> {
        let [clip] = &*self.0 else {
            return None;
        };
        let is_final = clip.gain_db == 0 && clip.pause.is_zero() && self.length() >= MIN_LENGTH;
        is_final.then(|| Arc::clone(&clip.sound))
    }

    pub(crate) fn key(&self) -> SoundKey {
        let clips = Vec::from_iter(
            self.0
                .iter()
                .map(|clip| (clip.key, clip.gain_db, clip.pause)),
        );
        SoundKey::new("passage", format!("{clips:?}").as_bytes())
    }

    pub(crate) fn join(&self) -> Result<Sound, SoundError> {
        let length = self.length();
        if length > MAX_LENGTH {
            return Err(SoundError::Length(length.as_secs() as usize));
        }
        let mut samples = Vec::new();
        for clip in &self.0 {
            let factor = 10_f32.powf(f32::from(clip.gain_db) / 20.0);
            let scale = |sample: &i16| (f32::from(*sample) * factor) as i16;
            samples.extend(clip.sound.sound().samples().iter().map(scale));
            samples.resize(samples.len() + sample_count(clip.pause), 0);
        }
        samples.resize(samples.len().max(sample_count(MIN_LENGTH)), 0);
        Ok(samples.into())
    }

    fn length(&self) -> Duration {
        self.0
            .iter()
            .map(|clip| clip.sound.sound().duration() + clip.pause)
            .sum()
    }
}

fn sample_count(length: Duration) -> usize {
    (length * Sound::RATE).as_secs() as usize
}
