//! Queries of the history: revisions, objects at a past revision, and the changes between two revisions.
//!
//! Each file of the journal has an index, a `Segment`, which locates its revisions and versions. A *version* is the
//! event that changed one object in one revision. So the state of an object at a revision is its last version up to that
//! revision.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use tandem_catalog::{
    Actor, Change, ClusterCatalog, Compaction, Cut, Envelope, Event, Object, ProjectCatalog,
    Rotations,
};
use tandem_model::{
    PolicyTest, Project, ProjectId, ProjectScope, ProjectState, Revision, Timestamp,
};

use super::last_versions::LastVersions;
use super::rows::{Form, RevisionRow, Version, project_bit};
use super::segment::BASE;
use super::versions::Versions;
use super::{Filter, ObjectKey, ObjectKind};
use crate::JournalError;
use crate::codec::{Outline, Setting};
use crate::journal_error::check_envelope_is_kept;

type Result<T> = std::result::Result<T, JournalError>;

/// The revisions of one project up to the present one. Later writes do not change it.
///
/// The methods block while they read the disk, and fail with [`JournalError`] if it fails or has corrupt data. Revisions
/// in their arguments must not be after [`Self::revision`]. For one before [`Self::cut`], the error is
/// [`JournalError::Compacted`], even while the files still have it.
pub struct History {
    versions: Versions,
    cut: Cut,
    /// The time from which the revision of the cut was current.
    oldest_time: Timestamp,
    cluster: Arc<ClusterCatalog>,
    catalog: Arc<ProjectCatalog>,
    /// The projects whose revisions are listed.
    listed: ProjectScope,
}

/// One revision.
#[derive(Debug)]
pub struct Entry {
    /// The envelope, with only those events that change no object, such as a new key for webhooks.
    pub envelope: Envelope,
    /// One change for each object, in the order of the events.
    ///
    /// In the revision of a cut, the former states are dropped. An update then has the new state twice, and a deletion
    /// has no state.
    pub changes: Vec<Change>,
    /// Like `changes`, in other projects than that of the envelope. Only a history that lists all projects has any.
    pub other_changes: Vec<(ProjectId, Change)>,
    /// The number of further changes.
    pub left_out: usize,
    /// The events that had last set the projects and the policy tests in `envelope`, unless they are dropped.
    pub former_settings: Vec<Event>,
    /// The other projects whose objects the revision changes. Empty in the history of one of them.
    pub other_projects: BTreeSet<ProjectId>,
}

/// Two states of a project; `None` while it does not exist.
#[derive(Debug)]
pub struct ProjectChange {
    /// The state at the first revision.
    pub before: Option<Arc<Project>>,
    /// The state at the second revision.
    pub after: Option<Arc<Project>>,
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
    pub(super) fn new(versions: Versions, cluster: Arc<ClusterCatalog>) -> Result<Self> {
        let mut cut = cluster.compaction().cut;
        let mut oldest_time = cluster.compaction().revision_time;
        // After a restart, the files may have a cut that the catalog has not applied again yet.
        let base = versions.base();
        if base.cut.is_after(cut) {
            cut = base.cut;
            oldest_time = Timestamp {
                unix_nanos: base.time,
            };
        }
        if cut.revision > cluster.revision() {
            return Err(JournalError::Missing {
                first: cluster.revision().next(),
                last: cut.revision,
            });
        }
        Ok(Self {
            versions,
            cut,
            oldest_time,
            listed: ProjectScope::One(ProjectId::DEFAULT),
            catalog: Arc::clone(cluster.default_project()),
            cluster,
        })
    }

    /// The history of another project than the default one. In it, the revisions of all others have no changes.
    #[must_use]
    pub fn of_project(self, project: ProjectId) -> Self {
        Self {
            catalog: self.cluster.view_or_closed(project),
            listed: ProjectScope::One(project),
            ..self
        }
    }

    /// A history whose [`Self::revisions`] and [`Self::entry`] cover these projects. An id in a filter still names an object
    /// of this history's own project.
    #[must_use]
    pub fn listing(&self, listed: ProjectScope) -> Self {
        Self {
            versions: self.versions.clone(),
            cut: self.cut,
            oldest_time: self.oldest_time,
            cluster: Arc::clone(&self.cluster),
            catalog: Arc::clone(&self.catalog),
            listed,
        }
    }

