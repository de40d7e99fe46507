//! One node, from the API request to the audible call.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, talk, talk_until, until};

use crate::support::failover::expect_echo;
use crate::support::{Node, direct, post, reason, write_node_config};

#[test]
fn call_with_audio_through_trunk_and_rule() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let trunk = json!({"trunk": {"name": "carrier", "numbers": ["+4930222"]}});
    let trunk = node.sip_api("CreateSIPInboundTrunk", &trunk);
    let mut rule = direct("echo", "");
    rule["dispatch_rule"]["trunk_ids"] = json!([trunk["sip_trunk_id"]]);
    node.sip_api("CreateSIPDispatchRule", &rule);

    let mut anna = Phone::new(node.sip, "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.call();
    expect_echo(&mut anna);
    let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &json!({}));
    let call = &list["calls"][0];
    assert_eq!(call["trunk_id"], trunk["sip_trunk_id"], "{call}");
    anna.bye();
    node.wait_until_rooms_close();
}

#[test]
fn two_callers_hear_each_other() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    for codecs in [[Codec::Pcmu, Codec::Pcmu], [Codec::G722, Codec::Pcma]] {
        let mut anna = Phone::new(node.sip, "anna", "100", codecs[0], 440.0);
        let mut bert = Phone::new(node.sip, "bert", "100", codecs[1], 1000.0);
        anna.invite(1, "");
        anna.expect_status(180);
        bert.call();
        anna.answered(1);
        let condition = format!("{codecs:?} hear each other");
        talk_until(&condition, &mut [&mut anna, &mut bert], |phones| {
            phones[0].louder(1000.0, 440.0) >= 20.0 && phones[1].louder(440.0, 1000.0) >= 20.0
        });
        let people = until("both are active", || {
            let path = "/twirp/livekit.RoomService/ListParticipants";
            let (_, people) = node.post(path, &json!({"room": "meeting"}));
            let people = people["participants"].as_array().expect("a list").clone();
            let is_active = |one: &Value| one["attributes"]["sip.callStatus"] == "active";
            (people.len() == 2 && people.iter().all(is_active)).then_some(people)
        });
        assert_eq!(
            (&people[0]["kind"], &people[0]["identity"]),
            (&json!("SIP"), &json!("sip_anna"))
        );
        anna.bye();
        bert.bye();
        node.wait_until_rooms_close();
    }
}

#[test]
fn removed_participant_gets_bye() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    let participant_id = json!({"room": "meeting", "identity": "sip_anna"});
    assert_eq!(
        node.post(
            "/twirp/livekit.RoomService/RemoveParticipant",
            &participant_id
        )
        .0,
        200
    );
    let bye = anna.expect("BYE", |message| {
        message.is_request() && message.method().as_bytes() == b"BYE"
    });
    assert!(reason(&bye).contains("removed"), "{}", reason(&bye));
    node.wait_until_rooms_close();
    let (status, answer) = node.post(
        "/twirp/livekit.RoomService/RemoveParticipant",
        &participant_id,
    );
    assert_eq!((status, &answer["code"]), (404, &json!("not_found")));
}

#[test]
fn pin_dialogue() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", "1234"));
    let mut right = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let mut wrong = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 600.0);
    let mut silent = Phone::new(node.sip, "cora", "100", Codec::Pcmu, 800.0);
    for phone in [&mut right, &mut wrong, &mut silent] {
        phone.call();
    }
    assert!(node.rooms().is_empty(), "no room exists yet");
    until("the prompt is heard", || {
        talk(
            &mut [&mut right, &mut wrong, &mut silent],
            Duration::from_millis(400),
        );
        (right.loudest() > 5000).then_some(())
    });
    right.dial("1234#");
    wrong.dial("99#");
    talk(
        &mut [&mut right, &mut wrong, &mut silent],
        Duration::from_secs(2),
    );
    let rooms = until("the caller with the PIN is in the room", || {
        let rooms = node.rooms();
        (!rooms.is_empty()).then_some(rooms)
    });
    assert_eq!(
        (
            rooms.len(),
            &rooms[0]["name"],
            &rooms[0]["num_participants"]
        ),
        (1, &json!("meeting"), &json!(1))
    );
    talk(
        &mut [&mut right, &mut wrong, &mut silent],
        Duration::from_secs(2),
    );
    let bye = |message: &Message| message.is_request() && message.method().as_bytes() == b"BYE";
    assert!(reason(&wrong.expect("BYE", bye)).contains("wrong-pin"));
    assert!(reason(&silent.expect("BYE", bye)).contains("pin-timeout"));
    right.bye();
    node.wait_until_rooms_close();
}

