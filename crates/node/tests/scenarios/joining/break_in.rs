//! The steps of docs/security/break-in.md end everything that a stolen node has.

use std::fs;
use std::net::SocketAddr;

use md5::{Digest as _, Md5};
use serde_json::Value;
use tandem_rtp_proto::Codec;
use tandem_test_kit::Phone;

use super::hosts::Hosts;
use super::join_secrets::{NEXT_SECRET, SECRET, change_secrets};

const GUIDE: &str = include_str!("../../../../../docs/security/break-in.md");
/// The host whose directory the thief has. It is also the id of its node.
const STOLEN: u8 = 3;
const STOLEN_PASSWORD: &str = "stolen-password";
const NEW_PASSWORD: &str = "another-password";

#[test]
fn documented_break_in_at_a_voter() {
    let (mut hosts, token) = two_voters();
    hosts.join(STOLEN, &token);
    let keys = configure(&hosts, &["application", "admin"]);
    hosts.kill(STOLEN);

    follow_guide(&hosts, "A voter");

    expect_no_access(&hosts, &keys);
    hosts.start_joining(STOLEN, &token, &[]);
    expect_no_return(&mut hosts, &token);
}

#[test]
fn documented_break_in_at_a_gateway() {
    let (mut hosts, token) = two_voters();
    hosts.start_joining_by_secret(STOLEN, 1, SECRET, &[]);
    hosts.wait_until_ready(STOLEN);
    let keys = configure(&hosts, &["application"]);
    hosts.kill(STOLEN);

    follow_guide(&hosts, "A gateway");

    expect_no_access(&hosts, &keys);
    hosts.start_joining_by_secret(STOLEN, 1, SECRET, &[]);
    expect_no_return(&mut hosts, &token);
}

/// Returns a cluster that accepts `SECRET`, and a voter's token that has uses left.
fn two_voters() -> (Hosts, String) {
    let mut hosts = Hosts::new();
    let secrets = hosts.file("gateways", SECRET);
    hosts.found_with(1, &format!("join_secret_file = {secrets:?}\n"));
    let token = hosts.tandem("cluster token create --role voter --uses 10");
    hosts.join(2, &token);
    (hosts, token)
}

/// Creates passwords, and keys of these roles, and checks that they work. Returns the options that select each key.
fn configure(hosts: &Hosts, roles: &[&str]) -> Vec<String> {
    hosts.wait_until_joined(3);
    let trunk =
        format!("--name carrier --numbers 100 --auth-user carrier --auth-pass {STOLEN_PASSWORD}");
    let carrier = hosts.ip(9);
    hosts.tandem(&format!("trunk in create {trunk}"));
    hosts.tandem(&format!("trunk out create {trunk} --address {carrier}"));
    hosts.tandem(&format!("account create ann --password {STOLEN_PASSWORD}"));
    hosts.tandem("rule create --name all --direct echo");
    for user in ["carrier", "ann"] {
        expect_call(hosts, user, STOLEN_PASSWORD);
    }
    let create_key = |role: &&str| {
        let created = hosts.json(&format!("key create --role {role}"));
        let (id, secret) = (text(&created["key"]["id"]), text(&created["secret"]));
        let options = format!("--api-key {id} --api-secret {secret}");
        hosts.tandem(&format!("rule list {options}"));
        options
    };
    roles.iter().map(create_key).collect()
}

/// Runs the commands of the steps that the guide's table lists in this row.
fn follow_guide(hosts: &Hosts, row: &str) {
    let (_, cells) = GUIDE.split_once(&format!("| {row} | ")).expect("the row");
    let (numbers, _) = cells.split_once(" |").expect("its steps");
    for number in numbers.split(", ") {
        let (_, rest) = GUIDE
            .split_once(&format!("\n{number}. "))
            .expect("the step");
        let lines = rest.lines().skip(1);
        let step = lines.take_while(|line| line.is_empty() || line.starts_with(' '));
        let old_keys = listed(hosts, "key list");
        for line in step.map(str::trim) {
            if let Some(command) = line.strip_prefix("tandem ") {
                run(hosts, command, &old_keys);
            } else if line.starts_with("openssl rand") {
                change_secrets(hosts, NEXT_SECRET);
            }
        }
    }
}

