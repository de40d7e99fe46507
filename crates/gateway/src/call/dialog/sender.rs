//! Checks the sender of a request inside a dialog. Every message contains Call-ID and tags, so they prove nothing: the
//! sender also needs a known address or the password. A REFER needs more, see `authority.rs`.

use std::net::IpAddr;

use tandem_model::{Auth, ReasonCode};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Method, Reply};

use crate::auth::CredentialCheck;
use crate::call::authority::Claimant;
use crate::call::{CallContext, LiveCall, Side, authority};
use crate::command::GatewayCommand;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::request::{IncomingRequest, Refused};

/// The most host names in a dialog that are looked up.
const MAX_HOSTS: usize = 4;

/// The addresses of the host names in a dialog.
#[derive(Default)]
pub(crate) struct PeerAddresses {
    found: Vec<IpAddr>,
    is_looked_up: bool,
}

impl PeerAddresses {
    /// Forgets the addresses of a former peer, so that those of the new one are looked up.
    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }

    pub(crate) fn extend(&mut self, addresses: &[IpAddr]) {
        self.found
            .extend(addresses.iter().map(IpAddr::to_canonical));
    }

    pub(crate) fn contains(&self, address: IpAddr) -> bool {
        self.found.contains(&address.to_canonical())
    }

    pub(crate) fn as_slice(&self) -> &[IpAddr] {
        &self.found
    }
}

/// Looks up the host names in the dialog of an answered call, once. The peer may send requests from all of their
/// addresses, as Microsoft Teams does.
pub(crate) fn find_peer_addresses(call: &mut LiveCall, cx: &CallContext<'_>) {
    let Some(resolver) = cx.resolver else {
        return;
    };
    // The host name of a WebSocket client is made up (RFC 7118 appendix B.1).
    if call.peer_addresses.is_looked_up || call.flow.transport.is_websocket() || !call.is_answered()
    {
        return;
    }
    call.peer_addresses.is_looked_up = true;
    let slot = call.slot;
    let transport = Some(call.flow.transport);
    let hosts = call.dialog().map(|dialog| dialog.host_names());
    for (host, port) in hosts.into_iter().flatten().take(MAX_HOSTS) {
        let destination = Destination {
            host,
            port,
            transport,
            is_secure: false,
        };
        let command_sender = cx.command_sender.clone();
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

/// Whether a request for this call comes from its peer. Other senders get a challenge if the trunk has a password,
/// else 403.
pub(super) fn verify_or_refuse(
    call: &mut LiveCall,
    request: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) -> bool {
    let relay = cx.services.coordination.sip_relay();
    if request
        .flow
        .relay()
        .is_some_and(|node| !relay.may_carry(node, &call.residency()))
    {
        refuse_foreign(call, request, cx);
        return false;
    }
    // A REFER hands the call to somebody else, so an address that the dialog merely knows is not enough for it.
    let has_authority = if request.message.method() == Method::Refer {
        Claimant::in_dialog(cx.services, request.flow)
            .controls(call.profile(), call.peer_addresses.as_slice())
    } else {
        is_peer(call, request, cx.services)
    };
    if has_authority {
        return true;
    }
    tracing::debug!(call = %call.id, "the sender of a request needs the call's password");
    if let Some(account) = &call.facts.account {
        return cx
            .auth
            .verify_account_or_refuse(account, request, cx.edge, cx.endpoint, cx.now);
    }
    let Some((auth, trunk)) = authority::credentials(call.profile(), cx.services) else {
        refuse_foreign(call, request, cx);
        return false;
    };
    let source = request.flow.peer.ip();
    match cx
        .auth
        .check_credentials(request.message, &auth, trunk.as_ref(), source, cx.edge)
    {
        CredentialCheck::Valid => return true,
        CredentialCheck::Missing => challenge(request, &auth, false, cx),
        CredentialCheck::Stale => challenge(request, &auth, true, cx),
        CredentialCheck::Wrong => refuse_foreign(call, request, cx),
    }
    false
}

/// Whether a request comes from an address of its dialog or of the outbound trunk, or from one that the trunk lists.
pub(super) fn is_peer(
    call: &mut LiveCall,
    request: IncomingRequest<'_>,
    services: &Services,
) -> bool {
    let source = request.flow.peer.ip();
    let is_target = match &call.side {
        Side::Inbound(_) => false,
        Side::Outbound(outbound) => outbound.addresses().contains(&source.to_canonical()),
    };
    is_target
        || call.flow.peer.ip().to_canonical() == source.to_canonical()
        || call
            .side
            .dialog_of(request.message)
            .is_some_and(|dialog| dialog.knows(source))
        || call.peer_addresses.contains(source)
        || authority::is_listed(call.profile(), source, services)
}

fn refuse_foreign(call: &LiveCall, request: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    cx.services.notice(&call.id, ReasonCode::ForeignRequest);
    call.refuse_request(
        request,
        &Refused::new(403, ReasonCode::ForeignRequest),
        cx.endpoint,
        cx.now,
    );
}

fn challenge(request: IncomingRequest<'_>, auth: &Auth, is_stale: bool, cx: &mut CallContext<'_>) {
    let challenges = cx
        .auth
        .challenges(auth, request.message, request.flow, is_stale, cx.edge);
    let mut reply = Reply::new(407).reason("Unauthorized");
    for challenge in &challenges {
        reply = reply.header("Proxy-Authenticate", challenge);
    }
    let why = headers::reason(407, ReasonCode::StaleProof);
    if is_stale {
        reply = reply.header("Reason", &why);
    }
    cx.endpoint.respond(request.tx, &reply, cx.now);
}
