//! Connects and encrypts one client, without I/O: datagrams to send wait for `poll_datagram`. The client's ICE checks
//! find a *route*, which is its address and transport. The DTLS handshake then yields the SRTP keys, and DTLS goes on
//! to carry SCTP. The connection fails when nothing authentic has arrived for 20 s.

use std::collections::VecDeque;
use std::num::NonZero;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use tandem_rtp_io::{Dtls, IceCheck, MediaRoute};
use tandem_rtp_proto::sdp::{DtlsRole, IceCredentials, WebRtcPeer};
use tandem_rtp_proto::srtp::{MAX_OVERHEAD, Protector, SrtpKeys, Unprotector};

use crate::PeerEvent;
use crate::description::MAX_SECTIONS;
use crate::dropped::DropReason;
use crate::port::Route;
use crate::stun::is_rtcp;

/// Silence of the client until its connection is lost. RFC 7675 §5.1 allows 30 s; applications expect the 20 s after which
/// LiveKit's server removes a killed client.
const CONSENT_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a client may take to answer a probe: four attempts, or several round trips between continents.
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// The most SRTP sources in each direction: three layers in each section, and some for RTCP.
const MAX_SOURCES: NonZero<usize> = NonZero::new(4 * MAX_SECTIONS).expect("there are sections");

/// The ICE-lite agent (RFC 8445 §2.5), the DTLS association and the SRTP state of a connection.
pub(crate) struct Transport {
    /// Our credentials, which change with each ICE restart.
    pub(crate) local: IceCredentials,
    /// `None` before the client's first description.
    remote: Option<WebRtcPeer>,
    route: MediaRoute<Route>,
    state: State,
    /// `None` before the client's first description, and after a failure.
    fails_at: Option<Instant>,
    event: Option<PeerEvent>,
    outgoing: VecDeque<(Vec<u8>, Route)>,
}

enum State {
    /// ICE has found no route for the handshake yet.
    New,
    Handshaking(Box<Dtls>),
    Connected(Box<Dtls>, Box<Srtp>),
    Failed,
}

struct Srtp {
    protector: Protector,
    unprotector: Unprotector,
}

impl Transport {
    pub(crate) fn new() -> Self {
        Self {
            local: IceCredentials::from_random(rand::random()),
            remote: None,
            route: MediaRoute::default(),
            state: State::New,
            fails_at: None,
            event: None,
            outgoing: VecDeque::new(),
        }
    }

    /// Takes the settings of a description. Those of DTLS count only once. Returns whether the client has restarted ICE.
    pub(crate) fn set_remote(&mut self, peer: WebRtcPeer, now: Instant) -> bool {
        let Some(remote) = &mut self.remote else {
            self.remote = Some(peer);
            self.fails_at = Some(now + CONSENT_TIMEOUT);
            return false;
        };
        std::mem::replace(&mut remote.ice, peer.ice) != remote.ice
    }

    /// Media keeps its route until the client uses another (RFC 8445 §9).
    pub(crate) fn restart_ice(&mut self) {
        self.local = IceCredentials::from_random(rand::random());
    }

    pub(crate) fn role(&self) -> DtlsRole {
        self.remote
            .as_ref()
            .map_or(DtlsRole::Server, |peer| peer.dtls.role)
    }

    /// Answers a connectivity check.
    pub(crate) fn receive_check(
        &mut self,
        datagram: &[u8],
        route: Route,
        now: Instant,
    ) -> Result<(), DropReason> {
        let remote = self.remote.as_ref().ok_or(DropReason::NotConnected)?;
        let check = IceCheck::verify(
            datagram,
            route.address(),
            &self.local,
            Some(&remote.ice.ufrag),
        )
        .ok_or(DropReason::NotAuthentic)?;
        self.outgoing.push_back((check.response, route));
        // The handshake of TCP has shown that the address answers. A UDP source may be forged.
        if matches!(route, Route::Tcp(_)) {
            self.route.confirm(route);
        }
        if check.is_nominated || self.route.chosen().is_none() {
            self.route.choose(route);
        }
        // Some clients drop our first message unless they have chosen a pair, which would cost a second.
        if matches!(self.state, State::New)
            && (check.is_nominated || remote.dtls.role == DtlsRole::Server)
        {
            match Dtls::start(&remote.dtls, now) {
                Some(dtls) => self.state = State::Handshaking(Box::new(dtls)),
                None => self.fail(),
            }
            self.transmit_dtls(now);
        }
        self.renew_consent(now);
        self.check_route(now);
        Ok(())
    }

    /// Takes a STUN response, which may answer our check of a new route.
    pub(crate) fn receive_answer(&mut self, datagram: &[u8]) {
        if let Some(remote) = &self.remote {
            self.route.receive_answer(datagram, &remote.ice);
        }
    }

    /// Some clients nominate every pair. The one that they send on is their choice.
    pub(crate) fn select(&mut self, route: Route, now: Instant) {
        self.route.choose(route);
        self.check_route(now);
    }

    pub(crate) fn has_output(&self) -> bool {
        !self.outgoing.is_empty()
    }

    fn check_route(&mut self, now: Instant) {
        let remote = self.remote.as_ref();
        let check = remote.and_then(|remote| self.route.poll_check(&self.local, &remote.ice, now));
        self.outgoing.extend(check);
    }

