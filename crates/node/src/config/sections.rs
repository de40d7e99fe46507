//! Every configuration key with its meaning. The default is in the `Default` of the key's section.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::num::NonZero;
use std::path::PathBuf;
use std::time::Duration;

use serde::Serialize;
use tandem_control_plane::CallsWithoutTrunk;
use tandem_limits::LocalSites;

pub use super::access::{Api, Metrics};
use super::failover::Failover;
use super::livekit::{Backend, LiveKit};
use super::nat::PeerNetwork;
use super::outbound::Outbound;
use super::recordings::Recordings;
use super::registrar::Registrar;
pub use super::sip_transport::{Listener, SipCertificate, SipLimits, SipTls, Transport};
use super::siprec::Siprec;
use super::strangers::Strangers;
use super::values::{
    Answer, ClusterTiming, Country, LogFormat, PortRange, Role, Secret,
    serialize_calls_without_trunk, serialize_duration,
};
use super::webhooks::Webhooks;
use super::webrtc::WebRtc;

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Config {
    /// Identity and roles of this node.
    pub node: Node,
    /// The cluster of this node; without it, the node runs alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<Cluster>,
    /// HTTP server for Twirp, REST, health and metrics.
    pub http: Http,
    /// gRPC server for the same services.
    pub grpc: Grpc,
    /// SIP signalling.
    pub sip: Sip,
    /// An external recorder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub siprec: Option<Siprec>,
    /// Calls that outlive their gateway.
    pub failover: Failover,
    /// RTP media.
    pub rtp: Rtp,
    /// WebRTC media of browsers, programs and agents.
    pub webrtc: WebRtc,
    /// Defaults for rooms.
    pub rooms: Rooms,
    /// WAV files for waiting callers, by the names that rules use.
    pub sounds: BTreeMap<String, PathBuf>,
    /// Limits of the node as a whole.
    pub limits: Limits,
    /// Recorded SIP messages and media events, for `tandem call trace` and Homer.
    pub capture: Capture,
    /// Audio recordings.
    pub recordings: Recordings,
    /// Data storage.
    pub storage: Storage,
    /// The key that encrypts passwords and PINs.
    pub secrets: Secrets,
    /// Logging.
    pub telemetry: Telemetry,
    /// Access to `/metrics`.
    pub metrics: Metrics,
    /// Delivery of call events over HTTP.
    pub webhooks: Webhooks,
    /// Access to the API.
    pub api: Api,
}

/// Identity and roles of a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Node {
    /// Id of the node in the log; at least 1, and permanent.
    pub id: u64,
    /// Region of the node's calls.
    pub region: String,
    /// Countries that outbound calls from here may reach, as ISO 3166-1 alpha-2. If empty, all countries that are
    /// routed to the region.
    pub countries: Vec<Country>,
    /// Any of `voter`, `gateway` and `rooms`; all by default.
    pub roles: Vec<Role>,
}

impl Default for Node {
    fn default() -> Self {
        Self {
            id: 1,
            region: "local".to_owned(),
            countries: Vec::new(),
            roles: Role::ALL.to_vec(),
        }
    }
}

/// The cluster of a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Cluster {
    /// Name of the cluster. Nodes of other clusters are rejected.
    pub name: String,
    /// Address and port for connections from other nodes.
    pub listen: SocketAddr,
    /// `host:port` where other nodes reach this one, if it differs from `listen`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised: Option<String>,
    /// `host:port` where clients reach this node's HTTP server, if it differs from `http.listen`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_http: Option<String>,
    /// Allows `listen` beyond the loopback without certificates. Any program that reaches the port can then read and
    /// change everything.
    pub insecure: bool,
    /// The timeouts between voters. The leader's setting applies.
    pub timing: ClusterTiming,
    /// The region whose voters should lead; by default any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_region: Option<String>,
    /// Certificates for TLS between nodes; required unless `listen` is a loopback address or `insecure` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            name: String::new(),
            listen: loopback(7883),
            advertised: None,
            advertised_http: None,
            insecure: false,
            timing: ClusterTiming::Auto,
            leader_region: None,
            tls: None,
        }
    }
}

