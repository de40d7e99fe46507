//! JSON bodies, read as by LiveKit's server, but slightly more tolerant.

use std::borrow::Cow;

use serde_json::{Map, Value};

/// Fields of a trunk. A request with one of them but without `trunk` is the trunk itself.
const TRUNK_FIELDS: [&str; 3] = ["name", "numbers", "address"];

/// Parses a body. `null` counts as unset. Trailing commas are accepted, as published examples have them.
pub(crate) fn read(body: &[u8]) -> Result<Value, serde_json::Error> {
    // Valid JSON is parsed only once. If the second attempt fails too, the first error is kept, because its position is
    // that in the client's text.
    let mut value =
        serde_json::from_slice(body).or_else(|error| match without_last_commas(body) {
            Cow::Borrowed(_) => Err(error),
            Cow::Owned(body) => serde_json::from_slice(&body).map_err(|_| error),
        })?;
    remove_nulls(&mut value);
    Ok(value)
}

/// Wraps a trunk that is sent without `trunk`, as in LiveKit's own curl example.
pub fn wrap_trunk(value: Value) -> Value {
    let is_flat = value.as_object().is_some_and(|fields| {
        !fields.contains_key("trunk") && TRUNK_FIELDS.iter().any(|name| fields.contains_key(*name))
    });
    if is_flat {
        Value::Object(Map::from_iter([("trunk".to_owned(), value)]))
    } else {
        value
    }
}

fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}

fn without_last_commas(body: &[u8]) -> Cow<'_, [u8]> {
    let mut kept = Vec::with_capacity(body.len());
    // The position of the last comma, while only white space has followed it.
    let mut comma = None;
    let mut in_string = false;
    let mut is_escaped = false;
    for &byte in body {
        if in_string {
            in_string = is_escaped || byte != b'"';
            is_escaped = byte == b'\\' && !is_escaped;
        } else {
            match byte {
                b'}' | b']' => {
                    if let Some(at) = comma.take() {
                        kept.remove(at);
                    }
                }
                b',' => comma = Some(kept.len()),
                b' ' | b'\t' | b'\r' | b'\n' => {}
                _ => {
                    comma = None;
                    in_string = byte == b'"';
                }
            }
        }
        kept.push(byte);
    }
    if kept.len() == body.len() {
        Cow::Borrowed(body)
    } else {
        Cow::Owned(kept)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn nulls_and_trailing_commas() {
        let cases = [
            (
                r#"{"a": null, "b": {"c": null, "d": 1}}"#,
                json!({"b": {"d": 1}}),
            ),
            (
                r#"{"a": [1, 2 , ], "b": {"c": ",]}\"",},}"#,
                json!({"a": [1, 2], "b": {"c": ",]}\""}}),
            ),
            (r#"{"a": "\\",}"#, json!({"a": "\\"})),
        ];
        for (body, expected) in cases {
            assert_eq!(read(body.as_bytes()).expect(body), expected, "{body}");
        }
    }

    #[test]
    fn invalid_json() {
        for body in [
            "",
            "{",
            "[1,,]",
            r#"{"a" 1,}"#,
            r#"{"a": 1} x"#,
            "{,}x",
            r#"{"a": ",}"#,
        ] {
            assert!(read(body.as_bytes()).is_err(), "{body}");
        }
    }

    #[test]
    fn flat_trunks_are_wrapped() {
        let flat = json!({"name": "n", "numbers": ["+1"]});
        assert_eq!(wrap_trunk(flat.clone()), json!({ "trunk": flat }));
        for whole in [
            json!({}),
            json!({"trunk": {}, "name": "n"}),
            json!({"other": 1}),
            json!([]),
        ] {
            assert_eq!(wrap_trunk(whole.clone()), whole);
        }
    }
}
