//! Sleeps through empty slots. A busy thread runs every slot instead, so that commands and packets need not wake it.

use std::os::fd::AsFd as _;
use std::time::{Duration, Instant};

use nix::sys::epoll::EpollEvent;

use super::{Engine, SLOTS};
use crate::command::Command;
use crate::tick_clock::{SLOT, TickClock};

/// After a command or a packet, a busy thread runs every slot for this long.
const ACTIVE_TIME: Duration = Duration::from_millis(25);
/// A thread with more legs is busy. Waking for each of their packets would cost more than running every slot.
const FEW_LEGS: usize = 2;
/// A thread that finds more commands at once is busy. One call takes about six.
const FEW_COMMANDS: usize = 16;

impl Engine {
    /// Sleeps until a slot has legs, or a command arrives. Reads the packets that arrive meanwhile. Returns the slot to run
    /// in place of `next`.
    pub(super) fn skip_empty_slots(
        &mut self,
        mut next: usize,
        clock: &mut TickClock,
        ready: &mut [EpollEvent],
    ) -> usize {
        loop {
            let now = Instant::now();
            if now < self.active_until || !self.handover.is_idle() || self.stops_by.is_some() {
                return next;
            }
            let sockets = [self.table.epoll.0.as_fd()];
            let empty =
                match (0..SLOTS).find(|ahead| !self.slots[(next + ahead) % SLOTS].is_empty()) {
                    Some(0) => return next,
                    Some(empty) => empty,
                    None => {
                        let timeout = (!self.table.is_empty()).then(|| self.sweep_at - now);
                        self.commands.wait(sockets, timeout);
                        clock.restart(Instant::now());
                        return next;
                    }
                };
            let [may_read] = self
                .commands
                .wait(sockets, Some(clock.wait_after(empty, now)));
            let now = Instant::now();
            // A late thread may have been paused, which only its next slot can tell.
            let is_early = !clock.wait_after(empty, now).is_zero();
            next = (next + clock.skip(empty, now)) % SLOTS;
            if !(may_read && is_early && self.read(ready, true)) {
                return next;
            }
            self.unsent.flush();
        }
    }

    pub(super) fn note_packet(&mut self, now: Instant) {
        if self.index_by_leg.len() > FEW_LEGS {
            self.active_until = now + ACTIVE_TIME;
        }
    }

    /// `earlier` commands were taken together with this one.
    pub(super) fn note_command(&mut self, command: &Command, earlier: usize, now: Instant) {
        if earlier >= FEW_COMMANDS || self.index_by_leg.len() > FEW_LEGS {
            self.active_until = now + ACTIVE_TIME;
        } else if !matches!(command, Command::Relayed(..)) {
            // The other commands of its call follow at once.
            self.active_until = self.active_until.max(now + SLOT);
        }
    }
}
