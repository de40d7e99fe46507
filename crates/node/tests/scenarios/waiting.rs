//! Callers that wait for an agent: their sounds, fallbacks and records.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use jsonwebtoken::{EncodingKey, Header};
use serde_json::{Value, json};
use tandem_audio::tone::Sine;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk, talk_until, until};

use crate::agents::{ECHO, Worker, listed};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::hostile::notices;
use crate::outbound::Provider;
use crate::support::{Node, TANDEM, post};

/// Far above the notes of the built-in music.
const VOICE: f32 = 2500.0;

/// A rule for the number 100 whose agent has no worker.
pub(crate) fn rule(wait: &[(&str, &str)]) -> Value {
    let attributes: Value = wait
        .iter()
        .map(|(key, value)| (format!("tandem.wait.{key}"), *value))
        .collect();
    json!({"dispatch_rule": {
        "rule": {"dispatchRuleDirect": {"roomName": "web"}}, "numbers": ["100"], "attributes": attributes,
        "roomConfig": {"agents": [{"agentName": "absent", "metadata": "hello"}]},
    }})
}

/// Waits for the end of the node's only call, whose application has failed with this reason code. Returns its record.
pub(crate) fn expect_application_failure(node: SocketAddr, failure: &str) -> Value {
    let call = until("the call ends", || {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, ended) = post(node, path, &json!({"which": "ended"})).ok()?;
        ended["calls"].get(0).cloned()
    });
    assert_eq!(call["failure"], failure);
    assert_eq!(call["blame"], "application");
    call
}

/// Waits until the record of a running call has this notice.
pub(crate) fn expect_notice(node: SocketAddr, notice: &str) {
    until(notice, || {
        let (_, all) = post(
            node,
            "/twirp/tandem.admin.v1.Admin/ListCalls",
            &json!({"which": "live"}),
        )
        .ok()?;
        all["calls"]
            .as_array()?
            .iter()
            .any(|call| notices(call).contains(&notice))
            .then_some(())
    });
}

fn hears(phone: &Phone, hertz: f32) -> bool {
    phone.loudest() > 1000 && phone.louder(hertz, 1500.0) >= 30.0
}

fn expect_music(caller: &mut Phone) {
    talk_until("music", &mut [caller], |phones| {
        phones[0].loudest() > 1000 && !hears(phones[0], VOICE)
    });
}

/// Writes 100 ms of a tone as a WAV file at 44.1 kHz.
fn write_tone(file: &Path, hertz: f32) {
    let mut samples = [0; 4410];
    Sine::new(hertz, 44_100, 8000).fill(&mut samples);
    let mut octets = b"RIFF\x98\x22\0\0WAVEfmt \x10\0\0\0\x01\0\x01\0\x44\xac\0\0\x88\x58\x01\0\x02\0\x10\0data\x74\x22\0\0".to_vec();
    octets.extend(samples.into_iter().flat_map(i16::to_le_bytes));
    std::fs::write(file, octets).expect("written");
}

#[test]
fn own_music_and_warnings() {
    let data = tempfile::tempdir().expect("a folder");
    let (music, file) = (data.path().join("jazz.wav"), data.path().join("rule.json"));
    write_tone(&music, 700.0);
    let node = Node::start(
        &data.path().join("data"),
        &["--sound", &music.to_string_lossy()],
    );
    let create = |wait: &[(&str, &str)]| {
        std::fs::write(&file, rule(wait).to_string()).expect("written");
        let ran = Command::new(TANDEM)
            .args(["rule", "create", "--api-key=devkey", "--api-secret=secret"])
            .arg(format!("--url={}", node.http))
            .arg(&file)
            .output()
            .expect("it runs");
        (
            ran.status.success(),
            String::from_utf8_lossy(&ran.stderr).into_owned(),
        )
    };
    let (is_created, text) = create(&[
        ("timeout", "1s"),
        ("fallback", "number:1"),
        ("trunk", "ST_none"),
    ]);
    assert!(!is_created && text.contains("tandem.wait.trunk"), "{text}");
    let (is_created, text) = create(&[("music", "jazz"), ("announcement", "typo")]);
    assert!(is_created && !text.contains("jazz"), "{text}");
    assert!(
        text.contains("agent \"absent\"") && text.contains("sound \"typo\""),
        "{text}"
    );

    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, VOICE);
    caller.call();
    talk_until("the music is repeated", &mut [&mut caller], |phones| {
        phones[0].louder(700.0, 500.0) >= 30.0 && hears(phones[0], 700.0)
    });
    expect_notice(node.http, "no-agent-worker");
    expect_notice(node.http, "unknown-sound");
}

