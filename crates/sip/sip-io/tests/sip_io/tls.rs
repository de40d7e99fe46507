//! Inbound requests over TLS: changed certificates, and peers that do not use TLS or are too slow.

use std::io::{ErrorKind, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use tandem_sip_io::{
    CertFiles, Config, Listener, SipIo, StartError, Tls, TlsFiles, TransactionUser, start,
};
use tandem_sip_proto::{Endpoint, Event, Reply, Transport};
use tandem_test_kit::TIMEOUT;

const NAME: &str = "sip.example.com";

/// Answers all requests.
struct Answerer;

impl TransactionUser for Answerer {
    type Command = ();

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        if let Event::Request { tx, .. } = event {
            endpoint.respond(tx, &Reply::new(200).to_tag("here"), now);
        }
    }

    fn handle_command(&mut self, (): (), _: &mut Endpoint, _: Instant) {}

    fn handle_timeout(&mut self, _: &mut Endpoint, _: Instant) {}

    fn poll_timeout(&self) -> Option<Instant> {
        None
    }
}

/// A server, and the files of its certificate.
struct Server {
    sip: SipIo<()>,
    tls: Tls,
    roots: RootCertStore,
    files: Files,
}

struct Files {
    _directory: tempfile::TempDir,
    cert: PathBuf,
    key: PathBuf,
}

impl Files {
    fn new() -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let cert = directory.path().join("cert.pem");
        let key = directory.path().join("key.pem");
        Self {
            _directory: directory,
            cert,
            key,
        }
    }

    fn tls(&self) -> TlsFiles {
        TlsFiles {
            cert: self.cert.clone(),
            key: self.key.clone(),
            ..TlsFiles::default()
        }
    }

    /// Writes a new certificate. Returns roots that trust only this one.
    fn write(&self) -> RootCertStore {
        self.write_of(NAME)
    }

    /// Writes a new certificate for this name.
    fn write_of(&self, name: &str) -> RootCertStore {
        let pair = rcgen::generate_simple_self_signed([name.to_owned()]).expect("a certificate");
        std::fs::write(&self.cert, pair.cert.pem()).expect("written");
        std::fs::write(&self.key, pair.signing_key.serialize_pem()).expect("written");
        let mut roots = RootCertStore::empty();
        roots.add(pair.cert.der().clone()).expect("trusted");
        roots
    }
}

fn listener() -> Listener {
    Listener {
        transport: Transport::Tls,
        address: "127.0.0.1:0".parse().expect("an address"),
    }
}

impl Server {
    fn start(handshake: Duration) -> Self {
        Self::asking(handshake, None)
    }

    /// Starts a server that requires client certificates from `client_ca`, if given.
    fn asking(handshake: Duration, client_ca: Option<PathBuf>) -> Self {
        let files = Files::new();
        let roots = files.write();
        let tls = TlsFiles {
            client_ca,
            ..files.tls()
        };
        Self::showing(handshake, tls, files, roots)
    }

    /// Starts a server with these certificates.
    fn showing(handshake: Duration, tls: TlsFiles, files: Files, roots: RootCertStore) -> Self {
        let tls = Tls::load(tls).expect("certificates");
        let config = Config {
            tls: Some(tls.clone()),
            message_timeout: handshake,
            ..Config::new(vec![listener()])
        };
        let sip = start(config, |_, _| Answerer).expect("listens");
        Self {
            sip,
            tls,
            roots,
            files,
        }
    }

    fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect(self.sip.listeners()[0].address).expect("connected");
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        stream
    }

    fn phone(&self, roots: &RootCertStore) -> TlsClient {
        self.phone_of(roots, None)
    }

    fn phone_of(&self, roots: &RootCertStore, own: Option<&Files>) -> TlsClient {
        self.phone_for(NAME, roots, own)
    }

    /// A phone that asks for this name (SNI).
    fn phone_for(
        &self,
        name: &'static str,
        roots: &RootCertStore,
        own: Option<&Files>,
    ) -> TlsClient {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .expect("versions")
            .with_root_certificates(roots.clone());
        let config = match own {
            None => config.with_no_client_auth(),
            Some(files) => {
                let chain = CertificateDer::from_pem_file(&files.cert).expect("a certificate");
                let key = PrivateKeyDer::from_pem_file(&files.key).expect("a key");
                config
                    .with_client_auth_cert(vec![chain], key)
                    .expect("a pair")
            }
        };
        let name = ServerName::try_from(name).expect("a name");
        let tls = ClientConnection::new(Arc::new(config), name).expect("a client");
        TlsClient(StreamOwned::new(tls, self.connect()))
    }
}

