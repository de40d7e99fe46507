//! The legs of one bridge, the random events, and the checks.
//!
//! The leg [`PARTY`] is the transferred party. All others stand opposite it: its first partner, the targets of transfers,
//! phones that are called back, and calls that another gateway has taken over.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_call::{
    Input, Output, PendingStep, PendingTransfer, Referral, ReferralStep, ReplacesTarget, Transfer,
    TransferInput, TransferOutcome, TransferOutput,
};
use tandem_model::ReasonCode;

use crate::leg::{Leg, LegId, Party, Peer, Purpose, RequesterId};

const PARTY: LegId = 0;
const MAX_EVENTS: usize = 40;
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(4);
/// Longer than any chain of timeouts, and shorter than a call may last.
const SETTLING_TIME: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug)]
enum Event {
    /// An API client asks for a transfer.
    Order,
    /// The peer responds to our REFER, or reports on it. Either may be late, repeated or out of order.
    Report,
    /// The peer sends a REFER.
    Refer,
    Progress,
    Answer,
    Refuse,
    Bye,
    /// An application ends the call, which cancels one that rings.
    Remove,
    Replace,
    TakeOver,
}

/// The events and their weights. Those that end a call are rare, so that conversations last.
const WEIGHTS: [(Event, u32); 10] = [
    (Event::Order, 6),
    (Event::Report, 10),
    (Event::Refer, 8),
    (Event::Progress, 4),
    (Event::Answer, 6),
    (Event::Refuse, 6),
    (Event::Bye, 3),
    (Event::Remove, 1),
    (Event::Replace, 2),
    (Event::TakeOver, 1),
];

/// An event that is on its way.
#[derive(Clone, Copy, Debug)]
enum Delayed {
    Failure {
        referrer: LegId,
        status: u16,
        reason: ReasonCode,
    },
    NotifyResponse(LegId),
}

pub(crate) struct World {
    random: StdRng,
    is_traced: bool,
    began: Instant,
    now: Instant,
    legs: Vec<Leg>,
    pending: BTreeMap<LegId, PendingTransfer<(), Purpose>>,
    delayed: Vec<(Instant, Delayed)>,
    /// For each requester, the number of answers that it still expects.
    expected_answers: Vec<u32>,
    /// The calls that may still be placed. A REFER allows its target, a second try and a call back.
    allowed_calls: u32,
    races: BTreeSet<&'static str>,
}

impl World {
    pub(crate) fn new(seed: u64) -> Self {
        let now = Instant::now();
        Self {
            random: StdRng::seed_from_u64(seed),
            is_traced: std::env::var_os("SIM_TRACE").is_some(),
            began: now,
            now,
            legs: vec![Leg::answered(now), Leg::answered(now)],
            pending: BTreeMap::new(),
            delayed: Vec::new(),
            expected_answers: Vec::new(),
            allowed_calls: 0,
            races: BTreeSet::new(),
        }
    }

