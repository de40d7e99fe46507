//! Checks the sender of a request inside a dialog. Every message contains Call-ID and tags, so they prove nothing: the
//! sender also needs a known address or the password. A REFER needs more, see `authority.rs`.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_dispatch::{Attempt, PinInput};
use tandem_model::{AllowedAddress, Auth, InboundTrunk, ReasonCode, TrunkId};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Endpoint, Flow, Message, Method, Reply, ServerTx};

use crate::auth::CredentialCheck;
use crate::authority::Claimant;
use crate::gateway::{Gateway, GatewayCommand};
use crate::headers;
use crate::live::{Inbound, LiveCall, Side, Slot};

/// The most host names in a dialog that are looked up.
const MAX_HOSTS: usize = 4;

impl Gateway {
    /// Looks up the host names in the dialog of an answered call, once. The peer may send requests from all of their
    /// addresses, as Microsoft Teams does.
    pub(crate) fn find_peer_addresses(&mut self, slot: Slot) {
        let (Some(call), Some(resolver)) = (self.calls.get_mut(slot), &self.resolver) else {
            return;
        };
        // The host name of a WebSocket client is made up (RFC 7118 appendix B.1).
        if call.has_sought_peer
            || call.flow.transport.is_websocket()
            || !call.state_machine.is_answered()
        {
            return;
        }
        call.has_sought_peer = true;
        let transport = Some(call.flow.transport);
        let hosts = call.dialog().map(|dialog| dialog.host_names());
        for (host, port) in hosts.into_iter().flatten().take(MAX_HOSTS) {
            let destination = Destination {
                host,
                port,
                transport,
                is_secure: false,
            };
            let command_sender = self.command_sender.clone();
            resolver.look_up(destination, move |found| {
                let flows = found.unwrap_or_default();
                let addresses = flows.iter().map(|flow| flow.peer.ip()).collect();
                let command = GatewayCommand::PeerAddresses(slot.number(), addresses);
                if command_sender.post(command).is_err() {
                    tracing::error!("the addresses of a peer were lost");
                }
            });
        }
    }

    /// Remembers the result of the look-up.
    pub(crate) fn peer_addresses_found(&mut self, slot: Slot, addresses: &[IpAddr]) {
        if let Some(call) = self.calls.get_mut(slot) {
            let addresses = addresses.iter().map(IpAddr::to_canonical);
            call.peer_addresses.extend(addresses);
        }
    }

    /// Whether a request for this call comes from its peer. Other senders get a challenge if the trunk has a password,
    /// else 403.
    pub(crate) fn verify_peer_or_refuse(
        &mut self,
        slot: Slot,
        request: &Message,
        (tx, flow): (ServerTx, Flow),
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let source = flow.peer.ip();
        let Some(call) = self.calls.get_mut(slot) else {
            return false;
        };
        let is_peer = if request.method() == Method::Refer {
            Claimant::in_dialog(&self.services, flow).controls(call)
        } else {
            self.services.knows(call, request, source)
        };
        if is_peer {
            return true;
        }
        if let Some(account) = call.facts.account.clone() {
            return self.verify_account_or_refuse(&account, request, (tx, flow), endpoint, now);
        }
        let account = self.services.credentials(call);
        let id = call.id.clone();
        let judged = account
            .as_ref()
            .map(|(auth, trunk)| self.check_credentials(request, (auth, trunk.as_ref()), source));
        let is_stale = match judged {
            Some(CredentialCheck::Valid) => return true,
            Some(CredentialCheck::Missing) => false,
            Some(CredentialCheck::Stale) => true,
            Some(CredentialCheck::Wrong) | None => {
                let calls = self.services.plane.calls();
                calls.update(&id, |record| record.notice(ReasonCode::ForeignRequest));
                let why = (403, ReasonCode::ForeignRequest);
                Self::refuse_request(tx, why, &[], endpoint, now);
                return false;
            }
        };
        if let Some((auth, _)) = &account {
            let challenges = self.challenges(auth, request, flow, is_stale);
            let mut reply = Reply::new(407).reason("Unauthorized");
            for challenge in &challenges {
                reply = reply.header("Proxy-Authenticate", challenge);
            }
            let why = headers::reason(407, ReasonCode::StaleProof);
            if is_stale {
                reply = reply.header("Reason", &why);
            }
            endpoint.respond(tx, &reply, now);
        }
        false
    }
}

