//! The measured conversation with a bot. The core of `tandem-call` tests its rules; this follows the audio to the record.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, SipSocket, response, talk, until};

use super::{CALLER_TONE, Desk, FRAME, ended_call, pcmu_tone};
use crate::outbound::Testbed;
use crate::receiver::Receiver;
use crate::support::Node;
use crate::twilio::live_call;

/// Says a word, and then pauses for long enough to end the turn.
fn ask(phone: &mut Phone) {
    phone.set_tone(CALLER_TONE);
    talk(&mut [&mut *phone], 25 * FRAME);
    phone.set_tone(0.0);
    talk(&mut [phone], 90 * FRAME);
}

fn record(node: &Node, id: &str) -> Value {
    node.post(
        "/twirp/tandem.admin.v1.Admin/GetCall",
        &json!({"call_id": id}),
    )
    .1
}

#[test]
fn silent_bot_is_reported_and_replaced() {
    let receiver = Receiver::start();
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(dir.path(), &["--webhook-url", &receiver.url()]);
    let desk = Desk { node, dir };
    let bot = Bot::start();
    let attributes = json!({"tandem.stream.url": bot.url(), "tandem.wait.silence": "4s", "tandem.wait.fallback": "room:desk"});
    let mut phone = desk.call("100", Codec::Pcmu, &attributes);
    let stream = bot.stream();
    let id = live_call(desk.node.http);

    until("a reply is measured", || {
        ask(&mut phone);
        stream.play(&pcmu_tone(25 * FRAME));
        talk(&mut [&mut phone], 50 * FRAME);
        let replies = record(&desk.node, &id)["conversation"]["reply_seconds"].take();
        replies
            .as_array()?
            .iter()
            .any(|time| time.as_f64() > Some(1.0))
            .then_some(())
    });

    // A bot that rings a colleague from a second room owes no reply.
    let colleague = SipSocket::localhost();
    let more = json!({"room_name": "100-briefing", "wait_until_answered": false});
    desk.node.sip_api(
        "CreateSIPParticipant",
        &Testbed::request(colleague.address(), &more),
    );
    let (invite, gateway) = colleague.receive();
    colleague.send(response(&invite, "180 Ringing", ";tag=1", ""), gateway);
    (0..3).for_each(|_| ask(&mut phone));
    assert_eq!(record(&desk.node, &id)["room_name"], "100");
    colleague.send(response(&invite, "486 Busy Here", ";tag=1", ""), gateway);

    until("the caller is moved", || {
        ask(&mut phone);
        (record(&desk.node, &id)["room_name"] == "desk").then_some(())
    });

    while receiver.next()["event"] != "call_agent_silent" {}
    phone.bye();
    let conversation = &ended_call(desk.node.http, "desk")["conversation"];
    assert!(
        conversation["longest_wait_seconds"].as_f64() >= Some(4.0),
        "{conversation}"
    );
    until("the failure is counted", || {
        let (_, stats) = desk.node.post(
            "/twirp/tandem.admin.v1.Admin/GetCallStats",
            &json!({"by": "agent"}),
        );
        (stats["total"]["stats"]["agent_failures"] == "1").then_some(())
    });
}
