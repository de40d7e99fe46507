//! The audio of a call: its SDP session, its leg in the media engine, and the address that its packets go to.
//!
//! A *leg* is a call's RTP stream in the media engine. A call first reserves a port, and opens its leg on it later. The
//! *stream* is the result of offer and answer: codec, direction and the peer's address. The `flow` that many methods
//! take is that of the peer's SIP; it decides where media may be sent.

pub(super) mod dtmf;
pub(super) mod info_keys;
pub(super) mod trace;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_audio::{Prompt, Ringback, Signal};
use tandem_call::{Liveness, PinPrompt};
use tandem_call_log::{CallRecord, KeyExchange};
use tandem_model::{CallId, Dialtone, DtmfMethod, MediaConfig, ProjectId, ReasonCode};
use tandem_rtp_io::{LegConfig, LegId, Media, PortChange, Reservation, Toward};
use tandem_rtp_proto::sdp::{AudioStream, Direction, IceRole, PayloadTypes, SavedSession};
use tandem_rtp_proto::{DialString, Signalling, Trust, sdp};
use tandem_sip_io::{LookupError, LookupResult};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{DialogRequest, Flow, Method, Transport};

use super::node::LocalNode;
use super::options::CallProfile;
use crate::command::CallCommand;
use crate::leg_admission::EmergencyPermit;
use crate::saved_call::SavedCall;
use crate::services::Services;
use crate::slot::Slot;

/// The audio of a call.
pub(crate) struct CallMedia {
    /// Decides the networks that media may be sent to.
    project: ProjectId,
    session: sdp::Session,
    /// The negotiated stream. Absent while our offer has no answer.
    stream: Option<AudioStream>,
    /// Our offer, if the peer's INVITE had none.
    first_offer: Option<String>,
    /// The RTP port, until the leg is opened.
    reservation: Option<Reservation>,
    /// Our media address, as advertised to the peer.
    local: SocketAddr,
    /// Our address from before [`Self::try_new_port`], until the offer has its outcome.
    former_local: Option<SocketAddr>,
    /// How far the media address in the peer's SDP is trusted.
    trust: Trust,
    /// Whether keys are sent in the audio, although the peer may accept telephone events.
    sends_tones: bool,
    /// The host name in the peer's SDP, if it has no IP address.
    host: Option<MediaHost>,
    leg: Option<LegId>,
    /// Checks whether a peer that sends no media is still there.
    liveness: Liveness,
    /// Whether media of a callee has arrived before its answer.
    has_early_media: bool,
    /// Counts the port for the account and the project of an emergency call.
    emergency_permit: Option<Box<EmergencyPermit>>,
}

/// The host name that a peer's SDP has in place of an IP address.
struct MediaHost {
    name: Box<str>,
    /// Absent until the resolver has found one.
    ip: Option<IpAddr>,
}

impl CallMedia {
    /// Media without an agreed stream.
    pub(super) fn new(
        project: ProjectId,
        session: sdp::Session,
        reservation: Option<Reservation>,
        local: SocketAddr,
        trust: Trust,
    ) -> Self {
        Self {
            project,
            session,
            stream: None,
            first_offer: None,
            reservation,
            local,
            former_local: None,
            trust,
            sends_tones: false,
            host: None,
            leg: None,
            liveness: Liveness::default(),
            has_early_media: false,
            emergency_permit: None,
        }
    }

    /// The media of an inbound call. `stream` is the result of the INVITE's offer.
    pub(super) fn inbound(
        project: ProjectId,
        session: sdp::Session,
        stream: Option<AudioStream>,
        reservation: Reservation,
    ) -> Self {
        let local = reservation.address();
        let mut media = Self::new(
            project,
            session,
            Some(reservation),
            local,
            Trust::Unconfirmed,
        );
        media.stream = stream;
        // An INVITE without an offer gets ours in the 200 (RFC 3261 §13.2.1).
        if stream.is_none() {
            media.first_offer = media.offer();
        }
        media
    }

