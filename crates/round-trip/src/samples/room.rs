//! Samples of rooms and their participants.

use tandem_model::RoomSid;
use tandem_room::*;

use crate::{Sampler, fill, samples};

samples! { s,
    struct RoomInfo {
        sid, name, empty_timeout_s, departure_timeout_s, max_participants, created_at, metadata, participants,
        publishers, is_recorded,
    }
    struct ParticipantInfo { sid, identity, name, metadata, attributes, kind, joined_at, version, permissions, client, tracks }
    enum ParticipantKind { Standard, Sip, Agent, Egress, Stream }
    struct ClientFeatures { protocol, capabilities }
    struct Restrictions { is_muted, permissions }
    struct Permissions { can_subscribe, publishing, can_publish_data, can_update_metadata, can_receive_call_input, is_hidden }
    enum Publishing { All, Only(vec![s.any(), s.any()]), Forbidden }
    struct TrackInfo { id, name, kind, source, is_muted, width, height, features }
    enum TrackKind { Audio, Video }
    enum TrackSource { Unknown, Camera, Microphone, ScreenShare, ScreenShareAudio }
    struct TrackFeatures { encryption, audio }
    enum RemovalReason { DuplicateIdentity, ParticipantRemoved, RoomDeleted, BridgeEnded }

    type SavedRoom = {
        let sid: RoomSid = s.any();
        let job = |s: &mut Sampler| {
            fill!(s, JobRecord { id, room: sid.clone(), dispatch, kind, participant, progress, assignment, has_dialled })
        };
        fill!(s, SavedRoom { sid: sid.clone(), created_at, config, residency, dispatches, jobs: s.list(job), recordings, halted_recordings })
    };
    struct Dispatch { id, agent, created_at }
    enum JobKind { Room, Publisher, Participant }
    enum JobProgress { Waiting, Started, Leaving, Succeeded, Failed }
    struct Assignment { number, room, identity, worker, region }
    struct RecordingRequest { id, method, message: s.any::<Vec<u8>>().into(), key, call }
    enum Halt { Paused, Stopped }
    type HaltedRecordings = {
        let mut halted = Self::default();
        for (subject, halt) in s.any::<Vec<(String, Halt)>>() {
            halted.add(&subject, halt);
        }
        halted
    };
}
