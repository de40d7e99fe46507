//! The section `[sip]`.

mod limits;
mod listeners;
mod outbound;
mod registrar;

use std::net::{IpAddr, SocketAddr};
use std::num::NonZero;
use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smart_default::SmartDefault;
use tandem_control_plane::CallsWithoutTrunk;
use tandem_gateway::{EdgeConfig, LockoutPolicy};
use tandem_sip_io::FloatingIp;

pub use self::limits::{PerSource, SipLimits};
pub use self::listeners::{Listener, SecureTransport, SipCertificate, SipTls, Transport};
pub use self::outbound::Outbound;
pub use self::registrar::Registrar;
use crate::config::duration::{Between, DAY, SECOND, Timeout};
use crate::config::syntax::{distinct, ip_address, ip_addresses, socket_addresses};
use crate::config::values::{Network, host_name, parse_origin};

/// The value of [`CallsWithoutTrunk::FromLoopback`] in the file; the other settings are `false` and `true`.
const FROM_LOOPBACK: &str = "from-loopback";

/// SIP signalling.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Sip {
    /// When inbound calls are answered.
    #[default(Answer::WhenHeard)]
    pub answer: Answer,
    /// Number of signalling threads. By default one for every four cores that the process may use, and 4 at most.
    #[schemars(range(min = 1, max = 8))]
    pub threads: Option<NonZero<usize>>,
    /// DSCP of SIP packets, on all transports. 24 is CS3, and 0 is no mark.
    #[schemars(range(min = 0, max = 63))]
    #[default(24)]
    pub dscp: u8,
    /// Drops calls that match no trunk or rule, instead of refusing them with the reason.
    pub hide_unmatched: bool,
    /// Whether a call without a matching inbound trunk may use a rule without `trunk_ids`. `tandem dev` allows it from
    /// the loopback. No trunk's password or address list protects against such calls.
    #[serde(
        serialize_with = "serialize_calls_without_trunk",
        deserialize_with = "calls_without_trunk"
    )]
    #[schemars(with = "serde_json::Value", extend("enum" = [false, true, FROM_LOOPBACK]))]
    #[default(CallsWithoutTrunk::Refuse)]
    pub calls_without_trunk: CallsWithoutTrunk,
    /// How long calls that cannot move to another gateway may continue after SIGTERM; new ones get 503 meanwhile.
    #[serde(with = "Between::<0, DAY>")]
    #[default(Duration::from_secs(30))]
    pub drain_deadline: Duration,
    /// `Retry-After` of a 503 response.
    #[serde(with = "Timeout")]
    #[default(Duration::from_secs(10))]
    pub retry_after: Duration,
    /// How long a call may ring, unless its trunk sets a limit; at most `max_call_duration`.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(Duration::from_secs(3 * 60))]
    pub ringing_timeout: Duration,
    /// How long a call may last, unless its trunk sets a limit.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(Duration::from_hours(24))]
    pub max_call_duration: Duration,
    /// How long an agent may leave two utterances of its caller unanswered before it counts as silent, unless the rule sets
    /// `tandem.wait.silence`.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(Duration::from_secs(20))]
    pub silent_agent_timeout: Duration,
    /// How long to wait for the next digit of a PIN.
    #[serde(with = "Timeout")]
    #[default(Duration::from_secs(10))]
    pub digit_timeout: Duration,
    /// Address for peers of the same IP family in Via, Contact and, unless `rtp.advertised_ip` is set, session
    /// descriptions. Needed behind a NAT, where it differs from the socket's address.
    #[serde(deserialize_with = "ip_address")]
    pub advertised_ip: Option<IpAddr>,
    /// Addresses that keepalived, a cloud or BGP may move to this host. The node that has one continues its calls, on the
    /// same ports. List them on every gateway that may get them.
    #[serde(deserialize_with = "ip_addresses")]
    pub floating_ips: Vec<IpAddr>,
    /// The public address of each of `floating_ips`, in the same order, if they are behind one-to-one NAT. Gateways
    /// with the same public address continue each other's calls, whatever their private addresses are.
    #[serde(deserialize_with = "ip_addresses")]
    pub floating_advertised_ips: Vec<IpAddr>,
    /// Directory in which a program tells the node which floating addresses lead to this host now, by an empty file with
    /// the public address as its name. Without this setting, the node holds every floating address that is on its host.
    #[schemars(length(min = 1))]
    pub floating_state_dir: Option<PathBuf>,
    /// Host name for Via and Contact instead of an address, for peers that identify others by name. Not used for peers
    /// in `sip.networks`; a trunk's `advertised_host` takes precedence.
    #[serde(deserialize_with = "host_name")]
    pub advertised_host: Option<String>,
    /// Name servers that resolve the targets of calls, as address and port; those of the system by default.
    #[serde(deserialize_with = "socket_addresses")]
    #[schemars(extend("type" = ["string", "array"]))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub name_servers: Vec<SocketAddr>,
    /// Origins of the pages that may connect to `ws` and `wss` listeners; all if empty.
    #[serde(deserialize_with = "origins")]
    #[schemars(extend("errorMessage" = "write a list, such as [\"https://example.com\"]"))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub websocket_origins: Vec<String>,
    /// Limits on messages, transactions and connections.
    pub limits: SipLimits,
    /// Whether a rejection shows its reason to unknown sources, which are peers that no trunk lists.
    #[default(Refusals::Uniform)]
    pub refusals: Refusals,
    /// Networks that count like the `allowed_addresses` of a trunk for limits and rejections. They admit no call.
    #[serde(deserialize_with = "distinct")]
    pub trusted_networks: Vec<Network>,
    /// Networks of TCP proxies. Each of their connections must begin with a PROXY header, whose client then counts as the peer.
    #[serde(deserialize_with = "distinct")]
    pub trusted_proxies: Vec<Network>,
    /// Limits for each IPv4 address and IPv6 /64.
    pub per_source: PerSource,
    /// SIP over TLS, inbound and outbound; disabled without this section.
    pub tls: Option<SipTls>,
    /// Settings of outbound calls.
    pub outbound: Outbound,
    /// Settings for the phones of accounts.
    pub registrar: Registrar,
    /// Networks whose peers receive another address; the narrowest one decides.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<PeerNetwork>,
    /// Listeners for UDP, TCP and WebSocket; at least one.
    #[default(vec![Listener::default_for(Transport::Udp), Listener::default_for(Transport::Tcp)])]
    pub listeners: Vec<Listener>,
}

