//! The protocol for one client address (a 5-tuple in RFC 8656). All times count from the start of the server.
//!
//! A client first gets an *allocation*: a relay socket of its own. It then asks for a *permission* to exchange data
//! with a peer, and may bind a *channel*, which gives that data a shorter header. The only peer allowed here is the
//! node's WebRTC port, so an allocation has at most one permission and one channel. Both last as long as the
//! allocation.

use std::borrow::Cow;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use rtc_stun::attributes::{
    ATTR_CHANNEL_NUMBER, ATTR_DATA, ATTR_LIFETIME, ATTR_NONCE, ATTR_REALM,
    ATTR_REQUESTED_ADDRESS_FAMILY, ATTR_REQUESTED_TRANSPORT, ATTR_XOR_PEER_ADDRESS,
    ATTR_XOR_RELAYED_ADDRESS, ATTR_XORMAPPED_ADDRESS,
};
use rtc_stun::message::{
    CLASS_INDICATION, CLASS_REQUEST, METHOD_ALLOCATE, METHOD_BINDING, METHOD_CHANNEL_BIND,
    METHOD_CREATE_PERMISSION, METHOD_DATA, METHOD_REFRESH, METHOD_SEND, TransactionId,
};

use crate::Refusal;
use crate::auth::{Authenticator, REALM, User};
use crate::frame::{CHANNELS, ChannelData};
use crate::stun::{Failure, Incoming, Outgoing};

/// The default of RFC 8656 §3.2. Longer lifetimes are not granted, because vanished clients would hold their ports.
const LIFETIME_SECONDS: u32 = 600;
pub(crate) const ALLOCATION_LIFETIME: Duration = Duration::from_secs(LIFETIME_SECONDS as u64);
/// The value of REQUESTED-TRANSPORT for UDP.
const PROTOCOL_UDP: u8 = 17;
/// The values of REQUESTED-ADDRESS-FAMILY.
const FAMILY_IPV4: u8 = 1;
const FAMILY_IPV6: u8 = 2;

/// The WebRTC port of this node, which is the only peer.
pub(crate) trait MediaPort {
    /// The resources of an allocation, which are released on drop.
    type Relay;

    /// The UDP port number.
    fn number(&self) -> u16;

    /// Whether the ICE candidates of this node can have the address.
    fn has_ip(&self, ip: IpAddr) -> bool;

    /// Returns a relay and its relayed transport address.
    fn open_relay(
        &self,
        client: IpAddr,
        participant: &str,
    ) -> Result<(Self::Relay, SocketAddr), Failure>;
}

/// The result of a client's message.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Action<'a> {
    /// Send a response to the client, and count the refusal if it is one.
    Respond(Vec<u8>, Option<Refusal>),
    /// Send a datagram to the WebRTC port.
    Relay(Cow<'a, [u8]>),
    Discard(Refusal),
    Ignore,
}

pub(crate) struct Session<P: MediaPort> {
    client: SocketAddr,
    allocation: Option<Allocation<P::Relay>>,
}

struct Allocation<R> {
    relay: R,
    relayed_address: SocketAddr,
    username: String,
    /// Identifies retransmissions of the Allocate request.
    transaction: TransactionId,
    expires_at: Duration,
    /// The address under which the client knows the WebRTC port. `None` until the client has a permission.
    peer: Option<SocketAddr>,
    channel: Option<u16>,
}

impl<P: MediaPort> Session<P> {
    pub(crate) fn new(client: SocketAddr) -> Self {
        Self {
            client,
            allocation: None,
        }
    }

    pub(crate) fn relay(&self) -> Option<&P::Relay> {
        Some(&self.allocation.as_ref()?.relay)
    }

    /// The time at which the owner must drop the session. `None` without an allocation.
    pub(crate) fn expires_at(&self) -> Option<Duration> {
        Some(self.allocation.as_ref()?.expires_at)
    }

