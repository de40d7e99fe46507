//! Counts the messages in the lists of an API request before it is decoded.
//!
//! An empty message takes two or three octets in a request, and up to some thousand once it is decoded. So the limit of a
//! body's size alone would let one request allocate gigabytes. Texts and numbers grow far less, and are not counted.

use std::sync::LazyLock;

use prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor};

use crate::bounded::read_field;
use crate::{DESCRIPTORS, Undecoded};

/// The number of messages that a list may have in a request of any size.
pub const MIN_LIMIT: usize = 20_000;
/// A larger request may have one message for this many octets. Real objects are larger, so the size of a draft is only
/// limited by that of its body.
const OCTETS_PER_MESSAGE: usize = 16;

/// Only large requests need it.
static POOL: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(DESCRIPTORS).expect("the descriptors are whole"));

/// Checks the request of a method in protobuf. All occurrences of a field count together.
///
/// # Errors
/// A list is too long, or the body is too malformed to count them.
pub fn check_protobuf(service: &str, method: &str, body: &[u8]) -> Result<(), Undecoded> {
    let Some(limit) = limit(body) else {
        return Ok(());
    };
    let mut counts: Vec<(FieldDescriptor, usize)> = Vec::new();
    // The messages that are being read, the innermost last.
    let mut open = Vec::from_iter(input(service, method).map(|message| (message, body)));
    while let Some((message, rest)) = open.last_mut() {
        if rest.is_empty() {
            open.pop();
            continue;
        }
        let (number, content) = read_field(rest).ok_or(Undecoded::Malformed)?;
        let Some(field) = message.get_field(number) else {
            continue;
        };
        let Kind::Message(part) = field.kind() else {
            continue;
        };
        if field.is_list() && increment(&mut counts, &field) > limit {
            let field = field.name().to_owned();
            return Err(Undecoded::TooManyItems { field, limit });
        }
        open.push((part, content));
    }
    Ok(())
}

/// Checks a request in JSON. The objects of all lists count together, because unknown fields take memory too.
///
/// # Errors
/// The lists are too long. Other mistakes are left to the parser.
pub fn check_json(body: &[u8]) -> Result<(), Undecoded> {
    let Some(limit) = limit(body) else {
        return Ok(());
    };
    let mut count = 0;
    let mut last_text: &[u8] = &[];
    let mut list: &[u8] = &[];
    let mut previous = b' ';
    let mut rest = body;
    while let Some(&octet) = rest.split_off_first() {
        match (previous, octet) {
            (_, b' ' | b'\t' | b'\r' | b'\n') => continue,
            (_, b'"') => last_text = read_text(&mut rest),
            (b'[', b'{') => {
                list = last_text;
                count += 1;
            }
            (b',', b'{') => count += 1,
            _ => {}
        }
        if count > limit {
            let field = format!("{:.80}", String::from_utf8_lossy(list));
            return Err(Undecoded::TooManyItems { field, limit });
        }
        previous = octet;
    }
    Ok(())
}

/// `None` if the body is too short to exceed it.
fn limit(body: &[u8]) -> Option<usize> {
    (body.len() > 2 * MIN_LIMIT).then(|| MIN_LIMIT.max(body.len() / OCTETS_PER_MESSAGE))
}

/// `None` for the methods that only nodes call.
fn input(service: &str, method: &str) -> Option<MessageDescriptor> {
    POOL.get_service_by_name(service)?
        .methods()
        .find(|known| known.name() == method)
        .map(|known| known.input())
}

/// Returns the new count. A request has only a few different lists.
fn increment(counts: &mut Vec<(FieldDescriptor, usize)>, list: &FieldDescriptor) -> usize {
    if let Some((_, count)) = counts.iter_mut().find(|(other, _)| other == list) {
        *count += 1;
        return *count;
    }
    counts.push((list.clone(), 1));
    1
}

/// Reads a JSON string whose opening quote has been read, and returns it with its escapes.
fn read_text<'a>(rest: &mut &'a [u8]) -> &'a [u8] {
    let mut is_escaped = false;
    let end = rest.iter().position(|&octet| {
        let is_end = octet == b'"' && !is_escaped;
        is_escaped = octet == b'\\' && !is_escaped;
        is_end
    });
    let (text, after) = rest.split_at(end.unwrap_or(rest.len()));
    *rest = after.get(1..).unwrap_or_default();
    text
}