impl Sip {
    /// Each of `floating_ips`, with the address that peers use.
    pub fn floating(&self) -> impl Iterator<Item = FloatingIp> {
        self.floating_ips
            .iter()
            .enumerate()
            .map(|(index, &local)| FloatingIp {
                local,
                advertised: self
                    .floating_advertised_ips
                    .get(index)
                    .copied()
                    .unwrap_or(local),
            })
    }

    /// Returns the gateway's rules for strangers.
    #[must_use]
    pub fn edge(&self) -> EdgeConfig {
        let trusted = self.trusted_networks.iter();
        EdgeConfig {
            has_detailed_refusals: self.refusals == Refusals::Detailed,
            trusted_networks: trusted.map(|network| network.0.clone()).collect(),
            unconfirmed_calls_per_source: self.per_source.unconfirmed_calls,
            calls_per_source: self.per_source.calls,
            lockout: LockoutPolicy {
                failures: self.per_source.auth_failures,
                duration: self.per_source.lockout,
            },
        }
    }
}

/// When a call is answered; written `when-heard` or `at-once`.
#[derive(
    Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// When the room has something to hear: an audio track, or another phone. LiveKit does the same.
    #[default]
    WhenHeard,
    /// As soon as the call enters its room.
    AtOnce,
}

/// How strangers are refused; written `uniform` or `detailed`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Refusals {
    /// 403 without a reason, sent once.
    #[default]
    Uniform,
    /// The status and the code of the reason.
    Detailed,
}

/// Peers that receive another address than `sip.advertised_ip`.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["network"]))]
pub struct PeerNetwork {
    /// Network of the peers.
    #[default("127.0.0.1".parse().expect("an address"))]
    pub network: Network,
    /// Address for Via, Contact and session descriptions; by default the socket's own.
    #[serde(deserialize_with = "ip_address")]
    pub advertised_ip: Option<IpAddr>,
}

/// A placeholder, so that the reader can try each key alone: `network` is required.
fn calls_without_trunk<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<CallsWithoutTrunk, D::Error> {
    match toml::Value::deserialize(deserializer) {
        Ok(toml::Value::Boolean(false)) => Ok(CallsWithoutTrunk::Refuse),
        Ok(toml::Value::Boolean(true)) => Ok(CallsWithoutTrunk::Accept),
        Ok(toml::Value::String(text)) if text == FROM_LOOPBACK => {
            Ok(CallsWithoutTrunk::FromLoopback)
        }
        Ok(_) | Err(_) => Err(D::Error::custom(format!(
            "write true, false or {FROM_LOOPBACK:?}"
        ))),
    }
}

fn serialize_calls_without_trunk<S: Serializer>(
    setting: &CallsWithoutTrunk,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match setting {
        CallsWithoutTrunk::Refuse => serializer.serialize_bool(false),
        CallsWithoutTrunk::FromLoopback | CallsWithoutTrunk::Dev { admits_all: false } => {
            serializer.serialize_str(FROM_LOOPBACK)
        }
        CallsWithoutTrunk::Accept | CallsWithoutTrunk::Dev { admits_all: true } => {
            serializer.serialize_bool(true)
        }
    }
}

fn origins<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let texts = Vec::<String>::deserialize(deserializer)?;
    texts
        .iter()
        .map(|text| parse_origin(text).map_err(D::Error::custom))
        .collect()
}
