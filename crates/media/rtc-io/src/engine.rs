//! The loop of a WebRTC thread. Each *round* takes commands, reads datagrams, runs timers, copies the packets of each
//! track to its subscribers, and sends. A thread with more than a few connections then *rests* until 5 ms have passed,
//! so that datagrams are handled in batches.
//!
//! A *peer* is the connection of one client. A *caller* is a participant on the phone, whose packets come from a media
//! thread. A *link* exists on both nodes when a client is connected to another node than its room: `links.to_room`
//! finds it on the client's node, and `links.to_connection` on the room's node.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use ahash::RandomState;
use bytes::Bytes;
use tandem_model::TrackId;
use tandem_rtp_io::queue::Receiver;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::backlog::{Backlog, WaitingPacket};
use crate::command::Command;
use crate::local_description::Candidates;
use crate::media::MediaKind;
use crate::pace::Pace;
use crate::peer::{Peer, Received};
use crate::peer_count::PeerCounts;
use crate::peers::Peers;
use crate::playout::EndedInputs;
use crate::port::{Listing, Port, Readable, TICK};
use crate::relay::{End, Link, Links};
use crate::track::{Forwarded, MediaPacket, Track};
use crate::{
    MAX_PEERS, Offerer, PeerCommand, PeerEvent, PeerEvents, PeerId, Quality, ReceiverReport,
    RelayedEvent, Speaker, TrackHeader,
};

/// The longest wait of a thread with links. Commands that do not wake it may be meant for another node.
const LINK_WAIT: Duration = Duration::from_millis(20);
/// The interval of speaker updates, of bitrate limits and of the keep-alives of links.
const SPEAKER_INTERVAL: Duration = Duration::from_millis(400);
/// The interval of quality updates.
const QUALITY_INTERVAL: Duration = Duration::from_secs(5);
/// Commands may take this long before the port is read again, so that many offers at once delay no media.
const COMMAND_TIME: Duration = Duration::from_millis(10);
/// Copies for subscribers may take this long before the port is read again. If reading took longer, copying gets as
/// much time as reading did, so that an overloaded thread does not read packets only to drop them.
const FORWARD_TIME: Duration = Duration::from_millis(3);

/// A WebRTC thread, with the connections and tracks of its rooms.
pub(crate) struct Engine {
    port: Port,
    commands: Receiver<Command>,
    peers: Peers,
    links: Links,
    counts: PeerCounts,
    tracks: HashMap<TrackId, Track, RandomState>,
    backlog: Backlog,
    ended_inputs: EndedInputs,
    pace: Pace,
    speakers_due: Instant,
    quality_due: Instant,
    is_stopped: bool,
}

impl Engine {
    pub(crate) fn new(
        port: Port,
        listing: Listing,
        commands: Receiver<Command>,
        counts: PeerCounts,
    ) -> Self {
        let now = Instant::now();
        Self {
            port,
            commands,
            peers: Peers::new(listing),
            links: Links::default(),
            counts,
            tracks: HashMap::default(),
            backlog: Backlog::new(),
            ended_inputs: EndedInputs::default(),
            pace: Pace::new(now),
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
            self.pace.begin_round(begun);
            self.take_commands(begun);
            self.tick(readable, Instant::now());
            self.rest();
        }
        for id in self.peers.ids() {
            self.close(id, Instant::now());
        }
        self.port.flush();
    }

    fn take_commands(&mut self, now: Instant) {
        while now.elapsed() < COMMAND_TIME
            && let Some(command) = self.commands.try_recv()
        {
            self.handle(command, now);
        }
    }

    /// Lets datagrams collect in the sockets. Packets that other threads pass to this one have already waited on those
    /// threads, so they are forwarded at once, without the cost of a round: no socket is polled, and no timer is looked
    /// for.
    fn rest(&mut self) {
        let until = self.pace.rests_until();
        while self.may_rest()
            && let Some(left) = until.checked_duration_since(Instant::now())
            && self.commands.rest(left)
        {
            let woken_at = Instant::now();
            self.take_commands(woken_at);
            let now = Instant::now();
            self.receive(Readable::NONE, now);
            self.forward_backlog(now);
            self.peers.flush(&mut self.port, now);
            if self.pace.note_wake_up(woken_at) {
                return;
            }
        }
    }

