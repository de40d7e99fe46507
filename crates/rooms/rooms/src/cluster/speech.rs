//! Carries the speech of a room to the gateway of a caller.

use std::time::Duration;

use tandem_model::{Speaker, SpeechEvent};
use tandem_wire::internal as wire;

pub(super) fn to_wire(event: SpeechEvent) -> wire::Speech {
    let (speaker, age, length) = match event {
        SpeechEvent::Began { speaker, age } => (speaker, age, None),
        SpeechEvent::Ended {
            speaker,
            age,
            length,
        } => (speaker, age, Some(length)),
        SpeechEvent::AgentLeft => return wire::Speech::default(),
    };
    let speaker = match speaker {
        Speaker::Peer => wire::Speaker::Peer,
        Speaker::Agent => wire::Speaker::Agent,
        Speaker::Other => wire::Speaker::Other,
    };
    let millis = |time: Duration| u32::try_from(time.as_millis()).unwrap_or(u32::MAX);
    wire::Speech {
        speaker: speaker.into(),
        age_ms: millis(age),
        length_ms: length.map(millis),
    }
}

/// The event as the caller hears it. The voices of the room arrive together with their events, but the caller's own has been to
/// the room's node and back.
pub(super) fn from_wire(speech: wire::Speech, round_trip: Duration) -> SpeechEvent {
    let time = |millis: u32| Duration::from_millis(millis.into());
    let (speaker, delay) = match speech.speaker() {
        wire::Speaker::Peer => (Speaker::Peer, round_trip),
        wire::Speaker::Agent => (Speaker::Agent, Duration::ZERO),
        wire::Speaker::Other => (Speaker::Other, Duration::ZERO),
        wire::Speaker::Unspecified => return SpeechEvent::AgentLeft,
    };
    let age = time(speech.age_ms) + delay;
    match speech.length_ms.map(time) {
        Some(length) => SpeechEvent::Ended {
            speaker,
            age,
            length,
        },
        None => SpeechEvent::Began { speaker, age },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_voice_of_the_caller_is_older_by_the_round_trip() {
        let ended = |speaker, millis| SpeechEvent::Ended {
            speaker,
            age: Duration::from_millis(millis),
            length: Duration::from_secs(1),
        };
        let relayed = |event| from_wire(to_wire(event), Duration::from_millis(240));

        assert_eq!(
            relayed(ended(Speaker::Peer, 400)),
            ended(Speaker::Peer, 640)
        );
        assert_eq!(
            relayed(ended(Speaker::Agent, 400)),
            ended(Speaker::Agent, 400)
        );
        assert_eq!(relayed(SpeechEvent::AgentLeft), SpeechEvent::AgentLeft);
    }
}
