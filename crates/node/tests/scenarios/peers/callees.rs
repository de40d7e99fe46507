//! Calls to other implementations, directly and through a proxy or a back-to-back user agent.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_audio::Encoder;
use tandem_audio::tone::Sine;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until, until};

use super::{Route, challenging_sippy, kamailio, sippy};
use crate::baresip::{Baresip, PhoneSettings};
use crate::outbound::Testbed;
use crate::trace::{check, check_except, traced_messages};

/// Messages of a call that is answered and hung up.
const ANSWERED: [&str; 6] = ["INVITE", "180", "200", "ACK", "BYE", "200"];

/// Enough time for the phone to ring, even through other programs on a busy machine.
const LONG_ENOUGH_TO_RING: &str = "4s";

/// Returns all routes to a callee.
fn routes(testbed: &Testbed, callee: SocketAddr) -> Vec<Route> {
    let folder = testbed.folder();
    vec![
        Route::Direct,
        Route::Kamailio(kamailio(folder)),
        Route::Sippy(sippy(folder, callee)),
    ]
}

pub(super) fn name(route: &Route) -> &'static str {
    match route {
        Route::Direct => "straight",
        Route::Kamailio(_) => "by Kamailio",
        Route::Sippy(_) => "by sippy",
    }
}

/// Checks that the trace of an answered call is complete.
fn check_answered(testbed: &Testbed, route: &Route, info: &Value) {
    let id = info["sip_call_id"].as_str().expect("an id");
    let (node, folder) = (&testbed.node, testbed.folder());
    match route {
        Route::Direct | Route::Kamailio(_) => check(node, folder, id, &ANSWERED),
        // sippy answers from several threads, so its 200 may overtake its 180.
        Route::Sippy(_) => check_except(node, folder, id, &ANSWERED, "180"),
    };
}

/// Calls the callee over a route, with further fields in the request.
pub(super) fn call(
    testbed: &Testbed,
    route: &Route,
    callee: SocketAddr,
    more: &Value,
) -> (u16, Value) {
    let (address, mut fields) = route.to(callee);
    let all = fields.as_object_mut().expect("an object");
    all.extend(more.as_object().expect("an object").clone());
    fields["sip_call_to"] = json!("anna");
    testbed.call(address, &fields)
}

/// Returns a testbed whose room `meeting` also takes callers.
pub(super) fn testbed() -> Testbed {
    require("baresip");
    let testbed = Testbed::new();
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}});
    testbed.node.sip_api("CreateSIPDispatchRule", &rule);
    testbed
}

pub(super) fn phone(testbed: &Testbed, answers: &str) -> Baresip {
    let settings = PhoneSettings {
        answers,
        ..PhoneSettings::default()
    };
    Baresip::run(testbed.folder(), &settings)
}

/// Calls the room with another tone than the phone's.
fn listener(testbed: &Testbed) -> Phone {
    let mut listener = Phone::new(testbed.node.sip, "cora", "100", Codec::Pcmu, 1000.0);
    listener.call();
    listener
}

/// Waits until a listener in the room hears the tone of the phone, and not its own.
pub(super) fn wait_until_heard(listener: &mut Phone) {
    talk_until("the phone is heard", &mut [listener], |phones| {
        phones[0].loudest() > 1000 && phones[0].louder(440.0, 1000.0) >= 20.0
    });
}

