//! Selects the *login*, a user name and a password, with which we answer a 401 or 407 to a request of ours.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_control_plane::Vault;
use tandem_dispatch::destinations::host_and_port;
use tandem_model::{Auth, InboundTrunk, ProjectId};
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::Message;
use tandem_sip_proto::digest::Login;

use crate::services::Services;
use crate::shared::Shared;
use crate::sip::next_hop::is_at_trunk;

impl CallSource {
    pub(crate) fn new(project: ProjectId, trunk: Option<Arc<InboundTrunk>>, peer: IpAddr) -> Self {
        Self {
            project,
            trunk,
            peer,
        }
    }

    /// Credentials for a challenge to a request of ours in an inbound call: those of its trunk, which the caller knows,
    /// else those of an outbound trunk to the same host. No other host receives a response from which it could guess a
    /// password.
    pub(crate) fn login_for(
        &self,
        response: &Message,
        services: &Services,
        shared: &Shared,
    ) -> Option<Login> {
        if !matches!(response.status(), 401 | 407) {
            return None;
        }
        let own = self.trunk.as_ref().map(|trunk| &trunk.spec.auth);
        if let Some(login) = own.and_then(|auth| Self::open_login(auth, services)) {
            return Some(login);
        }
        let catalog = services.plane.catalog_of(self.project);
        let kept = shared
            .trunk_monitor()
            .trunk_at(self.project, self.peer)
            .cloned();
        let mut trunks = catalog.outbound_trunks();
        let provider = trunks.find(|trunk| {
            let (host, _) = host_and_port(&trunk.spec.address);
            let is_there = kept.as_ref() == Some(&trunk.id) || host.parse() == Ok(self.peer);
            is_there && trunk.spec.auth.password.is_some()
        });
        provider.and_then(|trunk| Self::open_login(&trunk.spec.auth, services))
    }

    fn open_login(auth: &Auth, services: &Services) -> Option<Login> {
        let sealed = auth.password.as_ref()?;
        let password = services.plane.vault().open(sealed).ok()?;
        Some(Login {
            username: auth.username.to_string(),
            password,
        })
    }
}

/// Where an inbound call came from.
#[derive(Clone)]
pub(crate) struct CallSource {
    project: ProjectId,
    trunk: Option<Arc<InboundTrunk>>,
    peer: IpAddr,
}

/// The credentials for the provider. Those of a stored trunk are only for the trunk's own host: otherwise a client that
/// may place calls could collect digest responses at its own host and guess the password.
pub(crate) fn outbound_login(
    request: &OutboundRequest,
    vault: &Vault,
) -> Result<Option<Login>, String> {
    let auth = &request.dial.trunk.auth;
    let is_for = request.dial.trunk_id.is_none() || is_at_trunk(request);
    let Some(sealed) = auth.password.as_ref().filter(|_| is_for) else {
        return Ok(None);
    };
    let password = vault.open(sealed);
    let password = password.map_err(|_| "the trunk's password cannot be decrypted".to_owned())?;
    Ok(Some(Login {
        username: auth.username.to_string(),
        password,
    }))
}
