//! Reads the JSON body of a request into a struct. Errors name the wrong field, and say how it must be.
//!
//! The type of a field says what a client may send:
//!
//! | Type | Absent | `null` |
//! |---|---|---|
//! | `T` | An error; so is an empty string | An error |
//! | `Option<T>` | `None` | An error, hence `#[schema(nullable = false)]` |
//! | `Option<Option<T>>` | `None` | `Some(None)` |
//!
//! Unknown fields are ignored. Of several wrong fields, the error names the one that is declared first.

mod reader;

use std::borrow::Cow;
use std::fmt::Display;
use std::marker::PhantomData;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};
use tandem_api_base::{ApiError, Code};
use utoipa::openapi::schema::{AllOf, Schema};
use utoipa::openapi::{Ref, RefOr};
use utoipa::{PartialSchema, ToSchema};

/// The unparsed body of a request, which the OpenAPI description shows as a `T`. The handler parses it, so that a
/// missing grant or object is reported before a mistake in the body.
pub(crate) struct Body<'a, T> {
    bytes: &'a [u8],
    described_as: PhantomData<T>,
}

impl<'a, T> Body<'a, T> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            described_as: PhantomData,
        }
    }

    pub(super) fn parse(self) -> Result<T, ApiError>
    where
        T: DeserializeOwned,
    {
        self.object()?.read()
    }

    /// The body as an object, for handlers that read it in several steps. An empty body is an empty object.
    pub(super) fn object(self) -> Result<JsonObject, ApiError> {
        if self.bytes.is_empty() {
            return Ok(JsonObject::default());
        }
        match serde_json::from_slice(self.bytes) {
            Ok(Value::Object(members)) => Ok(JsonObject(members)),
            Ok(_) => Err(ApiError::invalid("the body must be a JSON object")),
            Err(error) => Err(ApiError::new(
                Code::Malformed,
                format!("the body is not valid JSON: {error}"),
            )),
        }
    }
}

/// The error for a wrong field; `text` says how it must be.
pub(crate) fn wrong(field: &str, text: impl Display) -> ApiError {
    ApiError::invalid(format!("{field} {text}")).with("field", field.to_owned())
}

/// An object with any fields.
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(try_from = "Value")]
#[schema(value_type = Object)]
pub(crate) struct JsonObject(Map<String, Value>);

impl JsonObject {
    /// Reads the fields that `T` declares.
    pub(super) fn read<T: DeserializeOwned>(&self) -> Result<T, ApiError> {
        Ok(T::deserialize(reader::Object::new(&self.0))?)
    }

    /// Refuses the first of these fields that is present, whatever its value.
    pub(super) fn refuse(&self, names: &[&str], text: &str) -> Result<(), ApiError> {
        match names.iter().find(|name| self.0.contains_key(**name)) {
            Some(name) => Err(wrong(name, text)),
            None => Ok(()),
        }
    }

    /// Refuses the first field that is not among these.
    pub(super) fn refuse_all_but(&self, known: &[&str]) -> Result<(), ApiError> {
        match self.0.keys().find(|name| !known.contains(&name.as_str())) {
            Some(name) => Err(wrong(
                &format!("{name:.80}"),
                format!("is not supported: use only {}", known.join(", ")),
            )),
            None => Ok(()),
        }
    }

    /// A warning for each of these fields that is present.
    pub(super) fn warn_without_effect(&self, names: &[&str]) -> Vec<String> {
        let present = names.iter().filter(|name| self.0.contains_key(**name));
        present
            .map(|name| format!("{name} has no effect"))
            .collect()
    }

    /// Sets a field, unless `value` is `None`.
    pub(super) fn override_with(&mut self, name: &str, value: Option<Value>) {
        if let Some(value) = value {
            self.0.insert(name.to_owned(), value);
        }
    }

    pub(super) fn remove(&mut self, name: &str) -> Option<Value> {
        self.0.remove(name)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn into_json(self) -> String {
        Value::Object(self.0).to_string()
    }

    /// Shows stored metadata. LiveKit's API stores any text, which then becomes the field `metadata`.
    pub(super) fn of_metadata(text: &str) -> Self {
        if text.is_empty() {
            return Self::default();
        }
        let wrapped = |_| Map::from_iter([("metadata".to_owned(), text.into())]);
        Self(serde_json::from_str(text).unwrap_or_else(wrapped))
    }
}

impl TryFrom<Value> for JsonObject {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let Value::Object(members) = value else {
            return Err("must be an object");
        };
        Ok(Self(members))
    }
}

