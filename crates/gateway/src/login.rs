//! Selects the credentials for challenges to our requests.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_control_plane::Vault;
use tandem_coordination::outbound::OutboundRequest;
use tandem_model::{Auth, InboundTrunk};
use tandem_sip_proto::Message;
use tandem_sip_proto::digest::Login;

use crate::gateway::Gateway;
use crate::live::{LiveCall, Side};
use crate::next_hop::{host_and_port, is_at_trunk};

/// Where an inbound call came from.
#[derive(Clone)]
pub(crate) struct Origin {
    trunk: Option<Arc<InboundTrunk>>,
    peer: IpAddr,
}

impl LiveCall {
    /// `None` for an outbound call: it has the credentials of its trunk from the start, or must not use any.
    pub(crate) fn origin(&self) -> Option<Origin> {
        match &self.side {
            Side::Inbound(inbound) => Some(Origin {
                trunk: inbound.trunk.clone(),
                peer: self.flow.peer.ip(),
            }),
            Side::Outbound(_) => None,
        }
    }
}

impl Gateway {
    /// Credentials for a challenge to a request of ours in an inbound call: those of its trunk, which the caller knows,
    /// else those of an outbound trunk to the same host. No other host receives a response from which it could guess a
    /// password.
    pub(crate) fn login_for(&self, origin: Option<&Origin>, response: &Message) -> Option<Login> {
        let origin = origin.filter(|_| matches!(response.status(), 401 | 407))?;
        let own = origin.trunk.as_ref().map(|trunk| &trunk.spec.auth);
        if let Some(login) = own.and_then(|auth| self.open_login(auth)) {
            return Some(login);
        }
        let catalog = self.services.plane.catalog();
        let kept = self.shared.trunk_monitor().trunk_at(origin.peer).cloned();
        let mut trunks = catalog.outbound_trunks();
        let provider = trunks.find(|trunk| {
            let (host, _) = host_and_port(&trunk.spec.address);
            let is_there = kept.as_ref() == Some(&trunk.id) || host.parse() == Ok(origin.peer);
            is_there && trunk.spec.auth.password.is_some()
        });
        provider.and_then(|trunk| self.open_login(&trunk.spec.auth))
    }

    fn open_login(&self, auth: &Auth) -> Option<Login> {
        let sealed = auth.password.as_ref()?;
        let password = self.services.plane.vault().open(sealed).ok()?;
        Some(Login {
            username: auth.username.to_string(),
            password,
        })
    }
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
