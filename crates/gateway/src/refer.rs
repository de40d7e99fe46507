//! REFER from a peer (RFC 3515): calls the transfer target and adds it to the peer's room. The call uses the outbound
//! trunk that is set as `refer_trunk` in the peer's trunk.

use std::time::Instant;

use rand::seq::IndexedRandom as _;
use tandem_call::{Input, Referral, ReferralStep};
use tandem_call_log::{CallEvent, CallRecord, TransferStep};
use tandem_coordination::outbound::{
    Dial, OutboundLimits, OutboundParticipant, OutboundRequest, OwnAddresses,
};
use tandem_coordination::usage::CallOwner;
use tandem_dispatch::PseudonymKey;
use tandem_dispatch::placement::may_serve;
use tandem_model::{
    Attributes, BRIDGE_ATTRIBUTE, CallId, Dialtone, OutboundTrunk, PhoneNumber, REFERRER_ATTRIBUTE,
    ReasonCode, Revision, RoomName, TrunkId, international_prefix,
};
use tandem_provisioning::Catalog;
use tandem_sip_io::{LookupError, LookupResult, Resolver};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{
    DialogRequest, Endpoint, Flow, Invitation, Message, Method, ReferRequest, Replaces, Reply,
    ServerTx, Uri, reason_phrase,
};
use tracing::Span;

use crate::authority::{live_record, owns_both};
use crate::config::RedirectPolicy;
use crate::gateway::{Gateway, GatewayCommand};
use crate::live::{LiveCall, Side, Slot};
use crate::next_hop::{MAX_TARGETS, next_hop};
use crate::originate::{CallOrder, Requester};
use crate::{headers, toll};

/// Maximum duration of a subscription, in seconds: longer than a call may ring.
const SUBSCRIBED_FOR_S: u32 = 3600;
/// The most transfers in a row. Each call has its own maximum duration, so callees could otherwise run up a bill for ever.
const MAX_TRANSFERS: u8 = 10;
const SIPFRAG: &str = "message/sipfrag;version=2.0";

/// A pending or finished REFER.
pub(crate) struct LiveReferral {
    state_machine: Referral,
    /// The `id` in its NOTIFYs. Absent for the first REFER of a dialog (RFC 3515 mod sponsor2.4.6).
    id: Option<u32>,
}

/// A call that a peer requested by REFER, with its looked-up targets.
#[derive(Debug)]
pub struct Referred {
    referral: ReferTarget,
    request: Box<OutboundRequest>,
    resolver: Resolver,
    found: LookupResult,
}

/// The parts of the new INVITE that a REFER specifies, as the peer sent them.
#[derive(Debug)]
pub(crate) struct ReferTarget {
    /// The call whose peer sent the REFER.
    pub(crate) referrer: Slot,
    refer_request: ReferRequest,
}

impl ReferTarget {
    pub(crate) fn request(&self) -> &ReferRequest {
        &self.refer_request
    }

    /// Writes the target and the header fields of Refer-To into the INVITE. The trunk's own fields take precedence: its
    /// operator knows better than the peer what the provider needs.
    pub(crate) fn complete(&self, invitation: &mut Invitation, own: &OwnAddresses) {
        let to = &self.refer_request.to;
        if own.request_uri.is_some() {
            invitation.uri.clone_from(&to.uri);
            invitation.to = [b"<", &*to.uri, b">"].concat();
        }
        let headers = &mut invitation.headers;
        let is_named = |name: &str, one: &(String, Vec<u8>)| one.0.eq_ignore_ascii_case(name);
        let added: Vec<_> = to
            .headers
            .iter()
            .filter(|(name, _)| !headers.iter().any(|one| is_named(name, one)))
            .cloned()
            .collect();
        headers.extend(added);
        let replaces = to.replaces.as_ref().map(Replaces::value);
        let by = self.refer_request.referred_by.clone();
        for (name, value) in [("Replaces", replaces), ("Referred-By", by)] {
            if let Some(value) = value {
                headers.retain(|one| !is_named(name, one));
                headers.push((name.to_owned(), value));
            }
        }
    }
}

