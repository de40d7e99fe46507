//! The side of a hosted room that leaves its node, or has come from another.
//!
//! In a planned move, the old node *hands over* the room and the next node *adopts* it. If a node is lost instead, a
//! participant opens the room again elsewhere. The new room is then the *heir* of the lost one, and inherits its
//! dispatches and jobs from the saved state that a caller or an agent brings.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{RoomName, Timestamp};
use tandem_room::{ParticipantInfo, SavedRoom};
use tokio::sync::watch;
use tokio::time::timeout;

use super::HostedRoom;
use crate::recordings::FormerRecordings;
use crate::{Checkpoint, ParticipantSink};

/// For this long, a room that a newcomer has opened still becomes the successor of a lost one. After that, its own
/// agents have a conversation, and those of the lost room have given up.
const MAX_AGE_OF_HEIR: Duration = Duration::from_secs(15);

/// Everything that a node needs to adopt a room.
pub(crate) struct MovingRoom {
    pub(crate) name: RoomName,
    pub(crate) saved: SavedRoom,
    /// The participants that are about to follow.
    pub(crate) participants: Vec<ParticipantInfo>,
    pub(crate) has_been_entered: bool,
    /// Whether a recorder was in the room.
    pub(crate) is_recorded: bool,
}

/// Counts the callers and streams that have yet to ask for their place in an adopted room.
///
/// All of them are admitted at once. Otherwise a near caller would wait in the new room for two more trips to a far
/// one, while that still talks in the old room.
#[derive(Clone)]
pub(crate) struct Gathering(watch::Sender<usize>);

impl Gathering {
    /// How long a caller waits for the others. It hears them on its old path meanwhile.
    pub(crate) const TIMEOUT: Duration = Duration::from_secs(1);

    /// Counts a caller, and waits for the others.
    pub(crate) async fn join(self) {
        self.0
            .send_modify(|missing| *missing = missing.saturating_sub(1));
        let mut missing = self.0.subscribe();
        let is_complete = timeout(Self::TIMEOUT, missing.wait_for(|missing| *missing == 0))
            .await
            .is_ok();
        if !is_complete {
            self.0.send_replace(0);
        }
    }
}

impl HostedRoom {
    pub(crate) fn save(&self) -> SavedRoom {
        self.state.save(self.residency.clone())
    }

    pub(crate) fn checkpoint(&self, participant: ParticipantInfo) -> Checkpoint {
        Checkpoint::new(&self.state, &self.residency, participant)
    }

    /// Tells the gateways to save their calls again, because the failover copy of each call contains [`Self::save`].
    pub(super) fn report_revision(&self) {
        for (participant, sink) in &self.sink_by_participant {
            if self.router.has_leg(participant) {
                sink.participant_updated();
            }
        }
    }

    /// Whether this room may continue a lost one: it is the younger of the two, and is at most `MAX_AGE_OF_HEIR` old.
    fn is_heir_of(&self, former: &SavedRoom, at: Timestamp) -> bool {
        let created_at = self.state.info().created_at;
        let age = Duration::from_nanos(at.unix_nanos.saturating_sub(created_at.unix_nanos));
        // A lost room from the future was created by a clock that is ahead of this one.
        let is_younger = created_at >= former.created_at || former.created_at > at;
        *self.state.sid() != former.sid && is_younger && age <= MAX_AGE_OF_HEIR
    }

    /// Continues the job of a lost room, which its agent has brought.
    pub(crate) fn inherit_from_agent(&mut self, former: &SavedRoom, at: Timestamp) {
        // A client may have opened this room anywhere, and the agent remembers a call that must stay in its regions.
        if self.is_heir_of(former, at) && !former.residency.is_restricted() {
            tracing::debug!(room = %self.state.sid(), former = %former.sid, "an agent brings its job from a lost room");
            self.update(|room| room.inherit_from_agent(former));
        }
    }

    /// Continues a room whose node was lost, with the state that one of its callers has brought.
    pub(crate) fn inherit(&mut self, former: &SavedRoom, at: Timestamp) {
        // Recordings are inherited even by a room that is no heir: a caller who has objected to a recording must not get
        // a new one, and one that must be recorded stays so.
        self.update(|room| room.inherit_recordings(former));
        if *self.state.sid() != former.sid {
            self.recordings.note_failover();
        }
        if !self.is_heir_of(former, at) {
            return;
        }
        // The agents of the lost room remember its calls, and must not meet a participant outside their regions.
        let Some(residency) = self.residency_with(&former.residency, None) else {
            return;
        };
        tracing::debug!(room = %self.state.sid(), former = %former.sid, "a room continues a lost one");
        self.bind(residency);
        self.update(|room| room.inherit(former));
    }

    /// Makes a new room, which has no observer yet, the continuation of `moving`.
    pub(crate) fn adopt(&mut self, moving: MovingRoom) {
        let participants = moving.participants;
        let callers = participants
            .iter()
            .filter(|participant| participant.kind.has_leg());
        self.gathering = Some(Gathering(watch::Sender::new(callers.count())));
        self.recordings = FormerRecordings::adopt(moving.is_recorded, &participants);
        self.residency = moving.saved.residency.clone();
        self.state.adopt(
            &moving.saved,
            participants,
            moving.has_been_entered,
            Instant::now(),
        );
    }

    pub(crate) fn gathering(&self) -> Option<Gathering> {
        self.gathering.clone()
    }

    /// Gives the room up. Its media still flows, but the next node reports its end.
    pub(crate) fn hand_over(&mut self) -> MovingRoom {
        self.update(|room| room.set_handed_over(true));
        MovingRoom {
            name: self.state.name().clone(),
            saved: self.save(),
            participants: self.state.followers(),
            has_been_entered: self.state.has_been_entered(),
            is_recorded: self.state.info().is_recorded,
        }
    }

    /// Stops the events for the participants that `follows` selects. Returns their sinks, to tell them of the move.
    pub(crate) fn take_followers(
        &mut self,
        follows: impl Fn(&ParticipantInfo) -> bool,
    ) -> Vec<(Arc<dyn ParticipantSink>, Checkpoint)> {
        let mut followers = Vec::new();
        for participant in self.state.participants() {
            if follows(&participant)
                && let Some(sink) = self.sink_by_participant.remove(&participant.sid)
            {
                followers.push((sink, self.checkpoint(participant)));
            }
        }
        followers
    }

    pub(crate) fn continues_recordings(&self) -> bool {
        self.recordings.are_continued()
    }
}
