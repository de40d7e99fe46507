//! One RTP port, and the RTCP port above it, for many calls. The first media thread (*shard*) reads them, and all
//! shards send. The `Directory` finds the call (*leg*) of each packet.

mod directory;
#[cfg(test)]
mod tests;

use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use nix::sys::socket::{setsockopt, sockopt};
use rustix::net::sockopt::{Ipv4PathMtuDiscovery, set_ip_mtu_discover};
use tandem_tasks::lock;

use self::directory::Directory;
use crate::LegId;
use crate::rtp_socket::RtpSocket;

/// The kernel's buffer for each direction: about 100 ms of 2,000 calls.
const BUFFER_OCTETS: usize = 4 << 20;

/// The shared port on one local address.
pub(crate) struct SharedPort {
    pub(crate) rtp: Arc<RtpSocket>,
    pub(crate) rtcp: UdpSocket,
    directory: Mutex<Directory>,
}

/// A leg's entry in the directory of a shared port. Dropping it removes the entry.
pub(crate) struct Claim {
    pub(crate) leg: LegId,
    pub(crate) port: Arc<SharedPort>,
}

/// A packet for a leg on another shard than the reading one.
pub(crate) struct Datagram {
    pub(crate) octets: Vec<u8>,
    pub(crate) source: SocketAddr,
    pub(crate) is_rtcp: bool,
    pub(crate) is_punctual: bool,
}

impl SharedPort {
    pub(crate) fn bind(address: SocketAddr, quarantine: Duration, dscp: u8) -> io::Result<Self> {
        let rtp = RtpSocket::bind(address, dscp)?;
        let udp = &rtp.udp;
        // Only a privileged process may exceed the limits of the system.
        setsockopt(udp, sockopt::RcvBufForce, &BUFFER_OCTETS)
            .or_else(|_| setsockopt(udp, sockopt::RcvBuf, &BUFFER_OCTETS))?;
        setsockopt(udp, sockopt::SndBufForce, &BUFFER_OCTETS)
            .or_else(|_| setsockopt(udp, sockopt::SndBuf, &BUFFER_OCTETS))?;
        if nix::sys::socket::getsockopt(udp, sockopt::RcvBuf)? < BUFFER_OCTETS {
            tracing::warn!(
                "rtp.shared_port may lose packets under load: set net.core.rmem_max and wmem_max to {BUFFER_OCTETS}"
            );
        }
        if address.is_ipv4() {
            // Our packets fit every path. Unless it may fragment them, the kernel computes no ID for each (RFC 6864 §4.1).
            // A refusal costs only that time.
            let _ = set_ip_mtu_discover(udp, Ipv4PathMtuDiscovery::PROBE);
        }
        Ok(Self {
            rtcp: rtp.bind_rtcp()?,
            rtp: Arc::new(rtp),
            directory: Mutex::new(Directory::new(quarantine)),
        })
    }

    pub(crate) fn directory(&self) -> MutexGuard<'_, Directory> {
        lock(&self.directory)
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.port.directory().remove(self.leg, Instant::now());
    }
}
