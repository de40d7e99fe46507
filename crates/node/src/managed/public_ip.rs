//! Finds the public address of a node that has a domain.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs};

use tandem_cli::CliError;

use super::overrides::own_ip;
use crate::config::Config;
use crate::config::values::Network;

const DEFAULT_STUN: &str = "stun.cloudflare.com:3478";

/// Sets the advertised addresses of a node with a domain. May wait 7.5 s for a STUN server.
pub(super) fn advertise_public_ip(config: &mut Config) -> Result<(), CliError> {
    let Some(domain) = &config.public.domain else {
        return Ok(());
    };
    let own = own_ip(Ipv4Addr::UNSPECIFIED.into(), None);
    let stun = config.public.stun.as_deref();
    let public = match config.public.ip.or(config.sip.advertised_ip) {
        Some(ip) => ip,
        None if stun.is_none() && is_public(own) => own,
        None => discover(stun.unwrap_or(DEFAULT_STUN), domain)?,
    };
    config.apply_public_ip(public, own);
    Ok(())
}

/// STUN comes first, because the domain may lead to a load balancer.
fn discover(stun: &str, domain: &str) -> Result<IpAddr, CliError> {
    ask_stun(stun).or_else(|error| {
        only_address_of(domain).ok_or_else(|| {
            CliError::new(
                format!("the public address is unknown: {domain} has no single public address, and {stun} fails: {error}"),
                "name the address with --public-ip, or a reachable STUN server with --stun HOST:PORT",
            )
        })
    })
}

fn only_address_of(domain: &str) -> Option<IpAddr> {
    let addresses: Vec<_> = (domain, 0)
        .to_socket_addrs()
        .ok()?
        .filter(SocketAddr::is_ipv4)
        .collect();
    let [only] = addresses[..] else {
        return None;
    };
    Some(only.ip()).filter(|ip| is_public(*ip))
}

fn is_public(ip: IpAddr) -> bool {
    !ip.is_loopback() && !Network::private().any(|network| network.0.contains(ip))
}

/// The address at which a STUN server, given as `host:port`, sees this host.
pub(crate) fn ask_stun(server: &str) -> io::Result<IpAddr> {
    // It is the IPv4 address that a NAT hides.
    let address = server
        .to_socket_addrs()?
        .min_by_key(SocketAddr::is_ipv6)
        .ok_or_else(|| io::Error::new(ErrorKind::NotFound, "the name has no address"))?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(tandem_turn::public_ip(address))
}
