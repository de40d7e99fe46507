//! Notices when a floating address arrives at this host, or leaves it.

use std::net::{IpAddr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_failover_io::Replication;
use tandem_membership::nodes::Nodes;
use tandem_node::config::Config;
use tandem_sip_io::{FloatingIp, host};
use tandem_tasks::TaskGroup;

use super::state::State;

/// The length of one RTP packet. Polling also finds the addresses that a cloud's agent adds as local routes.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Tells failover and the other nodes which of `sip.floating_ips` this host has.
pub(super) struct AddressWatcher {
    floating_ips: Vec<FloatingIp>,
    state_dir: Option<PathBuf>,
    present: HostAddresses,
    nodes: Arc<Nodes>,
    replication: Arc<Replication>,
}

impl AddressWatcher {
    /// Reports the present addresses before it returns, so that the calls of the node's last process find theirs.
    pub(super) fn start(config: &Config, state: &State, tasks: &TaskGroup) {
        if config.sip.floating_ips.is_empty() {
            return;
        }
        let mut watcher = Self {
            floating_ips: config.sip.floating().collect(),
            state_dir: config.sip.floating_state_dir.clone(),
            present: HostAddresses::default(),
            nodes: Arc::clone(state.nodes()),
            replication: Arc::clone(&state.replication),
        };
        watcher.poll();
        tasks.spawn("watcher of floating addresses", async move {
            loop {
                tokio::time::sleep(POLL_INTERVAL).await;
                watcher.poll();
            }
        });
    }

    fn poll(&mut self) {
        let present = HostAddresses::read(&self.floating_ips, self.state_dir.as_deref());
        if present != self.present {
            tracing::info!(addresses = ?present.held, "the floating addresses of this host have changed");
            if let Some(problem) = source_problem(&self.floating_ips) {
                tracing::warn!("{problem}");
            }
            let reachable = [present.held.as_slice(), &present.only_private].concat();
            self.replication.copies().set_held_ips(&reachable);
            self.nodes.set_held_ips(present.held.clone());
            self.present = present;
        }
    }
}

/// The problem and its remedy, if the kernel now prefers a floating IPv6 address as the source. The node does not choose the
/// source of WebRTC, nor of its connections to other nodes and servers.
pub(super) fn source_problem(floating_ips: &[FloatingIp]) -> Option<String> {
    let address = floating_ips
        .iter()
        .map(|ip| ip.local)
        .find(|ip| matches!(ip, IpAddr::V6(ip) if is_preferred_source(*ip)))?;
    Some(format!(
        "this host opens its connections from the floating address {address}, so they break when it moves: give the host \
         an IPv6 address of its own, and write the floating one with /128 in keepalived.conf, or add it with preferred_lft 0"
    ))
}

fn is_preferred_source(ip: Ipv6Addr) -> bool {
    // Stands for the other hosts of the address's network, which need no default route.
    let neighbour = Ipv6Addr::from_bits(ip.to_bits() ^ 0xffff);
    host::default_route_ips()
        .chain(host::default_source(neighbour.into()))
        .any(|source| source == IpAddr::V6(ip))
}

/// The floating addresses of this host at one moment.
#[derive(Default, PartialEq, Eq, Debug)]
struct HostAddresses {
    /// Both sides of each address that leads here.
    held: Vec<IpAddr>,
    /// Private sides whose public side leads elsewhere. Peers in `sip.networks` still have their calls there.
    only_private: Vec<IpAddr>,
}

impl HostAddresses {
    fn read(floating_ips: &[FloatingIp], state_dir: Option<&Path>) -> Self {
        let mut addresses = Self::default();
        for ip in floating_ips.iter().filter(|ip| host::has_address(ip.local)) {
            if state_dir.is_none_or(|dir| dir.join(ip.advertised.to_string()).exists()) {
                addresses.held.extend([ip.local, ip.advertised]);
            } else if ip.is_behind_nat() {
                addresses.only_private.push(ip.local);
            }
        }
        addresses.held.dedup();
        addresses
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn state_file_decides_on_an_address_that_stays_on_its_host() {
        let dir = tempfile::tempdir().unwrap();
        let local = IpAddr::from([127, 0, 0, 1]);
        let advertised = IpAddr::from([203, 0, 113, 10]);
        let read = |dir| HostAddresses::read(&[FloatingIp { local, advertised }], dir);

        assert_eq!(read(None).held, [local, advertised]);
        assert!(read(Some(dir.path())).held.is_empty());
        assert_eq!(read(Some(dir.path())).only_private, [local]);
        std::fs::write(dir.path().join("203.0.113.10"), "").unwrap();
        assert_eq!(read(Some(dir.path())), read(None));
    }
}
