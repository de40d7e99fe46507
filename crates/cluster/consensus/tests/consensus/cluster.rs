//! Clusters of three nodes in one process: all nodes must have the acknowledged changes, also after the leader changes.

use std::sync::Arc;

use futures::StreamExt;
use tandem_catalog::{ClusterCatalog, Event};
use tandem_consensus::peers::{Hello, PeerError, Purpose, SCHEMA, Transport, wire};
use tandem_consensus::{
    Leader, MembershipError, NotAdmitted, NotApplied, Role, SchemaLevel, SubmitError, Unknown,
};
use tandem_model::{EventId, PhoneNumber, Revision};
use tandem_peers::Channels;

use crate::support::cluster::{Cluster, Net};
use crate::support::memory::Memory;
use crate::support::{self, create_trunk, record_once, trunk};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replication_in_memory() {
    replicates(Cluster::memory()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replication_over_grpc() {
    replicates(Cluster::grpc()).await;
}

async fn replicates(cluster: Cluster) {
    let cluster = cluster.with_voters(3).await;
    let leader = cluster.leader().await;
    cluster.record(leader, 1..=500).await;
    cluster.assert_equal(Revision(500)).await;

    let follower = cluster
        .nodes
        .keys()
        .copied()
        .find(|id| *id != leader)
        .expect("three nodes");
    let refused = cluster.node(follower).submit(create_trunk(501)).await;
    let not_leader = NotApplied::NotLeader {
        leader: Some(leader),
    };
    assert_eq!(refused, Err(SubmitError::NotApplied(not_leader)));
    let known = Leader::At {
        node: leader,
        address: cluster.nodes[&leader].member.address.clone(),
    };
    assert_eq!(cluster.node(follower).leader(), known);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_change_in_memory() {
    survives_the_leader(Cluster::memory()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_change_over_grpc() {
    survives_the_leader(Cluster::grpc()).await;
}

async fn survives_the_leader(cluster: Cluster) {
    let mut cluster = cluster.with_voters(3).await;
    let old = cluster.leader().await;
    cluster.record(old, 1..=100).await;
    cluster.stop(old).await;

    let new = cluster.record_anywhere(101, &[old]).await;
    assert_ne!(new, old);
    cluster.record(new, 102..=200).await;
    cluster.assert_equal(Revision(200)).await;

    // Starts the node again. Over gRPC, its address has changed.
    let member = cluster.start(old).await;
    let leader = cluster.leader_except(&[old]).await;
    // The other members must know the new address.
    cluster
        .change(|| cluster.node(leader).add_learner(old, member.clone()))
        .await;
    cluster.assert_equal(Revision(200)).await;
    let status = cluster.node(leader).status();
    assert!(status.members[&old].is_voter, "it kept its vote");
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_leader_needs_an_election() {
    let mut cluster = Cluster::memory().with_voters(3).await;
    let former = cluster.leader().await;
    cluster.record(former, 1..=10).await;
    // The leader stops first, so that its stored vote is still the one that has elected it.
    cluster.stop(former).await;
    for id in (1..=3).filter(|id| *id != former) {
        cluster.stop(id).await;
    }

    cluster.start(former).await;
    let lead = cluster.node(former).lead().await;
    assert_eq!(lead.err(), Some(NotApplied::NotLeader { leader: None }));
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn isolated_leader_refuses_writes() {
    let cluster = Cluster::memory().with_voters(3).await;
    let old = cluster.leader().await;
    cluster.record(old, 1..=10).await;
    let others: Vec<u64> = (1..=3).filter(|id| *id != old).collect();
    let Net::Memory(memory) = &cluster.net else {
        panic!("the network is in memory");
    };
    memory.isolate(old, &others);

    let caught = cluster.node(old).submit(create_trunk(900)).await;
    assert_eq!(caught, Err(SubmitError::Unknown(Unknown::NoQuorum)));
    // The node tries until it has been without contact to a majority for too long.
    let mut number = 901;
    let later = loop {
        let later = cluster.node(old).submit(create_trunk(number)).await;
        if later != Err(SubmitError::Unknown(Unknown::NoQuorum)) {
            break later;
        }
        number += 1;
    };
    assert_eq!(later, Err(SubmitError::NotApplied(NotApplied::NoQuorum)));

    let new = cluster.record_anywhere(11, &[old]).await;
    cluster.record(new, 12..=20).await;
    let others = others.into_iter().find(|id| *id != new);
    let follower = cluster.node(others.expect("a follower")).status();
    assert!(follower.heard_leader < cluster.node(old).status().heard_leader);
    let behind = cluster.node(old).catalog();
    assert_eq!(behind.revision(), Revision(10), "it keeps what it had");

    memory.heal();
    cluster.assert_equal(Revision(20)).await;
    let catalog = cluster.node(old).catalog();
    assert!(
        catalog
            .default_project()
            .inbound_trunk(&trunk(900).id)
            .is_none()
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn duplicate_event_after_leader_change() {
    let mut cluster = Cluster::memory().with_voters(3).await;
    let old = cluster.leader().await;
    let event = EventId::from_random(77);
    let consensus = cluster.node(old);
    let twice = (0..2).map(|_| record_once(consensus, &event, 1));
    let twice = futures::future::join_all(twice).await;
    let first = twice[0].clone();
    assert_eq!(first.envelope.event_id, event);
    assert_eq!(twice[1], first, "one that is in flight");
    cluster.record(old, 2..=9).await;
    cluster.stop(old).await;

    let new = cluster.record_anywhere(10, &[old]).await;
    let unasked = |_: &ClusterCatalog| panic!("a recorded command is not decided again");
    let again = cluster
        .node(new)
        .submit_once::<_, &'static str>(event.clone(), unasked);
    assert_eq!(again.await, Ok(first.clone()));
    let follower = cluster
        .nodes
        .keys()
        .copied()
        .find(|id| *id != new)
        .expect("two nodes");
    cluster.until_revision(follower, Revision(10)).await;
    let again = cluster
        .node(follower)
        .submit_once(event.clone(), create_trunk(1));
    assert_eq!(
        again.await,
        Ok(first.clone()),
        "a follower also returns the first receipt"
    );

    cluster.stop(new).await;
    cluster.start(new).await;
    cluster.until_revision(new, Revision(10)).await;
    let again = cluster.node(new).submit_once(event, create_trunk(1)).await;
    assert_eq!(again, Ok(first), "after a restart");
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_becomes_leader_in_memory() {
    learner_joins(Cluster::memory()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_becomes_leader_over_grpc() {
    learner_joins(Cluster::grpc()).await;
}

async fn learner_joins(cluster: Cluster) {
    let mut cluster = cluster.with_voters(1).await;
    let event = EventId::from_random(78);
    let once = record_once(cluster.node(1), &event, 1).await;
    for number in 2..=2_300 {
        // One log entry for each trunk: more entries than the log keeps after a snapshot and a purge.
        cluster.record(1, number..=number).await;
    }
    cluster.record(1, 2_301..=3_000).await;
    cluster.nodes[&1].owner.snapshot().await;
    cluster.record(1, 3_001..=3_005).await;

    let member = cluster.start(2).await;
    let early = cluster.node(1).promote(2).await;
    assert_eq!(early, Err(MembershipError::NoMember(2)));
    cluster
        .change(|| cluster.node(1).add_learner(2, member.clone()))
        .await;
    cluster.until_revision(2, Revision(3_005)).await;
    assert!(cluster.nodes[&2].seen.installed() >= 2, "by snapshot");
    let changes = cluster.node(2).changes(Revision(1)).take(3_005);
    let changes: Vec<_> = changes
        .map(|change| change.expect("readable").0)
        .collect()
        .await;
    assert!(changes.into_iter().eq((1..=3_005).map(Revision)));
    cluster.assert_equal(Revision(3_005)).await;
    let known = cluster.node(2).submit_once(event, create_trunk(1)).await;
    assert_eq!(
        known,
        Ok(once),
        "the snapshot contains the ids of recorded commands"
    );
    let status = cluster.node(2).status();
    assert_eq!(status.state, Role::Learner);
    assert_eq!(status.members[&2].member, member);

    cluster.change(|| cluster.node(1).promote(2)).await;
    let led = cluster.node(1).transfer_leader(2).await;
    assert!(matches!(led, Ok(()) | Err(MembershipError::Unknown)));
    cluster
        .until(2, "leads", |status| status.state == Role::Leader)
        .await;
    cluster
        .until(1, "follows", |status| status.leader == Some(2))
        .await;
    let refused = cluster.node(1).remove(1).await;
    assert_eq!(refused, Err(MembershipError::NotLeader { leader: Some(2) }));
    cluster.record_anywhere(3_006, &[1]).await;
    cluster.change(|| cluster.node(2).demote(1)).await;
    cluster.change(|| cluster.node(2).remove(1)).await;
    assert_eq!(
        cluster.node(2).remove(2).await,
        Err(MembershipError::LastVoter(2))
    );
    let members = cluster.node(2).status().members;
    assert_eq!(members.keys().copied().collect::<Vec<_>>(), [2]);
    cluster.record(2, 3_007..=3_010).await;

    // The received data must also be on the node's disk.
    cluster.stop(2).await;
    cluster.start(2).await;
    cluster
        .until(2, "leads", |status| status.state == Role::Leader)
        .await;
    cluster.stop(1).await;
    cluster.assert_equal(Revision(3_010)).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unknown_callers_are_refused() {
    let cluster = Cluster::grpc().with_voters(1).await;
    cluster.record(1, 1..=5).await;
    let before = cluster.node(1).status();
    let member = cluster.nodes[&1].member.clone();
    let hello = Hello {
        cluster: "test".into(),
        from: 9,
        to: 1,
        disk: cluster.node(1).status().disk,
        schema: SCHEMA,
    };
    let strangers = [
        (
            Hello {
                cluster: "ünother".into(),
                ..hello.clone()
            },
            "cluster \"test\"",
        ),
        (
            Hello {
                schema: SCHEMA + 1,
                ..hello.clone()
            },
            "upgrade this node first",
        ),
        (
            Hello {
                to: 3,
                ..hello.clone()
            },
            "this is node 1",
        ),
        (
            Hello {
                disk: "1".parse().expect("an id"),
                ..hello.clone()
            },
            "the call is for disk 0000000000000001",
        ),
        (
            Hello {
                from: 1,
                ..hello.clone()
            },
            "this is node 1",
        ),
    ];
    let vote = wire::VoteRequest {
        vote: Some(wire::Vote {
            term: 1_000,
            node_id: 9,
            committed: false,
            disk: 1,
        }),
        last: Some(wire::LogId {
            term: 1_000,
            index: 1_000,
        }),
        pre_vote: false,
        leadership_transfer: true,
    };
    let journal = wire::JournalRequest { first: 1, last: 5 };
    for (stranger, reason) in strangers {
        let peer = Channels::new(None).peer(stranger.clone(), &member, Purpose::Bulk);
        let refusals = [
            peer.vote(vote).await.err(),
            peer.fetch_journal(journal).await.err(),
            peer.append(futures::stream::empty().boxed()).await.err(),
            peer.install_snapshot(futures::stream::empty().boxed())
                .await
                .err(),
        ];
        for refusal in refusals {
            let Some(PeerError::Refused(text)) = refusal else {
                panic!("{stranger:?}: {refusal:?}");
            };
            assert!(text.contains(reason), "{text}");
        }
    }
    let after = cluster.node(1).status();
    assert_eq!((after.term, after.leader), (before.term, before.leader));

    let known = Channels::new(None).peer(hello, &member, Purpose::Bulk);
    let chunks = known.fetch_journal(journal).await.expect("served");
    let envelopes = chunks.map(|chunk| chunk.expect("served").envelopes.len());
    assert_eq!(envelopes.collect::<Vec<_>>().await, [5]);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changes_stream_survives_leader_change() {
    let mut cluster = Cluster::memory().with_voters(3).await;
    let old = cluster.leader().await;
    let watched = cluster
        .nodes
        .keys()
        .copied()
        .find(|id| *id != old)
        .expect("three nodes");
    cluster.record(old, 1..=50).await;
    let changes = cluster.node(watched).changes(Revision(20));
    let seen = tokio::spawn(async move {
        let changes = changes.take(181).map(|change| change.expect("readable").0);
        changes.collect::<Vec<_>>().await
    });
    cluster.record(old, 51..=100).await;
    cluster.stop(old).await;
    let new = cluster.record_anywhere(101, &[old]).await;
    cluster.record(new, 102..=200).await;
    let seen = seen.await.expect("follows");
    assert!(seen.into_iter().eq((20..=200).map(Revision)));
    let mut rest = cluster.node(watched).changes(Revision(200));
    assert!(rest.next().await.is_some_and(|change| change.is_ok()));
    cluster.stop_all().await;
    assert!(rest.next().await.is_none(), "it ends with the log");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replayed_vote_is_refused() {
    let cluster = Cluster::grpc().with_voters(1).await;
    cluster.record(1, 1..=5).await;
    let hello = Hello {
        cluster: "test".into(),
        from: 2,
        to: 1,
        disk: cluster.node(1).status().disk,
        schema: SCHEMA,
    };
    let peer = Channels::new(None).peer(hello, &cluster.nodes[&1].member, Purpose::Heartbeat);
    // The request of a candidate that lost the last election. Neither its log nor the lease speaks against it.
    let term = cluster.node(1).status().term;
    let request = wire::VoteRequest {
        vote: Some(wire::Vote {
            term,
            node_id: 2,
            committed: false,
            disk: 1,
        }),
        last: Some(wire::LogId { term, index: 1_000 }),
        pre_vote: false,
        leadership_transfer: true,
    };
    assert!(!peer.vote(request).await.expect("answered").granted);
    let after = cluster.node(1).status();
    assert_eq!((after.term, after.leader), (term, Some(1)));
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deltas_wait_for_the_last_member() {
    let mut cluster = Cluster::memory().with_voters(3).await;
    let leader = cluster.leader().await;
    let follower = leader % 3 + 1;
    let mut large = trunk(1);
    for step in 1..=4 {
        let node = cluster.node(leader);
        match step {
            3 => node.set_schema_level(follower, SchemaLevel::own()),
            4 => node.set_schema_level(follower % 3 + 1, SchemaLevel::own()),
            _ => {}
        }
        Arc::make_mut(&mut large).spec.metadata = "m".repeat(5_000 + step).into();
        let change = support::envelope(vec![Event::InboundTrunkUpdated(Arc::clone(&large))]);
        node.submit(move |_: &ClusterCatalog| Ok::<_, &str>(change))
            .await
            .expect("recorded");
        assert_eq!(node.catalog().delta_chains().is_empty(), step < 4);
    }
    cluster.until_revision(follower, Revision(4)).await;
    cluster.stop(follower).await;
    cluster.start(follower).await;
    cluster.assert_equal(Revision(4)).await;
    assert_eq!(
        cluster
            .node(follower)
            .catalog()
            .default_project()
            .inbound_trunk(&large.id),
        Some(&large)
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_knows_that_its_leader_would_misread_a_prefix() {
    let cluster = Cluster::memory().with_voters(3).await;
    let leader = cluster.leader().await;
    let follower = cluster.node(leader % 3 + 1);
    let mut with_prefix = trunk(1);
    Arc::make_mut(&mut with_prefix).spec.allowed_numbers = vec![PhoneNumber::new("+4930*")];
    let change = support::envelope(vec![Event::InboundTrunkCreated(with_prefix)]);

    follower.set_schema_level(leader, SchemaLevel::OLDEST_PEER);
    let refusal = follower.check_readable(leader, &change);
    assert!(
        matches!(refusal, Err(NotApplied::UpgradeNeeded { node, .. }) if node == leader),
        "{refusal:?}"
    );
    follower.set_schema_level(leader, SchemaLevel::own());
    assert!(follower.check_readable(leader, &change).is_ok());
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn release_before_the_oldest_peer_never_joins() {
    let memory = Memory::default();
    memory.hide_schema_level(3);
    let mut cluster = Cluster::new(Net::Memory(memory)).with_voters(1).await;
    let second = cluster.start(2).await;
    let third = cluster.start(3).await;
    let leader = cluster.node(1);
    cluster
        .change(|| leader.add_learner(2, second.clone()))
        .await;

    let old = SchemaLevel::FIRST;
    let cause = NotAdmitted::OlderRelease {
        level: old.number(),
        needed: SchemaLevel::own().number(),
    };
    leader.set_schema_level(2, SchemaLevel::own());
    assert_eq!(leader.check_release(old), Err(cause.clone()));
    assert_eq!(
        leader.add_learner(3, third.clone()).await,
        Err(MembershipError::NotAdmitted { node: 3, cause })
    );

    leader.set_schema_level(2, old);
    assert!(leader.check_release(old).is_err());
    assert_eq!(leader.check_release(SchemaLevel::OLDEST_PEER), Ok(()));
    cluster.stop_all().await;
}
