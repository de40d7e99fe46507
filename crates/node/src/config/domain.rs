//! The defaults that follow from `public.domain`. A key that the file sets keeps its value.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use tandem_acme::{AcmeConfig, Store};

use super::sections::{Listener, PeerNetwork, Transport};
use super::values::Network;
use super::{Config, GivenKeys};

impl Config {
    /// Opens the listeners that strangers must reach at `ip`, and keeps the others on the loopback.
    pub(crate) fn apply_domain(&mut self, given: &GivenKeys, ip: IpAddr) {
        let Some(domain) = self.public.domain.clone() else {
            return;
        };
        let is_default = |key| !given.contains(key);
        let public = |port| SocketAddr::new(ip, port);
        let loopback = if ip.is_loopback() {
            ip
        } else {
            Ipv4Addr::LOCALHOST.into()
        };
        let private = |port| SocketAddr::new(loopback, port);

        if is_default("http.listen") {
            self.http.listen = public(443);
            self.http.local_listen.get_or_insert(private(7880));
        }
        if is_default("grpc.listen") {
            self.grpc.listen = private(7882);
        }
        if is_default("webrtc.listen") {
            self.webrtc.listen = public(7885);
        }
        if is_default("sip.listeners") {
            self.sip.listeners = [
                (Transport::Udp, 5060),
                (Transport::Tcp, 5060),
                (Transport::Wss, 7443),
            ]
            .map(|(transport, port)| Listener::new(transport, public(port)))
            .into();
        }
        if self.metrics.token.is_none() {
            self.metrics.listen.get_or_insert(private(6789));
        }
        self.http.tls |= is_default("http.tls");
        self.grpc.tls |= is_default("grpc.tls") && !self.grpc.listen.ip().is_loopback();

        let turn = &mut self.webrtc.turn;
        turn.listen.get_or_insert(public(3478));
        turn.tls_listen.get_or_insert(public(5349));
        turn.host.get_or_insert_with(|| domain.clone());

        let file = self.acme_store(&domain).certificate_file();
        let tls = self.sip.tls.get_or_insert_default();
        if is_default("sip.tls.listen") {
            tls.listen = vec![public(5061)];
        }
        if is_default("sip.tls.cert") && is_default("sip.tls.key") {
            tls.cert.clone_from(&file);
            tls.key = file;
            self.public.acme_listen.get_or_insert(public(80));
        }

        let scheme = if self.http.tls { "https" } else { "http" };
        let url = format!("{scheme}://{domain}:{}", self.http.listen.port());
        self.http
            .public_url
            .get_or_insert_with(|| url.trim_end_matches(":443").to_owned());
    }

    /// Advertises the public address to all peers outside the private network of `own_ip`.
    pub(crate) fn apply_public_ip(&mut self, public_ip: IpAddr, own_ip: IpAddr) {
        self.sip.advertised_ip.get_or_insert(public_ip);
        self.webrtc.advertised_ip.get_or_insert(public_ip);
        if self.sip.networks.is_empty() {
            // Some clouds give a host the netmask /32, so its interface does not show its network.
            self.sip.networks = Network::private()
                .filter(|network| network.0.contains(own_ip))
                .chain(Network::loopback())
                .map(|network| PeerNetwork {
                    network,
                    advertised_ip: None,
                })
                .collect();
        }
    }

    /// The settings for ACME; `None` without a domain, and with a certificate of the operator.
    #[must_use]
    pub fn acme(&self) -> Option<AcmeConfig> {
        let domain = self.public.domain.clone()?;
        let store = self.acme_store(&domain);
        (self.sip.tls.as_ref()?.cert == store.certificate_file()).then_some(AcmeConfig {
            domain,
            directory: self.public.directory().to_owned(),
            email: self.public.acme_email.clone(),
            listen: self.public.acme_listen?,
            redirect_url: self.http.public_url.clone()?,
            store,
        })
    }

    fn acme_store(&self, domain: &str) -> Store {
        Store::new(
            &self.storage.dir.join("acme"),
            self.public.directory(),
            domain,
        )
    }
}

#[cfg(test)]
mod tests {
    use crate::config::parse;

    const DOMAIN: &str = "public.domain = 'SIP.example.com'\n";

    #[test]
    fn only_what_strangers_need_is_public() {
        let config = parse(DOMAIN).expect("no mistakes");
        assert_eq!(
            config.http.public_url.as_deref(),
            Some("https://sip.example.com")
        );
        assert!(config.http.listen.ip().is_unspecified() && config.acme().is_some());
        for private in [
            config.metrics.listen,
            config.http.local_listen,
            Some(config.grpc.listen),
        ] {
            assert!(private.expect("it is served").ip().is_loopback());
        }
    }

    #[test]
    fn keys_of_the_file_stay() {
        let keys = "http.listen = '0.0.0.0:8443'\ngrpc.listen = '0.0.0.0:7882'\nsip.tls = {cert = 'a', key = 'b'}";
        let config = parse(&[DOMAIN, keys].concat()).expect("no mistakes");
        assert_eq!(
            config.http.public_url.as_deref(),
            Some("https://sip.example.com:8443")
        );
        assert!(config.grpc.tls && config.acme().is_none());
    }
}
