//! Reports the beginnings and ends in a room to its observer.

use tandem_model::ParticipantSid;

use super::Room;
use crate::participant::Participant;
use crate::{Departure, Lifecycle, LifecycleEvent, Output, TrackInfo};

impl Room {
    /// Turns on [`Output::Lifecycle`] in a new room. Other rooms do not pay for the snapshots.
    pub fn observe(&mut self) {
        self.is_observed = true;
        self.report(|_| Lifecycle::Started);
    }

    /// Notes that the media of a client can flow. Only the first call has an effect.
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
        if self.participants[index].is_connected() {
            self.report(|room| {
                Lifecycle::Unpublished(room.participants[index].info(), track.clone())
            });
        }
    }

    pub(super) fn report_left(&mut self, participant: &Participant, reason: Departure) {
        self.report(|_| {
            if participant.is_connected() {
                Lifecycle::Left(participant.info(), reason)
            } else {
                Lifecycle::Aborted(participant.info(), reason)
            }
        });
    }

    pub(super) fn report(&mut self, change: impl FnOnce(&Self) -> Lifecycle) {
        if self.is_observed {
            let event = LifecycleEvent {
                room: self.info(),
                change: change(self),
            };
            self.outputs.push(Output::Lifecycle(Box::new(event)));
        }
    }
}
