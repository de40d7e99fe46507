//! API keys of the log.

mod calls;
mod cluster;
pub(crate) mod key;
mod streams;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jsonwebtoken::{DecodingKey, Validation};
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use self::key::{ADMIN, Key, admin, listed};
use crate::routing::server::Server;
use crate::support::{Node, read_response, send, write_node_config};

#[test]
fn secret_is_shown_once() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let fields = format!(
        "Authorization: {}\r\nIdempotency-Key: first\r\n",
        Key::configured().bearer()
    );
    let create = || {
        let body = json!({"role": "editor", "description": "deploy"}).to_string();
        let sent = send(
            node.http,
            "POST",
            &format!("{ADMIN}/CreateKey"),
            &fields,
            &body,
        );
        sent.and_then(read_response).expect("an answer")
    };
    let key = Key::of(&create().1);

    let (status, repeated) = create();
    assert_eq!((status, &repeated["meta"]["key"]), (409, &json!(key.id)));
    let updated = key.update(node.http, json!({"role": "viewer"}));
    let history = admin(node.http, "ListHistory", &json!({}));
    let change = json!([{"path": "role", "before": "\"editor\"", "after": "\"viewer\""}]);
    assert_eq!(history["entries"][0]["changes"][0]["fields"], change);
    let list = admin(node.http, "ListKeys", &json!({}));
    let export = admin(node.http, "Export", &json!({}));
    for answer in [repeated, updated, history, list, export] {
        assert!(!answer.to_string().contains(&key.secret), "{answer}");
    }
}

#[test]
fn revoked_key_fails_in_every_api_and_locks_nobody_out() {
    let data = tempfile::tempdir().expect("a folder");
    let config = write_node_config(data.path(), "", "[api.source_limits]\nauth_failures = 1\n");
    let node = Node::serve(&config);
    let key = Key::create(node.http, &json!({"role": "editor"}));
    let videosdk = key.sign(json!({"apikey": key.id, "permissions": ["allow_join"]}));
    let twilio = format!(
        "Basic {}",
        STANDARD.encode(format!("{}:{}", key.id, key.secret))
    );
    let unknown_call = format!("/2010-04-01/Accounts/{}/Calls/SCL_unknown.json", key.id);
    let statuses = |node: &Node| {
        [
            key.read(node.http),
            node.get_as(&videosdk, "/v2/sip/inbound-gateways").0,
            node.get_as(&twilio, &unknown_call).0,
        ]
    };
    assert_eq!(statuses(&node), [200, 200, 404]);

    key.revoke(node.http);
    assert_eq!([statuses(&node), statuses(&node)], [[401; 3]; 2]);
    let undone = Key::configured().ask(node.http, "Rollback", &json!({"undo": 2}));
    assert_eq!(undone.1["meta"]["field"], "undo");
    admin(node.http, "Rollback", &json!({"to": "1"}));
    drop(node);
    let node = Node::serve(&config);
    assert_eq!(statuses(&node), [401; 3]);
    assert_eq!(listed(node.http, &key.id)["state"], "revoked");
}

#[test]
fn limits_change_without_a_restart() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let limits = json!({"deny_changes": true, "allowed_trunks": ["ST_other"]});
    let key = Key::create(node.http, &json!({"role": "editor", "limits": limits}));
    let ask = |method: &str, body: Value| {
        node.post_as(
            &key.bearer(),
            &format!("/twirp/livekit.SIP/{method}"),
            &body,
        )
    };
    let trunk = json!({"trunk": {"address": "127.0.0.1:9", "numbers": ["+4930111"]}});
    assert_eq!(ask("CreateSIPOutboundTrunk", trunk.clone()).0, 403);

    key.update(node.http, json!({"limits": {"deny_changes": false}}));
    let (status, trunk) = ask("CreateSIPOutboundTrunk", trunk);
    assert_eq!(status, 200, "{trunk}");
    let call = json!({"sip_trunk_id": trunk["sip_trunk_id"], "sip_call_to": "+4930222", "room_name": "meeting"});
    let (_, refused) = ask("CreateSIPParticipant", call);
    assert_eq!(refused["meta"]["reason"], "trunk-not-allowed", "{refused}");

    key.update(node.http, json!({"limits": {"connections": 1}}));
    let _watch = streams::Watch::open(node.http, &key);
    assert_eq!(key.read(node.http), 429);
    key.update(node.http, json!({"limits": {"connections": 1_000}}));
    assert_eq!(key.read(node.http), 200);
    key.update(
        node.http,
        json!({"limits": {"connections": 0, "requests_per_second": 1}}),
    );
    until("the limit", || (key.read(node.http) == 429).then_some(()));
}

#[test]
fn node_without_configured_keys() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = "[webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n";
    let config = write_node_config(data.path(), "", sections);
    let node = Node::serve(&config);
    let key = Key::create(node.http, &json!({"role": "admin"}));
    let server = Server::start();
    let attributes = json!({"tandem.route.url": server.url(), "tandem.route.timeout": "10s"});
    let rule =
        json!({"rule": {"dispatchRuleDirect": {"roomName": "meeting"}}, "attributes": attributes});
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    let (status, refused) = key.ask(node.http, "RevokeKey", &json!({"id": "devkey"}));
    assert_eq!(
        (status, &refused["meta"]["reason"]),
        (412, &json!("configured-key"))
    );
    drop(node);
    let text = std::fs::read_to_string(&config).expect("readable");
    std::fs::write(&config, text.replace("devkey = \"secret\"\n", "")).expect("written");
    let node = Node::serve(&config);

    let expect_signature_of = |key: &Key| {
        let phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
        phone.invite(1, "");
        let secret = DecodingKey::from_secret(key.secret.as_bytes()).expect("a secret");
        let asked = server.next();
        let token = jsonwebtoken::decode::<Value>(
            &asked.headers["authorization"],
            &secret,
            &Validation::default(),
        );
        assert_eq!(token.expect("a valid token").claims["iss"], key.id);
        asked.answer(&json!({}));
    };
    expect_signature_of(&key);
    let (_, marked) = key.ask(
        node.http,
        "CreateKey",
        &json!({"role": "application", "signs": true}),
    );
    expect_signature_of(&Key::of(&marked));
    let (status, refused) = key.ask(node.http, "RevokeKey", &json!({"id": key.id}));
    assert_eq!(
        (status, &refused["meta"]["reason"]),
        (412, &json!("last-admin"))
    );
}
