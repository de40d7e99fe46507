//! A simulated network between phones and the engine, which loses and delays packets.

use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use super::HOST;

/// A thread that is later than this has been delayed by the machine.
pub(crate) const PUNCTUAL: Duration = Duration::from_millis(5);
/// How often the network checks for packets.
const STEP: Duration = Duration::from_millis(1);

/// The properties of a network, in both directions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Network {
    /// Lost packets in percent.
    pub(crate) lost: u32,
    /// The greatest delay. Delays are distributed evenly.
    pub(crate) late: Duration,
    pub(crate) seed: u64,
}

/// One phone's connection through the network.
pub(crate) struct Connection {
    /// Receives from the phone.
    outer: UdpSocket,
    /// Receives from the engine.
    inner: UdpSocket,
}

/// A running network.
pub(crate) struct Link {
    is_over: Arc<AtomicBool>,
    thread: JoinHandle<Log>,
}

/// The observations of the network.
#[derive(Default)]
pub(crate) struct Log {
    /// Packets from the engine: the receiving phone, the time, and the octets.
    pub(crate) from_engine: Vec<(usize, Instant, Vec<u8>)>,
    /// Times at which the network's thread was late.
    pub(crate) stalls: Vec<(Instant, Instant)>,
}

impl Connection {
    pub(crate) fn new() -> Self {
        let socket = || {
            let socket = UdpSocket::bind((*HOST, 0)).expect("a socket");
            socket.set_nonblocking(true).expect("a socket");
            socket
        };
        Self {
            outer: socket(),
            inner: socket(),
        }
    }

    pub(crate) fn for_phone(&self) -> SocketAddr {
        self.outer.local_addr().expect("bound")
    }

    pub(crate) fn for_engine(&self) -> SocketAddr {
        self.inner.local_addr().expect("bound")
    }
}

impl Link {
    /// Forwards packets between each phone and its leg. Each entry has the connection, the phone's address and the
    /// leg's.
    pub(crate) fn start(
        network: Network,
        connections: Vec<(Connection, SocketAddr, SocketAddr)>,
    ) -> Self {
        let is_over = Arc::new(AtomicBool::new(false));
        let until = Arc::clone(&is_over);
        let thread = std::thread::spawn(move || carry(network, &connections, &until));
        Self { is_over, thread }
    }

    pub(crate) fn stop(self) -> Log {
        self.is_over.store(true, Ordering::Relaxed);
        self.thread.join().expect("the network does not panic")
    }
}

fn carry(
    network: Network,
    connections: &[(Connection, SocketAddr, SocketAddr)],
    is_over: &AtomicBool,
) -> Log {
    let mut random = StdRng::seed_from_u64(network.seed);
    let mut log = Log::default();
    // Ordered by time of arrival, then by number.
    let mut on_their_way = BTreeMap::new();
    let mut number = 0_u64;
    let mut buffer = [0; 1500];
    let mut before = Instant::now();
    while !is_over.load(Ordering::Relaxed) {
        std::thread::sleep(STEP);
        let now = Instant::now();
        if now - before > STEP + PUNCTUAL {
            log.stalls.push((before, now));
        }
        before = now;
        for (phone, (connection, ..)) in connections.iter().enumerate() {
            for (socket, is_up) in [(&connection.outer, true), (&connection.inner, false)] {
                while let Ok((count, _)) = socket.recv_from(&mut buffer) {
                    let packet = buffer[..count].to_vec();
                    if !is_up {
                        log.from_engine.push((phone, now, packet.clone()));
                    }
                    number += 1;
                    let late = network.late.mul_f64(random.random());
                    if random.random_range(0..100) >= network.lost {
                        on_their_way.insert((now + late, number), (phone, is_up, packet));
                    }
                }
            }
        }
        while let Some(next) = on_their_way
            .first_entry()
            .filter(|next| next.key().0 <= now)
        {
            let (phone, is_up, packet) = next.remove();
            let (connection, at_phone, at_engine) = &connections[phone];
            let sent = if is_up {
                connection.inner.send_to(&packet, at_engine)
            } else {
                connection.outer.send_to(&packet, at_phone)
            };
            sent.expect("loopback takes it");
        }
    }
    log
}
