//! Differences between the generated JSON code and LiveKit's server.

use serde::Deserialize;

/// The JSON value of a protobuf enum field: a name or a number. `tests/generated.rs` patches the generated
/// deserializers to use this type, so that unknown values do not fail the request.
#[derive(Deserialize)]
#[serde(untagged)]
pub(crate) enum Word {
    /// An unknown name counts as absent.
    Name(String),
    /// Unknown numbers are kept, because enums are open.
    Number(i32),
}

impl Word {
    /// The value's number; `None` for a name that `by_name` does not know.
    pub(crate) fn number(self, by_name: impl FnOnce(&str) -> Option<i32>) -> Option<i32> {
        match self {
            Self::Name(name) => by_name(&name),
            Self::Number(number) => Some(number),
        }
    }
}
