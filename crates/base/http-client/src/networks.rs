//! Prevents server-side request forgery: decides which addresses a node may connect to for a URL that an API client has
//! chosen.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::time::Duration;

use ipnet::IpNet;
use tandem_dns::lookup_host;
use tokio::time::timeout;
use url::{Host, Url};

/// The time limit of the DNS look-up with which an API request checks a URL in advance. After it, the URL passes.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Networks that are not public (RFC 6890, RFC 4291, RFC 6598, RFC 7343). Without this list, the author of a URL
/// could reach hosts that only this node can reach.
const NOT_PUBLIC: [&str; 26] = [
    "0.0.0.0/8",
    "10.0.0.0/8",
    "100.64.0.0/10",
    "127.0.0.0/8",
    "169.254.0.0/16",
    // Internal services of Azure, at a public address.
    "168.63.129.16/32",
    "172.16.0.0/12",
    "192.0.0.0/24",
    "192.0.2.0/24",
    "192.168.0.0/16",
    "198.18.0.0/15",
    "198.51.100.0/24",
    "203.0.113.0/24",
    "224.0.0.0/3",
    // Unspecified, loopback, and IPv4 inside of IPv6.
    "::/96",
    "::ffff:0:0:0/96",
    "64:ff9b::/96",
    "64:ff9b:1::/48",
    "2002::/16",
    "100::/64",
    "2001::/23",
    "2001:db8::/32",
    "fc00::/7",
    "fe80::/10",
    "fec0::/10",
    "ff00::/8",
];

/// The networks that the URLs of API clients may lead to: the public network, and others that are named.
#[derive(Clone, Debug)]
pub struct Networks {
    not_public: Vec<IpNet>,
    allowed: Vec<IpNet>,
}

impl Networks {
    /// Allows the public network and these networks.
    #[must_use]
    pub fn public_and(allowed: Vec<IpNet>) -> Self {
        let not_public = NOT_PUBLIC
            .iter()
            .map(|text| text.parse().expect("a network"));
        Self {
            not_public: not_public.collect(),
            allowed,
        }
    }

    /// All networks that are not public, including the allowed ones.
    #[must_use]
    pub fn not_public(&self) -> &[IpNet] {
        &self.not_public
    }

    /// Whether requests may be sent to this address.
    #[must_use]
    pub fn allows(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.is_public(address)
            || self
                .allowed
                .iter()
                .any(|network| network.contains(&address))
    }

    pub(crate) fn is_public(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        !self
            .not_public
            .iter()
            .any(|network| network.contains(&address))
    }

    /// Whether the text of a URL shows that its host is not allowed. This only reports errors early: the client checks
    /// the address of each connection.
    #[must_use]
    pub fn forbids_literal(&self, url: &str) -> bool {
        match host(url) {
            Some(Host::Ipv4(address)) => !self.allows(address.into()),
            Some(Host::Ipv6(address)) => !self.allows(address.into()),
            Some(Host::Domain(name)) if is_localhost(&name) => {
                !self.allows(Ipv4Addr::LOCALHOST.into()) && !self.allows(Ipv6Addr::LOCALHOST.into())
            }
            Some(Host::Domain(_)) | None => false,
        }
    }

    /// The host of a URL that deserves a warning, found without the DNS: a [forbidden](Self::forbids_literal) one, or a
    /// name that only inner networks have while none of them is allowed.
    #[must_use]
    pub fn forbidden_host(&self, url: &str) -> Option<String> {
        let host = host(url)?;
        let is_inner = matches!(&host, Host::Domain(name) if is_inner_name(name));
        (self.forbids_literal(url) || (is_inner && self.allowed.is_empty()))
            .then(|| host.to_string())
    }

    /// Like [`Self::forbids_literal`], but also asks the DNS. A name without an answer passes, because it may have one later.
    pub async fn forbids(&self, url: &str) -> bool {
        if self.forbids_literal(url) {
            return true;
        }
        let Some(Host::Domain(name)) = host(url) else {
            return false;
        };
        match timeout(LOOKUP_TIMEOUT, lookup_host(&name)).await {
            Ok(Ok(found)) => !found.into_iter().any(|address| self.allows(address)),
            Ok(Err(_)) | Err(_) => false,
        }
    }
}

/// The parser also knows the unusual spellings of IPv4 addresses, such as `0x7f.1`.
fn host(url: &str) -> Option<Host> {
    Some(Url::parse(url).ok()?.host()?.to_owned())
}

/// The names of containers, of Kubernetes services, of multicast DNS (RFC 6762), and those that ICANN keeps for private use.
fn is_inner_name(name: &str) -> bool {
    name.trim_end_matches('.')
        .rsplit_once('.')
        .is_none_or(|(_, top)| ["svc", "local", "internal"].contains(&top))
}

/// RFC 6761 §6.3.
fn is_localhost(name: &str) -> bool {
    name.trim_end_matches('.').rsplit('.').next() == Some("localhost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn private_networks_must_be_named() {
        let named = ["127.0.0.0/8", "10.1.0.0/16", "::1/128"];
        let named: Vec<IpNet> = named
            .iter()
            .map(|text| text.parse().expect("a network"))
            .collect();
        for (address, by_default, if_named) in [
            ("127.0.0.1", false, true),
            ("::ffff:127.0.0.1", false, true),
            ("::1", false, true),
            ("::", false, false),
            ("10.1.2.3", false, true),
            ("10.2.2.3", false, false),
            ("169.254.169.254", false, false),
            ("168.63.129.16", false, false),
            ("172.31.255.255", false, false),
            ("172.32.0.1", true, true),
            ("192.168.1.1", false, false),
            ("255.255.255.255", false, false),
            ("0.0.0.0", false, false),
            ("fd00::1", false, false),
            ("fe80::1", false, false),
            ("fec0::1", false, false),
            ("::ffff:0:7f00:1", false, false),
            ("64:ff9b::7f00:1", false, false),
            ("::ffff:192.0.2.1", false, false),
            ("64:ff9b:1::1", false, false),
            ("2002::1", false, false),
            ("8.8.8.8", true, true),
            ("2606:4700::1", true, true),
        ] {
            let address: IpAddr = address.parse().expect("an address");
            let is_allowed = |named: &[IpNet]| Networks::public_and(named.to_vec()).allows(address);
            assert_eq!(is_allowed(&[]), by_default, "{address}");
            assert_eq!(is_allowed(&named), if_named, "{address}");
        }
    }
}
