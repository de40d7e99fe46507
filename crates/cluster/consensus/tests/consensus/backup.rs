//! Backups: their content, restored clusters, and rejected files.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Cut, Envelope, Event};
use tandem_consensus::{
    BackupError, Consensus, ConsensusOwner, JournalError, Member, RestoreError, Summary, restore,
    verify,
};
use tandem_model::{Auth, EventId, InboundTrunk, Revision, Sealed};
use tempfile::{TempDir, tempdir};

use crate::support::cluster::Cluster;
use crate::support::{
    CLUSTER, RecordingObserver, create_trunk, envelope, open, open_as, record, record_event,
    set_numbers, trunk,
};

/// The id of restored nodes.
const RESTORED: u64 = 5;

/// The hexadecimal digits of a vault key's id.
const KEY_ID_BYTES: usize = 16;
/// The length of a backup's head, whose name has the lines [`CLUSTER`] and the id of the vault key.
const HEAD_BYTES: usize = 8 + 4 + 8 + 2 + CLUSTER.len() + 1 + KEY_ID_BYTES;

#[tokio::test]
async fn restored_node_has_catalog_history_and_secrets() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=300).await;
    owner.snapshot().await;
    let named = EventId::from_random(99);
    let secret = consensus.submit_once(named.clone(), create_secret);
    assert_eq!(
        secret.await.expect("recorded").revision,
        Revision(SECRET_AT)
    );
    record(&consensus, 302..=310).await;
    let backup = BackupFile::of(&consensus).await;
    let (catalog, history) = (consensus.catalog(), journal(&consensus));
    close(consensus, owner).await;
    let expected = Summary {
        vault_key: Some(tandem_model::VaultKeyId(0)),
        cluster: CLUSTER.to_owned(),
        cut: Cut::default(),
        revision: Revision(310),
        bytes: backup.bytes().len() as u64,
    };
    assert_eq!(verify(&backup.path()).expect("whole"), expected);

    let dir = tempdir().expect("a directory");
    let summary = restored(&backup.path(), dir.path()).await;
    assert_eq!(summary.expect("restored"), expected);
    // The second start must find the same state as the first.
    for revision in [311, 312] {
        let seen = Arc::new(RecordingObserver::default());
        let (consensus, owner) = open_as(dir.path(), RESTORED, Arc::clone(&seen))
            .await
            .expect("opens");
        assert_eq!(seen.installed(), 1);
        let again = consensus.submit_once(named.clone(), create_secret).await;
        assert_eq!(again.expect("known").revision, Revision(SECRET_AT));
        let made = consensus.submit(create_trunk(revision)).await;
        assert_eq!(made.expect("recorded").revision, Revision(revision));
        assert_eq!(journal(&consensus)[..310], history[..]);
        let now = consensus.catalog();
        for trunk in catalog.default_project().inbound_trunks() {
            assert_eq!(now.default_project().inbound_trunk(&trunk.id), Some(trunk));
        }
        assert_eq!(now.default_project().object_count() as u64, revision);
        close(consensus, owner).await;
    }
}

#[tokio::test]
async fn other_nodes_join_a_restored_cluster() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=500).await;
    let backup = BackupFile::of(&consensus).await;
    close(consensus, owner).await;

    let dir = tempdir().expect("a directory");
    let summary = restored(&backup.path(), dir.path()).await;
    summary.expect("restored");
    let mut cluster = Cluster::memory();
    cluster.adopt(RESTORED, dir);
    cluster.start(RESTORED).await;
    assert_eq!(cluster.leader().await, RESTORED);
    cluster.record(RESTORED, 501..=510).await;
    for node in [6, 7] {
        let member = cluster.start(node).await;
        let first = cluster.node(RESTORED);
        cluster
            .change(|| first.add_learner(node, member.clone()))
            .await;
        cluster.until_revision(node, Revision(510)).await;
        cluster.change(|| first.promote(node)).await;
    }
    cluster.assert_equal(Revision(510)).await;

    // The restored node is one of three voters, so that the others continue without it.
    cluster.stop(RESTORED).await;
    let leader = cluster.record_anywhere(511, &[RESTORED]).await;
    assert_ne!(leader, RESTORED);
    cluster.assert_equal(Revision(511)).await;
    cluster.stop_all().await;
}

