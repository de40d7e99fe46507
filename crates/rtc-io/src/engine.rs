use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use ahash::RandomState;
use bytes::Bytes;
use tandem_model::{ParticipantSid, TrackId};
use tandem_rtp_io::queue::Receiver;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::feedback::Feedback;
use crate::local_description::Candidates;
use crate::media::MediaKind;
use crate::peer::{Peer, Received};
use crate::peers::Peers;
use crate::port::Port;
use crate::rtc_handle::Command;
use crate::track::{MediaPacket, Track};
use crate::{Channel, MAX_PEERS, PeerEvent, PeerEvents, PeerId, Quality, Speaker};

/// With more than this many connections, the thread collects their datagrams for a tick, as waking for each costs more.
const FEW_PEERS: usize = 2;
/// The shortest interval between two rounds of a thread with more connections.
const TICK: Duration = Duration::from_millis(5);
/// The interval of speaker updates and of bitrate limits.
const SPEAKER_INTERVAL: Duration = Duration::from_millis(400);
/// The interval of quality updates.
const QUALITY_INTERVAL: Duration = Duration::from_secs(5);
/// Commands may take this long before the port is read again, so that many offers at once delay no media.
const COMMAND_TIME: Duration = Duration::from_millis(10);

/// The thread of the port.
pub(crate) struct Engine {
    port: Port,
    commands: Receiver<Command>,
    peers: Peers,
    tracks: HashMap<TrackId, Track, RandomState>,
    speakers_due: Instant,
    quality_due: Instant,
    is_stopped: bool,
}

impl Engine {
    pub(crate) fn new(port: Port, commands: Receiver<Command>) -> Self {
        let now = Instant::now();
        Self {
            port,
            commands,
            peers: Peers::default(),
            tracks: HashMap::default(),
            speakers_due: now,
            quality_due: now,
            is_stopped: false,
        }
    }

    /// Handles commands, datagrams and timers until it is stopped.
    pub(crate) fn run(mut self) {
        while !self.is_stopped {
            let readable = self.wait();
            let begun = Instant::now();
            while begun.elapsed() < COMMAND_TIME
                && let Some(command) = self.commands.try_recv()
            {
                self.handle(command, begun);
            }
            self.tick(readable, Instant::now());
            if self.peers.len() > FEW_PEERS || self.port.tcp.is_stalled {
                std::thread::sleep(TICK.saturating_sub(begun.elapsed()));
            }
        }
        for id in self.peers.ids() {
            self.close(id);
        }
    }

    /// Returns once there is work, and whether each of the port's descriptors may have some.
    fn wait(&self) -> [bool; 2] {
        let due = self
            .peers
            .next_timeout()
            .map_or(self.quality_due, |due| due.min(self.speakers_due));
        // A timer that a library leaves in the past must not keep the thread busy.
        let timeout = due.saturating_duration_since(Instant::now()).max(TICK);
        self.commands.wait(self.port.descriptors(), Some(timeout))
    }

    fn tick(&mut self, readable: [bool; 2], now: Instant) {
        self.port.read(readable, now, |datagram, route| {
            self.peers.receive(datagram, route, now)
        });
        self.peers.handle_timeouts(now);
        for received in self.peers.take_received() {
            match received {
                Received::Media(track, packet) => self.forward(&track, &packet, now),
                Received::PictureLost(track) => self.request_picture(&track, now),
            }
        }
        if now >= self.speakers_due {
            self.speakers_due = now + SPEAKER_INTERVAL;
            self.report_speakers();
            self.limit_bitrates(now);
        }
        if now >= self.quality_due {
            self.quality_due = now + QUALITY_INTERVAL;
            self.report_quality();
            self.port.tcp.close_idle(now);
        }
        self.peers.flush(&mut self.port, now);
    }

    fn handle(&mut self, command: Command, now: Instant) {
        match command {
            Command::Open {
                peer,
                candidates,
                events,
                is_offering,
            } => self.open(peer, candidates, events, is_offering, now),
            Command::Offer { peer, id, sdp } => {
                if let Some(answer) = self.peers.with(peer, |peer| peer.answer(id, sdp, now)) {
                    self.peers.notify(peer, PeerEvent::Answered(answer));
                }
            }
            Command::Answer { peer, id, sdp } => {
                self.peers.with(peer, |peer| peer.take_answer(id, sdp, now));
            }
            Command::RestartIce(peer) => {
                self.peers.with(peer, Peer::restart_ice);
            }
            Command::Publish {
                peer,
                participant,
                client_id,
                track,
            } => self.publish(peer, participant, client_id, track),
            Command::Subscribe {
                peer,
                publisher,
                track,
            } => self.subscribe(peer, publisher, track),
            Command::Unsubscribe(id, track) => {
                self.peers.with(id, |peer| peer.unsubscribe(&track));
                if let Some(track) = self.tracks.get_mut(&track) {
                    track.subscribers.retain(|other| *other != id);
                }
            }
            Command::SetPaused(id, track, is_paused) => {
                self.peers
                    .with(id, |peer| peer.set_paused(&track, is_paused));
                self.request_picture(&track, now);
            }
            Command::SetMix(track, input) => {
                if let Some(track) = self.tracks.get_mut(&track) {
                    track.mix = input;
                }
            }
            Command::SetMuted(track, is_muted) => {
                if let Some(track) = self.tracks.get_mut(&track) {
                    track.is_muted = is_muted;
                }
            }
            Command::Packet(track, packet) => self.forward(&track, &packet.into(), now),
            Command::Send(id, channel, octets, from) => {
                self.send_data(id, channel, octets, from, now)
            }
            Command::End(track) => self.end_track(&track),
            Command::Close(id) => self.close(id),
            Command::Stop => self.is_stopped = true,
        }
    }

