//! Gets the vault keys that this node lacks because it has missed a rotation.
//!
//! A *vault key* encrypts the secrets in the log, and is never in the log itself. The *ring* is the set of this node's
//! keys.

use std::time::Duration;

use futures::{StreamExt as _, stream};
use tandem_control_plane::{ControlPlane, MembershipError, NodeId};
use tandem_model::VaultKeyId;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::client::KeyClient;

/// How many members are asked at once: all voters of a large cluster.
const MAX_OPEN_REQUESTS: usize = 5;

/// The pause after a failure to get or to store a key.
const RETRY_DELAY: Duration = Duration::from_millis(250);

/// Fetches each missing key, and stores the node's keys after each rotation. Runs until it is aborted.
pub(super) async fn keep_keys(
    plane: ControlPlane,
    mut changes: watch::Receiver<Option<VaultKeyId>>,
) {
    let vault = plane.vault();
    let mut saved = None;
    loop {
        changes.mark_unchanged();
        if let Some(key) = vault.holder().wanted() {
            fetch(&plane, key).await;
            // A change of the ring ends the pause.
            let _ = timeout(RETRY_DELAY, changes.changed()).await;
            continue;
        }
        let key = vault.ring().rotations().key();
        if saved != key {
            saved = key;
            save(&plane).await;
        }
        if changes.changed().await.is_err() {
            return;
        }
    }
}

/// Asks the members for the earlier keys that the configured one opens. A node needs them if its configuration has only
/// the key of a rotation that it has missed.
pub async fn learn_former_keys(plane: &ControlPlane) {
    let client = KeyClient(plane);
    let holder = plane.vault().holder();
    let known = plane.vault().ring().keys().count();
    let answers = stream::iter(other_members(plane)).map(|node| client.describe(node));
    let mut answers = answers.buffer_unordered(MAX_OPEN_REQUESTS);
    while let Some(answer) = answers.next().await {
        if let Ok(keys) = answer {
            holder.open_former_keys(&keys.former, &plane.cluster_catalog());
        }
        if plane.vault().ring().keys().count() > known {
            return;
        }
    }
}

/// Checks that a node that is about to vote has not missed the last rotation, or has fetched its key since.
pub(crate) async fn check_stored(
    plane: &ControlPlane,
    node: NodeId,
) -> Result<(), MembershipError> {
    // A node without the first key is not admitted.
    let Some(key) = plane.cluster_catalog().rotations().key() else {
        return Ok(());
    };
    let cause = match KeyClient(plane).describe(node).await {
        Ok(keys) if keys.all.contains(&key) => return Ok(()),
        Ok(_) => "see `tandem vault status`".to_owned(),
        Err(cause) => cause,
    };
    Err(MembershipError::KeyMissing {
        node,
        key: "the vault key",
        cause,
    })
}

async fn fetch(plane: &ControlPlane, key: VaultKeyId) {
    let client = KeyClient(plane);
    let ask = |node| async move { (node, client.request(node, key).await) };
    let answers = stream::iter(other_members(plane)).map(ask);
    let mut answers = answers.buffer_unordered(MAX_OPEN_REQUESTS);
    while let Some((node, answer)) = answers.next().await {
        match answer {
            Ok(()) => return tracing::info!(node, %key, "received a missed vault key"),
            Err(cause) => tracing::debug!(node, %key, cause, "a member has not sent a vault key"),
        }
    }
}

/// The key itself is durable since this node received it, so a failure here loses nothing.
pub(super) async fn save(plane: &ControlPlane) {
    let vault = plane.vault().clone();
    if let Ok(Err(error)) = spawn_blocking(move || vault.holder().save()).await {
        tracing::warn!(%error, "the key file still has the former vault key: see `tandem vault export`");
    }
}

/// The voters first, because a majority of them has each key.
fn other_members(plane: &ControlPlane) -> Vec<NodeId> {
    let mut members: Vec<_> = plane.status().members.into_iter().collect();
    members.sort_by_key(|(_, member)| !member.is_voter);
    let ids = members.into_iter().map(|(node, _)| node);
    ids.filter(|node| *node != plane.node_id()).collect()
}
