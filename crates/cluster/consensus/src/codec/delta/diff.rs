//! Computes the edits between two encoded messages. It knows no field by name, so new fields need no code here.
//!
//! Only the leader runs this code. A later release may choose other edits, as long as `patch` builds the same result.

use std::collections::{BTreeSet, HashMap};
use std::ops::Range;

use bytes::Bytes;
use prost::Message as _;
use tandem_model::PhoneNumber;

use super::message::split;
use super::runs::{Run, common_length, runs};
use crate::codec::fields::Parsed;
use crate::codec::outline::take_field;
use crate::generated::events::{self as wire, edited_value::Edit, piece::Kind};

/// Smaller fields and values are stored whole, because an edit would save too little.
const MIN_EDITED_BYTES: usize = 96;

/// The shortest part that is kept from the middle of a text. Shorter matches are often the repeated markup of another
/// line, which would then be missing in its own place.
const MIN_TEXT_MATCH_BYTES: usize = 192;

/// Looks up a field by the type of its message and its number.
pub(crate) type Schema = fn(&str, u32) -> FieldType;

/// The type of a field, as far as deltas need it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FieldType {
    /// A message of the stored events, with the name of its type.
    StoredMessage(&'static str),
    /// A message of the API, which is stored without its secrets.
    ApiMessage(&'static str),
    /// A ciphertext or a PIN tag.
    Secret,
    Scalar,
}

/// The edit between two messages of the type `name`.
pub(super) fn message(
    schema: Schema,
    name: &str,
    former: &[u8],
    new: &[u8],
) -> Parsed<wire::MessageEdit> {
    let former = split(former)?;
    let mut whole_fields = Vec::new();
    let mut edited_fields = Vec::new();
    for (number, field) in split(new)? {
        let whole = field.encoded.concat();
        if let Some(former) = former.get(&number)
            && whole.len() >= MIN_EDITED_BYTES
            && !field.values.is_empty()
        {
            let pieces = values(schema, schema(name, number), &former.values, &field.values)?;
            let edit = list_edit(number, former.values.len(), pieces);
            if edit.encoded_len() < whole.len() {
                edited_fields.push(edit);
                continue;
            }
        }
        whole_fields.extend(whole);
    }
    Ok(wire::MessageEdit {
        whole_fields: whole_fields.into(),
        edited_fields,
    })
}

pub(super) fn numbers(field: u32, former: &[PhoneNumber], new: &[PhoneNumber]) -> wire::ListEdit {
    let mut pieces = Vec::new();
    for run in runs(former, new, 1) {
        match run {
            Run::Kept(range) => pieces.push(kept(range)),
            Run::Added(range) => pieces.extend(
                new[range]
                    .iter()
                    .map(|number| added(number.as_str().as_bytes())),
            ),
        }
    }
    list_edit(field, former.len(), pieces)
}

/// As [`numbers`], if `new` is not empty, and differs from `former` at most by one inserted or removed run.
pub(super) fn splice(
    field: u32,
    former: &[PhoneNumber],
    new: &[PhoneNumber],
) -> Option<wire::ListEdit> {
    let prefix = common_length(former.iter(), new.iter());
    let suffix = common_length(former[prefix..].iter().rev(), new[prefix..].iter().rev());
    if new.is_empty() || prefix + suffix < former.len().min(new.len()) {
        return None;
    }
    let run = |range: Range<usize>| (!range.is_empty()).then(|| kept(range));
    let inserted = new[prefix..new.len() - suffix]
        .iter()
        .map(|number| added(number.as_str().as_bytes()));
    let pieces = run(0..prefix)
        .into_iter()
        .chain(inserted)
        .chain(run(former.len() - suffix..former.len()));
    Some(list_edit(field, former.len(), pieces.collect()))
}

fn text(former: &[u8], new: &[u8]) -> wire::ListEdit {
    let pieces = runs(former, new, MIN_TEXT_MATCH_BYTES)
        .into_iter()
        .map(|run| match run {
            Run::Kept(range) => kept(range),
            Run::Added(range) => added(&new[range]),
        })
        .collect();
    list_edit(0, former.len(), pieces)
}

fn values(schema: Schema, field: FieldType, former: &[&[u8]], new: &[&[u8]]) -> Parsed<Vec<Kind>> {
    // A value with a secret is never kept: the journal's former version may have another ciphertext than the catalog's.
    let keepable: Vec<_> = former
        .iter()
        .map(|value| (!has_secret(schema, field, value)).then_some(*value))
        .collect();
    let wanted: Vec<_> = new.iter().copied().map(Some).collect();
    let runs = runs(&keepable, &wanted, 1);
    let mut replaced = ReplacedValues::new(former, new, &runs);
    let mut pieces = Vec::new();
    for run in runs {
        match run {
            Run::Kept(range) => pieces.push(kept(range)),
            Run::Added(range) => {
                for value in &new[range] {
                    pieces.push(match replaced.take_for(value) {
                        Some(position) => edited(schema, field, position, former[position], value)?,
                        None => added(value),
                    });
                }
            }
        }
    }
    Ok(pieces)
}

fn has_secret(schema: Schema, field: FieldType, value: &[u8]) -> bool {
    match field {
        FieldType::Secret => true,
        FieldType::ApiMessage(_) | FieldType::Scalar => false,
        FieldType::StoredMessage(name) => {
            split(value).into_iter().flatten().any(|(number, inner)| {
                let field = schema(name, number);
                inner
                    .values
                    .iter()
                    .any(|value| has_secret(schema, field, value))
            })
        }
    }
}

fn edited(
    schema: Schema,
    field: FieldType,
    position: usize,
    former: &[u8],
    new: &[u8],
) -> Parsed<Kind> {
    let edit = match field {
        FieldType::StoredMessage(name) | FieldType::ApiMessage(name) => {
            Edit::Message(message(schema, name, former, new)?)
        }
        FieldType::Scalar => Edit::Text(text(former, new)),
        FieldType::Secret => return Ok(added(new)),
    };
    Ok(Kind::Edited(wire::EditedValue {
        position: position as u64,
        edit: Some(edit),
    }))
}

fn kept(range: Range<usize>) -> Kind {
    Kind::Kept(wire::KeptValues {
        position: range.start as u64,
        count: range.len() as u64,
    })
}

fn added(value: &[u8]) -> Kind {
    Kind::Added(Bytes::copy_from_slice(value))
}

fn list_edit(field: u32, former_length: usize, pieces: Vec<Kind>) -> wire::ListEdit {
    wire::ListEdit {
        field,
        former_length: former_length as u64,
        pieces: pieces
            .into_iter()
            .map(|kind| wire::Piece { kind: Some(kind) })
            .collect(),
    }
}

/// The positions of the large former values that are not kept. Each is compared with at most one new value, so that the
/// time stays linear. A bad pair only makes the delta larger.
struct ReplacedValues<'a> {
    /// The values whose key a new value has too.
    by_key: HashMap<&'a [u8], usize>,
    others: BTreeSet<usize>,
}

