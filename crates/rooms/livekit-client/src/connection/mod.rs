//! The WebRTC connection of one caller, on the crate `webrtc`.

mod events;
mod outbox;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rtc::ice::mdns::MulticastDnsMode;
use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;
use tandem_rtc_io::client_settings::{self, OPUS_PAYLOAD_TYPE};
use tandem_rtp_io::TrackPacket;
use tokio::runtime::Handle;
use webrtc::data_channel::RTCDataChannelInit;
use webrtc::media_stream::track_local::TrackLocal as _;
use webrtc::media_stream::track_local::static_rtp::TrackLocalStaticRTP;
use webrtc::peer_connection::{
    PeerConnection, PeerConnectionBuilder, RTCIceCandidateInit, RTCSessionDescription,
    SettingEngineBuilder,
};
use webrtc::rtp_transceiver::{RTCRtpTransceiverDirection as Direction, RTCRtpTransceiverInit};

pub(crate) use self::events::Event;
use self::events::{Events, Handler};
use self::outbox::SendQueue;
use crate::error::ServerError;

/// Silence of the server after which the connection counts as lost. LiveKit's server itself waits for 15 s.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
/// The interval of connectivity checks until one succeeds (RFC 8445 §14.2), and their number for each candidate.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);
const MAX_CHECKS: u16 = 200;
/// The most trickled candidates of the server.
const MAX_CANDIDATES: usize = 32;
/// The most tracks that are received at once.
const MAX_RECEIVERS: u32 = 128;

/// The server's candidates may be of another family and network than its URL. The library binds each interface for a
/// wildcard, except the loopback, and skips addresses that it cannot bind.
const LOCAL_ADDRESSES: [IpAddr; 4] = [
    IpAddr::V4(Ipv4Addr::UNSPECIFIED),
    IpAddr::V6(Ipv6Addr::UNSPECIFIED),
    IpAddr::V4(Ipv4Addr::LOCALHOST),
    IpAddr::V6(Ipv6Addr::LOCALHOST),
];

/// A connection that offers, sends one Opus track and receives others.
///
/// Sending only queues, so that the session's handlers need not wait. Call [`Self::flush`] after each of them.
pub(crate) struct Connection {
    peer: ClosedOnDrop,
    events: Events,
    outbox: SendQueue,
    track: Arc<TrackLocalStaticRTP>,
    ssrc: u32,
    /// At most the voice and the silence of one turn of the session's loop.
    unsent_audio: Vec<rtc::rtp::Packet>,
    /// The negotiated number of the header extension for the audio level.
    level_extension: Option<u8>,
    receivers: u32,
    candidates: usize,
}

impl Connection {
    /// The id of the sent track in offers.
    pub(crate) const TRACK: &'static str = "caller";

    /// Opens a connection with LiveKit's data channels, and one SDP media section for incoming audio.
    pub(crate) async fn open() -> Result<Self, ServerError> {
        let (handler, mut events) = events::channel();
        let peer = ClosedOnDrop(build(handler).await?);

        // The side that offers creates the channels.
        let unreliable = RTCDataChannelInit {
            ordered: false,
            max_retransmits: Some(0),
            ..Default::default()
        };
        let reliable = peer.0.create_data_channel("_reliable", None).await?;
        let lossy = peer
            .0
            .create_data_channel("_lossy", Some(unreliable))
            .await?;
        events.read_channel(Arc::clone(&reliable));
        events.read_channel(lossy);

        let ssrc = rand::random();
        let track = client_settings::audio_track(Self::TRACK, ssrc);
        let track = Arc::new(TrackLocalStaticRTP::new(track));
        peer.0.add_track(Arc::clone(&track) as _).await?;
        for section in peer.0.get_transceivers().await {
            section.set_direction(Direction::Sendonly).await?;
        }

        let mut connection = Self {
            peer,
            events,
            outbox: SendQueue::new(reliable),
            track,
            ssrc,
            unsent_audio: Vec::new(),
            level_extension: None,
            receivers: 0,
            candidates: 0,
        };
        connection.add_receivers(1).await?;
        Ok(connection)
    }

    /// Adds media sections for incoming audio to the next offer, up to 128 in all.
    pub(crate) async fn add_receivers(&mut self, count: u32) -> Result<(), ServerError> {
        for _ in 0..count.min(MAX_RECEIVERS - self.receivers) {
            let options = RTCRtpTransceiverInit {
                direction: Direction::Recvonly,
                ..Default::default()
            };
            self.peer
                .0
                .add_transceiver_from_kind(RtpCodecKind::Audio, Some(options))
                .await?;
            self.receivers += 1;
        }
        Ok(())
    }

