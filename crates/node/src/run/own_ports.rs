//! The node's own SIP listeners, and the addresses under which peers know them.

use std::net::{IpAddr, SocketAddr};

use tandem_node::config::Config;
use tandem_node::config::sections;
use tandem_node::config::sections::Role;
use tandem_sip_io::{Advertised, Listener, PortMapping};
use tandem_sip_proto::{OwnPort, RefusedNetworks, Transport};

/// Returns the targets that are never called: refused networks, and this node's configured ports.
pub(super) fn refused_networks(config: &Config) -> RefusedNetworks {
    let sip = sip_ports(config).into_iter().flat_map(|mapping| {
        // Behind a NAT, the advertised address leads back to the same listener.
        let advertised = config
            .sip
            .advertised_ip
            .map(|ip| (mapping.transport, SocketAddr::new(ip, mapping.port)));
        advertised
            .into_iter()
            .chain([(mapping.listener.transport, mapping.listener.address)])
            .map(|(transport, address)| OwnPort {
                address,
                transport: Some(transport),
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
    sip_ports(config)
        .iter()
        .map(|mapping| mapping.listener)
        .collect()
}

/// Returns the addresses and ports for Via and Contact.
pub(super) fn advertised_sip(config: &Config) -> Advertised {
    advertised(config, config.sip.advertised_ip).with_mappings(sip_ports(config))
}

/// Returns the addresses that peers receive: `default_ip`, unless `sip.networks` has another one for them.
pub(super) fn advertised(config: &Config, default_ip: Option<IpAddr>) -> Advertised {
    let by_network = config
        .sip
        .networks
        .iter()
        .map(|network| (network.network.0.network(), network.advertised_ip));
    Advertised::new(default_ip, by_network).with_floating(config.sip.floating())
}

/// Each listener, with the transport and the port that its peers use.
fn sip_ports(config: &Config) -> Vec<PortMapping> {
    if !config.node.has_role(Role::Gateway) {
        return Vec::new();
    }
    let mut ports: Vec<_> = config.sip.listeners.iter().map(mapping).collect();
    if let Some(tls) = &config.sip.tls {
        let transport = Transport::Tls;
        ports.extend(tls.listen.iter().map(|&address| PortMapping {
            listener: Listener { transport, address },
            transport,
            port: tls.advertised_port.unwrap_or(address.port()),
        }));
    }
    for &ip in &config.sip.floating_ips {
        ports.extend(floating_ports(ip, &ports));
    }
    ports
}

/// The listeners for a floating address that has none: the first of each transport, at that address.
fn floating_ports(ip: IpAddr, ports: &[PortMapping]) -> Vec<PortMapping> {
    let mut added: Vec<PortMapping> = Vec::new();
    for &(mut port) in ports {
        let bound = port.listener.address.ip();
        if bound.is_ipv4() != ip.is_ipv4() {
            continue;
        }
        if bound == ip || bound.is_unspecified() {
            return Vec::new();
        }
        // A listener on the loopback may be meant for a proxy alone.
        let is_private = bound.is_loopback() && !ip.is_loopback();
        if !is_private && added.iter().all(|other| other.transport != port.transport) {
            port.listener.address.set_ip(ip);
            added.push(port);
        }
    }
    added
}

fn mapping(listener: &sections::Listener) -> PortMapping {
    let transport = match listener.transport {
        sections::Transport::Udp => Transport::Udp,
        sections::Transport::Tcp => Transport::Tcp,
        sections::Transport::Ws => Transport::Ws,
        sections::Transport::Wss => Transport::Wss,
    };
    PortMapping {
        listener: Listener {
            transport,
            address: listener.address,
        },
        transport: match listener.advertised_transport {
            Some(sections::SecureTransport::Tls) => Transport::Tls,
            Some(sections::SecureTransport::Wss) => Transport::Wss,
            None => transport,
        },
        port: listener.advertised_port.unwrap_or(listener.address.port()),
    }
}
