//! Guards, which undo a change if calls fail after it: their list, and the leader's task that ends them.

mod supervisor;
mod undo;

use std::cmp::Reverse;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::projects::read_scope;
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_wire::admin as wire;

pub use self::supervisor::GuardSupervisor;
use crate::guards_to_wire;

/// The method `ListGuards`.
pub(crate) struct GuardService {
    plane: ControlPlane,
}

impl GuardService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
        }
    }

    pub(crate) async fn list_guards(
        &self,
        context: &Context,
        request: wire::ListGuardsRequest,
    ) -> Outcome<wire::ListGuardsResponse> {
        context.caller.check(Grant::SipRead)?;
        let projects = read_scope(&context.caller, request.all_projects)?;
        let size = PageSize::WHOLE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let cluster = self.plane.cluster_catalog();
        let now = tandem_telemetry::now();
        let guards = cluster
            .guards()
            .iter()
            .filter(|guard| projects.contains(guard.project))
            .filter(|guard| [0, guard.revision.0].contains(&request.revision))
            .map(|guard| guards_to_wire::guard(guard, now));
        let page = paging.select(guards, |guard| Reverse(guard.revision));
        let response = wire::ListGuardsResponse {
            guards: page.items,
            next_page_token: page.next_token,
            needs_upgrade: self.plane.has_member_without_guards(),
        };
        Ok(Answer::at(cluster.revision(), response))
    }
}