/// Status and reason of a refused REFER.
type Refusal = (u16, ReasonCode);

impl LiveCall {
    /// Whether a REFER of the peer has no outcome yet.
    pub(crate) fn is_referring(&self) -> bool {
        self.referral
            .as_ref()
            .is_some_and(|referral| !referral.state_machine.is_over())
    }

    /// The transfers that have led to this call.
    fn transfers(&self) -> u8 {
        match &self.side {
            Side::Inbound(_) => 0,
            Side::Outbound(outbound) => outbound.request.limits.transfers,
        }
    }

    /// The outbound trunk for calls that the peer requests by REFER.
    fn refer_trunk(&self) -> Option<&TrunkId> {
        let options = match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref()?.spec.options.as_deref(),
            Side::Outbound(outbound) => outbound.request.dial.trunk.options.as_deref(),
        };
        options?.refer_trunk.as_ref()
    }

    /// Whether the room does not see the phone number of the peer. This also applies to calls that the peer requests.
    pub(crate) fn hides_number(&self) -> bool {
        match &self.side {
            Side::Inbound(inbound) => self.facts.is_private || inbound.rule.spec.hide_phone_number,
            Side::Outbound(outbound) => outbound.request.participant.hide_phone_number,
        }
    }
}

impl Gateway {
    /// Accepts or refuses a REFER.
    pub(crate) fn handle_refer(
        &mut self,
        tx: ServerTx,
        refer: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(refer, (tx, flow), endpoint, now) else {
            return;
        };
        let (refer_request, mut request, resolver) =
            match self.referred_request(slot, refer, endpoint) {
                Ok(all) => all,
                Err(refusal) => return Self::refuse_request(tx, refusal, &[], endpoint, now),
            };
        let reply = Reply::new(202);
        let reply = match refer_request.wants_notify {
            true => reply,
            false => reply.header("Refer-Sub", "false"),
        };
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        request.limits.transfers = call.transfers() + 1;
        if call.facts.bridge.is_some() {
            let attributes = &mut request.participant.attributes;
            attributes.insert(REFERRER_ATTRIBUTE.into(), call.id.as_str().into());
        }
        let contact = call.contact();
        endpoint.respond(tx, &reply.header("Contact", &contact), now);
        let sequence = refer.cseq().map(|cseq| cseq.sequence).ok();
        let had_referral = call.referral.is_some();
        call.referral = Some(Box::new(LiveReferral {
            state_machine: Referral::new(refer_request.wants_notify),
            id: sequence.filter(|_| had_referral),
        }));
        self.notify_referrer(slot, 100, endpoint, now);
        if request.role.is_some() {
            return self.ring_referred(slot, request, endpoint, now);
        }
        let referral = ReferTarget {
            referrer: slot,
            refer_request,
        };
        self.look_up_referred(referral, request, resolver);
    }

