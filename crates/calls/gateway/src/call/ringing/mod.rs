//! Calls to the phones of accounts: the adapter of [`Rings`], which decides.
//!
//! A call between two phones is two calls in one room. The caller's gateway lists the callees (`callees.rs`), and
//! `tandem-outbound` rings them as *branches*, at the gateways that hold their flows. The first branch that is answered
//! *wins*. One such attempt for a caller, with all its branches, is a *ring*. Both calls are in one *bridge*, so the
//! room ends the second when the first has ended (`bridge.rs`).

pub(super) mod bridge;
mod callees;
pub(super) mod dial;
mod dial_callees;
pub(super) mod emergency;
pub(crate) mod revocation;
pub(super) mod transfer;

use std::time::Instant;

use slotmap::SparseSecondaryMap;
use tandem_audio::Sound;
use tandem_call::ringing::{Parties, Purpose, Rings, RingsOutput, RuleFallback, Verdict};
use tandem_call::{Input, RingOutcome};
use tandem_dispatch::BuiltInRule;
use tandem_model::list_entry::is_withheld;
use tandem_model::{ParticipantSid, ReasonCode};
use tandem_outbound::{
    Branch, OutboundRequest, PlaceError, PlacedCall, RingHandle, RingStep, RingSteps, Ringer,
    Settlement,
};
use tandem_rtp_io::Music;
use tandem_sip_io::CommandSender;
use tandem_tasks::LocalTasks;
use tandem_telemetry::spans;
use tokio::sync::oneshot;

use self::callees::Callees;
use self::transfer::AccountTransfer;
use super::media::CallMedia;
use super::node::LocalNode;
use super::options::CallProfile;
use super::room::move_room;
use super::{CallContext, LiveCall, Side, script};
use crate::command::{GatewayCommand, RingCommand};
use crate::services::Services;
use crate::sip::headers;
use crate::slot::Slot;

const LOOP_DETECTED: RingOutcome = RingOutcome::Failed(482, ReasonCode::LoopDetected);

/// The calls of one SIP thread that wait for callees, or for their room.
pub(crate) struct Ringing {
    rings: Rings<Slot, RingSteps, Branch, Box<AccountTransfer>>,
    /// A task for each ring. Its branches are usually calls of this thread too, so it wakes no other.
    tasks: LocalTasks,
    /// By the slot of the caller. Dropping one stops its ring.
    handles: SparseSecondaryMap<Slot, RingHandle>,
    /// Branches that have won, with the requester that waits until they are in their room.
    connecting: SparseSecondaryMap<Slot, oneshot::Sender<PlacedCall>>,
    /// Callers that another gateway has taken over, until their ring reports. Its winner may be talking to them there.
    taken_over: SparseSecondaryMap<Slot, ()>,
    /// Transfers whose ring is over, until their call is driven. It may have moved to another gateway meanwhile.
    transfers: SparseSecondaryMap<Slot, (Box<AccountTransfer>, TransferResult)>,
}

/// The phone that has answered, or else the status of the failure, unless the phones have rung out.
type TransferResult = Result<Branch, Option<u16>>;

impl Ringing {
    pub(crate) fn new(ringer: &Ringer, sender: CommandSender<GatewayCommand>) -> Self {
        Self {
            rings: Rings::default(),
            tasks: ringer.local_tasks(move || RingCommand::Continue.post(&sender)),
            handles: SparseSecondaryMap::default(),
            connecting: SparseSecondaryMap::default(),
            taken_over: SparseSecondaryMap::default(),
            transfers: SparseSecondaryMap::default(),
        }
    }

    /// Rings a callee that no call of this thread waits for, so that it rings on if the call that has asked for it ends.
    pub(super) fn ring_detached(
        &self,
        request: OutboundRequest,
        ringer: &Ringer,
        report: impl FnOnce(Result<Branch, PlaceError>) + Send + 'static,
    ) {
        let steps = vec![RingStep::All(vec![request])];
        ringer.ring(steps, &self.tasks, report).detach();
    }

    /// Whether a call waits for callees, or for its room.
    pub(super) fn involves(&self, slot: Slot) -> bool {
        self.rings.involves(slot) || self.connecting.contains_key(slot)
    }

    /// Whether the callees of a call's rule ring.
    pub(super) fn rings_for_rule(&self, slot: Slot) -> bool {
        matches!(self.rings.purpose(slot), Some(Purpose::Rule))
    }

