use std::collections::VecDeque;
use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use rand::seq::SliceRandom as _;

/// How long a port that another process uses is skipped. Trying one costs a call a few microseconds.
const SKIP_TIME: Duration = Duration::from_secs(60);
/// Skipped ports that one call tries again, oldest first, if no other port is free.
const MAX_RETRIES: usize = 64;
/// After a search has failed, further calls are rejected without a search for this long, unless a port is released.
const SEARCH_PAUSE: Duration = Duration::from_secs(1);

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
    quarantine: Duration,
}

struct Pool {
    /// Each port with the start of its quarantine; `None` if it was never used.
    free: VecDeque<(u16, Option<Instant>)>,
    /// Ports that other processes use, with the time when that was noticed, oldest first.
    taken: VecDeque<(u16, Instant)>,
    /// When a search last found no free port.
    exhausted_at: Option<Instant>,
    in_use: usize,
}

/// A bound port for a future leg. Dropping it releases the port.
pub struct Reservation {
    pub(crate) socket: UdpSocket,
    pub(crate) lease: Lease,
    address: SocketAddr,
}

/// A port in use.
pub(crate) struct Lease {
    port: u16,
    /// Another process uses the port.
    is_taken: bool,
    ports: Ports,
}

impl Ports {
    pub(crate) fn new(range: &PortRange, quarantine: Duration) -> Self {
        let even = range
            .0
            .clone()
            .filter(|port| port % 2 == 0 && *port < *range.0.end());
        // A stranger who knows the port of one call must not know that of the next one.
        let mut even: Vec<u16> = even.collect();
        even.shuffle(&mut rand::rng());
        let pool = Pool {
            free: even.into_iter().map(|port| (port, None)).collect(),
            taken: VecDeque::new(),
            exhausted_at: None,
            in_use: 0,
        };
        Self {
            shared: Arc::new(Mutex::new(pool)),
            quarantine,
        }
    }

    /// Binds a free port. Ports of other processes are skipped and tried again after a minute, so that a call fails
    /// only if the whole range is taken.
    pub(crate) fn reserve(&self, bind: IpAddr, announced: IpAddr) -> Result<Reservation, NoPort> {
        self.reserve_at(bind, announced, Instant::now())
    }

    fn reserve_at(
        &self,
        bind: IpAddr,
        announced: IpAddr,
        now: Instant,
    ) -> Result<Reservation, NoPort> {
        let fresh = std::iter::from_fn(|| self.lease(now));
        let retried = std::iter::from_fn(|| self.lease_taken(now)).take(MAX_RETRIES);
        for mut lease in fresh.chain(retried) {
            match bound(SocketAddr::new(bind, lease.port)) {
                Ok(socket) => {
                    let address = SocketAddr::new(announced, lease.port);
                    return Ok(Reservation {
                        socket,
                        lease,
                        address,
                    });
                }
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
                    tracing::debug!(port = lease.port, "another process uses an RTP port");
                    lease.is_taken = true;
                }
                // The port is not the cause, so other ports would fail as well.
                Err(error) => {
                    tracing::warn!(address = %bind, %error, "RTP ports cannot be bound");
                    return Err(NoPort);
                }
            }
        }
        let mut pool = self.locked();
        pool.exhausted_at = pool
            .exhausted_at
            .filter(|at| is_search_paused(*at, now))
            .or(Some(now));
        Err(NoPort)
    }

    fn lease(&self, now: Instant) -> Option<Lease> {
        let mut pool = self.locked();
        let may_be_free = |(_, since): &mut (u16, Instant)| now - *since >= SKIP_TIME;
        while let Some((port, since)) = pool.taken.pop_front_if(may_be_free) {
            pool.free.push_back((port, Some(since)));
        }
        let is_ready = |(_, freed): &(u16, Option<Instant>)| {
            freed.is_none_or(|freed| now - freed >= self.quarantine)
        };
        let (port, _) = pool.free.pop_front_if(|port| is_ready(port))?;
        Some(self.leased(port, &mut pool))
    }

    /// Takes a port that was last used by another process.
    fn lease_taken(&self, now: Instant) -> Option<Lease> {
        let mut pool = self.locked();
        if pool
            .exhausted_at
            .is_some_and(|at| is_search_paused(at, now))
        {
            return None;
        }
        let (port, _) = pool.taken.pop_front()?;
        Some(self.leased(port, &mut pool))
    }

    fn leased(&self, port: u16, pool: &mut Pool) -> Lease {
        pool.in_use += 1;
        Lease {
            port,
            is_taken: false,
            ports: self.clone(),
        }
    }

    pub(crate) fn in_use(&self) -> usize {
        self.locked().in_use
    }

    fn locked(&self) -> MutexGuard<'_, Pool> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Reservation {
    /// The address to announce in SDP.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

impl Lease {
    /// Binds the port above, for RTCP.
    pub(crate) fn bind_rtcp(&self, ip: IpAddr) -> io::Result<UdpSocket> {
        bound(SocketAddr::new(ip, self.port + 1))
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        let mut pool = self.ports.locked();
        pool.in_use -= 1;
        let now = Instant::now();
        if self.is_taken {
            pool.taken.push_back((self.port, now));
        } else {
            pool.free.push_back((self.port, Some(now)));
        }
    }
}

/// Whether a search failed so recently that the next one is skipped.
fn is_search_paused(exhausted_at: Instant, now: Instant) -> bool {
    now.saturating_duration_since(exhausted_at) < SEARCH_PAUSE
}

fn bound(address: SocketAddr) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind(address)?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_even_and_quarantined_after_use() {
        let ip = IpAddr::from([127, 0, 0, 1]);
        let ports = Ports::new(&PortRange(21_901..=21_906), Duration::from_secs(3600));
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
