//! Settings of a gateway.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use tandem_audio::Sound;
use tandem_call::AnswerPolicy;
use tandem_limits::LockoutPolicy;
use tandem_model::{AllowedAddress, OutboundTrunkSpec, Region, TrunkOptions};
use tandem_registrar::Policy;
use tandem_sip_io::{Advertised, host};
use tandem_sip_proto::{Flow, HostName};

use crate::sip::next_hop::destination;

pub use tandem_sip_proto::digest::Algorithm as DigestAlgorithm;

/// Settings of a gateway.
#[derive(Clone, Debug)]
pub struct GatewayConfig {
    /// When a call is answered; by default, when another participant is in the room.
    pub answer: AnswerPolicy,
    /// Interval between 180 responses; 1 s.
    pub ring_interval: Duration,
    /// How long a call may ring unless its trunk sets a limit; 3 minutes.
    pub ringing_timeout: Duration,
    /// How long a call may last; 24 hours. A trunk can only set a lower limit.
    pub max_duration: Duration,
    /// How long an agent may leave its caller without an answer, unless the rule sets a time; 20 s.
    pub silent_agent_timeout: Duration,
    /// How long to wait for the next digit of a PIN; 10 s.
    pub digit_timeout: Duration,
    /// The digest realm of trunks that set none.
    pub realm: String,
    /// Maximum number of concurrent calls; 10,000. Further ones get 503.
    pub max_calls: usize,
    /// Sends no response to calls that the matcher refuses.
    pub hide_unmatched: bool,
    /// Refusals and limits for strangers.
    pub edge: EdgeConfig,
    /// `Retry-After` of refused calls, in seconds; 10.
    pub retry_after_s: u32,
    /// Session interval to request from peers that support session timers, at least 90 s; 30 minutes. `None` requests
    /// none.
    pub session_interval: Option<Duration>,
    /// Settings for the phones of accounts.
    pub registrar: RegistrarConfig,
    /// Which redirections of outbound calls are followed.
    pub redirects: RedirectPolicy,
    /// The most numbers that one call dials, by TwiML and by REFER; 50 by default.
    pub max_dials: u32,
    /// Response statuses after which an outbound call tries its next target; 503 (RFC 3263 §4.3).
    pub failover: Vec<u16>,
    /// Media addresses to advertise in place of the local address that the peer's SIP arrives at.
    pub advertised_media: Advertised,
    /// Media address for phones whose WebSocket arrives on the loopback, unless one is advertised; none by default.
    pub local_browser_ip: Option<IpAddr>,
    /// Host name in Via and Contact, unless the trunk sets another one or the peer is in an internal network.
    pub advertised_host: HostName,
    /// The operator's announcements and music, by the names that rules use, and its own prompts for a PIN.
    pub sounds: BTreeMap<String, Sound>,
    /// The API keys of this node's file that have the limit `own_calls_only`.
    pub own_calls_keys: BTreeSet<String>,
    /// Played to a caller when its room begins to record it; none by default.
    pub recording_announcement: Option<Sound>,
    /// The external recorder; none by default.
    pub siprec: Option<SiprecConfig>,
}

impl GatewayConfig {
    /// The ringing timeout of a call whose trunk or request has this one. Zero counts as none. No call outlasts the
    /// maximum duration, so clamping to it changes nothing, and keeps a stored or forwarded value from overflowing a deadline.
    pub(crate) fn ringing_timeout_with(&self, own: Option<Duration>) -> Duration {
        own.filter(|time| !time.is_zero())
            .map_or(self.ringing_timeout, |own| own.min(self.max_duration))
    }

    /// The maximum duration of a call whose trunk or request has this one, which can only lower the gateway's.
    pub(crate) fn max_duration_with(&self, own: Option<Duration>) -> Duration {
        own.filter(|time| !time.is_zero())
            .map_or(self.max_duration, |own| own.min(self.max_duration))
    }

