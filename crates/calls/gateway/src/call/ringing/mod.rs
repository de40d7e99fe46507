//! Calls to the phones of accounts.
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
use tandem_call::ringing::{Admission, LoopGuard, Parties, Response};
use tandem_call::{Input, RingOutcome};
use tandem_dispatch::BuiltInRule;
use tandem_model::{Fallback, ParticipantSid, ReasonCode, RoomName};
use tandem_outbound::{
    Branch, CallFailed, OutboundRequest, PlaceError, PlacedCall, RingHandle, RingStep, RingSteps,
    Ringer, Settlement, TransferError, Transferred,
};
use tandem_rtp_io::Music;
use tandem_sip_io::CommandSender;
use tandem_tasks::LocalTasks;
use tandem_telemetry::spans;
use tokio::sync::oneshot;

use self::callees::Callees;
use super::media::CallMedia;
use super::node::LocalNode;
use super::options::CallProfile;
use super::room::move_room;
use super::{CallContext, LiveCall, Side};
use crate::command::{GatewayCommand, RingCommand};
use crate::services::Services;
use crate::sip::headers;
use crate::slot::Slot;

const LOOP_DETECTED: RingOutcome = RingOutcome::Failed(482, ReasonCode::LoopDetected);

/// The calls of one SIP thread that wait for callees, or for their room.
pub(crate) struct Ringing {
    /// A task for each ring. Its branches are usually calls of this thread too, so it wakes no other.
    tasks: LocalTasks,
    callers: SparseSecondaryMap<Slot, PendingRing>,
    /// The rings that `loop_guard` has queued.
    queued: SparseSecondaryMap<Slot, (RingSteps, Purpose)>,
    loop_guard: LoopGuard<Slot>,
    /// Branches that have won, with the requester that waits until they are in their room.
    connecting: SparseSecondaryMap<Slot, oneshot::Sender<PlacedCall>>,
    /// Transferred calls that are not yet in the room of their target. Until then, the room cannot end the target with them.
    moving: SparseSecondaryMap<Slot, Branch>,
    /// The sequence number of the last ring, by which the outcome of an earlier one is recognised.
    sequence: u64,
}

impl Ringing {
    pub(crate) fn new(ringer: &Ringer, sender: CommandSender<GatewayCommand>) -> Self {
        Self {
            tasks: ringer.local_tasks(move || RingCommand::Continue.post(&sender)),
            callers: SparseSecondaryMap::default(),
            queued: SparseSecondaryMap::default(),
            loop_guard: LoopGuard::default(),
            connecting: SparseSecondaryMap::default(),
            moving: SparseSecondaryMap::default(),
            sequence: 0,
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
        self.purpose(slot).is_some()
            || self.connecting.contains_key(slot)
            || self.moving.contains_key(slot)
    }

    /// The purpose of a call's ring, also of a queued one.
    fn purpose(&self, slot: Slot) -> Option<&Purpose> {
        let ringing = self.callers.get(slot).map(|ring| &ring.purpose);
        ringing.or_else(|| self.queued.get(slot).map(|(_, purpose)| purpose))
    }

    /// The time at which [`refuse_loops`] is due.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.loop_guard.poll_timeout()
    }

    /// Notes that a call has entered its room.
    pub(super) fn entered(&mut self, slot: Slot) {
        self.moving.remove(slot);
    }

    /// Stops the phones of a wait policy's fallback, because the wait is over.
    pub(super) fn stop_wait_fallback(&mut self, slot: Slot) {
        let ring = self.callers.get_mut(slot);
        if let Some(PendingRing {
            handle,
            purpose: Purpose::WaitFallback,
            ..
        }) = ring
        {
            // The outcome is still needed: one of these phones may have ended the wait.
            handle.stop();
        }
    }

    /// Stops the callee of a `<Dial>`, if it still rings.
    fn stop_dial(&mut self, slot: Slot) {
        if matches!(self.purpose(slot), Some(Purpose::Dial)) {
            self.stop(slot);
        }
    }

    fn stop(&mut self, slot: Slot) {
        self.callers.remove(slot);
        self.queued.remove(slot);
        self.loop_guard.abandon(slot);
    }