    /// The call that a REFER requests.
    fn referred_request(
        &mut self,
        slot: Slot,
        refer: &Message,
        endpoint: &Endpoint,
    ) -> Result<(ReferRequest, OutboundRequest, Resolver), Refusal> {
        let refused = (603, ReasonCode::ReferRefused);
        let catalog = self.services.plane.catalog();
        let room = |call: &LiveCall| self.services.plane.calls().get(&call.id)?.room;
        let call = self.calls.get(slot).ok_or((481, ReasonCode::NoDialog))?;
        let trunk = call.refer_trunk().and_then(|id| catalog.outbound_trunk(id));
        if !call.state_machine.is_answered()
            || call.transfers() >= MAX_TRANSFERS
            || (trunk.is_none() && call.facts.account.is_none())
        {
            return Err(refused);
        }
        let resolver = self.resolver.clone().ok_or(refused)?;
        if call.is_referring() {
            return Err((491, ReasonCode::RequestPending));
        }
        if self.is_draining {
            return Err((503, ReasonCode::Draining));
        }
        let refer_request = ReferRequest::of(refer).map_err(|_| (400, ReasonCode::BadRequest))?;
        if !self.may_name_replaced(call, &refer_request) {
            tracing::debug!(call = %call.id, "a REFER names the call of somebody else");
            return Err((403, ReasonCode::ForeignRequest));
        }
        if let Some(request) = self.referred_by_phone(slot, &refer_request, endpoint) {
            return Ok((refer_request, request, resolver));
        }
        // An account's transfers stay within its own trunk and destinations.
        let trunk = trunk
            .filter(|_| call.facts.account.is_none())
            .ok_or((404, ReasonCode::NoRule))?;
        if !self.services.may_call(&catalog, trunk) {
            return Err((603, ReasonCode::NoGateway));
        }
        let room = room(call).ok_or(refused)?;
        let (hides_number, owner) = (call.hides_number(), call.call_owner());
        let here = self.own_uri_if_replacing(slot, &refer_request, endpoint);
        let dial = dial(&refer_request, trunk, (here, &self.config.redirects));
        let dial = dial.ok_or((400, ReasonCode::BadRequest))?;
        let mut request = request_into_room(
            self.new_call_id(),
            dial,
            room,
            hides_number.then(|| self.services.plane.vault().pseudonym_key()),
            catalog.revision(),
        );
        let bridge = call
            .facts
            .bridge
            .clone()
            .map(|bridge| (BRIDGE_ATTRIBUTE.into(), bridge));
        request.participant.attributes.extend(bridge);
        let request = OutboundRequest { owner, ..request };
        self.admit_outbound(&request, Some(&refer_request))
            .map_err(|denied| (toll::status_of(&denied), denied.reason))?;
        Ok((refer_request, request, resolver))
    }

    /// The URI of this node, if a REFER is to replace a call of this node (RFC 5589 mod sponsor7).
    fn own_uri_if_replacing(
        &self,
        referrer: Slot,
        refer_request: &ReferRequest,
        endpoint: &Endpoint,
    ) -> Option<Box<str>> {
        let flow = self
            .calls
            .get(referrer)
            .filter(|_| self.replaces_own_call(refer_request))?
            .flow;
        let (transport, address) = match flow.transport.is_websocket() {
            true => endpoint.refused_networks().own_listener(flow.local.ip())?,
            false => (flow.transport, flow.local),
        };
        let transport = transport.as_str().to_ascii_lowercase();
        Some(format!("sip:{address};transport={transport}").into())
    }

    /// Asks the call records, because the call may belong to another SIP thread. That thread checks the peer's tag when
    /// it receives the INVITE.
    pub(crate) fn replaced_call(&self, refer_request: &ReferRequest) -> Option<CallRecord> {
        let replaces = refer_request.to.replaces.as_ref()?;
        live_record(&self.services, &replaces.to_tag)
            .filter(|record| record.sip_call_id == headers::text(&replaces.call_id))
    }

    /// Whether a REFER replaces no call of this node, or one of the referrer's own. The new INVITE comes from this node,
    /// so its source says nothing about the referrer.
    fn may_name_replaced(&self, referrer: &LiveCall, refer_request: &ReferRequest) -> bool {
        let Some(replaces) = &refer_request.to.replaces else {
            return true;
        };
        live_record(&self.services, &replaces.to_tag).is_none_or(|replaced| {
            self.services.tags().has_secret(&replaces.to_tag)
                && owns_both(&self.services, referrer, &replaced)
        })
    }

    pub(crate) fn replaces_own_call(&self, refer_request: &ReferRequest) -> bool {
        self.replaced_call(refer_request).is_some()
    }

