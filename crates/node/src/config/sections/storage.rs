//! The sections `[storage]`, `[history]` and `[secrets]`.

use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use crate::config::duration::{Between, DAY};

/// Data storage.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Storage {
    /// Directory for this node alone; created if missing.
    #[schemars(length(min = 1))]
    #[default(PathBuf::from("./tandem-data"))]
    pub dir: PathBuf,
}

impl Storage {
    /// Returns the directory of the node's index of recordings.
    #[must_use]
    pub fn recording_index(&self) -> PathBuf {
        self.dir.join("recording-index")
    }
}

/// The history of changes.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct History {
    /// Compacts the history regularly, and drops older revisions on all nodes; `0s` keeps all. The leader's value counts.
    #[serde(with = "Between::<0, { 100 * 365 * DAY }>")]
    pub retention: Duration,
}

/// The key that encrypts passwords and PINs: 32 bytes, the same on all nodes of a cluster.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Secrets {
    /// File with the key, created with mode 0600 at the first start; by default `vault.key` in the storage directory.
    #[schemars(length(min = 1))]
    pub key_file: Option<PathBuf>,
    /// Environment variable with the key as 64 hexadecimal digits, instead of a file.
    #[schemars(length(min = 1))]
    pub key_env: Option<String>,
    /// Starts although the key is not the one of the stored data. Stored passwords, PINs and recordings are then lost.
    pub accept_new_key: bool,
}