    /// Makes an offer. [`Self::take_answer`] must precede the next one.
    ///
    /// It has no candidates: the server learns the real address from the checks (RFC 8445 §7.3.1.3).
    pub(crate) async fn offer(&mut self) -> Result<String, ServerError> {
        let offer = self.peer.0.create_offer(None).await?;
        let description = offer
            .sdp
            .split_inclusive('\n')
            .filter(|line| !line.starts_with("a=candidate:"))
            .filter(|line| !line.starts_with("a=end-of-candidates"))
            .collect();
        self.peer.0.set_local_description(offer).await?;
        Ok(description)
    }

    pub(crate) async fn take_answer(&mut self, sdp: String) -> Result<(), ServerError> {
        self.level_extension = client_settings::level_extension(&sdp)?;
        let answer = RTCSessionDescription::answer(sdp)?;
        self.peer.0.set_remote_description(answer).await?;
        Ok(())
    }

    /// Adds a candidate that follows the answer (RFC 8838). Unusable ones are ignored.
    pub(crate) async fn add_candidate(&mut self, candidate: String) {
        self.candidates += 1;
        if self.candidates <= MAX_CANDIDATES {
            let candidate = RTCIceCandidateInit {
                candidate,
                ..Default::default()
            };
            log_failure(self.peer.0.add_ice_candidate(candidate).await);
        }
    }

    /// Queues a packet with its level (RFC 6464), from which the server finds the active speakers.
    pub(crate) fn send_audio(&mut self, packet: TrackPacket) {
        let mut header = rtc::rtp::Header {
            version: 2,
            payload_type: OPUS_PAYLOAD_TYPE,
            sequence_number: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: self.ssrc,
            ..Default::default()
        };
        if let Some(number) = self.level_extension {
            log_failure(header.set_extension(number, vec![packet.level_below].into()));
        }
        let payload = packet.payload.into();
        self.unsent_audio.push(rtc::rtp::Packet { header, payload });
    }

    /// Queues a reliable message. It leaves as soon as the channel is open.
    pub(crate) fn send_data(&mut self, octets: Bytes) {
        self.outbox.push(octets);
    }

    /// Whether the server had acknowledged all messages at the last [`Self::flush`].
    pub(crate) fn is_data_delivered(&self) -> bool {
        self.outbox.is_delivered()
    }

    /// Hands the queued packets and messages to the library. Does not wait for the network.
    pub(crate) async fn flush(&mut self) {
        for packet in self.unsent_audio.drain(..) {
            log_failure(self.track.write_rtp(packet).await);
        }
        self.outbox.flush().await;
    }

    /// Waits for the next event. Safe to cancel.
    pub(crate) async fn next(&mut self) -> Event {
        self.events.next().await
    }
}

async fn build(handler: Handler) -> webrtc::error::Result<Arc<dyn PeerConnection>> {
    let settings = SettingEngineBuilder::new()
        .with_multicast_dns_mode(MulticastDnsMode::Disabled)
        .with_ice_timeouts(Some(SILENCE_TIMEOUT), None, None)
        .with_ice_connection_attempts(Some(CHECK_INTERVAL), Some(MAX_CHECKS))
        .with_srflx_acceptance_min_wait(Some(Duration::ZERO));
    let addresses = LOCAL_ADDRESSES.map(|ip| SocketAddr::new(ip, 0));
    let peer = PeerConnectionBuilder::new()
        .with_configuration(client_settings::configuration())
        .with_media_engine(client_settings::media_engine()?)
        .with_interceptor_registry(client_settings::interceptors())
        .with_setting_engine(settings.build())
        .with_handler(Arc::new(handler))
        .with_udp_addrs(addresses.to_vec())
        .build()
        .await?;
    Ok(Arc::new(peer))
}

/// Owns the library's task and sockets, which outlive a connection that is only dropped.
struct ClosedOnDrop(Arc<dyn PeerConnection>);

impl Drop for ClosedOnDrop {
    fn drop(&mut self) {
        // Without a runtime, the library's task has ended as well. Closing takes 100 ms at most.
        if let Ok(runtime) = Handle::try_current() {
            let peer = Arc::clone(&self.0);
            runtime.spawn(async move { log_failure(peer.close().await) });
        }
    }
}

/// These failures concern one packet. A lasting one ends in [`Event::Failed`].
fn log_failure(result: webrtc::error::Result<()>) {
    if let Err(error) = result {
        tracing::debug!(%error, "a connection to a WebRTC server dropped its input");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn dropped_connection_leaves_no_task() {
        let tasks = || Handle::current().metrics().num_alive_tasks();
        let connection = Connection::open().await.expect("a connection");
        assert!(tasks() > 0);

        drop(connection);

        let ended = async {
            while tasks() > 0 {
                tokio::task::yield_now().await;
            }
        };
        let timeout = Duration::from_secs(60);
        tokio::time::timeout(timeout, ended).await.expect("no task");
    }
}