    /// The media of a call that another process had. It has no stream until its peer has accepted this process. Without
    /// a `reservation` it gets no leg, and the call ends with a BYE.
    pub(super) fn restore(saved: &SavedCall, reservation: Option<Reservation>, flow: Flow) -> Self {
        let session = sdp::Session::new(saved.session.policy.clone(), saved.session.seed.clone());
        let local = reservation
            .as_ref()
            .map_or(flow.local, Reservation::address);
        let project = saved.record.id.project();
        Self::new(project, session, reservation, local, saved.trust)
    }

    /// `None` without an agreed stream, unless the ACK is to bring the answer to our offer.
    pub(super) fn save(&self) -> Option<SavedSession> {
        if self.trust == Trust::Unconfirmed {
            return self.session.save_with_offer(self.local);
        }
        self.session.save(self.local)
    }

    pub(crate) fn with_emergency_permit(mut self, permit: Option<EmergencyPermit>) -> Self {
        self.emergency_permit = permit.map(Box::new);
        self
    }

    pub(super) fn leg(&self) -> Option<LegId> {
        self.leg
    }

    pub(super) fn stream(&self) -> Option<&AudioStream> {
        self.stream.as_ref()
    }

    /// Whether there is a stream on which both sides are to send.
    pub(super) fn is_two_way(&self) -> bool {
        self.stream
            .is_some_and(|stream| stream.direction == Direction::SendRecv)
    }

    pub(super) fn local(&self) -> SocketAddr {
        self.local
    }

    pub(super) fn trust(&self) -> Trust {
        self.trust
    }

    pub(super) fn session(&self) -> &sdp::Session {
        &self.session
    }

    pub(super) fn session_mut(&mut self) -> &mut sdp::Session {
        &mut self.session
    }

    pub(super) fn liveness_mut(&mut self) -> &mut Liveness {
        &mut self.liveness
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.liveness.poll_timeout()
    }

    /// Makes a new offer. `None` while another one is pending.
    pub(super) fn offer(&mut self) -> Option<String> {
        self.session.offer(self.local).ok()
    }

    /// Answers the offer that the session has accepted.
    pub(super) fn answer(&mut self) -> Option<String> {
        self.session.answer(self.local)
    }

    /// The SDP of the 200 to an inbound call's INVITE.
    pub(super) fn first_description(&mut self) -> String {
        self.first_offer
            .clone()
            .or_else(|| self.answer())
            .unwrap_or_default()
    }

    /// Continues with a new peer at `flow`, which has yet to confirm its address by an ACK.
    pub(super) fn replace_peer(
        &mut self,
        session: sdp::Session,
        local: SocketAddr,
        flow: Flow,
        services: &Services,
    ) {
        self.trust = Trust::Unconfirmed;
        self.trust_peer(flow, services);
        self.session = session;
        self.first_offer = None;
        self.local = local;
    }

    /// Continues an unanswered outbound call at another trunk, with the session of a new offer.
    pub(super) fn redial(
        &mut self,
        session: sdp::Session,
        local: SocketAddr,
        flow: Flow,
        services: &Services,
    ) {
        self.session = session;
        self.local = local;
        self.trust_peer(flow, services);
        self.update_webrtc(None, flow, services);
    }

    /// Moves the leg to another port for good, before [`Self::redial`].
    pub(super) fn replace_port(&mut self, reservation: Reservation, services: &Services) {
        match self.leg {
            Some(leg) => {
                services
                    .media
                    .change_port(leg, PortChange::Try(reservation));
                services.media.change_port(leg, PortChange::Keep);
            }
            None => self.reservation = Some(reservation),
        }
    }

    /// Stops the audio to a trunk that has failed after early media. The room hears `ringback` again.
    pub(super) fn leave_early_media(
        &mut self,
        ringback: Option<Dialtone>,
        flow: Flow,
        services: &Services,
    ) {
        self.stop_sending(flow, services);
        self.has_early_media = false;
        if let Some(tone) = ringback {
            self.resume_ringback(tone, services);
        }
        self.await_answer();
    }

    /// Forgets the stream of a former peer.
    pub(super) fn await_answer(&mut self) {
        self.stream = None;
    }

    /// Starts the leg with the stream that the call had in an earlier process. That is not yet the agreed stream, because
    /// the peer may have hung up since.
    pub(super) fn expect(&self, former: AudioStream, flow: Flow, services: &Services) {
        self.update_leg(former, flow, services);
        self.with_leg(services, Media::start);
    }

