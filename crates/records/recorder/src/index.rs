//! The node's index of recordings. An *entry* is the JSON file of one `Recording`. It begins in the folder `open`. Once
//! it is *final* (complete or failed), it is saved in the folder of its day. *Closing* removes the copy in `open` after
//! the end has been reported, so a crash between the two steps repeats the report.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use tandem_model::ProjectId;
use tandem_tasks::lock;

use crate::{Recording, RecordingId};

/// The folder of recordings that are not final. Only this one is read when a node starts.
const OPEN: &str = "open";
/// The folder with an empty file for each recording whose deletion has failed.
const DELETING: &str = "deleting";
/// The file with the id of the shared index (that of all nodes, see `publisher.rs`) that has been sent all entries.
const PUBLISHED: &str = "published";
/// Stands for the data directory in a stored location, so that the directory can be moved or copied.
const DATA_DIR_PREFIX: &str = "./";
const DAY_NANOS: u64 = 86_400_000_000_000;
/// Entries that wait in memory while the disk is full. Beyond that, the oldest is forgotten.
const MAX_UNSAVED: usize = 10_000;

/// Selects recordings for a list.
#[derive(Clone, Default)]
pub struct Filter {
    /// Only recordings of this project.
    pub project: ProjectId,
    pub room: Option<String>,
    /// Only recordings that are not final.
    pub only_open: bool,
    /// Only recordings that started before this one.
    pub before: Option<RecordingId>,
}

impl Filter {
    /// Whether a recording belongs into the list.
    #[must_use]
    pub fn matches(&self, recording: &Recording) -> bool {
        recording.project() == self.project
            && self
                .room
                .as_ref()
                .is_none_or(|room| recording.room == *room)
            && !(self.only_open && recording.status.is_final())
            && self.before.is_none_or(|before| recording.id < before)
    }
}

/// The recordings of this node: one JSON file for each, in one folder for each day. All methods block.
pub(crate) struct Index {
    dir: PathBuf,
    unsaved: Mutex<BTreeMap<RecordingId, Recording>>,
}

impl Index {
    /// `dir` is a folder of the node's data directory.
    pub(crate) fn new(dir: PathBuf) -> Self {
        Self {
            // It is compared with the locations of files, which are absolute.
            dir: std::path::absolute(&dir).unwrap_or(dir),
            unsaved: Mutex::default(),
        }
    }

    /// Stores an entry durably, or in memory if the disk fails. An entry must have one writer at a time.
    pub(crate) fn save(&self, recording: &Recording) {
        let Err(error) = self.write(recording) else {
            self.unsaved().remove(&recording.id);
            return;
        };
        let mut unsaved = self.unsaved();
        if unsaved.insert(recording.id, recording.clone()).is_none() {
            recording.report_fault("index", &error);
        }
        if unsaved.len() > MAX_UNSAVED {
            unsaved.pop_first();
        }
    }

    /// Takes a final entry out of the open ones, after its end has been reported.
    pub(crate) fn close(&self, id: RecordingId) {
        if !self.unsaved().contains_key(&id) {
            // If this fails, the end is reported once more.
            let _ = remove_file(&self.path(id, false));
        }
    }

    /// Whether the node stopped between saving a final entry and closing it.
    pub(crate) fn may_be_unreported(&self, id: RecordingId) -> bool {
        !self.unsaved().contains_key(&id) && self.path(id, false).exists()
    }

    /// The entry as it was before it became final, until it is closed.
    pub(crate) fn get_open(&self, id: RecordingId) -> Option<Recording> {
        self.decode(&fs::read(self.path(id, false)).ok()?)
    }

    /// Keeps an id among [`Self::deleting_ids`] until its entry is removed.
    pub(crate) fn note_deleting(&self, id: RecordingId) -> io::Result<()> {
        let folder = self.dir.join(DELETING);
        fs::create_dir_all(&folder)?;
        fs::File::create(folder.join(id.to_string()))?;
        tandem_disk::sync_dir(&folder)
    }

    pub(crate) fn deleting_ids(&self) -> BTreeSet<RecordingId> {
        names(&self.dir.join(DELETING), RecordingId::parse)
    }

    pub(crate) fn get(&self, id: RecordingId) -> Option<Recording> {
        let read = |is_final| self.decode(&fs::read(self.path(id, is_final)).ok()?);
        let unsaved = self.unsaved().get(&id).cloned();
        // Reads the final entry, then the open one, and then the final one again, because it may have moved between the
        // first two reads.
        unsaved.or_else(|| [true, false, true].into_iter().find_map(read))
    }