/// Runs a command of the guide, once for each object that its placeholder stands for.
fn run(hosts: &Hosts, command: &str, old_keys: &[Value]) {
    let run_for_each = |placeholder: &str, objects: &[Value]| {
        for object in objects {
            hosts.tandem(&command.replace(placeholder, text(&object["id"])));
        }
    };
    if command == "key create --role admin" {
        // Later commands read their key from this file.
        fs::write(hosts.data(1).join("admin.env"), hosts.tandem(command)).expect("written");
    } else if command.contains("OLD_ADMIN_KEY") {
        let admins = old_keys.iter().filter(|key| key["role"] == "admin");
        run_for_each("OLD_ADMIN_KEY", &admins.cloned().collect::<Vec<_>>());
    } else if command.contains("OLD_KEY") {
        run_for_each("OLD_KEY", old_keys);
    } else if command.contains("TOKEN") {
        run_for_each("TOKEN", &listed(hosts, "cluster token list"));
    } else {
        let command = command
            .replace("NODE", &STOLEN.to_string())
            .replace("ACCOUNT", "ann")
            .replace("TRUNK", "carrier")
            .replace("PASSWORD", NEW_PASSWORD);
        hosts.tandem(&command);
    }
}

/// Checks that the stolen keys and passwords neither sign in nor place a call.
fn expect_no_access(hosts: &Hosts, keys: &[String]) {
    for key in keys {
        for command in [
            "rule list",
            "call create --trunk carrier --to 200 --room stolen",
        ] {
            let refused = hosts.try_tandem(&format!("{command} {key}"));
            let error = String::from_utf8_lossy(&refused.stderr);
            assert!(error.contains("it is revoked"), "{command}: {error}");
        }
    }
    for (user, status) in [("carrier", 403), ("ann", 401)] {
        let phone = invite(hosts, user, STOLEN_PASSWORD);
        let response = phone.expect("a final response", |message| {
            message.status() >= 200 && message.cseq().is_ok_and(|cseq| cseq.sequence == 2)
        });
        assert_eq!(response.status(), status, "{user}");
    }
    expect_call(hosts, "carrier", NEW_PASSWORD);
}

/// Checks that the stolen directory, whose node has just been started, does not join, and that its token and secret admit no other.
fn expect_no_return(hosts: &mut Hosts, stolen_token: &str) {
    hosts.expect_refusal(STOLEN, "was removed from the cluster");
    let new_token = hosts.tandem("cluster token create --role voter");
    hosts.start_joining(STOLEN, &new_token, &[]);
    hosts.expect_refusal(STOLEN, "was removed from the cluster");
    hosts.start_joining(4, stolen_token, &[]);
    hosts.expect_refusal(4, "pins a CA that has been replaced");
    hosts.start_joining_by_secret(5, 1, SECRET, &[]);
    hosts.expect_refusal(5, "does not accept this join secret");
    hosts.wait_for_members(&[1, 2]);

    let vault = hosts.json("vault status");
    let has_vault_key = |host| {
        let (id, dir) = (text(&vault["key_id"]), hosts.data(host));
        let export = format!("vault export {id} --data-dir {}", dir.display());
        hosts.try_tandem(&export).status.success()
    };
    assert_eq!([1, STOLEN].map(has_vault_key), [true, false]);
}

fn expect_call(hosts: &Hosts, user: &str, password: &str) {
    let mut phone = invite(hosts, user, password);
    phone.answered(2);
    phone.bye();
}

/// Calls the first node, and answers its challenge with a second INVITE.
fn invite(hosts: &Hosts, user: &str, password: &str) -> Phone {
    let gateway = SocketAddr::new(hosts.ip(1), 5060);
    let mut phone = Phone::new(gateway, user, "100", Codec::Pcmu, 440.0);
    phone.invite(1, "");
    let challenge = phone.expect("a challenge", |message| {
        matches!(message.status(), 401 | 407)
    });
    phone.acknowledge(&challenge, 1);
    let field = challenge
        .header_by_text(b"Proxy-Authenticate")
        .or_else(|| challenge.header_by_text(b"WWW-Authenticate"))
        .expect("a challenge");
    let quoted: Vec<_> = std::str::from_utf8(field)
        .expect("text")
        .split('"')
        .collect();
    let (realm, nonce) = (quoted[1], quoted[3]);
    let uri = format!("sip:100@{gateway}");
    let md5 = |text: String| format!("{:x}", Md5::digest(text));
    let secret = md5(format!("{user}:{realm}:{password}"));
    let request = md5(format!("INVITE:{uri}"));
    let response = md5(format!("{secret}:{nonce}:{request}"));
    let credentials = format!(
        "username={user:?}, realm={realm:?}, nonce={nonce:?}, uri={uri:?}, response={response:?}"
    );
    phone.invite(2, &format!("Proxy-Authorization: Digest {credentials}\r\n"));
    phone
}

fn listed(hosts: &Hosts, command: &str) -> Vec<Value> {
    let list = hosts.json(command);
    list["items"].as_array().expect("a list").clone()
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}
