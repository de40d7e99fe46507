use std::collections::HashSet;
use std::net::SocketAddr;

use ahash::RandomState;
use bytes::Bytes;

use super::Endpoint;
use crate::build::Builder;
use crate::dialog::is_sips;
use crate::{CSeq, Flow, HeaderName, HostName, Message, Method, Transmit, Transport, Uri};

/// The maximum size of a request over UDP if TCP is available (RFC 3261 §18.1.1).
pub const LARGE_OCTETS: usize = 1300;
/// RFC 3261 §8.1.1.6.
const MAX_FORWARDS: u8 = 70;

/// A request to send. The endpoint adds Via, Max-Forwards and Content-Length.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OutgoingRequest {
    /// Any method except CANCEL, which the endpoint sends itself.
    pub method: Method<'static>,
    /// The Request-URI. Octets, because a peer's Contact must be sent back unchanged.
    pub uri: Vec<u8>,
    /// All other header fields, in order. The values are octets for the same reason.
    pub headers: Vec<(String, Vec<u8>)>,
    /// Content type and body.
    pub body: Option<(&'static str, Bytes)>,
    /// Chosen by the user to recognise the events of this transaction.
    pub owner: u64,
    /// The host name of this node in Via.
    pub host: HostName,
    /// Max-Forwards, at most 70, which is also the default.
    pub max_forwards: Option<u8>,
}

impl OutgoingRequest {
    /// A request without body, for owner 0.
    #[must_use]
    pub fn new(
        method: Method<'static>,
        uri: impl Into<Vec<u8>>,
        headers: Vec<(String, Vec<u8>)>,
    ) -> Self {
        Self {
            method,
            uri: uri.into(),
            headers,
            body: None,
            owner: 0,
            host: HostName::default(),
            max_forwards: None,
        }
    }

    #[must_use]
    pub fn with_body(mut self, content_type: &'static str, body: Bytes) -> Self {
        self.body = Some((content_type, body));
        self
    }

    /// Sets the owner, which the events of this transaction will carry.
    #[must_use]
    pub fn of(mut self, owner: u64) -> Self {
        self.owner = owner;
        self
    }

    /// Sets the host name of this node in Via.
    #[must_use]
    pub fn with_host_name(mut self, host: HostName) -> Self {
        self.host = host;
        self
    }

    /// The first value of a field, or an empty one.
    #[must_use]
    pub fn header(&self, name: &str) -> &[u8] {
        let found = self
            .headers
            .iter()
            .find(|(other, _)| other.eq_ignore_ascii_case(name));
        found.map_or(b"", |(_, value)| value)
    }

    /// The number in CSeq, or 0 if there is none.
    #[must_use]
    pub fn sequence(&self) -> u32 {
        let cseq = CSeq::parse(self.header("CSeq"));
        cseq.map(|cseq| cseq.sequence).unwrap_or_default()
    }

    /// Whether the request is for a `sips` URI and sent over TLS.
    pub(crate) fn is_secure(&self, flow: Flow) -> bool {
        flow.transport.is_secure() && is_sips(&self.uri)
    }

    pub(super) fn octets(&self) -> usize {
        let fields = self
            .headers
            .iter()
            .map(|(name, value)| name.len() + value.len());
        self.uri.len() + fields.sum::<usize>()
    }

    fn hops(&self) -> u8 {
        self.max_forwards
            .map_or(MAX_FORWARDS, |hops| hops.min(MAX_FORWARDS))
    }

    pub(super) fn write(&self, branch: &str, flow: Flow) -> Bytes {
        let mut builder = Builder::request(self.method, &self.uri);
        builder.header("Via", self.via(branch, flow));
        builder.header("Max-Forwards", itoa::Buffer::new().format(self.hops()));
        for (name, value) in &self.headers {
            builder.header(name, value);
        }
        let body = self
            .body
            .as_ref()
            .map(|(content_type, body)| (*content_type, &body[..]));
        builder.finish(body)
    }

    /// Writes the ACK of a rejection (RFC 3261 §17.1.1.3) or a CANCEL (§9.1). Both have the URI, branch and routes of
    /// their INVITE. An ACK takes To from the rejection, a CANCEL from the INVITE.
    pub(super) fn write_for_invite(
        &self,
        method: Method<'static>,
        branch: &str,
        flow: Flow,
        refusal: Option<&Message>,
        fields: &[(String, String)],
    ) -> Bytes {
        let mut builder = Builder::request(method, &self.uri);
        builder.header("Via", self.via(branch, flow));
        builder.header("Max-Forwards", itoa::Buffer::new().format(self.hops()));
        let routes = self
            .headers
            .iter()
            .filter(|(name, _)| name.eq_ignore_ascii_case("Route"));
        for (name, value) in routes {
            builder.header(name, value);
        }
        builder.header("From", self.header("From"));
        match refusal {
            Some(refusal) => builder.copy(refusal, HeaderName::To),
            None => builder.header("To", self.header("To")),
        }
        builder.header("Call-ID", self.header("Call-ID"));
        builder.header("CSeq", format!("{} {method}", self.sequence()));
        for (name, value) in fields {
            // A CANCEL takes the way of its INVITE, and must not require anything (RFC 3261 §9.1).
            let known = HeaderName::of(name.as_bytes());
            let is_forbidden = matches!(
                known,
                HeaderName::Route | HeaderName::Require | HeaderName::ProxyRequire
            );
            if !is_forbidden && !known.is_written_here() {
                builder.header(name, value);
            }
        }
        builder.finish(None)
    }

    fn via(&self, branch: &str, flow: Flow) -> String {
        let transport = flow.transport.as_str();
        let sent_by = self.host.or_address(flow.advertised);
        format!("SIP/2.0/{transport} {sent_by};branch={branch};rport")
    }
}

/// Peers that accept no TCP connections.
#[derive(Default)]
pub(super) struct NoTcp(HashSet<SocketAddr, RandomState>);

impl NoTcp {
    /// The set is cleared when it reaches this size.
    const REMEMBERED: usize = 1024;

    pub(super) fn insert(&mut self, peer: SocketAddr) {
        if self.0.len() >= Self::REMEMBERED {
            self.0.clear();
        }
        self.0.insert(peer);
    }
}

/// The flow and octets of a message, and a fallback for when that flow fails.
pub(super) struct SendPlan {
    pub(super) flow: Flow,
    pub(super) bytes: Bytes,
    pub(super) fallback: Option<(Flow, Bytes)>,
}

impl Endpoint {
    /// Sends a request once, without a transaction. Responses to it are ignored.
    pub fn request_once(&mut self, request: &OutgoingRequest, flow: Flow) {
        let id = self.fresh_id();
        let bytes = request.write(&format!("z9hG4bK{:x}-{id:x}", self.config.seed), flow);
        self.transmits.push_back(Transmit { flow, bytes });
    }

    /// Chooses TCP for large requests, with UDP as the fallback for peers that accept no connection (RFC 3261 §18.1.1).
    /// A URI that names UDP keeps it: some peers accept connections, but serve no SIP on them.
    pub(super) fn send_plan(
        &self,
        request: &OutgoingRequest,
        branch: &str,
        flow: Flow,
    ) -> SendPlan {
        let bytes = request.write(branch, flow);
        let port = self.config.tcp_port.filter(|_| {
            flow.transport == Transport::Udp
                && bytes.len() > LARGE_OCTETS
                && !names_udp(&request.uri)
                && !self.no_tcp.0.contains(&flow.peer)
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
