//! The command line.
//!
//! [`Cli`] joins the commands of [`tandem_cli`], which are clients of the API, with those that need a node's
//! configuration or disk. [`invoke`] parses the arguments, and [`run`] carries out the command.

mod args;
mod backup;
mod backup_file;
mod completion;
mod config;
mod dev;
mod help;
mod invocation;
#[cfg(test)]
mod mentions;
mod public_ip;
mod recording;
mod serve;
mod vault;

use std::io::Write;

use clap::{Parser, Subcommand};
use tandem_cli::{AdminCommand, TelephonyCommand, Terminal, VersionArgs};

use self::args::{BackupArgs, ConfigCommand, RestoreArgs};
pub use self::dev::DevArgs;
pub use self::invocation::invoke;
use self::public_ip::PublicIpArgs;
use self::recording::RecordingCommand;
pub use self::serve::ServeArgs;
use self::vault::VaultCommand;
pub use tandem_cli::CliError;

/// An event-sourced SIP platform in one binary: trunks, dispatch rules, rooms
#[derive(Debug, Parser)]
#[command(name = "tandem", version)]
pub struct Cli {
    /// The command to run.
    #[command(subcommand)]
    pub command: Command,
}

/// All commands of `tandem`, in the order of the help page.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run one node for development, with all roles and well-known API keys
    Dev(DevArgs),
    /// Run one node: from a configuration file, as the first of a cluster, or with a join token
    Serve(Box<ServeArgs>),
    /// Commands that query a running node or read a file
    #[command(flatten)]
    Client(ClientCommand),
}

/// Commands that query a running node or read a file.
#[derive(Debug, Subcommand)]
pub enum ClientCommand {
    /// Check or show a configuration
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Commands from `usage` to `webhook`.
    #[command(flatten)]
    Telephony(TelephonyCommand),
    /// List, start, pause, download and delete recordings
    #[command(subcommand)]
    Recording(RecordingCommand),
    /// Commands from `status` to `import`.
    #[command(flatten)]
    Admin(AdminCommand),
    /// Show, rotate and export the key that encrypts secrets
    #[command(subcommand)]
    Vault(VaultCommand),
    /// Back up everything that a running cluster has recorded, or verify a backup
    Backup(BackupArgs),

    /// Create the first node of a new cluster from a backup; the node must not run
    Restore(RestoreArgs),
    /// Print the public address of this host, as a STUN server sees it
    PublicIp(PublicIpArgs),
    /// Show the versions of this command and of all nodes
    Version(VersionArgs),
    /// Print the completion script for a shell
    #[command(alias = "completions")]
    Completion {
        /// The shell
        shell: clap_complete::Shell,
    },
}

/// Carries out a command other than `dev` and `serve`.
///
/// # Errors
/// [`CliError`], for [`invoke`] to report.
pub fn run(command: ClientCommand) -> Result<(), CliError> {
    let out = &mut Terminal::stdout();
    match command {
        ClientCommand::Config(command) => config::run(&command, out),
        ClientCommand::Telephony(command) => command.run(out),
        ClientCommand::Recording(command) => recording::run(&command, out),
        ClientCommand::Admin(command) => command.run(tandem_api::check_objects, out),
        ClientCommand::Vault(command) => vault::run(&command, out),
        ClientCommand::Backup(args) => backup::run(&args, out),

        ClientCommand::Restore(args) => backup::run_restore(&args, out),
        ClientCommand::PublicIp(args) => public_ip::run(&args, out),
        ClientCommand::Version(args) => args.run(out),
        ClientCommand::Completion { shell } => completion::run(shell, out),
    }?;
    Ok(out.flush()?)
}
