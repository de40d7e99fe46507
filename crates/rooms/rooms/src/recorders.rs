//! Passes the decoded audio of a room's tracks to its recorders.
//!
//! Each audio track has a *leg* in the media engine, and a `Connection` passes the frames of that leg to all recorders.
//! The *subject* of a recorder is the part of the room that it records. The recording ends when that part is gone.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use arc_swap::ArcSwap;
use tandem_model::{ParticipantSid, TrackId};
use tandem_room::{ParticipantKind, Room, Subject};
use tandem_rtp_io::{LegId, VoiceSink};

use crate::router::MediaRouter;
use crate::{ParticipantSink, VoiceOwner};

/// A participant that receives the decoded audio of each track. None of its methods may block.
pub trait RecorderSink: ParticipantSink {
    /// Called on a media thread, as [`VoiceSink::voice`]: with 20 ms at 8, 16 or 48 kHz.
    fn voice(&self, source: &VoiceSource, at: Instant, samples: &[i16]);

    /// Called once, when the subject of the recording is gone or the recorder is no longer in the room.
    fn end(&self);

    /// Called after each change of the room, which decides on pauses.
    fn set_paused(&self, is_paused: bool);

    /// The pause or resumption that DTMF keys have asked for since the last call.
    fn take_change(&self) -> Option<RecorderChange>;
}

/// A request to a running recording.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RecorderChange {
    Pause,
    Resume,
    Stop,
}

impl RecorderChange {
    pub(crate) fn apply(self, recorder: &ParticipantSid, room: &mut Room) {
        match self {
            Self::Pause => room.pause_recording(recorder),
            Self::Resume => room.resume_recording(recorder),
            Self::Stop => room.stop_recording(recorder),
        }
    }
}

/// The track that a frame of audio belongs to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoiceSource {
    pub publisher: ParticipantSid,
    pub kind: ParticipantKind,
    pub track: TrackId,
    /// Counts the tracks of the room from 0, in the order in which recorders first received them.
    pub number: usize,
    /// `None` unless the publisher is a phone.
    pub owner: Option<Arc<VoiceOwner>>,
}

/// The recorders of one room, and their connections to its legs.
#[derive(Default)]
pub(crate) struct Recorders {
    /// Shared with media threads, which must not wait for a lock.
    list: Arc<ArcSwap<Vec<Recorder>>>,
    /// Legs hold weak references, so a connection ends when it is removed here. A command to disconnect would race with
    /// the command of the leg's next room to connect.
    connections: HashMap<(TrackId, LegId), Arc<Connection>>,
    next_number: usize,
}

#[derive(Clone)]
struct Recorder {
    sid: ParticipantSid,
    subject: Subject,
    sink: Arc<dyn RecorderSink>,
    /// The callers whose voices it must not get.
    left_out: Vec<ParticipantSid>,
}

impl Recorder {
    /// Takes its state from the room. Returns `false` if it has ended.
    fn follow(&mut self, room: &Room) -> bool {
        let Some(state) = room.recorder_state(&self.sid) else {
            self.sink.end();
            return false;
        };
        self.sink.set_paused(state.is_paused);
        self.left_out = state.left_out;
        true
    }
}

/// Passes the audio of one leg to all recorders.
struct Connection {
    source: VoiceSource,
    /// Whether the publisher is a caller that still waits for an agent or a person. It is then left out of the
    /// recordings of other calls.
    is_waiting: AtomicBool,
    list: Arc<ArcSwap<Vec<Recorder>>>,
}

impl Recorders {
    /// The room must know the recording already, so that not even one frame of a paused call reaches it.
    pub(crate) fn add(
        &mut self,
        room: &Room,
        sid: ParticipantSid,
        subject: Subject,
        sink: Arc<dyn RecorderSink>,
    ) {
        let mut recorder = Recorder {
            sid,
            subject,
            sink,
            left_out: Vec::new(),
        };
        if recorder.follow(room) {
            let mut list = self.list.load().to_vec();
            list.push(recorder);
            self.list.store(Arc::new(list));
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.list.load().is_empty()
    }

    /// Whether the subject of a recorder is anything other than a call.
    pub(crate) fn has_egress(&self) -> bool {
        self.list
            .load()
            .iter()
            .any(|one| !matches!(one.subject, Subject::Call(_) | Subject::CallSpeaker(_)))
    }

    pub(crate) fn take_changes(&self) -> Vec<(ParticipantSid, RecorderChange)> {
        let take = |one: &Recorder| Some((one.sid.clone(), one.sink.take_change()?));
        self.list.load().iter().filter_map(take).collect()
    }

    /// Follows a change of the room: pauses and ends recordings, and connects new tracks.
    pub(crate) fn follow(&mut self, room: &Room, router: &MediaRouter) {
        let mut list = self.list.load().to_vec();
        list.retain_mut(|recorder| recorder.follow(room));
        self.list.store(Arc::new(list));
        let mut old = std::mem::take(&mut self.connections);
        for (publisher, track, leg) in router.audio_legs() {
            let key = (track.clone(), leg);
            let connection = old.remove(&key).or_else(|| {
                let connection = self.new_connection(room, publisher, track)?;
                router.record(leg, Arc::<Connection>::downgrade(&connection));
                Some(connection)
            });
            if let Some(connection) = connection {
                connection
                    .is_waiting
                    .store(room.is_waiting(publisher), Ordering::Relaxed);
                self.connections.insert(key, connection);
            }
        }
    }

    fn new_connection(
        &mut self,
        room: &Room,
        publisher: &ParticipantSid,
        track: &TrackId,
    ) -> Option<Arc<Connection>> {
        let participant = room.participant_by_sid(publisher)?;
        let source = VoiceSource {
            publisher: publisher.clone(),
            kind: participant.kind,
            owner: VoiceOwner::of(&participant).map(Arc::new),
            track: track.clone(),
            number: self.next_number,
        };
        self.next_number += 1;
        let list = Arc::clone(&self.list);
        Some(Arc::new(Connection {
            source,
            is_waiting: room.is_waiting(publisher).into(),
            list,
        }))
    }
}

impl VoiceSink for Connection {
    fn voice(&self, at: Instant, samples: &[i16]) {
        for recorder in self.list.load().iter() {
            let is_private = self.is_waiting.load(Ordering::Relaxed)
                && matches!(&recorder.subject, Subject::Call(caller) if *caller != self.source.publisher);
            if !is_private && !recorder.left_out.contains(&self.source.publisher) {
                recorder.sink.voice(&self.source, at, samples);
            }
        }
    }
}
