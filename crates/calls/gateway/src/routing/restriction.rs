//! Finds `refuse` and `pin` in an answer of a routing callback that cannot be used as a whole.
//!
//! A call without a usable answer follows its rule. A mistake elsewhere in the answer would then admit a caller whom the
//! application has meant to keep out. So this reader accepts any bytes, and in doubt it refuses the call.

use std::fmt;

use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::Value;
use tandem_model::RoutingPolicy;

use super::answer::{self, Answer};

/// The status of a refusal without a usable one, and of a call whose PIN cannot be read.
const FORBIDDEN: u16 = 403;
const REFUSE: &str = "refuse";
const PIN: &str = "pin";
/// The fields in which the application chooses the names, so that `pin` means nothing there.
const FREE_FIELDS: [&str; 5] = ["agent", "attributes", "headers", "metadata", "stream"];
/// With the backslash, for JSON that was encoded twice.
const QUOTES: [char; 3] = ['"', '\'', '\\'];

/// An answer with at most a refusal or a PIN, whichever the body asks for.
pub(super) fn restriction(body: &[u8]) -> Answer {
    // Without its zeros, UTF-16 has the names in ASCII.
    let text = String::from_utf8_lossy(body).replace('\0', "");
    let values = |name| values_of(name, &text).into_iter().filter(is_set);
    let refusal = |status| Answer {
        refuse: Some(status),
        ..Answer::default()
    };
    if let Some(value) = values(REFUSE).next() {
        return refusal(RoutingPolicy::refusal_status(&text_of(&value)).unwrap_or(FORBIDDEN));
    }
    let mut pins: Vec<_> = values(PIN).map(|value| text_of(&value)).collect();
    pins.retain(|pin| !pin.is_empty());
    pins.dedup();
    match pins.as_slice() {
        [] => Answer::default(),
        [text] => answer::pin(text).map_or_else(
            |_| refusal(FORBIDDEN),
            |pin| Answer {
                pin,
                ..Answer::default()
            },
        ),
        _ => refusal(FORBIDDEN),
    }
}

/// Serialisers write `null` or `false` for a field that the application has not set.
fn is_set(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false))
}

fn text_of(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// All values of a field, in any case of its name.
fn values_of(name: &str, text: &str) -> Vec<Value> {
    let mut reader = serde_json::Deserializer::from_str(text);
    let fields = reader.deserialize_map(Fields).ok();
    let Some(fields) = fields.filter(|_| reader.end().is_ok()) else {
        return search(name, text);
    };
    let mut values = Vec::new();
    for (field, value) in fields {
        if field.trim().eq_ignore_ascii_case(name) {
            values.push(value);
        } else if !FREE_FIELDS.contains(&&*field) && !value.is_string() {
            // A framework may wrap the answer, as in `{"data": {…}}`.
            values.extend(search(name, &value.to_string()));
        }
    }
    values
}

/// Searches a text that is not a JSON object. Strings are not followed, because one stray quote would hide the rest.
fn search(name: &str, text: &str) -> Vec<Value> {
    let text = text.to_ascii_lowercase();
    text.match_indices(name)
        .filter_map(|(start, _)| {
            let before = text[..start].trim_end();
            let after = &text[start + name.len()..];
            let is_quoted = before.ends_with(QUOTES) && after.starts_with(QUOTES);
            let begins_field = before.is_empty() || before.ends_with(['{', ',', '&']);
            let rest = after.trim_start_matches(QUOTES).trim_start();
            match rest.strip_prefix([':', '=']) {
                Some(value) if is_quoted || begins_field => Some(leading_value(value.trim_start())),
                None if is_quoted || (before.ends_with(QUOTES) && rest.is_empty()) => {
                    Some(Value::Bool(true))
                }
                Some(_) | None => None,
            }
        })
        .collect()
}

/// The string or word at the start of a text. `true` stands for any other value, and for one that may be cut off.
fn leading_value(text: &str) -> Value {
    let unquoted = text.trim_start_matches('\\').strip_prefix(QUOTES);
    let inner = unquoted.unwrap_or(text);
    let rest = inner.trim_start_matches(|letter: char| letter.is_ascii_alphanumeric());
    let word = &inner[..inner.len() - rest.len()];
    let is_complete = match unquoted {
        Some(_) => rest.trim_start_matches('\\').starts_with(['"', '\'']),
        None => !word.is_empty() && rest.trim_start().starts_with([',', '}']),
    };
    match word {
        _ if !is_complete => Value::Bool(true),
        "null" | "none" | "false" if unquoted.is_none() => Value::Null,
        _ => word.into(),
    }
}

/// Reads the fields of an object. A map would keep only the last of two with one name.
struct Fields;

impl<'de> Visitor<'de> for Fields {
    type Value = Vec<(String, Value)>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        std::iter::from_fn(|| map.next_entry().transpose()).collect()
    }
}
