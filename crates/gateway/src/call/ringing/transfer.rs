//! Transfers by the phones of accounts, and transfers to accounts.

use std::net::SocketAddr;
use std::sync::Arc;

use tandem_call_log::{CallRecord, Direction, TransferStep};
use tandem_coordination::outbound::{
    Branch, MoveError, OutboundRequest, PlaceError, RingStep, TransferError, TransferRequest,
    Transferred,
};
use tandem_coordination::phones::Lookup;
use tandem_model::{
    ACCOUNTS_TRUNK, Account, BranchRole, Dialtone, IdSuffix, MediaConfig, ReasonCode, RoomName,
};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{NameAddr, ReferRequest, RefusedNetworks, Replaces, Uri, reason_phrase};

use super::callees::Callees;
use super::{AccountTransfer, Purpose, bridge, emergency, status_for_caller};
use crate::call::media::{CallMedia, ringback};
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::room::{RoomParticipant, move_room};
use crate::call::{CallContext, LiveCall, authority};
use crate::command::RingCommand;
use crate::command::orders::{RoomBridge, TransferOrder};
use crate::record::steps::transfer_status;
use crate::sip::headers;
use crate::toll;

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
    let catalog = node.services.plane.catalog();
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
    if let Some(caller) = &call.facts.account {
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
    let dial = |dialled: &str| {
        let account = || Some(callees.account(callees.catalog.accounts().dialled(dialled)?));
        callees
            .emergency(dialled)
            .or_else(account)
            .or_else(|| callees.outside(dialled))
    };
    let mut request = match (
        call.facts.account_id(),
        authority::replaced_call(refer, node.services),
    ) {
        // An attended transfer by a peer without an account takes the path of `refer_in.rs`.
        (None, Some(_)) => return None,
        (None, None) => callees.account(&*account_at(call, uri, node)?),
        (Some(_), Some(replaced)) if replaced.times.answered.is_some() => {
            return call_to_self(call, replaced, own, node);
        }
        // The consultation still rings, and such a call cannot be replaced (RFC 3891 §3). It is dialled again.
        (Some(_), Some(replaced)) => dial(replaced.parties.to.as_str())?,
        // Phones write the domain that they register at, which may be any name of this node.
        (Some(_), None) => dial(&uri.user_decoded())?,
    };
    callees.show_other_party(&mut request.dial);
    request.role = Some(BranchRole::Lead);
    request.participant.dialtone = Some(Dialtone::Etsi);
    let foreign = refer
        .to
        .replaces
        .as_ref()
        .filter(|_| authority::replaced_call(refer, node.services).is_none());
    for (name, value) in [
        (
            "Referred-By",
            refer
                .referred_by
                .as_deref()
                .map(|written| callees.referred_by(written)),
        ),
        ("Replaces", foreign.map(Replaces::value)),
    ] {
        if let Some(value) = value {
            request.dial.set_header(name, &headers::text(&value));
        }
    }
    Some(request)
}

/// The call with which this node takes the referrer's place in its consultation (RFC 5589 §7).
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
    let mut request = callees.request(match replaced.direction {
        Direction::Inbound => replaced.parties.to,
        Direction::Outbound => replaced.parties.from,
    });
    let transport = transport.as_str().to_ascii_lowercase();
    request.dial.own.request_uri = Some(format!("sip:{address};transport={transport}").into());
    request.dial.trunk.address = address.to_string().into();
    // The replaced call may not accept DTLS, and no machine answers this one.
    request.dial.trunk.media = Some(MediaConfig {
        dtls_srtp: None,
        beep_detection: Some(false),
        ..call.media_options()
    });
    Some(callees.with_own_identity(request))
}