    /// Handles a datagram of DTLS, and returns the SCTP packets in it.
    pub(crate) fn receive_dtls(&mut self, datagram: &[u8], now: Instant) -> Vec<Bytes> {
        let mut packets = Vec::new();
        match std::mem::replace(&mut self.state, State::Failed) {
            State::Handshaking(mut dtls) => match dtls.receive(datagram, now) {
                Some(keys) => {
                    self.state = State::Connected(dtls, Srtp::new(&keys));
                    self.route.finish_handshake();
                    self.event = Some(PeerEvent::Connected);
                }
                None if dtls.has_wrong_certificate() => self.fail(),
                None => self.state = State::Handshaking(dtls),
            },
            State::Connected(mut dtls, srtp) => {
                packets.extend(dtls.read(datagram, now));
                self.state = State::Connected(dtls, srtp);
            }
            other @ (State::New | State::Failed) => self.state = other,
        }
        // Only data that DTLS has authenticated shows that the client is still there.
        if !packets.is_empty() {
            self.renew_consent(now);
        }
        self.transmit_dtls(now);
        packets
    }

    /// Verifies and decrypts RTP or RTCP.
    pub(crate) fn receive_media(&mut self, datagram: &[u8], now: Instant) -> Option<Bytes> {
        let unprotector = &mut self.srtp()?.unprotector;
        let mut packet = BytesMut::from(datagram);
        let length = if is_rtcp(datagram) {
            unprotector.unprotect_rtcp(&mut packet)
        } else {
            unprotector.unprotect(&mut packet)
        };
        packet.truncate(length.ok()?);
        self.renew_consent(now);
        Some(packet.freeze())
    }

    /// `None` unless the connection is established.
    pub(crate) fn protector(&mut self) -> Option<&mut Protector> {
        Some(&mut self.srtp()?.protector)
    }

    /// Sends an RTP packet of `length` octets, which `write` produces.
    pub(crate) fn send_rtp(
        &mut self,
        length: usize,
        write: impl FnOnce(&mut [u8]) -> Option<usize>,
    ) -> Result<(), DropReason> {
        let mut datagram = vec![0; length + MAX_OVERHEAD];
        let length = write(&mut datagram).ok_or(DropReason::Unencodable)?;
        let length = self
            .protector()
            .ok_or(DropReason::NotConnected)?
            .protect(&mut datagram, length)
            .ok_or(DropReason::Unencodable)?;
        datagram.truncate(length);
        self.send_media(datagram)
    }

    pub(crate) fn send_rtcp(&mut self, packet: &[u8]) -> Result<(), DropReason> {
        let datagram = self
            .protector()
            .ok_or(DropReason::NotConnected)?
            .protect_rtcp(packet)
            .ok_or(DropReason::Unencodable)?;
        self.send_media(datagram)
    }

    fn send_media(&mut self, datagram: Vec<u8>) -> Result<(), DropReason> {
        let route = self.route.current().ok_or(DropReason::NoRoute)?;
        self.outgoing.push_back((datagram, route));
        Ok(())
    }

    pub(crate) fn send_sctp(&mut self, packet: &[u8], now: Instant) {
        if let State::Connected(dtls, _) = &mut self.state
            && self.route.current().is_some()
        {
            dtls.write(packet, now);
            self.transmit_dtls(now);
        }
    }

    /// Shortens the time that the client may stay silent, until its next packet.
    pub(crate) fn expect_traffic(&mut self, now: Instant) {
        self.fails_at = self.fails_at.map(|at| at.min(now + PROBE_TIMEOUT));
    }

    /// [`PeerEvent::Connected`] or [`PeerEvent::Failed`], each at most once.
    pub(crate) fn poll_event(&mut self) -> Option<PeerEvent> {
        self.event.take()
    }

    pub(crate) fn poll_datagram(&mut self) -> Option<(Vec<u8>, Route)> {
        self.outgoing.pop_front()
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let State::Handshaking(dtls) = &self.state else {
            return self.fails_at;
        };
        dtls.poll_timeout().into_iter().chain(self.fails_at).min()
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        if self.fails_at.is_some_and(|at| at <= now) {
            self.fail();
        } else if let State::Handshaking(_) = self.state {
            self.transmit_dtls(now);
        }
    }

    fn transmit_dtls(&mut self, now: Instant) {
        let (dtls, route) = match &mut self.state {
            State::Handshaking(dtls) => (dtls, self.route.chosen()),
            // Without an answering route, there is only the last flight of the handshake to send.
            State::Connected(dtls, _) => (dtls, self.route.current().or(self.route.chosen())),
            State::New | State::Failed => return,
        };
        let Some(route) = route else { return };
        dtls.transmit(now, |datagram| {
            self.route.note_flight(route);
            self.outgoing.push_back((datagram.to_vec(), route));
        });
    }

    fn srtp(&mut self) -> Option<&mut Srtp> {
        let State::Connected(_, srtp) = &mut self.state else {
            return None;
        };
        Some(srtp)
    }

    fn renew_consent(&mut self, now: Instant) {
        // `None` stays, so that a late packet does not revive the timer of a failed connection.
        self.fails_at = self.fails_at.map(|_| now + CONSENT_TIMEOUT);
    }

    fn fail(&mut self) {
        self.state = State::Failed;
        self.fails_at = None;
        self.event = Some(PeerEvent::Failed);
    }
}

impl Srtp {
    fn new(keys: &SrtpKeys) -> Box<Self> {
        Box::new(Self {
            protector: Protector::new(keys).with_sources(MAX_SOURCES),
            unprotector: Unprotector::new(keys).with_sources(MAX_SOURCES),
        })
    }
}
