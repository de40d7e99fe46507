//! Ends the calls that were still ringing when their process failed.
//!
//! They cannot be continued, because the next messages of their peers go to the failed process. A caller gets 503, after
//! which its carrier tries another gateway (RFC 3263 §4.3), and BYE if it was sent an answer that it has not confirmed.
//! A callee gets CANCEL, and ACK and BYE in case it has answered.
//!
//! A caller that was sent 200, and cannot be forged, is [`Unconfirmed`]. It gets the 503, which it ignores if it has the 200
//! (RFC 6026 §7.2), and then a re-INVITE like any other call. It ends here only if it does not accept that.
//!
//! If the process is only silent, it may return. Its calls then wait a few seconds, and are given back if it does.
//!
//! A caller that has got no response repeats its INVITE, and a floating address may lead that to this gateway. It becomes a
//! new call here, so the first one and its callees end without any wait.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_call_log::{CallRecord, Direction};
use tandem_failover_io::{Approach, End};
use tandem_model::{CallId, ReasonCode, attribute};
use tandem_sip_proto::{ClientTx, PendingInvite, Reply};
use tandem_telemetry::instruments;

use crate::call::CallContext;
use crate::call::ringing::bridge;
use crate::command::orders::RoomBridge;
use crate::login::outbound_login;
use crate::saved_call::RingingCall;
use crate::shared::Shared;
use crate::sip::headers;
use crate::stats::count_attempt;
use crate::status_callbacks::report_loss;

/// How long the ringing calls of a silent node wait for its return. A paused node must lose no call, and a few more
/// seconds of ringing do no harm.
const SILENCE_DELAY: Duration = Duration::from_secs(6);
/// How often they check whether the wait is over early, because the node has returned or is known to have ended.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// How long a callee has for its responses to a CANCEL, before it gets ACK and BYE.
const CANCEL_DELAY: Duration = Duration::from_secs(1);

/// The ringing calls of failed processes at one SIP thread, each with the time of its next step, oldest first. The call
/// limits of those processes bound them.
#[derive(Default)]
pub(super) struct Unanswered {
    waiting: VecDeque<(Instant, RingingCall)>,
    /// `None` while no call waits.
    checks_at: Option<Instant>,
    cancelled: VecDeque<(Instant, ClientTx, PendingInvite)>,
}

impl Unanswered {
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let cancelled = self.cancelled.front().map(|(at, ..)| *at);
        self.checks_at.into_iter().chain(cancelled).min()
    }

    fn wait(&mut self, call: RingingCall, deadline: Instant, now: Instant) {
        self.waiting.push_back((deadline, call));
        self.checks_at.get_or_insert(now + CHECK_INTERVAL);
    }
}

/// A call whose answer has no ACK, while this process tries to continue it.
pub(super) struct Unconfirmed {
    call: RingingCall,
    approach: Approach,
}

impl Unconfirmed {
    /// Refuses the caller's INVITE, so that a caller that has missed the 200 has no dialog in which it could accept a
    /// re-INVITE. `None` if the caller has begun a new call here, and this one is ended.
    pub(super) fn begin(
        call: RingingCall,
        approach: Approach,
        cx: &mut CallContext<'_>,
    ) -> Option<Self> {
        if is_repeated(&call, cx.shared) {
            inherit(call, approach, cx);
            return None;
        }
        for invite in &call.invites {
            refuse(&call.record.id, invite, cx);
        }
        Some(Self { call, approach })
    }

    /// Ends the call as one that was never answered.
    pub(super) fn end(self, cx: &mut CallContext<'_>) {
        inherit(self.call, self.approach, cx);
    }
}

/// Ends a call now, or later if its process may return.
pub(super) fn inherit(call: RingingCall, approach: Approach, cx: &mut CallContext<'_>) {
    let copies = cx.services.replication.copies();
    match approach {
        Approach::Reinvite | Approach::ProbeFirst => {}
        // The primary cannot answer the call without its address, so the caller need not wait for it.
        Approach::AtAddress {
            is_shared: false, ..
        } => copies.confirm(&call.record.id),
        // If the call is given back, it is not tried at the address again.
        Approach::AtAddress {
            is_shared: true, ..
        } => copies.note_refusal(&call.record.id),
    }
    end_or_wait(call, cx.now + SILENCE_DELAY, cx);
}

/// Takes the due steps in ending the ringing calls of failed processes.
pub(crate) fn handle_timeout(cx: &mut CallContext<'_>) {
    let now = cx.now;
    if cx
        .failover
        .unanswered
        .checks_at
        .take_if(|at| now >= *at)
        .is_some()
    {
        check_waiting(cx);
    }
    let cancelled = &mut cx.failover.unanswered.cancelled;
    while let Some((_, tx, invite)) = cancelled.pop_front_if(|(at, ..)| now >= *at) {
        cx.endpoint.hang_up_inherited(tx, invite, now);
    }
}

