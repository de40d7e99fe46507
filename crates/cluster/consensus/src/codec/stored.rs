//! An envelope as the log, the journal and backups have it: some of its events may be deltas.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use bytes::Bytes;
use prost::Message as _;
use tandem_catalog::{ClusterCatalog, DeltaChains, Envelope, Event, ProjectEvent};
use tandem_model::ProjectState;

use super::delta::{Delta, Schema, Subject};
use super::fields::Parsed;
use super::outline::Outline;
use super::{DecodeError, check_version, decode_known, from_wire, to_wire};
use crate::generated::events::{self as wire, event::Kind};

/// Smaller events are stored whole, without looking for a delta.
pub(crate) const MIN_DELTA_EVENT_BYTES: usize = 1_024;

/// After this many deltas, a subject is stored whole again. That bounds the work of reading a past version, and adds a
/// thousandth of the subject's size to the average change.
pub(super) const MAX_CHAIN_LENGTH: u32 = 1_000;

/// From this many numbers on, the delta of a project is found without encoding the project.
const MIN_LONG_LIST_LEN: usize = 1_000;

/// An envelope that is decoded as far as possible without the former versions of its subjects.
#[derive(Clone)]
pub(crate) struct StoredEnvelope {
    partial: Arc<Envelope>,
    /// By their position among all events.
    deltas: BTreeMap<usize, Arc<Delta>>,
}

impl StoredEnvelope {
    /// Stores all events whole.
    pub(crate) fn new(envelope: Arc<Envelope>) -> Self {
        Self {
            partial: envelope,
            deltas: BTreeMap::new(),
        }
    }

    /// Stores small changes of large subjects as deltas; `None` if there are none. `encoded` is the whole envelope, and
    /// `cluster` is the catalog before it.
    pub(crate) fn with_deltas(
        schema: Schema,
        envelope: &Envelope,
        encoded: &[u8],
        cluster: &ClusterCatalog,
    ) -> Option<Self> {
        let project = envelope.actor.project;
        let outlines = Outline::of(encoded).ok()?.events;
        let delta_for = |event: &Event, bytes: usize| {
            let subject = Subject::from_event(event)?;
            if bytes < MIN_DELTA_EVENT_BYTES
                || cluster.delta_chains().length(subject.chain_key(project)) >= MAX_CHAIN_LENGTH
            {
                return None;
            }
            let former = subject
                .state_in(cluster, project)
                .filter(|former| !is_closed_project(former))?;
            Delta::between(schema, former, event, bytes)
        };
        let mut deltas = BTreeMap::new();
        let mut events = Vec::new();
        for (position, (event, outline)) in envelope.events.iter().zip(&outlines).enumerate() {
            if let Some(delta) = delta_for(event, outline.bytes.len()) {
                deltas.insert(position, Arc::new(delta));
            } else {
                events.push(event.clone());
            }
        }
        if deltas.is_empty() {
            return None;
        }
        let partial = Arc::new(Envelope {
            events,
            ..envelope.clone()
        });
        Some(Self { partial, deltas })
    }

    /// As [`Self::with_deltas`], for an envelope that only makes a small change to a project with many numbers; else `None`.
    pub(crate) fn with_project_delta(
        schema: Schema,
        envelope: &Envelope,
        cluster: &ClusterCatalog,
    ) -> Option<Self> {
        let [Event::Project(ProjectEvent::Set(new))] = &envelope.events[..] else {
            return None;
        };
        let chain = Subject::Project(new.id).chain_key(envelope.actor.project);
        let former = cluster.projects().get(new.id)?;
        if former.spec.numbers.len() < MIN_LONG_LIST_LEN
            || cluster.delta_chains().length(chain) >= MAX_CHAIN_LENGTH
        {
            return None;
        }
        let delta = Delta::between_projects(schema, former, new)?;
        Some(Self {
            partial: Arc::new(Envelope {
                events: Vec::new(),
                ..envelope.clone()
            }),
            deltas: BTreeMap::from([(0, Arc::new(delta))]),
        })
    }

