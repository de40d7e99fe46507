//! The section `[cluster]`.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_consensus::Distance;

use super::loopback;
use crate::config::duration::{Between, DAY, SECOND};
use crate::config::syntax::{host_and_port, region_name, socket_address};

/// The cluster of a node.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Cluster {
    /// Name of the cluster. Nodes of other clusters are rejected. Required, except with `--init` and `--join`.
    #[schemars(length(min = 1))]
    pub name: String,
    /// Address and port for connections from other nodes.
    #[serde(deserialize_with = "socket_address")]
    #[default(loopback(7883))]
    pub listen: SocketAddr,
    /// `host:port` where other nodes reach this one, if it differs from `listen`.
    #[serde(deserialize_with = "host_and_port")]
    #[schemars(length(min = 1))]
    pub advertised: Option<String>,
    /// `host:port` where clients reach this node's HTTP server, if it differs from `http.listen`.
    #[serde(deserialize_with = "host_and_port")]
    #[schemars(length(min = 1))]
    pub advertised_http: Option<String>,
    /// Allows `listen` beyond the loopback without certificates. Any program that reaches the port can then read and
    /// change everything.
    pub insecure: bool,
    /// On a voter: a file with the secrets that admit gateways, one on each line. Each has at least 32 characters, and may be
    /// followed by regions, as in `SECRET us,ap`. The voter reads the file again every second.
    #[schemars(length(min = 1))]
    pub join_secret_file: Option<PathBuf>,
    /// The same for secrets that admit voters. Such a voter replaces a member that had its address. Guard them like an admin's key.
    #[schemars(length(min = 1))]
    pub voter_secret_file: Option<PathBuf>,
    /// How long a node that has joined with a token or secret and has no vote may stay away before it is removed. The leader's
    /// setting applies.
    #[serde(with = "Between::<{ 5 * SECOND }, { 365 * DAY }>")]
    #[default(Duration::from_hours(1))]
    pub remove_gateways_after: Duration,
    /// On SIGTERM, hands the node's calls and data on, and then leaves the cluster. For autoscaled gateways: it needs a node
    /// that has joined with a token or secret and is no voter.
    pub leave_on_stop: bool,
    /// Whether the cluster provides this node's name and certificate. Set by `--init` and `--join`; not a key.
    #[serde(skip)]
    pub is_managed: bool,
    /// The timeouts between voters. The leader's setting applies.
    #[default(ClusterTiming::Auto)]
    pub timing: ClusterTiming,
    /// The region whose voters should lead; by default any.
    #[serde(deserialize_with = "region_name")]
    pub leader_region: Option<String>,
    /// How long the certificates last that this node signs as a voter. Nodes renew theirs after half of this time.
    #[serde(with = "Between::<{ 5 * SECOND }, { 90 * DAY }>")]
    #[schemars(with = "Between<{ 5 * SECOND }, { 90 * DAY }>")]
    #[default(Duration::from_millis(7 * DAY))]
    pub certificate_lifetime: Duration,
    /// Certificates for TLS between nodes; required unless `listen` is a loopback address or `insecure` is set.
    pub tls: Option<Tls>,
}

/// PEM files for TLS between nodes.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["ca", "cert", "key"]))]
pub struct Tls {
    /// Certificate of the CA that signed every node's certificate.
    #[schemars(length(min = 1))]
    pub ca: PathBuf,
    /// This node's certificate.
    #[schemars(length(min = 1))]
    pub cert: PathBuf,
    /// Key of this node's certificate.
    #[schemars(length(min = 1))]
    pub key: PathBuf,
}

/// The timeouts between voters; written `auto`, `local` or `regions`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ClusterTiming {
    /// `regions` if the voters have different regions, unless they all answer within 25 ms.
    #[default]
    Auto,
    /// For round trips up to 60 ms. A lost leader is replaced within a second.
    Local,
    /// For round trips up to 300 ms. A lost leader is replaced in 3 to 6 s.
    Regions,
}

impl From<ClusterTiming> for Distance {
    fn from(timing: ClusterTiming) -> Self {
        match timing {
            ClusterTiming::Auto => Self::Auto,
            ClusterTiming::Local => Self::Local,
            ClusterTiming::Regions => Self::Regions,
        }
    }
}