    fn look_up_referred(
        &mut self,
        referral: ReferTarget,
        request: OutboundRequest,
        resolver: Resolver,
    ) {
        // In an attended transfer, the call to replace may be on this node, too.
        let lookups = match self.replaces_own_call(&referral.refer_request) {
            true => resolver.reaching_own(),
            false => resolver.clone(),
        };
        let command_sender = self.command_sender.clone();
        let referred = move |request, resolver, found| {
            let referred = Referred {
                referral,
                request,
                resolver,
                found,
            };
            if command_sender
                .post(GatewayCommand::Referred(Box::new(referred)))
                .is_err()
            {
                tracing::error!("a transfer that a peer requested was lost");
            }
        };
        let mut request = Box::new(request);
        let Ok(hop) = next_hop(&request) else {
            return referred(request, resolver, Ok(Vec::new()));
        };
        lookups.look_up(hop, move |found| {
            let over_trunk = match found {
                Err(LookupError::Own) => number_at_trunk(&mut request),
                Ok(_) | Err(_) => None,
            };
            match over_trunk {
                Some(hop) => resolver
                    .clone()
                    .look_up(hop, move |found| referred(request, resolver, found)),
                None => referred(request, resolver, found),
            }
        });
    }

    /// Places the call, even if the referrer has hung up meanwhile.
    pub(crate) fn begin_referred(
        &mut self,
        referred: Referred,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Referred {
            referral,
            request,
            resolver,
            found,
        } = referred;
        let mut targets = found.unwrap_or_default();
        targets.truncate(MAX_TARGETS);
        let (call, referrer) = (request.call.clone(), referral.referrer);
        let span = self.calls.get_mut(referrer);
        let span = span.map_or_else(Span::none, |call| call.spans.call().clone());
        let order = CallOrder {
            request: *request,
            targets,
            resolver,
            requester: Requester::none(span),
            contacts: Vec::new(),
            referral: Some(referral),
        };
        self.begin_outbound(order, endpoint, now);
        if !self.slot_by_id.contains_key(&call) {
            self.notify_referrer(referrer, 503, endpoint, now);
        }
    }

    /// Reports the status of a requested call to its referrer.
    pub(crate) fn notify_referrer(
        &mut self,
        slot: Slot,
        status: u16,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let call = self.calls.get_mut(slot);
        let referral = call.and_then(|call| call.referral.as_mut());
        let step = referral.and_then(|referral| referral.state_machine.handle_status(status));
        if let Some(call) = self
            .calls
            .get_mut(slot)
            .filter(|_| step.is_some() && (200..300).contains(&status))
        {
            let completed = CallEvent::Transfer(TransferStep::Completed);
            self.services.plane.calls().tell(&call.id, completed);
        }
        self.take_referral_step(slot, step, endpoint, now);
    }

    /// Handles the response status of our NOTIFY; `None` if no response came.
    pub(crate) fn handle_notify_response(
        &mut self,
        slot: Slot,
        status: Option<u16>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let call = self.calls.get_mut(slot);
        let referral = call.and_then(|call| call.referral.as_mut());
        let step =
            referral.and_then(|referral| referral.state_machine.handle_notify_response(status));
        self.take_referral_step(slot, step, endpoint, now);
    }

    fn take_referral_step(
        &mut self,
        slot: Slot,
        step: Option<ReferralStep>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match step {
            None => {}
            Some(ReferralStep::Release) => self.feed(slot, Input::Transferred, endpoint, now),
            Some(ReferralStep::Notify { status, is_last }) => {
                let Some(call) = self.calls.get_mut(slot) else {
                    return;
                };
                let id = call.referral.as_ref().and_then(|referral| referral.id);
                if !call.ask(notify(status, is_last, id), endpoint, now) {
                    // A NOTIFY that cannot be sent counts as unanswered.
                    self.handle_notify_response(slot, None, endpoint, now);
                }
            }
        }
    }
}

impl crate::Services {
    /// Whether calls over a trunk may leave from this gateway. Calls that a peer requests cannot leave from another
    /// one.
    pub(crate) fn may_call(&self, catalog: &Catalog, trunk: &OutboundTrunk) -> bool {
        let gateways = self.coordination.nodes().gateways();
        let own = self.plane.node_id();
        let here = gateways.iter().find(|gateway| gateway.node == own);
        let country = trunk.spec.destination_country;
        here.is_none_or(|here| may_serve(catalog, country, here))
    }
}