#[tokio::test]
async fn backup_during_writes() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=6_000).await;
    let mut backup = consensus.backup().await.expect("whole");
    let revision = backup.revision();
    assert_eq!(revision, Revision(6_000));
    let mut bytes = Vec::new();
    let mut recorded = 6_000;
    while let Some(part) = backup.next_part().expect("readable") {
        bytes.extend(part);
        record(&consensus, recorded + 1..=recorded + 100).await;
        recorded += 100;
    }
    assert!(recorded > 6_200, "writes were between parts");
    let backup = BackupFile::with(&bytes);
    let history = journal(&consensus);
    close(consensus, owner).await;

    let dir = tempdir().expect("a directory");
    let summary = restored(&backup.path(), dir.path()).await;
    assert_eq!(summary.expect("restored").revision, revision);
    let (consensus, owner) = open_as(dir.path(), RESTORED, Arc::default())
        .await
        .expect("opens");
    assert_eq!(journal(&consensus), history[..6_000]);
    close(consensus, owner).await;
}

#[tokio::test]
async fn backup_after_cut_begins_with_base() {
    for keeps_envelope in [false, true] {
        let dir = tempdir().expect("a directory");
        let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
        let cut = Cut {
            revision: record_deltas(&consensus).await,
            keeps_envelope,
        };
        compact(&consensus, cut).await;
        let backup = BackupFile::of(&consensus).await;
        let catalog = consensus.catalog();
        let history = consensus
            .journal(cut.first_envelope(), 9)
            .expect("readable");
        close(consensus, owner).await;
        assert!(!String::from_utf8_lossy(&backup.bytes()).contains("trunk 1"));

        let dir = tempdir().expect("a directory");
        let summary = restored(&backup.path(), dir.path())
            .await
            .expect("restored");
        assert_eq!(summary.cut, cut);
        assert_eq!(summary.envelopes(), history.len() as u64);
        let mut cluster = Cluster::memory();
        cluster.adopt(RESTORED, dir);
        cluster.start(RESTORED).await;
        cluster.leader().await;
        let member = cluster.start(6).await;
        cluster
            .change(|| cluster.node(RESTORED).add_learner(6, member.clone()))
            .await;
        for id in [RESTORED, 6] {
            cluster
                .until(id, "has the history", |status| {
                    status.compacted == Some(cut) && status.journal_missing.is_none()
                })
                .await;
            let node = cluster.node(id);
            assert!(
                node.catalog()
                    .default_project()
                    .inbound_trunks()
                    .eq(catalog.default_project().inbound_trunks())
            );
            assert_eq!(
                node.journal(cut.first_envelope(), 9).expect("readable"),
                history
            );
        }
        cluster.stop_all().await;
    }
}

#[tokio::test]
async fn backup_outlasts_a_cut() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let revision = record_deltas(&consensus).await;
    // The second cut replaces a base too.
    for revision in [revision, revision.next()] {
        let expected = BackupFile::of(&consensus).await.bytes();
        let running = consensus.backup().await.expect("whole");
        let cut = Cut {
            revision,
            keeps_envelope: false,
        };
        compact(&consensus, cut).await;
        consensus
            .status_when(|status| status.compacted == Some(cut))
            .await;
        let mut bytes = Vec::new();
        running.write_to(&mut bytes).expect("written");
        assert_eq!(bytes, expected);
    }
    close(consensus, owner).await;
}

