//! Moves a call to the next trunk of its route set. The state machine of the call sees none of this, so the participant, the
//! ringback and the ringing timeout go on.
//!
//! A *route set* is a group of outbound trunks that a call may try one after another. After a trunk has failed,
//! `seek_trunk` looks for the next one in a task, and `handle_found` sends the new INVITE with the same `Call-ID`. If that
//! trunk needs another gateway, the task passes the call on, and `let_go` ends its part here.

use tandem_call::{Input, Output};
use tandem_call_log::CallLog;
use tandem_dispatch::AttemptOutcome;
use tandem_model::{Attributes, ReasonCode, attribute};
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::{Flow, ForkingUac, Uac};
use tandem_telemetry::instruments::{self, TrunkSeries};
use tokio::sync::oneshot;
use tracing::Span;

use super::redirect::Redirects;
use super::silence::SilentTrunk;
use super::{Outbound, Stage, placing};
use crate::call::node::LocalNode;
use crate::call::{CallContext, LiveCall, Side, SipSession};
use crate::command::CallCommand;
use crate::command::orders::{FoundTrunk, NextTrunk, Requester, Successor};
use crate::outbound::silent_invite::SilentInvite;
use crate::outbound::trunk_search::{Found, TrunkSearch, has_untried};
use crate::record::{self, SentInvite};
use crate::sip::headers;
use crate::slot::Slot;
use crate::stats::count_failed_attempt;
use crate::token::Token;
use crate::toll;

/// The deferred events of a call whose next trunk or gateway is being sought. Another gateway may have the call by then, so
/// nothing that ends it is carried out before the result is known.
pub(super) struct Search {
    /// How the last trunk has failed.
    outcome: AttemptOutcome,
    /// Dropping it ends the search, unless the call is on its way to another gateway.
    running: Option<oneshot::Sender<()>>,
    /// Another participant has the call's identity now. It may be this call at its next gateway.
    is_displaced: bool,
    /// The reason for which the call's state machine has ended.
    end: Option<ReasonCode>,
}

impl Outbound {
    /// Begins to seek a gateway that repeats a `silent` INVITE, and else the next trunk; [`handle_found`] follows. `rest` is
    /// the call's request with the trunks that are still untried. Returns `false` if there is nothing to seek.
    pub(super) fn seek_trunk(
        &mut self,
        rest: OutboundRequest,
        outcome: AttemptOutcome,
        silent: Option<SilentInvite>,
        slot: Slot,
        node: LocalNode<'_>,
    ) -> bool {
        if silent.is_none() && !has_untried(&rest) {
            return false;
        }
        if let Some(attempt) = &mut self.attempt {
            attempt.leave();
        }
        let (running, ended) = oneshot::channel();
        self.search = Some(Search {
            outcome,
            running: Some(running),
            is_displaced: false,
            end: None,
        });
        let search = TrunkSearch::new(node.services, self.resolver.clone());
        let sender = node.command_sender.clone();
        let ringer = &node.services.ringer;
        let sequence = self.sequence;
        ringer.spawn_for_call(async move {
            let report = |next| CallCommand::NextTrunk(next).post(slot, &sender);
            match search.next(rest, silent, sequence, ended).await {
                None => report(NextTrunk::None),
                Some(Found::Here(found)) => report(NextTrunk::Here(found)),
                Some(Found::Elsewhere(mut passed)) => {
                    let (successor, handed_over) = oneshot::channel();
                    report(NextTrunk::Elsewhere(Successor {
                        sender: successor,
                        is_repeated: passed.is_repeated,
                    }));
                    let Ok((requester, end)) = handed_over.await else {
                        return passed.end(ReasonCode::Cancelled).await;
                    };
                    if let Some(reason) = end {
                        passed.end(reason).await;
                    }
                    requester.follow(passed).await;
                }
            }
        });
        true
    }

