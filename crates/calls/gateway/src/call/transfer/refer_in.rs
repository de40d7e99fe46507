//! REFER from a peer (RFC 3515): calls the transfer target and adds it to the peer's room. The call uses the outbound
//! trunk that is set as `refer_trunk` in the peer's trunk.
//!
//! The peer that sends the REFER is the *referrer*. `referred_request` checks the REFER and builds the call to the
//! target. Either this thread places it (`look_up_referred`, then `begin_referred`), or it rings as a *branch*: a call
//! that `tandem-outbound` may place at any gateway. [`Referral`] decides how its progress is reported, and when the
//! referrer's call ends.

use tandem_call::{Referral, SavedReferral, TransferredParty};
use tandem_catalog::ProjectCatalog;
use tandem_model::{BranchRole, PhoneNumber, ReasonCode, TrunkId, attribute};
use tandem_outbound::toll::status_of;
use tandem_outbound::{Dial, NamedTrunk, OutboundRequest, OwnAddresses};
use tandem_sip_io::{LookupError, Resolver};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{
    DialogRequest, Flow, Message, Method, ReferRequest, RefusedNetworks, Replaces, Uri,
    reason_phrase,
};
use tandem_wire::internal as wire;
use tracing::Span;

use super::pending;
use crate::call::authority::{live_record, owns_both};
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::outbound::placing;
use crate::call::second_leg::{self, EarlyMedia};
use crate::call::{CallContext, authority, ringing};
use crate::command::GatewayCommand;
use crate::command::orders::{CallOrder, ReferTarget, Referred, Requester, RoomBridge};
use crate::config::RedirectPolicy;
use crate::saved_call::SavedParts;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::next_hop::{MAX_TARGETS, destination, next_hop};
use crate::sip::request::Refused;
use crate::toll;

/// Maximum duration of a subscription, in seconds: longer than a call may ring.
const SUBSCRIBED_FOR_S: u32 = 3600;
/// The most transfers in a row. Each call has its own maximum duration, so callees could otherwise run up a bill for ever.
const MAX_TRANSFERS: u8 = 10;
const SIPFRAG: &str = "message/sipfrag;version=2.0";

/// The last REFER of a call's peer, pending or finished.
pub(crate) type IncomingTransfer = Referral<TransferredParty<RoomBridge, OutboundRequest>>;

pub(in crate::call) fn save(referral: &IncomingTransfer, saved: &mut SavedParts) {
    saved.referral = referral.save().map(|last| wire::SavedReferral {
        id: last.id,
        notifies: last.notifies,
        status: last.status.into(),
        awaits_last: last.awaits_last,
    });
}

pub(in crate::call) fn restore(saved: &SavedParts) -> IncomingTransfer {
    let last = saved.referral.and_then(|last| {
        Some(SavedReferral {
            id: last.id,
            notifies: last.notifies,
            status: last.status.try_into().ok()?,
            awaits_last: last.awaits_last,
        })
    });
    last.map(Referral::inherited).unwrap_or_default()
}

/// The call that a REFER requests. `own` knows the listeners of this node. A call that this thread places over the
/// `refer_trunk` is already counted for its quota.
pub(super) fn referred_request(
    call: CallProfile<'_>,
    refer: &Message,
    last: &IncomingTransfer,
    own: &RefusedNetworks,
    node: LocalNode<'_>,
) -> Result<(ReferRequest, OutboundRequest, Resolver), Refused> {
    let refused = || Refused::new(603, ReasonCode::ReferRefused);
    let catalog = node.services.plane.catalog_of(call.id.project());
    let trunk = call
        .options()
        .and_then(|options| options.refer_trunk.as_ref());
    let trunk = trunk.filter(|id| catalog.first_trunk(id).is_some());
    if !call.is_answered
        || pending::transfers(call) >= MAX_TRANSFERS
        || (trunk.is_none() && call.info.account.is_none())
    {
        return Err(refused());
    }
    let resolver = node.resolver.cloned().ok_or_else(refused)?;
    if last.is_pending() {
        return Err(Refused::new(491, ReasonCode::RequestPending));
    }
    if node.is_draining {
        return Err(Refused::new(503, ReasonCode::Draining));
    }
    let refer_request =
        ReferRequest::of(refer).map_err(|_| Refused::new(400, ReasonCode::BadRequest))?;
    if !may_name_replaced(call, &refer_request, node.services) {
        tracing::debug!(call = %call.id, "a REFER names the call of somebody else");
        return Err(Refused::new(403, ReasonCode::ForeignRequest));
    }
    if let Some(request) = ringing::transfer::referred_by_phone(call, &refer_request, own, node) {
        check_carrier(request.dial.trunk_id.as_ref(), &refer_request, &catalog)?;
        return Ok((refer_request, request, resolver));
    }
    // An account's transfers stay within its own trunk and destinations.
    let trunk = trunk
        .filter(|_| call.info.account.is_none())
        .ok_or(Refused::new(404, ReasonCode::NoRule))?;
    let request = request_over_trunk(call, &refer_request, trunk, &catalog, own, node)?;
    Ok((refer_request, request, resolver))
}

