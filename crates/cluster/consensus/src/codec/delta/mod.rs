//! Stores a small change of a large object as a *delta*: the edits that build the new version from the former one.
//! `deltas.proto` defines the format.
//!
//! The edits work on the fields of the stored message, and so cover every list, map and text of every kind of object.
//! Lists of phone numbers get the same edits without being encoded, because they can have 100,000 entries.

mod diff;
mod message;
mod patch;
mod runs;
mod subject;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use prost::Message as _;
use tandem_catalog::{Event, ProjectEvent};
use tandem_model::{PhoneNumber, Project};

pub(crate) use self::diff::{FieldType, Schema};
pub(crate) use self::subject::Subject;
use super::DecodeError::WrongFormerVersion;
use super::fields::{Parsed, invalid, required};
use super::{decode_known, decode_object, to_wire};
use crate::generated::events::{self as wire, event::Kind};

/// The field of a stored project that has its numbers.
const PROJECT_NUMBERS: u32 = 7;
/// The most bytes by which a list lengthens the length prefixes of the two messages around it.
const MAX_PREFIX_GROWTH: usize = 8;

/// An event that needs the former version of its subject: the one at the revision before the event's envelope.
#[derive(Clone)]
pub(crate) struct Delta {
    subject: Subject,
    message: wire::Delta,
}

impl Delta {
    /// The delta that stands for `new`, whose encoding has `whole_bytes`; `None` unless it saves a quarter of them.
    pub(super) fn between(
        schema: Schema,
        former: Event,
        new: &Event,
        whole_bytes: usize,
    ) -> Option<Self> {
        let subject = Subject::from_event(new)?;
        let before = Patchable::new(former);
        let after = Patchable::new(new.clone());
        let message = wire::Delta {
            kind: subject.kind(),
            id: subject.id(),
            former_updated_at_unix_nanos: before.updated_at,
            updated_at_unix_nanos: after.updated_at,
            whole_bytes: u32::try_from(whole_bytes).ok()?,
            event: Some(diff::message(schema, "Event", &before.rest, &after.rest).ok()?),
            number_lists: before
                .number_lists
                .values()
                .zip(&after.number_lists)
                .filter(|(_, (_, new))| !new.is_empty())
                .map(|(former, (field, new))| diff::numbers(*field, former, new))
                .collect(),
        };
        if message.encoded_len() > whole_bytes / 4 * 3 {
            return None;
        }
        let delta = Self { subject, message };
        // A wrong delta would stay in the log and stop every node, so the leader tries it first.
        let result = before.apply(&delta).and_then(Patchable::into_event).ok()?;
        (result == *new).then_some(delta)
    }

    /// As [`Self::between`], for a project whose numbers are the same except for one insertion or removal; else `None`. It neither
    /// copies nor encodes the list, which would take most of the time of such a change.
    pub(super) fn between_projects(
        schema: Schema,
        former: &Project,
        new: &Project,
    ) -> Option<Self> {
        let numbers = diff::splice(PROJECT_NUMBERS, &former.spec.numbers, &new.spec.numbers)?;
        let without_numbers = |project: &Project| {
            let project = project.with_spec(project.spec.with_numbers(Vec::new()));
            Event::Project(ProjectEvent::Set(Arc::new(project)))
        };
        let rest = without_numbers(new);
        let list_bytes: usize = new
            .spec
            .numbers
            .iter()
            .map(|number| number.as_str().len())
            .map(|len| 1 + prost::length_delimiter_len(len) + len)
            .sum();
        let whole_bytes = to_wire::event(&rest).encoded_len() + list_bytes + MAX_PREFIX_GROWTH;
        let mut delta = Self::between(schema, without_numbers(former), &rest, whole_bytes)?;
        delta.message.number_lists = vec![numbers];
        (delta.message.encoded_len() <= whole_bytes / 4 * 3).then_some(delta)
    }

    /// Decodes a stored event that is a delta.
    pub(crate) fn decode(event: &[u8]) -> Parsed<Self> {
        let event: wire::Event = decode_known(event)?;
        let Some(Kind::Delta(message)) = event.kind else {
            return Err(invalid("event.kind"));
        };
        Self::from_wire(message)
    }

    pub(super) fn from_wire(message: wire::Delta) -> Parsed<Self> {
        let subject = Subject::from_wire(message.kind, message.id.clone())?;
        Ok(Self { subject, message })
    }