/// One object with the fields of both structs, described under the name of the first.
///
/// `#[serde(flatten)]` cannot do this: it reads the fields from a buffer of its own, with serde's error texts.
#[derive(Deserialize)]
pub(crate) struct With<Own, Shared>(pub(super) Own, pub(super) Shared);

impl<Own: ToSchema, Shared: ToSchema> PartialSchema for With<Own, Shared> {
    fn schema() -> RefOr<Schema> {
        AllOf::builder()
            .item(Own::schema())
            .item(Ref::from_schema_name(Shared::name()))
            .into()
    }
}

impl<Own: ToSchema, Shared: ToSchema> ToSchema for With<Own, Shared> {
    fn name() -> Cow<'static, str> {
        Own::name()
    }

    fn schemas(schemas: &mut Vec<(String, RefOr<Schema>)>) {
        schemas.push((Shared::name().into(), Shared::schema()));
        Own::schemas(schemas);
        Shared::schemas(schemas);
    }
}

/// A field that only some requests use. Its error is kept until the field is needed, so that the other requests may
/// have any value in it.
pub(crate) struct Deferred<T>(Result<T, String>);

impl<T> Deferred<T> {
    /// The value, or the error for a field of this name.
    pub(super) fn check(self, field: &str) -> Result<T, ApiError> {
        self.0.map_err(|text| wrong(field, text))
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Deferred<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = T::deserialize(deserializer);
        Ok(Self(value.map_err(|error| error.to_string())))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[derive(Deserialize, PartialEq, Debug)]
    #[serde(rename_all = "lowercase")]
    enum Kind {
        Static,
        Dynamic,
    }

    #[derive(Deserialize, PartialEq, Debug)]
    struct Room {
        kind: Kind,
    }

    #[derive(Deserialize, PartialEq, Default, Debug)]
    struct Rule {
        name: String,
        pin: Option<Option<String>>,
        record: Option<bool>,
        priority: Option<u16>,
        tags: Option<Vec<String>>,
        headers: Option<BTreeMap<String, String>>,
        room: Option<Room>,
    }

    fn parse(text: &str) -> Result<Rule, ApiError> {
        Body::new(text.as_bytes()).parse()
    }

    #[test]
    fn null_differs_from_absent() {
        let pin = |text| parse(text).expect("a rule").pin;
        assert_eq!(pin(r#"{"name": "a", "unknown": 1}"#), None);
        assert_eq!(pin(r#"{"name": "a", "pin": null}"#), Some(None));
        assert_eq!(
            pin(r#"{"name": "a", "pin": ""}"#),
            Some(Some(String::new()))
        );
    }

    #[test]
    fn errors_name_the_field() {
        let required = "name is required: send a string that is not empty";
        for body in ["", r#"{"name": ""}"#, r#"{"headers": 1}"#] {
            assert_eq!(parse(body).expect_err("no name").message, required);
        }
        for (field, expected) in [
            (r#""pin": 1"#, "pin must be a string"),
            (r#""record": null"#, "record must be true or false"),
            (
                r#""priority": 65536"#,
                "priority must be a whole number from 0 to 65535",
            ),
            (
                r#""tags": ["a", 1]"#,
                "tags must be an array of at most 10000 strings",
            ),
            (
                r#""headers": {"a": 1}"#,
                "headers must be an object whose values are strings",
            ),
            (r#""room": []"#, "room must be an object"),
            (
                r#""room": {}"#,
                "room.kind is required: send static or dynamic",
            ),
            (
                r#""room": {"kind": 1}"#,
                "room.kind must be one of static, dynamic",
            ),
        ] {
            let error = parse(&format!(r#"{{"name": "a", {field}}}"#)).expect_err(field);
            assert_eq!(error.message, expected);
            assert_eq!(expected.split(' ').next(), Some(&*error.meta["field"]));
        }
    }
}
