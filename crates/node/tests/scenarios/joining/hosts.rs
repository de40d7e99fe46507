//! Nodes that found and join clusters, each on its own address with the default ports.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};

use serde_json::Value;
use tandem_test_kit::{Net, Turn, until, wait_until};

use crate::support::{TANDEM, send_request};

/// Hosts by number. Host 1 founds the cluster.
pub(super) struct Hosts {
    dir: tempfile::TempDir,
    net: Net,
    running: BTreeMap<u8, Child>,
    /// The host that gets commands, and at which nodes join.
    entry: u8,
    _turn: Turn,
}

impl Hosts {
    /// Hosts on which nothing runs.
    pub(super) fn new() -> Self {
        Self {
            dir: tempfile::tempdir().expect("a folder"),
            net: Net::claim(),
            running: BTreeMap::new(),
            entry: 1,
            _turn: Turn::for_cluster(),
        }
    }

    /// Founds a cluster on host 1, which removes gateways after 5 s.
    pub(super) fn founded() -> Self {
        let mut hosts = Self::new();
        hosts.found(1);
        hosts
    }

    pub(super) fn found(&mut self, host: u8) {
        self.found_with(host, "");
    }

    /// `settings` continue the section `[cluster]`.
    pub(super) fn found_with(&mut self, host: u8, settings: &str) {
        let file = self.file(
            "init.toml",
            &format!("[cluster]\nremove_gateways_after = \"5s\"\n{settings}"),
        );
        self.serve(host, &["--init", "--config", &file]);
        self.wait_until_ready(host);
    }

    /// Sends later commands and joins to this host, in place of host 1.
    pub(super) fn enter_at(&mut self, host: u8) {
        self.entry = host;
    }

    /// Writes a file, and returns its path.
    pub(super) fn file(&self, name: &str, text: &str) -> String {
        let path = self.dir.path().join(name);
        fs::write(&path, text).expect("written");
        path.display().to_string()
    }

    pub(super) fn ip(&self, host: u8) -> IpAddr {
        self.net.ip(host)
    }

    pub(super) fn url(&self, host: u8) -> String {
        format!("http://{}:7880", self.ip(host))
    }

    pub(super) fn cluster_address(&self, host: u8) -> String {
        format!("{}:7883", self.ip(host))
    }

    pub(super) fn data(&self, host: u8) -> PathBuf {
        self.dir.path().join(format!("data-{host}"))
    }

    /// Starts `tandem serve`, after it has killed the host's former process.
    pub(super) fn serve(&mut self, host: u8, arguments: &[&str]) {
        self.kill(host);
        let output = File::create(self.dir.path().join(format!("{host}.log"))).expect("created");
        let child = Command::new(TANDEM)
            .args(["serve", "--bind", &self.ip(host).to_string(), "--data-dir"])
            .arg(self.data(host))
            .args(arguments)
            .stdin(Stdio::null())
            .stdout(output.try_clone().expect("a file"))
            .stderr(output)
            .spawn();
        self.running.insert(host, child.expect("it starts"));
    }

    /// Starts a node that joins at the entry host.
    pub(super) fn start_joining(&mut self, host: u8, token: &str, more: &[&str]) {
        let url = self.url(self.entry);
        self.serve(host, &[&["--join", &url, "--token", token], more].concat());
    }

    /// Starts a node that joins with a secret, at the port between nodes of the host `entry`.
    pub(super) fn start_joining_by_secret(
        &mut self,
        host: u8,
        entry: u8,
        secret: &str,
        more: &[&str],
    ) {
        let file = self.file(&format!("secret-{host}"), secret);
        let address = self.cluster_address(entry);
        self.serve(
            host,
            &[&["--join", &address, "--join-secret-file", &file], more].concat(),
        );
    }

    pub(super) fn join(&mut self, host: u8, token: &str) {
        self.start_joining(host, token, &[]);
        self.wait_until_ready(host);
    }

    pub(super) fn wait_until_ready(&mut self, host: u8) {
        let http = SocketAddr::new(self.ip(host), 7880);
        wait_until("the node is ready", || {
            assert_eq!(self.exit_code(host), None, "{}", self.output(host));
            let answer = send_request(http, "GET", "/readyz", "", "");
            self.output(host).contains("is ready") && answer.is_ok_and(|(status, _)| status == 200)
        });
    }

