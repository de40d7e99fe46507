//! How agents serve their callers, by the agent's name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::Duration;

use metrics::{
    Unit, counter, describe_counter, describe_gauge, describe_histogram, gauge, histogram,
};
use tandem_model::Conversation;
use tandem_tasks::lock;

use super::as_f64;

const CALLS: &str = "tandem_agent_calls_total";
const WAITING_JOBS: &str = "tandem_agent_waiting_jobs";
const IGNORED_INTERRUPTIONS: &str = "tandem_agent_ignored_interruptions_total";
pub(super) const TALK: &str = "tandem_agent_call_talk_seconds";
pub(super) const REPLY: &str = "tandem_agent_reply_seconds";
pub(super) const LONGEST_WAIT: &str = "tandem_agent_longest_wait_seconds";

/// A reply within a second feels natural, and callers ask again after about five.
pub(super) const WAIT_BUCKETS: [f64; 9] = [0.5, 1.0, 1.5, 2.0, 3.0, 5.0, 10.0, 20.0, 60.0];
pub(super) const TALK_BUCKETS: [f64; 4] = [10.0, 30.0, 120.0, 600.0];

/// The most agents with series of their own, in the order of their first calls.
const MAX_AGENTS: usize = 100;
/// The label of all further agents.
const OTHER: &str = "other";
/// The label of an agent without a name.
const UNNAMED: &str = "unnamed";

/// The labels so far. They last as long as the process, because the recorder cannot remove a series.
static LABELS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());

pub(super) fn describe() {
    describe_counter!(
        CALLS,
        Unit::Count,
        "Ended calls of an agent. The outcome is `failed` if it fell silent or did not come, and else `served`"
    );
    describe_gauge!(
        WAITING_JOBS,
        Unit::Count,
        "Jobs of this node's rooms that wait for a worker of an agent"
    );
    describe_counter!(
        IGNORED_INTERRUPTIONS,
        Unit::Count,
        "Sentences of callers that an agent has talked through"
    );
    describe_histogram!(
        TALK,
        Unit::Seconds,
        "Speech in a call with an agent, recorded at its end. The speaker is `agent` or `peer`"
    );
    describe_histogram!(
        REPLY,
        Unit::Seconds,
        "Time from the end of a caller's words to the reply of an agent"
    );
    describe_histogram!(
        LONGEST_WAIT,
        Unit::Seconds,
        "The longest wait for a reply in a call, also in vain, recorded at its end"
    );
}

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
                counter!(CALLS, "agent" => label, "outcome" => outcome).increment(0);
            }
        }
        Self(label)
    }

    /// Records the time from the end of a caller's words to the agent's first.
    pub fn record_reply(self, time: Duration) {
        histogram!(REPLY, "agent" => self.0).record(time);
    }

    /// Records an ended call.
    pub fn record_call(self, has_failed: bool, conversation: Option<&Conversation>) {
        let outcome = if has_failed { "failed" } else { "served" };
        counter!(CALLS, "agent" => self.0, "outcome" => outcome).increment(1);
        let Some(conversation) = conversation else {
            return;
        };
        histogram!(LONGEST_WAIT, "agent" => self.0).record(conversation.longest_wait);
        histogram!(TALK, "agent" => self.0, "speaker" => "agent")
            .record(conversation.agent_talk_time);
        histogram!(TALK, "agent" => self.0, "speaker" => "peer")
            .record(conversation.peer_talk_time);
        counter!(IGNORED_INTERRUPTIONS, "agent" => self.0)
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
        gauge!(WAITING_JOBS, "agent" => label).set(as_f64(counts.get(label).copied().unwrap_or(0)));
    }
}
