//! The names of trunks in the fields of a trunk, rule, account or call, whether from a file or from options.

use serde_json::Value;
use tandem_model::attribute;
use tandem_model::list_entry::{ANY, NONE};

use super::{NameOrId, Named};
use crate::CliError;
use crate::client::Connection;
use crate::input::Fields;

/// Replaces the names of trunks by their ids. A text that cannot be resolved stays if it `is_stored`, so that an earlier
/// mistake does not block other changes.
///
/// # Errors
/// As [`Named::id`].
pub(crate) fn identify_fields(
    connection: &Connection,
    fields: &mut Fields,
    is_stored: impl Fn(&str) -> bool,
) -> Result<(), CliError> {
    for (named, text) in references(fields) {
        match named.id(connection, &NameOrId(text.clone())) {
            Ok(id) => *text = id,
            Err(_) if is_stored(text) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Whether an object refers to a trunk by this text.
pub(crate) fn has_reference(mut object: Fields, text: &str) -> bool {
    references(&mut object)
        .iter()
        .any(|(_, other)| other.as_str() == text)
}

/// The objects that a field refers to, if any.
pub(super) fn referent(key: &str) -> Option<&'static Named> {
    match key {
        "trunk_ids" => Some(&Named::INBOUND_TRUNK),
        "sip_trunk_id" | "outbound_trunk_id" | "refer_trunk_id" => Some(&Named::OUTBOUND_TARGET),
        _ => None,
    }
}

fn references(fields: &mut Fields) -> Vec<(&'static Named, &mut String)> {
    let mut found = Vec::new();
    for (key, value) in fields {
        if let Some(named) = referent(key) {
            let is_name =
                |text: &&mut String| key != "trunk_ids" || ![ANY, NONE].contains(&text.as_str());
            found.extend(
                texts(value)
                    .into_iter()
                    .filter(is_name)
                    .map(|text| (named, text)),
            );
        } else if ["attributes", "participant_attributes"].contains(&key.as_str()) {
            found.extend(
                value
                    .as_object_mut()
                    .into_iter()
                    .flatten()
                    .filter(|(name, _)| attribute::names_trunk(name))
                    .flat_map(|(_, value)| texts(value))
                    .map(|text| (&Named::OUTBOUND_TARGET, text)),
            );
        }
    }
    found
}

/// The texts in a field, which may be a list or the update of one.
fn texts(value: &mut Value) -> Vec<&mut String> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter_mut().flat_map(texts).collect(),
        Value::Object(parts) => parts.values_mut().flat_map(texts).collect(),
        Value::Null | Value::Bool(_) | Value::Number(_) => Vec::new(),
    }
}
