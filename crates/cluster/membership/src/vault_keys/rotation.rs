//! The leader's part in replacing the *vault key*, which encrypts (*seals*) the secrets in the log.
//!
//! A rotation has three steps. The leader *stages* the new key: it stores it on the disks of the members. A command in
//! the log then puts the key in use. Last, the leader seals the stored secrets again with it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use tandem_catalog::{Actor, Command, RESEALED_TOGETHER, Rotation, VaultCommand};
use tandem_control_plane::{ControlPlane, ExecuteError, NodeId, Role, VaultKey};
use tandem_model::VaultKeyId;
use tokio::sync::MutexGuard;
use tokio::time::{sleep, timeout};

use super::client::KeyClient;

/// The actor of the revisions that nobody has requested.
const ACTOR: &str = "tandem-vault";

/// How long other members are awaited after a majority of the voters has the key. A forwarded write has only 3 s, and
/// a member that is late fetches the key itself.
const STRAGGLER_TIMEOUT: Duration = Duration::from_millis(500);

/// How often a node with an unfinished rotation checks whether it leads.
const LEAD_INTERVAL: Duration = Duration::from_millis(250);

/// A key that a majority of the voters has on disk. No other key is staged by this node until it is dropped.
pub struct Staged<'a> {
    rotation: Rotation,
    warnings: Vec<String>,
    _rotating: MutexGuard<'a, ()>,
}

impl Staged<'_> {
    /// The command that puts the key in use.
    #[must_use]
    pub fn command(&self) -> Command {
        Command::Vault(VaultCommand::Rotate(self.rotation.clone()))
    }

    /// The members that lack the key, and those that have got it without TLS.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }
}

/// Why a rotation cannot begin.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotStaged {
    /// The new key must seal the one in use.
    #[error("this node has not received the vault key {0} yet: see `tandem vault status`")]
    KeyMissing(VaultKeyId),
    /// The loss of a minority of the voters could lose the key.
    #[error("the leader and a majority of the voters must store the new vault key: {}", .0.join("; "))]
    NoMajority(Vec<String>),
}

pub(super) async fn stage_new_key<'a>(
    plane: &ControlPlane,
    rotating: MutexGuard<'a, ()>,
) -> Result<Staged<'a>, NotStaged> {
    if let Some(missing) = plane.vault().ring().missing() {
        return Err(NotStaged::KeyMissing(missing));
    }
    let former = plane.vault().key();
    let joins_by_token = plane
        .cluster_catalog()
        .joining()
        .enrolments()
        .next()
        .is_some();
    let key = if joins_by_token || former.is_for_voters() {
        VaultKey::random_for_voters()
    } else {
        VaultKey::random()
    };
    let warnings = stage(plane, &key).await?;
    let rotation = Rotation {
        key: key.id(),
        former: former.id(),
        sealed_former: Some(key.seal_key(&former)),
        at: tandem_telemetry::now(),
    };
    Ok(Staged {
        rotation,
        warnings,
        _rotating: rotating,
    })
}

/// Stores a key at the members. Returns the warnings for the operator.
async fn stage(plane: &ControlPlane, key: &VaultKey) -> Result<Vec<String>, NotStaged> {
    let client = KeyClient(plane);
    let members: Vec<_> = plane.status().members.into_keys().collect();
    let store = |node| async move { (node, client.store(node, key).await) };
    let mut open: FuturesUnordered<_> = members.iter().copied().map(store).collect();
    let silent = |node: &NodeId| (*node, "it does not answer".to_owned());
    let mut lacking: BTreeMap<_, _> = members.iter().map(silent).collect();
    let voters = voters(plane);
    let is_safe = |lacking: &BTreeMap<NodeId, String>| {
        let holders = voters.iter().filter(|node| !lacking.contains_key(node));
        2 * holders.count() > voters.len() && !lacking.contains_key(&plane.node_id())
    };
    while !is_safe(&lacking) {
        let Some((node, stored)) = open.next().await else {
            let causes = lacking
                .iter()
                .map(|(node, cause)| format!("node {node}: {cause}"));
            return Err(NotStaged::NoMajority(causes.collect()));
        };
        note(&mut lacking, node, stored);
    }
    let stragglers = async {
        while let Some((node, stored)) = open.next().await {
            note(&mut lacking, node, stored);
        }
    };
    // Those that have not answered by then stay in `lacking`.
    let _ = timeout(STRAGGLER_TIMEOUT, stragglers).await;
    tracing::debug!(key = %key.id(), lacking = lacking.len(), "staged a vault key");
    let late = lacking.iter().map(|(node, cause)| {
        format!(
            "node {node} has not stored the key ({cause}): it fetches the key with the rotation"
        )
    });
    let exposed = members.iter().filter(|node| client.is_exposed(**node)).map(|node| {
        format!("node {node} gets the key without TLS: if others can read that link, set up TLS and rotate again")
    });
    Ok(late.chain(exposed).collect())
}