    fn open(
        &mut self,
        id: PeerId,
        candidates: Candidates,
        events: Arc<dyn PeerEvents>,
        is_offering: bool,
        now: Instant,
    ) {
        if self.peers.len() >= MAX_PEERS {
            webrtc_limited(WebrtcLimit::Connections);
            let reason = format!("this node has its maximum of {MAX_PEERS} connections");
            return events.peer_event(PeerEvent::Rejected(reason));
        }
        self.peers
            .insert(id, Peer::new(candidates, is_offering, now), events);
    }

    fn publish(
        &mut self,
        id: PeerId,
        publisher: ParticipantSid,
        client_id: String,
        track: TrackId,
    ) {
        if let Some(kind) = self
            .peers
            .with(id, |peer| peer.publish(client_id, track.clone()))
        {
            let track = self.track(track, publisher);
            track.peer = Some(id);
            track.kind = kind;
        }
    }

    fn subscribe(&mut self, id: PeerId, publisher: ParticipantSid, track: TrackId) {
        if self.peers.get(id).is_some() {
            let published = self.track(track.clone(), publisher.clone());
            published.subscribers.push(id);
            let kind = published.kind;
            self.peers
                .with(id, |peer| peer.subscribe(publisher, track, kind));
        }
    }

    fn send_data(
        &mut self,
        id: PeerId,
        channel: Channel,
        octets: Bytes,
        from: Option<PeerId>,
        now: Instant,
    ) {
        let is_congested = self
            .peers
            .with(id, |peer| peer.send_data(channel, octets, now));
        if let (Some(true), Some(sender)) = (is_congested, from) {
            self.peers.with(sender, |peer| peer.channels.slow_down(now));
        }
    }

    /// The track, which begins with the first command that names it.
    fn track(&mut self, track: TrackId, publisher: ParticipantSid) -> &mut Track {
        let entry = self.tracks.entry(track);
        entry.or_insert_with(|| Track::new(publisher))
    }

    /// Gives a packet of a track to its subscribers and to the mix.
    fn forward(&mut self, id: &TrackId, packet: &MediaPacket, now: Instant) {
        let Some(track) = self.tracks.get_mut(id) else {
            return;
        };
        track.receive(packet);
        for subscriber in &track.subscribers {
            self.peers.send_media(*subscriber, &mut self.port, |peer| {
                peer.send_media(id, packet, track.is_muted, now)
            });
        }
    }

    fn request_picture(&mut self, id: &TrackId, now: Instant) {
        if let Some(track) = self.tracks.get_mut(id)
            && let Some(publisher) = track.peer
            && track.may_request_picture(now)
        {
            self.peers.with(publisher, |peer| {
                peer.send_feedback(id, Feedback::PictureLost, now)
            });
        }
    }

    /// Limits each video to the bitrate of its slowest subscriber, because all receive the same layer.
    fn limit_bitrates(&mut self, now: Instant) {
        let videos = self
            .tracks
            .iter_mut()
            .filter(|(_, track)| track.kind == MediaKind::Video);
        for (id, track) in videos {
            let subscribers = track.subscribers.iter();
            let limit = subscribers
                .filter_map(|id| self.peers.get(*id)?.video_bitrate(now))
                .min();
            let was_limited = std::mem::replace(&mut track.is_limited, limit.is_some());
            if let Some(publisher) = track.peer.filter(|_| was_limited || track.is_limited) {
                self.peers
                    .with(publisher, |peer| peer.limit_bitrate(id, limit, now));
            }
        }
    }

    /// Reports changed speech levels to the speakers and their subscribers.
    fn report_speakers(&mut self) {
        let mut reports: HashMap<PeerId, Vec<Speaker>, RandomState> = HashMap::default();
        for track in self.tracks.values_mut() {
            if let Some(speaker) = track.meter.end_window(&track.publisher) {
                for listener in track.subscribers.iter().chain(&track.peer) {
                    reports.entry(*listener).or_default().push(speaker.clone());
                }
            }
        }
        for (id, speakers) in reports {
            self.peers.notify(id, PeerEvent::Speakers(speakers));
        }
    }

    /// Reports the quality of each publisher's worst track to the publisher and its subscribers.
    fn report_quality(&mut self) {
        let mut reports: HashMap<PeerId, BTreeMap<_, Quality>, RandomState> = HashMap::default();
        for track in self.tracks.values_mut() {
            let quality = track.loss.end_window();
            for listener in track.subscribers.iter().chain(&track.peer) {
                let report = reports.entry(*listener).or_default();
                let worst = report.entry(track.publisher.clone()).or_insert(quality);
                *worst = quality.min(*worst);
            }
        }
        for (id, report) in reports {
            self.peers.notify(id, PeerEvent::Quality(report));
        }
    }

    fn end_track(&mut self, id: &TrackId) {
        let Some(track) = self.tracks.remove(id) else {
            return;
        };
        for subscriber in track.subscribers {
            self.peers.with(subscriber, |peer| peer.unsubscribe(id));
        }
        if let Some(publisher) = track.peer {
            self.peers.with(publisher, |peer| peer.unpublish(id));
        }
    }

    fn close(&mut self, peer: PeerId) {
        for id in self.peers.close(peer, &mut self.port, Instant::now()) {
            match self.tracks.get_mut(&id) {
                Some(track) if track.peer == Some(peer) => self.end_track(&id),
                Some(track) => track.subscribers.retain(|other| *other != peer),
                None => {}
            }
        }
    }
}
