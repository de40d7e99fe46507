//! A name server with a few records.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use hickory_resolver::proto::op::{Message, MessageType, OpCode, ResponseCode};
use hickory_resolver::proto::rr::rdata::{A, NAPTR, SRV};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};

/// How late the answer to a `slow` question is.
const DELAY: Duration = Duration::from_millis(200);

fn name(text: &str) -> Name {
    let mut name = Name::from_utf8(text).expect("a name");
    name.set_fqdn(true);
    name
}

fn srv(priority: u16, port: u16, target: &str) -> RData {
    RData::SRV(SRV::new(priority, 0, port, name(target)))
}

fn naptr(order: u16, service: &[u8], replacement: &str) -> RData {
    let empty: Box<[u8]> = Box::default();
    RData::NAPTR(NAPTR::new(
        order,
        1,
        (*b"s").into(),
        service.into(),
        empty,
        name(replacement),
    ))
}

fn address(last: u8) -> RData {
    RData::A(A(Ipv4Addr::new(127, 0, 0, last)))
}

/// Port 5071 is the first choice of `two.test`, 5072 the second.
fn records(host: &str, kind: RecordType) -> Vec<RData> {
    match (host, kind) {
        ("two.test.", RecordType::NAPTR) => vec![
            naptr(20, b"SIP+D2T", "_sip._tcp.two.test"),
            naptr(10, b"SIP+D2U", "_sip._udp.two.test"),
        ],
        ("_sip._udp.two.test.", RecordType::SRV) => {
            vec![srv(2, 5072, "b.two.test"), srv(1, 5071, "a.two.test")]
        }
        ("_sip._tcp.two.test.", RecordType::SRV) => vec![srv(1, 5073, "a.two.test")],
        ("a.two.test." | "plain.test.", RecordType::A) => vec![address(2)],
        ("b.two.test.", RecordType::A) => vec![address(3)],
        // The questions that `has_fault` names fail for these.
        (_, RecordType::SRV) if host.starts_with("_sip._udp.backup.") => {
            let backup = host.replace("_sip._udp.backup", "host");
            vec![srv(1, 5071, "a.two.test"), srv(2, 5072, &backup)]
        }
        (_, RecordType::SRV) if host.starts_with("_sip._udp.main.") => {
            let main = host.replace("_sip._udp.main", "host");
            vec![srv(1, 5071, &main), srv(2, 5072, "b.two.test")]
        }
        (_, RecordType::SRV) if host.starts_with("_sip._tcp.udp.") => {
            vec![srv(1, 5073, "a.two.test")]
        }
        (_, RecordType::A) if host.starts_with("naptr.") || host.starts_with("aaaa.") => {
            vec![address(2)]
        }
        (_, RecordType::SRV) if host.starts_with("_sip._udp.equal.") => {
            let other = host.replace("_sip._udp.equal", "host");
            vec![srv(1, 5071, &other), srv(1, 5072, "b.two.test")]
        }
        ("naptr.slow.test.", RecordType::NAPTR) => {
            vec![naptr(10, b"SIP+D2T", "_sip._tcp.two.test")]
        }
        ("_sip._udp.web.slow.test.", RecordType::SRV) => vec![srv(1, 5071, "a.two.test")],
        (_, RecordType::A) if host.starts_with("web.") => vec![address(5)],
        ("host.slow.test.", RecordType::A) => vec![address(6)],
        ("_sip._udp.brief.test.", RecordType::SRV) => vec![srv(1, 5071, "a.brief.test")],
        ("a.brief.test.", RecordType::A) => vec![address(4)],
        ("inner.test.", RecordType::A) => vec![RData::A(A(Ipv4Addr::new(10, 0, 0, 1)))],
        _ => Vec::new(),
    }
}

/// The first label of a name says which question fails. The second says how: `silent`, `servfail` or `slow`.
fn has_fault(host: &str, kind: RecordType) -> bool {
    host.starts_with("host.")
        || host.starts_with("_sip._udp.udp.")
        || host.starts_with("_sip._udp.web.")
        || (host.starts_with("naptr.") && kind == RecordType::NAPTR)
        || (host.starts_with("aaaa.") && kind == RecordType::AAAA)
}

pub(crate) struct NameServer {
    pub(crate) address: SocketAddr,
    pub(crate) asked: Arc<AtomicUsize>,
    /// While this is set, no query is answered.
    pub(crate) is_down: Arc<AtomicBool>,
    stop: Arc<AtomicBool>,
    thread: JoinHandle<()>,
}

impl NameServer {
    pub(crate) fn start() -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("bound");
        let tick = Some(Duration::from_millis(50));
        socket.set_read_timeout(tick).expect("set");
        let address = socket.local_addr().expect("an address");
        let asked = Arc::new(AtomicUsize::new(0));
        let stop = Arc::new(AtomicBool::new(false));
        let is_down = Arc::new(AtomicBool::new(false));
        let down = Arc::clone(&is_down);
        let count = Arc::clone(&asked);
        let stopped = Arc::clone(&stop);
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while !stopped.load(Ordering::Acquire) {
                if let Ok((length, from)) = socket.recv_from(&mut buffer) {
                    count.fetch_add(1, Ordering::AcqRel);
                    if !down.load(Ordering::Acquire)
                        && let Some((answer, is_slow)) = respond(&buffer[..length])
                    {
                        if is_slow {
                            let socket = socket.try_clone().expect("cloned");
                            std::thread::spawn(move || {
                                std::thread::sleep(DELAY);
                                socket.send_to(&answer, from).expect("sent");
                            });
                        } else {
                            socket.send_to(&answer, from).expect("sent");
                        }
                    }
                }
            }
        });
        Self {
            address,
            asked,
            is_down,
            stop,
            thread,
        }
    }

    pub(crate) fn end(self) {
        self.stop.store(true, Ordering::Release);
        self.thread.join().expect("it ends");
    }
}

/// The answer, and whether it is sent late.
fn respond(octets: &[u8]) -> Option<(Vec<u8>, bool)> {
    let asked = Message::from_vec(octets).expect("a question");
    let mut answer = Message::new(asked.metadata.id, MessageType::Response, OpCode::Query);
    let query = asked.queries[0].clone();
    let host = query.name().to_lowercase().to_utf8();
    let is_faulty = has_fault(&host, query.query_type());
    let is_slow = is_faulty && host.contains(".slow.");
    if !is_faulty || is_slow {
        let ttl = if host.contains("brief.") { 0 } else { 300 };
        for data in records(&host, query.query_type()) {
            answer.add_answer(Record::from_rdata(query.name().clone(), ttl, data));
        }
    } else if host.contains(".silent.") {
        return None;
    } else {
        answer.metadata.response_code = ResponseCode::ServFail;
    }
    answer.add_query(query);
    Some((answer.to_vec().expect("written"), is_slow))
}
