use slotmap::{DefaultKey as Slot, SlotMap};
use tandem_model::{PhoneNumber, ProjectId, TrunkId};

use super::RingsOutput::{Cancel, Dismiss, Start};
use super::*;
use crate::ringing::loop_guard::{INITIAL_LIMIT, LOOP_ECHOES, QUIET_TIME};

/// Steps and branches are the name of the callee.
type Name = &'static str;

const BUSY: Failure = Failure::Ended(ReasonCode::Busy, Some(486));
const NO_ANSWER: Failure = Failure::Ended(ReasonCode::NoAnswer, Some(487));
const CANCELLED: Failure = Failure::Ended(ReasonCode::Cancelled, Some(480));
const NOT_REGISTERED: Failure = Failure::Ended(ReasonCode::NotRegistered, Some(480));

#[test]
fn answer_connects_the_caller_once() {
    let (mut bench, caller) = Bench::ringing(Purpose::Rule);
    assert!(bench.rings.involves(caller));
    assert_eq!(bench.outcome(caller, 1, Ok("ann")), Some(Verdict::Answer));
    assert!(!bench.rings.involves(caller));
    // From now on, the room ends the callee with its caller.
    bench.rings.handle_end(caller);
    bench.expect(&[]);
}

#[test]
fn answer_that_crosses_the_hangup_is_dismissed() {
    let (mut bench, caller) = Bench::ringing(Purpose::Rule);
    bench.rings.handle_end(caller);
    bench.expect(&[Cancel(caller)]);
    assert_eq!(bench.outcome(caller, 1, Ok("ann")), None);
    bench.expect(&[Dismiss("ann")]);
}

#[test]
fn cancelled_caller_gets_no_fallback() {
    let (mut bench, caller) = Bench::ringing(Purpose::Rule);
    bench.fallback = Some(Fallback::Agent("bot".into()));
    bench.rings.handle_end(caller);
    assert_eq!(bench.outcome(caller, 1, Err(CANCELLED)), None);
    bench.expect(&[Cancel(caller)]);
}

#[test]
fn answer_to_an_earlier_ring_is_dismissed() {
    let (mut bench, caller) = Bench::ringing(Purpose::Dial);
    bench.rings.start(caller, Purpose::Dial, "bob");
    bench.expect(&[Cancel(caller), Start(caller, 2, "bob")]);
    assert_eq!(bench.outcome(caller, 1, Ok("ann")), None);
    bench.expect(&[Dismiss("ann")]);
    let busy = Verdict::Dialled(Err(ReasonCode::Busy));
    assert_eq!(bench.outcome(caller, 2, Err(BUSY)), Some(busy));
}

#[test]
fn agent_or_room_follows_the_callees_of_a_rule() {
    let room = RoomName::try_new("echo").expect("a name");
    for (fallback, expected) in [
        (None, None),
        (Some(Fallback::Account("bob".into())), None),
        (Some(number()), None),
        (
            Some(Fallback::Agent("bot".into())),
            Some(RuleFallback::Agent("bot".into())),
        ),
        (
            Some(Fallback::Room(room.clone())),
            Some(RuleFallback::Room(room)),
        ),
    ] {
        let (mut bench, caller) = Bench::ringing(Purpose::Rule);
        bench.fallback = fallback;
        let verdict = Verdict::Unanswered {
            reason: ReasonCode::Busy,
            fallback: expected,
            rejection: RingOutcome::Failed(486, ReasonCode::Busy),
        };
        assert_eq!(bench.outcome(caller, 1, Err(BUSY)), Some(verdict));
    }
}

#[test]
fn fallback_number_that_was_not_dialled_lacks_a_trunk() {
    let (mut bench, caller) = Bench::ringing(Purpose::Rule);
    bench.fallback = Some(number());
    let verdict = Verdict::Unanswered {
        reason: ReasonCode::NotRegistered,
        fallback: None,
        rejection: RingOutcome::Failed(480, ReasonCode::NoOutboundTrunk),
    };
    assert_eq!(bench.outcome(caller, 1, Err(NOT_REGISTERED)), Some(verdict));
}

