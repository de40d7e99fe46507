//! Locating SIP servers (RFC 3263).
//!
//! The look-up does no I/O. `Destination::locate` returns the DNS queries that it needs next, and is called again with
//! their answers until it returns the targets. It follows NAPTR records, then SRV records, then addresses.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use crate::uri::{host_ip, is_host};
use crate::{HeaderError, Transport, Uri};

/// The destination of a request, from a URI or a trunk.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Destination {
    /// A host name, or an IP address without brackets.
    pub host: String,
    /// The explicit port. If set, only addresses are looked up (§4.2).
    pub port: Option<u16>,
    /// The explicit transport.
    pub transport: Option<Transport>,
    /// Whether TLS is mandatory, as for `sips` URIs.
    pub is_secure: bool,
}

/// The transports and IP versions that this node supports.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Abilities {
    /// Most preferred first.
    pub transports: Vec<Transport>,
    pub has_v4: bool,
    pub has_v6: bool,
}

/// A DNS query.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Question {
    /// The NAPTR records of a domain.
    Naptr(String),
    /// The SRV records of a service, such as `_sip._udp.example.com`.
    Srv(String),
    /// The A and AAAA records of a host.
    Addresses(String),
}

/// A NAPTR record that leads to an SRV name (flag `s`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Naptr {
    /// The lowest is used first.
    pub order: u16,
    /// The lowest is used first among records of equal order.
    pub preference: u16,
    /// For example `SIP+D2U`.
    pub service: String,
    /// The SRV name.
    pub replacement: String,
}

/// An SRV record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Srv {
    /// The lowest is used first.
    pub priority: u16,
    /// The share of requests among records of equal priority.
    pub weight: u16,
    pub port: u16,
    /// The host; `.` means that the service does not exist.
    pub target: String,
}

/// The DNS answers so far. A query without records has an empty answer.
#[derive(Clone, Default, Debug)]
pub struct Answers {
    /// Answers to [`Question::Naptr`].
    pub naptr: BTreeMap<String, Vec<Naptr>>,
    /// Answers to [`Question::Srv`].
    pub srv: BTreeMap<String, Vec<Srv>>,
    /// Answers to [`Question::Addresses`].
    pub addresses: BTreeMap<String, Vec<IpAddr>>,
}

/// An address and transport to send to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Target {
    pub transport: Transport,
    pub address: SocketAddr,
}

/// The result of a step of the lookup.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Located {
    /// Send these queries, add their answers, and call [`Destination::locate`] again.
    Ask(Vec<Question>),
    /// The targets, in the order in which to try them. Empty if the destination has no reachable server.
    Found(Vec<Target>),
}

/// A transport and the SRV name for it.
type Service = (Transport, String);

/// A host of a URI, as [`Destination::host`] has it.
fn host_text(host: &[u8]) -> String {
    host_ip(host).map_or_else(
        || String::from_utf8_lossy(host).to_ascii_lowercase(),
        |ip| ip.to_string(),
    )
}

impl Destination {
    /// The most targets that are returned; less preferred ones are dropped.
    pub const MAX_TARGETS: usize = 16;
    /// The most SRV names, and the most records of each, that are followed.
    const MAX_RECORDS: usize = 16;

    /// The destination of a Request-URI or Route.
    ///
    /// # Errors
    /// [`HeaderError`] if this is not a SIP URI, or its transport is unknown.
    pub fn of_uri(text: impl AsRef<[u8]>) -> Result<Self, HeaderError> {
        let uri = Uri::parse(text.as_ref())?;
        if !uri.is_sip() {
            return Err(HeaderError("the URI is neither sip nor sips"));
        }
        let transport = match uri.param(b"transport").flatten() {
            None => None,
            Some(name) => Some(
                Transport::of(name)
                    .filter(|transport| !transport.is_websocket())
                    .ok_or(HeaderError("the transport is not udp, tcp or tls"))?,
            ),
        };
        Ok(Self {
            host: host_text(uri.host()),
            port: uri.port(),
            transport,
            is_secure: uri.scheme().eq_ignore_ascii_case(b"sips"),
        })
    }

