//! Answers other members' requests about vault keys.

use std::sync::Weak;

use tandem_control_plane::{ControlPlane, VaultKey};
use tandem_model::VaultKeyId;
use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::vault_keys_server::VaultKeys;
use tonic::{Request, Response, Status};

use super::client::{KeyClient, NodeKeys};

/// Serves `tandem.internal.v1.VaultKeys`.
pub struct VaultKeysService(Weak<super::VaultKeys>);

impl VaultKeysService {
    pub(super) fn new(keys: Weak<super::VaultKeys>) -> Self {
        Self(keys)
    }

    fn plane(&self) -> Result<ControlPlane, Status> {
        let keys = upgrade(&self.0)?;
        Ok(keys.plane.clone())
    }
}

impl VaultKeys for VaultKeysService {
    async fn store_vault_key(
        &self,
        request: Request<wire::StoreVaultKeyRequest>,
    ) -> Result<Response<wire::StoreVaultKeyResponse>, Status> {
        let plane = self.plane()?;
        let sender = Sender::of(&request)?.node;
        let request = request.into_inner();
        let own = plane.node_id();
        // A gateway's key has the id of the voters' key, and would take its place.
        if plane.is_trusted(own) && !plane.is_trusted(sender) {
            return Err(Status::permission_denied(
                "a voter takes no key from a gateway",
            ));
        }
        if request.node_id != own {
            return Err(Status::failed_precondition(format!(
                "node {own} has its address"
            )));
        }
        let key = request.key.parse::<VaultKey>();
        let key = key.map_err(|error| Status::invalid_argument(error.to_string()))?;
        let stored = KeyClient(&plane).store(own, &key).await;
        stored.map_err(Status::unavailable)?;
        tracing::debug!(key = %key.id(), "stored a vault key of another node");
        Ok(Response::new(wire::StoreVaultKeyResponse {}))
    }

    async fn send_vault_key(
        &self,
        request: Request<wire::SendVaultKeyRequest>,
    ) -> Result<Response<wire::SendVaultKeyResponse>, Status> {
        let plane = self.plane()?;
        let node = Sender::of(&request)?.node;
        let request = request.into_inner();
        let id = VaultKeyId(request.key_id);
        let key = plane.vault().ring().get(id).cloned();
        let key = key.ok_or_else(|| Status::not_found(format!("it lacks the key {id} too")))?;
        // The key is not in the response. A certificate from files names no node, so a removed one could claim any id.
        let stored = KeyClient(&plane).store(node, &key).await;
        stored.map_err(|cause| Status::unavailable(format!("node {node}: {cause}")))?;
        tracing::info!(node, key = %id, "sent a vault key to a member");
        Ok(Response::new(wire::SendVaultKeyResponse {}))
    }

    async fn describe_vault_keys(
        &self,
        _: Request<wire::DescribeVaultKeysRequest>,
    ) -> Result<Response<wire::DescribeVaultKeysResponse>, Status> {
        let plane = self.plane()?;
        Ok(Response::new(NodeKeys::of(plane.vault()).to_wire()))
    }
}
