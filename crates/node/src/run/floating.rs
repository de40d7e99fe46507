//! Notices when a floating address arrives at this host, or leaves it.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tandem_failover_io::Replication;
use tandem_membership::nodes::Nodes;
use tandem_sip_io::host;
use tandem_tasks::TaskGroup;

use super::state::State;

/// The length of one RTP packet. Polling also finds the addresses that a cloud's agent adds as local routes.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Tells failover and the other nodes which of `sip.floating_ips` this host has.
pub(super) struct AddressWatcher {
    floating_ips: Vec<IpAddr>,
    held_ips: Vec<IpAddr>,
    nodes: Arc<Nodes>,
    replication: Arc<Replication>,
}

impl AddressWatcher {
    /// Reports the present addresses before it returns, so that the calls of the node's last process find theirs.
    pub(super) fn start(floating_ips: Vec<IpAddr>, state: &State, tasks: &TaskGroup) {
        if floating_ips.is_empty() {
            return;
        }
        let mut watcher = Self {
            floating_ips,
            held_ips: Vec::new(),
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
        let mut held_ips = self.floating_ips.clone();
        held_ips.retain(|ip| host::has_address(*ip));
        if held_ips != self.held_ips {
            tracing::info!(addresses = ?held_ips, "the floating addresses of this host have changed");
            self.replication.copies().set_held_ips(&held_ips);
            self.nodes.set_held_ips(held_ips.clone());
            self.held_ips = held_ips;
        }
    }
}
