//! Sleeps through empty slots. A busy thread runs every slot instead, so that commands and packets need not wake it.
//!
//! A *slot* is 5 ms of the thread's cycle of 20 ms. It is empty if no call (*leg*) is processed in it.

use std::os::fd::AsFd as _;
use std::time::Instant;

use nix::sys::epoll::EpollEvent;

use super::{Engine, SLOTS};
use crate::tick_clock::TickClock;

impl Engine {
    /// Sleeps until a slot has legs. Handles the commands and packets that arrive meanwhile. Returns the slot to run in
    /// place of `next`.
    pub(super) fn skip_empty_slots(
        &mut self,
        mut next: usize,
        clock: &mut TickClock,
        ready: &mut [EpollEvent],
    ) -> usize {
        loop {
            let now = Instant::now();
            if self.activity.is_busy(now) || !self.handover.is_idle() || self.stops_by.is_some() {
                return next;
            }
            let sockets = self.table.epoll.0.as_fd();
            let empty =
                match (0..SLOTS).find(|ahead| !self.slots[(next + ahead) % SLOTS].is_empty()) {
                    Some(0) => return next,
                    Some(empty) => empty,
                    None => {
                        let sweep_at = (!self.table.is_empty()).then_some(self.sweep_at);
                        let wakes_at = self.dormant.next_timeout();
                        let due = sweep_at.into_iter().chain(wakes_at).min();
                        self.commands.wait(sockets, due.map(|due| due - now));
                        // The slot of an overdue mix is late, which reveals a pause of the process.
                        let now = Instant::now();
                        clock.restart(wakes_at.map_or(now, |at| at.min(now)));
                        return next;
                    }
                };
            let may_read = self
                .commands
                .wait(sockets, Some(clock.wait_after(empty, now)));
            let now = Instant::now();
            // If the slot is due, the process may have been paused. Commands and packets then wait until the slot has
            // checked that.
            let is_early = !clock.wait_after(empty, now).is_zero();
            next = (next + clock.skip(empty, now)) % SLOTS;
            if !is_early {
                return next;
            }
            self.take_commands(now);
            if may_read {
                // `true`: the packets have woken this thread, so their time of arrival is known.
                self.read(ready, true);
            }
            self.flush();
        }
    }
}
