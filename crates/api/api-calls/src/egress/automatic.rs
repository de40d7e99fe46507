//! Recordings without an API request. A *subject* is a room, call, participant or track that may be recorded.
//!
//! A room reports its new subjects, and a recording starts for each one that a setting asks for. A room that has come
//! from another process also reports the requests of API clients that were running there, and these are started again.

use prost::Message as _;
use tandem_api_base::endpoints::Endpoints;
use tandem_control_plane::Vault;
use tandem_model::{ReasonCode, attribute};
use tandem_recorder::{Layout, Recorder, RecordingError};
use tandem_rooms::{
    ECHO_ROOM, NewSubjects, ParticipantInfo, RecordingRequest, RoomInfo, RoomSnapshot, Rooms,
    Subject,
};
use tandem_telemetry::instruments;
use tandem_wire::livekit as wire;
use wire::auto_participant_egress::Options as AutoOptions;
use wire::participant_egress_request::Options as ParticipantOptions;

use super::config::{CallLayout, RecordingsConfig};
use super::from_wire::Plan;
use super::requested::plan_again;
use super::requesters::Requesters;
use super::start_request::{Destination, automatic_plan};

/// Starts the recordings that calls and the settings of rooms request.
pub(super) struct Automatic {
    pub(super) config: RecordingsConfig,
    pub(super) recorder: Recorder,
    pub(super) rooms: Rooms,
    pub(super) vault: Vault,
    pub(super) endpoints: Endpoints,
    pub(super) requesters: Requesters,
}

impl Automatic {
    pub(super) async fn run(self, stop: impl Future<Output = ()>) {
        tokio::pin!(stop);
        loop {
            let names = tokio::select! {
                names = self.rooms.with_subjects().take() => names,
                () = &mut stop => return,
            };
            for new in names
                .iter()
                .filter_map(|name| self.rooms.take_new_subjects(name))
            {
                self.start(&new);
            }
        }
    }

    fn start(&self, new: &NewSubjects) {
        let egress = self.egress(new).unwrap_or_default();
        for subject in &new.subjects {
            if let Some(plan) = self.plan(&new.room, &egress, subject) {
                self.start_plan(plan, new, None);
            }
        }
        for kept in &new.interrupted {
            match plan_again(kept, &new.room) {
                Ok(plan) => self.start_plan(plan, new, Some(kept)),
                // The room repeats the request while participants may be on their way, and then tells its calls.
                Err(error) => {
                    tracing::debug!(room = %new.room.info.sid, code = ?error.code, "a recording of the former node cannot go on now")
                }
            }
        }
    }

    /// `kept` is the request of an API client, if the recording continues one of the room's former node.
    fn start_plan(&self, plan: Plan, new: &NewSubjects, kept: Option<&RecordingRequest>) {
        let room = &new.room.info;
        let mut request = plan.lenient();
        request.is_continuation = new.is_continuation || kept.is_some();
        self.endpoints.replace_forbidden(&mut request);
        match (self.recorder.start(request, kept.cloned()), kept) {
            (Ok(id), Some(kept)) => self.requesters.add(id, &kept.key),
            // The room may have ended since it reported the subject.
            (Ok(_) | Err(RecordingError::NoRoom), _) => {}
            (Err(RecordingError::Limit(_)), _) => self
                .rooms
                .report_fault(&room.name, ReasonCode::RecordingLimit),
            (Err(error), Some(_)) => {
                tracing::debug!(room = %room.sid, %error, "an interrupted recording is tried again");
            }
            (Err(error), None) => {
                report(room, &error);
                self.rooms
                    .report_fault(&room.name, ReasonCode::RecordingInterrupted);
            }
        }
    }

    /// The room's settings for automatic recordings, which are stored encrypted. `None` if it has none, or they cannot
    /// be read.
    fn egress(&self, new: &NewSubjects) -> Option<wire::RoomEgress> {
        let room = &new.room.info;
        let octets = self
            .vault
            .open_room_egress(new.egress.as_ref()?)
            .inspect_err(|error| report(room, error))
            .ok()?;
        wire::RoomEgress::decode(&*octets)
            .inspect_err(|error| report(room, error))
            .ok()
    }