    pub(crate) fn receive<'a>(
        &mut self,
        octets: &'a [u8],
        auth: &Authenticator,
        port: &P,
        now: Duration,
    ) -> Action<'a> {
        if let Some(ChannelData { channel, data }) = ChannelData::decode(octets) {
            return match &self.allocation {
                Some(allocation) if allocation.channel == Some(channel) => {
                    Action::Relay(data.into())
                }
                _ => Action::Discard(Refusal::ForbiddenPeer),
            };
        }
        let Some(message) = Incoming::decode(octets) else {
            return Action::Discard(Refusal::BadMessage);
        };
        let (result, user) = match (message.class(), message.method()) {
            (CLASS_REQUEST, METHOD_BINDING) => (self.binding(&message), None),
            (CLASS_REQUEST, _) => match auth.authenticate(&message, self.client, now) {
                Ok(user) => (self.execute(&message, &user, port, now), Some(user)),
                Err(failure) => (Err(failure), None),
            },
            (CLASS_INDICATION, METHOD_SEND) => return self.send(&message),
            // Clients keep their NAT mapping alive with these.
            (CLASS_INDICATION, METHOD_BINDING) => return Action::Ignore,
            _ => return Action::Discard(Refusal::BadMessage),
        };
        let failure = result.as_ref().err().copied();
        let mut response = result.unwrap_or_else(|failure| message.error(failure));
        if failure.is_some_and(Failure::is_challenge) {
            response = response
                .with(ATTR_REALM, REALM)
                .with(ATTR_NONCE, auth.nonce(self.client, now));
        } else if let Some(user) = user {
            response = response.signed(&user.key);
        }
        Action::Respond(response.encode(), failure.and_then(Failure::refusal))
    }

    /// Wraps a datagram of the WebRTC port for the client (RFC 8656 §11.3, §12.7). `None` without a permission.
    pub(crate) fn wrap(
        &self,
        data: &[u8],
        new_transaction: impl FnOnce() -> TransactionId,
    ) -> Option<Vec<u8>> {
        let allocation = self.allocation.as_ref()?;
        if let Some(channel) = allocation.channel {
            return ChannelData { channel, data }.encode();
        }
        let indication = Outgoing::new(METHOD_DATA, CLASS_INDICATION, new_transaction())
            .with_address(ATTR_XOR_PEER_ADDRESS, allocation.peer?)
            .with(ATTR_DATA, data);
        Some(indication.encode())
    }

    fn binding(&self, request: &Incoming) -> Result<Outgoing, Failure> {
        request.check_attributes()?;
        Ok(request
            .success()
            .with_address(ATTR_XORMAPPED_ADDRESS, self.client))
    }

    /// RFC 8656 §11.2.
    fn send(&self, indication: &Incoming) -> Action<'static> {
        let (Ok(()), Ok(peer), Some(data)) = (
            indication.check_attributes(),
            indication.address(ATTR_XOR_PEER_ADDRESS),
            indication.value(ATTR_DATA),
        ) else {
            return Action::Discard(Refusal::BadMessage);
        };
        match &self.allocation {
            Some(allocation) if allocation.peer == Some(peer) => {
                Action::Relay(data.to_vec().into())
            }
            _ => Action::Discard(Refusal::ForbiddenPeer),
        }
    }

    fn execute(
        &mut self,
        request: &Incoming,
        user: &User<'_>,
        port: &P,
        now: Duration,
    ) -> Result<Outgoing, Failure> {
        request.check_attributes()?;
        match request.method() {
            METHOD_ALLOCATE => self.allocate(request, user, port, now),
            METHOD_REFRESH => self.refresh(request, user, now),
            METHOD_CREATE_PERMISSION => self.allocation_of(user)?.create_permission(request, port),
            METHOD_CHANNEL_BIND => self.allocation_of(user)?.bind_channel(request, port),
            _ => Err(Failure::BadRequest),
        }
    }

    /// RFC 8656 §7.2.
    fn allocate(
        &mut self,
        request: &Incoming,
        user: &User<'_>,
        port: &P,
        now: Duration,
    ) -> Result<Outgoing, Failure> {
        let allocation = match &self.allocation {
            Some(allocation) if allocation.transaction == request.transaction() => allocation,
            Some(_) => return Err(Failure::AllocationMismatch),
            None => {
                let allocation = self.new_allocation(request, user, port, now)?;
                self.allocation.insert(allocation)
            }
        };
        Ok(request
            .success()
            .with_address(ATTR_XOR_RELAYED_ADDRESS, allocation.relayed_address)
            .with_address(ATTR_XORMAPPED_ADDRESS, self.client)
            .with(ATTR_LIFETIME, LIFETIME_SECONDS.to_be_bytes()))
    }

    fn new_allocation(
        &self,
        request: &Incoming,
        user: &User<'_>,
        port: &P,
        now: Duration,
    ) -> Result<Allocation<P::Relay>, Failure> {
        if user.expires_at <= now {
            return Err(Failure::BadCredentials);
        }
        match request.word(ATTR_REQUESTED_TRANSPORT)? {
            Some([PROTOCOL_UDP, ..]) => {}
            Some(_) => return Err(Failure::UnsupportedTransport),
            None => return Err(Failure::BadRequest),
        }
        let family = request.word(ATTR_REQUESTED_ADDRESS_FAMILY)?;
        let (relay, relayed_address) = port.open_relay(self.client.ip(), user.participant)?;
        match (family, relayed_address) {
            (None, _)
            | (Some([FAMILY_IPV4, ..]), SocketAddr::V4(_))
            | (Some([FAMILY_IPV6, ..]), SocketAddr::V6(_)) => {}
            (Some(_), _) => return Err(Failure::UnsupportedFamily),
        }
        Ok(Allocation {
            relay,
            relayed_address,
            username: user.username.to_owned(),
            transaction: request.transaction(),
            expires_at: now + ALLOCATION_LIFETIME,
            peer: None,
            channel: None,
        })
    }

    /// RFC 8656 §8.2.
    fn refresh(
        &mut self,
        request: &Incoming,
        user: &User<'_>,
        now: Duration,
    ) -> Result<Outgoing, Failure> {
        let allocation = self.allocation_of(user)?;
        let seconds = if request.word(ATTR_LIFETIME)? == Some([0; 4]) {
            self.allocation = None;
            0
        } else {
            allocation.expires_at = now + ALLOCATION_LIFETIME;
            LIFETIME_SECONDS
        };
        Ok(request.success().with(ATTR_LIFETIME, seconds.to_be_bytes()))
    }

    fn allocation_of(&mut self, user: &User<'_>) -> Result<&mut Allocation<P::Relay>, Failure> {
        match &mut self.allocation {
            Some(allocation) if allocation.username == user.username => Ok(allocation),
            Some(_) => Err(Failure::OtherUser),
            None => Err(Failure::AllocationMismatch),
        }
    }
}

