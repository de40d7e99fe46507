//! Checks one attribute against the table.

use super::definition::{Access, Definition, Place};
use super::spelling::{near_miss, unknown_name};
use super::table::{ALL, TANDEM_PREFIX, describes_phone, find, is_private, is_reserved};
use super::value::alternatives;

/// An attribute is unknown, malformed or misplaced, or lacks another one.
#[derive(Clone, PartialEq, Eq, Hash, Debug, thiserror::Error)]
#[error("attribute {name:.128} is {value:?}: {remedy}")]
pub struct InvalidAttribute {
    name: Box<str>,
    value: Box<str>,
    remedy: String,
}

impl InvalidAttribute {
    pub(crate) fn new(name: &str, value: &str, remedy: String) -> Self {
        Self {
            name: name.into(),
            value: value.into(),
            remedy,
        }
    }

    /// The text without the value, which may have a token.
    #[must_use]
    pub fn without_value(&self) -> String {
        format!("attribute {:.128} is wrong: {}", self.name, self.remedy)
    }

    /// Whether [`check`] rejects the same attribute.
    pub(crate) fn is_found_by_table(&self, place: Place) -> bool {
        check(place, &self.name, &self.value).is_err()
    }
}

/// Checks the name, the place and the value of an attribute. In a mapping of headers, `value` is the header's name.
/// [`attribute_errors`](crate::attribute_errors) also checks that attributes fit together.
///
/// # Errors
/// [`InvalidAttribute`], with the nearest right name or value.
pub fn check(place: Place, name: &str, value: &str) -> Result<(), InvalidAttribute> {
    // An empty value removes an attribute, and that is how a wrong one is repaired. But a callback must not remove a
    // setting that only the rule may choose.
    if value.is_empty() && place != Place::Callback && !is_reserved(name) {
        return Ok(());
    }
    let result = match find(name) {
        Some(row) => check_known(place, row, value),
        None if name.starts_with(TANDEM_PREFIX) => Err(unknown_name(name)),
        None if place == Place::Callback && describes_phone(name) => Err(set_by_tandem(place)),
        None => Ok(()),
    };
    result.map_err(|remedy| InvalidAttribute::new(name, value, remedy))
}

fn check_known(place: Place, row: &Definition, value: &str) -> Result<(), String> {
    match (row.access, place) {
        (_, Place::ToHeader) if is_private(row.name) => {
            Err("participants do not have it, so no header can carry it: remove it".to_owned())
        }
        // Applications test their agents with participants that imitate phones.
        (_, Place::OtherParticipant) if describes_phone(row.name) => Ok(()),
        (_, Place::ToHeader)
        | (Access::Shared, _)
        | (Access::Reported, Place::Call | Place::Participant | Place::FromHeader) => Ok(()),
        (Access::Reported | Access::Reserved, _) => Err(set_by_tandem(place)),
        (Access::Setting(places), _) if !places.contains(&place) => Err(format!(
            "{place} cannot set it: set it in {}",
            alternatives(places.iter())
        )),
        (Access::Setting(_), _) if place == Place::FromHeader || value.is_empty() => Ok(()),
        (Access::Setting(_), _) => row.value.check(value),
    }
}

fn set_by_tandem(place: Place) -> String {
    format!("{place} cannot set it, because only the server does: remove it")
}

/// A warning about an attribute that [`check`] accepts, but that is probably a mistake.
#[must_use]
pub fn warning(place: Place, name: &str, value: &str) -> Option<String> {
    if value.is_empty() || name.starts_with(TANDEM_PREFIX) {
        return None;
    }
    if let Some(row) = find(name) {
        let is_replaced =
            row.access == Access::Reported && matches!(place, Place::Call | Place::Participant);
        return is_replaced
            .then(|| format!("attribute {row} is set by the server, which may replace your value: choose another name"));
    }
    // An application's own `sip_call_id` is no attempt to set `sip.callID`.
    let may_be_reported = place == Place::ToHeader && describes_phone(name);
    let row = near_miss(
        name,
        ALL.iter().filter(|row| may_be_reported || row.is_setting()),
    )?;
    Some(format!(
        "attribute {name:.128} means nothing to Tandem: did you mean {row}?"
    ))
}
