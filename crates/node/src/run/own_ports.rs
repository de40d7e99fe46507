//! The node's own listeners, to which it sends no SIP.

use std::net::SocketAddr;

use tandem_node::config::Config;
use tandem_node::config::sections;
use tandem_node::config::sections::Role;
use tandem_sip_io::Listener;
use tandem_sip_proto::{OwnPort, RefusedNetworks, Transport};

/// Returns the targets that are never called: refused networks, and this node's configured ports.
pub(super) fn refused_networks(config: &Config) -> RefusedNetworks {
    let sip = sip_listeners(config).into_iter().flat_map(|listener| {
        // Behind a NAT, the advertised address leads back to the same listener.
        let advertised = config.sip.advertised_ip;
        let advertised = advertised.map(|ip| SocketAddr::new(ip, listener.address.port()));
        let all = [Some(listener.address), advertised].into_iter().flatten();
        all.map(move |address| OwnPort {
            address,
            transport: Some(listener.transport),
        })
    });
    let cluster = config.cluster.iter();
    let cluster = cluster.map(|cluster| OwnPort::not_sip(cluster.listen));
    config
        .sip
        .outbound
        .refused()
        .with_own_ports(sip.chain(cluster))
}

/// Returns this node's SIP listeners; none unless it is a gateway.
pub(super) fn sip_listeners(config: &Config) -> Vec<Listener> {
    let sip = &config.sip;
    let listener = |listener: &sections::Listener| Listener {
        transport: match listener.transport {
            sections::Transport::Udp => Transport::Udp,
            sections::Transport::Tcp => Transport::Tcp,
            sections::Transport::Ws => Transport::Ws,
            sections::Transport::Wss => Transport::Wss,
        },
        address: listener.address,
    };
    let is_gateway = config.node.has_role(Role::Gateway);
    let listeners = sip.listeners.iter().map(listener);
    let secure = sip
        .tls
        .iter()
        .flat_map(|tls| &tls.listen)
        .map(|address| Listener {
            transport: Transport::Tls,
            address: *address,
        });
    listeners.chain(secure).filter(|_| is_gateway).collect()
}
