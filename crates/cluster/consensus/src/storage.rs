//! Opens the files of a node, and finds damage in them before Raft relies on them.
//!
//! The files are Raft's log, the snapshot, the journal (the history of changes), the identity and the
//! watermark. The *identity* has the node id and the *disk id*, a random id of this directory by which Raft knows the
//! node. The *watermark* is a small file that repeats the log's last vote and last entry id, so that a log which has
//! lost its end is noticed.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::sync::Arc;

use tandem_model::Revision;

use crate::config::{ConsensusConfig, OpenError, Start, disk};
use crate::repair::{self, Repair};
use crate::snapshot::SnapshotDir;
use crate::store::{
    DiskSpace, Identity, Journal, Log, OpenGuard, SimulatedDisk, Watermark, WriterHandle,
    await_close, lacks_room, recover_replacement,
};
use crate::types::{DiskId, LogId, RaftId};

const JOURNAL: &str = "the journal";

/// The open files of a node, all of them whole.
pub(crate) struct Storage {
    pub(crate) id: RaftId,
    pub(crate) log: Log,
    pub(crate) writer: WriterHandle,
    pub(crate) watermark: Arc<Watermark>,
    pub(crate) journal: Arc<Journal>,
    pub(crate) snapshots: SnapshotDir,
}

impl Storage {
    /// Makes a pending repair, and opens the files. A member of a cluster sets damaged files aside, and gets a new disk
    /// id with an empty log.
    pub(crate) async fn open(
        config: &ConsensusConfig,
        open: &OpenGuard,
        simulated_disk: Option<&Arc<dyn SimulatedDisk>>,
    ) -> Result<Self, OpenError> {
        let dir = &config.dir;
        fs::create_dir_all(dir).map_err(disk("the directory"))?;
        // The files of a running node would look damaged, and must not be moved, so both of its locks are awaited: a
        // node locks the directory while it starts, and the log's database from then on.
        let starting = File::open(dir).map_err(disk("the directory"))?;
        starting.lock().map_err(disk("the directory"))?;
        await_close(&dir.join("log")).map_err(disk("the log"))?;
        recover_replacement(&dir.join("log")).map_err(disk("the log"))?;
        repair::make_pending(config)
            .await
            .map_err(disk("the repair"))?;
        let (part, cause) = match Self::open_whole(config, open, simulated_disk).await {
            Err(OpenError::Damaged { part, cause, .. }) => (part, cause),
            opened => return opened,
        };
        // sled hides a full disk behind other errors.
        if let Some(full) = DiskSpace::new(dir).probe().err().filter(lacks_room) {
            return Err(disk(part)(full));
        }
        // No other node has this data, so the operator must restore it. An intact journal can serve as the backup.
        if config.start == Start::Alone {
            let saved = (part != JOURNAL).then(|| repair::save_journal(dir, &config.cluster));
            let saved = saved.and_then(Result::ok);
            return Err(OpenError::Damaged { part, cause, saved });
        }
        tracing::error!(%cause, "{part} is damaged: this node starts with an empty log, and without a vote");
        Repair::Discard.schedule(dir).map_err(disk("the repair"))?;
        repair::make_pending(config)
            .await
            .map_err(disk("the repair"))?;
        Self::open_whole(config, open, simulated_disk).await
    }

    async fn open_whole(
        config: &ConsensusConfig,
        open: &OpenGuard,
        simulated_disk: Option<&Arc<dyn SimulatedDisk>>,
    ) -> Result<Self, OpenError> {
        let dir = &config.dir;
        let simulated_disk = simulated_disk.cloned();
        let snapshots = SnapshotDir::open(dir.join("snapshot")).map_err(disk("the snapshot"))?;
        let (in_snapshot, revision) = snapshots.verify().map_err(classify("the snapshot"))?;
        // Before the journal is opened, because opening removes everything after a corrupt record.
        Journal::check(&dir.join("journal"), revision).map_err(classify(JOURNAL))?;
        let watermark = Watermark::open(dir, simulated_disk.clone());
        let watermark = watermark.map_err(disk("the watermark"))?;
        let journal = Journal::open(&dir.join("journal"), open.clone());
        let journal = journal.map_err(classify(JOURNAL))?;
        let journal = Arc::new(journal.on(simulated_disk.clone()));
        let log = Log::open(
            &dir.join("log"),
            Arc::clone(&watermark),
            open.clone(),
            simulated_disk,
        );
        let (log, writer) = log.map_err(classify("the log"))?;
        let id = check_snapshot(&log, in_snapshot)
            .and_then(|()| match watermark.found() {
                Some(_) => Ok(()),
                None => check_against_journal(&log, in_snapshot, revision, &journal),
            })
            .and_then(|()| identify(config, &log, &watermark));
        match id {
            Ok(id) => Ok(Self {
                id,
                log: log.with_journal(&journal),
                writer,
                watermark,
                journal,
                snapshots,
            }),
            Err(error) => {
                // The writer must have closed the files before they are moved.
                drop(log);
                writer.join().await;
                Err(error)
            }
        }
    }
}

