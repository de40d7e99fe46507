//! The files in the data directory by which a node knows its cluster.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde::{Deserialize, Serialize};
use tandem_membership::enrolment::Secret;

use crate::config::LOG_DIR;

pub(super) const MEMBER_FILE: &str = "member.toml";
pub(super) const SECRET_FILE: &str = "node-secret";
pub(super) const ADMIN_KEY_FILE: &str = "admin.env";
/// Marks a log that has never had another member. It lies in the log's directory, and so ends with that log.
const SINGLE_NODE_FILE: &str = "single-node";
const APPLICATION_KEY_FILE: &str = "application.env";

/// The node's id in its cluster. The file is written last, so it also says that the node has joined.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct MemberFile {
    pub(super) cluster: String,
    pub(super) node: u64,
    /// Only for early and clear errors. The leader goes by its own record.
    pub(super) may_vote: bool,
    /// The CA that the node's last token of this cluster pins. It may have been replaced since.
    pub(super) token_authority: Option<String>,
}

/// The files of a node that founds or joins a cluster.
#[derive(Clone, Debug)]
pub struct NodeFiles {
    dir: PathBuf,
}

impl NodeFiles {
    /// The files in a data directory, which need not exist.
    #[must_use]
    pub fn new(dir: &Path) -> Self {
        Self {
            dir: dir.to_owned(),
        }
    }

    /// The file with the first API key of a cluster that was founded without `[api.keys]`.
    #[must_use]
    pub fn admin_key_path(&self) -> PathBuf {
        self.dir.join(ADMIN_KEY_FILE)
    }

    /// The file with the key for applications that `--init` has created.
    #[must_use]
    pub fn application_key_path(&self) -> PathBuf {
        self.dir.join(APPLICATION_KEY_FILE)
    }

    /// Writes the node's present URL into the files with the first keys, if they exist.
    ///
    /// # Errors
    /// A file cannot be read or written.
    pub fn update_url(&self, url: &str) -> Result<()> {
        const VARIABLE: &str = "export LIVEKIT_URL=";
        for path in [self.admin_key_path(), self.application_key_path()] {
            let text = String::from_utf8(read(&path)?.unwrap_or_default())?;
            let current = format!("{VARIABLE}{url}");
            if let Some(former) = text
                .lines()
                .find(|line| line.starts_with(VARIABLE) && *line != current)
            {
                self.write(&path, text.replace(former, &current).as_bytes())?;
            }
        }
        Ok(())
    }

    /// Notes whether the log is that of a single node, which `--init` may turn into a cluster.
    ///
    /// # Errors
    /// The mark cannot be written or removed.
    pub fn mark_single_node(&self, is_single: bool) -> Result<()> {
        match (self.is_single_node(), is_single) {
            (false, true) => self.write(&self.single_node_path(), b""),
            (true, false) => Ok(fs::remove_file(self.single_node_path())?),
            (true, true) | (false, false) => Ok(()),
        }
    }

    pub(super) fn is_single_node(&self) -> bool {
        self.single_node_path().exists()
    }

    pub(super) fn has_membership(&self) -> bool {
        self.member_path().exists()
    }

    /// Empty for a node that has neither founded a cluster nor joined one.
    pub(crate) fn cluster_name(&self) -> Result<String> {
        Ok(self
            .membership()?
            .map(|member| member.cluster)
            .unwrap_or_default())
    }

    pub(super) fn membership(&self) -> Result<Option<MemberFile>> {
        let path = self.member_path();
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        toml::from_slice(&bytes).with_context(|| path.display().to_string())
    }

    pub(super) fn store_membership(&self, member: &MemberFile) -> Result<()> {
        self.write(&self.member_path(), toml::to_string(member)?.as_bytes())
    }

    pub(super) fn has_secret(&self) -> bool {
        self.secret_path().exists()
    }

    /// The secret by which the cluster recognises this node. It is durable before the first request, so that a repeat
    /// after a crash is known as one.
    pub(super) fn secret(&self) -> Result<Secret> {
        let path = self.secret_path();
        let stored = read(&path)?;
        if stored.is_none() && !self.has_membership() {
            let secret = Secret::random();
            self.write(&path, secret.reveal())?;
            return Ok(secret);
        }
        let secret = stored.and_then(|bytes| Secret::from_bytes(&bytes));
        secret.with_context(|| {
            let path = path.display();
            format!("{path} is missing or damaged: empty the data directory, and join again")
        })
    }

    pub(super) fn store_admin_key(&self, text: &str) -> Result<()> {
        self.write(&self.admin_key_path(), text.as_bytes())
    }

    pub(super) fn store_application_key(&self, text: &str) -> Result<()> {
        self.write(&self.application_key_path(), text.as_bytes())
    }

    fn member_path(&self) -> PathBuf {
        self.dir.join(MEMBER_FILE)
    }

    fn secret_path(&self) -> PathBuf {
        self.dir.join(SECRET_FILE)
    }

    fn single_node_path(&self) -> PathBuf {
        self.dir.join(LOG_DIR).join(SINGLE_NODE_FILE)
    }

    /// The process's umask keeps other users from reading the file.
    fn write(&self, path: &Path, content: &[u8]) -> Result<()> {
        tandem_disk::replace(path, content)
            .and_then(|()| tandem_disk::sync_dir(&self.dir))
            .with_context(|| path.display().to_string())
    }
}

fn read(path: &Path) -> Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error).with_context(|| path.display().to_string()),
    }
}
