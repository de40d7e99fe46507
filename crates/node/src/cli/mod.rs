//! The command line.
//!
//! [`Cli`] defines the arguments. [`run`] carries out every command except `dev` and `serve`, as a client of a running
//! node. Results go to standard output and errors to standard error; [`Exit`] has the exit codes.

mod account;
mod age;
mod agent;
mod apply;
mod args;
mod backup;
mod call;
mod cert;
mod client;
mod cluster;
mod completion;
mod config;
mod connection;
mod context;
mod contexts;
mod document;
mod draft_args;
mod explain;
mod export;
mod fault;
mod files;
mod help;
mod history;
mod import;
mod input;
mod invocation;
mod output;
mod participant;
mod plan;
mod policy_test;
mod progress;
mod recording;
mod region;
mod resource;
mod room;
mod rule;
mod schema;
mod style;
mod table;
mod test_files;
mod token;
mod trace;
mod trunk;
mod usage;
mod version;
mod view;
mod webhook;
mod what_if;
mod yaml;

use std::io::{self, Write};
use std::process::ExitCode;

pub use args::{Cli, Command, ConfigCommand, Connection, DevArgs, ServeArgs};
pub use client::{Client, ClientError};
pub use fault::Fault;
pub use invocation::invoke;

use output::{show, show_item};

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

/// Carries out a client command.
///
/// # Errors
/// [`Fault`], for [`invoke`] to report.
pub fn run(command: ClientCommand) -> Result<(), Fault> {
    let mut out = io::stdout().lock();
    carry_out(command, &mut out)?;
    Ok(out.flush()?)
}

/// Commands that query a running node or read a file.
#[derive(Debug, clap::Subcommand)]
pub enum ClientCommand {
    /// Check or show a configuration
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Show today's calls of trunks and API keys beside their limits
    Usage(view::View),
    /// Show the workers of AI agents and their jobs
    #[command(subcommand)]
    Agent(agent::AgentCommand),
    /// Create, list, show, change and delete trunks
    #[command(subcommand)]
    Trunk(trunk::TrunkCommand),
    /// Create, list, show, change and delete dispatch rules
    #[command(subcommand)]
    Rule(rule::RuleCommand),
    /// Manage the SIP accounts of phones, and show which are registered
    #[command(subcommand)]
    Account(account::AccountCommand),
    /// Explain why a call was routed or rejected, or how it would be
    Explain(explain::ExplainArgs),
    /// Replay past calls against files, and list those that would change (exit code 2)
    #[command(alias = "whatif")]
    WhatIf(what_if::WhatIfArgs),
    /// Check the routing with *.test.yaml files (exit code 2 if one fails), or require them on every change
    Test(policy_test::TestArgs),
    /// List, show, place, transfer and end calls
    #[command(subcommand)]
    Call(call::CallCommand),
    /// List, open and close rooms
    #[command(subcommand)]
    Room(room::RoomCommand),
    /// List, mute, move and remove the participants of a room
    #[command(subcommand)]
    Participant(participant::ParticipantCommand),
    /// Create access tokens for clients, programs and the console
    #[command(subcommand)]
    Token(token::TokenCommand),
    /// Manage receivers of webhooks, list their events, and send them again
    #[command(subcommand)]
    Webhook(webhook::WebhookCommand),
    /// List, start, pause, download and delete recordings
    #[command(subcommand)]
    Recording(recording::RecordingCommand),
    /// List changes with their author and comment, or export them for an audit
    History(Box<history::list::HistoryArgs>),
    /// Show trunks, rules, accounts, routes and webhooks, now or in the past
    Get(history::get::GetArgs),
    /// Compare two revisions; exit with 2 if they differ
    Diff(history::diff::DiffArgs),
    /// Restore one object, undo one revision, or return everything to a revision
    Rollback(history::rollback::RollbackArgs),
    /// List the events that changed trunks, rules, accounts, routes and webhooks
    Events(history::events::EventsArgs),
    /// Follow changes as they are recorded
    Watch(history::events::EventsArgs),
    /// Save clusters under names, and switch between them
    #[command(subcommand)]
    Context(context::ContextCommand),
    /// Create a cluster, show it, and change its members
    #[command(subcommand)]
    Cluster(args::ClusterCommand),
    /// Set the regions that calls to a country leave from
    #[command(subcommand)]
    Region(args::RegionCommand),
    /// Give the cluster the trunks, rules, accounts, routes and webhooks of some files, in one revision
    Apply(apply::ApplyArgs),
    /// Write all trunks, rules, accounts, routes and webhooks as files for `apply`, without secrets
    Export(export::ExportArgs),
    /// Read the trunks and rules of a LiveKit server or VideoSDK account into files for `apply`
    Import(import::ImportArgs),
    /// Back up everything that a running cluster has recorded
    Backup(args::BackupArgs),
    /// Verify that a backup is complete and that this release can restore it
    BackupVerify(args::VerifyArgs),
    /// Create the first node of a new cluster from a backup; the node must not run
    Restore(args::RestoreArgs),
    /// Show the versions of this command and of all nodes
    Version(version::VersionArgs),
    /// Print the completion script for a shell
    #[command(alias = "completions")]
    Completion {
        /// The shell
        shell: clap_complete::Shell,
    },
}

fn carry_out(command: ClientCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        ClientCommand::Config(command) => config::run(&command, out),
        ClientCommand::Trunk(command) => trunk::run(command, out),
        ClientCommand::Rule(command) => rule::run(command, out),
        ClientCommand::Account(command) => account::run(&command, out),
        ClientCommand::Explain(args) => explain::run(&args, out),
        ClientCommand::WhatIf(args) => what_if::run(&args, out),
        ClientCommand::Test(args) => policy_test::run(&args, out),
        ClientCommand::Call(command) => call::run(&command, out),
        ClientCommand::Recording(command) => recording::run(&command, out),
        ClientCommand::History(args) => history::list::run(&args, out),
        ClientCommand::Get(args) => history::get::run(&args, out),
        ClientCommand::Diff(args) => history::diff::run(&args, out),
        ClientCommand::Rollback(args) => history::rollback::run(&args, out),
        ClientCommand::Events(args) => history::events::run(&args, out),
        ClientCommand::Watch(args) => history::events::watch(args, out),
        ClientCommand::Context(command) => context::run(&command, out),
        ClientCommand::Room(command) => room::run(&command, out),
        ClientCommand::Participant(command) => participant::run(&command, out),
        ClientCommand::Token(command) => token::run(&command, out),
        ClientCommand::Version(args) => version::run(&args, out),
        ClientCommand::Completion { shell } => completion::run(shell, out),
        ClientCommand::Cluster(command) => cluster::run(command, out),
        ClientCommand::Usage(view) => usage::run(&view, out),
        ClientCommand::Agent(command) => agent::run(&command, out),
        ClientCommand::Webhook(command) => webhook::run(&command, out),
        ClientCommand::Region(command) => region::run(&command, out),
        ClientCommand::Apply(args) => apply::run(&args, out),
        ClientCommand::Export(args) => export::run(&args, out),
        ClientCommand::Import(args) => import::run(&args, out),
        ClientCommand::Backup(args) => backup::run_backup(&args, out),
        ClientCommand::BackupVerify(args) => backup::run_verify(&args, out),
        ClientCommand::Restore(args) => backup::run_restore(&args, out),
    }
}

#[cfg(test)]
mod tests;