/// Keeps the header fields of Refer-To from a lent trunk. They are added to the INVITE after its other checks.
fn check_carrier(
    trunk: Option<&TrunkId>,
    refer: &ReferRequest,
    catalog: &ProjectCatalog,
) -> Result<(), Refused> {
    if trunk.is_some_and(|id| catalog.is_lent(id)) && !refer.to.headers.is_empty() {
        return Err(Refused::new(403, ReasonCode::CarrierRestricted));
    }
    Ok(())
}

/// The call that a REFER requests over the `refer_trunk`.
fn request_over_trunk(
    call: CallProfile<'_>,
    refer_request: &ReferRequest,
    trunk: &TrunkId,
    catalog: &ProjectCatalog,
    own: &RefusedNetworks,
    node: LocalNode<'_>,
) -> Result<OutboundRequest, Refused> {
    let number = referred_number(refer_request).ok_or(Refused::new(400, ReasonCode::BadRequest))?;
    let router = node.services.outbound.router();
    let trunk = router
        .resolve(catalog, trunk, &number)
        .ok_or(Refused::new(603, ReasonCode::NoGateway))?;
    check_carrier(Some(&trunk.trunk.id), refer_request, catalog)?;
    let room = node
        .services
        .room_of(call.id)
        .ok_or(Refused::new(603, ReasonCode::ReferRefused))?;
    let owner = call.call_owner();
    let here = own_uri_if_replacing(call.flow, refer_request, own, node.services);
    let dial = dial(refer_request, trunk, here, &node.config.redirects, catalog)
        .ok_or(Refused::new(400, ReasonCode::BadRequest))?;
    let mut request = second_leg::request(
        call,
        dial,
        room,
        call.hides_number(),
        EarlyMedia::NotToCaller,
        node,
    );
    let bridge = call
        .info
        .bridge
        .clone()
        .map(|bridge| (attribute::BRIDGE_ID.into(), bridge));
    request.participant.attributes.extend(bridge);
    let request = OutboundRequest { owner, ..request };
    // Refused here and not when the call begins, so that the referrer learns the reason.
    if node.location().admit_outbound(&request).is_err() {
        return Err(Refused::new(603, ReasonCode::OutsideRegions));
    }
    let replaces_own_call = authority::replaced_call(refer_request, node.services).is_some();
    if !replaces_own_call && node.services.needs_placement(&request) {
        // A route set checks each trunk when it chooses.
        if request.dial.route.is_none() {
            toll::check_destination(&node.services.plane, &request)
                .map_err(|denied| Refused::new(status_of(&denied), denied.reason))?;
        }
        return Ok(as_branch(request, refer_request, catalog));
    }
    toll::admit_outbound(node.services, &request, replaces_own_call)
        .map_err(|denied| Refused::new(status_of(&denied), denied.reason))?;
    Ok(request)
}

/// Makes a call complete without its REFER, so that any gateway can place it. That gateway counts it for its quota.
fn as_branch(
    mut request: OutboundRequest,
    refer: &ReferRequest,
    catalog: &ProjectCatalog,
) -> OutboundRequest {
    request.role = Some(BranchRole::Lead);
    let dial = &mut request.dial;
    second_leg::set_referred_fields(dial, refer.to.headers.iter(), catalog);
    let replaces = refer.to.replaces.as_ref().map(Replaces::value);
    let by = refer.referred_by.clone();
    for (name, value) in [("Replaces", replaces), ("Referred-By", by)] {
        if let Some(value) = value {
            dial.set_header(name, &headers::text(&value));
        }
    }
    request
}