    /// The time at which [`refuse_loops`] is due.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.rings.poll_timeout()
    }

    /// Notes that a call has entered its room.
    pub(super) fn entered(&mut self, slot: Slot) {
        self.rings.handle_entry(slot);
    }

    /// Reports that the branch that has won is in its room. Does nothing for other calls.
    pub(super) fn report_connected(
        &mut self,
        call: CallProfile<'_>,
        participant: Option<ParticipantSid>,
        services: &Services,
    ) {
        if let Some(requester) = self.connecting.remove(call.slot) {
            // The requester may have disconnected.
            let _ = requester.send(PlacedCall {
                participant: participant
                    .unwrap_or_else(|| ParticipantSid::from_random(rand::random())),
                sip_call_id: headers::text(call.side.sip_call_id()),
                custom_fields: call
                    .header_filter(services)
                    .custom_lines(&call.info.remote_headers),
            });
        }
    }

    fn spawn(
        &mut self,
        call: CallProfile<'_>,
        sequence: u64,
        steps: RingSteps,
        node: LocalNode<'_>,
    ) {
        tracing::debug!(call = %call.id, steps = steps.len(), "callees begin to ring");
        let slot = call.slot;
        let sender = node.command_sender.clone();
        // The call's own span must not be entered: it would end with the ringing.
        let _ringing = spans::ring(call.span).entered();
        let report = move |result| RingCommand::Outcome(slot, sequence, result).post(&sender);
        let handle = node.services.ringer.ring(steps, &self.tasks, report);
        self.handles.insert(call.slot, handle);
    }
}

/// Carries out the outputs of [`Rings`]. `starting` is the call that has asked for a ring, and so is out of the table.
fn carry_out(starting: Option<CallProfile<'_>>, cx: &mut CallContext<'_>) {
    while let Some(output) = cx.ringing.rings.poll_output() {
        match output {
            RingsOutput::Start(caller, sequence, steps) => match starting {
                Some(call) => cx.ringing.spawn(call, sequence, steps, cx.node()),
                None => cx.with_call(caller, |call, cx| {
                    cx.ringing.spawn(call.profile(), sequence, steps, cx.node());
                }),
            },
            RingsOutput::Cancel(caller) => drop(cx.ringing.handles.remove(caller)),
            RingsOutput::Dismiss(branch) => cx.services.ringer.dismiss(branch),
        }
    }
}

/// Rings one callee for a call. An earlier ring of the call stops. A call whose fallback is part of a loop goes on
/// with a notice.
fn start(
    call: CallProfile<'_>,
    callee: OutboundRequest,
    purpose: Purpose<Box<AccountTransfer>>,
    cx: &mut CallContext<'_>,
) {
    let steps = vec![RingStep::All(vec![callee])];
    if !matches!(purpose, Purpose::WaitFallback) {
        cx.ringing.rings.start(call.slot, purpose, steps);
        carry_out(Some(call), cx);
    } else if !start_unless_looping(call, steps, purpose, cx) {
        cx.services.notice(call.id, ReasonCode::LoopDetected);
    }
}

/// Rings callees that may lead straight back here. Returns `false` if the call is part of a loop.
fn start_unless_looping(
    call: CallProfile<'_>,
    steps: RingSteps,
    purpose: Purpose<Box<AccountTransfer>>,
    cx: &mut CallContext<'_>,
) -> bool {
    let may_wait = !matches!(purpose, Purpose::Dial) && call.wait_policy().is_some();
    let rings = &mut cx.ringing.rings;
    let is_admitted =
        rings.start_unless_looping(call.slot, purpose, steps, parties(call), may_wait, cx.now);
    carry_out(Some(call), cx);
    if is_admitted && !cx.ringing.handles.contains_key(call.slot) {
        tracing::debug!(call = %call.id, "call is queued, as it may be part of a loop");
    }
    is_admitted
}

fn parties(call: CallProfile<'_>) -> Parties {
    let caller = &call.info.caller;
    Parties {
        project: call.id.project(),
        caller: (!is_withheld(caller)).then(|| caller.clone()),
        called: call.info.called.clone(),
    }
}

/// Whether the fallback number of a waiting caller may be called without a ring, which the loop guard could hold back.
pub(super) fn admit_fallback(call: CallProfile<'_>, ringing: &mut Ringing, now: Instant) -> bool {
    ringing.rings.admit_fallback(call.slot, parties(call), now)
}

/// Rings the callees of a call's rule. Returns the outcome if it is known at once.
pub(super) fn ring_callees(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    let input = start_rule(call, cx);
    if is_emergency(call.profile()) {
        emergency::report_dialled(&call.id, cx.services);
        if let Some(Input::Rung(RingOutcome::Failed(_, reason))) = input {
            emergency::report_failed(&call.id, reason);
        }
    }
    input
}

