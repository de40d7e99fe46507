//! The participant of a stream in its room.
//!
//! A *stream* is the WebSocket to a bot. In a room it is treated like a phone: its audio is a *leg* in the media
//! engine, and it joins again when the room moves to another node.

use std::sync::Arc;

use tandem_model::{Attributes, ReasonCode, Residency, StreamFormat, attribute};
use tandem_rooms::{
    Checkpoint, Cluster, Entering, Join, NotEntered, ParticipantHandle, ParticipantKind,
    ParticipantSink, RelayedAudio, RemoteParticipant, Replaces, RoomEvent, RoomUpdate,
};
use tandem_rtp_io::{MediaEvent, MediaEvents, StreamAudio, StreamLeg};
use tandem_stream_proto::Track;
use tokio::sync::mpsc;

use crate::config::Context;
use crate::pipe::Pipe;
use crate::{StreamEvent, StreamRequest};

/// The notices that may wait for the task. A room has at most two for a participant: its admission, and its end or move.
const NOTICES_BOUND: usize = 8;

/// A stream in a room, which may be on another node. Dropping it leaves the room, and closes the leg.
pub(crate) struct Participant {
    place: Presence,
    rooms: Cluster,
    residency: Residency,
    sink: Arc<dyn ParticipantSink>,
    notices: mpsc::Receiver<RoomNotice>,
    leg: StreamLeg,
}

enum Presence {
    Absent,
    Local(ParticipantHandle),
    /// Dropping it leaves the room.
    Remote(RemoteParticipant),
}

enum RoomNotice {
    Entered,
    Moved(Box<Checkpoint>),
    Ended(StreamEvent),
}

/// Passes the events of the room and of the leg to the stream's task, and keys straight to its session.
struct Inbox {
    notices: mpsc::Sender<RoomNotice>,
    pipe: Arc<Pipe>,
}

impl Participant {
    /// Opens a leg, and waits until the room has admitted it. The error is the last event of the stream.
    pub(crate) async fn enter(
        sid: &str,
        request: &StreamRequest,
        pipe: &Arc<Pipe>,
        context: &Context,
    ) -> Result<Self, StreamEvent> {
        let mut participant = Self::new(request, pipe, context);
        let join = participant.join(sid, request);
        match context.rooms.enter(join, participant.relayed_audio()) {
            Entering::Now(Ok(joined)) => participant.place = Presence::Local(joined.handle),
            Entering::Now(Err(error)) => return Err(refusal(error.into())),
            Entering::Later(remote) => {
                participant.place = Presence::Remote(remote);
                participant.follow_notices().await?;
            }
        }
        Ok(participant)
    }

    /// Stays in the room, also when that moves, and returns the last event of the stream. May be cancelled and called again.
    pub(crate) async fn stay(&mut self) -> StreamEvent {
        loop {
            if let Err(last) = self.follow_notices().await {
                return last;
            }
        }
    }

    fn new(request: &StreamRequest, pipe: &Arc<Pipe>, context: &Context) -> Self {
        let (sender, notices) = mpsc::channel(NOTICES_BOUND);
        let inbox = Arc::new(Inbox {
            notices: sender,
            pipe: Arc::clone(pipe),
        });
        let sink = Arc::clone(&inbox);
        let audio = stream_audio(request.spec.format);
        let source = Arc::clone(pipe);
        Self {
            place: Presence::Absent,
            rooms: context.rooms.clone(),
            residency: request.residency.clone(),
            sink,
            notices,
            leg: context
                .media
                .open_stream(audio, pipe.sink(Track::Inbound), source, inbox),
        }
    }

    fn join(&self, sid: &str, request: &StreamRequest) -> Join {
        Join {
            room: request.room.clone(),
            identity: identity(sid),
            name: request.spec.name.clone(),
            metadata: Box::default(),
            attributes: attributes(sid, request),
            kind: ParticipantKind::Stream,
            leg: Some(self.leg.leg()),
            client: None,
            room_config: None,
            former_room: None,
            restrictions: tandem_rooms::Restrictions::default(),
            // The identity is new, so only this stream can have it, at a node that it has entered before.
            replaces: Replaces::Anybody,
            residency: self.residency.clone(),
            sink: Arc::clone(&self.sink),
            at: tandem_telemetry::now(),
        }
    }

