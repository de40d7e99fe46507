//! Requests to a server on the loopback.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::Request;
use rustls::crypto::ring;
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use crate::{ChosenBy, HttpClient, Networks, RequestError};

const BODY: &str = "text of an inner service";
/// Ways to write 127.0.0.1.
const LOOPBACK: [&str; 6] = [
    "127.0.0.1",
    "localhost",
    "[::ffff:127.0.0.1]",
    "2130706433",
    "0x7f.1",
    "example.com@127.0.0.1",
];

/// Answers each request with the status that is its path.
struct Server {
    port: u16,
    connections: Arc<AtomicUsize>,
    _task: JoinSet<()>,
}

impl Server {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let port = listener.local_addr().expect("an address").port();
        let connections = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&connections);
        let accept = async move {
            let mut tasks = JoinSet::new();
            while let Ok((stream, _)) = listener.accept().await {
                counter.fetch_add(1, Ordering::Relaxed);
                tasks.spawn(serve(stream));
            }
        };
        Self {
            port,
            connections,
            _task: JoinSet::from_iter([accept]),
        }
    }

    fn request(&self, host: &str, status: u16) -> Request<Bytes> {
        let url = format!("http://{host}:{}/{status}", self.port);
        Request::get(url).body(Bytes::new()).expect("a request")
    }

    fn connections(&self) -> usize {
        self.connections.load(Ordering::Relaxed)
    }
}

async fn serve(mut stream: TcpStream) {
    let (input, mut output) = stream.split();
    let mut lines = BufReader::new(input).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        let Some(rest) = line.strip_prefix("GET /") else {
            continue;
        };
        let status = &rest[..3];
        let length = BODY.len();
        let response = format!(
            "HTTP/1.1 {status} x\r\nLocation: /200\r\nContent-Length: {length}\r\n\r\n{BODY}"
        );
        // The client may have closed the connection.
        let _ = output.write_all(response.as_bytes()).await;
    }
}

fn client(allowed: &[&str]) -> HttpClient {
    let allowed = allowed.iter().map(|text| text.parse().expect("a network"));
    let tls = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_root_certificates(RootCertStore::empty())
        .with_no_client_auth();
    HttpClient::new(Networks::public_and(allowed.collect()), Arc::new(tls))
}

#[tokio::test]
async fn inner_network_is_refused_in_every_spelling() {
    let server = Server::start().await;
    let client = client(&[]);
    // The operator's connection stays open, and must not be reused.
    let trusted = client.send(server.request("127.0.0.1", 200), ChosenBy::Operator);
    assert_eq!(trusted.await.expect("a response"), 200);
    for host in LOOPBACK {
        let sent = client
            .send(server.request(host, 200), ChosenBy::ApiClient)
            .await;
        assert!(
            matches!(sent, Err(RequestError::Forbidden)),
            "{host}: {sent:?}"
        );
        let url = format!("http://{host}/");
        assert!(
            Networks::public_and(Vec::new()).forbids(&url).await,
            "{host}"
        );
    }
    assert_eq!(server.connections(), 1);
}

#[tokio::test]
async fn failures_have_no_body_and_redirections_are_not_followed() {
    let server = Server::start().await;
    let client = client(&["127.0.0.0/8"]);
    let fetch = |status, max_body| {
        client.fetch(
            server.request("127.0.0.1", status),
            ChosenBy::ApiClient,
            max_body,
        )
    };
    for status in [302, 307, 400, 500] {
        let response = fetch(status, BODY.len()).await.expect("a response");
        assert_eq!(response.status(), status);
        assert!(response.body().is_empty());
        let names = Vec::from_iter(response.headers().keys().map(http::HeaderName::as_str));
        let kept: &[&str] = if status < 400 { &["location"] } else { &[] };
        assert_eq!(names, kept);
    }
    assert_eq!(
        fetch(200, BODY.len()).await.expect("a response").body(),
        BODY
    );
    assert!(matches!(fetch(200, 1).await, Err(RequestError::Body)));
}

#[tokio::test]
async fn connection_is_reused_until_it_is_idle() {
    let server = Server::start().await;
    let client = client(&[]);
    for (pause, connections) in [(0, 1), (0, 1), (60, 2)] {
        client.close_idle(Instant::now() + Duration::from_secs(pause));
        let sent = client.send(server.request("127.0.0.1", 200), ChosenBy::Operator);
        sent.await.expect("a response");
        assert_eq!(server.connections(), connections);
    }
}
