use std::collections::{HashMap, VecDeque};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_tasks::lock;

use crate::command::Command;
use crate::id::{LegId, MixId};
use crate::leg_cost::{AGENT_COST, LegCost};
use crate::placement::Placement;
use crate::queue::Sender;

/// A new mix counts as one with an agent for this long, unless its second leg comes earlier.
const AGENT_WAIT: Duration = Duration::from_secs(10);

/// Sends commands to the shard (media thread) that has the leg (the audio of one call).
///
/// All legs of a mix (a room) are on one shard, which follows from the id of the mix. When a leg joins a mix on another
/// shard, it moves there. Its new shard first receives [`Command::Await`] and then keeps the leg's commands in order
/// until it arrives. One lock covers all sending, so that the commands of a move reach either both shards or none
/// before [`Command::Stop`].
pub(crate) struct Router {
    shards: Vec<Sender<Command>>,
    legs: Mutex<Legs>,
}

/// The shard of each leg, and the load that follows from that.
struct Legs {
    /// Open legs only. Commands for other legs are dropped.
    open: HashMap<LegId, OpenLeg, RandomState>,
    placement: Placement,
    /// Young mixes that are charged for an agent, each with its only leg if it has one.
    waiting_mixes: HashMap<MixId, Option<LegId>, RandomState>,
    /// The end of each mix's [`AGENT_WAIT`], the earliest first.
    wait_ends: VecDeque<(Instant, MixId)>,
    shards: usize,
    has_stopped: bool,
}

struct OpenLeg {
    shard: usize,
    cost: LegCost,
    /// The mix that the leg has last joined or opened.
    mix: Option<MixId>,
}

impl Legs {
    fn shard(&self, leg: LegId) -> Option<usize> {
        Some(self.open.get(&leg)?.shard)
    }

    /// Stops charging a mix for an agent that has yet to come.
    fn end_wait(&mut self, mix: MixId) {
        if self.waiting_mixes.remove(&mix).is_some() {
            self.placement.remove(mix.shard(self.shards), AGENT_COST);
        }
    }

    fn end_overdue_waits(&mut self, now: Instant) {
        while let Some((_, mix)) = self.wait_ends.pop_front_if(|(end, _)| *end <= now) {
            self.end_wait(mix);
        }
    }
}

impl Router {
    pub(crate) fn new(shards: Vec<Sender<Command>>) -> Self {
        let legs = Legs {
            open: HashMap::default(),
            placement: Placement::new(shards.len()),
            waiting_mixes: HashMap::default(),
            wait_ends: VecDeque::new(),
            shards: shards.len(),
            has_stopped: false,
        };
        Self {
            shards,
            legs: Mutex::new(legs),
        }
    }

    /// Sends the first command of a leg. After [`Self::stop`] the command is dropped, which releases the leg's port.
    pub(crate) fn open(&self, leg: LegId, command: Command) {
        let mut legs = self.locked();
        if legs.has_stopped {
            return;
        }
        // A socket that has served an earlier call is still polled by that call's shard.
        let polling = if let Command::Open(_, open) = &command {
            open.0.socket.last_use().shard
        } else {
            None
        };
        let shard = polling.unwrap_or_else(|| legs.placement.choose(None));
        let cost = LegCost::default().after(&command);
        legs.placement.add(shard, cost.total());
        let mix = None;
        legs.open.insert(leg, OpenLeg { shard, cost, mix });
        self.send(shard, command);
    }

    /// Chooses the shard of a new mix, and returns its id.
    pub(crate) fn place_mix(&self, number: u64, first_leg: Option<LegId>, now: Instant) -> MixId {
        let mut legs = self.locked();
        legs.end_overdue_waits(now);
        // The shard of the first leg saves moving its socket.
        let near = first_leg.and_then(|leg| legs.shard(leg));
        let shard = legs.placement.choose(near);
        let mix = MixId(number * self.shards.len() as u64 + shard as u64);
        if let Some(leg) = first_leg.and_then(|leg| legs.open.get_mut(&leg)) {
            leg.mix = Some(mix);
        }
        legs.placement.add(shard, AGENT_COST);
        legs.waiting_mixes.insert(mix, first_leg);
        legs.wait_ends.push_back((now + AGENT_WAIT, mix));
        mix
    }

    /// See [`Placement::record_loads`].
    pub(crate) fn record_loads(&self, loads: &[f64], max_load: f64, now: Instant) {
        let mut legs = self.locked();
        legs.end_overdue_waits(now);
        legs.placement.record_loads(loads, max_load);
    }

    /// Sends a command for a leg, after all earlier ones.
    pub(crate) fn send_to_leg(&self, leg: LegId, command: Command) {
        let legs = &mut *self.locked();
        if let Some(open) = legs.open.get_mut(&leg) {
            legs.placement.remove(open.shard, open.cost.total());
            open.cost = open.cost.after(&command);
            legs.placement.add(open.shard, open.cost.total());
            self.send(open.shard, command);
        }
    }

    /// Like [`Self::send_to_leg`], for a command that only affects the leg's next packet or frame. The thread takes its
    /// commands before either, so it need not wake earlier.
    pub(crate) fn send_lazily(&self, leg: LegId, command: Command) {
        if let Some(shard) = self.locked().shard(leg) {
            self.shards[shard].send_lazily(command);
        }
    }

    /// Sends a command that may be lost. Returns `false` if the queue is full.
    pub(crate) fn deliver(&self, leg: LegId, command: Command) -> bool {
        let legs = self.locked();
        match legs.shard(leg) {
            Some(shard) => self.shards[shard].try_send(command).is_ok(),
            None => true,
        }
    }

