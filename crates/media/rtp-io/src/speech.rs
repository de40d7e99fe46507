//! Tells each phone in a mix with an agent who speaks when.
//!
//! The levels are those that the mixer measures anyway, so no audio is decoded or held back for this. They are taken from each
//! leg and not from the mix, where background sound would hide the agent's silence.

use std::time::Duration;

use tandem_audio::{SpeechDetector, UtteranceDetector, UtteranceEdge};
use tandem_model::{Speaker, SpeechEvent, VoiceRole};

/// The silence that ends an utterance. The gaps between words are shorter.
const MIN_PAUSE: Duration = Duration::from_millis(400);
const SPEAKERS: [Speaker; 3] = [Speaker::Peer, Speaker::Agent, Speaker::Other];

/// The speech of one leg. A person in a mix without an agent has none of this state.
#[derive(Default)]
pub(crate) struct LegSpeech(Option<Box<Active>>);

#[derive(Default)]
struct Active {
    role: VoiceRole,
    detector: SpeechDetector,
    /// Whether a frame of the current 20 ms had speech.
    has_voice: bool,
    /// Only a person has one.
    observer: Option<Observer>,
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
        self.0 = (role != VoiceRole::Person).then(|| {
            Box::new(Active {
                role,
                ..Active::default()
            })
        });
    }

    /// Takes the level of a decoded frame, in dB below full scale.
    pub(crate) fn push(&mut self, level_below: u8) {
        if let Some(active) = &mut self.0 {
            active.has_voice |= active.detector.hears_voice(level_below);
        }
    }

    /// Ends the current 20 ms, and reports the events for this leg.
    pub(crate) fn tick(&mut self, mix: &MixSpeech, mut report: impl FnMut(SpeechEvent)) {
        if !mix.has_agent {
            if self
                .0
                .take_if(|active| active.role == VoiceRole::Person)
                .is_some()
            {
                report(SpeechEvent::AgentLeft);
            }
            return;
        }
        let active = self.0.get_or_insert_default();
        let has_voice = std::mem::take(&mut active.has_voice);
        if active.role == VoiceRole::Person {
            active
                .observer
                .get_or_insert_with(Observer::new)
                .tick(has_voice, mix, report);
        }
    }
}

impl MixSpeech {
    pub(crate) fn has_agent(&self) -> bool {
        self.has_agent
    }

    pub(crate) fn add(&mut self, leg: &LegSpeech) {
        let Some(leg) = &leg.0 else { return };
        match leg.role {
            VoiceRole::Person => self.speaking_people += u32::from(leg.has_voice),
            VoiceRole::Agent => {
                self.has_agent = true;
                self.is_agent_speaking |= leg.has_voice;
            }
            VoiceRole::Background => {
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
    use super::*;

    const LOUD: u8 = 20;
    const SILENT: u8 = 127;

    fn leg(role: VoiceRole) -> LegSpeech {
        let mut leg = LegSpeech::default();
        leg.set_role(role);
        leg
    }

    /// Runs a second in which each leg has one level. Returns the speakers whose beginning the first leg is told.
    fn run(legs: &mut [LegSpeech], levels: &[u8]) -> Vec<Speaker> {
        let mut began = Vec::new();
        for _ in 0..50 {
            let mut mix = MixSpeech::default();
            for (leg, level) in legs.iter_mut().zip(levels) {
                leg.push(*level);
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
    fn people_are_only_followed_beside_an_agent() {
        let mut legs = Vec::from([VoiceRole::Person; 2].map(leg));

        assert_eq!(run(&mut legs, &[LOUD, LOUD]), []);
        legs.push(leg(VoiceRole::Agent));
        assert_eq!(run(&mut legs, &[SILENT, LOUD, SILENT]), [Speaker::Other]);
    }
}
