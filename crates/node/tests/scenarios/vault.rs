//! Rotations of the vault key on a single node.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until, until};
use tempfile::TempDir;

use crate::direct;
use crate::failover::{expect_copies, expect_echo};
use crate::keys::key::Key;
use crate::restarts::{refusal, stop, write_key};
use crate::support::{Node, TANDEM, write_node_config};

/// A folder with the configuration, the data and the backups of one node.
struct Site {
    folder: TempDir,
    config: PathBuf,
}

impl Site {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let config = write_node_config(folder.path(), "", "");
        Self { folder, config }
    }

    /// A site whose key is in the file `key`, outside its data.
    fn with_key(key: &str) -> Self {
        let site = Self::new();
        site.set_key(key, "");
        site
    }

    fn set_key(&self, key: &str, settings: &str) {
        let file = self.path("key");
        write_key(&file, key);
        let secrets = format!("[secrets]\nkey_file = \"{}\"\n{settings}", file.display());
        write_node_config(self.folder.path(), "", &secrets);
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn start(&self) -> Node {
        Node::serve(&self.config)
    }

    fn run(&self, node: Option<&Node>, arguments: &[&str]) -> String {
        let output = Command::new(TANDEM)
            .args(arguments)
            .current_dir(self.folder.path())
            .envs(node.map(|node| ("LIVEKIT_URL", format!("http://{}", node.http))))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .output()
            .expect("it runs");
        assert!(output.status.success(), "{arguments:?}: {output:?}");
        String::from_utf8(output.stdout).expect("text")
    }

    /// Returns the id of the new key.
    fn rotate(&self, node: &Node) -> String {
        let rotated = self.run(Some(node), &["vault", "rotate", "-o", "json"]);
        text(&serde_json::from_str::<Value>(&rotated).expect("JSON")["key_id"])
    }

    fn export(&self, id: &str) -> String {
        self.run(None, &["vault", "export", id, "--config", "node.toml"])
    }

    fn restore(&self, backup: &Path) {
        let backup = backup.to_str().expect("a path");
        self.run(None, &["restore", backup, "--config", "node.toml"]);
    }
}

fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}

fn admin(node: &Node, method: &str, request: &Value) -> Value {
    let (status, answer) = node.post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), request);
    assert_eq!(status, 200, "{method}: {answer}");
    answer
}

fn status(node: &Node) -> Value {
    admin(node, "GetVaultStatus", &json!({"count_secrets": true}))
}

fn counts(current: u32, unopened: u32) -> Value {
    json!({"current": current, "earlier": 0, "unopened": unopened})
}

fn create_account(node: &Node, user: &str) {
    let account = json!({"account": {"user": user, "password": "correct horse"}});
    admin(node, "CreateSIPAccount", &account);
}

#[test]
fn pin_dialogue_and_rollback_span_a_rotation() {
    let site = Site::new();
    let node = site.start();
    let rule = node.sip_api("CreateSIPDispatchRule", &direct("echo", "12"));
    let call = json!({"to": "100", "source": "127.0.0.1", "pin": "12"});
    let test = json!({"name": "pin", "call": call, "expect": {"room": "echo"}});
    admin(&node, "RequirePolicyTests", &json!({"tests": [test]}));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    talk_until("the prompt", &mut [&mut phone], |phones| {
        phones[0].loudest() > 5000
    });

    site.rotate(&node);
    site.rotate(&node);
    phone.dial("12#");
    expect_echo(&mut phone);
    let unchanged = admin(&node, "Rollback", &json!({"to": "2"}));
    assert_eq!(unchanged["applied"], false, "{unchanged}");

    admin(&node, "RequirePolicyTests", &json!({}));
    let id = &rule["sip_dispatch_rule_id"];
    node.sip_api(
        "DeleteSIPDispatchRule",
        &json!({"sip_dispatch_rule_id": id}),
    );
    admin(&node, "Rollback", &json!({"to": "1"}));
    assert_eq!(status(&node)["secrets"], counts(1, 0));
    // The rule comes from before the rotations, and is accepted only if its PIN matches.
    admin(&node, "RequirePolicyTests", &json!({"tests": [test]}));
}

#[test]
fn call_from_before_a_rotation_survives_a_crash() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    expect_copies(node.http, "owner", 1);
    admin(&node, "RotateVaultKey", &json!({}));
    drop(node);

    let _node = Node::start(data.path(), &[]);
    phone.follow_reinvite();
    expect_echo(&mut phone);
    phone.bye();
}