#[test]
fn wait_fallback_that_ends_the_wait_still_wins() {
    let (mut bench, caller) = Bench::ringing(Purpose::WaitFallback);
    bench.rings.handle_wait_end(caller);
    assert_eq!(
        bench.outcome(caller, 1, Ok("ann")),
        Some(Verdict::WithdrawAgents)
    );
    bench.expect(&[Cancel(caller)]);
}

#[test]
fn failed_wait_fallback_is_noted_unless_cancelled() {
    for (failure, notice) in [(BUSY, Some(ReasonCode::FallbackFailed)), (CANCELLED, None)] {
        let (mut bench, caller) = Bench::ringing(Purpose::WaitFallback);
        assert_eq!(
            bench.outcome(caller, 1, Err(failure)),
            Some(Verdict::Continue(notice))
        );
    }
}

#[test]
fn answer_that_crosses_the_end_of_a_dial_is_dismissed() {
    let (mut bench, caller) = Bench::ringing(Purpose::Dial);
    bench.rings.handle_dial_end(caller);
    assert_eq!(bench.outcome(caller, 1, Ok("ann")), None);
    bench.expect(&[Cancel(caller), Dismiss("ann")]);
}

#[test]
fn transfer_outlasts_the_wait_and_the_dial() {
    let (mut bench, caller) = Bench::ringing(Purpose::Transfer(()));
    bench.rings.handle_wait_end(caller);
    bench.rings.handle_dial_end(caller);
    bench.expect(&[]);
    assert_eq!(
        bench.outcome(caller, 1, Ok("ann")),
        Some(Verdict::Transfer((), Ok("ann")))
    );
}

#[test]
fn failed_transfer_has_a_status_unless_it_rings_out() {
    for (failure, status) in [(BUSY, Some(486)), (NO_ANSWER, None)] {
        let (mut bench, caller) = Bench::ringing(Purpose::Transfer(()));
        let verdict = Verdict::Transfer((), Err(status));
        assert_eq!(bench.outcome(caller, 1, Err(failure)), Some(verdict));
    }
}

#[test]
fn target_is_dismissed_if_its_caller_cannot_move() {
    let (mut bench, caller) = Bench::transferred(Move::Failed);
    bench.expect(&[Dismiss("ann")]);
    assert!(!bench.rings.involves(caller));
}

#[test]
fn target_is_dismissed_if_its_caller_ends_on_the_way() {
    let (mut bench, caller) = Bench::transferred(Move::Pending);
    assert!(bench.rings.involves(caller));
    bench.rings.handle_end(caller);
    bench.expect(&[Dismiss("ann")]);
}

#[test]
fn target_is_dismissed_if_its_caller_moves_on_to_another() {
    for (progress, dismissed) in [
        (Move::Done, "ann"),
        (Move::Pending, "ann"),
        (Move::Failed, "bob"),
    ] {
        let (mut bench, caller) = Bench::transferred(Move::Pending);
        bench.rings.handle_move(caller, "bob", progress);
        bench.expect(&[Dismiss(dismissed)]);
    }
}

#[test]
fn target_is_left_to_the_room_once_its_caller_is_there() {
    let (mut bench, caller) = Bench::transferred(Move::Pending);
    bench.rings.handle_entry(caller);
    bench.rings.handle_end(caller);
    bench.expect(&[]);
}

#[test]
fn burst_rings_after_the_first_answer() {
    let (mut bench, first, [second, third]) = Bench::with_queue();
    assert_eq!(bench.outcome(first, 1, Ok("ann")), Some(Verdict::Answer));
    bench.expect(&[Start(second, 33, "ann"), Start(third, 34, "ann")]);
}

#[test]
fn queued_caller_that_hangs_up_never_rings() {
    let (mut bench, first, [second, third]) = Bench::with_queue();
    bench.rings.handle_end(second);
    bench.outcome(first, 1, Err(BUSY));
    bench.expect(&[Start(third, 33, "ann")]);
}

