//! Tells each phone in a mix with an agent who speaks when.
//!
//! The frames are those that the mixer decodes anyway, so no audio is decoded or held back for this. They are taken from each
//! leg and not from the mix, where background sound would hide the agent's silence.

use std::time::Duration;

use tandem_audio::{SpeechDetector, UtteranceDetector, UtteranceEdge, VoiceDetector, level_below};
use tandem_model::{Speaker, SpeechEvent, VoiceRole};

/// The silence that ends an utterance. The gaps between words are shorter.
const MIN_PAUSE: Duration = Duration::from_millis(400);
/// A longer time without a frame is a pause of the sender, and not jitter, loss or a long packet: 100 ms.
const MAX_MISSING_FRAMES: u8 = 5;
const SPEAKERS: [Speaker; 3] = [Speaker::Peer, Speaker::Agent, Speaker::Other];

/// The speech of one leg. A person in a mix without an agent has none of this state.
#[derive(Default)]
pub(crate) struct LegSpeech(Option<Box<Active>>);

struct Active {
    source: Source,
    /// Whether a frame of the current 20 ms had speech.
    has_voice: bool,
}

/// The audio of a program has no noise, and its music or typing is meant to be heard. So its level is enough, which costs nothing.
enum Source {
    Person(Box<Person>),
    Agent(SpeechDetector),
    Background(SpeechDetector),
}

struct Person {
    detector: VoiceDetector,
    /// The frames with a voice that have arrived ahead of their time, as in a long packet.
    voiced_frames: u8,
    /// The ticks since the last frame.
    missing_frames: u8,
    /// The beginning of the present utterance, which the detector has missed.
    onset: Duration,
    observer: Observer,
}

/// Follows the conversation for one person.
struct Observer {
    /// In the order of [`SPEAKERS`].
    utterances: [UtteranceDetector; 3],
    /// The background tracks at the person's first word; `None` before that. These are ambient sound. One that comes later
    /// is music on hold, as in the warm transfer of LiveKit's agents, until the agent replies over it.
    ambient_tracks: Option<u32>,
    /// The background tracks at the person's latest word.
    latest_tracks: Option<u32>,
}

/// The speech of all legs of a mix in the current 20 ms.
#[derive(Default)]
pub(crate) struct MixSpeech {
    has_agent: bool,
    is_agent_speaking: bool,
    speaking_people: u32,
    background_tracks: u32,
    has_background_sound: bool,
}

impl LegSpeech {
    pub(crate) fn set_role(&mut self, role: VoiceRole) {
        let source = match role {
            VoiceRole::Person => None,
            VoiceRole::Agent => Some(Source::Agent(SpeechDetector::default())),
            VoiceRole::Background => Some(Source::Background(SpeechDetector::default())),
        };
        self.0 = source.map(Active::new).map(Box::new);
    }

    pub(crate) fn is_followed(&self) -> bool {
        self.0.is_some()
    }

    /// Takes a received frame with its level, in dB below full scale.
    pub(crate) fn push(&mut self, samples: &[i16], level_below: u8) {
        let Some(active) = &mut self.0 else { return };
        active.has_voice |= match &mut active.source {
            Source::Person(person) => person.hears_voice(samples, level_below),
            Source::Agent(detector) | Source::Background(detector) => {
                detector.hears_sound(level_below)
            }
        };
    }

    /// Ends the current 20 ms, and reports the events for this leg.
    pub(crate) fn tick(&mut self, mix: &MixSpeech, mut report: impl FnMut(SpeechEvent)) {
        if !mix.has_agent {
            if self
                .0
                .take_if(|active| matches!(active.source, Source::Person(_)))
                .is_some()
            {
                report(SpeechEvent::AgentLeft);
            }
            return;
        }
        let active = self
            .0
            .get_or_insert_with(|| Box::new(Active::new(Source::Person(Box::new(Person::new())))));
        let has_voice = std::mem::take(&mut active.has_voice);
        if let Source::Person(person) = &mut active.source {
            person.tick(has_voice, mix, report);
            active.has_voice = person.voiced_frames > 0;
        }
    }
}

