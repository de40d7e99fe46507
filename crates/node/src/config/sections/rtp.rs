//! The section `[rtp]`.

use std::net::IpAddr;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use crate::config::duration::{Between, DAY, MINUTE, SECOND};
use crate::config::syntax::ip_address;
use crate::config::values::PortRange;

/// RTP media.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Rtp {
    /// Ports for calls: each takes an even one for RTP and the next one for RTCP.
    #[default(PortRange { first: 10_000, last: 20_000 })]
    pub ports: PortRange,
    /// A port that inbound calls share, with RTCP on the next one. Calls that cannot share it use `ports`.
    #[schemars(range(min = 1, max = 65_534))]
    pub shared_port: Option<u16>,
    /// DSCP of the RTP and RTCP packets for phones and carriers. 46 is Expedited Forwarding, and 0 is no mark.
    #[schemars(range(min = 0, max = 63))]
    #[default(46)]
    pub dscp: u8,
    /// Address in session descriptions, if it differs from that of SIP; not used for peers in `sip.networks`.
    #[serde(deserialize_with = "ip_address")]
    pub advertised_ip: Option<IpAddr>,
    /// Number of media threads. By default one for each core that the process may use, and 16 at most.
    #[schemars(range(min = 1, max = 64))]
    pub threads: Option<usize>,
    /// How long a port stays unused after a call, so that late packets reach no other call.
    #[serde(with = "Between::<0, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(2))]
    pub quarantine: Duration,
    /// Silence after the answer until the node checks by SIP whether the peer is still there. The call ends only if the
    /// peer does not answer this check either.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(30))]
    pub initial_timeout: Duration,
    /// The same limit as `initial_timeout` later in the call, unless trunk or rule set one.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(15))]
    pub media_timeout: Duration,
    /// The same limit as `initial_timeout` while a call is on hold.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(Duration::from_secs(10 * 60))]
    pub hold_timeout: Duration,
}
