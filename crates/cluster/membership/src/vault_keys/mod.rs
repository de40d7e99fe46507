//! Moves vault keys between nodes, and carries a rotation to its end.
//!
//! A *vault key* encrypts (*seals*) the secrets in the log, and a *rotation* replaces it. A new key first goes to the
//! members, and then the log names it. It is never in the log itself, because the former key must open nothing that is
//! written afterwards.

mod client;
mod fetch;
mod rotation;
mod service;

use std::sync::Arc;

use futures::future::join_all;
use tandem_control_plane::{ControlPlane, NodeId};
use tandem_model::VaultKeyId;
use tandem_tasks::Spawner;
use tandem_wire::internal::vault_keys_server::VaultKeysServer;
use tokio::sync::Mutex;

use self::client::KeyClient;
pub use self::client::NodeKeys;
pub(crate) use self::fetch::check_stored;
pub use self::fetch::learn_former_keys;
pub use self::rotation::{NotStaged, Staged};
pub use self::service::VaultKeysService;

/// The vault keys of the members.
pub struct VaultKeys {
    plane: ControlPlane,
    /// Held from the staging of a key until its rotation is decided, so that each key follows the one before.
    rotating: Mutex<()>,
}

impl VaultKeys {
    pub(crate) fn start(plane: ControlPlane, tasks: &Spawner) -> Arc<Self> {
        // Subscribed before the task runs, because the log only waits for a key while a task would fetch it.
        let changes = plane.vault().holder().changes();
        tasks.spawn(
            "fetcher of vault keys",
            fetch::keep_keys(plane.clone(), changes),
        );
        tasks.spawn(
            "rotation of the vault key",
            rotation::complete_rotations(plane.clone()),
        );
        Arc::new(Self {
            plane,
            rotating: Mutex::new(()),
        })
    }

    /// The service for other members. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> VaultKeysServer<VaultKeysService> {
        VaultKeysServer::new(VaultKeysService::new(Arc::downgrade(self)))
    }

    /// Makes a key, and stores it here and at the members. Waits for any other rotation of this node.
    ///
    /// # Errors
    /// [`NotStaged`]; the key in use stays then.
    pub async fn stage(&self) -> Result<Staged<'_>, NotStaged> {
        rotation::stage_new_key(&self.plane, self.rotating.lock().await).await
    }

    /// Returns when this node's own key file has the key in use. Without this call, that happens a moment later.
    pub async fn save(&self) {
        fetch::save(&self.plane).await;
    }

    /// Replaces a key that no voter has with the configured one of this node. Returns whether that has happened, which
    /// needs this node to lead.
    pub async fn replace_lost(&self, lost: VaultKeyId) -> bool {
        rotation::replace_lost(&self.plane, lost).await
    }

    /// The keys of each member by ascending node id, or why it does not answer.
    pub async fn of_members(&self) -> Vec<(NodeId, Result<NodeKeys, String>)> {
        let client = KeyClient(&self.plane);
        let members = self.plane.status().members.into_keys();
        join_all(members.map(|node| async move { (node, client.describe(node).await) })).await
    }
}
