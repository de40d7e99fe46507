//! Requests agents again when they fail, and switches to a rule's fallback agent.
//!
//! A dispatch is a room's request for an agent. The server offers its job only once, so a retry deletes the dispatch
//! and creates an equal one. A probe is an RPC request whose acknowledgement shows that an agent is alive.

use std::sync::Arc;
use std::time::Instant;

use tandem_agents::{Action, JobError, ListedDispatch, Supervisor};
use tandem_model::{AgentDispatch, DispatchId, RoomName, attribute};
use tandem_rooms::{ParticipantSink, RoomEvent};
use tandem_telemetry::instruments;
use tandem_wire::livekit as wire;
use tokio::task::JoinSet;

use super::Caller;
use crate::connection::Connection;
use crate::error::{ServerError, none_if_not_found};
use crate::shared::Shared;
use crate::signal::retry_pause;
use crate::{from_wire, to_wire};

/// Attempts to create a dispatch in place of a deleted one, or to change to a fallback.
const MAX_ATTEMPTS: u32 = 5;

/// Carries out the actions of a caller's [`Supervisor`], and its fallback to another agent.
pub(crate) struct Agents {
    supervisor: Option<Supervisor>,
    api: RoomApi,
    /// Requests in progress; listings return their result. The supervisor's intervals and the timeout bound them.
    requests: JoinSet<Result<Option<Vec<ListedDispatch>>, ServerError>>,
}

/// The server's API for the room of one call.
#[derive(Clone)]
struct RoomApi {
    shared: Arc<Shared>,
    room: RoomName,
    call: Arc<str>,
    sink: Arc<dyn ParticipantSink>,
}

impl Agents {
    pub(crate) fn new(caller: &Caller) -> Self {
        let api = RoomApi {
            shared: Arc::clone(&caller.shared),
            room: caller.join.room.clone(),
            call: caller.call_id().into(),
            sink: Arc::clone(&caller.join.sink),
        };
        Self {
            supervisor: supervisor(caller),
            api,
            requests: JoinSet::new(),
        }
    }

    /// Does nothing for a call without supervision.
    pub(crate) fn supervise(&mut self, change: impl FnOnce(&mut Supervisor)) {
        if let Some(supervisor) = &mut self.supervisor {
            change(supervisor);
        }
    }

    /// Takes the results of requests, and starts those that are due.
    pub(crate) fn tick(
        &mut self,
        caller: &mut Caller,
        connection: &mut Connection,
        is_alone: bool,
        now: Instant,
    ) {
        while let Some(Ok(result)) = self.requests.try_join_next() {
            match result {
                Ok(Some(listed)) => self
                    .supervise(|supervisor| supervisor.update_dispatches(&listed, is_alone, now)),
                Ok(None) => {}
                Err(error) => {
                    tracing::warn!(call = &*self.api.call, %error, "a request about agents has failed")
                }
            }
        }
        // A listing during a replacement would miss the dispatch.
        if !self.requests.is_empty() {
            return;
        }
        if std::mem::take(&mut caller.has_new_agents) {
            self.supervisor = supervisor(caller);
            return self.start(self.api.clone().keep_only(caller.agents().first().cloned()));
        }
        // A probe only counts once the server has received it, or a bad connection would look like a dead agent.
        self.supervise(|supervisor| supervisor.handle_timeout(connection.is_data_delivered(), now));
        while let Some(action) = self.supervisor.as_mut().and_then(Supervisor::poll_action) {
            let api = self.api.clone();
            match action {
                Action::Probe(identity) => connection.send_data(to_wire::probe(&identity)),
                Action::List => drop(
                    self.requests
                        .spawn(async move { api.list().await.map(Some) }),
                ),
                Action::Replace(id, fault) => {
                    self.start(async move { api.replace(&id, &fault).await })
                }
                Action::Remove(identity) => self.remove(identity),
            }
        }
    }

    /// Removes an agent or a stream from the room.
    pub(crate) fn remove(&mut self, identity: Box<str>) {
        let api = self.api.clone();
        self.start(async move {
            let server = &api.shared.server;
            server.remove_participant(&api.room, &identity).await
        });
    }

