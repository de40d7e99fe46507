use std::sync::LazyLock;

use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage};
use serde_json::Value;

pub(crate) static POOL: LazyLock<DescriptorPool> = LazyLock::new(|| {
    DescriptorPool::decode(crate::DESCRIPTORS).expect("the descriptors are whole")
});

/// A message in the canonical JSON form of proto3, which LiveKit's webhooks have: names in lowerCamelCase, and no zero
/// values. The generated `Serialize` writes the form of Twirp responses instead.
///
/// # Panics
/// If `full_name`, such as `livekit.Room`, is not the type of the message.
#[must_use]
pub fn canonical_json(full_name: &str, message: &impl Message) -> Value {
    let descriptor = POOL
        .get_message_by_name(full_name)
        .expect("proto/ defines the message");
    let message = DynamicMessage::decode(descriptor, &*message.encode_to_vec())
        .expect("the message has this type");
    // Only a timestamp or duration out of range has no JSON form.
    serde_json::to_value(message).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::livekit::ParticipantInfo;

    #[test]
    fn names_change_and_map_keys_stay() {
        let participant = ParticipantInfo {
            joined_at: 7,
            kind: 3,
            attributes: [("a_b".to_owned(), String::new())].into(),
            ..ParticipantInfo::default()
        };
        let expected = json!({"joinedAt": "7", "kind": "SIP", "attributes": {"a_b": ""}});
        assert_eq!(
            canonical_json("livekit.ParticipantInfo", &participant),
            expected
        );
    }
}