    /// The local address of the media socket, and the address to advertise to the peer.
    pub(crate) fn media_ips(&self, flow: Flow) -> (IpAddr, IpAddr) {
        let local = flow.local.ip();
        let peer = flow.peer.ip();
        let for_browser = self.local_browser_ip.filter(|_| is_local_browser(flow));
        let advertised = self
            .advertised_media
            .in_place_of(local, peer)
            .or(for_browser)
            .unwrap_or(local);
        // Behind NAT, the advertised address cannot be bound. In a container that advertises its host's loopback it can,
        // but the forwarded packets do not arrive there.
        let is_own = advertised == local
            || ((local.is_loopback() || !advertised.is_loopback())
                && host::has_address(advertised));
        let source = if is_own { advertised } else { local };
        // A wildcard socket would take its port from the floating addresses, too.
        if self.advertised_media.is_empty() || self.advertised_media.has_floating() {
            return (source, advertised);
        }
        // A wildcard socket also serves a peer in another network, which may later replace this one in the call. But it
        // sends from the address that the kernel chooses. Strict carriers drop audio from another address than that of the
        // SDP, and so does ICE (RFC 8445 §7.2.5.2.1).
        let needs_source = if flow.transport.is_websocket() {
            is_own
        } else {
            // The peer of a proxy on the loopback is elsewhere.
            (is_own || !local.is_loopback()) && host::default_source(peer) != Some(source)
        };
        let bind = match local {
            _ if needs_source => source,
            IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        (bind, advertised)
    }

    /// This host's own side of an address that peers receive, if that is a floating one.
    pub(crate) fn local_floating_ip(&self, advertised: IpAddr) -> Option<IpAddr> {
        Some(self.advertised_media.floating(advertised)?.local)
    }

    /// Whether a request has arrived at a floating address that has left this host since. Asks the kernel, because the
    /// node's own view is as old as the request after a stall.
    pub(crate) fn has_lost_address(&self, flow: Flow) -> bool {
        self.local_floating_ip(flow.local.ip())
            .is_some_and(|ip| !host::has_address(ip))
    }

    /// Like [`Self::media_ips`], for a peer that sends no media to the loopback, as Firefox. If it runs on this host, it gets
    /// the host's network address.
    pub(crate) fn media_ips_off_loopback(&self, flow: Flow) -> (IpAddr, IpAddr) {
        let (bind, advertised) = self.media_ips(flow);
        if advertised.is_loopback()
            && is_local_browser(flow)
            && let Some(ip) = host::default_route_ips().next()
        {
            let ip = host::fixed_ip(ip, |ip| self.advertised_media.floating(ip).is_some());
            return (ip, ip);
        }
        (bind, advertised)
    }

    /// The host name in Via and Contact of a call over this trunk.
    pub(crate) fn host_name(&self, trunk: Option<&TrunkOptions>, flow: Flow) -> HostName {
        match trunk.map_or("", |options| &options.advertised_host) {
            // Peers in internal networks reach this node at another address than that of the name.
            "" if self.advertised_media.has_network_of(flow.peer.ip()) => HostName::default(),
            "" => self.advertised_host.clone(),
            own => HostName::new(own),
        }
    }

    /// The media address to advertise to a peer that replaces the peer of a call. The peer may be in another network.
    pub(crate) fn advertised_media_address(
        &self,
        before: SocketAddr,
        former: Flow,
        flow: Flow,
    ) -> SocketAddr {
        let (bound, _) = self.media_ips(former);
        let (bind, advertised) = self.media_ips(flow);
        if bound == bind || bound.is_unspecified() {
            SocketAddr::new(advertised, before.port())
        } else {
            before
        }
    }
}

fn is_local_browser(flow: Flow) -> bool {
    flow.transport.is_websocket() && flow.local.ip().is_loopback()
}

/// Which redirections of outbound calls are followed. No URI is called twice.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RedirectPolicy {
    /// The most redirections of one call, up to 5; 5 by default.
    pub most: u8,
    /// Allowed hosts besides the trunk's own. A leading dot allows all subdomains.
    pub hosts: Vec<String>,
}

impl Default for RedirectPolicy {
    fn default() -> Self {
        Self {
            most: 5,
            hosts: Vec::new(),
        }
    }
}

impl Default for GatewayConfig {
    fn default() -> Self {
        Self {
            answer: AnswerPolicy::WhenHeard,
            ring_interval: Duration::from_secs(1),
            ringing_timeout: Duration::from_secs(180),
            max_duration: Duration::from_secs(24 * 3600),
            silent_agent_timeout: Duration::from_secs(20),
            digit_timeout: Duration::from_secs(10),
            realm: "LiveKit".to_owned(),
            max_calls: 10_000,
            hide_unmatched: false,
            edge: EdgeConfig::default(),
            retry_after_s: 10,
            session_interval: Some(Duration::from_secs(1800)),
            registrar: RegistrarConfig::default(),
            redirects: RedirectPolicy::default(),
            max_dials: 50,
            failover: vec![503],
            advertised_media: Advertised::default(),
            local_browser_ip: None,
            advertised_host: HostName::default(),
            sounds: BTreeMap::new(),
            own_calls_keys: BTreeSet::new(),
            recording_announcement: None,
            siprec: None,
        }
    }
}

