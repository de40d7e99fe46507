//! Detects missing and lost agents on an external LiveKit server.
//!
//! A dispatch is a room's request for an agent, and a job is its assignment to a worker process. The automatic
//! dispatch has an empty agent name. A listing fetches the room's dispatches from the server. A probe is a message
//! that a live agent acknowledges.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use tandem_model::{AgentDispatch, DispatchId, ParticipantSid};
use tandem_room::Dispatch;

use crate::JobError;
use crate::job::{JOIN_TIMEOUT, MAX_ASSIGNMENTS};

/// How long a dispatch may have no job. livekit-server lists a new job up to 5 s late.
const LISTING_DELAY: Duration = Duration::from_millis(5_500);
/// The pause between a replacement and the next listing, in which another caller's replacement can complete.
const REPLACEMENT_TIME: Duration = Duration::from_millis(500);
/// Silence after which an agent is probed. Opus sends a packet every 400 ms even with DTX.
const PROBE_INTERVAL: Duration = Duration::from_millis(500);
/// Probes for an agent that has never answered one. Its SDK or its permissions may not allow it.
const MAX_FIRST_PROBES: u32 = 20;

/// Keeps the agents of one caller in a room of an external LiveKit server, which offers each job only once.
///
/// After every method that changes it, drain [`Self::poll_action`].
pub struct Supervisor {
    /// The names of the supervised agents.
    names: Vec<Box<str>>,
    silence_timeout: Duration,
    dispatches: BTreeMap<DispatchId, WatchedDispatch>,
    agents: BTreeMap<ParticipantSid, WatchedAgent>,
    list_at: Option<Instant>,
    /// 1 plus the restarts so far, of all agents together.
    assignments: u32,
    actions: VecDeque<Action>,
}

/// A dispatch as the server lists it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ListedDispatch {
    pub id: DispatchId,
    pub agent: AgentDispatch,
    /// The identity of each job's agent; empty for a job that the server keeps waiting.
    pub identities: Vec<Box<str>>,
}

/// An action for the adapter of a [`Supervisor`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// List the room's dispatches for [`Supervisor::update_dispatches`].
    List,
    /// Send the agent with this identity a message that its SDK acknowledges.
    Probe(Box<str>),
    /// Delete a dispatch and, if it still existed, create an equal one. Every caller in the room has a supervisor, and
    /// this way only one of them creates the new dispatch.
    Replace(DispatchId, JobError),
    /// Remove the agent with this identity from the room.
    Remove(Box<str>),
}

struct WatchedDispatch {
    first_listed_at: Instant,
    may_restart: bool,
    has_had_agent: bool,
}

struct WatchedAgent {
    identity: Box<str>,
    name: Box<str>,
    dispatch: Option<DispatchId>,
    probe_at: Instant,
    unanswered_probes: u32,
    has_answered: bool,
}

impl Supervisor {
    /// Supervises the agents that a rule names, or else the automatic dispatch. An agent is lost after
    /// `silence_timeout` without audio and without an answer to probes.
    #[must_use]
    pub fn new(wanted: &[AgentDispatch], silence_timeout: Duration, now: Instant) -> Self {
        let names = wanted.iter().map(|agent| agent.agent_name.clone());
        Self {
            names: names.chain(wanted.is_empty().then(Box::default)).collect(),
            silence_timeout,
            dispatches: BTreeMap::new(),
            agents: BTreeMap::new(),
            list_at: Some(now),
            assignments: 1,
            actions: VecDeque::new(),
        }
    }

    /// Adds an agent that is in the room, unless it is known or has another name than the supervised ones.
    pub fn add_agent(&mut self, sid: &ParticipantSid, identity: &str, name: &str, now: Instant) {
        if self.agents.contains_key(sid) || self.names.iter().all(|other| **other != *name) {
            return;
        }
        let agent = WatchedAgent {
            identity: identity.into(),
            name: name.into(),
            dispatch: None,
            probe_at: now,
            unanswered_probes: 0,
            has_answered: false,
        };
        self.agents.insert(sid.clone(), agent);
        self.list_at = Some(now);
    }

    /// Forgets an agent that has left. Unless it has failed, its work is done.
    pub fn remove_agent(&mut self, sid: &ParticipantSid, has_failed: bool, now: Instant) {
        if let Some(agent) = self.agents.remove(sid).filter(|_| has_failed) {
            self.restart(agent.dispatch, JobError::WorkerLost, now);
        }
    }

    /// Takes a packet of a participant's audio as a sign of life.
    pub fn audio_received(&mut self, sid: &ParticipantSid, now: Instant) {
        if let Some(agent) = self.agents.get_mut(sid).filter(|agent| agent.has_answered) {
            agent.mark_alive(now);
        }
    }

    /// Takes the acknowledgement of a probe.
    pub fn probe_answered(&mut self, identity: &str, now: Instant) {
        if let Some(agent) = self
            .agents
            .values_mut()
            .find(|agent| *agent.identity == *identity)
        {
            agent.has_answered = true;
            agent.mark_alive(now);
        }
    }

