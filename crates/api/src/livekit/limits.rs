//! The sizes of names, metadata and attributes that LiveKit's server allows.

use std::collections::BTreeMap;

use tandem_model::Attributes;

use crate::ApiError;

/// The longest name of a participant or track, in octets.
pub(crate) const LONGEST_NAME: usize = 256;
/// The longest metadata, in octets.
const LONGEST_METADATA: usize = 512 << 10;
/// The most octets of all attributes of a participant.
const MOST_ATTRIBUTES: usize = 64 << 10;

pub(crate) fn check_metadata(metadata: &str) -> Result<(), ApiError> {
    check("metadata", metadata.len(), LONGEST_METADATA)
}

/// Checks a change of a participant that has the attributes `current`.
pub(crate) fn check_participant(
    name: &str,
    metadata: &str,
    changes: &BTreeMap<String, String>,
    current: &Attributes,
) -> Result<(), ApiError> {
    check("name", name.len(), LONGEST_NAME)?;
    check_metadata(metadata)?;
    let kept = current
        .iter()
        .filter(|(name, _)| !changes.contains_key(&***name));
    let kept = kept.map(|(name, value)| name.len() + value.len());
    let new = changes.iter().map(|(name, value)| name.len() + value.len());
    check("attributes", kept.chain(new).sum(), MOST_ATTRIBUTES)
}

fn check(argument: &'static str, octets: usize, most: usize) -> Result<(), ApiError> {
    if octets > most {
        let text = format!("{argument} size exceeds limits {most}");
        return Err(ApiError::invalid(text).with("argument", argument));
    }
    Ok(())
}
