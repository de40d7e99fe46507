//! The JSON schema of a configuration, and the check of a single value against it.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use serde::Deserialize;
use serde_json::Value;
use toml::de::{DeInteger, DeValue};

/// Derives the JSON schema of a TOML file, without references.
pub(super) fn json_schema<T: JsonSchema>() -> Value {
    SchemaSettings::draft07()
        .with(|settings| settings.inline_subschemas = true)
        .with_transform(RecursiveTransform(adapt_to_toml))
        .into_generator()
        .into_root_schema_for::<T>()
        .to_value()
}

/// Removes the parts of a derived schema that would mislead an operator or an editor.
fn adapt_to_toml(schema: &mut schemars::Schema) {
    // Formats such as `uint16` name Rust's types.
    schema.remove("format");
    // TOML has no null: an optional key is left out.
    if let Some(Value::Array(types)) = schema.get_mut("type") {
        types.retain(|name| name != "null");
        if let [only] = types.as_slice() {
            let only = only.clone();
            schema.insert("type".to_owned(), only);
        }
    }
    // An optional enum is its variants or null.
    if let Some(variants) = schema.pointer("/anyOf/0/oneOf").cloned() {
        schema.remove("anyOf");
        schema.insert("oneOf".to_owned(), variants);
    }
    // The keys of a section show their own defaults.
    if matches!(schema.get("default"), Some(Value::Null | Value::Object(_))) {
        schema.remove("default");
    }
    // The `Default` of a required key is only a placeholder.
    if schema.get("minLength").is_some()
        && schema.get("default").is_some_and(|default| default == "")
    {
        schema.remove("default");
    }
    let required = schema.get("required").and_then(Value::as_array).cloned();
    for name in required.iter().flatten().filter_map(Value::as_str) {
        if let Some(Value::Object(key)) = schema.pointer_mut(&format!("/properties/{name}")) {
            key.remove("default");
        }
    }
}

/// The keywords of a JSON schema that the sections use. It describes a section, a key, or the items of a list.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Schema {
    #[serde(rename = "type")]
    types: Types,
    /// Replaces the message for a value of the wrong type.
    error_message: Option<String>,
    pub(super) minimum: Option<u64>,
    pub(super) maximum: Option<u64>,
    min_length: usize,
    /// The variants of a derived enum.
    pub(super) one_of: Vec<Variant>,
    pub(super) items: Option<Box<Self>>,
    pub(super) properties: BTreeMap<String, Self>,
    pub(super) required: Vec<String>,
    additional_properties: Option<OtherKeys>,
    /// Keywords that only the reference and `config show` use.
    #[serde(flatten)]
    pub(super) notes: Notes,
}

/// The keywords that describe a key and take no part in its check.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Notes {
    pub(super) description: String,
    pub(super) default: Option<Value>,
    /// The values of a type whose `Deserialize` reports others in its own words.
    #[serde(rename = "enum")]
    values: Vec<Value>,
    #[serde(rename = "x-range")]
    range: Option<String>,
}

