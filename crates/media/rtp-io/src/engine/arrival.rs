//! Audio that does not wait for the slot of its mix: packets for tracks, and the frames of direct paths.
//!
//! A *mix* is the calls (*legs*) of one room, and is processed every 20 ms, in one *slot* of 5 ms. On a *direct path* a
//! listener has only one speaker, whose frames it is sent as they arrive; see `crate::direct`.

use std::time::Instant;

use super::Engine;
use crate::LegId;
use crate::leg::Leg;
use crate::relay::RelayedFrame;
use crate::tick_clock::TickClock;

impl Engine {
    /// Sleeps until the next slot, except to pass on the audio that other threads have received.
    pub(super) fn rest_until_slot(&mut self, clock: &TickClock) {
        loop {
            let rest = clock.wait(Instant::now());
            if rest.is_zero() || !self.commands.rest(rest) {
                return;
            }
            let began = Instant::now();
            // The slot is due. The process may have been paused meanwhile, so commands wait until the slot has checked
            // that.
            if clock.wait(began).is_zero() {
                return;
            }
            // The sockets are left to the slot. Otherwise this thread and that of WebRTC would wake each other for every packet.
            self.take_commands(began);
            self.flush();
            self.count_busy(began);
        }
    }

    /// Handles a frame of another node, or of a client's track.
    pub(super) fn receive_relayed(&mut self, id: LegId, arrived: &RelayedFrame, now: Instant) {
        let Some(index) = self.index_by_leg.get(&id).copied() else {
            return;
        };
        self.for_leg(index, |engine| {
            if let Some(leg) = &mut engine.legs[index] {
                leg.receive_relayed(arrived, now);
            }
            engine.pass_on(index, arrived.at);
        });
    }

    /// Called after a packet has arrived for the leg at `index`. On a direct path, sends the frames that are now in
    /// order to the leg's listener.
    pub(super) fn pass_on(&mut self, index: usize, now: Instant) {
        let Some(speaker) = &mut self.legs[index] else {
            return;
        };
        if speaker.has_sinks() {
            self.fed_sinks.push(index);
        }
        if !speaker.is_direct() {
            return;
        }
        let Some(listener) = speaker.direct_listener() else {
            return speaker.send_arrived(None, now);
        };
        // The listener may have left since the last slot.
        if let Some(other) = self.index_by_leg.get(&listener).copied()
            && let Ok([Some(speaker), Some(listener)]) = self.legs.get_disjoint_mut([index, other])
            && speaker.route().mix() == listener.route().mix()
        {
            speaker.send_arrived(Some(listener), now);
            if listener.has_sinks() {
                self.fed_sinks.push(other);
            }
            if speaker.has_waiting_frames() {
                self.gaps.push(index);
            }
        }
    }

    /// Gives up the missing frames that have become overdue. At the next packet, their replacements might be too late for
    /// the phone.
    pub(super) fn close_gaps(&mut self, now: Instant) {
        let mut gaps = std::mem::take(&mut self.gaps);
        gaps.sort_unstable();
        gaps.dedup();
        for index in gaps {
            self.for_leg(index, |engine| engine.pass_on(index, now));
        }
    }

    /// Sends the collected packets, and wakes the readers of tracks, streams and taps.
    pub(super) fn flush(&mut self) {
        self.unsent.flush();
        let mut fed_sinks = std::mem::take(&mut self.fed_sinks);
        for index in fed_sinks.drain(..) {
            self.with_index(index, Leg::flush_sinks);
        }
        self.fed_sinks = fed_sinks;
    }
}
