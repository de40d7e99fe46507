//! A participant in a room here whose call is on another node. It outlives a pause or the loss of its gateway.
//!
//! The *gateway* is the node with the call, and relays its audio to a *leg* in this node's media engine. A gateway asks
//! to enter with an `Entry`, and then receives *notices* on the stream of that request: the answer, events, and a
//! *checkpoint* (the state of the participant and its room) after each change.
//!
//! One task serves each participant. If the gateway falls silent, the participant stays for `GATEWAY_TIMEOUT`. An
//! `Entry` for the same call *resumes* it with a new relay session, and the other participants notice nothing.

use std::collections::HashMap;
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_model::{
    OtherParty, Q850Cause, ReasonCode, RoomName, SpeechEvent, Timestamp, attribute,
};
use tandem_rtp_io::{LegId, MediaEvent, MediaEvents, NoSession, RelayKeys, RelaySession};
use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;
use tonic::Status;
use tracing::{Instrument as _, Span};

use super::{LocalNode, from_wire, speech, to_wire};
use crate::{
    Checkpoint, Data, Departure, Join, JoinError, ParticipantHandle, ParticipantKind,
    ParticipantSink, RemovalReason, Replaces, RoomEvent, RoomUpdate, Rooms, RpcRequest,
};

/// Messages that may wait to be sent to the caller's node.
pub(super) const NOTICE_BOUND: usize = 64;
/// DTMF keys, RPCs, speech and faults leave this many places free for the other events, which are rare.
const RESERVED_NOTICES: usize = 4;
/// How long a participant stays without a packet from a gateway. Longer than another node needs to take over its call.
const GATEWAY_TIMEOUT: Duration = Duration::from_secs(12);
/// How much longer a participant in a bridge (calls that end together) stays, because its loss hangs up the other
/// party. The node that has taken its call over waits this long for a phone that must reconnect, and enters the room
/// only then.
const RECONNECTION_TIMEOUT: Duration = Duration::from_secs(30);
/// Requests to continue one participant that may wait.
const RESUME_BOUND: usize = 4;

/// A gateway's request to enter a room, with the stream for the answer and all later messages.
pub(super) struct Entry {
    /// The node that has the participant's call.
    pub(super) gateway: u64,
    pub(super) request: wire::EnterRequest,
    pub(super) notices: mpsc::Sender<Result<wire::RoomNotice, Status>>,
}

impl Entry {
    pub(super) fn answer(&self, notice: Notice) {
        // The channel is still empty, so this only fails if the gateway is gone.
        let _ = self.notices.try_send(Ok(wire::RoomNotice {
            notice: Some(notice),
        }));
    }

    /// The requested relay session, with new keys.
    fn session(&self) -> Result<RelaySession, Status> {
        Ok(RelaySession {
            id: self.request.session,
            keys: RelayKeys::random(),
            peer: from_wire::address(&self.request.relay_address)?,
        })
    }

    pub(super) fn join(&self, sink: Arc<dyn ParticipantSink>) -> Result<Join, Status> {
        let request = self.request.clone();
        Ok(Join {
            room: from_wire::name(&request.room)?,
            identity: request.identity.into(),
            name: request.name.into(),
            metadata: request.metadata.into(),
            attributes: from_wire::attributes(request.attributes),
            kind: if request.is_stream {
                ParticipantKind::Stream
            } else {
                ParticipantKind::Sip
            },
            leg: None,
            client: None,
            room_config: request
                .settings
                .map(|settings| Box::new(from_wire::config(settings))),
            former_room: request.former_room.map(from_wire::saved_room).transpose()?,
            restrictions: from_wire::restrictions(request.restrictions.unwrap_or_default()),
            residency: from_wire::residency(&request.residency)?,
            replaces: match request.origin.as_str() {
                "" if request.continues_callee => Replaces::OwnCall,
                "" if request.replaces_nobody => Replaces::Nobody,
                "" => Replaces::Anybody,
                origin => Replaces::SameOrigin(origin.into()),
            },
            sink,
            at: Timestamp {
                unix_nanos: request.at_unix_nanos,
            },
        })
    }
}

