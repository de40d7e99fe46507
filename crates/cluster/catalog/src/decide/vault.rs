//! Decides the steps of a rotation of the *vault key*, which encrypts (*seals*) the secrets in the log.
//!
//! The first step switches the key, replaces all PIN tags (keyed digests of PINs) and seals a first batch of secrets
//! again. Each further step seals another batch.
//!
//! This crate has no keys. So the events made here still carry the old tags and ciphertexts, and [`crate::Resealing`]
//! replaces them before they are recorded.

use tandem_model::PinInput;

use crate::vault::{RESEALED_TOGETHER, Rotation, SecretId, VaultCommand, VaultEvent};
use crate::{ClusterCatalog, Event, ProjectCatalog, Refusal};

pub(super) fn events(
    catalog: &ClusterCatalog,
    command: &VaultCommand,
) -> Result<Vec<Event>, Refusal> {
    let rotations = catalog.rotations();
    match command {
        VaultCommand::Rotate(rotation) => rotate(catalog, rotation),
        VaultCommand::Reseal {
            key,
            secrets,
            is_last,
        } if rotations.key() == Some(*key) && rotations.is_resealing() => {
            Ok(vec![resealed(catalog, secrets, *is_last)])
        }
        VaultCommand::Reseal { .. } => Ok(Vec::new()),
    }
}

fn rotate(catalog: &ClusterCatalog, rotation: &Rotation) -> Result<Vec<Event>, Refusal> {
    // The rotation carries its former key, encrypted with the new one. If that is not the key in use, the secrets in
    // the history that the key in use has sealed could no longer be decrypted.
    if let Some(key) = catalog
        .rotations()
        .key()
        .filter(|key| *key != rotation.former)
    {
        return Err(Refusal::Conflict {
            other: key.to_string(),
            text: format!(
                "another rotation has just made {key} the vault key: see `tandem vault status`"
            ),
        });
    }
    let rules = catalog
        .of_each_project()
        .flat_map(ProjectCatalog::dispatch_rules);
    let rule_tags = rules.filter_map(|rule| Some((rule.id.clone(), rule.spec.pin.as_ref()?.tag)));
    let test_tags = catalog
        .of_each_project()
        .flat_map(|catalog| catalog.policy_tests().iter())
        .filter_map(|test| match test.pin {
            PinInput::Entered(tag) => Some(tag),
            PinInput::NotAsked | PinInput::Skipped => None,
        });
    let rotated = VaultEvent::KeyRotated {
        rotation: rotation.clone(),
        rule_tags: rule_tags.collect(),
        test_tags: test_tags.collect(),
    };
    let mut ids = catalog.secret_ids();
    let first: Vec<_> = ids.by_ref().take(RESEALED_TOGETHER).collect();
    let is_last = ids.next().is_none();
    Ok(vec![
        Event::Vault(Box::new(rotated)),
        resealed(catalog, &first, is_last),
    ])
}

fn resealed(catalog: &ClusterCatalog, ids: &[SecretId], is_last: bool) -> Event {
    let secrets = ids.iter().filter_map(|id| {
        let sealed = catalog.owner_of(id)?.secret(id.kind)?.clone();
        Some((id.clone(), sealed))
    });
    Event::Vault(Box::new(VaultEvent::SecretsResealed {
        secrets: secrets.collect(),
        is_last,
    }))
}
