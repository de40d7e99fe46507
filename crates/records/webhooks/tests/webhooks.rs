//! Deliveries to a receiver whose responses the test selects.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use http::{HeaderMap, HeaderValue};
use rcgen::{CertifiedKey, generate_simple_self_signed};
use rustls::ServerConfig;
use rustls::crypto::ring;
use rustls::pki_types::PrivateKeyDer;
use tandem_http_client::{ChosenBy, Networks};
use tandem_model::WebhookUrl;
use tandem_test_kit::TIMEOUT;
use tandem_tls::TrustedCas;
use tandem_webhooks::{
    Delivery, DeliveryState, Receivers, RetryPolicy, Subject, Target, Webhooks, WebhooksConfig,
    WebhooksOwner,
};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;

/// More requests than any test sends.
const MAX_RECEIVED: usize = 100;

/// A received request. The header fields are in lower case, and `connection` counts connections from 0.
#[derive(Debug)]
struct ReceivedRequest {
    line: String,
    fields: Vec<String>,
    body: String,
    connection: usize,
}

struct Receiver {
    address: SocketAddr,
    received: mpsc::Receiver<ReceivedRequest>,
    _tasks: JoinSet<()>,
}

/// The statuses of the next responses, then 204. 0 closes the connection without a response.
type Answers = Arc<Mutex<VecDeque<u16>>>;

impl Receiver {
    async fn start(answers: &[u16], tls: Option<TlsAcceptor>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let (sender, received) = mpsc::channel(MAX_RECEIVED);
        let answers: Answers = Arc::new(Mutex::new(answers.iter().copied().collect()));
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            let mut connections = JoinSet::new();
            for number in 0.. {
                let (stream, _) = listener.accept().await.expect("a connection");
                let serving = serve(stream, tls.clone(), answers.clone(), sender.clone(), number);
                connections.spawn(serving);
            }
        });
        Self {
            address,
            received,
            _tasks: tasks,
        }
    }

    async fn next(&mut self) -> ReceivedRequest {
        let received = tokio::time::timeout(TIMEOUT, self.received.recv()).await;
        received.expect("in time").expect("a request")
    }
}

async fn serve(
    stream: TcpStream,
    tls: Option<TlsAcceptor>,
    answers: Answers,
    sender: mpsc::Sender<ReceivedRequest>,
    connection: usize,
) {
    match tls {
        None => serve_requests(stream, answers, sender, connection).await,
        Some(tls) => {
            // A client that does not trust the certificate closes the connection.
            if let Ok(stream) = tls.accept(stream).await {
                serve_requests(stream, answers, sender, connection).await;
            }
        }
    }
}

async fn serve_requests(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    answers: Answers,
    sender: mpsc::Sender<ReceivedRequest>,
    connection: usize,
) {
    let mut stream = BufReader::new(stream);
    while let Some(received) = read_request(&mut stream, connection).await {
        let _ = sender.try_send(received);
        let status = answers.lock().expect("no panic").pop_front().unwrap_or(204);
        if status == 0 || respond(&mut stream, status).await.is_err() {
            return;
        }
    }
}

/// Reads the next request of a connection. Returns `None` at its end.
async fn read_request(
    stream: &mut BufReader<impl AsyncRead + AsyncWrite + Unpin>,
    connection: usize,
) -> Option<ReceivedRequest> {
    let mut lines = Vec::new();
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await.unwrap_or_default() == 0 {
            return None;
        }
        if line == "\r\n" {
            break;
        }
        lines.push(line.trim_end().to_owned());
    }
    let fields: Vec<String> = lines[1..].iter().map(|line| line.to_lowercase()).collect();
    let length = fields
        .iter()
        .find_map(|field| field.strip_prefix("content-length: "))
        .expect("a length")
        .parse()
        .expect("a number");
    let mut body = vec![0; length];
    stream.read_exact(&mut body).await.expect("a body");
    Some(ReceivedRequest {
        line: lines[0].clone(),
        fields,
        body: String::from_utf8(body).expect("text"),
        connection,
    })
}

async fn respond(stream: &mut (impl AsyncWrite + Unpin), status: u16) -> std::io::Result<()> {
    let answer = format!(
        "HTTP/1.1 {status} x\r\nContent-Length: 0\r\nLocation: http://127.0.0.1:1/\r\n\r\n"
    );
    stream.write_all(answer.as_bytes()).await
}

/// The name of a receiver is its URL.
struct ByUrl;

impl Receivers for ByUrl {
    fn target(&self, delivery: &Delivery) -> Result<Target, String> {
        let mut headers = HeaderMap::new();
        headers.insert("videosdk-signature", HeaderValue::from_static("signed"));
        let url = WebhookUrl::try_new(&delivery.receiver).expect("a URL");
        Ok(Target {
            signer: None,
            chosen_by: match url.target().as_str() {
                "/trusted" => ChosenBy::Operator,
                _ => ChosenBy::ApiClient,
            },
            url,
            headers,
        })
    }
}

