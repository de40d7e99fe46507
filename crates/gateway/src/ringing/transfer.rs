//! Transfers by the phones of accounts, and transfers to accounts.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_call_log::{CallEvent, CallRecord, Direction, TransferStep};
use tandem_coordination::outbound::{
    Branch, MoveRequest, OutboundRequest, PlaceError, TransferError, Transferred,
};
use tandem_model::{ACCOUNTS_TRUNK, Account, BranchRole, Dialtone, IdSuffix, ReasonCode, RoomName};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{Endpoint, NameAddr, ReferRequest, Replaces, Uri, reason_phrase};
use tokio::sync::oneshot;

use super::{Purpose, ReferredBridge, RingCommand, status_for_caller};
use crate::gateway::Gateway;
use crate::incoming::inbound_entry;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};
use crate::originate::TransferOrder;
use crate::ringback::ringback;
use crate::{headers, toll};

/// A transfer to an account that an API client has requested.
pub(super) struct AccountTransfer {
    /// The room in which the peer meets the phone. Its name is also the id of their bridge.
    room: RoomName,
    requester: oneshot::Sender<Result<Transferred, TransferError>>,
}

impl Gateway {
    /// The account that a URI names. A URI with a foreign host names none, whatever its user is.
    fn account_at(&self, uri: Uri<'_>, call: &LiveCall) -> Option<Arc<Account>> {
        let (flow, host) = (call.flow, String::from_utf8_lossy(uri.host()));
        let is_ours = match (uri.ip(), uri.port()) {
            (Some(ip), Some(port)) => {
                [flow.advertised, flow.local].contains(&SocketAddr::new(ip, port))
            }
            (Some(ip), None) => ip == flow.advertised.ip(),
            (None, _) => {
                let name = self
                    .config
                    .host_name(call.options(), flow)
                    .or_ip(flow.advertised.ip());
                uri.is_tel() || host == ACCOUNTS_TRUNK || host.eq_ignore_ascii_case(&name)
            }
        };
        let catalog = self.services.plane.catalog();
        catalog
            .accounts()
            .dialled(&uri.user_decoded())
            .filter(|_| is_ours)
            .cloned()
    }

    /// The call that a REFER requests, if an account's phone has sent it or it names an account.
    pub(crate) fn referred_by_phone(
        &self,
        slot: Slot,
        refer: &ReferRequest,
        endpoint: &Endpoint,
    ) -> Option<OutboundRequest> {
        let (call, callees) = (self.calls.get(slot)?, self.callees(slot)?);
        if let Some(caller) = &call.facts.account {
            // Otherwise a stolen password would place calls after it was changed, from a call that began before.
            let current = &callees.catalog.accounts().by_id(caller.id.as_str())?.spec;
            if current.options().is_disabled || current.password != caller.spec.password {
                return None;
            }
        }
        let uri = Uri::parse(&refer.to.uri).ok()?;
        let dial = |dialled: &str| match callees.catalog.accounts().dialled(dialled) {
            Some(account) => Some(callees.account(account)),
            None => callees.outside(dialled),
        };
        let mut request = match (call.facts.account_id(), self.replaced_call(refer)) {
            (None, Some(_)) => return None,
            (None, None) => callees.account(&*self.account_at(uri, call)?),
            (Some(_), Some(replaced)) if replaced.times.answered.is_some() => {
                return self.call_to_self(slot, replaced, endpoint);
            }
            // The consultation still rings, and such a call cannot be replaced (RFC 3891 mod sponsor3). It is dialled again.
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
            .filter(|_| self.replaced_call(refer).is_none());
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
            let field = value.map(|value| (name.into(), headers::text(&value)));
            request.dial.trunk.headers.literal.extend(field);
        }
        Some(request)
    }

    /// The call with which this node takes the referrer's place in its consultation (RFC 5589 mod sponsor7).
    fn call_to_self(
        &self,
        slot: Slot,
        replaced: CallRecord,
        endpoint: &Endpoint,
    ) -> Option<OutboundRequest> {
        let (call, callees) = (self.calls.get(slot)?, self.callees(slot)?);
        // A room that calls itself hears its own media, so the call would outlast all phones.
        if replaced.room.as_ref() == Some(&callees.room) {
            return None;
        }
        let (transport, address) = endpoint
            .refused_networks()
            .own_listener(call.flow.local.ip())?;
        let mut request = callees.request(match replaced.direction {
            Direction::Inbound => replaced.parties.to,
            Direction::Outbound => replaced.parties.from,
        });
        let transport = transport.as_str().to_ascii_lowercase();
        request.dial.own.request_uri = Some(format!("sip:{address};transport={transport}").into());
        request.dial.trunk.address = address.to_string().into();
        request.dial.trunk.media = Some(call.media_options());
        Some(callees.with_own_identity(request))
    }

