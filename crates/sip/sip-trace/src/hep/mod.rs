//! Sends captured SIP messages to Homer, a server for SIP monitoring, by its protocol HEP version 3.

mod packet;

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use crossbeam_channel::{Receiver, bounded};
use packet::{Packet, PayloadType};
use tandem_dns::ResolvedAddress;
use tandem_sip_proto::masked;

use crate::call_id::call_id;
use crate::clock::Clock;
use crate::correlations::Correlations;
use crate::hep_queue::{HepQueue, QueuedMessage};
use crate::withheld::Withheld;
use crate::{Bounds, Capture, Direction};

/// The most messages that wait to be sent to Homer. More are dropped and counted. Each waits for half a second, so this allows
/// 120,000 messages a second.
pub const HEP_QUEUE: usize = 65_536;
/// How long a message waits. An INVITE is queued before the gateway knows whether it must be withheld from Homer.
const DELAY: Duration = Duration::from_millis(500);
/// The time between two rounds, each of which sends the messages that are due. The SIP thread does not wake the sender, because that
/// would cost more than recording the message.
const ROUND: Duration = Duration::from_millis(20);

/// The collector that receives messages by HEP version 3 over UDP.
#[derive(Clone, Debug)]
pub struct HepConfig {
    /// The address of Homer or another collector.
    pub address: ResolvedAddress,
    /// The number that identifies this node to the collector.
    pub capture_id: u32,
    /// The password of the collector, if it needs one. The protocol sends it in clear text.
    pub password: Option<String>,
}

/// Owns the sending thread.
pub struct HepOwner {
    stop: Arc<AtomicBool>,
    thread: JoinHandle<()>,
}

impl HepOwner {
    /// Creates a capture that also sends its messages to Homer, and starts the thread for it.
    ///
    /// # Errors
    /// If the thread cannot be started.
    pub fn start(bounds: Bounds, config: HepConfig) -> io::Result<(Capture, Self)> {
        let (sender, queue) = bounded(HEP_QUEUE);
        let dropped = Arc::new(AtomicU64::new(0));
        let hep = HepQueue::new(sender, Arc::clone(&dropped));
        let stop = Arc::new(AtomicBool::new(false));
        let exporter = Exporter {
            config,
            queue,
            next: None,
            withheld: hep.withheld().clone(),
            correlations: hep.correlations().clone(),
            dropped,
            stop: Arc::clone(&stop),
            target: None,
        };
        let thread = std::thread::Builder::new()
            .name("hep".to_owned())
            .spawn(|| exporter.run())?;
        Ok((Capture::with_hep(bounds, Some(hep)), Self { stop, thread }))
    }

    /// Sends all waiting messages, then stops the thread.
    pub fn shutdown(self) {
        self.stop.store(true, Ordering::Release);
        self.thread.thread().unpark();
        if self.thread.join().is_err() {
            tracing::error!("the thread that sends to Homer panicked");
        }
    }
}

struct Exporter {
    config: HepConfig,
    queue: Receiver<QueuedMessage>,
    /// The oldest message, which has left the queue and is not due yet.
    next: Option<QueuedMessage>,
    withheld: Withheld,
    correlations: Correlations,
    dropped: Arc<AtomicU64>,
    stop: Arc<AtomicBool>,
    target: Option<(UdpSocket, SocketAddr)>,
}

impl Exporter {
    fn run(mut self) {
        loop {
            // Read before the round, so that all messages from before the shutdown are still sent.
            let is_last = self.stop.load(Ordering::Acquire);
            let clock = Clock::read();
            let delay = if is_last { Duration::ZERO } else { DELAY };
            while let Some(queued) = self.take_older_than(delay) {
                if self.withheld.contains(call_id(&queued.octets)) {
                    continue;
                }
                if !self.send(&queued, clock) {
                    self.dropped.fetch_add(1, Ordering::Relaxed);
                }
            }
            if is_last {
                return;
            }
            std::thread::park_timeout(ROUND);
        }
    }

    fn take_older_than(&mut self, age: Duration) -> Option<QueuedMessage> {
        if self.next.is_none() {
            self.next = self.queue.try_iter().next();
        }
        self.next.take_if(|queued| queued.at.elapsed() >= age)
    }

    fn send(&mut self, queued: &QueuedMessage, clock: Clock) -> bool {
        // The correlation id. A quality report has the `Call-ID` of its call. A SIP message has that of the first call
        // of its conversation, so that Homer shows the calls together.
        let (payload_type, payload, correlation_id) = match &queued.report_of {
            Some(id) => (PayloadType::Rtcp, queued.octets.to_vec(), id[..].into()),
            None => {
                let id = call_id(&queued.octets);
                let first = self.correlations.get(id).unwrap_or_else(|| id.into());
                (PayloadType::Sip, masked(&queued.octets), first)
            }
        };
        let (source, destination) = match queued.direction {
            Direction::Received => (queued.flow.peer, queued.flow.local),
            Direction::Sent => (queued.flow.local, queued.flow.peer),
        };
        let packet = Packet {
            transport: queued.flow.transport,
            source,
            destination,
            at: clock.wall(queued.at),
            capture_id: self.config.capture_id,
            password: self.config.password.as_deref(),
            correlation_id: &correlation_id,
            payload_type,
            payload: &payload,
        };
        let Ok(packet) = packet.encode() else {
            return false;
        };
        self.target()
            .is_some_and(|(socket, address)| socket.send_to(&packet, address).is_ok())
    }

    /// The socket for the collector's present address; `None` until its name has resolved.
    fn target(&mut self) -> Option<&(UdpSocket, SocketAddr)> {
        let address = self.config.address.current()?;
        if self
            .target
            .as_ref()
            .is_none_or(|(_, former)| *former != address)
        {
            let own: IpAddr = if address.is_ipv4() {
                Ipv4Addr::UNSPECIFIED.into()
            } else {
                Ipv6Addr::UNSPECIFIED.into()
            };
            self.target = Some((UdpSocket::bind((own, 0)).ok()?, address));
        }
        self.target.as_ref()
    }
}