/// Rings the target of a REFER. The ringing goes on if the referrer hangs up.
pub(crate) fn ring_referred(
    call: &mut LiveCall,
    request: OutboundRequest,
    cx: &mut CallContext<'_>,
) {
    let plane = &cx.services.plane;
    let sender = cx.command_sender.clone();
    let emergency_call = request.is_emergency.then(|| call.id.clone());
    if request.is_emergency {
        emergency::report_dialled(&call.id, cx.services);
    }
    // These fail at once, so that a referrer that hangs up does not leave its other party waiting.
    if let Err(denied) = toll::check_destination(plane, &request) {
        return call.notify_referrer(toll::status_of(&denied), cx);
    }
    let registry = cx.services.coordination.phones();
    // If another node must be asked first, the ring fails in the same way, a round trip later.
    if request.dial.phones.as_ref().is_some_and(|phones| {
        registry.poll_lookup(&phones.account) != Lookup::Waiting
            && registry.bindings(&phones.account).is_empty()
    }) {
        return call.notify_referrer(480, cx);
    }
    let bridge = call
        .facts
        .bridge
        .clone()
        .map(|id| RoomBridge::new(request.participant.room.clone(), id, call.id.clone()));
    let referrer = call.slot;
    let handle =
        cx.services
            .coordination
            .ringer()
            .ring(vec![RingStep::All(vec![request])], move |result| {
                if let (Some(call), Err(error)) = (&emergency_call, &result) {
                    emergency::report_failed(call, error.reason());
                }
                let status = result.as_ref().map_or_else(status_for_caller, |_| 200);
                RingCommand::Referred {
                    slot: referrer.number(),
                    status,
                    bridge,
                }
                .post(&sender);
            });
    handle.detach();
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
        return Some(order);
    };
    let TransferOrder { request, requester } = order;
    if cx.ringing.callers.contains_key(call.slot) {
        // The requester may have disconnected.
        let _ = requester.send(Err(TransferError::Elsewhere));
        return None;
    }
    cx.services
        .record_transfer(call.id, request.to.as_bytes(), None);
    cx.services
        .report_transfer(call.id, TransferStep::Initiated);
    let ringback = request.dialtone.map(ringback);
    media.with_leg(cx.services, |media, leg| {
        media.signal(leg, Toward::Peer, ringback)
    });
    let transfer = Box::new(AccountTransfer { room, requester });
    cx.ringing.start(
        call,
        vec![RingStep::All(vec![callee])],
        Purpose::Transfer(transfer),
        cx.node(),
    );
    None
}

fn transfer_callee(
    call: CallProfile<'_>,
    request: &TransferRequest,
    node: LocalNode<'_>,
) -> Option<(RoomName, OutboundRequest)> {
    if !call.is_answered {
        return None;
    }
    let uri = NameAddr::parse(request.to.as_bytes()).ok()?.uri();
    // With Replaces, the URI names a call.
    let account = account_at(call, uri, node).filter(|_| uri.headers().is_empty())?;
    let name = format!("call_{}", IdSuffix::from_random(rand::random()).as_str());
    let mut callees = Callees::of(call, node)?;
    callees.room = RoomName::try_new(&name).ok()?;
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
    Some((callees.room, callee))
}

pub(super) fn finish(
    call: &mut LiveCall,
    transfer: AccountTransfer,
    result: Result<Branch, PlaceError>,
    cx: &mut CallContext<'_>,
) {
    call.media.with_leg(cx.services, |media, leg| {
        media.signal(leg, Toward::Peer, None)
    });
    let outcome = match result {
        Ok(branch) if move_to_phone(call, transfer.room.clone(), cx).is_ok() => {
            if let RoomParticipant::Remote(_) = call.participant {
                cx.ringing.moving.insert(call.slot, branch);
            }
            Ok(Transferred::Completed)
        }
        Ok(branch) => {
            cx.services.coordination.ringer().dismiss(branch);
            Err(TransferError::CallGone)
        }
        Err(error) if error.reason() == ReasonCode::NoAnswer => Err(TransferError::TimedOut),
        Err(error) => {
            let status = status_for_caller(&error);
            Err(TransferError::Status {
                status,
                phrase: reason_phrase(status).into(),
                was_accepted: true,
            })
        }
    };
    let step = outcome
        .as_ref()
        .map_or(TransferStep::Failed, |_| TransferStep::Completed);
    cx.services
        .record_transfer_end(&call.id, transfer_status(&outcome));
    cx.services.report_transfer(&call.id, step);
    // The requester may have disconnected.
    let _ = transfer.requester.send(outcome);
}

fn move_to_phone(
    call: &mut LiveCall,
    room: RoomName,
    cx: &mut CallContext<'_>,
) -> Result<(), MoveError> {
    // First, so that the participant enters the new room with the attribute of the bridge.
    bridge::join(
        room.as_str(),
        &mut call.participant,
        &mut call.facts,
        cx.services,
    );
    move_room::to_room(call, room, cx)
}
