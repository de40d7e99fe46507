//! Assigns the RTP ports of calls. After a call, its port is in *quarantine*: it is not assigned again for a while,
//! because the former peer may still be sending. Its socket may stay open for a few seconds, so that the next call need
//! not bind one. `Pool` chooses among the free ports, and this file makes the system calls.

mod by_address;
mod pool;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use rand::seq::SliceRandom as _;
use rustix::process::{Resource, getrlimit};
use tandem_tasks::lock;

pub(crate) use self::by_address::PortsByAddress;
pub(crate) use self::pool::KEEP_TIME;
use self::pool::{FreePort, Pool};
use crate::rtp_socket::RtpSocket;
use crate::shared_port::Claim;

/// The most ports of other processes that one reservation tries again, oldest first, if no other port is free.
const MAX_RETRIES: usize = 64;

/// A range of ports. Each even port is used for RTP, and the odd port above it for RTCP.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PortRange(pub RangeInclusive<u16>);

/// Every port is in use, in quarantine, or used by another process.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("all RTP ports are in use")]
pub struct NoPort;

/// Assigns ports, starting with the one that has been free for longest, so that late packets of a finished call reach
/// no other.
#[derive(Clone)]
pub(crate) struct Ports {
    shared: Arc<Mutex<Pool>>,
}

/// A bound port for a future leg. Dropping it releases the port.
pub struct Reservation {
    pub(crate) socket: Arc<RtpSocket>,
    announced: IpAddr,
    lease: Lease,
}

enum Lease {
    Own(Ports),
    Shared(Claim),
}

impl Ports {
    pub(crate) fn new(range: &PortRange, quarantine: Duration) -> Self {
        // The last port is left out, because its RTCP port would be outside the range.
        let even = range
            .0
            .clone()
            .filter(|port| port % 2 == 0 && *port < *range.0.end());
        // A stranger who knows the port of one call must not know that of the next one.
        let mut even: Vec<u16> = even.collect();
        even.shuffle(&mut rand::rng());
        let limit = getrlimit(Resource::Nofile).current;
        let limit = limit
            .and_then(|limit| usize::try_from(limit).ok())
            .unwrap_or(usize::MAX);
        grow_descriptor_table((2 * even.len()).min(limit / 2));
        // Unused sockets must leave descriptors for calls, connections and files.
        let pool = Pool::new(even, quarantine, limit / 3);
        Self {
            shared: Arc::new(Mutex::new(pool)),
        }
    }

    /// Marks the packets of all ports with this DSCP.
    pub(crate) fn with_dscp(self, dscp: u8) -> Self {
        self.locked().dscp = dscp;
        self
    }

    fn bind(&self, address: SocketAddr) -> io::Result<RtpSocket> {
        let dscp = self.locked().dscp;
        RtpSocket::bind(address, dscp)
    }

    /// Removes a port and the next one from the range, before any is reserved.
    pub(crate) fn exclude(&self, port: u16) {
        self.locked()
            .closed
            .retain(|(other, _)| other.abs_diff(port) > 1);
    }

    /// Takes a free port. Ports of other processes are skipped and tried again after a minute, so that a call fails
    /// only if the whole range is taken.
    pub(crate) fn reserve(&self, bind: IpAddr, announced: IpAddr) -> Result<Reservation, NoPort> {
        self.reserve_at(bind, announced, Instant::now())
    }

    /// Takes the port of `announced`, which a call has had in another process.
    pub(crate) fn reserve_former(
        &self,
        bind: IpAddr,
        announced: SocketAddr,
    ) -> Result<Reservation, NoPort> {
        let port = announced.port();
        if !self.locked().take_closed(port) {
            return Err(NoPort);
        }
        match self.bind(SocketAddr::new(bind, port)) {
            Ok(socket) => Ok(self.lease(Arc::new(socket), announced.ip())),
            Err(error) => {
                tracing::debug!(port, %error, "the former RTP port of a call cannot be bound");
                self.locked().taken.push_back((port, Instant::now()));
                Err(NoPort)
            }
        }
    }

