//! Calls to and through other implementations: Kamailio, sippy's B2BUA and baresip.

mod callees;
mod hold;
mod opus;
mod refer;

use std::net::{SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_test_kit::{ChildProcess, free_port, require, until};

/// An absolute path, as `/usr/sbin` is not in every user's `PATH`.
pub(crate) const KAMAILIO: &str = "/usr/sbin/kamailio";

/// Route from the node to the callee.
pub(crate) enum Route {
    Direct,
    /// Through a proxy that stays in the dialog.
    Kamailio(Server),
    /// Through a back-to-back user agent, which places its own call to the callee.
    Sippy(Server),
}

/// A server program on a UDP port.
pub(crate) struct Server {
    pub(crate) address: SocketAddr,
    _program: ChildProcess,
}

impl Server {
    /// Starts a program, and waits until it responds. An open port is not enough: sippy opens its port, closes it and
    /// opens it again.
    pub(crate) fn start(start: impl FnOnce(u16) -> ChildProcess) -> Self {
        let port = free_port();
        let address = SocketAddr::from(([127, 0, 0, 1], port));
        let mut program = start(port);
        until("it responds", || {
            assert!(!program.is_over(), "it ended");
            responds(address).then_some(())
        });
        Self {
            address,
            _program: program,
        }
    }
}

/// Returns whether a server responds to a request of a dialog that it does not know.
fn responds(server: SocketAddr) -> bool {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    let own = socket.local_addr().expect("bound");
    let tag = own.port();
    let request = format!(
        "OPTIONS sip:{server} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{tag}\r\nMax-Forwards: 70\r\n\
         From: <sip:a@{own}>;tag={tag}\r\nTo: <sip:{server}>;tag=b\r\nCall-ID: {tag}\r\nCSeq: 1 OPTIONS\r\n\
         Content-Length: 0\r\n\r\n"
    );
    let wait = Some(Duration::from_millis(200));
    socket.set_read_timeout(wait).expect("a socket");
    // Both fail while the port is closed.
    let sent = socket
        .connect(server)
        .and_then(|()| socket.send(request.as_bytes()));
    sent.and_then(|_| socket.recv(&mut [0; 2048])).is_ok()
}

/// Starts Debian's Kamailio.
pub(crate) fn kamailio(folder: &Path) -> Server {
    require(KAMAILIO);
    start_kamailio(folder, include_str!("kamailio.cfg"))
}

/// Starts Kamailio with a configuration, in which `{port}` stands for its port.
pub(crate) fn start_kamailio(folder: &Path, configuration: &str) -> Server {
    Server::start(|port| {
        let text = configuration.replace("{port}", &port.to_string());
        let file = folder.join(format!("kamailio-{port}.cfg"));
        std::fs::write(&file, text).expect("written");
        let (file, folder_name) = (file.display().to_string(), folder.display().to_string());
        let small = ["-DD", "-E", "-m", "16", "-M", "4"];
        let own = ["-f", &file, "-w", &folder_name, "-Y", &folder_name];
        ChildProcess::start(KAMAILIO, &[&small[..], &own[..]].concat(), folder)
    })
}

/// Starts sippy's B2BUA in front of a callee.
pub(crate) fn sippy(folder: &Path, callee: SocketAddr) -> Server {
    let program = python_tool("b2bua_simple");
    require(&program);
    start_sippy(&program, &[], folder, callee)
}

/// The same, with a challenge for calls to some users.
fn challenging_sippy(folder: &Path, callee: SocketAddr) -> Server {
    let program = folder.join("sippy_asks.py");
    std::fs::write(&program, include_str!("sippy_asks.py")).expect("written");
    let program = program.display().to_string();
    require(&python_tool("b2bua_simple"));
    start_sippy(&python_tool("python"), &[&program], folder, callee)
}

fn python_tool(name: &str) -> String {
    let tools = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../target/tools/python/bin");
    tools.join(name).display().to_string()
}

fn start_sippy(program: &str, first: &[&str], folder: &Path, callee: SocketAddr) -> Server {
    Server::start(|port| {
        let (port, callee) = (port.to_string(), callee.to_string());
        let own = ["-f", "-l", "127.0.0.1", "-p", &port, "-n", &callee];
        ChildProcess::start(program, &[first, &own].concat(), folder)
    })
}

impl Route {
    /// Returns the address to call, and the request fields that lead to the callee.
    pub(crate) fn to(&self, callee: SocketAddr) -> (SocketAddr, Value) {
        match self {
            Self::Direct => (callee, json!({})),
            Self::Kamailio(server) => (
                server.address,
                json!({"headers": {"X-Callee": callee.to_string()}}),
            ),
            Self::Sippy(server) => (server.address, json!({})),
        }
    }
}