#[test]
fn echo_room_per_caller() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let tones = [440.0, 1000.0];
    let phone = |hertz| Phone::new(node.sip, "anna", "100", Codec::Pcmu, hertz);
    let mut phones = tones.map(phone);
    phones.iter_mut().for_each(Phone::call);
    let [one, other] = &mut phones;
    talk_until("each caller hears the echo", &mut [one, other], |phones| {
        phones[0].louder(440.0, 1000.0) > 20.0 && phones[1].louder(1000.0, 440.0) > 20.0
    });
    phones.iter().for_each(Phone::bye);
    node.wait_until_rooms_close();
}

#[test]
fn inband_dtmf_needs_trunk_setting() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", "1234"));
    for (number, listens) in [("100", true), ("200", false)] {
        let trunk = json!({"trunk": {
            "name": number, "numbers": [number], "media": {"inband_dtmf": listens}}});
        let made = node.sip_api("CreateSIPInboundTrunk", &trunk);
        assert_eq!(made["media"]["inband_dtmf"], listens, "{made}");
    }
    let await_people = |count: u64| {
        until("the caller with the PIN is in the room", || {
            let rooms = node.rooms();
            let is_so = rooms.first()?["num_participants"] == count;
            is_so.then_some(())
        });
    };
    let mut accepted = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let mut ignored = Phone::new(node.sip, "bert", "200", Codec::Pcmu, 600.0);
    ignored.call();
    ignored.dial_in_band("1234#");
    accepted.call();
    accepted.dial_in_band("1234#");
    await_people(1);
    ignored.dial("1234#");
    await_people(2);
    accepted.bye();
    ignored.bye();
    node.wait_until_rooms_close();
}

#[test]
fn refusal_reasons() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let mut anna = Phone::new(node.sip, "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    let refused = anna.expect_status(404);
    assert!(
        reason(&refused).contains("no-trunk"),
        "{}",
        reason(&refused)
    );
    anna.acknowledge(&refused, 1);

    let trunk = json!({"trunk": {"name": "t", "numbers": ["+49 30 222"], "allowed_addresses": ["203.0.113.0/24"]}});
    let trunk = node.sip_api("CreateSIPInboundTrunk", &trunk);
    anna.invite(2, "");
    let refused = anna.expect_status(403);
    assert!(
        reason(&refused).contains("source-not-allowed"),
        "{}",
        reason(&refused)
    );
    anna.acknowledge(&refused, 2);
    let explain = json!({"from": "anna", "to": "+4930222", "source": "127.0.0.1"});
    let (_, explained) = node.post("/twirp/tandem.admin.v1.Admin/Explain", &explain);
    assert_eq!(
        (&explained["verdict"], &explained["status"]),
        (&json!("source-not-allowed"), &json!(403))
    );

    let update = json!({"sip_trunk_id": trunk["sip_trunk_id"], "update": {
        "allowed_addresses": {"clear": true}, "auth_username": "u", "auth_password": "p"}});
    node.sip_api("UpdateSIPInboundTrunk", &update);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    anna.invite(3, "");
    let challenge = anna.expect_status(407);
    assert_eq!(
        challenge
            .all_headers()
            .filter(|(name, _)| *name == b"Proxy-Authenticate")
            .count(),
        1
    );
    anna.acknowledge(&challenge, 3);
    let challenge = challenge.header_by_text(b"Proxy-Authenticate");
    let challenge = String::from_utf8_lossy(challenge.unwrap_or_default());
    let nonce = challenge
        .split("nonce=\"")
        .nth(1)
        .and_then(|rest| rest.split('"').next());
    let wrong = format!(
        "Proxy-Authorization: Digest username=\"u\", realm=\"LiveKit\", nonce=\"{}\", uri=\"sip:+4930222@{}\", \
         algorithm=MD5, response=\"00000000000000000000000000000000\"\r\n",
        nonce.expect("a nonce"),
        node.sip
    );
    anna.invite(4, &wrong);
    let refused = anna.expect_status(403);
    anna.acknowledge(&refused, 4);
    // Each refusal has a record, latest first; a challenge has none.
    let (_, ended) = node.post(
        "/twirp/tandem.admin.v1.Admin/ListCalls",
        &json!({"which": "ended"}),
    );
    let ended = ended["calls"].as_array().expect("a list");
    let reasons: Vec<_> = ended.iter().map(|call| &call["reason"]).collect();
    assert_eq!(reasons, ["auth-failed", "source-not-allowed", "no-trunk"]);
    let (status, answer) = node.post(
        "/twirp/livekit.SIP/CreateSIPInboundTrunk",
        &json!({"trunk": {"name": "open"}}),
    );
    assert_eq!((status, &answer["code"]), (400, &json!("invalid_argument")));
}

