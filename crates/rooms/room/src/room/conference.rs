//! Conferences of TwiML.
//!
//! The *members* are the calls with a [`ConferenceRole`]. The room keeps no state of its own for them: each member has a copy
//! of the [`ConferenceStatus`] in its attributes, from which its gateway plays music and beeps, and sends status callbacks. So a
//! conference goes on in any room that its calls enter again after a failure.

use tandem_model::{ConferenceEventKind, ConferenceRole, ConferenceState, ConferenceStatus};

use super::Room;
use crate::Halt;
use crate::participant::Participant;

/// A call in a conference that has not ended.
struct Member {
    index: usize,
    call: Box<str>,
    role: ConferenceRole,
    status: ConferenceStatus,
}

impl Room {
    /// Admits a participant that has just joined the room to the conference, if it has a role.
    pub(super) fn join_conference(&mut self, index: usize) {
        let joiner = &self.participants[index];
        let Some((call, role)) = joiner.call_id().zip(joiner.conference_role()) else {
            return;
        };
        let call = Box::<str>::from(call);
        let is_new = joiner.conference_status().is_none();
        let mut members = self.conference_members();
        // After a failure, the copies may differ.
        let newest = members
            .iter()
            .map(|member| &member.status)
            .max_by_key(|status| (status.state == ConferenceState::Started, status.sequence()));
        let mut status = newest
            .cloned()
            .unwrap_or_else(|| ConferenceStatus::new(&call));

        if is_new {
            let limits = members.iter().map(|member| member.role.max_participants);
            if members.len() >= limits.fold(role.max_participants, u32::min) as usize {
                status.state = ConferenceState::Full;
                return self.show_conference(index, &status);
            }
            status.push(ConferenceEventKind::Join, &call);
            members.push(Member {
                index,
                call: call.clone(),
                role,
                status: ConferenceStatus::new(&call),
            });
        }
        let can_start = members.len() > 1 && members.iter().any(|member| member.role.starts);
        if can_start && status.state == ConferenceState::Waiting {
            status.state = ConferenceState::Started;
            status.push(ConferenceEventKind::Start, &call);
        }
        if is_new && role.beeps_on_enter && status.state == ConferenceState::Started {
            status.push(ConferenceEventKind::Beep, &call);
        }
        self.update_conference(&members, status);
    }

    /// Tells the other members that a call has left for good, which may end the conference.
    pub(super) fn leave_conference(&mut self, participant: &Participant) {
        let Some(leaver) = Member::of(0, participant) else {
            return;
        };
        let members = self.conference_members();
        let mut status = leaver.status;
        let is_paused = status.is_recorder && participant.has_halt(Halt::Paused);
        let mut events = vec![(ConferenceEventKind::Leave, &leaver.call)];
        if leaver.role.ends {
            status.state = ConferenceState::Ended;
            events.extend(
                members
                    .iter()
                    .map(|one| (ConferenceEventKind::Leave, &one.call)),
            );
            events.push((ConferenceEventKind::End, &leaver.call));
        }
        // The reporter's gateway has sent these itself, and its successor must not repeat them.
        if status.is_reporter {
            events.clear();
        }
        if leaver.role.beeps_on_exit && status.state == ConferenceState::Started {
            events.push((ConferenceEventKind::Beep, &leaver.call));
        }
        for (kind, call) in events {
            status.push(kind, call);
        }
        // The call that records the conference from now on must begin paused too.
        if is_paused && let Some(successor) = members.iter().find(|one| one.role.can_record) {
            self.set_halt_of_call(successor.index, Halt::Paused, true);
        }
        self.update_conference(&members, status);
    }

    fn conference_members(&self) -> Vec<Member> {
        self.participants
            .iter()
            .enumerate()
            .filter_map(|(index, participant)| Member::of(index, participant))
            .collect()
    }

    /// Gives all members the status, and their duties.
    fn update_conference(&mut self, members: &[Member], mut status: ConferenceStatus) {
        let reporter = elect(
            members,
            |one| one.status.is_reporter,
            |one| one.role.can_report,
        );
        let recorder = elect(
            members,
            |one| one.status.is_recorder,
            |one| one.role.can_record,
        );
        status.size = u32::try_from(members.len()).unwrap_or(u32::MAX);
        for member in members {
            status.is_reporter = reporter == Some(member.index);
            status.is_recorder = recorder == Some(member.index);
            self.show_conference(member.index, &status);
        }
    }

    fn show_conference(&mut self, index: usize, status: &ConferenceStatus) {
        let attributes = status.to_attributes();
        let changes = attributes.each_ref().map(|(name, value)| (*name, &**value));
        self.save_attributes(index, &changes);
    }
}

impl Member {
    fn of(index: usize, participant: &Participant) -> Option<Self> {
        let status = participant.conference_status()?;
        Some(Self {
            index,
            call: participant.call_id()?.into(),
            role: participant.conference_role()?,
            status: Some(status).filter(|status| status.state.is_member())?,
        })
    }
}

/// The index of the member that keeps a duty, or else of the first that can take it.
fn elect(
    members: &[Member],
    has: fn(&&Member) -> bool,
    can: fn(&&Member) -> bool,
) -> Option<usize> {
    let elected = members
        .iter()
        .find(has)
        .or_else(|| members.iter().find(can));
    elected.map(|member| member.index)
}
