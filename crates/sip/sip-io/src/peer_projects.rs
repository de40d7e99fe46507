//! Remembers for which project a server was looked up, so that a connection to it counts for that project.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use tandem_limits::RecentMap;
use tandem_model::ProjectId;
use tandem_tasks::lock;

/// The most servers to remember: twice as many as the monitored trunks of a node can have.
const MAX_PEERS: usize = 65_536;

/// The project of each server. Clones share them.
#[derive(Clone, Debug)]
pub(crate) struct PeerProjects(Arc<Mutex<RecentMap<SocketAddr, Option<ProjectId>>>>);

impl PeerProjects {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Mutex::new(RecentMap::new(MAX_PEERS))))
    }

    pub(crate) fn insert(&self, peer: SocketAddr, project: ProjectId) {
        let mut peers = lock(&self.0);
        let owner = peers.entry(peer).get_or_insert(project);
        // Projects share the connection to a common carrier, so it must not fail with the share of one of them.
        if *owner != project {
            *owner = ProjectId::DEFAULT;
        }
    }

    /// `None` for a peer that was not looked up, and the default project for one that several projects use.
    pub(crate) fn get(&self, peer: SocketAddr) -> Option<ProjectId> {
        lock(&self.0).get(&peer).copied().flatten()
    }
}
