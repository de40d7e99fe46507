//! The provider's public keys on disk, so that people stay signed in when a node starts while the provider is away.

use std::{fs, io};

use openidconnect::core::CoreJsonWebKeySet;
use serde::{Deserialize, Serialize};

use crate::settings::Settings;

#[derive(Serialize, Deserialize)]
struct Saved {
    issuer: String,
    keys: CoreJsonWebKeySet,
}

/// `None` if the file is missing, damaged, or of another issuer. The next successful fetch replaces such a file.
pub(crate) fn load(settings: &Settings) -> Option<CoreJsonWebKeySet> {
    let saved: Saved = serde_json::from_slice(&fs::read(&settings.key_file).ok()?).ok()?;
    (saved.issuer == settings.issuer.as_str()).then_some(saved.keys)
}

/// Blocks until the file is durable.
pub(crate) fn save(settings: &Settings, keys: CoreJsonWebKeySet) -> io::Result<()> {
    let issuer = settings.issuer.as_str().to_owned();
    let content = serde_json::to_vec(&Saved { issuer, keys })?;
    tandem_disk::replace(&settings.key_file, &content)
}
