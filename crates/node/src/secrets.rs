//! The key that encrypts passwords, PINs and recordings.

use anyhow::{Context as _, Result, ensure};
use tandem_control_plane::Vault;

use crate::config::Config;

/// Loads the key for secrets from the environment variable that the configuration names, or else from its file.
/// A missing file is created.
///
/// # Errors
/// The key is invalid, or cannot be read.
pub fn vault(config: &Config) -> Result<Vault> {
    if let Some(name) = &config.secrets.key_env {
        let text = std::env::var(name).with_context(|| {
            format!("secrets.key_env is {name:?}: set this environment variable")
        })?;
        return Vault::from_hex(&text).with_context(|| format!("the key in {name}"));
    }
    let file = config.key_file();
    Vault::open_or_create(&file).with_context(|| format!("the key file {}", file.display()))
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
