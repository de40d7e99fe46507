//! Selects the address that receives a call's media, and decides how far the peer's SDP is trusted.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use tandem_model::{InboundTrunk, ReasonCode};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{Signalling, Trust};
use tandem_sip_io::{LookupError, LookupResult};
use tandem_sip_proto::locate::Destination;

use crate::gateway::{Gateway, GatewayCommand};
use crate::live::{CallMedia, LiveCall, Side, Slot};
use crate::sender::lists;

/// The host name that a peer's SDP has in place of an IP address.
pub(crate) struct MediaHost {
    name: Box<str>,
    /// Absent until the resolver has found one.
    ip: Option<IpAddr>,
}

impl Gateway {
    /// Looks up the host name in the peer's SDP, once for each name.
    pub(crate) fn find_media_host(&mut self, slot: Slot) {
        // At the start of a node, calls may come before the resolver. The look-up then waits for the next event of the call.
        let (Some(call), Some(resolver)) = (self.calls.get_mut(slot), &self.resolver) else {
            return;
        };
        let name = call.media.session.peer_host();
        if name == call.media.host.as_ref().map(|host| &*host.name) {
            return;
        }
        let name: Option<Box<str>> = name.map(Box::from);
        call.media.host = name.clone().map(|name| MediaHost { name, ip: None });
        let Some(name) = name else {
            return;
        };
        let destination = Destination {
            host: name.to_string(),
            // With a port, only addresses are looked up (RFC 3263 §4.2).
            port: call.media.stream.map(|stream| stream.remote.port()),
            transport: Some(call.flow.transport),
            is_secure: false,
        };
        let command_sender = self.command_sender.clone();
        resolver.look_up(destination, move |found| {
            if command_sender
                .post(GatewayCommand::MediaHost(slot.number(), name, found))
                .is_err()
            {
                tracing::error!("the address of a media host was lost");
            }
        });
    }

    /// The peer has switched to another codec of its answer.
    pub(crate) fn change_codec(&mut self, slot: Slot, payload_type: u8) {
        if let Some(call) = self.calls.get_mut(slot)
            && let Some(stream) = call.media.session.change_codec(payload_type)
        {
            self.services.apply_stream(call, stream);
        }
    }

    /// Handles the result of the look-up. Without an address, media still goes to the host of the peer's SIP.
    pub(crate) fn media_host_found(&mut self, slot: Slot, name: &str, found: &LookupResult) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let flows = found.iter().flatten();
        let ip = flows
            .map(|flow| flow.peer.ip())
            .find(|ip| call.media.reaches(*ip));
        match &mut call.media.host {
            Some(host) if *host.name == *name => host.ip = ip,
            // The peer has sent another host name since.
            Some(_) | None => return,
        }
        let notice = match (ip, found) {
            (Some(ip), _) if self.services.may_send(call, ip) => None,
            (Some(_), _) | (None, Err(LookupError::Refused)) => Some(ReasonCode::AddressRefused),
            (None, _) => Some(ReasonCode::MediaHostUnknown),
        };
        if let Some(notice) = notice {
            let calls = self.services.plane.calls();
            calls.update(&call.id, |record| record.notice(notice));
        }
        if let (Some(leg), Some(stream)) = (call.media.leg, call.media.stream) {
            let stream = self.services.reachable(call, stream);
            self.services.media.update(leg, stream);
        }
    }
}

impl crate::Services {
    /// A stream with the addresses that its media is sent to.
    ///
    /// If the SDP has no address that this node can reach, media goes to its port at the host of the peer's SIP. If the
    /// address is in a refused network, no media is sent until packets arrive, and then it goes to their source.
    pub(crate) fn reachable(&self, call: &LiveCall, stream: AudioStream) -> AudioStream {
        let host = call.media.host.as_ref().and_then(|host| host.ip);
        let named = match stream.has_address {
            true => Some(stream.remote.ip()),
            false => host,
        };
        let ip = match named {
            Some(ip) if ip.is_unspecified() => ip,
            Some(ip) if call.media.reaches(ip) && self.may_send(call, ip) => ip,
            Some(ip) if call.media.reaches(ip) => unspecified(ip),
            Some(_) | None => call.flow.peer.ip(),
        };
        AudioStream {
            remote: SocketAddr::new(ip, stream.remote.port()),
            remote_rtcp: SocketAddr::new(ip, stream.remote_rtcp.port()),
            ..stream
        }
    }

    /// Passes the stream and the settings of ICE and DTLS to the leg, if the call has WebRTC media.
    pub(crate) fn update_webrtc(&self, media: &CallMedia, stream: Option<AudioStream>) {
        if let (Some(leg), Some(parameters)) = (media.leg, media.session.webrtc()) {
            self.media.update_webrtc(leg, stream, parameters.clone());
        }
    }

    /// Whether media may be sent to this address. The host of the peer's SIP is always allowed.
    pub(crate) fn may_send(&self, call: &LiveCall, ip: IpAddr) -> bool {
        ip.is_unspecified() || ip == call.flow.peer.ip() || !self.refused.contains(ip)
    }

    /// The peer has confirmed our answer by its ACK, which only a host that has received the answer can send.
    pub(crate) fn media_confirmed(&self, call: &mut LiveCall) {
        if call.media.trust == Trust::Unconfirmed {
            call.media.trust = confirmed_trust(call);
            self.trust_peer(call);
        }
    }

    /// Tells the media leg how far the peer's address is trusted.
    pub(crate) fn trust_peer(&self, call: &LiveCall) {
        if let Some(leg) = call.media.leg {
            self.media.trust(leg, call.signalling());
        }
    }
}

impl LiveCall {
    /// The host of the peer's SIP, and how far signalling has verified the peer.
    pub(crate) fn signalling(&self) -> Signalling {
        Signalling {
            host: self.flow.peer.ip(),
            trust: self.media.trust,
        }
    }
}

impl CallMedia {
    /// Whether packets can be sent there: the leg's socket has one address family.
    fn reaches(&self, ip: IpAddr) -> bool {
        ip.is_ipv4() == self.local.is_ipv4()
    }
}

/// The trust in a peer that has acknowledged our answer.
fn confirmed_trust(call: &LiveCall) -> Trust {
    match is_admitted(call) {
        true => Trust::Admitted,
        false => Trust::Confirmed,
    }
}

/// Whether the caller has an account, or a trunk has admitted it by password or address.
pub(crate) fn is_admitted(call: &LiveCall) -> bool {
    let trunk = match &call.side {
        Side::Inbound(inbound) => inbound.trunk.as_deref(),
        Side::Outbound(_) => None,
    };
    call.facts.account.is_some() || trunk.is_some_and(|trunk| admits(trunk, call.flow.peer.ip()))
}

/// Whether a trunk admits a caller by password or address. A trunk that is open to every address does not count.
pub(crate) fn admits(trunk: &InboundTrunk, source: IpAddr) -> bool {
    let spec = &trunk.spec;
    spec.auth.password.is_some() || lists(&spec.allowed_addresses, source)
}

fn unspecified(ip: IpAddr) -> IpAddr {
    match ip {
        IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    }
}