    /// Acts on the leg, if it is open.
    pub(super) fn with_leg(&self, services: &Services, act: impl FnOnce(&Media, LegId)) {
        if let Some(leg) = self.leg {
            act(&services.media, leg);
        }
    }

    /// Gives the leg this stream, with the addresses that its media is sent to.
    fn update_leg(&self, stream: AudioStream, flow: Flow, services: &Services) {
        self.with_leg(services, |media, leg| {
            media.update(leg, self.reachable(stream, flow, services))
        });
    }

    /// Plays the built-in prompt, unless `[sounds]` has its name.
    pub(super) fn play(&self, prompt: PinPrompt, node: LocalNode<'_>) {
        let (prompt, name) = match prompt {
            PinPrompt::EnterPin => (Prompt::EnterPin, "enter-pin"),
            PinPrompt::WrongPin => (Prompt::WrongPin, "wrong-pin"),
            PinPrompt::Joining => (Prompt::Joining, "joining"),
        };
        self.with_leg(node.services, |media, leg| {
            match node.config.sounds.get(name) {
                Some(sound) => media.play_as(leg, prompt, sound.clone()),
                None => media.play(leg, prompt),
            }
        });
    }

    /// Plays this ringback to the peer or into the room; `None` stops it.
    pub(super) fn set_ringback(&self, toward: Toward, tone: Option<Dialtone>, services: &Services) {
        self.with_leg(services, |media, leg| {
            media.signal(leg, toward, tone.map(ringback))
        });
    }

    /// Plays early media of the callee's side into the room in place of our ringback.
    pub(super) fn start_early(&self, services: &Services) {
        self.set_ringback(Toward::Room, None, services);
        self.with_leg(services, Media::start_early);
    }

    /// Plays ringback into the room if the callee has announced early media, but has sent none (RFC 3960 §3.2).
    pub(super) fn resume_ringback(&self, tone: Dialtone, services: &Services) {
        if self.stream.is_some() && !self.has_early_media {
            self.set_ringback(Toward::Room, Some(tone), services);
        }
    }

    /// Notes that media of a callee has arrived before its answer, which ends our ringback.
    pub(super) fn note_early_arrival(&mut self, services: &Services) {
        self.has_early_media = true;
        self.set_ringback(Toward::Room, None, services);
    }

    /// Ends our ringback, and connects a callee that has answered.
    pub(super) fn start_answered(&self, services: &Services) {
        self.set_ringback(Toward::Room, None, services);
        self.with_leg(services, Media::start);
    }

    /// The peer has sent no media for this long. Returns the OPTIONS that asks whether it is still there, if one is due.
    pub(super) fn handle_silence(
        &mut self,
        call: &CallId,
        silence: Duration,
        services: &Services,
        now: Instant,
    ) -> Option<DialogRequest> {
        // Silence is normal on hold and in a one-way call, so only a two-way call gets the notice.
        if self.is_two_way() {
            services.notice(call, ReasonCode::NoMedia);
        }
        if !self.liveness.media_silent(silence, now) {
            return None;
        }
        tracing::debug!(%call, ?silence, "a silent peer is asked whether it is still there");
        Some(probe())
    }

    /// Sends no more RTP, but still notices that of the peer.
    pub(super) fn stop_sending(&self, flow: Flow, services: &Services) {
        // The connection of a WebRTC peer ends by itself when the peer has moved.
        if let (Some(leg), Some(stream), None) = (self.leg, self.stream, self.session.webrtc()) {
            let stream = AudioStream {
                direction: Direction::RecvOnly,
                ..self.reachable(stream, flow, services)
            };
            services.media.update(leg, stream);
        }
    }

    /// See [`Media::pause_sending`].
    pub(super) fn pause_sending(&self, is_paused: bool, services: &Services) {
        self.with_leg(services, |media, leg| media.pause_sending(leg, is_paused));
    }

