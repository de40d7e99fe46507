//! Other phones put calls on hold and resume them.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until, until};

use super::callees::{phone, testbed};
use crate::baresip::{Baresip, PhoneSettings};
use crate::outbound::Testbed;
use crate::trace::check;

/// Tone of each party, in Hz.
const PHONE: f32 = 440.0;
const MUSIC: f32 = 1000.0;
const LISTENER: f32 = 700.0;
const NOBODY: f32 = 2000.0;

/// Waits until the listener hears all wanted tones, and not the unwanted one.
fn wait_for_tones(music: &mut Phone, listener: &mut Phone, wanted: &[f32], unwanted: f32) {
    talk_until("it is heard", &mut [music, listener], |phones| {
        let is_clear = |tone: &f32| phones[1].louder(*tone, unwanted) >= 20.0;
        wanted.iter().all(is_clear)
    });
}

/// Calls the room with music, and with a listener.
fn room_with_music(testbed: &Testbed) -> [Phone; 2] {
    let mut music = Phone::new(testbed.node.sip, "musa", "100", Codec::Pcmu, MUSIC);
    let mut listener = Phone::new(testbed.node.sip, "cora", "100", Codec::Pcmu, LISTENER);
    for caller in [&mut music, &mut listener] {
        caller.call();
    }
    [music, listener]
}

/// Holds and resumes the phone's call twice, and checks the audio of the room.
fn holds_and_resumes(phone: &Baresip, [music, listener]: &mut [Phone; 2]) {
    for _ in 0..2 {
        wait_for_tones(music, listener, &[MUSIC, PHONE], NOBODY);
        phone.command("hold");
        wait_for_tones(music, listener, &[MUSIC], PHONE);
        phone.command("resume");
    }
    wait_for_tones(music, listener, &[MUSIC, PHONE], NOBODY);
}

/// Returns the messages of a call that is held and resumed twice.
fn expected_messages(provisional: &[&'static str]) -> Vec<&'static str> {
    let again = ["INVITE", "200", "ACK"].repeat(4);
    [
        &["INVITE"][..],
        provisional,
        &["200", "ACK"],
        &again[..],
        &["BYE", "200"],
    ]
    .concat()
}

#[test]
#[ignore = "needs baresip, SIPp and tshark"]
fn called_phone_holds_and_resumes() {
    let testbed = testbed();
    let phone = phone(&testbed, "auto");
    let mut room = room_with_music(&testbed);
    let (status, info) = testbed.call(phone.plain, &json!({"sip_call_to": "anna"}));
    assert_eq!(status, 200, "{info}");
    holds_and_resumes(&phone, &mut room);
    testbed.remove_callee();
    let id = info["sip_call_id"].as_str().expect("an id");
    check(
        &testbed.node,
        testbed.folder(),
        id,
        &expected_messages(&["180"]),
    );
    leave(&testbed, &room);
}

#[test]
#[ignore = "needs baresip, SIPp and tshark"]
fn calling_phone_holds_and_resumes() {
    let testbed = testbed();
    let target = format!("sip:100@{}", testbed.node.sip);
    let settings = PhoneSettings {
        calls: Some(&target),
        ..PhoneSettings::default()
    };
    let mut phone = Baresip::run(testbed.folder(), &settings);
    let id = until("the call is answered", || {
        phone.has_logged("Call established")?;
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, live) = testbed.node.post(path, &json!({"which": "live"}));
        Some(live["calls"][0]["call_id"].as_str()?.to_owned())
    });
    let mut room = room_with_music(&testbed);
    holds_and_resumes(&phone, &mut room);
    phone.hang_up();
    check(
        &testbed.node,
        testbed.folder(),
        &id,
        &expected_messages(&[]),
    );
    leave(&testbed, &room);
}

fn leave(testbed: &Testbed, room: &[Phone; 2]) {
    for caller in room {
        caller.bye();
    }
    testbed.node.wait_until_rooms_close();
}
