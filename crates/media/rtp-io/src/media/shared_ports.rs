use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_tasks::lock;

use crate::command::Command;
use crate::queue::Sender;
use crate::shared_port::{Claim, SharedPort};
use crate::{LegId, MediaConfig};

/// Local addresses with a shared port at most. Calls to further ones get their own ports.
const MAX_ADDRESSES: usize = 16;

/// The *shared port* is one RTP port for many calls, which are told apart by the source of their packets. This binds it
/// on each local address when the first call arrives there.
pub(crate) struct SharedPorts {
    pub(crate) port: u16,
    quarantine: Duration,
    dscp: u8,
    /// The queue of the shard that reads the sockets.
    reader: Sender<Command>,
    /// `None` if binding has failed.
    by_address: Mutex<HashMap<IpAddr, Option<Arc<SharedPort>>>>,
}

impl SharedPorts {
    pub(crate) fn new(port: u16, config: &MediaConfig, reader: Sender<Command>) -> Self {
        Self {
            port,
            quarantine: config.quarantine,
            dscp: config.dscp,
            reader,
            by_address: Mutex::default(),
        }
    }

    /// Assigns the packets from `peer` to a future leg, unless they could be another call's.
    pub(crate) fn claim(
        &self,
        bind: IpAddr,
        leg: LegId,
        peer: SocketAddr,
        sip_host: IpAddr,
    ) -> Option<Claim> {
        let port = self.on(bind)?;
        let is_claimed = port.directory().claim(leg, peer, sip_host, Instant::now());
        is_claimed.then(|| Claim { leg, port })
    }

    /// The shared port on this local address, which is bound on first use. `None` if that has failed, or if there are
    /// too many addresses.
    fn on(&self, ip: IpAddr) -> Option<Arc<SharedPort>> {
        let mut ports = lock(&self.by_address);
        if !ports.contains_key(&ip) && ports.len() < MAX_ADDRESSES {
            let address = SocketAddr::new(ip, self.port);
            let port = SharedPort::bind(address, self.quarantine, self.dscp).map(Arc::new);
            match &port {
                Ok(port) => self.reader.send(Command::Read(Arc::clone(port))),
                Err(error) => {
                    tracing::error!(%address, %error, "rtp.shared_port cannot be bound, so calls use rtp.ports: choose a free port")
                }
            }
            // A failure is remembered, too, so that it is not repeated and logged for each call.
            ports.insert(ip, port.ok());
        }
        ports.get(&ip)?.clone()
    }
}
