//! The audio of one call. [`Leg`] has the parts, and each module below has one way in which audio passes through them.
//!
//! The [`Peer`] is the source and destination of that audio, and the [`Route`] says where it goes. A call whose room is
//! on another node has two legs: a phone with a relayed route on the caller's *gateway*, and a remote peer in a mix on
//! the room's node.

mod clock;
mod dialling;
mod direct;
mod dormancy;
mod forwarding;
mod mixing;
mod peer;
mod prefetch;
mod receiving;
mod recovery;
mod relaying;
mod reports;
mod route;
mod sending;
mod streaming;
mod webrtc;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_model::MachineDetection;
use tandem_rtp_proto::sdp::{AudioStream, Direction, OpusPreferences, PayloadTypes};
use tandem_rtp_proto::{Codec, Signalling, SourceLatch, rtcp};

use self::clock::Clock;
use self::dialling::Dialler;
use self::direct::Lead;
use self::mixing::Unheard;
use self::peer::Peer;
use self::receiving::Receiving;
use self::recovery::Condition;
use self::sending::Sending;
use crate::batch::SendBatch;
use crate::config::{LegConfig, MediaConfig};
use crate::detectors::{Detectors, Greeting};
use crate::dropped::DropReason;
use crate::event::LegReport;
use crate::fork::Forks;
use crate::id::LegId;
use crate::listener::ListenRequest;
use crate::ports::Reservation;
use crate::reception::Reception;
use crate::relay::{RelayEnd, RelayedLeg};
use crate::relay_link::RelayLink;
use crate::security::Security;
use crate::sent_audio::SentAudio;
use crate::shared_port::Claim;
use crate::sockets::LegSockets;
use crate::stats::{LegStats, StatsDelta};
use crate::track::TrackOutput;
use crate::transcoder::Transcoder;

pub(crate) use self::prefetch::{Work, prefetch_legs};
pub(crate) use self::route::Route;

/// A placeholder for an unknown address; nothing is sent to it.
const NOWHERE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

/// The negotiated settings of a leg that still waits for the answer to its offer.
const NOT_AGREED: AudioStream = {
    let types = PayloadTypes {
        audio: 0,
        dtmf: None,
    };
    AudioStream {
        codec: Codec::Pcmu,
        sends: types,
        receives: types,
        events_clock: 0,
        has_comfort_noise: false,
        level_extension: None,
        opus: OpusPreferences {
            max_playback_rate: 48_000,
            max_average_bitrate_100: None,
            has_inband_fec: false,
            has_short_frames: false,
        },
        ptime_ms: 20,
        has_address: false,
        is_withheld: false,
        remote: NOWHERE,
        remote_rtcp: NOWHERE,
        direction: Direction::Inactive,
        srtp: None,
    }
};

/// The audio of one call.
pub(crate) struct Leg {
    id: LegId,
    /// Chosen by the opener of the leg, and returned with every event.
    cookie: u64,
    peer: Peer,
    route: Route,
    transcoder: Transcoder,
    /// Sends the peer's audio to WebRTC participants, if there are any.
    track: Option<Box<TrackOutput>>,
    /// How far the frames sent on a direct path are ahead of the clock, or behind it.
    lead: Lead,
    forks: Forks,
    stream: AudioStream,
    /// SRTP state, if the call is encrypted.
    secure: Option<Box<Security>>,
    /// Decides which source address is the peer's, and where packets may be sent (symmetric RTP).
    latch: SourceLatch,
    /// Created with the peer's first packet, because a call without media then takes a tenth of the memory.
    reception: Option<Box<Reception>>,
    receiving: Receiving,
    sending: Sending,
    dialler: Option<Box<Dialler>>,
    detectors: Detectors,
    /// The leg may send and receive audio.
    is_open: bool,
    condition: Condition,
    /// `None` if the peer hears all other legs of its mix, as nearly all do.
    unheard: Option<Box<Unheard>>,
    clock: Clock,
    stats: LegStats,
}

/// The result of receiving a datagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Received {
    KeepAlive,
    /// Not played.
    Dropped(DropReason),
    /// The first packet with a payload type that was not negotiated.
    OtherPayloadType(u8),
    /// The first packet from a source that does not belong to the peer.
    FirstForeign,
    Audio,
    /// Audio while the leg is on hold or not answered.
    NotReceiving,
    Digit(char),
}

