use std::net::SocketAddr;

use tandem_sip_proto::Transport;

/// A local address to listen on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Listener {
    pub transport: Transport,
    pub address: SocketAddr,
}
