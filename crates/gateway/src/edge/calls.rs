//! Applies the decisions of [`CallShares`](super::CallShares) to inbound calls.

use std::time::Instant;

use tandem_call::Input;
use tandem_dispatch::Decision;
use tandem_model::ReasonCode;
use tandem_sip_proto::{Endpoint, ServerTx};

use super::call_shares::{Admission, Load, NewCall, Standing};
use crate::gateway::Gateway;
use crate::intake::{Intake, Refused};
use crate::live::Slot;
use crate::media_peer::admits;

impl Gateway {
    pub(crate) fn standing(&self, intake: &Intake<'_>, decision: &Decision) -> Standing {
        let peer = intake.flow.peer.ip();
        if decision
            .trunk
            .as_ref()
            .is_some_and(|trunk| admits(trunk, peer))
            || self.is_listed(peer)
        {
            Standing::Admitted
        } else if self.edge.verified.get(&peer.into()).is_some() {
            Standing::Verified
        } else {
            Standing::Stranger
        }
    }

    /// Makes room for a call within the share of its source. Otherwise refuses the call, and returns `false`.
    pub(crate) fn check_share(
        &mut self,
        intake: &Intake<'_>,
        decision: &Decision,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let call = NewCall {
            source: intake.flow.peer.ip().into(),
            standing: self.standing(intake, decision),
            sip_call_id: intake.invite.call_id().unwrap_or_default(),
            has_connection: intake.flow.transport.is_reliable(),
        };
        let load = Load {
            of_thread: self.calls.len(),
            of_node: self.shared.calls(),
            capacity: self.config.max_calls,
        };
        let is_answered = |slot| {
            self.calls
                .get(slot)
                .is_some_and(|call| call.final_status == 200)
        };
        let status = match self.edge.calls.decide(call, load, is_answered, now) {
            Admission::Admit => return true,
            Admission::Replace(slot) => {
                self.end_unconfirmed(slot, endpoint, now);
                return true;
            }
            Admission::Refuse => 503,
            Admission::Ignore => Refused::NO_RESPONSE,
        };
        let refused = Refused::new(status, ReasonCode::SourceLimit).with("Retry-After", "1");
        self.refuse(intake, Some(decision), &refused, endpoint, now);
        false
    }

    fn end_unconfirmed(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        self.edge.calls.end_wait(slot);
        let invite = self.calls.get_mut(slot).and_then(|call| call.invite());
        self.feed(slot, Input::AckTimedOut, endpoint, now);
        if let Some(invite) = invite {
            endpoint.abandon(invite);
        }
    }

    /// Counts a new inbound call, and begins its trace. A call of a flood has that of a refused INVITE until its ACK.
    pub(crate) fn begin_share(&mut self, slot: Slot, standing: Standing, now: Instant) {
        let peer = self.calls[slot].flow.peer.ip();
        let is_flood = standing == Standing::Stranger && self.is_flood(peer, now);
        self.edge
            .calls
            .insert(slot, peer.into(), standing, is_flood, now);
        if !is_flood {
            self.services.capture_begun(&self.calls[slot]);
        }
    }

    /// The ACK has our random tag, which only the INVITE's source has received. The ACK's own source proves nothing.
    pub(crate) fn confirm_share(&mut self, invite: ServerTx, now: Instant) {
        let slot = self.slot_by_invite.get(&invite).copied();
        if let Some((slot, call)) = slot.and_then(|slot| Some((slot, self.calls.get(slot)?))) {
            if self.edge.calls.confirm(slot) {
                self.services.capture_begun(call);
            }
            self.verify_source(call.flow.peer.ip(), now);
        }
    }
}

impl super::Edge {
    /// Whether the call may have to make room for others while it waits for its ACK.
    pub(crate) fn is_replaceable(&self, slot: Slot) -> bool {
        self.calls.is_replaceable(slot)
    }

    /// Frees the share of an ended call. Returns whether the call was part of a flood.
    pub(crate) fn end_share(&mut self, slot: Slot) -> bool {
        self.calls.remove(slot, Instant::now())
    }
}
