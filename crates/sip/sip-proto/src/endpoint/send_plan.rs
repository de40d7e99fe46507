//! Moves requests that are too large for UDP to TCP.

use std::collections::HashSet;
use std::net::SocketAddr;

use ahash::RandomState;
use bytes::Bytes;

use crate::{Flow, OutgoingRequest, Transport, Uri};

/// The maximum size of a request over UDP if TCP is available (RFC 3261 §18.1.1).
pub const LARGE_OCTETS: usize = 1300;

/// The flow and octets of a message, and a fallback for when that flow fails.
pub(super) struct SendPlan {
    pub(super) flow: Flow,
    pub(super) bytes: Bytes,
    pub(super) fallback: Option<(Flow, Bytes)>,
}

/// Chooses the transport of each request.
#[derive(Debug)]
pub(super) struct SendPlanner {
    /// See [`EndpointConfig::tcp_port`](super::EndpointConfig::tcp_port).
    tcp_port: Option<u16>,
    /// Peers that accept no TCP connections.
    no_tcp: HashSet<SocketAddr, RandomState>,
}

impl SendPlanner {
    /// The set of peers is cleared when it reaches this size. A forgotten peer only costs another attempt to connect.
    const MAX_PEERS: usize = 1024;

    pub(super) fn new(tcp_port: Option<u16>) -> Self {
        Self {
            tcp_port,
            no_tcp: HashSet::default(),
        }
    }

    /// Keeps later requests to this peer on UDP.
    pub(super) fn mark_without_tcp(&mut self, peer: SocketAddr) {
        if self.no_tcp.len() >= Self::MAX_PEERS {
            self.no_tcp.clear();
        }
        self.no_tcp.insert(peer);
    }

    /// Chooses TCP for large requests, with UDP as the fallback for peers that accept no connection (RFC 3261 §18.1.1).
    /// A URI that names UDP keeps it: some peers accept connections, but serve no SIP on them.
    pub(super) fn plan(&self, request: &OutgoingRequest, branch: &str, flow: Flow) -> SendPlan {
        let bytes = request.write(branch, flow);
        let port = self.tcp_port.filter(|_| {
            flow.transport == Transport::Udp
                && bytes.len() > LARGE_OCTETS
                && !names_udp(&request.uri)
                && !self.no_tcp.contains(&flow.peer)
        });
        let Some(port) = port else {
            return SendPlan {
                flow,
                bytes,
                fallback: None,
            };
        };
        let stream = Flow {
            transport: Transport::Tcp,
            local: SocketAddr::new(flow.local.ip(), port),
            advertised: SocketAddr::new(flow.advertised.ip(), port),
            connection: 0,
            ..flow
        };
        SendPlan {
            flow: stream,
            // Written again, because Via names the transport.
            bytes: request.write(branch, stream),
            fallback: Some((flow, bytes)),
        }
    }
}

/// Whether a Request-URI has the parameter `transport=udp`.
fn names_udp(uri: &[u8]) -> bool {
    let transport = Uri::parse(uri)
        .ok()
        .and_then(|uri| uri.param(b"transport").flatten());
    transport.is_some_and(|transport| transport.eq_ignore_ascii_case(b"udp"))
}
