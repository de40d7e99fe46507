//! Calls from and to the phones of accounts.
//!
//! A call between two phones is two calls in one room. The caller's gateway lists the callees (`callees.rs`), and the
//! control plane rings them as *branches*, at the gateways that hold their flows (`branch.rs`). Both calls are in one
//! *bridge*, so the room ends the second when the first has ended (`bridge.rs`).

mod branch;
mod bridge;
mod callees;
mod caller;
mod claim;
mod revocation;
mod transfer;

use std::time::Instant;

use slotmap::SparseSecondaryMap;
use tandem_audio::Sound;
use tandem_call::{Call, Input, RingOutcome};
use tandem_coordination::outbound::{
    Branch, PlaceError, PlacedCall, RingHandle, RingSteps, Settlement,
};
use tandem_dispatch::BuiltInRule;
use tandem_model::{CallId, Fallback, ReasonCode, RingPolicy};
use tandem_rtp_io::Music;
use tandem_sip_io::CommandSender;
use tandem_sip_proto::Endpoint;
use tokio::sync::oneshot;

pub(crate) use self::branch::fork_targets;
use self::bridge::ReferredBridge;
use self::callees::Callees;
pub(crate) use self::caller::account_media;
pub(crate) use self::revocation::Revocations;
use self::transfer::AccountTransfer;
use crate::gateway::{Gateway, GatewayCommand};
use crate::live::{LiveCall, Side, Slot};

/// The most calls of a thread from one caller to one number that ring callees at once. This ends a loop through a
/// provider, which no header field survives.
const MAX_ALIKE: usize = 32;

/// The calls of one SIP thread that wait for callees, or for their room.
#[derive(Default)]
pub(crate) struct Ringing {
    callers: SparseSecondaryMap<Slot, PendingRing>,
    /// Branches that have won, with the requester that waits until they are in their room.
    connecting: SparseSecondaryMap<Slot, oneshot::Sender<PlacedCall>>,
    /// Transferred calls that are not yet in the room of their target. Until then, the room cannot end the target with them.
    moving: SparseSecondaryMap<Slot, Branch>,
    /// The number of the last ring.
    sequence: u64,
}

impl Ringing {
    /// Notes that a call has entered its room.
    pub(crate) fn entered(&mut self, slot: Slot) {
        self.moving.remove(slot);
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
    /// An API client transfers the peer.
    Transfer(Box<AccountTransfer>),
}

/// A command of the task that rings callees.
#[derive(Debug)]
pub enum RingCommand {
    /// The ring with this sequence number is over, for the call in this slot.
    Outcome {
        slot: u64,
        sequence: u64,
        result: Result<Branch, PlaceError>,
    },
    /// The final status of the phones that the peer of the call in this slot has referred to.
    Referred {
        slot: u64,
        status: u16,
        bridge: Option<ReferredBridge>,
    },
    /// Connect or end a branch.
    Settle(CallId, Settlement, oneshot::Sender<PlacedCall>),
}

impl RingCommand {
    pub(crate) fn post(self, sender: &CommandSender<GatewayCommand>) {
        if sender.post(GatewayCommand::Ring(Box::new(self))).is_err() {
            tracing::error!("the gateway is too busy to connect or stop a ringing phone");
        }
    }
}

impl LiveCall {
    fn ring_policy(&self) -> Option<RingPolicy> {
        match &self.side {
            Side::Inbound(inbound) => RingPolicy::of(&inbound.rule.spec.attributes).ok()?,
            Side::Outbound(_) => None,
        }
    }

    fn built_in_rule(&self) -> Option<BuiltInRule> {
        match &self.side {
            Side::Inbound(inbound) => BuiltInRule::of(inbound.rule.id.as_str()),
            Side::Outbound(_) => None,
        }
    }

    /// Tells the state machine whether the rule has callees.
    pub(crate) fn apply_ring_policy(&mut self) {
        let has_callees = self.built_in_rule().is_some() || self.ring_policy().is_some();
        // A call that is in a bridge has rung before.
        if let Call::Inbound(call) = &mut self.state_machine
            && has_callees
            && self.facts.bridge.is_none()
        {
            call.expect_callees();
        }
    }
}

impl Gateway {
    /// Rings the callees of a call's rule. Returns the outcome if it is known at once.
    pub(crate) fn ring_callees(&mut self, slot: Slot) -> Option<Input> {
        if self.is_looping(slot) {
            return Some(Input::Rung(RingOutcome::Failed(
                482,
                ReasonCode::LoopDetected,
            )));
        }
        self.open_bridge(slot);
        let Some(steps) = self.callees(slot).and_then(Callees::of_rule) else {
            return Some(Input::Rung(RingOutcome::Failed(404, ReasonCode::NoRule)));
        };
        self.start_ring(slot, steps, Purpose::Rule);
        self.set_rule_ringback(slot, true);
        None
    }

    /// Rings an account for a caller that has waited too long. `None` if the account does not exist.
    pub(crate) fn ring_wait_fallback(&mut self, slot: Slot, account: &str) -> Option<()> {
        self.open_bridge(slot);
        let request = self.callees(slot)?.named(account)?;
        self.start_ring(slot, vec![vec![request]], Purpose::WaitFallback);
        Some(())
    }