    fn may_rest(&self) -> bool {
        let connections = self.peers.len().max(self.links.by_peer.len());
        self.backlog.is_empty() && self.port.may_rest(connections)
    }

    /// Whether the thread has nothing that needs a timer. Its own port would have idle TCP streams to close.
    fn is_unused(&self) -> bool {
        matches!(self.port, Port::Shared(_))
            && self.peers.len() == 0
            && self.links.by_peer.is_empty()
            && self.ended_inputs.poll_timeout().is_none()
    }

    /// Returns once there is work.
    fn wait(&self) -> Readable {
        // Copies are waiting, so the sockets are only polled.
        if !self.backlog.is_empty() {
            return self.port.wait(&self.commands, Duration::ZERO);
        }
        if self.is_unused() {
            return self.port.wait(&self.commands, Duration::MAX);
        }
        let due = self
            .peers
            .next_timeout()
            .map_or(self.quality_due, |due| due.min(self.speakers_due));
        let due = self
            .ended_inputs
            .poll_timeout()
            .map_or(due, |at| at.min(due));
        // A timer that a library leaves in the past must not keep the thread busy.
        let mut timeout = due.saturating_duration_since(Instant::now()).max(TICK);
        if !self.links.by_peer.is_empty() {
            timeout = timeout.min(LINK_WAIT);
        }
        self.port.wait(&self.commands, timeout)
    }

    fn tick(&mut self, readable: Readable, now: Instant) {
        self.receive(readable, now);
        self.peers.handle_timeouts(now);
        self.ended_inputs.handle_timeout(now);
        self.forward_backlog(now);
        if now >= self.speakers_due {
            self.speakers_due = now + SPEAKER_INTERVAL;
            self.report_speakers();
            self.limit_bitrates(now);
            self.maintain_links(now);
        }
        if now >= self.quality_due {
            self.quality_due = now + QUALITY_INTERVAL;
            self.report_quality();
            self.port.close_idle(now);
        }
        // Last, so that the output of all steps above leaves in this round.
        self.peers.flush(&mut self.port, now);
    }

    fn receive(&mut self, readable: Readable, now: Instant) {
        self.port.read(readable, now, |datagram, route| {
            self.peers.receive(datagram, route, now)
        });
        for (id, received) in self.peers.take_received() {
            match received {
                Received::Media(track, media) => self.backlog.push(
                    id,
                    WaitingPacket {
                        track,
                        media,
                        is_muted: false,
                    },
                ),
                Received::PictureLost(track) => {
                    self.report(id, ReceiverReport::PictureLost(track), now)
                }
            }
        }
    }

    fn forward_backlog(&mut self, now: Instant) {
        let begun = Instant::now();
        let time = FORWARD_TIME.max(begun - now);
        let mut forwarded = Vec::new();
        while begun.elapsed() < time
            && let Some(packet) = self.backlog.pop()
        {
            self.forward(&packet.track, &packet.media, packet.is_muted, now);
            forwarded.push(packet.track);
        }
        // After all packets, so that each media thread wakes once.
        let tracks = forwarded.iter().filter_map(|id| self.tracks.get(id));
        for input in tracks.filter_map(|track| track.mix.as_ref()) {
            input.flush();
        }
    }