impl Active {
    fn new(source: Source) -> Self {
        Self {
            source,
            has_voice: false,
        }
    }
}

impl Person {
    fn new() -> Self {
        Self {
            detector: VoiceDetector::default(),
            voiced_frames: 0,
            missing_frames: 0,
            onset: Duration::ZERO,
            observer: Observer::new(),
        }
    }

    fn hears_voice(&mut self, samples: &[i16], level_below: u8) -> bool {
        self.missing_frames = 0;
        let has_voice = self.detector.hears_voice(samples, level_below);
        self.voiced_frames = MAX_MISSING_FRAMES.min(self.voiced_frames + u8::from(has_voice));
        has_voice
    }

    fn tick(&mut self, has_voice: bool, mix: &MixSpeech, mut report: impl FnMut(SpeechEvent)) {
        self.voiced_frames = self.voiced_frames.saturating_sub(1);
        self.missing_frames = self.missing_frames.saturating_add(1);
        // Otherwise the detector would take the next sound for the rest of the last word.
        if self.missing_frames > MAX_MISSING_FRAMES {
            self.detector.hears_voice(&[], level_below(&[]));
        }
        self.observer.tick(has_voice, mix, |mut event| {
            match &mut event {
                SpeechEvent::Began {
                    speaker: Speaker::Peer,
                    age,
                } => {
                    self.onset = self.detector.onset_delay();
                    *age += self.onset;
                }
                SpeechEvent::Ended {
                    speaker: Speaker::Peer,
                    length,
                    ..
                } => *length += self.onset,
                SpeechEvent::Began { .. } | SpeechEvent::Ended { .. } | SpeechEvent::AgentLeft => {}
            }
            report(event);
        });
    }
}

impl MixSpeech {
    pub(crate) fn has_agent(&self) -> bool {
        self.has_agent
    }

    pub(crate) fn add(&mut self, leg: &LegSpeech) {
        let Some(leg) = &leg.0 else { return };
        match leg.source {
            Source::Person(_) => self.speaking_people += u32::from(leg.has_voice),
            Source::Agent(_) => {
                self.has_agent = true;
                self.is_agent_speaking |= leg.has_voice;
            }
            Source::Background(_) => {
                self.background_tracks += 1;
                self.has_background_sound |= leg.has_voice;
            }
        }
    }
}

impl Observer {
    fn new() -> Self {
        Self {
            utterances: [UtteranceDetector::new(MIN_PAUSE); 3],
            ambient_tracks: None,
            latest_tracks: None,
        }
    }

    fn tick(&mut self, has_voice: bool, mix: &MixSpeech, mut report: impl FnMut(SpeechEvent)) {
        let has_music = mix.has_background_sound
            && self
                .ambient_tracks
                .is_some_and(|tracks| mix.background_tracks > tracks);
        let is_other_speaking = mix.speaking_people > u32::from(has_voice) || has_music;
        let voices = [has_voice, mix.is_agent_speaking, is_other_speaking];
        for ((speaker, detector), has_voice) in
            SPEAKERS.into_iter().zip(&mut self.utterances).zip(voices)
        {
            match detector.push(has_voice) {
                Some(UtteranceEdge::Began { age }) => {
                    if speaker == Speaker::Agent {
                        self.ambient_tracks = self.latest_tracks;
                    }
                    report(SpeechEvent::Began { speaker, age });
                }
                Some(UtteranceEdge::Ended { age, length }) => report(SpeechEvent::Ended {
                    speaker,
                    age,
                    length,
                }),
                None => {}
            }
        }
        if self.utterances[0].length().is_some() {
            self.ambient_tracks.get_or_insert(mix.background_tracks);
            self.latest_tracks = Some(mix.background_tracks);
        }
    }
}

