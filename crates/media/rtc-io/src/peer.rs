//! The WebRTC connection of one client. `Transport` has ICE, DTLS and SRTP, `RtpSession` the RTP streams and their
//! RTCP, `Channels` the data channels, and `Negotiation` the offers and answers. A *route* is an address of the client
//! with its transport, and a *caller* is a participant on the phone.
//!
//! The thread passes in commands, datagrams and timeouts. It then calls `poll_event` and `transmit`, and sends the
//! datagrams that wait in the transport.

mod negotiation;

use std::time::{Duration, Instant};

use bytes::Bytes;
use rtc::interceptor::Packet;
use rtc::rtcp::reception_report::ReceptionReport;
use rtc::sdp::extmap::AUDIO_LEVEL_URI;
use rtc::shared::marshal::Unmarshal as _;
use tandem_model::TrackId;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use self::negotiation::Negotiation;
use crate::channels::Channels;
use crate::codec_choice::CodecChoice;
use crate::dropped::DropReason;
use crate::encoding::PhoneCodecs;
use crate::feedback::{
    Bandwidth, Feedback, estimated_bitrate, reception_reports, requested_pictures, used_packets,
};
use crate::local_description::Candidates;
use crate::media::{Media, MediaKind};
use crate::port::Route;
use crate::rtp_session::RtpSession;
use crate::stun::{is_media, is_rtcp, is_stun};
use crate::subscription::Subscription;
use crate::track::{Forwarded, MediaPacket};
use crate::track_rate::TrackRate;
use crate::transport::Transport;
use crate::{Budget, PeerCommand, PeerEvent, TrackHeader};

/// The octets of datagrams that a client may send in a second, 67 Mbit/s, and the time for which it may send them at once.
const OCTETS_PER_SECOND: u32 = 8 << 20;
const BURST: Duration = Duration::from_millis(250);
/// A shorter datagram counts as this many octets, which allows 8,000 datagrams a second.
const MIN_COST: usize = 1 << 10;
/// The reception reports that are read of one datagram, as many as one RTCP packet can have. Each causes a search.
const MAX_REPORTS: usize = 31;

/// The connection of one client. Performs no I/O.
pub(crate) struct Peer {
    pub(crate) transport: Transport,
    rtp: RtpSession,
    pub(crate) channels: Channels,
    negotiation: Negotiation,
    budget: Budget,
    publications: Vec<Publication>,
    subscriptions: Vec<Subscription>,
    bandwidth: Bandwidth,
    codecs: CodecChoice,
}

/// A track that the client sends.
struct Publication {
    /// The id of the track in the client's offers.
    client_id: String,
    track: TrackId,
    rate: TrackRate,
}

/// Input of a client that concerns other clients.
pub(crate) enum Received {
    Media(TrackId, MediaPacket),
    /// The client needs a whole picture of a video track before it can go on.
    PictureLost(TrackId),
}

impl Peer {
    pub(crate) fn new(candidates: Candidates, is_offering: bool, now: Instant) -> Self {
        Self {
            transport: Transport::new(),
            rtp: RtpSession::new(now),
            channels: Channels::new(now),
            negotiation: Negotiation::new(candidates, is_offering),
            budget: Budget::new(OCTETS_PER_SECOND, BURST, now),
            publications: Vec::new(),
            subscriptions: Vec::new(),
            bandwidth: Bandwidth::default(),
            codecs: CodecChoice::default(),
        }
    }

    /// The tracks that the client sends or receives.
    pub(crate) fn tracks(&self) -> impl Iterator<Item = &TrackId> {
        let published = self
            .publications
            .iter()
            .map(|publication| &publication.track);
        published.chain(
            self.subscriptions
                .iter()
                .map(|subscription| &subscription.track),
        )
    }