    fn handle(&mut self, command: Command, now: Instant) {
        match command {
            Command::Open {
                peer,
                candidates,
                events,
                offerer,
            } => self.open(peer, candidates, events, offerer, now),
            Command::Link(peer, link) => self.link(peer, *link),
            Command::Peer(peer, command) => self.command(peer, command, now),
            Command::Report(peer, report) => self.report(peer, report, now),
            Command::Datagram(peer, datagram) => self.receive_relayed(peer, datagram, now),
            Command::SetMix(track, input) => {
                if let Some(track) = self.tracks.get_mut(&track) {
                    let former = std::mem::replace(&mut track.mix, input);
                    self.ended_inputs.add(former, now);
                }
            }
            Command::SetMuted(track, is_muted) => {
                if let Some(publisher) = self.publisher(&track) {
                    self.command(publisher, PeerCommand::SetMuted(track, is_muted), now);
                } else if let Some(of_caller) = self.tracks.get_mut(&track) {
                    of_caller.is_muted = is_muted;
                }
            }
            Command::Packet(track, packet) => {
                if self.forward(&track.id, &packet.into(), false, now) == Forwarded::NeedsCopy {
                    track.request_copies();
                }
            }
            Command::End(track) => self.end_track(&track, now),
            Command::Close(id) => self.close(id, now),
            Command::Read => {}
            Command::Stop => self.is_stopped = true,
        }
    }

    fn open(
        &mut self,
        id: PeerId,
        candidates: Candidates,
        events: Arc<dyn PeerEvents>,
        offerer: Offerer,
        now: Instant,
    ) {
        if !self.counts.connections.try_add() {
            return reject(id, &*events);
        }
        tracing::debug!(peer = id.0, ?offerer, "a WebRTC connection was opened");
        self.peers.insert(
            id,
            Peer::new(candidates, offerer == Offerer::Server, now),
            events,
        );
    }

    fn link(&mut self, id: PeerId, link: Link) {
        if !self.counts.links.try_add() {
            return reject(id, &*link.end.events());
        }
        tracing::debug!(peer = id.0, "a WebRTC connection is linked to another node");
        self.links.by_peer.insert(id, link);
    }

    /// Applies a command to the tracks, and then to its connection. For a linked client, this runs on the room's node
    /// and then on the client's node.
    fn command(&mut self, id: PeerId, mut command: PeerCommand, now: Instant) {
        if self.peers.get(id).is_none() && self.links.to_connection(id).is_none() {
            return;
        }
        command.log(id);
        let mut sender = None;
        match &mut command {
            PeerCommand::Publish { track, .. } => self.track(track).peer = Some(id),
            PeerCommand::Unpublish(track) => return self.end_track(track, now),
            PeerCommand::SetMuted(track, is_muted) => {
                if let Some(track) = self.tracks.get_mut(track) {
                    track.is_muted = *is_muted;
                }
            }
            PeerCommand::Subscribe(header) => {
                let track = self.track(header);
                track.subscribers.push(id);
                // A room subscribes by id alone. The publisher's header knows the kind and the encryption.
                header.kind = track.kind;
                header.is_encrypted = track.is_encrypted;
            }
            PeerCommand::Unsubscribe(track) => self.remove_subscriber(track, id),
            // A video can only be decoded again from a keyframe on.
            PeerCommand::SetPaused(track, false) if self.peers.get(id).is_some() => {
                self.report(id, ReceiverReport::PictureLost(track.clone()), now);
            }
            PeerCommand::Send { from, .. } => sender = *from,
            PeerCommand::Offer { .. }
            | PeerCommand::Answer { .. }
            | PeerCommand::RestartIce
            | PeerCommand::RequestPicture(_)
            | PeerCommand::LimitBitrate(..)
            | PeerCommand::SetPaused(..)
            | PeerCommand::SlowDown
            | PeerCommand::PauseData(_)
            | PeerCommand::ExpectTraffic => {}
        }
        self.deliver(id, command, now);
        if let Some(sender) = sender.filter(|_| self.is_congested(id)) {
            self.report(id, ReceiverReport::Congested(sender), now);
        }
    }

    /// Gives a command to its connection, on this node or on another.
    fn deliver(&mut self, id: PeerId, command: PeerCommand, now: Instant) {
        if let Some(connection) = self.links.to_connection(id) {
            connection.post(command);
        } else if let Some(Some(event)) = self.peers.with(id, |peer| peer.handle(command, now)) {
            self.peers.notify(id, event);
        }
    }