fn is_emergency(call: CallProfile<'_>) -> bool {
    let dials_out = || {
        call.side
            .rule()
            .is_some_and(|rule| rule.spec.forwards_to_dialled())
    };
    call.built_in_rule() == Some(BuiltInRule::Emergency)
        || (call.info.emergency.is_some() && dials_out())
}

fn start_rule(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    // The intake has checked this, but a PIN or a routing callback may have changed the rule since.
    if call.profile().is_open_relay() {
        return Some(Input::Rung(RingOutcome::Failed(403, ReasonCode::OpenRelay)));
    }
    let id = call.id.as_str();
    bridge::join(id, &mut call.participant, &mut call.info, cx.services);
    let Some(steps) = Callees::of(call.profile(), cx.node()).and_then(Callees::of_rule) else {
        return Some(Input::Rung(RingOutcome::Failed(404, ReasonCode::NoRule)));
    };
    if !start_unless_looping(call.profile(), steps, Purpose::Rule, cx) {
        return Some(Input::Rung(LOOP_DETECTED));
    }
    set_rule_ringback(call.profile(), true, &call.media, cx.services);
    None
}

/// Rings an account for a caller that has waited too long. Returns `false` if the account does not exist.
pub(super) fn ring_wait_fallback(
    call: &mut LiveCall,
    account: &str,
    cx: &mut CallContext<'_>,
) -> bool {
    let id = call.id.as_str();
    bridge::join(id, &mut call.participant, &mut call.info, cx.services);
    let Some(mut request) =
        Callees::of(call.profile(), cx.node()).and_then(|callees| callees.named(account))
    else {
        return false;
    };
    request.owner = call.profile().fallback_owner();
    start(call.profile(), request, Purpose::WaitFallback, cx);
    true
}

/// Rings the fallback number of a caller that has waited too long, from any gateway.
pub(super) fn ring_fallback_number(
    call: &mut LiveCall,
    mut request: OutboundRequest,
    cx: &mut CallContext<'_>,
) {
    let id = call.id.as_str();
    bridge::join(id, &mut call.participant, &mut call.info, cx.services);
    // The answer of a callee in the room ends the wait, and that would stop this ring before the callee has won it.
    request.inheritance.passes_early_media = false;
    let attributes = bridge::attributes_of_callee(id, &call.id);
    request.participant.attributes.extend(attributes);
    request.participant.dialtone = None;
    request.ends_with_asker = true;
    start(call.profile(), request, Purpose::WaitFallback, cx);
}

/// Stops the phones of a wait policy's fallback, because the wait is over.
pub(super) fn stop_wait_fallback(caller: Slot, cx: &mut CallContext<'_>) {
    cx.ringing.rings.handle_wait_end(caller);
    carry_out(None, cx);
}

/// Stops the phones of the call's rule.
pub(super) fn stop_callees(caller: Slot, cx: &mut CallContext<'_>) {
    cx.ringing.rings.handle_rule_end(caller);
    carry_out(None, cx);
}

/// Stops the ringback that this gateway plays to a caller, because its callee sends early media.
pub(super) fn stop_ringback(call: CallProfile<'_>, media: &CallMedia, cx: &CallContext<'_>) {
    match cx.ringing.rings.purpose(call.slot) {
        Some(Purpose::Rule) => set_rule_ringback(call, false, media, cx.services),
        Some(Purpose::Dial) => dial::set_ringback(media, false, cx.services),
        Some(Purpose::WaitFallback | Purpose::Transfer(_)) | None => {}
    }
}

/// Starts or stops ringback for a caller that was answered for its PIN, and so gets no 180. A wait policy has its own
/// sounds.
fn set_rule_ringback(call: CallProfile<'_>, rings: bool, media: &CallMedia, services: &Services) {
    if call.is_answered && call.wait_policy().is_none() {
        let music = rings.then(|| Music {
            intro: None,
            repeated: Sound::ringback(),
        });
        media.with_leg(services, |media, leg| media.set_music(leg, music));
    }
}

pub(crate) fn handle_command(command: RingCommand, cx: &mut CallContext<'_>) {
    match command {
        RingCommand::Continue => cx.ringing.tasks.run_ready(),
        RingCommand::Settle(id, settlement, requester) => {
            cx.with_call_by_id(&id, |call, cx| {
                settle_branch(call, settlement, requester, cx)
            });
        }
        RingCommand::LeaveBridge(bridge) => bridge::leave_from_outside(bridge, cx),
        RingCommand::Outcome(slot, sequence, result) => handle_outcome(slot, sequence, result, cx),
    }
}