/// The URI of this node, if a REFER is to replace a call of this node (RFC 5589 §7).
fn own_uri_if_replacing(
    flow: Flow,
    refer_request: &ReferRequest,
    own: &RefusedNetworks,
    services: &Services,
) -> Option<Box<str>> {
    authority::replaced_call(refer_request, services)?;
    // This node opens no WebSockets, so it calls itself at another listener.
    let (transport, address) = if flow.transport.is_websocket() {
        own.own_listener(flow.local.ip())?
    } else {
        (flow.transport, flow.local)
    };
    let transport = transport.as_str().to_ascii_lowercase();
    Some(format!("sip:{address};transport={transport}").into())
}

/// Whether a REFER replaces no call of this node, or one of the referrer's own. The new INVITE comes from this node,
/// so its source says nothing about the referrer.
fn may_name_replaced(
    referrer: CallProfile<'_>,
    refer_request: &ReferRequest,
    services: &Services,
) -> bool {
    let Some(replaces) = &refer_request.to.replaces else {
        return true;
    };
    live_record(services, &replaces.to_tag).is_none_or(|replaced| {
        services.tags().has_secret(&replaces.to_tag) && owns_both(services, referrer, &replaced)
    })
}

pub(super) fn look_up_referred(
    referral: ReferTarget,
    request: OutboundRequest,
    resolver: &Resolver,
    node: LocalNode<'_>,
) {
    let resolver = resolver.with_source(request.source_ip());
    // In an attended transfer, the call to replace may be on this node, too.
    let lookups = if authority::replaced_call(&referral.refer_request, node.services).is_some() {
        resolver.reaching_own()
    } else {
        resolver.clone()
    };
    let command_sender = node.command_sender.clone();
    let referred = move |request, resolver, found| {
        let referred = Referred {
            referral,
            request,
            resolver,
            found,
        };
        command_sender.reply(GatewayCommand::Referred(Box::new(referred)));
    };
    let mut request = Box::new(request);
    let Ok(hop) = next_hop(&request) else {
        return referred(request, resolver, Ok(Vec::new()));
    };
    lookups.look_up(request.call.project(), hop, move |found| {
        let over_trunk = match found {
            Err(LookupError::Own) => number_at_trunk(&mut request),
            Ok(_) | Err(_) => None,
        };
        match over_trunk {
            Some(hop) => resolver
                .clone()
                .look_up(request.call.project(), hop, move |found| {
                    referred(request, resolver, found)
                }),
            None => referred(request, resolver, found),
        }
    });
}

/// Places the call, even if the referrer has hung up meanwhile.
pub(crate) fn begin_referred(referred: Referred, cx: &mut CallContext<'_>) {
    let mut targets = referred.found.unwrap_or_default();
    targets.truncate(MAX_TARGETS);
    // Only this node can replace one of its own calls.
    if authority::replaced_call(&referred.referral.refer_request, cx.services).is_none()
        && placing::declines_call(&referred.request, &targets, cx.services)
    {
        return ring_declined(&referred.referral, *referred.request, cx);
    }
    let id = referred.request.call.clone();
    let referrer = referred.referral.referrer.slot;
    let span = cx
        .calls
        .get(referrer)
        .map_or_else(Span::none, |call| call.spans.call().clone());
    let order = CallOrder {
        request: *referred.request,
        targets,
        resolver: referred.resolver,
        requester: Requester::none(span),
        contacts: Vec::new(),
        unresolved: Vec::new(),
        referral: Some(referred.referral),
    };
    placing::begin(order, cx);
    // The call could not begin, so it will not free its quota itself.
    if cx.calls.slot_of(id.as_str()).is_none() {
        // It has been counted since the REFER, so that a limit could refuse the REFER itself.
        cx.services.usage.cancel(&id);
    }
}

/// Rings a call as a branch, because this gateway has lost its path to the carrier.
fn ring_declined(referral: &ReferTarget, request: OutboundRequest, cx: &CallContext<'_>) {
    // The call has been counted since the REFER, and the gateway that places it counts it again.
    cx.services.usage.cancel(&request.call);
    let catalog = cx.services.plane.catalog_of(request.call.project());
    let branch = as_branch(request, &referral.refer_request, &catalog);
    pending::ring(referral.referrer, &referral.referrer_id, branch, cx);
}