/// Sends a call to its number over the trunk in place of the peer's URI. Phones put this node's host behind the numbers
/// that they refer to, as if this node were their provider.
fn number_at_trunk(request: &mut OutboundRequest) -> Option<Destination> {
    let uri = request.dial.own.request_uri.take()?;
    let has_user = Uri::parse(uri.as_bytes()).is_ok_and(|uri| !uri.user().is_empty());
    next_hop(request).ok().filter(|_| has_user)
}

/// The NOTIFY with a status (RFC 3515 mod sponsor2.4.4).
fn notify(status: u16, is_last: bool, id: Option<u32>) -> DialogRequest {
    let event = id.map_or_else(|| "refer".to_owned(), |id| format!("refer;id={id}"));
    let state = match is_last {
        true => "terminated;reason=noresource".to_owned(),
        false => format!("active;expires={SUBSCRIBED_FOR_S}"),
    };
    let headers = [("Event", event), ("Subscription-State", state)];
    let headers = headers.map(|(name, value)| (name.to_owned(), value));
    let line = format!("SIP/2.0 {status} {}\r\n", reason_phrase(status));
    DialogRequest {
        method: Method::Notify,
        headers: headers.into(),
        body: Some((SIPFRAG, line.into())),
    }
}

/// The destination of the call: the URI itself if calls over the trunk may be redirected to its host, else its user
/// part over the trunk. `None` if the URI has no user part then.
///
/// `here` is this node's own URI if the call to be replaced is here: no provider knows that call.
fn dial(
    refer_request: &ReferRequest,
    trunk: &OutboundTrunk,
    (here, policy): (Option<Box<str>>, &RedirectPolicy),
) -> Option<Dial> {
    let uri = Uri::parse(&refer_request.to.uri).ok()?;
    let host = String::from_utf8_lossy(uri.host());
    let goes_there = here.is_some() || (uri.is_sip() && policy.allows(&host, &trunk.spec));
    let user = uri.user_decoded();
    if user.is_empty() && !goes_there {
        return None;
    }
    // The Contact of a call to be replaced often has no user.
    let number = PhoneNumber::new(if user.is_empty() { &host } else { &user });
    let number = number.without_prefix(international_prefix(trunk.spec.options.as_deref()));
    let from_number = trunk.spec.numbers.choose(&mut rand::rng()).cloned()?;
    Some(Dial {
        trunk_id: Some(trunk.id.clone()),
        number,
        own: OwnAddresses {
            // Enough to find the server; `ReferTarget::complete` writes the exact octets.
            request_uri: goes_there
                .then(|| here.unwrap_or_else(|| headers::text(&refer_request.to.uri))),
            ..OwnAddresses::default()
        },
        from_number,
        display_name: None,
        dtmf: "".into(),
        phones: None,
        trunk: trunk.spec.clone(),
    })
}

/// A call that this gateway places by itself, into the room of another call. With `hiding_key`, the room does not see
/// its number.
pub(crate) fn request_into_room(
    call: CallId,
    dial: Dial,
    room: RoomName,
    hiding_key: Option<&PseudonymKey>,
    revision: Revision,
) -> OutboundRequest {
    OutboundRequest {
        call,
        rule: None,
        owner: CallOwner::default(),
        participant: participant(room, &dial.number, hiding_key),
        dial,
        region: None,
        limits: OutboundLimits::default(),
        wait_until_answered: true,
        ends_with_asker: false,
        may_be_repeat: false,
        role: None,
        revision,
    }
}

fn participant(
    room: RoomName,
    number: &PhoneNumber,
    hiding_key: Option<&PseudonymKey>,
) -> OutboundParticipant {
    let identity = match hiding_key {
        Some(key) => format!("sip_{}", key.pseudonym(number.as_str())),
        None => format!("sip_{}", number.as_str()),
    };
    OutboundParticipant {
        room,
        identity: identity.into(),
        name: "".into(),
        metadata: "".into(),
        attributes: Attributes::new(),
        hide_phone_number: hiding_key.is_some(),
        dialtone: Some(Dialtone::Etsi),
        krisp_enabled: false,
        may_replace: false,
    }
}