    fn start(&mut self, request: impl Future<Output = Result<(), ServerError>> + Send + 'static) {
        self.requests.spawn(async { request.await.map(|()| None) });
    }
}

/// `None` if supervision is off, and for outbound calls: an agent that has placed one would place it again.
fn supervisor(caller: &Caller) -> Option<Supervisor> {
    let timeout = caller.shared.config.agent_timeout?;
    let is_inbound = caller.join.attributes.contains_key(attribute::RULE_ID);
    is_inbound.then(|| Supervisor::new(caller.agents(), timeout, Instant::now()))
}

impl RoomApi {
    async fn list(&self) -> Result<Vec<ListedDispatch>, ServerError> {
        let request = wire::ListAgentDispatchRequest {
            room: self.room.to_string(),
            dispatch_id: String::new(),
        };
        let listed: wire::ListAgentDispatchResponse = self
            .shared
            .server
            .call("AgentDispatchService/ListDispatch", &self.room, &request)
            .await?;
        Ok(listed
            .agent_dispatches
            .into_iter()
            .filter_map(from_wire::dispatch)
            .collect())
    }

    /// Returns the agent of the dispatch; `None` if it was already deleted.
    async fn delete(&self, id: &DispatchId) -> Result<Option<AgentDispatch>, ServerError> {
        let request = wire::DeleteAgentDispatchRequest {
            room: self.room.to_string(),
            dispatch_id: id.to_string(),
        };
        let deleted = self
            .shared
            .server
            .call("AgentDispatchService/DeleteDispatch", &self.room, &request)
            .await;
        Ok(none_if_not_found(deleted)?
            .and_then(from_wire::dispatch)
            .map(|deleted| deleted.agent))
    }

    /// Withdraws all other agents, and requests `wanted` unless the room has it.
    async fn keep_only(self, wanted: Option<AgentDispatch>) -> Result<(), ServerError> {
        for _ in 1..MAX_ATTEMPTS {
            if self.try_keep_only(wanted.clone()).await.is_ok() {
                return Ok(());
            }
            tokio::time::sleep(retry_pause()).await;
        }
        self.try_keep_only(wanted).await
    }

    async fn try_keep_only(&self, mut wanted: Option<AgentDispatch>) -> Result<(), ServerError> {
        for listed in self.list().await? {
            if wanted
                .take_if(|agent| agent.agent_name == listed.agent.agent_name)
                .is_none()
            {
                self.delete(&listed.id).await?;
            }
        }
        match wanted {
            Some(agent) => self.create(&agent).await,
            None => Ok(()),
        }
    }

    async fn replace(&self, id: &DispatchId, fault: &JobError) -> Result<(), ServerError> {
        // The deletion is the lock: every caller in the room supervises its agents, and only the one whose deletion
        // succeeds creates the new dispatch.
        let Some(agent) = self.delete(id).await? else {
            return Ok(());
        };
        // Most rooms that name no agent expect none.
        if !agent.agent_name.is_empty() || *fault != JobError::NoWorker {
            tracing::warn!(call = &*self.call, agent = &*agent.agent_name, %fault, "an agent is dispatched again");
            instruments::agent_job_fault(fault.label());
            self.sink.room_event(RoomEvent::Fault(fault.reason()));
        }
        self.create(&agent).await
    }

    async fn create(&self, agent: &AgentDispatch) -> Result<(), ServerError> {
        let server = &self.shared.server;
        let room = &self.room;
        let request = to_wire::dispatch(room, agent);
        let create = || server.call::<()>("AgentDispatchService/CreateDispatch", room, &request);
        for _ in 1..MAX_ATTEMPTS {
            // A request without an answer may have succeeded.
            let is_same = |one: &ListedDispatch| *one.agent.agent_name == request.agent_name;
            if create().await.is_ok() || self.list().await.is_ok_and(|all| all.iter().any(is_same))
            {
                return Ok(());
            }
            tokio::time::sleep(retry_pause()).await;
        }
        create().await
    }
}
