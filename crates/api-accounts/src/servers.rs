//! The addresses at which phones register.

use std::sync::{Arc, OnceLock};

use tandem_api_base::Outcome;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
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

    pub(crate) async fn list_sip_server(
        &self,
        context: &Context,
        _: wire::ListSipServerRequest,
    ) -> Outcome<wire::ListSipServerResponse> {
        context.caller.check(Grant::SipRead)?;
        let items = self.0.get().cloned().unwrap_or_default();
        Ok(wire::ListSipServerResponse { items }.into())
    }
}