fn refusal(error: &JoinError) -> Notice {
    match *error {
        JoinError::Full { most } => Notice::Full(wire::Full {
            most,
            is_metadata_limit: false,
        }),
        JoinError::MetadataLimit(_) => Notice::Full(wire::Full {
            most: 0,
            is_metadata_limit: true,
        }),
        JoinError::IdentityTaken => Notice::IdentityTaken(wire::Done {}),
        JoinError::OutsideResidency => Notice::OutsideResidency(wire::Done {}),
    }
}

/// The relayed participants that a gateway can continue, by the id of their call.
#[derive(Default)]
pub(super) struct Resumable(Mutex<HashMap<Box<str>, ResumeTarget, RandomState>>);

struct ResumeTarget {
    room: RoomName,
    identity: Box<str>,
    leg: LegId,
    entries: mpsc::Sender<Entry>,
}

impl Resumable {
    /// Whether the caller already is a relayed participant here.
    pub(super) fn has(&self, join: &Join) -> bool {
        self.find(join).is_some()
    }

    fn find(&self, join: &Join) -> Option<mpsc::Sender<Entry>> {
        let targets = self.locked();
        let target = targets.get(join.attributes.get(attribute::CALL_ID)?)?;
        // The next trunk of a call brings its own attributes and codecs, so the room replaces the whole leg.
        (target.room == join.room && target.identity == join.identity && !join.begins_to_dial())
            .then(|| target.entries.clone())
    }

    fn remove(&self, call: &str, leg: LegId) {
        let mut targets = self.locked();
        // The call may have moved to another room of this node.
        if targets.get(call).is_some_and(|target| target.leg == leg) {
            targets.remove(call);
        }
    }

    fn locked(&self) -> MutexGuard<'_, HashMap<Box<str>, ResumeTarget, RandomState>> {
        lock(&self.0)
    }
}

/// Dropping it leaves the room and closes the leg.
pub(super) struct RelayedParticipant {
    local: Arc<LocalNode>,
    rooms: Rooms,
    leg: LegId,
    handle: ParticipantHandle,
    /// The key in [`Resumable`]. `None` if the caller has no call id, so that no gateway can continue it.
    call: Option<Box<str>>,
    /// The request of the current gateway.
    entry: Entry,
    entered_at: Instant,
    was_resumed: bool,
    /// Whether the gateway has been sent to the room's next node.
    has_moved: bool,
    is_heard: bool,
    events: mpsc::Receiver<ParticipantEvent>,
    room_changes: watch::Receiver<()>,
    /// The last checkpoint that the gateway has been sent.
    checkpoint: Option<Checkpoint>,
}

impl RelayedParticipant {
    /// Joins a caller to a room here, or continues its participant. The new task runs in `span`.
    pub(super) fn admit(
        local: &Arc<LocalNode>,
        rooms: &Rooms,
        entry: Entry,
        span: Span,
    ) -> Result<(), Status> {
        let (sender, events) = mpsc::channel(NOTICE_BOUND);
        let forwarder = Arc::new(EventForwarder(sender));
        let join = entry.join(forwarder.clone())?;
        if let Some(existing) = local.resumable.find(&join) {
            return existing
                .try_send(entry)
                .map_err(|_| Status::unavailable("the participant is busy or leaving"));
        }
        let session = entry.session()?;
        let codec = from_wire::codec(entry.request.codec)?;
        let leg = local
            .relay
            .open(&session, codec, 0, forwarder)
            .map_err(exhausted)?;
        if entry.request.suppresses_noise {
            local.media.suppress_noise(leg);
        }
        // A stream ends with its node, and must not take the place of its call in `resumable`.
        let call = join
            .attributes
            .get(attribute::CALL_ID)
            .filter(|_| join.kind == ParticipantKind::Sip)
            .cloned();
        let (entries, resumes) = mpsc::channel(RESUME_BOUND);
        let target = ResumeTarget {
            room: join.room.clone(),
            identity: join.identity.clone(),
            leg,
            entries,
        };
        let join = Join {
            leg: Some(leg),
            ..join
        };
        let gateway = local.entry_node(entry.gateway);
        let joined = match rooms.join_through(join, Some(gateway)) {
            Ok(joined) => joined,
            Err(error) => {
                local.media.close(leg);
                entry.answer(refusal(&error));
                return Ok(());
            }
        };
        if let Some(call) = &call {
            local.resumable.locked().insert(call.clone(), target);
        }
        let mut participant = Self {
            local: Arc::clone(local),
            rooms: rooms.clone(),
            leg,
            room_changes: rooms.watch(&joined.handle.room),
            handle: joined.handle,
            call,
            entry,
            entered_at: Instant::now(),
            was_resumed: false,
            has_moved: false,
            is_heard: joined.heard,
            events,
            checkpoint: None,
        };
        participant.confirm_entry(&session);
        local
            .runtime
            .spawn(participant.run(resumes).instrument(span));
        Ok(())
    }