    /// Fails when anything in the bytes is unknown to this release. The values in a delta are checked when it is resolved.
    pub(crate) fn decode(bytes: Bytes) -> Parsed<Self> {
        check_version(&bytes)?;
        let mut message: wire::Envelope = decode_known(bytes)?;
        let events = std::mem::take(&mut message.events);
        let mut partial = from_wire::envelope(message)?;
        partial.events.reserve_exact(events.len());
        let mut deltas = BTreeMap::new();
        for (position, event) in events.into_iter().enumerate() {
            if let Some(Kind::Delta(delta)) = event.kind {
                deltas.insert(position, Arc::new(Delta::from_wire(delta)?));
            } else {
                partial.events.push(from_wire::event(event)?);
            }
        }
        Ok(Self {
            partial: Arc::new(partial),
            deltas,
        })
    }

    pub(crate) fn encode(&self) -> Bytes {
        let mut message = to_wire::envelope(&self.partial);
        let mut whole = std::mem::take(&mut message.events).into_iter();
        message.events = self
            .slots()
            .filter_map(|delta| delta.map(Delta::to_wire).or_else(|| whole.next()))
            .collect();
        message.encode_to_vec().into()
    }

    /// The envelope with only the events that are stored whole.
    pub(crate) fn partial(&self) -> &Arc<Envelope> {
        &self.partial
    }

    pub(crate) fn has_deltas(&self) -> bool {
        !self.deltas.is_empty()
    }

    /// The encoded size of the events that the deltas stand for.
    pub(crate) fn omitted_bytes(&self) -> usize {
        self.deltas.values().map(|delta| delta.whole_bytes()).sum()
    }

    /// The whole envelope. `cluster` is the catalog at the revision before it.
    pub(crate) fn resolve(&self, cluster: &ClusterCatalog) -> Parsed<Arc<Envelope>> {
        self.resolve_with(|delta| {
            let former = delta
                .subject()
                .state_in(cluster, self.partial.actor.project);
            delta.apply(former.ok_or(DecodeError::WrongFormerVersion)?)
        })
    }

    /// The whole envelope, with the event that `whole_event` returns in place of each delta.
    pub(crate) fn resolve_with<E>(
        &self,
        mut whole_event: impl FnMut(&Delta) -> Result<Event, E>,
    ) -> Result<Arc<Envelope>, E> {
        if !self.has_deltas() {
            return Ok(Arc::clone(&self.partial));
        }
        let mut envelope = Envelope::clone(&self.partial);
        let mut whole = std::mem::take(&mut envelope.events).into_iter();
        for slot in self.slots() {
            match slot {
                Some(delta) => envelope.events.push(whole_event(delta)?),
                None => envelope.events.extend(whole.next()),
            }
        }
        Ok(Arc::new(envelope))
    }

    /// Lengthens the chains of the subjects with a delta, and ends the chains of the other subjects.
    pub(crate) fn count_in(&self, chains: &mut DeltaChains) {
        if chains.is_empty() && !self.has_deltas() {
            return;
        }
        let project = self.partial.actor.project;
        let continued: HashSet<_> = self.deltas.values().map(|delta| delta.subject()).collect();
        for (owner, event) in self
            .partial
            .events
            .iter()
            .map(|event| event.located(project))
        {
            if let Some(subject) = Subject::from_event(event)
                && (owner != project || !continued.contains(&subject))
            {
                chains.end(subject.chain_key(owner));
            }
        }
        for subject in continued {
            chains.lengthen(subject.chain_key(project));
        }
    }

    /// The delta of each event in order, or `None` for a whole event.
    fn slots(&self) -> impl Iterator<Item = Option<&Delta>> {
        let count = self.partial.events.len() + self.deltas.len();
        (0..count).map(|position| self.deltas.get(&position).map(Arc::as_ref))
    }
}

/// A compaction clears the settings of a closed project without recording a new version, so no delta can refer to them.
fn is_closed_project(event: &Event) -> bool {
    matches!(event, Event::Project(ProjectEvent::Set(project)) if project.spec.state == ProjectState::Closed)
}
