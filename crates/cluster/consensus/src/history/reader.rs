//! Queries of the history: revisions, objects at a past revision, and the changes between two revisions.
//!
//! Each file of the journal has an index, a `Segment`, which locates its revisions and versions. A *version* is the
//! event that changed one object in one revision, and contains the whole object. So the state of an object at a
//! revision is its last version up to that revision.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::sync::Arc;

use tandem_catalog::{Actor, Catalog, Change, Envelope, Object};
use tandem_model::{ProjectId, ProjectScope, Revision, Timestamp};

use super::last_versions::LastVersions;
use super::rows::{RevisionRow, Version};
use super::segment::Segment;
use super::table::corrupt;
use super::{Filter, ObjectKey};
use crate::JournalError;
use crate::codec::{Outline, decode_object};

type Result<T> = std::result::Result<T, JournalError>;

/// The revisions of one project up to the present one. Later writes do not change it.
///
/// The methods block while they read the disk, and fail with [`JournalError`] if it fails or has corrupt data. Revisions
/// in their arguments must not be after [`Self::revision`].
pub struct History {
    segments: Vec<Arc<Segment>>,
    catalog: Arc<Catalog>,
    /// The projects whose revisions are listed.
    listed: ProjectScope,
}

/// One revision.
#[derive(Debug)]
pub struct Entry {
    /// The envelope, with only those events that change no object, such as a new key for webhooks.
    pub envelope: Envelope,
    /// One change for each object, in the order of the events.
    pub changes: Vec<Change>,
    /// The number of further changes.
    pub left_out: usize,
}

/// The order of revisions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Order {
    /// Ascending.
    OldestFirst,
    /// Descending.
    LatestFirst,
}

impl Order {
    /// Takes items from one end of an ascending sequence.
    fn take<T, C: FromIterator<T>>(
        self,
        items: impl DoubleEndedIterator<Item = T>,
        limit: usize,
    ) -> C {
        match self {
            Self::OldestFirst => items.take(limit).collect(),
            Self::LatestFirst => items.rev().take(limit).collect(),
        }
    }
}

impl History {
    pub(super) fn new(segments: Vec<Arc<Segment>>, catalog: Arc<Catalog>) -> Self {
        Self {
            segments,
            listed: ProjectScope::One(catalog.project_id()),
            catalog,
        }
    }

    /// The history of another project than the default one. In it, the revisions of all others have no changes.
    #[must_use]
    pub fn of_project(self, project: ProjectId) -> Self {
        Self {
            catalog: Arc::new(self.catalog.of_project(project)),
            listed: ProjectScope::One(project),
            ..self
        }
    }

    /// A history whose [`Self::revisions`] and [`Self::entry`] cover these projects. An id in a filter still names an object
    /// of this history's own project.
    #[must_use]
    pub fn listing(&self, listed: ProjectScope) -> Self {
        Self {
            segments: self.segments.clone(),
            catalog: Arc::clone(&self.catalog),
            listed,
        }
    }

    fn lists(&self, row: &RevisionRow) -> bool {
        match self.listed {
            ProjectScope::One(project) => row.project == project.to_bytes(),
            ProjectScope::All => true,
        }
    }

    fn project(&self) -> ProjectId {
        self.catalog.project_id()
    }

