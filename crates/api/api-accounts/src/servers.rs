//! The addresses at which phones register.

use std::sync::{Arc, OnceLock};

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::{Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_wire::admin as wire;

/// The addresses at which phones reach this node. They are set after the API has started, because the SIP ports are
/// bound last. Clones share the list.
#[derive(Clone, Default, Debug)]
pub struct SipServers(Arc<OnceLock<Vec<wire::SipServer>>>);

impl SipServers {
    /// Only the first call has an effect.
    pub fn set(&self, servers: Vec<wire::SipServer>) {
        self.0.get_or_init(|| servers);
    }
}

/// Tells the phones of one project where to register.
pub(crate) struct ServerService {
    servers: SipServers,
    plane: ControlPlane,
}

impl ServerService {
    pub(crate) fn new(handles: &Handles, servers: SipServers) -> Self {
        Self {
            servers,
            plane: handles.plane.clone(),
        }
    }

    pub(crate) async fn list_sip_server(
        &self,
        context: &Context,
        request: wire::ListSipServerRequest,
    ) -> Outcome<wire::ListSipServerResponse> {
        context.caller.check(Grant::SipRead)?;
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        // The list never changes, so an index is a stable key.
        let servers = self
            .servers
            .0
            .get()
            .into_iter()
            .flatten()
            .cloned()
            .enumerate();
        let page = paging.take(servers.filter(|(index, _)| paging.is_ahead(index)));
        let response = wire::ListSipServerResponse {
            items: page.items,
            next_page_token: page.next_token,
            domain: self
                .plane
                .catalog()
                .project()
                .map(|project| project.sip_domain())
                .unwrap_or_default(),
        };
        Ok(response.into())
    }
}
