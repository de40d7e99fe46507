//! The flows that one request tries: TCP if it is too large for UDP, and the further servers of its destination.

use std::collections::{HashSet, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ahash::RandomState;
use bytes::Bytes;

use crate::{Flow, OutgoingRequest, PeerName, Transport, Uri};

/// The maximum size of a request over UDP if TCP is available (RFC 3261 §18.1.1).
pub const LARGE_OCTETS: usize = 1300;

/// How long a server may stay without any response if there is another one: three transmissions over UDP.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The flow and octets of a message, and the fallbacks for when that flow fails.
pub(super) struct SendPlan {
    pub(super) flow: Flow,
    pub(super) bytes: Bytes,
    pub(super) fallbacks: Option<Box<Fallbacks>>,
}

/// The ways that a request may take until it has a response.
///
/// It keeps its branch on all of them, although RFC 3263 §4.3 asks for a new one. So a server that was only slow can
/// still complete the transaction.
pub(super) struct Fallbacks {
    /// Flows with the octets for each, the current one first.
    ways: VecDeque<(Flow, Bytes)>,
    /// How often the request may still leave a silent server. The last time returns it to the first one.
    switches_left: usize,
    /// When the current server counts as silent.
    silent_at: Option<Instant>,
}

impl Fallbacks {
    pub(super) fn octets(&self) -> usize {
        self.ways.iter().skip(1).map(|(_, bytes)| bytes.len()).sum()
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.silent_at
    }

    /// Gives up the current way, and returns the next one.
    pub(super) fn next_after_failure(&mut self, now: Instant) -> Option<(Flow, Bytes)> {
        self.ways.pop_front();
        self.begin(now)
    }

    /// Gives up the current way if the next one only expects another name in the certificate, and returns that name.
    pub(super) fn next_name(&mut self) -> Option<PeerName> {
        let (current, _) = self.ways.front()?;
        let (next, _) = self.ways.get(1)?;
        let name = next.name;
        if *next != (Flow { name, ..*current }) {
            return None;
        }
        self.ways.pop_front();
        Some(name)
    }

    /// Returns the way to another server, if the current one has been silent for too long.
    pub(super) fn next_after_silence(&mut self, now: Instant) -> Option<(Flow, Bytes)> {
        self.silent_at.take_if(|at| now >= *at)?;
        self.switches_left -= 1;
        self.ways.rotate_left(self.next_server()?);
        self.begin(now)
    }

    fn begin(&mut self, now: Instant) -> Option<(Flow, Bytes)> {
        let may_switch = self.switches_left > 0 && self.next_server().is_some();
        self.silent_at = may_switch.then(|| now + RESPONSE_TIMEOUT);
        self.ways.front().cloned()
    }

    /// The index of the first way to another server than the current one.
    fn next_server(&self) -> Option<usize> {
        let (current, _) = self.ways.front()?;
        self.ways
            .iter()
            .position(|(flow, _)| !is_same_server(flow, current))
    }
}

/// Whether two flows differ at most in the name that the peer's certificate must have, or in the transport of one port.
/// Flows on one connection are the same, whichever port they would connect to without it.
pub(crate) fn is_same_server(one: &Flow, other: &Flow) -> bool {
    one.connection == other.connection && (one.peer == other.peer || one.connection != 0)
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

    /// Plans a request for `first`, and then for each of the `further` flows.
    pub(super) fn plan(
        &self,
        request: &OutgoingRequest,
        branch: &str,
        first: Flow,
        further: &[Flow],
        now: Instant,
    ) -> SendPlan {
        let mut ways = self.ways(request, branch, first);
        let (flow, bytes) = ways.next().expect("each flow gives at least one way");
        let mut ways = VecDeque::from_iter(ways);
        for flow in further {
            ways.extend(self.ways(request, branch, *flow));
        }
        let fallbacks = (!ways.is_empty()).then(|| {
            ways.push_front((flow, bytes.clone()));
            let mut servers = [&[first], further].concat();
            servers.dedup_by(|one, other| is_same_server(one, other));
            let mut fallbacks = Fallbacks {
                ways,
                switches_left: servers.len(),
                silent_at: None,
            };
            fallbacks.begin(now);
            Box::new(fallbacks)
        });
        SendPlan {
            flow,
            bytes,
            fallbacks,
        }
    }

    /// The flow with the request's octets. A large request tries TCP first, and UDP only if the peer accepts no connection
    /// (RFC 3261 §18.1.1). A URI that names UDP keeps it: some peers accept connections, but serve no SIP on them.
    pub(super) fn ways(
        &self,
        request: &OutgoingRequest,
        branch: &str,
        flow: Flow,
    ) -> impl Iterator<Item = (Flow, Bytes)> + use<> {
        let bytes = request.write(branch, flow);
        let port = self.tcp_port.filter(|_| {
            flow.transport == Transport::Udp
                && bytes.len() > LARGE_OCTETS
                && !names_udp(&request.uri)
                && !self.no_tcp.contains(&flow.peer)
        });
        let over_tcp = port.map(|port| {
            let stream = Flow {
                transport: Transport::Tcp,
                local: SocketAddr::new(flow.local.ip(), port),
                advertised: SocketAddr::new(flow.advertised.ip(), port),
                connection: 0,
                ..flow
            };
            // Written again, because Via names the transport.
            (stream, request.write(branch, stream))
        });
        over_tcp.into_iter().chain([(flow, bytes)])
    }
}

/// Whether a Request-URI has the parameter `transport=udp`.
fn names_udp(uri: &[u8]) -> bool {
    let transport = Uri::parse(uri)
        .ok()
        .and_then(|uri| uri.param(b"transport").flatten());
    transport.is_some_and(|transport| transport.eq_ignore_ascii_case(b"udp"))
}