    /// Reports that the branch that has won is in its room. Does nothing for other calls.
    pub(super) fn report_connected(
        &mut self,
        call: CallProfile<'_>,
        participant: Option<ParticipantSid>,
    ) {
        if let Some(requester) = self.connecting.remove(call.slot) {
            // The requester may have disconnected.
            let _ = requester.send(PlacedCall {
                participant: participant
                    .unwrap_or_else(|| ParticipantSid::from_random(rand::random())),
                sip_call_id: headers::text(call.side.sip_call_id()),
            });
        }
    }

    /// Rings callees for a call. An earlier ring of the call stops.
    fn start(
        &mut self,
        call: CallProfile<'_>,
        steps: RingSteps,
        purpose: Purpose,
        node: LocalNode<'_>,
    ) {
        self.stop(call.slot);
        self.spawn(call, steps, purpose, node);
    }

    /// Like [`Self::start`], for callees that may lead straight back here. Returns `false` if the call is part of a loop.
    fn start_unless_looping(
        &mut self,
        call: CallProfile<'_>,
        steps: RingSteps,
        purpose: Purpose,
        node: LocalNode<'_>,
        now: Instant,
    ) -> bool {
        self.stop(call.slot);
        let parties = Parties {
            project: call.id.project(),
            caller: call.info.caller.clone(),
            called: call.info.called.clone(),
        };
        // A wait policy may answer the calls of a loop meanwhile, which would look like the answer of a callee.
        let may_queue = matches!(purpose, Purpose::Dial) || call.wait_policy().is_none();
        match self.loop_guard.admit(call.slot, parties, may_queue, now) {
            Admission::Ring => self.spawn(call, steps, purpose, node),
            Admission::Queue => {
                tracing::debug!(call = %call.id, "call is queued, as it may be part of a loop");
                self.queued.insert(call.slot, (steps, purpose));
            }
            Admission::Refuse => return false,
        }
        true
    }

    fn spawn(
        &mut self,
        call: CallProfile<'_>,
        steps: RingSteps,
        purpose: Purpose,
        node: LocalNode<'_>,
    ) {
        tracing::debug!(call = %call.id, steps = steps.len(), "callees begin to ring");
        self.sequence += 1;
        let sequence = self.sequence;
        let slot = call.slot.number();
        let sender = node.command_sender.clone();
        // The call's own span must not be entered: it would end with the ringing.
        let _ringing = spans::ring(call.span).entered();
        let handle = node
            .services
            .ringer
            .ring(steps, &self.tasks, move |result| {
                RingCommand::Outcome {
                    slot,
                    sequence,
                    result,
                }
                .post(&sender);
            });
        self.callers.insert(
            call.slot,
            PendingRing {
                sequence,
                handle,
                purpose,
            },
        );
    }

    /// Ends the ring with this sequence number. `None` if its call has ended, or has begun another ring.
    fn finish(&mut self, slot: Slot, sequence: u64) -> Option<PendingRing> {
        self.callers
            .get(slot)
            .filter(|ring| ring.sequence == sequence)?;
        self.callers.remove(slot)
    }
}

struct PendingRing {
    sequence: u64,
    handle: RingHandle,
    purpose: Purpose,
}

/// The reason for which callees ring.
enum Purpose {
    /// The rule of an inbound call names them.
    Rule,
    /// They are the fallback of a wait policy.
    WaitFallback,
    /// The TwiML of the call names them.
    Dial,
    /// An API client transfers the peer.
    Transfer(Box<AccountTransfer>),
}

/// A transfer to an account that an API client has requested.
struct AccountTransfer {
    /// The room in which the peer meets the phone. Its name is also the id of their bridge.
    room: RoomName,
    requester: oneshot::Sender<Result<Transferred, TransferError>>,
}

/// Rings the callees of a call's rule. Returns the outcome if it is known at once.
pub(super) fn ring_callees(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    let input = start_rule(call, cx);
    if is_emergency(call) {
        emergency::report_dialled(&call.id, cx.services);
        if let Some(Input::Rung(RingOutcome::Failed(_, reason))) = input {
            emergency::report_failed(&call.id, reason);
        }
    }
    input
}

fn is_emergency(call: &LiveCall) -> bool {
    call.profile().built_in_rule() == Some(BuiltInRule::Emergency)
}