/// PEM files for TLS between nodes.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Tls {
    /// Certificate of the authority that signed every node's certificate.
    pub ca: PathBuf,
    /// This node's certificate.
    pub cert: PathBuf,
    /// Key of this node's certificate.
    pub key: PathBuf,
}

/// HTTP server for Twirp, REST, health and metrics.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Http {
    /// Address and port; port 0 picks a free one.
    pub listen: SocketAddr,
    /// Whether to use TLS, with the certificates of `sip.tls`.
    pub tls: bool,
    /// Maximum size of a request body in bytes; larger ones get 413.
    pub max_body_bytes: usize,
    /// Timeout of a request.
    #[serde(serialize_with = "serialize_duration")]
    pub request_timeout: Duration,
    /// The only host names and pages that are served, also by gRPC and SIP over WebSocket. Set by `tandem dev`; not a key.
    #[serde(skip)]
    pub local_sites: Option<LocalSites>,
}

impl Default for Http {
    fn default() -> Self {
        Self {
            listen: loopback(7880),
            tls: false,
            // The limit of LiveKit's server.
            max_body_bytes: 10 << 20,
            // LiveKit's SDKs also give up after 30 s.
            request_timeout: Duration::from_secs(30),
            local_sites: None,
        }
    }
}

/// gRPC server for the same services.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Grpc {
    /// Address and port; port 0 picks a free one.
    pub listen: SocketAddr,
    /// Whether to use TLS, with the certificates of `sip.tls`.
    pub tls: bool,
}

impl Default for Grpc {
    fn default() -> Self {
        Self {
            listen: loopback(7882),
            tls: false,
        }
    }
}

/// SIP signalling.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Sip {
    /// When inbound calls are answered.
    pub answer: Answer,
    /// Signalling threads, 1 to 8.
    pub threads: NonZero<usize>,
    /// Drops calls that match no trunk or rule, instead of refusing them with the reason.
    pub hide_unmatched: bool,
    /// Whether a call without a matching inbound trunk may use a rule without `trunk_ids`: `false`, `true`, or
    /// `"from-loopback"`, as in `tandem dev`. No trunk's password or address list protects against such calls.
    #[serde(serialize_with = "serialize_calls_without_trunk")]
    pub calls_without_trunk: CallsWithoutTrunk,
    /// How long calls may continue after SIGTERM; new ones get 503 meanwhile.
    #[serde(serialize_with = "serialize_duration")]
    pub drain_deadline: Duration,
    /// `Retry-After` of a 503 response.
    #[serde(serialize_with = "serialize_duration")]
    pub retry_after: Duration,
    /// How long a call may ring, unless its trunk sets a limit; up to 24 hours.
    #[serde(serialize_with = "serialize_duration")]
    pub ringing_timeout: Duration,
    /// How long a call may last, unless its trunk sets a limit; up to 24 hours.
    #[serde(serialize_with = "serialize_duration")]
    pub max_call_duration: Duration,
    /// How long to wait for the next digit of a PIN.
    #[serde(serialize_with = "serialize_duration")]
    pub digit_timeout: Duration,
    /// Address for peers of the same IP family in Via, Contact and, unless `rtp.advertised_ip` is set, session
    /// descriptions. Needed behind a NAT, where it differs from the socket's address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_ip: Option<IpAddr>,
    /// Host name for Via and Contact instead of an address, for peers that identify others by name. Not used for peers
    /// in `sip.networks`; a trunk's `advertised_host` takes precedence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_host: Option<String>,
    /// Name servers that resolve the targets of calls, as address and port; those of the system by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub name_servers: Vec<SocketAddr>,
    /// Origins of the pages that may connect to `ws` and `wss` listeners; all if empty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub websocket_origins: Vec<String>,
    /// Limits on messages, transactions and connections.
    pub limits: SipLimits,
    #[serde(flatten)]
    pub strangers: Strangers,
    /// SIP over TLS, inbound and outbound; disabled without this section.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<SipTls>,
    /// Settings of outbound calls.
    pub outbound: Outbound,
    /// Settings for the phones of accounts.
    pub registrar: Registrar,
    /// Networks whose peers receive another address; the narrowest one decides.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<PeerNetwork>,
    /// Listeners for UDP, TCP and WebSocket; at least one.
    pub listeners: Vec<Listener>,
}