#[test]
fn loop_is_refused_although_its_calls_ring_out() {
    let (mut bench, first, queued) = Bench::with_queue();
    let mut queued = Vec::from(queued);
    bench.outcome(first, 1, Err(NO_ANSWER));
    bench.expect(&[]);
    assert!(bench.rings.poll_timeout().is_some());
    for sequence in (33..).take(LOOP_ECHOES.into()) {
        bench.now += QUIET_TIME;
        assert_eq!(bench.rings.handle_timeout(bench.now), []);
        bench.expect(&[Start(queued.remove(0), sequence, "ann")]);
        queued.extend(bench.call(Purpose::Rule));
    }
    assert_eq!(bench.rings.handle_timeout(bench.now), queued);
    assert_eq!(bench.rings.take_queued(queued[0]), Some(Purpose::Rule));
    assert!(!bench.rings.involves(queued[0]));
    bench.expect(&[]);
}

#[test]
fn queued_fallback_never_rings_after_its_wait() {
    let (mut bench, ..) = Bench::with_queue();
    let caller = bench.call(Purpose::WaitFallback).expect("queued");
    bench.rings.handle_wait_end(caller);
    assert!(!bench.rings.involves(caller));
    bench.expect(&[]);
}

struct Bench {
    rings: Rings<Slot, Name, Name, ()>,
    slots: SlotMap<Slot, ()>,
    fallback: Option<Fallback>,
    now: Instant,
}

impl Bench {
    fn new() -> Self {
        Self {
            rings: Rings::default(),
            slots: SlotMap::new(),
            fallback: None,
            now: Instant::now(),
        }
    }

    /// A caller for which Ann rings, with the sequence number 1.
    fn ringing(purpose: Purpose<()>) -> (Self, Slot) {
        let mut bench = Self::new();
        let caller = bench.slots.insert(());
        bench.rings.start(caller, purpose, "ann");
        bench.expect(&[Start(caller, 1, "ann")]);
        (bench, caller)
    }

    /// A caller whose transfer Ann has answered.
    fn transferred(progress: Move) -> (Self, Slot) {
        let (mut bench, caller) = Self::ringing(Purpose::Transfer(()));
        bench.outcome(caller, 1, Ok("ann"));
        bench.rings.handle_move(caller, "ann", progress);
        (bench, caller)
    }

    /// The first of as many equal calls as may ring, and two that are queued behind them.
    fn with_queue() -> (Self, Slot, [Slot; 2]) {
        let mut bench = Self::new();
        let mut call = || bench.call(Purpose::Rule).expect("admitted");
        let ringing: [_; INITIAL_LIMIT] = std::array::from_fn(|_| call());
        let queued = [call(), call()];
        let starts = ringing
            .iter()
            .zip(1..)
            .map(|(caller, sequence)| Start(*caller, sequence, "ann"));
        bench.expect(&Vec::from_iter(starts));
        (bench, ringing[0], queued)
    }

    /// `None` if the call is refused.
    fn call(&mut self, purpose: Purpose<()>) -> Option<Slot> {
        let caller = self.slots.insert(());
        let parties = Parties {
            project: ProjectId::default(),
            caller: Some("eve".into()),
            called: "100".into(),
        };
        self.rings
            .start_unless_looping(caller, purpose, "ann", parties, false, self.now)
            .then_some(caller)
    }

    fn outcome(
        &mut self,
        caller: Slot,
        sequence: u64,
        result: Result<Name, Failure>,
    ) -> Option<Verdict<Name, ()>> {
        self.rings
            .handle_outcome(caller, sequence, result, self.fallback.as_ref(), self.now)
    }

    #[track_caller]
    fn expect(&mut self, expected: &[RingsOutput<Slot, Name, Name>]) {
        let outputs: Vec<_> = std::iter::from_fn(|| self.rings.poll_output()).collect();
        assert_eq!(outputs, expected);
    }
}

fn number() -> Fallback {
    Fallback::Number(PhoneNumber::new("+49303000"), TrunkId::from_random(1))
}