fn start_rule(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    bridge::join(
        call.id.as_str(),
        &mut call.participant,
        &mut call.info,
        cx.services,
    );
    let Some(steps) = Callees::of(call.profile(), cx.node()).and_then(Callees::of_rule) else {
        return Some(Input::Rung(RingOutcome::Failed(404, ReasonCode::NoRule)));
    };
    if !cx
        .ringing
        .start_unless_looping(call.profile(), steps, Purpose::Rule, cx.node(), cx.now)
    {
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
    bridge::join(
        call.id.as_str(),
        &mut call.participant,
        &mut call.info,
        cx.services,
    );
    let Some(mut request) =
        Callees::of(call.profile(), cx.node()).and_then(|callees| callees.named(account))
    else {
        return false;
    };
    request.owner = call.profile().fallback_owner();
    cx.ringing.start(
        call.profile(),
        vec![RingStep::All(vec![request])],
        Purpose::WaitFallback,
        cx.node(),
    );
    true
}

/// Rings the fallback number of a caller that has waited too long, from any gateway.
pub(super) fn ring_fallback_number(
    call: &mut LiveCall,
    mut request: OutboundRequest,
    cx: &mut CallContext<'_>,
) {
    bridge::join(
        call.id.as_str(),
        &mut call.participant,
        &mut call.info,
        cx.services,
    );
    let attributes = bridge::attributes_of_callee(call.id.as_str(), &call.id);
    request.participant.attributes.extend(attributes);
    request.participant.dialtone = None;
    request.ends_with_asker = true;
    let steps = vec![RingStep::All(vec![request])];
    cx.ringing
        .start(call.profile(), steps, Purpose::WaitFallback, cx.node());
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
        RingCommand::Outcome {
            slot,
            sequence,
            result,
        } => {
            let slot = Slot::of(slot);
            if let Some(ring) = cx.ringing.finish(slot, sequence) {
                release_queued(slot, &result, cx);
                cx.with_call(slot, |call, cx| {
                    handle_outcome(call, ring.purpose, result, cx)
                });
            } else if let Ok(branch) = result {
                // A phone has answered, but its caller has hung up or begun another ring.
                cx.services.ringer.dismiss(branch);
            }
        }
    }
}

/// Starts the queued rings that the outcome of this call's ring has shown to be no loop.
fn release_queued(slot: Slot, outcome: &Result<Branch, PlaceError>, cx: &mut CallContext<'_>) {
    let response = match outcome.as_ref().map_err(PlaceError::reason) {
        Ok(_) => Response::Answer,
        Err(ReasonCode::NoAnswer | ReasonCode::Cancelled) => {
            return cx.ringing.loop_guard.abandon(slot);
        }
        Err(_) => Response::Rejection,
    };
    for released in cx.ringing.loop_guard.finish(slot, response, cx.now) {
        cx.with_call(released, |call, cx| {
            if let Some((steps, purpose)) = cx.ringing.queued.remove(released) {
                cx.ringing.spawn(call.profile(), steps, purpose, cx.node());
            }
        });
    }
}