/// Settings with a journal that lasts as long as this value.
struct Setup {
    config: WebhooksConfig,
    _dir: TempDir,
}

impl Setup {
    fn new(ca: Option<&Path>) -> Self {
        let dir = tempfile::tempdir().expect("a directory");
        let loopback = Networks::public_and(vec!["127.0.0.0/8".parse().expect("a network")]);
        let cas = TrustedCas::from_file_or_public(ca).expect("authorities");
        let mut config = WebhooksConfig::new(dir.path().join("journal"), loopback, &cas);
        // On a busy machine, a slow receiver must not count as unreachable.
        config.retries = RetryPolicy {
            attempts: Some(4),
            timeout: TIMEOUT * 2,
            back_off: Duration::from_millis(1),
        };
        Self { config, _dir: dir }
    }

    async fn open(&self) -> (Webhooks, WebhooksOwner) {
        Webhooks::open(self.config.clone(), Arc::new(ByUrl))
            .await
            .expect("a journal")
    }
}

fn send(hooks: &Webhooks, url: &str, room: &str, body: &str) {
    let delivery = Delivery {
        receiver: url.to_owned(),
        room: Some(room.to_owned()),
        body: body.to_owned().into(),
        ..Delivery::default()
    };
    hooks.send(vec![delivery], None, None);
}

#[tokio::test]
async fn deliveries_of_a_room_share_a_connection() {
    let mut receiver = Receiver::start(&[], None).await;
    let setup = Setup::new(None);
    let (hooks, owner) = setup.open().await;
    let url = format!("http://{}/hook?a=b", receiver.address);
    for number in 0..20 {
        send(&hooks, &url, "a", &format!("{number}"));
    }
    for number in 0..20 {
        let received = receiver.next().await;
        assert_eq!(received.line, "POST /hook?a=b HTTP/1.1");
        assert_eq!(received.body, number.to_string());
        assert_eq!(received.connection, 0);
        for field in [
            &*format!("host: {}", receiver.address),
            "videosdk-signature: signed",
        ] {
            assert!(
                received.fields.iter().any(|own| own == field),
                "{received:?}"
            );
        }
    }
    owner.shutdown(TIMEOUT).await;
}

#[tokio::test]
async fn retries_depend_on_status() {
    for (answers, tries) in [
        (vec![200], 1),
        (vec![500, 503, 204], 3),
        (vec![429, 200], 2),
        (vec![0, 200], 2),
        (vec![503; 5], 4),
        // Redirections are not followed: they could lead anywhere.
        (vec![302], 1),
        (vec![404], 1),
        (vec![410], 1),
    ] {
        let mut receiver = Receiver::start(&answers, None).await;
        let setup = Setup::new(None);
        let (hooks, owner) = setup.open().await;
        let url = format!("http://{}/", receiver.address);
        send(&hooks, &url, "a", "first");
        send(&hooks, &url, "a", "last");
        for _ in 0..tries {
            assert_eq!(receiver.next().await.body, "first", "{answers:?}");
        }
        assert_eq!(receiver.next().await.body, "last", "{answers:?}");
        owner.shutdown(TIMEOUT).await;
    }
}

#[tokio::test]
async fn networks_that_are_not_allowed() {
    let mut receiver = Receiver::start(&[], None).await;
    let port = receiver.address.port();
    // The hosts below are all 127.0.0.1, and only 127.0.0.2 is allowed.
    let networks = Networks::public_and(vec!["127.0.0.2/32".parse().expect("a network")]);
    let mut setup = Setup::new(None);
    setup.config.networks = networks;
    let (hooks, owner) = setup.open().await;
    for host in ["localhost", "127.0.0.1", "[::ffff:127.0.0.1]"] {
        send(&hooks, &format!("http://{host}:{port}/"), "a", host);
    }
    send(
        &hooks,
        &format!("http://127.0.0.1:{port}/trusted"),
        "a",
        "trusted",
    );
    owner.shutdown(TIMEOUT).await;
    assert_eq!(receiver.next().await.body, "trusted");
    assert!(receiver.received.try_recv().is_err());
}

#[tokio::test]
async fn restart_keeps_pending_and_failed_deliveries() {
    let mut receiver = Receiver::start(&[200, 404, 503], None).await;
    let url = format!("http://{}/", receiver.address);
    let mut setup = Setup::new(None);
    setup.config.retries.back_off = TIMEOUT;
    let (hooks, owner) = setup.open().await;
    for body in ["accepted", "refused", "retried", "queued"] {
        send(&hooks, &url, "a", body);
    }
    owner.shutdown(TIMEOUT).await;

    let (hooks, owner) = setup.open().await;
    assert_eq!(
        hooks
            .resend(|_, status| status.state() == DeliveryState::Failed)
            .await,
        1
    );
    for body in [
        "accepted", "refused", "retried", "retried", "queued", "refused",
    ] {
        assert_eq!(receiver.next().await.body, body);
    }
    owner.shutdown(TIMEOUT).await;
    let listed = hooks.list(|_, _| true, usize::MAX);
    let attempts: Vec<_> = listed.iter().map(|(_, status)| status.attempts).collect();
    assert_eq!(attempts, [1, 1, 2, 1]);
}

