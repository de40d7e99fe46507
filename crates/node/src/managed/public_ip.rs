//! Finds the public address of a node that has a domain.

use std::fs;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs};

use anyhow::{Context, Result, bail};
use serde::{Deserialize, Serialize};

use super::overrides::own_ip;
use super::warn;
use crate::config::Config;
use crate::config::values::Network;

const DEFAULT_STUN: &str = "stun.cloudflare.com:3478";

/// The file in the data directory with the [`LastStart`].
const FILE: &str = "public.toml";

/// The domain and the address with which the node has last started.
#[derive(PartialEq, Serialize, Deserialize)]
struct LastStart {
    domain: String,
    ip: IpAddr,
}

/// Sets the advertised addresses of a node with a domain. May wait 7.5 s for a STUN server.
pub(super) fn advertise_public_ip(config: &mut Config) -> Result<()> {
    let file = config.storage.dir.join(FILE);
    let last: Option<LastStart> = fs::read(&file)
        .ok()
        .and_then(|bytes| toml::from_slice(&bytes).ok());
    let Some(domain) = config.public.domain.clone() else {
        if let Some(LastStart { domain, .. }) = last {
            bail!(
                "this node has last run with --domain {domain}, and would now serve its API without TLS: add that option, \
                 or delete {} to go on without a domain",
                file.display()
            );
        }
        return Ok(());
    };
    let own = own_ip(Ipv4Addr::UNSPECIFIED.into(), None);
    let stun = config.public.stun.as_deref();
    let ip = match config.public.ip.or(config.sip.advertised_ip) {
        Some(ip) => ip,
        None if stun.is_none() && is_public(own) => own,
        None => discover(stun.unwrap_or(DEFAULT_STUN), last.as_ref())?,
    };
    if !is_public(ip) {
        warn(&format!(
            "the public address {ip} is a private one, which only peers in that network can reach"
        ));
    }
    config.apply_public_ip(ip, own);
    let start = LastStart { domain, ip };
    if last.as_ref() != Some(&start) {
        tandem_disk::replace(&file, toml::to_string(&start)?.as_bytes())
            .with_context(|| file.display().to_string())?;
    }
    Ok(())
}

/// The domain's address would be no substitute for STUN: it may be that of another node, or of a load balancer.
fn discover(stun: &str, last: Option<&LastStart>) -> Result<IpAddr> {
    match (ask_stun(stun), last) {
        (Ok(ip), _) => Ok(ip),
        (Err(error), Some(last)) => {
            warn(&format!(
                "the STUN server {stun} fails ({error}), so the public address stays {}",
                last.ip
            ));
            Ok(last.ip)
        }
        (Err(error), None) => bail!(
            "the STUN server {stun} does not show the public address ({error}): name that address with --public-ip, or \
             another server with --stun HOST:PORT"
        ),
    }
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
