//! A real OpenID provider, and a person at the command line.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Command, Stdio};

use serde_json::Value;
use tandem_test_kit::{ChildProcess, free_port, require, until};
use tempfile::TempDir;

use crate::agents::ROOT;
use crate::support::{Node, TANDEM, send_request};

/// `tests/browsers/sign_in/provider.mjs`, which lists the people. It ends when it is dropped.
pub(super) struct Provider {
    address: SocketAddr,
    _process: ChildProcess,
}

impl Provider {
    /// `console` is the node to whose console the provider may redirect.
    pub(super) fn start(address: SocketAddr, console: SocketAddr) -> Self {
        require("node");
        let installed = Path::new(ROOT).join("target/tools/oidc/installed");
        assert!(installed.exists(), "run cargo xtask setup");
        let issuer = format!("http://{address}");
        let console = format!("http://{console}/console");
        let arguments = ["tests/browsers/sign_in/provider.mjs", &issuer, &console];
        let process = ChildProcess::start("node", &arguments, Path::new(ROOT));
        until("the provider listens", || TcpStream::connect(address).ok());
        Self {
            address,
            _process: process,
        }
    }

    pub(super) fn free_address() -> SocketAddr {
        SocketAddr::from((Ipv4Addr::LOCALHOST, free_port()))
    }

    /// The section `[oidc]` for a provider at this address.
    pub(super) fn section(address: SocketAddr) -> String {
        format!(
            "[oidc]\nissuer = \"http://{address}\"\nclient_id = \"tandem\"\nclient_secret = \"open sesame+\"\n\
             scopes = [\"email\", \"groups\", \"offline_access\"]\n\
             [oidc.roles]\nviewer = [\"support\"]\neditor = [\"voice\"]\n"
        )
    }

    pub(super) fn rotate_key(&self) {
        send_request(self.address, "POST", "/test/rotate", "", "").expect("it answers");
    }

    /// How often the keys were fetched.
    pub(super) fn fetches(&self) -> u64 {
        let answer = send_request(self.address, "GET", "/test/fetches", "", "");
        answer.expect("it answers").1.as_u64().expect("a number")
    }
}

/// A user with a file of contexts, and without an API key.
pub(super) struct Terminal(TempDir);

impl Terminal {
    pub(super) fn new() -> Self {
        Self(tempfile::tempdir().expect("a folder"))
    }

    pub(super) fn signed_in(node: &Node, name: &str) -> Self {
        let terminal = Self::new();
        terminal.login(node, name, "--port=0").expect("signed in");
        terminal
    }

    /// Runs `tandem login`, and visits the address that it prints. Returns its output or its errors.
    pub(super) fn login(&self, node: &Node, name: &str, option: &str) -> Result<String, String> {
        let mut command = self.command(&format!("login --url {} {option}", node.http));
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = child.spawn().expect("it runs");
        let mut stderr = BufReader::new(child.stderr.take().expect("a pipe"));
        let mut errors = String::new();
        stderr.read_line(&mut errors).expect("text");
        if let Some(url) = errors.trim().strip_prefix("sign in at: ") {
            let script = format!("{ROOT}/tests/browsers/sign_in/browse.mjs");
            let visit = Command::new("node").args([&script, url, name]).status();
            if !visit.expect("it runs").success() {
                child.kill().expect("it waits");
            }
        }
        stderr.read_to_string(&mut errors).expect("text");
        let output = child.wait_with_output().expect("it ends");
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        output.status.success().then_some(printed).ok_or(errors)
    }

    /// Returns the output of a command, or its errors.
    pub(super) fn run(&self, line: &str) -> Result<String, String> {
        let output = self.command(line).output().expect("it runs");
        let text = |octets| String::from_utf8_lossy(octets).into_owned();
        let printed = output.status.success().then(|| text(&output.stdout));
        printed.ok_or_else(|| text(&output.stderr))
    }

    /// A field of the saved session.
    pub(super) fn saved(&self, field: &str) -> String {
        let text = fs::read_to_string(self.0.path().join("tandem/contexts.toml"));
        let file: Value = toml::from_str(&text.expect("saved")).expect("TOML");
        let context = &file["contexts"][file["current"].as_str().expect("a context")];
        let value = context["session"][field].as_str();
        value.expect("a session").to_owned()
    }

    pub(super) fn authorization(&self) -> String {
        format!("Bearer {}", self.saved("token"))
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(TANDEM);
        command.args(line.split(' ')).env_clear();
        command.env("XDG_CONFIG_HOME", self.0.path());
        command.env("BROWSER", "/bin/true");
        command
    }
}
