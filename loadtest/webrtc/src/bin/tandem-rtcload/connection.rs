//! The peer connection of a participant.

use std::time::{Duration, Instant};

use anyhow::Result;
use rtc::ice::mdns::MulticastDnsMode;
use rtc::interceptor::Registry;
use rtc::peer_connection::configuration::interceptor_registry::configure_rtcp_reports;
use rtc::peer_connection::configuration::media_engine::MediaEngine;
use rtc::peer_connection::configuration::setting_engine::SettingEngineBuilder;
use rtc::peer_connection::event::RTCPeerConnectionEvent;
use rtc::peer_connection::message::RTCMessage;
use rtc::peer_connection::state::RTCPeerConnectionState;
use rtc::peer_connection::transport::RTCIceCandidateInit;
use rtc::peer_connection::{RTCPeerConnection, RTCPeerConnectionBuilder};
use rtc::rtp_transceiver::rtp_sender::{
    RTCRtpCodec, RTCRtpCodecParameters, RTCRtpHeaderExtensionCapability, RtpCodecKind,
};
use rtc::rtp_transceiver::{RTCRtpTransceiverDirection, RTCRtpTransceiverInit};
use rtc::sansio::Protocol as _;
use rtc::sdp::extmap::{AUDIO_LEVEL_URI, SDES_MID_URI};
use rtc::shared::{TaggedBytesMut, TransportContext};
use tandem_rtp_proto::Codec;
use tandem_wire::livekit_rtc::SessionDescription;
use tokio::sync::watch;

use crate::observer::{CODECS, Observer, codec_of};
use crate::socket::{Datagram, Socket};

/// The default of RFC 8445 §14.2. The library's 200 ms would dominate the join time.
const ICE_CHECK_INTERVAL: Duration = Duration::from_millis(50);
const MAX_ICE_CHECKS: u16 = 100;

/// Uses the library's core without its runtime, whose tasks and channels would cost more than the measured server.
pub struct Connection {
    pub peer: RTCPeerConnection,
    pub socket: Socket,
    pub is_connected: watch::Sender<bool>,
    offers: u32,
}

impl Connection {
    /// A connection on the loopback with two data channels, which stay idle.
    pub async fn new() -> Result<Self> {
        let settings = SettingEngineBuilder::new()
            .with_multicast_dns_mode(MulticastDnsMode::Disabled)
            .with_ice_connection_attempts(Some(ICE_CHECK_INTERVAL), Some(MAX_ICE_CHECKS));
        let mut peer = RTCPeerConnectionBuilder::new()
            .with_media_engine(media_engine()?)
            .with_setting_engine(settings.build())
            .with_interceptor_registry(configure_rtcp_reports(Registry::new()))
            .build(Instant::now())?;
        let socket = Socket::bind().await?;
        let port = socket.address.port();
        peer.add_local_candidate(RTCIceCandidateInit {
            candidate: format!("candidate:1 1 udp 2130706431 127.0.0.1 {port} typ host"),
            ..Default::default()
        })?;
        for label in ["_reliable", "_lossy"] {
            peer.create_data_channel(label, None)?;
        }
        Ok(Self {
            peer,
            socket,
            is_connected: watch::Sender::new(false),
            offers: 0,
        })
    }

    /// The next offer, with this many more sections for received audio.
    pub fn offer(&mut self, sections: usize) -> Result<SessionDescription> {
        for _ in 0..sections {
            let init = RTCRtpTransceiverInit {
                direction: RTCRtpTransceiverDirection::Recvonly,
                ..Default::default()
            };
            self.peer
                .add_transceiver_from_kind(RtpCodecKind::Audio, Some(init))?;
        }
        let offer = self.peer.create_offer(None)?;
        self.peer
            .set_local_description(Instant::now(), offer.clone())?;
        self.offers += 1;
        Ok(SessionDescription {
            r#type: "offer".to_owned(),
            sdp: offer.sdp,
            id: self.offers,
            ..Default::default()
        })
    }

    /// Handles a datagram, and shows its audio to the observer.
    pub fn receive(&mut self, datagram: Datagram, observer: &mut impl Observer) -> Result<()> {
        self.peer.handle_read(TaggedBytesMut {
            now: Instant::now(),
            transport: TransportContext {
                local_addr: self.socket.address,
                peer_addr: datagram.source,
                ..Default::default()
            },
            message: datagram.octets,
        })?;
        while let Some(read) = self.peer.poll_read() {
            if let RTCMessage::RtpPacket(_, packet) = read.message
                && let Some(codec) = codec_of(&packet)
            {
                observer.received(codec, &packet, datagram.arrived_at);
            }
        }
        Ok(())
    }

    /// Follows the state of the connection, and sends all waiting datagrams.
    pub async fn flush(&mut self) -> Result<()> {
        while let Some(event) = self.peer.poll_event() {
            if let RTCPeerConnectionEvent::OnConnectionStateChangeEvent(state) = event {
                self.is_connected
                    .send_replace(state == RTCPeerConnectionState::Connected);
            }
        }
        while let Some(datagram) = self.peer.poll_write() {
            let to = datagram.transport.peer_addr;
            self.socket.send(&datagram.message, to).await?;
        }
        Ok(())
    }
}

fn media_engine() -> Result<MediaEngine> {
    let mut media = MediaEngine::default();
    for codec in CODECS {
        let parameters = RTCRtpCodecParameters {
            rtp_codec: rtp_codec(codec),
            payload_type: codec.payload_type(),
        };
        media.register_codec(parameters, RtpCodecKind::Audio)?;
    }
    for uri in [AUDIO_LEVEL_URI, SDES_MID_URI].map(str::to_owned) {
        let extension = RTCRtpHeaderExtensionCapability { uri };
        media.register_header_extension(extension, RtpCodecKind::Audio, None)?;
    }
    Ok(media)
}

pub fn rtp_codec(codec: Codec) -> RTCRtpCodec {
    let mut described = RTCRtpCodec {
        mime_type: format!("audio/{}", codec.name()),
        clock_rate: codec.clock(),
        ..Default::default()
    };
    if codec == Codec::Opus {
        described.channels = 2;
        described.sdp_fmtp_line = "minptime=10;useinbandfec=1".to_owned();
    }
    described
}
