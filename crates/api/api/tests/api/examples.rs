//! JSON bodies copied from LiveKit's documentation, with `null`, camel case and trailing commas.

use http::StatusCode;
use serde_json::{Value, json};

use crate::support::{Servers, is_id};

/// Bodies of `CreateSIPDispatchRule` in both forms, and the rule in the response.
fn rules() -> Vec<(&'static str, Value)> {
    let individual = json!({"dispatch_rule_individual": {"room_prefix": "call-", "pin": "", "no_randomness": false}});
    let direct = json!({"dispatch_rule_direct": {"room_name": "open-room", "pin": ""}});
    let callee =
        json!({"dispatch_rule_callee": {"room_prefix": "number-", "pin": "", "randomize": false}});
    vec![
        (
            r#"{"dispatch_rule": {"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}, "name": "My rule",
                "roomConfig": {"agents": [{"agentName": "inbound-agent", "metadata": "job"}]}}}"#,
            individual.clone(),
        ),
        (
            r#"{"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}, "name": "My rule",
                "roomConfig": {"agents": [{"agentName": "inbound-agent", "metadata": "job"}]}}"#,
            individual.clone(),
        ),
        (
            r#"{"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "open-room"}}, "name": "My rule"}}"#,
            direct.clone(),
        ),
        (
            r#"{"rule": {"dispatchRuleDirect": {"roomName": "open-room"}}, "name": "My rule"}"#,
            direct,
        ),
        (
            r#"{"dispatch_rule": {"trunk_ids": [], "rule": {"dispatchRuleDirect": {"roomName": "safe-room",
                "pin": "12345"}}, "name": "My rule"}}"#,
            json!({"dispatch_rule_direct": {"room_name": "safe-room", "pin": "12345"}}),
        ),
        (
            r#"{"dispatch_rule": {"rule": {"dispatchRuleCallee": {"roomPrefix": "number-", "randomize": false}},
                "name": "My rule"}}"#,
            callee,
        ),
        (
            r#"{"dispatch_rule": {"attributes": {"<key_name1>": "<value1>", "<key_name2>": "<value2>"},
                "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}, "name": "My rule"}}"#,
            individual.clone(),
        ),
        (
            r#"{"metadata": "{\"is_internal\": true}", "trunkIds": null,
                "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}, "name": "My rule"}"#,
            individual,
        ),
        (
            r#"{"name": "My rule", "rule": {"dispatchRuleCallee": {"roomPrefix": "number-", "randomize": false,
                "pin": "1234"}}}"#,
            json!({"dispatch_rule_callee": {"room_prefix": "number-", "pin": "1234", "randomize": false}}),
        ),
        (
            r#"{"name": "My rule", "rule": {"dispatchRuleIndividual": {"roomPrefix": "caller-room"}},
                "trunkIds": ["<trunk-id1>", "<trunk-id2>"], "hidePhoneNumber": false,
                "metadata": "{\"is_internal\": true}",
                "attributes": {"<replaced_key_name1>": "<replaced_value1>", "<replaced_key_name2>": "<replaced_value2>",
                }
            }"#,
            json!({"dispatch_rule_individual": {"room_prefix": "caller-room", "pin": "", "no_randomness": false}}),
        ),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rule_examples() {
    let servers = Servers::start().await;
    for (body, rule) in rules() {
        let reply = servers
            .post("livekit.SIP/CreateSIPDispatchRule", body)
            .await;
        assert_eq!(reply.status, StatusCode::OK, "{body}: {}", reply.text());
        let created = reply.json();
        assert!(is_id(&created["sip_dispatch_rule_id"], "SDR_"), "{created}");
        assert_eq!(
            (&created["rule"], &created["name"]),
            (&rule, &json!("My rule"))
        );
        let listed = servers.sip("ListSIPDispatchRule", &json!({})).await;
        assert_eq!(listed, json!({"items": [created]}));
        let id = json!({"sipDispatchRuleId": created["sip_dispatch_rule_id"]});
        assert_eq!(servers.sip("DeleteSIPDispatchRule", &id).await, created);
    }
    assert_eq!(
        servers.sip("ListSIPDispatchRule", &json!({})).await,
        json!({"items": []})
    );
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rule_fields() {
    let servers = Servers::start().await;
    let body = rules()[0].0;
    let created = servers
        .post("livekit.SIP/CreateSIPDispatchRule", body)
        .await
        .json();
    let expected = json!({
        "sip_dispatch_rule_id": created["sip_dispatch_rule_id"],
        "rule": {"dispatch_rule_individual": {"room_prefix": "call-", "pin": "", "no_randomness": false}},
        "trunk_ids": [], "hide_phone_number": false, "name": "My rule", "metadata": "", "inbound_numbers": [],
        "numbers": [], "attributes": {}, "room_preset": "", "krisp_enabled": false, "agent_split": null,
        "media_encryption": "SIP_MEDIA_ENCRYPT_DISABLE",
        "media": {"only_listed_codecs": false, "codecs": [], "drop_audio_during_dtmf": false},
        "room_config": {
            "name": "", "empty_timeout": 0, "departure_timeout": 0, "max_participants": 0, "egress": null,
            "min_playout_delay": 0, "max_playout_delay": 0, "sync_streams": false, "metadata": "", "tags": {},
            "agents": [{"agent_name": "inbound-agent", "metadata": "job", "restart_policy": "JRP_ON_FAILURE",
                "deployment": "", "attributes": {}}],
        },
        "created_at": created["created_at"], "updated_at": created["created_at"],
    });
    assert_eq!(created, expected);
    let at = created["created_at"].as_str().expect("a time");
    assert!(at.ends_with('Z') && at.len() >= 20, "{at}");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn room_egress() {
    let servers = Servers::start().await;
    let egress = json!({"room": {
        "room_name": "desk", "layout": "speaker", "audio_only": true, "audio_mixing": "DUAL_CHANNEL_AGENT",
        "preset": "H264_1080P_30",
        "file_outputs": [{"file_type": "OGG", "filepath": "{room_name}.ogg",
            "s3": {"access_key": "a", "secret": "s3cret", "bucket": "b"}}],
    }});
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "desk"}},
        "room_config": {"egress": egress}}});
    let created = servers.sip("CreateSIPDispatchRule", &rule).await;
    let listed = servers.sip("ListSIPDispatchRule", &json!({})).await;
    assert_eq!(listed["items"][0], created);
    let stored = &created["room_config"]["egress"]["room"];
    for (name, value) in egress["room"].as_object().expect("an object") {
        if name != "file_outputs" {
            assert_eq!(&stored[name], value, "{name}");
        }
    }
    let output = &stored["file_outputs"][0];
    assert_eq!(
        (&output["filepath"], &output["s3"]["secret"]),
        (&json!("{room_name}.ogg"), &json!(""))
    );
    assert!(!servers.data_holds("s3cret"), "it is sealed on disk");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trunk_examples() {
    let servers = Servers::start().await;
    let flat = json!({"name": "My trunk", "numbers": ["+15105550100"]});
    for body in [flat.clone(), json!({"trunk": flat})] {
        let created = servers.sip("CreateSIPInboundTrunk", &body).await;
        assert!(is_id(&created["sip_trunk_id"], "ST_"), "{created}");
        let listed = servers.sip("ListSIPInboundTrunk", &json!({})).await;
        assert_eq!(listed, json!({"items": [created]}));
        let id = json!({"sip_trunk_id": created["sip_trunk_id"]});
        let read = servers.sip("GetSIPInboundTrunk", &id).await;
        assert_eq!(read, json!({"trunk": created}));
        servers.sip("DeleteSIPTrunk", &id).await;
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rule_update_and_replace() {
    let servers = Servers::start().await;
    let created = servers
        .sip(
            "CreateSIPDispatchRule",
            &json!({"dispatch_rule": {"name": "first", "attributes": {"a": "1", "b": "2"},
            "rule": {"dispatchRuleDirect": {"roomName": "open-room"}}}}),
        )
        .await;
    let id = &created["sip_dispatch_rule_id"];
    let update = json!({"sip_dispatch_rule_id": id, "update": {
        "trunkIds": {"add": ["<trunk-id1>", "<trunk-id2>"]}, "metadata": "m", "attributes": {"a": "", "c": "3"}}});
    let updated = servers.sip("UpdateSIPDispatchRule", &update).await;
    assert_eq!(updated["trunk_ids"], json!(["<trunk-id1>", "<trunk-id2>"]));
    assert_eq!(updated["attributes"], json!({"b": "2", "c": "3"}));
    assert_eq!(
        (&updated["name"], &updated["rule"]),
        (&created["name"], &created["rule"])
    );
    assert_eq!(updated["created_at"], created["created_at"]);
    assert_ne!(updated["updated_at"], created["updated_at"]);
    let replace = json!({"sip_dispatch_rule_id": id, "replace": {"name": "second",
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "caller-room"}}}});
    let replaced = servers.sip("UpdateSIPDispatchRule", &replace).await;
    assert_eq!(replaced["name"], "second");
    assert_eq!(
        (&replaced["trunk_ids"], &replaced["attributes"]),
        (&json!([]), &json!({}))
    );
    assert_eq!(&replaced["sip_dispatch_rule_id"], id);
    servers.stop().await;
}
