//! Route sets, which spread outbound calls over several trunks.

mod explain;
pub(crate) mod from_wire;
pub(crate) mod to_wire;

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::context::Context;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_api_calls::{CallService, DryRun, attempts_to_wire};
use tandem_catalog::{Command, Event, ObjectId, ProjectCatalog, texts};
use tandem_control_plane::ControlPlane;
use tandem_model::RouteSet;
use tandem_wire::admin as wire;

/// The methods for route sets.
#[derive(Clone)]
pub(crate) struct RouteSetService {
    plane: ControlPlane,
    calls: CallService,
    commands: Commands,
}

impl RouteSetService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            calls: CallService::new(handles),
            commands: handles.commands.clone(),
        }
    }

    pub(crate) async fn create_route_set(
        &self,
        context: &Context,
        request: wire::CreateRouteSetRequest,
    ) -> Outcome<wire::RouteSet> {
        context.caller.check(Grant::SipAdmin)?;
        let spec = from_wire::requested("route_set", request.route_set, "")?;
        let command = Command::CreateRouteSet(Box::new(spec));
        let receipt = self.commands.execute(context, command).await?;
        let set = created(&receipt, Event::route_set).ok_or_else(not_found)?;
        Ok(Answer::at(receipt.revision, to_wire::route_set(&set)))
    }

    pub(crate) async fn update_route_set(
        &self,
        context: &Context,
        request: wire::UpdateRouteSetRequest,
    ) -> Outcome<wire::RouteSet> {
        context.caller.check(Grant::SipAdmin)?;
        let id = from_wire::id("route_set_id", &request.route_set_id)?;
        let spec = from_wire::requested("replace", request.replace, id.as_str())?;
        let command = Command::ReplaceRouteSet(id.clone(), Box::new(spec));
        let receipt = self.commands.execute(context, command).await?;
        let set = self
            .commands
            .updated(context, &receipt, ObjectId::RouteSet(id), Event::route_set)
            .await?
            .ok_or_else(not_found)?;
        Ok(Answer::at(receipt.revision, to_wire::route_set(&set)))
    }

    pub(crate) async fn get_route_set(
        &self,
        context: &Context,
        request: wire::GetRouteSetRequest,
    ) -> Outcome<wire::RouteSet> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let set = find(&catalog, &request.route_set_id)?;
        Ok(Answer::at(catalog.revision(), to_wire::route_set(set)))
    }

    pub(crate) async fn list_route_sets(
        &self,
        context: &Context,
        request: wire::ListRouteSetsRequest,
    ) -> Outcome<wire::ListRouteSetsResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let size = PageSize::WHOLE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let sets = catalog
            .route_sets()
            .chain(catalog.lent_route_sets())
            .map(|set| to_wire::route_set(set));
        let page = paging.select(sets, |set| set.id.clone());
        let message = wire::ListRouteSetsResponse {
            items: page.items,
            next_page_token: page.next_token,
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn delete_route_set(
        &self,
        context: &Context,
        request: wire::DeleteRouteSetRequest,
    ) -> Outcome<wire::RouteSet> {
        context.caller.check(Grant::SipAdmin)?;
        let id = from_wire::id("route_set_id", &request.route_set_id)?;
        // Read before the command, because the event of a deletion has only the id.
        let former = self.plane.catalog().route_set(&id).cloned();
        let command = Command::DeleteRouteSet(id);
        let receipt = self.commands.execute(context, command).await?;
        let message = match former {
            Some(former) => to_wire::route_set(&former),
            // Already deleted: the request is a repeat.
            None => wire::RouteSet {
                id: request.route_set_id,
                ..wire::RouteSet::default()
            },
        };
        Ok(Answer::at(receipt.revision, message))
    }

    /// Dry run: lists the targets that a set has for a number, and the plan of a call to it.
    pub(crate) async fn explain_route_set(
        &self,
        context: &Context,
        request: wire::ExplainRouteSetRequest,
    ) -> Outcome<wire::ExplainRouteSetResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let set = find(&catalog, &request.route_set_id)?;
        let mut choices = explain::choices(&catalog, set, &request.to)?;
        let run = DryRun {
            trunk: Some(set.id.clone()),
            to: &request.to,
            ..DryRun::default()
        };
        let plan = match self.calls.plan(context, run) {
            // The choices show that no route matches.
            Err(error) if error.code == Code::FailedPrecondition => Vec::new(),
            plan => plan?,
        };
        let attempts = attempts_to_wire(&plan, &catalog);
        for choice in &mut choices {
            if let Some(attempt) = attempts.iter().find(|one| one.trunk_id == choice.trunk_id) {
                choice.obstacle.clone_from(&attempt.reason);
            }
        }
        let message = wire::ExplainRouteSetResponse {
            choices,
            attempts,
            revision: catalog.revision().0,
        };
        Ok(Answer::at(catalog.revision(), message))
    }
}

fn find<'a>(catalog: &'a ProjectCatalog, id: &str) -> Result<&'a Arc<RouteSet>, ApiError> {
    let id = from_wire::id("route_set_id", id)?;
    catalog.route_set(&id).ok_or_else(not_found)
}

fn not_found() -> ApiError {
    ApiError::new(Code::NotFound, texts::ROUTE_SET_NOT_FOUND)
}