#[cfg(test)]
mod tests {
    use rand::rngs::SmallRng;
    use rand::{Rng as _, SeedableRng as _};

    use super::*;

    /// Gives the sample at an index, at 8 kHz.
    type Audio = fn(usize) -> i16;

    /// A sawtooth of 125 Hz, which resembles a vowel.
    const LOUD: Audio = |at| (at % 64) as i16 * 200 - 6_400;
    const SILENT: Audio = |_| 0;
    const KNOCK: Audio =
        |at| (SmallRng::seed_from_u64(at as u64).random::<i16>() / 4) >> (at / 540);

    fn leg(role: VoiceRole) -> LegSpeech {
        let mut leg = LegSpeech::default();
        leg.set_role(role);
        leg
    }

    /// Runs a second in which each leg has one sound. Returns the speakers whose beginning the first leg is told.
    fn run(legs: &mut [LegSpeech], sounds: &[Audio]) -> Vec<Speaker> {
        let mut began = Vec::new();
        for frame in 0..50 {
            let mut mix = MixSpeech::default();
            for (leg, sound) in legs.iter_mut().zip(sounds) {
                let samples: [i16; 160] = std::array::from_fn(|at| sound(frame * 160 + at));
                leg.push(&samples, level_below(&samples));
            }
            for leg in &*legs {
                mix.add(leg);
            }
            for (index, leg) in legs.iter_mut().enumerate() {
                leg.tick(&mix, |event| {
                    if let (0, SpeechEvent::Began { speaker, .. }) = (index, event) {
                        began.push(speaker);
                    }
                });
            }
        }
        began
    }

    #[test]
    fn ambient_sound_is_nobody_and_later_music_is_another_party() {
        let mut legs =
            Vec::from([VoiceRole::Person, VoiceRole::Agent, VoiceRole::Background].map(leg));

        assert_eq!(run(&mut legs, &[SILENT, LOUD, LOUD]), [Speaker::Agent]);
        assert_eq!(run(&mut legs, &[LOUD, SILENT, LOUD]), [Speaker::Peer]);
        assert_eq!(run(&mut legs, &[SILENT, SILENT, LOUD]), []);
        legs.push(leg(VoiceRole::Background));
        assert_eq!(
            run(&mut legs, &[SILENT, SILENT, LOUD, LOUD]),
            [Speaker::Other]
        );
    }

    #[test]
    fn later_sound_is_ambient_once_the_agent_replies_over_it() {
        let mut legs = Vec::from([VoiceRole::Person, VoiceRole::Agent].map(leg));
        run(&mut legs, &[LOUD, SILENT]);
        legs.push(leg(VoiceRole::Background));

        run(&mut legs, &[LOUD, SILENT, LOUD]);
        run(&mut legs, &[SILENT, LOUD, LOUD]);
        run(&mut legs, &[SILENT, SILENT, SILENT]);

        assert_eq!(run(&mut legs, &[SILENT, SILENT, LOUD]), []);
    }

    #[test]
    fn knock_is_no_question_even_after_a_pause_without_packets() {
        let mut legs = [VoiceRole::Person, VoiceRole::Agent].map(leg);

        assert_eq!(run(&mut legs, &[KNOCK]), []);
        assert_eq!(run(&mut legs, &[LOUD]), [Speaker::Peer]);
        run(&mut legs, &[]);
        assert_eq!(run(&mut legs, &[KNOCK]), []);
    }

    #[test]
    fn people_are_only_followed_beside_an_agent() {
        let mut legs = Vec::from([VoiceRole::Person; 2].map(leg));

        assert_eq!(run(&mut legs, &[LOUD, LOUD]), []);
        legs.push(leg(VoiceRole::Agent));
        assert_eq!(run(&mut legs, &[SILENT, LOUD, SILENT]), [Speaker::Other]);
    }
}