impl Default for Sip {
    fn default() -> Self {
        Self {
            answer: Answer::WhenHeard,
            threads: NonZero::<usize>::MIN,
            hide_unmatched: false,
            calls_without_trunk: CallsWithoutTrunk::Refuse,
            drain_deadline: Duration::from_secs(30),
            retry_after: Duration::from_secs(10),
            ringing_timeout: Duration::from_secs(3 * 60),
            max_call_duration: MAX_CALL_DURATION,
            digit_timeout: Duration::from_secs(10),
            advertised_ip: None,
            advertised_host: None,
            name_servers: Vec::new(),
            websocket_origins: Vec::new(),
            limits: SipLimits::default(),
            strangers: Strangers::default(),
            tls: None,
            outbound: Outbound::default(),
            registrar: Registrar::default(),
            networks: Vec::new(),
            listeners: vec![
                Listener::default_for(Transport::Udp),
                Listener::default_for(Transport::Tcp),
            ],
        }
    }
}

/// Maximum duration of a call, and of its ringing.
pub const MAX_CALL_DURATION: Duration = Duration::from_secs(24 * 60 * 60);

/// RTP media.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Rtp {
    /// Ports for calls: each takes an even one for RTP and the next one for RTCP.
    pub ports: PortRange,
    /// A port that inbound calls share, with RTCP on the next one. Calls that cannot share it use `ports`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shared_port: Option<u16>,
    /// Address in session descriptions, if it differs from that of SIP; not used for peers in `sip.networks`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_ip: Option<IpAddr>,
    /// Number of media threads; 1 to 64.
    pub shards: usize,
    /// How long a port stays unused after a call, so that late packets reach no other call.
    #[serde(serialize_with = "serialize_duration")]
    pub quarantine: Duration,
    /// Silence after the answer until the node checks by SIP whether the peer is still there. The call ends only if the
    /// peer does not answer this check either.
    #[serde(serialize_with = "serialize_duration")]
    pub initial_timeout: Duration,
    /// The same limit later in the call, unless trunk or rule set one; up to 10 minutes.
    #[serde(serialize_with = "serialize_duration")]
    pub media_timeout: Duration,
    /// The same limit while a call is on hold; up to a day.
    #[serde(serialize_with = "serialize_duration")]
    pub hold_timeout: Duration,
}

impl Default for Rtp {
    fn default() -> Self {
        Self {
            ports: PortRange {
                first: 10_000,
                last: 20_000,
            },
            advertised_ip: None,
            shared_port: None,
            shards: 1,
            quarantine: Duration::from_secs(2),
            initial_timeout: Duration::from_secs(30),
            media_timeout: Duration::from_secs(15),
            hold_timeout: Duration::from_secs(10 * 60),
        }
    }
}

/// Maximum of the media timeouts.
pub const MAX_MEDIA_TIMEOUT: Duration = Duration::from_secs(10 * 60);

/// Defaults for rooms that a client created. Rooms that a call created close with their last participant.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Rooms {
    /// `tandem` by default, or `livekit`; the same on all nodes.
    pub backend: Backend,
    /// The server of the backend `livekit`, whose own timeouts then apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub livekit: Option<LiveKit>,
    /// How long a room waits for its first participant.
    #[serde(serialize_with = "serialize_duration")]
    pub empty_timeout: Duration,
    /// How long a room stays open after its last participant left.
    #[serde(serialize_with = "serialize_duration")]
    pub departure_timeout: Duration,
}

