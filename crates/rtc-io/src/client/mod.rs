//! The client's side of a connection, for callers in rooms of another server.

mod outbox;
pub(crate) mod settings;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use rtc::ice::mdns::MulticastDnsMode;
use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::configuration::setting_engine::SettingEngineBuilder;
use rtc::peer_connection::event::{RTCDataChannelEvent, RTCPeerConnectionEvent};
use rtc::peer_connection::message::RTCMessage;
use rtc::peer_connection::sdp::RTCSessionDescription;
use rtc::peer_connection::state::RTCPeerConnectionState;
use rtc::peer_connection::transport::RTCIceCandidateInit;
use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;
use rtc::rtp_transceiver::{
    RTCRtpSenderId, RTCRtpTransceiverDirection as Direction, RTCRtpTransceiverInit,
};
use rtc::sansio::Protocol as _;
use rtc::sdp::extmap::AUDIO_LEVEL_URI;
use rtc::shared::error::Error;
use rtc::shared::{TaggedBytesMut, TransportContext, TransportProtocol};
use tandem_rtp_io::TrackPacket;

use self::outbox::Outbox;
use self::settings::{audio_track, build, host_candidate};
use crate::media::MediaKind;
use crate::{Description, DescriptionError};

/// Silence of the server after which the connection counts as lost. LiveKit's server itself waits for 15 s.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
/// The interval of connectivity checks until one succeeds (RFC 8445 §14.2), and their number for each candidate.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);
const MAX_CHECKS: u16 = 200;
/// The most trickled candidates of the server.
const MAX_CANDIDATES: usize = 32;
/// The most tracks that are received at once.
const MAX_RECEIVERS: u32 = 128;
/// The local candidates, which never leave: the server learns the real address from the checks (RFC 8445 §7.3.1.3).
const LOCAL_V4: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 9);
const LOCAL_V6: SocketAddr = SocketAddr::new(IpAddr::V6(Ipv6Addr::LOCALHOST), 9);

/// A connection that offers, sends one Opus track and receives others. Performs no I/O.
///
/// It is the library's whole peer connection, because this side needs a full ICE agent. Each one needs a UDP socket of its own, because the server tells its clients apart by their addresses.
pub struct ClientConnection {
    connection: RTCPeerConnection,
    outbox: Outbox,
    sender: RTCRtpSenderId,
    ssrc: u32,
    level_extension: Option<u8>,
    receivers: u32,
    candidates: usize,
}

/// An event of a [`ClientConnection`].
#[derive(Debug)]
pub enum ClientEvent {
    /// Media can flow.
    Connected,
    /// The connection is lost.
    Failed,
    /// A packet of the track with this id in `a=msid`. A new `ssrc` begins a new numbering.
    Audio {
        track: String,
        ssrc: u32,
        packet: TrackPacket,
    },
    /// A message on a data channel.
    Data(Bytes),
}

