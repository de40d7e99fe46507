//! The index of the recordings of all nodes, in the table `recordings`. An *entry* describes one recording, in JSON
//! that the crate `recorder` interprets. Only its list `voices` is indexed here.

use tandem_model::Residency;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::database::MAX_DELETED_ORPHANS;
use crate::sql::{Row, Sql, Value};
use crate::{CallStore, Scope, StoreError};

const SELECT: &str = "SELECT node_id, origin, entry FROM recordings";

/// Writes and reads the index of recordings.
#[derive(Clone)]
pub struct RecordingIndex {
    store: CallStore,
}

/// An entry with the node that has written it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct IndexedRecording {
    /// The node that has the recording in its own index.
    pub node_id: u64,
    /// The random id of that node's database.
    pub origin: u64,
    /// The entry in the recorder's form.
    pub json: String,
}

/// Selects entries.
#[derive(Clone, Debug)]
pub enum RecordingSearch {
    /// The one with this id.
    Id(String),
    /// The recordings with the highest ids, which are the latest.
    Page {
        /// Only those of this room.
        room: Option<String>,
        /// Only those with a lower id.
        before: Option<String>,
        /// The most entries from each database.
        limit: usize,
    },
    /// The recordings of some calls, and those of some rooms that belong to no call.
    Of {
        /// Tandem's ids.
        calls: Vec<String>,
        /// The names.
        rooms: Vec<String>,
    },
    /// The recordings of calls with one of these parties, as in [`wire::StoredRecording::party`], and those with one of them among their voices.
    Parties(Vec<String>),
}

impl RecordingIndex {
    /// The index in this store.
    #[must_use]
    pub fn new(store: CallStore) -> Self {
        Self { store }
    }

    /// Adds or replaces entries, each within its regions, and removes those with the ids in `deleted`.
    ///
    /// # Errors
    /// If the outbox cannot be written. Nothing has changed then.
    pub async fn update(
        &self,
        changed: Vec<(wire::StoredRecording, Residency)>,
        deleted: Vec<String>,
    ) -> Result<(), StoreError> {
        let mut entries = Vec::new();
        for (recording, residency) in changed {
            entries.push(self.store.entry(Change::Recording(recording), &residency));
        }
        for id in deleted {
            let change = Change::DeletedRecording(id);
            entries.push(self.store.entry(change, &Residency::ANYWHERE));
        }
        self.store.append(entries, false).await.map(drop)
    }

    /// Notes that a recording was deleted in the absence of its node. It stays in [`Self::deleted_orphans`] for 90 days.
    ///
    /// # Errors
    /// If the outbox cannot be written.
    pub async fn note_deleted_orphan(&self, id: String) -> Result<(), StoreError> {
        let entry = self
            .store
            .entry(Change::DeletedOrphan(id), &Residency::ANYWHERE);
        self.store.append(vec![entry], false).await.map(drop)
    }

    /// The ids of [`Self::note_deleted_orphan`] in this node's databases. A database that fails gives none.
    pub async fn deleted_orphans(&self) -> Vec<String> {
        let select = format!(
            "SELECT id FROM deleted_orphans ORDER BY deleted_ns DESC LIMIT {MAX_DELETED_ORPHANS}"
        );
        let mut reader = self.store.reader(Scope::All).await;
        let read = move |sql: &mut dyn Sql| sql.query(&select, &[]);
        let rows = reader.gather(read).await;
        rows.iter().map(|row| row.text("id").to_owned()).collect()
    }

    /// The matching entries of this node's databases, in no order, and why some may be missing. It includes the copies of
    /// other nodes, and may list an entry twice.
    pub async fn search(&self, search: RecordingSearch) -> (Vec<IndexedRecording>, Vec<String>) {
        let mut reader = self.store.reader(Scope::All).await;
        let read = move |sql: &mut dyn Sql| search.run(sql);
        let found = reader.gather(read).await;
        (found, reader.problems().to_vec())
    }
}

impl RecordingSearch {
    fn run(&self, sql: &mut dyn Sql) -> Result<Vec<IndexedRecording>, StoreError> {
        let rows = match self {
            Self::Id(id) => select_each(sql, "id = $1", std::slice::from_ref(id))?,
            Self::Page {
                room,
                before,
                limit,
            } => select_page(sql, room.as_deref(), before.as_deref(), *limit)?,
            Self::Of { calls, rooms } => {
                let mut rows = select_each(sql, "call_id = $1", calls)?;
                // A comparison with '' could make the database choose the index of calls.
                let of_room = "room = $1 AND length(call_id) = 0";
                rows.extend(select_each(sql, of_room, rooms)?);
                rows
            }
            Self::Parties(parties) => {
                let mut rows = select_each(sql, "party = $1", parties)?;
                let has_voice = "id IN (SELECT id FROM recording_voices WHERE voice = $1)";
                rows.extend(select_each(sql, has_voice, parties)?);
                rows
            }
        };
        let read = |row: &Row| IndexedRecording {
            node_id: row.number("node_id"),
            origin: row.number("origin"),
            json: row.text("entry").to_owned(),
        };
        Ok(rows.iter().map(read).collect())
    }
}

fn select_each(
    sql: &mut dyn Sql,
    condition: &str,
    keys: &[String],
) -> Result<Vec<Row>, StoreError> {
    let lists: Vec<_> = keys.iter().map(|key| vec![Value::key(key)]).collect();
    sql.query_each(&format!("{SELECT} WHERE {condition}"), &lists)
}

fn select_page(
    sql: &mut dyn Sql,
    room: Option<&str>,
    before: Option<&str>,
    limit: usize,
) -> Result<Vec<Row>, StoreError> {
    // The tilde sorts after every id.
    let mut parameters = vec![Value::from(before.unwrap_or("~"))];
    parameters.extend(room.map(Value::key));
    let in_room = room.map_or("", |_| "AND room = $2");
    let select = format!("{SELECT} WHERE id < $1 {in_room} ORDER BY id DESC LIMIT {limit}");
    sql.query(&select, &parameters)
}