    /// Takes the result of [`Action::List`]. `is_alone` tells that the caller sees no other participant.
    pub fn update_dispatches(&mut self, listed: &[ListedDispatch], is_alone: bool, now: Instant) {
        self.dispatches
            .retain(|id, _| listed.iter().any(|one| one.id == *id));
        // Cancels the retry of this listing, but keeps a listing that is due soon.
        self.list_at = self.list_at.filter(|at| *at <= now + REPLACEMENT_TIME);
        for dispatch in listed {
            if self.names.contains(&dispatch.agent.agent_name) {
                self.update_dispatch(dispatch, is_alone, now);
            }
        }
    }

    fn update_dispatch(&mut self, listed: &ListedDispatch, is_alone: bool, now: Instant) {
        let watched = self
            .dispatches
            .entry(listed.id.clone())
            .or_insert(WatchedDispatch {
                first_listed_at: now,
                may_restart: listed.agent.restart_policy != Dispatch::RESTART_NEVER,
                has_had_agent: false,
            });
        let has_job = !listed.identities.is_empty();
        for agent in self.agents.values_mut() {
            // The name stands in for a job that is not listed yet.
            let is_unlisted = !has_job
                && !watched.has_had_agent
                && agent.dispatch.is_none()
                && agent.name == listed.agent.agent_name;
            if is_unlisted || listed.identities.contains(&agent.identity) {
                agent.dispatch = Some(listed.id.clone());
                watched.has_had_agent = true;
            }
        }
        // If the caller is not alone, a dispatch is replaced only if it names an agent and has no job. An agent with a
        // job may have finished its work, and no rule has asked for the automatic one.
        let is_needed = is_alone || !(has_job || listed.agent.agent_name.is_empty());
        let is_queued = listed.identities.iter().any(|identity| identity.is_empty());
        if watched.has_had_agent || is_queued || !is_needed {
            return;
        }
        let due = watched.first_listed_at + if has_job { JOIN_TIMEOUT } else { LISTING_DELAY };
        if now < due {
            self.list_by(due);
        } else if has_job {
            self.restart(Some(listed.id.clone()), JobError::NotJoined, now);
        } else {
            self.replace(listed.id.clone(), JobError::NoWorker, now);
        }
    }

    /// Lists and probes when it is due; call it ten times a second. `is_delivered` tells that the server has all
    /// earlier probes. Until then, silence may be the fault of the caller's own connection.
    pub fn handle_timeout(&mut self, is_delivered: bool, now: Instant) {
        if self.list_at.is_some_and(|at| at <= now) {
            // Repeats a listing that fails.
            self.list_at = Some(now + LISTING_DELAY);
            self.actions.push_back(Action::List);
        }
        let mut lost = Vec::new();
        for agent in self
            .agents
            .values_mut()
            .filter(|agent| is_delivered && agent.dispatch.is_some() && agent.probe_at <= now)
        {
            if agent.has_answered
                && PROBE_INTERVAL * (agent.unanswered_probes + 1) >= self.silence_timeout
            {
                lost.push((agent.identity.clone(), agent.dispatch.take()));
            } else if agent.has_answered || agent.unanswered_probes < MAX_FIRST_PROBES {
                agent.unanswered_probes += 1;
                agent.probe_at = now + PROBE_INTERVAL;
                self.actions
                    .push_back(Action::Probe(agent.identity.clone()));
            }
        }
        for (identity, dispatch) in lost {
            if self.restart(dispatch, JobError::WorkerLost, now) {
                self.agents.retain(|_, agent| agent.identity != identity);
                self.actions.push_back(Action::Remove(identity));
            }
        }
    }

    /// The next action to carry out.
    pub fn poll_action(&mut self) -> Option<Action> {
        self.actions.pop_front()
    }

    /// Replaces a dispatch whose job has failed. Returns whether its policy and the limit allow that.
    fn restart(&mut self, id: Option<DispatchId>, fault: JobError, now: Instant) -> bool {
        let may_restart = |id: &DispatchId| {
            self.assignments < MAX_ASSIGNMENTS
                && self.dispatches.get(id).is_some_and(|one| one.may_restart)
        };
        let Some(id) = id.filter(may_restart) else {
            return false;
        };
        self.assignments += 1;
        self.replace(id, fault, now);
        true
    }

    fn replace(&mut self, id: DispatchId, fault: JobError, now: Instant) {
        self.dispatches.remove(&id);
        self.actions.push_back(Action::Replace(id, fault));
        self.list_by(now + REPLACEMENT_TIME);
    }

    fn list_by(&mut self, due: Instant) {
        self.list_at = Some(self.list_at.map_or(due, |at| at.min(due)));
    }
}

impl WatchedAgent {
    fn mark_alive(&mut self, now: Instant) {
        self.unanswered_probes = 0;
        self.probe_at = now + PROBE_INTERVAL;
    }
}

#[cfg(test)]
mod tests;
