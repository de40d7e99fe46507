//! Decodes the messages of clients and workers, whose lists are counted first.
//!
//! An empty item takes two octets in a message, and up to some hundred once it is decoded.

use std::sync::LazyLock;

use prost::Message;
use prost::bytes::Buf as _;
use prost::encoding::{WireType, decode_key, decode_varint};
use prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor};

use crate::livekit_rtc::{DataPacket, JoinRequest, SignalRequest, WorkerMessage};

/// The most items of a list or map. The lists of all parts of a message count together if they are the same field.
const MAX_ITEMS: usize = 1_024;
/// Lists with other limits, by the name of their field.
const MAX_ITEMS_BY_NAME: [(&str, usize); 3] = [
    ("add_track_requests", 32),
    ("capabilities", 64),
    ("job_ids", 8_192),
];
/// The most fields of a message and its parts, known or not.
const MAX_FIELDS: usize = 16_384;

static POOL: LazyLock<DescriptorPool> = LazyLock::new(|| {
    let octets = include_bytes!("generated/signalling.bin");
    DescriptorPool::decode(&octets[..]).expect("the descriptors are whole")
});

/// Why a message was not decoded.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Undecoded {
    #[error("is malformed")]
    Malformed,
    #[error("has more than {MAX_FIELDS} fields: send a shorter message")]
    TooManyFields,
    #[error("has more than {limit} items in {field}: send fewer")]
    TooManyItems { field: String, limit: usize },
}

/// A message that strangers send.
pub trait Bounded: Message + Default {
    /// The name in `proto/`, with its package.
    const FULL_NAME: &'static str;

    /// The message's fields, as `proto/` defines them.
    #[must_use]
    fn descriptor() -> MessageDescriptor {
        POOL.get_message_by_name(Self::FULL_NAME)
            .expect("proto/ defines the message")
    }

    /// Decodes a message, unless one of its lists is too long.
    ///
    /// # Errors
    /// [`Undecoded`].
    fn decode_bounded(octets: &[u8]) -> Result<Self, Undecoded> {
        check(Self::descriptor(), octets)?;
        Self::decode(octets).map_err(|_| Undecoded::Malformed)
    }
}

impl Bounded for JoinRequest {
    const FULL_NAME: &'static str = "livekit_rtc.JoinRequest";
}

impl Bounded for SignalRequest {
    const FULL_NAME: &'static str = "livekit_rtc.SignalRequest";
}

impl Bounded for DataPacket {
    const FULL_NAME: &'static str = "livekit_rtc.DataPacket";
}

impl Bounded for WorkerMessage {
    const FULL_NAME: &'static str = "livekit_rtc.WorkerMessage";
}

fn check(message: MessageDescriptor, octets: &[u8]) -> Result<(), Undecoded> {
    let mut counts = Counts::default();
    let mut parts = vec![(message, octets)];
    while let Some((message, mut rest)) = parts.pop() {
        while !rest.is_empty() {
            counts.add_field()?;
            let (number, content) = read_field(&mut rest).ok_or(Undecoded::Malformed)?;
            let Some(field) = message.get_field(number) else {
                continue;
            };
            if field.is_list() || field.is_map() {
                // A packed list has at most one number in each octet.
                let items = if field.is_packed() {
                    content.len().max(1)
                } else {
                    1
                };
                counts.add_items(&field, items)?;
            }
            if let Kind::Message(part) = field.kind() {
                parts.push((part, content));
            }
        }
    }
    Ok(())
}

/// Returns the number of the next field, and its content if it has a length. Groups are refused: proto3 has none.
pub(crate) fn read_field<'a>(rest: &mut &'a [u8]) -> Option<(u32, &'a [u8])> {
    let (number, wire_type) = decode_key(rest).ok()?;
    let mut content: &[u8] = &[];
    match wire_type {
        WireType::Varint => drop(decode_varint(rest).ok()?),
        WireType::ThirtyTwoBit => drop(rest.try_get_u32().ok()?),
        WireType::SixtyFourBit => drop(rest.try_get_u64().ok()?),
        WireType::LengthDelimited => {
            let length = usize::try_from(decode_varint(rest).ok()?).ok()?;
            content = rest.split_off(..length)?;
        }
        WireType::StartGroup | WireType::EndGroup => return None,
    }
    Some((number, content))
}

#[derive(Default)]
struct Counts {
    fields: usize,
    /// A message has only a few different lists.
    items_by_list: Vec<(FieldDescriptor, usize)>,
}

impl Counts {
    fn add_field(&mut self) -> Result<(), Undecoded> {
        self.fields += 1;
        if self.fields > MAX_FIELDS {
            return Err(Undecoded::TooManyFields);
        }
        Ok(())
    }

    fn add_items(&mut self, list: &FieldDescriptor, items: usize) -> Result<(), Undecoded> {
        let known = self
            .items_by_list
            .iter()
            .position(|(other, _)| other == list);
        let index = known.unwrap_or_else(|| {
            self.items_by_list.push((list.clone(), 0));
            self.items_by_list.len() - 1
        });
        let (_, count) = &mut self.items_by_list[index];
        *count += items;
        let own_limit = MAX_ITEMS_BY_NAME
            .iter()
            .find(|(name, _)| *name == list.name());
        let limit = own_limit.map_or(MAX_ITEMS, |(_, limit)| *limit);
        if *count > limit {
            let field = list.name().to_owned();
            return Err(Undecoded::TooManyItems { field, limit });
        }
        Ok(())
    }
}
