//! Tries each public port of a node from this machine.

use std::io;
use std::net::{IpAddr, SocketAddr, TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use http::Uri;
use rustls::ClientConnection;
use tandem_sip_io::Validity;
use tandem_tls::TrustedCas;
use tandem_wire::admin::{DiagnoseResponse, PublicPort};

use super::phone::{Phone, connect_udp, exchange};
use super::report::Check;
use crate::client::certificate_remedy;

/// The time limit of a connection, and of each step of its handshake.
const TIMEOUT: Duration = Duration::from_secs(4);
/// A certificate that the node does not renew itself should be replaced this long before it expires.
const EXPIRY_NOTICE: Duration = Duration::from_hours(14 * 24);
/// A STUN Binding request whose SOFTWARE makes the WebRTC port answer it too (RFC 8489 §5, §14.14).
const STUN_PROBE: &[u8] =
    b"\0\x01\0\x14\x21\x12\xa4\x42tandem-probe\x80\x22\0\x0dtandem doctor\0\0\0";

/// A node, and the way to it from this machine.
pub(super) struct Target<'a> {
    node: &'a DiagnoseResponse,
    /// The host in the URL of the API.
    host: String,
    /// The port in that URL, which may be that of a proxy.
    api: PublicPort,
    /// The addresses to try, the likeliest first.
    addresses: Vec<IpAddr>,
}

impl<'a> Target<'a> {
    /// `address` takes the place of those that the host in the URL has.
    pub(super) fn new(url: &Uri, address: Option<IpAddr>, node: &'a DiagnoseResponse) -> Self {
        let host = url
            .host()
            .unwrap_or_default()
            .trim_matches(['[', ']'])
            .to_owned();
        let mut addresses = address.map_or_else(|| addresses_of(&host), |ip| vec![ip]);
        match node.advertised_ip.parse() {
            // The name may lead to several nodes.
            Ok(advertised) if addresses.contains(&advertised) => addresses = vec![advertised],
            advertised => addresses.extend(advertised),
        }
        let (transport, default_port) = if url.scheme_str() == Some("https") {
            ("TLS", 443)
        } else {
            ("TCP", 80)
        };
        let api = port("HTTP", transport, url.port_u16().unwrap_or(default_port));
        Self {
            node,
            host,
            api,
            addresses,
        }
    }

    /// The node's domain, or else the name in its URL.
    pub(super) fn domain(&self) -> Option<&str> {
        [&self.node.domain, &self.host]
            .into_iter()
            .map(String::as_str)
            .find(|name| name.contains('.') && name.parse::<IpAddr>().is_err())
    }

    /// Whether requests to the node cross the internet.
    pub(super) fn is_public(&self) -> bool {
        self.addresses.first().is_some_and(|ip| !is_private(*ip))
    }

    /// Whether an address is the node's own, or answers like another node or a load balancer.
    pub(super) fn is_served_at(&self, ip: IpAddr) -> bool {
        let answers = |port| match self.probe(port, ip) {
            Ok(_) => true,
            // This machine may have no IPv6, which says nothing about the record.
            Err(error) => ip.is_ipv6() && error.kind() == io::ErrorKind::NetworkUnreachable,
        };
        self.node.advertised_ip.parse() == Ok(ip)
            || answers(&self.api)
            || self.sip_over_udp().any(answers)
    }

    pub(super) fn has_sip_at(&self, transport: &str, host: &str, number: u16) -> bool {
        let port = port("SIP", transport, number);
        let is_own_port = self.node.ports.iter().any(|own| {
            (&own.service, &own.transport, own.port) == (&port.service, &port.transport, port.port)
        });
        addresses_of(host).into_iter().any(|ip| {
            (is_own_port && self.node.advertised_ip.parse() == Ok(ip))
                || self.probe(&port, ip).is_ok()
        })
    }

    /// A phone that has reached the node over UDP.
    pub(super) fn find_sip(&self) -> Option<Phone> {
        self.sip_over_udp()
            .flat_map(|port| {
                self.candidates(port)
                    .into_iter()
                    .map(move |ip| address(ip, port))
            })
            .find_map(|address| Phone::connect(address).ok())
    }

    /// Tries all ports at once, because each closed one takes seconds.
    pub(super) fn check_ports(&self) -> Vec<Check> {
        // An HTTP port behind a proxy need not be reachable. With ACME, the node's own one is public.
        let mut ports: Vec<_> = self
            .node
            .ports
            .iter()
            .filter(|port| self.node.renews_certificate || port.service != "HTTP")
            .collect();
        if !self.node.renews_certificate {
            ports.insert(0, &self.api);
        }
        thread::scope(|scope| {
            let probes: Vec<_> = ports
                .into_iter()
                .map(|port| scope.spawn(|| self.check_port(port)))
                .collect();
            probes
                .into_iter()
                .map(|probe| Check::new("port", probe.join().expect("a probe does not panic")))
                .collect()
        })
    }

