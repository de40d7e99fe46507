//! Reports the beginnings and ends in a room to its observer.
//!
//! The *observer* is the receiver of `Output::Lifecycle`, and turns these events into webhooks. It learns of a
//! participant only when the participant's media can flow.

use tandem_model::ParticipantSid;

use super::Room;
use crate::participant::Participant;
use crate::{Departure, Lifecycle, LifecycleEvent, Output, TrackInfo};

impl Room {
    /// Turns on [`Output::Lifecycle`] in a new room. Other rooms do not pay for the snapshots.
    pub fn observe(&mut self) {
        self.is_observed = true;
        self.report(|_| Lifecycle::Started);
        self.report_expected();
    }

    /// Notes that the media of a client can flow. Repeating this has no effect.
    pub fn set_connected(&mut self, participant: &ParticipantSid) {
        if let Some(index) = self.position(participant) {
            self.set_connected_at(index);
        }
    }

    pub(super) fn set_connected_at(&mut self, index: usize) {
        if self.participants[index].set_connected() {
            self.report(|room| Lifecycle::Joined(room.participants[index].info()));
            // Tracks that were published before are reported now, so that they follow their participant.
            for position in 0..self.participants[index].tracks().len() {
                self.report_published(index, position);
            }
            self.arrivals.finish(self.participants[index].sid());
            self.notify_subscribed();
        }
    }

    pub(super) fn report_published(&mut self, index: usize, position: usize) {
        if self.participants[index].is_connected() {
            self.report(|room| {
                let publisher = &room.participants[index];
                Lifecycle::Published(publisher.info(), publisher.tracks()[position].info.clone())
            });
        }
    }

    pub(super) fn report_unpublished(&mut self, index: usize, track: &TrackInfo) {
        let publisher = &self.participants[index];
        // A caller that is expected back keeps its track.
        if publisher.is_connected() && !self.arrivals.expects(publisher.sid()) {
            self.report(|room| {
                Lifecycle::Unpublished(room.participants[index].info(), track.clone())
            });
        }
    }

    pub(super) fn report_left(&mut self, participant: &Participant, reason: Departure) {
        // The former node of the room has reported that an arriving participant has joined.
        let has_joined =
            participant.is_connected() || self.arrivals.is_connecting(participant.sid());
        self.arrivals.finish(participant.sid());
        self.report(|_| {
            if has_joined {
                Lifecycle::Left(participant.info(), reason)
            } else {
                Lifecycle::Aborted(participant.info(), reason)
            }
        });
    }

    pub(super) fn report(&mut self, change: impl FnOnce(&Self) -> Lifecycle) {
        if self.is_observed {
            let change = change(self);
            let event = LifecycleEvent {
                room: self.info(),
                is_move: self.is_move(&change),
                change,
            };
            self.outputs.push(Output::Lifecycle(Box::new(event)));
        }
    }
}
