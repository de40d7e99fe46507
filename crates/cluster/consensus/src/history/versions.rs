//! Reads events through the index, always with their whole objects.
//!
//! A *version* is the event that changed one object in one revision. If it is stored as a delta, the object is computed
//! from its last whole version and the deltas since. The writer bounds the length of that chain.

use std::io;
use std::sync::{Arc, Mutex};

use tandem_catalog::{Envelope, Event};
use tandem_model::{ProjectId, Revision};
use tandem_tasks::lock;

use super::ObjectKey;
use super::cache::StateCache;
use super::rows::{Form, Version};
use super::segment::{BASE, Segment};
use super::table::corrupt;
use crate::JournalError;
use crate::codec::{Delta, EventOutline, Outline, Patchable, decode_object};
use crate::journal_error::check_envelope_is_kept;
use crate::store::Base;
use crate::store::journal::broken;

type Result<T> = std::result::Result<T, JournalError>;

/// The indexed files of the journal at one moment. Later writes and compactions do not change them.
#[derive(Clone)]
pub(super) struct Versions {
    base: Base,
    segments: Vec<Arc<Segment>>,
    cache: Arc<Mutex<StateCache>>,
}

impl Versions {
    pub(super) fn new(
        base: Base,
        segments: Vec<Arc<Segment>>,
        cache: Arc<Mutex<StateCache>>,
    ) -> Self {
        Self {
            base,
            segments,
            cache,
        }
    }

    /// The beginning of the files; the default if they were never compacted.
    pub(super) fn base(&self) -> Base {
        self.base
    }

    /// The segments that have a revision from `first` to `last`.
    pub(super) fn segments(
        &self,
        first: u64,
        last: u64,
    ) -> impl DoubleEndedIterator<Item = &Segment> {
        self.segments
            .iter()
            .map(Arc::as_ref)
            .filter(move |segment| segment.first <= last && segment.last() >= first)
    }

    /// The versions of one object from revision `first` to `last`.
    pub(super) fn range(
        &self,
        key: ObjectKey,
        first: u64,
        last: u64,
    ) -> impl DoubleEndedIterator<Item = io::Result<Version>> {
        self.segments(first, last)
            .flat_map(move |segment| segment.versions_of(key, first, last))
    }

    /// The bytes of an envelope as the journal has them.
    pub(super) fn stored_envelope(&self, revision: Revision) -> Result<Vec<u8>> {
        check_envelope_is_kept(self.base.cut, revision)?;
        let segment = self.segment(revision.0)?;
        let row = segment
            .revisions
            .range(|row| row.revision, revision.0..=revision.0)
            .next()
            .ok_or_else(corrupt)??;
        Ok(segment.read(row.envelope)?)
    }

    pub(super) fn envelope(&self, revision: Revision) -> Result<Envelope> {
        let undecodable = JournalError::at(revision);
        let bytes = self.stored_envelope(revision)?;
        let outline = Outline::of(&bytes).map_err(undecodable)?;
        let mut envelope = outline.head().map_err(undecodable)?;
        for event in &outline.events {
            let event = self.event_in(&bytes, event, envelope.actor.project, revision)?;
            envelope.events.push(event);
        }
        Ok(envelope)
    }

    /// One event of the envelope that a project has recorded as this revision.
    pub(super) fn event_in(
        &self,
        envelope: &[u8],
        event: &EventOutline<'_>,
        project: ProjectId,
        revision: Revision,
    ) -> Result<Event> {
        let undecodable = JournalError::at(revision);
        let bytes = &envelope[event.bytes.clone()];
        if !event.is_delta {
            return decode_object(bytes).map_err(undecodable);
        }
        // The version of this revision will not do, because a later event of the envelope may change the object again.
        let key = ObjectKey::from_event(project, event).ok_or_else(broken)?;
        let former = self.state(key, revision.0 - 1)?;
        Delta::decode(bytes)
            .and_then(|delta| former.apply(&delta))
            .and_then(Patchable::into_event)
            .map_err(undecodable)
    }

    /// The last event of an object up to a revision.
    pub(super) fn event_at(&self, key: ObjectKey, revision: u64) -> Result<Option<Event>> {
        self.range(key, BASE, revision)
            .next_back()
            .map(|version| self.event(&version?))
            .transpose()
    }

    /// The event of a version, as its own project sees it.
    pub(super) fn event(&self, version: &Version) -> Result<Event> {
        let event = match version.form {
            Form::Whole | Form::Deletion => {
                decode_object(&self.read(version)?).map(Event::into_local)
            }
            Form::Delta => self.state(version.key, version.revision)?.into_event(),
        };
        event.map_err(JournalError::at(Revision(version.revision)))
    }

    /// An object at a revision at which it exists.
    fn state(&self, key: ObjectKey, revision: u64) -> Result<Patchable> {
        let mut deltas = Vec::new();
        for version in self.range(key, BASE, revision).rev() {
            let version = version?;
            let cached = lock(&self.cache).get(&version);
            if let Some(state) = cached {
                return self.apply(Arc::unwrap_or_clone(state), deltas);
            }
            match version.form {
                Form::Whole => return self.apply(Patchable::new(self.event(&version)?), deltas),
                Form::Delta => deltas.push(version),
                Form::Deletion => break,
            }
        }
        Err(broken().into())
    }

    /// Applies deltas, which are listed from the latest to the oldest.
    fn apply(&self, mut state: Patchable, mut deltas: Vec<Version>) -> Result<Patchable> {
        while let Some(version) = deltas.pop() {
            let undecodable = JournalError::at(Revision(version.revision));
            let delta = Delta::decode(&self.read(&version)?).map_err(undecodable)?;
            state = state.apply(&delta).map_err(undecodable)?;
            lock(&self.cache).offer(version, &state, delta.whole_bytes(), deltas.len());
        }
        Ok(state)
    }

    fn read(&self, version: &Version) -> io::Result<Vec<u8>> {
        self.segment(version.revision)?.read(version.event)
    }

    fn segment(&self, revision: u64) -> io::Result<&Segment> {
        let unknown = || io::Error::other(format!("it has no revision {revision}"));
        self.segments(revision, revision).next().ok_or_else(unknown)
    }
}
