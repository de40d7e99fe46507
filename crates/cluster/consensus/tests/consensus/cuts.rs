//! Cuts of the history on the disks of a cluster.

use std::fs;
use std::path::Path;

use futures::StreamExt as _;
use tandem_catalog::{Cut, Event};
use tandem_consensus::{JournalError, NodeId, SchemaLevel, Status, SubmitError, Unknown};
use tandem_model::{EventId, Revision};
use tandem_test_kit::wait_until_async;

use crate::support::cluster::Cluster;
use crate::support::{create_trunk, record_event, record_once, trunk};

/// Records an event at node 1, the only voter.
async fn record(cluster: &Cluster, event: Event) -> Revision {
    record_event(cluster.node(1), event).await
}

/// Deletes a trunk, and cuts at that deletion.
async fn forget_trunk(cluster: &Cluster, number: u64) -> Cut {
    let cut = Cut {
        revision: record(
            cluster,
            Event::InboundTrunkDeleted(trunk(number).id.clone()),
        )
        .await,
        keeps_envelope: true,
    };
    record(cluster, Event::HistoryCompacted(Box::new(cut.into()))).await;
    until_compacted(cluster, 1, cut).await;
    cut
}

async fn until_compacted(cluster: &Cluster, id: NodeId, cut: Cut) {
    let is_done =
        |status: &Status| status.compacted == Some(cut) && status.journal_missing.is_none();
    cluster
        .until(id, "has compacted its journal", is_done)
        .await;
}

async fn join(cluster: &mut Cluster, id: NodeId) {
    let member = cluster.start(id).await;
    cluster.node(1).set_schema_level(id, SchemaLevel::own());
    cluster
        .change(|| cluster.node(1).add_learner(id, member.clone()))
        .await;
}

/// Whether a file of a node's journal has the phone number of a trunk.
fn has_trunk(cluster: &Cluster, id: NodeId, number: u64) -> bool {
    contains_trunk(&cluster.dir(id).join("journal"), number)
}

/// Searches a file, or all files below a directory. They may disappear meanwhile.
fn contains_trunk(path: &Path, number: u64) -> bool {
    match fs::read_dir(path) {
        Ok(entries) => entries
            .flatten()
            .any(|entry| contains_trunk(&entry.path(), number)),
        Err(_) => fs::read(path).is_ok_and(|bytes| {
            String::from_utf8_lossy(&bytes).contains(&format!("+49301{number:08}"))
        }),
    }
}

async fn until_forgotten(cluster: &Cluster, id: NodeId, number: u64) {
    wait_until_async("no file has the trunk", || {
        !contains_trunk(cluster.dir(id), number)
    })
    .await;
}

fn base(cluster: &Cluster, id: NodeId) -> Vec<u8> {
    fs::read(cluster.dir(id).join("journal/base")).expect("a base")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn present_absent_and_new_nodes_get_the_same_base() {
    let mut cluster = Cluster::memory().with_voters(1).await;
    join(&mut cluster, 2).await;
    join(&mut cluster, 3).await;
    cluster.record(1, 1..=3).await;
    cluster.assert_equal(Revision(3)).await;
    cluster.stop(3).await;

    forget_trunk(&cluster, 1).await;
    let cut = forget_trunk(&cluster, 2).await;
    cluster.nodes[&1].owner.snapshot().await;
    cluster.start(3).await;
    join(&mut cluster, 4).await;

    let kept = |id| cluster.node(id).journal(cut.revision, 9).expect("readable");
    assert_eq!(kept(1).len(), 2);
    for id in 1..=4 {
        until_compacted(&cluster, id, cut).await;
        let found = [1, 2, 3].map(|number| has_trunk(&cluster, id, number));
        assert_eq!(found, [false, false, true], "node {id}");
        assert_eq!(base(&cluster, id), base(&cluster, 1), "node {id}");
        assert_eq!(kept(id), kept(1), "node {id}");
    }
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_or_corrupt_base_is_fetched_again() {
    let mut cluster = Cluster::memory().with_voters(1).await;
    join(&mut cluster, 2).await;
    // The base takes several chunks.
    cluster.record(1, 1..=2_000).await;
    let cut = forget_trunk(&cluster, 1).await;
    until_compacted(&cluster, 2, cut).await;
    let path = cluster.dir(2).join("journal/base");
    let mut corrupt = base(&cluster, 2);
    corrupt[70_000] ^= 1;

    for content in [None, Some(corrupt)] {
        cluster.stop(2).await;
        match content {
            Some(content) => fs::write(&path, content).expect("writable"),
            None => fs::remove_file(&path).expect("removable"),
        }
        cluster.start(2).await;
        until_compacted(&cluster, 2, cut).await;
        assert_eq!(base(&cluster, 2), base(&cluster, 1));
    }
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_connected_watchers_get_dropped_envelopes() {
    let cluster = Cluster::memory().with_voters(1).await;
    let mut connected = cluster.node(1).changes(Revision(1));
    cluster.record(1, 1..=2).await;
    let cut = forget_trunk(&cluster, 1).await;

    assert!(matches!(connected.next().await, Some(Ok((Revision(1), _)))));
    let dropped = cluster.node(1).changes(Revision(2)).next().await;
    assert!(
        matches!(dropped, Some(Err(JournalError::Compacted { oldest })) if oldest == cut.revision)
    );
    let at_cut = cluster.node(1).changes(cut.revision).next().await;
    let (_, deletion) = at_cut.expect("an envelope").expect("kept");
    assert_eq!(
        deletion.events,
        [Event::InboundTrunkDeleted(trunk(1).id.clone())]
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repeat_of_a_dropped_change_is_not_recorded() {
    let cluster = Cluster::memory().with_voters(1).await;
    let id = EventId::from_random(1);
    let first = record_once(cluster.node(1), &id, 1).await;
    forget_trunk(&cluster, 1).await;

    let repeat = cluster.node(1).submit_once(id, create_trunk(1)).await;
    assert_eq!(
        repeat,
        Err(SubmitError::Unknown(Unknown::Compacted(first.revision)))
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_file_keeps_dropped_data() {
    let mut cluster = Cluster::memory().with_voters(1).await;
    join(&mut cluster, 2).await;
    join(&mut cluster, 3).await;
    cluster.record(1, 1..=3).await;
    cluster.assert_equal(Revision(3)).await;
    cluster.nodes[&1].owner.snapshot().await;
    let snapshot = cluster.dir(1).join("snapshot/catalog");
    fs::copy(snapshot, cluster.dir(2).join("snapshot/0.part")).expect("copied");
    cluster.stop(3).await;

    forget_trunk(&cluster, 1).await;
    until_forgotten(&cluster, 1, 1).await;
    until_forgotten(&cluster, 2, 1).await;
    assert!(contains_trunk(&cluster.dir(3).join("log"), 1));
    cluster.start(3).await;
    until_forgotten(&cluster, 3, 1).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restart_completes_the_rewrite_of_the_log() {
    let mut cluster = Cluster::memory().with_voters(1).await;
    cluster.record(1, 1..=2).await;
    // A file in the place of the copy makes the rewrite fail.
    let obstacle = cluster.dir(1).join("log.new");
    fs::write(&obstacle, "").expect("writable");
    forget_trunk(&cluster, 1).await;
    cluster.nodes[&1].owner.snapshot().await;
    cluster.stop(1).await;
    assert!(contains_trunk(&cluster.dir(1).join("log"), 1));

    fs::remove_file(obstacle).expect("removable");
    cluster.start(1).await;
    until_forgotten(&cluster, 1, 1).await;
    cluster.stop_all().await;
}
