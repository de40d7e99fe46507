//! Agent workers and their jobs.

use std::io::Write;

use serde_json::json;

use crate::Fault;
use crate::output::table::{Column, items};
use crate::view::View;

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
    List(View),
    /// List the jobs of all rooms, with the reason if one has no agent
    Jobs(View),
}

pub(crate) fn run(command: &AgentCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (view, key, columns) = match command {
        AgentCommand::List(view) => (view, "workers", WORKERS),
        AgentCommand::Jobs(view) => (view, "jobs", JOBS),
    };
    let fetch = || Ok(json!({ key: view.client()?.admin("ListAgents", &json!({}))?[key] }));
    view.show_with(fetch, out, |output, list| {
        output.table(columns, &[], items(&list[key]))
    })
}
