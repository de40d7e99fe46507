//! SCTP inside DTLS, which carries the data channels of a client. "The library" is the SCTP of the `rtc` crate.

use std::collections::VecDeque;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use rtc::sctp::{
    Association, AssociationHandle, ClientConfig, DatagramEvent, Endpoint, EndpointConfig, Event,
    Payload, PayloadProtocolIdentifier, ServerConfig, Stream, StreamEvent, StreamId,
    TransportConfig,
};
use rtc::shared::TransportProtocol;
use tandem_rtp_proto::sdp::DtlsRole;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::chunk_limits::{ChunkLimits, RECEIVE_WINDOW};

/// The longest message in octets. LiveKit's clients send 64,000 at most.
pub(crate) const MAX_MESSAGE_LEN: u32 = 64 << 10;
/// The memory of a waiting message beside its payload, in octets.
const MESSAGE_OVERHEAD: usize = 512;
/// The most streams in each direction, as in browsers.
const MAX_STREAMS: u16 = 1024;
/// The most INITs that are answered. The library takes each retransmission for a new association.
const MAX_INITS: usize = 8;
/// The library needs addresses, which mean nothing inside DTLS.
const NOWHERE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 9);

/// The SCTP association of a connection (RFC 8261).
pub(crate) struct Sctp {
    endpoint: Endpoint,
    /// Several only until one is established.
    associations: Vec<(AssociationHandle, Association)>,
    /// Streams that may have a message. They take turns.
    readable: VecDeque<StreamId>,
    unacknowledged: Unacknowledged,
    limits: ChunkLimits,
}

/// The messages that wait for the client. A stream's own count is lost when the client resets it.
#[derive(Default)]
struct Unacknowledged {
    octets: usize,
    /// The oldest first. The library reports only octets, so messages are taken to leave in this order.
    lengths: VecDeque<usize>,
}

impl Unacknowledged {
    fn add(&mut self, length: usize) {
        self.octets += length;
        self.lengths.push_back(length);
    }

    fn release(&mut self, mut octets: usize) {
        self.octets = self.octets.saturating_sub(octets);
        while let Some(oldest) = self.lengths.front_mut() {
            if *oldest > octets {
                *oldest -= octets;
                return;
            }
            octets -= *oldest;
            self.lengths.pop_front();
        }
    }
}

/// A message of the client.
pub(crate) struct SctpMessage {
    pub(crate) stream: StreamId,
    pub(crate) protocol: PayloadProtocolIdentifier,
    pub(crate) octets: Bytes,
}

impl Sctp {
    /// The DTLS client begins the handshake. Some peers never would, and all others accept it.
    pub(crate) fn new(role: DtlsRole, now: Instant) -> Self {
        let config = TransportConfig::default()
            .with_max_receive_buffer_size(RECEIVE_WINDOW)
            .with_max_message_size(MAX_MESSAGE_LEN)
            .with_max_num_inbound_streams(MAX_STREAMS)
            .with_max_num_outbound_streams(MAX_STREAMS);
        let mut endpoint = Endpoint::new(
            NOWHERE,
            TransportProtocol::UDP,
            EndpointConfig::default().into(),
            None,
        );
        let mut associations = Vec::new();
        match role {
            DtlsRole::Client => {
                associations.extend(endpoint.connect(now, ClientConfig::new(config), NOWHERE))
            }
            DtlsRole::Server => {
                endpoint.set_server_config(Some(Arc::new(ServerConfig::new(config))))
            }
        }
        Self {
            endpoint,
            associations,
            readable: VecDeque::new(),
            unacknowledged: Unacknowledged::default(),
            limits: ChunkLimits::new(now),
        }
    }

    pub(crate) fn receive(&mut self, packet: Bytes, now: Instant) {
        if !self.limits.admits(&packet, now) {
            return webrtc_limited(WebrtcLimit::DataRate);
        }
        match self.endpoint.handle(now, NOWHERE, None, packet) {
            Some((handle, DatagramEvent::NewAssociation(association))) => {
                self.associations.push((handle, association));
                if self.associations.len() == MAX_INITS {
                    self.endpoint.reject_new_associations();
                }
            }
            Some((handle, DatagramEvent::AssociationEvent(event))) => {
                let mut associations = self.associations.iter_mut();
                let Some((_, association)) = associations.find(|(other, _)| *other == handle)
                else {
                    return;
                };
                association.handle_event(event);
                if !association.is_handshaking() {
                    self.associations.retain(|(other, _)| *other == handle);
                    self.endpoint.reject_new_associations();
                }
            }
            _ => {}
        }
    }

    /// `None` until the handshake is complete.
    pub(crate) fn established(&mut self) -> Option<&mut Association> {
        let (_, association) = self.associations.first_mut()?;
        (!association.is_handshaking()).then_some(association)
    }

    /// `None` if the stream is not open.
    pub(crate) fn stream(&mut self, id: StreamId) -> Option<Stream<'_>> {
        self.established()?.stream(id).ok()
    }

    /// Queues a message.
    pub(crate) fn send(
        &mut self,
        id: StreamId,
        protocol: PayloadProtocolIdentifier,
        octets: &Bytes,
        now: Instant,
    ) {
        match self
            .stream(id)
            .map(|mut stream| stream.write_sctp(now, octets, protocol))
        {
            Some(Ok(length)) => self.unacknowledged.add(length),
            Some(Err(error)) => {
                tracing::debug!(%error, "a message for a WebRTC client was dropped")
            }
            None => {}
        }
    }

    /// The memory of the messages that the client has not acknowledged, in octets.
    pub(crate) fn buffered(&self) -> usize {
        self.unacknowledged.octets + self.unacknowledged.lengths.len() * MESSAGE_OVERHEAD
    }

    /// The next message. Unread ones close the receive window, which slows the client down.
    pub(crate) fn poll_message(&mut self) -> Option<SctpMessage> {
        self.take_events();
        // Data may overtake the end of the handshake.
        self.established()?;
        loop {
            let id = self.readable.pop_front()?;
            let Some(chunks) = self.stream(id).and_then(|mut stream| stream.read().ok()?) else {
                continue;
            };
            self.readable.push_back(id);
            if let Ok(octets) = chunks.to_payload(MAX_MESSAGE_LEN as usize) {
                self.limits.note_read(&octets);
                return Some(SctpMessage {
                    stream: id,
                    protocol: chunks.ppi,
                    octets: octets.freeze(),
                });
            }
        }
    }

    /// Sends all packets that are due.
    pub(crate) fn transmit(&mut self, now: Instant, mut send: impl FnMut(&[u8])) {
        self.take_events();
        for (_, association) in &mut self.associations {
            while let Some(transmit) = association.poll_transmit(now) {
                if let Payload::RawEncode(packets) = transmit.message {
                    for packet in packets {
                        self.limits.note_sent(&packet);
                        send(&packet);
                    }
                }
            }
        }
    }

    /// Empties the library's queues, which have no bounds.
    fn take_events(&mut self) {
        for (_, association) in &mut self.associations {
            while association.accept_stream().is_some() {}
            while let Some(event) = association.poll() {
                if let Event::Stream(StreamEvent::Readable { id }) = event
                    && !self.readable.contains(&id)
                {
                    self.readable.push_back(id);
                } else if let Event::Stream(StreamEvent::BufferedAmountReleased {
                    n_bytes, ..
                }) = event
                {
                    self.unacknowledged.release(n_bytes);
                }
            }
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.associations
            .iter()
            .filter_map(|(_, one)| one.poll_timeout())
            .min()
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        for (_, association) in &mut self.associations {
            association.handle_timeout(now);
        }
    }
}
