//! Requests to a server on the loopback.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::Request;
use rustls::crypto::ring;
use rustls::{ClientConfig, RootCertStore};
use socket2::{SockFilter, SockRef};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::{ChosenBy, HttpClient, Networks, RequestError, Upgrade};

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
async fn requests_and_upgrades_have_a_user_agent() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("http://{}/", listener.local_addr().expect("an address"));
    let request = || Request::get(&url).body(Bytes::new()).expect("a request");
    let user_agent = async || {
        let (stream, _) = listener.accept().await.expect("a connection");
        let mut lines = BufReader::new(stream).lines();
        loop {
            let line = lines.next_line().await.expect("text").expect("a line");
            if line.is_empty() || line.starts_with("user-agent") {
                return line;
            }
        }
    };
    let client = client(&[]);
    let expected = format!("user-agent: {}", crate::USER_AGENT);
    let (_, sent) = tokio::join!(client.send(request(), ChosenBy::Operator), user_agent());
    assert_eq!(sent, expected);
    let (_, sent) = tokio::join!(client.upgrade(request(), 0), user_agent());
    assert_eq!(sent, expected);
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

const PATIENT: Duration = Duration::from_secs(20);

/// A server whose every step the test takes itself.
struct ManualServer(TcpListener);

impl ManualServer {
    async fn start() -> Self {
        Self(TcpListener::bind("127.0.0.1:0").await.expect("a port"))
    }

    fn request(&self) -> Request<Bytes> {
        let url = format!("http://{}/", self.0.local_addr().expect("an address"));
        Request::post(url).body(Bytes::new()).expect("a request")
    }

    /// Sends a request, which must come on a new connection. Returns the server's end of that.
    async fn serve_new_connection(&self, client: &HttpClient) -> TcpStream {
        let serve = async {
            let (mut stream, _) = self.0.accept().await?;
            respond(&mut stream, Duration::ZERO).await?;
            Ok(stream)
        };
        let sent = client.send(self.request(), ChosenBy::Operator);
        let both = timeout(PATIENT, async { tokio::try_join!(sent, serve) }).await;
        both.expect("a new connection").expect("a response").1
    }
}

async fn read_head(stream: &mut TcpStream) -> io::Result<()> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        head.push(stream.read_u8().await?);
    }
    Ok(())
}

async fn respond(stream: &mut TcpStream, delay: Duration) -> io::Result<()> {
    read_head(stream).await?;
    sleep(delay).await;
    stream.write_all(b"HTTP/1.1 204 x\r\n\r\n").await
}

#[tokio::test]
async fn request_on_lost_connection_is_sent_again() {
    let server = ManualServer::start().await;
    let client = client(&[]);
    let lost = server.serve_new_connection(&client).await;
    // `ret #0` in BPF: the kernel drops each packet, and so acknowledges none.
    let drop_all = [SockFilter::new(0x06, 0, 0, 0)];
    SockRef::from(&lost)
        .attach_filter(&drop_all)
        .expect("a filter");
    server.serve_new_connection(&client).await;
}

#[tokio::test]
async fn slow_application_gets_a_request_once() {
    let server = ManualServer::start().await;
    let client = client(&[]);
    let mut stream = server.serve_new_connection(&client).await;
    let sent = client.send(server.request(), ChosenBy::Operator);
    let slow = respond(&mut stream, Duration::from_secs(2));
    tokio::select! {
        (sent, _) = async { tokio::join!(sent, slow) } => assert_eq!(sent.expect("a response"), 204),
        _ = server.0.accept() => panic!("the request is repeated"),
    }
}

#[tokio::test]
async fn unanswered_request_ends_all_idle_connections_to_its_server() {
    let server = ManualServer::start().await;
    let client = client(&[]);
    let _frozen = tokio::join!(
        server.serve_new_connection(&client),
        server.serve_new_connection(&client)
    );
    let sent = client.send(server.request(), ChosenBy::Operator);
    assert!(timeout(Duration::from_millis(300), sent).await.is_err());
    server.serve_new_connection(&client).await;
}

#[tokio::test]
async fn upgrade_keeps_the_bytes_after_the_response() {
    let server = ManualServer::start().await;
    let serve = async {
        let (mut stream, _) = server.0.accept().await?;
        read_head(&mut stream).await?;
        let response = b"HTTP/1.1 101 x\r\nConnection: Upgrade\r\nUpgrade: test\r\n\r\n!";
        Ok(stream.write_all(response).await?)
    };
    let client = client(&[]);
    let both = tokio::try_join!(client.upgrade(server.request(), 0), serve);
    let (Upgrade::Accepted(mut stream), ()) = both.expect("a response") else {
        panic!("no upgrade");
    };
    assert_eq!(stream.read_u8().await.expect("a byte"), b'!');
}
