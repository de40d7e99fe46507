//! Callers that send no media.

use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::Phone;

use crate::hostile::{ended, notices};
use crate::support::{Node, rtp_ports, write_node_config};
use crate::{direct, reason};

/// Starts a node that checks silent callers after one second.
fn node(data: &std::path::Path) -> Node {
    let rtp = rtp_ports(data);
    let file = write_node_config(data, "", "");
    let text = std::fs::read_to_string(&file).expect("written");
    let ports = format!("ports = \"{rtp}\"\n");
    let short = format!("{ports}initial_timeout = \"1s\"\nmedia_timeout = \"1s\"\n");
    std::fs::write(&file, text.replace(&ports, &short)).expect("written");
    let node = Node::serve(&file);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    node
}

fn is_request(message: &Message, method: Method<'static>) -> bool {
    message.is_request() && message.method() == method
}

#[test]
fn silent_and_held_callers_stay() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let mut listener = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let mut held = ["sendonly", "inactive", "recvonly"].map(|direction| {
        let mut phone = Phone::new(node.sip, direction, "100", Codec::Pcmu, 440.0);
        phone.call();
        phone.hold(2, direction);
        phone
    });
    listener.call();
    for _ in 0..3 {
        let options = listener.expect("OPTIONS", |one| is_request(one, Method::Options));
        listener.answer_ok(&options);
    }
    for phone in &mut held {
        let request = phone.received(Message::is_request);
        assert!(request.is_none(), "{request:?}");
        phone.bye();
    }
    // The phone no longer answers.
    let bye = listener.expect("BYE", |one| is_request(one, Method::Bye));
    listener.answer_ok(&bye);
    assert!(reason(&bye).contains("media-timeout"), "{}", reason(&bye));
    let record = ended(&node, 4);
    assert_eq!(record["reason"], "media-timeout", "{record}");
    assert_eq!(notices(&record), ["no-media"]);
    node.wait_until_rooms_close();
}
