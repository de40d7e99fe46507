//! Protects a development node (`tandem dev`), whose API keys are publicly known, from requests of foreign web pages.

use std::net::IpAddr;

/// The host names and web pages that a node with well-known keys serves.
///
/// Any page in a developer's browser can send requests to the loopback. Such a request has a foreign origin, or a
/// foreign host name if the page has made its own name resolve to the loopback (DNS rebinding).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LocalSites {
    addresses: Vec<IpAddr>,
    hosts: Vec<String>,
    origins: Vec<String>,
}

/// Why a request is not served.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ForeignSite {
    Host,
    Origin,
}

impl ForeignSite {
    /// The text for the response.
    #[must_use]
    pub fn remedy(self) -> &'static str {
        match self {
            Self::Host => {
                "The Host of this request is not local. Use localhost, or start tandem dev with --allow-host NAME."
            }
            Self::Origin => {
                "The Origin of this page is not local. Start tandem dev with --allow-origin ORIGIN."
            }
        }
    }
}

impl LocalSites {
    /// Allows the loopback, the `addresses` that the node listens on, further `hosts` with their pages, and the pages of
    /// `origins`.
    #[must_use]
    pub fn new(addresses: Vec<IpAddr>, hosts: Vec<String>, origins: Vec<String>) -> Self {
        Self {
            addresses,
            hosts,
            origins,
        }
    }

    /// Checks the Host and Origin of a request. Browsers send both where it matters, so a missing one passes.
    ///
    /// # Errors
    /// The field that is foreign.
    pub fn check(&self, authority: Option<&str>, origin: Option<&str>) -> Result<(), ForeignSite> {
        let own = authority.map(host);
        if own.is_some_and(|own| !self.is_local(own) && !self.may_be_own_address(own)) {
            return Err(ForeignSite::Host);
        }
        let Some(origin) = origin else {
            return Ok(());
        };
        // The origin `null` has no host. Every site can get it, by a sandboxed frame.
        let page = origin
            .split_once("://")
            .map(|(_, authority)| host(authority));
        let is_local = page.is_some_and(|page| self.is_local(page) || Some(page) == own);
        if is_local || contains(&self.origins, origin) {
            return Ok(());
        }
        Err(ForeignSite::Origin)
    }

    fn is_local(&self, host: &str) -> bool {
        let is_own =
            |ip: IpAddr| ip.is_loopback() || ip.is_unspecified() || self.addresses.contains(&ip);
        let name = host.trim_end_matches('.');
        // Browsers never ask the DNS for names below `localhost` (RFC 6761 §6.3).
        let top_level = name.rsplit('.').next().unwrap_or_default();
        top_level.eq_ignore_ascii_case("localhost")
            || contains(&self.hosts, name)
            || host
                .parse()
                .is_ok_and(|ip: IpAddr| is_own(ip.to_canonical()))
    }

    /// A node that listens on all addresses does not know them, such as those of a container's host. An address cannot be
    /// rebound, so a request that arrives with one was meant for this machine.
    fn may_be_own_address(&self, host: &str) -> bool {
        self.addresses.iter().any(IpAddr::is_unspecified) && host.parse::<IpAddr>().is_ok()
    }
}

/// An authority without its port, and without the brackets of an IPv6 address.
fn host(authority: &str) -> &str {
    let host = match authority.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|octet| octet.is_ascii_digit()) => host,
        Some(_) | None => authority,
    };
    host.trim_matches(['[', ']'])
}

fn contains(list: &[String], text: &str) -> bool {
    list.iter().any(|one| one.eq_ignore_ascii_case(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sites(address: &str) -> LocalSites {
        LocalSites::new(
            vec![address.parse().expect("an address")],
            vec!["tunnel.example".to_owned()],
            vec!["https://app.example".to_owned()],
        )
    }

    #[test]
    fn only_local_and_named_sites_are_served() {
        let sites = sites("192.0.2.1");
        let check_origin = |origin: &str| sites.check(Some("localhost:7880"), Some(origin));
        for local in [
            "localhost",
            "LocalHost.:1",
            "a.localhost:1",
            "127.0.0.9",
            "[::1]",
            "[::1]:1",
            "192.0.2.1:1",
            "tunnel.example",
        ] {
            assert_eq!(sites.check(Some(local), None), Ok(()), "{local}");
            assert_eq!(check_origin(&format!("http://{local}")), Ok(()), "{local}");
        }
        for foreign in [
            "site.example",
            "localhost.site.example",
            "127.0.0.1.site.example",
            "notlocalhost",
            "localhost:1@site.example",
            "192.0.2.2",
            "",
        ] {
            assert_eq!(
                sites.check(Some(foreign), None),
                Err(ForeignSite::Host),
                "{foreign}"
            );
            assert_eq!(
                check_origin(&format!("http://{foreign}")),
                Err(ForeignSite::Origin),
                "{foreign}"
            );
        }
        assert_eq!(check_origin("https://app.example"), Ok(()));
        assert_eq!(check_origin("http://app.example"), Err(ForeignSite::Origin));
        assert_eq!(check_origin("null"), Err(ForeignSite::Origin));
    }

    #[test]
    fn node_on_all_addresses_serves_the_pages_of_its_machine() {
        let sites = sites("0.0.0.0");
        let own = Some("192.0.2.1:7880");
        assert_eq!(sites.check(own, Some("http://192.0.2.1:3000")), Ok(()));
        assert_eq!(
            sites.check(own, Some("http://192.0.2.2")),
            Err(ForeignSite::Origin)
        );
        assert_eq!(
            sites.check(Some("site.example"), None),
            Err(ForeignSite::Host)
        );
    }
}
