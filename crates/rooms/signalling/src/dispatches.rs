//! `AgentDispatchService`, and the operator's view of workers and jobs.

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::messages::limits::{MAX_NAME_LEN, check_participant};
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::rooms::{create_room, room_here};
use tandem_api_base::{ApiError, Code, Handles, Outcome, method_table};
use tandem_control_plane::ControlPlane;
use tandem_model::{Attributes, DispatchId, RoomConfig, RoomName};
use tandem_rooms::{Cluster, Dispatch};
use tandem_settings::read_agent;
use tandem_telemetry::spans::{self, TRACEPARENT};
use tandem_wire::{admin, livekit as wire};

use crate::agent_list::{self, AgentItem};
use crate::agents::{Agents, to_wire};

const SERVICE: &str = "livekit.AgentDispatchService";

/// The methods of `livekit.AgentDispatchService`, and `ListAgents`.
#[derive(Clone)]
pub struct DispatchService {
    plane: ControlPlane,
    rooms: Cluster,
    forwarder: Forwarder,
    agents: Agents,
}

impl DispatchService {
    /// Clones the handles that it needs.
    #[must_use]
    pub fn new(handles: &Handles, agents: Agents) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            forwarder: handles.forwarder.clone(),
            agents,
        }
    }

    pub(crate) async fn create_dispatch(
        &self,
        context: &Context,
        request: wire::CreateAgentDispatchRequest,
    ) -> Outcome<wire::AgentDispatch> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        check_deployment(&request.deployment)?;
        check_participant(
            &request.agent_name,
            &request.metadata,
            &request.attributes,
            &Attributes::new(),
        )?;
        let name = context.room_name("room", &request.room)?;
        let now = tandem_telemetry::now();
        create_room(&self.rooms, &self.plane, &name, &RoomConfig::default()).await?;
        // The room may have been created on another node, or may exist there already.
        if !self.rooms.here().has(&name) {
            return self
                .forwarder
                .to_room_node(context, (SERVICE, "CreateDispatch"), &request)
                .await;
        }
        let mut attributes = request.attributes;
        // An agent that will dial out has no call yet, so its job continues the trace of this request.
        if let Some(parent) = spans::traceparent()
            && !self.has_traced_call(&name)
        {
            attributes.entry(TRACEPARENT.to_owned()).or_insert(parent);
        }
        let dispatch = Dispatch {
            id: DispatchId::from_random(rand::random()),
            agent: read_agent(wire::RoomAgentDispatch {
                agent_name: request.agent_name,
                metadata: request.metadata,
                restart_policy: request.restart_policy,
                deployment: request.deployment,
                attributes,
            }),
            created_at: now,
        };
        let shown = to_wire::dispatch(&dispatch, &name, Vec::new());
        self.rooms.here().add_dispatch(&name, dispatch)?;
        Ok(shown.into())
    }

    fn has_traced_call(&self, name: &RoomName) -> bool {
        self.rooms
            .here()
            .snapshot(name)
            .is_some_and(|room| room.traceparent(None).is_some())
    }

    pub(crate) async fn delete_dispatch(
        &self,
        context: &Context,
        request: wire::DeleteAgentDispatchRequest,
    ) -> Outcome<wire::AgentDispatch> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let found = self
            .dispatches(&name)
            .into_iter()
            .find(|one| one.id == request.dispatch_id)
            .ok_or_else(|| ApiError::new(Code::NotFound, "dispatch ID not found"))?;
        self.rooms.here().remove_dispatch(&name, &found.id);
        Ok(found.into())
    }

    pub(crate) async fn list_dispatch(
        &self,
        context: &Context,
        request: wire::ListAgentDispatchRequest,
    ) -> Outcome<wire::ListAgentDispatchResponse> {
        context.caller.check(Grant::RoomRead(&request.room))?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let mut agent_dispatches = self.dispatches(&name);
        agent_dispatches.retain(|dispatch| {
            request.dispatch_id.is_empty() || dispatch.id == request.dispatch_id
        });
        Ok(wire::ListAgentDispatchResponse { agent_dispatches }.into())
    }

    pub(crate) async fn list_agents(
        &self,
        context: &Context,
        request: admin::ListAgentsRequest,
    ) -> Outcome<admin::ListAgentsResponse> {
        context.caller.check(Grant::SipRead)?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let mut items = self.own_agent_items(context);
        let method = (ADMIN_SERVICE, "ListAgents");
        let asked = Request::protobuf(context, &request);
        for reply in self.forwarder.ask_other_nodes(method, &asked).await {
            let jobs = reply.read::<admin::ListAgentsResponse>()?.jobs;
            items.extend(jobs.into_iter().map(AgentItem::job));
        }
        let mut list = agent_list::response(paging.select(items, AgentItem::position));
        list.unreachable_nodes = context.missing_nodes.count();
        Ok(list.into())
    }

    /// Every node knows all workers, but only the jobs of its own rooms. So another node only gets the jobs.
    fn own_agent_items(&self, context: &Context) -> Vec<AgentItem> {
        self.agents.read(|dispatcher| {
            let workers = dispatcher
                .workers()
                .filter(|(_, worker)| !context.is_forwarded && worker.project == context.project());
            let workers = workers.map(|(id, worker)| admin::AgentWorker {
                id: id.to_string(),
                agent_name: worker.agent_name.to_string(),
                deployment: worker.deployment.to_string(),
                r#type: to_wire::kind(worker.kind).into(),
                full: worker.status.is_full,
                load_percent: (worker.status.load * 100.0).round() as u32,
                jobs: worker.status.jobs,
            });
            let jobs = dispatcher
                .jobs()
                .filter(|job| job.room.name.project() == context.project());
            let jobs = jobs.map(to_wire::job).map(AgentItem::job);
            workers.map(AgentItem::Worker).chain(jobs).collect()
        })
    }

    /// The dispatches of a room on this node, with their jobs.
    fn dispatches(&self, name: &RoomName) -> Vec<wire::AgentDispatch> {
        let dispatches = self
            .rooms
            .here()
            .snapshot(name)
            .into_iter()
            .flat_map(|room| room.dispatches);
        self.agents.read(|dispatcher| {
            let shown = dispatches.map(|dispatch| {
                let jobs = dispatcher
                    .jobs()
                    .filter(|job| job.dispatch.id == dispatch.id);
                to_wire::dispatch(&dispatch, name, jobs.map(to_wire::job).collect())
            });
            shown.collect()
        })
    }
}

/// Refuses the names of deployments that LiveKit's server refuses, so that workers can move between both.
pub(crate) fn check_deployment(deployment: &str) -> Result<(), ApiError> {
    let is_reserved =
        |character: &char| *character == '_' || character.is_whitespace() || character.is_control();
    let text = match deployment.chars().find(is_reserved) {
        Some(character) => format!("deployment contains reserved character {character:?}"),
        None if deployment.len() > MAX_NAME_LEN => {
            format!("deployment is longer than {MAX_NAME_LEN} bytes")
        }
        None => return Ok(()),
    };
    Err(ApiError::invalid(text).with("argument", "deployment"))
}

method_table! {
    DispatchService;
    "livekit.AgentDispatchService" {
        "CreateDispatch" => create_dispatch, AnyNode ChangesCalls [Room(room)] { needs_own_rooms: true };
        "DeleteDispatch" => delete_dispatch, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "ListDispatch" => list_dispatch, Host Reads { needs_own_rooms: true };
    }
    "tandem.admin.v1.Admin" {
        "ListAgents" => list_agents, AnyNode Reads { needs_own_rooms: true };
    }
}
