//! The vault key: its status, and its rotation.
//!
//! The *vault key* encrypts (*seals*) the secrets in the log, such as passwords and PINs. A *rotation* replaces the
//! key, and then seals all secrets again in batches.

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{Command, Event, Rotations, VaultEvent};
use tandem_control_plane::{ControlPlane, NodeId, Receipt, Vault};
use tandem_membership::vault_keys::{NodeKeys, VaultKeys};
use tandem_model::VaultKeyId;
use tandem_wire::admin as wire;

/// The methods that show and replace the vault key.
#[derive(Clone)]
pub(crate) struct VaultService {
    plane: ControlPlane,
    commands: Commands,
    keys: Arc<VaultKeys>,
}

impl VaultService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            keys: Arc::clone(&handles.membership.vault_keys),
        }
    }

    pub(crate) async fn get_vault_status(
        &self,
        context: &Context,
        request: wire::GetVaultStatusRequest,
    ) -> Outcome<wire::GetVaultStatusResponse> {
        context.caller.check(Grant::SipRead)?;
        let nodes = self.keys.of_members().await;
        let catalog = self.plane.cluster_catalog();
        let rotations = catalog.rotations();
        let key = rotations
            .key()
            .unwrap_or_else(|| self.plane.vault().key_id());
        let mut status = wire::GetVaultStatusResponse {
            key_id: key.to_string(),
            resealing: rotations.is_resealing(),
            keys: keys(rotations, key),
            nodes: nodes.into_iter().map(node).collect(),
            secrets: None,
        };
        if request.count_secrets {
            status.secrets = Some(on_blocking_thread(self, Self::count_secrets).await?);
        }
        Ok(Answer::at(catalog.revision(), status))
    }

    fn count_secrets(&self) -> wire::SecretCounts {
        let vault = self.plane.vault();
        let in_use = vault.ring().in_use().clone();
        let mut counts = wire::SecretCounts::default();
        for (kind, _, sealed) in self.plane.cluster_catalog().secrets() {
            // A gateway cannot tell which voters' key has sealed a secret.
            if Vault::is_sealed_for_voters(sealed) && !self.plane.is_trusted(self.plane.node_id()) {
                continue;
            }
            if in_use.is_current(kind, sealed) {
                counts.current += 1;
            } else if vault.opens(kind, sealed) {
                counts.earlier += 1;
            } else {
                counts.unopened += 1;
            }
        }
        counts
    }

    pub(crate) async fn rotate_vault_key(
        &self,
        context: &Context,
        _: wire::RotateVaultKeyRequest,
    ) -> Outcome<wire::RotateVaultKeyResponse> {
        self.commands.check_operator(&context.caller)?;
        let event_id = context.event_id.as_ref();
        if event_id.is_some_and(|id| self.plane.has_recorded(id)) {
            // A repeat needs no key. Its command is never decided, and only fetches the recorded envelope.
            let receipt = self
                .commands
                .execute(context, Command::All(Vec::new()))
                .await?;
            return self.rotated(&receipt, Vec::new());
        }
        let staged = self.keys.stage().await;
        let staged = staged.map_err(|error| ApiError::not_applied(error.to_string()))?;
        let receipt = self.commands.execute(context, staged.command()).await?;
        // The operator may copy the key file as soon as the response arrives.
        self.keys.save().await;
        self.rotated(&receipt, staged.warnings().to_vec())
    }

    fn rotated(
        &self,
        receipt: &Receipt,
        warnings: Vec<String>,
    ) -> Outcome<wire::RotateVaultKeyResponse> {
        let rotation = receipt.envelope.events.first().and_then(Event::rotation);
        let rotation = rotation.ok_or_else(used_for_another_request)?;
        let response = wire::RotateVaultKeyResponse {
            key_id: rotation.key.to_string(),
            former_key_id: rotation.former.to_string(),
            revision: receipt.revision.0,
            resealing: self.plane.cluster_catalog().rotations().is_resealing(),
            warnings,
        };
        Ok(Answer::at(receipt.revision, response))
    }
}

fn used_for_another_request() -> ApiError {
    let text = "this idempotency key was used for another request: send a new key";
    ApiError::new(Code::AlreadyExists, text).with("reason", "idempotency-key-used")
}

fn keys(rotations: &Rotations, in_use: VaultKeyId) -> Vec<wire::VaultKey> {
    let lineage = rotations.lineage(in_use);
    let mut ids = vec![in_use];
    for id in rotations.keys().rev() {
        // A key comes into use a second time if its successor was lost.
        if !ids.contains(&id) {
            ids.push(id);
        }
    }
    let key = |id: VaultKeyId| {
        let rotation = rotations.all().iter().rfind(|rotation| rotation.key == id);
        let state = match lineage.iter().position(|known| *known == id) {
            Some(0) => "in-use",
            Some(_) => "replaced",
            None => "lost",
        };
        wire::VaultKey {
            id: id.to_string(),
            used_since: rotation.map(|rotation| timestamp(rotation.at)),
            state: state.to_owned(),
        }
    };
    ids.into_iter().map(key).collect()
}

fn node((node_id, keys): (NodeId, Result<NodeKeys, String>)) -> wire::VaultNode {
    match keys {
        Ok(keys) => wire::VaultNode {
            node_id,
            key_id: keys.used.to_string(),
            configured_key_id: keys.configured.to_string(),
            key_ids: keys.all.iter().map(ToString::to_string).collect(),
            error: String::new(),
        },
        Err(error) => wire::VaultNode {
            node_id,
            error,
            ..wire::VaultNode::default()
        },
    }
}

/// A step of a rotation for watchers.
pub(crate) fn change(event: &VaultEvent) -> wire::VaultChange {
    match event {
        VaultEvent::KeyRotated { rotation, .. } => wire::VaultChange {
            key_id: rotation.key.to_string(),
            resealed_secrets: 0,
        },
        VaultEvent::SecretsResealed { secrets, .. } => wire::VaultChange {
            key_id: String::new(),
            resealed_secrets: u32::try_from(secrets.len()).unwrap_or(u32::MAX),
        },
    }
}

/// A step of a rotation for the history.
pub(crate) fn history_change(event: &VaultEvent) -> wire::ObjectChange {
    let field = match event {
        VaultEvent::KeyRotated { rotation, .. } => wire::FieldChange {
            path: "key_id".to_owned(),
            before: format!("\"{}\"", rotation.former),
            after: format!("\"{}\"", rotation.key),
        },
        VaultEvent::SecretsResealed { secrets, .. } => wire::FieldChange {
            path: "resealed_secrets".to_owned(),
            before: String::new(),
            after: secrets.len().to_string(),
        },
    };
    wire::ObjectChange {
        action: "update".to_owned(),
        kind: "vault".to_owned(),
        fields: vec![field],
        ..wire::ObjectChange::default()
    }
}
