//! The timing of speech in a call with an agent. No words are known here.

use std::time::Duration;

/// The name of the track on which LiveKit's agents play ambient sound, typing and music.
const BACKGROUND_TRACK: &str = "background_audio";

/// The role of an audio track for the phones that hear it.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum VoiceRole {
    /// The voice of a phone or of a client that is no agent.
    #[default]
    Person,
    /// The voice of an agent or a bot.
    Agent,
    /// A further track of a participant, such as ambient sound.
    Background,
}

/// A party of a conversation, as one call sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Speaker {
    /// The call's own peer.
    Peer,
    /// Any agent or bot in its room.
    Agent,
    /// Another person, or music on hold.
    Other,
}

/// A change in the speech of a room that has an agent. A detector needs time to be sure, so `age` says how long ago it was.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpeechEvent {
    /// An utterance has begun.
    Began {
        /// The party that has begun to speak.
        speaker: Speaker,
        /// The time since its beginning.
        age: Duration,
    },
    /// An utterance has ended.
    Ended {
        /// The party that has stopped speaking.
        speaker: Speaker,
        /// The time since its end.
        age: Duration,
        /// How long it was.
        length: Duration,
    },
    /// The room has no agent any more. No event follows until another comes.
    AgentLeft,
}

/// The timing of the conversation between a call's peer and an agent.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Conversation {
    /// For each of the first [`Self::MAX_REPLIES`] replies, the time from the peer's last word to the agent's first.
    pub reply_times: Vec<Duration>,
    /// The longest time for which the peer has waited for the agent, also in vain.
    pub longest_wait: Duration,
    /// The sum of the peer's utterances.
    pub peer_talk_time: Duration,
    /// The sum of the agent's.
    pub agent_talk_time: Duration,
    /// How often the agent has talked on through a whole sentence of the peer.
    pub ignored_interruptions: u32,
    /// The first [`Self::MAX_UTTERANCES`] of both, in the order of their ends.
    pub utterances: Vec<Utterance>,
}

/// Speech without a long pause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Utterance {
    /// Whether it is the agent's, and not the peer's.
    pub is_agent: bool,
    /// The time from the call's answer to its beginning.
    pub offset: Duration,
    /// How long it was.
    pub length: Duration,
}

impl VoiceRole {
    /// The role of the audio track at `position` among those of a participant. `tracks` has the name of each, and whether
    /// it is a microphone. One track is the voice: the first microphone, or else the first of all.
    pub fn of_track<'a>(
        position: usize,
        tracks: impl Iterator<Item = (&'a str, bool)>,
        is_agent: bool,
    ) -> Self {
        let voice = tracks
            .enumerate()
            .filter(|(_, (name, _))| *name != BACKGROUND_TRACK)
            .min_by_key(|(_, (_, is_microphone))| !is_microphone);
        match voice {
            Some((voice, _)) if voice == position && is_agent => Self::Agent,
            Some((voice, _)) if voice == position => Self::Person,
            Some(_) | None => Self::Background,
        }
    }
}

impl Conversation {
    /// Hours of talk.
    pub const MAX_REPLIES: usize = 1_000;
    /// About 20 minutes of talk. The list is part of each copy of its call.
    pub const MAX_UTTERANCES: usize = 500;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_track_is_the_voice() {
        use VoiceRole::{Agent, Background};
        let roles = |tracks: [(&str, bool); 2]| {
            [0, 1].map(|position| VoiceRole::of_track(position, tracks.into_iter(), true))
        };

        assert_eq!(roles([("a", true), ("b", true)]), [Agent, Background]);
        assert_eq!(roles([("a", false), ("b", true)]), [Background, Agent]);
        assert_eq!(
            roles([(BACKGROUND_TRACK, true), ("b", false)]),
            [Background, Agent]
        );
    }
}