#[test]
#[ignore = "needs baresip, Kamailio, SIPp, sippy and tshark"]
fn answered_call_ended_by_either_side() {
    let testbed = testbed();
    let phone = phone(&testbed, "auto");
    let mut ended = 0;
    for route in routes(&testbed, phone.plain) {
        println!("{}", name(&route));
        let mut listener = listener(&testbed);
        let (status, info) = call(&testbed, &route, phone.plain, &json!({}));
        assert_eq!(status, 200, "{info}");
        wait_until_heard(&mut listener);
        listener.bye();
        testbed.remove_callee();
        ended += 2;
        assert_eq!(testbed.latest(ended)["reason"], "removed");
        check_answered(&testbed, &route, &info);

        let (status, info) = call(&testbed, &route, phone.plain, &json!({}));
        assert_eq!(status, 200, "{info}");
        phone.command("hangup");
        ended += 1;
        let record = testbed.latest(ended);
        assert_eq!(record["reason"], "callee-hangup", "{record}");
        check_answered(&testbed, &route, &info);
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip, Kamailio, SIPp and sippy"]
fn cancelled_and_rejected_calls() {
    let testbed = testbed();
    let phone = phone(&testbed, "manual");
    let mut ended = 0;
    for route in routes(&testbed, phone.plain) {
        println!("{}", name(&route));
        // The ringing times out.
        let closed = phone.count("session closed");
        let (status, error) = call(
            &testbed,
            &route,
            phone.plain,
            &json!({"ringing_timeout": LONG_ENOUGH_TO_RING}),
        );
        let outcome = (status, &error["code"], &error["meta"]["reason"]);
        assert_eq!(
            outcome,
            (408, &json!("canceled"), &json!("no-answer")),
            "{error}"
        );
        until("the phone rings no more", || {
            (phone.count("session closed") > closed).then_some(())
        });
        ended += 1;
        testbed.latest(ended);
        // The room is deleted while it rings.
        let (status, info) = call(
            &testbed,
            &route,
            phone.plain,
            &json!({"wait_until_answered": false}),
        );
        assert_eq!(status, 200, "{info}");
        testbed.await_status("ringing");
        let closed = phone.count("session closed");
        let path = "/twirp/livekit.RoomService/DeleteRoom";
        assert_eq!(testbed.node.post(path, &json!({"room": "meeting"})).0, 200);
        until("the phone rings no more", || {
            (phone.count("session closed") > closed).then_some(())
        });
        ended += 1;
        assert_eq!(testbed.latest(ended)["reason"], "room-deleted");
        // The callee rejects the call.
        let (status, info) = call(
            &testbed,
            &route,
            phone.plain,
            &json!({"wait_until_answered": false}),
        );
        assert_eq!(status, 200, "{info}");
        testbed.await_status("ringing");
        phone.command("hangup");
        ended += 1;
        let record = testbed.latest(ended);
        assert_eq!(
            (&record["reason"], &record["final_status"]),
            (&json!("busy"), &json!(486)),
            "{record}"
        );
    }
    testbed.node.wait_until_rooms_close();
}

/// Returns 20 s of a tone of 440 Hz, encoded as PCMA.
fn encoded_tone() -> Vec<u8> {
    let mut encoder = Encoder::new(Codec::Pcma);
    let mut sine = Sine::new(440.0, 8000, 8000);
    let frame = |_| {
        let (mut samples, mut payload) = ([0; 160], [0; Codec::FRAME_OCTETS]);
        sine.fill(&mut samples);
        encoder.encode(&samples, &mut payload);
        payload
    };
    (0..1000).flat_map(frame).collect()
}

#[test]
#[ignore = "needs baresip, Kamailio, SIPp and sippy"]
fn early_media() {
    let testbed = testbed();
    std::fs::write(testbed.folder().join("tone.pcma"), encoded_tone()).expect("written");
    // SIPp takes only one call, so each route needs a new callee.
    let callee = || testbed.provider("early", &[("rings", "5000")]);
    for by in 0..3 {
        let callee = callee();
        let Some(route) = routes(&testbed, callee.address).into_iter().nth(by) else {
            continue;
        };
        println!("{}", name(&route));
        let mut listener = listener(&testbed);
        let more = json!({"wait_until_answered": false, "play_dialtone": true});
        let (status, info) = call(&testbed, &route, callee.address, &more);
        assert_eq!(status, 200, "{info}");
        testbed.await_status("ringing");
        wait_until_heard(&mut listener);
        testbed.await_status("active");
        wait_until_heard(&mut listener);
        listener.bye();
        testbed.remove_callee();
        if !matches!(route, Route::Sippy(_)) {
            // sippy does not forward the BYE of a call with early media.
            callee.assert_success();
        }
        assert_eq!(testbed.latest(2 * by + 2)["codec"], "PCMA");
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip, Kamailio, SIPp and tshark"]
fn kamailio_responses() {
    let testbed = testbed();
    let proxy = kamailio(testbed.folder());
    let phone = phone(&testbed, "auto");
    let answers = [
        ("busy", 429, "busy", "486", "Busy Here"),
        ("declined", 403, "declined", "603", "Decline"),
        // This redirects to the busy user.
        ("moved", 429, "busy", "486", "Busy Here"),
        (
            "asks",
            412,
            "trunk-auth-failed",
            "407",
            "Proxy Authentication Required",
        ),
    ];
    for (user, http, reason, status, phrase) in answers {
        let (answered, error) = testbed.call(proxy.address, &json!({"sip_call_to": user}));
        assert_eq!(
            (answered, &error["meta"]["reason"]),
            (http, &json!(reason)),
            "{error}"
        );
        let meta = &error["meta"];
        assert_eq!(
            (&meta["sip_status_code"], &meta["sip_status"]),
            (&json!(status), &json!(phrase))
        );
    }
    let trunk = json!({"hostname": proxy.address.to_string(), "auth_username": "user",
        "auth_password": "secret"});
    let more = json!({"sip_call_to": "asks", "trunk": trunk, "headers": {"X-Callee": phone.plain.to_string()}});
    let (status, info) = testbed.call(proxy.address, &more);
    assert_eq!(status, 200, "{info}");
    testbed.remove_callee();
    let record = testbed.latest(answers.len() + 1);
    assert_eq!(record["reason"], "removed", "{record}");
    let id = record["call_id"].as_str().expect("an id");
    let expected = [
        "INVITE", "407", "ACK", "INVITE", "180", "200", "ACK", "BYE", "200",
    ];
    check(&testbed.node, testbed.folder(), id, &expected);
    // Nothing listens where the proxy sends the call.
    let nobody = json!({"sip_call_to": "anna", "headers": {"X-Callee": "127.0.0.1:9"}});
    let (status, error) = testbed.call(proxy.address, &nobody);
    let outcome = (status, &error["meta"]["sip_status_code"]);
    assert_eq!(outcome, (408, &json!("408")), "{error}");
    testbed.node.wait_until_rooms_close();
}

/// A redirection to a host outside the trunk, which is not followed.
const ELSEWHERE: &str = "Contact: <sip:a@192.0.2.1>";

#[test]
#[ignore = "needs baresip, SIPp and sippy"]
fn callee_status_through_b2bua() {
    let testbed = testbed();
    for (status, http, reason) in [
        ("486 Busy Here", 429, "busy"),
        ("603 Decline", 403, "declined"),
        ("404 Not Found", 404, "callee-unknown"),
        // sippy does not forward the challenge.
        ("401 Unauthorized", 412, "trunk-auth-failed"),
        ("302 Moved Temporarily", 404, "redirected"),
        ("503 Service Unavailable", 412, "trunk-failed"),
    ] {
        let callee = testbed.provider("refuse", &[("status", status), ("more", ELSEWHERE)]);
        let agent = sippy(testbed.folder(), callee.address);
        let (answered, error) = testbed.call(agent.address, &json!({}));
        assert_eq!(
            (answered, &error["meta"]["reason"]),
            (http, &json!(reason)),
            "{error}"
        );
        assert_eq!(error["meta"]["sip_status_code"], status[..3], "{error}");
        // The scenario cannot end well, as sippy sends its ACK to the Contact of the refusal.
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip and SIPp"]
fn b2bua_challenges() {
    let testbed = testbed();
    let phone = phone(&testbed, "auto");
    let agent = challenging_sippy(testbed.folder(), phone.plain);
    let trunk = |password: &str| json!({"hostname": agent.address.to_string(), "auth_username": "user", "auth_password": password});
    let nobody = json!({"hostname": agent.address.to_string()});
    let mut ended = 0;
    for (user, status) in [
        ("md5", 401),
        ("md5-sess", 401),
        ("sha-256", 401),
        ("several", 401),
        ("proxy", 407),
    ] {
        println!("{user}");
        for trunk in [&nobody, &trunk("wrong")] {
            let more = json!({"sip_call_to": user, "trunk": trunk});
            let (answered, error) = testbed.call(agent.address, &more);
            let outcome = (answered, &error["code"], &error["meta"]["reason"]);
            let wanted = (
                412,
                &json!("failed_precondition"),
                &json!("trunk-auth-failed"),
            );
            assert_eq!(outcome, wanted, "{error}");
            assert_eq!(
                error["meta"]["sip_status_code"],
                status.to_string(),
                "{error}"
            );
        }
        let more = json!({"sip_call_to": user, "trunk": trunk("secret")});
        let (answered, info) = testbed.call(agent.address, &more);
        assert_eq!(answered, 200, "{info}");
        testbed.remove_callee();
        ended += 3;
        assert_eq!(testbed.latest(ended)["reason"], "removed");
        let id = info["sip_call_id"].as_str().expect("an id");
        let challenge = status.to_string();
        let wanted = [
            "INVITE", &challenge, "ACK", "INVITE", "200", "ACK", "BYE", "200",
        ];
        let all = until("everything is in the trace", || {
            let mut all = traced_messages(&testbed.node, id);
            all.retain(|one| one != "180");
            (all.len() >= wanted.len()).then_some(all)
        });
        assert_eq!(all, wanted);
    }
    testbed.node.wait_until_rooms_close();
}
