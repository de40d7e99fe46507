//! Answers other members' requests about vault keys.

use tandem_control_plane::{ControlPlane, VaultKey};
use tandem_model::VaultKeyId;
use tandem_trust::check_sender;
use tandem_wire::internal as wire;
use tandem_wire::internal::vault_keys_server::VaultKeys;
use tonic::{Request, Response, Status};

use super::client::{KeyClient, NodeKeys};

/// The gRPC service `VaultKeys`.
pub struct VaultKeysService {
    plane: ControlPlane,
}

impl VaultKeysService {
    pub(super) fn new(plane: ControlPlane) -> Self {
        Self { plane }
    }
}

#[tonic::async_trait]
impl VaultKeys for VaultKeysService {
    async fn store_vault_key(
        &self,
        request: Request<wire::StoreVaultKeyRequest>,
    ) -> Result<Response<wire::StoreVaultKeyResponse>, Status> {
        let request = request.into_inner();
        let own = self.plane.node_id();
        if request.node_id != own {
            return Err(Status::failed_precondition(format!(
                "node {own} has its address"
            )));
        }
        let key = request.key.parse::<VaultKey>();
        let key = key.map_err(|error| Status::invalid_argument(error.to_string()))?;
        let stored = KeyClient(&self.plane).store(own, &key).await;
        stored.map_err(Status::unavailable)?;
        tracing::debug!(key = %key.id(), "stored a vault key of another node");
        Ok(Response::new(wire::StoreVaultKeyResponse {}))
    }

    async fn send_vault_key(
        &self,
        request: Request<wire::SendVaultKeyRequest>,
    ) -> Result<Response<wire::SendVaultKeyResponse>, Status> {
        check_sender(&request, request.get_ref().node_id)?;
        let request = request.into_inner();
        let id = VaultKeyId(request.key_id);
        let key = self.plane.vault().ring().get(id).cloned();
        let key = key.ok_or_else(|| Status::not_found(format!("it lacks the key {id} too")))?;
        // The key is not in the response. A certificate from files names no node, so a removed one could claim any id.
        let stored = KeyClient(&self.plane).store(request.node_id, &key).await;
        stored
            .map_err(|cause| Status::unavailable(format!("node {}: {cause}", request.node_id)))?;
        tracing::info!(node = request.node_id, key = %id, "sent a vault key to a member");
        Ok(Response::new(wire::SendVaultKeyResponse {}))
    }

    async fn describe_vault_keys(
        &self,
        _: Request<wire::DescribeVaultKeysRequest>,
    ) -> Result<Response<wire::DescribeVaultKeysResponse>, Status> {
        Ok(Response::new(NodeKeys::of(self.plane.vault()).to_wire()))
    }
}