#[test]
fn draining_node_refuses_new_calls() {
    let data = tempfile::tempdir().expect("a folder");
    // With failover, the node would leave its call on disk and exit at once.
    let config = write_node_config(data.path(), "", "[failover]\nenabled = false\n");
    let node = Node::serve(&config);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    node.signal("TERM");
    let mut tries = 0;
    loop {
        tries += 1;
        let mut bert = Phone::new(
            node.sip,
            &format!("bert{tries}"),
            "100",
            Codec::Pcmu,
            1000.0,
        );
        bert.invite(1, "");
        let answer = bert.expect("a final answer", |message| message.status() >= 200);
        if answer.status() == 503 {
            assert!(
                answer.header_by_text(b"Retry-After").is_some()
                    && reason(&answer).contains("draining")
            );
            bert.acknowledge(&answer, 1);
            break;
        }
        bert.answered(1);
        bert.bye();
    }
    anna.bye();
    assert_eq!(node.wait(), Some(0));
}

#[test]
fn acknowledged_writes_survive_kill() {
    let data = tempfile::tempdir().expect("a folder");
    let mut acknowledged: Vec<String> = Vec::new();
    for round in 0..6 {
        let node = Node::start(data.path(), &[]);
        let listed = node.sip_api("ListSIPInboundTrunk", &json!({}));
        let names: Vec<&str> = listed["items"]
            .as_array()
            .expect("a list")
            .iter()
            .filter_map(|trunk| trunk["name"].as_str())
            .collect();
        for name in &acknowledged {
            assert!(
                names.contains(&name.as_str()),
                "round {round}: {name} is lost"
            );
        }
        assert!(
            names.len() <= acknowledged.len() + 8 * round,
            "only messages that were already in flight may follow"
        );
        let stop = Arc::new(AtomicBool::new(false));
        let fresh = Arc::new(Mutex::new(Vec::new()));
        let writers: Vec<_> = (0..8)
            .map(|writer| {
                let (stop, fresh, http) = (Arc::clone(&stop), Arc::clone(&fresh), node.http);
                std::thread::spawn(move || {
                    for count in 0.. {
                        let name = format!("{round}-{writer}-{count}");
                        let trunk = json!({"trunk": {"name": name, "numbers": [format!("+{round}{writer}{count:06}")]}});
                        match post(http, "/twirp/livekit.SIP/CreateSIPInboundTrunk", &trunk) {
                            Ok((200, _)) => fresh.lock().expect("no panics").push(name),
                            Ok(_) | Err(_) if stop.load(Ordering::Acquire) => return,
                            Ok(other) => panic!("{other:?}"),
                            Err(_) => return,
                        }
                    }
                })
            })
            .collect();
        until("enough is acknowledged", || {
            (fresh.lock().expect("no panics").len() >= 40).then_some(())
        });
        stop.store(true, Ordering::Release);
        node.signal("KILL");
        for writer in writers {
            writer.join().expect("a writer");
        }
        acknowledged.append(&mut fresh.lock().expect("no panics"));
    }
}

#[test]
fn request_body_forms() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let flat = json!({"name": "My trunk", "numbers": ["+15105550100"]});
    let trunk = node.sip_api("CreateSIPInboundTrunk", &flat);
    assert_eq!(
        (&trunk["name"], &trunk["numbers"]),
        (&flat["name"], &flat["numbers"])
    );
    assert!(
        trunk["created_at"]
            .as_str()
            .is_some_and(|at| at.ends_with('Z')),
        "{trunk}"
    );
    let listed = node.sip_api("ListSIPInboundTrunk", &json!({}));
    assert_eq!(listed["items"][0], trunk);
    let camel = json!({"dispatchRule": {"trunkIds": [], "hidePhoneNumber": true, "unknown": 1,
        "rule": {"dispatchRuleCallee": {"roomPrefix": "number-", "randomize": false, "pin": "1234"}}}});
    let rule = node.sip_api("CreateSIPDispatchRule", &camel);
    assert_eq!(rule["rule"]["dispatch_rule_callee"]["pin"], "1234");
    assert_eq!(
        (&rule["hide_phone_number"], &rule["attributes"]),
        (&json!(true), &json!({}))
    );
    let (status, answer) = node.post("/twirp/livekit.SIP/CreateSIPInboundTrunk", &json!({}));
    assert_eq!((status, &answer["msg"]), (400, &json!("missing trunk")));
    let (status, answer) = node.post("/twirp/livekit.SIP/Nothing", &json!({}));
    assert_eq!((status, &answer["code"]), (404, &json!("bad_route")));
    let (status, answer) = node.post("//twirp/livekit.SIP/CreateSIPParticipant", &json!({}));
    assert_eq!((status, &answer["code"]), (400, &json!("invalid_argument")));
}