    /// Restores the caller's former state before its audio can flow, and answers the gateway.
    fn confirm_entry(&mut self, session: &RelaySession) {
        let brought = wire::Checkpoint {
            participant: self.entry.request.former.take(),
            room: self.entry.request.former_room.take(),
            restrictions: self.entry.request.restrictions.take(),
        };
        // A participant that was here all the time has a newer state than its gateway.
        if let Some(checkpoint) = from_wire::checkpoint(&self.handle.room, brought)
            && !(self.was_resumed && checkpoint.participant.sid == self.handle.participant)
        {
            self.rooms.restore(&self.handle, &checkpoint);
        }
        self.local
            .remote_handles()
            .insert(session.id, self.handle.clone());
        self.entry.answer(Notice::Entered(wire::Entered {
            heard: self.is_heard,
            participant_sid: self.handle.participant.to_string(),
            relay_address: self.local.relay.address().to_string(),
            key_up: session.keys.up.to_vec().into(),
            key_down: session.keys.down.to_vec().into(),
        }));
        self.checkpoint = None;
        self.room_changes.mark_changed();
    }

    /// Serves one gateway after the other. Between two, events wait, so that the next one also learns of a removal.
    async fn run(mut self, mut resumes: mpsc::Receiver<Entry>) {
        loop {
            let has_gateway = !self.entry.notices.is_closed();
            let silence = self.silence().unwrap_or_else(|| self.entered_at.elapsed());
            let limit = self.silence_limit(silence);
            if silence >= limit {
                // No gateway will take the call out of its bridge, so the room must end the other party.
                tracing::debug!(participant = %self.handle.participant, "no gateway has continued a caller");
                return self.rooms.depart(&self.handle, Departure::Lost);
            }
            if !(has_gateway || self.may_wait()) {
                return;
            }
            let flow = tokio::select! {
                biased;
                Some(entry) = resumes.recv() => {
                    if let Err(error) = self.resume(entry) {
                        tracing::warn!(%error, "a gateway could not continue a participant");
                    }
                    Continue(())
                }
                () = self.entry.notices.closed(), if has_gateway => Continue(()),
                Some(event) = self.events.recv(), if has_gateway => self.forward(event).await,
                _ = self.room_changes.changed(), if has_gateway => self.send_checkpoint().await,
                () = sleep(limit - silence) => Continue(()),
            };
            if flow.is_break() {
                return;
            }
        }
    }

    /// The silence after which the participant is lost, or is examined again.
    fn silence_limit(&self, silence: Duration) -> Duration {
        // Reading the attributes takes the lock of the room, so it waits until they matter.
        let is_in_bridge = || {
            self.rooms
                .attributes(&self.handle)
                .is_some_and(|attributes| attributes.contains_key(attribute::BRIDGE_ID))
        };
        if silence >= GATEWAY_TIMEOUT && is_in_bridge() {
            GATEWAY_TIMEOUT + RECONNECTION_TIMEOUT
        } else {
            GATEWAY_TIMEOUT
        }
    }

    fn silence(&self) -> Option<Duration> {
        self.local.relay.silence(self.entry.request.session)
    }

    /// Whether a gateway may return. One that has never sent a packet has given up its request.
    fn may_wait(&self) -> bool {
        let has_left = !self
            .local
            .remote_handles()
            .contains_key(&self.entry.request.session);
        self.call.is_some()
            && !has_left
            && !self.has_moved
            && (self.was_resumed || self.silence().is_some())
    }

