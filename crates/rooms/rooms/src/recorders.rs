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

use crate::ParticipantSink;
use crate::router::MediaRouter;

/// A participant that receives the decoded audio of each track. None of its methods may block.
pub trait RecorderSink: ParticipantSink {
    /// Called on a media thread, as [`VoiceSink::voice`]: with 20 ms at 8, 16 or 48 kHz.
    fn voice(&self, source: &VoiceSource, at: Instant, samples: &[i16]);

    /// Called once, when the subject of the recording is gone or the recorder is no longer in the room.
    fn end(&self);

    /// Whether the recording leaves out the audio for now. It then also begins paused on the room's next node.
    fn is_paused(&self) -> bool {
        false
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
    pub(crate) fn add(
        &mut self,
        sid: ParticipantSid,
        subject: Subject,
        sink: Arc<dyn RecorderSink>,
    ) {
        let mut list = self.list.load().to_vec();
        list.push(Recorder { sid, subject, sink });
        self.list.store(Arc::new(list));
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

    pub(crate) fn has_paused(&self) -> bool {
        self.list.load().iter().any(|one| one.sink.is_paused())
    }

    /// Each recorder, and whether it is paused.
    pub(crate) fn pauses(&self) -> Vec<(ParticipantSid, bool)> {
        let list = self.list.load();
        let pause = |one: &Recorder| (one.sid.clone(), one.sink.is_paused());
        list.iter().map(pause).collect()
    }

    pub(crate) fn subject_of(&self, recorder: &ParticipantSid) -> Option<Subject> {
        let list = self.list.load();
        let found = list.iter().find(|one| one.sid == *recorder)?;
        Some(found.subject.clone())
    }

    /// Follows a change of the room: ends recordings, and connects new tracks.
    pub(crate) fn follow(&mut self, room: &Room, router: &MediaRouter) {
        let continues = |recorder: &Recorder| {
            room.identity(&recorder.sid).is_some() && room.has_subject(&recorder.subject)
        };
        let (kept, ended): (Vec<_>, Vec<_>) = self.list.load().iter().cloned().partition(continues);
        self.list.store(Arc::new(kept));
        for recorder in ended {
            recorder.sink.end();
        }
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
        let source = VoiceSource {
            publisher: publisher.clone(),
            kind: room.participant_by_sid(publisher)?.kind,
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
            if !is_private {
                recorder.sink.voice(&self.source, at, samples);
            }
        }
    }
}
