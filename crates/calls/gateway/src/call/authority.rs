//! Decides who may send requests for a call, and who may replace or transfer it (RFC 3891 §8, RFC 3515 §5.2).
//!
//! An INVITE with Replaces and a REFER hand the call to somebody else. For these, an address that the dialog merely
//! knows is not enough: it may be that of a NAT or of a proxy with many users. Senders without the authority of a
//! [`Claimant`] need the call's password.
//!
//! Our tag in a dialog is the call's id, a dot, and a *secret*. Rooms, records and webhooks show the id, but only the
//! peer learns the secret.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_call_log::{CallRecord, Direction};
use tandem_dispatch::{Attempt, PinInput};
use tandem_model::{AllowedAddress, CallId, InboundTrunk, ReasonCode};
use tandem_sip_proto::{Flow, Message, ReferRequest, RefusedNetworks, Reply};

use super::options::CallProfile;
use super::{CallContext, Inbound, Side};
use crate::auth::TrunkCredentials;
use crate::edge::lists;
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::request::IncomingRequest;

/// The sender of a REFER, or of an INVITE with Replaces.
pub(crate) struct Claimant<'a> {
    services: &'a Services,
    flow: Flow,
    /// Whether it has named the dialog with the secret of our tag.
    knows_secret: bool,
}

impl<'a> Claimant<'a> {
    /// The sender of an INVITE whose Replaces has this `to-tag`, for a call with the tag `own`.
    pub(super) fn of_replaces(
        services: &'a Services,
        flow: Flow,
        to_tag: &[u8],
        own: &str,
    ) -> Self {
        Self {
            services,
            flow,
            knows_secret: to_tag == own.as_bytes(),
        }
    }

    /// The sender of a request that has the tags of its dialog.
    pub(super) fn in_dialog(services: &'a Services, flow: Flow) -> Self {
        Self {
            services,
            flow,
            knows_secret: true,
        }
    }

    /// Whether it uses the call's own flow, or an address that the call's trunk lists. `peer_addresses` are the
    /// canonical addresses of the host names in its dialog.
    pub(super) fn controls(&self, call: CallProfile<'_>, peer_addresses: &[IpAddr]) -> bool {
        // A flow can be forged over UDP, and records show it. So it only counts together with the secret.
        if self.knows_secret
            && call.flow.transport == self.flow.transport
            && call.flow.peer == self.flow.peer
        {
            return true;
        }
        // A trunk that lists the network of an office does not vouch for the accounts there.
        if call.info.account.is_some() {
            return false;
        }
        let source = self.flow.peer.ip().to_canonical();
        let is_called_server = match call.side {
            Side::Inbound(_) => false,
            // The addresses of a call that another process has placed are among those of the peer.
            Side::Outbound(outbound) => {
                outbound.addresses().contains(&source) || peer_addresses.contains(&source)
            }
        };
        (self.knows_secret && is_called_server) || is_listed(call, source, self.services)
    }

    /// Whether the INVITE is the one that this node sends to itself for an attended transfer, whose REFER has been
    /// checked. The source address does not show that, because a proxy may run on the same host.
    pub(super) fn is_own_transfer(&self, invite: &Message, own: &RefusedNetworks) -> bool {
        let from_tag = invite.from().ok().and_then(|from| from.tag());
        let from_tag = from_tag.filter(|tag| self.services.tags().has_secret(tag));
        let placed = from_tag.and_then(|tag| live_record(self.services, tag));
        let Flow {
            transport,
            local,
            peer,
            ..
        } = self.flow;
        self.knows_secret
            && peer.ip() == local.ip()
            && placed.is_some_and(|placed| {
                placed.direction == Direction::Outbound
                    && own.is_own(transport, placed.parties.source, local.ip())
            })
    }
}

/// The record of the live call of this node that a tag names. The call may belong to another SIP thread.
pub(crate) fn live_record(services: &Services, tag: &[u8]) -> Option<CallRecord> {
    let id = CallId::try_new(named_call(tag)).ok()?;
    let record = services.plane.calls().get(&id);
    record.filter(|record| record.times.ended.is_none())
}

