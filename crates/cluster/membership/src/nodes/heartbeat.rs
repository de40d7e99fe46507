//! The content of a heartbeat: the state that a node reports to the members that probe it.
//!
//! The failure detector asks for heartbeats, and the choice of a gateway for a call reads them. They are separate from
//! the messages with which a Raft leader keeps its lead, and need no leader.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use tandem_catalog::Cut;
use tandem_consensus::{NodeId, SchemaLevel};
use tandem_dispatch::placement::{GatewayState, GatewayView, Load};
use tandem_model::{CountryCode, Region, Revision, TrunkId};
use tandem_sip_proto::Transport;

use super::{CertificateReport, Incarnation};

/// The time between two heartbeats of a member in a cluster of up to nine members, where all probe each other. A near
/// member without news leaves every second one out. In a larger cluster, each node probes a few others, less often.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(250);
/// The time after a node's last heartbeat until the node gets no more calls.
pub const HEARTBEAT_EXPIRY: Duration = Duration::from_secs(3);

/// The configuration of a node, as other nodes see it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct NodeInfo {
    /// The node's region.
    pub region: Option<Region>,
    /// The countries that the node serves. An empty list serves all countries with a route to its region.
    pub countries: Vec<CountryCode>,
    /// Whether the node is a gateway.
    pub is_gateway: bool,
    /// The limit of concurrent calls.
    pub most_calls: u32,
    /// The addresses that may move to the node, as they are on its host.
    pub floating_ips: Vec<IpAddr>,
    /// Includes the floating addresses, whether or not the node has them now. Empty until the node has bound its ports.
    pub sip_addresses: Vec<SipAddress>,
    /// The host name under which carriers reach the node; empty without one.
    pub sip_host: String,
    /// The address in SDP, if it has a setting of its own.
    pub rtp_ip: Option<IpAddr>,
    /// The UDP ports of RTP, as people write them: `10000-20000`.
    pub rtp_ports: String,
}

impl NodeInfo {
    /// The floating addresses as peers know them, which is how the cluster names them. Empty until the node has bound its
    /// ports.
    #[must_use]
    pub fn public_floating_ips(&self) -> BTreeSet<IpAddr> {
        self.sip_addresses
            .iter()
            .filter(|sip| sip.floating_ip.is_some())
            .map(|sip| sip.address.ip())
            .collect()
    }

    /// The node as a candidate for a call, while it has the floating addresses `held_ips`; `None` if it is no gateway.
    pub(super) fn gateway_view(
        &self,
        node: NodeId,
        state: GatewayState,
        held_ips: &[IpAddr],
        lost_paths: &LostPaths,
    ) -> Option<GatewayView> {
        self.is_gateway.then(|| GatewayView {
            node,
            state,
            source_ips: self.source_ips(held_ips),
            lost_trunks: lost_paths.trunks.clone(),
            region: self.region.clone(),
            countries: self.countries.clone(),
        })
    }

    /// The addresses from which the node can send SIP, as peers see them.
    pub(super) fn source_ips(&self, held_ips: &[IpAddr]) -> Vec<IpAddr> {
        let mut ips: Vec<_> = self
            .current_sip_addresses(held_ips)
            .map(|sip| sip.address.ip())
            .collect();
        ips.sort_unstable();
        ips.dedup();
        ips
    }

    fn current_sip_addresses(&self, held_ips: &[IpAddr]) -> impl Iterator<Item = SipAddress> {
        self.sip_addresses
            .iter()
            .copied()
            .filter(|sip| sip.floating_ip.is_none_or(|ip| held_ips.contains(&ip)))
    }
}

/// An address at which peers reach a SIP listener. Behind a NAT or a TLS terminator it differs from the socket's own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SipAddress {
    /// The transport that peers use.
    pub transport: Transport,
    /// Never a wildcard address, and never port 0.
    pub address: SocketAddr,
    /// The one of [`NodeInfo::floating_ips`] to which the address leads; `None` for a fixed address.
    pub floating_ip: Option<IpAddr>,
}

/// The effects of the carriers that other gateways reach, and this one does not.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct LostPaths {
    /// The outbound trunks whose calls and registrations other gateways should take.
    pub trunks: Vec<TrunkId>,
    /// Whether the gateway's floating addresses should move, because such a carrier uses them.
    pub affects_floating_ips: bool,
}

