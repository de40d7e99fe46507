//! The task of one call, which joins the room again when a session fails.
//!
//! A *session* is one join of the caller to the LiveKit server. A *resume* only replaces the WebSocket of a session. A
//! *rejoin* starts a new session, with a new WebRTC connection. Keys are DTMF keys, and the leg is the call's RTP
//! stream in the media engine.

mod agents;
mod session;

use std::collections::{BTreeMap, VecDeque};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::FutureExt as _;
use serde_json::Value;
use tandem_model::{
    AgentDispatch, Attributes, Hold, OtherParty, ParticipantSid, attribute, is_listening,
};
use tandem_rooms::{Change, Departure, Join, ParticipantLink, RoomEvent};
use tandem_rtp_io::{Codec, MixId, TrackPacket, TrackSink};
use tandem_telemetry::instruments;
use tandem_wire::livekit as wire;
use tokio::sync::mpsc;
use tracing::Span;

use self::session::Session;
use crate::end::End;
use crate::error::ServerError;
use crate::shared::Shared;
use crate::signal::{Signal, retry_pause};
use crate::{from_wire, to_wire};

/// Packets of the caller that may wait for its task: half a second.
const AUDIO_BOUND: usize = 25;
/// Keys and answers to RPCs that may wait for a connection.
const PACKET_BOUND: usize = 64;

/// One call in one room. Keeps the state that outlasts a session with the server.
pub(crate) struct Caller {
    shared: Arc<Shared>,
    join: Join,
    /// Brings changes from the gateway, and shares the attributes with it.
    link: ParticipantLink,
    /// Contains the caller's leg and the tracks that it hears.
    mix: MixId,
    audio: mpsc::Receiver<TrackPacket>,
    /// Changes of attributes that the server has not shown yet.
    unconfirmed: BTreeMap<String, String>,
    /// Data packets that have not been sent yet.
    packets: VecDeque<Bytes>,
    /// Whether an API client has muted the caller.
    is_muted: bool,
    /// The start of the current interruption.
    lost_at: Option<Instant>,
    /// Whether a fallback has changed the agents in `join`, and the server does not know yet.
    has_new_agents: bool,
    permission: Option<wire::ParticipantPermission>,
    /// The span of the first join, until it has succeeded.
    joining: Option<Span>,
    /// Whether the room has had a participant for the caller to talk to. Reset when a caller has to wait again.
    is_heard: bool,
    /// Whether the gateway was told of an agent in the room.
    has_reported_agent: bool,
    /// The last [`RoomEvent::OtherParty`].
    other_party: OtherParty,
}

struct AudioSender(mpsc::Sender<TrackPacket>);

impl TrackSink for AudioSender {
    fn track_packet(&self, packet: TrackPacket) {
        if packet.codec == Codec::Opus {
            // A media thread must not wait.
            let _ = self.0.try_send(packet);
        }
    }

    fn needs_opus(&self, _original: Codec) -> bool {
        true
    }
}

impl Caller {
    /// Connects the leg to this caller's mix. The task never changes the leg afterwards, because the call may be in its
    /// next room by then.
    pub(crate) fn new(
        shared: Arc<Shared>,
        join: Join,
        link: ParticipantLink,
        mix: MixId,
        joining: Span,
    ) -> Self {
        let (sender, audio) = mpsc::channel(AUDIO_BOUND);
        if let Some(leg) = join.leg {
            shared
                .media
                .set_track(leg, Some(Arc::new(AudioSender(sender))));
            shared.media.join(leg, mix);
        }
        Self {
            shared,
            join,
            link,
            mix,
            audio,
            unconfirmed: BTreeMap::new(),
            packets: VecDeque::new(),
            is_muted: false,
            lost_at: None,
            has_new_agents: false,
            permission: None,
            joining: Some(joining),
            is_heard: false,
            has_reported_agent: false,
            other_party: OtherParty::Normal,
        }
    }