fn check_snapshot(log: &Log, in_snapshot: Option<LogId>) -> Result<(), OpenError> {
    if log.purged() > in_snapshot {
        return Err(damaged(
            "the snapshot",
            "it lacks entries that the log has purged",
        ));
    }
    Ok(())
}

/// If the watermark is lost, only the journal can show that the log has lost entries. It is the weaker
/// evidence: a follower may apply an entry just before it has stored it.
fn check_against_journal(
    log: &Log,
    in_snapshot: Option<LogId>,
    snapshot: Revision,
    journal: &Journal,
) -> Result<(), OpenError> {
    let in_log = log
        .count_envelopes_after(in_snapshot)
        .map_err(classify("the log"))?;
    if journal.last().0 > snapshot.0 + in_log {
        return Err(damaged("the log", "it lacks changes that the journal has"));
    }
    Ok(())
}

/// Returns the id of the directory. A directory without a vote and without entries gets a new disk id, because Raft
/// relies on nothing in it. Also renews the watermark, and writes the identity file if the id is not stored yet.
fn identify(
    config: &ConsensusConfig,
    log: &Log,
    watermark: &Watermark,
) -> Result<RaftId, OpenError> {
    let identity = Identity::read(&config.dir).map_err(classify("the identity"))?;
    let (id, is_stored) = match (identity, log.vote()) {
        // Without the watermark, a loss of entries could not be noticed. Only a member fails: a single node goes on, as
        // no other node has a better copy.
        (Some(_), Some(_)) if config.start == Start::Member && watermark.found().is_none() => {
            return Err(damaged("the watermark", "it is corrupt or missing"));
        }
        (Some(identity), Some(_)) => (check_owner(identity, config)?, true),
        // The first start has ended between the first entry, which names this id, and the first vote.
        (Some(identity), None) if log.has_entries() => (check_owner(identity, config)?, true),
        // The watermark is synced before the identity is written, so here it has been lost. The empty log may then have
        // lost a vote too.
        (Some(_), None) if watermark.found().is_none() => {
            return Err(damaged("the log", "it is empty"));
        }
        // A single node has only ever voted for itself.
        (None, Some(vote)) if config.start == Start::Alone => (vote.leader_id.voted_for, false),
        (None, Some(_)) => return Err(damaged("the identity", "the file is missing")),
        (Some(_) | None, None) => {
            let node = config.node_id;
            let disk = DiskId::random();
            (RaftId { node, disk }, false)
        }
    };
    log.renew_watermark().map_err(disk("the watermark"))?;
    if !is_stored {
        Identity::write(&config.dir, id, &config.cluster).map_err(disk("the identity"))?;
    }
    Ok(id)
}

fn check_owner(identity: Identity, config: &ConsensusConfig) -> Result<RaftId, OpenError> {
    if identity.id.node != config.node_id {
        return Err(OpenError::OtherNode {
            found: identity.id.node,
            expected: config.node_id,
        });
    }
    if identity.cluster != config.cluster {
        return Err(OpenError::OtherCluster {
            found: identity.cluster,
            expected: config.cluster.clone(),
        });
    }
    Ok(identity.id)
}

/// Tells damaged content from errors that an operator can mend, such as missing permissions or a later release's data.
fn classify(part: &'static str) -> impl FnOnce(io::Error) -> OpenError {
    // sled reports a corrupt file of settings as invalid input, and its panics become `Other`.
    const DAMAGE: [ErrorKind; 4] = [
        ErrorKind::InvalidData,
        ErrorKind::InvalidInput,
        ErrorKind::UnexpectedEof,
        ErrorKind::Other,
    ];
    move |source| {
        if !DAMAGE.contains(&source.kind()) {
            return OpenError::Disk { part, source };
        }
        OpenError::Damaged {
            part,
            cause: source,
            saved: None,
        }
    }
}

fn damaged(part: &'static str, cause: &'static str) -> OpenError {
    classify(part)(io::Error::new(ErrorKind::InvalidData, cause))
}
