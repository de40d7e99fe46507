//! Files in YAML or JSON, with the line of each field.

mod loader;

use std::collections::HashMap;
use std::io;
use std::path::Path;

use serde_json::Value;
use tandem_user_files::{read_text, read_text_file};

use super::no_break_space::{NO_BREAK_SPACE, find_no_break_space};
use super::pointer::snake;
use super::schema;
use crate::CliError;
use crate::error::FileError;

/// One document of a file.
#[derive(Clone, Debug)]
pub(crate) struct Document {
    /// The name of the file, for messages.
    pub(crate) name: String,
    pub(crate) value: Value,
    /// Lines from 1, by JSON pointer (RFC 6901) in snake case.
    lines: HashMap<String, usize>,
}

impl Document {
    /// Reads the documents of a file, or of standard input for `-`.
    pub(crate) fn read(file: &Path) -> Result<Vec<Self>, CliError> {
        let (name, text) = if file == Path::new("-") {
            ("standard input".to_owned(), read_text(io::stdin()))
        } else {
            (file.display().to_string(), read_text_file(file))
        };
        let remedy = "name a YAML or JSON file in UTF-8, or - for standard input";
        let text =
            text.map_err(|error| CliError::new(format!("{name} cannot be read: {error}"), remedy))?;
        Self::parse(&name, &text)
    }

    /// Parses the documents of a text, and omits empty ones.
    ///
    /// An unquoted value is a number only if it reads the same when it is written again, so `+4930` and `0123` keep
    /// all their characters.
    pub(crate) fn parse(name: &str, text: &str) -> Result<Vec<Self>, CliError> {
        loader::load(name, text).map_err(|mistake| {
            let cause = find_no_break_space(text).map(|at| FileError {
                file: name.to_owned(),
                line: text[..at].matches('\n').count() + 1,
                field: String::new(),
                problem: NO_BREAK_SPACE.to_owned(),
                remedy: String::new(),
            });
            CliError::Mistakes([mistake].into_iter().chain(cause).collect())
        })
    }

    /// The line of the value at a JSON pointer, or else of its nearest parent.
    pub(crate) fn line(&self, pointer: &str) -> usize {
        let pointer = snake(pointer);
        let mut parents = std::iter::successors(Some(pointer.as_str()), |pointer| {
            Some(pointer.rsplit_once('/')?.0)
        });
        parents
            .find_map(|pointer| self.lines.get(pointer).copied())
            .unwrap_or(1)
    }

    /// Describes a mistake in the value at a JSON pointer.
    pub(crate) fn mistake(
        &self,
        pointer: &str,
        problem: impl Into<String>,
        remedy: impl Into<String>,
    ) -> FileError {
        let field = pointer.trim_start_matches('/').replace('/', ".");
        FileError {
            file: self.name.clone(),
            line: self.line(pointer),
            // In this order, or `~01` would become `/` instead of `~1` (RFC 6901 §4).
            field: field.replace("~1", "/").replace("~0", "~"),
            problem: problem.into(),
            remedy: remedy.into(),
        }
    }

    /// Applies [`schema::conform`] to the value at a JSON pointer, and returns the mistakes in the order of the file.
    pub(crate) fn conform(&mut self, pointer: &str, message: &str) -> Vec<FileError> {
        let value = self.value.pointer_mut(pointer);
        let violations = value.map(|value| schema::conform(value, pointer, message));
        let mut mistakes: Vec<_> = violations
            .into_iter()
            .flatten()
            .map(|violation| self.mistake(&violation.pointer, violation.problem, violation.remedy))
            .collect();
        mistakes.sort_by_key(|mistake| mistake.line);
        mistakes
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn first(text: &str) -> Document {
        Document::parse("f", text).unwrap().remove(0)
    }

    #[test]
    fn numbers_keep_their_characters() {
        assert_eq!(
            first("[+4930, 0123, 1.10, 12, NO, '7', !!str 8]").value,
            json!(["+4930", "0123", "1.10", 12, "NO", "7", "8"])
        );
    }

    #[test]
    fn json_that_is_not_yaml() {
        assert_eq!(
            first("{\n\t\"a\":\t\"\\ud83d\\ude00\"\n}").value,
            json!({"a": "😀"})
        );
    }

    #[test]
    fn anchors_and_merge_keys() {
        assert_eq!(
            first("a: &x {b: 1, c: 2}\nd: {<<: *x, c: 3}").value["d"],
            json!({"b": 1, "c": 3})
        );
    }

    #[test]
    fn unusable_files() {
        let doubling = (1..40).map(|n| format!("- &a{n} [*a{0}, *a{0}]\n", n - 1));
        for (text, expected) in [
            (
                "a: 1\nb: 2\na: 3".to_owned(),
                "f:3: a: this key appears twice",
            ),
            ("a: 1\nb: c: d".to_owned(), "f:2: "),
            ("- ".repeat(100), "nested"),
            ("&a [*a]".to_owned(), "its own anchor"),
            (
                format!(
                    "- &a0 {}\n{}",
                    "x".repeat(10_000),
                    doubling.collect::<String>()
                ),
                "aliases",
            ),
        ] {
            let error = Document::parse("f", &text).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn mistakes_name_line_and_nearest_match() {
        let mut document = first(
            "name: 12\nrule:\n  dispatchRuleDirect:\n    roomNme: a\ntrunkIds: ST_1\nmedia_encryption: requir\n",
        );
        let mistakes = document.conform("", "livekit.SIPDispatchRuleInfo");
        assert_eq!(
            mistakes.iter().map(ToString::to_string).collect::<Vec<_>>(),
            [
                "f:4: rule.dispatchRuleDirect.roomNme: unknown field: did you mean \"roomName\"?",
                "f:5: trunkIds: the value has the wrong form: write a list, such as [a, b]",
                "f:6: media_encryption: unknown value \"requir\": did you mean \"SIP_MEDIA_ENCRYPT_REQUIRE\"?",
            ]
        );
        assert_eq!(document.value["name"], "12");
    }
}
