//! Messages that wait in a socket while the SIP thread is stalled count alike on all transports.

use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crossbeam_channel::{Receiver, Sender, bounded};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use tandem_sip_io::{Config, Listener, SipIo, Tls, TlsFiles, TransactionUser, start};
use tandem_sip_proto::{Endpoint, Event, Flow, Message, Reply, Transport};
use tandem_test_kit::TIMEOUT;

use crate::transports::request;

const TRANSPORTS: [Transport; 3] = [Transport::Udp, Transport::Tcp, Transport::Tls];
/// Timer L is 64 times as long, which is shorter than the stall.
const T1: Duration = Duration::from_millis(5);
/// Twice the stall that refuses nothing, because TCP may hold segments back for a delayed acknowledgement.
const STALL: Duration = Duration::from_secs(1);

/// Answers each INVITE, and stalls its thread in the first one until it is resumed.
struct StallingAnswerer {
    reports: Sender<&'static str>,
    resumed: Option<Receiver<()>>,
}

impl TransactionUser for StallingAnswerer {
    type Command = ();

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        let report = match event {
            Event::Request { tx, .. } => {
                endpoint.respond(tx, &Reply::new(200).to_tag("here"), now);
                "answered"
            }
            Event::Accepted { .. } => "confirmed",
            Event::AckTimedOut { .. } => "no ACK",
            Event::Cancelled { .. }
            | Event::ServerFailed { .. }
            | Event::Declined { .. }
            | Event::Response { .. }
            | Event::ClientFailed { .. } => "another event",
        };
        self.reports.send(report).expect("the test listens");
        if let Some(resumed) = self.resumed.take() {
            resumed.recv().expect("the test goes on");
        }
    }

    fn handle_shed_call(&mut self, _: &Message, _: Flow) {
        self.reports.send("shed").expect("the test listens");
    }

    fn handle_command(&mut self, (): (), _: &mut Endpoint, _: Instant) {}

    fn handle_timeout(&mut self, _: &mut Endpoint, _: Instant) {}

    fn poll_timeout(&self) -> Option<Instant> {
        None
    }

    fn knows(&self, _: std::net::IpAddr) -> bool {
        true
    }
}

trait Socket: Read + Write {}

impl<T: Read + Write> Socket for T {}

struct Datagrams(UdpSocket);

impl Read for Datagrams {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.recv(buffer)
    }
}

impl Write for Datagrams {
    fn write(&mut self, octets: &[u8]) -> io::Result<usize> {
        self.0.send(octets)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A caller whose first INVITE has stalled the SIP thread.
struct Stall {
    transport: Transport,
    socket: Box<dyn Socket>,
    address: SocketAddr,
    reports: Receiver<&'static str>,
    resume: Sender<()>,
    sip: SipIo<()>,
}

impl Stall {
    fn begin(transport: Transport, max_queue_delay: Duration) -> Self {
        let (tls, roots) = certificate();
        let address = "127.0.0.1:0".parse().expect("an address");
        let mut config = Config {
            tls: Some(tls),
            max_queue_delay,
            ..Config::new(vec![Listener { transport, address }])
        };
        config.endpoint.timing.t1 = T1;
        let (reporter, reports) = bounded(1000);
        let (resume, resumed) = bounded(1);
        let user = StallingAnswerer {
            reports: reporter,
            resumed: Some(resumed),
        };
        let sip = start(config, |_, _| user).expect("listens");
        let (socket, address) = connect(&sip.listeners()[0], roots);
        let mut stall = Self {
            transport,
            socket,
            address,
            reports,
            resume,
            sip,
        };
        stall.send("INVITE", 0, "");
        assert_eq!(stall.report(), "answered");
        stall
    }

    fn send(&mut self, method: &str, number: u32, to_tag: &str) {
        let text = request(method, self.transport.as_str(), self.address, number);
        let text = text.replace("com>\r\nCall-ID", &format!("com>{to_tag}\r\nCall-ID"));
        self.socket.write_all(text.as_bytes()).expect("sent");
    }

    fn end(&self) {
        std::thread::sleep(STALL);
        self.resume.send(()).expect("it is stalled");
    }

    fn report(&self) -> &'static str {
        self.reports.recv_timeout(TIMEOUT).expect("a report")
    }
}

fn certificate() -> (Tls, RootCertStore) {
    let pair = rcgen::generate_simple_self_signed(["sip.test".to_owned()]).expect("a certificate");
    let folder = tempfile::tempdir().expect("a folder");
    let files = TlsFiles {
        cert: folder.path().join("cert.pem"),
        key: folder.path().join("key.pem"),
        ..TlsFiles::default()
    };
    std::fs::write(&files.cert, pair.cert.pem()).expect("written");
    std::fs::write(&files.key, pair.signing_key.serialize_pem()).expect("written");
    let mut roots = RootCertStore::empty();
    roots.add(pair.cert.der().clone()).expect("trusted");
    (Tls::load(files).expect("loaded"), roots)
}

fn connect(listener: &Listener, roots: RootCertStore) -> (Box<dyn Socket>, SocketAddr) {
    if listener.transport == Transport::Udp {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a socket");
        socket.connect(listener.address).expect("connected");
        socket.set_read_timeout(Some(TIMEOUT)).expect("set");
        let address = socket.local_addr().expect("bound");
        return (Box::new(Datagrams(socket)), address);
    }
    let stream = TcpStream::connect(listener.address).expect("connected");
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    stream.set_nodelay(true).expect("set");
    let address = stream.local_addr().expect("bound");
    if listener.transport == Transport::Tcp {
        return (Box::new(stream), address);
    }
    let config =
        ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
            .with_safe_default_protocol_versions()
            .expect("versions")
            .with_root_certificates(roots)
            .with_no_client_auth();
    let name = "sip.test".try_into().expect("a name");
    let tls = ClientConnection::new(Arc::new(config), name).expect("a client");
    (Box::new(StreamOwned::new(tls, stream)), address)
}

#[test]
fn waiting_ack_comes_before_its_timer() {
    for transport in TRANSPORTS {
        let mut stall = Stall::begin(transport, TIMEOUT);
        stall.send("ACK", 0, ";tag=here");
        stall.end();
        assert_eq!(stall.report(), "confirmed", "{transport:?}");
        stall.sip.shutdown();
    }
}

#[test]
fn invites_that_have_waited_in_the_socket_are_shed() {
    // More than a light source may send, so that both ways of refusing are used.
    const INVITES: u32 = 130;
    for transport in TRANSPORTS {
        let mut stall = Stall::begin(transport, STALL / 2);
        stall.send("ACK", 0, ";tag=here");
        (1..=INVITES).for_each(|number| stall.send("INVITE", number, ""));
        stall.end();
        assert_eq!(stall.report(), "confirmed");
        assert!(
            (0..INVITES).all(|_| stall.report() == "shed"),
            "{transport:?}"
        );
        let lines = BufReader::new(&mut stall.socket).lines();
        let mut refusals = lines
            .map(|line| line.expect("a response"))
            .filter(|line| line.starts_with("SIP/2.0 503 "));
        assert!(
            refusals.nth(INVITES as usize - 1).is_some(),
            "{transport:?}"
        );
        stall.sip.shutdown();
    }
}