    /// Moves the leg to another port for the next offer, if one is free. [`Self::settle_port`] must follow.
    pub(super) fn try_new_port(&mut self, flow: Flow, node: LocalNode<'_>) -> SocketAddr {
        let (bind, advertised) = node.config.media_ips(flow);
        // A call keeps its address, which may have been chosen for a browser, unless it returns to a floating one.
        let is_floating = node.config.local_floating_ip(advertised).is_some();
        let advertised = if is_floating {
            advertised
        } else {
            self.local.ip()
        };
        let media = &node.services.media;
        if let Some(leg) = self.leg
            && let Ok(reservation) = media.reserve(bind, advertised)
        {
            self.former_local = Some(self.local);
            let address = reservation.address();
            media.change_port(leg, PortChange::Try(reservation));
            return address;
        }
        self.local
    }

    /// Lets descriptions name the address that [`Self::try_new_port`] has returned.
    pub(super) fn name_port(&mut self, address: SocketAddr) {
        self.local = address;
    }

    /// Keeps the new port if the peer has accepted the offer, and otherwise returns to the former one.
    pub(super) fn settle_port(&mut self, is_accepted: bool, services: &Services) {
        let Some(former) = self.former_local.take() else {
            return;
        };
        let change = if is_accepted {
            PortChange::Keep
        } else {
            self.local = former;
            PortChange::Revert
        };
        self.with_leg(services, |media, leg| media.change_port(leg, change));
    }

    /// Frees the port. Returns whether a leg will still report its statistics.
    pub(super) fn close(&mut self, services: &Services) -> bool {
        self.reservation = None;
        self.with_leg(services, Media::close);
        self.leg.take().is_some()
    }

    /// Tells the media leg how far the peer's address is trusted.
    pub(super) fn trust_peer(&self, flow: Flow, services: &Services) {
        self.with_leg(services, |media, leg| {
            media.trust(leg, self.signalling(flow))
        });
    }

    /// The host of the peer's SIP, and how far signalling has verified the peer.
    fn signalling(&self, flow: Flow) -> Signalling {
        Signalling {
            host: flow.peer.ip(),
            trust: self.trust,
        }
    }

    /// A stream with the addresses that its media is sent to.
    ///
    /// If the SDP has no address that this node can reach, media goes to its port at the host of the peer's SIP. If the
    /// address is in a refused network, or closed to the project, no media is sent until packets arrive, and then it goes to their source.
    fn reachable(&self, stream: AudioStream, flow: Flow, services: &Services) -> AudioStream {
        let host = self.host.as_ref().and_then(|host| host.ip);
        let named = if stream.has_address {
            Some(stream.remote.ip())
        } else {
            host
        };
        let ip = match named {
            // No media is sent to the unspecified address, which is the old way to hold a call (RFC 3264 §8.4).
            Some(ip) if ip.is_unspecified() => ip,
            Some(ip) if self.reaches(ip) && services.may_send(ip, flow) => ip,
            Some(ip) if self.reaches(ip) => unspecified(ip),
            Some(_) | None => flow.peer.ip(),
        };
        AudioStream {
            remote: SocketAddr::new(ip, stream.remote.port()),
            remote_rtcp: SocketAddr::new(ip, stream.remote_rtcp.port()),
            is_withheld: self.is_withheld(ip, &stream, flow, services),
            sends: PayloadTypes {
                // A leg without a payload type for telephone events sends tones.
                dtmf: stream.sends.dtmf.filter(|_| !self.sends_tones),
                ..stream.sends
            },
            ..stream
        }
    }

    /// Whether the project must not direct the RTP or the RTCP of a stream to the host `ip`.
    fn is_withheld(
        &self,
        ip: IpAddr,
        stream: &AudioStream,
        flow: Flow,
        services: &Services,
    ) -> bool {
        let is_open = |named: SocketAddr| {
            self.is_open_to_project(SocketAddr::new(ip, named.port()), flow, services)
        };
        !(ip.is_unspecified() || (is_open(stream.remote) && is_open(stream.remote_rtcp)))
    }

    fn is_open_to_project(&self, address: SocketAddr, flow: Flow, services: &Services) -> bool {
        let ip = address.ip().to_canonical();
        // No firewall stands between a node and its own public address. Its RTP ports stay open, because a PBX may
        // connect the media of two calls directly, and each leg would wait for the other.
        let is_own_service = [flow.local.ip(), self.local.ip()].contains(&ip)
            && !services.media.has_port(address.port());
        services
            .guard
            .may_send_media(self.project, flow, ip, is_own_service)
    }

