//! Signals and vault keys: a node goes on when it can, and refuses to start when it would do harm.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use serde_json::json;

use crate::support::{Node, TANDEM, write_node_config};

/// An environment variable of refused starts, with a key that no data has.
const OTHER_KEY: &str = "OTHER_KEY";

pub(crate) fn stop(node: Node) {
    node.signal("INT");
    assert_eq!(node.wait(), Some(0));
}

/// Returns the message of a start that fails.
pub(crate) fn refusal(config: &Path) -> String {
    let mut command = Command::new("timeout");
    command
        .args(["60", TANDEM, "serve", "--config"])
        .arg(config)
        .env(OTHER_KEY, "cd".repeat(32));
    let output = command.output().expect("it runs");
    assert_eq!(output.status.code(), Some(1));
    String::from_utf8_lossy(&output.stderr).into_owned()
}

pub(crate) fn write_key(file: &Path, key: &str) {
    fs::write(file, key).expect("written");
    fs::set_permissions(file, fs::Permissions::from_mode(0o600)).expect("set");
}

#[test]
fn sighup_does_not_end_serve() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(folder.path(), "", ""));
    node.signal("HUP");
    // A process that SIGHUP has ended has no exit code.
    stop(node);
}

#[test]
fn start_needs_the_vault_key_of_the_data() {
    let folder = tempfile::tempdir().expect("a folder");
    let config = write_node_config(folder.path(), "", "");
    let key_file = folder.path().join("data/vault.key");
    stop(Node::serve(&config));
    let key = fs::read_to_string(&key_file).expect("created");

    fs::remove_file(&key_file).expect("removed");
    assert!(refusal(&config).contains("vault.key is missing"));
    assert!(!key_file.exists());
    write_key(&key_file, &"ab".repeat(32));
    assert!(refusal(&config).contains("is not the one of the data"));

    write_key(&key_file, &key);
    let node = Node::serve(&config);
    let trunk = json!({"numbers": ["+4930111"], "auth_username": "ann", "auth_password": "long-enough-password"});
    node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    stop(node);
    // As after a restore, only the stored password tells the right key.
    fs::remove_file(folder.path().join("data/log/vault-key-check")).expect("removed");
    write_key(&key_file, &"ab".repeat(32));
    assert!(refusal(&config).contains("is not the one of the data"));

    let accepting = "[secrets]\naccept_new_key = true\n";
    stop(Node::serve(&write_node_config(
        folder.path(),
        "",
        accepting,
    )));
    stop(Node::serve(&write_node_config(folder.path(), "", "")));
}

#[test]
fn restored_node_needs_the_key_of_its_backup() {
    let folder = tempfile::tempdir().expect("a folder");
    let lost = Node::start(&folder.path().join("lost"), &[]);
    let trunk = json!({"numbers": ["+4930111"], "auth_username": "ann", "auth_password": "long-enough-password"});
    lost.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    let configure = |sections: &str| write_node_config(folder.path(), "", sections);
    let config = configure("");
    for arguments in [
        &["backup", "kept"][..],
        &["restore", "kept", "--config", "node.toml"],
    ] {
        let output = Command::new(TANDEM)
            .args(arguments)
            .current_dir(folder.path())
            .env("LIVEKIT_URL", format!("http://{}", lost.http))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .output()
            .expect("it runs");
        assert!(output.status.success(), "{output:?}");
    }
    stop(lost);

    let key_file = folder.path().join("data/vault.key");
    assert!(refusal(&config).contains("vault.key is missing"));
    assert!(!key_file.exists());
    let by_variable = configure(&format!("[secrets]\nkey_env = \"{OTHER_KEY}\"\n"));
    assert!(refusal(&by_variable).contains("OTHER_KEY is not the one of the data"));
    assert!(!key_file.exists());

    // The refused starts must not have bound the data to their key.
    fs::copy(folder.path().join("lost/vault.key"), key_file).expect("copied");
    stop(Node::serve(&configure("")));
}

#[test]
fn dev_keeps_its_certificate_for_the_same_hosts() {
    let folder = tempfile::tempdir().expect("a folder");
    let certificate = |flags: &[&str]| {
        let node = Node::start(folder.path(), flags);
        std::net::TcpStream::connect(node.listener("TLS", true)).expect("it listens");
        // `tandem dev` ends with its terminal, although it has a certificate that SIGHUP could reload.
        node.signal("HUP");
        assert_eq!(node.wait(), None);
        fs::read(folder.path().join("sip-tls.pem")).expect("a certificate")
    };
    let first = certificate(&[]);
    assert_eq!(certificate(&[]), first);
    assert_ne!(certificate(&["--allow-host", "pbx.example"]), first);
}
