use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::event::{RTCDataChannelEvent, RTCPeerConnectionEvent};
use rtc::peer_connection::message::RTCMessage;
use rtc::peer_connection::state::RTCPeerConnectionState;
use rtc::rtcp::Packet as RtcpPacket;
use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;
use rtc::sansio::Protocol as _;
use rtc::shared::error::Error;
use rtc::shared::{TaggedBytesMut, TransportContext, TransportProtocol};
use tandem_model::{ParticipantSid, TrackId};
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::channels::Channels;
use crate::connection::{Candidates, connection};
use crate::feedback::{Bandwidth, Feedback, estimated_bitrate, requested_pictures};
use crate::ice::IceLite;
use crate::offer::Section;
use crate::offering::Offers;
use crate::port::Route;
use crate::stun::is_stun;
use crate::subscription::Subscription;
use crate::track::MediaPacket;
use crate::{Budget, Channel, PeerEvent};

/// The octets of datagrams that a client may send in a second, 67 Mbit/s, and the time for which it may send them at once.
const OCTETS_PER_SECOND: u32 = 8 << 20;
const BURST: Duration = Duration::from_millis(250);
/// A shorter datagram counts as this many octets, which allows 8,000 datagrams a second.
const LEAST_COST: usize = 1 << 10;

/// The connection of one client. Performs no I/O.
pub(crate) struct Peer {
    pub(crate) connection: RTCPeerConnection,
    pub(crate) ice: IceLite,
    /// The address that the client sends to.
    address: SocketAddr,
    /// Datagrams that precede those of the library.
    outgoing: VecDeque<(BytesMut, Route)>,
    budget: Budget,
    publications: Vec<Publication>,
    pub(crate) subscriptions: Vec<Subscription>,
    /// The sections of the last offer; `None` before the first.
    pub(crate) sections: Option<Vec<Section>>,
    pub(crate) channels: Channels,
    bandwidth: Bandwidth,
    /// A subscription has changed since the client was last asked for an offer.
    pub(crate) needs_offer: bool,
    /// The audio and video sections that the client has been asked for since its last offer.
    pub(crate) requested: (u32, u32),
    /// Set if this side offers.
    pub(crate) offers: Option<Offers>,
}

/// A track that the client sends.
struct Publication {
    /// The id of the track in the client's offers.
    client_id: String,
    track: TrackId,
    /// The number of the header extension with the audio level (RFC 6464).
    level_extension: Option<u8>,
}

/// Input of a client that concerns other clients.
pub(crate) enum Received {
    Media(TrackId, MediaPacket),
    /// The client needs a whole picture of a video track before it can go on.
    PictureLost(TrackId),
}

impl Peer {
    pub(crate) fn new(
        candidates: Candidates,
        is_offering: bool,
        now: Instant,
    ) -> Result<Self, Error> {
        let mut peer = Self {
            connection: connection(candidates, now)?,
            ice: IceLite::new(),
            address: SocketAddr::new(candidates.ip, candidates.udp_port),
            outgoing: VecDeque::new(),
            budget: Budget::new(OCTETS_PER_SECOND, BURST, now),
            publications: Vec::new(),
            subscriptions: Vec::new(),
            sections: None,
            channels: Channels::new(now),
            bandwidth: Bandwidth::default(),
            needs_offer: false,
            requested: (0, 0),
            offers: None,
        };
        if is_offering {
            peer.begin_offering()?;
        }
        Ok(peer)
    }

    /// The sections in which the client receives tracks.
    pub(crate) fn track_by_mid(&self) -> BTreeMap<String, TrackId> {
        let sent = self.subscriptions.iter().filter_map(|one| {
            let mid = one.sent.as_ref()?.mid.clone();
            Some((mid, one.track.clone()))
        });
        sent.collect()
    }

    /// The tracks that the client sends or receives.
    pub(crate) fn tracks(&self) -> impl Iterator<Item = &TrackId> {
        let published = self.publications.iter().map(|one| &one.track);
        published.chain(self.subscriptions.iter().map(|one| &one.track))
    }

    /// Names a track that the client has offered under its own id, and returns its kind.
    pub(crate) fn publish(&mut self, client_id: String, track: TrackId) -> RtpCodecKind {
        let mut sections = self.sections.iter().flatten();
        let section = sections.find(|section| section.published() == Some(&client_id));
        let level_extension = section.and_then(|section| section.level_extension);
        self.publications.push(Publication {
            client_id,
            track,
            level_extension,
        });
        section.map_or(RtpCodecKind::Audio, |section| section.kind)
    }

    pub(crate) fn unpublish(&mut self, track: &TrackId) {
        self.publications.retain(|one| one.track != *track);
    }

