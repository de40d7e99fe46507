//! Ends the calls that were still ringing when their process failed.
//!
//! They cannot be continued, because the next messages of their peers go to the failed process. A caller gets 503, after
//! which its carrier tries another gateway (RFC 3263 §4.3). A callee gets CANCEL, and ACK and BYE in case it has answered.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_call_log::Direction;
use tandem_coordination::failover::End;
use tandem_model::ReasonCode;
use tandem_sip_proto::{ClientTx, PendingInvite, Reply};
use tandem_telemetry::instruments;

use crate::call::CallContext;
use crate::login::outbound_login;
use crate::saved_call::RingingCall;
use crate::sip::headers;

/// How long the ringing calls of a silent node wait for its return. A paused node must lose no call, and a few more
/// seconds of ringing do no harm.
const SILENCE_DELAY: Duration = Duration::from_secs(6);
/// How long a callee has for its responses to a CANCEL, before it gets ACK and BYE.
const CANCEL_DELAY: Duration = Duration::from_secs(1);

/// The ringing calls of failed processes at one SIP thread, each with the time of its next step, oldest first. The call
/// limits of those processes bound them.
#[derive(Default)]
pub(super) struct Unanswered {
    waiting: VecDeque<(Instant, RingingCall)>,
    cancelled: VecDeque<(Instant, ClientTx, PendingInvite)>,
}

impl Unanswered {
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let waiting = self.waiting.front().map(|(at, _)| *at);
        let cancelled = self.cancelled.front().map(|(at, ..)| *at);
        waiting.into_iter().chain(cancelled).min()
    }
}

/// Ends a call now, or later if its process may return.
pub(super) fn inherit(call: RingingCall, cx: &mut CallContext<'_>) {
    let replication = cx.services.coordination.replication();
    if replication.is_contested(&call.record.id) {
        let at = cx.now + SILENCE_DELAY;
        cx.failover.unanswered.waiting.push_back((at, call));
    } else {
        end(call, cx);
    }
}

pub(crate) fn handle_timeout(cx: &mut CallContext<'_>) {
    let now = cx.now;
    while let Some((_, call)) = cx
        .failover
        .unanswered
        .waiting
        .pop_front_if(|(at, _)| now >= *at)
    {
        let coordination = &cx.services.coordination;
        if coordination.replication().is_rival_back(&call.record.id) {
            coordination.copies().give_back(&call.record.id);
        } else {
            end(call, cx);
        }
    }
    let cancelled = &mut cx.failover.unanswered.cancelled;
    while let Some((_, tx, invite)) = cancelled.pop_front_if(|(at, ..)| now >= *at) {
        cx.endpoint.hang_up_inherited(tx, invite, now);
    }
}

fn end(call: RingingCall, cx: &mut CallContext<'_>) {
    let RingingCall {
        record,
        request,
        invites,
    } = call;
    let id = record.id.clone();
    tracing::debug!(call = %id, invites = invites.len(), "a ringing call of another process is ended");
    let status = match record.direction {
        Direction::Inbound => 503,
        Direction::Outbound => 487,
    };
    // A silent process may only be cut off from here, and may have been answered since. A 503 or a CANCEL then does no
    // harm, but a BYE or a record would. The end is reported when that process returns, or is given up.
    let is_over = cx.services.coordination.copies().end(&id) == End::Report;
    let reason = headers::reason(status, ReasonCode::NodeLost);
    for invite in invites {
        let Some(request) = &request else {
            // Without `Retry-After`, which would keep the carrier from sending other calls (RFC 3261 §21.5.4).
            let tag = cx.services.tags().of(id.as_str());
            let refusal = Reply::new(status).to_tag(&tag).header("Reason", &reason);
            cx.endpoint.refuse_inherited(&invite, &refusal, cx.now);
            continue;
        };
        // A password that cannot be opened only leaves a challenge of the BYE unanswered.
        let login = outbound_login(request, cx.services.plane.vault()).unwrap_or_default();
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
    let calls = cx.services.plane.calls();
    calls.resume(record);
    calls.end(&id, tandem_telemetry::now(), |record| {
        record.final_status = Some(status);
        record.reason = Some(ReasonCode::NodeLost);
    });
}
