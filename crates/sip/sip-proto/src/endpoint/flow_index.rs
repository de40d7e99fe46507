use std::collections::BTreeSet;
use std::net::SocketAddr;

use crate::Flow;

/// Finds the transactions that are affected when a connection or a peer is lost.
///
/// Look-ups return copies of the ids, because failing a transaction changes the index.
#[derive(Default, Debug)]
pub(super) struct FlowIndex {
    /// Transactions over reliable transports, by connection.
    by_connection: BTreeSet<(u64, u64)>,
    /// Our requests over UDP, by peer address. An ICMP error names no more than that.
    by_peer: BTreeSet<(SocketAddr, u64)>,
}

impl FlowIndex {
    pub(super) fn to_peer(&self, peer: SocketAddr) -> Vec<u64> {
        let range = (peer, 0)..=(peer, u64::MAX);
        self.by_peer.range(range).map(|(_, id)| *id).collect()
    }

    pub(super) fn on_connection(&self, connection: u64) -> Vec<u64> {
        let range = (connection, 0)..=(connection, u64::MAX);
        self.by_connection.range(range).map(|(_, id)| *id).collect()
    }

    pub(super) fn watch_connection(&mut self, flow: Flow, id: u64) {
        if flow.transport.is_reliable() {
            self.by_connection.insert((flow.connection, id));
        }
    }

    pub(super) fn forget_connection(&mut self, flow: Flow, id: u64) {
        self.by_connection.remove(&(flow.connection, id));
    }

    /// Indexes a request of ours by its connection or its peer.
    pub(super) fn watch_client(&mut self, flow: Flow, id: u64) {
        if flow.transport.is_reliable() {
            self.watch_connection(flow, id);
        } else {
            self.by_peer.insert((flow.peer, id));
        }
    }

    pub(super) fn forget_client(&mut self, flow: Flow, id: u64) {
        if flow.transport.is_reliable() {
            self.forget_connection(flow, id);
        } else {
            self.by_peer.remove(&(flow.peer, id));
        }
    }

    #[cfg(test)]
    pub(super) fn len_by_connection(&self) -> usize {
        self.by_connection.len()
    }

    #[cfg(test)]
    pub(super) fn is_empty(&self) -> bool {
        self.by_connection.is_empty() && self.by_peer.is_empty()
    }
}