    /// Whether a revision has changed a selected kind in a listed project.
    fn lists(&self, row: &RevisionRow, filter: &Filter) -> Result<bool> {
        let ProjectScope::One(project) = self.listed else {
            return Ok(filter.selects_kinds(row.kinds | row.other_kinds));
        };
        if row.project == project.to_bytes() {
            return Ok(filter.selects_kinds(row.kinds));
        }
        if row.other_projects & project_bit(project) == 0 {
            return Ok(false);
        }
        let revision = Revision(row.revision);
        let bytes = self.versions.stored_envelope(revision)?;
        let outline = Outline::of(&bytes).map_err(JournalError::at(revision))?;
        Ok(outline.events.iter().any(|event| {
            event.in_project == Some(project) && filter.selects_kinds(event.kind_bit())
        }))
    }

    fn project(&self) -> ProjectId {
        self.catalog.project_id()
    }

    /// The facts that remain of the dropped revisions.
    #[must_use]
    pub fn compaction(&self) -> &Compaction {
        self.cluster.compaction()
    }

    /// The vault keys that have been in use up to the present revision.
    #[must_use]
    pub fn rotations(&self) -> &Rotations {
        self.cluster.rotations()
    }

    /// The hash of this project's export at the cut; `None` if the project had no revision until then.
    #[must_use]
    pub fn export_head(&self) -> Option<&str> {
        self.compaction()
            .export_heads
            .get(&self.project())
            .map(|hash| &**hash)
    }

