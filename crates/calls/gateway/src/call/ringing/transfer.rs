//! Transfers by the phones of accounts, and transfers to accounts.
//!
//! The first half of this file builds the call that a REFER requests; the peer that sends it is the *referrer*. In an
//! attended transfer, the referrer has a second call to the target, its *consultation*, which the REFER names in
//! Replaces.
//!
//! The second half, from `take_order` on, is the transfer to an account that an API client requests. The account's
//! phones ring for a new room, and the call moves there when one answers.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tandem_call::ringing::{Move, Purpose};
use tandem_call_log::{CallRecord, Direction, TransferStep};
use tandem_model::{
    ACCOUNTS_TRUNK, Account, BranchRole, CallId, Dialtone, IdSuffix, InheritedFields, MediaConfig,
    ReasonCode, RoomName,
};
use tandem_outbound::{Branch, OutboundRequest, TransferError, TransferRequest, Transferred};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{
    NameAddr, ReferRequest, ReferTo, RefusedNetworks, Replaces, Uri, reason_phrase,
};
use tokio::sync::oneshot;

use super::bridge;
use super::callees::Callees;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::room::{RoomParticipant, move_room};
use crate::call::{CallContext, LiveCall, authority, second_leg};
use crate::command::orders::TransferOrder;
use crate::record::steps::transfer_status;
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;

/// The account that a URI names. A URI with a foreign host names none, whatever its user is.
fn account_at(call: CallProfile<'_>, uri: Uri<'_>, node: LocalNode<'_>) -> Option<Arc<Account>> {
    let flow = call.flow;
    let host = String::from_utf8_lossy(uri.host());
    let is_ours = match (uri.ip(), uri.port()) {
        (Some(ip), Some(port)) => {
            [flow.advertised, flow.local].contains(&SocketAddr::new(ip, port))
        }
        (Some(ip), None) => ip == flow.advertised.ip(),
        (None, _) => {
            let name = node
                .config
                .host_name(call.options(), flow)
                .or_ip(flow.advertised.ip());
            uri.is_tel() || host == ACCOUNTS_TRUNK || host.eq_ignore_ascii_case(&name)
        }
    };
    let catalog = node.services.plane.catalog_of(call.id.project());
    catalog
        .accounts()
        .dialled(&uri.user_decoded())
        .filter(|_| is_ours)
        .cloned()
}

/// The call that a REFER requests, if an account's phone has sent it or it names an account.
pub(in crate::call) fn referred_by_phone(
    call: CallProfile<'_>,
    refer: &ReferRequest,
    own: &RefusedNetworks,
    node: LocalNode<'_>,
) -> Option<OutboundRequest> {
    let callees = Callees::of(call, node)?;
    if let Some(caller) = &call.info.account {
        // Otherwise a stolen password would place calls after it was changed, from a call that began before.
        let current = &callees.catalog.accounts().by_id(caller.id.as_str())?.spec;
        let vault = node.services.plane.vault();
        let is_same =
            vault.is_same_password(current.password.as_ref(), caller.spec.password.as_ref());
        if current.options().is_disabled || !is_same {
            return None;
        }
    }
    let uri = Uri::parse(&refer.to.uri).ok()?;
    let request = match (
        call.info.account_id(),
        authority::replaced_call(refer, node.services),
    ) {
        // An attended transfer by a peer without an account takes the path of `refer_in.rs`.
        (None, Some(_)) => return None,
        (None, None) => callees.account(&*account_at(call, uri, node)?),
        (Some(_), Some(replaced)) => {
            return call_to_self(call, replaced, own, node).or_else(|| redial(call, refer, node));
        }
        // Phones write the domain that they register at, which may be any name of this node.
        (Some(_), None) => callees.dialled_by_phone(&uri.user_decoded())?,
    };
    Some(as_target(request, &callees, refer, node))
}

/// A new call to the target of a phone's consultation; `None` unless the REFER replaces one that still rings.
pub(in crate::call) fn redial(
    call: CallProfile<'_>,
    refer: &ReferRequest,
    node: LocalNode<'_>,
) -> Option<OutboundRequest> {
    let replaced = authority::replaced_call(refer, node.services)?;
    if replaced.times.answered.is_some() || replaced.direction == Direction::Outbound {
        return None;
    }
    let callees = Callees::of(call, node).filter(|_| call.info.account.is_some())?;
    let request = callees.dialled_by_phone(replaced.parties.to.as_str())?;
    Some(as_target(request, &callees, refer, node))
}

/// The call that brings a transferred party back to the account of `call`; `None` for a call without an account.
pub(in crate::call) fn call_back(
    call: CallProfile<'_>,
    timeout: Duration,
    node: LocalNode<'_>,
) -> Option<OutboundRequest> {
    let mut callees = Callees::of(call, node)?;
    callees.timeout = Some(timeout);
    let request = callees.named(call.info.account_id()?.as_str())?;
    Some(in_place_of_referrer(request, &callees))
}

