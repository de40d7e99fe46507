//! Requests about vault keys to other members.
//!
//! A *vault key* encrypts (*seals*) the secrets in the log. A node has several after the key has been rotated.

use std::net::SocketAddr;
use std::time::Duration;

use tandem_control_plane::{ControlPlane, NodeId, Vault, VaultKey};
use tandem_model::{Sealed, VaultKeyId};
use tandem_peers::{PeerChannel, is_unanswered};
use tandem_wire::internal as wire;
use tandem_wire::internal::vault_keys_client::VaultKeysClient;
use tokio::task::spawn_blocking;
use tonic::{Response, Status};

/// How long a member may take to answer. It covers a new connection between continents.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// The keys of one node.
#[derive(Clone, Debug)]
pub struct NodeKeys {
    /// The key that it seals with.
    pub used: VaultKeyId,
    /// The key in its key file or environment.
    pub configured: VaultKeyId,
    /// All of its keys.
    pub all: Vec<VaultKeyId>,
    /// The replaced keys in its log, each with the id of the key that seals it, the oldest first.
    pub(super) former: Vec<(VaultKeyId, Sealed)>,
}

impl NodeKeys {
    pub(super) fn of(vault: &Vault) -> Self {
        let ring = vault.ring();
        let rotations = ring.rotations().all().iter();
        let former = rotations.filter_map(|one| Some((one.key, one.sealed_former.clone()?)));
        Self {
            used: ring.in_use().newest().id(),
            configured: ring.configured().id(),
            all: ring.keys().map(VaultKey::id).collect(),
            former: former.collect(),
        }
    }

    pub(super) fn to_wire(&self) -> wire::DescribeVaultKeysResponse {
        let former = self
            .former
            .iter()
            .map(|(successor, key)| wire::FormerVaultKey {
                successor_id: successor.0,
                sealed: key.0.to_vec().into(),
            });
        wire::DescribeVaultKeysResponse {
            key_ids: self.all.iter().map(|id| id.0).collect(),
            used_key_id: self.used.0,
            configured_key_id: self.configured.0,
            former_keys: former.collect(),
        }
    }

    fn from_wire(message: wire::DescribeVaultKeysResponse) -> Self {
        let former = message
            .former_keys
            .into_iter()
            .map(|key| (VaultKeyId(key.successor_id), Sealed::new(key.sealed)));
        Self {
            used: VaultKeyId(message.used_key_id),
            configured: VaultKeyId(message.configured_key_id),
            all: message.key_ids.into_iter().map(VaultKeyId).collect(),
            former: former.collect(),
        }
    }
}

/// Reaches members, also this node, only at their address in the log. Errors are texts for the operator.
#[derive(Clone, Copy)]
pub(super) struct KeyClient<'a>(pub(super) &'a ControlPlane);

impl KeyClient<'_> {
    /// Returns when the key is on the member's disk.
    pub(super) async fn store(self, node: NodeId, key: &VaultKey) -> Result<(), String> {
        if node == self.0.node_id() {
            let vault = self.0.vault().clone();
            let key = key.clone();
            let staged = spawn_blocking(move || vault.holder().stage(&key)).await;
            let staged = staged.map_err(|error| error.to_string())?;
            return staged.map_err(|error| format!("storage.dir: {error}"));
        }
        if self.is_exposed(node) {
            tracing::warn!(node, key = %key.id(), "a vault key is sent without TLS, because of cluster.insecure");
        }
        let request = wire::StoreVaultKeyRequest {
            key: self.0.reveal_to(node, key),
            node_id: node,
        };
        self.call(node, REQUEST_TIMEOUT, |mut client| async move {
            client.store_vault_key(request).await
        })
        .await?;
        Ok(())
    }

    /// Asks a member to store one of its keys at this node.
    pub(super) async fn request(self, node: NodeId, key: VaultKeyId) -> Result<(), String> {
        let request = wire::SendVaultKeyRequest { key_id: key.0 };
        // The member makes a request of its own.
        self.call(node, 2 * REQUEST_TIMEOUT, |mut client| async move {
            client.send_vault_key(request).await
        })
        .await?;
        Ok(())
    }

    pub(super) async fn describe(self, node: NodeId) -> Result<NodeKeys, String> {
        if node == self.0.node_id() {
            return Ok(NodeKeys::of(self.0.vault()));
        }
        let request = wire::DescribeVaultKeysRequest {};
        self.call(node, REQUEST_TIMEOUT, |mut client| async move {
            client.describe_vault_keys(request).await
        })
        .await
        .map(NodeKeys::from_wire)
    }

    /// Whether the link to a member leaves this host without TLS.
    pub(super) fn is_exposed(self, node: NodeId) -> bool {
        let peers = self.0.peers();
        node != self.0.node_id()
            && peers.trust().is_none()
            && peers
                .address(node)
                .is_some_and(|address| !is_loopback(&address))
    }

    async fn call<T, F>(
        self,
        node: NodeId,
        time_limit: Duration,
        request: impl FnOnce(VaultKeysClient<PeerChannel>) -> F,
    ) -> Result<T, String>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let request = |channel| request(VaultKeysClient::new(channel));
        match self.0.peers().call_within(node, time_limit, request).await {
            Ok(reply) => Ok(reply),
            Err(status) if is_unanswered(&status) => Err("it does not answer".to_owned()),
            Err(status) => Err(status.message().to_owned()),
        }
    }
}

fn is_loopback(address: &str) -> bool {
    let socket = address.parse::<SocketAddr>();
    socket.is_ok_and(|socket| socket.ip().is_loopback()) || address.starts_with("localhost:")
}