    /// Whether many data packets wait on this node for a client.
    fn is_congested(&self, id: PeerId) -> bool {
        match self.links.to_connection(id) {
            Some(connection) => connection.is_congested(),
            None => self
                .peers
                .get(id)
                .is_some_and(|peer| peer.channels.is_congested()),
        }
    }

    /// Acts on the report of a receiver. Only the room's node acts, because it knows all senders and receivers; the
    /// client's node passes the report on.
    fn report(&mut self, id: PeerId, report: ReceiverReport, now: Instant) {
        if let ReceiverReport::Congested(sender) = report {
            // Only one message about a sender crosses a link in each keep-alive interval. The client's node would send
            // the report on the receiver's link, and the room's node would send `SlowDown` on the sender's link.
            let carrier = if self.links.to_room(id).is_some() {
                id
            } else {
                sender
            };
            let link = self.links.by_peer.get_mut(&carrier);
            if link.is_some_and(|link| !link.must_slow_down(sender)) {
                return;
            }
        }
        if let Some(room) = self.links.to_room(id) {
            return room.post(RelayedEvent::Report(report));
        }
        match report {
            ReceiverReport::PictureLost(track) => self.request_picture(track, now),
            ReceiverReport::VideoBitrate(bitrate) => {
                if let Some(link) = self.links.by_peer.get_mut(&id) {
                    link.video_bitrate = bitrate;
                }
            }
            ReceiverReport::Congested(sender) => self.deliver(sender, PeerCommand::SlowDown, now),
        }
    }

    /// The track with this header. It is created by the first command that names it.
    fn track(&mut self, header: &TrackHeader) -> &mut Track {
        let entry = self.tracks.entry(header.id.clone());
        entry.or_insert_with(|| Track::new(header))
    }

    fn publisher(&self, track: &TrackId) -> Option<PeerId> {
        self.tracks.get(track)?.peer
    }

    /// A track without a publisher on this node ends with its last subscriber.
    fn remove_subscriber(&mut self, id: &TrackId, subscriber: PeerId) {
        if let Some(track) = self.tracks.get_mut(id) {
            track.subscribers.retain(|other| *other != subscriber);
            if track.peer.is_none() && track.subscribers.is_empty() {
                self.tracks.remove(id);
            }
        }
    }

    /// Gives a packet of a track to the mix, and to its subscribers on all nodes.
    fn forward(
        &mut self,
        id: &TrackId,
        packet: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) -> Forwarded {
        let here = self.forward_here(id, packet, is_muted, now);
        let Some(track) = self.tracks.get(id) else {
            return here;
        };
        let is_muted = is_muted || track.is_muted;
        here.max(self.links.forward(id, track, packet, is_muted, now))
    }

    /// Gives a packet to the mix, and to the subscribers that are connected to this node.
    fn forward_here(
        &mut self,
        id: &TrackId,
        packet: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) -> Forwarded {
        let mut forwarded = Forwarded::Done;
        let Some(track) = self.tracks.get_mut(id) else {
            return forwarded;
        };
        let is_muted = is_muted || track.is_muted;
        track.receive(packet, is_muted);
        for subscriber in &track.subscribers {
            self.peers.send_media(*subscriber, &mut self.port, |peer| {
                forwarded = forwarded.max(peer.send_media(id, packet, is_muted, now));
            });
        }
        forwarded
    }

    /// Takes a datagram from the other end of a client's link.
    fn receive_relayed(&mut self, id: PeerId, datagram: Bytes, now: Instant) {
        let link = self.links.by_peer.get_mut(&id);
        let Some(packet) = link.and_then(|link| link.receive(datagram)) else {
            return;
        };
        let track = &packet.track;
        let media = &packet.media;
        match self.links.to_room(id) {
            // Packets from a room's node go to no further node, so that none can circle while a room moves.
            Some(_) => {
                self.forward_here(track, media, packet.is_muted, now);
            }
            // A link may only feed the tracks that its own client publishes.
            None if self.publisher(track) == Some(id) => {
                let packet = WaitingPacket {
                    track: packet.track,
                    media: packet.media,
                    is_muted: packet.is_muted,
                };
                self.backlog.push(id, packet);
            }
            None => {}
        }
    }

