//! Requests and responses over real sockets: UDP and TCP, IPv4 and IPv6, and closed connections.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::time::Instant;

use tandem_sip_io::{
    Advertised, CommandSender, Config, FloatingIp, Listener, SipIo, TransactionUser, start,
};
use tandem_sip_proto::{Endpoint, Event, Method, Reply, ServerTx, Transport};
use tandem_test_kit::{TIMEOUT, wait_until};

/// Answers OPTIONS at once, and INVITE on command.
struct Answerer {
    waiting: Vec<ServerTx>,
    invited: crossbeam_channel::Sender<()>,
    failed: crossbeam_channel::Sender<()>,
}

impl TransactionUser for Answerer {
    /// The status for the response to all waiting INVITEs.
    type Command = u16;

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        match event {
            Event::Request { tx, message, .. } if message.method() == Method::Invite => {
                self.waiting.push(tx);
                self.invited.send(()).expect("the test listens");
            }
            Event::Request { tx, .. } => {
                endpoint.respond(tx, &Reply::new(200).to_tag("here"), now);
            }
            Event::ServerFailed { .. } => self.failed.send(()).expect("the test listens"),
            Event::Cancelled { .. }
            | Event::Accepted { .. }
            | Event::Declined { .. }
            | Event::AckTimedOut { .. }
            | Event::Response { .. }
            | Event::ClientFailed { .. } => {}
        }
    }

    fn handle_command(&mut self, status: u16, endpoint: &mut Endpoint, now: Instant) {
        for tx in &self.waiting {
            endpoint.respond(*tx, &Reply::new(status).to_tag("here"), now);
        }
    }

    fn handle_timeout(&mut self, _: &mut Endpoint, _: Instant) {}

    fn poll_timeout(&self) -> Option<Instant> {
        None
    }
}

struct Server {
    sip: SipIo<u16>,
    command_sender: CommandSender<u16>,
    invited: crossbeam_channel::Receiver<()>,
    failed: crossbeam_channel::Receiver<()>,
}

impl Server {
    fn start(host: &str) -> Self {
        Self::start_with(host, Advertised::default())
    }

    fn start_with(host: &str, advertised: Advertised) -> Self {
        let address: SocketAddr = format!("{host}:0").parse().expect("an address");
        let listener = |transport| Listener { transport, address };
        let config = Config {
            advertised,
            ..Config::new(vec![listener(Transport::Udp), listener(Transport::Tcp)])
        };
        let (invited, invites) = crossbeam_channel::bounded(16);
        let (failed, failures) = crossbeam_channel::bounded(16);
        let sip = start(config, |_, _| Answerer {
            waiting: Vec::new(),
            invited,
            failed,
        })
        .expect("listens");
        Self {
            command_sender: sip.command_sender(),
            sip,
            invited: invites,
            failed: failures,
        }
    }

    /// Waits until the snapshot, which is updated once a second, has this many connections.
    fn await_connections(&self, count: usize) {
        let watch = self.sip.watcher();
        wait_until(&format!("{count} connections are open"), || {
            watch().connections == count
        });
    }

    fn address(&self, transport: Transport) -> SocketAddr {
        let of = |listener: &&Listener| listener.transport == transport;
        let found = self.sip.listeners().iter().find(of);
        found.expect("it listens").address
    }
}

/// A request from a phone that listens at `sent_by`.
pub(crate) fn request(method: &str, transport: &str, sent_by: SocketAddr, number: u32) -> String {
    format!(
        "{method} sip:someone@example.com SIP/2.0\r\n\
         Via: SIP/2.0/{transport} {sent_by};branch=z9hG4bK-{number}\r\n\
         Max-Forwards: 70\r\n\
         From: <sip:phone@example.com>;tag=1\r\n\
         To: <sip:someone@example.com>\r\n\
         Call-ID: {number}@phone\r\n\
         CSeq: 1 {method}\r\n\
         Contact: <sip:phone@{sent_by}>\r\n\
         Content-Length: 0\r\n\r\n"
    )
}

/// Reads from a connection until a message with this status line.
fn read_status(stream: &mut TcpStream, status: &str) -> String {
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    let mut text = String::new();
    let mut octet = [0; 1];
    loop {
        stream.read_exact(&mut octet).expect("an answer comes");
        text.push(char::from(octet[0]));
        if text.ends_with("\r\n\r\n") {
            if text.starts_with(status) {
                return text;
            }
            text.clear();
        }
    }
}

#[test]
fn responses_over_udp_and_tcp_in_both_ip_families() {
    for host in ["127.0.0.1", "[::1]"] {
        let server = Server::start(host);
        let phone = UdpSocket::bind(format!("{host}:0")).expect("a socket");
        phone.set_read_timeout(Some(TIMEOUT)).expect("set");
        let own = phone.local_addr().expect("bound");
        let text = request("OPTIONS", "UDP", own, 1);
        phone
            .send_to(text.as_bytes(), server.address(Transport::Udp))
            .expect("sent");
        let mut buffer = [0; 4096];
        let (count, source) = phone.recv_from(&mut buffer).expect("an answer comes");
        assert!(buffer[..count].starts_with(b"SIP/2.0 200 "), "{host}");
        assert_eq!(source, server.address(Transport::Udp));

        let mut phone = TcpStream::connect(server.address(Transport::Tcp)).expect("connected");
        let own = phone.local_addr().expect("bound");
        for number in 2..5 {
            let text = request("OPTIONS", "TCP", own, number);
            let (first, rest) = text.split_at(text.len() / 2);
            phone.write_all(first.as_bytes()).expect("sent");
            phone.write_all(rest.as_bytes()).expect("sent");
            let answer = read_status(&mut phone, "SIP/2.0 200 ");
            assert!(answer.contains(&format!("Call-ID: {number}@phone")));
        }
        server.sip.shutdown();
    }
}