    /// Rings the target of a REFER. The ringing goes on if the referrer hangs up.
    pub(crate) fn ring_referred(
        &mut self,
        slot: Slot,
        request: OutboundRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let (plane, sender) = (&self.services.plane, self.command_sender.clone());
        // These fail at once, so that a referrer that hangs up does not leave its other party waiting.
        if let Err(denied) = toll::check_destination(plane, &request) {
            return self.notify_referrer(slot, toll::status_of(&denied), endpoint, now);
        }
        if request.dial.phones.as_ref().is_some_and(|phones| {
            self.services
                .coordination
                .phones()
                .bindings(&phones.account)
                .is_empty()
        }) {
            return self.notify_referrer(slot, 480, endpoint, now);
        }
        let referrer = self.calls.get(slot);
        let bridge = referrer.and_then(|call| ReferredBridge::of(call, &request.participant.room));
        let handle = self
            .services
            .coordination
            .ringer()
            .ring(vec![vec![request]], move |result| {
                let status = result.as_ref().map_or_else(status_for_caller, |_| 200);
                RingCommand::Referred {
                    slot: slot.number(),
                    status,
                    bridge,
                }
                .post(&sender);
            });
        handle.detach();
    }

    /// Begins a transfer to an account, and returns other orders. No REFER is sent: a provider cannot call an account.
    pub(crate) fn take_account_transfer(&mut self, order: TransferOrder) -> Option<TransferOrder> {
        let Some((slot, room, callee)) = self.transfer_callee(&order) else {
            return Some(order);
        };
        let TransferOrder { request, requester } = order;
        if self.ringing.callers.contains_key(slot) {
            // The requester may have disconnected.
            let _ = requester.send(Err(TransferError::Elsewhere));
            return None;
        }
        self.services
            .plane
            .calls()
            .tell(&request.call, CallEvent::Transfer(TransferStep::Initiated));
        let ringback = request.dialtone.map(ringback);
        self.with_leg(slot, |media, leg| media.signal(leg, Toward::Peer, ringback));
        let transfer = Box::new(AccountTransfer { room, requester });
        self.start_ring(slot, vec![vec![callee]], Purpose::Transfer(transfer));
        None
    }

    fn transfer_callee(&self, order: &TransferOrder) -> Option<(Slot, RoomName, OutboundRequest)> {
        let request = &order.request;
        let slot = *self.slot_by_id.get(request.call.as_str())?;
        let call = self
            .calls
            .get(slot)
            .filter(|call| call.state_machine.is_answered())?;
        let uri = NameAddr::parse(request.to.as_bytes()).ok()?.uri();
        // With Replaces, the URI names a call.
        let account = self
            .account_at(uri, call)
            .filter(|_| uri.headers().is_empty())?;
        let name = format!("call_{}", IdSuffix::from_random(rand::random()).as_str());
        let mut callees = self.callees(slot)?;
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
        Some((slot, callees.room, callee))
    }

    pub(super) fn finish_account_transfer(
        &mut self,
        slot: Slot,
        transfer: AccountTransfer,
        result: Result<Branch, PlaceError>,
    ) {
        self.with_leg(slot, |media, leg| media.signal(leg, Toward::Peer, None));
        let outcome = match result {
            Ok(branch) if self.move_to_phone(slot, transfer.room.clone()).is_some() => {
                if let Some(RoomParticipant::Remote(_)) = self.calls[slot].participant {
                    self.ringing.moving.insert(slot, branch);
                }
                Ok(Transferred::Completed)
            }
            Ok(branch) => {
                self.services.coordination.ringer().dismiss(branch);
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
        if let Some(call) = self.calls.get(slot) {
            let step = outcome
                .as_ref()
                .map_or(TransferStep::Failed, |_| TransferStep::Completed);
            self.services
                .plane
                .calls()
                .tell(&call.id, CallEvent::Transfer(step));
        }
        // The requester may have disconnected.
        let _ = transfer.requester.send(outcome);
    }

    fn move_to_phone(&mut self, slot: Slot, room: RoomName) -> Option<()> {
        let call = self.calls.get_mut(slot)?;
        let key = self.services.plane.vault().pseudonym_key();
        let entry = match &call.side {
            Side::Inbound(inbound) => inbound_entry(&self.cluster, key, call, inbound)?,
            Side::Outbound(outbound) => outbound.entry(&call.id),
        };
        self.services.join_bridge(call, room.as_str());
        let request = MoveRequest {
            call: call.id.clone(),
            room,
            identity: self.services.plane.calls().get(&call.id)?.identity?,
            name: entry.name,
            metadata: entry.metadata,
            attributes: None,
        };
        self.change_room(slot, request).ok()
    }
}
