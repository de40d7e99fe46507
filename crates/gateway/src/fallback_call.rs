//! Calls the fallback number of a rule into the room of a waiting caller. The two calls end together.

use std::time::Instant;

use rand::seq::IndexedRandom as _;
use slotmap::SparseSecondaryMap;
use tandem_call::Input;
use tandem_coordination::outbound::{Dial, OwnAddresses};
use tandem_model::{PhoneNumber, ReasonCode, TrunkId, international_prefix};
use tandem_sip_proto::Endpoint;

use crate::gateway::{Gateway, GatewayCommand};
use crate::live::Slot;
use crate::next_hop::{MAX_TARGETS, next_hop};
use crate::originate::{CallOrder, Requester};
use crate::refer::request_into_room;

/// The calls that take part in a fallback to a number.
pub(crate) type FallbackCalls = SparseSecondaryMap<Slot, FallbackRole>;

#[derive(Clone, Copy)]
pub(crate) enum FallbackRole {
    /// The waiting caller, while the trunk is looked up.
    LookingUp,
    Caller {
        callee: Slot,
    },
    Callee {
        caller: Slot,
    },
}

impl Gateway {
    /// Looks up the trunk; [`Self::begin_fallback_call`] follows. `None` if this gateway cannot call over the trunk.
    pub(crate) fn order_fallback_call(
        &mut self,
        caller: Slot,
        number: &PhoneNumber,
        trunk: &TrunkId,
    ) -> Option<()> {
        let (call, catalog) = (self.calls.get(caller)?, self.services.plane.catalog());
        let trunk = catalog
            .outbound_trunk(trunk)
            .filter(|trunk| self.services.may_call(&catalog, trunk))?;
        let dial = Dial {
            trunk_id: Some(trunk.id.clone()),
            trunk: trunk.spec.clone(),
            number: number.without_prefix(international_prefix(trunk.spec.options.as_deref())),
            own: OwnAddresses::default(),
            from_number: trunk.spec.numbers.choose(&mut rand::rng())?.clone(),
            display_name: None,
            dtmf: "".into(),
            phones: None,
        };
        let room = self.services.plane.calls().get(&call.id)?.room?;
        let mut request = request_into_room(
            self.new_call_id(),
            dial,
            room,
            call.hides_number()
                .then(|| self.services.plane.vault().pseudonym_key()),
            catalog.revision(),
        );
        request.owner.account = call.facts.account_id().cloned();
        request.limits.max_forwards = call.facts.hops_left;
        // Several callers may wait in one room, and equal identities would replace each other.
        request.participant.identity =
            format!("{}_{}", request.participant.identity, request.call).into();
        let (resolver, hop) = (self.resolver.clone()?, next_hop(&request).ok()?);
        let requester = Requester::none(call.spans.call().clone());
        let command_sender = self.command_sender.clone();
        resolver.clone().look_up(hop, move |found| {
            let targets = found.into_iter().flatten().take(MAX_TARGETS).collect();
            let order = Box::new(CallOrder {
                request,
                targets,
                resolver,
                requester,
                contacts: Vec::new(),
                referral: None,
            });
            if command_sender
                .post(GatewayCommand::FallbackCall(caller.number(), order))
                .is_err()
            {
                tracing::error!("the call to a fallback number was lost");
            }
        });
        self.fallback_calls.insert(caller, FallbackRole::LookingUp);
        Some(())
    }

    /// Places the call, if the caller still waits.
    pub(crate) fn begin_fallback_call(
        &mut self,
        caller: Slot,
        order: CallOrder,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.fallback_calls.remove(caller).is_none() {
            return;
        }
        let id = order.request.call.clone();
        self.begin_outbound(order, endpoint, now);
        let Some(callee) = self.slot_by_id.get(&id).copied() else {
            return self.notice(caller, ReasonCode::FallbackFailed);
        };
        self.fallback_calls
            .insert(caller, FallbackRole::Caller { callee });
        self.fallback_calls
            .insert(callee, FallbackRole::Callee { caller });
    }

    /// The wait is over. The first of agent and callee has the caller, and the other one is no longer needed.
    pub(crate) fn settle_fallback_call(
        &mut self,
        caller: Slot,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(FallbackRole::Caller { callee }) = self.fallback_calls.get(caller)
            && self.has_answered(*callee)
        {
            self.replace_agents(caller, None);
        } else {
            self.end_fallback_call(caller, ReasonCode::Cancelled, endpoint, now);
        }
    }

    /// Ends the other call of a pair. A caller whose callee has not answered goes on waiting.
    pub(crate) fn end_fallback_call(
        &mut self,
        ended: Slot,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let (other, has_failed) = match self.fallback_calls.remove(ended) {
            None | Some(FallbackRole::LookingUp) => return,
            Some(FallbackRole::Caller { callee }) => (callee, false),
            Some(FallbackRole::Callee { caller }) => (caller, !self.has_answered(ended)),
        };
        self.fallback_calls.remove(other);
        if has_failed {
            self.notice(other, ReasonCode::FallbackFailed);
        } else if reason != ReasonCode::Transferred {
            // After a transfer, a third party has taken the place in the room.
            self.feed(other, Input::HangupRequested(reason), endpoint, now);
        }
    }

    /// Lets two calls that talk end separately, once one of them has moved to another room.
    pub(crate) fn separate_fallback_calls(&mut self, moved: Slot) {
        let (caller, callee) = match self.fallback_calls.get(moved) {
            Some(FallbackRole::Caller { callee }) => (moved, *callee),
            Some(FallbackRole::Callee { caller }) => (*caller, moved),
            Some(FallbackRole::LookingUp) | None => return,
        };
        if self.has_answered(callee) {
            self.fallback_calls.remove(caller);
            self.fallback_calls.remove(callee);
        }
    }

    fn has_answered(&self, callee: Slot) -> bool {
        self.calls.get(callee).is_some_and(|call| {
            (200..300).contains(&call.final_status) && call.media.stream.is_some()
        })
    }
}