struct TlsClient(StreamOwned<ClientConnection, TcpStream>);

impl TlsClient {
    /// Sends requests with these numbers at once, and reads a response for each.
    fn ask(&mut self, numbers: std::ops::Range<u32>) -> std::io::Result<()> {
        let own = self.0.sock.local_addr()?;
        let requests: String = numbers.clone().map(|number| options(own, number)).collect();
        self.0.write_all(requests.as_bytes())?;
        for number in numbers {
            let mut text = String::new();
            let mut octet = [0; 1];
            while !text.ends_with("\r\n\r\n") {
                self.0.read_exact(&mut octet)?;
                text.push(char::from(octet[0]));
            }
            assert!(text.starts_with("SIP/2.0 200 "), "{text}");
            assert!(text.contains(&format!("Via: SIP/2.0/TLS {own}")), "{text}");
            assert!(text.contains(&format!("Call-ID: {number}@phone")), "{text}");
        }
        Ok(())
    }
}

fn options(sent_by: SocketAddr, number: u32) -> String {
    format!(
        "OPTIONS sips:someone@example.com SIP/2.0\r\n\
         Via: SIP/2.0/TLS {sent_by};branch=z9hG4bK-{number}\r\n\
         Max-Forwards: 70\r\n\
         From: <sips:phone@example.com>;tag=1\r\n\
         To: <sips:someone@example.com>\r\n\
         Call-ID: {number}@phone\r\n\
         CSeq: 1 OPTIONS\r\n\
         Content-Length: 0\r\n\r\n"
    )
}

/// Waits until the server closes a connection.
fn await_end(mut stream: TcpStream) {
    let mut chunk = [0; 256];
    loop {
        match stream.read(&mut chunk) {
            Ok(0) => return,
            Ok(_) => {}
            Err(error) if error.kind() == ErrorKind::ConnectionReset => return,
            Err(error) => panic!("the connection is not ended: {error}"),
        }
    }
}

#[test]
fn many_requests_at_once() {
    let server = Server::start(TIMEOUT);
    let mut phone = server.phone(&server.roots);
    phone.ask(0..1).expect("answered");
    // More octets than the server reads from one connection in a turn.
    phone.ask(1..400).expect("answered");
    server.sip.shutdown();
}

#[test]
fn reloaded_certificate() {
    let server = Server::start(TIMEOUT);
    let mut old = server.phone(&server.roots);
    old.ask(0..1).expect("answered");
    let new_roots = server.files.write();
    server.tls.reload().expect("reloaded");
    server.phone(&new_roots).ask(1..2).expect("answered");
    let error = server.phone(&server.roots).ask(2..3);
    let error = error.expect_err("the certificate from before is shown");
    assert!(error.to_string().contains("certificate"), "{error}");
    old.ask(3..4).expect("answered");
    server.sip.shutdown();
}

#[test]
fn certificate_by_server_name() {
    const OTHER: &str = "sip.example.net";
    let usual = Files::new();
    let other = Files::new();
    let roots = usual.write();
    let other_roots = other.write_of(OTHER);
    let tls = TlsFiles {
        others: vec![CertFiles {
            cert: other.cert.clone(),
            key: other.key.clone(),
        }],
        ..usual.tls()
    };
    let server = Server::showing(TIMEOUT, tls, usual, roots);
    let mut phone = server.phone(&server.roots);
    phone.ask(0..1).expect("answered");
    let mut phone = server.phone_for(OTHER, &other_roots, None);
    phone.ask(1..2).expect("answered");
    // Clients that ask for an unknown name get the default certificate, which is not valid for it.
    for roots in [&server.roots, &other_roots] {
        let refused = server.phone_for("sip.example.org", roots, None).ask(2..3);
        let error = refused.expect_err("no certificate is of that name");
        assert!(error.to_string().contains("certificate"), "{error}");
    }
    // A reload also reads the additional certificates.
    let new_roots = other.write_of(OTHER);
    server.tls.reload().expect("reloaded");
    let mut phone = server.phone_for(OTHER, &new_roots, None);
    phone.ask(3..4).expect("answered");
    std::fs::remove_file(&other.key).expect("removed");
    let error = server.tls.reload().expect_err("no file");
    assert!(error.to_string().contains("key.pem"), "{error}");
    server.sip.shutdown();
}

