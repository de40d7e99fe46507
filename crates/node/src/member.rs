//! The description of this node for other nodes of its cluster.

use std::net::SocketAddr;

use tandem_consensus::{Member, Roles};
use tandem_membership::nodes::NodeInfo;
use tandem_model::Region;

use crate::certificates::certified_name;
use crate::config::Config;
use crate::config::sections::Cluster;
use crate::config::sections::Role;

/// Returns the node's entry in the cluster membership.
#[must_use]
pub fn own(config: &Config, cluster: &Cluster) -> Member {
    let node = &config.node;
    let or = |advertised: &Option<String>, listen: SocketAddr| {
        advertised.clone().unwrap_or_else(|| listen.to_string())
    };
    Member {
        address: or(&cluster.advertised, cluster.listen),
        http: or(&cluster.advertised_http, config.http.listen),
        region: node.region.clone(),
        roles: Roles {
            voter: node.has_role(Role::Voter),
            gateway: node.has_role(Role::Gateway),
            rooms: node.has_role(Role::Rooms),
        },
    }
}

/// Returns the URL at which clients reach a member; `None` without a cluster.
#[must_use]
pub fn url(config: &Config) -> Option<String> {
    let address = own(config, config.cluster.as_ref()?).http;
    if let Some(url) = &config.http.public_url {
        return Some(url.clone());
    }
    let Some(tls) = config.sip.tls.as_ref().filter(|_| config.http.tls) else {
        return Some(format!("http://{address}"));
    };
    let (host, port) = address.rsplit_once(':')?;
    let host = certified_name(&tls.cert, host).unwrap_or_else(|| host.to_owned());
    Some(format!("https://{host}:{port}"))
}

/// Returns the region, countries, gateway role, call limit and addresses that the node announces to the others.
#[must_use]
pub fn facts(config: &Config) -> NodeInfo {
    let node = &config.node;
    NodeInfo {
        region: Region::try_new(&node.region).ok(),
        countries: node.countries.iter().map(|country| country.0).collect(),
        is_gateway: node.has_role(Role::Gateway),
        most_calls: u32::try_from(config.limits.calls).unwrap_or(u32::MAX),
        floating_ips: config.sip.floating_ips.clone(),
        // With port 0 in the configuration, they are known only when the listeners are bound.
        sip_addresses: Vec::new(),
        sip_host: config
            .public
            .domain
            .clone()
            .or_else(|| config.sip.advertised_host.clone())
            .unwrap_or_default(),
        rtp_ip: config.rtp.advertised_ip,
        rtp_ports: rtp_ports(config),
    }
}

fn rtp_ports(config: &Config) -> String {
    let ports = &config.rtp.ports;
    let range = format!("{}-{}", ports.first, ports.last);
    match config.rtp.shared_port {
        Some(port) => format!("{range}, {port}-{}", port.saturating_add(1)),
        None => range,
    }
}
