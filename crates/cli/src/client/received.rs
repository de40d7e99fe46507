//! Messages from a node, together with their JSON.

use std::ops::Deref;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::ClientError;

/// A message as a type, and as the JSON that the node sent.
///
/// Commands read the type, so that a renamed field is a compile error. They print the JSON, because a newer node may send
/// fields and enum values that the type would lose.
#[derive(Clone, Debug)]
pub(crate) struct Received<T> {
    message: T,
    json: Value,
}

/// A copy of one field of a [`Received`] message, with its JSON: `field!(page.calls)`.
///
/// The compiler checks the name, which is also the key: nodes write the names of the proto files.
macro_rules! field {
    ($parent:ident . $name:ident) => {
        $parent.child(stringify!($name), Clone::clone(&$parent.$name))
    };
}
pub(crate) use field;

/// Replaces one field of a [`Received`] message and its JSON: `set_field!(page.calls, calls)`.
macro_rules! set_field {
    ($parent:ident . $name:ident, $child:expr) => {
        $parent.set_child(stringify!($name), |message| &mut message.$name, $child)
    };
}
pub(crate) use set_field;

impl<T> Received<T> {
    /// Reads a response. Unknown fields are skipped, and an unknown name of an enum reads as its first value.
    pub(crate) fn decode(json: Value) -> Result<Self, ClientError>
    where
        T: DeserializeOwned + Default,
    {
        let message = if json.is_object() {
            T::deserialize(&json).map_err(ClientError::Unreadable)?
        } else {
            // Only objects have fields. The JSON formats still print such a response.
            T::default()
        };
        Ok(Self { message, json })
    }

    /// A value that the command adds to a response.
    pub(crate) fn local(message: T) -> Self
    where
        T: Serialize,
    {
        let json = to_json(&message);
        Self { message, json }
    }

    pub(crate) fn json(&self) -> &Value {
        &self.json
    }

    pub(crate) fn into_json(self) -> Value {
        self.json
    }

    pub(crate) fn into_parts(self) -> (T, Value) {
        (self.message, self.json)
    }

    pub(crate) fn into_message(self) -> T {
        self.message
    }

    /// The JSON without the fields that a command shows in a form of their own.
    pub(crate) fn json_without(&self, names: &[&str]) -> Value {
        let mut json = self.json.clone();
        if let Value::Object(fields) = &mut json {
            fields.retain(|name, _| !names.contains(&name.as_str()));
        }
        json
    }

    /// Pairs a part of the message with the JSON under `name`. Use [`field!`], except for the variants of a `oneof`.
    pub(crate) fn child<U>(&self, name: &str, message: U) -> Received<U> {
        // Rust spells the field `type` as `r#type`.
        let json = self.json[name.trim_start_matches("r#")].clone();
        Received { message, json }
    }

    /// Does the work of [`set_field!`].
    pub(crate) fn set_child<U>(
        &mut self,
        name: &str,
        place: fn(&mut T) -> &mut U,
        child: Received<U>,
    ) {
        *place(&mut self.message) = child.message;
        self.json[name] = child.json;
    }
}

impl Received<i32> {
    /// The name of an enum value, even one that this release does not know.
    pub(crate) fn name(&self) -> &str {
        self.json.as_str().unwrap_or_default()
    }
}

impl<T: Default> Received<Option<T>> {
    /// An unset message reads as an empty one.
    pub(crate) fn or_default(self) -> Received<T> {
        Received {
            message: self.message.unwrap_or_default(),
            json: self.json,
        }
    }
}

impl<T> Received<Vec<T>> {
    /// The items of a list, each with its JSON.
    pub(crate) fn into_items(self) -> Vec<Received<T>> {
        // A list that is missing from the JSON is empty.
        let Value::Array(items) = self.json else {
            return Vec::new();
        };
        self.message
            .into_iter()
            .zip(items)
            .map(|(message, json)| Received { message, json })
            .collect()
    }
}

impl<T> Received<Vec<Received<T>>> {
    /// A list that prints as `{name: [...]}`.
    pub(crate) fn list(name: &str, items: Vec<Received<T>>) -> Self {
        let list: Value = items.iter().map(|item| item.json.clone()).collect();
        Self {
            message: items,
            json: Value::from_iter([(name, list)]),
        }
    }
}

impl<T> FromIterator<Received<T>> for Received<Vec<T>> {
    fn from_iter<I: IntoIterator<Item = Received<T>>>(items: I) -> Self {
        let (message, json) = items
            .into_iter()
            .map(|item| (item.message, item.json))
            .unzip();
        Self {
            message,
            json: Value::Array(json),
        }
    }
}

impl<T> Deref for Received<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.message
    }
}

/// The JSON of a message or a field.
///
/// # Panics
/// If an enum field has a number without a name. Neither requests nor the fields in tables have such numbers.
pub(crate) fn to_json(value: &(impl Serialize + ?Sized)) -> Value {
    serde_json::to_value(value).expect("enum values have names")
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tandem_wire::livekit::ListEgressResponse;

    use super::*;

    #[test]
    fn unknown_fields_and_enum_values_are_kept() {
        let json =
            json!({"items": [{"egress_id": "EG_1", "status": "EGRESS_NOVEL", "novelty": 1}]});
        let mut list = Received::<ListEgressResponse>::decode(json.clone()).unwrap();
        let items = field!(list.items).into_items();
        let first = &items[0];
        assert_eq!(first.egress_id, "EG_1");
        assert_eq!(field!(first.status).name(), "EGRESS_NOVEL");
        set_field!(list.items, items.into_iter().collect());
        assert_eq!(list.json(), &json);
    }
}
