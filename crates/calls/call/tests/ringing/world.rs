//! A SIP thread with its callers, and the rooms in which they meet their callees.

use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::IteratorRandom as _;
use rand::{Rng as _, SeedableRng as _};
use slotmap::{DefaultKey as Slot, SlotMap};
use tandem_call::ringing::{Failure, Move, Parties, Purpose, Rings, RingsOutput, Verdict};
use tandem_model::{Fallback, ProjectId};

use crate::legs::{Leg, Legs};
use crate::task::{Steps, Task};

/// More equal calls than the loop guard lets ring.
const BURST: usize = 40;

pub(crate) struct World {
    rng: StdRng,
    now: Instant,
    legs: Legs,
    /// The steps of a ring come with the number of the request for it.
    rings: Rings<Slot, (u32, Steps), Leg, ()>,
    callers: SlotMap<Slot, Caller>,
    tasks: Vec<(Ring, Task)>,
    /// The outcomes that the thread has not read yet.
    mailbox: VecDeque<(Ring, Result<Leg, Failure>)>,
    requests: u32,
    races: BTreeSet<&'static str>,
}

struct Caller {
    leg: Leg,
    fallback: Option<Fallback>,
    /// The request whose verdict the caller waits for.
    awaited: Option<(u32, Purpose<()>)>,
    /// The callee that the room ends with this caller.
    other_party: Option<Leg>,
    /// The transfer target to whose room the caller is on its way.
    target: Option<Leg>,
}

#[derive(Clone, Copy)]
struct Ring {
    caller: Slot,
    sequence: u64,
    request: u32,
}