    /// Carries out a command. Returns the event that follows at once.
    pub(crate) fn handle(&mut self, command: PeerCommand, now: Instant) -> Option<PeerEvent> {
        match command {
            PeerCommand::Offer { id, sdp } => {
                return Some(PeerEvent::Answered(self.answer(id, sdp, now)));
            }
            PeerCommand::Answer { id, sdp } => self.take_answer(id, sdp, now),
            PeerCommand::RestartIce => self.restart_ice(),
            PeerCommand::Publish { track, client_id } => self.publish(client_id, track, now),
            PeerCommand::Unpublish(track) => self
                .publications
                .retain(|publication| publication.track != track),
            // Packets are withheld where they are forwarded.
            PeerCommand::SetMuted(..) => {}
            PeerCommand::RequestPicture(track) => {
                self.send_feedback(&track, Feedback::PictureLost, now)
            }
            PeerCommand::LimitBitrate(track, limit) => self.limit_bitrate(&track, limit, now),
            PeerCommand::Subscribe(track) => self.subscribe(track),
            PeerCommand::Unsubscribe(track) => self.unsubscribe(&track),
            PeerCommand::SetPaused(track, is_paused) => self.set_paused(&track, is_paused),
            PeerCommand::Send {
                channel, octets, ..
            } => self.channels.send(channel, octets, now),
            PeerCommand::ExpectTraffic => self.transport.expect_traffic(now),
            PeerCommand::PauseData(time) => self.channels.pause(now + time),
            PeerCommand::SlowDown => self.channels.slow_down(now),
        }
        None
    }

    /// Names a track that the client has offered under its own id.
    fn publish(&mut self, client_id: String, track: TrackHeader, now: Instant) {
        self.publications.push(Publication {
            client_id,
            track: track.id,
            rate: TrackRate::new(track.kind, now),
        });
    }

    /// The sections in which the client has offered a track.
    pub(crate) fn published(&self) -> impl Iterator<Item = &Media> {
        let sent = self.rtp.sources().map(|source| &source.media);
        sent.filter(|media| media.published().is_some())
    }

    fn subscribe(&mut self, track: TrackHeader) {
        self.subscriptions.push(Subscription::new(track));
        self.negotiation.needs_offer = true;
    }

    fn unsubscribe(&mut self, track: &TrackId) {
        // A track that has a section stays in the list, marked as ended, until a description has told the client.
        self.subscriptions
            .retain(|subscription| subscription.track != *track || subscription.sent.is_some());
        if let Some(subscription) = self.subscription(track) {
            subscription.is_ended = true;
            self.negotiation.needs_offer = true;
        }
    }

    fn set_paused(&mut self, track: &TrackId, is_paused: bool) {
        if let Some(subscription) = self.subscription(track) {
            subscription.is_paused = is_paused;
        }
    }

    fn subscription(&mut self, track: &TrackId) -> Option<&mut Subscription> {
        self.subscriptions
            .iter_mut()
            .find(|subscription| subscription.track == *track && !subscription.is_ended)
    }

    /// Answers a connectivity check.
    pub(crate) fn receive_check(
        &mut self,
        datagram: &[u8],
        route: Route,
        now: Instant,
    ) -> Result<(), DropReason> {
        if self.budget.overdrawn_until(now).is_some() {
            webrtc_limited(WebrtcLimit::DatagramRate);
            return Err(DropReason::OverBudget);
        }
        self.transport.receive_check(datagram, route, now)?;
        // Only authentic checks count, or a stranger could use up the budget.
        self.budget.spend(MIN_COST, now);
        Ok(())
    }

    /// Handles a STUN response, DTLS, RTP or RTCP from a route that the client has checked, and passes on its media and feedback.
    pub(crate) fn receive(
        &mut self,
        datagram: &[u8],
        route: Route,
        received: impl FnMut(Received),
        now: Instant,
    ) {
        if !self.budget.try_spend(datagram.len().max(MIN_COST), now) {
            return webrtc_limited(WebrtcLimit::DatagramRate);
        }
        if is_stun(datagram) {
            return self.transport.receive_answer(datagram);
        }
        self.transport.select(route, now);
        if !is_media(datagram) {
            self.receive_dtls(datagram, now);
        } else if let Some(packet) = self.transport.receive_media(datagram, now) {
            if is_rtcp(datagram) {
                self.receive_rtcp(packet, received, now)
            } else {
                self.receive_rtp(packet, now).into_iter().for_each(received)
            }
        }
    }