    pub(crate) fn remove(&self, id: RecordingId) -> io::Result<()> {
        self.unsaved().remove(&id);
        remove_file(&self.path(id, false))?;
        remove_file(&self.path(id, true))?;
        remove_file(&self.dir.join(DELETING).join(id.to_string()))
    }

    /// The recordings that still need work: they are not final, or not saved.
    pub(crate) fn open_ids(&self) -> BTreeSet<RecordingId> {
        let mut ids = names(&self.dir.join(OPEN), RecordingId::parse);
        ids.extend(self.unsaved().keys());
        ids
    }

    /// The latest `limit` recordings that match, the latest first.
    pub(crate) fn list(&self, filter: &Filter, limit: usize) -> Vec<Recording> {
        let room = filter.room.as_deref();
        let last_day = filter.before.map_or(u64::MAX, day);
        // An id contains a hash of its room's name, so `may_be_of` skips most other rooms without reading their files.
        self.ids(filter.only_open, last_day)
            .rev()
            .filter(|id| {
                filter.before.is_none_or(|before| *id < before)
                    && room.is_none_or(|room| id.may_be_of(room))
            })
            .filter_map(|id| self.get(id))
            .filter(|found| filter.matches(found))
            .take(limit)
            .collect()
    }

    /// The recordings that ended before this time in Unix nanoseconds.
    pub(crate) fn ended_before(&self, time: u64) -> Vec<RecordingId> {
        let started = self
            .ids(false, time / DAY_NANOS)
            .take_while(|id| id.unix_nanos() < time);
        started
            .filter(|id| {
                self.get(*id)
                    .and_then(|found| found.ended_at)
                    .is_some_and(|at| at < time)
            })
            .collect()
    }

    /// The latest `limit` ids, the latest first.
    pub(crate) fn latest_ids(&self, limit: usize) -> Vec<RecordingId> {
        self.ids(false, u64::MAX).rev().take(limit).collect()
    }

    /// The id of the shared index that has been sent all entries.
    pub(crate) fn published_to(&self) -> Option<u64> {
        let text = fs::read_to_string(self.dir.join(PUBLISHED)).ok()?;
        text.parse().ok()
    }

    /// Sets [`Self::published_to`].
    pub(crate) fn set_published_to(&self, shared: Option<u64>) -> io::Result<()> {
        let path = self.dir.join(PUBLISHED);
        let Some(shared) = shared else {
            return remove_file(&path);
        };
        fs::create_dir_all(&self.dir)?;
        fs::write(path, shared.to_string())
    }

    /// The ids in ascending order. The folder of a day is read only when the iterator reaches it.
    fn ids(&self, only_open: bool, last_day: u64) -> impl DoubleEndedIterator<Item = RecordingId> {
        let open = self.open_ids();
        let mut days = names(&self.dir, |name| name.parse().ok());
        days.extend(open.iter().copied().map(day));
        days.retain(|number| *number <= last_day);
        days.into_iter().flat_map(move |number| {
            let mut ids: BTreeSet<_> = open
                .iter()
                .copied()
                .filter(|id| day(*id) == number)
                .collect();
            if !only_open {
                ids.extend(names(
                    &self.dir.join(number.to_string()),
                    RecordingId::parse,
                ));
            }
            ids
        })
    }

    pub(crate) fn write(&self, recording: &Recording) -> io::Result<()> {
        let path = self.path(recording.id, recording.status.is_final());
        let folder = path.parent().expect("entries are in folders");
        fs::create_dir_all(folder)?;
        tandem_disk::replace(&path, &self.encode(recording)?)?;
        tandem_disk::sync_dir(folder)
    }

    fn encode(&self, recording: &Recording) -> serde_json::Result<Vec<u8>> {
        let mut stored = recording.clone();
        if let Ok(relative) = Path::new(&recording.location).strip_prefix(self.data_dir()) {
            stored.location = format!("{DATA_DIR_PREFIX}{}", relative.display());
        }
        serde_json::to_vec(&stored)
    }

    fn decode(&self, json: &[u8]) -> Option<Recording> {
        let mut recording: Recording = serde_json::from_slice(json).ok()?;
        if let Some(relative) = recording.location.strip_prefix(DATA_DIR_PREFIX) {
            recording.location = self.data_dir().join(relative).display().to_string();
        }
        Some(recording)
    }