#[test]
fn plan_stays_valid_over_a_rotation() {
    let site = Site::new();
    let node = site.start();
    create_account(&node, "ann");
    site.rotate(&node);
    let accounts =
        ["ann", "bob"].map(|user| json!({"account": {"user": user, "password": "correct horse"}}));
    let applied = admin(
        &node,
        "Apply",
        &json!({"draft": {"objects": accounts}, "expected_revision": 1}),
    );
    assert_eq!(applied["unchanged"], 1, "{applied}");
}

#[test]
fn own_key_file_gets_the_new_key() {
    let site = Site::new();
    let node = site.start();
    create_account(&node, "ann");
    let id = site.rotate(&node);
    until("the key file is replaced", || {
        (status(&node)["nodes"][0]["configured_key_id"] == id).then_some(())
    });
    let key = fs::read_to_string(site.path("data/vault.key")).expect("readable");
    assert_eq!(key, site.export(&id));
    drop(node);

    fs::remove_file(site.path("data/vault.keys")).expect("removed");
    assert_eq!(status(&site.start())["secrets"], counts(1, 0));
}

#[test]
fn node_starts_with_the_old_or_the_new_key() {
    let old = "ab".repeat(32);
    let site = Site::with_key(&old);
    let node = site.start();
    create_account(&node, "ann");
    let id = site.rotate(&node);
    drop(node);
    assert_eq!(fs::read_to_string(site.path("key")).expect("readable"), old);
    let new = site.export(&id);
    let ring = fs::read_to_string(site.path("data/vault.keys")).expect("readable");
    assert!(!ring.contains(new.trim()));

    for key in [&old, &new] {
        site.set_key(key, "");
        let node = site.start();
        assert_eq!(status(&node)["secrets"], counts(1, 0));
        stop(node);
    }
    // After a start with the new key, the old one and the disk no longer give it.
    site.set_key(&old, "");
    assert!(refusal(&site.config).contains(&format!("needs {id}")));
}

#[test]
fn each_backup_needs_its_key() {
    let lost = Site::new();
    let node = lost.start();
    lost.run(Some(&node), &["key", "create", "--role", "viewer"]);
    let old = text(&status(&node)["key_id"]);
    lost.run(Some(&node), &["backup", "before"]);
    let new = lost.rotate(&node);
    create_account(&node, "bob");
    lost.run(Some(&node), &["backup", "after"]);
    stop(node);

    for (backup, right, wrong, secrets) in [("before", &old, &new, 1), ("after", &new, &old, 2)] {
        let site = Site::with_key(&lost.export(wrong));
        site.restore(&lost.path(backup));
        let refusal = refusal(&site.config);
        assert!(refusal.contains(&format!("needs {right}")), "{refusal}");
        site.set_key(&lost.export(right), "");
        assert_eq!(status(&site.start())["secrets"], counts(secrets, 0));
    }
}

#[test]
fn lost_key_is_replaced() {
    let site = Site::with_key(&"ab".repeat(32));
    let node = site.start();
    create_account(&node, "ann");
    let lost = site.rotate(&node);
    stop(node);

    site.set_key(&"cd".repeat(32), "accept_new_key = true\n");
    let node = site.start();
    until("another key is in use", || {
        (status(&node)["key_id"] != lost).then_some(())
    });
    create_account(&node, "bob");
    stop(node);

    site.set_key(&"cd".repeat(32), "");
    let node = site.start();
    site.rotate(&node);
    let status = status(&node);
    assert_eq!(status["secrets"], counts(1, 1));
    assert_eq!(status["keys"][2]["id"], lost);
    assert_eq!(status["keys"][2]["state"], "lost");
}

#[test]
fn api_key_of_a_lost_vault_key_neither_signs_nor_counts_as_admin() {
    let site = Site::with_key(&"ab".repeat(32));
    let node = site.start();
    admin(&node, "CreateKey", &json!({"role": "admin"}));
    stop(node);
    site.set_key(&"cd".repeat(32), "accept_new_key = true\n");
    let node = site.start();
    let created = admin(&node, "CreateKey", &json!({"role": "admin"}));
    stop(node);
    let config = fs::read_to_string(&site.config).expect("readable");
    fs::write(&site.config, config.replace("devkey = \"secret\"\n", "")).expect("written");

    let node = site.start();
    let last = Key::of(&created);
    let id = &created["key"]["id"];
    let (_, list) = last.ask(node.http, "ListKeys", &json!({}));
    let mut keys = list["items"].as_array().expect("a list").iter();
    let key = keys.find(|key| key["id"] == *id).expect("listed");
    assert_eq!(key["signing_at_nodes"], json!(["1"]));
    let (_, refusal) = last.ask(node.http, "RevokeKey", &json!({"id": id}));
    assert_eq!(refusal["meta"]["reason"], "last-admin", "{refusal}");
}