    /// Like [`Self::deliver`], for audio that can wait for [`Self::wake`] or the next slot.
    pub(crate) fn deliver_lazily(&self, leg: LegId, command: Command) {
        if let Some(shard) = self.locked().shard(leg) {
            let _ = self.shards[shard].try_send_lazily(command);
        }
    }

    /// Wakes the shard of a leg for the commands that were delivered lazily.
    pub(crate) fn wake(&self, leg: LegId) {
        if let Some(shard) = self.locked().shard(leg) {
            self.shards[shard].wake();
        }
    }

    /// Adds a leg to a mix, and moves it to the shard of the mix if necessary.
    pub(crate) fn join(&self, leg: LegId, mix: MixId) {
        let mut legs = self.locked();
        let Some(open) = legs.open.get_mut(&leg) else {
            return;
        };
        let to = mix.shard(self.shards.len());
        let from = std::mem::replace(&mut open.shard, to);
        let cost = open.cost.total();
        open.mix = Some(mix);
        if let Some(first) = legs.waiting_mixes.get_mut(&mix)
            && *first.get_or_insert(leg) != leg
        {
            legs.end_wait(mix);
        }
        if from != to {
            legs.placement.remove(from, cost);
            legs.placement.add(to, cost);
            self.send(to, Command::Await(leg));
            self.send(from, Command::Move(leg, to));
        }
        self.send(to, Command::Join(leg, mix));
    }

    /// Sends the last command of a leg.
    pub(crate) fn close(&self, leg: LegId) {
        let mut legs = self.locked();
        if let Some(OpenLeg { shard, cost, mix }) = legs.open.remove(&leg) {
            legs.placement.remove(shard, cost.total());
            if let Some(mix) = mix {
                legs.end_wait(mix);
            }
            self.send(shard, Command::Close(leg));
        }
    }

    /// Stops all shards. No command is sent afterwards.
    pub(crate) fn stop(&self) {
        let mut legs = self.locked();
        legs.open.clear();
        legs.has_stopped = true;
        for shard in 0..self.shards.len() {
            self.send(shard, Command::Stop);
        }
    }

    /// Whether a shard is too far behind to take new legs.
    pub(crate) fn is_congested(&self) -> bool {
        self.shards.iter().any(Sender::is_congested)
    }

    pub(crate) fn shards(&self) -> usize {
        self.shards.len()
    }

    fn send(&self, shard: usize, command: Command) {
        self.shards[shard].send(command);
    }

    fn locked(&self) -> MutexGuard<'_, Legs> {
        lock(&self.legs)
    }
}

impl Drop for Router {
    fn drop(&mut self) {
        self.stop();
    }
}

#[cfg(test)]
mod tests {
    use std::iter::from_fn;

    use tandem_rtp_proto::Codec;
    use tandem_rtp_proto::sdp::AudioStream;

    use super::*;
    use crate::queue::bounded;

    #[test]
    fn commands_for_closed_legs_are_dropped() {
        let (sender, mut inbox) = bounded(8).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        let leg = LegId(3);
        router.open(leg, Command::Start(leg));
        router.close(leg);
        assert_eq!(from_fn(|| inbox.try_recv()).count(), 2);
        router.join(leg, MixId(2));
        router.send_to_leg(leg, Command::Leave(leg));
        router.close(leg);
        assert_eq!(from_fn(|| inbox.try_recv()).count(), 0);
        assert!(router.locked().open.is_empty());
    }

    /// Places mixes without legs, and counts those of the first shard.
    fn place(router: &Router, numbers: std::ops::Range<u64>, now: Instant) -> usize {
        numbers
            .filter(|number| router.place_mix(*number, None, now).shard(2) == 0)
            .count()
    }

    #[test]
    fn mixes_are_charged_for_their_agents_until_these_are_overdue() {
        let (sender, _inbox) = bounded(8).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        let now = Instant::now();
        assert_eq!(place(&router, 0..300, now), 200);
        assert_eq!(place(&router, 300..400, now + AGENT_WAIT), 100);
    }

    #[test]
    fn second_leg_or_hang_up_ends_the_charge() {
        let (sender, _inbox) = bounded(64).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        let now = Instant::now();
        let legs @ [caller, callee, lonely] = [1, 2, 3].map(LegId);
        for leg in legs {
            router.open(leg, Command::Start(leg));
        }
        let pair = router.place_mix(0, Some(caller), now);
        router.place_mix(1, Some(lonely), now);
        router.join(caller, pair);
        assert_eq!(router.locked().waiting_mixes.len(), 2);
        router.join(callee, pair);
        router.close(lonely);
        assert!(router.locked().waiting_mixes.is_empty());
        router.close(caller);
        router.close(callee);
        assert_eq!(place(&router, 2..300, now), 200);
    }

    #[test]
    fn expensive_legs_fill_a_shard_sooner() {
        let (sender, _inbox) = bounded(512).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        let opus = AudioStream::plain(Codec::Opus, ([127, 0, 0, 1], 9).into());
        for leg in (0..20).map(LegId) {
            router.open(leg, Command::Start(leg));
            router.send_to_leg(leg, Command::Update(leg, Box::new(opus)));
            router.send_to_leg(leg, Command::SuppressNoise(leg));
        }
        assert_eq!(place(&router, 0..100, Instant::now()), 50);
    }

    #[test]
    fn stop_is_the_last_command() {
        let (sender, mut inbox) = bounded(8).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        router.open(LegId(1), Command::Start(LegId(1)));
        router.stop();
        router.join(LegId(1), MixId(2));
        router.open(LegId(2), Command::Start(LegId(2)));
        let last = from_fn(|| inbox.try_recv()).last();
        assert!(matches!(last, Some(Command::Stop)));
        assert!(router.locked().open.is_empty());
    }
}
