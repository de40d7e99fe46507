//! Look-ups at name servers on the loopback.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use hickory_resolver::Hosts;
use hickory_resolver::proto::op::{Message, MessageType, OpCode, ResponseCode};
use hickory_resolver::proto::rr::rdata::A;
use hickory_resolver::proto::rr::{RData, Record, RecordType};
use tandem_tasks::lock;
use tokio::net::UdpSocket;
use tokio::task::{JoinSet, yield_now};
use tokio::time::{sleep, timeout};

use crate::DnsClient;
use crate::host::addresses;
use crate::hosts_file::{HOSTS, HOSTS_LIFETIME};

const LONG: Duration = Duration::from_secs(60);
const SHORT: Duration = Duration::from_millis(20);

#[derive(Clone, Copy)]
enum Reply {
    /// The last byte of an address that expires at once.
    Address(u8),
    /// The same, after several soft timeouts.
    Slow(u8),
    Code(ResponseCode),
    Silence,
}

/// Replies to the A queries for names that begin with `healthy` or `listed`, and ignores all others.
struct NameServer {
    address: SocketAddr,
    reply: Arc<Mutex<Reply>>,
    _task: JoinSet<()>,
}

impl NameServer {
    async fn start(reply: Reply) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let reply = Arc::new(Mutex::new(reply));
        Self {
            address: socket.local_addr().unwrap(),
            _task: JoinSet::from_iter([serve(socket, Arc::clone(&reply))]),
            reply,
        }
    }

    fn client(&self, soft_timeout: Duration) -> DnsClient {
        DnsClient::new(&[self.address], LONG, soft_timeout).unwrap()
    }

    fn set(&self, reply: Reply) {
        *lock(&self.reply) = reply;
    }
}

async fn serve(socket: UdpSocket, reply: Arc<Mutex<Reply>>) {
    let mut buffer = [0; 1500];
    while let Ok((len, client)) = socket.recv_from(&mut buffer).await {
        let request = Message::from_vec(&buffer[..len]).unwrap();
        let query = request.queries[0].clone();
        let name = query.name().to_ascii();
        let is_known = name.starts_with("healthy") || name.starts_with("listed");
        let reply = *lock(&reply);
        let mut response = Message::new(request.id, MessageType::Response, OpCode::Query);
        match reply {
            _ if !is_known => continue,
            Reply::Silence => continue,
            Reply::Code(code) => response.metadata.response_code = code,
            _ if query.query_type() != RecordType::A => continue,
            Reply::Address(last) | Reply::Slow(last) => {
                let data = RData::A(A::new(127, 0, 0, last));
                response.add_answer(Record::from_rdata(query.name().clone(), 0, data));
            }
        }
        if matches!(reply, Reply::Slow(_)) {
            sleep(5 * SHORT).await;
        }
        response.add_query(query);
        let octets = response.to_vec().unwrap();
        socket.send_to(&octets, client).await.unwrap();
    }
}

/// The first address, or the error. It must come long before a query times out.
async fn look_up(dns: &DnsClient, name: &str) -> String {
    let found = timeout(LONG / 4, addresses(dns, name.parse().unwrap())).await;
    match found.expect("no wait for a silent query") {
        Ok(addresses) => addresses[0].to_string(),
        Err(error) => error.to_string(),
    }
}

#[tokio::test]
async fn records_follow_the_hosts_file() {
    let server = NameServer::start(Reply::Address(9)).await;
    let dns = server.client(LONG);
    for (listed, age, expected) in [
        ("192.0.2.1", Duration::ZERO, "192.0.2.1"),
        ("192.0.2.2", Duration::ZERO, "192.0.2.2"),
        // The real file is read now, and lacks the name.
        ("192.0.2.2", HOSTS_LIFETIME, "127.0.0.9"),
    ] {
        let mut hosts = Hosts::default();
        let line = format!("{listed} listed.example.org");
        hosts.read_hosts_conf(line.as_bytes()).unwrap();
        *lock(&HOSTS) = Some((Arc::new(hosts), Instant::now().checked_sub(age).unwrap()));
        assert_eq!(look_up(&dns, "listed.example.org.").await, expected);
    }
}

#[tokio::test]
async fn silent_names_delay_no_other() {
    let server = NameServer::start(Reply::Address(9)).await;
    let dns = server.client(LONG);
    let mut tasks = JoinSet::new();
    for number in 0..600 {
        let name = format!("{number}.example.org.").parse().unwrap();
        tasks.spawn(dns.ask(name, RecordType::A));
        yield_now().await;
    }
    assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.9");
    assert!(tasks.try_join_next().is_none(), "the others still wait");
}

#[tokio::test]
async fn last_good_address_outlasts_an_outage() {
    for outage in [Reply::Code(ResponseCode::ServFail), Reply::Silence] {
        let server = NameServer::start(Reply::Address(9)).await;
        let dns = server.client(SHORT);
        assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.9");
        server.set(outage);
        assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.9");
    }
}

#[tokio::test]
async fn removed_address_stays_removed_in_an_outage() {
    let server = NameServer::start(Reply::Address(9)).await;
    let dns = server.client(LONG);
    assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.9");
    let ask = || dns.ask("healthy.test.".parse().unwrap(), RecordType::A);
    server.set(Reply::Code(ResponseCode::NXDomain));
    assert!(matches!(ask().await, crate::Answer::Records(records) if records.is_empty()));
    server.set(Reply::Code(ResponseCode::ServFail));
    assert!(matches!(ask().await, crate::Answer::Failed));
}

#[tokio::test]
async fn slow_answer_replaces_the_last_good_one() {
    let server = NameServer::start(Reply::Slow(1)).await;
    let dns = server.client(SHORT);
    assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.1");
    server.set(Reply::Slow(2));
    let changed = async { while look_up(&dns, "healthy.test.").await != "127.0.0.2" {} };
    timeout(LONG / 4, changed).await.unwrap();
}

#[tokio::test]
async fn failing_name_server_hides_no_healthy_one() {
    let failing = NameServer::start(Reply::Code(ResponseCode::Refused)).await;
    let healthy = NameServer::start(Reply::Slow(9)).await;
    let dns = DnsClient::new(&[failing.address, healthy.address], LONG, LONG).unwrap();
    assert_eq!(look_up(&dns, "healthy.test.").await, "127.0.0.9");
}
