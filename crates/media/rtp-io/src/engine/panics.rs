//! Confines a panic to the call (*leg*) that has caused it. `index` is a leg's position in `Engine::legs`.
//!
//! A failed leg stays in the engine's tables until its owner closes it, so these never change in the middle of a loop.
//! A panic outside the work of a leg or a mix may have broken those tables, and ends the thread.

use std::time::Instant;

use tandem_tasks::contain_panic;

use super::Engine;
use crate::config::LegConfig;
use crate::event::MediaEvent;
use crate::id::LegId;
use crate::leg::Leg;
use crate::mixer::Mixer;
use crate::ports::Reservation;

impl Engine {
    /// Opens the leg of a call, or a failed one if that panics.
    pub(super) fn open(
        &mut self,
        id: LegId,
        reservation: Reservation,
        config: &LegConfig,
        now: Instant,
    ) {
        let leg = contain_panic(|| Leg::new(id, reservation, config, &self.config, now));
        let leg = leg.unwrap_or_else(|| {
            self.events.media_event(config.cookie, MediaEvent::Failed);
            Leg::failed(id, config.cookie, now)
        });
        self.begin(leg);
    }

    /// Runs the work of one leg.
    pub(super) fn for_leg(&mut self, index: usize, work: impl FnOnce(&mut Self)) {
        if contain_panic(|| work(self)).is_none() {
            self.recover(index);
        }
    }

    /// Runs the work of a mix. A panic that no leg is known to have caused counts for all of them.
    pub(super) fn for_mix(&mut self, members: &[usize], work: impl FnOnce(&mut Self)) {
        if contain_panic(|| work(self)).is_some() {
            return;
        }
        // Its buffers and encoders are made again as they are needed.
        self.mixer = Mixer::default();
        let cause = members.iter().copied().find(|index| {
            let leg = self.legs[*index].as_deref();
            leg.is_some_and(|leg| leg.condition().was_interrupted())
        });
        match cause {
            Some(index) => self.recover(index),
            None => members.iter().for_each(|index| self.recover(*index)),
        }
    }

    #[cold]
    fn recover(&mut self, index: usize) {
        let Some(mut leg) = self.legs[index].take() else {
            return;
        };
        if leg.try_restart() {
            tracing::error!(leg = ?leg.id(), "a media leg has panicked, and continues with new codecs");
        } else if !leg.condition().has_failed() {
            tracing::error!(leg = ?leg.id(), "a media leg has panicked, and carries no audio any more");
            let now = Instant::now();
            self.leave_port(&leg, now);
            leg.fail(now);
            self.events_of(&leg)
                .media_event(leg.cookie(), MediaEvent::Failed);
        }
        self.legs[index] = Some(leg);
    }
}
