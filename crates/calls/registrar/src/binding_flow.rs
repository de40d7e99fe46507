//! The compact form in which a binding stores its *flow*: the transport and the addresses between a phone and its
//! gateway.

use std::net::SocketAddr;
use std::sync::Arc;

use tandem_sip_proto::{Flow, PeerName, Transport};

/// The most listeners that flows share. Further flows keep a copy of their own.
const MAX_LISTENERS: usize = 256;

/// A [`Flow`] in half the memory: the gateway's end is stored once for all its phones.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BindingFlow {
    pub transport: Transport,
    pub peer: SocketAddr,
    /// 0 for UDP, at other nodes, and once the connection is lost.
    pub connection: u64,
    listener: Arc<Listener>,
}

/// The gateway's end of a flow.
#[derive(PartialEq, Eq, Debug)]
struct Listener {
    local: SocketAddr,
    advertised: SocketAddr,
    name: PeerName,
}

/// The listeners that stored flows share.
#[derive(Default)]
pub(crate) struct Listeners(Vec<Arc<Listener>>);

impl From<Flow> for BindingFlow {
    fn from(flow: Flow) -> Self {
        let Flow {
            transport,
            local,
            advertised,
            peer,
            connection,
            name,
        } = flow;
        Self {
            transport,
            peer,
            connection,
            listener: Arc::new(Listener {
                local,
                advertised,
                name,
            }),
        }
    }
}

impl BindingFlow {
    /// The flow with both its ends.
    #[must_use]
    pub fn to_flow(&self) -> Flow {
        let Listener {
            local,
            advertised,
            name,
        } = *self.listener;
        Flow {
            transport: self.transport,
            local,
            advertised,
            peer: self.peer,
            connection: self.connection,
            name,
        }
    }
}

impl Listeners {
    /// Replaces the listener of a flow by an equal one that other flows have.
    pub(crate) fn share(&mut self, flow: &mut BindingFlow) {
        if let Some(equal) = self.0.iter().find(|known| **known == flow.listener) {
            flow.listener = Arc::clone(equal);
            return;
        }
        // A listener that only this list holds has no flow left.
        self.0.retain(|known| Arc::strong_count(known) > 1);
        if self.0.len() < MAX_LISTENERS {
            self.0.push(Arc::clone(&flow.listener));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shared(listeners: &mut Listeners, local_port: u16, peer_port: u16) -> BindingFlow {
        let [local, peer] = [local_port, peer_port].map(|port| ([127, 0, 0, 1], port).into());
        let flow = Flow::new(Transport::Udp, local, peer);
        let mut stored = flow.into();
        listeners.share(&mut stored);
        assert_eq!(stored.to_flow(), flow);
        stored
    }

    #[test]
    fn phones_share_their_listener() {
        let mut listeners = Listeners::default();
        let [one, other] = [1, 2].map(|phone| shared(&mut listeners, 5060, phone));
        assert!(Arc::ptr_eq(&one.listener, &other.listener));
        assert!(size_of::<crate::Binding>() <= 128);
    }

    #[test]
    fn listeners_are_bounded_and_forgotten() {
        let mut listeners = Listeners::default();
        let flows: Vec<_> = (0..1000)
            .map(|port| shared(&mut listeners, port, 1))
            .collect();
        assert_eq!(listeners.0.len(), MAX_LISTENERS);
        drop(flows);
        shared(&mut listeners, 5060, 1);
        assert_eq!(listeners.0.len(), 1);
    }
}
