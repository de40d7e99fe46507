//! Decides a command so that its envelope has only secrets of the vault key in use.
//!
//! The vault key encrypts (*seals*) secrets, and a rotation replaces it. A command may have been sealed before a
//! rotation, or by a node that has not applied it yet. So its secrets are *resealed* with the catalog's key before the
//! decision, and those of the resulting events after it.

use std::borrow::Cow;

use tandem_catalog::{
    ClusterCatalog, Command, Envelope, Event, Facts, ProjectCatalog, Refusal, Resealing, Rotations,
    SecretKind, decide,
};
use tandem_consensus::NotApplied;

use crate::Vault;

/// Why a command has no envelope.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub(crate) enum Undecidable {
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error(transparent)]
    NotApplied(NotApplied),
}

/// As [`decide`]. The key is that of `cluster`, which may have a rotation that this node has not applied yet.
pub(crate) fn decide_sealed(
    vault: &Vault,
    cluster: &ClusterCatalog,
    command: &Command,
    facts: Facts,
) -> Result<Envelope, Undecidable> {
    let catalog = &cluster.view_or_closed(facts.actor.project);
    let mut command = resealed(vault, cluster.rotations(), catalog, command);
    if matches!(*command, Command::Transaction(_))
        && let Command::Transaction(transaction) = command.to_mut()
    {
        for (project, part) in &mut transaction.parts {
            let catalog = cluster.view_or_closed(*project);
            vault.resealing(cluster.rotations(), &catalog, |resealing| {
                resealing.command(part)
            });
        }
    }
    let mut envelope = decide(cluster, &command, facts)?;
    let mut rotations = cluster.rotations().clone();
    for event in &envelope.events {
        if let Event::Vault(event) = event {
            rotations.fold(event);
        }
    }
    let Some(key) = rotations.key() else {
        return Ok(envelope);
    };
    match vault.ring().lineage(&rotations) {
        Some(lineage) => Resealing::new(catalog, &lineage).events(cluster, &mut envelope.events),
        None if envelope.events.iter().any(needs_key) => {
            return Err(Undecidable::NotApplied(NotApplied::VaultKeyMissing { key }));
        }
        None => {}
    }
    Ok(envelope)
}

/// The command with its secrets resealed by the last key of `rotations`, so that they can be compared with the stored ones.
pub(crate) fn resealed<'a>(
    vault: &Vault,
    rotations: &Rotations,
    catalog: &ProjectCatalog,
    command: &'a Command,
) -> Cow<'a, Command> {
    let mut command = Cow::Borrowed(command);
    vault.resealing(rotations, catalog, |resealing| {
        resealing.command(command.to_mut())
    });
    command
}

fn needs_key(event: &Event) -> bool {
    if let Event::InProject(_, local) = event {
        return needs_key(local);
    }
    let mut kinds = SecretKind::ALL.into_iter();
    kinds.any(|kind| event.secret(kind).is_some())
        || matches!(event, Event::Vault(_) | Event::PolicyTestsSet(_))
}
