//! The state of a dialog (RFC 3261 §12), and the requests that this side sends in it.
//!
//! A `Flow` is the transport, the addresses and the connection that a message uses. A flow is *relayed* if another node
//! of the cluster has the connection to the peer, and passes our messages on. *Refused networks* are those that a peer
//! must not be able to direct our requests into (`RefusedNetworks`).

mod names;
mod next_hop;
mod saved;

use std::net::IpAddr;

use smallvec::SmallVec;

use crate::name_addr::with_tag;
use crate::uri::is_sips;
use crate::{
    Flow, HeaderError, HeaderName, HostName, Message, Method, NameAddr, OutgoingRequest,
    RefusedNetworks, Transport, Uri, Via,
};
use names::DialogNames;
use next_hop::NextHop;

pub(crate) use next_hop::Flows;
pub use next_hop::PeerServers;
pub use saved::SavedDialog;

/// The most Vias of an INVITE whose addresses count as the peer's.
const MAX_VIAS: usize = 8;

/// One dialog (RFC 3261 §12), on either side of a call. Plain data.
///
/// Fields hold octets, not text: a peer recognises its Contact, routes and tags only if they come back octet for octet,
/// even if they are not valid UTF-8.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dialog {
    names: DialogNames,
    remote_target: Box<[u8]>,
    route_set: Vec<Box<[u8]>>,
    local_sequence: u32,
    /// `None` until the peer has sent a request.
    remote_sequence: Option<u32>,
    flow: Flow,
    next_hop: NextHop,
    /// The addresses in the Vias of the peer's INVITE.
    via_addresses: SmallVec<[IpAddr; 2]>,
    /// Whether the dialog began with a `sips` URI over TLS, so that our Contact is a `sips` URI too.
    is_secure: bool,
    /// Whether this side created the Call-ID.
    is_caller: bool,
    /// Networks and ports that the peer must not direct our requests to.
    refused: RefusedNetworks,
    /// See [`Self::pin_to_peer`].
    is_pinned: bool,
    /// The host name of this node in Via and Contact.
    host: HostName,
}

/// Why a request does not fit a dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DialogError {
    /// Its tags or Call-ID differ: answer 481.
    #[error("the request belongs to another dialog")]
    Elsewhere,
    /// Its CSeq number is not higher than the last one: answer 500 (RFC 3261 §12.2.2).
    #[error("the request is out of order")]
    OutOfOrder,
}

impl DialogError {
    /// The status to answer with.
    #[must_use]
    pub fn status(self) -> u16 {
        match self {
            Self::Elsewhere => 481,
            Self::OutOfOrder => 500,
        }
    }
}

impl Dialog {
    /// Creates the callee's side of a dialog (RFC 3261 §12.1.1).
    ///
    /// # Errors
    /// [`HeaderError`] if a field that the dialog needs is missing or malformed.
    pub fn uas(invite: &Message, local_tag: &str, flow: Flow) -> Result<Self, HeaderError> {
        let from = invite.from()?;
        if invite.to()?.tag().is_some() {
            return Err(HeaderError("the INVITE already belongs to a dialog"));
        }
        let to = invite.header(HeaderName::To).unwrap_or_default();
        // RFC 2543 clients send no Contact, and some clients send a malformed one: fall back to the URI in From.
        let contact = invite.contact().and_then(Result::ok);
        let target = contact.map_or(from.uri(), |contact| contact.uri());
        let sequence = invite.cseq()?.sequence;
        Ok(Self {
            names: DialogNames::new(
                invite.call_id()?,
                &with_tag(to, local_tag),
                local_tag.as_bytes(),
                invite.header(HeaderName::From).unwrap_or_default(),
                from.tag().unwrap_or_default(),
            ),
            remote_target: target.as_target().into(),
            route_set: routes(invite),
            // Each direction counts on its own, and ours may begin at any number (RFC 3261 §12.2.1.1).
            local_sequence: sequence,
            remote_sequence: Some(sequence),
            is_secure: is_secure(invite, flow),
            is_caller: false,
            via_addresses: via_addresses(invite),
            flow,
            next_hop: NextHop::default(),
            refused: RefusedNetworks::default(),
            is_pinned: false,
            host: HostName::default(),
        })
    }

