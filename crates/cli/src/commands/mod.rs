//! One module for each command or group of commands.

mod account;
mod agent;
mod apply;
mod call;
mod call_path;
mod cluster;
mod context;
mod doctor;
pub(crate) mod explain;
mod export;
mod guard;
mod history;
mod import;
mod key;
mod number;
mod participant;
mod policy_test;
mod project;
mod recording;
mod region;
mod resource;
mod room;
mod route_set;
mod rule;
mod sign_in;
mod stats;
mod stream;
mod token;
mod trunk;
mod usage;
mod vault;
mod version;
mod webhook;
mod what_if;

use std::io::Write;

pub use self::import::CheckObjects;
pub use self::recording::{RecordingCommand, save_recording};
pub use self::vault::VaultCommand;
pub use self::version::VersionArgs;
use crate::CliError;
use crate::args::Common;

/// Commands for trunks, rules, accounts and webhooks, and for the calls and rooms that they lead to.
#[derive(Debug, clap::Subcommand)]
pub enum TelephonyCommand {
    /// Show today's calls of trunks and API keys beside their limits
    Usage(usage::UsageArgs),
    /// Show the workers of AI agents and their jobs
    #[command(subcommand)]
    Agent(agent::AgentCommand),
    /// Connect carriers and PBXs by SIP trunks
    #[command(subcommand)]
    Trunk(trunk::TrunkCommand),
    /// Spread outbound calls over several trunks, and try the next when one fails
    #[command(subcommand)]
    RouteSet(route_set::RouteSetCommand),
    /// Send calls to an agent, a bot, a menu, a phone or a room, by dispatch rules
    #[command(subcommand)]
    Rule(rule::RuleCommand),
    /// Show where the calls to each of your phone numbers go
    #[command(subcommand, alias = "numbers")]
    Number(number::NumberCommand),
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
    /// Search, export, show, place, transfer, end and erase calls
    #[command(subcommand)]
    Call(call::CallCommand),
    /// Show the statistics of ended calls, such as ASR, ACD and MOS, by trunk or another group
    Stats(stats::StatsArgs),
    /// List, open and close rooms
    #[command(subcommand)]
    Room(room::RoomCommand),
    /// List, mute, move and remove the participants of a room
    #[command(subcommand)]
    Participant(participant::ParticipantCommand),
    /// Connect bots to a call or a room over a WebSocket, list and remove them
    #[command(subcommand)]
    Stream(stream::StreamCommand),
    /// Create access tokens for clients, programs and the console
    #[command(subcommand)]
    Token(token::TokenCommand),
    /// Manage receivers of webhooks, list their events, and send them again
    #[command(subcommand)]
    Webhook(webhook::WebhookCommand),
}

/// Commands for the catalog as a whole, its history, and the cluster.
#[derive(Debug, clap::Subcommand)]
pub enum AdminCommand {
    /// Show on one screen whether all is well (exit code 2 if not)
    Status(Common),
    /// Remove past losses, such as lost calls, from the status, the console and the alerts
    Acknowledge(doctor::AcknowledgeArgs),
    /// Try a node from here: DNS, certificates, ports, and a call with audio (exit code 2 for a problem)
    Doctor(doctor::DoctorArgs),
    /// List and follow changes, show past objects, and export them for an audit
    History(Box<history::list::HistoryArgs>),

    /// Compare two revisions; exit with 2 if they differ
    Diff(history::diff::DiffArgs),
    /// Restore one object, undo one revision, or return everything to a revision
    Rollback(history::rollback::RollbackArgs),
    /// List the guards that undo a change if calls fail, and wait for their verdicts
    #[command(subcommand)]
    Guard(guard::GuardCommand),

    /// Sign in as a person, at the cluster's identity provider
    Login(sign_in::login::LoginArgs),
    /// Sign out, and revoke the session at the identity provider
    Logout(sign_in::logout::LogoutArgs),
    /// Show the person or API key that commands use, and its role
    Whoami(Common),
    /// Save clusters under names, and switch between them
    #[command(subcommand)]
    Context(context::ContextCommand),
    /// Create, list, change and revoke API keys
    #[command(subcommand)]
    Key(key::KeyCommand),
    /// Keep customers, or staging and production, apart in one cluster
    ///
    /// Give any other command --project NAME, or set TANDEM_PROJECT, to act in that project.
    #[command(subcommand)]
    Project(project::ProjectCommand),
    /// Create a cluster, show it, and change its members
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// Set the regions that calls to a country leave from
    #[command(subcommand)]
    Region(region::RegionCommand),
    /// Give the cluster the trunks, rules, accounts, routes and webhooks of some files, in one revision
    Apply(apply::ApplyArgs),
    /// Write all trunks, rules, accounts, routes and webhooks as files for `apply`, without secrets
    Export(export::ExportArgs),
    /// Read the trunks and rules of a LiveKit server or VideoSDK account into files for `apply`
    Import(import::ImportArgs),
}

impl TelephonyCommand {
    /// Runs the command, and writes its result to `out`.
    ///
    /// # Errors
    /// [`CliError`] if the input is unusable, or if the node refuses or does not answer.
    pub fn run(self, out: &mut dyn Write) -> Result<(), CliError> {
        match self {
            Self::Usage(args) => usage::run(&args, out),
            Self::Agent(command) => agent::run(&command, out),
            Self::Trunk(command) => trunk::run(command, out),
            Self::RouteSet(command) => route_set::run(&command, out),
            Self::Rule(command) => rule::run(command, out),
            Self::Number(command) => number::run(command, out),
            Self::Account(command) => account::run(&command, out),
            Self::Explain(args) => explain::run(&args, out),
            Self::WhatIf(args) => what_if::run(&args, out),
            Self::Test(args) => policy_test::run(&args, out),
            Self::Call(command) => call::run(&command, out),
            Self::Stats(args) => stats::run(&args, out),
            Self::Room(command) => room::run(&command, out),
            Self::Participant(command) => participant::run(&command, out),
            Self::Stream(command) => stream::run(command, out),
            Self::Token(command) => token::run(&command, out),
            Self::Webhook(command) => webhook::run(&command, out),
        }
    }
}

impl AdminCommand {
    /// Runs the command, and writes its result to `out`. Only `import` uses `check_objects`.
    ///
    /// # Errors
    /// [`CliError`] if the input is unusable, or if the node refuses or does not answer.
    pub fn run(self, check_objects: CheckObjects, out: &mut dyn Write) -> Result<(), CliError> {
        match self {
            Self::History(args) => history::list::run(*args, out),
            Self::Status(common) => doctor::status(&common, out),
            Self::Acknowledge(args) => doctor::acknowledge(&args, out),
            Self::Doctor(args) => doctor::run(&args, out),
            Self::Diff(args) => history::diff::run(&args, out),
            Self::Rollback(args) => history::rollback::run(&args, out),
            Self::Guard(command) => guard::run(&command, out),

            Self::Login(args) => sign_in::login::run(&args, out),
            Self::Logout(args) => sign_in::logout::run(&args, out),
            Self::Whoami(common) => sign_in::whoami::run(&common, out),
            Self::Context(command) => context::run(&command, out),
            Self::Key(command) => key::run(command, out),
            Self::Project(command) => project::run(command, out),
            Self::Cluster(command) => cluster::run(command, out),
            Self::Region(command) => region::run(&command, out),
            Self::Apply(args) => apply::run(&args, out),
            Self::Export(args) => export::run(&args, out),
            Self::Import(args) => import::run(&args, check_objects, out),
        }
    }
}