/// Sends a call to its number over the trunk, in place of the URI in the REFER. Phones write this node's host into the
/// URIs that they refer to, as if this node were their provider.
fn number_at_trunk(request: &mut OutboundRequest) -> Option<Destination> {
    let uri = request.dial.own.request_uri.take()?;
    let has_user = Uri::parse(uri.as_bytes()).is_ok_and(|uri| !uri.user().is_empty());
    next_hop(request).ok().filter(|_| has_user)
}

/// The NOTIFY with a status (RFC 3515 §2.4.4).
pub(super) fn notify(status: u16, is_last: bool, id: Option<u32>) -> DialogRequest {
    let event = id.map_or_else(|| "refer".to_owned(), |id| format!("refer;id={id}"));
    let state = if is_last {
        "terminated;reason=noresource".to_owned()
    } else {
        format!("active;expires={SUBSCRIBED_FOR_S}")
    };
    let headers = [("Event", event), ("Subscription-State", state)];
    let headers = headers.map(|(name, value)| (name.to_owned(), value));
    let line = format!("SIP/2.0 {status} {}\r\n", reason_phrase(status));
    DialogRequest {
        method: Method::Notify,
        headers: headers.into(),
        body: Some((SIPFRAG.into(), line.into())),
    }
}

/// The user part of a REFER's target, or else its host: the Contact of a call to be replaced often has no user.
fn referred_number(refer_request: &ReferRequest) -> Option<PhoneNumber> {
    let uri = Uri::parse(&refer_request.to.uri).ok()?;
    let host = String::from_utf8_lossy(uri.host());
    let user = uri.user_decoded();
    Some(PhoneNumber::new(if user.is_empty() {
        &host
    } else {
        &user
    }))
}

/// The destination of the call: the URI itself if calls over the trunk may be redirected to its host, else its user
/// part over the trunk. `None` if the URI has no user part then.
///
/// `here` is this node's own URI if the call to be replaced is here: no provider knows that call.
fn dial(
    refer_request: &ReferRequest,
    mut named: NamedTrunk,
    here: Option<Box<str>>,
    policy: &RedirectPolicy,
    catalog: &ProjectCatalog,
) -> Option<Dial> {
    let uri = Uri::parse(&refer_request.to.uri).ok()?;
    let host = String::from_utf8_lossy(uri.host());
    let trunk = &named.trunk;
    let user = uri.user_decoded();
    // A number at the trunk's own host is written as the carrier wants it, and not as the peer has.
    let needs_format = trunk.spec.profile().changes_called_number()
        && !user.is_empty()
        && refer_request.to.replaces.is_none()
        && destination(&trunk.spec).host.eq_ignore_ascii_case(&host);
    // A lent trunk only calls numbers, at the address that the operator has set.
    let is_lent = catalog.is_lent(&trunk.id);
    let is_allowed = uri.is_sip() && !is_lent && policy.allows(&host, &trunk.spec);
    let goes_there = here.is_some() || (is_allowed && !needs_format);
    let mut spec = trunk.spec.clone();
    if let Some(options) = spec.options.as_mut().filter(|_| here.is_some()) {
        // This node calls itself, and must not do that through the carrier's proxy or from the trunk's address.
        options.profile = None;
        options.source_ip = None;
    }
    if is_lent && here.is_some() {
        // The project could read the operator's headers in the call that receives this INVITE.
        spec.headers.literal.clear();
    }
    if user.is_empty() && !goes_there {
        return None;
    }
    // Another trunk would be sent the same URI, which names the host of this one.
    if goes_there && let Some(route) = &mut named.route {
        route.untried.truncate(1);
    }
    Some(Dial {
        trunk_id: Some(named.trunk.id.clone()),
        route: named.route,
        own: OwnAddresses {
            // Enough to find the server; `ReferTarget::complete` writes the exact bytes.
            request_uri: goes_there
                .then(|| here.unwrap_or_else(|| headers::text(&refer_request.to.uri))),
            ..OwnAddresses::default()
        },
        trunk: spec,
        ..Dial::new(named.number, named.from_number?)
    })
}