fn note(lacking: &mut BTreeMap<NodeId, String>, node: NodeId, stored: Result<(), String>) {
    match stored {
        Ok(()) => lacking.remove(&node),
        Err(cause) => lacking.insert(node, cause),
    };
}

fn voters(plane: &ControlPlane) -> BTreeSet<NodeId> {
    let members = plane.status().members.into_iter();
    let voters = members.filter(|(_, member)| member.is_voter);
    voters.map(|(node, _)| node).collect()
}

pub(super) async fn replace_lost(plane: &ControlPlane, lost: VaultKeyId) -> bool {
    if plane.status().state != Role::Leader || !is_lost(plane, lost).await {
        return false;
    }
    let key = plane.vault().ring().configured().clone();
    let rotation = Rotation {
        key: key.id(),
        former: lost,
        sealed_former: None,
        at: tandem_telemetry::now(),
    };
    let command = Command::Vault(VaultCommand::Rotate(rotation));
    stage(plane, &key).await.is_ok() && plane.execute(Actor::new(ACTOR), command).await.is_ok()
}

/// A majority of the voters has stored each key, so it is lost if a majority lacks it and nobody else has it.
async fn is_lost(plane: &ControlPlane, key: VaultKeyId) -> bool {
    let client = KeyClient(plane);
    let voters = voters(plane);
    let members = plane.status().members.into_keys();
    let answers =
        join_all(members.map(|node| async move { (node, client.describe(node).await) })).await;
    let mut lacking_voters = 0;
    for (node, answer) in answers {
        match answer {
            Ok(keys) if keys.all.contains(&key) => return false,
            Ok(_) if voters.contains(&node) => lacking_voters += 1,
            Ok(_) | Err(_) => {}
        }
    }
    2 * lacking_voters > voters.len()
}

/// Seals the stored secrets again whenever this node leads and a rotation is unfinished, also one of a former leader.
/// Runs until it is aborted.
pub(super) async fn complete_rotations(plane: ControlPlane) {
    let mut changes = plane.vault().holder().changes();
    loop {
        changes.mark_unchanged();
        if !plane.cluster_catalog().rotations().is_resealing() {
            if changes.changed().await.is_err() {
                return;
            }
            continue;
        }
        if plane.status().state == Role::Leader
            && let Err(error) = reseal(&plane).await
        {
            tracing::debug!(%error, "sealing the secrets again was interrupted");
        }
        sleep(LEAD_INTERVAL).await;
    }
}

/// One pass is enough, because no change after the rotation stores a secret of an earlier key.
async fn reseal(plane: &ControlPlane) -> Result<(), ExecuteError> {
    let catalog = plane.cluster_catalog();
    let Some(key) = catalog.rotations().key() else {
        return Ok(());
    };
    let mut ids = catalog.secret_ids().peekable();
    // Ends early if another rotation has begun, which needs its own pass.
    while plane.cluster_catalog().rotations().key() == Some(key) {
        let secrets = ids.by_ref().take(RESEALED_TOGETHER).collect();
        let is_last = ids.peek().is_none();
        let command = Command::Vault(VaultCommand::Reseal {
            key,
            secrets,
            is_last,
        });
        plane.execute(Actor::new(ACTOR), command).await?;
        if is_last {
            tracing::info!(%key, "all secrets are encrypted with the new vault key");
            break;
        }
    }
    Ok(())
}
