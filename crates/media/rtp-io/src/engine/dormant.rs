//! Forwarded pairs without audio. Two calls (*legs*) that have just been connected get one packet of silence each,
//! which opens NATs, and starts peers that wait for RTP. If neither has sent any, their mix then becomes *dormant*: it
//! leaves its slot, and needs no timer. A packet or a command for either leg wakes it, and so does the end of the first
//! half second, from which on silence is sent as usual.

use std::collections::{BTreeSet, HashMap};
use std::time::Instant;

use ahash::RandomState;

use super::{Engine, slot_of};
use crate::id::MixId;
use crate::tick_clock::FRAME;

/// The dormant mixes of a thread.
#[derive(Default)]
pub(super) struct DormantMixes {
    mixes: HashMap<MixId, DormantMix, RandomState>,
    /// The `wakes_at` of all of them.
    timers: BTreeSet<(Instant, MixId)>,
}

struct DormantMix {
    /// Indexes into `Engine::legs`.
    members: Vec<usize>,
    /// The time of its last frame.
    since: Instant,
    wakes_at: Instant,
}

impl DormantMixes {
    pub(super) fn is_empty(&self) -> bool {
        self.mixes.is_empty()
    }

    /// The time at which the next mix must be back in its slot.
    pub(super) fn next_timeout(&self) -> Option<Instant> {
        self.timers.first().map(|(at, _)| *at)
    }
}

impl Engine {
    /// The legs that are processed in a slot.
    pub(super) fn awake_legs(&self) -> usize {
        self.index_by_leg.len() - 2 * self.dormant.mixes.len()
    }

    /// The frames that a mix may leave out after the one that it has just produced; `None` if it needs the next one.
    pub(super) fn idle_frames(&self, members: &[usize]) -> Option<u8> {
        let [one, other] = *members else {
            return None;
        };
        self.legs[one]
            .as_ref()?
            .idle_frames_with(self.legs[other].as_ref()?)
    }

    /// Takes a mix out of its slot for this many frames after that of `now`.
    pub(super) fn suspend_mix(&mut self, mix: MixId, frames: u8, now: Instant) {
        let slot = &mut self.slots[slot_of(mix, self.config.shards)];
        let Some(members) = slot.mixes.remove(&mix) else {
            return;
        };
        for index in &members {
            if let Some(leg) = &mut self.legs[*index] {
                leg.suspend();
            }
        }
        // Half a frame before its slot, so that the number of frames in between is beyond doubt.
        let wakes_at = now + FRAME * frames.into() + FRAME / 2;
        self.dormant.timers.insert((wakes_at, mix));
        let dormant = DormantMix {
            members,
            since: now,
            wakes_at,
        };
        self.dormant.mixes.insert(mix, dormant);
    }

    /// Wakes the mix of the leg at `index`, if it is dormant.
    pub(super) fn wake_leg(&mut self, index: usize) {
        if let Some(leg) = &self.legs[index]
            && leg.is_dormant()
            && let Some(mix) = leg.route().mix()
        {
            self.wake_mix(mix, self.slot_due);
        }
    }

    /// Returns a dormant mix to its slot, with the clocks of its legs at `now`.
    pub(super) fn wake_mix(&mut self, mix: MixId, now: Instant) {
        let Some(dormant) = self.dormant.mixes.remove(&mix) else {
            return;
        };
        self.dormant.timers.remove(&(dormant.wakes_at, mix));
        let time = now
            .min(dormant.wakes_at)
            .saturating_duration_since(dormant.since);
        for index in &dormant.members {
            if let Some(leg) = &mut self.legs[*index] {
                leg.resume(time);
            }
        }
        self.slots[slot_of(mix, self.config.shards)]
            .mixes
            .insert(mix, dormant.members);
    }

    /// Wakes the mixes whose time is over.
    pub(super) fn wake_due_mixes(&mut self, now: Instant) {
        while let Some(&(at, mix)) = self.dormant.timers.first()
            && at <= now
        {
            self.wake_mix(mix, now);
        }
    }

    pub(super) fn wake_all_mixes(&mut self, now: Instant) {
        while let Some(&(_, mix)) = self.dormant.timers.first() {
            self.wake_mix(mix, now);
        }
    }
}
