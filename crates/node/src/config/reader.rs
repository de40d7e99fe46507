use std::ops::RangeInclusive;
use std::str::FromStr;
use std::time::Duration;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::mistakes::Mistakes;
use super::values::parse_duration;

/// A table of the file. Keys are taken one by one; those left at the end are unknown.
pub(super) struct Section<'t> {
    /// Path of the table with dots; empty for the file itself.
    path: String,
    table: Option<&'t DeTable<'t>>,
    known: Vec<&'static str>,
    mistakes: &'t Mistakes<'t>,
}

impl<'t> Section<'t> {
    /// The top level of the file.
    pub(super) fn root(table: &'t DeTable<'t>, mistakes: &'t Mistakes<'t>) -> Self {
        Self {
            path: String::new(),
            table: Some(table),
            known: Vec::new(),
            mistakes,
        }
    }

    /// Sets a field if the file has its key. An invalid value is reported, and the default stays.
    pub(super) fn set<T>(
        &mut self,
        key: &'static str,
        field: &mut T,
        parse: impl FnOnce(&DeValue<'t>) -> Result<T, String>,
    ) {
        let Some(value) = self.take(key) else {
            return;
        };
        match parse(value.get_ref()) {
            Ok(parsed) => *field = parsed,
            Err(fault) => {
                let text = format!("{}: {fault}", self.path_of(key));
                self.mistakes.at(value.span(), text);
            }
        }
    }

    /// Takes the table under a key; a missing one reads as empty.
    pub(super) fn section(&mut self, key: &'static str) -> Self {
        let path = self.path_of(key);
        let table = self.take(key).and_then(|value| self.as_table(&path, value));
        self.child(path, table)
    }

    /// Takes the table under a key; `None` if the key is missing.
    pub(super) fn optional(&mut self, key: &'static str) -> Option<Self> {
        let section = self.section(key);
        section.table.is_some().then_some(section)
    }

    /// Takes the array of tables under a key; `None` if the key is missing or has another type.
    pub(super) fn sections(&mut self, key: &'static str) -> Option<Vec<Self>> {
        let path = self.path_of(key);
        let value = self.take(key)?;
        let Some(items) = value.get_ref().as_array() else {
            let text = format!("{path}: write an array of tables, [[{path}]]");
            self.mistakes.at(value.span(), text);
            return None;
        };
        let tables = items.iter().enumerate().filter_map(|(number, item)| {
            let path = format!("{path}[{number}]");
            let table = self.as_table(&path, item)?;
            Some(self.child(path, Some(table)))
        });
        Some(tables.collect())
    }

    /// Takes the entries of a table whose keys the operator chooses.
    pub(super) fn pairs<T>(
        &mut self,
        key: &'static str,
        parse: impl Fn(&DeValue<'t>) -> Result<T, String>,
    ) -> Vec<(String, T)> {
        let path = self.path_of(key);
        let table = self.take(key).and_then(|value| self.as_table(&path, value));
        let pairs = table.into_iter().flat_map(|table| table.iter());
        let parsed = pairs.filter_map(|(name, value)| match parse(value.get_ref()) {
            Ok(parsed) => Some((name.get_ref().to_string(), parsed)),
            Err(fault) => {
                let text = format!("{path}.{}: {fault}", name.get_ref());
                self.mistakes.at(value.span(), text);
                None
            }
        });
        parsed.collect()
    }

    /// Takes the tables inside a table whose keys the operator chooses.
    pub(super) fn named_sections(&mut self, key: &'static str) -> Vec<(String, Self)> {
        let parent = self.section(key);
        let entries = parent.table.into_iter().flat_map(|table| table.iter());
        let sections = entries.map(|(name, value)| {
            let path = parent.path_of(name.get_ref());
            let table = self.as_table(&path, value);
            (name.get_ref().to_string(), self.child(path, table))
        });
        sections.collect()
    }

    /// Reports a mistake if the table lacks this key.
    pub(super) fn require(&self, key: &str) {
        if self.table.is_some_and(|table| !table.contains_key(key)) {
            let text = format!("{}: {key} is missing", self.path);
            self.mistakes.at_key(&self.path, text);
        }
    }

    /// Reports the unknown keys.
    pub(super) fn finish(self) {
        for key in self.table.into_iter().flat_map(|table| table.keys()) {
            let name = key.get_ref().as_ref();
            if !self.known.contains(&name) {
                self.mistakes.at(key.span(), self.unknown(name));
            }
        }
    }

    fn unknown(&self, name: &str) -> String {
        let place = match self.path.as_str() {
            "" => "the file".to_owned(),
            path => format!("[{path}]"),
        };
        let distance = |known: &&&str| strsim::damerau_levenshtein(known, name);
        let nearest = self.known.iter().min_by_key(distance);
        let nearest = nearest.expect("every section takes at least one key");
        format!("unknown key {name:?} in {place}: the nearest known key is {nearest:?}")
    }

    fn take(&mut self, key: &'static str) -> Option<&'t Spanned<DeValue<'t>>> {
        self.known.push(key);
        let value = self.table?.get(key)?;
        let path = self.path_of(key);
        self.mistakes.remember_position(path, value.span());
        Some(value)
    }

    fn as_table(&self, path: &str, value: &'t Spanned<DeValue<'t>>) -> Option<&'t DeTable<'t>> {
        let table = value.get_ref().as_table();
        if table.is_none() {
            let found = value.get_ref().type_str();
            let text = format!("{path} must be a table, not a value of type {found}");
            self.mistakes.at(value.span(), text);
        }
        table
    }

    fn child(&self, path: String, table: Option<&'t DeTable<'t>>) -> Self {
        Self {
            path,
            table,
            known: Vec::new(),
            mistakes: self.mistakes,
        }
    }

    fn path_of(&self, key: &str) -> String {
        match self.path.as_str() {
            "" => key.to_owned(),
            path => format!("{path}.{key}"),
        }
    }
}

/// Any string.
pub(super) fn text(value: &DeValue<'_>) -> Result<String, String> {
    let text = value.as_str();
    text.map(str::to_owned)
        .ok_or_else(|| wrong_type("a string in quotes", value))
}

/// A string that is not empty.
pub(super) fn non_empty_text(value: &DeValue<'_>) -> Result<String, String> {
    let text = text(value)?;
    if text.is_empty() {
        return Err("the string must not be empty".to_owned());
    }
    Ok(text)
}

/// A string that parses as `T`.
pub(super) fn parse_text<T: FromStr<Err = String>>(value: &DeValue<'_>) -> Result<T, String> {
    text(value)?.parse()
}

/// A list of strings that parse as `T`, without duplicates.
pub(super) fn parse_list<T: FromStr<Err = String> + PartialEq>(
    value: &DeValue<'_>,
) -> Result<Vec<T>, String> {
    let items = value.as_array();
    let items = items.ok_or_else(|| wrong_type("a list of strings", value))?;
    let mut parsed_items = Vec::with_capacity(items.len());
    for item in items {
        let parsed = parse_text(item.get_ref())?;
        if parsed_items.contains(&parsed) {
            return Err(format!(
                "{:?} is listed twice: remove one of them",
                text(item.get_ref())?
            ));
        }
        parsed_items.push(parsed);
    }
    Ok(parsed_items)
}

/// A string that parses as an address; error messages show `example`.
pub(super) fn address<T: FromStr>(value: &DeValue<'_>, example: &str) -> Result<T, String> {
    let text = text(value)?;
    let parsed = text.parse();
    parsed.map_err(|_| format!("{text:?} is not an address: write one such as {example:?}"))
}

/// `true` or `false`.
pub(super) fn boolean(value: &DeValue<'_>) -> Result<bool, String> {
    let boolean = value.as_bool();
    boolean.ok_or_else(|| wrong_type("true or false", value))
}

/// A duration within bounds.
pub(super) fn duration(
    value: &DeValue<'_>,
    bounds: RangeInclusive<Duration>,
) -> Result<Duration, String> {
    let duration = parse_duration(&text(value)?)?;
    if bounds.contains(&duration) {
        return Ok(duration);
    }
    let [least, most, duration] =
        [*bounds.start(), *bounds.end(), duration].map(super::values::format_duration);
    Err(format!(
        "{duration} is out of range: write {least} to {most}"
    ))
}

/// A whole number within bounds.
pub(super) fn number<T: TryFrom<u64>>(
    value: &DeValue<'_>,
    bounds: RangeInclusive<u64>,
) -> Result<T, String> {
    let integer = value.as_integer();
    let integer = integer.ok_or_else(|| wrong_type("a whole number", value))?;
    let outside = || {
        let (least, most) = (bounds.start(), bounds.end());
        format!(
            "{} is out of range: write {least} to {most}",
            integer.as_str()
        )
    };
    let number = u64::from_str_radix(integer.as_str(), integer.radix());
    let number = number.ok().filter(|number| bounds.contains(number));
    let number = number.ok_or_else(outside)?;
    T::try_from(number).map_err(|_| outside())
}

/// A list of whole numbers within bounds.
pub(super) fn numbers<T: TryFrom<u64>>(
    value: &DeValue<'_>,
    bounds: RangeInclusive<u64>,
) -> Result<Vec<T>, String> {
    let items = value.as_array();
    let items = items.ok_or_else(|| wrong_type("a list of whole numbers", value))?;
    let items = items.iter();
    items
        .map(|item| number(item.get_ref(), bounds.clone()))
        .collect()
}

fn wrong_type(wanted: &str, value: &DeValue<'_>) -> String {
    format!("write {wanted}, not a value of type {}", value.type_str())
}
