//! A room that changes its node.
//!
//! In a planned move, the old node *hands over* the room and the new node *adopts* it. The room stays the same
//! instance, with the same sid, and keeps the places of its participants until they have followed.
//!
//! After the loss of its node, the room is opened again as a new instance. That *inherits* the settings and jobs from
//! the saved state that a returning participant brings. The former node reports the end of the old instance when it is
//! back.

use std::time::Instant;

use tandem_model::{Attributes, JobId, ParticipantSid, Residency, attribute};

use super::Room;
use crate::participant::Participant;
use crate::{
    Departure, JobRecord, Lifecycle, Notification, ParticipantInfo, ParticipantKind, RemovalReason,
    SavedParticipant, SavedRoom, TrackInfo,
};

impl Room {
    /// The state from which another node continues this room.
    #[must_use]
    pub fn save(&self, residency: Residency) -> SavedRoom {
        SavedRoom {
            sid: self.sid.clone(),
            created_at: self.created_at,
            config: self.config_without_agents(),
            residency,
            dispatches: self.dispatches.all().to_vec(),
            jobs: self.dispatches.jobs().to_vec(),
            recordings: self.save_requests(),
            halted_recordings: self.save_halts(),
        }
    }

    /// The state with which a caller joins again. `None` if it has left.
    #[must_use]
    pub fn save_participant(&self, sid: &ParticipantSid) -> Option<SavedParticipant> {
        let participant = &self.participants[self.position(sid)?];
        Some(SavedParticipant {
            name: participant.profile().name.clone(),
            metadata: participant.profile().metadata.clone(),
            restrictions: participant.restrictions(),
            version: participant.version(),
        })
    }

    /// Increases with each change of [`Self::save`], and when two calls are bridged.
    #[must_use]
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Stores the record of a job, in place of an earlier one.
    pub fn keep_job(&mut self, job: JobRecord) {
        if self.dispatches.keep_job(job) {
            self.revision += 1;
        }
    }

    /// Deletes the record of a job that is no longer needed.
    pub fn forget_job(&mut self, id: &JobId) {
        self.dispatches.forget_job(id);
        self.revision += 1;
    }

    /// The records of the room's jobs.
    #[must_use]
    pub fn jobs(&self) -> &[JobRecord] {
        self.dispatches.jobs()
    }

    /// Whether an agent may join. Its token names its `job`, the `number` of the assignment, and the sid of the
    /// instance that made the assignment. An agent that another instance has assigned may join only if its job has come
    /// here, and has neither ended nor gone to another agent.
    #[must_use]
    pub fn admits_agent(&self, job: &str, number: u64, assigned_in: &str) -> bool {
        let jobs = self.jobs().iter();
        let open = jobs.filter(|record| record.id.as_str() == job && !record.has_ended());
        self.sid.as_str() == assigned_in
            || open
                .filter_map(|record| record.assignment.as_ref())
                .any(|last| u64::from(last.number) == number && last.room.as_str() == assigned_in)
    }

    /// Takes the dispatches and jobs of an earlier instance whose node was lost. Each returning phone brings the saved
    /// state of that instance. Only the first one counts, because later ones may bring dispatches that have been
    /// withdrawn since.
    pub fn inherit(&mut self, former: &SavedRoom) {
        if self.sid == former.sid || self.predecessor.as_ref() == Some(&former.sid) {
            return;
        }
        self.predecessor = Some(former.sid.clone());
        self.dispatches.inherit(&former.dispatches, &former.jobs);
        self.revision += 1;
    }

    /// Takes the dispatch and the job that a returning agent brings. They count only if no caller has brought the whole
    /// state of the lost room, as when all its participants were WebRTC clients.
    pub fn inherit_from_agent(&mut self, former: &SavedRoom) {
        if self.predecessor.is_none() {
            self.dispatches.inherit(&former.dispatches, &former.jobs);
            self.revision += 1;
        }
    }

    /// Makes a new room the continuation of one that another node has handed over. Call it before [`Self::observe`].
    pub fn adopt(
        &mut self,
        saved: &SavedRoom,
        participants: Vec<ParticipantInfo>,
        has_been_entered: bool,
        now: Instant,
    ) {
        self.dispatches.adopt(&saved.dispatches, &saved.jobs);
        self.merge_recordings(saved);
        self.has_been_entered = has_been_entered;
        self.is_adopted = true;
        for participant in participants {
            if !participant.kind.is_dependent() {
                self.empty_since = None;
            }
            self.arrivals.expect(participant, now);
        }
    }

    /// Whether a participant other than an agent or a recorder has ever joined.
    #[must_use]
    pub fn has_been_entered(&self) -> bool {
        self.has_been_entered
    }

