//! Agent workers and their jobs.

use std::io::Write;

use tandem_wire::admin::{AgentWorker, ListAgentsRequest};
use tandem_wire::livekit::{Job, JobState};

use crate::CliError;
use crate::client::{Received, field, methods};
use crate::output::table::{Cell, Column};
use crate::view::View;

const WORKERS: &[Column<Received<AgentWorker>>] = &[
    ("ID", |worker| Cell::text(&worker.id)),
    ("AGENT", |worker| Cell::text(&worker.agent_name)),
    ("DEPLOYMENT", |worker| Cell::text(&worker.deployment)),
    ("TYPE", |worker| Cell::text(field!(worker.r#type).name())),
    ("FULL", |worker| Cell::text(&worker.full)),
    ("LOAD %", |worker| Cell::text(&worker.load_percent)),
    ("JOBS", |worker| Cell::text(&worker.jobs)),
];

const JOBS: &[Column<Received<Job>>] = &[
    ("ID", |job| Cell::text(&job.id)),
    ("AGENT", |job| Cell::text(&job.agent_name)),
    ("ROOM", |job| {
        Cell::text(&job.room.as_ref().map(|room| &room.name))
    }),
    ("STATUS", |job| job_status(job)),
    ("WORKER", |job| Cell::text(&job_state(job).worker_id)),
    ("FAULT", |job| Cell::text(&job_state(job).error)),
];

/// Commands for AI agents.
#[derive(Debug, clap::Subcommand)]
pub enum AgentCommand {
    /// List the workers that are connected to any node
    List(View),
    /// List the jobs of all rooms, with the reason if one has no agent
    Jobs(View),
}

pub(crate) fn run(command: &AgentCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        AgentCommand::List(view) => view.show_with(
            || workers(view),
            out,
            |output, workers| output.table(WORKERS, &[], workers),
        ),
        AgentCommand::Jobs(view) => view.show_with(
            || jobs(view),
            out,
            |output, jobs| output.table(JOBS, &[], jobs),
        ),
    }
}

fn workers(view: &View) -> Result<Received<Vec<Received<AgentWorker>>>, CliError> {
    let all = view
        .client()?
        .call(&methods::LIST_AGENTS, &ListAgentsRequest::default())?;
    Ok(Received::list("workers", field!(all.workers).into_items()))
}

fn jobs(view: &View) -> Result<Received<Vec<Received<Job>>>, CliError> {
    let all = view
        .client()?
        .call(&methods::LIST_AGENTS, &ListAgentsRequest::default())?;
    Ok(Received::list("jobs", field!(all.jobs).into_items()))
}

fn job_state(job: &Received<Job>) -> Received<JobState> {
    field!(job.state).or_default()
}

fn job_status(job: &Received<Job>) -> Cell {
    let state = job_state(job);
    Cell::text(field!(state.status).name())
}