    pub(crate) fn subscribe(
        &mut self,
        publisher: ParticipantSid,
        track: TrackId,
        kind: RtpCodecKind,
    ) {
        self.subscriptions
            .push(Subscription::new(publisher, track, kind));
        self.needs_offer = true;
    }

    pub(crate) fn unsubscribe(&mut self, track: &TrackId) {
        self.subscriptions
            .retain(|one| one.track != *track || one.sent.is_some());
        if let Some(subscription) = self.subscription(track) {
            subscription.is_ended = true;
            self.needs_offer = true;
        }
    }

    /// The tracks that the next description removes. A new subscription to one waits for the description after it, or
    /// clients would apply the removal to the new one.
    pub(crate) fn ending_tracks(&self) -> Vec<TrackId> {
        let ended = self.subscriptions.iter().filter(|one| one.is_ended);
        ended.map(|one| one.track.clone()).collect()
    }

    pub(crate) fn set_paused(&mut self, track: &TrackId, is_paused: bool) {
        if let Some(subscription) = self.subscription(track) {
            subscription.is_paused = is_paused;
        }
    }

    fn subscription(&mut self, track: &TrackId) -> Option<&mut Subscription> {
        let mut subscriptions = self.subscriptions.iter_mut();
        subscriptions.find(|one| one.track == *track && !one.is_ended)
    }

    /// Answers a connectivity check. `None` if it is not authentic.
    pub(crate) fn receive_check(
        &mut self,
        datagram: &[u8],
        route: Route,
        now: Instant,
    ) -> Option<()> {
        let response = self.ice.answer_check(datagram, route)?;
        self.outgoing.push_back((BytesMut::from(&*response), route));
        let nomination = self.ice.nomination()?;
        self.feed(&nomination, now);
        // The library accepts a nomination only after its own check of the pair has succeeded.
        let written = std::iter::from_fn(|| self.connection.poll_write());
        for datagram in written.map(|written| written.message).collect::<Vec<_>>() {
            if !is_stun(&datagram) {
                self.outgoing.push_back((datagram, self.ice.selected?));
            } else if let Some(response) = self.ice.answer_library(&datagram) {
                self.feed(&response, now);
                self.feed(&nomination, now);
            }
        }
        Some(())
    }

    /// Handles DTLS, RTP or RTCP from a route that the client has checked.
    pub(crate) fn receive(&mut self, datagram: &[u8], route: Route, now: Instant) {
        if self.budget.overdrawn_until(now).is_some() {
            return webrtc_limited(WebrtcLimit::DatagramRate);
        }
        self.budget.spend(datagram.len().max(LEAST_COST), now);
        // Some clients nominate every pair. The one that they send on is their choice.
        self.ice.selected = Some(route);
        self.feed(datagram, now);
    }

    /// Gives the library a datagram, as if all came over one candidate pair.
    fn feed(&mut self, datagram: &[u8], now: Instant) {
        let received = self.connection.handle_read(TaggedBytesMut {
            now,
            transport: TransportContext {
                local_addr: self.address,
                peer_addr: self.address,
                ecn: None,
                transport_protocol: TransportProtocol::UDP,
            },
            message: BytesMut::from(datagram),
        });
        if let Err(error) = received {
            tracing::debug!(%error, "a datagram of a WebRTC client was dropped");
        }
    }

    /// Sends a packet of a track that the client has subscribed to, unless the track is muted or paused.
    pub(crate) fn send_media(
        &mut self,
        track: &TrackId,
        packet: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) {
        if let Some(subscription) = self.subscription(track)
            && let Some((sender, packet)) = subscription.rewrite(packet, is_muted)
            && let Some(mut sender) = self.connection.rtp_sender(sender)
            && let Err(error) = sender.write_rtp(now, packet)
        {
            tracing::debug!(%error, "a packet for a WebRTC client was dropped");
        }
    }

    /// Sends a message. Returns whether its sender should slow down.
    pub(crate) fn send_data(&mut self, channel: Channel, octets: Bytes, now: Instant) -> bool {
        self.channels
            .send(&mut self.connection, channel, octets, now);
        self.channels.is_congested(&mut self.connection)
    }

    /// Appends the media and feedback that the client has sent.
    pub(crate) fn take_received(&mut self, received: &mut Vec<Received>) {
        while let Some(read) = self.connection.poll_media_read() {
            if let RTCMessage::RtcpPacket(_, packets) = &read.message {
                self.take_feedback(packets, received, read.now);
            } else if let RTCMessage::RtpPacket(client_id, packet) = read.message
                && let Some(one) = self
                    .publications
                    .iter()
                    .find(|one| one.client_id == client_id)
            {
                let packet = MediaPacket::from_rtp(packet, one.level_extension);
                received.push(Received::Media(one.track.clone(), packet));
            }
        }
    }

