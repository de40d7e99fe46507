//! The secrets in the recording settings of a rule. Like passwords, they are empty in responses, and an empty one in a
//! replacement keeps the stored secret.
//!
//! Both directions work on JSON, as the secrets are spread over a dozen messages.

use serde_json::{Map, Value};
use tandem_wire::document::{EGRESS, STORED, child, is_secret, visit_texts};
use tandem_wire::livekit::RoomEgress;

/// `None` for settings without a JSON form, so that no secret passes unvisited.
pub(super) fn without_secrets(egress: &RoomEgress) -> Option<RoomEgress> {
    let mut value = serde_json::to_value(egress).ok()?;
    visit_texts(&mut value, EGRESS, &mut |path, text| {
        if is_secret(path) {
            text.clear();
        }
    });
    serde_json::from_value(value).ok()
}

/// Fills the empty secrets of `egress` from the same places of `stored`. `None` for settings without a JSON form.
pub fn with_stored_secrets(egress: &RoomEgress, stored: &RoomEgress) -> Option<RoomEgress> {
    let mut value = serde_json::to_value(egress).ok()?;
    fill(&mut value, &serde_json::to_value(stored).ok()?, EGRESS);
    serde_json::from_value(value).ok()
}

fn fill(value: &mut Value, stored: &Value, path: &str) {
    match (value, stored) {
        (Value::Object(fields), Value::Object(stored)) => fill_message(fields, stored, path),
        (Value::Array(items), Value::Array(stored)) => {
            for (index, (item, stored)) in items.iter_mut().zip(stored).enumerate() {
                fill(item, stored, &child(path, index));
            }
        }
        _ => {}
    }
}

fn fill_message(fields: &mut Map<String, Value>, stored: &Map<String, Value>, path: &str) {
    // The secrets of one message belong together: a new key must not get the session token of the former one.
    let has_new_secret = fields.iter().any(|(name, field)| {
        is_secret(&child(path, name)) && !is_empty(field) && stored.get(name) != Some(field)
    });
    for (name, field) in fields {
        let Some(stored) = stored.get(name) else {
            continue;
        };
        let path = child(path, name);
        if !is_secret(&path) {
            fill(field, stored, &path);
        } else if !has_new_secret {
            field.clone_from(stored);
        }
    }
}

fn is_empty(secret: &Value) -> bool {
    match secret.as_array() {
        Some(items) => items.iter().all(is_empty),
        None => secret == "" || secret == STORED,
    }
}