fn handle_outcome(
    slot: Slot,
    sequence: u64,
    result: Result<Branch, PlaceError>,
    cx: &mut CallContext<'_>,
) {
    if cx.ringing.taken_over.remove(slot).is_some() {
        return;
    }
    let is_dial = matches!(cx.ringing.rings.purpose(slot), Some(Purpose::Dial));
    let response = is_dial
        .then(|| script::dial::response_of(&result))
        .flatten();
    let cause = result.as_ref().err().and_then(PlaceError::cause);
    let result = result.map_err(|error| error.failure());
    let callee = result.as_ref().ok().map(|branch| branch.id.clone());
    let policy = cx
        .calls
        .get(slot)
        .and_then(|call| call.profile().ring_policy());
    let fallback = policy.and_then(|policy| policy.fallback.as_ref());
    let rings = &mut cx.ringing.rings;
    let verdict = rings.handle_outcome(slot, sequence, result, fallback, cx.now);
    carry_out(None, cx);
    if let Some(verdict) = verdict {
        cx.ringing.handles.remove(slot);
        cx.with_call(slot, |call, cx| {
            if let Some(response) = response {
                script::dial::handle_response(&mut call.script, response);
            }
            // After any other verdict the call goes on, so the callee does not explain its end.
            if matches!(
                verdict,
                Verdict::Unanswered { fallback: None, .. } | Verdict::Dialled(_)
            ) {
                call.parts.cause.inherit(cause.into(), cx.now);
            }
            // The target of a transfer is in another room. So may be the callee of a caller that has been moved.
            let is_elsewhere =
                matches!(verdict, Verdict::Transfer(..)) || call.failover.has_moved();
            if let Some(callee) = callee.filter(|_| !is_elsewhere) {
                bridge::expect_callee(&callee, &mut call.participant, cx.services);
            }
            follow(verdict, call, cx);
        });
    }
}

/// Starts the queued rings that test for a loop, and fails those of a loop.
pub(crate) fn refuse_loops(cx: &mut CallContext<'_>) {
    let refused = cx.ringing.rings.handle_timeout(cx.now);
    carry_out(None, cx);
    for slot in refused {
        cx.with_call(slot, |call, cx| {
            tracing::debug!(call = %call.id, "call is taken for part of a loop");
            if let Some(Purpose::Dial) = cx.ringing.rings.take_queued(slot) {
                cx.services.notice(&call.id, ReasonCode::LoopDetected);
                return dial::handle_outcome(call, Err(ReasonCode::LoopDetected), cx);
            }
            if is_emergency(call.profile()) {
                emergency::report_failed(&call.id, ReasonCode::LoopDetected);
            }
            call.feed(Input::Rung(LOOP_DETECTED), cx);
        });
    }
}

/// Connects the branch that has won, or ends one that has lost.
fn settle_branch(
    call: &mut LiveCall,
    settlement: Settlement,
    requester: oneshot::Sender<PlacedCall>,
    cx: &mut CallContext<'_>,
) {
    match settlement {
        // The caller may go on at another gateway. If it does not, their bridge ends this call.
        Settlement::End(ReasonCode::AskerGone, _)
            if call.final_status == 200
                && call.participant.exists()
                && call.info.bridge.is_some() => {}
        Settlement::End(reason, cause) => {
            call.parts.cause.inherit(cause, cx.now);
            call.end(reason, cx);
        }
        Settlement::Connect => {
            cx.ringing.connecting.insert(call.slot, requester);
            if call.participant.exists() {
                cx.ringing.report_connected(
                    call.profile(),
                    call.participant.id().cloned(),
                    cx.services,
                );
            } else {
                call.feed(Input::Connect, cx);
            }
        }
    }
}

