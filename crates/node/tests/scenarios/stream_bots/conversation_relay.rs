//! Applications that talk with their callers in text.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, Recogniser, talk, until};
use tempfile::TempDir;

use super::{CALLER_TONE, FRAME, ended_call, rule, talk_until_bye};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::copies;
use crate::hostile::notices;
use crate::support::{Node, files_with};
use crate::twiml::Application;

/// The servers around a node.
struct Shop {
    data: TempDir,
    recogniser: Recogniser,
    bot: Bot,
    application: Application,
}

impl Shop {
    fn start() -> Self {
        let bot = Bot::start();
        let verbs = format!(
            "<Connect action='after'><ConversationRelay url='{}?token=rhubarb'>\
            <Parameter name='shop' value='7'/></ConversationRelay></Connect>",
            bot.url()
        );
        Self {
            data: tempfile::tempdir().expect("a folder"),
            recogniser: Recogniser::start(),
            bot,
            application: Application::start(&[
                ("/voice", &verbs),
                ("/after", "<!-- rhubarb --><Hangup/>"),
            ]),
        }
    }

    fn start_node(&self) -> Node {
        let node = Node::start(
            self.data.path(),
            &["--transcription-url", self.recogniser.url()],
        );
        node.sip_api("CreateSIPDispatchRule", &self.rule());
        node
    }

    fn rule(&self) -> Value {
        rule(
            "100",
            &json!({"tandem.voice.url": self.application.url("/voice")}),
        )
    }

    fn call(&self, gateway: SocketAddr) -> Phone {
        let mut phone = Phone::new(gateway, "anna", "100", Codec::Pcmu, CALLER_TONE);
        phone.mute();
        phone.call();
        self.application.expect("/voice");
        phone
    }
}

#[test]
fn caller_interrupts_a_reply_and_is_handed_off() {
    let shop = Shop::start();
    let node = shop.start_node();
    let mut phone = shop.call(node.sip);
    let socket = shop.bot.stream();
    let setup = socket.expect("setup");
    assert!(
        socket
            .handshake()
            .headers()
            .contains_key("x-twilio-signature")
    );
    assert_eq!(setup["to"], "100");

    for _ in 0..100 {
        socket.send_json(&json!({"type": "text", "token": "We sell rhubarb. "}));
    }
    until("the reply is heard", || {
        talk(&mut [&mut phone], FRAME);
        phone
            .rtp()
            .heard()
            .iter()
            .copied()
            .find(|sample| *sample > 1_000)
    });
    let request = shop.recogniser.hear(&mut phone);
    socket.expect("interrupt");
    request.answer("no rhubarb");
    assert_eq!(socket.expect("prompt")["voicePrompt"], "no rhubarb");
    socket.send_json(&json!({"type": "end", "handoffData": "rhubarb"}));

    let form = shop.application.expect("/after");
    assert_eq!(form["SessionStatus"], "ended");
    assert_eq!(form["HandoffData"], "rhubarb");
    assert_eq!(setup["sessionId"], form["SessionId"]);
    assert_eq!(socket.expect_close(), 1000);
    talk_until_bye(&mut phone);
    assert!(!ended_call(node.http, "100").to_string().contains("rhubarb"));
}

#[test]
fn tenth_invalid_message_ends_the_session() {
    let shop = Shop::start();
    let node = shop.start_node();
    let mut phone = shop.call(node.sip);
    let socket = shop.bot.stream();

    for _ in 0..10 {
        socket.send_json(&json!({"type": "rhubarb"}));
    }

    assert_eq!(socket.expect_close(), 1007);
    assert_eq!(socket.events("error").len(), 10);
    assert_eq!(shop.application.expect("/after")["ErrorCode"], "64105");
    talk_until_bye(&mut phone);
    let record = ended_call(node.http, "100");
    assert!(notices(&record).contains(&"stream-bad-message"));
    assert!(!record.to_string().contains("rhubarb"));
}

#[test]
fn relay_connects_again_after_a_crash() {
    expect_new_session_after("KILL");
}

#[test]
fn relay_connects_again_after_a_hand_over() {
    expect_new_session_after("TERM");
}

/// Sends this signal to the gateway of a call.
fn expect_new_session_after(signal: &str) {
    let shop = Shop::start();
    let cluster = Cluster::start_with_sections(format!(
        "[transcription]\nurl = '{}'\n",
        shop.recogniser.url()
    ));
    create_rule_everywhere(&cluster, &shop.rule());
    let mut phone = shop.call(cluster.sip(0));
    let first = shop.bot.stream();
    let call = first.expect("setup")["callSid"].take();
    // A call that is answered at once is first saved without its document. The next copy is made during this turn.
    shop.recogniser.hear(&mut phone).answer("gooseberries");
    first.expect("prompt");
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });

    cluster.signal(0, signal);
    phone.follow_reinvite();

    let second = shop.bot.stream();
    let setup = second.expect("setup");
    assert_eq!(setup["callSid"], call);
    assert_eq!(
        setup["customParameters"],
        json!({"shop": "7", "continued": "true"})
    );
    shop.recogniser.hear(&mut phone).answer("gooseberries");
    assert_eq!(second.expect("prompt")["voicePrompt"], "gooseberries");
    phone.bye();
    let form = shop.application.expect("/after");
    assert_eq!(form["SessionStatus"], "completed");
    assert_eq!(form["CallStatus"], "completed");
    assert_eq!(second.expect_close(), 1000);
    assert!(files_with(cluster.path(), "gooseberries").is_empty());
}
