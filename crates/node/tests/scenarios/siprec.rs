//! SIPREC, with SIPp as the recorder.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, refusing_socket, require, talk, talk_until, until};

use crate::direct;
use crate::hostile::{ended, notices};
use crate::outbound::Provider;
use crate::support::{Node, write_node_config};
use crate::waiting::expect_notice;

fn start(folder: &Path, recorder: SocketAddr, all_calls: bool) -> Node {
    let section = format!("[siprec]\nuri = \"sip:srs@{recorder}\"\nall_calls = {all_calls}\n");
    Node::serve(&write_node_config(folder, "", &section))
}

/// A failed session is repeated, so an outcome may be counted several times.
fn expect_outcome(node: &Node, outcome: &str) {
    let line = format!("tandem_siprec_sessions_total{{outcome=\"{outcome}\"}} ");
    until(&line, || {
        node.get_as("", "/metrics")
            .1
            .as_str()?
            .contains(&line)
            .then_some(())
    });
}

#[test]
#[ignore = "needs SIPp"]
fn each_direction_has_its_stream() {
    require("sipp");
    let data = tempfile::tempdir().expect("a folder");
    // These phones only decode the recorder's audio.
    let mut streams = [Codec::Pcmu, Codec::Pcma]
        .map(|codec| Phone::new(([127, 0, 0, 1], 0).into(), "", "", codec, 0.0));
    let [first, second] = streams
        .each_ref()
        .map(|stream| stream.media_port().to_string());
    let recorder = Provider::play(
        data.path(),
        "recorder",
        &[("first", &first), ("second", &second)],
    );
    let node = start(data.path(), recorder.address, false);
    let mut rule = direct("meeting", "");
    node.sip_api("CreateSIPDispatchRule", &rule);
    rule["dispatch_rule"]["numbers"] = json!(["100"]);
    rule["dispatch_rule"]["roomConfig"] =
        json!({"egress": {"room": {"audioOnly": true, "fileOutputs": [{"filepath": "call.ogg"}]}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    // SIPp would fail if this call were recorded, too.
    let mut bert = Phone::new(node.sip, "bert", "101", Codec::G722, 1000.0);
    bert.call();
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    until("the recorder has both tones", || {
        streams.iter_mut().for_each(Phone::clear_audio);
        talk(&mut [&mut anna, &mut bert], Duration::from_millis(800));
        streams.iter_mut().for_each(Phone::receive_audio);
        (streams[0].louder(440.0, 1000.0) >= 30.0 && streams[1].louder(1000.0, 440.0) >= 30.0)
            .then_some(())
    });
    anna.bye();
    recorder.assert_success();
    expect_outcome(&node, "completed");
    assert!(!notices(&ended(&node, 1)).contains(&"siprec-failed"));
}

#[test]
#[ignore = "needs SIPp"]
fn calls_outlive_failing_recorders() {
    require("sipp");
    let folder = tempfile::tempdir().expect("a folder");
    let play = |scenario| {
        Provider::play(
            folder.path(),
            scenario,
            &[
                ("status", "420 Bad Extension"),
                ("more", "Unsupported: siprec"),
            ],
        )
    };
    let (refusing, leaving, absent) = (play("refuse"), play("hangup"), refusing_socket());
    for (recorder, outcome) in [
        (refusing.address, "refused"),
        (leaving.address, "interrupted"),
        (absent.local_addr().expect("an address"), "unreachable"),
    ] {
        let data = tempfile::tempdir().expect("a folder");
        let node = start(data.path(), recorder, true);
        node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
        let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
        caller.call();
        expect_outcome(&node, outcome);
        expect_notice(node.http, "siprec-failed");
        talk_until("the call goes on", &mut [&mut caller], |phones| {
            phones[0].louder(440.0, 1000.0) >= 20.0
        });
    }
    leaving.assert_success();
}
