//! The sizes of names, metadata and attributes that LiveKit's server allows, and the attributes that belong to the server.

use std::collections::BTreeMap;

use tandem_model::Attributes;
use tandem_model::attribute::{self, Place};
use tandem_rooms::ParticipantKind;

use crate::ApiError;

/// The longest name of a participant or track, in bytes.
pub const MAX_NAME_LEN: usize = 256;
/// The longest metadata, in bytes.
const MAX_METADATA_LEN: usize = 512 << 10;
/// The most bytes of all attributes of a participant.
const MAX_ATTRIBUTES_LEN: usize = 64 << 10;

/// Checks the attributes that a client of this kind sets on itself. The error is a text for the client.
pub fn check_own_attributes(
    kind: ParticipantKind,
    changes: &BTreeMap<String, String>,
    current: &Attributes,
) -> Result<(), String> {
    match changed(changes, current).find(|name| attribute::describes_phone(name)) {
        Some(name) if kind != ParticipantKind::Sip => Err(format!(
            "permissions denied: the attribute {name:.64?} needs a token of the kind \"sip\": choose a name without \"sip.\""
        )),
        Some(_) | None => Ok(()),
    }
}

/// Checks the attributes that an API client changes on a participant of this kind, and returns the warnings about them.
pub fn check_attribute_update(
    kind: ParticipantKind,
    changes: &BTreeMap<String, String>,
    current: &Attributes,
) -> Result<Vec<String>, ApiError> {
    let place = if kind == ParticipantKind::Sip {
        Place::Participant
    } else {
        Place::OtherParticipant
    };
    let mut warnings = Vec::new();
    for name in changed(changes, current) {
        let value = &changes[name];
        attribute::check(place, name, value)
            .map_err(|error| ApiError::invalid(error.to_string()).with("field", "attributes"))?;
        warnings.extend(attribute::warning(place, name, value));
    }
    Ok(warnings)
}

/// The names whose values differ. Clients may send all their attributes back, and an empty value removes one.
fn changed<'a>(
    changes: &'a BTreeMap<String, String>,
    current: &'a Attributes,
) -> impl Iterator<Item = &'a str> {
    let differing = changes
        .iter()
        .filter(|(name, value)| current.get(name.as_str()).map_or("", |old| old) != value.as_str());
    differing.map(|(name, _)| name.as_str())
}

/// Refuses metadata that is too long.
pub fn check_metadata(metadata: &str) -> Result<(), ApiError> {
    check("metadata", metadata.len(), MAX_METADATA_LEN)
}

/// Checks a change of a participant that has the attributes `current`.
pub fn check_participant(
    name: &str,
    metadata: &str,
    changes: &BTreeMap<String, String>,
    current: &Attributes,
) -> Result<(), ApiError> {
    check("name", name.len(), MAX_NAME_LEN)?;
    check_metadata(metadata)?;
    let kept = current
        .iter()
        .filter(|(name, _)| !changes.contains_key(&***name))
        .map(|(name, value)| name.len() + value.len());
    let new = changes.iter().map(|(name, value)| name.len() + value.len());
    check("attributes", kept.chain(new).sum(), MAX_ATTRIBUTES_LEN)
}

fn check(argument: &'static str, octets: usize, most: usize) -> Result<(), ApiError> {
    if octets > most {
        let text = format!("{argument} size exceeds limits {most}");
        return Err(ApiError::invalid(text).with("argument", argument));
    }
    Ok(())
}
