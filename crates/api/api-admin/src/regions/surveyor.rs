//! Gathers this node's knowledge of the servers that a call could use.
//!
//! The result is a `Survey`, from which `ExplainPlacement` tells in which regions the parts of a call, such as its room
//! and its agent, would be.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_api_base::Handles;
use tandem_api_base::warnings::KnownWorkers;
use tandem_dispatch::parts::{RoomServers, Survey};
use tandem_dispatch::placement::GatewayState;
use tandem_failover_io::Replication;
use tandem_membership::nodes::Nodes;
use tandem_model::{AgentDispatch, ProjectId, Region};

/// Looks at the gateways, rooms and workers of the cluster.
#[derive(Clone)]
pub(super) struct Surveyor {
    nodes: Arc<Nodes>,
    replication: Arc<Replication>,
    project: ProjectId,
    workers: Option<Arc<dyn KnownWorkers>>,
    /// Set if an external server has the rooms.
    external_rooms: Option<RoomServers>,
}

impl Surveyor {
    pub(super) fn new(handles: &Handles) -> Self {
        let server = handles.rooms.backend();
        Self {
            nodes: Arc::clone(&handles.membership.nodes),
            replication: Arc::clone(&handles.replication),
            project: handles.plane.project(),
            workers: handles.workers.clone(),
            external_rooms: server.map(|server| RoomServers::External(server.region().cloned())),
        }
    }

    /// The cluster as it is now, with the workers of this agent, or of any.
    pub(super) fn survey(&self, agent: Option<&AgentDispatch>) -> Survey {
        let workers = self.workers.as_ref();
        let nodes = || RoomServers::Nodes(self.regions_with_rooms());
        Survey {
            gateways: self.nodes.gateways(),
            rooms: self.external_rooms.clone().unwrap_or_else(nodes),
            workers: workers
                .map(|workers| workers.free_regions(self.project, agent))
                .unwrap_or_default(),
            // A node without a gateway copies no calls itself, and so cannot know that the gateways do not.
            has_failover: self.replication.copies().is_enabled()
                || !self.nodes.heartbeat().facts.is_gateway,
        }
    }

    /// The regions with a node that would open a room now.
    fn regions_with_rooms(&self) -> BTreeSet<Region> {
        let nodes = &self.nodes;
        let members = self.nodes.plane().status().members;
        // A node without a cluster has all roles, and its entry among the members has no region.
        if members.len() <= 1 {
            return BTreeSet::from_iter(nodes.here().region);
        }
        let with_rooms = members
            .iter()
            .filter(|(_, status)| status.member.roles.rooms);
        with_rooms
            .filter_map(|(node, _)| nodes.heartbeat_of(*node))
            .filter(|(heartbeat, since)| matches!(heartbeat.state(*since), GatewayState::Ready(_)))
            .filter_map(|(heartbeat, _)| heartbeat.facts.region)
            .collect()
    }
}