fn in_place_of_referrer(mut request: OutboundRequest, callees: &Callees<'_>) -> OutboundRequest {
    callees.show_other_party(&mut request.dial);
    second_leg::prefer_room(&mut request, callees.node);
    request.role = Some(BranchRole::Lead);
    request.participant.dialtone = Some(Dialtone::Etsi);
    request
}

fn as_target(
    request: OutboundRequest,
    callees: &Callees<'_>,
    refer: &ReferRequest,
    node: LocalNode<'_>,
) -> OutboundRequest {
    let mut request = in_place_of_referrer(request, callees);
    add_referred_fields(&mut request, callees, &refer.to);
    if let Some(written) = &refer.referred_by {
        let value = headers::text(&callees.referred_by(written));
        request.dial.set_header("Referred-By", &value);
    }
    // The target of a consultation that was never answered has no dialog to replace.
    let is_unanswered = |replaces: &&Replaces| {
        let id = CallId::try_new(named_call(&replaces.to_tag));
        let record = id.ok().and_then(|id| node.services.plane.calls().get(&id));
        record.is_some_and(|record| record.times.answered.is_none())
    };
    if let Some(foreign) = refer.to.replaces.as_ref().filter(|one| !is_unanswered(one)) {
        request
            .dial
            .set_header("Replaces", &headers::text(&foreign.value()));
    }
    request
}

/// Adds the header fields of Refer-To. The target may be a phone, so the referrer sets only those that a rule could pass
/// on, and the `Require` that belongs to a Replaces.
fn add_referred_fields(request: &mut OutboundRequest, callees: &Callees<'_>, target: &ReferTo) {
    let mut len = 0;
    let (allowed, dropped): (Vec<_>, Vec<_>) = target.headers.iter().partition(|(name, value)| {
        len += name.len() + value.len();
        !request.is_emergency
            && len <= InheritedFields::MAX_LEN
            && (InheritedFields::check_name(name).is_ok() || name.eq_ignore_ascii_case("Require"))
    });
    if !dropped.is_empty() {
        let call = callees.call.id;
        tracing::debug!(%call, count = dropped.len(), "header fields of a Refer-To are left out");
        callees
            .node
            .services
            .notice(call, ReasonCode::HeadersDropped);
    }
    second_leg::set_referred_fields(&mut request.dial, allowed.into_iter(), &callees.catalog);
}

/// The call with which this node takes the referrer's place in its consultation (RFC 5589 §7), also while that rings.
fn call_to_self(
    call: CallProfile<'_>,
    replaced: CallRecord,
    own: &RefusedNetworks,
    node: LocalNode<'_>,
) -> Option<OutboundRequest> {
    let callees = Callees::of(call, node)?;
    // A room that calls itself hears its own media, so the call would outlast all phones.
    if replaced.room.as_ref() == Some(&callees.room) {
        return None;
    }
    let (transport, address) = own.own_listener(call.flow.local.ip())?;
    let is_ringing = replaced.times.answered.is_none();
    let mut request = callees.request(match replaced.direction {
        Direction::Inbound => replaced.parties.to,
        Direction::Outbound => replaced.parties.from,
    });
    request.participant.dialtone = is_ringing.then_some(Dialtone::Etsi);
    let transport = transport.as_str().to_ascii_lowercase();
    request.dial.own.request_uri = Some(format!("sip:{address};transport={transport}").into());
    request.dial.trunk.address = address.to_string().into();
    // The replaced call may not accept DTLS, and this call reaches no answering machine.
    request.dial.trunk.media = Some(MediaConfig {
        dtls_srtp: None,
        beep_detection: Some(false),
        ..call.media_options()
    });
    Some(callees.with_own_identity(request))
}

/// Begins a transfer to an account, and returns the order if it has any other target. No REFER is sent: a provider
/// cannot call an account.
pub(in crate::call) fn take_order(
    call: CallProfile<'_>,
    media: &CallMedia,
    order: TransferOrder,
    cx: &mut CallContext<'_>,
) -> Option<TransferOrder> {
    let Some((room, callee)) = transfer_callee(call, &order.request, cx.node()) else {
        if !call.is_answered || !has_host_of_accounts(&order.request) {
            return Some(order);
        }
        let unknown = TransferError::Status {
            status: 404,
            phrase: reason_phrase(404).into(),
            was_accepted: false,
        };
        // The requester may have disconnected.
        let _ = order.requester.send(Err(unknown));
        return None;
    };
    let TransferOrder { request, requester } = order;
    if cx.ringing.rings.purpose(call.slot).is_some() {
        // The requester may have disconnected.
        let _ = requester.send(Err(TransferError::Elsewhere));
        return None;
    }
    cx.services
        .record_transfer(call.id, request.to.as_bytes(), None);
    cx.services
        .report_transfer(call.id, TransferStep::Initiated);
    media.set_ringback(Toward::Peer, request.dialtone, cx.services);
    let transfer = Box::new(AccountTransfer { room, requester });
    super::start(call, callee, Purpose::Transfer(transfer), cx);
    None
}

