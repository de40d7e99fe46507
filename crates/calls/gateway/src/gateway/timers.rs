//! The one list of the thread's tables that have deadlines.

use std::time::Instant;

use tandem_model::ReasonCode;
use tandem_sip_proto::Endpoint;

use super::Gateway;
use crate::call::failover::{save, unanswered};
use crate::call::ringing::revocation;
use crate::call::{LiveCall, ringing, route};
use crate::phones::lookups::NextStep;
use crate::sip::request::IncomingRequest;

/// A table's next deadline, and its work. Each deadline wakes all tables, so the work may find nothing to do.
struct Timer {
    poll: fn(&Gateway) -> Option<Instant>,
    handle: fn(&mut Gateway, &mut Endpoint, Instant),
}

/// In the order of their work. The calls come last, because the others may give them deadlines that are due already.
const TIMERS: [Timer; 12] = [
    Timer {
        poll: |gateway| gateway.path_probes.poll_timeout(),
        handle: |gateway, endpoint, now| {
            if has_passed(gateway.path_probes.poll_timeout(), endpoint, now) {
                gateway.path_probes.handle_timeout(endpoint, now);
            }
        },
    },
    Timer {
        poll: |gateway| gateway.own_trunk_monitor()?.poll_timeout(),
        handle: |gateway, endpoint, now| {
            if let Some(mut monitor) = gateway.own_trunk_monitor()
                && has_passed(monitor.poll_timeout(), endpoint, now)
            {
                monitor.handle_timeout(endpoint, now);
            }
        },
    },
    Timer {
        poll: |gateway| gateway.calls.poll_unconfirmed(),
        handle: give_up_unconfirmed,
    },
    Timer {
        poll: |gateway| gateway.delayed.poll_timeout(),
        handle: serve_delayed,
    },
    Timer {
        poll: |gateway| gateway.lookups.poll_timeout(),
        handle: resume_after_lookups,
    },
    Timer {
        poll: |gateway| gateway.phones.poll_timeout(),
        handle: |gateway, endpoint, now| gateway.phones.handle_timeout(endpoint, now),
    },
    Timer {
        poll: |gateway| gateway.byes.poll_timeout(),
        handle: |gateway, endpoint, now| {
            if has_passed(gateway.byes.poll_timeout(), endpoint, now) {
                gateway.byes.handle_timeout(endpoint, now);
            }
        },
    },
    Timer {
        // A thread without calls has nothing to revoke, and need not wake up for the check.
        poll: |gateway| (!gateway.calls.is_empty()).then(|| gateway.revocations.due_at()),
        handle: |gateway, endpoint, now| {
            revocation::end_revoked(&mut gateway.context(endpoint, now))
        },
    },
    Timer {
        poll: |gateway| gateway.ringing.poll_timeout(),
        handle: |gateway, endpoint, now| ringing::refuse_loops(&mut gateway.context(endpoint, now)),
    },
    Timer {
        poll: |gateway| gateway.failover.poll_timeout(),
        handle: |gateway, endpoint, now| {
            let cx = &mut gateway.context(endpoint, now);
            save::save_due(cx);
            unanswered::handle_timeout(cx);
        },
    },
    Timer {
        poll: |gateway| gateway.siprec.poll_timeout(),
        handle: |gateway, endpoint, now| gateway.siprec.handle_timeout(endpoint, now),
    },
    Timer {
        poll: |gateway| gateway.calls.poll_timeout(),
        handle: |gateway, endpoint, now| {
            let cx = &mut gateway.context(endpoint, now);
            let heard_until = heard_until(cx.endpoint, now);
            while let Some(slot) = cx.calls.pop_due(heard_until) {
                cx.with_call(slot, LiveCall::handle_timeout);
            }
        },
    },
];

pub(super) fn poll_timeout(gateway: &Gateway) -> Option<Instant> {
    TIMERS
        .iter()
        .filter_map(|timer| (timer.poll)(gateway))
        .min()
}

pub(super) fn handle_timeout(gateway: &mut Gateway, endpoint: &mut Endpoint, now: Instant) {
    for timer in &TIMERS {
        (timer.handle)(gateway, endpoint, now);
    }
}

/// The time for deadlines that a peer must meet. Its later messages may still be waiting in this node.
fn heard_until(endpoint: &Endpoint, now: Instant) -> Instant {
    now - endpoint.input_lag().of_sockets
}

fn has_passed(deadline: Option<Instant>, endpoint: &Endpoint, now: Instant) -> bool {
    deadline.is_some_and(|at| at <= heard_until(endpoint, now))
}

/// Too many answered calls wait for their ACK, so the oldest give up before the usual 32 s.
fn give_up_unconfirmed(gateway: &mut Gateway, endpoint: &mut Endpoint, now: Instant) {
    let heard_until = now - endpoint.input_lag().of_peers;
    while let Some(invite) = gateway.calls.unconfirmed().pop_due(heard_until) {
        endpoint.abandon(invite);
        let cause = Some(ReasonCode::Overloaded);
        route::ack_timeout(invite, cause, &mut gateway.context(endpoint, now));
    }
}

fn serve_delayed(gateway: &mut Gateway, endpoint: &mut Endpoint, now: Instant) {
    while let Some((tx, message, flow)) = gateway.delayed.pop_due(now) {
        let request = IncomingRequest {
            tx,
            message: &message,
            flow,
        };
        gateway.for_request(tx, flow, endpoint, now, |gateway, endpoint| {
            gateway.serve_request(request, endpoint, now)
        });
    }
}

fn resume_after_lookups(gateway: &mut Gateway, endpoint: &mut Endpoint, now: Instant) {
    for waiting in gateway.lookups.take_ready(now) {
        let request = waiting.request();
        let resume = |gateway: &mut Gateway, endpoint: &mut Endpoint| match waiting.next() {
            NextStep::Register(account) => gateway
                .phones
                .finish_register(request, account, endpoint, now),
            NextStep::Subscribe(account) => gateway
                .phones
                .finish_subscribe(request, account, endpoint, now),
            NextStep::Invite => gateway.serve_request(request, endpoint, now),
        };
        gateway.for_request(request.tx, request.flow, endpoint, now, resume);
    }
}
