//! Warnings on their way from a write to the headers of its response.

use std::sync::{Arc, Mutex};

use tandem_tasks::lock;

/// The most warnings in one response, and the most characters in each. Proxies limit all headers to as little as 4 KiB.
const MAX_WARNINGS: usize = 6;
const MAX_WARNING_LEN: usize = 400;

/// The warnings about the writes of one request. Clones share them.
#[derive(Clone, Default, Debug)]
pub struct PendingWarnings(Arc<Mutex<Vec<String>>>);

impl PendingWarnings {
    /// Drops repeated warnings, and those above the limit.
    pub fn add(&self, warnings: &[String]) {
        let mut pending = lock(&self.0);
        for warning in warnings.iter().map(|text| printable(text)) {
            if pending.len() < MAX_WARNINGS && !pending.contains(&warning) {
                pending.push(warning);
            }
        }
    }

    pub(crate) fn take(&self) -> Vec<String> {
        std::mem::take(&mut *lock(&self.0))
    }
}

/// A text in printable ASCII, as headers and gRPC metadata require.
fn printable(text: &str) -> String {
    let mut ascii = String::new();
    for letter in text.chars().take(MAX_WARNING_LEN) {
        match letter {
            ' '..='~' => ascii.push(letter),
            '…' => ascii.push_str("..."),
            _ => ascii.extend(letter.escape_default()),
        }
    }
    ascii.truncate(MAX_WARNING_LEN);
    ascii
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_fit_into_headers() {
        let pending = PendingWarnings::default();
        pending.add(&["\"Zoë\"\r\n".to_owned(), "ü".repeat(999), "ü".repeat(999)]);
        pending.add(&Vec::from_iter((0..99).map(|count| count.to_string())));

        let headers = pending.take();
        assert_eq!(headers[0], r#""Zo\u{eb}"\r\n"#);
        assert_eq!(headers[1].len(), MAX_WARNING_LEN);
        assert_eq!(headers[2..], ["0", "1", "2", "3"]);
    }
}