    /// Creates the caller's side of a dialog (RFC 3261 §12.1.2) from a response that has a tag; `flow` is where it came
    /// from.
    ///
    /// # Errors
    /// [`HeaderError`] if a field that the dialog needs is missing or malformed.
    pub fn uac(
        invite: &OutgoingRequest,
        response: &Message,
        flow: Flow,
    ) -> Result<Self, HeaderError> {
        let from = NameAddr::parse(invite.header("From"))?;
        let to = response.to()?;
        let sequence = invite.sequence();
        let mut dialog = Self {
            names: DialogNames::new(
                invite.header("Call-ID"),
                &[invite.header("From")],
                from.tag().unwrap_or_default(),
                response.header(HeaderName::To).unwrap_or_default(),
                to.tag().unwrap_or_default(),
            ),
            remote_target: invite.uri.as_slice().into(),
            route_set: Vec::new(),
            local_sequence: sequence,
            remote_sequence: None,
            is_secure: invite.is_secure(flow),
            is_caller: true,
            via_addresses: SmallVec::new(),
            flow,
            next_hop: NextHop::default(),
            refused: RefusedNetworks::default(),
            is_pinned: false,
            host: invite.host.clone(),
        };
        dialog.confirm(response);
        Ok(dialog)
    }

    /// Never sends a request into these networks or to this node itself, even if the Contact or a route says so. Such
    /// requests go to the address that the dialog's INVITE or response came from.
    #[must_use]
    pub fn with_refused_networks(self, refused: RefusedNetworks) -> Self {
        Self { refused, ..self }
    }

    /// Sends all further requests to the IP address that the peer's messages come from, whatever its Contact and
    /// Record-Route say. These headers may still choose the port, unless the address is in a refused network or the
    /// port is one of this node's own: requests then go to the peer's source port.
    ///
    /// This is for the phones of accounts, which could otherwise make this node send requests to a provider or to a
    /// local service.
    pub fn pin_to_peer(&mut self) {
        self.is_pinned = true;
        self.next_hop.reset();
    }

    /// Applies [`RefusedNetworks::with_untrusted_source`] to a dialog that is pinned to its peer.
    pub fn distrust_source(&mut self) {
        self.refused = self
            .refused
            .clone()
            .with_untrusted_source(self.flow.peer.ip());
    }

    /// Sets the host name in Via and Contact. Dialogs of outgoing calls inherit it from the INVITE.
    #[must_use]
    pub fn with_host_name(self, host: HostName) -> Self {
        Self { host, ..self }
    }

    /// Takes the route set and target from a response to our INVITE. The 2xx replaces the values of provisional
    /// responses (RFC 3261 §13.2.2.4).
    pub fn confirm(&mut self, response: &Message) {
        self.route_set = routes(response);
        // Each proxy adds itself at the top, so the caller's nearest hop comes last (RFC 3261 §12.1.2).
        self.route_set.reverse();
        self.next_hop.reset();
        self.refresh(response);
    }

    /// The ACK of the 2xx to our INVITE with this CSeq number (RFC 3261 §13.2.2.4).
    #[must_use]
    pub fn ack(&self, sequence: u32) -> (OutgoingRequest, Flow) {
        (self.compose(Method::Ack, sequence, &[]), self.flows()[0])
    }

    /// Whether this is the peer's tag.
    pub(crate) fn has_remote_tag(&self, remote_tag: &[u8]) -> bool {
        *self.names.remote_tag() == *remote_tag
    }

    #[must_use]
    pub fn call_id(&self) -> &[u8] {
        self.names.call_id()
    }