/// A variant of an enum.
#[derive(Deserialize)]
pub(super) struct Variant {
    #[serde(rename = "const")]
    pub(super) name: String,
    pub(super) description: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Type {
    Boolean,
    Integer,
    String,
    Array,
    Object,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Types {
    One(Type),
    Several(Vec<Type>),
}

impl Default for Types {
    fn default() -> Self {
        Self::Several(Vec::new())
    }
}

#[derive(Deserialize)]
#[serde(untagged)]
enum OtherKeys {
    Allowed(Box<Schema>),
    /// The schema has `false`.
    Denied(serde::de::IgnoredAny),
}

impl Schema {
    pub(super) fn of<T: JsonSchema>() -> Self {
        serde_json::from_value(json_schema::<T>()).expect("the sections use only known types")
    }

    /// Returns the allowed types. Without any, only `Deserialize` or the variants decide.
    pub(super) fn types(&self) -> &[Type] {
        match &self.types {
            Types::One(one) => std::slice::from_ref(one),
            Types::Several(several) => several,
        }
    }

    pub(super) fn is_table(&self) -> bool {
        self.types() == [Type::Object]
    }

    /// Returns the schema of each table, if this is an array of tables.
    pub(super) fn table_items(&self) -> Option<&Self> {
        self.items.as_deref().filter(|items| items.is_table())
    }

    /// Returns the schema of each value, if this is a table whose keys the operator chooses.
    pub(super) fn named_values(&self) -> Option<&Self> {
        match &self.additional_properties {
            Some(OtherKeys::Allowed(values)) => Some(values),
            Some(OtherKeys::Denied(_)) | None => None,
        }
    }

    /// Returns the variants of an enum, or of the items of a list.
    pub(super) fn variants(&self) -> &[Variant] {
        &self.items.as_deref().unwrap_or(self).one_of
    }

    /// Describes the values of a key for a reader, such as "1 to 8". Literal values are in backticks.
    pub(super) fn allowed_values(&self) -> String {
        if let Some(range) = &self.notes.range {
            return range.clone();
        }
        if !self.one_of.is_empty() {
            return alternatives(
                self.one_of
                    .iter()
                    .map(|variant| format!("`{:?}`", variant.name)),
            );
        }
        if !self.notes.values.is_empty() {
            return alternatives(self.notes.values.iter().map(|value| format!("`{value}`")));
        }
        alternatives(self.types().iter().map(|allowed| match allowed {
            Type::Boolean => "`true` or `false`".to_owned(),
            Type::Integer => {
                let min = self.minimum.unwrap_or(0);
                self.maximum
                    .map_or_else(|| format!("{min} or more"), |max| format!("{min} to {max}"))
            }
            Type::String => "string".to_owned(),
            Type::Array => {
                let items = self
                    .items
                    .as_deref()
                    .expect("a list has a schema for its items");
                match items.allowed_values().as_str() {
                    "string" => "list of strings".to_owned(),
                    items => format!("list of {items}"),
                }
            }
            Type::Object => "table".to_owned(),
        }))
    }

    /// Checks type and range of a value that is not a table. The error names the remedy.
    pub(super) fn check(&self, value: &DeValue<'_>) -> Result<(), String> {
        self.check_type(value)?;
        match value {
            DeValue::Integer(number) if self.types() == [Type::Integer] => self.check_range(number),
            DeValue::String(text) => self.check_text(text),
            DeValue::Array(items) => match &self.items {
                Some(schema) => items
                    .iter()
                    .try_for_each(|item| schema.check(item.get_ref())),
                None => Ok(()),
            },
            DeValue::Integer(_)
            | DeValue::Boolean(_)
            | DeValue::Float(_)
            | DeValue::Datetime(_)
            | DeValue::Table(_) => Ok(()),
        }
    }

    fn check_type(&self, value: &DeValue<'_>) -> Result<(), String> {
        // The schema of a derived enum has no type of its own, and all its variants are strings.
        let types = if self.one_of.is_empty() {
            self.types()
        } else {
            &[Type::String]
        };
        let Some(first) = types.first() else {
            return Ok(());
        };
        if types.iter().any(|allowed| allowed.matches(value)) {
            return Ok(());
        }
        if let Some(message) = &self.error_message {
            return Err(message.clone());
        }
        let has_numbers = self
            .items
            .as_ref()
            .is_some_and(|items| items.types() == [Type::Integer]);
        let wanted = match first {
            Type::Boolean => "true or false",
            Type::Integer => "a whole number",
            Type::String => "a string in quotes",
            Type::Array if has_numbers => "a list of whole numbers",
            Type::Array => "a list of strings",
            Type::Object => "a table",
        };
        Err(format!(
            "write {wanted}, not a value of type {}",
            value.type_str()
        ))
    }

    fn check_range(&self, number: &DeInteger<'_>) -> Result<(), String> {
        let min = self.minimum.unwrap_or(0);
        let max = self.maximum.unwrap_or(u64::MAX);
        let digits = number.as_str();
        // No key takes a negative number.
        match u64::from_str_radix(digits, number.radix()) {
            Ok(number) if (min..=max).contains(&number) => Ok(()),
            Ok(_) | Err(_) => Err(format!("{digits} is out of range: write {min} to {max}")),
        }
    }

    fn check_text(&self, text: &str) -> Result<(), String> {
        if text.is_empty() && self.min_length > 0 {
            return Err("the string must not be empty".to_owned());
        }
        if self.one_of.is_empty() || self.one_of.iter().any(|variant| variant.name == text) {
            return Ok(());
        }
        let names = self
            .one_of
            .iter()
            .map(|variant| format!("{:?}", variant.name));
        Err(format!("{text:?} is not {}", alternatives(names)))
    }
}

impl Type {
    fn matches(self, value: &DeValue<'_>) -> bool {
        match self {
            Self::Boolean => value.is_bool(),
            Self::Integer => value.is_integer(),
            Self::String => value.is_str(),
            Self::Array => value.is_array(),
            Self::Object => value.is_table(),
        }
    }
}

/// Joins texts as in "a, b or c".
pub(super) fn alternatives(texts: impl Iterator<Item = String>) -> String {
    let texts: Vec<_> = texts.collect();
    match texts.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        Some(_) | None => texts.concat(),
    }
}
