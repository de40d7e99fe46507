//! The event loop of one join: signalling, media, and changes from the gateway.
//!
//! The server sends `Join`. The session then announces the caller's track and sends an SDP offer, and the caller has
//! entered once ICE and DTLS connect. Only this side offers: the server requests `m=` sections for further tracks by
//! `MediaSectionsRequirement`.
//!
//! A caller is *heard* once the room has an audio track or another phone or, if the caller has a wait policy, an
//! attendant. An attendant publishes audio, and is not a phone that rings or has a wait policy.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{ParticipantSid, ReasonCode};
use tandem_rooms::{Change, Data, Departure, Key, RemovalReason, RoomEvent, RoomUpdate};
use tandem_rtp_io::TrackPacket;
use tandem_wire::livekit::ParticipantInfo;
use tandem_wire::livekit::participant_info::{Kind, State};
use tokio::time::MissedTickBehavior;

use super::Caller;
use super::agents::Agents;
use crate::connection::{Connection, Event};
use crate::end::End;
use crate::error::ServerError;
use crate::from_wire::{self, Packet};
use crate::negotiation::Negotiation;
use crate::roster::{Roster, has_wait_policy};
use crate::sent_track::SentTrack;
use crate::signal::{Request, Response, Signal, SignalEvent, closed};
use crate::to_wire;

/// How often deadlines, silence and agents are checked.
const TICK: Duration = Duration::from_millis(100);
/// How long ICE and DTLS may take.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a session outlasts its media. The server closes both at once, and the reason arrives by signalling.
const LEAVE_DELAY: Duration = Duration::from_secs(2);
/// How long a caller is alone after its agent has been lost, before its gateway is told. LiveKit's SDKs wait up to 7 s
/// between two attempts to return.
const LOST_AGENT_TIMEOUT: Duration = Duration::from_secs(15);

/// One participation in a room. A caller that joins again has a new one.
pub(crate) struct Session<'a> {
    caller: &'a mut Caller,
    signal: Signal,
    connection: Connection,
    negotiation: Negotiation,
    roster: Roster,
    track: SentTrack,
    agents: Agents,
    /// Whether the caller has a wait policy, so that only an attendant counts as company.
    needs_attendant: bool,
    /// When the session fails for lack of media; `None` while media flows.
    media_deadline: Option<Instant>,
    /// Whether the next update that names the caller lists the whole room, as after a resume.
    expects_full_roster: bool,
    /// Whether the track is muted because the call is on hold.
    shows_hold: bool,
    /// When the caller counts as abandoned, if it stays alone. `None` unless its last agent has been lost.
    abandoned_at: Option<Instant>,
}

impl<'a> Session<'a> {
    pub(crate) async fn run(caller: &'a mut Caller, signal: Signal) -> End {
        let connection = match Connection::open().await {
            Ok(connection) => connection,
            Err(error) => return error.into(),
        };
        let mut session = Self {
            signal,
            connection,
            negotiation: Negotiation::default(),
            roster: Roster::new(caller.shared.media.clone(), caller.mix),
            track: SentTrack::new(),
            agents: Agents::new(caller),
            needs_attendant: has_wait_policy(&caller.join.attributes),
            media_deadline: Some(Instant::now() + CONNECT_TIMEOUT),
            expects_full_roster: false,
            shows_hold: false,
            abandoned_at: None,
            caller,
        };
        let Err(end) = session.serve().await;
        // A failed session does not leave: agents would take that for the end of the call.
        if let End::Left(departure) = end {
            session.leave(departure).await;
        }
        end
    }

    async fn leave(mut self, departure: Departure) {
        self.connection.flush().await;
        self.signal.leave(to_wire::leave(departure)).await;
    }

    async fn serve(&mut self) -> Result<Infallible, End> {
        let mut ticks = tokio::time::interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        loop {
            tokio::select! {
                event = self.connection.next() => self.handle_media(event),
                Some(packet) = self.caller.audio.recv() => self.send_voice(packet),
                event = self.signal.next() => self.handle_signal(event).await?,
                change = self.caller.link.changes.recv() => self.handle_change(change)?,
                _ = ticks.tick() => self.tick(Instant::now())?,
            }
            // The handlers above only queue their packets.
            self.connection.flush().await;
        }
    }

    fn tick(&mut self, now: Instant) -> Result<(), End> {
        if self.media_deadline.is_some_and(|deadline| deadline <= now) {
            return Err(ServerError::NoMedia.into());
        }
        let timeout = self.caller.shared.config.reconnect_timeout;
        if self
            .caller
            .lost_at
            .is_some_and(|lost_at| lost_at + timeout <= now)
        {
            return Err(closed().into());
        }
        self.send_due(now);
        // Without signalling, an agent that has left would seem lost.
        if self.caller.lost_at.is_none() && !self.expects_full_roster {
            let is_alone = !self.has_company();
            self.agents
                .tick(self.caller, &mut self.connection, is_alone, now);
            self.report_abandonment(now);
        }
        Ok(())
    }

