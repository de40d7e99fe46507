use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard};

use ahash::RandomState;
use tandem_tasks::lock;

use crate::command::Command;
use crate::id::{LegId, MixId};
use crate::queue::Sender;

/// A shard keeps the mix of one of its legs unless it has this many legs more than the shard that would get it otherwise.
const MAX_IMBALANCE: usize = 8;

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

/// The shard of each leg.
#[derive(Default)]
struct Legs {
    /// Open legs only. Commands for other legs are dropped.
    shard_by_leg: HashMap<LegId, usize, RandomState>,
    /// The number of these on each shard.
    counts: Vec<usize>,
    has_stopped: bool,
}

impl Router {
    pub(crate) fn new(shards: Vec<Sender<Command>>) -> Self {
        let legs = Legs {
            counts: vec![0; shards.len()],
            ..Legs::default()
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
        let shard = polling.unwrap_or_else(|| self.shard_by(leg.0));
        legs.shard_by_leg.insert(leg, shard);
        legs.counts[shard] += 1;
        self.send(shard, command);
    }

    /// Sends a command for a leg, after all earlier ones.
    pub(crate) fn send_to_leg(&self, leg: LegId, command: Command) {
        let legs = self.locked();
        if let Some(shard) = legs.shard_by_leg.get(&leg) {
            self.send(*shard, command);
        }
    }

    /// Like [`Self::send_to_leg`], for a command that only affects the leg's next packet or frame. The thread takes its
    /// commands before either, so it need not wake earlier.
    pub(crate) fn send_lazily(&self, leg: LegId, command: Command) {
        if let Some(shard) = self.locked().shard_by_leg.get(&leg) {
            self.shards[*shard].send_lazily(command);
        }
    }

    /// Sends a command that may be lost. Returns `false` if the queue is full.
    pub(crate) fn deliver(&self, leg: LegId, command: Command) -> bool {
        let legs = self.locked();
        match legs.shard_by_leg.get(&leg) {
            Some(shard) => self.shards[*shard].try_send(command).is_ok(),
            None => true,
        }
    }

    /// Like [`Self::deliver`], for audio that can wait for [`Self::wake`] or the next slot.
    pub(crate) fn deliver_lazily(&self, leg: LegId, command: Command) {
        if let Some(shard) = self.locked().shard_by_leg.get(&leg) {
            let _ = self.shards[*shard].try_send_lazily(command);
        }
    }

    /// Wakes the shard of a leg for the commands that were delivered lazily.
    pub(crate) fn wake(&self, leg: LegId) {
        if let Some(shard) = self.locked().shard_by_leg.get(&leg) {
            self.shards[*shard].wake();
        }
    }

    /// The shard of a leg, unless it is busier than that of `key`.
    pub(crate) fn shard_unless_busier(&self, leg: LegId, key: u64) -> Option<usize> {
        let legs = self.locked();
        let shard = *legs.shard_by_leg.get(&leg)?;
        (legs.counts[shard] < legs.counts[self.shard_by(key)] + MAX_IMBALANCE).then_some(shard)
    }

    /// Adds a leg to a mix, and moves it to the shard of the mix if necessary.
    pub(crate) fn join(&self, leg: LegId, mix: MixId) {
        let mut legs = self.locked();
        let Some(shard) = legs.shard_by_leg.get_mut(&leg) else {
            return;
        };
        let to = self.shard_by(mix.0);
        let from = std::mem::replace(shard, to);
        if from != to {
            legs.counts[from] -= 1;
            legs.counts[to] += 1;
            self.send(to, Command::Await(leg));
            self.send(from, Command::Move(leg, to));
        }
        self.send(to, Command::Join(leg, mix));
    }

    /// Sends the last command of a leg.
    pub(crate) fn close(&self, leg: LegId) {
        let mut legs = self.locked();
        if let Some(shard) = legs.shard_by_leg.remove(&leg) {
            legs.counts[shard] -= 1;
            self.send(shard, Command::Close(leg));
        }
    }

    /// Stops all shards. No command is sent afterwards.
    pub(crate) fn stop(&self) {
        let mut legs = self.locked();
        *legs = Legs {
            has_stopped: true,
            ..Legs::default()
        };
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

    fn shard_by(&self, number: u64) -> usize {
        let shard = number % self.shards.len() as u64;
        usize::try_from(shard).expect("below the number of shards")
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
        assert!(router.locked().shard_by_leg.is_empty());
    }

    #[test]
    fn busier_shard_keeps_no_mix() {
        let (sender, _inbox) = bounded(64).expect("a queue");
        let router = Router::new(vec![sender; 2]);
        let on_first_shard = (0..).step_by(2).map(LegId);
        for leg in on_first_shard.take(MAX_IMBALANCE + 2) {
            router.open(leg, Command::Start(leg));
        }
        router.join(LegId(2), MixId(1));
        assert_eq!(router.shard_unless_busier(LegId(0), 1), None);
        router.close(LegId(4));
        assert_eq!(router.shard_unless_busier(LegId(0), 1), Some(0));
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
        assert!(router.locked().shard_by_leg.is_empty());
    }
}
