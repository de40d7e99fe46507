//! Agent workers and their jobs.

use std::io::Write;

use serde_json::json;

use super::args::Common;
use super::table::{Column, rows};
use super::{Client, Fault, show};

const WORKERS: &[Column] = &[
    ("ID", "id"),
    ("AGENT", "agent_name"),
    ("DEPLOYMENT", "deployment"),
    ("TYPE", "type"),
    ("FULL", "full"),
    ("LOAD %", "load_percent"),
    ("JOBS", "jobs"),
];

const JOBS: &[Column] = &[
    ("ID", "id"),
    ("AGENT", "agent_name"),
    ("ROOM", "room.name"),
    ("STATUS", "state.status"),
    ("WORKER", "state.worker_id"),
    ("FAULT", "state.error"),
];

/// Commands for AI agents.
#[derive(Debug, clap::Subcommand)]
pub enum AgentCommand {
    /// List the workers that are connected to any node
    List(Common),
    /// List the jobs of all rooms, with the reason if one has no agent
    Jobs(Common),
}

pub(super) fn run(command: &AgentCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (common, key, columns) = match command {
        AgentCommand::List(common) => (common, "workers", WORKERS),
        AgentCommand::Jobs(common) => (common, "jobs", JOBS),
    };
    let all =
        Client::new(&common.connection)?.call("tandem.admin.v1.Admin/ListAgents", &json!({}))?;
    show(&common.output, &json!({key: all[key]}), out, |answer| {
        rows(columns, answer[key].as_array().map_or(&[], Vec::as_slice))
    })
}