impl Leg {
    pub(crate) fn new(
        id: LegId,
        reservation: Reservation,
        config: &LegConfig,
        defaults: &MediaConfig,
        now: Instant,
    ) -> Self {
        let stream = config.stream.unwrap_or(NOT_AGREED);
        // The first report may be sent after half the interval (RFC 3550 §6.2).
        let report_at = now + rtcp::interval(rand::random()) / 2;
        let clock = Clock::new(config.media_timeout, defaults, report_at);
        let peer = Peer::Phone(LegSockets::new(reservation));
        let mut leg = Self::from_peer(id, peer, stream, clock);
        leg.cookie = config.cookie;
        leg.secure = stream.srtp.map(Security::sdes);
        leg.latch.trust(config.signalling);
        leg.latch.set_withheld(stream.is_withheld);
        leg.latch.set_encrypted(stream.srtp.is_some());
        leg.sending.drops_audio_during_dtmf = config.drops_audio_during_dtmf;
        leg.receiving = Receiving::new(config.detects_dtmf);
        leg.is_open = false;
        leg
    }

    /// A leg whose caller is connected to another node. It sends and receives immediately.
    pub(crate) fn relayed(id: LegId, begin: RelayedLeg, now: Instant) -> Self {
        let address = begin.end.as_ref().map_or(NOWHERE, RelayEnd::peer);
        let stream = AudioStream::plain(begin.codec, address);
        let link = Box::new(RelayLink::new(begin.end, Some(begin.events), now));
        let mut leg = Self::from_peer(id, Peer::Remote(link), stream, Clock::of_relayed(now));
        leg.cookie = begin.cookie;
        leg
    }

    /// An open leg without encryption, outside any mix.
    fn from_peer(id: LegId, peer: Peer, stream: AudioStream, clock: Clock) -> Self {
        Self {
            id,
            cookie: 0,
            peer,
            route: Route::Alone,
            transcoder: Transcoder::new(stream.codec, stream.opus),
            track: None,
            lead: Lead::default(),
            forks: Forks::default(),
            stream,
            secure: None,
            latch: SourceLatch::new(stream.remote),
            reception: None,
            sending: Sending::new(&stream),
            dialler: None,
            receiving: Receiving::new(Some(false)),
            detectors: Detectors::default(),
            is_open: true,
            condition: Condition::default(),
            unheard: None,
            clock,
            stats: LegStats::default(),
        }
    }

    /// Stands in for a leg that has panicked while it was opened, so that its owner can close it.
    pub(crate) fn failed(id: LegId, cookie: u64, now: Instant) -> Self {
        let stream = AudioStream::plain(Codec::Pcmu, NOWHERE);
        let mut leg = Self::from_peer(id, Peer::Lost, stream, Clock::of_relayed(now));
        leg.cookie = cookie;
        leg.fail(now);
        leg
    }

    pub(crate) fn condition(&self) -> &Condition {
        &self.condition
    }

    /// Runs this leg's part of the work of a mix, so that a panic in it counts for this leg alone.
    pub(crate) fn attribute<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> T {
        self.condition.begin_work();
        let output = work(self);
        self.condition.end_work();
        output
    }

    /// Gives the leg of a track, a stream or a relayed caller new codecs and buffers after a panic. Returns `false`
    /// if the leg has no restart left, and for the leg of a SIP call of this node, because that call ends.
    pub(crate) fn try_restart(&mut self) -> bool {
        let is_track = matches!(&self.peer, Peer::Remote(link) if !link.plays_mix());
        if self.peer.is_phone() || !self.condition.try_restart(is_track) {
            return false;
        }
        self.end_direct();
        self.reception = None;
        self.transcoder.change(self.stream.codec, self.stream.opus);
        true
    }

    /// Drops every part through which audio passes. What is left behaves like a track without packets, and keeps its
    /// route, its statistics and the receiver of its events.
    pub(crate) fn fail(&mut self, now: Instant) {
        let events = self.own_events().cloned();
        let link = Box::new(RelayLink::new(None, events, now));
        self.peer = if let Route::Relayed(former) = &mut self.route {
            *former = link;
            Peer::Lost
        } else {
            Peer::Remote(link)
        };
        self.condition.fail();
        self.is_open = false;
        self.secure = None;
        self.track = None;
        self.end_direct();
        self.reception = None;
        self.dialler = None;
        self.forks = Forks::default();
        self.detectors = Detectors::default();
        self.transcoder = Transcoder::new(Codec::Pcmu, self.stream.opus);
    }

    pub(crate) fn id(&self) -> LegId {
        self.id
    }

    pub(crate) fn cookie(&self) -> u64 {
        self.cookie
    }

