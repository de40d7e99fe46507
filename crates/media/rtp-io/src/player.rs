//! Audio that a peer hears in place of its room. A *clip* is played once: either a `Prompt`, whose end is reported, or
//! a `Sound`, whose end is not. Music repeats until it is stopped. A *playback* is a sound of the call's script: it is
//! played once and its end is reported, but it can be stopped.

use std::collections::VecDeque;

use tandem_audio::{PcmFrame, Prompt, Sound};

use crate::MediaEvent;

/// Clips that may be queued; a call needs four at most.
pub(crate) const PROMPT_BOUND: usize = 8;
/// Samples in 20 ms of a sound.
const SOUND_FRAME: usize = 320;

/// Audio that a peer hears in place of its room, until it is stopped.
#[derive(Clone, Debug)]
pub struct Music {
    /// Played once, first.
    pub intro: Option<Sound>,
    pub repeated: Sound,
}

/// A sound that is played once, unless it is stopped.
#[derive(Clone, Debug)]
pub struct Playback {
    pub sound: Sound,
    /// Comes back in [`MediaEvent::PlaybackDone`].
    pub id: u32,
}

/// Audio that is played once, to its end.
pub(crate) enum Clip {
    Prompt(Prompt),
    /// The operator's sound in place of a built-in prompt.
    OwnPrompt(Prompt, Sound),
    Sound(Sound),
}

/// Refers to 20 ms of a sound, without a copy.
pub(crate) struct SoundFrame {
    sound: Sound,
    position: usize,
}

impl SoundFrame {
    pub(crate) fn samples(&self) -> PcmFrame {
        let mut frame = [0; SOUND_FRAME];
        let mut position = self.position;
        read_frame(self.sound.samples(), &mut position, &mut frame);
        PcmFrame::from(&frame[..])
    }
}

/// Plays the sounds of one leg. Clips interrupt the playback, and both interrupt the music.
#[derive(Default)]
pub(crate) struct Player {
    clips: VecDeque<Clip>,
    /// Played samples of the first clip.
    clip_position: usize,
    playback: Option<Playback>,
    playback_position: usize,
    music: Option<Music>,
    music_position: usize,
}

impl Player {
    pub(crate) fn queue(&mut self, clip: Clip) {
        if self.clips.len() < PROMPT_BOUND {
            self.clips.push_back(clip);
        }
    }

    pub(crate) fn set_music(&mut self, music: Option<Music>) {
        self.music = music;
        self.music_position = 0;
    }

    pub(crate) fn set_playback(&mut self, playback: Option<Playback>) {
        self.playback = playback;
        self.playback_position = 0;
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.clips.is_empty() && self.playback.is_none() && self.music.is_none()
    }

    /// The result of the next [`Self::next_frame`], if it belongs to an announcement or a playback.
    pub(crate) fn upcoming(&self) -> Option<SoundFrame> {
        match self.clips.front() {
            Some(Clip::Sound(sound)) => Some(SoundFrame {
                sound: sound.clone(),
                position: self.clip_position,
            }),
            Some(Clip::Prompt(_) | Clip::OwnPrompt(..)) => None,
            None => Some(SoundFrame {
                sound: self.playback.as_ref()?.sound.clone(),
                position: self.playback_position,
            }),
        }
    }

    /// The next 20 ms at [`Sound::RATE`], and the event of a prompt or playback that ends with them.
    pub(crate) fn next_frame(&mut self) -> (PcmFrame, Option<MediaEvent>) {
        let mut frame = [0; SOUND_FRAME];
        let mut ended = None;
        if let Some(clip) = self.clips.front() {
            let (samples, prompt) = match clip {
                Clip::Prompt(prompt) => (prompt.samples(), Some(*prompt)),
                Clip::OwnPrompt(prompt, sound) => (sound.samples(), Some(*prompt)),
                Clip::Sound(sound) => (sound.samples(), None),
            };
            if read_frame(samples, &mut self.clip_position, &mut frame) {
                self.clips.pop_front();
                ended = prompt.map(MediaEvent::PromptDone);
            }
        } else if let Some(Playback { sound, id }) = &self.playback {
            if read_frame(sound.samples(), &mut self.playback_position, &mut frame) {
                ended = Some(MediaEvent::PlaybackDone(*id));
                self.playback = None;
            }
        } else if let Some(music) = &mut self.music {
            let sound = music.intro.as_ref().unwrap_or(&music.repeated);
            if read_frame(sound.samples(), &mut self.music_position, &mut frame) {
                music.intro = None;
            }
        }
        (PcmFrame::from(&frame[..]), ended)
    }
}

/// Copies the frame at `position`, and advances. After the last frame, rewinds and returns `true`.
fn read_frame(samples: &[i16], position: &mut usize, frame: &mut [i16; SOUND_FRAME]) -> bool {
    let rest = samples.get(*position..).unwrap_or_default();
    let count = rest.len().min(SOUND_FRAME);
    frame[..count].copy_from_slice(&rest[..count]);
    let is_last = count == rest.len();
    *position = if is_last { 0 } else { *position + count };
    is_last
}

/// The listener of a signal, which is a generated tone such as ringback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Toward {
    /// The peer, instead of the room's audio.
    Peer,
    /// The room, while the peer sends no audio.
    Room,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clips_precede_intro_and_repeated_music() {
        let sound = |level: i16| Sound::from(vec![level * 1_000; SOUND_FRAME]);
        let mut player = Player::default();
        player.set_music(Some(Music {
            intro: Some(sound(2)),
            repeated: sound(3),
        }));
        player.queue(Clip::Sound(sound(1)));
        let levels = std::array::from_fn(|_| player.next_frame().0[0] / 1_000);
        assert_eq!(levels, [1, 2, 3, 3]);
    }
}