    fn reserve_at(
        &self,
        bind: IpAddr,
        announced: IpAddr,
        now: Instant,
    ) -> Result<Reservation, NoPort> {
        let fresh = std::iter::from_fn(|| self.locked().take(now));
        let retried = std::iter::from_fn(|| self.locked().retry(now)).take(MAX_RETRIES);
        for free in fresh.chain(retried) {
            let port = match free {
                FreePort::Open(socket) if socket.address.ip() == bind => {
                    return Ok(self.lease(socket, announced));
                }
                FreePort::Open(socket) => socket.address.port(),
                FreePort::Closed(port) => port,
            };
            if self.locked().kept_free.contains(&port) {
                self.locked().taken.push_back((port, now));
                continue;
            }
            match self.bind(SocketAddr::new(bind, port)) {
                Ok(socket) => return Ok(self.lease(Arc::new(socket), announced)),
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
                    tracing::debug!(port, "another process uses an RTP port");
                    self.locked().taken.push_back((port, now));
                }
                // The port is not the cause, so other ports would fail as well.
                Err(error) => {
                    tracing::warn!(address = %bind, %error, "RTP ports cannot be bound");
                    self.locked().release_closed(port, now);
                    return Err(NoPort);
                }
            }
        }
        self.locked().pause_search(now);
        Err(NoPort)
    }

    fn lease(&self, socket: Arc<RtpSocket>, announced: IpAddr) -> Reservation {
        self.locked().in_use += 1;
        socket.has_received.store(false, Ordering::Relaxed);
        Reservation {
            socket,
            announced,
            lease: Lease::Own(self.clone()),
        }
    }

    /// Closes one socket that has been free for [`KEEP_TIME`]. Returns whether there was one.
    pub(crate) fn close_expired(&self, now: Instant) -> bool {
        let Some((socket, since)) = self.locked().take_expired(now) else {
            return false;
        };
        let port = socket.address.port();
        drop(socket);
        self.locked().release_closed(port, since);
        true
    }

    pub(crate) fn in_use(&self) -> usize {
        self.locked().in_use
    }

    pub(crate) fn size(&self) -> usize {
        self.locked().size
    }

    pub(crate) fn has_more_than(&self, count: usize) -> bool {
        self.locked().has_more_than(count, Instant::now())
    }

    fn locked(&self) -> MutexGuard<'_, Pool> {
        lock(&self.shared)
    }
}

impl Reservation {
    pub(crate) fn shared(claim: Claim, announced: IpAddr) -> Self {
        Self {
            socket: Arc::clone(&claim.port.rtp),
            announced,
            lease: Lease::Shared(claim),
        }
    }

    /// `None` unless the port is shared.
    pub(crate) fn claim(&self) -> Option<&Claim> {
        match &self.lease {
            Lease::Own(_) => None,
            Lease::Shared(claim) => Some(claim),
        }
    }

    /// The address to announce in SDP.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        SocketAddr::new(self.announced, self.socket.address.port())
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        if let Lease::Own(ports) = &self.lease {
            ports.locked().release(&self.socket, Instant::now());
        }
    }
}

/// Makes room for `count` descriptors, at 8 octets each. Linux otherwise doubles the table on demand, and each time
/// blocks the thread that answers a call for an RCU grace period.
fn grow_descriptor_table(count: usize) {
    if let Ok(count) = count.try_into() {
        // After a failure, the table still grows on demand.
        let _ = rustix::io::fcntl_dupfd_cloexec(io::stderr(), count);
    }
}

#[cfg(test)]
mod tests {
    use std::net::UdpSocket;

    use super::pool::{CHOICES, SEARCH_PAUSE, SHORT_QUARANTINE};
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    /// Reserves a port whose socket counts as polled.
    fn polled(ports: &Ports, now: Instant) -> Result<Reservation, NoPort> {
        let reservation = ports.reserve_at(own_address(), own_address(), now)?;
        reservation.socket.last_use().shard = Some(0);
        Ok(reservation)
    }

    #[test]
    fn sockets_are_reused_and_expire() {
        let ports = Ports::new(&PortRange(22_500..=22_699), Duration::ZERO);
        for _ in 0..500 {
            polled(&ports, Instant::now()).expect("a port");
        }
        let later = Instant::now() + KEEP_TIME;
        assert_eq!(
            (0..).take_while(|_| ports.close_expired(later)).count(),
            CHOICES
        );
    }

