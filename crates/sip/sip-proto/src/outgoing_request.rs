use std::borrow::Cow;
use std::net::IpAddr;

use bytes::Bytes;

use crate::build::Builder;
use crate::uri::is_sips;
use crate::{CSeq, Flow, HeaderName, HostName, Message, Method, Uri};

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
    pub body: Option<(Cow<'static, str>, Bytes)>,
    /// Chosen by the user to recognise the events of this transaction.
    pub token: u64,
    /// The host name of this node in Via.
    pub host: HostName,
    /// Max-Forwards, at most 70, which is also the default.
    pub max_forwards: Option<u8>,
}

impl OutgoingRequest {
    /// A request without body, for token 0.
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
            token: 0,
            host: HostName::default(),
            max_forwards: None,
        }
    }

    #[must_use]
    pub fn with_body(mut self, content_type: &'static str, body: Bytes) -> Self {
        self.body = Some((content_type.into(), body));
        self
    }

    /// Sets the token, which the events of this transaction will carry.
    #[must_use]
    pub fn of(mut self, token: u64) -> Self {
        self.token = token;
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

    /// The IP address in the Request-URI, unless a route leads elsewhere first.
    pub(crate) fn direct_ip(&self) -> Option<IpAddr> {
        let ip = Uri::parse(&self.uri).ok()?.ip()?;
        self.header("Route").is_empty().then_some(ip)
    }

    pub(crate) fn octets(&self) -> usize {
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

    pub(crate) fn write(&self, branch: &str, flow: Flow) -> Bytes {
        let mut builder = Builder::request(self.method, &self.uri);
        builder.header("Via", self.via(branch, flow));
        builder.header("Max-Forwards", itoa::Buffer::new().format(self.hops()));
        for (name, value) in &self.headers {
            builder.header(name, value);
        }
        let body = self
            .body
            .as_ref()
            .map(|(content_type, body)| (&**content_type, &body[..]));
        builder.finish(body)
    }

    /// Writes the ACK of a rejection (RFC 3261 §17.1.1.3) or a CANCEL (§9.1). Both have the URI, branch and routes of
    /// their INVITE. An ACK takes To from the rejection, a CANCEL from the INVITE.
    pub(crate) fn write_for_invite(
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
        // `rport` asks for responses at our source port, which reach this node behind a NAT too (RFC 3581 §3).
        format!("SIP/2.0/{transport} {sent_by};branch={branch};rport")
    }
}
