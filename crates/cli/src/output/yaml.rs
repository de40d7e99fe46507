//! Writes YAML that parsers of YAML 1.1 and 1.2 read alike.

use serde_json::Value;

/// Keys that identify an object, and so come first.
const LEADING_KEYS: [&str; 3] = ["kind", "id", "name"];
/// Words that are not strings in YAML 1.1 unless they are quoted.
const KEYWORDS: [&str; 9] = ["null", "true", "false", "yes", "no", "on", "off", "y", "n"];

/// Renders one document in block style, without `---`.
pub(crate) fn to_string(value: &Value) -> String {
    let mut text = String::new();
    write(value, "\n", &mut text);
    text + "\n"
}

/// Continues the current line with a value. `newline` includes the indentation of further lines.
fn write(value: &Value, newline: &str, text: &mut String) {
    let nested = format!("{newline}  ");
    let separators = std::iter::once("").chain(std::iter::repeat(newline));
    match value {
        Value::Object(fields) if is_block(value) => {
            let mut fields: Vec<_> = fields.iter().collect();
            // The sort is stable, so all other keys keep their order behind the leading ones.
            fields.sort_by_key(|(key, _)| {
                LEADING_KEYS
                    .iter()
                    .take_while(|leading| leading != key)
                    .count()
            });
            for ((key, field), separator) in fields.into_iter().zip(separators) {
                let gap = if is_block(field) { &nested } else { " " };
                text.extend([separator, &string(key), ":", gap]);
                write(field, &nested, text);
            }
        }
        Value::Array(items) if is_block(value) => {
            for (item, separator) in items.iter().zip(separators) {
                text.extend([separator, "- "]);
                write(item, &nested, text);
            }
        }
        Value::String(content) => text.push_str(&string(content)),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::Array(_) | Value::Object(_) => {
            text.push_str(&value.to_string());
        }
    }
}

fn is_block(value: &Value) -> bool {
    value.as_object().is_some_and(|fields| !fields.is_empty())
        || value.as_array().is_some_and(|items| !items.is_empty())
}

/// Quotes every string that could read as something else, such as a phone number or Norway's `NO`.
fn string(text: &str) -> String {
    let is_plain = text.starts_with(char::is_alphabetic)
        && !text.ends_with(' ')
        && text
            .chars()
            .all(|letter| letter.is_alphanumeric() || "_-./+@ ".contains(letter))
        && !KEYWORDS.iter().any(|word| word.eq_ignore_ascii_case(text));
    if is_plain {
        return text.to_owned();
    }
    // JSON's strings are YAML's, except for these characters (YAML 1.1 §5.1, §5.4).
    let mut quoted = String::new();
    for letter in Value::from(text).to_string().chars() {
        if letter.is_control() || "\u{2028}\u{2029}\u{feff}\u{fffe}\u{ffff}".contains(letter) {
            quoted.push_str(&format!("\\u{:04x}", u32::from(letter)));
        } else {
            quoted.push(letter);
        }
    }
    quoted
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::input::document::Document;

    #[test]
    fn layout() {
        let value = json!({"a": [{"b": "NO", "c": []}, "+4930"], "name": "main line"});
        assert_eq!(
            to_string(&value),
            "name: main line\na:\n  - b: \"NO\"\n    c: []\n  - \"+4930\"\n"
        );
    }

    #[test]
    fn round_trip() {
        let value = json!({"": [[1, -2.5], [{}], null, true], "a: b": ["", "1", "null", "a #b", "x\n\u{85}\"😀 "]});
        assert_eq!(
            Document::parse("test", &to_string(&value)).unwrap()[0].value,
            value
        );
    }
}
