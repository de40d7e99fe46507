use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use rtc::data_channel::RTCDataChannelId;
use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::event::{RTCDataChannelEvent, RTCPeerConnectionEvent};
use rtc::peer_connection::message::RTCMessage;
use rtc::peer_connection::state::RTCPeerConnectionState;
use rtc::peer_connection::transport::RTCIceCandidateInit;
use rtc::rtcp::Packet as RtcpPacket;
use rtc::rtcp::payload_feedbacks::picture_loss_indication::PictureLossIndication;
use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;
use rtc::sansio::Protocol as _;
use rtc::shared::error::Error;
use rtc::shared::{TaggedBytesMut, TransportContext, TransportProtocol};
use tandem_model::{ParticipantSid, TrackId};

use crate::connection::{candidate, connection};
use crate::offer::Section;
use crate::offering::Offers;
use crate::picture_requests::requested;
use crate::subscription::Subscription;
use crate::track::MediaPacket;
use crate::{Channel, PeerEvent, PeerEvents};

/// How long a client may take from its first offer until media can flow.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// The most octets of messages that wait for a slow client.
const MAX_BUFFERED: usize = 4 << 20;
/// The most octets of messages that wait for a client to open its channel.
const MAX_EARLY: usize = 256 << 10;
/// The labels of LiveKit's data channels.
pub(crate) const LABELS: [(&str, Channel); 2] =
    [("_reliable", Channel::Reliable), ("_lossy", Channel::Lossy)];

/// The connection of one client.
pub(crate) struct Peer {
    pub(crate) connection: RTCPeerConnection,
    pub(crate) events: Arc<dyn PeerEvents>,
    /// The address that the client sends to.
    address: SocketAddr,
    /// The client's ids of the tracks that it publishes.
    pub(crate) track_by_client_id: HashMap<String, TrackId>,
    pub(crate) subscriptions: Vec<Subscription>,
    /// The sections of the last offer.
    pub(crate) sections: Vec<Section>,
    channels: Vec<(RTCDataChannelId, Channel)>,
    /// Reliable messages from before the client opened its channel.
    early: Vec<Bytes>,
    /// A subscription has changed since the client was last asked for an offer.
    pub(crate) needs_offer: bool,
    pub(crate) connects_by: Option<Instant>,
    /// Set if this side offers.
    pub(crate) offers: Option<Offers>,
}

/// Media and data that a client has sent.
pub(crate) enum Received {
    Media(TrackId, MediaPacket),
    Data(Channel, Bytes),
    /// The client needs a whole picture of a video track before it can go on.
    PictureLost(TrackId),
}