    /// `None` if no setting asks for a recording of the subject.
    fn plan(
        &self,
        room: &RoomSnapshot,
        egress: &wire::RoomEgress,
        subject: &Subject,
    ) -> Option<Plan> {
        let find = |sid| {
            room.participants
                .iter()
                .find(|participant| &participant.sid == sid)
        };
        let has_speakers = self.config.layout == CallLayout::Speakers;
        Some(match subject {
            Subject::Room if let Some(request) = &egress.room_egress => {
                automatic_plan(room, request)
            }
            Subject::Room => Plan::of_room(&room.info, egress.room.as_ref()?),
            Subject::Participant(sid) if let Some(config) = &egress.participant_egress => {
                let mut plan = Plan::of_participant(
                    &room.info,
                    find(sid)?,
                    &wire::ParticipantEgressRequest::default(),
                );
                Destination::from(config).apply(&mut plan);
                plan
            }
            Subject::Track(sid, track) if let Some(config) = &egress.track_egress => {
                let mut plan = Plan::of_track(
                    &room.info,
                    find(sid)?,
                    track,
                    &wire::TrackEgressRequest::default(),
                );
                Destination::from(config).apply(&mut plan);
                plan
            }
            Subject::Participant(sid) => {
                let wire::AutoParticipantEgress {
                    file_outputs,
                    segment_outputs,
                    options,
                } = egress.participant.clone()?;
                let request = wire::ParticipantEgressRequest {
                    options: options.map(participant_options),
                    file_outputs,
                    segment_outputs,
                    ..Default::default()
                };
                Plan::of_participant(&room.info, find(sid)?, &request)
            }
            Subject::Track(sid, track) => {
                let output = Some(wire::track_egress_request::Output::File(
                    egress.tracks.clone()?,
                ));
                let request = wire::TrackEgressRequest {
                    output,
                    ..Default::default()
                };
                Plan::of_track(&room.info, find(sid)?, track, &request)
            }
            Subject::Call(sid) if !has_speakers => self.plan_call(room, find(sid)?, subject),
            Subject::CallSpeaker(sid) if has_speakers => self.plan_call(room, find(sid)?, subject),
            Subject::Call(_) | Subject::CallSpeaker(_) | Subject::RecordedCaller(_) => return None,
        })
    }

    /// The names of these files have ids only, because rooms and identities contain phone numbers.
    fn plan_call(
        &self,
        room: &RoomSnapshot,
        participant: &ParticipantInfo,
        subject: &Subject,
    ) -> Plan {
        let sid = participant.sid.clone();
        let template = match self.config.layout {
            CallLayout::Stereo | CallLayout::Mix => "{date}/{call_id}".to_owned(),
            CallLayout::Speakers => format!("{{date}}/{{room_id}}-{sid}"),
        };
        // Callers in the room `echo` do not hear each other.
        let layout = match (self.config.layout, room.info.name.as_str() == ECHO_ROOM) {
            (CallLayout::Stereo, false) => Layout::ParticipantLeft(sid),
            (CallLayout::Stereo, true) => Layout::OnlyLeft(sid),
            (CallLayout::Mix, false) => Layout::Mix,
            (CallLayout::Mix, true) | (CallLayout::Speakers, _) => Layout::Participant(sid),
        };
        let hertz = match self.config.layout {
            CallLayout::Stereo | CallLayout::Mix => codec_rate(participant),
            // Agents have no codec of their own here, and are recorded as the phones hear them.
            CallLayout::Speakers => room.participants.iter().filter_map(codec_rate).max(),
        };
        let mut plan = Plan::new(&room.info, subject.clone(), layout, &template).about(participant);
        plan.request.format = self.config.format;
        plan.request.sample_rate = self.config.recorder.call_rate(hertz);
        plan
    }
}

/// In hertz; `None` unless the participant is a phone whose codec is agreed.
fn codec_rate(participant: &ParticipantInfo) -> Option<u32> {
    participant
        .attributes
        .get(attribute::SAMPLE_RATE)?
        .parse()
        .ok()
}

fn participant_options(options: AutoOptions) -> ParticipantOptions {
    match options {
        AutoOptions::Preset(preset) => ParticipantOptions::Preset(preset),
        AutoOptions::Advanced(advanced) => ParticipantOptions::Advanced(advanced),
    }
}

fn report(room: &RoomInfo, error: &dyn std::error::Error) {
    instruments::recording_fault("start");
    tracing::error!(room = %room.sid, %error, "a recording was not started");
}
