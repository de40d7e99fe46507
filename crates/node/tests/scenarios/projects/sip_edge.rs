//! One project's passwords and addresses change nothing at the SIP edge for another.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use serde_json::json;
use tandem_test_kit::TIMEOUT;

use super::customer::{Customer, EXTENSION};
use super::{BOBS_NUMBER, list_number, two_customers};
use crate::receiver::Receiver;
use crate::registrar::client::Client;
use crate::support::{Node, write_node_config};

#[test]
fn wrong_passwords_lock_out_no_other_project() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = format!("[sip.per_source]\nauth_failures = 1\n{}", super::SECTIONS);
    let node = Node::serve(&write_node_config(data.path(), "", &sections));
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    let register = |customer: &Customer, user, password| {
        let mut phone = Client::new(node.sip, user);
        phone.to = format!("<sip:{user}@{}>", customer.project);
        phone.password = password;
        phone.register()
    };
    // Ten users lock out the whole source.
    for user in [EXTENSION, "a", "b", "c", "d", "e", "f", "g", "h", "i"] {
        assert_eq!(register(&bob, user, "mistyped"), 401);
    }
    assert_eq!(register(&bob, EXTENSION, "password-mark-of-bob"), 401);
    assert_eq!(register(&ann, EXTENSION, "password-mark-of-ann"), 200);
}

#[test]
fn addresses_of_a_customer_lift_no_flood_limit() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = "[sip.limits]\nconnections_per_source = 1\n";
    let node = Node::serve(&write_node_config(data.path(), "", sections));
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    let trunk = json!({"numbers": [BOBS_NUMBER], "allowed_addresses": ["127.0.0.0/8"]});
    assert_eq!(list_number(&bob, &trunk).0, 200);

    let connect = || TcpStream::connect(node.listener("TCP", true)).expect("connected");
    let _first = connect();
    let mut second = connect();
    second.set_read_timeout(Some(TIMEOUT)).expect("set");
    assert_eq!(second.read(&mut [0]).expect("closed by the node"), 0);
}

#[test]
fn carrier_of_a_project_connects_to_a_full_node() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = "[sip.limits]\nconnections = 1\nconnections_per_source = 1\n";
    // A trusted source is known, like a phone that has registered.
    let known = "trusted_networks = [\"127.0.0.1\"]\n";
    let node = Node::serve(&write_node_config(data.path(), known, sections));
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    let connect = || {
        let mut stream = TcpStream::connect(node.listener("TCP", true)).expect("connected");
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        let pong = stream
            .write_all(b"\r\n\r\n")
            .and_then(|()| stream.read_exact(&mut [0; 2]));
        pong.ok().map(|()| stream)
    };
    let mut phone = connect().expect("the table is empty");
    assert!(connect().is_none(), "the table is full");

    let trunk = json!({"numbers": [BOBS_NUMBER], "allowed_addresses": ["127.0.0.1"]});
    assert_eq!(list_number(&bob, &trunk).0, 200);
    assert!(connect().is_some(), "the carrier has a reserve");
    assert_eq!(phone.read(&mut [0]).expect("closed by the node"), 0);
}
