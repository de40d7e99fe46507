//! Splits an encoded message of any type into its fields.

use std::collections::BTreeMap;

use prost::encoding::{WireType, decode_key};

use crate::codec::fields::Parsed;
use crate::codec::outline::take_field;

/// The fields of a message, by number.
pub(super) type Fields<'a> = BTreeMap<u32, Field<'a>>;

/// All occurrences of one field, in order.
#[derive(Default)]
pub(super) struct Field<'a> {
    /// Each occurrence with its key and length.
    pub(super) encoded: Vec<&'a [u8]>,
    /// The strings, bytes or encoded messages. Empty for a numeric field.
    pub(super) values: Vec<&'a [u8]>,
}

pub(super) fn split(mut message: &[u8]) -> Parsed<Fields<'_>> {
    let mut fields = Fields::new();
    while !message.is_empty() {
        let start = message;
        let (number, wire_type) = decode_key(&mut &*start)?;
        let (_, value) = take_field(&mut message)?;
        let field = fields.entry(number).or_default();
        field.encoded.push(&start[..start.len() - message.len()]);
        if wire_type == WireType::LengthDelimited {
            field.values.push(value);
        }
    }
    Ok(fields)
}
