//! Names the person behind a voice, so that an erasure finds each recording that has it.

use tandem_model::attribute;
use tandem_room::{ParticipantInfo, ParticipantKind};

/// The peer of a call in a room.
#[derive(Clone, PartialEq, Eq)]
pub struct VoiceOwner {
    /// The id of the call.
    pub call: String,
    /// See [`Self::party`].
    pub party: Option<String>,
}

impl VoiceOwner {
    /// `None` unless the participant is a phone.
    #[must_use]
    pub fn of(participant: &ParticipantInfo) -> Option<Self> {
        let text = |name| participant.attributes.get(name).map(|text| &**text);
        let call = text(attribute::CALL_ID).filter(|_| participant.kind == ParticipantKind::Sip)?;
        let number = text(attribute::PHONE_NUMBER).unwrap_or_default();
        // A conference extends the identity.
        let identity = participant.identity.trim_end_matches(&format!("_{call}"));
        Some(Self {
            call: call.to_owned(),
            party: Self::party(number, identity).map(str::to_owned),
        })
    }

    /// The number without its leading `+`. A hidden number is empty, and its pseudonym is in the identity.
    #[must_use]
    pub fn party<'a>(number: &'a str, identity: &'a str) -> Option<&'a str> {
        let party = match number {
            "" => identity.strip_prefix("sip_")?,
            number => number,
        };
        Some(party.trim_start_matches('+'))
    }
}

impl std::fmt::Debug for VoiceOwner {
    /// Numbers are never logged.
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(&self.call)
    }
}
