//! The workers and jobs of `ListAgents` as one list, so that one token pages both.

use tandem_api_base::paging::{Page, PageItem};
use tandem_wire::{admin, livekit};

/// An item of the list.
pub(crate) enum AgentItem {
    Worker(admin::AgentWorker),
    Job(Box<livekit::Job>),
}

impl AgentItem {
    pub(crate) fn job(job: livekit::Job) -> Self {
        Self::Job(Box::new(job))
    }

    /// The start of a job, and the id. Workers have no start, and so come first.
    pub(crate) fn position(&self) -> (Option<i64>, String) {
        match self {
            Self::Worker(worker) => (None, worker.id.clone()),
            Self::Job(job) => {
                let started_at = job.state.as_ref().map_or(0, |state| state.started_at);
                (Some(started_at), job.id.clone())
            }
        }
    }
}

impl PageItem for AgentItem {
    fn wire_len(&self) -> usize {
        match self {
            Self::Worker(worker) => worker.wire_len(),
            Self::Job(job) => job.wire_len(),
        }
    }
}

pub(crate) fn response(page: Page<AgentItem>) -> admin::ListAgentsResponse {
    let mut response = admin::ListAgentsResponse {
        next_page_token: page.next_token,
        ..admin::ListAgentsResponse::default()
    };
    for item in page.items {
        match item {
            AgentItem::Worker(worker) => response.workers.push(worker),
            AgentItem::Job(job) => response.jobs.push(*job),
        }
    }
    response
}
