//! Splits in live calls, dry runs and what-if, and the settings of the rules that they lead to.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::names::errors;
use super::{User, text};
use crate::explain::CallProbe;
use crate::support::token_for_room;

const NUMBER: &str = "+4930100";

/// A rule that gives each caller a room. Only `main` has a number.
fn rule(name: &str, mut attributes: Value) -> Value {
    let is_first = name == "main";
    attributes["tandem.target_only"] = (!is_first).to_string().into();
    json!({"dispatch_rule": {
        "name": name,
        "numbers": Vec::from_iter(is_first.then_some(NUMBER)),
        "rule": {"dispatch_rule_individual": {"room_prefix": "call"}},
        "attributes": attributes,
    }})
}

fn admin(user: &User, method: &str, body: &Value) -> Value {
    let path = format!("/twirp/tandem.admin.v1.Admin/{method}");
    let (status, answer) = user.node.post(&path, body);
    assert_eq!(status, 200, "{answer}");
    answer
}

fn user_with(rules: &[Value]) -> User {
    let user = User::new();
    let trunk = json!({"inbound_trunk": {"name": "carrier", "numbers": [NUMBER]}});
    let objects = [&[trunk][..], rules].concat();
    admin(&user, "Apply", &json!({"draft": {"objects": objects}}));
    user
}

fn what_if(user: &User, rule: &Value) -> Vec<Value> {
    let report = admin(user, "WhatIf", &json!({"draft": {"objects": [rule]}}));
    report["calls"].as_array().expect("a list").clone()
}

/// Places a call, and returns its first target.
fn side(user: &User, from: &str, id: &str) -> String {
    let status = CallProbe::at("127.0.0.1").call(user.node.sip, from, NUMBER, id);
    assert_eq!(status, 200);
    let explained = admin(user, "Explain", &json!({"call_id": id}));
    text(&explained["path"][0], "target").to_string()
}

#[test]
fn dry_run_and_what_if_know_the_side_of_a_live_call() {
    let forward = |split: &str| rule("main", json!({"tandem.route.forward": split}));
    let targets = ["v1", "v2"].map(|name| rule(name, json!({})));
    let user = user_with(&[&targets[..], &[forward("rule:v1")]].concat());
    user.run("rule update main --rule v1=1,v2=1");

    let mut of_v1 = 0;
    let mut withheld = BTreeSet::new();
    // All withheld calls take the same side once in 500,000,000 runs.
    for index in 0..30 {
        let from = format!("+4940{index}");
        let call = json!({"from": from, "to": NUMBER, "source": "127.0.0.1"});
        let sides = [
            side(&user, &from, &format!("known{index}")),
            side(&user, "anonymous", &format!("withheld{index}")),
        ];
        assert_eq!(
            admin(&user, "Explain", &call)["path"][0]["target"],
            sides[0]
        );
        of_v1 += sides.iter().filter(|side| *side == "rule:v1").count();
        withheld.insert(sides[1].clone());
    }
    assert_eq!(withheld.len(), 2);
    assert_eq!(what_if(&user, &forward("rule:v1=0,v2=1")).len(), of_v1);

    let warning = errors(&user, "rule update main --rule v1=1,v1=0@eu,v2=1@eu");
    assert!(warning.contains("the region \"eu\""), "{warning}");
    assert_eq!(side(&user, "+4950", "elsewhere"), "rule:v1");
    let dry_run = format!("explain --from +4950 --to {NUMBER} --source 127.0.0.1 --region eu");
    assert_eq!(user.run_json(&dry_run)["path"][0]["target"], "rule:v2");
}

