use std::fs;

use tandem_control_plane::Vault;
use tandem_dispatch::placement::{DecidingNode, GatewayState, GatewayView};
use tandem_model::Region;

use super::batch::{Batch, CallCopy, CopyMap};
use super::held::{HeldCopies, StaleTerm};
use super::journal::Journal;
use super::own::{MAX_BACKLOG, OwnCopies, Place};
use super::report::Report;
use super::watchdog::{Verdict, has_failed, verdict};
use super::*;
use crate::nodes::{Liveness, NodeState};

const OWNER: Process = Process {
    node: 1,
    incarnation: Incarnation(7),
};
const FACTS: &str = "an SRTP key";

fn id(number: usize) -> CallId {
    CallId::from_random(number as u128)
}

fn batch(is_first: bool, call: usize) -> Batch {
    Batch {
        is_first,
        saved: vec![(id(call), CallCopy::default())],
        ended: Vec::new(),
    }
}

fn ids(copies: CopyMap) -> Vec<CallId> {
    copies.into_keys().collect()
}

#[test]
fn overflowing_backlog_loses_no_end() {
    let mut own = OwnCopies::default();
    let mut replica = CopyMap::new();
    own.save(&id(0), FACTS.into());
    own.next_batch(Place::Standby)
        .expect("a batch")
        .apply(&mut replica);
    for call in 0..MAX_BACKLOG {
        own.remove(&id(call));
        own.save(&id(call + 1), FACTS.into());
    }
    own.next_batch(Place::Standby)
        .expect("a batch")
        .apply(&mut replica);
    assert_eq!(ids(replica), [id(MAX_BACKLOG)]);
    assert!(own.next_batch(Place::Standby).is_none());
}

#[test]
fn batches_of_other_terms_are_refused() {
    let mut held = HeldCopies::default();
    let now = Instant::now();
    assert_eq!(held.store(OWNER, 1, batch(false, 1), now), Err(StaleTerm));
    assert_eq!(held.store(OWNER, 1, batch(true, 1), now), Ok(()));
    assert_eq!(held.store(OWNER, 3, batch(true, 3), now), Ok(()));
    assert_eq!(held.store(OWNER, 2, batch(true, 2), now), Err(StaleTerm));
    held.release(OWNER, 2);
    assert_eq!(ids(held.close(OWNER, 3)), [id(3)]);
    assert_eq!(held.store(OWNER, 3, batch(false, 4), now), Err(StaleTerm));
    assert_eq!(held.term_of(OWNER), 3);
}

#[test]
fn only_silence_waits_for_the_timeout() {
    let mut held = HeldCopies::default();
    let since = Instant::now();
    held.store(OWNER, 1, batch(true, 1), since).expect("stored");
    let replica = held.replicas().next().expect("a replica");
    for (incarnation, state, seconds, expected) in [
        (7, NodeState::Alive, 9, false),
        (7, NodeState::Silent { since }, 5, false),
        (7, NodeState::Silent { since }, 8, true),
        (7, NodeState::Dead, 0, true),
        (8, NodeState::Alive, 0, true),
    ] {
        let liveness = Liveness {
            incarnation: Incarnation(incarnation),
            state,
        };
        let now = since + Duration::from_secs(seconds);
        assert_eq!(
            has_failed(replica, liveness, Duration::from_secs(8), now),
            expected,
            "{liveness:?}"
        );
    }
}

#[test]
fn other_nodes_can_veto_a_take_over() {
    let report = |is_alive, term| {
        [Report {
            is_alive,
            term,
            ..Report::default()
        }]
    };
    assert_eq!(verdict(&[], 2, false), Verdict::TakeOver);
    assert_eq!(verdict(&[], 2, true), Verdict::Wait);
    assert_eq!(verdict(&report(false, 1), 2, true), Verdict::TakeOver);
    assert_eq!(verdict(&report(true, 0), 2, false), Verdict::Wait);
    assert_eq!(verdict(&report(false, 3), 2, false), Verdict::Yield(3));
}

#[test]
fn call_is_adopted_once() {
    let copies = CallCopies::default();
    let adopt = || {
        let held = CopyMap::from_iter(batch(true, 1).saved);
        copies.adopt(&mut copies.standby().take_overs, held, Some(OWNER))
    };
    assert_eq!(adopt()[0].take_overs, 1);
    copies.end(&id(1));
    assert!(adopt().is_empty());
}

#[test]
fn standby_is_the_next_gateway_of_the_region() {
    let here = DecidingNode {
        node: 3,
        region: Region::try_new("eu").ok(),
    };
    let mut gateways = [
        (1, "eu", GatewayState::Starting),
        (4, "eu", GatewayState::Draining),
        (5, "us", GatewayState::Starting),
        (6, "eu", GatewayState::Starting),
    ]
    .map(|(node, region, state)| GatewayView {
        node,
        region: Region::try_new(region).ok(),
        countries: Vec::new(),
        state,
    });
    gateways.sort_by_key(|gateway| replicator::rank(gateway, &here));
    assert_eq!(gateways.map(|gateway| gateway.node), [6, 1, 5, 4]);
}

#[test]
fn journal_is_encrypted_and_survives_torn_writes() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let mut journal = Journal::new(path.clone(), vault.clone());
    let copies = CallCopies::default();
    let [first, mut whole] = [1, 2].map(|call| {
        copies.end(&id(call - 1));
        copies.save(&id(call), FACTS.into());
        journal.write(&copies).expect("written");
        fs::read(&path).expect("read")
    });
    let read = |octets: &[u8]| {
        fs::write(&path, octets).expect("written");
        Journal::read(&path, &vault)
            .ok()
            .map(|(copies, _)| ids(copies))
    };
    assert!(!String::from_utf8_lossy(&whole).contains("SRTP"));
    assert_eq!(read(&whole), Some(vec![id(2)]));
    for length in first.len()..whole.len() {
        assert_eq!(read(&whole[..length]), Some(vec![id(1)]));
    }
    whole[first.len() + 20] ^= 1;
    assert_eq!(read(&whole), None);
}