/// The account that a transfer rings in place of sending a REFER.
pub(super) fn target_account(
    call: CallProfile<'_>,
    request: &TransferRequest,
    node: LocalNode<'_>,
) -> Option<Arc<Account>> {
    // A URI with Replaces names a call and not an account.
    let target = ReferTo::parse(request.to.as_bytes())
        .ok()
        .filter(|target| target.replaces.is_none())?;
    account_at(call, Uri::parse(&target.uri).ok()?, node)
}

/// Whether the target has the host `accounts`, which means nothing to a peer.
fn has_host_of_accounts(request: &TransferRequest) -> bool {
    NameAddr::parse(request.to.as_bytes())
        .is_ok_and(|target| target.uri().host() == ACCOUNTS_TRUNK.as_bytes())
}

fn transfer_callee(
    call: CallProfile<'_>,
    request: &TransferRequest,
    node: LocalNode<'_>,
) -> Option<(RoomName, OutboundRequest)> {
    if !call.is_answered {
        return None;
    }
    let account = target_account(call, request, node)?;
    let name = format!("call_{}", IdSuffix::from_random(rand::random()).as_str());
    let mut callees = Callees::of(call, node)?;
    callees.room = RoomName::try_new(&name)
        .ok()?
        .in_project(callees.room.project());
    callees.bridge = Some(name.into());
    callees.timeout = Some(request.timeout);
    let mut callee = callees.account(&account);
    callee.owner = request.owner.clone();
    callee
        .dial
        .trunk
        .headers
        .literal
        .extend(request.headers.iter().cloned());
    add_referred_fields(
        &mut callee,
        &callees,
        &ReferTo::parse(request.to.as_bytes()).ok()?,
    );
    Some((callees.room, callee))
}

/// A transfer to an account that an API client or a `<Refer>` has requested.
pub(super) struct AccountTransfer {
    /// The room in which the peer meets the phone. Its name is also the id of their bridge.
    room: RoomName,
    requester: oneshot::Sender<Result<Transferred, TransferError>>,
}

impl AccountTransfer {
    /// Moves the call to the phone that has answered, and reports the outcome.
    pub(super) fn finish(
        self,
        result: super::TransferResult,
        call: &mut LiveCall,
        cx: &mut CallContext<'_>,
    ) {
        call.media.set_ringback(Toward::Peer, None, cx.services);
        let outcome = match result {
            Ok(phone) => move_to_phone(call, phone, self.room, cx),
            Err(None) => Err(TransferError::TimedOut),
            Err(Some(status)) => Err(TransferError::Status {
                status,
                phrase: reason_phrase(status).into(),
                was_accepted: true,
            }),
        };
        report(self.requester, outcome, &call.id, cx.services);
    }

    /// Leaves the report to the gateway that has taken the call over.
    pub(super) fn leave(self) {
        // The requester may have disconnected.
        let _ = self.requester.send(Err(TransferError::Elsewhere));
    }

    /// Reports that the call has ended while the phone was ringing.
    pub(super) fn abandon(self, call: &CallId, services: &Services) {
        report(
            self.requester,
            Err(TransferError::Abandoned),
            call,
            services,
        );
    }
}

fn report(
    requester: oneshot::Sender<Result<Transferred, TransferError>>,
    outcome: Result<Transferred, TransferError>,
    call: &CallId,
    services: &Services,
) {
    let step = outcome
        .as_ref()
        .map_or(TransferStep::Failed, |_| TransferStep::Completed);
    services.record_transfer_end(call, transfer_status(&outcome));
    services.report_transfer(call, step);
    // The requester may have disconnected.
    let _ = requester.send(outcome);
}

fn move_to_phone(
    call: &mut LiveCall,
    phone: Branch,
    room: RoomName,
    cx: &mut CallContext<'_>,
) -> Result<Transferred, TransferError> {
    // First, so that the participant enters the new room with the attribute of the bridge.
    let id = room.as_str();
    bridge::join(id, &mut call.participant, &mut call.info, cx.services);
    let moved = move_room::to_room(call, room, cx);
    let progress = match moved {
        Ok(()) if matches!(call.participant, RoomParticipant::Remote(_)) => Move::Pending,
        Ok(()) => Move::Done,
        Err(_) => Move::Failed,
    };
    cx.ringing.rings.handle_move(call.slot, phone, progress);
    super::carry_out(None, cx);
    moved
        .map(|()| Transferred::Completed)
        .map_err(|_| TransferError::CallGone)
}