    /// The present revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.catalog.revision()
    }

    /// The beginning of the history; the default if it was never compacted.
    #[must_use]
    pub fn cut(&self) -> Cut {
        self.cut
    }

    /// The revision that was current at this time: the one before the first revision that was recorded later.
    pub fn revision_at(&self, time: Timestamp) -> Result<Revision> {
        let oldest = self.cut.revision;
        if time < self.oldest_time {
            return Err(JournalError::Compacted { oldest });
        }
        let later = time.unix_nanos.saturating_add(1);
        let before = self
            .versions
            .segments(oldest.0 + 1, u64::MAX)
            .flat_map(|segment| segment.revisions.range(|row| row.time, later..=u64::MAX))
            .next()
            .transpose()?
            .map_or(u64::MAX, |row| row.revision - 1);
        // The segments may begin before this history, and reach beyond it.
        Ok(Revision(before).clamp(oldest, self.revision()))
    }

    /// Whether a selected object existed at the cut, or has changed since.
    pub fn had_object(&self, filter: &Filter) -> Result<bool> {
        let changed = self.revisions(
            filter,
            Revision::ZERO,
            self.revision(),
            Order::LatestFirst,
            1,
        )?;
        if !changed.is_empty() {
            return Ok(true);
        }
        let oldest = self.cut.revision;
        let object = self.objects(filter, oldest, ObjectKey::default())?.next();
        let project = self.projects(filter, oldest, ObjectKey::default())?.next();
        Ok(object.transpose()?.is_some() || project.transpose()?.is_some())
    }

    /// At most `limit` revisions that changed a selected object, after `after` and up to `until`. Dropped revisions are
    /// left out without an error.
    pub fn revisions(
        &self,
        filter: &Filter,
        after: Revision,
        until: Revision,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Revision>> {
        let first = after.0.saturating_add(1).max(self.cut.first_envelope().0);
        let last = until.0;
        if filter.id.is_none() {
            let if_listed = |row: io::Result<RevisionRow>| -> Result<_> {
                let row = row?;
                Ok(self.lists(&row, filter)?.then_some(Revision(row.revision)))
            };
            let revisions = self
                .versions
                .segments(first, last)
                .flat_map(|segment| segment.revisions.range(|row| row.revision, first..=last))
                .map(if_listed)
                .filter_map(Result::transpose);
            return order.take(revisions, limit);
        }
        // Objects of different kinds may have the same id.
        let mut found = BTreeSet::new();
        let project = self.project();
        for keys in filter.keys(project).chain(filter.project_keys(project)) {
            let versions: io::Result<Vec<_>> =
                order.take(self.versions.range(*keys.start(), first, last), limit);
            found.extend(versions?.iter().map(|version| Revision(version.revision)));
        }
        Ok(order.take(found.into_iter(), limit))
    }

    /// A revision with its first `limit` changes of selected objects. Revision 0 has no entry.
    pub fn entry(&self, revision: Revision, filter: &Filter, limit: usize) -> Result<Entry> {
        check_envelope_is_kept(self.cut, revision)?;
        let bytes = self.versions.stored_envelope(revision)?;
        let undecodable = JournalError::at(revision);
        let outline = Outline::of(&bytes).map_err(undecodable)?;
        let mut entry = Entry {
            envelope: outline.head().map_err(undecodable)?,
            changes: Vec::new(),
            other_changes: Vec::new(),
            left_out: 0,
            former_settings: Vec::new(),
            other_projects: BTreeSet::new(),
        };
        let actor = entry.envelope.actor.project;
        let others =
            BTreeSet::from_iter(outline.events.iter().filter_map(|event| event.in_project));
        match self.listed {
            ProjectScope::One(project) if others.contains(&project) => {
                entry.envelope = entry.envelope.part(project);
            }
            ProjectScope::One(project) if project != actor => {
                entry.envelope.actor = Actor::new("");
                entry.envelope.comment = Box::default();
                return Ok(entry);
            }
            ProjectScope::One(_) | ProjectScope::All => entry.other_projects = others,
        }
        let own = entry.envelope.actor.project;
        let mut seen = HashSet::new();
        for event in &outline.events {
            let project = event.in_project.unwrap_or(actor);
            if !self.listed.contains(project) {
                continue;
            }
            let decode = || {
                self.versions
                    .event_in(&bytes, event, actor, revision)
                    .map(Event::into_local)
            };
            match event.object {
                Some((kind, id)) if filter.selects(kind, id) => {
                    let key = ObjectKey::new(project, kind, id);
                    // Objects beyond the limit are still counted, for `left_out`.
                    if !seen.insert(key) || seen.len() > limit {
                        continue;
                    }
                    let after = self.object_at(key, revision.0)?;
                    let change = if revision == self.cut.revision {
                        change_at_cut(&decode()?, after)
                    } else {
                        Change::new(self.object_at(key, revision.0 - 1)?, after)
                    };
                    if project == own {
                        entry.changes.extend(change);
                    } else {
                        entry
                            .other_changes
                            .extend(change.map(|change| (project, change)));
                    }
                }
                None if project == own && selects_setting(filter, event.setting) => {
                    entry.envelope.events.push(decode()?);
                    if revision > self.cut.revision
                        && let Some(key) = ObjectKey::from_event(actor, event)
                    {
                        let former = self.versions.event_at(key, revision.0 - 1)?;
                        entry.former_settings.extend(former);
                    }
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
        self.check_state_is_kept(at)?;
        // Closing a project deletes its objects without events, so their last versions stay until the files are cut.
        let first = if self.was_closed_at_cut()? {
            self.cut.revision.0 + 1
        } else {
            BASE
        };
        let read = move |version: io::Result<Version>| -> Result<_> {
            let version = version?;
            Ok(self.object(&version)?.map(|object| (version.key, object)))
        };
        let versions = self.last_versions(filter.keys(self.project()), first, at.0, start)?;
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
        self.check_state_is_kept(from.min(to))?;
        let earlier = from.min(to).0;
        let later = from.max(to).0;
        let compare = move |version: io::Result<Version>| -> Result<_> {
            let version = version?;
            let old = self.object_at(version.key, earlier)?;
            let new = self.object(&version)?;
            let (before, after) = if from < to { (old, new) } else { (new, old) };
            Ok(Change::new(before, after).map(|change| (version.key, change)))
        };
        let versions =
            self.last_versions(filter.keys(self.project()), earlier + 1, later, start)?;
        Ok(versions.map(compare).filter_map(Result::transpose))
    }

    /// As [`Self::objects`], for the selected projects that were not closed. Their keys follow those of all objects. Only the
    /// history of the default project has any.
    pub fn projects(
        &self,
        filter: &Filter,
        at: Revision,
        start: ObjectKey,
    ) -> Result<impl Iterator<Item = Result<(ObjectKey, Arc<Project>)>>> {
        self.check_state_is_kept(at)?;
        let read = move |version: io::Result<Version>| -> Result<_> {
            let version = version?;
            let project = self.versions.event(&version)?.project().cloned();
            let open = project.filter(|project| project.spec.state != ProjectState::Closed);
            Ok(open.map(|project| (version.key, project)))
        };
        let keys = filter.project_keys(self.project()).into_iter();
        let versions = self.last_versions(keys, BASE, at.0, start)?;
        Ok(versions.map(read).filter_map(Result::transpose))
    }

    /// As [`Self::changes`], for the selected projects.
    pub fn project_changes(
        &self,
        filter: &Filter,
        from: Revision,
        to: Revision,
        start: ObjectKey,
    ) -> Result<impl Iterator<Item = Result<(ObjectKey, ProjectChange)>>> {
        self.check_state_is_kept(from.min(to))?;
        let compare = move |version: io::Result<Version>| -> Result<_> {
            let key = version?.key;
            let change = ProjectChange {
                before: self.project_of_key(key, from)?,
                after: self.project_of_key(key, to)?,
            };
            Ok((key, change))
        };
        let keys = filter.project_keys(self.project()).into_iter();
        let versions = self.last_versions(keys, from.min(to).0 + 1, from.max(to).0, start)?;
        Ok(versions.map(compare))
    }

    /// The tests that were required at a revision, with the PIN tags of their own time.
    pub fn policy_tests_at(&self, revision: Revision) -> Result<Arc<[PolicyTest]>> {
        self.check_state_is_kept(revision)?;
        let key = ObjectKey::from_policy_tests(self.project());
        let Some(Event::PolicyTestsSet(tests)) = self.versions.event_at(key, revision.0)? else {
            return Ok(Arc::default());
        };
        Ok(tests)
    }

    /// The catalog with the objects of a revision. The cost grows with the number of objects that changed since.
    pub fn catalog_at(&self, revision: Revision) -> Result<ProjectCatalog> {
        let all = Filter::default();
        let changes = self.changes(&all, self.revision(), revision, ObjectKey::default())?;
        let changes: Result<Vec<_>> = changes.map(|found| Ok(found?.1)).collect();
        Ok(self.catalog.rewound(revision, &changes?))
    }

    /// The settings of a project at a revision; `None` if the project did not exist yet.
    pub fn project_at(&self, id: ProjectId, revision: Revision) -> Result<Option<Arc<Project>>> {
        self.check_state_is_kept(revision)?;
        self.project_of_key(ObjectKey::from_project(id.to_string().as_bytes()), revision)
    }

    fn project_of_key(&self, key: ObjectKey, revision: Revision) -> Result<Option<Arc<Project>>> {
        let event = self.versions.event_at(key, revision.0)?;
        Ok(event.as_ref().and_then(Event::project).cloned())
    }

    /// The last version of each object with one of the keys that changed from revision `first` to `last`.
    fn last_versions(
        &self,
        keys: impl Iterator<Item = RangeInclusive<ObjectKey>>,
        first: u64,
        last: u64,
        start: ObjectKey,
    ) -> io::Result<impl Iterator<Item = io::Result<Version>>> {
        let ranges = Vec::from_iter(keys.map(|keys| start.max(*keys.start())..=*keys.end()));
        let sources = self.versions.segments(first, last).map(move |segment| {
            ranges
                .clone()
                .into_iter()
                .flat_map(move |keys| segment.versions.range(|row| row.key, keys))
                .filter(
                    move |row| !matches!(row, Ok(row) if !(first..=last).contains(&row.revision)),
                )
        });
        LastVersions::new(sources.collect())
    }

    fn check_state_is_kept(&self, revision: Revision) -> Result<()> {
        let oldest = self.cut.revision;
        if revision < oldest {
            return Err(JournalError::Compacted { oldest });
        }
        Ok(())
    }

    fn was_closed_at_cut(&self) -> Result<bool> {
        let project = self.project_at(self.project(), self.cut.revision)?;
        Ok(project.is_some_and(|project| project.spec.state == ProjectState::Closed))
    }

    fn object_at(&self, key: ObjectKey, revision: u64) -> Result<Option<Object>> {
        Ok(self
            .versions
            .event_at(key, revision)?
            .and_then(|event| event.object()))
    }

    fn object(&self, version: &Version) -> Result<Option<Object>> {
        if version.form == Form::Deletion {
            return Ok(None);
        }
        Ok(self.versions.event(version)?.object())
    }
}

/// Whether a filter selects an event that changes no object.
fn selects_setting(filter: &Filter, setting: Option<Setting<'_>>) -> bool {
    match setting {
        Some(Setting::Project(id)) => filter.selects(ObjectKind::Project, id),
        Some(Setting::PolicyTests) | None => filter.selects_all(),
    }
}

/// The change of an object whose former state is dropped. Its `first` event in the envelope shows whether it existed.
fn change_at_cut(first: &Event, after: Option<Object>) -> Option<Change> {
    let is_creation = first
        .object()
        .is_some_and(|object| Event::updated(object) != *first);
    if is_creation {
        return Change::new(None, after);
    }
    Some(Change {
        id: first.object_id()?,
        before: after.clone(),
        after,
    })
}
