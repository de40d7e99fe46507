//! Replaces the files of a node whose disk is damaged, or whose journal is not the one that the cluster keeps.
//!
//! A repair is noted in a file and made at the next start, because a running node cannot exchange its log. The note is
//! removed last, so a start that is interrupted begins the repair again. Nothing is deleted: the former files move to
//! `set-aside-N`, together with a backup of their journal.
//!
//! ```text
//! repair = N (u32, little-endian), tandem.raft.v1.RepairRequest
//! ```

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use prost::Message as _;
use tandem_model::Revision;
use tokio::sync::mpsc;

use crate::backup::{Backup, populate_dir};
use crate::config::{ConsensusConfig, SavedJournal};
use crate::generated::raft as wire;
use crate::generated::raft::repair_request::{Action, Discard};
use crate::member::Member;
use crate::store::entry::{membership_from_wire, membership_to_wire};
use crate::store::{Journal, remove_path, replace_file, sync_dir};
use crate::types::{Membership, RaftId};

const NOTE: &str = "repair";
const SET_ASIDE: &str = "set-aside-";
const BACKUP: &str = "journal.backup";

/// The files and directories that are set aside together. Without them, the node gets a new disk id (the random id of
/// its data directory).
const PARTS: [&str; 6] = [
    BACKUP,
    "journal",
    "identity",
    "watermark",
    "log",
    "snapshot",
];

/// The change that a node makes to its files.
#[derive(Clone, Debug)]
pub(crate) enum Repair {
    /// Starts with an empty log.
    Discard,
    /// Starts a new log from the node's own journal, as its only voter. The other members become learners.
    Found(Membership),
}

impl Repair {
    /// Notes the repair for the next start.
    pub(crate) fn schedule(&self, dir: &Path) -> io::Result<()> {
        let is_free = |number: &u32| !set_aside_dir(dir, *number).exists();
        let number = (1..u32::MAX).find(is_free).unwrap_or(u32::MAX);
        // The number is fixed in the note, so that an interrupted repair continues in the same directory.
        let mut note = number.to_le_bytes().to_vec();
        note.extend(Self::to_wire(Some(self)).encode_to_vec());
        replace_file(&dir.join(NOTE), &note)
    }

    /// Removes the note, if there is one.
    pub(crate) fn cancel(dir: &Path) -> io::Result<()> {
        match fs::remove_file(dir.join(NOTE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| sync_dir(dir)),
        }
    }

    /// The request for a repair, or for none.
    pub(crate) fn to_wire(repair: Option<&Self>) -> wire::RepairRequest {
        let action = repair.map(|repair| match repair {
            Self::Discard => Action::Discard(Discard {}),
            Self::Found(members) => Action::Found(membership_to_wire(members)),
        });
        wire::RepairRequest { action }
    }

    pub(crate) fn from_wire(request: wire::RepairRequest) -> io::Result<Option<Self>> {
        Ok(match request.action {
            Some(Action::Discard(_)) => Some(Self::Discard),
            Some(Action::Found(members)) => Some(Self::Found(membership_from_wire(members)?)),
            None => None,
        })
    }
}

/// Makes the repair that is noted in the node's directory, if there is one.
pub(crate) async fn make_pending(config: &ConsensusConfig) -> io::Result<()> {
    let dir = &config.dir;
    let Some((number, repair)) = read_note(dir)? else {
        return Ok(());
    };
    let aside = set_aside_dir(dir, number);
    // If an interrupted repair has moved the journal already, it has made the backup before that.
    if !aside.join("journal").exists()
        && let Err(error) = save_journal(dir, &config.cluster)
    {
        // The new log is built from this backup.
        if let Repair::Found(_) = repair {
            return Err(error);
        }
        tracing::warn!(%error, "no backup could be made from the journal; its files are kept");
    }
    set_aside(dir, &aside)?;
    if let Repair::Found(members) = repair {
        found(config, &aside.join(BACKUP), &members).await?;
    }
    tracing::warn!(dir = %aside.display(), "the former log and journal were set aside");
    Repair::cancel(dir)
}

/// Writes a backup of the journal in `dir` beside it. No node may have that journal open.
///
/// # Errors
/// A file cannot be read or written, or the journal is damaged.
pub fn save_journal(dir: &Path, cluster: &str) -> io::Result<SavedJournal> {
    let (open, _) = mpsc::channel(1);
    let journal = Journal::open(&dir.join("journal"), open)?;
    let gap = journal.gaps().borrow().first();
    // A backup cannot skip a revision, so it ends before the first gap.
    let last = gap.map_or(journal.last(), |gap| Revision(gap.first.saturating_sub(1)));
    let backup = Backup::open(&journal, last, cluster, None)?;
    let path = dir.join(BACKUP);
    let mut file = File::create(&path)?;
    let written = backup.write_to(&mut file);
    if let Err(error) = written.and_then(|()| file.sync_all()) {
        fs::remove_file(&path)?;
        return Err(error);
    }
    Ok(SavedJournal {
        file: path,
        revision: last,
    })
}

/// The former journals that repairs have left in a node's directory. A cut does not delete them, because they may be
/// the only copy of discarded changes.
pub(crate) fn saved_copies(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut copies = Vec::new();
    for entry in fs::read_dir(dir)? {
        let name = entry?.file_name();
        if name == BACKUP || name.to_string_lossy().starts_with(SET_ASIDE) {
            copies.push(dir.join(name));
        }
    }
    Ok(copies)
}

fn read_note(dir: &Path) -> io::Result<Option<(u32, Repair)>> {
    let note = match fs::read(dir.join(NOTE)) {
        Ok(note) => note,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    let malformed = || io::Error::other("the file `repair` is malformed: delete it");
    let (number, request) = note.split_first_chunk().ok_or_else(malformed)?;
    let request = wire::RepairRequest::decode(request).map_err(|_| malformed())?;
    let repair = Repair::from_wire(request)?.ok_or_else(malformed)?;
    Ok(Some((u32::from_le_bytes(*number), repair)))
}

fn set_aside_dir(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{SET_ASIDE}{number}"))
}

fn set_aside(dir: &Path, aside: &Path) -> io::Result<()> {
    fs::create_dir_all(aside)?;
    for part in PARTS {
        let path = dir.join(part);
        let target = aside.join(part);
        match (path.try_exists()?, target.try_exists()?) {
            (true, false) => fs::rename(path, target)?,
            // An interrupted repair has moved the part, and has begun a new one.
            (true, true) => remove_path(&path)?,
            (false, _) => {}
        }
    }
    sync_dir(aside)?;
    sync_dir(dir)
}

/// Founds a new log from the backup, with this node as its only voter. Every member gets a new disk id, so that the
/// former log and the new one never mix.
async fn found(config: &ConsensusConfig, backup: &Path, former: &Membership) -> io::Result<()> {
    let renewed = |(id, member): (&RaftId, &Member)| (RaftId::placeholder(id.node), member.clone());
    let members: BTreeMap<_, _> = former.nodes().map(renewed).collect();
    let own = members
        .keys()
        .find(|id| id.node == config.node_id)
        .copied()
        .ok_or_else(|| io::Error::other("this node is not among the members"))?;
    let made = populate_dir(backup, &config.dir, &config.cluster, own, members).await;
    made.map(drop).map_err(io::Error::other)
}