impl World {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            rng: StdRng::seed_from_u64(seed),
            now: Instant::now(),
            legs: Legs::default(),
            rings: Rings::default(),
            callers: SlotMap::new(),
            tasks: Vec::new(),
            mailbox: VecDeque::new(),
            requests: 0,
            races: BTreeSet::new(),
        }
    }

    /// Lets one random thing happen.
    pub(crate) fn step(&mut self) {
        match self.rng.random_range(0..1000) {
            0 => (0..BURST).for_each(|_| self.call()),
            1..20 => self.call(),
            20..30 => {
                let pause = Duration::from_millis(self.rng.random_range(0..5000));
                self.advance(self.now + pause);
            }
            30..100 => self.read_mailbox(),
            100..250 => {
                if let Some(slot) = self.callers.keys().choose(&mut self.rng) {
                    self.disturb(slot);
                }
            }
            _ => self.run_task(),
        }
    }

    /// Lets all rings come to their end, and then all callers hang up. Returns the races that have happened.
    pub(crate) fn settle_and_check(mut self) -> BTreeSet<&'static str> {
        loop {
            if !self.tasks.is_empty() {
                self.run_task();
            } else if !self.mailbox.is_empty() {
                self.read_mailbox();
            } else if let Some(due) = self.rings.poll_timeout() {
                self.advance(due);
            } else {
                break;
            }
        }
        for slot in Vec::from_iter(self.callers.keys()) {
            self.enter_room(slot);
            assert_eq!(self.callers[slot].awaited, None, "a caller waits for ever");
            assert!(!self.rings.involves(slot), "a ring is never forgotten");
            self.end(slot, "a hang-up");
        }
        self.legs.assert_all_ended();
        self.races
    }

    fn call(&mut self) {
        let slot = self.callers.insert(Caller {
            leg: self.legs.begin(),
            fallback: self
                .rng
                .random_bool(0.5)
                .then(|| Fallback::Agent("bot".into())),
            awaited: None,
            other_party: None,
            target: None,
        });
        let may_wait = self.rng.random_bool(0.01);
        if !self.ring_unless_looping(slot, Purpose::Rule, may_wait) {
            self.end(slot, "a loop");
        }
    }

    /// An event of the caller's peer, script, wait policy, room or gateway, or of an API client.
    fn disturb(&mut self, slot: Slot) {
        match self.rng.random_range(0..9) {
            0 => self.end(slot, "a hang-up"),
            1 => self.take_over(slot),
            2 => self.ring(slot, Purpose::WaitFallback),
            3 => self.rings.handle_wait_end(slot),
            4 => drop(self.ring_unless_looping(slot, Purpose::Dial, false)),
            5 => {
                let awaited = &mut self.callers[slot].awaited;
                awaited.take_if(|(_, purpose)| *purpose == Purpose::Dial);
                self.rings.handle_dial_end(slot);
            }
            6 | 7 if self.rings.purpose(slot).is_none() => self.ring(slot, Purpose::Transfer(())),
            _ => self.enter_room(slot),
        }
        self.carry_out();
    }

    fn ring(&mut self, slot: Slot, purpose: Purpose<()>) {
        let steps = self.request(slot, purpose);
        self.rings.start(slot, purpose, steps);
    }

    fn ring_unless_looping(&mut self, slot: Slot, purpose: Purpose<()>, may_wait: bool) -> bool {
        let steps = self.request(slot, purpose);
        let parties = Parties {
            project: ProjectId::default(),
            caller: Some("eve".into()),
            called: "100".into(),
        };
        let is_admitted = self
            .rings
            .start_unless_looping(slot, purpose, steps, parties, may_wait, self.now);
        self.callers[slot].awaited.take_if(|_| !is_admitted);
        self.carry_out();
        is_admitted
    }

    fn request(&mut self, slot: Slot, purpose: Purpose<()>) -> (u32, Steps) {
        self.requests += 1;
        self.callers[slot].awaited = Some((self.requests, purpose));
        let count = self.rng.random_range(0..=3);
        let steps = (0..count).map(|_| self.rng.random_range(0..=3)).collect();
        (self.requests, steps)
    }

    fn carry_out(&mut self) {
        while let Some(output) = self.rings.poll_output() {
            match output {
                RingsOutput::Start(caller, sequence, (request, steps)) => {
                    let ring = Ring {
                        caller,
                        sequence,
                        request,
                    };
                    self.tasks.push((ring, Task::new(steps)));
                }
                RingsOutput::Cancel(caller) => {
                    for (ring, task) in &mut self.tasks {
                        task.is_cancelled |= ring.caller == caller;
                    }
                }
                RingsOutput::Dismiss(leg) => self.legs.end(leg, "a dismissal"),
            }
        }
    }

    fn run_task(&mut self) {
        let Some(index) = (0..self.tasks.len()).choose(&mut self.rng) else {
            return;
        };
        let is_awaited = self.is_awaited(self.tasks[index].0);
        let (ring, task) = &mut self.tasks[index];
        assert!(
            is_awaited || task.is_cancelled || task.has_reported(),
            "phones ring for nobody"
        );
        if let Some(result) = task.step(&mut self.legs, &mut self.rng) {
            self.mailbox.push_back((*ring, result));
        }
        if task.is_over() {
            self.tasks.swap_remove(index);
        }
    }

    fn is_awaited(&self, ring: Ring) -> bool {
        let awaited = self
            .callers
            .get(ring.caller)
            .and_then(|caller| caller.awaited);
        awaited.is_some_and(|(request, _)| request == ring.request)
    }

    fn read_mailbox(&mut self) {
        let Some((ring, result)) = self.mailbox.pop_front() else {
            return;
        };
        let slot = ring.caller;
        let fallback = self
            .callers
            .get(slot)
            .and_then(|caller| caller.fallback.as_ref());
        let verdict = self
            .rings
            .handle_outcome(slot, ring.sequence, result, fallback, self.now);
        self.carry_out();
        assert_eq!(
            verdict.is_some(),
            self.is_awaited(ring),
            "exactly the awaited ring has a verdict"
        );
        let Some(verdict) = verdict else {
            self.races.insert(match result {
                Ok(_) if self.callers.contains_key(slot) => "an answer to an earlier attempt",
                Ok(_) => "an answer crosses the caller's end",
                Err(_) => "a failure that nobody awaits",
            });
            return;
        };
        self.callers[slot].awaited = None;
        match verdict {
            Verdict::Answer | Verdict::WithdrawAgents | Verdict::Dialled(Ok(_)) => {
                self.join_bridge(slot, Some(result.expect("a branch has won")));
            }
            Verdict::Unanswered { fallback: None, .. } => self.end(slot, "a rejection"),
            Verdict::Transfer((), Ok(target)) => self.move_to(slot, target),
            Verdict::Unanswered { .. }
            | Verdict::Continue(_)
            | Verdict::Dialled(Err(_))
            | Verdict::Transfer((), Err(_)) => {}
        }
    }

    fn move_to(&mut self, slot: Slot, target: Leg) {
        let progress = if self.rng.random_bool(0.2) {
            Move::Failed
        } else if self.rng.random_bool(0.5) {
            self.join_bridge(slot, Some(target));
            self.callers[slot].target = None;
            Move::Done
        } else {
            self.join_bridge(slot, None);
            self.callers[slot].target = Some(target);
            Move::Pending
        };
        self.rings.handle_move(slot, target, progress);
        self.carry_out();
    }

    fn enter_room(&mut self, slot: Slot) {
        if let Some(target) = self.callers[slot].target.take() {
            self.join_bridge(slot, Some(target));
            self.rings.handle_entry(slot);
        }
    }

    /// The room ends the callee that the caller leaves behind.
    fn join_bridge(&mut self, slot: Slot, callee: Option<Leg>) {
        assert!(
            !callee.is_some_and(|leg| self.legs.has_ended(leg)),
            "a caller meets an ended callee"
        );
        if let Some(former) = std::mem::replace(&mut self.callers[slot].other_party, callee) {
            self.legs.end(former, "its room");
        }
    }

    fn advance(&mut self, now: Instant) {
        self.now = self.now.max(now);
        let refused = self.rings.handle_timeout(self.now);
        self.carry_out();
        for slot in refused {
            let awaited = self.callers[slot]
                .awaited
                .take()
                .map(|(_, purpose)| purpose);
            assert_eq!(self.rings.take_queued(slot), awaited);
            if awaited == Some(Purpose::Rule) {
                self.end(slot, "a loop");
            }
        }
    }

    /// The call goes on in another slot, as it would at another gateway. Its copy has the bridge, but no ring.
    fn take_over(&mut self, slot: Slot) {
        let caller = self.remove(slot);
        self.callers.insert(Caller {
            awaited: None,
            target: None,
            ..caller
        });
    }

    fn end(&mut self, slot: Slot, cause: &'static str) {
        self.join_bridge(slot, None);
        let caller = self.remove(slot);
        self.legs.end(caller.leg, cause);
    }

    fn remove(&mut self, slot: Slot) -> Caller {
        self.rings.handle_end(slot);
        self.carry_out();
        self.callers.remove(slot).expect("a live caller")
    }
}
