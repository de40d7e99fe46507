//! Reads a file into a [`Config`], and goes on after mistakes.
//!
//! A derived `Deserialize` stops at the first mistake. So the reader walks the file beside the schema, and tries each
//! value alone in an otherwise empty file. It reports and removes the values that fail, and deserializes the rest.

use std::fmt;
use std::path::Path;

use serde::Deserialize as _;
use tandem_cli::{NO_BREAK_SPACE, expand_references, find_no_break_space};
use toml::Spanned;
use toml::de::{DeTable, DeValue, ValueDeserializer};

use super::Config;
use super::mistakes::SettingErrors;
use super::schema::Schema;

const NOT_TOML: &str = "this is YAML, like a livekit.yaml, but a node's file is TOML: `keys` becomes [api.keys], `port` \
    http.listen, and `rtc` [webrtc]; Redis is not needed. Files with trunks and rules go to `tandem apply -f`";

/// A value of the file, with its position.
type Value<'t> = Spanned<DeValue<'t>>;

/// Returns the configuration with defaults in place of wrong values; `None` after syntax errors.
pub(super) fn read(
    source: &str,
    folder: &Path,
    mistakes: &mut SettingErrors<'_>,
) -> Option<Config> {
    let (file, errors) = DeTable::parse_recoverable(source);
    if !errors.is_empty() && is_yaml(source) {
        mistakes.at(0..0, NOT_TOML.to_owned());
        return None;
    }
    for error in &errors {
        mistakes.at(error.span().unwrap_or_default(), error.message().to_owned());
    }
    // After a syntax error, parts of the file may be missing, and further mistakes could be false ones.
    if !errors.is_empty() {
        if let Some(at) = find_no_break_space(source) {
            mistakes.at(at..at, NO_BREAK_SPACE.to_owned());
        }
        return None;
    }
    let mut reader = Reader { folder, mistakes };
    let accepted = reader.table(&KeyPath::Root, &Schema::of::<Config>(), file.get_ref());
    let accepted = DeValue::Table(accepted);
    let mut config = deserialize(accepted.clone()).expect("each value was accepted alone");
    set_dependent_defaults(&mut config, &accepted);
    Some(config)
}

/// Whether the first key is followed by a colon.
fn is_yaml(source: &str) -> bool {
    source
        .lines()
        .filter_map(|line| line.split_whitespace().next())
        .find(|word| !word.starts_with(['#', '-']))
        .is_some_and(|word| word.ends_with(':'))
}

/// The name in a text such as `$API_SECRET`.
fn shell_variable(text: &str) -> Option<&str> {
    text.strip_prefix('$').filter(|name| {
        name.starts_with(|first: char| first.is_ascii_uppercase())
            && name
                .chars()
                .all(|letter| matches!(letter, 'A'..='Z' | '0'..='9' | '_'))
    })
}

/// Sets the defaults that depend on other keys, which `Default` cannot know.
fn set_dependent_defaults(config: &mut Config, file: &DeValue<'_>) {
    let is_set = |section: &str, key: &str| {
        file.get(section)
            .is_some_and(|section| section.get_ref().get(key).is_some())
    };
    if !is_set("limits", "calls") {
        config.limits.calls = config.rtp.ports.pairs();
    }
    if !is_set("recordings", "resume_keys") {
        let recordings = &mut config.recordings;
        recordings.resume_keys.clone_from(&recordings.pause_keys);
    }
}

fn deserialize(file: DeValue<'_>) -> Result<Config, String> {
    Config::deserialize(ValueDeserializer::from(without_position(file)))
        .map_err(|error| error.message().to_owned())
}

fn without_position<T>(value: T) -> Spanned<T> {
    Spanned::new(0..0, value)
}

/// Reports the mistakes in a file. Each method returns the part of its input that has none.
struct Reader<'m, 's> {
    /// The folder of the file, for its references.
    folder: &'m Path,
    mistakes: &'m mut SettingErrors<'s>,
}

