//! Turns the file, the options and the data directory into the configuration that a node starts with.
//!
//! A node is *managed* if it has founded its cluster with `--init` or joined with `--join`. It then takes its id, its
//! cluster's name and its certificate from the data directory, and not from the configuration file.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use tandem_cli::CliError;
use tandem_control_plane::VaultKey;
use tandem_membership::enrolment::Secret;
use tandem_trust::Directory;

use super::files::{MemberFile, NodeFiles};
use super::invitation::{Invitation, store_vault_key};
use super::overrides::{Overrides, advertise_own_address};
use super::public_ip::advertise_public_ip;
use super::switch;
use crate::config::sections::Role;
use crate::config::{self, Config, ConfigError, GivenKeys};
use crate::private_data;
use crate::start_error::start_error;

const DEFAULT_CLUSTER_NAME: &str = "tandem";

/// How a node with an empty data directory comes to its cluster.
#[derive(Clone, Debug)]
pub enum Entry {
    /// As its file says: it runs alone, or an operator adds it.
    Configured,
    /// `--init`.
    Found,
    /// `--join`.
    Join(Invitation),
}

/// A node that can start.
pub struct Prepared {
    /// It has the node's id, roles and cluster.
    pub config: Config,
    /// `None` if an operator manages the node's membership.
    pub managed: Option<Managed>,
}

/// A node that keeps its own membership.
#[derive(Clone, Debug)]
pub struct Managed {
    pub(super) secret: Secret,
    pub(super) invitation: Option<Invitation>,
    /// Whether the node has still to found its cluster.
    pub is_founding: bool,
}

/// Reads a file as a new node with `--init` or `--join` does: it needs no `cluster.name` and no certificates.
///
/// # Errors
/// [`ConfigError`].
pub fn load_for_joining(file: &Path) -> Result<Config, ConfigError> {
    config::load_with(Some(file), |config, given| {
        config.cluster.get_or_insert_default().is_managed = true;
        Overrides::default().apply_to_addresses(config, given, true);
    })
}

/// Reads the configuration for `restore`, and writes nothing. With `is_managed`, the node will start with `--init`.
///
/// # Errors
/// [`ConfigError`].
pub fn load_for_restore(
    file: Option<&Path>,
    overrides: &Overrides,
    is_managed: bool,
) -> Result<Config, ConfigError> {
    config::load_with(file, |config, given| {
        overrides.apply_to_node(config);
        if is_managed {
            config.cluster.get_or_insert_default().is_managed = true;
        }
        overrides.apply_to_addresses(config, given, is_managed);
    })
}

/// Completes the configuration. A new node that joins waits here until it is enrolled.
///
/// # Errors
/// [`CliError`] for mistakes in the file, an unusable data directory, or a refusal of the cluster.
pub fn prepare(
    file: Option<&Path>,
    overrides: &Overrides,
    entry: Entry,
) -> Result<Prepared, CliError> {
    let mut keys = GivenKeys::default();
    let mut is_managed = false;
    let mut config = config::load_with(file, |config, given| {
        overrides.apply_to_node(config);
        is_managed = manages_itself(config, &entry);
        let has_certificate = Directory::new(config.trust_dir()).is_managed();
        if is_managed {
            config.cluster.get_or_insert_default();
        }
        if let Some(cluster) = &mut config.cluster {
            cluster.is_managed = is_managed || (has_certificate && !cluster.name.is_empty());
        }
        overrides.apply_to_addresses(config, given, is_managed);
        keys.clone_from(given);
    })?;
    protect_data(&config)
        .and_then(|()| advertise_public_ip(&mut config))
        .map_err(|error| start_error(&error))?;
    let managed = if is_managed {
        take_membership(&mut config, &keys, entry).map(Some)
    } else {
        prepare_unmanaged(&config, &entry).map(|()| None)
    };
    let managed = managed.map_err(|error| start_error(&error))?;
    Ok(Prepared { config, managed })
}

/// Whether the node is managed. One whose Raft log has begun in another way, such as by `tandem cluster init` or from a
/// backup, stays unmanaged. That of a single node may become a cluster.
fn manages_itself(config: &Config, entry: &Entry) -> bool {
    let files = NodeFiles::new(&config.storage.dir);
    let has_log = config.log_dir().join("identity").exists();
    files.has_membership()
        || match entry {
            Entry::Configured => false,
            Entry::Found => !has_log || files.has_secret() || files.is_single_node(),
            Entry::Join(_) => !has_log,
        }
}

fn prepare_unmanaged(config: &Config, entry: &Entry) -> Result<()> {
    if config.cluster.is_some() {
        return Ok(());
    }
    ensure!(
        matches!(entry, Entry::Configured),
        "the data directory {} has a log that --init and --join have not made: choose an empty one with --data-dir, \
         or start the node with its former configuration",
        config.storage.dir.display()
    );
    // A single node may become a cluster later, whose gateways must not be able to open the keys of admins.
    if config.secrets.key_file.is_none() {
        create_voters_key(config)?;
    }
    Ok(())
}