    /// Keeps all links alive, and reports the state of this node's connections to their rooms.
    fn maintain_links(&mut self, now: Instant) {
        for (id, link) in &mut self.links.by_peer {
            let codecs = self.peers.get(*id).map(|peer| peer.kept_codecs(now));
            link.keep_alive(codecs.unwrap_or_default(), now);
            let End::Connection(room) = &link.end else {
                continue;
            };
            let bitrate = self.peers.get(*id).and_then(|peer| peer.video_bitrate(now));
            if std::mem::replace(&mut link.video_bitrate, bitrate) != bitrate {
                room.post(RelayedEvent::Report(ReceiverReport::VideoBitrate(bitrate)));
            }
            if room.is_congested() {
                self.peers.with(*id, |peer| peer.channels.slow_down(now));
            }
        }
    }

    fn request_picture(&mut self, id: TrackId, now: Instant) {
        if let Some(track) = self.tracks.get_mut(&id)
            && let Some(publisher) = track.peer
            && track.may_request_picture(now)
        {
            self.deliver(publisher, PeerCommand::RequestPicture(id), now);
        }
    }

    /// Limits each video to the bitrate of its slowest subscriber, because all receive the same layer.
    fn limit_bitrates(&mut self, now: Instant) {
        let bitrate = |id: &PeerId| match self.peers.get(*id) {
            Some(peer) => peer.video_bitrate(now),
            None => self.links.by_peer.get(id)?.video_bitrate,
        };
        let mut limits = Vec::new();
        for (id, track) in &mut self.tracks {
            if track.kind == MediaKind::Video
                && let Some(publisher) = track
                    .peer
                    .filter(|peer| self.links.to_room(*peer).is_none())
            {
                let limit = track.subscribers.iter().filter_map(bitrate).min();
                let was_limited = std::mem::replace(&mut track.is_limited, limit.is_some());
                // One more message after the last limit lifts it.
                if was_limited || track.is_limited {
                    limits.push((publisher, PeerCommand::LimitBitrate(id.clone(), limit)));
                }
            }
        }
        for (publisher, limit) in limits {
            self.deliver(publisher, limit, now);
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

    fn end_track(&mut self, id: &TrackId, now: Instant) {
        let Some(track) = self.tracks.remove(id) else {
            return;
        };
        self.ended_inputs.add(track.mix, now);
        for subscriber in track.subscribers {
            self.deliver(subscriber, PeerCommand::Unsubscribe(id.clone()), now);
        }
        if let Some(publisher) = track.peer {
            self.deliver(publisher, PeerCommand::Unpublish(id.clone()), now);
        }
    }

    fn close(&mut self, peer: PeerId, now: Instant) {
        tracing::debug!(peer = peer.0, "a WebRTC connection is closed");
        if self.peers.get(peer).is_some() {
            self.counts.connections.remove();
        }
        let link = self.links.by_peer.remove(&peer);
        if link.is_some() {
            self.counts.links.remove();
        }
        let tracks = match link.map(|link| link.end) {
            Some(End::Room { .. }) => {
                let own = self.tracks.iter().filter(|(_, track)| {
                    track.peer == Some(peer) || track.subscribers.contains(&peer)
                });
                own.map(|(id, _)| id.clone()).collect()
            }
            Some(End::Connection(_)) | None => self.peers.close(peer, &mut self.port, now),
        };
        for id in tracks {
            if self.publisher(&id) == Some(peer) {
                self.end_track(&id, now)
            } else {
                self.remove_subscriber(&id, peer)
            }
        }
    }
}

fn reject(id: PeerId, events: &dyn PeerEvents) {
    tracing::debug!(
        peer = id.0,
        "a WebRTC connection was refused: the node has too many"
    );
    webrtc_limited(WebrtcLimit::Connections);
    let reason = format!("this node has its maximum of {MAX_PEERS} connections");
    events.peer_event(PeerEvent::Rejected(reason));
}