    #[test]
    fn only_a_port_without_packets_leaves_quarantine_early() {
        let ports = Ports::new(&PortRange(22_420..=22_423), HOUR);
        let start = Instant::now();
        let both = [(); 2].map(|()| polled(&ports, start).expect("a port"));
        both[0].socket.has_received.store(true, Ordering::Relaxed);
        let [noisy, silent] = both.map(|port| port.address());
        assert!(polled(&ports, start).is_err());
        let soon = Instant::now() + SHORT_QUARANTINE;
        let early = polled(&ports, soon).expect("a port");
        assert_eq!(early.address(), silent);
        assert!(polled(&ports, soon).is_err());
        assert_eq!(
            polled(&ports, soon + HOUR).map(|port| port.address()),
            Ok(noisy)
        );
    }

    #[test]
    fn ports_are_even_and_quarantined_after_use() {
        let ip = own_address();
        let ports = Ports::new(&PortRange(21_901..=21_906), HOUR);
        let one = ports.reserve(ip, ip).expect("a port");
        let two = ports.reserve(ip, ip).expect("a port");
        let mut numbers = [&one, &two].map(|one| one.address().port());
        numbers.sort_unstable();
        assert_eq!(numbers, [21_902, 21_904]);
        assert!(
            ports.reserve(ip, ip).is_err(),
            "21906 has no odd port above it"
        );
        assert_eq!(ports.in_use(), 2);
        drop(one);
        assert_eq!(ports.in_use(), 1);
        assert!(ports.reserve(ip, ip).is_err(), "quarantine");
    }

    /// A loopback address that no other test process uses.
    fn own_address() -> IpAddr {
        let [_, high, mid, low] = std::process::id().to_be_bytes();
        IpAddr::from([127, 128 | high, mid, low])
    }

    #[test]
    fn ports_of_other_processes_are_skipped() {
        let ip = own_address();
        let held: Vec<UdpSocket> = (22_000..22_400)
            .step_by(2)
            .map(|port| UdpSocket::bind((ip, port)).expect("the address is unused"))
            .collect();
        let ports = Ports::new(&PortRange(22_000..=22_403), Duration::ZERO);
        let both = [(); 2].map(|()| ports.reserve(ip, ip).expect("a port"));
        let mut numbers = both.each_ref().map(|one| one.address().port());
        numbers.sort_unstable();
        assert_eq!(numbers, [22_400, 22_402]);
        assert!(ports.reserve(ip, ip).is_err(), "the others are in use");
        assert_eq!(ports.locked().taken.len(), held.len());
        assert_eq!(ports.in_use(), 2);
        let known_since = |ports: &Ports| ports.locked().taken.iter().map(|one| one.1).max();
        let before = known_since(&ports);
        drop(both);
        let again = [(); 2].map(|()| ports.reserve(ip, ip).expect("a port"));
        assert_eq!(
            known_since(&ports),
            before,
            "ports of other processes are not tried again"
        );
        // The other processes release their ports, which are then tried again before the minute is over.
        let now = Instant::now();
        assert!(ports.reserve_at(ip, ip, now).is_err(), "all are in use");
        drop(held);
        let refused = ports.reserve_at(ip, ip, now + SEARCH_PAUSE / 2);
        assert!(refused.is_err(), "no search right after a failed one");
        let third = ports.reserve_at(ip, ip, now + SEARCH_PAUSE);
        let third = third.expect("a port");
        assert!((22_000..22_400).contains(&third.address().port()));
        assert_eq!(ports.in_use(), 3);
        drop((again, third));
        assert_eq!(ports.in_use(), 0);
    }

    #[test]
    fn foreign_address_uses_up_no_port() {
        let ports = Ports::new(&PortRange(22_410..=22_419), Duration::ZERO);
        let elsewhere = IpAddr::from([192, 0, 2, 1]);
        assert!(ports.reserve(elsewhere, elsewhere).is_err());
        let here = own_address();
        let all: Vec<_> = (0..5).map(|_| ports.reserve(here, here)).collect();
        assert!(
            all.iter().all(Result::is_ok),
            "all ports of the range are free"
        );
    }
}