fn check_waiting(cx: &mut CallContext<'_>) {
    for (deadline, call) in std::mem::take(&mut cx.failover.unanswered.waiting) {
        let id = &call.record.id;
        if cx.services.replication.is_rival_back(id) {
            cx.services.replication.copies().give_back(id);
        } else {
            end_or_wait(call, deadline, cx);
        }
    }
}

fn end_or_wait(mut call: RingingCall, deadline: Instant, cx: &mut CallContext<'_>) {
    let replication = &cx.services.replication;
    let id = &call.record.id;
    if is_repeated(&call, cx.shared) {
        tracing::debug!(call = %id, "the INVITE of another process's call has been repeated here");
        replication.copies().confirm(id);
        // The caller would take a 503 for the outcome of its new call.
        call.invites.clear();
    } else if has_lost_caller(&call, cx.shared) {
        tracing::debug!(call = %id, "a ringing callee of another process has lost its caller");
        replication.copies().confirm(id);
    } else if cx.now < deadline && replication.is_contested(id) {
        return cx.failover.unanswered.wait(call, deadline, cx.now);
    }
    end(call, cx);
}

/// Whether the caller has sent its INVITE again, and that has begun a call at this gateway.
fn is_repeated(call: &RingingCall, shared: &Shared) -> bool {
    let head = call.invites.first().map(|invite| &invite.head);
    call.request.is_none()
        && shared
            .floating_invites()
            .contains(&call.record.sip_call_id, head)
}

/// Whether an outbound call rings for a caller that this gateway has ended.
fn has_lost_caller(call: &RingingCall, shared: &Shared) -> bool {
    call.request
        .as_ref()
        .and_then(|request| {
            request
                .participant
                .attributes
                .get(attribute::BRIDGED_CALL_ID)
        })
        .is_some_and(|caller| shared.lost_callers().contains(caller))
}

fn end(call: RingingCall, cx: &mut CallContext<'_>) {
    let RingingCall {
        record,
        request,
        invites,
    } = call;
    let services = cx.services;
    let id = record.id.clone();
    tracing::debug!(call = %id, invites = invites.len(), "a ringing call of another process is ended");
    let status = match record.direction {
        Direction::Inbound => 503,
        Direction::Outbound => 487,
    };
    // A silent process may only be cut off from here, and may have been answered since. A 503 or a CANCEL then does no
    // harm, but a BYE or a record would. The end is reported when that process returns, or is given up.
    let is_over = services.replication.copies().end(&id) == End::Report;
    let reason = headers::reason(status, ReasonCode::NodeLost);
    for invite in invites {
        let Some(request) = &request else {
            refuse(&id, &invite, cx);
            if is_over {
                hang_up_unconfirmed(&id, invite, cx);
            }
            continue;
        };
        // A password that cannot be opened only leaves a challenge of the BYE unanswered.
        let login = outbound_login(request, services.plane.vault()).unwrap_or_default();
        let cancelled = cx
            .endpoint
            .cancel_inherited(&invite, login, &reason, cx.now);
        if let Some(tx) = cancelled.filter(|_| is_over) {
            let at = cx.now + CANCEL_DELAY;
            cx.failover.unanswered.cancelled.push_back((at, tx, invite));
        }
    }
    instruments::failover_call("unanswered");
    if !is_over {
        return;
    }
    if record.direction == Direction::Inbound {
        end_callees(&record, cx);
    }
    let calls = services.plane.calls();
    let ended = record.time_at(tandem_telemetry::now());
    calls.resume(record);
    calls.end(&id, ended, |record| {
        record.final_status = Some(status);
        record.reason = Some(ReasonCode::NodeLost);
        count_attempt(record);
        report_loss(record, request.as_ref(), services);
    });
}

/// Without `Retry-After`, which would keep the carrier from sending other calls (RFC 3261 §21.5.4).
fn refuse(id: &CallId, invite: &PendingInvite, cx: &mut CallContext<'_>) {
    let tag = cx.services.tags().of(id.as_str());
    let reason = headers::reason(503, ReasonCode::NodeLost);
    let refusal = Reply::new(503).to_tag(&tag).header("Reason", &reason);
    cx.endpoint.refuse_inherited(invite, &refusal, cx.now);
}

/// Sends a BYE if the caller was sent 200. One that has received it ignores a 503 (RFC 6026 §7.2).
pub(super) fn hang_up_unconfirmed(id: &CallId, invite: PendingInvite, cx: &mut CallContext<'_>) {
    for dialog in invite.early {
        cx.hang_up_saved(id, dialog, invite.flow, ReasonCode::NodeLost);
    }
}

/// Ends the calls that were placed for a lost caller. A callee that has answered would otherwise wait for it in their room.
fn end_callees(caller: &CallRecord, cx: &CallContext<'_>) {
    cx.shared.lost_callers().insert(caller.id.as_str());
    if let Some(room) = caller.room.clone() {
        // A `<Dial>` has a bridge with another id. But its callee names the caller, whose end the room notes in any case.
        let bridge = RoomBridge::new(room, caller.id.as_str().into(), caller.id.clone());
        bridge::leave_from_outside(bridge, cx);
    }
}
