//! Takes a member of a lost cluster into the one that was restored from its backup. Its records, recordings, webhook events
//! and calls stay.
//!
//! The node enrols in a staging folder. Only then does that replace its identity, so a refusal changes nothing, and a crash
//! leaves a switch that the next start finishes.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tandem_cli::Terminal;
use tandem_control_plane::Vault;
use tandem_trust::Directory;
use tokio::time::timeout;

use super::files::{ADMIN_KEY_FILE, MEMBER_FILE, MemberFile, NodeFiles, SECRET_FILE};
use super::invitation::{Invitation, store_vault_key};
use crate::config::{Config, KEY_FILE, LOG_DIR, TRUST_DIR};

const STAGING_DIR: &str = "next-cluster";
/// Keeps the former Raft log, which may have changes that the backup lacks.
const FORMER_DIR: &str = "former-cluster";
/// How long a start waits to learn the cluster of an unknown token.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// Whether the node has a token or join secret for another cluster than its own. If that cannot be found out now, the running node
/// asks again while it cannot reach its cluster. A token of the node's own cluster is noted in the member file, so that
/// the next start need not ask.
pub(super) async fn is_invited_elsewhere(
    config: &Config,
    member: &MemberFile,
    invitation: &Invitation,
) -> Result<bool> {
    // A member restarts without a valid token.
    let Ok(credential) = invitation.credential() else {
        return Ok(false);
    };
    let token_authority = credential.authority().map(|pinned| pinned.to_string());
    let is_token = token_authority.is_some();
    if is_token && member.token_authority == token_authority {
        return Ok(false);
    }
    let own = Directory::new(config.trust_dir())
        .authorities()
        .context("the certificates of this node")?;
    let http = config.webhooks.http_client()?;
    let cause = match timeout(
        PROBE_TIMEOUT,
        invitation.is_for_another_cluster(&http, &own),
    )
    .await
    {
        Ok(Ok(true)) => return Ok(true),
        // A secret does not say which cluster it is for, so no outcome is worth a note or a warning.
        _ if !is_token => return Ok(false),
        Ok(Ok(false)) => {
            let member = MemberFile {
                token_authority,
                ..member.clone()
            };
            NodeFiles::new(&config.storage.dir).store_membership(&member)?;
            return Ok(false);
        }
        Ok(Err(error)) => error.to_string(),
        Err(_) => format!("{} does not answer", invitation.url),
    };
    say(&format!(
        "the join token is not used, because it has another CA than this node's cluster, and {cause}"
    ));
    Ok(false)
}

/// Enrols at the invitation's cluster, and makes the data directory that of the new member.
pub(super) async fn switch(
    config: &Config,
    invitation: &Invitation,
    needs_vote: bool,
) -> Result<MemberFile> {
    let dir = &config.storage.dir;
    let staging = dir.join(STAGING_DIR);
    fs::create_dir_all(&staging).with_context(|| staging.display().to_string())?;
    let enrolled = invitation.enrol_into(config, &staging, needs_vote).await?;
    ensure!(
        invitation.may_switch || has_vault_key(config, &enrolled.vault_key)?,
        "the token or secret is for another cluster than this node's, and that one has another vault key, so it is not restored from \
         a backup of this one: check --join, choose an empty --data-dir to join as a new node, or add \
         --switch-cluster to take this node's records there"
    );
    store_vault_key(config, &staging.join(KEY_FILE), &enrolled.vault_key)?;
    let member = invitation.install(&staging, &enrolled)?;
    finish(dir).with_context(|| format!("storage.dir {}", dir.display()))?;
    say(&format!(
        "this node has left its former cluster, and is now node {} of the new one; {FORMER_DIR}/ has its former log",
        member.node
    ));
    Ok(member)
}

fn has_vault_key(config: &Config, key: &str) -> Result<bool> {
    let id = Vault::from_hex(key)?.key().id();
    Ok(crate::secrets::vault(config)?.ring().get(id).is_some())
}

/// Moves a complete staging folder into place, if there is one. Can be repeated after a crash.
pub(super) fn finish(dir: &Path) -> io::Result<()> {
    let staging = dir.join(STAGING_DIR);
    if !staging.join(MEMBER_FILE).try_exists()? {
        return Ok(());
    }
    let former = dir.join(FORMER_DIR);
    fs::create_dir_all(&former)?;
    for name in [LOG_DIR, ADMIN_KEY_FILE] {
        replace(&dir.join(name), &former.join(name))?;
    }
    for name in [TRUST_DIR, SECRET_FILE, KEY_FILE] {
        if staging.join(name).try_exists()? {
            replace(&dir.join(name), &former.join(name))?;
            fs::rename(staging.join(name), dir.join(name))?;
        }
    }
    tandem_disk::sync_dir(dir)?;
    // Last, because it ends the switch.
    fs::rename(staging.join(MEMBER_FILE), dir.join(MEMBER_FILE))?;
    tandem_disk::sync_dir(dir)?;
    fs::remove_dir_all(staging)
}

/// Renames a file or folder if it exists, over what an earlier switch has left.
fn replace(from: &Path, to: &Path) -> io::Result<()> {
    if !from.try_exists()? {
        return Ok(());
    }
    if to.is_dir() {
        fs::remove_dir_all(to)?;
    }
    fs::rename(from, to)
}

/// Prints to standard error. Logging starts later, because each span has the node's id.
fn say(text: &str) {
    // A closed standard error does not stop the node.
    let _ = writeln!(Terminal::stderr(), "{text}");
}