#[test]
fn wildcard_socket_answers_from_called_address() {
    for (any, called) in [
        ("0.0.0.0", ["127.0.0.1", "127.0.0.7"]),
        ("[::]", ["[::1]"; 2]),
    ] {
        let server = Server::start(any);
        let port = server.address(Transport::Udp).port();
        for (host, number) in called.into_iter().zip(1..) {
            let phone = UdpSocket::bind(format!("{host}:0")).expect("a socket");
            phone.set_read_timeout(Some(TIMEOUT)).expect("set");
            // A connected socket only receives datagrams from this address.
            phone.connect(format!("{host}:{port}")).expect("a route");
            let text = request("OPTIONS", "UDP", phone.local_addr().expect("bound"), number);
            phone.send(text.as_bytes()).expect("sent");
            let mut buffer = [0; 4096];
            let count = phone.recv(&mut buffer).expect("an answer comes");
            assert!(buffer[..count].starts_with(b"SIP/2.0 200 "), "{host}");
        }
        server.sip.shutdown();
    }
}

#[test]
fn response_after_lost_connection() {
    let server = Server::start("127.0.0.1");
    let listening = TcpListener::bind("127.0.0.1:0").expect("a socket");
    let own = listening.local_addr().expect("bound");
    let mut phone = TcpStream::connect(server.address(Transport::Tcp)).expect("connected");
    let invite = request("INVITE", "TCP", own, 7);
    phone.write_all(invite.as_bytes()).expect("sent");
    server.invited.recv_timeout(TIMEOUT).expect("it came");
    server.await_connections(1);
    drop(phone);
    server.await_connections(0);
    server.command_sender.post(486).expect("posted");
    let (mut back, _) = listening.accept().expect("it connects");
    let answer = read_status(&mut back, "SIP/2.0 486 ");
    assert!(answer.contains("Call-ID: 7@phone"));

    // Later requests of the phone use the same connection.
    back.write_all(request("OPTIONS", "TCP", own, 8).as_bytes())
        .expect("sent");
    let answer = read_status(&mut back, "SIP/2.0 200 ");
    assert!(answer.contains("Call-ID: 8@phone"));
    server.sip.shutdown();
}

#[test]
fn unreachable_phone_is_reported() {
    let server = Server::start("127.0.0.1");
    // The port is in use by a connection, so nothing can listen on it.
    let other = TcpListener::bind("127.0.0.1:0").expect("a socket");
    let taken = TcpStream::connect(other.local_addr().expect("bound")).expect("connected");
    let own = taken.local_addr().expect("bound");
    let mut phone = TcpStream::connect(server.address(Transport::Tcp)).expect("connected");
    let invite = request("INVITE", "TCP", own, 9);
    phone.write_all(invite.as_bytes()).expect("sent");
    server.invited.recv_timeout(TIMEOUT).expect("it came");
    server.await_connections(1);
    drop(phone);
    server.await_connections(0);
    server.command_sender.post(180).expect("posted");
    server.failed.recv_timeout(TIMEOUT).expect("a report");
    server.sip.shutdown();
}

#[test]
fn connections_close_before_their_address_leaves() {
    let fixed = [127, 0, 0, 1].into();
    let floating = [127, 0, 0, 100].into();
    let advertised = Advertised::default().with_floating([FloatingIp {
        local: floating,
        advertised: floating,
    }]);
    let server = Server::start_with("0.0.0.0", advertised);
    let port = server.address(Transport::Tcp).port();
    let connect = |ip| TcpStream::connect(SocketAddr::new(ip, port)).expect("connected");
    let assert_served = |stream: &mut TcpStream, number| {
        let own = stream.local_addr().expect("an address");
        let options = request("OPTIONS", "TCP", own, number);
        stream.write_all(options.as_bytes()).expect("sent");
        read_status(stream, "SIP/2.0 200");
    };
    let assert_closed = |mut stream: TcpStream| {
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        assert_eq!(stream.read(&mut [0]).expect("the end comes"), 0);
    };
    let mut staying = connect(fixed);
    let mut leaving = connect(floating);
    assert_served(&mut staying, 1);
    assert_served(&mut leaving, 2);

    let closed = server.command_sender.close_floating_connections();
    closed.blocking_recv().expect("the thread runs");
    assert_closed(leaving);
    assert_closed(connect(floating));
    assert_served(&mut staying, 3);
    assert_served(&mut connect(fixed), 4);

    server.command_sender.accept_floating_connections();
    // The thread handles its inbox after each read, so this response shows that it has the order.
    assert_served(&mut staying, 5);
    assert_served(&mut connect(floating), 6);
    server.sip.shutdown();
}