    /// Stays in the room until the call ends, or ends the call.
    pub(crate) async fn run(mut self) {
        // The WebRTC library reads the bytes of strangers. Its panic must not leave a silent call behind.
        let event = match AssertUnwindSafe(self.run_sessions()).catch_unwind().await {
            Ok(End::Left(_)) => return,
            Ok(End::Removed(reason)) => RoomEvent::Removed(reason),
            Ok(End::Failed(error)) => {
                tracing::warn!(call = self.call_id(), %error, "a call ends without its room");
                RoomEvent::NotEntered(error.reason())
            }
            Err(_) => RoomEvent::Lost,
        };
        self.report(event);
    }

    /// Runs one session after another, until the call ends or an interruption outlasts `reconnect_timeout`.
    async fn run_sessions(&mut self) -> End {
        let mut pause = Duration::ZERO;
        loop {
            let end = match self.connect(pause).await {
                Ok(signal) => Session::run(self, signal).await,
                Err(end) => end,
            };
            // A new call is refused at once, so that its carrier can try another route.
            let (End::Failed(error), None) = (&end, &self.joining) else {
                return end;
            };
            if self.lost_at.get_or_insert_with(Instant::now).elapsed()
                >= self.shared.config.reconnect_timeout
            {
                return end;
            }
            tracing::debug!(call = self.call_id(), %error, "a call joins its room again");
            pause = retry_pause();
        }
    }

    /// Opens the signalling after a pause, and follows the call meanwhile.
    async fn connect(&mut self, pause: Duration) -> Result<Signal, End> {
        let shared = Arc::clone(&self.shared);
        let claims = self.claims();
        let room = self.join.room.clone();
        let mut connecting = std::pin::pin!(async {
            tokio::time::sleep(pause).await;
            let connected = Signal::connect(Arc::clone(&shared), claims).await;
            // The server's refusal does not name this cause.
            if matches!(connected, Err(ServerError::Status(..)))
                && shared.server.is_full(&room).await.unwrap_or(false)
            {
                return Err(ServerError::Full);
            }
            connected
        });
        loop {
            tokio::select! {
                signal = &mut connecting => return Ok(signal?),
                change = self.link.changes.recv() => self.apply(change)?,
            }
        }
    }

    fn claims(&self) -> Value {
        let rule = self
            .join
            .attributes
            .get(attribute::RULE_ID)
            .and_then(|id| (self.shared.config.rule_settings)(id));
        to_wire::claims(
            &self.join,
            &self.link.attributes(),
            self.permission.as_ref(),
            &rule.unwrap_or_default(),
        )
    }

    /// Keeps a change by the gateway until a session sends it. `None` means that the gateway has dropped the
    /// participant, and counts as the end of the call.
    pub(crate) fn apply(&mut self, change: Option<Change>) -> Result<(), End> {
        match change.unwrap_or(Change::Depart(Departure::Left)) {
            Change::Attributes(pairs) => self.unconfirmed.extend(pairs),
            // The server would give it to every participant.
            Change::Key(key) if key.is_sensitive => {}
            Change::Packet(data) if data.is_sensitive => {}
            Change::Key(key) => self.queue(to_wire::key(key.digit)),
            Change::Packet(data) => self.queue(data.packet),
            // The server confirms no packet, so a participant with audio stands for a reader.
            Change::Broadcast(data, receipt) => {
                let can_deliver =
                    self.is_heard && !data.is_sensitive && self.packets.len() < PACKET_BOUND;
                if can_deliver && receipt.send(()).is_ok() {
                    self.queue(data.packet);
                }
            }
            Change::Agents(name, _) => self.replace_agents(name),
            // At an external server, a call that continues at another rule enters another room.
            Change::Redispatch(_) => {
                tracing::error!("a caller at an external server cannot be redispatched")
            }
            Change::Depart(reason) => return Err(End::Left(reason)),
        }
        self.overlay_unconfirmed(&mut self.link.attributes());
        Ok(())
    }

    fn queue(&mut self, packet: Bytes) {
        if self.packets.len() < PACKET_BOUND {
            self.packets.push_back(packet);
        }
    }