    /// The participants whose places the next node must keep: those whose join has been reported as a lifecycle event,
    /// without recorders.
    #[must_use]
    pub fn followers(&self) -> Vec<ParticipantInfo> {
        let is_known =
            |one: &&Participant| one.is_connected() || self.arrivals.is_connecting(one.sid());
        let present = self.participants.iter().filter(is_known);
        present
            .filter(|one| !one.is_recorder())
            .map(Participant::info)
            .chain(self.arrivals.expected().cloned())
            .collect()
    }

    /// Sets whether another node continues this room. If so, its end and the departures from it count as moves.
    pub fn set_handed_over(&mut self, is_handed_over: bool) {
        self.is_handed_over = is_handed_over;
    }

    /// The sid that a joining participant has had, if the room has kept its place.
    #[must_use]
    pub fn expected_sid(
        &self,
        identity: &str,
        kind: ParticipantKind,
        attributes: &Attributes,
    ) -> Option<&ParticipantSid> {
        Some(&self.arrivals.find(identity, kind, attributes)?.sid)
    }

    /// Whether a participant is still on its way from another node.
    #[must_use]
    pub fn is_gathering(&self) -> bool {
        self.arrivals.expected().next().is_some()
    }

    /// Whether [`Self::handle_timeout`] would give up an expected participant.
    #[must_use]
    pub fn has_overdue_arrival(&self, now: Instant) -> bool {
        self.arrivals.has_overdue(now)
    }

    /// The expected participants that keep the room open, and count towards its maximum.
    pub(super) fn expected_people(&self) -> impl Iterator<Item = &ParticipantInfo> {
        self.arrivals
            .expected()
            .filter(|one| !one.kind.is_dependent())
    }

    /// Removes a caller whose call another gateway has taken over, and keeps its place. The agent must neither take
    /// that for a hang-up, nor lose its room before the new gateway has entered.
    pub(super) fn await_return(&mut self, index: usize, now: Instant) {
        self.arrivals.expect(self.participants[index].info(), now);
        let participant = self.take(index);
        self.show_left(&participant, Departure::Rejoining);
    }

    /// Keeps the place of a callee whose call another gateway now dials, and that joins at once. Only the former gateway
    /// learns of that.
    pub fn vacate(&mut self, callee: &ParticipantSid, now: Instant) {
        let Some(index) = self.position(callee) else {
            return;
        };
        self.arrivals.expect(self.participants[index].info(), now);
        let former = self.take(index).into_profile();
        let removed = Notification::Removed {
            reason: RemovalReason::DuplicateIdentity,
            attributes: former.attributes,
        };
        self.outputs.notify(former.sid, removed);
    }

    pub(super) fn give_up_overdue(&mut self, now: Instant) {
        for missing in self.arrivals.take_overdue(now) {
            self.report_missing(&missing, Departure::Lost);
            if missing.kind == ParticipantKind::Sip {
                let bridge = missing.attributes.get(attribute::BRIDGE_ID);
                self.end_bridge_if_alone(bridge.map(|id| &**id));
            }
        }
    }

    /// Tells the observer about the participants that another node has reported, so that it reports their ends.
    pub(super) fn report_expected(&mut self) {
        for expected in self.arrivals.expected().cloned().collect::<Vec<_>>() {
            self.report(|_| Lifecycle::Joined(expected.clone()));
            for track in lasting_tracks(&expected) {
                self.report(|_| Lifecycle::Published(expected.clone(), track.clone()));
            }
        }
    }

    pub(super) fn report_missing(&mut self, missing: &ParticipantInfo, reason: Departure) {
        for track in lasting_tracks(missing) {
            self.report(|_| Lifecycle::Unpublished(missing.clone(), track.clone()));
        }
        self.report(|_| Lifecycle::Left(missing.clone(), reason));
    }

    /// Whether a beginning or an end only means that its subject changes the node.
    pub(super) fn is_move(&self, change: &Lifecycle) -> bool {
        let arrives = |one: &ParticipantInfo| {
            self.arrivals.expects(&one.sid) || self.arrivals.is_connecting(&one.sid)
        };
        match change {
            Lifecycle::Started => self.is_adopted,
            Lifecycle::Joined(one) => arrives(one),
            Lifecycle::Published(one, _) => one.kind.has_leg() && arrives(one),
            Lifecycle::Unpublished(one, _) => one.kind.has_leg() && self.is_handed_over,
            Lifecycle::Left(one, _) => one.kind != ParticipantKind::Egress && self.is_handed_over,
            Lifecycle::Aborted(..) => false,
            Lifecycle::Finished(_) => self.is_handed_over,
        }
    }
}

/// The tracks that keep their ids in a move. Clients publish theirs anew.
fn lasting_tracks(participant: &ParticipantInfo) -> &[TrackInfo] {
    if participant.kind.has_leg() {
        &participant.tracks
    } else {
        &[]
    }
}
