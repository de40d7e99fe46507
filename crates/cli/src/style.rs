//! Colours, which only terminals get.

use std::env;
use std::fmt::Display;
use std::io::{self, IsTerminal, Write};
use std::sync::LazyLock;

use crate::terminal::{Terminal, clear_line, control_sequence};

// Unit tests write to buffers, whatever the terminal of their process is.
static STDOUT_HAS_COLOURS: LazyLock<bool> =
    LazyLock::new(|| !cfg!(test) && has_colours(&io::stdout()));

/// The emphasis of a text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Style {
    Good,
    Bad,
    Warn,
    Bold,
    Dim,
}

impl Style {
    /// Styles a text for standard output.
    pub(crate) fn paint(self, text: impl Display) -> String {
        self.paint_if(*STDOUT_HAS_COLOURS, text)
    }

    /// Writes a line such as `warning: text` to standard error, with the label in this style.
    pub(crate) fn report(self, label: &str, text: impl Display) {
        let stderr = io::stderr();
        let label = self.paint_if(has_colours(&stderr), format_args!("{label}:"));
        // A spinner may occupy the line.
        let clear = if has_colours(&stderr) {
            clear_line()
        } else {
            String::new()
        };
        // A closed standard error leaves nowhere to report to.
        let _ = writeln!(Terminal::stderr(), "{clear}{label} {text}");
    }

    /// The style of a word that names the state of a call, node, trunk or event.
    pub(crate) fn of_state(state: &str) -> Option<Self> {
        match state {
            "active" | "ready" | "up" | "registered" | "delivered" | "complete" => Some(Self::Good),
            "ringing" | "starting" | "draining" | "full" | "pending" | "trying" | "paused" => {
                Some(Self::Warn)
            }
            "away" | "down" | "failed" => Some(Self::Bad),
            "ended" => Some(Self::Dim),
            _ => None,
        }
    }

    fn paint_if(self, is_enabled: bool, text: impl Display) -> String {
        // Select Graphic Rendition, ECMA-48 §8.3.117.
        let code = match self {
            _ if !is_enabled => return text.to_string(),
            Self::Good => 32,
            Self::Bad => 31,
            Self::Warn => 33,
            Self::Bold => 1,
            Self::Dim => 2,
        };
        format!(
            "{}{text}{}",
            control_sequence(&format!("{code}m")),
            control_sequence("0m")
        )
    }
}

/// Whether a stream is a terminal that understands escape sequences.
pub(crate) fn is_interactive(stream: &impl IsTerminal) -> bool {
    stream.is_terminal() && env::var_os("TERM").is_none_or(|name| name != "dumb")
}

/// Follows <https://no-color.org>.
fn has_colours(stream: &impl IsTerminal) -> bool {
    is_interactive(stream) && env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
}