    fn check_port(&self, port: &PublicPort) -> Result<String, String> {
        let mut first_problem = None;
        for ip in self.candidates(port) {
            let name = format!(
                "{} over {} at {}",
                port.service,
                port.transport,
                address(ip, port)
            );
            match self.probe(port, ip) {
                Ok(None) => return Ok(name),
                Ok(Some(validity)) => return self.check_expiry(&name, validity),
                Err(error) => first_problem
                    .get_or_insert_with(|| format!("{name}: {error}: {}", remedy(port, &error))),
            };
        }
        Err(first_problem.unwrap_or_else(|| format!("{} has no address", self.host)))
    }

    fn check_expiry(&self, name: &str, validity: Validity) -> Result<String, String> {
        let end = humantime::format_rfc3339(validity.not_after);
        if !self.node.renews_certificate && validity.remaining(Validity::now()) < EXPIRY_NOTICE {
            return Err(format!(
                "{name}: its certificate expires at {end}: renew it"
            ));
        }
        Ok(format!("{name}, with a certificate until {end}"))
    }

    fn sip_over_udp(&self) -> impl Iterator<Item = &PublicPort> {
        self.node
            .ports
            .iter()
            .filter(|port| port.service == "SIP" && port.transport == "UDP")
    }

    fn candidates(&self, port: &PublicPort) -> Vec<IpAddr> {
        if let Ok(advertised) = port.advertised_ip.parse()
            && self.is_public()
        {
            return vec![advertised];
        }
        let is_on_node = self.addresses.first().is_some_and(IpAddr::is_loopback);
        let bound = port
            .bound_ip
            .parse()
            .ok()
            .filter(|ip: &IpAddr| !ip.is_unspecified() && (is_on_node || !is_private(*ip)));
        bound
            .into_iter()
            .chain(self.addresses.iter().copied())
            .collect()
    }

    /// Returns the validity of the port's certificate, if it has one.
    fn probe(&self, port: &PublicPort, ip: IpAddr) -> io::Result<Option<Validity>> {
        let address = address(ip, port);
        match (port.service.as_str(), port.transport.as_str()) {
            ("SIP", "UDP") => Phone::connect(address).map(|_| None),
            (_, "UDP") => exchange(&connect_udp(address)?, STUN_PROBE, |_| Some(None)),
            (_, "TLS" | "WSS") if *port == self.api => handshake(address, &self.host),
            // Without a name, a certificate cannot be verified.
            (_, "TLS" | "WSS") if let Some(name) = self.domain() => handshake(address, name),
            _ => TcpStream::connect_timeout(&address, TIMEOUT).map(|_| None),
        }
    }
}

/// The addresses of a host, IPv4 first; none if the look-up fails.
pub(super) fn addresses_of(host: &str) -> Vec<IpAddr> {
    let mut addresses: Vec<_> = (host, 0)
        .to_socket_addrs()
        .into_iter()
        .flatten()
        .map(|address| address.ip())
        .collect();
    addresses.sort();
    addresses.dedup();
    addresses
}

fn is_private(ip: IpAddr) -> bool {
    ip.is_loopback()
        || match ip {
            IpAddr::V4(ip) => ip.is_private(),
            IpAddr::V6(ip) => ip.is_unique_local(),
        }
}

fn port(service: &str, transport: &str, number: u16) -> PublicPort {
    PublicPort {
        service: service.to_owned(),
        transport: transport.to_owned(),
        port: number.into(),
        ..PublicPort::default()
    }
}

fn address(ip: IpAddr, port: &PublicPort) -> SocketAddr {
    SocketAddr::new(ip, port.port.try_into().unwrap_or_default())
}

fn handshake(address: SocketAddr, name: &str) -> io::Result<Option<Validity>> {
    let config = TrustedCas::public().client_config();
    let name = name.to_owned().try_into().map_err(io::Error::other)?;
    let mut tls = ClientConnection::new(Arc::new(config), name).map_err(io::Error::other)?;
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    while tls.is_handshaking() {
        tls.complete_io(&mut stream)?;
    }
    Ok(tls
        .peer_certificates()
        .and_then(|chain| Validity::of(chain.first()?)))
}

fn remedy(port: &PublicPort, error: &io::Error) -> String {
    if let Some(remedy) = certificate_remedy(&error.to_string()) {
        return remedy.to_owned();
    }
    if port
        .bound_ip
        .parse()
        .is_ok_and(|ip: IpAddr| ip.is_loopback())
    {
        return "it listens only on the loopback: give it the address 0.0.0.0, or start the node with --bind 0.0.0.0".to_owned();
    }
    if !port.advertised_ip.is_empty() {
        return format!(
            "open {} port {} in the firewall, or correct webrtc.advertised_ip",
            port.transport, port.port
        );
    }
    let protocol = if port.transport == "UDP" {
        "UDP"
    } else {
        "TCP"
    };
    format!(
        "open {protocol} port {} in the firewall, and forward it through any NAT",
        port.port
    )
}