    /// Whether this side created the Call-ID, and so waits longer after a 491 (RFC 3261 §14.1).
    #[must_use]
    pub fn is_caller(&self) -> bool {
        self.is_caller
    }

    /// The peer's From or To, with its display name.
    #[must_use]
    pub fn remote_address(&self) -> Option<NameAddr<'_>> {
        NameAddr::parse(self.names.remote()).ok()
    }

    /// The URI in the peer's latest Contact (RFC 3261 §12.1.1).
    #[must_use]
    pub fn remote_target(&self) -> Option<Uri<'_>> {
        Uri::parse(&self.remote_target).ok()
    }

    /// Our tag.
    #[must_use]
    pub fn local_tag(&self) -> &[u8] {
        self.names.local_tag()
    }

    /// The peer's tag; empty for RFC 2543 clients.
    #[must_use]
    pub fn remote_tag(&self) -> &[u8] {
        self.names.remote_tag()
    }

    /// Whether a request has the Call-ID and tags of this dialog.
    #[must_use]
    pub fn is_named_by(&self, request: &Message) -> bool {
        let has_tag = |value: Result<NameAddr<'_>, HeaderError>, tag: &[u8]| {
            value.ok().and_then(|value| value.tag()).unwrap_or_default() == tag
        };
        request
            .call_id()
            .is_ok_and(|id| *id == *self.names.call_id())
            && has_tag(request.to(), self.names.local_tag())
            && has_tag(request.from(), self.names.remote_tag())
    }

    /// Checks a request from the peer, and records its CSeq number (RFC 3261 §12.2.2).
    ///
    /// # Errors
    /// [`DialogError`].
    pub fn accept(&mut self, request: &Message) -> Result<(), DialogError> {
        if !self.is_named_by(request) {
            return Err(DialogError::Elsewhere);
        }
        let sequence = request.cseq().map(|cseq| cseq.sequence).unwrap_or_default();
        if self.remote_sequence.is_some_and(|last| sequence <= last) {
            return Err(DialogError::OutOfOrder);
        }
        self.remote_sequence = Some(sequence);
        Ok(())
    }

    /// Whether this address may belong to the peer: its INVITE or response came from there, or the address appears in
    /// its Contact, the route set or a Via of its INVITE. Host names are not resolved.
    #[must_use]
    pub fn knows(&self, source: IpAddr) -> bool {
        let source = source.to_canonical();
        let is_at = |uri: &[u8]| {
            let ip = Uri::parse(uri).ok().and_then(|uri| uri.ip());
            ip.is_some_and(|ip| ip.to_canonical() == source)
        };
        let mut routes = self.route_set.iter();
        self.flow.peer.ip().to_canonical() == source
            || is_at(&self.remote_target)
            || routes.any(|route| is_at(&route_uri(route)))
            || self.via_addresses.contains(&source)
    }

    /// The host names in the peer's Contact and the route set, with their ports.
    pub fn host_names(&self) -> Vec<(String, Option<u16>)> {
        let routes = self.route_set.iter().map(|route| route_uri(route));

        let host = |uri: &[u8]| {
            let uri = Uri::parse(uri).ok().filter(|uri| uri.ip().is_none())?;
            Some((String::from_utf8_lossy(uri.host()).into_owned(), uri.port()))
        };
        let mut hosts: Vec<_> = host(&self.remote_target)
            .into_iter()
            .chain(routes.filter_map(|uri| host(&uri)))
            .collect();
        hosts.dedup();
        hosts
    }

    /// Follows a peer that has changed its IP address. `flow` is where its re-INVITE or UPDATE came from. It replaces
    /// the dialog's flow if the IP address differs and the route set is empty; with a route set, the source is only a
    /// proxy. Returns whether the flow was replaced.
    pub fn move_to(&mut self, flow: Flow) -> bool {
        let has_moved = self.route_set.is_empty() && flow.peer.ip() != self.flow.peer.ip();
        if has_moved {
            self.set_flow(flow);
            self.next_hop.reset();
        }
        has_moved
    }

    /// Uses the connection of the peer's latest request from now on, as that of the INVITE may be closed. Ignores flows
    /// from another address or over another transport.
    pub fn follow_connection(&mut self, flow: Flow) {
        // A NAT gives the peer another port towards each node.
        let is_relayed_datagram = flow.relay().is_some() && !flow.transport.is_reliable();
        let is_same_host = flow.peer.ip() == self.flow.peer.ip();
        if flow.transport == self.flow.transport && is_same_host && !is_relayed_datagram {
            // Keep the TLS name that we called, even if the peer opened this connection.
            let name = self.flow.name;
            self.set_flow(Flow { name, ..flow });
        }
    }

    /// The flow of the peer's messages.
    #[must_use]
    pub fn flow(&self) -> Flow {
        self.flow
    }

    /// The flow that our next request takes first. Over TCP and TLS, it names the port at which the peer listens.
    #[must_use]
    pub fn request_flow(&self) -> Flow {
        self.flows()[0]
    }

    /// Whether requests go to the peer without a proxy.
    #[must_use]
    pub fn is_direct(&self) -> bool {
        self.route_set.is_empty()
    }

    /// Sends further requests over this flow. Nothing is checked here, so pass only a flow that is known to lead to the
    /// peer.
    pub fn set_flow(&mut self, mut flow: Flow) {
        // A relayed flow advertises the address of the relaying node. Our Contact must keep naming this node, which has
        // the dialog, because the relaying node may be about to stop.
        if flow.relay().is_some() && flow.transport == self.flow.transport {
            flow.advertised = self.flow.advertised;
            flow.local = self.flow.local;
            // Datagrams need no connection, so they leave from this node.
            if !flow.transport.is_reliable() {
                flow.connection = 0;
            }
        }
        self.flow = flow;
    }

    /// Addresses further requests to this URI, under which the peer has registered.
    pub fn set_target(&mut self, uri: &str) {
        self.remote_target = uri.as_bytes().into();
    }

    /// Takes a new target from the Contact of an accepted re-INVITE or UPDATE, or of its 2xx (RFC 3261 §12.2.1.2,
    /// §12.2.2).
    pub fn refresh(&mut self, message: &Message) {
        let Some(Ok(contact)) = message.contact() else {
            return;
        };
        let target = contact.uri().as_target();
        if *target == *self.remote_target {
            return;
        }
        let former_hop = self.next_hop();
        self.remote_target = target.into();
        if self.next_hop() != former_hop {
            self.next_hop.reset();
        }
    }

    /// Creates our next request and the first flow to send it on (RFC 3261 §12.2.1.1). Extra fields that every request
    /// has anyway, such as To or Content-Length, are ignored.
    pub fn request(
        &mut self,
        method: Method<'static>,
        extra: &[(&str, &str)],
    ) -> (OutgoingRequest, Flow) {
        self.local_sequence += 1;
        let request = self.compose(method, self.local_sequence, extra);
        (request, self.request_flow())
    }

    fn compose(
        &self,
        method: Method<'static>,
        sequence: u32,
        extra: &[(&str, &str)],
    ) -> OutgoingRequest {
        let mut routes: Vec<Vec<u8>> = self.route_set.iter().map(|one| one.to_vec()).collect();
        let mut uri = self.remote_target.to_vec();
        let is_strict = routes.first().is_some_and(|first| !is_loose(first));
        // A strict router expects itself in the Request-URI, and the target as the last route (RFC 3261 §12.2.1.1).
        if is_strict {
            let first = routes.remove(0);
            routes.push([b"<", &*uri, b">"].concat());
            uri = route_uri(&first);
        }
        let mut headers: Vec<(String, Vec<u8>)> = routes
            .into_iter()
            .map(|route| ("Route".to_owned(), route))
            .collect();
        let mut add = |name: &str, value: &[u8]| headers.push((name.to_owned(), value.to_vec()));
        add("From", self.names.local());
        add("To", self.names.remote());
        add("Call-ID", self.names.call_id());
        add("CSeq", format!("{sequence} {method}").as_bytes());
        for (name, value) in extra {
            if !HeaderName::of(name.as_bytes()).is_written_here() {
                add(name, value.as_bytes());
            }
        }
        OutgoingRequest::new(method, uri, headers).with_host_name(self.host.clone())
    }

    /// Our Contact value for this flow.
    #[must_use]
    pub fn contact(&self, flow: Flow) -> String {
        contact(flow, self.is_secure, &self.host)
    }
}

