//! The part of a call's audio (*leg*) that is for a SIP peer with WebRTC media, such as a phone in a browser. ICE finds
//! its address and DTLS its SRTP keys. STUN, DTLS, RTP and RTCP all share the RTP port.

use std::net::SocketAddr;
use std::ops::ControlFlow;
use std::time::Instant;

use tandem_rtp_proto::sdp::{AudioStream, WebRtcParameters};
use tandem_rtp_proto::srtp::SrtpKeys;

use super::{Leg, NOT_AGREED, Peer, Received};
use crate::DropReason;
use crate::security::Security;
use crate::webrtc::{Protocol, WebRtcTransport};

/// WebRTC media.
impl Leg {
    /// Like [`Self::update`], with address and keys from ICE and DTLS.
    pub(crate) fn update_webrtc(
        &mut self,
        stream: Option<AudioStream>,
        parameters: &WebRtcParameters,
        now: Instant,
    ) {
        let transport = match self.secure.take().map(|secure| *secure) {
            Some(Security::WebRtc(mut transport)) => {
                transport.update(parameters);
                transport
            }
            Some(Security::Sdes(_)) | None => Box::new(WebRtcTransport::new(parameters)),
        };
        self.update(stream.unwrap_or(NOT_AGREED), now);
        self.secure = Some(Box::new(Security::WebRtc(transport)));
    }

    pub(super) fn webrtc(&self) -> Option<&WebRtcTransport> {
        match self.secure.as_deref()? {
            Security::WebRtc(transport) => Some(transport),
            Security::Sdes(_) => None,
        }
    }

    /// The address for the next packet; `None` while nothing may be sent.
    pub(super) fn destination(&self) -> Option<SocketAddr> {
        match self.webrtc() {
            Some(transport) => transport.destination(),
            None if self.sending.is_paused => None,
            None => self.latch.destination(),
        }
    }

    /// Handles the other protocols on the RTP port of a WebRTC leg. Continues with the source of an RTP packet.
    pub(super) fn demultiplex(
        &mut self,
        octets: &mut [u8],
        source: SocketAddr,
        now: Instant,
    ) -> ControlFlow<Received, SocketAddr> {
        let (Some(Security::WebRtc(transport)), Peer::Phone(sockets)) =
            (self.secure.as_deref_mut(), &self.peer)
        else {
            return ControlFlow::Continue(source);
        };
        let protocol = transport.receive(octets, source, now, |datagram, to| {
            sockets.send_multiplexed(datagram, to)
        });
        // All checked addresses are the peer's, so the latch only sees the selected one.
        let peer = transport.destination();
        if let Some(peer) = peer.filter(|peer| *peer != self.latch.target()) {
            self.latch.signal(peer, now);
        }
        match (protocol, peer) {
            (Ok(Protocol::Rtp), Some(peer)) => return ControlFlow::Continue(peer),
            (Ok(Protocol::Rtcp), Some(peer)) => self.receive_rtcp(octets, peer, now),
            (Ok(Protocol::Stun), _) => self.clock.mark_received(now),
            (Ok(Protocol::Dtls), _) => {}
            (Ok(Protocol::Rtp | Protocol::Rtcp), None) => {
                return ControlFlow::Break(Received::Dropped(DropReason::NotAgreed));
            }
            (Err(reason), _) => return ControlFlow::Break(Received::Dropped(reason)),
        }
        ControlFlow::Break(Received::KeepAlive)
    }

    /// The keys of a DTLS handshake, once after it is complete.
    pub(crate) fn take_dtls_keys(&mut self) -> Option<SrtpKeys> {
        match self.secure.as_deref_mut()? {
            Security::WebRtc(transport) => transport.take_new_keys(),
            Security::Sdes(_) => None,
        }
    }

    /// Returns `true` once if ICE or DTLS has failed. Their time limit does not run while the call rings.
    pub(crate) fn tick_webrtc(&mut self, now: Instant) -> bool {
        let (Some(Security::WebRtc(transport)), Peer::Phone(sockets)) =
            (self.secure.as_deref_mut(), &self.peer)
        else {
            return false;
        };
        if !self.is_open {
            return false;
        }
        // A callee may send its description with 183, and start ICE only when it answers.
        if !self.clock.is_started() {
            transport.restart_timeout();
        }
        // A peer on hold need not send the packet which shows that it has kept the keys of an earlier process.
        if !self.stream.direction.receives() && transport.destination().is_some() {
            transport.restart_timeout();
        }
        // Until the peer's ACK has arrived, its INVITE may have a forged source, and its candidates may be a victim's
        // addresses.
        if !self.latch.awaits_peer()
            && let Some((check, to)) = transport.poll_check(now)
        {
            sockets.send_multiplexed(&check, to);
        }
        transport.tick(now, |datagram, to| sockets.send_multiplexed(datagram, to))
    }
}