#[test]
fn what_if_sees_a_new_destination() {
    let says = |last: &str| {
        let words = "Hello. ".repeat(40);
        let document = format!("<Response><Say>{words}{last}</Say></Response>");
        rule("main", json!({"tandem.voice.twiml": document}))
    };
    let user = user_with(&[says("One.")]);
    Phone::new(user.node.sip, "anna", NUMBER, Codec::Pcmu, 440.0).call();

    assert_eq!(what_if(&user, &says("One.")).len(), 0);
    let mut agent = rule("main", json!({}));
    agent["dispatch_rule"]["room_config"] = json!({"agents": [{"agent_name": "desk"}]});
    for changed in [&says("Two."), &agent] {
        assert_eq!(
            what_if(&user, changed)[0]["changes"],
            json!(["destination"])
        );
    }
    user.write(
        "a.json",
        &json!({"dispatch_rules": [agent["dispatch_rule"]]}),
    );
    let output = user.command("what-if -f a.json").output().expect("it runs");
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(printed.contains("twiml → agent desk"), "{printed}");
}

#[test]
fn target_maps_headers_to_attributes() {
    let redirect = "<Response><Redirect>rule:desk=1,other=0</Redirect></Response>";
    // Before the call has a room, in a room that it keeps, and in one that it leaves.
    for (first, prefix) in [
        (json!({"tandem.route.forward": "rule:desk"}), "call"),
        (json!({"tandem.voice.twiml": redirect}), "call"),
        (json!({"tandem.voice.twiml": redirect}), "desk"),
    ] {
        let mut main = rule("main", first);
        main["rule_options"] = json!({"headers_to_attributes": {"X-Id": "id", "X-Old": "case"}});
        let waits = "<Response><Gather timeout='600'/></Response>";
        let mut desk = rule("desk", json!({"tandem.voice.twiml": waits}));
        desk["dispatch_rule"]["rule"]["dispatch_rule_individual"]["room_prefix"] = prefix.into();
        desk["rule_options"] = json!({"headers_to_attributes": {"X-New": "case"}});
        let user = user_with(&[main, desk, rule("other", json!({}))]);

        let mut anna = Phone::new(user.node.sip, "anna", NUMBER, Codec::Pcmu, 440.0);
        anna.invite(1, "X-Id: 7\r\nX-Old: old\r\nX-New: new\r\n");
        anna.answered(1);

        let attributes = until("the caller has the attribute of the target", || {
            let call = admin(&user, "Explain", &json!({"call_id": anna.call_id()}));
            let path = "/twirp/livekit.RoomService/ListParticipants";
            let room = text(&call, "room_name");
            let bearer = format!("Bearer {}", token_for_room(room));
            let (_, list) = user.node.post_as(&bearer, path, &json!({"room": room}));
            Some(list["participants"][0]["attributes"].clone()).filter(|all| all["case"] == "new")
        });
        assert_eq!(attributes["id"], "7");
        let headers = json!({"X-Id": "7", "X-Old": "old", "X-New": "new"});
        let call = json!({"to": NUMBER, "source": "127.0.0.1", "headers": headers});
        let dry_run = admin(&user, "Explain", &call);
        let is_followed = dry_run["path"][0].is_object();
        let case = if is_followed { "new" } else { "old" };
        assert_eq!(dry_run["attributes"]["case"], case);
    }
}

#[test]
fn codecs_of_a_target_get_a_warning() {
    let user = user_with(&[]);
    let codecs = json!({"codecs": [{"name": "PCMA"}], "only_listed_codecs": true});
    for (name, media, is_warned) in [
        ("desk", &codecs, true),
        ("main", &codecs, false),
        (
            "desk",
            &json!({"encryption": "SIP_MEDIA_ENCRYPT_REQUIRE"}),
            false,
        ),
    ] {
        let mut drafted = rule(name, json!({}))["dispatch_rule"].take();
        drafted["media"] = media.clone();
        user.write("a.json", &json!({"dispatch_rules": [drafted]}));
        let printed = errors(&user, "apply -f a.json --dry-run");
        assert!(!printed.contains("error:"), "{printed}");
        assert_eq!(printed.contains("only a target"), is_warned, "{printed}");
    }
}
