//! A routing callback that responds only when the test tells it to.

use std::collections::HashMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};

use serde_json::Value;
use tandem_test_kit::{TIMEOUT, until};

pub(crate) struct Server(TcpListener);

/// A request that waits for its response.
pub(crate) struct Asked {
    pub(crate) headers: HashMap<String, String>,
    pub(crate) body: String,
    stream: TcpStream,
}

impl Server {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.set_nonblocking(true).expect("a socket");
        Self(listener)
    }

    pub(crate) fn url(&self) -> String {
        let address = self.0.local_addr().expect("bound");
        format!("http://{address}/route?token=private")
    }

    pub(crate) fn has_request(&self) -> bool {
        self.0.accept().is_ok()
    }

    /// Waits for the next request.
    pub(crate) fn next(&self) -> Asked {
        let (stream, _) = until("a request", || self.0.accept().ok());
        stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        let mut reader = BufReader::new(stream);
        let lines = reader.by_ref().lines().map(|line| line.expect("a line"));
        let headers: HashMap<_, _> = lines
            .skip(1)
            .map_while(|line| {
                let (name, value) = line.split_once(": ")?;
                Some((name.to_lowercase(), value.to_owned()))
            })
            .collect();
        let mut body = vec![0; headers["content-length"].parse().expect("a length")];
        reader.read_exact(&mut body).expect("a body");
        Asked {
            headers,
            body: String::from_utf8(body).expect("text"),
            stream: reader.into_inner(),
        }
    }
}

impl Asked {
    pub(crate) fn call(&self) -> Value {
        let mut body: Value = serde_json::from_str(&self.body).expect("JSON");
        body["call"].take()
    }

    pub(crate) fn answer(self, answer: &Value) {
        self.respond(200, &answer.to_string());
    }

    pub(crate) fn respond(mut self, status: u16, body: &str) {
        let length = body.len();
        let head = format!(
            "HTTP/1.1 {status} Test\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
        );
        // The node closes the connection when the body is too long.
        let _ = self.stream.write_all((head + body).as_bytes());
    }

    /// Waits until the node has given the request up.
    pub(crate) fn expect_close(mut self) {
        assert_eq!(self.stream.read(&mut [0]).expect("a close in time"), 0);
    }
}
