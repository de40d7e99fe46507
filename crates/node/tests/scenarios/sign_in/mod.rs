//! People sign in to the console and the command line, at a real OpenID provider.

mod support;

use std::fs::OpenOptions;
use std::io::{Read as _, Write as _};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::thread;
use std::time::Instant;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};
use tempfile::TempDir;

use self::support::{Provider, Terminal};
use crate::cluster::Cluster;
use crate::direct;
use crate::support::{Node, send, write_node_config};
use crate::web_clients::Script;

const CREATE_TRUNK: &str =
    "trunk in create --name hotline --numbers +4930222 --allowed-addresses 127.0.0.0/8";

/// The files of a node whose provider has a free address.
struct Site {
    _folder: TempDir,
    config: PathBuf,
    provider: SocketAddr,
}

impl Site {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let provider = Provider::free_address();
        Self {
            config: write_node_config(folder.path(), "", &Provider::section(provider)),
            _folder: folder,
            provider,
        }
    }

    fn start_node(&self) -> Node {
        Node::serve(&self.config)
    }

    fn start_provider(&self) -> Provider {
        // These tests have no console.
        Provider::start(self.provider, self.provider)
    }
}

#[track_caller]
fn assert_fails(outcome: Result<String, String>, cause: &str) {
    let errors = outcome.expect_err(cause);
    assert!(errors.contains(cause), "{errors}");
}

#[test]
#[ignore = "needs Node.js and Chromium"]
fn viewer_and_editor_in_the_console() {
    let mut cluster = Cluster::start();
    let http = cluster.http(1);
    let provider = SocketAddr::new(http.ip(), 9000);
    let _provider = Provider::start(provider, http);
    // Only a follower knows the provider, so the name must travel with the forwarded write.
    cluster.stop(1);
    let config = cluster.path().join("1.toml");
    let mut config = OpenOptions::new().append(true).open(config).expect("open");
    write!(config, "{}", Provider::section(provider)).expect("written");
    cluster.restart(1);

    Script::start_behind(http, http, cluster.path(), "console_sign_in.mjs", "").wait();

    let export = cluster.tandem(1, &["history", "export"]);
    assert!(export.contains("\"oidc:erin@example.com\""), "{export}");
    assert!(!export.contains("vera"), "{export}");
}

#[test]
#[ignore = "needs Node.js"]
fn command_line_with_browser_and_device() {
    let site = Site::new();
    let _provider = site.start_provider();
    let node = site.start_node();
    let viewer = Terminal::signed_in(&node, "vera");
    let editor = Terminal::new();
    editor.login(&node, "erin", "--device").expect("signed in");

    let whoami = viewer.run("whoami").expect("known");
    assert_eq!(
        whoami,
        "Signed in as vera@example.com with the role viewer.\n"
    );
    assert_fails(viewer.run(CREATE_TRUNK), "needs the role editor");
    editor.run(CREATE_TRUNK).expect("allowed");
    let history = viewer.run("history").expect("allowed");
    assert!(history.contains("By oidc:erin@example.com"), "{history}");

    let refresh = json!({ "refresh_token": editor.saved("refresh_token") });
    editor.run("logout").expect("signed out");
    assert_fails(editor.run("whoami"), "tandem login");
    let (status, error) = node.post_as("", "/v1/sign-in/refresh", &refresh);
    assert_eq!(status, 403, "{error}");
}

#[test]
#[ignore = "needs Node.js"]
fn refused_people_learn_the_cause() {
    let site = Site::new();
    let _provider = site.start_provider();
    let node = site.start_node();
    let login = |name| Terminal::new().login(&node, name, "--port=0");

    assert_fails(login("nora"), "[\"sales\"] is in [oidc.roles]");
    assert_fails(login("otto"), "not only into userinfo");
    assert_fails(login("stranger"), "access_denied");
    // She has entered the address of a colleague.
    let printed = login("mallory").expect("signed in");
    assert!(printed.starts_with("Signed in as mallory "), "{printed}");
}

#[test]
#[ignore = "needs Node.js"]
fn stream_ends_and_session_is_renewed() {
    let site = Site::new();
    let _provider = site.start_provider();
    let node = site.start_node();
    let terminal = Terminal::signed_in(&node, "brian");
    let first = terminal.authorization();

    let fields = format!("Authorization: {first}\r\n");
    let mut stream = send(node.http, "GET", "/v1/watch", &fields, "").expect("sent");
    let mut events = String::new();
    stream.read_to_string(&mut events).expect("it ends");
    assert!(events.contains("has expired"), "{events}");
    let (status, text) = node.get_as(&first, "/v1/whoami");
    assert_eq!(status, 401, "{text}");

    // The provider ends the session if two commands send the same refresh token.
    thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| terminal.run("whoami").expect("renewed"));
        }
    });
}

#[test]
#[ignore = "needs Node.js"]
fn new_keys_are_fetched_and_forged_ones_rarely() {
    let site = Site::new();
    let provider = site.start_provider();
    let node = site.start_node();
    let other_folder = tempfile::tempdir().expect("a folder");
    let section = Provider::section(site.provider);
    let other_node = Node::serve(&write_node_config(other_folder.path(), "", &section));
    let before = Terminal::signed_in(&other_node, "vera").authorization();

    provider.rotate_key();
    let after = Terminal::signed_in(&node, "erin").authorization();

    // On a busy machine, the fetch may take longer than one request waits.
    until("the other node has the new key", || {
        (other_node.get_as(&after, "/v1/whoami").0 == 200).then_some(())
    });
    assert_eq!(other_node.get_as(&before, "/v1/whoami").0, 200);

    let begun = Instant::now();
    let fetches = provider.fetches();
    let (_, rest) = after.split_once('.').expect("a token");
    for number in 0..20 {
        let header = json!({"alg": "RS256", "kid": number.to_string()});
        let header = URL_SAFE_NO_PAD.encode(header.to_string());
        let (_, text) = node.get_as(&format!("Bearer {header}.{rest}"), "/v1/whoami");
        assert!(text.to_string().contains("key id"), "{text}");
    }
    let caused = provider.fetches() - fetches;
    assert!(caused <= 1 + begun.elapsed().as_secs() / 10, "{caused}");
}

#[test]
#[ignore = "needs Node.js"]
fn provider_is_away() {
    let site = Site::new();
    let node = site.start_node();
    let login = Terminal::new().login(&node, "erin", "--port=0");
    assert_fails(login, "cannot be reached");
    let provider = site.start_provider();
    let terminal = Terminal::new();
    until("the node finds the provider", || {
        terminal.login(&node, "erin", "--port=0").ok()
    });

    drop(provider);
    terminal.run(CREATE_TRUNK).expect("still signed in");
    drop(node);
    let node = site.start_node();

    let (_, whoami) = node.get_as(&terminal.authorization(), "/v1/whoami");
    assert_eq!(whoami["role"], Value::from("editor"), "{whoami}");
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    Phone::new(node.sip, "anna", "+4930222", Codec::Pcmu, 440.0).call();
}