    pub(crate) fn route(&self) -> &Route {
        &self.route
    }

    /// Sets where the audio goes, and returns the former route. If both have the same destination, the leg keeps the
    /// former one with its state, and the result is `None`.
    pub(crate) fn replace_route(&mut self, route: Route) -> Option<Route> {
        (!self.route.has_same_destination(&route))
            .then(|| std::mem::replace(&mut self.route, route))
    }

    pub(crate) fn transcoder(&self) -> &Transcoder {
        &self.transcoder
    }

    pub(crate) fn transcoder_mut(&mut self) -> &mut Transcoder {
        &mut self.transcoder
    }

    pub(crate) fn forks_mut(&mut self) -> &mut Forks {
        &mut self.forks
    }

    /// `None` unless the peer is a phone.
    pub(crate) fn sockets(&self) -> Option<&LegSockets> {
        self.peer.sockets()
    }

    pub(crate) fn sockets_mut(&mut self) -> Option<&mut LegSockets> {
        self.peer.sockets_mut()
    }

    pub(crate) fn pause_sending(&mut self, is_paused: bool) {
        self.sending.is_paused = is_paused;
    }

    /// Sends further packets with the batch of a shard.
    pub(crate) fn set_batch(&mut self, batch: &SendBatch) {
        if let Some(sockets) = self.sockets_mut() {
            sockets.batch = Some(batch.clone());
        }
    }

    pub(crate) fn set_muted(&mut self, is_muted: bool) {
        self.receiving.set_muted(is_muted);
    }

    /// Starts sending and receiving before the answer. No timeout runs yet.
    pub(crate) fn start_early(&mut self) {
        self.is_open = true;
    }

    /// Starts only sending before the answer. Does nothing to a leg that is open.
    pub(crate) fn start_sending_early(&mut self) {
        if !std::mem::replace(&mut self.is_open, true) {
            self.receiving.set_awaits_answer(true);
        }
    }

    /// Takes the DTMF key detected in the peer's audio, if there is a new one.
    pub(crate) fn take_detected_key(&mut self) -> Option<char> {
        let found = self
            .detectors
            .dtmf()
            .and_then(|inband_dtmf| inband_dtmf.found.take());
        self.stats.digits += u64::from(found.is_some());
        found
    }

    /// Listens for the beep of an answering machine, for this long.
    pub(crate) fn await_beep(&mut self, duration: Duration, now: Instant) {
        self.detectors.await_beep(self.stream.codec, duration, now);
    }

    pub(crate) fn detect_machine(&mut self, settings: MachineDetection) {
        self.detectors.detect_machine(self.stream.codec, settings);
    }

    /// Examines the current 20 ms of the peer's greeting.
    pub(crate) fn poll_greeting(&mut self, now: Instant) -> Greeting {
        self.detectors.poll_greeting(now)
    }

    pub(crate) fn listen(&mut self, request: ListenRequest) {
        self.detectors.listen(request, self.stream.codec);
    }

    /// Looks for utterances in the current 20 ms. Call it before their prompt is sent.
    pub(crate) fn tick_listener(&mut self, now: Instant) {
        let prompt = self.transcoder.upcoming_sound().filter(|_| self.may_play());
        self.detectors.tick_listener(prompt, now);
    }

    pub(crate) fn detectors_mut(&mut self) -> &mut Detectors {
        &mut self.detectors
    }

    pub(crate) fn start(&mut self, now: Instant) {
        self.is_open = true;
        self.receiving.set_awaits_answer(false);
        self.clock.start(now);
    }

    /// Whether the peer can receive audio that must not lose its beginning, such as a prompt.
    pub(crate) fn may_play(&self) -> bool {
        match self.webrtc() {
            Some(transport) => self.is_open && transport.destination().is_some(),
            None => self.is_open && !self.latch.awaits_peer(),
        }
    }

    /// Updates what signalling proves about the peer's address.
    pub(crate) fn trust(&mut self, signalling: Signalling, now: Instant) {
        self.latch.trust(signalling);
        if let Some(claim) = self.claim() {
            claim
                .port
                .directory()
                .confirm(self.id, signalling.host, now);
        }
    }

    /// The leg's entry in the directory of the port that many calls share; `None` if it has a port of its own.
    fn claim(&self) -> Option<&Claim> {
        self.sockets()?.claim()
    }