    pub(super) fn wait_for_output(&self, host: u8, text: &str) {
        wait_until(text, || self.output(host).contains(text));
    }

    /// Waits until a node has ended with exit code 1, and checks that it has named this cause.
    #[track_caller]
    pub(super) fn expect_refusal(&mut self, host: u8, cause: &str) {
        let code = until("the node ends", || self.exit_code(host));
        let output = self.output(host);
        assert_eq!(code, 1, "{output}");
        assert!(output.contains(cause), "no {cause:?} in {output}");
    }

    fn exit_code(&mut self, host: u8) -> Option<i32> {
        let child = self.running.get_mut(&host).expect("it was started");
        child.try_wait().expect("a child")?.code()
    }

    pub(super) fn output(&self, host: u8) -> String {
        fs::read_to_string(self.dir.path().join(format!("{host}.log"))).expect("a log")
    }

    pub(super) fn kill(&mut self, host: u8) {
        if let Some(mut child) = self.running.remove(&host) {
            // The process may have ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Stops a node in good order, and returns its exit code.
    pub(super) fn terminate(&mut self, host: u8) -> i32 {
        self.signal(host, "TERM");
        until("the node ends", || self.exit_code(host))
    }

    /// Sends a signal, such as `STOP` or `CONT`.
    pub(super) fn signal(&self, host: u8, name: &str) {
        let id = self.running[&host].id().to_string();
        let sent = Command::new("kill")
            .args([&format!("-{name}"), &id])
            .status();
        assert!(sent.expect("kill runs").success());
    }

    /// Runs a command at the entry host with the key that `--init` has made.
    pub(super) fn try_tandem(&self, command: &str) -> Output {
        let lines = fs::read_to_string(self.data(1).join("admin.env")).expect("the first key");
        let variables = lines
            .lines()
            .filter_map(|line| line.strip_prefix("export ")?.split_once('='));
        let ran = Command::new(TANDEM)
            .args(command.split(' '))
            .envs(variables)
            .env("LIVEKIT_URL", self.url(self.entry))
            .output();
        ran.expect("it runs")
    }

    /// Runs a command that must succeed, again while the cluster has no leader.
    pub(super) fn tandem(&self, command: &str) -> String {
        let ran = until("the cluster has a leader", || {
            let ran = self.try_tandem(command);
            (!String::from_utf8_lossy(&ran.stderr).contains("(unavailable)")).then_some(ran)
        });
        assert!(
            ran.status.success(),
            "{command}: {}",
            String::from_utf8_lossy(&ran.stderr)
        );
        String::from_utf8_lossy(&ran.stdout).trim().to_owned()
    }

    pub(super) fn json(&self, command: &str) -> Value {
        serde_json::from_str(&self.tandem(&format!("{command} -o json"))).expect("JSON")
    }

    /// The members by id.
    pub(super) fn members(&self) -> BTreeMap<u64, Value> {
        let status = self.json("cluster status");
        let id = |member: &Value| member["node_id"].as_str()?.parse().ok();
        let members = status["members"].as_array().expect("a list").iter();
        members
            .map(|member| (id(member).expect("an id"), member.clone()))
            .collect()
    }

    /// Waits until this many nodes have ended their joining. A demotion before that would be undone.
    pub(super) fn wait_until_joined(&self, count: usize) {
        wait_until("their joining is over", || {
            self.tandem("history -o json").matches("joined").count() == count
        });
    }

    #[track_caller]
    pub(super) fn wait_for_members(&self, ids: &[u64]) {
        wait_until(&format!("the members are {ids:?}"), || {
            self.members().keys().eq(ids)
        });
    }
}

impl Drop for Hosts {
    #[expect(
        clippy::print_stderr,
        reason = "a failed test shows the logs of its nodes"
    )]
    fn drop(&mut self) {
        while let Some(host) = self.running.keys().next().copied() {
            if std::thread::panicking() {
                eprintln!("host {host}:\n{}", self.output(host));
            }
            self.kill(host);
        }
    }
}