fn protect_data(config: &Config) -> Result<()> {
    private_data::restrict_new_files();
    private_data::protect(config)
        .with_context(|| format!("storage.dir {}", config.storage.dir.display()))
}

fn create_voters_key(config: &Config) -> Result<()> {
    // An existing or restored log needs the key that it was written with.
    if config.key_file().exists() || config.log_dir().join("identity").exists() {
        return Ok(());
    }
    store_vault_key(
        config,
        &config.key_file(),
        &VaultKey::random_for_voters().reveal(),
    )
}

fn take_membership(config: &mut Config, given: &GivenKeys, entry: Entry) -> Result<Managed> {
    let files = NodeFiles::new(&config.storage.dir);
    let invitation = match entry {
        Entry::Join(invitation) => Some(invitation),
        Entry::Configured | Entry::Found => None,
    };
    switch::finish(&config.storage.dir)
        .with_context(|| format!("storage.dir {}", config.storage.dir.display()))?;
    let stored = files.membership()?;
    let is_founding = stored.is_none() && invitation.is_none();
    let member = match (stored, &invitation) {
        (Some(member), None) => member,
        (stored, Some(invitation)) => join(config, given, invitation, stored.as_ref())?,
        (None, None) => {
            // First, because the next start knows by the secret that this log is being founded.
            files.secret()?;
            begin_founding(config)?
        }
    };
    let secret = files.secret()?;
    adopt(config, given, member)?;
    let peer = invitation
        .as_ref()
        .map(|invitation| invitation.url.address());
    advertise_own_address(config, peer);
    Ok(Managed {
        secret,
        invitation,
        is_founding,
    })
}

/// Enrols a new node, or a member whose token is for another cluster.
fn join(
    config: &Config,
    given: &GivenKeys,
    invitation: &Invitation,
    stored: Option<&MemberFile>,
) -> Result<MemberFile> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    if let Some(member) = stored
        && !runtime.block_on(switch::is_invited_elsewhere(config, member, invitation))?
    {
        return Ok(member.clone());
    }
    ensure!(
        !given.contains("node.id"),
        "node.id is {}, but the cluster assigns the id of a node that joins: remove node.id",
        config.node.id
    );
    let needs_vote = given.contains("node.roles") && config.node.has_role(Role::Voter);
    let joined = match stored {
        Some(_) => runtime.block_on(switch::switch(config, invitation, needs_vote)),
        None => runtime.block_on(invitation.accept(config, needs_vote)),
    };
    joined.with_context(|| format!("this node cannot join {}", invitation.url))
}

fn begin_founding(config: &Config) -> Result<MemberFile> {
    ensure!(
        config.node.has_role(Role::Voter),
        "node.roles lacks \"voter\", which the first node of a cluster needs: add it"
    );
    let trust = Directory::new(config.trust_dir());
    trust
        .create_managed()
        .context("the directory of certificates")?;
    create_voters_key(config)?;
    let name = config.cluster.as_ref().map(|cluster| cluster.name.as_str());
    let name = name.filter(|name| !name.is_empty());
    ensure!(
        name.is_none_or(|name| name == DEFAULT_CLUSTER_NAME)
            || !NodeFiles::new(&config.storage.dir).is_single_node(),
        "the log of a single node has the cluster name {DEFAULT_CLUSTER_NAME:?}: leave out --cluster-name and cluster.name"
    );
    Ok(MemberFile {
        cluster: name.unwrap_or(DEFAULT_CLUSTER_NAME).to_owned(),
        node: config.node.id,
        may_vote: true,
        token_authority: None,
    })
}

/// Writes the node's membership into its configuration, unless that contradicts it.
fn adopt(config: &mut Config, given: &GivenKeys, member: MemberFile) -> Result<()> {
    let node = &mut config.node;
    ensure!(
        !given.contains("node.id") || node.id == member.node,
        "node.id is {}, but the data directory belongs to node {}: remove node.id",
        node.id,
        member.node
    );
    node.id = member.node;
    if !member.may_vote {
        ensure!(
            !given.contains("node.roles") || !node.has_role(Role::Voter),
            "node.roles has \"voter\", but this node has joined with a gateway's token, which makes no voter: remove that role"
        );
        node.roles.retain(|role| *role != Role::Voter);
    }
    let cluster = config.cluster.get_or_insert_default();
    ensure!(
        cluster.name.is_empty() || cluster.name == member.cluster,
        "cluster.name is {:?}, but this node belongs to the cluster {:?}: remove cluster.name",
        cluster.name,
        member.cluster
    );
    cluster.name = member.cluster;
    Ok(())
}
