//! Tells clients in private networks from those on the Internet, also behind proxies.

use std::net::IpAddr;

use ipnet::IpNet;

use crate::proxies::{TrustedProxies, parse_hop};

/// The header fields in which proxies name their clients.
const ADDRESS_FIELDS: [&str; 3] = ["x-forwarded-for", "forwarded", "x-real-ip"];
/// Other fields that only a proxy sends.
const PROXY_FIELDS: [&str; 3] = ["x-forwarded-proto", "x-forwarded-host", "via"];

/// Whether the Internet has no route to an address (RFC 1918, RFC 4193, RFC 6598).
#[must_use]
pub fn is_private(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            let is_shared = matches!(ip.octets(), [100, 64..128, ..]);
            ip.is_private() || ip.is_loopback() || ip.is_link_local() || is_shared
        }
        IpAddr::V6(ip) => ip.is_unique_local() || ip.is_loopback() || ip.is_unicast_link_local(),
    }
}

/// The clients on the loopback, in private networks, and in further networks that the operator has named.
#[derive(Clone, Default, Debug)]
pub struct PrivateClients {
    further: Vec<IpNet>,
}

impl PrivateClients {
    /// Counts the hosts in `further` as private too.
    #[must_use]
    pub fn new(further: Vec<IpNet>) -> Self {
        Self { further }
    }

    /// Whether a request has begun at one of them. `client` is the result of [`TrustedProxies::client`], and the names of
    /// the header `fields` are in lower case.
    ///
    /// A proxy that is not trusted has a private address too, whoever its client is. So every address that a field names
    /// must be private as well. A client gains nothing by a false one.
    #[must_use]
    pub fn include<'a>(
        &self,
        client: IpAddr,
        proxies: &TrustedProxies,
        fields: impl Iterator<Item = (&'a str, &'a [u8])>,
    ) -> bool {
        let mut hops = Vec::new();
        let mut is_forwarded = false;
        for (name, value) in fields {
            is_forwarded |= PROXY_FIELDS.contains(&name);
            if ADDRESS_FIELDS.contains(&name) {
                hops.extend(value.split(|octet| *octet == b',').map(hop_address));
            }
        }
        let is_client_hidden = is_forwarded && hops.is_empty();
        self.contains(client)
            && !is_client_hidden
            && hops
                .into_iter()
                .all(|hop| hop.is_some_and(|ip| self.contains(ip) || proxies.contains(ip)))
    }

    fn contains(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        is_private(ip) || self.further.iter().any(|network| network.contains(&ip))
    }
}

/// Reads a bare address, or the parameter `for` of an element of `Forwarded` (RFC 7239 §6).
fn hop_address(hop: &[u8]) -> Option<IpAddr> {
    parse_hop(hop).or_else(|| {
        let (_, node) = str::from_utf8(hop)
            .ok()?
            .split(';')
            .filter_map(|parameter| parameter.split_once('='))
            .find(|(name, _)| name.trim().eq_ignore_ascii_case("for"))?;
        let node = node.trim().trim_matches('"');
        parse_hop(node.as_bytes()).or_else(|| node.trim_matches(['[', ']']).parse().ok())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_included(client: &str, fields: &[&str]) -> bool {
        let clients = PrivateClients::new(Vec::from_iter("198.18.0.0/15".parse().ok()));
        let proxies = TrustedProxies::from_iter("192.0.2.200/32".parse().ok());
        let fields = fields
            .iter()
            .filter_map(|field| field.split_once(": "))
            .map(|(name, value)| (name, value.as_bytes()));
        clients.include(client.parse().expect("an address"), &proxies, fields)
    }

    #[test]
    fn private_and_named_networks() {
        for client in [
            "127.0.0.1",
            "::1",
            "::ffff:10.1.2.3",
            "172.31.0.1",
            "100.64.0.1",
            "fd00::1",
            "::ffff:198.18.0.1",
        ] {
            assert!(is_included(client, &[]), "{client}");
        }
        for client in ["203.0.113.1", "172.32.0.1", "2001:db8::1", "192.0.2.200"] {
            assert!(!is_included(client, &[]), "{client}");
            assert!(!is_included(client, &["x-forwarded-for: 10.0.0.1"]));
        }
    }

    #[test]
    fn local_proxy_passes_only_for_private_clients() {
        for (fields, expected) in [
            (&["x-forwarded-for: 10.0.0.1", "via: 1.1 a"][..], true),
            (&["x-forwarded-for: 10.0.0.1, 192.0.2.200"], true),
            (&["forwarded: proto=http;For=\"[fd00::1]\""], true),
            (&["forwarded: for=\"[fd00::1]:80\", for=10.0.0.1"], true),
            (&["x-forwarded-for: 10.0.0.1, 203.0.113.1"], false),
            (&["x-forwarded-for: unknown"], false),
            (&["x-forwarded-for: 10.0.0.1", "x-real-ip: 8.8.8.8"], false),
            (&["forwarded: for=203.0.113.1;by=10.0.0.1"], false),
            (&["forwarded: proto=https"], false),
            (&["x-forwarded-proto: https"], false),
        ] {
            assert_eq!(is_included("127.0.0.1", fields), expected, "{fields:?}");
        }
    }
}
