//! Encodes envelopes as `tandem.events.v1`, which every later release must read.

mod api_keys;
mod audit;
mod compaction;
mod delta;
mod fields;
mod from_wire;
mod guards;
mod joining;
mod objects;
mod outline;
mod policy_tests;
mod projects;
mod revocations;
mod stored;
mod to_wire;
mod trust;
mod vault;

use std::sync::Arc;

use bytes::{Buf, Bytes};
use prost::Message;
use prost::encoding::decode_varint;
use tandem_catalog::{ClusterCatalog, Envelope, Event};
use tandem_model::OutboundTrunkSpec;
use tandem_settings::FieldError;

pub(crate) use self::delta::{Delta, FieldType, Patchable};
pub(crate) use self::outline::{EventOutline, Outline, Setting, take_field};
pub(crate) use self::stored::{MIN_DELTA_EVENT_BYTES, StoredEnvelope};

/// The version of the schema that this release writes and reads.
const VERSION: u32 = 2;

/// Why a record of the log cannot be decoded. The node must stop: if it skipped the event, its catalog would differ
/// from the other nodes'.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DecodeError {
    /// The bytes are not a message of the schema: the disk or the writer is faulty.
    #[error("the envelope is malformed: {0}")]
    Malformed(#[from] prost::DecodeError),
    /// Another release wrote the envelope; run that release on this node.
    #[error(
        "the envelope has schema version {found}, and this release reads version {known}: run the release that wrote it"
    )]
    Version {
        /// The version of the envelope.
        found: u32,
        /// The version that this release reads.
        known: u32,
    },
    /// A field has a value that this release does not know.
    #[error("the envelope's field {field} has an invalid value")]
    Invalid {
        /// The name of the field.
        field: &'static str,
    },
    /// The settings of an object cannot be read.
    #[error("the envelope has an invalid setting: {0}")]
    Setting(#[from] FieldError),
    /// The message has fields that this release does not know; run the release that wrote it.
    #[error("the envelope has fields that this release does not know: upgrade this node")]
    UnknownFields,
    /// A delta needs a version of its object that the reader does not have: the reader's data differs from the writer's.
    #[error(
        "the envelope changes a version of an object that this node does not have: repair the node, or restore a backup"
    )]
    WrongFormerVersion,
}

/// Encodes an envelope with whole objects; equal envelopes have equal bytes.
#[must_use]
pub fn encode(envelope: &Envelope) -> Bytes {
    to_wire::envelope(envelope).encode_to_vec().into()
}

/// The bytes that a whole event takes in an envelope or a snapshot.
#[must_use]
pub fn encoded_len(event: &Event) -> usize {
    to_wire::event(event).encoded_len()
}

/// Decodes the output of [`encode`].
///
/// # Errors
/// [`DecodeError`] when anything in the bytes is unknown to this release.
pub fn decode(bytes: Bytes) -> Result<Envelope, DecodeError> {
    check_version(&bytes)?;
    from_wire::envelope(decode_known(bytes)?)
}

/// Decodes an envelope of the journal or of a backup, which may have deltas. `cluster` is the catalog before it.
///
/// # Errors
/// [`DecodeError`] when anything in the bytes is unknown to this release, or a delta does not fit the catalog.
pub fn decode_after(cluster: &ClusterCatalog, bytes: Bytes) -> Result<Arc<Envelope>, DecodeError> {
    StoredEnvelope::decode(bytes)?.resolve(cluster)
}

/// Decodes a message, and rejects unknown fields.
fn decode_known<M: Message + Default>(bytes: impl Buf) -> Result<M, DecodeError> {
    let length = bytes.remaining();
    let message = M::decode(bytes)?;
    // prost drops unknown fields silently, so they show only as a difference in length.
    if message.encoded_len() != length {
        return Err(DecodeError::UnknownFields);
    }
    Ok(message)
}

/// Reads the first field alone, because the others may have other types in another version.
fn check_version(mut envelope: &[u8]) -> Result<(), DecodeError> {
    let (_, mut version) = take_field(&mut envelope)?;
    let found = u32::try_from(decode_varint(&mut version)?).unwrap_or(u32::MAX);
    if found != VERSION {
        return Err(DecodeError::Version {
            found,
            known: VERSION,
        });
    }
    Ok(())
}

/// Encodes a trunk's specification for another node.
#[must_use]
pub fn encode_trunk(spec: &OutboundTrunkSpec) -> Bytes {
    objects::encode_outbound_spec(spec).encode_to_vec().into()
}

/// Decodes the output of [`encode_trunk`].
///
/// # Errors
/// [`DecodeError`] when anything in the bytes is unknown to this release.
pub fn decode_trunk(bytes: Bytes) -> Result<OutboundTrunkSpec, DecodeError> {
    objects::decode_outbound_spec(decode_known(bytes)?)
}

/// An envelope for tests.
#[cfg(test)]
pub(crate) fn sample() -> Envelope {
    Envelope {
        event_id: tandem_model::EventId::from_random(1),
        actor: tandem_catalog::Actor::new("test"),
        recorded_at: tandem_model::Timestamp { unix_nanos: 1 },
        comment: "".into(),
        expected_revision: None,
        events: Vec::new(),
    }
}

/// Encodes an object of a snapshot as the event that would create it.
pub(crate) fn encode_object(object: &Event, buffer: &mut Vec<u8>) {
    buffer.clear();
    to_wire::event(object)
        .encode(buffer)
        .expect("a vector grows as far as it must");
}

/// Decodes the output of [`encode_object`].
pub(crate) fn decode_object(bytes: &[u8]) -> Result<Event, DecodeError> {
    from_wire::event(decode_known(bytes)?)
}
