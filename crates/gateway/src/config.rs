use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::time::Duration;

use tandem_audio::Sound;
use tandem_call::AnswerPolicy;
use tandem_model::TrunkOptions;
use tandem_sip_io::Advertised;
pub use tandem_sip_proto::digest::Algorithm as DigestAlgorithm;
use tandem_sip_proto::{Flow, HostName};

use crate::{EdgeConfig, RegistrarConfig, SiprecConfig};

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
    /// How long to wait for the next digit of a PIN; 10 s.
    pub digit_timeout: Duration,
    /// The digest realm of trunks that set none.
    pub realm: String,
    /// Digest algorithms to offer, in this order. MD5 is first because some phones read only the first challenge.
    pub digests: Vec<DigestAlgorithm>,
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
    /// Response statuses after which an outbound call tries its next target; 503 (RFC 3263 §4.3).
    pub failover: Vec<u16>,
    /// Media addresses to advertise in place of the local address that the peer's SIP arrives at.
    pub advertised_media: Advertised,
    /// Host name in Via and Contact, unless the trunk sets another one or the peer is in an internal network.
    pub advertised_host: HostName,
    /// The operator's announcements and music, by the names that rules use.
    pub sounds: BTreeMap<String, Sound>,
    /// Played to a caller when its room begins to record it; none by default.
    pub recording_announcement: Option<Sound>,
    /// The external recorder; none by default.
    pub siprec: Option<SiprecConfig>,
}

impl GatewayConfig {
    /// The local address of the media socket, and the address to advertise to the peer.
    pub(crate) fn media_ips(&self, flow: Flow) -> (IpAddr, IpAddr) {
        let local = flow.local.ip();
        let advertised = self.advertised_media.to(flow.peer.ip());
        // ICE ignores responses from another address than the candidate's (RFC 8445 §7.2.5.2.1), and a wildcard socket
        // sends from the host's first one. Behind NAT, the advertised address cannot be bound.
        if let Some(ip) = advertised
            && flow.transport.is_websocket()
            && UdpSocket::bind((ip, 0)).is_ok()
        {
            return (ip, ip);
        }
        // The call may later be taken over by a peer in another network.
        let bind = match local {
            _ if self.advertised_media.is_empty() => local,
            IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        (bind, advertised.unwrap_or(local))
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

    /// The media address to advertise to a peer that takes over a call. The peer may be in another network.
    pub(crate) fn advertised_media_address(&self, before: SocketAddr, flow: Flow) -> SocketAddr {
        match self.advertised_media.is_empty() {
            true => before,
            false => SocketAddr::new(self.media_ips(flow).1, before.port()),
        }
    }
}

/// Which redirections of outbound calls are followed. No URI is called twice.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RedirectPolicy {
    /// Maximum number per call, up to 5; 5.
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
            digit_timeout: Duration::from_secs(10),
            realm: "LiveKit".to_owned(),
            digests: vec![DigestAlgorithm::Md5, DigestAlgorithm::Sha256],
            max_calls: 10_000,
            hide_unmatched: false,
            edge: EdgeConfig::default(),
            retry_after_s: 10,
            session_interval: Some(Duration::from_secs(1800)),
            registrar: RegistrarConfig::default(),
            redirects: RedirectPolicy::default(),
            failover: vec![503],
            advertised_media: Advertised::default(),
            advertised_host: HostName::default(),
            sounds: BTreeMap::new(),
            recording_announcement: None,
            siprec: None,
        }
    }
}