/// A heartbeat: the state that a node reports of itself.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Heartbeat {
    /// The node's configuration.
    pub facts: NodeInfo,
    /// The node's load.
    pub load: Load,
    /// The floating addresses that the node has now, each with its private and its public side.
    pub held_ips: Vec<IpAddr>,
    /// Whether the node has caught up with the log and accepts calls. An outdated member never counts as ready.
    pub is_ready: bool,
    /// Whether the node is drained or shutting down.
    pub is_draining: bool,
    /// Whether the node stores changes promptly, and has the vault key.
    pub is_healthy: bool,
    /// Empty while the node reaches its carriers as well as the others do.
    pub lost_paths: LostPaths,
    /// The leader, if it does not answer the node.
    pub unreachable_leader: Option<NodeId>,
    /// The last revision that the node has applied.
    pub revision: Revision,
    /// The age of the oldest change that the node may lack; `None` if it has never heard a leader.
    pub staleness: Option<Duration>,
    /// The release that the node runs.
    pub version: String,
    /// Shows other nodes that the process has restarted.
    pub incarnation: Incarnation,
    /// How much of the format of the log's events the node's release can read. A later release has the same level or a
    /// higher one.
    pub schema_level: SchemaLevel,
    /// The time since the start of the process.
    pub uptime: Duration,
    /// The last compaction that its journal has finished.
    pub journal_cut: Cut,
    /// `None` before the first measurement.
    pub disk: Option<DiskUsage>,
    /// `None` without TLS between the nodes.
    pub certificate: Option<CertificateReport>,
}

/// The file system of a node's data directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiskUsage {
    /// Without the space that is reserved for root.
    pub free_bytes: u64,
    /// The size of the file system.
    pub total_bytes: u64,
}

impl Heartbeat {
    /// Whether it differs from an earlier one in more than the measurements that always drift.
    pub(super) fn has_news_since(&self, earlier: &Self) -> bool {
        let without_drift = Self {
            load: Load {
                cpu_permille: earlier.load.cpu_permille,
                ..self.load
            },
            uptime: earlier.uptime,
            disk: earlier.disk,
            ..self.clone()
        };
        without_drift != *earlier
    }

    /// The node's SIP addresses, without the floating ones that it does not have now.
    pub fn current_sip_addresses(&self) -> impl Iterator<Item = SipAddress> {
        self.facts.current_sip_addresses(&self.held_ips)
    }

    /// Whether the node has a floating address now, which either of its sides may name.
    pub(super) fn holds(&self, ip: IpAddr) -> bool {
        let is_named = |sip: SipAddress| sip.floating_ip.is_some() && sip.address.ip() == ip;
        self.held_ips.contains(&ip) || self.current_sip_addresses().any(is_named)
    }

    /// Whether the node accepts calls, given that `since` has passed since it was last known to run.
    #[must_use]
    pub fn state(&self, since: Duration) -> GatewayState {
        if since >= HEARTBEAT_EXPIRY {
            GatewayState::Away
        } else if self.is_draining {
            GatewayState::Draining
        } else if !self.is_ready {
            GatewayState::Starting
        } else {
            GatewayState::Ready(self.load)
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn heartbeat() -> Heartbeat {
        Heartbeat {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            facts: NodeInfo::default(),
            load: Load {
                calls: 1,
                most_calls: 2,
                cpu_permille: 3,
                is_overloaded: true,
            },
            held_ips: Vec::new(),
            is_ready: true,
            is_draining: false,
            is_healthy: true,
            lost_paths: LostPaths::default(),
            unreachable_leader: None,
            revision: Revision(1),
            staleness: None,
            incarnation: Incarnation(1),
            schema_level: SchemaLevel::own(),
            uptime: Duration::ZERO,
            journal_cut: Cut::default(),
            disk: None,
            certificate: None,
        }
    }

    #[test]
    fn drift_is_no_news() {
        let mut later = heartbeat();
        later.uptime += HEARTBEAT_INTERVAL;
        later.load.cpu_permille += 1;
        assert!(!later.has_news_since(&heartbeat()));
        later.load.calls += 1;
        assert!(later.has_news_since(&heartbeat()));
    }

    #[test]
    fn floating_address_is_current_only_while_held() {
        let ip = IpAddr::from([10, 0, 0, 100]);
        let [own, floating] = [(1, None), (100, Some(ip))].map(|(host, floating_ip)| SipAddress {
            transport: Transport::Udp,
            address: ([192, 0, 2, host], 5060).into(),
            floating_ip,
        });
        let mut heartbeat = heartbeat();
        heartbeat.facts.sip_addresses = vec![own, floating];
        assert!(heartbeat.current_sip_addresses().eq([own]));
        heartbeat.held_ips = vec![ip];
        assert!(heartbeat.current_sip_addresses().eq([own, floating]));
    }

    #[test]
    fn heartbeat_expires() {
        let just_before = HEARTBEAT_EXPIRY - Duration::from_millis(1);
        let draining = Heartbeat {
            is_draining: true,
            ..heartbeat()
        };
        let starting = Heartbeat {
            is_ready: false,
            ..heartbeat()
        };
        for (heartbeat, state) in [
            (heartbeat(), GatewayState::Ready(heartbeat().load)),
            (draining, GatewayState::Draining),
            (starting, GatewayState::Starting),
        ] {
            assert_eq!(heartbeat.state(just_before), state);
            assert_eq!(heartbeat.state(HEARTBEAT_EXPIRY), GatewayState::Away);
        }
    }
}
