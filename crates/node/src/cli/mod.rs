//! The command line.
//!
//! [`Cli`] defines the arguments. [`run`] carries out every command except `dev` and `serve`, as a client of a running
//! node. Results go to standard output and errors to standard error; [`Exit`] has the exit codes.

mod agent;
mod args;
mod backup;
mod call;
mod cert;
mod client;
mod cluster;
mod config;
mod explain;
mod input;
mod recording;
mod region;
mod rule;
mod table;
mod token;
mod trace;
mod trunk;
mod webhook;

use std::io::{self, Write};
use std::process::ExitCode;

pub use args::{Cli, Command, ConfigCommand, Connection, DevArgs, ServeArgs};
pub use client::{Client, ClientError};

use args::Output;
use clap::Parser;
use serde_json::Value;

/// The outcome of a command, as an exit code.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// Success.
    Ok,
    /// Refused or failed; the reason is on standard error.
    Error,
    /// Success, and a comparison found a difference.
    Difference,
    /// Conflict with another object or a later revision.
    Conflict,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        match exit {
            Exit::Ok => Self::SUCCESS,
            Exit::Error => Self::from(1),
            Exit::Difference => Self::from(2),
            Exit::Conflict => Self::from(3),
        }
    }
}

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
    /// The node refused the request or is unreachable.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The input is unusable; the text says what to change.
    #[error("{0}")]
    Input(String),
    /// The configuration has mistakes.
    #[error(transparent)]
    Config(#[from] crate::config::ConfigError),
    /// The result cannot be written to standard output.
    #[error("cannot write the result: {0}")]
    Write(#[from] io::Error),
}

impl Fault {
    /// Whether the reader has closed standard output.
    fn is_closed_pipe(&self) -> bool {
        matches!(self, Self::Write(error) if error.kind() == io::ErrorKind::BrokenPipe)
    }

    /// The exit code for this fault.
    #[must_use]
    pub fn exit(&self) -> Exit {
        match self {
            Self::Client(error) if error.is_conflict() => Exit::Conflict,
            Self::Client(_) | Self::Input(_) | Self::Config(_) | Self::Write(_) => Exit::Error,
        }
    }
}

/// Parses the arguments. Prints help, the version, or the fault in the arguments.
///
/// # Errors
/// The exit code if there is no command to run. A fault in the arguments is [`Exit::Error`], as clap's own code 2 means
/// [`Exit::Difference`] here.
pub fn parse() -> Result<Command, Exit> {
    match Cli::try_parse() {
        Ok(cli) => Ok(cli.command),
        Err(error) => {
            // A closed output leaves nowhere to report to.
            let _ = error.print();
            Err(if error.use_stderr() {
                Exit::Error
            } else {
                Exit::Ok
            })
        }
    }
}

/// Carries out a client command, and reports a failure on standard error.
#[must_use]
pub fn run(command: ClientCommand) -> Exit {
    let mut out = io::stdout().lock();
    let fault = match carry_out(command, &mut out).and_then(|()| Ok(out.flush()?)) {
        Ok(()) => return Exit::Ok,
        Err(fault) => fault,
    };
    if fault.is_closed_pipe() {
        // The reader, such as `head`, needs no more.
        return Exit::Ok;
    }
    // A closed standard error leaves nowhere to report to.
    let _ = writeln!(io::stderr(), "error: {fault}");
    fault.exit()
}

/// Commands that query a running node or read a file.
#[derive(Debug, clap::Subcommand)]
pub enum ClientCommand {
    /// Check or show a configuration
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Show the workers of AI agents and their jobs
    #[command(subcommand)]
    Agent(agent::AgentCommand),
    /// Create, list, show, change and delete trunks
    #[command(subcommand)]
    Trunk(args::TrunkCommand),
    /// Create, list, show, change and delete dispatch rules
    #[command(subcommand)]
    Rule(args::RuleCommand),
    /// Show which trunk and rule a call would match, without placing it
    Explain(args::ExplainArgs),
    /// List, show, place, transfer and end calls
    #[command(subcommand)]
    Call(args::CallCommand),
    /// List webhook events, and send them again
    #[command(subcommand)]
    Webhook(webhook::WebhookCommand),
    /// List, start, pause, download and delete recordings
    #[command(subcommand)]
    Recording(recording::RecordingCommand),
    /// Create a cluster, show it, and change its members
    #[command(subcommand)]
    Cluster(args::ClusterCommand),
    /// Set the regions that calls to a country leave from
    #[command(subcommand)]
    Region(args::RegionCommand),
    /// Back up everything that a running cluster has recorded
    Backup(args::BackupArgs),
    /// Verify that a backup is complete and that this release can restore it
    BackupVerify(args::VerifyArgs),
    /// Create the first node of a new cluster from a backup; the node must not run
    Restore(args::RestoreArgs),
}

fn carry_out(command: ClientCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        ClientCommand::Config(command) => config::run(&command, out),
        ClientCommand::Trunk(command) => trunk::run(command, out),
        ClientCommand::Rule(command) => rule::run(command, out),
        ClientCommand::Explain(args) => explain::run(&args, out),
        ClientCommand::Call(command) => call::run(&command, out),
        ClientCommand::Recording(command) => recording::run(&command, out),
        ClientCommand::Cluster(command) => cluster::run(command, out),
        ClientCommand::Agent(command) => agent::run(&command, out),
        ClientCommand::Webhook(command) => webhook::run(&command, out),
        ClientCommand::Region(command) => region::run(&command, out),
        ClientCommand::Backup(args) => backup::run_backup(&args, out),
        ClientCommand::BackupVerify(args) => backup::run_verify(&args, out),
        ClientCommand::Restore(args) => backup::run_restore(&args, out),
    }
}

/// Writes a response: as JSON if requested, else through `render`.
fn show(
    output: &Output,
    answer: &Value,
    out: &mut dyn Write,
    render: impl FnOnce(&Value) -> String,
) -> Result<(), Fault> {
    if output.json {
        writeln!(out, "{answer:#}")?;
    } else {
        out.write_all(render(answer).as_bytes())?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