    fn take_feedback(
        &mut self,
        packets: &[Box<dyn RtcpPacket>],
        received: &mut Vec<Received>,
        now: Instant,
    ) {
        let requested = requested_pictures(packets);
        let lost = self.subscriptions.iter().filter(|one| {
            let sent = one.sent.as_ref();
            sent.is_some_and(|sent| requested.contains(&sent.ssrc))
        });
        received.extend(lost.map(|one| Received::PictureLost(one.track.clone())));
        if let Some(bitrate) = estimated_bitrate(packets) {
            self.bandwidth.update(bitrate, now);
        }
    }

    /// The bit/s that the client can receive of each of its videos; `None` if no limit is known.
    pub(crate) fn video_bitrate(&self, now: Instant) -> Option<u32> {
        let videos = self
            .subscriptions
            .iter()
            .filter(|one| one.kind == RtpCodecKind::Video && !one.is_paused);
        self.bandwidth.share(videos.count(), now)
    }

    /// Limits the bit/s of a track that the client publishes; `None` lifts the limit.
    pub(crate) fn limit_bitrate(&mut self, track: &TrackId, limit: Option<u32>, now: Instant) {
        // Clients apply the limit to the sum of their videos.
        let sent = self
            .sections
            .iter()
            .flatten()
            .filter(|one| one.published().is_some());
        let videos = sent.filter(|one| one.kind == RtpCodecKind::Video).count() as u32;
        self.send_feedback(
            track,
            Feedback::Bitrate(limit.map(|limit| limit.saturating_mul(videos))),
            now,
        );
    }

    /// Sends feedback on a track that the client publishes.
    pub(crate) fn send_feedback(&mut self, track: &TrackId, feedback: Feedback, now: Instant) {
        let Some(publication) = self.publications.iter().find(|one| one.track == *track) else {
            return;
        };
        let all: Vec<_> = self.connection.get_transceivers().collect();
        for id in all {
            let section = self.connection.rtp_transceiver(id);
            let receiver = section.and_then(|section| section.receiver());
            if let Some(mut receiver) = receiver.and_then(|id| self.connection.rtp_receiver(id))
                && *receiver.track().track_id() == publication.client_id
            {
                let packets = receiver
                    .track()
                    .ssrcs()
                    .map(|ssrc| feedback.packet(ssrc))
                    .collect();
                if let Err(error) = receiver.write_rtcp(now, packets) {
                    tracing::debug!(%error, "feedback for a publisher was dropped");
                }
            }
        }
    }

    /// The next event for signalling.
    pub(crate) fn poll_event(&mut self, now: Instant) -> Option<PeerEvent> {
        if let Some(event) = self.poll_state(now) {
            return Some(event);
        }
        // After the state, because a channel must be known before its first message.
        if let Some((channel, octets)) = self.channels.poll(&mut self.connection, now) {
            return Some(PeerEvent::Data(channel, octets));
        }
        if self.can_offer() {
            let rejected = |error: Error| PeerEvent::Rejected(error.to_string());
            return Some(self.offer(now).map_or_else(rejected, PeerEvent::Offered));
        }
        self.missing_sections()
    }

    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the library has more kinds, and adds others"
    )]
    fn poll_state(&mut self, now: Instant) -> Option<PeerEvent> {
        loop {
            match self.connection.poll_event()? {
                RTCPeerConnectionEvent::OnConnectionStateChangeEvent(state) => match state {
                    RTCPeerConnectionState::Connected => return Some(PeerEvent::Connected),
                    RTCPeerConnectionState::Failed | RTCPeerConnectionState::Closed => {
                        return Some(PeerEvent::Failed);
                    }
                    _ => {}
                },
                RTCPeerConnectionEvent::OnDataChannel(RTCDataChannelEvent::OnOpen(id)) => {
                    self.channels.open(&mut self.connection, id, now);
                }
                _ => {}
            }
        }
    }

    /// The next datagram for the client. The library's STUN messages never leave.
    pub(crate) fn poll_datagram(&mut self) -> Option<(BytesMut, Route)> {
        self.outgoing.pop_front().or_else(|| {
            let mut written = std::iter::from_fn(|| self.connection.poll_write());
            let written = written.find(|written| !is_stun(&written.message))?;
            Some((written.message, self.ice.selected?))
        })
    }

    pub(crate) fn poll_timeout(&mut self, now: Instant) -> Option<Instant> {
        let own = self.connection.poll_timeout();
        own.into_iter().chain(self.channels.paused_until(now)).min()
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        if let Err(error) = self.connection.handle_timeout(now) {
            tracing::debug!(%error, "a timer of a WebRTC connection failed");
        }
    }

    pub(crate) fn close(&mut self) {
        // Fails only if it is closed already.
        let _ = self.connection.close();
    }
}

#[cfg(test)]
mod tests;
