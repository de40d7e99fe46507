use super::*;
use crate::CallPhone;

/// Registers over a new connection from this address.
fn connect(node: &mut Node, peer: &str, contact: &str) {
    node.flow = Flow {
        transport: Transport::Tcp,
        connection: node.flow.connection + 1,
        ..udp(peer)
    };
    node.register(contact).unwrap();
}

/// The source of the binding that a call on `flow` turns to.
fn follow(phone: &mut CallPhone, flow: Flow, node: &mut Node) -> Option<String> {
    let bindings = node.presence().bindings;
    let is_lost = phone.has_lost_flow(1, &bindings);
    let binding = phone.follow(flow, is_lost, &bindings, |_| true)?;
    Some(binding.flow.peer.to_string())
}

#[test]
fn instance_is_followed_to_another_network_once() {
    let mut node = Node::new(1);
    connect(&mut node, "192.0.2.7:1", &format!("m: <sip:a>{OUTBOUND}"));
    let flow = node.flow;
    let mut phone = CallPhone::at(flow, &node.presence().bindings);
    assert_eq!(follow(&mut phone, flow, &mut node), None);
    connect(
        &mut node,
        "198.51.100.1:2",
        &format!("m: <sip:b>{OUTBOUND}"),
    );
    assert_eq!(
        follow(&mut phone, flow, &mut node).unwrap(),
        "198.51.100.1:2"
    );
    assert_eq!(follow(&mut phone, flow, &mut node), None);
}

#[test]
fn other_transport_is_not_followed() {
    let mut node = Node::new(1);
    connect(&mut node, "192.0.2.7:1", CONTACT);
    let flow = node.flow;
    let mut phone = CallPhone::at(flow, &node.presence().bindings);
    node.flow = udp("192.0.2.7:2");
    node.register(CONTACT).unwrap();
    assert_eq!(follow(&mut phone, flow, &mut node), None);
}

#[test]
fn new_contact_is_followed_only_from_the_same_host_after_a_loss() {
    let mut node = Node::new(1);
    connect(&mut node, "192.0.2.7:1", "m: <sip:twin>");
    connect(&mut node, "192.0.2.7:2", "m: <sip:first>");
    let flow = node.flow;
    let mut phone = CallPhone::at(flow, &node.presence().bindings);
    connect(&mut node, "192.0.2.7:3", "m: <sip:second>");
    connect(&mut node, "192.0.2.7:4", "m: <sip:twin>");
    connect(&mut node, "198.51.100.1:5", "m: <sip:elsewhere>");
    assert_eq!(follow(&mut phone, flow, &mut node), None);
    node.service.handle_connection_lost(flow.connection);
    assert_eq!(follow(&mut phone, flow, &mut node).unwrap(), "192.0.2.7:3");
}