    /// Counts the failure of the trunk that the call leaves.
    fn count_left_trunk(&self, calls: &CallLog) {
        let reason = self
            .failure
            .as_ref()
            .map_or(ReasonCode::TrunkFailed, |why| {
                why.tls_cause().unwrap_or(why.reason)
            });
        count_failed_attempt(&self.request, reason, calls);
    }

    /// Whether a displacement must wait for the end of the search for the next trunk.
    pub(in crate::call) fn defer_displacement(&mut self) -> bool {
        let search = self.search.as_mut();
        search.map(|search| search.is_displaced = true).is_some()
    }

    /// Whether an output ends the call, and must wait for the end of the search for the next trunk.
    pub(in crate::call) fn defer_end(&mut self, output: &Output) -> bool {
        let (Output::Cancel(reason) | Output::Release(reason)) = *output else {
            return false;
        };
        let Some(search) = &mut self.search else {
            return false;
        };
        search.running.take();
        search.end = Some(reason);
        true
    }
}

/// Gives the requester of a call to the task that has passed it on. Returns whether the call still waited for that.
pub(in crate::call) fn let_go(side: &mut Side, successor: Successor, calls: &CallLog) -> bool {
    let Side::Outbound(outbound) = side else {
        return false;
    };
    let Some(search) = outbound.search.take() else {
        return false;
    };
    let requester = std::mem::replace(&mut outbound.requester, Requester::none(Span::none()));
    // The task has ended if the node shuts down.
    let _ = successor.sender.send((requester, search.end));
    if !successor.is_repeated {
        outbound.count_left_trunk(calls);
        count_failover(search.outcome);
    }
    true
}

/// Sends the INVITE to the trunk that was found. Without one, the call fails as its last attempt did.
pub(crate) fn handle_found(
    call: &mut LiveCall,
    found: Option<Box<FoundTrunk>>,
    cx: &mut CallContext<'_>,
) {
    let Side::Outbound(outbound) = &mut call.side else {
        return;
    };
    let Some(search) = outbound.search.take() else {
        return;
    };
    if let Some(reason) = search.end {
        for output in [Output::Cancel(reason), Output::Release(reason)] {
            call.carry_out(output, cx);
        }
        return call.drive(cx);
    }
    let reason = outbound.failure.as_ref().map(|why| why.reason);
    let refusal = Input::Refused(reason.unwrap_or(ReasonCode::TrunkFailed));
    let found = match found {
        Some(_) if search.is_displaced => return call.end(ReasonCode::DuplicateIdentity, cx),
        Some(found) => found,
        None => return call.feed(refusal, cx),
    };
    match send_invite(&mut call.sip(), &found, cx) {
        Ok(()) => {
            call.final_status = 0;
            call.trunk_call = call.side.trunk_series().map(TrunkSeries::begin_call);
            count_failover(search.outcome);
            call.drive(cx);
        }
        Err(reason) => {
            tracing::debug!(call = %call.id, %reason, "a trunk of a route set cannot take a call");
            let FoundTrunk {
                request, permit, ..
            } = *found;
            // No INVITE was sent, so the permit of the trunk's rate limit is returned.
            if let Some(permit) = permit {
                permit.give_back();
            }
            if let Side::Outbound(outbound) = &mut call.side
                && !outbound.seek_trunk(request, search.outcome, None, call.slot, cx.node())
            {
                call.feed(refusal, cx);
            }
        }
    }
}

fn count_failover(outcome: AttemptOutcome) {
    instruments::route_set_failover(match outcome {
        AttemptOutcome::Silent => "silent",
        AttemptOutcome::Refused | AttemptOutcome::Served => "refused",
    });
}