    pub(super) fn to_wire(&self) -> wire::Event {
        wire::Event {
            kind: Some(Kind::Delta(self.message.clone())),
            in_project: String::new(),
        }
    }

    pub(crate) fn subject(&self) -> &Subject {
        &self.subject
    }

    /// The encoded size of the event that the delta stands for.
    pub(crate) fn whole_bytes(&self) -> usize {
        self.message.whole_bytes as usize
    }

    /// The whole event. `former` has created or last replaced the subject.
    pub(crate) fn apply(&self, former: Event) -> Parsed<Event> {
        Patchable::new(former).apply(self)?.into_event()
    }
}

/// A version of a subject, to which a chain of deltas can be applied without decoding each result.
#[derive(Clone)]
pub(crate) struct Patchable {
    subject: Option<Subject>,
    /// Unix time in nanoseconds.
    updated_at: u64,
    /// By the number of their field.
    number_lists: BTreeMap<u32, Vec<PhoneNumber>>,
    /// The encoded event without those lists.
    rest: Vec<u8>,
}

impl Patchable {
    /// The version that an event has created or replaced.
    pub(crate) fn new(event: Event) -> Self {
        let mut event = event.object().map_or(event, Event::updated);
        let number_lists = number_lists(&mut event)
            .into_iter()
            .map(|(field, list)| (field, std::mem::take(list)))
            .collect();
        Self {
            subject: Subject::from_event(&event),
            updated_at: updated_at(&event),
            number_lists,
            rest: to_wire::event(&event).encode_to_vec(),
        }
    }

    /// The next version. Fails if the delta was made for another version.
    pub(crate) fn apply(mut self, delta: &Delta) -> Parsed<Self> {
        let edits = &delta.message;
        if self.subject.as_ref() != Some(&delta.subject)
            || self.updated_at != edits.former_updated_at_unix_nanos
        {
            return Err(WrongFormerVersion);
        }
        let mut number_lists = BTreeMap::new();
        for edit in &edits.number_lists {
            let former = self.number_lists.remove(&edit.field).unwrap_or_default();
            number_lists.insert(edit.field, patch::list(former.into_iter(), edit)?);
        }
        Ok(Self {
            subject: self.subject,
            updated_at: edits.updated_at_unix_nanos,
            number_lists,
            rest: patch::message(&self.rest, required(edits.event.as_ref(), "delta.event")?)?,
        })
    }

    /// The event that replaces the subject by this version.
    pub(crate) fn into_event(mut self) -> Parsed<Event> {
        let mut event = decode_object(&self.rest)?;
        for (field, list) in number_lists(&mut event) {
            *list = self.number_lists.remove(&field).unwrap_or_default();
        }
        if !self.number_lists.is_empty() || Subject::from_event(&event) != self.subject {
            return Err(invalid("delta.event"));
        }
        Ok(event)
    }
}

/// The lists of `Delta.number_lists`, with the numbers of their fields. Copies the subject if it is shared.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "these lists are part of the stored format, and all others are edited in their messages"
)]
fn number_lists(event: &mut Event) -> Vec<(u32, &mut Vec<PhoneNumber>)> {
    match event {
        Event::InboundTrunkUpdated(trunk) => {
            let spec = &mut Arc::make_mut(trunk).spec;
            vec![(4, &mut spec.numbers), (6, &mut spec.allowed_numbers)]
        }
        Event::OutboundTrunkUpdated(trunk) => vec![(6, &mut Arc::make_mut(trunk).spec.numbers)],
        Event::DispatchRuleUpdated(rule) => {
            let scope = &mut Arc::make_mut(rule).spec.scope;
            vec![(7, &mut scope.inbound_numbers), (13, &mut scope.numbers)]
        }
        Event::Project(ProjectEvent::Set(project)) => {
            vec![(PROJECT_NUMBERS, &mut Arc::make_mut(project).spec.numbers)]
        }
        _ => Vec::new(),
    }
}

fn updated_at(event: &Event) -> u64 {
    if let Event::Project(ProjectEvent::Set(project)) = event {
        return project.stamps.updated_at.unix_nanos;
    }
    event
        .object()
        .map_or(0, |object| object.stamps().updated_at.unix_nanos)
}