    /// Runs and checks one schedule. Returns the rare races that it has reached.
    pub(crate) fn run(mut self) -> BTreeSet<&'static str> {
        // Many schedules stop while the conversation lasts, so that only timeouts can finish its transfers.
        for _ in 0..self.random.random_range(1..=MAX_EVENTS) {
            let pause = Duration::from_millis(self.random.random_range(0..600));
            self.run_for(pause);
            let live: Vec<_> = self.live_legs().collect();
            // The end of the party ends all others, so it gets few events.
            let weight = |id: &LegId| if *id == PARTY { 1 } else { 8 };
            let Ok(&id) = live.choose_weighted(&mut self.random, weight) else {
                break;
            };
            let weighted = WEIGHTS.choose_weighted(&mut self.random, |(_, weight)| *weight);
            self.inject(id, weighted.expect("weights").0);
        }
        self.run_for(SETTLING_TIME);
        self.check_settled();
        if self.legs[PARTY].is_live() {
            self.hang_up(PARTY);
        }
        self.run_for(SETTLING_TIME);
        for (id, leg) in self.legs.iter().enumerate() {
            assert_eq!(leg.releases, 1, "the ends of leg {id}");
            assert!(leg.peer.has_left, "the peer of leg {id} is still there");
        }
        self.races
    }

    /// Timeouts alone must have finished every transfer, without leaving anybody alone in the bridge.
    fn check_settled(&self) {
        assert!(self.pending.is_empty(), "{:?} remain", self.pending);
        let unanswered = self.expected_answers.iter().position(|count| *count > 0);
        assert_eq!(unanswered, None, "a requester has no answer");
        for id in self.live_legs() {
            let Leg { peer, referral, .. } = &self.legs[id];
            assert!(!peer.hears_ringback, "leg {id} still hears ringback");
            assert!(!peer.is_transferred, "leg {id} stays after its transfer");
            assert!(!peer.has_reached_target, "leg {id} stays after its REFER");
            assert!(!referral.is_pending(), "leg {id} has no outcome");
            assert_eq!(peer.subscription, None, "leg {id} has no last NOTIFY");
        }
        assert_ne!(self.live_legs().count(), 1, "a leg is alone");
    }

    fn live_legs(&self) -> impl Iterator<Item = LegId> {
        (0..self.legs.len()).filter(|id| self.legs[*id].is_live())
    }

    fn run_for(&mut self, duration: Duration) {
        let end = self.now + duration;
        while let Some(next) = self.poll_timeout().filter(|next| *next <= end) {
            self.now = next;
            if let Some(index) = self.delayed.iter().position(|(at, _)| *at <= next) {
                let (_, event) = self.delayed.remove(index);
                self.deliver(event);
            }
            for id in 0..self.legs.len() {
                let leg = &mut self.legs[id];
                leg.call.handle_timeout(next);
                if let Some(transfer) = &mut leg.transfer {
                    transfer.handle_timeout(next);
                }
                self.drive_transfer(id);
                self.drive(id);
                let deadline = self.legs[id].poll_timeout();
                assert!(
                    deadline.is_none_or(|at| at > next),
                    "leg {id} ignores its timer"
                );
            }
        }
        self.now = end;
    }

    fn poll_timeout(&self) -> Option<Instant> {
        let of_legs = self.legs.iter().filter_map(Leg::poll_timeout);
        self.delayed.iter().map(|(at, _)| *at).chain(of_legs).min()
    }

    fn delay(&mut self, event: Delayed) {
        let delay = Duration::from_millis(self.random.random_range(0..300));
        self.delayed.push((self.now + delay, event));
    }

    fn deliver(&mut self, event: Delayed) {
        self.trace(format_args!("{event:?}"));
        match event {
            Delayed::Failure {
                referrer,
                status,
                reason,
            } => self.finish_referral(referrer, status, Some(reason)),
            Delayed::NotifyResponse(id) => {
                let status = self.choose(&[Some(200), Some(200), Some(481), None]);
                if status == Some(481) {
                    self.legs[id].peer.subscription = None;
                }
                let step = self.legs[id].referral.handle_notify_response(status);
                self.take_referral_step(id, step);
            }
        }
    }

    fn inject(&mut self, id: LegId, event: Event) {
        self.trace(format_args!("leg {id}: {event:?}"));
        let leg = &self.legs[id];
        let is_answered = leg.call.is_answered();
        match event {
            Event::Bye if is_answered => self.hang_up(id),
            Event::Remove => self.feed(id, Input::HangupRequested(ReasonCode::Removed)),
            Event::Order if is_answered => self.order(id),
            Event::Report => self.report(id),
            Event::Replace => self.replace(id),
            Event::Refer if is_answered && id != PARTY => self.refer(id),
            Event::TakeOver if is_answered && id != PARTY => self.take_over(id),
            Event::Progress if !is_answered => {
                if let Some(Purpose::Target(referrer)) = leg.purpose {
                    let status = self.choose(&[100, 180, 183]);
                    self.notify_referrer(referrer, status);
                }
            }
            Event::Answer if !is_answered => self.answer(id),
            Event::Refuse if !is_answered => {
                self.legs[id].refusal = Some(self.choose(&[481, 486, 603]));
                self.legs[id].peer.has_left = true;
                self.feed(id, Input::Refused(ReasonCode::Busy));
            }
            Event::Bye | Event::Order | Event::Refer | Event::TakeOver => {}
            Event::Progress | Event::Answer | Event::Refuse => {}
        }
    }

    fn choose<T: Copy>(&mut self, values: &[T]) -> T {
        *values.choose(&mut self.random).expect("a value")
    }

    #[expect(
        clippy::print_stdout,
        reason = "the trace is for the reader of a failed seed"
    )]
    fn trace(&self, text: std::fmt::Arguments<'_>) {
        if self.is_traced {
            println!("{:>8.3?} {text}", self.now - self.began);
        }
    }
}