    fn resume(&mut self, entry: Entry) -> Result<(), Status> {
        let former = entry.request.former.as_ref();
        let returns = former.is_some_and(|former| former.sid == self.handle.participant.as_str());
        if returns && entry.gateway != self.entry.gateway {
            // Another gateway has taken over the call while this one was away.
            entry.answer(Notice::Removed(to_wire::removed(
                RemovalReason::DuplicateIdentity,
            )));
            return Ok(());
        }
        let session = entry.session()?;
        let gateway = self.local.entry_node(entry.gateway);
        if let Err(error) = self.rooms.change_entry_node(&self.handle, gateway) {
            entry.answer(refusal(&error));
            return Ok(());
        }
        self.local
            .relay
            .reopen(self.leg, &session)
            .map_err(exhausted)?;
        self.local
            .remote_handles()
            .remove(&self.entry.request.session);
        self.entry = entry;
        self.entered_at = Instant::now();
        self.was_resumed = true;
        tracing::debug!(
            participant = %self.handle.participant,
            node = self.entry.gateway,
            "a gateway continues a caller"
        );
        self.confirm_entry(&session);
        Ok(())
    }

    async fn forward(&mut self, event: ParticipantEvent) -> ControlFlow<()> {
        let notice = match event {
            ParticipantEvent::Key(key) => Notice::Key(key.into()),
            ParticipantEvent::Rpc(data) => Notice::Packet(wire::Packet {
                peer: data.from.identity.to_string(),
                octets: data.packet.clone(),
            }),
            ParticipantEvent::Heard => {
                self.is_heard = true;
                Notice::Heard(wire::Heard {})
            }
            ParticipantEvent::Unattended => {
                self.is_heard = false;
                Notice::Unattended(wire::Done {})
            }
            ParticipantEvent::Abandoned(reason) => Notice::Abandoned(reason.code().into()),
            ParticipantEvent::Speech(event) => Notice::Speech(speech::to_wire(event)),
            ParticipantEvent::Agent(name) => Notice::Agent(name),
            ParticipantEvent::BridgeEnded => Notice::BridgeEnded(wire::Done {}),
            ParticipantEvent::OtherPartyCause(cause) => Notice::OtherPartyCause(cause.into()),
            ParticipantEvent::OtherParty(state) => {
                Notice::OtherParty(to_wire::other_party(state).into())
            }
            ParticipantEvent::Recorded => Notice::Recorded(wire::Done {}),
            ParticipantEvent::Fault(reason) => Notice::Fault(reason.code().into()),
            ParticipantEvent::Moved(node, last) => {
                self.has_moved = true;
                self.send(Ok(Notice::Checkpoint(to_wire::checkpoint(&last))))
                    .await;
                Notice::Moved(wire::Elsewhere { node })
            }
            ParticipantEvent::Removed(why) => {
                self.send(Ok(Notice::Removed(to_wire::removed(why)))).await;
                return Break(());
            }
            ParticipantEvent::RelayLost if self.may_wait() => return Continue(()),
            ParticipantEvent::RelayLost => {
                self.send(Err(Status::data_loss("no audio arrives"))).await;
                return Break(());
            }
        };
        self.send(Ok(notice)).await;
        Continue(())
    }

    /// Breaks if the caller has left, or if the room has moved: the end of the stream makes the gateway look for it.
    async fn send_checkpoint(&mut self) -> ControlFlow<()> {
        match self.rooms.checkpoint(&self.handle) {
            None if self.events.is_empty() => return Break(()),
            // One of the events may be a removal, which the gateway must receive.
            None => self.room_changes.mark_changed(),
            Some(current) if self.checkpoint.as_ref() == Some(&current) => {}
            Some(current) => {
                self.send(Ok(Notice::Checkpoint(to_wire::checkpoint(&current))))
                    .await;
                self.checkpoint = Some(current);
            }
        }
        Continue(())
    }

    async fn send(&self, notice: Result<Notice, Status>) {
        let message = notice.map(|notice| wire::RoomNotice {
            notice: Some(notice),
        });
        // `run` notices a closed stream.
        let _ = self.entry.notices.send(message).await;
    }
}

impl Drop for RelayedParticipant {
    fn drop(&mut self) {
        if let Some(call) = &self.call {
            self.local.resumable.remove(call, self.leg);
        }
        self.local
            .remote_handles()
            .remove(&self.entry.request.session);
        self.rooms.leave(&self.handle);
        self.local.media.close(self.leg);
    }
}

fn exhausted(error: NoSession) -> Status {
    Status::resource_exhausted(error.to_string())
}

