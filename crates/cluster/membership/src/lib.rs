//! The members of a cluster: how they join, whether they run, and the keys that they share.
//!
//! | Module | Subject |
//! |---|---|
//! | [`nodes`] | Heartbeats and liveness |
//! | [`certificates`] | The certificates of nodes, and the key of their CA |
//! | [`vault_keys`] | The keys that seal secrets, which must not be in the log |
//! | [`enrolment`] | Join tokens and secrets, and the removal of nodes that stay away |
//! | [`promotion`] | The keys that a learner needs before it votes |

pub mod certificates;
pub mod enrolment;
pub mod nodes;
pub mod promotion;
pub mod vault_keys;

use std::sync::Arc;

use tandem_control_plane::ControlPlane;
use tandem_tasks::Spawner;

use crate::certificates::Certificates;
use crate::nodes::Nodes;
use crate::vault_keys::VaultKeys;

/// One node's view of the members. The log closes only when all clones are dropped.
#[derive(Clone)]
pub struct Membership {
    /// The state of this node and of the others.
    pub nodes: Arc<Nodes>,
    /// `None` without TLS between the nodes.
    pub certificates: Option<Certificates>,
    /// The vault keys of the members.
    pub vault_keys: Arc<VaultKeys>,
}

impl Membership {
    /// Starts the tasks that keep addresses, certificates and vault keys current.
    #[must_use]
    pub fn start(plane: &ControlPlane, tasks: &Spawner) -> Self {
        let vault_keys = VaultKeys::start(plane.clone(), tasks);
        let nodes = Nodes::start(plane.clone(), tasks);
        Self {
            certificates: Certificates::start(&nodes, tasks),
            nodes,
            vault_keys,
        }
    }
}