    /// The present revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.catalog.revision()
    }

    /// The revision that was current at this time: the one before the first revision that was recorded later.
    pub fn revision_at(&self, time: Timestamp) -> Result<Revision> {
        let later = time.unix_nanos.saturating_add(1);
        let tables = self.segments.iter().map(|segment| &segment.revisions);
        let mut rows = tables.flat_map(|table| table.range(|row| row.time, later..=u64::MAX));
        let before = rows.next().transpose()?.map(|row| row.revision - 1);
        // The segments may already reach beyond the revision of this history.
        Ok(self.revision().min(Revision(before.unwrap_or(u64::MAX))))
    }

    /// At most `limit` revisions that changed a selected object, after `after` and up to `until`.
    pub fn revisions(
        &self,
        filter: &Filter,
        after: Revision,
        until: Revision,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Revision>> {
        let first = after.0.saturating_add(1);
        let last = until.0;
        if filter.id.is_none() {
            let is_selected =
                |row: &RevisionRow| self.lists(row) && filter.selects_kinds(row.kinds);
            let rows = self
                .segments_of(first, last)
                .flat_map(|segment| segment.revisions.range(|row| row.revision, first..=last))
                .filter(|row| !matches!(row, Ok(row) if !is_selected(row)));
            return order.take(rows.map(|row| Ok(Revision(row?.revision))), limit);
        }
        // Objects of different kinds may have the same id.
        let mut found = BTreeSet::new();
        for keys in filter.keys(self.project()) {
            let versions: io::Result<Vec<_>> =
                order.take(self.versions_of(*keys.start(), first, last), limit);
            found.extend(versions?.iter().map(|version| Revision(version.revision)));
        }
        Ok(order.take(found.into_iter(), limit))
    }

    /// A revision with its first `limit` changes of selected objects. Revision 0 has no entry.
    pub fn entry(&self, revision: Revision, filter: &Filter, limit: usize) -> Result<Entry> {
        let segment = self.segment_of(revision.0)?;
        let mut rows = segment
            .revisions
            .range(|row| row.revision, revision.0..=revision.0);
        let bytes = segment.read(rows.next().ok_or_else(corrupt)??.envelope)?;
        let undecodable = JournalError::at(revision);
        let outline = Outline::of(&bytes).map_err(undecodable)?;
        let mut entry = Entry {
            envelope: outline.head().map_err(undecodable)?,
            changes: Vec::new(),
            left_out: 0,
        };
        let project = entry.envelope.actor.project;
        if !self.listed.contains(project) {
            entry.envelope.actor = Actor::new("");
            entry.envelope.comment = Box::default();
            return Ok(entry);
        }
        let mut seen = HashSet::new();
        for event in outline.events {
            match event.object {
                Some((kind, id)) if filter.selects(kind, id) => {
                    let key = ObjectKey::new(project, kind, id);
                    // Objects beyond the limit are still counted, for `left_out`.
                    if seen.insert(key) && seen.len() <= limit {
                        let before = self.object_at(key, revision.0 - 1)?;
                        let after = self.object_at(key, revision.0)?;
                        entry.changes.extend(Change::new(before, after));
                    }
                }
                None if filter.selects_all() => {
                    let event = decode_object(&bytes[event.bytes]).map_err(undecodable)?;
                    entry.envelope.events.push(event);
                }
                Some(_) | None => {}
            }
        }
        entry.left_out = seen.len().saturating_sub(limit);
        Ok(entry)
    }

    /// The selected objects as they were at a revision, from the key `start` on.
    pub fn objects(
        &self,
        filter: &Filter,
        at: Revision,
        start: ObjectKey,
    ) -> Result<impl Iterator<Item = Result<(ObjectKey, Object)>>> {
        let read = move |version: io::Result<Version>| -> Result<_> {
            let version = version?;
            Ok(self.object(&version)?.map(|object| (version.key, object)))
        };
        let versions = self.last_versions(filter, 1, at.0, start)?;
        Ok(versions.map(read).filter_map(Result::transpose))
    }

    /// The changes of selected objects that lead from one revision to another, which may be earlier, from the key
    /// `start` on.
    pub fn changes(
        &self,
        filter: &Filter,
        from: Revision,
        to: Revision,
        start: ObjectKey,
    ) -> Result<impl Iterator<Item = Result<(ObjectKey, Change)>>> {
        let earlier = from.min(to).0;
        let later = from.max(to).0;
        let compare = move |version: io::Result<Version>| -> Result<_> {
            let version = version?;
            let old = self.object_at(version.key, earlier)?;
            let new = self.object(&version)?;
            let (before, after) = if from < to { (old, new) } else { (new, old) };
            Ok(Change::new(before, after).map(|change| (version.key, change)))
        };
        let versions = self.last_versions(filter, earlier + 1, later, start)?;
        Ok(versions.map(compare).filter_map(Result::transpose))
    }

    /// The catalog with the objects of a revision. The cost grows with the number of objects that changed since.
    pub fn catalog_at(&self, revision: Revision) -> Result<Catalog> {
        let all = Filter::default();
        let changes = self.changes(&all, self.revision(), revision, ObjectKey::default())?;
        let changes: Result<Vec<_>> = changes.map(|found| Ok(found?.1)).collect();
        Ok(self.catalog.rewound(revision, &changes?))
    }

    /// The last version of each selected object that changed from revision `first` to `last`.
    fn last_versions(
        &self,
        filter: &Filter,
        first: u64,
        last: u64,
        start: ObjectKey,
    ) -> io::Result<impl Iterator<Item = io::Result<Version>>> {
        let sources = self.segments_of(first, last).map(move |segment| {
            let ranges = filter
                .keys(self.project())
                .map(move |keys| start.max(*keys.start())..=*keys.end());
            ranges
                .flat_map(move |keys| segment.versions.range(|row| row.key, keys))
                .filter(
                    move |row| !matches!(row, Ok(row) if !(first..=last).contains(&row.revision)),
                )
        });
        LastVersions::new(sources.collect())
    }

    fn versions_of(
        &self,
        key: ObjectKey,
        first: u64,
        last: u64,
    ) -> impl DoubleEndedIterator<Item = io::Result<Version>> {
        self.segments_of(first, last)
            .flat_map(move |segment| segment.versions_of(key, first, last))
    }

    fn object_at(&self, key: ObjectKey, revision: u64) -> Result<Option<Object>> {
        match self.versions_of(key, 1, revision).next_back() {
            Some(version) => self.object(&version?),
            None => Ok(None),
        }
    }

    fn object(&self, version: &Version) -> Result<Option<Object>> {
        if version.is_deletion {
            return Ok(None);
        }
        let bytes = self.segment_of(version.revision)?.read(version.event)?;
        let event = decode_object(&bytes).map_err(JournalError::at(Revision(version.revision)))?;
        Ok(event.object())
    }

    fn segments_of(&self, first: u64, last: u64) -> impl DoubleEndedIterator<Item = &Segment> {
        self.segments
            .iter()
            .map(Arc::as_ref)
            .filter(move |segment| segment.first <= last && segment.last() >= first)
    }

    fn segment_of(&self, revision: u64) -> io::Result<&Segment> {
        let unknown = || io::Error::other(format!("it has no revision {revision}"));
        self.segments_of(revision, revision)
            .next()
            .ok_or_else(unknown)
    }
}