fn follow(
    verdict: Verdict<Branch, Box<AccountTransfer>>,
    call: &mut LiveCall,
    cx: &mut CallContext<'_>,
) {
    match verdict {
        Verdict::Answer => {
            set_rule_ringback(call.profile(), false, &call.media, cx.services);
            if let Side::Inbound(inbound) = &mut call.side
                && inbound.defer_answer()
            {
                return;
            }
            call.feed(Input::Rung(RingOutcome::Answered), cx);
        }
        Verdict::Unanswered {
            reason,
            fallback,
            rejection,
        } => {
            set_rule_ringback(call.profile(), false, &call.media, cx.services);
            if is_emergency(call.profile()) {
                emergency::report_failed(&call.id, reason);
            }
            let input = fallback
                .and_then(|fallback| begin_fallback(fallback, call, cx))
                .inspect(|_| cx.services.notice(&call.id, reason))
                .unwrap_or(Input::Rung(rejection));
            call.feed(input, cx);
        }
        Verdict::WithdrawAgents => {
            call.participant.replace_agents(&call.id, None, cx.services);
        }
        Verdict::Continue(Some(notice)) => cx.services.notice(&call.id, notice),
        Verdict::Continue(None) => {}
        Verdict::Dialled(result) => dial::handle_outcome(call, result, cx),
        Verdict::Transfer(transfer, result) => {
            cx.ringing.transfers.insert(call.slot, (transfer, result));
            call.drive(cx);
        }
    }
}

/// Follows up on callees, for a call that is known to be this gateway's. Returns the resulting input.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    if let Some((transfer, result)) = cx.ringing.transfers.remove(call.slot) {
        transfer.finish(result, call, cx);
    }
    dial::advance(call, cx)
}

/// Returns the resulting input; `None` if the fallback cannot begin.
fn begin_fallback(
    fallback: RuleFallback,
    call: &mut LiveCall,
    cx: &mut CallContext<'_>,
) -> Option<Input> {
    let has_begun = match fallback {
        RuleFallback::Agent(name) => {
            call.participant
                .replace_agents(&call.id, Some(&name), cx.services)
        }
        RuleFallback::Room(room) => move_room::to_fallback(call, room, cx),
        RuleFallback::Rule => return call.continue_unanswered(cx),
    };
    has_begun.then_some(Input::Rung(RingOutcome::FellBack))
}

/// Stops the callees of an ended call, and lets the room end its other party.
pub(super) fn end(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    cx.ringing.connecting.remove(call.slot);
    let cause = call.parts.cause.of_peer();
    // The target of a transfer waits in another room, which the next gateway does not know.
    let is_transfer = matches!(
        cx.ringing.rings.purpose(call.slot),
        Some(Purpose::Transfer(_))
    );
    match cx.ringing.handles.remove(call.slot) {
        Some(handle) if reason == ReasonCode::TakenOver && !is_transfer => {
            cx.ringing.taken_over.insert(call.slot, ());
            handle.abandon();
        }
        Some(handle) => handle.stop(cause),
        None => {}
    }
    if reason == ReasonCode::DuplicateIdentity {
        cx.ringing.rings.handle_displacement(call.slot);
    }
    let mut transfer = cx.ringing.rings.handle_end(call.slot);
    if let Some((unfinished, result)) = cx.ringing.transfers.remove(call.slot) {
        transfer = Some(unfinished);
        if let Ok(phone) = result {
            cx.services.ringer.dismiss(phone);
        }
    }
    match transfer {
        Some(transfer) if reason == ReasonCode::TakenOver => transfer.leave(),
        Some(transfer) => transfer.abandon(&call.id, cx.services),
        None => {}
    }
    carry_out(None, cx);
    let is_failed_target = (call.final_status != 200 || is_unusable_answer(reason))
        && matches!(&call.side, Side::Outbound(outbound) if outbound.is_referred());
    // A call that goes on at another gateway stays in its bridge. So does a failed transfer target: the gateway of its
    // referrer decides on the other party, which the room's timeout ends if that gateway is lost.
    // A referrer whose target has answered only leaves the room. Its bridge goes on, although the target or the other
    // party may be between two nodes of the room.
    if reason != ReasonCode::TakenOver && !is_failed_target && !call.referral.has_succeeded() {
        // The other party is stranded if the peer hangs up just after its transfer has failed. The peer's phone is then
        // called back.
        let stranded = call.referral.take_stranded_party(cx.now);
        let stranded = stranded.filter(|_| is_hangup_of_peer(reason));
        let is_referring = call.referral.is_pending() || stranded.is_some();
        bridge::leave(&mut call.sip(), is_referring, cause.q850, cx.services);
        if let Some(bridge) = call.failover.take_bridge() {
            bridge::leave_from_outside(bridge, cx);
        }
        if let Some(party) = stranded {
            bridge::call_back(party, cx);
        }
    }
    call.release_account(cx.services);
}

fn is_unusable_answer(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::NoCommonCodec | ReasonCode::NoCommonCrypto | ReasonCode::BadSdp
    )
}

fn is_hangup_of_peer(reason: ReasonCode) -> bool {
    matches!(reason, ReasonCode::CallerHangup | ReasonCode::CalleeHangup)
}
