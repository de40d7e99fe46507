use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use crate::HostPort;

/// The host name of this node in Via and Contact. By default there is none, and the IP address is used.
///
/// Some providers, such as Microsoft Teams, identify their peers by name.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HostName(Option<Arc<str>>);

impl HostName {
    /// An empty `name` means that there is none.
    #[must_use]
    pub fn new(name: &str) -> Self {
        let is_ipv6 = name.parse::<Ipv6Addr>().is_ok();
        Self(match name {
            "" => None,
            name if is_ipv6 => Some(format!("[{name}]").into()),
            name => Some(name.into()),
        })
    }

    /// The host part of a URI: the name, or this address if there is no name.
    #[must_use]
    pub fn or_ip(&self, ip: IpAddr) -> String {
        match (&self.0, ip) {
            (Some(name), _) => name.to_string(),
            (None, IpAddr::V4(ip)) => ip.to_string(),
            (None, IpAddr::V6(ip)) => format!("[{ip}]"),
        }
    }

    /// Like [`Self::or_ip`], with the port of the address.
    pub(crate) fn or_address(&self, address: SocketAddr) -> String {
        match &self.0 {
            Some(name) => format!("{name}:{}", address.port()),
            None => HostPort(address).text(),
        }
    }

    /// Whether the host part of a URI equals this name, ignoring case.
    pub(crate) fn is(&self, host: &[u8]) -> bool {
        let name = self.0.as_ref();
        name.is_some_and(|name| name.as_bytes().eq_ignore_ascii_case(host))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_names_replace_addresses() {
        let address: SocketAddr = "[2001:db8::1]:5061".parse().expect("an address");
        for (name, host, with_port) in [
            ("", "[2001:db8::1]", "[2001:db8::1]:5061"),
            ("sbc.example.com", "sbc.example.com", "sbc.example.com:5061"),
            ("2001:db8::2", "[2001:db8::2]", "[2001:db8::2]:5061"),
        ] {
            let name = HostName::new(name);
            let written = (name.or_ip(address.ip()), name.or_address(address));
            assert_eq!(written, (host.to_owned(), with_port.to_owned()));
        }
    }
}
