//! The one way from a command to its terminal.
//!
//! Results and errors quote callers, who must not move the cursor, change colours or reorder a line. So [`Terminal`]
//! escapes all control characters, and only the sequences of [`control_sequence`] pass.

use std::io::{self, Stderr, StdoutLock, Write};
use std::sync::LazyLock;

use tandem_wire::escape_controls;

/// Stands for the Control Sequence Introducer in our own texts. It is random, so that no peer can write it.
static CSI_MARK: LazyLock<String> = LazyLock::new(|| format!("\x1b{:016x}", rand::random::<u64>()));

/// A stream of text that cannot control a terminal. Each write must have whole UTF-8 characters.
pub struct Terminal<W>(W);

impl Terminal<StdoutLock<'static>> {
    /// Standard output, which stays locked.
    #[must_use]
    pub fn stdout() -> Self {
        Self(io::stdout().lock())
    }
}

impl Terminal<Stderr> {
    /// Standard error.
    #[must_use]
    pub fn stderr() -> Self {
        Self(io::stderr())
    }
}

impl<W: Write> Write for Terminal<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(bytes);
        let parts: Vec<_> = text.split(&*CSI_MARK).map(escape_controls).collect();
        self.0.write_all(parts.join("\x1b[").as_bytes())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// A text that [`Terminal`] writes as a control sequence (ECMA-48 §5.4), such as `1m` for bold letters.
pub(crate) fn control_sequence(function: &str) -> String {
    format!("{}{function}", *CSI_MARK)
}

/// Moves the cursor to the start of its line, and erases the line.
pub(crate) fn clear_line() -> String {
    control_sequence("G") + &control_sequence("K")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(text: &str) -> String {
        let mut terminal = Terminal(Vec::new());
        write!(terminal, "{text}").unwrap();
        String::from_utf8(terminal.0).unwrap()
    }

    #[test]
    fn only_own_sequences_reach_the_terminal() {
        let text = control_sequence("1m") + "a\x1b[1mb\rc\r\n";
        assert_eq!(written(&text), "\x1b[1ma\\u001b[1mb\\u000dc\r\n");
    }

    #[test]
    fn json_keeps_its_values() {
        let value = serde_json::json!("a\u{9b}\u{7f}\u{202e}b");
        let text = written(&value.to_string());
        assert!(text.is_ascii());
        assert_eq!(text.parse::<serde_json::Value>().unwrap(), value);
    }
}