/// Calls and their bridge.
impl World {
    fn place(&mut self, purpose: Purpose) {
        self.allowed_calls = self
            .allowed_calls
            .checked_sub(1)
            .expect("a REFER for each call");
        self.legs.push(Leg::placed(purpose, self.now));
        let id = self.legs.len() - 1;
        self.drive(id);
        if !self.legs[PARTY].is_live() {
            self.feed(id, Input::HangupRequested(ReasonCode::OtherPartyHangup));
        }
    }

    fn answer(&mut self, id: LegId) {
        self.feed(id, Input::Answered);
        if let Some(Purpose::Target(referrer)) = self.legs[id].purpose.take() {
            self.finish_referral(referrer, 200, None);
        }
    }

    fn hang_up(&mut self, id: LegId) {
        self.legs[id].peer.has_left = true;
        self.feed(id, Input::Bye);
    }

    fn replace(&mut self, id: LegId) {
        let target = ReplacesTarget::from_call(&self.legs[id].call, self.random.random_bool(0.9));
        if target.check_replace(self.random.random_bool(0.2)).is_err() {
            return;
        }
        self.end_transfer(id, "a new peer ends a transfer");
        let leg = &mut self.legs[id];
        leg.referral = Referral::default();
        leg.peer = Peer::default();
        if !leg.call.is_answered() {
            self.races.insert("a ringing call is picked up");
            self.answer(id);
        }
    }

    /// The call goes on at another gateway, which knows nothing of its transfers.
    fn take_over(&mut self, id: LegId) {
        if self.legs[id].referral.is_pending() {
            self.races.insert("a take-over leaves a target behind");
        }
        self.legs.push(Leg::answered(self.now));
        self.feed(id, Input::HangupRequested(ReasonCode::TakenOver));
    }

    fn feed(&mut self, id: LegId, input: Input) {
        self.legs[id].call.handle_input(input, self.now);
        self.drive(id);
    }

    fn drive(&mut self, id: LegId) {
        while let Some(output) = self.legs[id].call.poll_output() {
            self.trace(format_args!("leg {id}: {output:?}"));
            let leg = &mut self.legs[id];
            if output == Output::Enter {
                leg.call
                    .handle_input(Input::Entered { heard: true }, self.now);
            } else if let Output::Hangup(_) | Output::Cancel(_) = output {
                assert!(!leg.peer.has_left, "the dialog of leg {id} ends twice");
                leg.peer.has_left = true;
            } else if let Output::Release(reason) = output {
                self.release(id, reason);
            }
        }
    }