/// Fails the rings that have been queued in vain.
pub(crate) fn refuse_loops(cx: &mut CallContext<'_>) {
    for slot in cx.ringing.loop_guard.expire(cx.now) {
        cx.with_call(slot, |call, cx| {
            tracing::debug!(call = %call.id, "call is taken for part of a loop");
            if let Some((_, Purpose::Dial)) = cx.ringing.queued.remove(slot) {
                cx.services.notice(&call.id, ReasonCode::LoopDetected);
                let failure = CallFailed::unavailable(ReasonCode::LoopDetected);
                return dial::handle_outcome(call, &Err(failure.into()), cx);
            }
            if is_emergency(call) {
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
        Settlement::End(reason) => call.end(reason, cx),
        Settlement::Connect => {
            cx.ringing.connecting.insert(call.slot, requester);
            if call.participant.exists() {
                cx.ringing
                    .report_connected(call.profile(), call.participant.id().cloned());
            } else {
                call.feed(Input::Connect, cx);
            }
        }
    }
}

fn handle_outcome(
    call: &mut LiveCall,
    purpose: Purpose,
    result: Result<Branch, PlaceError>,
    cx: &mut CallContext<'_>,
) {
    match (purpose, result) {
        (Purpose::Rule, result) => {
            set_rule_ringback(call.profile(), false, &call.media, cx.services);
            if let Side::Inbound(inbound) = &mut call.side
                && result.is_ok()
                && inbound.defer_answer()
            {
                return;
            }
            if let Err(error) = &result
                && is_emergency(call)
            {
                emergency::report_failed(&call.id, error.reason());
            }
            let outcome = match result {
                Ok(_) => RingOutcome::Answered,
                Err(error) => after_no_answer(call, &error, cx),
            };
            call.feed(Input::Rung(outcome), cx);
        }
        // A phone has answered, so the agents that the caller has waited for are withdrawn.
        (Purpose::WaitFallback, Ok(_)) => {
            call.participant.replace_agents(&call.id, None, cx.services);
        }
        (Purpose::WaitFallback, Err(error)) if error.reason() == ReasonCode::Cancelled => {}
        (Purpose::WaitFallback, Err(_)) => cx.services.notice(&call.id, ReasonCode::FallbackFailed),
        (Purpose::Dial, result) => dial::handle_outcome(call, &result, cx),
        (Purpose::Transfer(transfer), result) => transfer::finish(call, *transfer, result, cx),
    }
}

fn after_no_answer(
    call: &mut LiveCall,
    error: &PlaceError,
    cx: &mut CallContext<'_>,
) -> RingOutcome {
    let fallback = call
        .profile()
        .ring_policy()
        .and_then(|policy| policy.fallback.clone());
    let has_begun = match fallback {
        Some(Fallback::Agent(name)) => {
            call.participant
                .replace_agents(&call.id, Some(&name), cx.services)
        }
        Some(Fallback::Room(room)) => move_room::to_fallback(call, room, cx),
        // Any failure of a call to the number outranks this reason, so it has had no trunk, no route or no number to show.
        Some(Fallback::Number(..)) if error.reason() == ReasonCode::NotRegistered => {
            return RingOutcome::Failed(480, ReasonCode::NoOutboundTrunk);
        }
        // These have rung as the last step.
        Some(Fallback::Account(_) | Fallback::Number(..)) | None => false,
    };
    if !has_begun {
        return RingOutcome::Failed(status_for_caller(error), error.reason());
    }
    cx.services.notice(&call.id, error.reason());
    RingOutcome::FellBack
}

/// Stops the callees of an ended call, and lets the room end its other party.
pub(super) fn end(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    cx.ringing.connecting.remove(call.slot);
    cx.ringing.stop(call.slot);
    if let Some(target) = cx.ringing.moving.remove(call.slot) {
        cx.services.ringer.dismiss(target);
    }
    let is_failed_target = (call.final_status != 200 || is_unusable_answer(reason))
        && matches!(&call.side, Side::Outbound(outbound) if outbound.is_referred());
    // A call that goes on at another gateway stays in its bridge. So does a failed transfer target: the gateway of its
    // referrer decides on the other party, which the room's timeout ends if that gateway is lost.
    if reason != ReasonCode::TakenOver && !is_failed_target {
        // The other party is stranded if the peer hangs up just after its transfer has failed. The peer's phone is then
        // called back.
        let stranded = call.referral.take_stranded_party(cx.now);
        let stranded = stranded.filter(|_| is_hangup_of_peer(reason));
        let is_referring = call.referral.is_pending() || stranded.is_some();
        bridge::leave(
            &mut call.participant,
            &mut call.info,
            is_referring,
            cx.services,
        );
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

/// The status for a caller whose callees have failed. Other statuses of callees concern their own hop: a caller would
/// answer a challenge, follow a redirection, or avoid this gateway after 503 (RFC 3261 §16.7).
pub(super) fn status_for_caller(error: &PlaceError) -> u16 {
    match error {
        PlaceError::Failed(failed) if failed.reason == ReasonCode::Busy => 486,
        PlaceError::Failed(failed) => {
            let status = failed
                .sip_status
                .filter(|status| matches!(status, 403 | 404 | 410 | 484 | 603 | 604));
            status.unwrap_or(480)
        }
        PlaceError::Unplaced(unplaced)
            if matches!(
                unplaced.reason,
                ReasonCode::PremiumDestination | ReasonCode::DestinationNotAllowed
            ) =>
        {
            403
        }
        PlaceError::Unplaced(_) | PlaceError::Unknown { .. } => 480,
    }
}
