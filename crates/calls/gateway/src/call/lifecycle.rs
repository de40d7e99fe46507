//! Creates, saves and restores a call, and runs its timers.
//!
//! The parts in the table of [`Parts`] need no line here. The other fields need arguments of their own. `new` and `save`
//! name every field of [`LiveCall`] without `..`, so a new one does not compile until it is saved, or left out on purpose.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call::{Call, Input};
use tandem_rooms::Restrictions;
use tandem_sip_proto::DialogClient;
use tandem_tasks::fail_point;
use tandem_telemetry::instruments::TrunkSeries;

use super::part::Part;
use super::transfer::refer_in;
use super::{
    CallContext, CallFailover, CallHold, CallPeer, CallScript, DialogSender, DtmfFilter,
    EndRequest, IncomingTransfer, LiveCall, LocalNode, NewCall, PartContext, Parts,
    RoomParticipant, Side, StatusCallbacks, script,
};
use crate::login::outbound_login;
use crate::room_join::RoomJoin;
use crate::saved_call::{SavedCall, SavedParts};
use crate::services::Services;
use crate::slot::Slot;
use crate::token::Token;

impl LiveCall {
    pub(super) fn new(slot: Slot, call: NewCall) -> Self {
        Self {
            id: call.id,
            slot,
            state_machine: call.state_machine,
            trunk_call: call.side.trunk_series().map(TrunkSeries::begin_call),
            side: call.side,
            requests: DialogClient::new(Token::Call(slot).pack(), None, rand::random()),
            peer: CallPeer::new(call.flow),
            info: call.info,
            media: call.media,
            dtmf: DtmfFilter::default(),
            participant: RoomParticipant::Absent,
            join: RoomJoin::default(),
            parts: Parts {
                session: call.session,
                ..Parts::default()
            },
            hold: CallHold::default(),
            end_request: EndRequest::default(),
            script: CallScript::default(),
            referral: IncomingTransfer::default(),
            failover: CallFailover::default(),
            status_callbacks: StatusCallbacks::default(),
            began: call.began,
            deadline: None,
            final_status: 0,
            closing: None,
            is_finished: false,
            has_panicked: false,
            spans: call.spans,
        }
    }

    /// The call of another process. Its parts take their state out of `saved`, and leave the record there.
    pub(super) fn restore(
        slot: Slot,
        mut call: NewCall,
        failover: CallFailover,
        saved: &mut SavedCall,
        node: LocalNode<'_>,
    ) -> Self {
        // A caller in a room has already begun the script of its rule, and the rule may have been changed since.
        let has_begun_script = saved.request.is_none() && failover.is_reentering();
        let mut restored = Self {
            peer: CallPeer::restore(&saved.peer, &mut call, node),
            requests: restore_requests(slot, saved, node.services),
            referral: refer_in::restore(&saved.parts),
            // It keeps the session timer and the participant until the peer has accepted this process.
            failover,
            final_status: 200,
            status_callbacks: StatusCallbacks::restore(&saved.record, node.services),
            ..Self::new(slot, call)
        };
        for part in restored.parts.iter_mut() {
            part.restore(saved, restored.began);
        }
        restored.script = CallScript::restore(saved.script.take(), has_begun_script);
        let repeats = restored.profile().rings_again();
        if let Call::Inbound(inbound) = &mut restored.state_machine
            && let Some(offset) = saved.parts.ringing_since_ms
            && let Some(since) = restored.began.checked_add(Duration::from_millis(offset))
        {
            inbound.resume_callees(since, repeats);
        }
        restored
    }

