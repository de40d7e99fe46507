use std::collections::HashMap;

use tandem_model::CallId;

use super::*;
use crate::{DialogRole, DialogState, MessageSummary};

#[test]
fn removal_wins_over_an_old_copy_and_a_fast_clock() {
    let [mut a, mut b] = [1, 2].map(Node::new);
    a.now = at(100);
    a.register(CONTACT).unwrap();
    b.copy_from(&a);
    b.register(CONTACT).unwrap();
    a.copy_from(&b);
    assert_eq!(a.presence().bindings[0].node, 2);
    b.register("m: *\nExpires: 0").unwrap();
    let cursor = b.service.cursor();
    b.copy_from(&a);
    a.copy_from(&b);
    assert_eq!(b.service.cursor(), cursor);
    assert!(!a.presence().is_registered() && !b.presence().is_registered());
}

#[test]
fn older_catalog_does_not_revoke() {
    let [mut a, mut b] = [1, 2].map(Node::new);
    a.catalog.0.spec.password = Some(Sealed(b"two"[..].into()));
    a.catalog.1 = Revision(2);
    a.register(CONTACT).unwrap();
    b.copy_from(&a);
    assert!(b.presence().is_registered());
    b.catalog.1 = Revision(3);
    assert!(!b.presence().is_registered());
}

#[test]
fn paging_misses_no_concurrent_change() {
    let mut service = LocationService::new(1, 1);
    let mut cursor = Cursor::default();
    let mut copy = HashMap::new();
    let mut rounds = 1..=2;
    while cursor != service.cursor() {
        if let Some(new) = rounds.next() {
            for id in (0..1000).map(AccountId::from_random) {
                service.set_messages(
                    &id,
                    Revision(1),
                    MessageSummary {
                        new,
                        ..MessageSummary::default()
                    },
                    at(0),
                );
            }
        }
        service.read_changes(&mut cursor, |id, record| {
            copy.insert(id.clone(), record.presence(at(0)).messages.new);
        });
    }
    assert_eq!(copy.values().filter(|new| **new == 2).count(), 1000);
}

#[test]
fn dialogs_lapse_without_their_process() {
    let [mut a, mut b] = [1, 2].map(Node::new);

    a.service.set_dialog(
        &ann().id,
        Revision(1),
        &CallId::from_random(1),
        DialogRole::Recipient,
        DialogState::Early,
        at(0),
    );
    b.copy_from(&a);
    a.sweep(at(10));
    b.copy_from(&a);
    b.sweep(at(20));
    assert!(b.presence().is_ringing());
    b.sweep(at(22));
    assert!(!b.presence().is_busy());
}

#[test]
fn only_outbound_bindings_end_with_their_connection() {
    let mut node = Node::new(1);
    node.flow.transport = Transport::Tcp;
    node.flow.connection = 7;
    node.register(CONTACT).unwrap();
    node.register(&format!("m: <sip:h>{OUTBOUND}")).unwrap();
    node.service.handle_connection_lost(7);
    let left: Vec<_> = node
        .presence()
        .bindings
        .iter()
        .map(|binding| (binding.reg_id, binding.flow.connection))
        .collect();
    assert_eq!(left, [(0, 0)]);
}

#[test]
fn keep_alive_moves_only_the_flow_of_a_lost_gateway() {
    let [mut a, mut b] = [1, 2].map(Node::new);
    a.register(CONTACT).unwrap();
    b.copy_from(&a);
    b.service.handle_keep_alive(b.flow);
    (0..SHARDS).for_each(|shard| b.service.handle_node_lost(1, shard));
    b.service.handle_keep_alive(udp("192.0.2.7:5062"));
    assert_eq!(b.presence().bindings[0].node, 1);
    b.service.handle_keep_alive(b.flow);
    a.copy_from(&b);
    assert_eq!(a.presence().bindings[0].node, 2);
}

#[test]
fn restart_removes_only_bindings_that_needed_their_connection() {
    let mut node = Node::new(1);
    node.flow.transport = Transport::Tcp;
    node.flow.connection = 7;
    node.register(CONTACT).unwrap();
    node.register(&format!("m: <sip:h>{OUTBOUND}")).unwrap();
    let (id, stored) = node.service.copy_of(&ann().id).unwrap();
    let mut restarted = Node::new(1);
    restarted.service.restore(&id, stored, &node.catalog);
    let left = restarted.presence().bindings;
    assert_eq!(left.iter().map(|one| one.reg_id).collect::<Vec<_>>(), [0]);
}

#[test]
fn removal_outlasts_an_earlier_and_longer_registration() {
    let [mut a, mut b] = [1, 2].map(Node::new);
    a.register(CONTACT).unwrap();
    b.copy_from(&a);
    a.register(&format!("{CONTACT};expires=10")).unwrap();
    a.register(&format!("{CONTACT};expires=0")).unwrap();
    a.sweep(at(60));
    a.copy_from(&b);
    assert!(!a.presence().is_registered());
}
