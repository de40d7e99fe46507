//! Beginnings and ends of a room, its participants and their tracks, for observers outside the room.

use tandem_model::ParticipantSid;

use crate::participant::Participant;
use crate::{Departure, Output, ParticipantInfo, Room, RoomInfo, TrackInfo};

/// A change, with the room as it is afterwards.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LifecycleEvent {
    pub room: RoomInfo,
    pub change: Lifecycle,
}

/// A beginning or an end. They are nested: tracks end before their participant, and participants before their room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Lifecycle {
    Started,
    /// The participant's media can flow.
    Joined(ParticipantInfo),
    Published(ParticipantInfo, TrackInfo),
    Unpublished(ParticipantInfo, TrackInfo),
    Left(ParticipantInfo, Departure),
    /// A client has left before its media could flow. No other event mentions it.
    Aborted(ParticipantInfo, Departure),
    Finished(EndReason),
}

/// Why a room has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EndReason {
    /// An API client deleted the room.
    Deleted,
    /// The room was empty for its timeout.
    Idle,
}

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

    pub(crate) fn set_connected_at(&mut self, index: usize) {
        if !std::mem::replace(&mut self.participants[index].is_connected, true) {
            self.report(|room| Lifecycle::Joined(room.participants[index].info()));
            for position in 0..self.participants[index].tracks.len() {
                self.report_published(index, position);
            }
            self.notify_subscribed();
        }
    }

    pub(crate) fn report_published(&mut self, index: usize, position: usize) {
        if self.participants[index].is_connected {
            self.report(|room| {
                let publisher = &room.participants[index];
                Lifecycle::Published(publisher.info(), publisher.tracks[position].info.clone())
            });
        }
    }

    pub(crate) fn report_unpublished(&mut self, index: usize, track: &TrackInfo) {
        if self.participants[index].is_connected {
            self.report(|room| {
                Lifecycle::Unpublished(room.participants[index].info(), track.clone())
            });
        }
    }

    pub(crate) fn report_left(&mut self, participant: &Participant, reason: Departure) {
        self.report(|_| {
            if participant.is_connected {
                Lifecycle::Left(participant.info(), reason)
            } else {
                Lifecycle::Aborted(participant.info(), reason)
            }
        });
    }

    pub(crate) fn report(&mut self, change: impl FnOnce(&Self) -> Lifecycle) {
        if self.is_observed {
            let event = LifecycleEvent {
                room: self.info(),
                change: change(self),
            };
            self.outputs.push(Output::Lifecycle(Box::new(event)));
        }
    }
}