    /// Passes the stream and the settings of ICE and DTLS to the leg, if the call has WebRTC media.
    fn update_webrtc(&self, stream: Option<AudioStream>, flow: Flow, services: &Services) {
        let (Some(leg), Some(parameters)) = (self.leg, self.session.webrtc()) else {
            return;
        };
        let mut parameters = parameters.clone();
        // ICE checks are packets to addresses of the peer's choice, so the rules for the address of media apply to
        // them.
        if let IceRole::Controlling(candidates) = &mut parameters.role {
            candidates.retain(|candidate| {
                self.reaches(candidate.ip())
                    && services.may_send(candidate.ip(), flow)
                    && self.is_open_to_project(*candidate, flow, services)
            });
        }
        services.media.update_webrtc(leg, stream, parameters);
    }

    /// Looks up the host name in the peer's SDP, once for each name.
    pub(super) fn find_host(
        &mut self,
        project: ProjectId,
        slot: Slot,
        flow: Flow,
        node: LocalNode<'_>,
    ) {
        // At the start of a node, calls may come before the resolver. The look-up then waits for the next event of the call.
        let Some(resolver) = node.resolver else {
            return;
        };
        let name = self.session.peer_host();
        if name == self.host.as_ref().map(|host| &*host.name) {
            return;
        }
        let name: Option<Box<str>> = name.map(Box::from);
        self.host = name.clone().map(|name| MediaHost { name, ip: None });
        let Some(name) = name else {
            return;
        };
        let destination = Destination {
            host: name.to_string(),
            // With a port, only addresses are looked up (RFC 3263 §4.2).
            port: self.stream.map(|stream| stream.remote.port()),
            transport: Some(flow.transport),
            is_secure: false,
        };
        let command_sender = node.command_sender.clone();
        resolver.look_up(project, destination, move |found| {
            CallCommand::MediaHost(name, found).post(slot, &command_sender);
        });
    }

    /// Whether packets can be sent there: the leg's socket has one address family.
    fn reaches(&self, ip: IpAddr) -> bool {
        ip.is_ipv4() == self.local.is_ipv4()
    }

    /// Records the codec and the encryption that the INVITE's offer has led to.
    pub(super) fn note_offer(&self, record: &mut CallRecord, flow: Flow) {
        if let Some(stream) = &self.stream {
            record.codec = Some(stream.codec.name());
            record.media_encryption = self.key_exchange(flow);
        }
        if !self.session.is_regular() {
            record.notice(ReasonCode::UnusualSdp);
        }
    }

    /// `false` while the peer's description is missing.
    pub(super) fn is_encrypted(&self) -> bool {
        self.session.webrtc().is_some() || self.stream.is_some_and(|stream| stream.srtp.is_some())
    }

    /// How the keys of encrypted media were exchanged.
    fn key_exchange(&self, flow: Flow) -> Option<KeyExchange> {
        if self.session.webrtc().is_some() {
            return Some(KeyExchange::Dtls);
        }
        self.stream?.srtp.map(|_| match flow.transport {
            Transport::Tls | Transport::Wss => KeyExchange::Sdes,
            Transport::Udp | Transport::Tcp | Transport::Ws => KeyExchange::SdesInClear,
        })
    }

    /// Whether a port is reserved for a leg that is not open yet.
    pub(super) fn awaits_leg(&self) -> bool {
        self.reservation.is_some()
    }

    /// Opens the leg on the reserved port. Its events will carry `cookie`.
    pub(super) fn open_leg(
        &mut self,
        options: &MediaConfig,
        cookie: u64,
        flow: Flow,
        services: &Services,
    ) {
        let Some(reservation) = self.reservation.take() else {
            return;
        };
        // The stream of a WebRTC peer follows below, together with its ICE and DTLS settings.
        let config = LegConfig {
            stream: self
                .stream
                .filter(|_| self.session.webrtc().is_none())
                .map(|stream| self.reachable(stream, flow, services)),
            signalling: self.signalling(flow),
            media_timeout: options.media_timeout,
            detects_dtmf: options.inband_dtmf,
            drops_audio_during_dtmf: options.drop_audio_during_dtmf,
            cookie,
        };
        self.leg = Some(services.media.open(reservation, config));
        self.update_webrtc(self.stream, flow, services);
    }