#[tokio::test]
async fn restart_keeps_unfinished_subjects() {
    let subject = |(id, event): (&str, Option<&'static str>)| Subject {
        project: String::new(),
        id: id.to_owned(),
        final_event: event.map(Into::into),
    };
    let setup = Setup::new(None);
    let (hooks, owner) = setup.open().await;
    for change in [
        ("room", Some("old")),
        ("ann", Some("left")),
        ("bob", Some("left")),
        ("room", Some("new")),
        ("bob", None),
    ] {
        hooks.send(Vec::new(), Some(subject(change)), None);
    }
    owner.shutdown(TIMEOUT).await;
    let (hooks, owner) = setup.open().await;
    assert_eq!(
        hooks.unfinished(),
        [("ann", Some("left")), ("room", Some("new"))].map(subject)
    );
    owner.shutdown(TIMEOUT).await;
}

#[tokio::test]
async fn slow_response_delays_only_its_room() {
    let setup = Setup::new(None);
    let (hooks, owner) = setup.open().await;
    let slow = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("http://{}/", slow.local_addr().expect("an address"));
    let mut unanswered = Vec::new();
    for room in ["a", "b"] {
        send(&hooks, &url, room, room);
        send(&hooks, &url, room, "second");
        let mut stream = BufReader::new(slow.accept().await.expect("a connection").0);
        assert_eq!(
            read_request(&mut stream, 0).await.expect("a request").body,
            room
        );
        unanswered.push(stream);
    }
    let mut other = Receiver::start(&[], None).await;
    send(&hooks, &format!("http://{}/", other.address), "a", "other");
    assert_eq!(other.next().await.body, "other");
    owner.shutdown(Duration::ZERO).await;
}

#[tokio::test]
async fn full_queue_sets_aside_only_the_largest_room() {
    let setup = Setup::new(None);
    let (hooks, owner) = setup.open().await;
    let slow = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("http://{}/", slow.local_addr().expect("an address"));
    send(&hooks, &url, "flood", "unanswered");
    let _unanswered = slow.accept().await.expect("a connection");
    let large = "a".repeat(1 << 20);
    (0..70).for_each(|_| send(&hooks, &url, "flood", &large));
    send(&hooks, &url, "other", "small");

    let failed = hooks.list(
        |_, status| status.state() == DeliveryState::Failed,
        usize::MAX,
    );
    assert!(!failed.is_empty());
    assert!(
        failed
            .iter()
            .all(|(one, _)| one.room.as_deref() == Some("flood"))
    );
    let mut stream = BufReader::new(slow.accept().await.expect("a connection").0);
    assert_eq!(
        read_request(&mut stream, 0).await.expect("a request").body,
        "small"
    );
    owner.shutdown(Duration::ZERO).await;
}

#[tokio::test]
async fn certificate_is_checked() {
    let CertifiedKey { cert, signing_key } =
        generate_simple_self_signed(["localhost".to_owned()]).expect("a certificate");
    let key = PrivateKeyDer::try_from(signing_key.serialize_der()).expect("a key");
    let provider = Arc::new(ring::default_provider());
    let server = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_no_client_auth()
        .with_single_cert(vec![cert.der().clone()], key)
        .expect("a server");
    let acceptor = TlsAcceptor::from(Arc::new(server));
    let dir = tempfile::tempdir().expect("a directory");
    let ca = dir.path().join("ca.pem");
    std::fs::write(&ca, cert.pem()).expect("written");
    let trusting = Setup::new(Some(&ca));

    let mut receiver = Receiver::start(&[], Some(acceptor)).await;
    let port = receiver.address.port();
    // The certificate does not contain the IP address.
    let (hooks, owner) = trusting.open().await;
    send(
        &hooks,
        &format!("https://127.0.0.1:{port}/"),
        "a",
        "by address",
    );
    send(
        &hooks,
        &format!("https://localhost:{port}/"),
        "a",
        "by name",
    );
    assert_eq!(receiver.next().await.body, "by name");
    owner.shutdown(TIMEOUT).await;

    // The public authorities have not signed the certificate.
    let setup = Setup::new(None);
    let (hooks, owner) = setup.open().await;
    send(
        &hooks,
        &format!("https://localhost:{port}/"),
        "a",
        "strange",
    );
    owner.shutdown(TIMEOUT).await;
    assert!(receiver.received.try_recv().is_err());

    std::fs::write(&ca, "nothing").expect("written");
    for file in [ca, dir.path().join("none")] {
        assert!(TrustedCas::from_file_or_public(Some(&file)).is_err());
    }
}