    /// Applies a new session description. If it differs, the source of the media must be verified again.
    pub(crate) fn update(&mut self, stream: AudioStream, now: Instant) {
        // The address 0.0.0.0 means hold in old implementations (RFC 3264 §8.4), so nothing can be sent to it.
        self.latch.set_encrypted(stream.srtp.is_some());
        if stream != self.stream && !stream.remote.ip().is_unspecified() {
            self.latch.signal(stream.remote, now);
            // Only together with the address: during a hold by 0.0.0.0, the latch keeps the former one.
            self.latch.set_withheld(stream.is_withheld);
            if let Some(claim) = self.claim() {
                claim.port.directory().signal(self.id, stream.remote, now);
            }
        }
        if !self.transcoder.is_for(stream.codec, stream.opus) {
            self.transcoder.change(stream.codec, stream.opus);
        }
        if stream.codec != self.stream.codec {
            self.detectors.change(stream.codec);
            if let Some(reception) = &mut self.reception {
                reception.change(stream.codec);
            }
        }
        self.sending.rtp.change(&stream);
        // An existing context is changed and not replaced, so that an unchanged key keeps its packet indexes and its
        // replay window.
        match (self.secure.as_deref_mut(), stream.srtp) {
            (Some(Security::Sdes(srtp)), Some(keys)) => srtp.change(keys),
            (_, keys) => self.secure = keys.map(Security::sdes),
        }
        self.clock.renew(now);
        self.receiving.forget_payload_type();
        self.stream = stream;
    }

    /// Runs the timers of the sources that a session description has replaced.
    pub(crate) fn tick_latch(&mut self, now: Instant) {
        self.latch.handle_timeout(now);
    }

    /// Counts a packet that cannot be played as a sign of life, if it comes from the peer.
    fn notice(&mut self, source: SocketAddr, now: Instant) {
        if self.latch.notice(source, now) || self.latch.target() == source {
            self.clock.mark_received(now);
        }
    }

    /// Returns the length of the peer's silence each time it reaches its timeout.
    pub(crate) fn silence(&mut self, config: &MediaConfig, now: Instant) -> Option<Duration> {
        // The silence of a relayed caller is measured by its gateway.
        self.sockets()?;
        self.clock.silence(self.stream.direction, config, now)
    }

    /// Whether RTP of the peer arrives; `None` if that has not changed since the last poll.
    pub(crate) fn poll_flow(&mut self) -> Option<bool> {
        self.sockets()?;
        self.clock.poll_flow()
    }

    /// Whether the peer has sent something after a reported silence. Returns `true` once.
    pub(crate) fn take_return(&mut self) -> bool {
        self.clock.take_return()
    }

    /// The source of the peer's packets, if it has changed since it was last taken.
    pub(crate) fn take_new_source(&mut self) -> Option<SocketAddr> {
        let source = self.latch.locked()?;
        let reported = &mut self.reception.as_mut()?.reported_source;
        (reported.replace(source) != Some(source)).then_some(source)
    }

    /// The counts since they were last taken.
    pub(crate) fn take_stats_delta(&mut self) -> StatsDelta {
        let delta = StatsDelta {
            packets_out: self.sending.rtp.packets - self.stats.reported_packets_out,
            concealed: self.stats.concealed - self.stats.reported_concealed,
            ..StatsDelta::default()
        };
        self.stats.reported_packets_out = self.sending.rtp.packets;
        self.stats.reported_concealed = self.stats.concealed;
        delta
    }

    /// The statistics of the leg so far.
    pub(crate) fn summary(&self) -> LegReport {
        let reception = self.reception.as_deref();
        let lost = reception.map_or(0, |reception| reception.stats.lost());
        let lost = self.stats.lost_before + u64::from(lost);
        let jitter_us = reception.map_or(0, |reception| reception.stats.jitter_us());
        let late = reception.map_or(0, |reception| reception.jitter.counters().late);
        LegReport {
            packets_in: self.stats.packets_in,
            packets_out: self.sending.rtp.packets,
            lost,
            concealed: self.stats.concealed,
            late,
            foreign: self.stats.foreign,
            refused: self.stats.refused,
            unplayable: self.stats.unplayable,
            digits: self.stats.digits,
            jitter_us,
            level_below: reception
                .and_then(|reception| reception.level.mean())
                .or(self.transcoder.level.mean()),
            octets_in: self.stats.octets_in,
            octets_out: self.sending.rtp.octets,
            mos_hundredths: self.stats.score(self.stream.codec, lost, jitter_us),
            peer: self.sending.audio.as_deref().and_then(SentAudio::report),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leg_without_media_is_small() {
        let octets = size_of::<Leg>();
        assert!(octets <= 968, "{octets} octets");
    }
}
