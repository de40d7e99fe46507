//! Compares the answers of the index with catalogs that were kept in memory.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_catalog::{ClusterCatalog, Envelope, Event, Object};
use tandem_model::{InboundTrunk, InboundTrunkSpec, Revision, Stamps, Timestamp, TrunkId};
use tempfile::tempdir;
use tokio::sync::mpsc;

use super::*;
use crate::store::journal::{Journal, path_of};
use crate::{JournalError, codec};

const LAST: u64 = 600;
const OBJECTS: u32 = 12;

/// Random envelopes, and the catalog of each revision from 0 on.
struct Model {
    envelopes: Vec<Envelope>,
    catalogs: Vec<ClusterCatalog>,
}

/// Every second id differs from others only after the length of a key.
fn id(number: u32) -> TrunkId {
    let width = 40 * (number as usize % 2);
    TrunkId::try_new(format!("ST_{number:0width$}")).unwrap()
}

fn event(random: &mut StdRng) -> Event {
    let id = id(random.random_range(0..OBJECTS));
    if random.random_bool(0.3) {
        return Event::InboundTrunkDeleted(id);
    }
    let spec = InboundTrunkSpec {
        name: random.random::<u32>().to_string().into(),
        ..InboundTrunkSpec::default()
    };
    let stamps = Stamps::default();
    Event::InboundTrunkUpdated(Arc::new(InboundTrunk { id, stamps, spec }))
}

fn open(dir: &Path) -> Journal {
    Journal::open(dir, mpsc::channel(1).0).unwrap()
}

impl Model {
    fn new() -> Self {
        let mut random = StdRng::seed_from_u64(16);
        let mut envelopes = Vec::new();
        let mut catalogs = vec![ClusterCatalog::default()];
        for revision in 1..=LAST {
            // The clock is set back for revision 200.
            let unix_nanos = if revision == 200 { 5 } else { revision * 10 };
            let envelope = Envelope {
                recorded_at: Timestamp { unix_nanos },
                expected_revision: Some(Revision(revision - 1)),
                events: (0..=revision % 3).map(|_| event(&mut random)).collect(),
                ..codec::sample()
            };
            let mut catalog = catalogs.last().unwrap().clone();
            catalog.apply(&envelope);
            catalogs.push(catalog);
            envelopes.push(envelope);
        }
        Self {
            envelopes,
            catalogs,
        }
    }

    /// Writes three files, as a node does that joins by a snapshot.
    fn write(&self, dir: &Path, index: &Index) -> Journal {
        let encoded: Vec<Bytes> = self.envelopes.iter().map(codec::encode).collect();
        let journal = open(dir);
        journal.append(Revision(1), &encoded[..150]).unwrap();
        self.history(index, &journal, 100).unwrap();
        journal.begin_after(Revision(406)).unwrap();
        journal.append(Revision(407), &encoded[406..]).unwrap();
        let incomplete = self.history(index, &journal, 500);
        assert!(matches!(incomplete, Err(JournalError::Missing { .. })));
        journal.fill(151, &encoded[150..406]).unwrap();
        self.history(index, &journal, 500).unwrap();
        journal
    }

    fn history(&self, index: &Index, journal: &Journal, at: u64) -> Result<History, JournalError> {
        index.history(journal, Arc::new(self.catalogs[at as usize].clone()))
    }

    fn objects(&self, at: u64) -> Vec<Object> {
        self.catalogs[at as usize]
            .default_project()
            .objects()
            .collect()
    }
}

fn objects(history: &History, at: u64) -> Result<Vec<Object>, JournalError> {
    let all = Filter::default();
    let found = history.objects(&all, Revision(at), ObjectKey::default())?;
    let mut objects = found
        .map(|one| one.map(|(_, object)| object))
        .collect::<Result<Vec<_>, _>>()?;
    objects.sort_by_key(Object::id);
    Ok(objects)
}

fn model_and_history(dir: &Path) -> (Model, History) {
    let model = Model::new();
    let index = Index::default();
    let history = model.history(&index, &model.write(dir, &index), LAST);
    (model, history.unwrap())
}

#[test]
fn every_revision_is_read_back() {
    let dir = tempdir().unwrap();
    let (model, history) = model_and_history(dir.path());
    for at in 0..=LAST {
        assert_eq!(objects(&history, at).unwrap(), model.objects(at), "{at}");
    }
    for at in [1, 150, 151, 406, 407, 599, LAST] {
        let catalog = history.catalog_at(Revision(at - 1)).unwrap();
        assert!(catalog.objects().eq(model.objects(at - 1)), "{at}");
        let entry = history.entry(Revision(at), &Filter::default(), 3).unwrap();
        let next = catalog.rewound(Revision(at), &entry.changes);
        assert!(next.objects().eq(model.objects(at)), "{at}");
        assert!(
            entry
                .changes
                .iter()
                .all(|change| change.before == catalog.object(&change.id))
        );
    }
}

#[test]
fn revisions_of_one_object() {
    let dir = tempdir().unwrap();
    let (model, history) = model_and_history(dir.path());
    for id in (0..OBJECTS).map(id) {
        let is_own = |event: &Event| event.object_id().unwrap().as_str() == id.as_str();
        let expected =
            (101..=550).filter(|at| model.envelopes[*at as usize - 1].events.iter().any(is_own));
        let expected: Vec<_> = expected.map(Revision).collect();
        let filter = Filter {
            kinds: &[],
            id: Some(id.to_string()),
        };
        let found = |order, limit| {
            history
                .revisions(&filter, Revision(100), Revision(550), order, limit)
                .unwrap()
        };
        assert_eq!(found(Order::OldestFirst, usize::MAX), expected);
        assert!(
            found(Order::LatestFirst, 30)
                .iter()
                .eq(expected.iter().rev().take(30))
        );
    }
}

#[test]
fn revisions_at_times() {
    let dir = tempdir().unwrap();
    let (_, history) = model_and_history(dir.path());
    for (unix_nanos, revision) in [
        (9, 0),
        (10, 1),
        (1_509, 150),
        (1_989, 198),
        (1_990, 200),
        (u64::MAX, LAST),
    ] {
        assert_eq!(
            history.revision_at(Timestamp { unix_nanos }).unwrap(),
            Revision(revision)
        );
    }
}

#[test]
fn damaged_index_gives_no_wrong_answer() {
    let dir = tempdir().unwrap();
    let (model, _) = model_and_history(dir.path());
    let path = path_of(dir.path(), 151).with_extension("versions");
    let intact = fs::read(&path).unwrap();
    let restart_with = |bytes: &[u8]| {
        fs::write(&path, bytes).unwrap();
        objects(
            &model.history(&Index::default(), &open(dir.path()), LAST)?,
            300,
        )
    };
    assert_eq!(restart_with(&intact[..1_000]).unwrap(), model.objects(300));
    assert_eq!(fs::read(&path).unwrap(), intact, "the table is built again");
    let mut flipped = intact;
    flipped[1_000] ^= 1;
    assert!(restart_with(&flipped).is_err());
}
