//! Ports, addresses and turns that belong to one test, also among the tests of other processes.
//!
//! A claim is a bound name in Linux's abstract socket namespace. The kernel releases it when its process ends, so a
//! killed test leaves no lock file behind.

use std::cell::RefCell;
use std::hash::{BuildHasher as _, RandomState};
use std::net::{IpAddr, Ipv4Addr, TcpListener, UdpSocket};
use std::ops::{Range, RangeInclusive};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::time::Duration;

use crate::wait::until_within;

/// Enough RTP ports for the calls of most tests.
pub const MEDIA_PORTS_PER_NODE: u16 = 100;

/// Single ports for other programs. All ranges lie below Linux's ephemeral ports, which begin at 32,768.
const PROGRAM_PORTS: Range<u16> = 2_000..5_000;
/// Media ports in units of [`MEDIA_PORTS_PER_NODE`], for requests of one unit.
const SINGLE_BLOCKS: Range<u16> = 100..180;
/// Larger requests have their own blocks, because scattered single ones would leave no gap for them.
const JOINED_BLOCKS: Range<u16> = 180..327;

/// Three nodes of a development build take a third of a core. More clusters would delay each other's elections.
const MAX_CLUSTERS: u16 = 3;

/// The longest wait for another test to release its claim.
const MAX_WAIT: Duration = Duration::from_secs(600);

thread_local! {
    /// Each test has its own thread, so these claims end with their test.
    static CLAIMS: RefCell<Vec<Claim>> = const { RefCell::new(Vec::new()) };
}

struct Claim {
    _socket: UnixDatagram,
}

impl Claim {
    /// `None` if another test has the claim.
    fn new(kind: &str, number: u16) -> Option<Self> {
        let name = format!("tandem-test/{kind}/{number}");
        let address = SocketAddr::from_abstract_name(name).expect("a short name");
        let socket = UnixDatagram::bind_addr(&address).ok()?;
        Some(Self { _socket: socket })
    }
}

/// Claims `count` numbers in a row for the current test, and returns the first.
fn claim_row(
    kind: &str,
    firsts: impl Iterator<Item = u16>,
    count: u16,
    is_usable: impl Fn(u16) -> bool,
) -> u16 {
    let firsts: Vec<_> = firsts.collect();
    let claim = |number| Claim::new(kind, number).filter(|_| is_usable(number));
    until_within(MAX_WAIT, &format!("{count} × {kind} are free"), || {
        firsts.iter().find_map(|&first| {
            let row: Vec<_> = (first..first + count).map(claim).collect::<Option<_>>()?;
            CLAIMS.with_borrow_mut(|claims| claims.extend(row));
            Some(first)
        })
    })
}

/// All of `range`, from a random point. A peer of a test that has just ended may still send to that test's ports.
fn from_anywhere(range: Range<u16>) -> impl Iterator<Item = u16> {
    let length = range.len();
    let skipped = RandomState::new().hash_one(0) as usize % length;
    range.cycle().skip(skipped).take(length)
}

/// Reserves `count` UDP ports in a row, at most 14,700, until the calling thread ends. The first is even.
#[must_use]
pub fn media_ports(count: u16) -> RangeInclusive<u16> {
    let blocks = count.div_ceil(MEDIA_PORTS_PER_NODE);
    let first_block = if blocks == 1 {
        claim_row("media", from_anywhere(SINGLE_BLOCKS), 1, |_| true)
    } else {
        let firsts = JOINED_BLOCKS.start..=JOINED_BLOCKS.end - blocks;
        claim_row("media", firsts, blocks, |_| true)
    };
    let first = first_block * MEDIA_PORTS_PER_NODE;
    first..=first + count - 1
}

/// Reserves a port of 127.0.0.1 that is free over UDP and TCP, until the calling thread ends.
#[must_use]
pub fn free_port() -> u16 {
    free_ports(1)
}

/// Returns the first of `count` such ports in a row.
#[must_use]
pub fn free_ports(count: u16) -> u16 {
    let firsts = from_anywhere(PROGRAM_PORTS.start..PROGRAM_PORTS.end - count);
    claim_row("port", firsts, count, |port| {
        let address = (Ipv4Addr::LOCALHOST, port);
        UdpSocket::bind(address).is_ok() && TcpListener::bind(address).is_ok()
    })
}

/// Returns a socket that refuses all packets, because it is connected to an address that never sends.
#[must_use]
pub fn refusing_socket() -> UdpSocket {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    socket.connect("127.78.0.1:9").expect("loopback");
    socket
}

/// The addresses 127.77.x.1 to .254, on which nodes can use their default ports. They are reserved until this is dropped.
pub struct Net {
    third_octet: u8,
    _claim: Claim,
}

impl Net {
    #[must_use]
    pub fn claim() -> Self {
        let mut free = from_anywhere(0..256).filter_map(|number| {
            Some(Self {
                third_octet: u8::try_from(number).expect("below 256"),
                _claim: Claim::new("net", number)?,
            })
        });
        free.next().expect("a free network")
    }

    #[must_use]
    pub fn ip(&self, host: u8) -> IpAddr {
        IpAddr::from([127, 77, self.third_octet, host])
    }
}

/// A lock for tests that would disturb each other's timing. Unlike a `Mutex`, it works between processes.
pub struct Turn {
    _claim: Claim,
}

impl Turn {
    /// Waits until no other test has a turn at `subject`.
    #[must_use]
    pub fn wait_for(subject: &str) -> Self {
        Self::one_of(1, subject)
    }

    /// Waits until a test may start a cluster of processes.
    #[must_use]
    pub fn for_cluster() -> Self {
        Self::one_of(MAX_CLUSTERS, "cluster")
    }

    fn one_of(turns: u16, subject: &str) -> Self {
        let free = || (0..turns).find_map(|turn| Claim::new(subject, turn));
        Self {
            _claim: until_within(MAX_WAIT, subject, free),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn reserved_ports_do_not_overlap() {
        let mut ports: Vec<u16> = [100, 2, 300, 250]
            .into_iter()
            .flat_map(media_ports)
            .collect();
        ports.extend((0..100).map(|_| free_port()));

        assert_eq!(ports.len(), 752);
        assert_eq!(BTreeSet::from_iter(ports).len(), 752);
    }

    #[test]
    fn claims_end_with_their_thread() {
        let kind = format!("own-{}", std::process::id());
        std::thread::scope(|scope| {
            let test = scope.spawn(|| {
                claim_row(&kind, 7..8, 1, |_| true);
                assert!(Claim::new(&kind, 7).is_none());
            });
            test.join().expect("no panic");
        });

        assert!(Claim::new(&kind, 7).is_some());
    }
}