impl Peer {
    pub(crate) fn new(
        address: SocketAddr,
        events: Arc<dyn PeerEvents>,
        is_offering: bool,
        now: Instant,
    ) -> Result<Self, Error> {
        let mut connection = connection(now)?;
        connection.add_local_candidate(candidate(address)?)?;
        // An empty candidate ends the list.
        connection.add_local_candidate(RTCIceCandidateInit::default())?;
        let mut peer = Self {
            connection,
            events,
            address,
            track_by_client_id: HashMap::new(),
            subscriptions: Vec::new(),
            sections: Vec::new(),
            channels: Vec::new(),
            early: Vec::new(),
            needs_offer: false,
            connects_by: None,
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

    /// The username fragment of the current connectivity checks. An offer that restarts ICE changes it.
    pub(crate) fn ufrag(&self) -> Option<String> {
        let description = self.connection.local_description()?;
        let line = description
            .sdp
            .lines()
            .find_map(|line| line.strip_prefix("a=ice-ufrag:"));
        line.map(|ufrag| ufrag.trim_end().to_owned())
    }

    /// The kind of a track that the client has offered under its own id.
    pub(crate) fn published_kind(&self, client_id: &str) -> RtpCodecKind {
        let mut sections = self.sections.iter();
        let section = sections.find(|section| section.track.as_deref() == Some(client_id));
        section.map_or(RtpCodecKind::Audio, |section| section.kind)
    }

    pub(crate) fn subscribe(
        &mut self,
        publisher: ParticipantSid,
        track: TrackId,
        kind: RtpCodecKind,
    ) {
        self.subscriptions.push(Subscription {
            publisher,
            track,
            kind,
            sent: None,
            is_ended: false,
        });
        self.needs_offer = true;
    }

    pub(crate) fn unsubscribe(&mut self, track: &TrackId) {
        self.subscriptions
            .retain(|one| one.track != *track || one.sent.is_some());
        for subscription in &mut self.subscriptions {
            if subscription.track == *track {
                subscription.is_ended = true;
                self.needs_offer = true;
            }
        }
    }

    /// Handles a datagram from the client.
    pub(crate) fn receive(&mut self, datagram: &[u8], source: SocketAddr, now: Instant) {
        let received = self.connection.handle_read(TaggedBytesMut {
            now,
            transport: TransportContext {
                local_addr: self.address,
                peer_addr: source,
                ecn: None,
                transport_protocol: TransportProtocol::UDP,
            },
            message: BytesMut::from(datagram),
        });
        if let Err(error) = received {
            tracing::debug!(%error, "a datagram of a WebRTC client was dropped");
        }
    }

    /// Sends a packet of a track that the client has subscribed to.
    pub(crate) fn send_media(&mut self, track: &TrackId, packet: &MediaPacket, now: Instant) {
        let sent = self
            .subscriptions
            .iter()
            .find(|one| one.track == *track && !one.is_ended);
        let Some(sent) = sent.and_then(|one| one.sent.as_ref()) else {
            return;
        };
        let packet = rtc::rtp::Packet {
            header: rtc::rtp::Header {
                version: 2,
                marker: packet.is_marked,
                payload_type: sent.payload_type,
                sequence_number: packet.sequence,
                timestamp: packet.timestamp,
                ssrc: sent.ssrc,
                ..Default::default()
            },
            payload: packet.payload.clone(),
        };
        if let Some(mut sender) = self.connection.rtp_sender(sent.sender)
            && let Err(error) = sender.write_rtp(now, packet)
        {
            tracing::debug!(%error, "a packet for a WebRTC client was dropped");
        }
    }

    /// Sends a message, unless the client is too slow. Reliable ones wait until it has opened the channel, because
    /// others may talk to it as soon as it has joined.
    pub(crate) fn send_data(&mut self, channel: Channel, octets: Bytes, now: Instant) {
        let Some((id, _)) = self.channels.iter().find(|(_, other)| *other == channel) else {
            let waiting: usize = self.early.iter().map(Bytes::len).sum();
            if channel == Channel::Reliable && waiting + octets.len() <= MAX_EARLY {
                self.early.push(octets);
            }
            return;
        };
        if let Some(mut channel) = self.connection.data_channel(*id)
            && channel.outstanding_bytes() + octets.len() <= MAX_BUFFERED
            && let Err(error) = channel.send(now, BytesMut::from(octets))
        {
            tracing::debug!(%error, "a message for a WebRTC client was dropped");
        }
    }

    /// The next media or message from the client.
    pub(crate) fn poll_received(&mut self) -> Option<Received> {
        loop {
            match self.connection.poll_read()?.message {
                RTCMessage::RtpPacket(client_id, packet) => {
                    if let Some(track) = self.track_by_client_id.get(&client_id) {
                        let level_below = self.level_below(&client_id, &packet);
                        let packet = MediaPacket {
                            sequence: packet.header.sequence_number,
                            timestamp: packet.header.timestamp,
                            is_marked: packet.header.marker,
                            level_below,
                            payload: packet.payload,
                        };
                        return Some(Received::Media(track.clone(), packet));
                    }
                }
                RTCMessage::RtcpPacket(_, packets) => {
                    if let Some(track) = self.lost_picture(&packets) {
                        return Some(Received::PictureLost(track));
                    }
                }
                RTCMessage::DataChannelMessage(id, message) => {
                    let known = self.channels.iter().find(|(other, _)| *other == id);
                    if let Some((_, channel)) = known {
                        return Some(Received::Data(*channel, message.data.freeze()));
                    }
                }
                _ => {}
            }
        }
    }

    /// The video track of which the client asks for a whole picture.
    fn lost_picture(&self, packets: &[Box<dyn RtcpPacket>]) -> Option<TrackId> {
        let requested = requested(packets);
        let mut subscriptions = self.subscriptions.iter();
        let subscription = subscriptions.find(|one| {
            let sent = one.sent.as_ref();
            sent.is_some_and(|sent| requested.contains(&sent.ssrc))
        });
        Some(subscription?.track.clone())
    }

    /// Asks the client for a whole picture of a track that it publishes.
    pub(crate) fn request_picture(&mut self, track: &TrackId, now: Instant) {
        let published = &self.track_by_client_id;
        let Some((client_id, _)) = published.iter().find(|(_, other)| *other == track) else {
            return;
        };
        let all: Vec<_> = self.connection.get_transceivers().collect();
        for id in all {
            let section = self.connection.rtp_transceiver(id);
            let receiver = section.and_then(|section| section.receiver());
            let Some(mut receiver) = receiver.and_then(|id| self.connection.rtp_receiver(id))
            else {
                continue;
            };
            if receiver.track().track_id() != client_id {
                continue;
            }
            let requests = receiver.track().ssrcs().map(|media_ssrc| {
                let request = PictureLossIndication {
                    sender_ssrc: 0,
                    media_ssrc,
                };
                Box::new(request) as Box<dyn RtcpPacket>
            });
            let requests = requests.collect();
            if let Err(error) = receiver.write_rtcp(now, requests) {
                tracing::debug!(%error, "a request for a picture was dropped");
            }
        }
    }

    /// The level that the client states. Without one, a packet counts as silent.
    fn level_below(&self, client_id: &str, packet: &rtc::rtp::Packet) -> u8 {
        let mut sections = self.sections.iter();
        let section = sections.find(|section| section.track.as_deref() == Some(client_id));
        let number = section.and_then(|section| section.level_extension);
        let level = number.and_then(|number| packet.header.get_extension(number));
        level
            .and_then(|level| level.first().copied())
            .map_or(127, |level| level & 0x7f)
    }

    /// The next event for signalling.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the library has more kinds, and adds others"
    )]
    pub(crate) fn poll_event(&mut self, now: Instant) -> Option<PeerEvent> {
        while let Some(event) = self.connection.poll_event() {
            match event {
                RTCPeerConnectionEvent::OnConnectionStateChangeEvent(state) => match state {
                    RTCPeerConnectionState::Connected => {
                        self.connects_by = None;
                        return Some(PeerEvent::Connected);
                    }
                    RTCPeerConnectionState::Disconnected => return Some(PeerEvent::Disconnected),
                    RTCPeerConnectionState::Failed | RTCPeerConnectionState::Closed => {
                        return Some(PeerEvent::Failed);
                    }
                    _ => {}
                },
                RTCPeerConnectionEvent::OnDataChannel(RTCDataChannelEvent::OnOpen(id)) => {
                    self.open_channel(id, now);
                }
                _ => {}
            }
        }
        let is_late = self.connects_by.is_some_and(|deadline| now >= deadline);
        is_late.then(|| {
            self.connects_by = None;
            PeerEvent::Failed
        })
    }

    fn open_channel(&mut self, id: RTCDataChannelId, now: Instant) {
        let Some(channel) = self.connection.data_channel(id) else {
            return;
        };
        let known = LABELS.iter().find(|(label, _)| *label == channel.label());
        if let Some((_, kind)) = known {
            self.channels.retain(|(_, other)| other != kind);
            self.channels.push((id, *kind));
            if *kind == Channel::Reliable {
                for message in std::mem::take(&mut self.early) {
                    self.send_data(Channel::Reliable, message, now);
                }
            }
        }
    }

    /// The next datagram for the client, and its destination.
    pub(crate) fn poll_datagram(&mut self) -> Option<(BytesMut, SocketAddr)> {
        let datagram = self.connection.poll_write()?;
        Some((datagram.message, datagram.transport.peer_addr))
    }

    pub(crate) fn poll_timeout(&mut self) -> Option<Instant> {
        let own = self.connection.poll_timeout();
        own.into_iter().chain(self.connects_by).min()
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

    /// The tracks that the client receives.
    pub(crate) fn subscribed(&self) -> impl Iterator<Item = &TrackId> {
        self.subscriptions.iter().map(|one| &one.track)
    }
}
