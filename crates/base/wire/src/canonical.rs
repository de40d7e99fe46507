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