/// A description cannot be made or used.
#[derive(Debug, thiserror::Error)]
pub enum NegotiationError {
    #[error(transparent)]
    Invalid(#[from] Error),
    #[error(transparent)]
    Unusable(#[from] DescriptionError),
}

impl ClientConnection {
    /// The id of the sent track in offers.
    pub const TRACK: &'static str = "caller";

    /// A connection with LiveKit's data channels and one section to receive in.
    ///
    /// # Errors
    /// [`NegotiationError`].
    pub fn new(now: Instant) -> Result<Self, NegotiationError> {
        let settings = SettingEngineBuilder::new()
            .with_multicast_dns_mode(MulticastDnsMode::Disabled)
            .with_ice_timeouts(Some(SILENCE_TIMEOUT), None, None)
            .with_ice_connection_attempts(Some(CHECK_INTERVAL), Some(MAX_CHECKS))
            .with_srflx_acceptance_min_wait(Some(Duration::ZERO));
        let mut connection = build(settings.build(), now)?;
        for address in [LOCAL_V4, LOCAL_V6] {
            connection.add_local_candidate(host_candidate(address)?)?;
        }
        let outbox = Outbox::new(&mut connection)?;
        let ssrc = rand::random();
        let sender = connection.add_track(audio_track(Self::TRACK, ssrc))?;
        let first = connection.get_transceivers().next();
        if let Some(mut section) = first.and_then(|id| connection.rtp_transceiver(id)) {
            section.set_direction(Direction::Sendonly);
        }
        let mut client = Self {
            connection,
            outbox,
            sender,
            ssrc,
            level_extension: None,
            receivers: 0,
            candidates: 0,
        };
        client.add_receivers(1)?;
        Ok(client)
    }

    /// Adds sections to receive audio in to the next offer, up to 128 in all.
    ///
    /// # Errors
    /// [`NegotiationError`].
    pub fn add_receivers(&mut self, count: u32) -> Result<(), NegotiationError> {
        for _ in 0..count.min(MAX_RECEIVERS - self.receivers) {
            let options = RTCRtpTransceiverInit {
                direction: Direction::Recvonly,
                ..Default::default()
            };
            self.connection
                .add_transceiver_from_kind(RtpCodecKind::Audio, Some(options))?;
            self.receivers += 1;
        }
        Ok(())
    }

    /// Makes an offer without candidates. [`Self::take_answer`] must precede the next one.
    ///
    /// # Errors
    /// [`NegotiationError`].
    pub fn offer(&mut self, now: Instant) -> Result<String, NegotiationError> {
        let offer = self.connection.create_offer(None)?;
        let lines = offer.sdp.split_inclusive('\n');
        let is_candidate = |line: &str| {
            line.starts_with("a=candidate:") || line.starts_with("a=end-of-candidates")
        };
        let description = lines.filter(|line| !is_candidate(line)).collect();
        self.connection.set_local_description(now, offer)?;
        Ok(description)
    }

    /// Takes the answer to the last offer.
    ///
    /// # Errors
    /// [`NegotiationError`].
    pub fn take_answer(&mut self, sdp: String, now: Instant) -> Result<(), NegotiationError> {
        let sections = Description::parse(&sdp)?.sections;
        self.level_extension = sections
            .first()
            .and_then(|sent| sent.media()?.extension(AUDIO_LEVEL_URI));
        Ok(self
            .connection
            .set_remote_description(now, RTCSessionDescription::answer(sdp)?)?)
    }

    /// Adds a candidate that follows the answer (RFC 8838). Unusable ones are ignored.
    pub fn add_candidate(&mut self, candidate: String) {
        self.candidates += 1;
        if self.candidates <= MAX_CANDIDATES {
            log_failure(self.connection.add_remote_candidate(RTCIceCandidateInit {
                candidate,
                ..Default::default()
            }));
        }
    }

    /// Handles a datagram. `source` must not be an IPv4-mapped address.
    pub fn receive(&mut self, datagram: &[u8], source: SocketAddr, now: Instant) {
        let transport = TransportContext {
            local_addr: if source.is_ipv4() { LOCAL_V4 } else { LOCAL_V6 },
            peer_addr: source,
            ecn: None,
            transport_protocol: TransportProtocol::UDP,
        };
        log_failure(self.connection.handle_read(TaggedBytesMut {
            now,
            transport,
            message: datagram.into(),
        }));
    }

    /// Sends a packet with its level (RFC 6464), from which the server finds the active speakers.
    pub fn send_audio(&mut self, packet: TrackPacket, now: Instant) {
        let mut header = rtc::rtp::Header {
            version: 2,
            payload_type: MediaKind::Audio.codec().payload_type,
            sequence_number: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: self.ssrc,
            ..Default::default()
        };
        if let Some(number) = self.level_extension {
            log_failure(header.set_extension(number, vec![packet.level_below].into()));
        }
        if let Some(mut sender) = self.connection.rtp_sender(self.sender) {
            log_failure(sender.write_rtp(
                now,
                rtc::rtp::Packet {
                    header,
                    payload: packet.payload.into(),
                },
            ));
        }
    }

    /// Sends a reliable message, as soon as the channel is open.
    pub fn send_data(&mut self, octets: Bytes, now: Instant) {
        self.outbox.send(&mut self.connection, octets, now);
    }

    /// Whether the server has acknowledged all messages.
    pub fn is_data_delivered(&mut self) -> bool {
        self.outbox.is_delivered(&mut self.connection)
    }

    /// The next event.
    pub fn poll_event(&mut self, now: Instant) -> Option<ClientEvent> {
        use RTCPeerConnectionState::{Closed, Connected, Disconnected, Failed};
        while let Some(event) = self.connection.poll_event() {
            if let RTCPeerConnectionEvent::OnDataChannel(RTCDataChannelEvent::OnOpen(id)) = event {
                self.outbox.open(&mut self.connection, id, now);
            } else if let RTCPeerConnectionEvent::OnConnectionStateChangeEvent(state) = event {
                if state == Connected {
                    return Some(ClientEvent::Connected);
                } else if matches!(state, Disconnected | Failed | Closed) {
                    return Some(ClientEvent::Failed);
                }
            }
        }
        loop {
            let message = self.connection.poll_read()?.message;
            if let RTCMessage::DataChannelMessage(_, message) = message {
                return Some(ClientEvent::Data(message.data.freeze()));
            } else if let RTCMessage::RtpPacket(track, rtc::rtp::Packet { header, payload }) =
                message
            {
                let packet = TrackPacket {
                    sequence: header.sequence_number,
                    timestamp: header.timestamp,
                    // A mix measures levels itself.
                    level_below: 0,
                    payload: payload.into(),
                };
                return Some(ClientEvent::Audio {
                    track,
                    ssrc: header.ssrc,
                    packet,
                });
            }
        }
    }

    /// The next datagram and its destination.
    pub fn poll_datagram(&mut self) -> Option<(BytesMut, SocketAddr)> {
        let written = self.connection.poll_write()?;
        Some((written.message, written.transport.peer_addr))
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    pub fn poll_timeout(&mut self) -> Option<Instant> {
        self.connection.poll_timeout()
    }

    /// Handles expired timers.
    pub fn handle_timeout(&mut self, now: Instant) {
        log_failure(self.connection.handle_timeout(now));
    }
}

/// These failures concern one packet. A lasting one ends in [`ClientEvent::Failed`].
fn log_failure(result: Result<(), Error>) {
    if let Err(error) = result {
        tracing::debug!(%error, "a connection to a WebRTC server dropped its input");
    }
}
