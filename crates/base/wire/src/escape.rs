//! Makes texts safe for a terminal. The hashes of exported histories cover this form, so it must not change.

use std::borrow::Cow;

/// Writes control characters as `\u001b`, which leaves the value of a JSON string as it is. Tabs and line ends stay.
#[must_use]
pub fn escape_controls(text: &str) -> Cow<'_, str> {
    if !text.contains(is_control) {
        return text.into();
    }
    let mut escaped = String::new();
    for (at, letter) in text.char_indices() {
        // CSV ends its lines with CRLF (RFC 4180 §2).
        if is_control(letter) && !text[at..].starts_with("\r\n") {
            escaped += &format!("\\u{:04x}", u32::from(letter));
        } else {
            escaped.push(letter);
        }
    }
    escaped.into()
}

fn is_control(letter: char) -> bool {
    let changes_direction = matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    changes_direction || (letter.is_control() && !matches!(letter, '\n' | '\t'))
}