    /// The same destination at the host in the `maddr` parameter of a URI, if it has one (RFC 3261 §19.1.1).
    ///
    /// # Errors
    /// [`HeaderError`] if the URI is malformed, or its `maddr` is no host.
    pub fn with_maddr(self, uri: &[u8]) -> Result<Self, HeaderError> {
        let Some(maddr) = Uri::parse(uri)?.param(b"maddr") else {
            return Ok(self);
        };
        let maddr = maddr.filter(|maddr| is_host(maddr));
        let host = host_text(maddr.ok_or(HeaderError("maddr is no host"))?);
        Ok(Self { host, ..self })
    }

    /// Continues the lookup as far as the answers allow (RFC 3263 §4.1, §4.2).
    ///
    /// `random` orders SRV records of equal priority by their weights (RFC 2782). The same number gives the same order.
    #[must_use]
    pub fn locate(&self, abilities: &Abilities, answers: &Answers, random: u64) -> Located {
        let Some(transports) = self.transports(abilities) else {
            return Located::Found(Vec::new());
        };
        let preferred = transports.first().copied();
        // An IP address needs no look-up (RFC 3263 §4.2).
        if let (Ok(ip), Some(transport)) = (self.host.parse::<IpAddr>(), preferred) {
            let port = self.port.unwrap_or_else(|| transport.default_port());
            let target = Target {
                transport,
                address: SocketAddr::new(ip, port),
            };
            return Located::Found(
                vec![target]
                    .into_iter()
                    .filter(|one| one.fits(abilities))
                    .collect(),
            );
        }
        // With an explicit port, only addresses are looked up (§4.2).
        let (Some(transport), None) = (preferred, self.port) else {
            return match (preferred, self.port) {
                (Some(transport), Some(port)) => {
                    self.hosts(&[(transport, self.host.clone(), port)], abilities, answers)
                }
                _ => Located::Found(Vec::new()),
            };
        };
        let services = match self.services(&transports, answers) {
            Ok(services) => services,
            Err(question) => return Located::Ask(vec![question]),
        };
        let questions: Vec<Question> = services
            .iter()
            .filter(|(_, name)| !answers.srv.contains_key(name))
            .map(|(_, name)| Question::Srv(name.clone()))
            .collect();
        if !questions.is_empty() {
            return Located::Ask(questions);
        }
        let mut rng = Rng(random);
        let mut hosts = Vec::new();
        let mut has_records = false;
        for (transport, name) in &services {
            let records = answers.srv.get(name).map_or(&[][..], Vec::as_slice);
            has_records |= !records.is_empty();
            let ordered = order(records, &mut rng).into_iter().take(Self::MAX_RECORDS);
            // The target `.` says that the service is not offered (RFC 2782). It still counts as a record.
            let present = ordered.filter(|record| record.target != ".");
            hosts.extend(present.map(|record| (*transport, record.target.clone(), record.port)));
        }
        // Without SRV records, the host itself is tried at the default port (§4.2).
        if !has_records {
            hosts.push((transport, self.host.clone(), transport.default_port()));
        }
        self.hosts(&hosts, abilities, answers)
    }

    /// The usable transports, most preferred first; only TLS if `is_secure`.
    fn transports(&self, abilities: &Abilities) -> Option<Vec<Transport>> {
        let wanted = match (self.is_secure, self.transport) {
            (true, _) => Some(Transport::Tls),
            (false, wanted) => wanted,
        };
        let able = abilities.transports.iter().copied();
        let usable: Vec<Transport> = match wanted {
            Some(wanted) => able.filter(|one| *one == wanted).collect(),
            None => able.collect(),
        };
        (!usable.is_empty()).then_some(usable)
    }

