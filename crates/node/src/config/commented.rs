//! Prints a configuration as a file that explains every key.

use toml::{Table, Value};

use super::schema::Schema;

const HEADER: &str = "\
# A key or section after `#` is not set. To set a key, remove the `#` before it and before its section.
# Secrets are shown as [hidden].
";

/// Returns `values` as TOML, with the description of each key of `schema` above it. Keys without a value are comments.
pub(super) fn commented(schema: &Schema, values: &Table) -> String {
    let mut file = File(HEADER.to_owned());
    file.subsections("", schema, Some(values));
    file.0
}

/// The text so far. In all methods, `values` is `None` for a section that the configuration does not have.
struct File(String);

impl File {
    fn subsections(&mut self, prefix: &str, section: &Schema, values: Option<&Table>) {
        for (name, key) in &section.properties {
            let path = format!("{prefix}{name}");
            let value = values.and_then(|values| values.get(name));
            let table = value.and_then(Value::as_table);
            if let Some(item) = key.table_items() {
                self.description(key);
                self.array_of_tables(&path, item, value);
            } else if let Some(item) = key.named_values().filter(|item| item.is_table()) {
                self.description(key);
                self.named_tables(&path, item, table);
            } else if key.is_table() {
                self.description(key);
                self.section(&format!("[{path}]"), key, table);
                self.subsections(&format!("{path}."), key, table);
            }
        }
    }

    fn array_of_tables(&mut self, path: &str, item: &Schema, value: Option<&Value>) {
        let heading = format!("[[{path}]]");
        let tables = value
            .and_then(Value::as_array)
            .map_or(&[][..], Vec::as_slice);
        self.section(&heading, item, tables.first().and_then(Value::as_table));
        // The first table has explained the keys.
        for table in tables.iter().skip(1).filter_map(Value::as_table) {
            self.line("");
            self.line(&heading);
            for (name, value) in table {
                self.line(&format!("{name} = {value}"));
            }
        }
    }

    fn named_tables(&mut self, path: &str, item: &Schema, tables: Option<&Table>) {
        if tables.is_none_or(Table::is_empty) {
            self.section(&format!("[{path}.NAME]"), item, None);
        }
        for (index, (name, table)) in tables.into_iter().flatten().enumerate() {
            if index > 0 {
                self.line("");
            }
            let heading = format!("[{path}.{}]", quoted(name));
            self.section(&heading, item, table.as_table());
        }
    }

    fn section(&mut self, heading: &str, section: &Schema, values: Option<&Table>) {
        if values.is_some() {
            self.line(heading);
        } else {
            self.comment(heading);
        }
        if let Some(item) = section.named_values() {
            self.named_keys(item, values);
        }
        for (name, key) in &section.properties {
            let value = values.and_then(|values| values.get(name));
            if key.table_items().is_some() {
                // Without this line, an emptied list would get its default again, such as the SIP listeners.
                if value.and_then(Value::as_array).is_some_and(Vec::is_empty) && has_items(key) {
                    self.line("");
                    self.line(&format!("{name} = []"));
                }
            } else if !key.is_table() {
                self.description(key);
                match value {
                    Some(value) => self.line(&format!("{name} = {value}")),
                    None => self.comment(&format!("{name} = {}", unset(section, name))),
                }
            }
        }
    }

    fn named_keys(&mut self, item: &Schema, values: Option<&Table>) {
        if values.is_none_or(Table::is_empty) {
            self.comment(&format!("NAME = <{}>", item.allowed_values()));
        }
        for (name, value) in values.into_iter().flatten() {
            self.line(&format!("{} = {value}", quoted(name)));
        }
    }

    fn description(&mut self, key: &Schema) {
        self.line("");
        self.comment(&key.notes.description);
        for variant in key.variants() {
            self.comment(&format!("{:?}: {}", variant.name, variant.description));
        }
    }

    fn comment(&mut self, text: &str) {
        for line in text.lines() {
            self.line(format!("# {line}").trim_end());
        }
    }

    fn line(&mut self, text: &str) {
        self.0.extend([text, "\n"]);
    }
}

/// Whether the default of a list has items.
fn has_items(key: &Schema) -> bool {
    key.notes
        .default
        .as_ref()
        .and_then(serde_json::Value::as_array)
        .is_some_and(|items| !items.is_empty())
}

/// Returns the default of a key that is not set, or a placeholder such as `<1 to 65534>`.
fn unset(section: &Schema, name: &String) -> String {
    let key = &section.properties[name];
    let allowed = || key.allowed_values().replace('`', "");
    match &key.notes.default {
        // JSON and TOML write strings, numbers and their lists alike.
        Some(default) => default.to_string(),
        None if section.required.contains(name) => format!("<{}, required>", allowed()),
        None => format!("<{}>", allowed()),
    }
}

/// Quotes a name that the operator has chosen, unless it is a bare key of TOML.
fn quoted(name: &str) -> String {
    let is_bare = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-');
    if !name.is_empty() && name.chars().all(is_bare) {
        name.to_owned()
    } else {
        serde_json::Value::from(name).to_string()
    }
}
