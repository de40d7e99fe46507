//! Why a text is not TwiML, and where its mistake is.

use std::fmt;

use roxmltree::{Error, TextPos};

/// Why a text is not TwiML. The message names the element, the remedy and the line, and has no number or URL of the document.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub struct InvalidTwiml {
    /// The mistake, or its remedy.
    pub problem: String,
    /// The line of the mistake, from 1; `None` if it concerns the whole document.
    pub line: Option<u32>,
    /// The element in which or after which the mistake is, such as `<Dial>`.
    pub element: Option<String>,
}

impl InvalidTwiml {
    pub(super) fn new(
        problem: impl fmt::Display,
        line: Option<u32>,
        element: Option<&str>,
    ) -> Self {
        Self {
            problem: problem.to_string(),
            line,
            element: element.map(|name| format!("<{name:.40}>")),
        }
    }

    /// `text` is the input of the XML parser, which follows `blank_lines` in the document.
    pub(super) fn from_xml(error: &Error, text: &str, blank_lines: u32) -> Self {
        // The library reports these two at the beginning of the text.
        let before = if matches!(
            error,
            Error::UnclosedRootNode | Error::UnexpectedEndOfStream
        ) {
            text.trim_end()
        } else {
            text_before(error.pos(), text)
        };
        let element = if let Error::UnexpectedCloseTag(unclosed, ..) = error {
            Some(unclosed.as_str())
        } else {
            last_start_tag(before)
        };
        // The library's position does not count the blank lines.
        let problem = error
            .to_string()
            .replace(&format!(" at {}", error.pos()), "");
        let line = blank_lines + count_line_breaks(before) + 1;
        Self::new(
            format_args!("the document is not plain XML: {problem}"),
            Some(line),
            element,
        )
    }
}

impl fmt::Display for InvalidTwiml {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(element) = &self.element {
            write!(formatter, "{element}: ")?;
        }
        formatter.write_str(&self.problem)?;
        self.line
            .map_or(Ok(()), |line| write!(formatter, " (line {line})"))
    }
}

pub(super) fn count_line_breaks(text: &str) -> u32 {
    text.bytes().map(|byte| u32::from(byte == b'\n')).sum()
}

/// Rows and columns count from 1, and columns count characters.
fn text_before(position: TextPos, text: &str) -> &str {
    let rows = position.row.saturating_sub(1) as usize;
    let columns = position.col.saturating_sub(1) as usize;
    let row_start: usize = text.split_inclusive('\n').take(rows).map(str::len).sum();
    let in_row: usize = text[row_start..]
        .chars()
        .take(columns)
        .map(char::len_utf8)
        .sum();
    &text[..row_start + in_row]
}

fn last_start_tag(text: &str) -> Option<&str> {
    text.rmatch_indices('<')
        .filter_map(|(at, _)| {
            text[at + 1..]
                .split(|letter: char| !letter.is_ascii_alphabetic())
                .next()
        })
        .find(|name| !name.is_empty())
}