impl<R> Allocation<R> {
    /// RFC 8656 §10.2. The ports in the request have no meaning.
    fn create_permission(
        &mut self,
        request: &Incoming,
        port: &impl MediaPort,
    ) -> Result<Outgoing, Failure> {
        let ip = request.address(ATTR_XOR_PEER_ADDRESS)?.ip();
        for other in request.addresses(ATTR_XOR_PEER_ADDRESS).skip(1) {
            if other?.ip() != ip {
                return Err(Failure::ForbiddenPeer);
            }
        }
        self.permit(SocketAddr::new(ip, port.number()), port)?;
        Ok(request.success())
    }

    /// RFC 8656 §12.2.
    fn bind_channel(
        &mut self,
        request: &Incoming,
        port: &impl MediaPort,
    ) -> Result<Outgoing, Failure> {
        let channel = request
            .word(ATTR_CHANNEL_NUMBER)?
            .map(|[high, low, ..]| u16::from_be_bytes([high, low]))
            .filter(|channel| CHANNELS.contains(channel))
            .ok_or(Failure::BadRequest)?;
        self.permit(request.address(ATTR_XOR_PEER_ADDRESS)?, port)?;
        self.channel = Some(channel);
        Ok(request.success())
    }

    fn permit(&mut self, peer: SocketAddr, port: &impl MediaPort) -> Result<(), Failure> {
        let is_allowed = match self.peer {
            // With two addresses for the port, the source of its datagrams would be ambiguous.
            Some(permitted) => peer == permitted,
            None => peer.port() == port.number() && port.has_ip(peer.ip()),
        };
        if !is_allowed {
            return Err(Failure::ForbiddenPeer);
        }
        self.peer = Some(peer);
        Ok(())
    }
}
