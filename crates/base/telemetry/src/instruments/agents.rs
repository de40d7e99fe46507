//! How agents serve their callers, by the agent's name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::Duration;

use metrics::{counter, gauge, histogram};
use tandem_model::Conversation;
use tandem_tasks::lock;

use super::{as_f64, metric};

/// The most agents with series of their own, in the order of their first calls.
const MAX_AGENTS: usize = 100;
/// The label of all further agents.
const OTHER: &str = "other";
/// The label of an agent without a name.
const UNNAMED: &str = "unnamed";

/// The labels so far. They last as long as the process, because the recorder cannot remove a series.
static LABELS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());

/// The series of one agent.
#[derive(Clone, Copy)]
pub struct AgentSeries(&'static str);

impl AgentSeries {
    /// Takes a lock, and so is for events that a call has once in seconds.
    #[must_use]
    pub fn of(name: Option<&str>) -> Self {
        let name = name.filter(|name| !name.is_empty()).unwrap_or(UNNAMED);
        let mut labels = lock(&LABELS);
        if let Some(label) = labels.get(name) {
            return Self(label);
        }
        let label = if labels.len() < MAX_AGENTS {
            name.to_owned().leak()
        } else {
            OTHER
        };
        // Both begin at 0, so that the first failure is an increase.
        if labels.insert(label) {
            for outcome in ["served", "failed"] {
                counter!(metric::AGENT_CALLS, "agent" => label, "outcome" => outcome).increment(0);
            }
        }
        Self(label)
    }

    /// Records the time from the end of a caller's words to the agent's first.
    pub fn record_reply(self, time: Duration) {
        histogram!(metric::AGENT_REPLY_SECONDS, "agent" => self.0).record(time);
    }

    /// Records an ended call.
    pub fn record_call(self, has_failed: bool, conversation: Option<&Conversation>) {
        let outcome = if has_failed { "failed" } else { "served" };
        counter!(metric::AGENT_CALLS, "agent" => self.0, "outcome" => outcome).increment(1);
        let Some(conversation) = conversation else {
            return;
        };
        histogram!(metric::AGENT_LONGEST_WAIT_SECONDS, "agent" => self.0)
            .record(conversation.longest_wait);
        histogram!(metric::AGENT_CALL_TALK_SECONDS, "agent" => self.0, "speaker" => "agent")
            .record(conversation.agent_talk_time);
        histogram!(metric::AGENT_CALL_TALK_SECONDS, "agent" => self.0, "speaker" => "peer")
            .record(conversation.peer_talk_time);
        counter!(metric::AGENT_IGNORED_INTERRUPTIONS, "agent" => self.0)
            .increment(conversation.ignored_interruptions.into());
    }
}

/// Sets the waiting jobs of all agents. `names` has the agent of each such job.
pub fn waiting_jobs<'a>(names: impl Iterator<Item = &'a str>) {
    let mut counts = BTreeMap::<_, usize>::new();
    for name in names {
        *counts.entry(AgentSeries::of(Some(name)).0).or_default() += 1;
    }
    for label in lock(&LABELS).iter().copied() {
        gauge!(metric::AGENT_WAITING_JOBS, "agent" => label)
            .set(as_f64(counts.get(label).copied().unwrap_or(0)));
    }
}