    fn relayed_audio(&self) -> RelayedAudio {
        RelayedAudio {
            codec: self.leg.codec(),
            suppresses_noise: false,
        }
    }

    async fn follow_notices(&mut self) -> Result<(), StreamEvent> {
        match self
            .notices
            .recv()
            .await
            .expect("this participant has the sender")
        {
            RoomNotice::Entered => self.become_local(),
            RoomNotice::Moved(checkpoint) => self.follow_room(*checkpoint),
            RoomNotice::Ended(last) => return Err(last),
        }
        Ok(())
    }

    /// The search for the room may have ended on this node.
    fn become_local(&mut self) {
        if let Presence::Remote(remote) = &mut self.place
            && let Some(handle) = remote.take_local()
        {
            self.place = Presence::Local(handle);
        }
    }

    /// The old room is not left: it carries the audio until the new path is ready.
    fn follow_room(&mut self, checkpoint: Checkpoint) {
        let remote = self.rooms.reenter(
            checkpoint,
            self.residency.clone(),
            self.leg.leg(),
            self.relayed_audio(),
            Arc::clone(&self.sink),
            tandem_telemetry::now(),
        );
        self.place = remote.map_or(Presence::Absent, Presence::Remote);
    }
}

impl Drop for Participant {
    fn drop(&mut self) {
        if let Presence::Local(handle) = &self.place {
            self.rooms.here().leave(handle);
        }
    }
}

impl Inbox {
    fn post(&self, notices: RoomNotice) {
        // Fails only if the stream has ended.
        let _ = self.notices.try_send(notices);
    }
}

impl MediaEvents for Inbox {
    fn media_event(&self, _cookie: u64, event: MediaEvent) {
        // Otherwise the stream would stay in its room without audio.
        if event == MediaEvent::Failed {
            self.post(RoomNotice::Ended(StreamEvent::Failed(ReasonCode::Internal)));
        }
    }
}

impl ParticipantSink for Inbox {
    fn room_event(&self, event: RoomEvent) {
        match event {
            RoomEvent::Entered { .. } => self.post(RoomNotice::Entered),
            RoomEvent::NotEntered(why) => self.post(RoomNotice::Ended(refusal(why))),
            RoomEvent::Lost => {
                self.post(RoomNotice::Ended(StreamEvent::Failed(ReasonCode::RoomLost)))
            }
            RoomEvent::Removed(_) => self.post(RoomNotice::Ended(StreamEvent::Removed)),
            RoomEvent::Heard
            | RoomEvent::Unattended
            | RoomEvent::Abandoned(_)
            | RoomEvent::Recorded
            | RoomEvent::Speech(_)
            | RoomEvent::BridgeEnded
            | RoomEvent::OtherPartyCause(_)
            | RoomEvent::OtherParty(_)
            | RoomEvent::Fault(_) => {}
        }
    }

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update
            && let Some(key) = data.key
        {
            self.pipe.update(|session| session.handle_key(key));
        }
    }

    fn room_moved(&self, checkpoint: Checkpoint) {
        self.post(RoomNotice::Moved(Box::new(checkpoint)));
    }
}

/// Every connection has its own identity. After a take-over, the old stream must not take the new one for its removal.
fn identity(sid: &str) -> Box<str> {
    format!("stream_{sid}").into()
}

pub(crate) fn stream_audio(format: StreamFormat) -> StreamAudio {
    match format {
        StreamFormat::Twilio => StreamAudio::Pcmu,
        StreamFormat::Pcm(rate) => StreamAudio::Linear(rate),
    }
}

/// The URL and the parameters are not shown, because they may have tokens.
fn attributes(sid: &str, request: &StreamRequest) -> Attributes {
    let mut attributes = Attributes::new();
    attributes.insert(attribute::STREAM_SID.into(), sid.into());
    if let Some(call) = &request.call {
        attributes.insert(attribute::STREAM_CALL_ID.into(), call.id.as_str().into());
    }
    if request.spec.listen.is_some() {
        attributes.insert(attribute::STREAM_LISTENS.into(), "true".into());
    }
    attributes
}

fn refusal(why: NotEntered) -> StreamEvent {
    StreamEvent::Failed(why.reason())
}
