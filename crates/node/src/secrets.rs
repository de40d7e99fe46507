//! The key that encrypts passwords, PINs and recordings.

use std::fs;

use anyhow::{Context as _, Result, ensure};
use tandem_control_plane::{ControlPlane, Vault};

use crate::config::Config;

/// The *note*: a file in the log's directory with the check value of the key that the node last ran with.
const KEY_CHECK: &str = "vault-key-check";

const IF_LOST: &str = "If the key is lost for good, start once with secrets.accept_new_key = true, and set all \
                       passwords and PINs again";

/// Loads the key for secrets from the environment variable that the configuration names, or else from its file.
/// A missing file is created, unless the node has data that needs the former key.
///
/// # Errors
/// The key is invalid, is missing, or cannot be read.
pub fn vault(config: &Config) -> Result<Vault> {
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
pub fn check_key(config: &Config, plane: &ControlPlane) -> Result<()> {
    let path = config.log_dir().join(KEY_CHECK);
    let noted = fs::read_to_string(&path).unwrap_or_default();
    let own = format!("{:016x}\n", plane.vault().key_check());
    if noted == own {
        return Ok(());
    }
    // A restored backup has no note. A node that has not joined yet may still change its key.
    let is_unbound = noted.len() != own.len() || plane.status().last_log_index.is_none();
    // Stored secrets decide. A catalog without any cannot show a changed key, so the note decides then.
    let fits = plane
        .vault()
        .opens_any(&plane.catalog())
        .unwrap_or(is_unbound);
    let source = match &config.secrets.key_env {
        Some(name) => name.clone(),
        None => config.key_file().display().to_string(),
    };
    ensure!(
        fits || config.secrets.accept_new_key,
        "the vault key in {source} is not the one of the data in storage.dir: use the key of the other nodes, or the former one. {IF_LOST}"
    );
    fs::write(&path, own)
        .and_then(|()| fs::File::open(&path)?.sync_all())
        .with_context(|| path.display().to_string())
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