    /// The state of an answered call. `None` if it has no agreed media, or its participant was removed.
    pub(super) fn save(&mut self, node: LocalNode<'_>, now: Instant) -> Option<SavedCall<Bytes>> {
        let record = node.services.plane.calls().get(&self.id)?;
        let (entry, restrictions) = if self.participant.exists() {
            let (entry, restrictions) = self.participant.save(self.profile(), &record, node)?;
            (Some(entry), restrictions)
        } else {
            (None, Restrictions::default())
        };
        let Self {
            state_machine,
            side,
            requests,
            peer,
            info,
            media,
            participant,
            parts,
            script,
            referral,
            failover,
            began,
            // The record has these, or they follow from it.
            id: _,
            status_callbacks: _,
            final_status: _,
            // It follows from the attributes of the participant, and from its room.
            hold: _,
            // Local, and over in seconds. A hand-over passes an end on.
            dtmf: _,
            end_request: _,
            // Local to this process.
            slot: _,
            join: _,
            deadline: _,
            closing: _,
            is_finished: _,
            has_panicked: _,
            trunk_call: _,
            spans: _,
        } = self;
        let mut saved = SavedParts {
            has_login: !requests.has_no_login(),
            has_passed_pin: entry.is_none()
                && matches!(state_machine, Call::Inbound(inbound) if inbound.has_passed_pin()),
            ringing_since_ms: ringing_since_ms(state_machine, *began),
            ..SavedParts::default()
        };
        for part in parts.iter() {
            part.save(&mut saved, *began);
        }
        refer_in::save(referral, &mut saved);
        failover.save(media, &mut saved);
        Some(SavedCall {
            dialog: side.dialog()?.save(),
            peer: peer.save(side, node)?,
            request: side.encoded_request(),
            session: media.save()?,
            trust: media.trust(),
            entry,
            restrictions,
            room: participant.save_room(&record, node.services),
            record,
            info: info.clone(),
            has_moved: failover.has_moved(),
            max_duration: state_machine.ends_at() - *began,
            script: script.save(now),
            parts: saved,
        })
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let of_invite = match &self.side {
            Side::Inbound(inbound) => inbound.poll_timeout(),
            Side::Outbound(outbound) => outbound.poll_timeout(),
        };
        [
            self.state_machine.poll_timeout(),
            of_invite,
            self.parts.iter().filter_map(Part::poll_timeout).min(),
            self.media.poll_timeout(),
            self.failover.poll_timeout(),
            self.script.poll_timeout().filter(|_| script::may_run(self)),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Asks every part, because the table keeps only the earliest deadline of a call.
    pub(crate) fn handle_timeout(&mut self, cx: &mut CallContext<'_>) {
        // The table has already removed the deadline that was due. `drive` sets the next one.
        self.deadline = None;
        fail_point("timer", &self.id);
        self.state_machine.handle_timeout(cx.now);
        match &mut self.side {
            Side::Inbound(inbound) => {
                let timed_out = inbound.handle_timeout(self.peer.flow(), cx.endpoint, cx.now);
                self.handle_inputs(timed_out, cx.now);
            }
            Side::Outbound(outbound) => {
                outbound.check_silence(self.slot, cx.node(), cx.now);
                outbound.handle_timeout(cx.endpoint, cx.now);
            }
        }
        let inputs = self.wake_parts(cx);
        self.handle_inputs(inputs, cx.now);
        if self.media.liveness_mut().handle_timeout(cx.now) {
            self.handle_input(Input::MediaTimedOut, cx.now);
        }
        self.drive(cx);
    }

    fn wake_parts(&mut self, cx: &mut CallContext<'_>) -> Vec<Input> {
        let mut call = PartContext {
            id: &self.id,
            slot: self.slot,
            media: &mut self.media,
            participant: &mut self.participant,
            dialog: DialogSender {
                side: &mut self.side,
                requests: &mut self.requests,
                peer: &mut self.peer,
                failover: &self.failover,
            },
            node: cx.node(),
            endpoint: cx.endpoint,
            now: cx.now,
        };
        self.parts
            .iter_mut()
            .filter_map(|part| part.handle_timeout(&mut call))
            .collect()
    }
}

fn ringing_since_ms(call: &Call, began: Instant) -> Option<u64> {
    let Call::Inbound(inbound) = call else {
        return None;
    };
    let since = inbound.waiting_since().unwrap_or(began);
    let offset = since.saturating_duration_since(began).as_millis();
    offset.try_into().ok().filter(|_| inbound.awaits_callees())
}

/// The target of a redirection has never had the credentials of the outbound trunk, and does not get them now.
fn restore_requests(slot: Slot, saved: &SavedCall, services: &Services) -> DialogClient {
    let mut requests = DialogClient::new(Token::Call(slot).pack(), None, rand::random());
    if saved.parts.has_login
        && let Some(request) = &saved.request
        && let Ok(Some(login)) = outbound_login(request, services.plane.vault())
    {
        requests.log_in(login);
    }
    requests
}