    fn report_abandonment(&mut self, now: Instant) {
        let Some(at) = &mut self.abandoned_at else {
            return;
        };
        if !self.roster.is_empty() {
            *at = now + LOST_AGENT_TIMEOUT;
        } else if *at <= now {
            *at = now + LOST_AGENT_TIMEOUT;
            self.caller
                .report(RoomEvent::Abandoned(ReasonCode::AgentFailed));
        }
    }

    fn handle_change(&mut self, change: Option<Change>) -> Result<(), End> {
        if matches!(change, Some(Change::Agents(..))) {
            for identity in self.roster.streams() {
                self.agents.remove(identity.into());
            }
        }
        self.caller.apply(change)?;
        self.send_attributes();
        self.subscribe();
        self.send_due(Instant::now());
        Ok(())
    }

    async fn handle_signal(&mut self, event: SignalEvent) -> Result<(), End> {
        match event {
            SignalEvent::Message(response) => self.handle_response(*response).await?,
            SignalEvent::Interrupted => {
                self.caller.lost_at.get_or_insert_with(Instant::now);
            }
            SignalEvent::Failed(error) => return Err(error.into()),
        }
        if let Some(offer) = self.negotiation.poll_offer(&mut self.connection).await? {
            self.signal.send(Request::Offer(offer));
        }
        Ok(())
    }

    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the other messages are for clients with a screen"
    )]
    async fn handle_response(&mut self, response: Response) -> Result<(), End> {
        match response {
            Response::Join(mut join) => {
                self.signal.send(to_wire::add_track(
                    &self.caller.join.identity,
                    self.caller.is_muted,
                ));
                self.negotiation.request_offer(0);
                join.other_participants.extend(join.participant);
                self.update_participants(join.other_participants);
                self.send_attributes();
            }
            Response::Reconnect(_) => self.resume(),
            Response::Answer(answer) => {
                self.negotiation
                    .take_answer(answer, &mut self.connection)
                    .await?
            }
            Response::Trickle(trickle) => {
                if let Some(candidate) = from_wire::candidate(&trickle) {
                    self.connection.add_candidate(candidate).await;
                }
            }
            Response::MediaSectionsRequirement(needed) => {
                self.negotiation.request_offer(needed.num_audios)
            }
            Response::Update(update) => self.update_participants(update.participants),
            Response::Mute(request) => self.caller.is_muted = request.muted,
            Response::Leave(leave) => return Err(from_wire::end(&leave)),
            _ => {}
        }
        Ok(())
    }

    /// Repeats the requests that the interruption may have lost. Media has its own socket, so ICE needs no restart.
    fn resume(&mut self) {
        if self.media_deadline.is_none() {
            self.caller.mark_reconnected("resumed");
        }
        self.expects_full_roster = true;
        self.roster.forget_requests();
        self.send_attributes();
        if let Some(offer) = self.negotiation.pending_offer().cloned() {
            self.signal.send(Request::Offer(offer));
        }
        self.negotiation.request_offer(0);
    }

    fn update_participants(&mut self, infos: Vec<ParticipantInfo>) {
        let now = Instant::now();
        let lists_caller = infos
            .iter()
            .any(|info| *info.identity == *self.caller.join.identity);
        for sid in self.roster.vanished(
            &infos,
            lists_caller && std::mem::take(&mut self.expects_full_roster),
        ) {
            self.remove_participant(&sid, false, now);
        }
        let had_other_party = self.has_other_party();
        let has_lost_agent = infos
            .iter()
            .filter(|info| info.state() == State::Disconnected)
            .any(|info| info.kind() == Kind::Agent || from_wire::is_stream(info));
        for info in infos {
            let Ok(sid) = ParticipantSid::try_new(&info.sid) else {
                continue;
            };
            if info.kind() == Kind::Agent {
                let is_lost = info.state() == State::Disconnected && from_wire::has_failed(&info);
                self.abandoned_at = is_lost.then(|| now + LOST_AGENT_TIMEOUT);
            }
            if info.state() == State::Disconnected {
                tracing::debug!(call = self.caller.call_id(), %sid, reason = ?info.disconnect_reason(), "a participant has left");
                self.remove_participant(&sid, from_wire::has_failed(&info), now);
            } else if *info.identity == *self.caller.join.identity {
                let track = info.tracks.first().map(|track| track.sid.clone());
                self.caller.update(info);
                self.show_hold(track);
            } else {
                self.roster.update(&sid, &info);
                if let Some(name) = from_wire::agent_name(&info) {
                    self.agents.supervise(|supervisor| {
                        supervisor.add_agent(&sid, &info.identity, name, now)
                    });
                    if !info.tracks.is_empty() {
                        self.caller.report_agent(name);
                    }
                } else if from_wire::is_stream(&info) && !info.tracks.is_empty() {
                    self.caller.report_agent(&info.name);
                }
            }
        }
        if self.roster.has_encrypted_audio() {
            self.caller
                .report(RoomEvent::Fault(ReasonCode::EncryptedAudio));
        }
        let other_party = self.roster.other_party(self.caller.bridge().as_deref());
        self.caller.set_other_party(other_party);
        if had_other_party && !self.has_other_party() {
            self.caller
                .report(RoomEvent::Removed(RemovalReason::BridgeEnded));
        } else if self.has_company() {
            self.caller.set_heard(true);
        } else if self.needs_attendant && has_lost_agent {
            self.caller.set_heard(false);
        }
        self.subscribe();
    }

    /// Mutes the caller's track during a hold. Called on each update of the caller's own participant, which the server
    /// also sends after this side has changed the attributes.
    fn show_hold(&mut self, track: Option<String>) {
        let is_held = self.caller.is_held();
        if let Some(track) = track.filter(|_| self.shows_hold != is_held) {
            self.shows_hold = is_held;
            self.signal
                .send(to_wire::mute(track, is_held || self.caller.is_muted));
        }
    }

    fn has_other_party(&self) -> bool {
        self.caller
            .bridge()
            .is_some_and(|bridge| self.roster.has_bridge(&bridge))
    }

    fn has_company(&self) -> bool {
        if self.needs_attendant {
            self.roster.has_attendant()
        } else {
            self.roster.has_audible()
        }
    }

    fn remove_participant(&mut self, sid: &ParticipantSid, has_failed: bool, now: Instant) {
        self.roster.remove(sid);
        self.agents
            .supervise(|supervisor| supervisor.remove_agent(sid, has_failed, now));
    }

    /// Subscribes only once the phone hears its room, because agents begin to speak when their track has a subscriber.
    fn subscribe(&mut self) {
        if self.caller.is_listening() {
            let tracks = self.roster.take_unrequested();
            if !tracks.is_empty() {
                self.signal.send(to_wire::subscription(tracks));
            }
        }
    }

    fn send_attributes(&self) {
        if !self.caller.unconfirmed.is_empty() {
            self.signal
                .send(to_wire::attributes(self.caller.unconfirmed.clone()));
        }
    }

    fn handle_media(&mut self, event: Event) {
        let now = Instant::now();
        match event {
            Event::Connected => {
                self.media_deadline = None;
                self.caller.mark_connected();
                self.send_due(now);
            }
            Event::Failed => {
                self.media_deadline.get_or_insert(now + LEAVE_DELAY);
            }
            Event::Audio {
                track,
                ssrc,
                packet,
            } => {
                if let Some(publisher) = self.roster.play(&track, ssrc, &packet) {
                    self.agents
                        .supervise(|supervisor| supervisor.audio_received(publisher, now));
                }
            }
            Event::Data(octets) => self.handle_data(octets, now),
        }
    }

    fn handle_data(&mut self, octets: Bytes, now: Instant) {
        match from_wire::packet(octets.clone()) {
            Some(Packet::Key(key)) => self
                .caller
                .join
                .sink
                .room_update(&RoomUpdate::Data(Arc::new(Key::public(key).into()))),
            Some(Packet::RpcAck { from }) => self
                .agents
                .supervise(|supervisor| supervisor.probe_answered(&from, now)),
            Some(Packet::RpcRequest { from }) => {
                let request = RoomUpdate::Data(Arc::new(Data::for_caller(&from, octets)));
                self.caller.join.sink.room_update(&request);
            }
            None => {}
        }
    }

    fn send_voice(&mut self, packet: TrackPacket) {
        if self.media_deadline.is_some() || self.caller.is_muted || self.shows_hold {
            self.track.withhold();
        } else if let Some(packet) = self.track.voice(packet, Instant::now()) {
            self.connection.send_audio(packet);
        }
    }

    /// Sends waiting messages, and silence in a pause.
    fn send_due(&mut self, now: Instant) {
        if self.media_deadline.is_some() {
            return;
        }
        for packet in self.caller.packets.drain(..) {
            self.connection.send_data(packet);
        }
        if let Some(silence) = self.track.poll_silence(now) {
            self.connection.send_audio(silence);
        }
    }
}
