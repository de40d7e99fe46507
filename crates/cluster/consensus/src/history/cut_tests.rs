//! Compares the answers of a journal that has deltas and cuts with the envelopes and catalogs in memory.

use std::fs;
use std::sync::Arc;

use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_catalog::{
    Change, ClusterCatalog, Compaction, Cut, Envelope, Event, Object, ProjectEvent,
};
use tandem_model::{
    ApiKeyId, Expectation, InboundTrunk, InboundTrunkSpec, PhoneNumber, PinInput, PolicyTest,
    Project, ProjectId, ProjectSpec, ProjectState, Revision, Stamps, Timestamp, TrunkId,
};
use tempfile::{TempDir, tempdir};
use tokio::sync::mpsc;

use super::{EnvelopeReader, Filter, History, Index, ObjectKey, Order};
use crate::JournalError;
use crate::codec::{self, StoredEnvelope};
use crate::compaction::build_base;
use crate::schema::field_type;
use crate::store::journal::{Journal, path_of};
use crate::types::Record;

const OPERATOR: ProjectId = ProjectId::DEFAULT;

fn customer() -> ProjectId {
    ProjectId::from_random(1)
}

/// A list that is long enough for deltas. Its versions differ in the last number.
fn numbers(list: u32, version: u32) -> Vec<PhoneNumber> {
    (0..90)
        .chain([100 + version])
        .map(|index| PhoneNumber::new(&format!("+1510{list:03}{index:04}")))
        .collect()
}

fn trunk(number: u32, version: u32) -> Arc<InboundTrunk> {
    Arc::new(InboundTrunk {
        id: trunk_id(number),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            numbers: numbers(number, version),
            ..InboundTrunkSpec::default()
        },
    })
}

fn trunk_id(number: u32) -> TrunkId {
    TrunkId::try_new(format!("ST_{number}")).unwrap()
}

fn project(version: u32, state: ProjectState) -> Event {
    Event::Project(ProjectEvent::Set(Arc::new(Project {
        id: customer(),
        stamps: Stamps::default(),
        first_key: ApiKeyId::from_random(1),
        spec: ProjectSpec {
            numbers: numbers(100, version),
            state,
            ..ProjectSpec::default()
        },
    })))
}

fn policy_tests(list: u32, version: u32) -> Event {
    let test = |to| PolicyTest {
        name: "a test with a name that is worth a delta".into(),
        from: PhoneNumber::new("100"),
        to,
        source: [192, 0, 2, 1].into(),
        pin: PinInput::NotAsked,
        is_authenticated: false,
        is_private: false,
        at: None,
        keys: "".into(),
        region: None,
        expect: Expectation::default(),
    };
    Event::PolicyTestsSet(
        numbers(list, version)
            .into_iter()
            .skip(70)
            .map(test)
            .collect(),
    )
}

fn time(revision: u64) -> Timestamp {
    Timestamp {
        unix_nanos: revision * 10,
    }
}

/// The revision that the error of a dropped one names.
fn oldest<T>(result: Result<T, JournalError>) -> Option<Revision> {
    let Some(JournalError::Compacted { oldest }) = result.err() else {
        return None;
    };
    Some(oldest)
}

fn objects(history: &History, at: u64) -> Result<Vec<Object>, JournalError> {
    history
        .objects(&Filter::default(), Revision(at), ObjectKey::default())?
        .map(|found| Ok(found?.1))
        .collect()
}

struct Model {
    journal: Arc<Journal>,
    index: Index,
    /// From revision 1 on.
    envelopes: Vec<Arc<Envelope>>,
    /// From revision 0 on.
    catalogs: Vec<ClusterCatalog>,
    revisions_with_deltas: usize,
    dir: TempDir,
}

impl Model {
    fn new() -> Self {
        let dir = tempdir().unwrap();
        Self {
            journal: Arc::new(Journal::open(dir.path(), mpsc::channel(1).0).unwrap()),
            index: Index::default(),
            envelopes: Vec::new(),
            catalogs: vec![ClusterCatalog::default()],
            revisions_with_deltas: 0,
            dir,
        }
    }

