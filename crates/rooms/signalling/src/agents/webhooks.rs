//! Reports the life of jobs to the webhooks in LiveKit's form.
//!
//! Beside its event, a `Report` has a *final event*, which is sent if this node stops before the job ends. That way
//! every job that has begun also gets an `agent_job_ended`.

use serde::Serialize;
use serde_json::Value;
use tandem_agents::{Job, JobPhase};
use tandem_api_base::events::event::{Event, Report};
use tandem_model::JobId;
use tandem_wire::{canonical_json, livekit as wire};

use super::to_wire;

const ENDED: &str = "agent_job_ended";

/// The fields of the events of jobs.
#[derive(Serialize)]
struct JobFields {
    room: Option<Value>,
    job: Value,
}

/// The event for a job that has entered a new phase, and the final event to send if this node stops first.
pub(super) fn report(job: &Job) -> Report {
    let event = |name, shown: &wire::Job| {
        let fields = JobFields {
            room: shown
                .room
                .as_ref()
                .map(|room| canonical_json("livekit.Room", room)),
            job: canonical_json("livekit.Job", shown),
        };
        Event::livekit(name, Some(&job.room.name), fields)
    };
    let name = match job.phase() {
        JobPhase::Pending => "agent_job_pending",
        JobPhase::Started => "agent_job_started",
        JobPhase::Ended => ENDED,
    };
    let shown = to_wire::job(job);
    let current = event(name, &shown);
    Report {
        event: Some(current),
        subject: job.id.to_string(),
        final_event: (name != ENDED).then(|| event(ENDED, &lost(shown))),
    }
}

/// Makes this node responsible for the end of a job whose beginning another node has reported.
pub(super) fn adopted(job: &Job) -> Report {
    Report {
        event: None,
        ..report(job)
    }
}

/// Leaves the end of a job to the node that continues it.
pub(super) fn released(job: &JobId) -> Report {
    Report {
        event: None,
        subject: job.to_string(),
        final_event: None,
    }
}

/// The job as it is shown in the final event.
fn lost(mut job: wire::Job) -> wire::Job {
    let state = job.state.get_or_insert_default();
    state.set_status(wire::JobStatus::JsFailed);
    "the node of the room has stopped".clone_into(&mut state.error);
    job
}