    fn receive_dtls(&mut self, datagram: &[u8], now: Instant) {
        for packet in self.transport.receive_dtls(datagram, now) {
            self.channels.receive(packet, now);
        }
        // At once, because the client's first packet of SCTP may be the next datagram.
        if self.channels.sctp.is_none() && self.transport.protector().is_some() {
            self.channels
                .start(self.transport.role(), self.negotiation.is_offering(), now);
        }
    }

    fn receive_rtp(&mut self, mut octets: Bytes, now: Instant) -> Option<Received> {
        let packet = rtc::rtp::Packet::unmarshal(&mut octets).ok()?;
        let (packet, media) = self.rtp.receive_rtp(packet, now)?;
        let publication = self
            .publications
            .iter_mut()
            .find(|publication| media.published() == Some(&publication.client_id))?;
        if !publication.rate.admits(&packet.payload, now) {
            webrtc_limited(WebrtcLimit::TrackRate);
            return None;
        }
        let packet = MediaPacket::from_rtp(packet, media.extension(AUDIO_LEVEL_URI));
        Some(Received::Media(publication.track.clone(), packet))
    }

    fn receive_rtcp(&mut self, octets: Bytes, received: impl FnMut(Received), now: Instant) {
        let packets = used_packets(octets);
        let requested = requested_pictures(&packets);
        let lost = self.subscriptions.iter().filter(|subscription| {
            let sent = subscription.sent.as_ref();
            sent.is_some_and(|sent| requested.contains(&sent.ssrc))
        });
        lost.map(|one| Received::PictureLost(one.track.clone()))
            .for_each(received);
        if let Some(bitrate) = estimated_bitrate(&packets) {
            self.bandwidth.update(bitrate, now);
        }
        for report in reception_reports(&packets).take(MAX_REPORTS) {
            self.receive_report(report, now);
        }
        self.rtp.receive_rtcp(packets, now);
    }

    fn receive_report(&mut self, report: &ReceptionReport, now: Instant) {
        let audio = self
            .subscriptions
            .iter_mut()
            .filter(|subscription| subscription.kind == MediaKind::Audio);
        let mut sent = audio.filter_map(|one| one.sent.as_mut());
        let ssrc = report.ssrc;
        if let Some(sent) = sent.find(|sent| sent.ssrc == ssrc)
            && let Some(percent) = sent.loss_percent(report)
            && self.codecs.add_loss(percent, now)
        {
            tracing::debug!(
                ssrc,
                percent,
                "a WebRTC client loses audio, so it gets callers as Opus"
            );
        }
    }

    /// The codecs in which the client gets callers unchanged.
    pub(crate) fn kept_codecs(&self, now: Instant) -> PhoneCodecs {
        self.codecs.kept(now)
    }

    /// Sends a packet of a track that the client has subscribed to, unless the track is muted or paused.
    pub(crate) fn send_media(
        &mut self,
        track: &TrackId,
        packet: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) -> Forwarded {
        let mut subscriptions = self.subscriptions.iter_mut();
        let Some(subscription) = subscriptions.find(|one| one.track == *track && !one.is_ended)
        else {
            return Forwarded::Done;
        };
        let Some(protector) = self
            .transport
            .protector()
            .filter(|_| subscription.is_negotiated())
        else {
            return Forwarded::Done;
        };
        let former_rate = subscription.clock_rate();
        if let Some(sent) = subscription.rewrite(packet, is_muted, &self.codecs, now) {
            let ssrc = sent.header.ssrc;
            if subscription.clock_rate() != former_rate {
                self.rtp.set_clock_rate(ssrc, subscription.clock_rate());
            }
            // The publisher chooses the sequence numbers. Encrypting two packets under one index would repeat the key
            // stream of SRTP.
            if protector.is_unused(ssrc, sent.header.sequence_number) {
                self.rtp.send(Packet::Rtp(sent), now);
                self.rtp.transmit(&mut self.transport);
            }
        }
        Forwarded::to(self.codecs.kept(now), packet)
    }