#[test]
#[ignore = "needs Python"]
fn fallbacks_from_a_room_at_another_node() {
    let cluster = Cluster::start();
    let wait = |fallback| {
        rule(&[
            ("music", "default"),
            ("timeout", "1s"),
            ("fallback", fallback),
        ])
    };
    create_rule_everywhere(&cluster, &wait("agent:parrot"));
    let agents = json!([{"agent_name": "absent", "metadata": "hello"}]);
    cluster.open_room(
        0,
        &json!({"name": "web", "departure_timeout": 1, "agents": agents}),
    );
    let mut caller = Phone::new(cluster.sip(1), "anna", "100", Codec::Pcmu, VOICE);
    caller.call();
    expect_music(&mut caller);
    expect_notice(cluster.http(1), "no-agent-worker");
    let _worker = Worker::start(cluster.http(2), ECHO, "parrot");
    talk_until("the other agent answers", &mut [&mut caller], |phones| {
        hears(phones[0], VOICE)
    });
    assert_eq!(listed(cluster.http(0), "jobs", 1)[0]["metadata"], "hello");
    caller.bye();
    listed(cluster.http(0), "jobs", 0);

    // The caller moves from another node to a room of its own gateway, so that its audio is no longer relayed.
    let mut moving = wait("room:desk");
    moving["dispatch_rule"]["numbers"] = json!(["101"]);
    moving["dispatch_rule"]["rule"] = json!({"dispatchRuleDirect": {"roomName": "meeting"}});
    create_rule_everywhere(&cluster, &moving);
    create_rule_everywhere(&cluster, &direct("desk", ""));
    cluster.open_room(1, &json!({"name": "meeting"}));
    cluster.open_room(0, &json!({"name": "desk"}));
    let mut person = Phone::new(cluster.sip(2), "carl", "102", Codec::Pcmu, VOICE);
    let mut caller = Phone::new(cluster.sip(0), "bert", "101", Codec::Pcmu, 440.0);
    person.call();
    caller.call();
    let phones = &mut [&mut caller, &mut person];
    talk_until("the caller has moved", phones, |phones| {
        hears(phones[0], VOICE)
    });
    talk(phones, tandem_rtp_io::RELAY_TIMEOUT);
    talk_until("the call outlives its relay", phones, |phones| {
        hears(phones[0], VOICE)
    });
}

/// Lets a phone ring until SIPp is called as its fallback number.
fn with_fallback_number(scenario: &str, test: impl FnOnce(&Node, Phone)) {
    require("sipp");
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let callee = Provider::play(
        data.path(),
        scenario,
        &[("status", "486 Busy Here"), ("more", "Retry-After: 1")],
    );
    let trunk = json!({"trunk": {"address": callee.address.to_string(), "numbers": ["+4930111"]}});
    let trunk = node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let trunk = trunk["sip_trunk_id"].as_str().expect("an id");
    node.sip_api(
        "CreateSIPDispatchRule",
        &rule(&[
            ("timeout", "1s"),
            ("fallback", "number:+4930222"),
            ("trunk", trunk),
        ]),
    );
    let caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, VOICE);
    caller.invite(1, "");
    test(&node, caller);
    callee.assert_success();
    node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs SIPp"]
fn fallback_number_replaces_the_agent() {
    with_fallback_number("answer", |node, mut caller| {
        caller.answered(1);
        listed(node.http, "jobs", 0);
        expect_notice(node.http, "wait-timeout");
        caller.bye();
    });
}

#[test]
#[ignore = "needs SIPp"]
fn busy_fallback_number_leaves_the_caller_ringing() {
    with_fallback_number("refuse", |node, caller| {
        expect_notice(node.http, "fallback-failed");
        listed(node.http, "jobs", 1);
        caller.cancel(1);
        caller.expect_status(487);
    });
}

#[test]
#[ignore = "needs SIPp"]
fn moved_caller_outlives_its_fallback_and_waits_again() {
    with_fallback_number("answer", |node, mut caller| {
        caller.answered(1);
        let request = json!({"room": "web", "identity": "sip_anna", "destination_room": "desk"});
        let grants = json!({"roomAdmin": true, "room": "web", "destinationRoom": "desk"});
        let claims = json!({"iss": "devkey", "exp": u32::MAX, "video": grants});
        let token = jsonwebtoken::encode(
            &Header::default(),
            &claims,
            &EncodingKey::from_secret(b"secret").expect("a secret"),
        );
        let token = format!("Bearer {}", token.expect("a token"));
        assert_eq!(
            node.post_as(
                &token,
                "/twirp/livekit.RoomService/MoveParticipant",
                &request
            )
            .0,
            200
        );
        node.post(
            "/twirp/livekit.RoomService/DeleteRoom",
            &json!({"room": "web"}),
        );
        expect_music(&mut caller);
        assert_eq!(node.rooms()[0]["name"], "desk");
        caller.bye();
    });
}