    /// The services from the NAPTR records, or one for each transport if there are none (§4.1). TLS is then left out,
    /// unless it was requested.
    fn services(
        &self,
        transports: &[Transport],
        answers: &Answers,
    ) -> Result<Vec<Service>, Question> {
        let by_name = |transport: &Transport| (*transport, transport.service(&self.host));
        // NAPTR only serves to choose the transport (§4.1).
        if self.transport.is_some() {
            return Ok(transports.iter().map(by_name).collect());
        }
        let Some(records) = answers.naptr.get(&self.host) else {
            return Err(Question::Naptr(self.host.clone()));
        };
        let mut records: Vec<(&Naptr, Transport)> = records
            .iter()
            .filter_map(|record| Some((record, transport_of(&record.service)?)))
            .filter(|(_, transport)| transports.contains(transport))
            .collect();
        records.sort_by_key(|(record, _)| (record.order, record.preference));
        if records.is_empty() {
            let is_allowed =
                |transport: &&Transport| self.is_secure || **transport != Transport::Tls;
            return Ok(transports.iter().filter(is_allowed).map(by_name).collect());
        }
        let services = records
            .into_iter()
            .take(Self::MAX_RECORDS)
            .map(|(record, transport)| (transport, record.replacement.clone()));
        Ok(services.collect())
    }

    fn hosts(
        &self,
        hosts: &[(Transport, String, u16)],
        abilities: &Abilities,
        answers: &Answers,
    ) -> Located {
        let mut questions: Vec<Question> = hosts
            .iter()
            .filter(|(_, host, _)| !answers.addresses.contains_key(host))
            .map(|(_, host, _)| Question::Addresses(host.clone()))
            .collect();
        if !questions.is_empty() {
            questions.sort();
            questions.dedup();
            return Located::Ask(questions);
        }
        let mut targets: Vec<Target> = Vec::new();
        for (transport, host, port) in hosts {
            for ip in answers.addresses.get(host).into_iter().flatten() {
                let target = Target {
                    transport: *transport,
                    address: SocketAddr::new(ip.to_canonical(), *port),
                };
                if target.fits(abilities) && !targets.contains(&target) {
                    targets.push(target);
                }
            }
        }
        targets.truncate(Self::MAX_TARGETS);
        Located::Found(targets)
    }
}

impl Target {
    fn fits(&self, abilities: &Abilities) -> bool {
        if self.address.is_ipv4() {
            abilities.has_v4
        } else {
            abilities.has_v6
        }
    }
}

fn transport_of(service: &str) -> Option<Transport> {
    let services = [
        ("SIP+D2U", Transport::Udp),
        ("SIP+D2T", Transport::Tcp),
        ("SIPS+D2T", Transport::Tls),
    ];
    let found = services
        .into_iter()
        .find(|(name, _)| name.eq_ignore_ascii_case(service));
    found.map(|(_, transport)| transport)
}

/// Sorts records by priority, and randomly by weight within a priority (RFC 2782).
fn order<'a>(records: &'a [Srv], rng: &mut Rng) -> Vec<&'a Srv> {
    let mut left: Vec<&Srv> = records.iter().collect();
    // RFC 2782 puts records without weight first, which gives them a small chance to be selected.
    left.sort_by_key(|record| (record.priority, record.weight != 0));
    let mut ordered = Vec::with_capacity(left.len());
    while let Some(priority) = left.first().map(|record| record.priority) {
        let equals = left
            .iter()
            .take_while(|record| record.priority == priority)
            .map(|record| u64::from(record.weight));
        let lot = rng.below(equals.clone().sum::<u64>() + 1);
        let mut sum = 0;
        let reached = equals.map(|weight| {
            sum += weight;
            sum
        });
        let index = reached.take_while(|sum| *sum < lot).count();
        ordered.push(left.remove(index));
    }
    ordered
}

/// A pseudorandom generator (SplitMix64).
struct Rng(u64);

impl Rng {
    fn below(&mut self, end: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut word = self.0;
        word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (word ^ (word >> 31)) % end
    }
}

#[cfg(test)]
mod tests;
