//! Calls that continue at another rule.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::Phone;

use crate::failover::expect_copies;
use crate::support::Node;
use crate::twiml::{Application, rule};

/// Creates a rule that only gets the calls of other rules.
fn add_target(node: &Node, name: &str, mut attributes: Value) {
    attributes["tandem.target_only"] = "true".into();
    let target = json!({"dispatch_rule": {
        "name": name, "rule": {"dispatchRuleIndividual": {"roomPrefix": "call"}}, "attributes": attributes,
    }});
    node.sip_api("CreateSIPDispatchRule", &target);
}

fn call(node: &Node) -> Phone {
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    phone
}

#[test]
fn status_callbacks_of_all_rules_learn_the_end() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/first", ""), ("/second", "")]);
    let mut node = Node::start(data.path(), &[]);
    let second = json!({
        "tandem.voice.twiml": "<Response><Gather timeout='600'/></Response>",
        "tandem.voice.status_url": application.url("/second"),
    });
    add_target(&node, "second", second);
    let first = json!({
        "tandem.voice.twiml": "<Response><Redirect>rule:second</Redirect></Response>",
        "tandem.voice.status_url": application.url("/first"),
    });
    node.sip_api("CreateSIPDispatchRule", &rule("100", &first));
    let expect_ends = || {
        let last = application.next_two();
        assert_eq!(last["/first"]["CallStatus"], "completed");
        assert_eq!(last["/second"]["CallStatus"], "completed");
    };

    let mut anna = call(&node);
    expect_copies(node.http, "owner", 1);
    drop(node);
    node = Node::start(data.path(), &[]);
    anna.follow_reinvite();
    anna.bye();
    expect_ends();

    call(&node).bye();
    expect_ends();
}

#[test]
fn keys_after_a_pin_reach_the_menus() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/sales", "")]);
    let node = Node::start(data.path(), &[]);
    add_target(
        &node,
        "sales",
        json!({"tandem.voice.url": application.url("/sales")}),
    );
    let second = json!({"tandem.menu.prompt": "Press 2.", "tandem.menu.key.2": "rule:sales"});
    add_target(&node, "second", second);
    let first = json!({"tandem.menu.prompt": "Press 1.", "tandem.menu.key.1": "rule:second"});
    let mut first = rule("100", &first);
    first["dispatch_rule"]["rule"]["dispatchRuleIndividual"]["pin"] = "7".into();
    node.sip_api("CreateSIPDispatchRule", &first);

    let mut anna = call(&node);
    anna.dial("7##12");

    application.expect("/sales");
}