    fn release(&mut self, id: LegId, reason: ReasonCode) {
        self.legs[id].releases += 1;
        let race = if reason == ReasonCode::TakenOver {
            "a take-over ends a transfer"
        } else {
            "a hang-up ends a transfer"
        };
        self.end_transfer(id, race);
        let leg = &mut self.legs[id];
        match leg.purpose.take() {
            // A failed target stays in the bridge: the gateway of its referrer decides on the party.
            Some(Purpose::Target(referrer)) => {
                let status = leg.refusal.unwrap_or(503);
                self.delay(Delayed::Failure {
                    referrer,
                    status,
                    reason,
                });
            }
            Some(Purpose::CallBack) => self.end_last_of_bridge(),
            None if reason == ReasonCode::TakenOver => {}
            None if id == PARTY => {
                for other in 1..self.legs.len() {
                    self.feed(other, Input::HangupRequested(ReasonCode::OtherPartyHangup));
                }
            }
            None => match leg.referral.take_stranded_party(self.now) {
                Some(party) if reason == ReasonCode::CalleeHangup => {
                    self.races.insert("a BYE crosses the failure");
                    self.call_back(&party);
                }
                // The target takes the referrer's place.
                None if leg.referral.is_pending() => {}
                Some(_) | None => self.end_last_of_bridge(),
            },
        }
    }

    fn end_last_of_bridge(&mut self) {
        if self.live_legs().eq([PARTY]) {
            self.feed(PARTY, Input::HangupRequested(ReasonCode::OtherPartyHangup));
        }
    }
}

/// Our REFER.
impl World {
    fn order(&mut self, id: LegId) {
        let requester = self.expected_answers.len();
        self.expected_answers.push(1);
        let target = self.choose(&["tel:+4930", "tel:+4930", "tel:+4940"]);
        let leg = &mut self.legs[id];
        let Some(transfer) = leg.transfer.as_mut().filter(|last| !last.is_over()) else {
            leg.transfer = Some(Transfer::new(
                target.into(),
                requester,
                TRANSFER_TIMEOUT,
                self.now,
            ));
            leg.peer.hears_ringback = true;
            leg.peer.refers = 1;
            return;
        };
        // The gateway answers these requesters at once.
        if transfer.has_reached(target) || transfer.join(target, requester).is_err() {
            self.expected_answers[requester] = 0;
        }
    }

    fn report(&mut self, id: LegId) {
        let mut input = match self.random.random_range(0..10) {
            0 => TransferInput::Unanswered,
            1..=4 => TransferInput::Response(self.choose(&[202, 202, 202, 416, 603]), "".into()),
            _ => TransferInput::Notify {
                status: self.choose(&[100, 180, 200, 416, 486]),
                phrase: "".into(),
                is_last: self.random.random(),
            },
        };
        let Leg {
            transfer: Some(transfer),
            peer,
            ..
        } = &mut self.legs[id]
        else {
            return;
        };
        if transfer.should_repeat(&input) {
            assert!(
                peer.hears_ringback,
                "leg {id} gets a REFER after the outcome"
            );
            peer.refers += 1;
            assert!(peer.refers <= 2, "leg {id} gets a third REFER");
            self.races.insert("a REFER is repeated");
            input = TransferInput::Repeated;
        }
        transfer.handle_input(input, self.now);
        self.drive_transfer(id);
    }

    fn drive_transfer(&mut self, id: LegId) {
        while let Some(output) = self.legs[id]
            .transfer
            .as_mut()
            .and_then(Transfer::poll_output)
        {
            self.trace(format_args!("leg {id}: {output:?}"));
            let peer = &mut self.legs[id].peer;
            match output {
                TransferOutput::Progress(_) => {
                    assert!(
                        peer.hears_ringback,
                        "leg {id} reports a step after the outcome"
                    );
                }
                TransferOutput::StopRingback => peer.hears_ringback = false,
                TransferOutput::Finish(outcome, requesters) => {
                    peer.is_transferred |= outcome == TransferOutcome::Completed;
                    self.answer_requesters(&outcome, &requesters);
                }
                TransferOutput::Hangup => {
                    assert!(peer.is_transferred, "leg {id} is hung up after a failure");
                    self.races.insert("a transferred peer stays");
                    self.feed(id, Input::Transferred);
                }
            }
        }
    }

    fn end_transfer(&mut self, id: LegId, race: &'static str) {
        if let Some((outcome, requesters)) = self.legs[id].transfer.take().and_then(Transfer::end) {
            self.races.insert(race);
            self.answer_requesters(&outcome, &requesters);
        }
    }