/// Our Contact value for this flow. A `sips` URI is used only where the peer asked for one (RFC 3261 §8.1.1.8,
/// §12.1.1). Otherwise TLS is a `transport` parameter, as `sips` would forbid the peer all other transports (RFC 5630
/// §5.1.2).
#[must_use]
pub fn contact(flow: Flow, is_secure: bool, host: &HostName) -> String {
    contact_of("", flow, is_secure, host)
}

/// Like [`contact`], with a user part, which is written unescaped.
pub(crate) fn contact_of(user: &str, flow: Flow, is_secure: bool, host: &HostName) -> String {
    let address = host.or_address(flow.advertised);
    let at = if user.is_empty() { "" } else { "@" };
    let (scheme, parameter) = match flow.transport {
        Transport::Udp => ("sip:", ""),
        Transport::Tcp => ("sip:", ";transport=tcp"),
        Transport::Tls if is_secure => ("sips:", ""),
        Transport::Tls => ("sip:", ";transport=tls"),
        Transport::Wss if is_secure => ("sips:", ";transport=ws"),
        // RFC 7118 §5.2 has one parameter for both.
        Transport::Ws | Transport::Wss => ("sip:", ";transport=ws"),
    };
    ["<", scheme, user, at, &address, parameter, ">"].concat()
}