impl Default for Rooms {
    fn default() -> Self {
        Self {
            backend: Backend::default(),
            livekit: None,
            empty_timeout: Duration::from_secs(5 * 60),
            departure_timeout: Duration::from_secs(20),
        }
    }
}

/// Limits of the node as a whole.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Limits {
    /// Maximum concurrent calls; further ones get 503 with `Retry-After`. By default as many as `rtp.ports` can carry.
    pub calls: usize,
    /// Number of records kept of ended calls, the latest ones; 600 bytes are allocated for each at start.
    pub ended_calls: usize,
    /// Number of records kept of refused calls, with as much memory each. The separate limit keeps a network scan from
    /// displacing the records of ended calls.
    pub refused_calls: usize,
    /// Time from the end of a call until its record is dropped. 7 days by default.
    #[serde(serialize_with = "serialize_duration")]
    pub call_retention: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            calls: Rtp::default().ports.pairs(),
            ended_calls: tandem_call_log::ENDED_CALLS,
            refused_calls: tandem_call_log::REFUSED_CALLS,
            call_retention: Duration::from_secs(7 * 24 * 60 * 60),
        }
    }
}

/// Recording of SIP messages and media events in memory.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Capture {
    /// Number of calls to keep, live and ended; 0 disables the recording.
    pub calls: usize,
    /// Maximum memory in bytes. The oldest calls are dropped first, live ones last.
    pub bytes: usize,
    /// Maximum messages per call; the first ones are kept.
    pub call_messages: usize,
    /// Maximum bytes of messages per call.
    pub call_bytes: usize,
    /// Homer or another collector of HEP version 3, as `host:port` over UDP; without it, nothing is sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hep: Option<String>,
    /// Id of this node at the collector.
    pub hep_id: u32,
    /// Password for the collector, sent in clear text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hep_password: Option<Secret>,
}

impl Default for Capture {
    fn default() -> Self {
        let bounds = tandem_sip_trace::Bounds::default();
        Self {
            calls: bounds.calls,
            bytes: bounds.octets,
            call_messages: bounds.call_messages,
            call_bytes: bounds.call_octets,
            hep: None,
            hep_id: 2001,
            hep_password: None,
        }
    }
}

/// Data storage.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Storage {
    /// Directory for this node alone; created if missing.
    pub dir: PathBuf,
}

impl Default for Storage {
    fn default() -> Self {
        Self {
            dir: PathBuf::from("./tandem-data"),
        }
    }
}

/// The key that encrypts passwords and PINs: 32 bytes, the same on all nodes of a cluster.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Secrets {
    /// File with the key, created with mode 0600 at the first start; by default `vault.key` in the storage directory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_file: Option<PathBuf>,
    /// Environment variable with the key as 64 hexadecimal digits, instead of a file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_env: Option<String>,
    /// Starts although the key is not the one of the stored data. Stored passwords, PINs and recordings are then lost.
    pub accept_new_key: bool,
}

impl Config {
    /// Returns the directory of the log, with journal and snapshot.
    #[must_use]
    pub fn log_dir(&self) -> PathBuf {
        self.storage.dir.join("log")
    }

    /// Returns the file with the encryption key, which is unused if the key is in the environment.
    #[must_use]
    pub fn key_file(&self) -> PathBuf {
        let file = self.secrets.key_file.clone();
        file.unwrap_or_else(|| self.storage.dir.join("vault.key"))
    }
}

/// Logging.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Telemetry {
    /// Filter for log lines: a level, or levels by target such as `info,tandem_gateway=debug`.
    pub log: String,
    /// Format of log lines.
    pub log_format: LogFormat,
}

impl Default for Telemetry {
    fn default() -> Self {
        Self {
            log: "info".to_owned(),
            log_format: LogFormat::Text,
        }
    }
}

pub(super) fn loopback(port: u16) -> SocketAddr {
    SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port)
}
