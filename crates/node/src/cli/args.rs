//! Arguments of the commands that need a node's configuration or disk.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use tandem_cli::{Common, Output};
use tandem_model::Region;

/// Check or show a configuration.
#[derive(Debug, Subcommand)]
pub enum ConfigCommand {
    /// List every mistake in a configuration file, and warn of unsafe settings
    Check {
        /// Configuration file
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The file is for `tandem serve --init` or `--join`, which need no cluster.name and no certificates
        #[arg(long)]
        managed: bool,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
    /// Show a configuration with all defaults; secrets stay hidden
    Show {
        /// Configuration file; without it, the defaults alone
        #[arg(value_name = "FILE")]
        file: Option<PathBuf>,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
}

/// Arguments of `backup`.
#[derive(Clone, Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct BackupArgs {
    /// Without one, the command writes a backup.
    #[command(subcommand)]
    pub command: Option<BackupCommand>,
    /// File to write, or - for standard output; an existing file is replaced once the new one is complete
    #[arg(value_name = "FILE", required = true)]
    pub file: Option<PathBuf>,
    /// Read this node's data directory in place of asking a node; needs no voter and no API key
    #[arg(long, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// Leave out the call records; by default, a backup has them if only this node does
    #[arg(long)]
    pub no_records: bool,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Commands for a backup that exists.
#[derive(Clone, Debug, Subcommand)]
pub enum BackupCommand {
    /// Verify that a backup is complete and that this release can restore it
    Verify(VerifyArgs),
}

/// Arguments of `backup verify`.
#[derive(Clone, Debug, Args)]
pub struct VerifyArgs {
    /// Backup file, or - for standard input
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Output options.
    #[command(flatten)]
    pub output: Output,
}

/// Arguments of `restore`.
#[derive(Clone, Debug, Args)]
pub struct RestoreArgs {
    /// Backup file, or - for standard input
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Configuration of the new node; its storage must contain no log, and its cluster must be new
    #[arg(long, value_name = "FILE", required_unless_present = "init")]
    pub config: Option<PathBuf>,
    /// Data directory of the new node [default: storage.dir, or ./tandem-data]
    #[arg(long, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// Region of the new node, which decides on recordings that are bound to regions [default: node.region]
    #[arg(long, value_name = "NAME", value_parser = Region::try_new)]
    pub region: Option<Region>,
    /// Name of the new cluster [default: cluster.name, or tandem]
    #[arg(long, value_name = "NAME", requires = "init", value_parser = super::serve::parse_name)]
    pub cluster_name: Option<String>,
    /// The node will start with `tandem serve --init`, and needs no configuration file
    #[arg(long)]
    pub init: bool,
    /// Output options.
    #[command(flatten)]
    pub output: Output,
}
