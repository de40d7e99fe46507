//! Finds the events of an encoded envelope and their objects, without decoding them. The result, an *outline*, has the
//! position of each event and the kind and id of the object that it changes. That is all that the index of the history
//! needs.
//!
//! The field numbers are those of `tandem.events.v1`, which never change.

use std::ops::Range;

use prost::{Message as _, decode_length_delimiter};
use tandem_catalog::Envelope;
use tandem_model::ProjectId;

use super::{DecodeError, from_wire};
use crate::generated::events as wire;
use crate::object_kind::ObjectKind;

const RECORDED_AT: usize = 4;
const EVENTS: usize = 7;
/// The first field of every object.
const ID: usize = 1;
/// Fields of `Event`.
const POLICY_TESTS: usize = 16;
const PROJECT: usize = 170;
const DELTA: usize = 180;
const IN_PROJECT: usize = 181;
/// The field of `ProjectEvent` that has a project.
const PROJECT_SET: usize = 1;
/// The first two fields of `Delta`.
const DELTA_KIND: usize = 1;
const DELTA_ID: usize = 2;

const MALFORMED: DecodeError = DecodeError::Invalid { field: "events" };

/// The parts of an envelope.
pub(crate) struct Outline<'a> {
    /// The fields before the events.
    head: &'a [u8],
    /// Unix time in nanoseconds.
    pub(crate) recorded_at: u64,
    pub(crate) events: Vec<EventOutline<'a>>,
}

pub(crate) struct EventOutline<'a> {
    /// The position of the event in the envelope.
    pub(crate) bytes: Range<usize>,
    /// Kind and id; `None` for settings of the whole cluster.
    pub(crate) object: Option<(ObjectKind, &'a [u8])>,
    pub(crate) setting: Option<Setting<'a>>,
    /// The project that the event belongs to, if that is not the actor's.
    pub(crate) in_project: Option<ProjectId>,
    pub(crate) is_deletion: bool,
    pub(crate) is_delta: bool,
}

impl<'a> EventOutline<'a> {
    /// The outline of an event that is stored alone, as in a snapshot.
    pub(crate) fn from_event(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        event(bytes, bytes.len())
    }

    /// The [bit](ObjectKind::bit) of the kind that the event changes; 0 if no filter selects it.
    pub(crate) fn kind_bit(&self) -> u8 {
        match (self.object, self.setting) {
            (Some((kind, _)), _) => kind.bit(),
            (None, Some(Setting::Project(_))) => ObjectKind::Project.bit(),
            (None, Some(Setting::PolicyTests) | None) => 0,
        }
    }
}

/// A subject of deltas that is not an object.
#[derive(Clone, Copy)]
pub(crate) enum Setting<'a> {
    /// The project with this id.
    Project(&'a [u8]),
    /// The policy tests of the actor's project.
    PolicyTests,
}

impl<'a> Outline<'a> {
    pub(crate) fn of(envelope: &'a [u8]) -> Result<Self, DecodeError> {
        let mut outline = Self {
            head: &[],
            recorded_at: 0,
            events: Vec::new(),
        };
        let mut rest = envelope;
        while !rest.is_empty() {
            let (number, value) = take_field(&mut rest)?;
            let end = envelope.len() - rest.len();
            match number {
                EVENTS => outline.events.push(event(value, end)?),
                _ => outline.head = &envelope[..end],
            }
            if number == RECORDED_AT {
                outline.recorded_at = u64::from_le_bytes(value.try_into().or(Err(MALFORMED))?);
            }
        }
        Ok(outline)
    }

    /// Decodes the envelope without its events.
    pub(crate) fn head(&self) -> Result<Envelope, DecodeError> {
        from_wire::envelope(wire::Envelope::decode(self.head)?)
    }
}

fn event(mut event: &[u8], end: usize) -> Result<EventOutline<'_>, DecodeError> {
    let bytes = end - event.len()..end;
    let (mut number, mut value) = take_field(&mut event)?;
    let in_project = match (!event.is_empty())
        .then(|| take_field(&mut event))
        .transpose()?
    {
        Some((IN_PROJECT, id)) => {
            Some(ProjectId::parse(&String::from_utf8_lossy(id)).ok_or(MALFORMED)?)
        }
        Some(_) | None => None,
    };
    let is_delta = number == DELTA;
    if is_delta {
        number = decode_length_delimiter(take_expected(&mut value, DELTA_KIND)?)?;
    }
    // The numbers are the fields of `Event`. The last one of each kind is its deletion.
    let (kind, is_deletion) = match number {
        1..=3 => (Some(ObjectKind::InboundTrunk), number == 3),
        4..=6 => (Some(ObjectKind::OutboundTrunk), number == 6),
        7..=9 => (Some(ObjectKind::DispatchRule), number == 9),
        10..=11 => (Some(ObjectKind::CountryRoute), number == 11),
        12..=14 => (Some(ObjectKind::Webhook), number == 14),
        17..=19 => (Some(ObjectKind::Account), number == 19),
        90..=92 => (Some(ObjectKind::RouteSet), number == 92),
        _ => (None, false),
    };
    let object = match kind {
        None => None,
        // A deletion contains only the id.
        Some(kind) if is_deletion => Some((kind, value)),
        Some(kind) if is_delta => Some((kind, take_expected(&mut value, DELTA_ID)?)),
        Some(kind) => Some((kind, take_expected(&mut value, ID)?)),
    };
    let setting = match number {
        POLICY_TESTS => Some(Setting::PolicyTests),
        PROJECT if is_delta => Some(Setting::Project(take_expected(&mut value, DELTA_ID)?)),
        PROJECT => match take_field(&mut value)? {
            (PROJECT_SET, mut project) => Some(Setting::Project(take_expected(&mut project, ID)?)),
            _ => None,
        },
        _ => None,
    };
    Ok(EventOutline {
        bytes,
        object,
        setting,
        in_project,
        is_deletion,
        is_delta,
    })
}

/// Removes the first field of a message, which must have this number, and returns its encoded value.
fn take_expected<'a>(message: &mut &'a [u8], expected: usize) -> Result<&'a [u8], DecodeError> {
    let (number, value) = take_field(message)?;
    if number != expected {
        return Err(MALFORMED);
    }
    Ok(value)
}

/// Removes the first field of a message, and returns its number and its encoded value.
pub(crate) fn take_field<'a>(message: &mut &'a [u8]) -> Result<(usize, &'a [u8]), DecodeError> {
    // The wire types of protobuf.
    const VARINT: usize = 0;
    const I64: usize = 1;
    const LEN: usize = 2;
    const I32: usize = 5;
    let tag = decode_length_delimiter(&mut *message)?;
    let length = match tag & 0b111 {
        // Each byte of a varint but the last has its highest bit set.
        VARINT => 1 + message.iter().take_while(|byte| **byte >= 0x80).count(),
        I64 => 8,
        I32 => 4,
        LEN => decode_length_delimiter(&mut *message)?,
        _ => return Err(MALFORMED),
    };
    Ok((tag >> 3, message.split_off(..length).ok_or(MALFORMED)?))
}
