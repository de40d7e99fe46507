use std::net::{IpAddr, SocketAddr};

/// Evidence from signalling for a peer's address before any media arrives.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Signalling {
    /// The host that the peer's SIP comes from.
    pub host: IpAddr,
    /// How far the address in the peer's description is trusted.
    pub trust: Trust,
}

/// How far the address in a peer's description is trusted, before media has arrived from it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trust {
    /// Nothing is sent: the INVITE may have a forged source address, or name a victim's address for its media.
    Unconfirmed,
    /// The peer has received our response, as its ACK proves. The host of its SIP gets all media. Any other host gets
    /// [`Signalling::MAX_UNPROVEN`] packets, which open a NAT on the path.
    Confirmed,
    /// A trunk has admitted the peer by password or address: its media may use any host.
    Admitted,
}

impl Signalling {
    /// The most packets to an address that has sent none, and that only the peer's description names.
    pub const MAX_UNPROVEN: u8 = 10;

    /// For a peer that a trunk has admitted. `host` is the source of its SIP.
    #[must_use]
    pub fn admitted(host: IpAddr) -> Self {
        let trust = Trust::Admitted;
        Self { host, trust }
    }

    /// Whether another packet may go to the signalled address, after `sent` packets.
    pub(super) fn allows(&self, signalled: SocketAddr, sent: u8) -> bool {
        match self.trust {
            Trust::Unconfirmed => false,
            Trust::Confirmed => signalled.ip() == self.host || sent < Self::MAX_UNPROVEN,
            Trust::Admitted => true,
        }
    }

    /// Whether media from the signalled host can arrive with that address. A private address is not visible outside its
    /// network, so the public address of a peer behind a NAT and a SIP proxy is unknown.
    #[must_use]
    pub fn can_see(&self, signalled: IpAddr) -> bool {
        let network = Network::of(signalled);
        network == Network::Public
            || (network != Network::None && network == Network::of(self.host))
    }
}

/// A part of the address space in which hosts see each other's own addresses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Network {
    /// The unspecified address.
    None,
    Loopback,
    /// A private or link-local block, identified by its first octets.
    Private(u8, u8),
    Public,
}

impl Network {
    fn of(ip: IpAddr) -> Self {
        match ip.to_canonical() {
            ip if ip.is_unspecified() => Self::None,
            ip if ip.is_loopback() => Self::Loopback,
            IpAddr::V4(ip) => match ip.octets() {
                [10, ..] => Self::Private(10, 0),
                [100, 64..=127, ..] => Self::Private(100, 64),
                [169, 254, ..] => Self::Private(169, 254),
                [172, 16..=31, ..] => Self::Private(172, 16),
                [192, 168, ..] => Self::Private(192, 168),
                _ => Self::Public,
            },
            IpAddr::V6(ip) if ip.is_unique_local() => Self::Private(0xfc, 0),
            IpAddr::V6(ip) if ip.is_unicast_link_local() => Self::Private(0xfe, 0x80),
            IpAddr::V6(_) => Self::Public,
        }
    }
}
