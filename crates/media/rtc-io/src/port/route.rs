use std::net::SocketAddr;

/// The longest datagram in octets, over UDP and TCP.
pub(crate) const MAX_DATAGRAM_LEN: usize = 2048;

/// A transport address of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Route {
    Udp(SocketAddr),
    Tcp(SocketAddr),
}

impl Route {
    pub(crate) fn address(self) -> SocketAddr {
        match self {
            Self::Udp(address) | Self::Tcp(address) => address,
        }
    }
}