impl RedirectPolicy {
    pub(crate) fn allows(&self, host: &str, trunk: &OutboundTrunkSpec) -> bool {
        let is_own = destination(trunk).host.eq_ignore_ascii_case(host);
        is_own
            || self
                .hosts
                .iter()
                .any(|allowed| match allowed.strip_prefix('.') {
                    Some(domain) => {
                        let rest = host.len().checked_sub(domain.len() + 1);
                        rest.is_some_and(|at| {
                            host.get(at..)
                                .is_some_and(|end| end.eq_ignore_ascii_case(allowed))
                        })
                    }
                    None => allowed.eq_ignore_ascii_case(host),
                })
    }
}

/// The treatment of peers whose address the operator has not listed. A *stranger* is such a peer that has not yet
/// proved its address either, by an ACK, a password or a response.
#[derive(Clone, Debug)]
pub struct EdgeConfig {
    /// Whether strangers learn the reason of a refusal; off by default.
    pub has_detailed_refusals: bool,
    /// Networks that count like the addresses of trunks; none by default.
    pub trusted_networks: Vec<AllowedAddress>,
    /// The most calls of a stranger that ring or wait for their ACK; 1,024 by default.
    pub unconfirmed_calls_per_source: usize,
    /// The most calls of a source without a password or a listed address; by default, nine tenths of the node's.
    pub calls_per_source: Option<usize>,
    /// The limit of wrong passwords.
    pub lockout: LockoutPolicy,
}

impl Default for EdgeConfig {
    fn default() -> Self {
        Self {
            has_detailed_refusals: false,
            trusted_networks: Vec::new(),
            unconfirmed_calls_per_source: 1024,
            calls_per_source: None,
            lockout: LockoutPolicy::default(),
        }
    }
}

/// Settings for the phones of accounts.
#[derive(Clone, Debug)]
pub struct RegistrarConfig {
    /// Limits of registrations.
    pub policy: Policy,
    /// The algorithms to offer; only MD5 by default, as baresip 1.0 and Twinkle give up if a challenge has another one.
    /// SHA-256 is always accepted, and MD5 only if it is offered.
    pub digests: Vec<DigestAlgorithm>,
    /// The interval of OPTIONS to phones behind NAT; 25 s by default, as many NATs forget after 30 s. Zero sends none.
    pub keep_alive: Duration,
}

impl Default for RegistrarConfig {
    fn default() -> Self {
        Self {
            policy: Policy::default(),
            digests: vec![DigestAlgorithm::Md5],
            keep_alive: Duration::from_secs(25),
        }
    }
}

/// The recorder of a gateway.
#[derive(Clone, Debug)]
pub struct SiprecConfig {
    /// The recorder's SIP URI.
    pub uri: String,
    /// Whether calls are recorded even if neither rule nor trunk requests it.
    pub records_all: bool,
    /// Whether the streams must be encrypted.
    pub has_srtp: bool,
    /// The recorder's region; `None` if it is that of the gateway.
    pub region: Option<Region>,
}

#[cfg(test)]
mod tests {
    use tandem_sip_proto::Transport;

    use super::*;

    #[test]
    fn endless_limits_are_clamped() {
        let config = GatewayConfig::default();
        let endless = Some(Duration::MAX);
        assert_eq!(config.ringing_timeout_with(endless), config.max_duration);
        assert_eq!(config.max_duration_with(endless), config.max_duration);
    }

    #[test]
    fn container_does_not_bind_the_loopback_that_it_advertises() {
        let loopback = IpAddr::from(Ipv4Addr::LOCALHOST);
        let config = GatewayConfig {
            advertised_media: Advertised::new(Some(loopback), []),
            ..GatewayConfig::default()
        };
        let flow = Flow::new(
            Transport::Ws,
            ([172, 17, 0, 2], 7886).into(),
            ([172, 17, 0, 1], 40_000).into(),
        );
        assert_eq!(
            config.media_ips(flow),
            (Ipv4Addr::UNSPECIFIED.into(), loopback)
        );
    }
}
