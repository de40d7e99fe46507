//! Voters with lost, damaged and restored disks.

use std::fs;
use std::path::Path;
use std::process::Command;

use tandem_consensus::{MembershipError, NodeId, NotAdmitted, NotApplied, SubmitError, verify};
use tandem_model::Revision;

use crate::support::cluster::Cluster;
use crate::support::create_trunk;

/// A change to the directory of a node that is down.
type Damage = fn(&Path);

/// Flips a bit in the middle of the data of a file.
fn flip(path: &Path) {
    let mut bytes = fs::read(path).expect("readable");
    let end = bytes.iter().rposition(|byte| *byte != 0).expect("data");
    bytes[end / 2] ^= 16;
    fs::write(path, bytes).expect("writable");
}

fn remove(path: &Path) {
    fs::remove_dir_all(path).expect("removable");
}

fn copy(from: &Path, to: &Path) {
    let copied = Command::new("cp").arg("-aT").args([from, to]).status();
    assert!(copied.expect("runs").success());
}

async fn record_each(cluster: &Cluster, numbers: impl Iterator<Item = u64>, left_out: &[NodeId]) {
    for number in numbers {
        cluster.record_anywhere(number, left_out).await;
    }
}

/// Waits until a node has come back as a learner, and gives it its vote.
async fn promote_when_admitted(cluster: &Cluster, id: NodeId) {
    cluster
        .until(id, "has the log", |_| cluster.node(id).has_log())
        .await;
    let leader = cluster.leader_except(&[id]).await;
    let status = cluster
        .until(leader, "hears it", |status| status.lag_of(id) == Some(0))
        .await;
    assert!(!status.members[&id].is_voter);
    cluster.change(|| cluster.node(leader).promote(id)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_voter_returns_as_learner() {
    let damages: [(&str, Damage); 8] = [
        ("wiped", remove),
        ("bit in the log", |dir| flip(&dir.join("log/db"))),
        ("bit in the watermark", |dir| flip(&dir.join("watermark"))),
        ("no log", |dir| remove(&dir.join("log"))),
        ("bit in the snapshot", |dir| {
            flip(&dir.join("snapshot/catalog"))
        }),
        ("bit in the journal", |dir| {
            flip(&dir.join("journal/00000000000000000001.journal"))
        }),
        ("no journal", |dir| remove(&dir.join("journal"))),
        ("no identity", |dir| {
            fs::remove_file(dir.join("identity")).expect("removable")
        }),
    ];
    let mut cluster = Cluster::memory().with_voters(3).await;
    record_each(&cluster, 1..=40, &[]).await;
    for (name, damage) in damages {
        let victim = cluster.leader().await % 3 + 1;
        cluster.assert_equal(Revision(40)).await;
        cluster.nodes[&victim].owner.snapshot().await;
        let former = cluster.node(victim).status().disk;
        cluster.stop(victim).await;
        damage(cluster.dir(victim));
        cluster.start(victim).await;
        assert_ne!(cluster.node(victim).status().disk, former, "{name}");
        promote_when_admitted(&cluster, victim).await;
    }
    cluster.assert_equal(Revision(40)).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn founder_of_another_cluster_cannot_join() {
    let mut cluster = Cluster::memory().with_voters(1).await;
    let member = cluster.start(2).await;
    let founded = cluster
        .node(2)
        .initialize([(2, member.clone())].into())
        .await;
    assert_eq!(founded, Ok(()));
    let cause = NotAdmitted::OtherLog;
    let joined = cluster.node(1).add_learner(2, member).await;
    assert_eq!(joined, Err(MembershipError::NotAdmitted { node: 2, cause }));
    cluster.stop_all().await;
}

/// Node 1 has recorded trunks 1 to 20. The others were restored to trunk 5, and have recorded trunks 101 to 103.
async fn with_two_journals() -> Cluster {
    let mut cluster = Cluster::memory().with_voters(3).await;
    record_each(&cluster, 1..=5, &[]).await;
    cluster.assert_equal(Revision(5)).await;
    let copies = tempfile::tempdir().expect("a directory");
    for id in [2, 3] {
        copy(cluster.dir(id), &copies.path().join(id.to_string()));
    }
    record_each(&cluster, 6..=20, &[]).await;
    cluster.assert_equal(Revision(20)).await;
    for id in 1..=3 {
        cluster.stop(id).await;
    }
    for id in [2, 3] {
        remove(cluster.dir(id));
        copy(&copies.path().join(id.to_string()), cluster.dir(id));
        cluster.start(id).await;
    }
    record_each(&cluster, 101..=103, &[1]).await;
    cluster.start(1).await;
    for id in 1..=3 {
        cluster
            .until(id, "knows of the difference", |status| {
                status.members[&1].journal_differs
            })
            .await;
    }
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repair_keeps_the_leaders_journal() {
    let mut cluster = with_two_journals().await;
    let leader = cluster.leader_except(&[1]).await;
    let refused = cluster.node(leader).submit(create_trunk(200)).await;
    assert_eq!(
        refused,
        Err(SubmitError::NotApplied(NotApplied::JournalsDiffer {
            node: 1
        }))
    );
    assert_eq!(cluster.node(1).catalog().revision(), Revision(20));

    // The second order replaces the first.
    assert_eq!(
        cluster.node(3).repair(1).await.expect("ordered").restart,
        [1, 2, 3]
    );
    assert_eq!(
        cluster.node(3).repair(2).await.expect("ordered").restart,
        [1]
    );
    cluster.stop(1).await;
    cluster.start(1).await;
    promote_when_admitted(&cluster, 1).await;
    let saved = verify(&cluster.dir(1).join("set-aside-1/journal.backup"));
    assert_eq!(saved.expect("a backup").revision, Revision(20));
    cluster.record_anywhere(200, &[]).await;
    cluster.assert_equal(Revision(9)).await;
    assert_eq!(
        cluster.node(leader).repair(2).await,
        Err(MembershipError::NothingToRepair)
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repair_keeps_the_other_journal() {
    let mut cluster = with_two_journals().await;
    for id in cluster.node(2).repair(1).await.expect("ordered").restart {
        cluster.stop(id).await;
        cluster.start(id).await;
    }
    for id in [2, 3] {
        promote_when_admitted(&cluster, id).await;
        let saved = verify(&cluster.dir(id).join("set-aside-1/journal.backup"));
        assert_eq!(saved.expect("a backup").revision, Revision(8));
    }
    cluster.record_anywhere(200, &[]).await;
    cluster.assert_equal(Revision(21)).await;
    cluster.stop_all().await;
}
