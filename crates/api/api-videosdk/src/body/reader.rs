//! A serde `Deserializer` over parsed JSON, with this API's error texts.
//!
//! The deserializer of `serde_json` neither names the wrong field nor tells `null` from an absent field.

use std::fmt::Display;

use serde::de::value::{SeqDeserializer, StrDeserializer};
use serde::de::{self, DeserializeSeed, Error as _, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserializer, forward_to_deserialize_any};
use serde_json::{Map, Value};
use tandem_api_base::ApiError;

use super::wrong;

/// The most values of one list or map.
const MAX_VALUES: usize = 10_000;

/// A wrong field.
#[derive(Debug, thiserror::Error)]
#[error("{text}")]
pub(super) struct FieldError {
    /// The names from the body down to the field. Each object adds one as the error passes it.
    path: Vec<&'static str>,
    /// How the field must be.
    text: String,
}

impl FieldError {
    fn inside(mut self, name: &'static str) -> Self {
        self.path.insert(0, name);
        self
    }
}

impl de::Error for FieldError {
    fn custom<T: Display>(text: T) -> Self {
        Self {
            path: Vec::new(),
            text: text.to_string(),
        }
    }
}

impl From<FieldError> for ApiError {
    fn from(error: FieldError) -> Self {
        wrong(&error.path.join("."), error.text)
    }
}

/// An object, to be read as a struct.
#[derive(Clone, Copy)]
pub(super) struct Object<'a>(&'a Map<String, Value>);

impl<'a> Object<'a> {
    pub(super) fn new(members: &'a Map<String, Value>) -> Self {
        Self(members)
    }
}

impl<'de> Deserializer<'de> for Object<'de> {
    type Error = FieldError;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        visitor.visit_map(DeclaredFields {
            members: self.0,
            names,
        })
    }

    /// Reads each part of a [`With`](super::With) from the whole object.
    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        parts: usize,
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        visitor.visit_seq(SeqDeserializer::new(std::iter::repeat_n(self, parts)))
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        self.0.deserialize_any(visitor).map_err(FieldError::custom)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple map enum identifier ignored_any
    }
}

impl<'de> IntoDeserializer<'de, FieldError> for Object<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// Offers a struct all of its fields in the order of their declaration, so that [`Field`] also sees the absent ones.
struct DeclaredFields<'a> {
    members: &'a Map<String, Value>,
    /// The fields whose values have not been read yet.
    names: &'static [&'static str],
}

impl<'de> MapAccess<'de> for DeclaredFields<'de> {
    type Error = FieldError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, FieldError> {
        let name = self.names.first();
        name.map(|name| seed.deserialize(StrDeserializer::new(name)))
            .transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(
        &mut self,
        seed: V,
    ) -> Result<V::Value, FieldError> {
        let name = *self.names.split_off_first().expect("a key was read");
        let field = Field {
            value: self.members.get(name),
            is_optional: false,
        };
        seed.deserialize(field).map_err(|error| error.inside(name))
    }
}

/// One field of an object.
#[derive(Clone, Copy)]
struct Field<'a> {
    /// `None` if the field is absent.
    value: Option<&'a Value>,
    /// Whether the value is read inside an `Option`.
    is_optional: bool,
}

impl<'a> Field<'a> {
    fn present(self) -> Result<&'a Value, FieldError> {
        self.value.ok_or_else(|| FieldError::custom("is required"))
    }

    fn whole_number(self, max: u64) -> Result<u64, FieldError> {
        let number = self.present()?.as_u64().filter(|number| *number <= max);
        number.ok_or_else(|| FieldError::custom(format!("must be a whole number from 0 to {max}")))
    }
}

impl<'de> Deserializer<'de> for Field<'de> {
    type Error = FieldError;

    /// The outer `Option` of a field stands for its absence, and an inner one for `null`.
    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.value {
            None => visitor.visit_none(),
            // Only an inner `Option` accepts `null`. In an `Option<T>` it is passed on to `T`, which refuses it.
            Some(Value::Null) if self.is_optional => visitor.visit_none(),
            Some(_) => visitor.visit_some(Self {
                is_optional: true,
                ..self
            }),
        }
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.present()?.as_bool() {
            Some(flag) => visitor.visit_bool(flag),
            None => Err(FieldError::custom("must be true or false")),
        }
    }

    fn deserialize_u16<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        visitor.visit_u64(self.whole_number(u16::MAX.into())?)
    }

    fn deserialize_u32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        visitor.visit_u64(self.whole_number(u32::MAX.into())?)
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.value {
            Some(Value::String(text)) if self.is_optional || !text.is_empty() => {
                visitor.visit_str(text)
            }
            Some(Value::String(_)) | None => Err(FieldError::custom(
                "is required: send a string that is not empty",
            )),
            Some(_) => Err(FieldError::custom("must be a string")),
        }
    }

    /// All lists of this API contain strings, so one check and one error text serve them all.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        let value = self.present()?;
        let is_valid = value
            .as_array()
            .is_some_and(|items| items.len() <= MAX_VALUES && items.iter().all(Value::is_string));
        if !is_valid {
            let text = format!("must be an array of at most {MAX_VALUES} strings");
            return Err(FieldError::custom(text));
        }
        self.deserialize_any(visitor)
    }

    /// All maps of this API contain strings.
    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        let value = self.present()?;
        let is_valid = value
            .as_object()
            .is_some_and(|map| map.len() <= MAX_VALUES && map.values().all(Value::is_string));
        if !is_valid {
            let text = "must be an object whose values are strings";
            return Err(FieldError::custom(text));
        }
        self.deserialize_any(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        match self.present()?.as_object() {
            Some(members) => Object(members).deserialize_struct(name, names, visitor),
            None => Err(FieldError::custom("must be an object")),
        }
    }

    /// All enums of this API are keywords.
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        words: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        let text = match self.value {
            Some(Value::String(word)) if words.contains(&word.as_str()) => {
                return visitor.visit_enum(StrDeserializer::new(word));
            }
            Some(_) => format!("must be one of {}", words.join(", ")),
            None => format!("is required: send {}", words.join(" or ")),
        };
        Err(FieldError::custom(text))
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        let value = self.present()?;
        value.deserialize_any(visitor).map_err(FieldError::custom)
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i64 u8 u64 f32 f64 char str bytes byte_buf unit unit_struct newtype_struct tuple tuple_struct
        identifier ignored_any
    }
}
