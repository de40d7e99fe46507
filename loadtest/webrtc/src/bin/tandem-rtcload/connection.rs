//! The peer connection of a participant.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use rtc::ice::mdns::MulticastDnsMode;
use rtc::rtp::extension::HeaderExtension;
use rtc::rtp::extension::audio_level_extension::AudioLevelExtension;
use rtc::rtp::{Header, Packet};
use rtc::rtp_transceiver::rtp_sender::{
    RTCRtpCodec, RTCRtpCodecParameters, RTCRtpEncodingParameters, RTCRtpHeaderExtensionCapability,
    RtpCodecKind,
};
use rtc::sdp::extmap::AUDIO_LEVEL_URI;
use tandem_rtp_proto::Codec;
use tandem_wire::livekit_rtc::SessionDescription;
use tokio::sync::watch;
use webrtc::media_stream::MediaStreamTrack;
use webrtc::media_stream::track_local::static_rtp::TrackLocalStaticRTP;
use webrtc::media_stream::track_remote::{TrackRemote, TrackRemoteEvent};
use webrtc::peer_connection::{
    MediaEngine, PeerConnection, PeerConnectionBuilder, PeerConnectionEventHandler,
    RTCPeerConnectionState, Registry, SettingEngineBuilder, configure_rtcp_reports,
};
use webrtc::rtp_transceiver::{RTCRtpTransceiverDirection, RTCRtpTransceiverInit};

use crate::reception::Reception;
use crate::speech::FRAMES;

pub const TRACK_ID: &str = "microphone";
const PAYLOAD_TYPE: u8 = 111;
/// The default of RFC 8445 §14.2. The library's 200 ms would dominate the join time.
const ICE_CHECK_INTERVAL: Duration = Duration::from_millis(50);
const MAX_ICE_CHECKS: u16 = 100;

pub struct Connection {
    pub peer: Box<dyn PeerConnection>,
    pub is_connected: watch::Receiver<bool>,
    microphone: Arc<TrackLocalStaticRTP>,
    next_header: Header,
    offers: u32,
}

impl Connection {
    /// A connection on the loopback with a microphone and two data channels, which stay idle.
    pub async fn new(reception: Reception) -> Result<Self> {
        let mut media = MediaEngine::default();
        let codec = RTCRtpCodecParameters {
            rtp_codec: opus(),
            payload_type: PAYLOAD_TYPE,
        };
        media.register_codec(codec, RtpCodecKind::Audio)?;
        let level = RTCRtpHeaderExtensionCapability {
            uri: AUDIO_LEVEL_URI.to_owned(),
        };
        media.register_header_extension(level, RtpCodecKind::Audio, None)?;
        let settings = SettingEngineBuilder::new()
            .with_multicast_dns_mode(MulticastDnsMode::Disabled)
            .with_ice_connection_attempts(Some(ICE_CHECK_INTERVAL), Some(MAX_ICE_CHECKS));
        let (connected, is_connected) = watch::channel(false);
        let peer = PeerConnectionBuilder::new()
            .with_media_engine(media)
            .with_setting_engine(settings.build())
            .with_interceptor_registry(configure_rtcp_reports(Registry::new()))
            .with_handler(Arc::new(Handler {
                connected,
                reception,
            }))
            .with_udp_addrs(vec!["127.0.0.1:0"])
            .build()
            .await?;
        let ssrc = rand::random();
        let microphone = Arc::new(microphone(ssrc));
        let init = transceiver(RTCRtpTransceiverDirection::Sendonly);
        peer.add_transceiver_from_track(microphone.clone(), Some(init))
            .await?;
        for label in ["_reliable", "_lossy"] {
            peer.create_data_channel(label, None).await?;
        }
        Ok(Self {
            peer: Box::new(peer),
            is_connected,
            microphone,
            next_header: Header {
                version: 2,
                payload_type: PAYLOAD_TYPE,
                ssrc,
                ..Header::default()
            },
            offers: 0,
        })
    }

    /// The next offer, with this many more sections for received audio.
    pub async fn offer(&mut self, sections: usize) -> Result<SessionDescription> {
        for _ in 0..sections {
            let init = transceiver(RTCRtpTransceiverDirection::Recvonly);
            self.peer
                .add_transceiver_from_kind(RtpCodecKind::Audio, Some(init))
                .await?;
        }
        let offer = self.peer.create_offer(None).await?;
        self.peer.set_local_description(offer.clone()).await?;
        self.offers += 1;
        Ok(SessionDescription {
            r#type: "offer".to_owned(),
            sdp: offer.sdp,
            id: self.offers,
            ..Default::default()
        })
    }

    /// Sends the next 20 ms of speech. Does nothing while disconnected.
    pub async fn send_frame(&mut self, is_stamped: bool) -> Result<()> {
        if !*self.is_connected.borrow() {
            return Ok(());
        }
        let header = self.next_header.clone();
        self.next_header.sequence_number = header.sequence_number.wrapping_add(1);
        self.next_header.timestamp = header.timestamp.wrapping_add(960);
        let frame = &FRAMES[usize::from(header.sequence_number) % FRAMES.len()];
        let payload = if is_stamped {
            frame.stamped_opus()
        } else {
            frame.opus.clone()
        };
        let level = HeaderExtension::AudioLevel(AudioLevelExtension {
            level: frame.level,
            voice: true,
        });
        self.microphone
            .write_rtp_with_extensions(Packet { header, payload }, &[level])
            .await?;
        Ok(())
    }
}

struct Handler {
    connected: watch::Sender<bool>,
    reception: Reception,
}

#[async_trait::async_trait]
impl PeerConnectionEventHandler for Handler {
    async fn on_connection_state_change(&self, state: RTCPeerConnectionState) {
        self.connected
            .send_replace(state == RTCPeerConnectionState::Connected);
    }

    async fn on_track(&self, track: Arc<dyn TrackRemote>) {
        let mut count = self.reception.add_stream(Codec::Opus);
        tokio::spawn(async move {
            while let Some(event) = track.poll().await {
                if let TrackRemoteEvent::OnRtpPacket(packet) = event {
                    count(&packet);
                }
            }
        });
    }
}

fn opus() -> RTCRtpCodec {
    RTCRtpCodec {
        mime_type: "audio/opus".to_owned(),
        clock_rate: 48_000,
        channels: 2,
        sdp_fmtp_line: "minptime=10;useinbandfec=1".to_owned(),
        rtcp_feedback: Vec::new(),
    }
}

fn microphone(ssrc: u32) -> TrackLocalStaticRTP {
    let mut encoding = RTCRtpEncodingParameters {
        codec: opus(),
        ..Default::default()
    };
    encoding.rtp_coding_parameters.ssrc = Some(ssrc);
    let id = || TRACK_ID.to_owned();
    let track = MediaStreamTrack::new(id(), id(), id(), RtpCodecKind::Audio, vec![encoding]);
    TrackLocalStaticRTP::new(track)
}

fn transceiver(direction: RTCRtpTransceiverDirection) -> RTCRtpTransceiverInit {
    RTCRtpTransceiverInit {
        direction,
        ..Default::default()
    }
}
