//! Mistakes in a configuration, with their positions in the file.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;
use std::path::PathBuf;

/// All mistakes in a configuration file.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub struct ConfigError {
    /// The file.
    pub file: PathBuf,
    /// At least one.
    pub mistakes: Vec<SettingError>,
}

impl fmt::Display for ConfigError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, mistake) in self.mistakes.iter().enumerate() {
            if number > 0 {
                formatter.write_str("\n")?;
            }
            write!(formatter, "{}:{mistake}", self.file.display())?;
        }
        Ok(())
    }
}

/// One mistake.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SettingError {
    /// Position in the file, if the mistake has one.
    pub position: Option<Position>,
    /// The key, the value and the remedy.
    pub text: String,
}

impl fmt::Display for SettingError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(Position { line, column }) = self.position {
            write!(formatter, "{line}:{column}:")?;
        }
        write!(formatter, " {}", self.text)
    }
}

/// Position in a file; both numbers count from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Position {
    /// The line.
    pub line: usize,
    /// The column, in characters.
    pub column: usize,
}

/// The keys and sections that a file sets, such as `http.listen`.
#[derive(Clone, Default, Debug)]
pub struct GivenKeys(BTreeSet<String>);

impl GivenKeys {
    /// Whether the file sets the key, even if to its default.
    #[must_use]
    pub fn contains(&self, key: &str) -> bool {
        self.0.contains(key)
    }
}

/// Collects mistakes while a file is read, and remembers the position of each key.
pub(super) struct SettingErrors<'t> {
    source: &'t str,
    found: Vec<SettingError>,
    positions: BTreeMap<String, Position>,
}

impl<'t> SettingErrors<'t> {
    pub(super) fn new(source: &'t str) -> Self {
        Self {
            source,
            found: Vec::new(),
            positions: BTreeMap::new(),
        }
    }

    /// Reports a mistake at a position.
    pub(super) fn at(&mut self, span: Range<usize>, text: String) {
        let position = Some(self.position(span));
        self.found.push(SettingError { position, text });
    }

    /// Reports a mistake in the value of a key; a default value has no position.
    pub(super) fn at_key(&mut self, key: &str, text: String) {
        let position = self.positions.get(key).copied();
        self.found.push(SettingError { position, text });
    }

    /// Remembers the position of a key's value.
    pub(super) fn remember_position(&mut self, key: String, span: Range<usize>) {
        let position = self.position(span);
        self.positions.insert(key, position);
    }

    /// The keys that have been read.
    pub(super) fn given_keys(&self) -> GivenKeys {
        GivenKeys(self.positions.keys().cloned().collect())
    }

    /// All mistakes, in the order of the file.
    pub(super) fn into_sorted(mut self) -> Vec<SettingError> {
        self.found.sort();
        self.found
    }

    /// Returns `value` if there is no mistake.
    pub(super) fn into_result<T>(self, value: T) -> Result<T, Vec<SettingError>> {
        if self.found.is_empty() {
            Ok(value)
        } else {
            Err(self.into_sorted())
        }
    }

    fn position(&self, span: Range<usize>) -> Position {
        let before = self.source.get(..span.start).unwrap_or(self.source);
        let line_start = before.rfind('\n').map_or(0, |end| end + 1);
        Position {
            line: before.matches('\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
        }
    }
}
