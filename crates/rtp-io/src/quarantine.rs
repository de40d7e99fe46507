use std::collections::VecDeque;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_rtp_proto::RtpPacket;

use crate::leg::LONGEST_PACKET;
use crate::media::{MediaEvent, MediaEvents};

/// Packets that arrive within this time after the end were already on their way.
const IN_FLIGHT: Duration = Duration::from_millis(500);
/// How long the port of a closed leg is watched, at most three quarters of the quarantine, so that the port is free
/// afterwards.
const WATCH_TIME: Duration = Duration::from_millis(1500);
/// Ports that are watched at once. Beyond that, the oldest is released.
const MAX_PORTS: usize = 512;
/// Packets read from one port: about as many as the kernel buffers.
const MAX_PACKETS: usize = 512;

/// Ports of closed legs during their quarantine. Late packets are counted and discarded.
pub(crate) struct PortQuarantine {
    watched: Duration,
    /// Ports to which packets may still be on their way, oldest first.
    fresh: VecDeque<ClosedPort>,
    /// Ports that should receive no more packets, oldest first.
    quiet: VecDeque<ClosedPort>,
}

/// The port of a closed leg.
pub(crate) struct ClosedPort {
    pub(crate) cookie: u64,
    pub(crate) events: Arc<dyn MediaEvents>,
    pub(crate) socket: UdpSocket,
    pub(crate) closed_at: Instant,
}

impl PortQuarantine {
    /// `quarantine` is the time before a released port is used again.
    pub(crate) fn new(quarantine: Duration) -> Self {
        Self {
            watched: WATCH_TIME.min(quarantine * 3 / 4),
            fresh: VecDeque::new(),
            quiet: VecDeque::new(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.fresh.is_empty() && self.quiet.is_empty()
    }

    /// Watches a port, unless the quarantine is too short for that.
    pub(crate) fn watch(&mut self, port: ClosedPort) {
        if self.watched <= IN_FLIGHT {
            return;
        }
        if self.fresh.len() + self.quiet.len() >= MAX_PORTS && self.quiet.pop_front().is_none() {
            self.fresh.pop_front();
        }
        self.fresh.push_back(port);
    }

    /// Releases ports whose time is over. Returns the number of packets that arrived too late.
    pub(crate) fn release_expired(&mut self, now: Instant) -> u64 {
        let is_past = |time: Duration| {
            move |port: &mut ClosedPort| now.saturating_duration_since(port.closed_at) >= time
        };
        while let Some(port) = self.fresh.pop_front_if(is_past(IN_FLIGHT)) {
            port.drain();
            self.quiet.push_back(port);
        }
        let mut all = 0;
        while let Some(port) = self.quiet.pop_front_if(is_past(self.watched)) {
            let (packets, source) = port.drain();
            all += packets;
            if let Some(source) = source {
                let event = MediaEvent::AfterEnd { source, packets };
                port.events.media_event(port.cookie, event);
            }
        }
        all
    }
}

impl ClosedPort {
    /// Reads all buffered packets. Returns the number of RTP packets and the source of the last one.
    fn drain(&self) -> (u64, Option<SocketAddr>) {
        let mut buffer = [0; LONGEST_PACKET];
        let (mut packets, mut last) = (0, None);
        for _ in 0..MAX_PACKETS {
            let Ok((count, source)) = self.socket.recv_from(&mut buffer) else {
                break;
            };
            if RtpPacket::parse(&buffer[..count]).is_ok() {
                packets += 1;
                last = Some(source);
            }
        }
        (packets, last)
    }
}
