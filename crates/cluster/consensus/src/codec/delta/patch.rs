//! Applies edits. This code defines the meaning of stored deltas, so its results must never change.
//!
//! A result is never larger than the former value and the edit together. The limit on the size of a project's objects
//! relies on that.

use std::borrow::Cow;
use std::ops::Range;

use prost::encoding::{WireType, encode_key, encode_varint};
use tandem_model::PhoneNumber;

use super::message::split;
use crate::codec::DecodeError::WrongFormerVersion;
use crate::codec::fields::{Parsed, invalid, required};
use crate::generated::events::{self as wire, edited_value::Edit, piece::Kind};

/// Builds an encoded message. prost's limit on nesting has bounded the depth of the edit.
pub(super) fn message(former: &[u8], edit: &wire::MessageEdit) -> Parsed<Vec<u8>> {
    let mut former = split(former)?;
    let mut new = edit.whole_fields.to_vec();
    for edit in &edit.edited_fields {
        let field = former.remove(&edit.field).ok_or(WrongFormerVersion)?;
        for value in list(field.values.into_iter().map(Cow::Borrowed), edit)? {
            encode_key(edit.field, WireType::LengthDelimited, &mut new);
            encode_varint(value.len() as u64, &mut new);
            new.extend_from_slice(&value);
        }
    }
    Ok(new)
}

/// Builds a list. The kept values are moved, and not parsed again.
pub(super) fn list<T: Value>(
    former: impl Iterator<Item = T>,
    edit: &wire::ListEdit,
) -> Parsed<Vec<T>> {
    let mut former: Vec<Option<T>> = former.map(Some).collect();
    check_length(former.len(), edit)?;
    let mut new = Vec::with_capacity(former.len() + edit.pieces.len());
    let mut take = |position: usize| {
        required(
            former.get_mut(position).and_then(Option::take),
            "delta.position",
        )
    };
    for piece in &edit.pieces {
        match required(piece.kind.as_ref(), "delta.piece")? {
            Kind::Kept(kept) => {
                for position in positions(kept) {
                    new.push(take(position)?);
                }
            }
            Kind::Added(bytes) => new.push(T::from_bytes(bytes)?),
            Kind::Edited(value) => {
                let edit = required(value.edit.as_ref(), "delta.edit")?;
                new.push(take(index(value.position))?.edited(edit)?);
            }
        }
    }
    // A list of numbers stays in the catalog, and may have become much shorter.
    new.shrink_to_fit();
    Ok(new)
}

fn text(former: &[u8], edit: &wire::ListEdit) -> Parsed<Vec<u8>> {
    check_length(former.len(), edit)?;
    let mut new = Vec::with_capacity(former.len());
    let mut unused = former.len();
    for piece in &edit.pieces {
        match &piece.kind {
            Some(Kind::Kept(kept)) => {
                let bytes = required(former.get(positions(kept)), "delta.position")?;
                unused = required(unused.checked_sub(bytes.len()), "delta.count")?;
                new.extend_from_slice(bytes);
            }
            Some(Kind::Added(bytes)) => new.extend_from_slice(bytes),
            Some(Kind::Edited(_)) | None => return Err(invalid("delta.piece")),
        }
    }
    Ok(new)
}

fn check_length(length: usize, edit: &wire::ListEdit) -> Parsed<()> {
    if length != index(edit.former_length) {
        return Err(WrongFormerVersion);
    }
    Ok(())
}

fn positions(kept: &wire::KeptValues) -> Range<usize> {
    index(kept.position)..index(kept.position.saturating_add(kept.count))
}

fn index(position: u64) -> usize {
    usize::try_from(position).unwrap_or(usize::MAX)
}

/// An entry of a list.
pub(super) trait Value: Sized {
    fn from_bytes(bytes: &[u8]) -> Parsed<Self>;

    fn edited(self, edit: &Edit) -> Parsed<Self>;
}

impl Value for Cow<'_, [u8]> {
    fn from_bytes(bytes: &[u8]) -> Parsed<Self> {
        Ok(Cow::Owned(bytes.to_vec()))
    }

    fn edited(self, edit: &Edit) -> Parsed<Self> {
        Ok(Cow::Owned(match edit {
            Edit::Message(edit) => message(&self, edit)?,
            Edit::Text(edit) => text(&self, edit)?,
        }))
    }
}

impl Value for PhoneNumber {
    fn from_bytes(bytes: &[u8]) -> Parsed<Self> {
        std::str::from_utf8(bytes)
            .map(Self::new)
            .map_err(|_| invalid("delta.added"))
    }

    fn edited(self, _: &Edit) -> Parsed<Self> {
        Err(invalid("delta.number_lists"))
    }
}
