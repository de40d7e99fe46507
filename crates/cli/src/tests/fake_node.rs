//! An HTTP server in place of a node.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::thread::JoinHandle;

use serde_json::Value;

/// A request that the node received.
pub(super) struct Request {
    pub(super) path: String,
    pub(super) authorization: String,
    pub(super) body: Value,
}

/// Starts a node that answers one request.
pub(super) fn node(status: u16, answer: Value) -> (String, JoinHandle<Request>) {
    let (url, listener) = listen();
    let served = std::thread::spawn(move || serve(&listener, status, &answer));
    (url, served)
}

/// Starts a node that answers one request with each of `answers`, and then refuses connections.
pub(super) fn node_with_answers(answers: Vec<Value>) -> (String, JoinHandle<Vec<Request>>) {
    let (url, listener) = listen();
    let served = std::thread::spawn(move || {
        answers
            .into_iter()
            .map(|answer| serve(&listener, 200, &answer))
            .collect()
    });
    (url, served)
}

/// Starts a node that closes the connection during an upload, and refuses the size of the next request.
pub(super) fn node_with_small_limit() -> (String, JoinHandle<()>) {
    let (url, listener) = listen();
    let served = std::thread::spawn(move || {
        for answer in ["", "HTTP/1.1 413 x\r\ncontent-length: 0\r\n\r\n"] {
            let (mut stream, _) = listener.accept().expect("a client comes");
            let head: Vec<_> = BufReader::new(&stream)
                .lines()
                .map(|line| line.expect("a line"))
                .take_while(|line| !line.is_empty())
                .collect();
            let declared = head
                .iter()
                .find_map(|line| line.strip_prefix("content-length: "));
            assert!(declared.is_some_and(|len| len != "0"), "{head:?}");
            stream
                .write_all(answer.as_bytes())
                .expect("the client listens");
        }
    });
    (url, served)
}

fn listen() -> (String, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!("ws://{}", listener.local_addr().expect("an address"));
    (url, listener)
}

fn serve(listener: &TcpListener, status: u16, answer: &Value) -> Request {
    let (stream, _) = listener.accept().expect("a client comes");
    let mut reader = BufReader::new(stream);
    let mut lines = Vec::new();
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).expect("a line");
        if line.trim().is_empty() {
            break;
        }
        lines.push(line.trim().to_owned());
    }
    let header = |name: &str| {
        let of = |line: &String| {
            Some(line.split_once(": ")?)
                .filter(|(key, _)| key.eq_ignore_ascii_case(name))
                .map(|(_, value)| value.to_owned())
        };
        lines.iter().find_map(of).expect("the header is there")
    };
    let mut body = vec![0; header("content-length").parse().expect("a length")];
    reader.read_exact(&mut body).expect("a body");
    let answer = answer.to_string();
    write!(
            reader.into_inner(),
            "HTTP/1.1 {status} x\r\ncontent-type: application/json\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{answer}",
            answer.len()
        )
        .expect("the client listens");
    Request {
        path: lines[0].split(' ').nth(1).expect("a path").to_owned(),
        authorization: header("authorization"),
        body: serde_json::from_slice(&body).expect("JSON"),
    }
}
