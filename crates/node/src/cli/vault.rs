//! Adds `export`, which needs a node's disk, to the commands for the vault key.

use std::io::Write;
use std::path::PathBuf;

use tandem_cli::CliError;
use tandem_control_plane::VaultKey;
use tandem_model::VaultKeyId;

use crate::config::Config;
use crate::{managed, secrets};

/// Commands for the vault key.
#[derive(Debug, clap::Subcommand)]
pub enum VaultCommand {
    /// The commands that ask a running node.
    #[command(flatten)]
    Client(tandem_cli::VaultCommand),
    /// Print a vault key from a node's disk, to keep it safe; the node need not run
    Export(ExportArgs),
}

/// Arguments of `vault export`.
#[derive(Debug, clap::Args)]
pub struct ExportArgs {
    /// Id of the key, from `tandem vault status` or `tandem backup verify` [default: the key in use]
    id: Option<VaultKeyId>,
    /// Configuration of the node
    #[arg(long, value_name = "FILE", required_unless_present = "data_dir")]
    config: Option<PathBuf>,
    /// Data directory of the node, instead of storage.dir
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
}

pub(super) fn run(command: &VaultCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        VaultCommand::Client(command) => command.run(out),
        VaultCommand::Export(args) => export(args, out),
    }
}

fn export(args: &ExportArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let mut config = match &args.config {
        Some(file) => managed::load_for_joining(file)?,
        None => Config::default(),
    };
    if let Some(dir) = &args.data_dir {
        config.storage.dir.clone_from(dir);
    }
    let vault =
        secrets::existing_vault(&config).map_err(|error| CliError::Input(format!("{error:#}")))?;
    let id = args.id.unwrap_or_else(|| vault.holder().last_used());
    let ring = vault.ring();
    let key = ring.get(id).ok_or_else(|| {
        let ids: Vec<_> = ring.keys().map(VaultKey::id).collect();
        CliError::Input(format!(
            "this node has no vault key {id}, only {ids:?}: ask another node"
        ))
    })?;
    Ok(writeln!(out, "{}", key.reveal())?)
}