    /// Applies the negotiated stream to the leg. Returns whether it differs from the former one.
    pub(super) fn update_stream(
        &mut self,
        stream: AudioStream,
        call: &CallId,
        flow: Flow,
        services: &Services,
    ) -> bool {
        if !self.session.is_regular() {
            services.notice(call, ReasonCode::UnusualSdp);
        }
        // An ICE restart leaves the stream as it is.
        self.update_webrtc(Some(stream), flow, services);
        // Session refreshes repeat the stream, and need no update of leg, trace or record.
        if self.stream.replace(stream) == Some(stream) {
            return false;
        }
        if self.session.webrtc().is_none() {
            self.update_leg(stream, flow, services);
        }
        true
    }

    /// Shows a new stream in the trace and in the record.
    pub(super) fn report_stream(
        &self,
        stream: &AudioStream,
        call: CallProfile<'_>,
        services: &Services,
    ) {
        trace::agreed(call, self, stream, services);
        let codec = stream.codec.name();
        tracing::debug!(
            call = %call.id,
            codec,
            direction = stream.direction.as_str(),
            "offer and answer have agreed on a stream"
        );
        services.plane.calls().update(call.id, |record| {
            record.codec = Some(codec);
            record.media_encryption = self.key_exchange(call.flow);
        });
    }

    /// The peer has confirmed our answer by its ACK, which only a host that has received the answer can send.
    pub(super) fn confirm(&mut self, is_admitted: bool, flow: Flow, services: &Services) {
        if self.trust == Trust::Unconfirmed {
            self.trust = if is_admitted {
                Trust::Admitted
            } else {
                Trust::Confirmed
            };
            self.trust_peer(flow, services);
        }
    }

    /// Handles the result of [`Self::find_host`]. Without an address, media still goes to the host of the peer's SIP.
    pub(super) fn handle_host(
        &mut self,
        name: &str,
        found: &LookupResult,
        call: &CallId,
        flow: Flow,
        services: &Services,
    ) {
        let mut addresses = found.iter().flatten().map(|found| found.peer.ip());
        let ip = addresses.find(|ip| self.reaches(*ip));
        match &mut self.host {
            Some(host) if *host.name == *name => host.ip = ip,
            // The peer has sent another host name since.
            Some(_) | None => return,
        }
        let is_withheld = |ip| {
            self.stream
                .is_some_and(|stream| self.is_withheld(ip, &stream, flow, services))
        };
        let notice = match (ip, found) {
            (Some(ip), _) if services.may_send(ip, flow) && !is_withheld(ip) => None,
            (Some(_), _) | (None, Err(LookupError::Refused)) => Some(ReasonCode::AddressRefused),
            (None, _) => Some(ReasonCode::MediaHostUnknown),
        };
        if let Some(notice) = notice {
            services.notice(call, notice);
        }
        if let Some(stream) = self.stream {
            self.update_leg(stream, flow, services);
        }
    }

    /// Chooses how keys are sent. It applies from the next stream that the leg gets.
    pub(super) fn set_dtmf_method(&mut self, method: DtmfMethod) {
        self.sends_tones = method == DtmfMethod::Tones;
    }

    /// Plays a key that another participant has sent.
    pub(super) fn play_keys(&self, keys: &str, services: &Services) {
        if let Ok(keys) = DialString::parse(keys) {
            self.with_leg(services, |media, leg| media.dial(leg, keys));
        }
    }
}

fn unspecified(ip: IpAddr) -> IpAddr {
    match ip {
        IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    }
}

/// The signal that the media engine plays for the tone of a request.
fn ringback(tone: Dialtone) -> Signal {
    Signal::Ringback(match tone {
        Dialtone::Etsi => Ringback::Etsi,
        Dialtone::Us => Ringback::Us,
        Dialtone::Uk => Ringback::Uk,
        Dialtone::Jp => Ringback::Jp,
        Dialtone::Au => Ringback::Au,
    })
}

/// An OPTIONS for the dialog, which only serves to get a response from the peer.
pub(super) fn probe() -> DialogRequest {
    DialogRequest {
        method: Method::Options,
        headers: vec![("Accept".to_owned(), "application/sdp".to_owned())],
        body: None,
    }
}