    /// Stops the phones of a wait policy's fallback, because the wait is over.
    pub(crate) fn stop_wait_fallback(&mut self, slot: Slot) {
        let ring = self.ringing.callers.get_mut(slot);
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

    /// Replaces an earlier ring of the call, which stops.
    fn start_ring(&mut self, slot: Slot, steps: RingSteps, purpose: Purpose) {
        self.ringing.sequence += 1;
        let (sequence, sender) = (self.ringing.sequence, self.command_sender.clone());
        let _span = self.calls.get(slot).map(|call| call.spans.call().enter());
        let handle = self
            .services
            .coordination
            .ringer()
            .ring(steps, move |result| {
                RingCommand::Outcome {
                    slot: slot.number(),
                    sequence,
                    result,
                }
                .post(&sender);
            });
        self.ringing.callers.insert(
            slot,
            PendingRing {
                sequence,
                handle,
                purpose,
            },
        );
    }

    fn is_looping(&self, slot: Slot) -> bool {
        let numbers = |slot| {
            self.calls
                .get(slot)
                .map(|call| (&call.facts.caller, &call.facts.called))
        };
        let alike = self
            .ringing
            .callers
            .keys()
            .filter(|other| numbers(*other) == numbers(slot));
        alike.count() >= MAX_ALIKE
    }

    /// A caller that was answered for its PIN gets no 180. A wait policy has its own sounds.
    fn set_rule_ringback(&mut self, slot: Slot, rings: bool) {
        if self
            .calls
            .get(slot)
            .is_some_and(|call| call.state_machine.is_answered() && call.wait_policy().is_none())
        {
            let music = rings.then(|| Music {
                intro: None,
                repeated: Sound::ringback(),
            });
            self.with_leg(slot, |media, leg| media.set_music(leg, music));
        }
    }

    pub(crate) fn handle_ring_command(
        &mut self,
        command: RingCommand,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match command {
            RingCommand::Settle(call, settlement, requester) => {
                self.settle_branch(&call, settlement, requester, endpoint, now)
            }
            RingCommand::Referred {
                slot,
                status,
                bridge,
            } => {
                if let Some(bridge) = bridge.filter(|_| status >= 300) {
                    self.end_abandoned_bridge(Slot::of(slot), bridge);
                }
                self.notify_referrer(Slot::of(slot), status, endpoint, now)
            }
            RingCommand::Outcome {
                slot,
                sequence,
                result,
            } => {
                let (slot, callers) = (Slot::of(slot), &mut self.ringing.callers);
                if callers
                    .get(slot)
                    .is_some_and(|ring| ring.sequence == sequence)
                    && let Some(ring) = callers.remove(slot)
                {
                    self.handle_outcome(slot, ring.purpose, result, endpoint, now);
                } else if let Ok(branch) = result {
                    self.services.coordination.ringer().dismiss(branch);
                }
            }
        }
    }

    fn handle_outcome(
        &mut self,
        slot: Slot,
        purpose: Purpose,
        result: Result<Branch, PlaceError>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match (purpose, result) {
            (Purpose::Rule, result) => {
                self.set_rule_ringback(slot, false);
                let outcome = match result {
                    Ok(_) => RingOutcome::Answered,
                    Err(error) => self.after_no_answer(slot, &error),
                };
                self.feed(slot, Input::Rung(outcome), endpoint, now);
            }
            (Purpose::WaitFallback, Ok(_)) => {
                self.replace_agents(slot, None);
            }
            (Purpose::WaitFallback, Err(error)) if error.reason() == ReasonCode::Cancelled => {}
            (Purpose::WaitFallback, Err(_)) => self.notice(slot, ReasonCode::FallbackFailed),
            (Purpose::Transfer(transfer), result) => {
                self.finish_account_transfer(slot, *transfer, result)
            }
        }
    }

    fn after_no_answer(&mut self, slot: Slot, error: &PlaceError) -> RingOutcome {
        let fallback = self
            .calls
            .get(slot)
            .and_then(|call| call.ring_policy()?.fallback);
        let begun = match fallback {
            Some(Fallback::Agent(name)) => self.replace_agents(slot, Some(&name)),
            Some(Fallback::Room(room)) => self.move_to_fallback(slot, room),
            // These have rung as the last step.
            Some(Fallback::Account(_) | Fallback::Number(..)) | None => None,
        };
        if begun.is_none() {
            return RingOutcome::Failed(status_for_caller(error), error.reason());
        }
        self.notice(slot, error.reason());
        RingOutcome::FellBack
    }

    /// Stops the callees of an ended call, and lets the room end its other party.
    pub(crate) fn end_ringing(&mut self, slot: Slot) {
        self.ringing.connecting.remove(slot);
        self.ringing.callers.remove(slot);
        if let Some(target) = self.ringing.moving.remove(slot) {
            self.services.coordination.ringer().dismiss(target);
        }
        if let Some(call) = self.calls.get_mut(slot) {
            self.services.leave_bridge(call);
            self.services.release_account(call);
        }
    }
}

/// The status for a caller whose callees have failed. Other statuses of callees concern their own hop: a caller would
/// answer a challenge, follow a redirection, or avoid this gateway after 503 (RFC 3261 §16.7).
fn status_for_caller(error: &PlaceError) -> u16 {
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