    fn answer_requesters(&mut self, outcome: &TransferOutcome, requesters: &[RequesterId]) {
        assert!(!requesters.is_empty(), "{outcome:?} is a second outcome");
        if requesters.len() > 1 {
            self.races.insert("requesters share an outcome");
        }
        for &requester in requesters {
            let expected = std::mem::take(&mut self.expected_answers[requester]);
            assert_eq!(expected, 1, "requester {requester} also gets {outcome:?}");
        }
    }
}

/// The peer's REFER.
impl World {
    fn refer(&mut self, id: LegId) {
        // The gateway refuses the first case with 491. The second is the REFER of a new peer, whose outcome it would
        // confuse with that of the former peer's, as its NOTES.md says.
        if self.legs[id].referral.is_pending() || self.pending.contains_key(&id) {
            return;
        }
        let redial = self.random.random_bool(0.4).then_some(Purpose::Target(id));
        let call_back = self.random.random_bool(0.8).then_some(Purpose::CallBack);
        self.allowed_calls += 1 + u32::from(redial.is_some()) + u32::from(call_back.is_some());
        let party = Party {
            bridge: (),
            call_back,
        };
        self.pending
            .insert(id, PendingTransfer::new(redial, Some(party)));
        let notifies = self.random.random_bool(0.8);
        let leg = &mut self.legs[id];
        leg.referral.accept(None, notifies);
        leg.peer.subscription = notifies.then_some(0);
        // A peer that asks again before its BYE has come stays for the new transfer.
        leg.peer.has_reached_target = false;
        self.notify_referrer(id, 100);
        self.place(Purpose::Target(id));
        // Many phones do not wait for the outcome.
        if self.random.random_bool(0.3) {
            self.hang_up(id);
        }
    }

    fn finish_referral(&mut self, referrer: LegId, status: u16, failure: Option<ReasonCode>) {
        let transfer = self
            .pending
            .remove(&referrer)
            .expect("one outcome for each target");
        let leg = &mut self.legs[referrer];
        match transfer.handle_outcome(status, failure, leg.is_live()) {
            None => {}
            Some(PendingStep::Redial(target, transfer)) => {
                self.races.insert("a consultation is dialled again");
                self.pending.insert(referrer, transfer);
                self.place(target);
            }
            Some(PendingStep::Notify(party)) => {
                leg.peer.has_reached_target |= failure.is_none() && leg.referral.is_pending();
                leg.referral.keep_party(party, self.now);
                self.notify_referrer(referrer, status);
            }
            Some(PendingStep::CallBack(party)) => {
                assert!(
                    failure.is_some(),
                    "leg {referrer} is called back after a success"
                );
                self.races.insert("a target fails after the BYE");
                self.call_back(&party);
            }
        }
    }

    fn call_back(&mut self, party: &Party) {
        match party.call_back {
            Some(purpose) => self.place(purpose),
            None => self.end_last_of_bridge(),
        }
    }

    fn notify_referrer(&mut self, id: LegId, status: u16) {
        if self.legs[id].is_live() {
            let step = self.legs[id].referral.handle_status(status);
            self.take_referral_step(id, step);
        }
    }

    fn take_referral_step(&mut self, id: LegId, step: Option<ReferralStep>) {
        let peer = &mut self.legs[id].peer;
        match step {
            None => {}
            Some(ReferralStep::Notify { status, is_last }) => {
                let before = peer.subscription.expect("a subscription for each NOTIFY");
                assert!(before < status, "leg {id} gets {status} after {before}");
                peer.subscription = (!is_last).then_some(status);
                self.delay(Delayed::NotifyResponse(id));
            }
            Some(ReferralStep::Release) => {
                assert!(
                    peer.has_reached_target,
                    "leg {id} is released without an answer"
                );
                self.feed(id, Input::Transferred);
            }
        }
    }
}
