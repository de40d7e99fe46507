//! Ends the calls that were still ringing when their process failed.
//!
//! They cannot be continued, because the next messages of their peers go to the failed process. A caller gets 503, after
//! which its carrier tries another gateway (RFC 3263 §4.3). A callee gets CANCEL, and ACK and BYE in case it has answered.
//!
//! If the process is only silent, it may return. Its calls then wait a few seconds, and are given back if it does.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_call_log::Direction;
use tandem_failover_io::End;
use tandem_model::ReasonCode;
use tandem_sip_proto::{ClientTx, Endpoint, PendingInvite, Reply};
use tandem_telemetry::instruments;

use crate::login::outbound_login;
use crate::saved_call::RingingCall;
use crate::services::Services;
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

    /// Ends a call now, or later if its process may return.
    pub(super) fn inherit(
        &mut self,
        call: RingingCall,
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let replication = &services.replication;
        if replication.is_contested(&call.record.id) {
            self.wait(call, now + SILENCE_DELAY, now);
        } else {
            self.end(call, services, endpoint, now);
        }
    }

    pub(super) fn handle_timeout(
        &mut self,
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.checks_at.take_if(|at| now >= *at).is_some() {
            self.check_waiting(services, endpoint, now);
        }
        let cancelled = &mut self.cancelled;
        while let Some((_, tx, invite)) = cancelled.pop_front_if(|(at, ..)| now >= *at) {
            endpoint.hang_up_inherited(tx, invite, now);
        }
    }

    fn check_waiting(&mut self, services: &Services, endpoint: &mut Endpoint, now: Instant) {
        for (deadline, call) in std::mem::take(&mut self.waiting) {
            let id = &call.record.id;
            if services.replication.is_rival_back(id) {
                services.replication.copies().give_back(id);
            } else if now < deadline && services.replication.is_contested(id) {
                self.wait(call, deadline, now);
            } else {
                self.end(call, services, endpoint, now);
            }
        }
    }

    fn end(
        &mut self,
        call: RingingCall,
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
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
        let is_over = services.replication.copies().end(&id) == End::Report;
        let reason = headers::reason(status, ReasonCode::NodeLost);
        for invite in invites {
            let Some(request) = &request else {
                // Without `Retry-After`, which would keep the carrier from sending other calls (RFC 3261 §21.5.4).
                let tag = services.tags().of(id.as_str());
                let refusal = Reply::new(status).to_tag(&tag).header("Reason", &reason);
                endpoint.refuse_inherited(&invite, &refusal, now);
                continue;
            };
            // A password that cannot be opened only leaves a challenge of the BYE unanswered.
            let login = outbound_login(request, services.plane.vault()).unwrap_or_default();
            let cancelled = endpoint.cancel_inherited(&invite, login, &reason, now);
            if let Some(tx) = cancelled.filter(|_| is_over) {
                let at = now + CANCEL_DELAY;
                self.cancelled.push_back((at, tx, invite));
            }
        }
        instruments::failover_call("unanswered");
        if !is_over {
            return;
        }
        let calls = services.plane.calls();
        calls.resume(record);
        calls.end(&id, tandem_telemetry::now(), |record| {
            record.final_status = Some(status);
            record.reason = Some(ReasonCode::NodeLost);
            count_attempt(record);
            report_loss(record, request.as_ref(), services);
        });
    }
}
