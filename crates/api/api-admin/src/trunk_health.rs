//! The health of outbound trunks, as each gateway sees it.

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::projects::read_scope;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{Handles, Outcome};
use tandem_call_log::trunks::{RegistrationState, TargetState};
use tandem_control_plane::ControlPlane;
use tandem_model::TrunkId;
use tandem_outbound::{Carriers, TrunkReport};
use tandem_wire::admin as wire;

/// The method `ListTrunkHealth`.
#[derive(Clone)]
pub(crate) struct TrunkHealthService {
    plane: ControlPlane,
    carriers: Arc<Carriers>,
    forwarder: Forwarder,
}

impl TrunkHealthService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            carriers: Arc::clone(handles.outbound.carriers()),
            forwarder: handles.forwarder.clone(),
        }
    }

    pub(crate) async fn list_trunk_health(
        &self,
        context: &Context,
        request: wire::ListTrunkHealthRequest,
    ) -> Outcome<wire::ListTrunkHealthResponse> {
        context.caller.check(Grant::SipRead)?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let ids = &request.trunk_ids;
        let cluster = self.plane.cluster_catalog();
        let projects = read_scope(&context.caller, request.all_projects)?;
        let is_wanted = |id: &TrunkId| {
            projects.contains(cluster.projects().of_object(id.as_str()))
                && (ids.is_empty() || ids.iter().any(|one| one == id.as_str()))
        };
        let own = self.carriers.reports();
        let mut items: Vec<_> = own
            .iter()
            .filter(|(id, _)| is_wanted(id))
            .map(|(id, report)| self.trunk_health(id, report))
            .collect();
        let asked = Request::protobuf(context, &request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "ListTrunkHealth"), &asked);
        let others = replies.await.into_iter();
        let others = others.filter_map(|reply| reply.read::<wire::ListTrunkHealthResponse>().ok());
        items.extend(others.flat_map(|other| other.items));
        let page = paging.select(items, |item| (item.trunk_id.clone(), item.node_id));
        Ok(wire::ListTrunkHealthResponse {
            items: page.items,
            next_page_token: page.next_token,
            unreachable_nodes: context.missing_nodes.count(),
        }
        .into())
    }

    fn trunk_health(&self, id: &TrunkId, report: &TrunkReport) -> wire::TrunkHealth {
        let TrunkReport {
            state,
            failure,
            lost_path,
        } = report;
        let fault = || state.fault.as_deref().unwrap_or_default().to_owned();
        let cluster = self.plane.cluster_catalog();
        let catalog = cluster.containing(id.as_str());
        let name = catalog
            .outbound_trunk(id)
            .map(|trunk| trunk.spec.name.to_string());
        wire::TrunkHealth {
            trunk_id: id.to_string(),
            name: name.unwrap_or_default(),
            project: catalog.project_id().to_string(),
            node_id: self.plane.node_id(),
            fault: lost_path
                .as_ref()
                .map_or_else(fault, |path| format!("no path to {}", path.peer)),
            targets: state.targets.iter().map(target).collect(),
            registration: state.registration.as_ref().map(registration),
            failure: failure.map(|failure| wire::TrunkFailure {
                reason: failure.reason.code().to_owned(),
                status: failure.status.unwrap_or_default().into(),
            }),
        }
    }
}

fn target(target: &TargetState) -> wire::TargetHealth {
    let round_trip = target.round_trip.unwrap_or_default();
    wire::TargetHealth {
        transport: target.transport.to_owned(),
        address: target.address.to_string(),
        state: target.health.as_str().to_owned(),
        status: target.status.unwrap_or_default().into(),
        round_trip_ms: round_trip.as_secs_f32() * 1000.0,
    }
}

fn registration(state: &RegistrationState) -> wire::TrunkRegistration {
    wire::TrunkRegistration {
        registrar: state.registrar.to_string(),
        state: state.stage.as_str().to_owned(),
        status: state.status.unwrap_or_default().into(),
        expires_at: state.expires_at.map(timestamp),
        failures: state.failures,
    }
}