    /// Two projects, each with a trunk that never changes, and with random changes of all else.
    fn random() -> Self {
        let mut random = StdRng::seed_from_u64(78);
        let mut model = Self::new();
        model.record(OPERATOR, vec![project(0, ProjectState::Active)]);
        model.record(OPERATOR, vec![Event::InboundTrunkCreated(trunk(8, 0))]);
        model.record(customer(), vec![Event::InboundTrunkCreated(trunk(9, 0))]);
        for version in 1..60 {
            let number = random.random_range(0..4);
            let actor = if number < 2 { OPERATOR } else { customer() };
            let update = |version| Event::InboundTrunkUpdated(trunk(number, version));
            let events = match random.random_range(0..8) {
                0 => vec![Event::InboundTrunkDeleted(trunk_id(number))],
                1 => vec![project(version, ProjectState::Active)],
                2 | 3 => vec![update(version), policy_tests(number / 2, version)],
                4 => vec![update(version + 100), update(version)],
                _ => vec![update(version)],
            };
            model.record(actor, events);
        }
        assert!(model.revisions_with_deltas > 30);
        model
    }

    fn catalog(&self) -> &ClusterCatalog {
        self.catalogs.last().unwrap()
    }

    fn record(&mut self, project: ProjectId, events: Vec<Event>) {
        let mut catalog = self.catalog().clone();
        let revision = catalog.revision().next();
        let mut envelope = Envelope {
            recorded_at: time(revision.0),
            events,
            ..codec::sample()
        };
        envelope.actor.project = project;
        let whole = Record::new(envelope.clone());
        let stored = StoredEnvelope::with_deltas(field_type, &envelope, &whole.bytes, &catalog);
        self.revisions_with_deltas += usize::from(stored.is_some());
        let record = stored.map_or(whole, Record::from_stored);
        record.apply_resolved(&envelope, &mut catalog);
        self.journal.append(revision, &[record.bytes]).unwrap();
        self.envelopes.push(Arc::new(envelope));
        self.catalogs.push(catalog);
    }

    /// Records a cut. Returns the history from before the files are rewritten, from afterwards, and from stored tables.
    async fn compact(&mut self, revision: u64, keeps_envelope: bool) -> [History; 3] {
        let compaction = Compaction {
            cut: Cut {
                revision: Revision(revision),
                keeps_envelope,
            },
            revision_time: time(revision),
            ..Compaction::default()
        };
        self.record(
            OPERATOR,
            vec![Event::HistoryCompacted(Box::new(compaction.clone()))],
        );
        let before = self.history();
        build_base(&self.journal, compaction).await.unwrap();
        let after = self.history();
        let reopened = Index::default().history(&self.journal, Arc::new(self.catalog().clone()));
        [before, after, reopened.unwrap()]
    }

    fn history(&self) -> History {
        self.index
            .history(&self.journal, Arc::new(self.catalog().clone()))
            .unwrap()
    }

    fn read(&self, from: u64, max_bytes: usize) -> Result<Vec<Arc<Envelope>>, JournalError> {
        EnvelopeReader::new(Revision(from)).read(&self.journal, &self.index, usize::MAX, max_bytes)
    }

    /// Compares all revisions that are kept, from the latest to the oldest.
    fn assert_matches(&self, history: &History, project: ProjectId) {
        let expected = |at: u64| self.catalogs[at as usize].view_or_closed(project);
        let cut = history.cut();
        let last = history.revision();
        for at in (cut.revision.0..=last.0).rev() {
            assert!(
                expected(at).objects().eq(objects(history, at).unwrap()),
                "{at}"
            );
        }
        let rewound = history.catalog_at(cut.revision).unwrap();
        assert!(rewound.objects().eq(expected(cut.revision.0).objects()));

        let all = Filter::default();
        let listed = history
            .revisions(&all, Revision::ZERO, last, Order::OldestFirst, usize::MAX)
            .unwrap();
        let own = (cut.first_envelope().0..=last.0)
            .filter(|at| self.envelopes[*at as usize - 1].actor.project == project);
        assert_eq!(listed, Vec::from_iter(own.map(Revision)));
        for Revision(at) in listed.into_iter().filter(|at| *at > cut.revision) {
            let entry = history.entry(Revision(at), &all, usize::MAX).unwrap();
            let events = &self.envelopes[at as usize - 1].events;
            let settings = events.iter().filter(|event| event.object_id().is_none());
            assert!(settings.eq(&entry.envelope.events), "{at}");
            if let Some(id) = events[0].object_id() {
                let change = Change::new(expected(at - 1).object(&id), expected(at).object(&id));
                assert_eq!(entry.changes, Vec::from_iter(change), "{at}");
            }
        }
    }
}

#[test]
fn deltas_are_read_as_whole_objects() {
    let model = Model::random();
    assert_eq!(model.read(40, usize::MAX).unwrap(), model.envelopes[39..]);
    for project in [OPERATOR, customer()] {
        model.assert_matches(&model.history().of_project(project), project);
    }
    assert_eq!(model.read(1, usize::MAX).unwrap(), model.envelopes);
}