/// Whether the peer of a call may have this node replace another call for it: both calls must have the same owner.
pub(crate) fn owns_both(
    services: &Services,
    referrer: CallProfile<'_>,
    replaced: &CallRecord,
) -> bool {
    let Some(verdict) = &replaced.verdict else {
        return false;
    };
    // Projects may share a provider, and with it an address.
    if replaced.id.project() != referrer.id.project() {
        return false;
    }
    if verdict.account.is_some() || referrer.info.account.is_some() {
        return verdict.account.as_ref() == referrer.info.account_id();
    }
    let peer = referrer.flow.peer;
    let other_peer = replaced.parties.source;
    let (trunk, is_vouched_for) = match referrer.side {
        Side::Inbound(inbound) => (
            inbound.trunk.as_ref().map(|trunk| &trunk.id),
            is_listed(referrer, peer.ip(), services) || credentials(referrer, services).is_some(),
        ),
        Side::Outbound(outbound) => (outbound.request().dial.trunk_id.as_ref(), true),
    };
    // The inbound and the outbound calls of one provider have different trunks.
    let is_same_provider =
        (trunk.is_some() && trunk == verdict.trunk.as_ref()) || peer.ip() == other_peer.ip();
    peer == other_peer || (is_vouched_for && is_same_provider)
}

/// The credentials of the call's trunk, if it has a password.
pub(super) fn credentials(call: CallProfile<'_>, services: &Services) -> Option<TrunkCredentials> {
    let credentials = match call.side {
        Side::Inbound(inbound) => TrunkCredentials::of_inbound(&*current_trunk(inbound, services)?),
        Side::Outbound(outbound) => TrunkCredentials::of_outbound(&outbound.request().dial),
    };
    Some(credentials).filter(TrunkCredentials::has_password)
}

/// Asks for the password of a trunk. `to_tag` is for a request outside a dialog.
pub(super) fn challenge(
    request: IncomingRequest<'_>,
    to_tag: Option<&str>,
    expected: &TrunkCredentials,
    is_stale: bool,
    cx: &mut CallContext<'_>,
) {
    let challenges = cx
        .auth
        .challenges(expected, request.message, request.flow, is_stale, cx.edge);
    let mut reply = Reply::new(407).reason("Unauthorized");
    if let Some(tag) = to_tag {
        reply = reply.to_tag(tag);
    }
    for challenge in &challenges {
        reply = reply.header("Proxy-Authenticate", challenge);
    }
    let why = headers::reason(407, ReasonCode::StaleProof);
    if is_stale {
        reply = reply.header("Reason", &why);
    }
    cx.endpoint.respond(request.tx, &reply, cx.now);
}

/// The trunk of a call as it is now, so that a withdrawn password or address stops working. A deleted trunk keeps
/// its last settings.
pub(super) fn current_trunk(inbound: &Inbound, services: &Services) -> Option<Arc<InboundTrunk>> {
    let admitted_by = inbound.trunk.as_ref()?;
    let catalog = services.plane.cluster_catalog();
    let current = catalog
        .containing(admitted_by.id.as_str())
        .inbound_trunk(&admitted_by.id);
    Some(Arc::clone(current.unwrap_or(admitted_by)))
}

/// Whether the call's trunk or rule lists this address. For an outbound call, this is the inbound trunk of its
/// caller number: providers send from more addresses than the one that receives calls.
pub(super) fn is_listed(call: CallProfile<'_>, source: IpAddr, services: &Services) -> bool {
    let lists = |addresses: &[AllowedAddress]| lists(addresses, source);
    match call.side {
        Side::Inbound(inbound) => {
            let trunk = current_trunk(inbound, services);
            let options = inbound.rule.spec.options.as_ref();
            trunk.is_some_and(|trunk| lists(&trunk.spec.allowed_addresses))
                || options.is_some_and(|options| lists(&options.allowed_addresses))
        }
        Side::Outbound(_) => {
            let matcher = services.plane.matcher_of(call.id.project());
            // The numbers are swapped, to find the trunk that would admit a call from the callee back to us.
            let decision = matcher.evaluate(&Attempt {
                called: &call.info.caller,
                caller: &call.info.called,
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

/// The live call of this node that a REFER is to replace.
///
/// Asks the call records, because the call may belong to another SIP thread. That thread checks the peer's tag when
/// it receives the INVITE.
pub(super) fn replaced_call(
    refer_request: &ReferRequest,
    services: &Services,
) -> Option<CallRecord> {
    let replaces = refer_request.to.replaces.as_ref()?;
    live_record(services, &replaces.to_tag)
        .filter(|record| record.sip_call_id == headers::text(&replaces.call_id))
}