impl Reader<'_, '_> {
    fn value<'t>(
        &mut self,
        path: &KeyPath<'_>,
        schema: &Schema,
        value: &Value<'t>,
    ) -> Option<Value<'t>> {
        match self.try_value(path, schema, value.get_ref()) {
            Ok(accepted) => Some(Spanned::new(value.span(), accepted)),
            Err(text) => {
                self.mistakes.at(value.span(), text);
                None
            }
        }
    }

    /// The error is about the value as a whole. Mistakes inside its tables are reported at once.
    fn try_value<'t>(
        &mut self,
        path: &KeyPath<'_>,
        schema: &Schema,
        value: &DeValue<'t>,
    ) -> Result<DeValue<'t>, String> {
        if schema.is_table() {
            let table = value.as_table().ok_or_else(|| {
                format!(
                    "{path} must be a table, not a value of type {}",
                    value.type_str()
                )
            })?;
            return Ok(DeValue::Table(self.table(path, schema, table)));
        }
        if let Some(schema) = schema.table_items() {
            let tables = value
                .as_array()
                .ok_or_else(|| format!("{path}: write an array of tables, [[{path}]]"))?;
            let accepted = tables.iter().enumerate().filter_map(|(number, table)| {
                self.value(&KeyPath::Item(path, number), schema, table)
            });
            return Ok(DeValue::Array(accepted.collect()));
        }
        let value = self
            .resolve(value)
            .map_err(|error| format!("{path}: {error}"))?;
        schema
            // The schema knows types and ranges. Only `Deserialize` knows the syntax inside a string.
            .check(&value)
            .and_then(|()| deserialize(path.file_with(value.clone())))
            .map_err(|error| format!("{path}: {error}"))?;
        Ok(value)
    }

    /// Replaces `${env:NAME}` and `${file:PATH}` in a string or a list of strings.
    fn resolve<'t>(&self, value: &DeValue<'t>) -> Result<DeValue<'t>, String> {
        if let Some(text) = value.as_str() {
            if let Some(name) = shell_variable(text) {
                return Err(format!(
                    "this looks like a variable of a shell, and would be taken literally: write \"${{env:{name}}}\""
                ));
            }
            return Ok(DeValue::String(
                expand_references(text, self.folder)?.into(),
            ));
        }
        let Some(items) = value.as_array() else {
            return Ok(value.clone());
        };
        items
            .iter()
            .map(|item| Ok(Spanned::new(item.span(), self.resolve(item.get_ref())?)))
            .collect::<Result<_, _>>()
            .map(DeValue::Array)
    }

    fn table<'t>(
        &mut self,
        path: &KeyPath<'_>,
        schema: &Schema,
        table: &DeTable<'t>,
    ) -> DeTable<'t> {
        for name in &schema.required {
            if !table.contains_key(name.as_str()) {
                let text = format!("{path}: {name} is missing");
                self.mistakes.at_key(&path.to_string(), text);
            }
        }
        let mut accepted = DeTable::new();
        for (key, value) in table {
            let name: &str = key.get_ref();
            if name.contains("${") {
                self.mistakes.at(key.span(), format!("the key {name:?} has a reference, which only values can have: write the name itself"));
                continue;
            }
            let Some(key_schema) = schema.properties.get(name).or(schema.named_values()) else {
                self.mistakes
                    .at(key.span(), unknown_key(path, schema, name));
                continue;
            };
            let path = KeyPath::Key(path, name);
            self.mistakes
                .remember_position(path.to_string(), value.span());
            if let Some(value) = self.value(&path, key_schema, value) {
                accepted.insert(key.clone(), value);
            }
        }
        accepted
    }
}

fn unknown_key(section: &KeyPath<'_>, schema: &Schema, name: &str) -> String {
    let place = match section {
        KeyPath::Root => "the file".to_owned(),
        KeyPath::Key(..) | KeyPath::Item(..) => format!("[{section}]"),
    };
    if let KeyPath::Root = section
        && let Some((home, _)) = schema
            .properties
            .iter()
            .find(|(_, section)| section.properties.contains_key(name))
    {
        return format!(
            "unknown key {name:?} in {place}: it belongs in a section, such as [{home}]"
        );
    }
    let nearest = schema
        .properties
        .keys()
        .min_by_key(|known| strsim::damerau_levenshtein(known, name))
        .expect("every section has at least one key");
    format!("unknown key {name:?} in {place}: the nearest known key is {nearest:?}")
}

/// The place of a value, such as `sip.listeners[0].address`: its parent, and its key or index there.
enum KeyPath<'p> {
    Root,
    Key(&'p Self, &'p str),
    Item(&'p Self, usize),
}

impl KeyPath<'_> {
    /// Returns a file that has only this value, at this place.
    fn file_with<'t>(&self, value: DeValue<'t>) -> DeValue<'t> {
        match *self {
            Self::Root => value,
            Self::Key(parent, name) => {
                let mut table = DeTable::new();
                table.insert(
                    without_position(name.to_owned().into()),
                    without_position(value),
                );
                parent.file_with(DeValue::Table(table))
            }
            Self::Item(parent, _) => {
                let items = std::iter::once(without_position(value)).collect();
                parent.file_with(DeValue::Array(items))
            }
        }
    }
}

impl fmt::Display for KeyPath<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Root => Ok(()),
            Self::Key(Self::Root, name) => formatter.write_str(name),
            Self::Key(parent, name) => write!(formatter, "{parent}.{name}"),
            Self::Item(parent, number) => write!(formatter, "{parent}[{number}]"),
        }
    }
}