    /// The new agent gets the metadata and attributes of the first one, as in Tandem's own rooms.
    fn replace_agents(&mut self, name: Option<String>) {
        let agents = &mut self.join.room_config.get_or_insert_default().agents;
        let first = agents.drain(..).next().unwrap_or_default();
        agents.extend(name.map(|name| AgentDispatch {
            agent_name: name.into(),
            deployment: "".into(),
            ..first
        }));
        self.has_new_agents = true;
    }

    /// The bridge of a call that ends together with another one.
    pub(crate) fn bridge(&self) -> Option<Box<str>> {
        self.link.attributes().get(attribute::BRIDGE_ID).cloned()
    }

    /// The agents of the rule, or of its fallback.
    pub(crate) fn agents(&self) -> &[AgentDispatch] {
        self.join
            .room_config
            .as_ref()
            .map_or(&[], |config| &config.agents)
    }

    /// Takes the server's view of the caller, which API clients may have changed.
    pub(crate) fn update(&mut self, own: wire::ParticipantInfo) {
        // An empty value is a removal, which the server confirms by leaving the attribute out.
        self.unconfirmed
            .retain(|name, value| own.attributes.get(name).map_or("", String::as_str) != value);
        let mut attributes = from_wire::attributes(own.attributes);
        self.overlay_unconfirmed(&mut attributes);
        *self.link.attributes() = attributes;
        self.join.name = own.name.into();
        self.join.metadata = own.metadata.into();
        self.permission = own.permission;
        if let Ok(sid) = ParticipantSid::try_new(own.sid) {
            self.link.participant.get_or_init(|| sid);
        }
        self.join.sink.participant_updated();
    }

    fn overlay_unconfirmed(&self, attributes: &mut Attributes) {
        attributes.extend(from_wire::attributes(self.unconfirmed.clone()));
        attributes.retain(|_, value| !value.is_empty());
    }

    /// Whether the audio of the room reaches the phone.
    pub(crate) fn is_listening(&self) -> bool {
        is_listening(&self.link.attributes())
    }

    pub(crate) fn is_held(&self) -> bool {
        Hold::of(&self.link.attributes()).is_some()
    }

    /// Reports that media flows.
    pub(crate) fn mark_connected(&mut self) {
        if self.joining.take().is_some() {
            // The signalling may have been resumed before this.
            self.lost_at = None;
            self.report(RoomEvent::Entered {
                heard: self.is_heard,
            });
        } else {
            self.mark_reconnected("rejoined");
        }
    }

    /// Ends an interruption; `method` is the label of the metric.
    pub(crate) fn mark_reconnected(&mut self, method: &'static str) {
        if let Some(lost_at) = self.lost_at.take() {
            tracing::info!(call = self.call_id(), method, after = ?lost_at.elapsed(), "a call is back in its room");
            instruments::livekit_reconnected(method);
        }
    }

    /// Notes whether the caller has a participant to talk to. A change is reported to the gateway, but not before media
    /// flows.
    pub(crate) fn set_heard(&mut self, is_heard: bool) {
        if std::mem::replace(&mut self.is_heard, is_heard) != is_heard && self.joining.is_none() {
            self.report(RoomEvent::of_attendance(is_heard));
        }
    }

    /// Reports a change.
    pub(crate) fn set_other_party(&mut self, state: OtherParty) {
        if std::mem::replace(&mut self.other_party, state) != state {
            self.report(RoomEvent::OtherParty(state));
        }
    }

    /// Reports the first agent that publishes a track.
    pub(crate) fn report_agent(&mut self, name: &str) {
        if !std::mem::replace(&mut self.has_reported_agent, true) && !self.link.changes.is_closed()
        {
            self.join.sink.agent_joined(name);
        }
    }

    pub(crate) fn report(&self, event: RoomEvent) {
        // After a move, the gateway would take the event for one of the next room.
        if !self.link.changes.is_closed() {
            self.join.sink.room_event(event);
        }
    }

    pub(crate) fn call_id(&self) -> &str {
        self.join
            .attributes
            .get(attribute::CALL_ID)
            .map_or("", |id| id)
    }
}
