//! Calls with streams that outlive their gateway.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, BotStream, Phone, until};

use super::{CALLER_TONE, expect_conversation, rule, talk_until_bye};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::{copies, expect_copies};
use crate::support::Node;
use crate::twiml::Application;

fn start_of(stream: &BotStream) -> Value {
    stream.expect("start")["start"].take()
}

/// Checks that `second` belongs to the call of `first`, and says that it continues.
fn assert_continues(first: &BotStream, second: &BotStream) {
    let [first, second] = [first, second].map(start_of);
    assert_eq!(second["callSid"], first["callSid"]);
    assert_ne!(second["streamSid"], first["streamSid"]);
    let mut parameters = first["customParameters"].clone();
    assert_eq!(parameters["continued"], Value::Null);
    parameters["continued"] = json!("true");
    assert_eq!(second["customParameters"], parameters);
}

#[test]
fn stream_continues_at_the_standby_of_a_killed_gateway() {
    let mut cluster = Cluster::start();
    let bot = Bot::start();
    let attributes =
        json!({"tandem.stream.url": bot.url(), "tandem.stream.parameter.team": "sales"});
    create_rule_everywhere(&cluster, &rule("100", &attributes));
    let mut phone = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.call();
    let first = bot.stream();
    expect_conversation(&mut phone, &first);
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });

    cluster.kill(0);
    phone.follow_reinvite();

    let second = bot.stream();
    assert_continues(&first, &second);
    expect_conversation(&mut phone, &second);
    second.close(1000);
    talk_until_bye(&mut phone);
}

#[test]
fn script_continues_after_a_crash_at_the_verb_that_was_running() {
    let data = tempfile::tempdir().expect("a folder");
    let [talker, listener] = [Bot::start(), Bot::start()];
    let verbs = format!(
        r#"<Start><Stream url="{}"/></Start><Connect><Stream url="{}"/></Connect><Redirect>after</Redirect>"#,
        listener.url(),
        talker.url()
    );
    let application = Application::start(&[("/voice", &verbs), ("/after", "<Hangup/>")]);
    let node = Node::start(data.path(), &[]);
    let attributes = json!({"tandem.voice.url": application.url("/voice")});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.call();
    let call = application.expect("/voice")["CallSid"].clone();
    let [talking, listening] = [talker.stream(), listener.stream()];
    expect_conversation(&mut phone, &talking);
    expect_copies(node.http, "owner", 1);

    drop(node);
    let _node = Node::start(data.path(), &[]);
    phone.follow_reinvite();

    assert_continues(&listening, &listener.stream());
    let continued = talker.stream();
    assert_continues(&talking, &continued);
    expect_conversation(&mut phone, &continued);
    continued.close(1000);
    assert_eq!(application.expect("/after")["CallSid"], call);
    talk_until_bye(&mut phone);
}
