//! `tandem dev` has well-known keys, so it serves no foreign pages and host names.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{SocketAddr, TcpStream};

use tandem_test_kit::TIMEOUT;

use crate::support::{Node, write_node_config};

const UPGRADE: &str = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n\
                       Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: sip\r\n";

fn is_forbidden(server: SocketAddr, start: &str, host: &str, origin: &str) -> bool {
    let mut stream = TcpStream::connect(server).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    let request = format!("{start} HTTP/1.1\r\nHost: {host}\r\nOrigin: {origin}\r\n{UPGRADE}\r\n");
    stream.write_all(request.as_bytes()).expect("sent");
    let mut status = String::new();
    BufReader::new(stream)
        .read_line(&mut status)
        .expect("a response");
    status.starts_with("HTTP/1.1 403")
}

#[test]
fn dev_serves_only_local_and_named_sites() {
    let data = tempfile::tempdir().expect("a folder");
    let flags = [
        "--allow-host",
        "tunnel.example",
        "--allow-origin",
        "https://app.example",
    ];
    let node = Node::start(data.path(), &flags);
    for (server, start) in [
        (node.http, "POST /twirp/livekit.SIP/ListSIPOutboundTrunk"),
        (node.http, "OPTIONS /v2/rooms"),
        (node.http, "GET /"),
        (node.http, "GET /rtc"),
        (node.http, "GET /agent"),
        (node.listener("WS", true), "GET /"),
    ] {
        for (host, origin, expected) in [
            ("localhost:7880", "http://127.0.0.1:3000", false),
            ("tunnel.example", "https://app.example", false),
            ("localhost", "https://site.example", true),
            ("localhost", "null", true),
            ("site.example", "http://site.example", true),
        ] {
            assert_eq!(
                is_forbidden(server, start, host, origin),
                expected,
                "{start}, {host}, {origin}"
            );
        }
    }
}

#[test]
fn serve_accepts_every_site() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(dir.path(), "", ""));
    assert!(!is_forbidden(
        node.http,
        "GET /",
        "sip.example",
        "https://site.example"
    ));
}