impl<'a> ReplacedValues<'a> {
    fn new(former: &[&'a [u8]], new: &[&[u8]], runs: &[Run]) -> Self {
        let mut others: BTreeSet<_> = (0..former.len())
            .filter(|position| former[*position].len() >= MIN_EDITED_BYTES)
            .collect();
        let mut new_keys = BTreeSet::new();
        for run in runs {
            match run {
                Run::Kept(range) => {
                    for position in range.clone() {
                        others.remove(&position);
                    }
                }
                Run::Added(range) => new_keys.extend(new[range.clone()].iter().copied().map(key)),
            }
        }
        let mut by_key = HashMap::new();
        others.retain(|position| {
            let key = key(former[*position]);
            let is_paired = new_keys.remove(key);
            if is_paired {
                by_key.insert(key, *position);
            }
            !is_paired
        });
        Self { by_key, others }
    }

    fn take_for(&mut self, new: &[u8]) -> Option<usize> {
        if new.len() < MIN_EDITED_BYTES {
            return None;
        }
        self.by_key
            .remove(key(new))
            .or_else(|| self.others.pop_first())
    }
}

/// The first field of a message usually identifies it: the key of a map's entry, or the prefix of a route.
fn key(mut value: &[u8]) -> &[u8] {
    take_field(&mut value)
        .map(|(_, key)| key)
        .unwrap_or_default()
}