impl LiveCall {
    /// Whether this is an address of the request's dialog, or of the outbound trunk.
    fn knows(&mut self, request: &Message, source: IpAddr) -> bool {
        let is_target = match &self.side {
            Side::Inbound(_) => false,
            Side::Outbound(outbound) => outbound.addresses.contains(&source.to_canonical()),
        };
        let is_peer = self.flow.peer.ip().to_canonical() == source.to_canonical();
        let dialog = self.dialog_of(request);
        is_target
            || is_peer
            || dialog.is_some_and(|dialog| dialog.knows(source))
            || self.peer_addresses.contains(&source.to_canonical())
    }
}

impl crate::Services {
    /// The credentials of the call's trunk, if it has a password.
    pub(crate) fn credentials(&self, call: &LiveCall) -> Option<(Auth, Option<TrunkId>)> {
        let credentials = match &call.side {
            Side::Inbound(inbound) => {
                let trunk = self.current_trunk(inbound)?;
                (trunk.spec.auth.clone(), Some(trunk.id.clone()))
            }
            Side::Outbound(outbound) => {
                let dial = &outbound.request.dial;
                (dial.trunk.auth.clone(), dial.trunk_id.clone())
            }
        };
        Some(credentials).filter(|(auth, _)| auth.password.is_some())
    }

    /// The trunk of a call as it is now, so that a withdrawn password or address stops working. A deleted trunk keeps
    /// its last settings.
    fn current_trunk(&self, inbound: &Inbound) -> Option<Arc<InboundTrunk>> {
        let admitted_by = inbound.trunk.as_ref()?;
        let catalog = self.plane.catalog();
        let current = catalog.inbound_trunk(&admitted_by.id);
        Some(Arc::clone(current.unwrap_or(admitted_by)))
    }

    /// Whether this address may send requests of the call.
    pub(crate) fn knows(&self, call: &mut LiveCall, request: &Message, source: IpAddr) -> bool {
        call.knows(request, source) || self.is_listed(call, source)
    }

    /// Whether the call's trunk or rule lists this address. For an outbound call, this is the inbound trunk of its
    /// caller number: providers send from more addresses than the one that receives calls.
    pub(crate) fn is_listed(&self, call: &LiveCall, source: IpAddr) -> bool {
        let lists = |addresses: &[AllowedAddress]| lists(addresses, source);
        match &call.side {
            Side::Inbound(inbound) => {
                let trunk = self.current_trunk(inbound);
                let options = inbound.rule.spec.options.as_ref();
                trunk.is_some_and(|trunk| lists(&trunk.spec.allowed_addresses))
                    || options.is_some_and(|options| lists(&options.allowed_addresses))
            }
            Side::Outbound(_) => {
                let matcher = self.plane.matcher();
                let decision = matcher.evaluate(&Attempt {
                    called: &call.facts.caller,
                    caller: &call.facts.called,
                    is_private: false,
                    source,
                    pin: PinInput::NotAsked,
                    authenticated: None,
                    account: None,
                });
                let trunk = decision.trunk.as_ref();
                trunk.is_some_and(|trunk| lists(&trunk.spec.allowed_addresses))
            }
        }
    }
}

/// Whether an address is listed. A list that admits every address identifies nobody.
pub(crate) fn lists(addresses: &[AllowedAddress], source: IpAddr) -> bool {
    let mut addresses = addresses.iter();
    addresses.any(|address| address.network().prefix_len() > 0 && address.contains(source))
}