    fn data_dir(&self) -> &Path {
        self.dir.parent().unwrap_or(&self.dir)
    }

    fn path(&self, id: RecordingId, is_final: bool) -> PathBuf {
        let folder = if is_final {
            day(id).to_string()
        } else {
            OPEN.to_owned()
        };
        self.dir.join(folder).join(id.to_string())
    }

    fn unsaved(&self) -> MutexGuard<'_, BTreeMap<RecordingId, Recording>> {
        lock(&self.unsaved)
    }
}

/// Days since 1970.
fn day(id: RecordingId) -> u64 {
    id.unix_nanos() / DAY_NANOS
}

/// The names in a folder that can be parsed. A folder is missing until its first entry is written.
fn names<T: Ord>(folder: &Path, parse: impl Fn(&str) -> Option<T>) -> BTreeSet<T> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries
        .filter_map(|entry| parse(entry.file_name().to_str()?))
        .collect()
}

/// Removing a missing file succeeds.
pub(crate) fn remove_file(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recording::Store;
    use crate::{Format, Labels, Status};

    fn save(index: &Index, day: u64, room: &str, status: Status) -> RecordingId {
        let started_at = day * DAY_NANOS;
        let id = RecordingId::new(started_at, room);
        index.save(&Recording {
            project: String::new(),
            id,
            room: room.to_owned(),
            labels: Labels::default(),
            status,
            started_at,
            ended_at: status.is_final().then_some(started_at + 10),
            format: Format::Wav,
            stem: String::new(),
            is_encrypted: false,
            is_streamed: false,
            store: Store::Directory,
            location: String::new(),
            size: 0,
            error: None,
            regions: None,
            is_foreign: false,
            replication: crate::Replication::default(),
            has_all_voices: true,
            voices: BTreeSet::new(),
            version: None,
            attempts: Vec::new(),
        });
        id
    }

    fn ids(index: &Index, filter: &Filter) -> Vec<RecordingId> {
        index.list(filter, 2).iter().map(|found| found.id).collect()
    }

    #[test]
    fn lists_over_several_days() {
        let dir = tempfile::tempdir().expect("a folder");
        let index = Index::new(dir.path().to_owned());
        let first = save(&index, 9, "a", Status::Complete);
        let open = save(&index, 10, "b", Status::Active);
        let last = save(&index, 11, "a", Status::Complete);
        let all = Filter::default;
        assert_eq!(ids(&index, &all()), [last, open]);
        assert_eq!(
            ids(
                &index,
                &Filter {
                    before: Some(open),
                    ..all()
                }
            ),
            [first]
        );
        assert_eq!(
            ids(
                &index,
                &Filter {
                    room: Some("a".into()),
                    ..all()
                }
            ),
            [last, first]
        );
        assert_eq!(
            ids(
                &index,
                &Filter {
                    only_open: true,
                    ..all()
                }
            ),
            [open]
        );
        assert_eq!(index.ended_before(11 * DAY_NANOS + 5), [first]);
    }

    #[test]
    fn locations_follow_a_moved_data_directory() {
        let root = tempfile::tempdir().expect("a folder");
        let path = |name: &str| root.path().join(name).display().to_string();
        let url = "https://example.com/a.wav".to_owned();
        let index = Index::new(path("old/index").into());
        let entries = [
            (path("old/recordings/a.wav"), path("new/recordings/a.wav")),
            (path("older/a.wav"), path("older/a.wav")),
            (url.clone(), url),
            (String::new(), String::new()),
        ]
        .map(|(location, expected)| {
            let id = save(&index, 1, &location, Status::Complete);
            let saved = index.get(id).expect("an entry");
            index.save(&Recording { location, ..saved });
            (id, expected)
        });

        fs::rename(path("old"), path("new")).expect("a move");

        let index = Index::new(path("new/index").into());
        for (id, expected) in entries {
            assert_eq!(index.get(id).expect("an entry").location, expected);
        }
    }

    #[test]
    fn unsaved_entry_is_listed() {
        let index = Index::new("/dev/null/index".into());
        let id = save(&index, 1, "a", Status::Failed);
        assert_eq!(ids(&index, &Filter::default()), [id]);
        assert!(index.open_ids().contains(&id));
    }
}
