//! The tone of a call that rings, and the status of one that rings out.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until};

use crate::hostile::ScriptedAgent;
use crate::outbound::Testbed;
use crate::support::Node;
use crate::transfer::transfer;
use crate::unusual::OutboundCall;
use crate::{direct, reason};

/// Waits until the phone hears both frequencies far above the 425 Hz of the default tone.
fn await_tones(phone: &mut Phone, frequencies: [f32; 2]) {
    talk_until(
        "the phone hears the ringback tone",
        &mut [phone],
        |phones| {
            let is_heard = |hertz: &f32| {
                phones[0].power(*hertz) > 1e6 && phones[0].louder(*hertz, 425.0) > 10.0
            };
            frequencies.iter().all(is_heard)
        },
    );
}

fn caller_in_room(testbed: &Testbed) -> Phone {
    testbed
        .node
        .sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = Phone::new(testbed.node.sip, "anna", "100", Codec::Pcmu, 1000.0);
    anna.call();
    anna
}

#[test]
#[ignore = "needs SIPp"]
fn room_hears_the_tone_of_the_called_country() {
    let testbed = Testbed::new();
    let mut anna = caller_in_room(&testbed);
    let callee = ScriptedAgent::new();
    let more = json!({"sip_call_to": "+12125550100", "dialtone": "SIP_DIALTONE_AUTO"});
    let call = OutboundCall::with(&testbed, &callee, &more);
    call.answer(180, "a", "");
    await_tones(&mut anna, [440.0, 480.0]);
    call.answer(486, "a", "");
    callee.expect("ACK");
    anna.bye();
}

#[test]
#[ignore = "needs SIPp"]
fn transferred_caller_hears_the_requested_tone() {
    let testbed = Testbed::new();
    let mut anna = caller_in_room(&testbed);
    let more = json!({"participant_identity": "sip_anna", "dialtone": "SIP_DIALTONE_UK"});
    std::thread::scope(|scope| {
        scope.spawn(|| transfer(&testbed, &more));
        let refer = anna.expect("REFER", |message| message.method().as_bytes() == b"REFER");
        anna.answer_ok(&refer);
        await_tones(&mut anna, [400.0, 450.0]);
        anna.bye();
    });
}

#[test]
fn trunk_chooses_the_status_of_a_call_that_rings_out() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    for (number, chosen, expected) in [("100", 503, 503), ("200", 0, 480)] {
        let trunk = json!({"trunk": {"name": number, "numbers": [number], "ringing_timeout": "0.200s",
            "ringing_timeout_status": chosen}});
        let trunk = node.sip_api("CreateSIPInboundTrunk", &trunk);
        let mut rule = direct(number, "");
        rule["dispatch_rule"]["trunk_ids"] = json!([trunk["sip_trunk_id"]]);
        node.sip_api("CreateSIPDispatchRule", &rule);
        let phone = Phone::new(node.sip, "anna", number, Codec::Pcmu, 440.0);
        phone.invite(1, "");
        let refusal = phone.expect("a final response", |message| message.status() >= 200);
        assert_eq!(refusal.status(), expected);
        assert!(reason(&refusal).contains("ringing-timeout"));
    }
}