    /// The bit/s that the client can receive of each of its videos; `None` if no limit is known.
    pub(crate) fn video_bitrate(&self, now: Instant) -> Option<u32> {
        let videos = self.subscriptions.iter().filter(|subscription| {
            subscription.kind == MediaKind::Video && !subscription.is_paused
        });
        self.bandwidth.share(videos.count(), now)
    }

    /// Limits the bit/s of a track that the client publishes; `None` lifts the limit.
    fn limit_bitrate(&mut self, track: &TrackId, limit: Option<u32>, now: Instant) {
        // Clients apply the limit to the sum of their videos.
        let videos = self
            .published()
            .filter(|media| media.kind == MediaKind::Video)
            .count() as u32;
        self.send_feedback(
            track,
            Feedback::Bitrate(limit.map(|limit| limit.saturating_mul(videos))),
            now,
        );
    }

    /// Sends feedback on a track that the client publishes.
    fn send_feedback(&mut self, track: &TrackId, feedback: Feedback, now: Instant) {
        let Some(publication) = self
            .publications
            .iter()
            .find(|publication| publication.track == *track)
        else {
            return;
        };
        let source = self
            .rtp
            .sources()
            .find(|source| source.media.published() == Some(&publication.client_id));
        if let Some(ssrc) = source.and_then(|source| source.ssrc) {
            self.rtp
                .send(Packet::Rtcp(vec![feedback.packet(ssrc)]), now);
        }
    }

    /// The next event for signalling.
    pub(crate) fn poll_event(&mut self, now: Instant) -> Option<PeerEvent> {
        let data = |(channel, octets)| PeerEvent::Data(channel, octets);
        self.transport
            .poll_event()
            .or_else(|| self.channels.poll(now).map(data))
            .or_else(|| self.poll_negotiation())
    }

    /// Hands the due packets of SCTP, of RTCP and of silent tracks to the transport.
    pub(crate) fn transmit(&mut self, now: Instant) {
        if self.transport.protector().is_some() {
            for packet in self
                .subscriptions
                .iter_mut()
                .filter_map(|subscription| subscription.poll_filler(now))
            {
                self.rtp.send(Packet::Rtp(packet), now);
            }
        }
        if let Some(sctp) = &mut self.channels.sctp {
            sctp.transmit(now, |packet| self.transport.send_sctp(packet, now));
        }
        self.rtp.transmit(&mut self.transport);
    }

    pub(crate) fn poll_timeout(&mut self, now: Instant) -> Option<Instant> {
        let timeouts = [
            self.transport.poll_timeout(),
            self.rtp.poll_timeout(),
            self.channels.poll_timeout(now),
        ];
        let fillers = self.subscriptions.iter().map(Subscription::poll_timeout);
        timeouts.into_iter().chain(fillers).flatten().min()
    }

    /// Whether RTP of the client has caused a check of a new route, or a timer to request missing packets.
    pub(crate) fn needs_flush(&self) -> bool {
        self.transport.has_output() || self.rtp.has_new_timer()
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        self.transport.handle_timeout(now);
        self.rtp.handle_timeout(now);
        if let Some(sctp) = &mut self.channels.sctp {
            sctp.handle_timeout(now);
        }
    }

    /// Sends the last messages. No DTLS alert follows, because the client must learn of the end by signalling first.
    pub(crate) fn close(&mut self, now: Instant) {
        self.transmit(now);
    }
}

#[cfg(test)]
mod codec_tests;
#[cfg(test)]
mod pair;
#[cfg(test)]
mod socket_tests;
#[cfg(test)]
mod tests;