/// Whether an INVITE requires a `sips` Contact from the callee (RFC 3261 §12.1.1): because of its Request-URI, its
/// first Record-Route, or, without Record-Route, its Contact.
fn is_secure(invite: &Message, flow: Flow) -> bool {
    let named = |value: Result<NameAddr<'_>, HeaderError>| {
        value.is_ok_and(|value| is_sips(&value.uri().as_target()))
    };
    let last_hop = || match invite.list(HeaderName::RecordRoute).next() {
        Some(route) => named(NameAddr::parse(route)),
        None => invite.contact().is_some_and(named),
    };
    flow.transport.is_secure() && (is_sips(invite.request_uri()) || last_hop())
}

/// The Record-Route values, without malformed ones, which cannot be followed.
fn routes(message: &Message) -> Vec<Box<[u8]>> {
    let values = message.list(HeaderName::RecordRoute);
    values
        .filter(|value| NameAddr::parse(value).is_ok())
        .map(Into::into)
        .collect()
}

/// The addresses of all hops of a request, both as they name themselves and as the next hop saw them. A caller behind a
/// proxy without Record-Route sends its later requests directly.
fn via_addresses(request: &Message) -> SmallVec<[IpAddr; 2]> {
    // The topmost Via has been parsed with the message.
    let vias = request.list(HeaderName::Via).take(MAX_VIAS).skip(1);
    let vias = request
        .top_via()
        .into_iter()
        .chain(vias.filter_map(|value| Via::parse(value).ok()));
    let addresses = vias.flat_map(|via| [via.ip(), via.received()]);
    addresses.flatten().map(|ip| ip.to_canonical()).collect()
}

fn is_loose(route: &[u8]) -> bool {
    NameAddr::parse(route).is_ok_and(|route| route.uri().param(b"lr").is_some())
}

fn route_uri(route: &[u8]) -> Vec<u8> {
    let parsed = NameAddr::parse(route);
    parsed
        .map(|route| route.uri().as_target().to_vec())
        .unwrap_or_default()
}
