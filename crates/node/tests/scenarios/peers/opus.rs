//! Calls from and to another phone with Opus, in packets of any length.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk, until};

use super::callees::{testbed, wait_until_heard};
use crate::baresip::{Baresip, PhoneSettings};
use crate::outbound::Testbed;

/// Packet lengths that the phone requests, and that both sides then use.
const LENGTHS_MS: [u16; 4] = [10, 20, 40, 60];

fn listing_opus() -> Value {
    json!({"codecs": [{"name": "opus", "rate": 48000}, {"name": "PCMU", "rate": 8000}]})
}

/// Calls the room with another tone than the phone's, in a codec that every phone has.
fn listener(testbed: &Testbed) -> Phone {
    let mut listener = Phone::new(testbed.node.sip, "cora", "100", Codec::Pcmu, 1000.0);
    listener.call();
    listener
}

/// Checks that both hear each other, and that the record names Opus.
fn check_audio_both_ways(testbed: &Testbed, mut phone: Baresip, ended: usize) {
    let mut listener = listener(testbed);
    wait_until_heard(&mut listener);
    // Only the second half of the phone's recording is judged.
    talk(&mut [&mut listener], Duration::from_secs(2));
    phone.hang_up();
    let louder = phone.louder(1000.0, 440.0);
    assert!(louder >= 20.0, "{louder} dB");
    let record = testbed.latest(ended);
    assert_eq!(record["codec"], "opus", "{record}");
    listener.bye();
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip and SIPp"]
fn inbound_opus_packet_lengths() {
    let testbed = testbed();
    let (_, rules) = testbed
        .node
        .post("/twirp/livekit.SIP/ListSIPDispatchRule", &json!({}));
    let id = &rules["items"][0]["sip_dispatch_rule_id"];
    testbed.node.sip_api(
        "DeleteSIPDispatchRule",
        &json!({ "sip_dispatch_rule_id": id }),
    );
    let rule = json!({"dispatch_rule": {
        "rule": {"dispatchRuleDirect": {"roomName": "meeting"}}, "media": listing_opus()}});
    testbed.node.sip_api("CreateSIPDispatchRule", &rule);
    let target = format!("sip:100@{}", testbed.node.sip);
    for (calls, ms) in (0..).zip(LENGTHS_MS) {
        println!("{ms} ms");
        let settings = PhoneSettings {
            calls: Some(&target),
            opus_ms: Some(ms),
            ..PhoneSettings::default()
        };
        let phone = Baresip::run(testbed.folder(), &settings);
        until("the call is answered", || {
            phone.has_logged("Call established")
        });
        check_audio_both_ways(&testbed, phone, 2 * calls + 1);
    }
}

#[test]
#[ignore = "needs baresip and SIPp"]
fn outbound_opus_packet_lengths() {
    let testbed = testbed();
    for (calls, ms) in (0..).zip(LENGTHS_MS) {
        println!("{ms} ms");
        let settings = PhoneSettings {
            opus_ms: Some(ms),
            ..PhoneSettings::default()
        };
        let phone = Baresip::run(testbed.folder(), &settings);
        let more = json!({"sip_call_to": "anna", "media": listing_opus()});
        let (status, info) = testbed.call(phone.plain, &more);
        assert_eq!(status, 200, "{info}");
        check_audio_both_ways(&testbed, phone, 2 * calls + 1);
    }
}