#[tokio::test]
async fn damage_in_backup_with_base_is_found() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=2).await;
    compact(
        &consensus,
        Cut {
            revision: Revision(1),
            keeps_envelope: true,
        },
    )
    .await;
    let whole = BackupFile::of(&consensus).await.bytes();
    for at in 0..whole.len() {
        let mut flipped = whole.clone();
        flipped[at] ^= 0x80;
        for bytes in [&flipped[..], &whole[..at]] {
            assert!(
                verify(&BackupFile::with(bytes).path()).is_err(),
                "byte {at}"
            );
        }
    }

    // The backup's own checksum is right if the base was damaged on the node's disk.
    let path = dir.path().join("journal/base");
    let mut base = fs::read(&path).expect("a base");
    *base.last_mut().expect("a checksum") ^= 1;
    fs::write(&path, base).expect("writable");
    assert!(verify(&BackupFile::of(&consensus).await.path()).is_err());
    close(consensus, owner).await;
}

#[tokio::test]
async fn empty_backup() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let backup = BackupFile::of(&consensus).await;
    close(consensus, owner).await;
    let dir = tempdir().expect("a directory");
    let summary = restored(&backup.path(), dir.path()).await;
    assert_eq!(summary.expect("restored").revision, Revision::ZERO);
    let (consensus, owner) = open_as(dir.path(), RESTORED, Arc::default())
        .await
        .expect("opens");
    record(&consensus, 1..=1).await;
    close(consensus, owner).await;
}

#[tokio::test]
async fn invalid_backups_are_refused() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=20).await;
    let whole = BackupFile::of(&consensus).await.bytes();
    close(consensus, owner).await;

    let changed = |at: usize, byte: u8| {
        let mut bytes = whole.clone();
        bytes[at] = byte;
        bytes
    };
    let mut cases: Vec<(&str, Vec<u8>)> = vec![
        ("not a backup", changed(0, b'X')),
        ("format 4", changed(8, 4)),
        ("checksum", changed(HEAD_BYTES - 1, b'?')),
        ("checksum", changed(HEAD_BYTES + 20, 0xFF)),
        (
            "checksum",
            changed(whole.len() - 1, !whole[whole.len() - 1]),
        ),
        ("checksum", [&*whole, b"more"].concat()),
    ];
    cases.extend((0..whole.len()).map(|length| ("incomplete", whole[..length].to_vec())));
    let place = tempdir().expect("a directory");
    for (expected, bytes) in cases {
        let file = BackupFile::with(&bytes);
        let refused = restored(&file.path(), &place.path().join("log")).await;
        let refused = refused.expect_err(expected).to_string();
        assert!(
            refused.contains(expected),
            "{refused}, expected {expected:?}"
        );
        let checked = verify(&file.path()).expect_err(expected).to_string();
        assert_eq!(checked, refused);
        assert_eq!(fs::read_dir(&place).expect("readable").count(), 0);
    }
}

#[tokio::test]
async fn event_of_later_release_is_refused() {
    use sha2::{Digest as _, Sha256};
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=2).await;
    let mut bytes = BackupFile::of(&consensus).await.bytes();
    close(consensus, owner).await;
    // Adds an unknown field to the first envelope, and corrects the checksum.
    let length = HEAD_BYTES..HEAD_BYTES + 4;
    let old = u32::from_le_bytes(bytes[length.clone()].try_into().expect("four bytes"));
    let unknown = [0xF8, 0x07, 1];
    bytes[length].copy_from_slice(&(old + unknown.len() as u32).to_le_bytes());
    let end = HEAD_BYTES + 4 + old as usize;
    bytes.splice(end..end, unknown);
    bytes.truncate(bytes.len() - 32);
    bytes.extend(Sha256::digest(&bytes));
    let file = BackupFile::with(&bytes);
    let refused = verify(&file.path());
    assert!(
        matches!(
            refused,
            Err(BackupError::Decode {
                revision: Revision(1),
                ..
            })
        ),
        "{refused:?}"
    );
}