#[test]
fn failed_reload_keeps_certificate() {
    let server = Server::start(TIMEOUT);
    let key = std::fs::read(&server.files.key).expect("read");
    server.files.write();
    std::fs::write(&server.files.key, key).expect("written");
    let error = server.tls.reload().expect_err("a key of another one");
    assert!(
        error.to_string().contains("the key of that certificate"),
        "{error}"
    );
    std::fs::remove_file(&server.files.cert).expect("removed");
    let error = server.tls.reload().expect_err("no file");
    assert!(error.to_string().contains("cert.pem"), "{error}");
    server.phone(&server.roots).ask(0..1).expect("answered");
    server.sip.shutdown();
}

#[test]
fn required_client_certificate() {
    let known = Files::new();
    let unknown = Files::new();
    known.write();
    unknown.write();
    let server = Server::asking(TIMEOUT, Some(known.cert.clone()));
    let mut phone = server.phone_of(&server.roots, Some(&known));
    phone.ask(0..1).expect("answered");
    for own in [None, Some(&unknown)] {
        let refused = server.phone_of(&server.roots, own).ask(1..2);
        assert!(refused.is_err(), "it is not answered");
    }
    server.sip.shutdown();
}

#[test]
fn plain_text_closes_connection() {
    // The long timeout ensures that the server does not close the connection because of silence.
    let server = Server::start(TIMEOUT * 10);
    let mut plain = server.connect();
    let text = options(plain.local_addr().expect("bound"), 1);
    plain.write_all(text.as_bytes()).expect("sent");
    await_end(plain);
    server.phone(&server.roots).ask(2..3).expect("answered");
    server.sip.shutdown();
}

#[test]
fn slow_handshake_times_out() {
    let server = Server::start(Duration::from_millis(100));
    let silent = server.connect();
    let mut slow = server.connect();
    // The first octets of a record that holds a ClientHello.
    slow.write_all(&[22, 3, 1, 2]).expect("sent");
    await_end(slow);
    await_end(silent);
    server.sip.shutdown();
}

#[test]
fn unfinished_handshakes_leave_others_served() {
    // No handshake times out during the test.
    let server = Server::start(TIMEOUT * 10);
    let mut hello = Vec::new();
    let mut client = server.phone(&server.roots).0.conn;
    client.write_tls(&mut hello).expect("a ClientHello");
    // The standard library cannot choose the source address of a connection.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()
        .expect("a runtime");
    let mut unfinished = Vec::new();
    for _ in 0..200 {
        let socket = tokio::net::TcpSocket::new_v4().expect("a socket");
        socket
            .bind(SocketAddr::from(([127, 0, 0, 9], 0)))
            .expect("bound");
        let connected = runtime.block_on(socket.connect(server.sip.listeners()[0].address));
        let mut stream = connected.expect("connected").into_std().expect("a socket");
        stream.write_all(&hello).expect("sent");
        unfinished.push(stream);
    }
    server.phone(&server.roots).ask(0..1).expect("answered");
    drop(unfinished);
    server.sip.shutdown();
}

#[test]
fn tls_listener_without_certificate() {
    let refused = start(Config::new(vec![listener()]), |_, _| Answerer);
    assert!(matches!(refused.err(), Some(StartError::Bind { .. })));
    let none = PathBuf::from("/nonexistent/cert.pem");
    let error = Tls::load(TlsFiles {
        cert: none.clone(),
        key: none,
        ..TlsFiles::default()
    });
    let error = error.expect_err("no file");
    assert!(
        error.to_string().contains("/nonexistent/cert.pem"),
        "{error}"
    );
}