#[tokio::test]
async fn history_continues_from_each_cut() {
    let mut model = Model::random();
    let all = Filter::default();
    for (revision, keeps_envelope) in [(30, true), (30, false), (45, false), (62, true)] {
        let first = revision + u64::from(!keeps_envelope);
        for history in model.compact(revision, keeps_envelope).await {
            let state = Some(Revision(revision));
            assert_eq!(oldest(objects(&history, revision - 1)), state);
            assert_eq!(oldest(history.catalog_at(Revision(revision - 1))), state);
            assert_eq!(oldest(history.revision_at(time(revision - 1))), state);
            assert_eq!(history.revision_at(time(revision)).ok(), state);
            let dropped = history.entry(Revision(first - 1), &all, 1);
            assert_eq!(oldest(dropped), Some(Revision(first)));
            model.assert_matches(&history, OPERATOR);
            model.assert_matches(&history.of_project(customer()), customer());
        }
        assert_eq!(oldest(model.read(first - 1, 1)), Some(Revision(first)));
        let kept = model.read(first, usize::MAX).unwrap();
        assert_eq!(kept, model.envelopes[first as usize - 1..]);
    }
}

#[tokio::test]
async fn revision_of_the_cut_has_no_former_states() {
    let mut model = Model::new();
    let create = |number| Event::InboundTrunkCreated(trunk(number, 0));
    let delete = |number| Event::InboundTrunkDeleted(trunk_id(number));
    model.record(OPERATOR, (1..=4).map(create).collect());
    model.record(OPERATOR, vec![delete(1)]);
    model.record(
        OPERATOR,
        vec![
            delete(2),
            Event::InboundTrunkUpdated(trunk(3, 1)),
            create(5),
        ],
    );
    let updated = Some(Object::InboundTrunk(trunk(3, 1)));
    let created = Some(Object::InboundTrunk(trunk(5, 0)));
    let expected = [(None, None), (updated.clone(), updated), (None, created)];

    for history in model.compact(3, true).await {
        let entry = history.entry(Revision(3), &Filter::default(), 9).unwrap();
        let states = entry
            .changes
            .into_iter()
            .map(|change| (change.before, change.after));
        assert_eq!(Vec::from_iter(states), expected);
        let is_known = |number| {
            let id = Some(trunk_id(number).to_string());
            history.had_object(&Filter { kinds: &[], id }).unwrap()
        };
        assert_eq!([1, 2, 4].map(is_known), [false, true, true]);
    }
}

#[tokio::test]
async fn closed_project_has_no_objects_after_a_cut() {
    let mut model = Model::new();
    model.record(OPERATOR, vec![project(0, ProjectState::Active)]);
    model.record(customer(), vec![Event::InboundTrunkCreated(trunk(1, 0))]);
    model.record(OPERATOR, vec![project(0, ProjectState::Closed)]);
    for history in model.compact(3, false).await {
        assert!(
            objects(&history.of_project(customer()), 4)
                .unwrap()
                .is_empty()
        );
    }
}

#[tokio::test]
async fn files_ahead_of_the_catalog() {
    let mut model = chain(5);
    model.compact(3, true).await;
    let history = |at: usize| {
        model
            .index
            .history(&model.journal, Arc::new(model.catalogs[at].clone()))
    };
    assert!(matches!(history(2), Err(JournalError::Missing { .. })));
    assert_eq!(oldest(objects(&history(4).unwrap(), 2)), Some(Revision(3)));
}

/// One trunk, of which only the first version is stored whole.
fn chain(length: u32) -> Model {
    let mut model = Model::new();
    for version in 0..length {
        model.record(
            OPERATOR,
            vec![Event::InboundTrunkUpdated(trunk(1, version))],
        );
    }
    model
}

#[test]
fn neighbours_of_a_version_are_read_without_the_whole_chain() {
    let model = chain(100);
    objects(&model.history(), 90).unwrap();
    // A reader fails from now on if it goes back to the beginning of the chain.
    let path = path_of(model.dir.path(), 1);
    let mut bytes = fs::read(&path).unwrap();
    bytes[..1_000].fill(0);
    fs::write(path, bytes).unwrap();

    for at in (30..90).rev().chain(91..=100) {
        let found = objects(&model.history(), at).unwrap();
        assert!(
            model.catalogs[at as usize]
                .default_project()
                .objects()
                .eq(found),
            "{at}"
        );
    }
    assert!(objects(&model.history(), 2).is_err());
}

#[test]
fn read_ahead_counts_whole_objects() {
    assert_eq!(chain(20).read(2, 2_000).unwrap().len(), 2);
}