fn send_invite(
    call: &mut SipSession<'_>,
    found: &FoundTrunk,
    cx: &mut CallContext<'_>,
) -> Result<(), ReasonCode> {
    let request = &found.request;
    let mut targets = found.targets.clone();
    cx.shared
        .trunk_monitor()
        .prefer_up(request.dial.trunk_id.as_ref(), &mut targets, cx.now);
    let flow = *targets.first().ok_or(ReasonCode::TrunkUnresolved)?;
    // The call keeps its port, unless its audio must leave from another address now.
    let mut local = call.media.local();
    let mut new_port = None;
    let (bind, advertised) = cx.config.media_ips(flow);
    if bind == cx.config.media_ips(call.peer.flow()).0 {
        local.set_ip(advertised);
    } else {
        let reserved = cx
            .services
            .media
            .reserve(bind, advertised)
            .map_err(|_| ReasonCode::GatewaysFull)?;
        local = reserved.address();
        new_port = Some(reserved);
    }
    let sip_call_id = headers::text(call.side.sip_call_id());
    let (session, offered, uac) =
        placing::invite(request, None, flow, local, sip_call_id.into(), cx)
            .map_err(|refusal| refusal.reason)?;
    toll::admit_attempt(cx.services, request).map_err(|denied| denied.reason)?;
    tracing::debug!(call = %call.id, trunk = ?request.dial.trunk_id, "a call goes on to its next trunk");
    if let Some(reservation) = new_port {
        call.media.replace_port(reservation, cx.services);
    }
    call.media.redial(session, local, flow, cx.services);
    call.peer.set_flow(flow);
    change_trunk(call, request, &uac, flow, cx);
    if let Side::Outbound(outbound) = call.side {
        outbound.offered = offered;
        outbound.updated = None;
        outbound.redirects = Redirects::new(uac.uri());
        let addresses = targets.iter().map(|flow| flow.peer.ip().to_canonical());
        outbound.addresses = addresses.collect();
        outbound.is_repeated = false;
        outbound.silent = Some(Box::new(SilentTrunk::new(targets.clone(), cx.now)));
        let mut uac = ForkingUac::new(uac.after_sequence(outbound.sequence), &[]);
        uac.place(Token::Call(call.slot).pack(), targets, cx.endpoint, cx.now);
        outbound.stage = Stage::Calling(Box::new(uac));
    }
    Ok(())
}

/// Shows the new trunk in the call, its participant, its record and the metrics.
fn change_trunk(
    call: &mut SipSession<'_>,
    request: &OutboundRequest,
    uac: &Uac,
    flow: Flow,
    cx: &CallContext<'_>,
) {
    let Side::Outbound(outbound) = call.side else {
        return;
    };
    outbound.count_left_trunk(cx.services.plane.calls());
    let before = outbound.entry(call.id).attributes;
    *outbound.request = request.clone();
    outbound.request.dial.drop_unused_numbers();
    outbound.failure = None;
    if let Some(attempt) = &mut outbound.attempt {
        attempt.begin(cx.now);
    }
    let after = outbound.entry(call.id).attributes;
    let changes = changed_attributes(&before, &after);
    if call.participant.exists() {
        call.participant.set_attributes(&changes, cx.services);
    }
    call.info.caller = request.dial.from_number.as_str().into();
    let invite = SentInvite {
        sip_call_id: &headers::text(call.side.sip_call_id()),
        from: uac.from(),
        request_uri: uac.uri(),
    };
    let next = record::outbound(request, invite, flow);
    cx.services.plane.calls().update(call.id, |record| {
        record.parties = next.parties;
        record.verdict = next.verdict;
        record.peer_reason = None;
        record.details.from_uri = next.details.from_uri;
        record.details.to_uri = next.details.to_uri;
    });
}

/// An empty value removes an attribute.
fn changed_attributes<'a>(before: &Attributes, after: &'a Attributes) -> Vec<(&'a str, &'a str)> {
    let changed = after
        .iter()
        .filter(|(name, value)| before.get(*name) != Some(*value));
    let mut changes: Vec<_> = changed.map(|(name, value)| (&**name, &**value)).collect();
    if before.contains_key(attribute::RECORDING) && !after.contains_key(attribute::RECORDING) {
        changes.push((attribute::RECORDING, ""));
    }
    changes
}