/// An event that concerns a relayed participant.
enum ParticipantEvent {
    Key(char),
    Rpc(Arc<Data>),
    Heard,
    Unattended,
    Abandoned(ReasonCode),
    BridgeEnded,
    OtherPartyCause(Q850Cause),
    OtherParty(OtherParty),
    Recorded,
    Agent(String),
    Speech(SpeechEvent),
    Fault(ReasonCode),
    Removed(RemovalReason),
    /// The node with this id has adopted the room.
    Moved(u64, Box<Checkpoint>),
    /// No packets arrive from the caller's node any more.
    RelayLost,
}

/// Forwards events of the room and the leg to the task of the participant.
struct EventForwarder(mpsc::Sender<ParticipantEvent>);

impl EventForwarder {
    fn forward(&self, event: ParticipantEvent) {
        if self.0.try_send(event).is_err() {
            tracing::debug!("an event for a participant that has left was dropped");
        }
    }
}

impl ParticipantSink for EventForwarder {
    fn room_event(&self, event: RoomEvent) {
        match event {
            RoomEvent::Heard => self.forward(ParticipantEvent::Heard),
            RoomEvent::Unattended => self.forward(ParticipantEvent::Unattended),
            RoomEvent::BridgeEnded => self.forward(ParticipantEvent::BridgeEnded),
            RoomEvent::OtherPartyCause(cause) => {
                self.forward(ParticipantEvent::OtherPartyCause(cause))
            }
            RoomEvent::OtherParty(state) => self.forward(ParticipantEvent::OtherParty(state)),
            RoomEvent::Recorded => self.forward(ParticipantEvent::Recorded),
            RoomEvent::Fault(_) | RoomEvent::Abandoned(_)
                if self.0.capacity() <= RESERVED_NOTICES => {}
            RoomEvent::Abandoned(reason) => self.forward(ParticipantEvent::Abandoned(reason)),
            RoomEvent::Fault(reason) => self.forward(ParticipantEvent::Fault(reason)),
            RoomEvent::Removed(why) => self.forward(ParticipantEvent::Removed(why)),
            RoomEvent::Entered { .. }
            | RoomEvent::NotEntered(_)
            | RoomEvent::Lost
            | RoomEvent::Speech(_) => {}
        }
    }

    fn agent_joined(&self, name: &str) {
        if self.0.capacity() > RESERVED_NOTICES {
            self.forward(ParticipantEvent::Agent(name.to_owned()));
        }
    }

    fn room_moved(&self, checkpoint: Checkpoint) {
        // Without a destination, the end of the stream makes the gateway look for the room.
        if let Some(node) = checkpoint.destination {
            self.forward(ParticipantEvent::Moved(node, Box::new(checkpoint)));
        }
    }

    fn room_update(&self, update: &RoomUpdate) {
        let RoomUpdate::Data(data) = update else {
            return;
        };
        if self.0.capacity() <= RESERVED_NOTICES {
            return;
        }
        if let Some(key) = data.key {
            self.forward(ParticipantEvent::Key(key));
        } else if RpcRequest::of(data).is_some() {
            self.forward(ParticipantEvent::Rpc(Arc::clone(data)));
        }
    }
}

impl MediaEvents for EventForwarder {
    fn media_event(&self, _: u64, event: MediaEvent) {
        match event {
            MediaEvent::RelayLost | MediaEvent::Failed => self.forward(ParticipantEvent::RelayLost),
            MediaEvent::Speech(_) if self.0.capacity() <= RESERVED_NOTICES => {}
            MediaEvent::Speech(event) => self.forward(ParticipantEvent::Speech(event)),
            MediaEvent::Digit(_)
            | MediaEvent::DtmfDetected(_)
            | MediaEvent::Beep
            | MediaEvent::AnsweredBy(_) => {}
            MediaEvent::PromptDone(_)
            | MediaEvent::PlaybackDone(_)
            | MediaEvent::Dialled
            | MediaEvent::SpeechSent => {}
            MediaEvent::Silent(_) | MediaEvent::Returned | MediaEvent::Flowing(_) => {}
            MediaEvent::OtherPayloadType(_) | MediaEvent::DtlsKeys(_) => {}
            MediaEvent::Latched(_) | MediaEvent::Closed(_) | MediaEvent::WebRtcFailed => {}
            MediaEvent::Foreign(_) | MediaEvent::Report(_) | MediaEvent::AfterEnd { .. } => {}
        }
    }
}
