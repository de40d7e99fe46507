//! A caller's voice and keys during a sensitive input.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, BotStream, Phone, talk, until};

use super::{CALLER_TONE, Desk, FRAME, decode_pcmu, expect_conversation, rule};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::support::{post, twirp_write};
use crate::twilio::live_call;

/// Presses a key, and talks until the bot has got half a second more of the call's audio.
fn type_and_talk(phone: &mut Phone, stream: &BotStream) {
    let earlier = stream.audio("inbound").len();
    phone.dial("4");
    until("the bot gets audio", || {
        talk(&mut [&mut *phone], 15 * FRAME);
        (stream.audio("inbound").len() > earlier + 4_000).then_some(())
    });
}

fn is_silent(audio: &[u8]) -> bool {
    decode_pcmu(audio)
        .iter()
        .all(|sample| sample.unsigned_abs() < 100)
}

#[test]
fn nothing_leaks_when_the_gateway_is_killed() {
    let mut cluster = Cluster::start();
    let bot = Bot::start();
    create_rule_everywhere(
        &cluster,
        &rule("100", &json!({"tandem.stream.url": bot.url()})),
    );
    let mut phone = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.call();
    let first = bot.stream();
    expect_conversation(&mut phone, &first);
    let id = live_call(cluster.http(0));
    let call = json!({"sip_call_id": id});

    let input = twirp_write(
        cluster.http(1),
        "/twirp/livekit.SIP/StartSIPSensitiveInput",
        &call,
    );
    // Audio from before the start is still on its way.
    type_and_talk(&mut phone, &first);
    let start = first.audio("inbound").len();
    type_and_talk(&mut phone, &first);
    cluster.kill(0);
    phone.follow_reinvite();
    let second = bot.stream();
    type_and_talk(&mut phone, &second);

    assert!(is_silent(&first.audio("inbound")[start..]) && is_silent(&second.audio("inbound")));
    assert!(first.events("dtmf").is_empty());
    let (_, list) = post(
        cluster.http(2),
        "/twirp/livekit.SIP/ListSIPSensitiveInputs",
        &call,
    )
    .expect("a response");
    assert_eq!(list["sensitive_inputs"], json!([input]));

    let stop = json!({"sip_call_id": id, "sensitive_input_id": input["sensitive_input_id"]});
    twirp_write(
        cluster.http(2),
        "/twirp/livekit.SIP/StopSIPSensitiveInput",
        &stop,
    );
    expect_conversation(&mut phone, &second);
    phone.dial("7");
    assert_eq!(second.expect("dtmf")["dtmf"]["digit"], "7");
}

#[test]
fn pin_of_a_target_reaches_no_listener() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    let target = json!({"dispatch_rule": {
        "name": "board", "rule": {"dispatchRuleDirect": {"roomName": "board", "pin": "1"}},
        "attributes": {"tandem.target_only": "true"},
    }});
    desk.node.sip_api("CreateSIPDispatchRule", &target);
    let menu = json!({
        "tandem.menu.prompt": "Press 1.", "tandem.menu.key.1": "rule:board", "tandem.menu.timeout": "30s",
        "tandem.stream.url": bot.url(), "tandem.stream.listen": "inbound",
    });
    let mut phone = desk.call("100", Codec::Pcmu, &menu);
    let stream = bot.stream();
    let talk_until_heard = |phone: &mut Phone, start: usize| {
        until("the listener hears the caller", || {
            talk(&mut [&mut *phone], 15 * FRAME);
            (!is_silent(&stream.audio("inbound")[start..])).then_some(())
        });
    };
    talk_until_heard(&mut phone, 0);

    phone.dial("1");
    // Audio from before the prompt is still on its way.
    talk(&mut [&mut phone], 50 * FRAME);
    let start = stream.audio("inbound").len();
    talk(&mut [&mut phone], 25 * FRAME);
    assert!(is_silent(&stream.audio("inbound")[start..]));

    phone.dial("1#");
    talk_until_heard(&mut phone, start);
}