#[tokio::test]
async fn restore_keeps_existing_directory() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=3).await;
    let backup = BackupFile::of(&consensus).await;
    record(&consensus, 4..=4).await;
    close(consensus, owner).await;
    let refused = restored(&backup.path(), dir.path()).await;
    assert!(matches!(refused, Err(RestoreError::NotEmpty { .. })));
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    assert_eq!(consensus.catalog().revision(), Revision(4));
    close(consensus, owner).await;
}

#[tokio::test]
async fn files_of_killed_restore_are_removed() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=3).await;
    let backup = BackupFile::of(&consensus).await;
    close(consensus, owner).await;
    let place = tempdir().expect("a directory");
    let aside = place.path().join("log.restoring/journal");
    fs::create_dir_all(&aside).expect("made");
    fs::write(aside.join("00000000000000000001.journal"), "torn").expect("written");
    let summary = restored(&backup.path(), &place.path().join("log")).await;
    summary.expect("restored");
    assert_eq!(fs::read_dir(&place).expect("readable").count(), 1);
}

#[tokio::test]
async fn backup_needs_complete_journal() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=5).await;
    close(consensus, owner).await;
    fs::write(
        dir.path().join("journal/missing"),
        "tandem missing 1\n2 3\n",
    )
    .expect("written");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let refused = consensus.backup().await.err().expect("refused");
    assert!(matches!(
        refused,
        JournalError::Missing {
            first: Revision(2),
            last: Revision(3)
        }
    ));
    close(consensus, owner).await;
}

/// Creates and deletes trunk 1, and then lets trunk 2 grow. Returns the revision of the first of two deltas.
async fn record_deltas(consensus: &Consensus) -> Revision {
    record(consensus, 1..=2).await;
    record_event(consensus, Event::InboundTrunkDeleted(trunk(1).id.clone())).await;
    for count in 500..503 {
        record_event(consensus, set_numbers(2, 0..count)).await;
    }
    Revision(5)
}

async fn compact(consensus: &Consensus, cut: Cut) {
    record_event(consensus, Event::HistoryCompacted(Box::new(cut.into()))).await;
}

/// The revision at which a test records [`create_secret`].
const SECRET_AT: u64 = 301;

fn create_secret(_: &ClusterCatalog) -> Result<Envelope, &'static str> {
    let mut made = InboundTrunk::clone(&trunk(SECRET_AT));
    made.spec.auth = Auth {
        username: "user".into(),
        password: Some(Sealed(b"sealed".as_slice().into())),
        realm: "".into(),
    };
    Ok(envelope(vec![Event::InboundTrunkCreated(made.into())]))
}

/// A backup in a file.
struct BackupFile(TempDir);

impl BackupFile {
    async fn of(consensus: &Consensus) -> Self {
        let mut bytes = Vec::new();
        let backup = consensus.backup().await.expect("the journal is whole");
        backup.write_to(&mut bytes).expect("written");
        Self::with(&bytes)
    }

    fn with(bytes: &[u8]) -> Self {
        let kept = Self(tempdir().expect("a directory"));
        fs::write(kept.path(), bytes).expect("written");
        kept
    }

    fn path(&self) -> std::path::PathBuf {
        self.0.path().join("backup")
    }

    fn bytes(&self) -> Vec<u8> {
        fs::read(self.path()).expect("readable")
    }
}

async fn restored(file: &Path, dir: &Path) -> Result<Summary, RestoreError> {
    restore(file, dir, RESTORED, CLUSTER, Member::default()).await
}

fn journal(consensus: &Consensus) -> Vec<(Revision, Envelope)> {
    let read = consensus.journal(Revision(1), usize::MAX);
    read.expect("readable")
}

async fn close(consensus: Consensus, owner: ConsensusOwner) {
    drop(consensus);
    owner.shutdown().await;
}
