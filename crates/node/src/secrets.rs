//! Loads and checks the *vault key*, which encrypts passwords, PINs and recordings.
//!
//! A node starts with one configured key. A *rotation* makes a new key for the cluster, and the *ring* has all keys
//! that this node knows. A start fails if the ring does not fit the data, unless `secrets.accept_new_key` is set.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};

use anyhow::{Context as _, Result, bail, ensure};
use tandem_control_plane::{ControlPlane, KeyFiles, Vault};
use tandem_membership::vault_keys::{VaultKeys, learn_former_keys};
use tandem_model::VaultKeyId;
use tokio::time::sleep;

use crate::config::Config;

/// The *note*: a file in the log's directory with the id of the key that the node last ran with.
const KEY_CHECK: &str = "vault-key-check";

/// Begins the note of a restored backup.
const RESTORED: &str = "restored ";

/// The file in `storage.dir` with the keys of rotations, sealed by the configured one.
const KEY_RING: &str = "vault.keys";

/// How often a node with `secrets.accept_new_key` checks whether it can replace a lost key.
const LOST_KEY_INTERVAL: Duration = Duration::from_millis(250);

const IF_LOST: &str = "If the key is lost for good, start once with secrets.accept_new_key = true, and set all \
                       passwords and PINs again. The API keys of the log are lost too, so add one to [api.keys]";

/// Loads the key for secrets from the environment variable that the configuration names, or else from its file.
/// A missing file is created, unless the node has data that needs the former key. Adds the keys of rotations.
///
/// # Errors
/// The key is invalid, is missing, or cannot be read.
pub fn vault(config: &Config) -> Result<Vault> {
    let vault = configured_vault(config)?;
    // A file that the operator has named may be shared with other nodes, or be written by a deployment.
    let is_own = config.secrets.key_file.is_none() && config.secrets.key_env.is_none();
    let ring = config.storage.dir.join(KEY_RING);
    let files = KeyFiles {
        ring: ring.clone(),
        own_key: is_own.then(|| config.key_file()),
    };
    vault
        .holder()
        .load(files)
        .with_context(|| ring.display().to_string())?;
    Ok(vault)
}

fn configured_vault(config: &Config) -> Result<Vault> {
    if let Some(name) = &config.secrets.key_env {
        let text = std::env::var(name).with_context(|| {
            format!("secrets.key_env is {name:?}: set this environment variable")
        })?;
        return Vault::from_hex(&text).with_context(|| format!("the key in {name}"));
    }
    let file = config.key_file();
    // The log writes `identity` when it is first opened.
    let has_data = config.log_dir().join("identity").exists();
    ensure!(
        file.exists() || !has_data || config.secrets.accept_new_key,
        "the vault key {} is missing, but storage.dir has data: copy the key from another node or from your backup. {IF_LOST}",
        file.display()
    );
    Vault::open_or_create(&file).with_context(|| format!("the key file {}", file.display()))
}

/// Checks that the node's key is the one of its data, and notes it for the next start.
///
/// # Errors
/// The key is another one, or the note cannot be written.
pub async fn check_key(config: &Config, plane: &ControlPlane) -> Result<()> {
    let path = config.log_dir().join(KEY_CHECK);
    let note = fs::read_to_string(&path).unwrap_or_default();
    if !fits(plane, &note) {
        learn_former_keys(plane).await;
    }
    if !fits(plane, &note) && !config.secrets.accept_new_key {
        bail!(wrong_key(config, plane, &note));
    }
    let own = format!("{}\n", plane.vault().key_id());
    if note == own {
        return Ok(());
    }
    write_note(&path, &own).with_context(|| path.display().to_string())
}

/// Notes the key of a restored backup, so that a start with another key can name it.
///
/// # Errors
/// The note cannot be written.
pub(crate) fn note_restored_key(config: &Config, key: VaultKeyId) -> io::Result<()> {
    write_note(
        &config.log_dir().join(KEY_CHECK),
        &format!("{RESTORED}{key}\n"),
    )
}

/// With `secrets.accept_new_key`, puts the node's key in use if the one of the last rotation is lost. Ends when the node
/// has the key in use, which may also come from a member.
pub async fn replace_lost_key(plane: ControlPlane, keys: Arc<VaultKeys>) {
    let Some(lost) = plane.vault().ring().missing() else {
        return;
    };
    while plane.vault().ring().missing() == Some(lost) {
        if keys.replace_lost(lost).await {
            return tracing::warn!(%lost, "the vault key is lost, and was replaced: set all passwords and PINs again");
        }
        sleep(LOST_KEY_INTERVAL).await;
    }
}

/// Whether the node's keys fit its data. After a rotation the ring decides, and else the note and the stored secrets
/// do.
fn fits(plane: &ControlPlane, note: &str) -> bool {
    let ring = plane.vault().ring();
    let has = |key| ring.get(key).is_some();
    let rotations = ring.rotations();
    if let Some(key) = rotations.key() {
        // A member that has missed a rotation gets the key from the others.
        let has_peers = plane.status().members.len() > 1;
        return has(key) || (has_peers && rotations.keys().any(has));
    }
    let noted = noted_key(note);
    if noted == Some(plane.vault().key_id()) {
        return true;
    }
    // A restored backup is bound to no key. A node that has not joined yet may still change its key.
    let is_unbound = note.starts_with(RESTORED)
        || noted.is_none_or(has)
        || plane.status().last_log_index.is_none();
    // Stored secrets decide. A catalog without any cannot show a changed key, so the note decides then.
    plane
        .vault()
        .opens_any(&plane.cluster_catalog())
        .unwrap_or(is_unbound)
}

fn wrong_key(config: &Config, plane: &ControlPlane, note: &str) -> String {
    let source = match &config.secrets.key_env {
        Some(name) => name.clone(),
        None => config.key_file().display().to_string(),
    };
    let ring = plane.vault().ring();
    let remedy = match ring.rotations().key().or(noted_key(note)) {
        Some(needed) => format!(
            "the data needs {needed}: use that key, which `tandem vault export {needed}` prints on a node that has it"
        ),
        None => "the data needs the key of the other nodes, or the former one".to_owned(),
    };
    let own = ring.configured().id();
    format!(
        "the vault key in {source} is not the one of the data in storage.dir. Its id is {own}, and {remedy}. {IF_LOST}"
    )
}

fn noted_key(note: &str) -> Option<VaultKeyId> {
    note.trim_start_matches(RESTORED).trim_end().parse().ok()
}

fn write_note(path: &Path, note: &str) -> io::Result<()> {
    fs::write(path, note)?;
    fs::File::open(path)?.sync_all()
}

/// As [`vault`], but a missing file is an error.
pub(crate) fn existing_vault(config: &Config) -> Result<Vault> {
    let file = config.key_file();
    ensure!(
        config.secrets.key_env.is_some() || file.exists(),
        "the key file {} is missing: copy it from a node",
        file.display()
    );
    vault(config)
}
