//! An RTP endpoint that sends a tone and measures the audio that it receives.

use std::net::{IpAddr, SocketAddr, UdpSocket};

use tandem_audio::tone::{self, Sine};
use tandem_audio::{Decoder, EDGE_FRAME, Encoder, level_below};
use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket};

/// The amplitude of the tone: about a quarter of the maximum.
const AMPLITUDE: i16 = 8000;

/// One end of an unencrypted audio stream, in packets of 20 ms.
///
/// It has no clock and never blocks: the test decides when it sends and when it listens. Building a packet is separate
/// from sending it, so that a test can alter the packet or send it from elsewhere.
pub struct RtpPeer {
    socket: UdpSocket,
    codec: Codec,
    sine: Sine,
    encoder: Encoder,
    decoder: Decoder,
    ssrc: u32,
    sequence: u16,
    packets_received: usize,
    heard: Vec<i16>,
}

impl RtpPeer {
    /// Binds a free port of this address. The stream has SSRC 7, and starts at sequence number 0.
    pub fn bind(host: impl Into<IpAddr>, codec: Codec, hertz: f32) -> Self {
        Self {
            socket: nonblocking_socket(host.into()),
            codec,
            sine: Sine::new(hertz, codec.sample_rate(), AMPLITUDE),
            encoder: Encoder::new(codec),
            decoder: Decoder::new(codec),
            ssrc: 7,
            sequence: 0,
            packets_received: 0,
            heard: Vec::new(),
        }
    }

    /// Sets the SSRC of the stream.
    #[must_use]
    pub fn with_ssrc(self, ssrc: u32) -> Self {
        Self { ssrc, ..self }
    }

    /// Sets the sequence number of the next packet.
    #[must_use]
    pub fn with_sequence(self, sequence: u16) -> Self {
        Self { sequence, ..self }
    }

    /// Returns its own address.
    pub fn address(&self) -> SocketAddr {
        self.socket.local_addr().expect("an address")
    }

    /// Returns its non-blocking socket, for a test that handles datagrams or errors itself.
    pub fn socket(&self) -> &UdpSocket {
        &self.socket
    }

    /// Moves to another port of the same address, and returns the old socket.
    pub fn rebind(&mut self) -> UdpSocket {
        let socket = nonblocking_socket(self.address().ip());
        std::mem::replace(&mut self.socket, socket)
    }

    /// Returns the codec of both directions.
    pub fn codec(&self) -> Codec {
        self.codec
    }

    /// Changes the codec of both directions, and the tone. The received audio is discarded.
    pub fn set_codec(&mut self, codec: Codec, hertz: f32) {
        self.codec = codec;
        self.encoder = Encoder::new(codec);
        self.decoder = Decoder::new(codec);
        self.set_tone(hertz);
        self.clear_heard();
    }

    /// Changes the frequency of the tone.
    pub fn set_tone(&mut self, hertz: f32) {
        self.sine = Sine::new(hertz, self.codec.sample_rate(), AMPLITUDE);
    }

    /// Returns the sequence number of the next packet.
    pub fn sequence(&self) -> u16 {
        self.sequence
    }

    /// Returns the timestamp of the next packet in a stream without pauses.
    pub fn timestamp(&self) -> u32 {
        u32::from(self.sequence) * u32::from(self.codec.frame_ticks())
    }

    /// Builds the next packet, with any payload.
    pub fn packet(&mut self, payload_type: u8, timestamp: u32, payload: &[u8]) -> Vec<u8> {
        let header = RtpHeader {
            marker: false,
            payload_type,
            sequence: self.sequence,
            timestamp,
            ssrc: self.ssrc,
        };
        self.sequence = self.sequence.wrapping_add(1);
        let mut octets = [0; RtpHeader::OCTETS];
        header.write(&mut octets);
        [&octets[..], payload].concat()
    }

    /// Builds the next packet, with the tone.
    pub fn tone_packet(&mut self, timestamp: u32) -> Vec<u8> {
        let mut samples = [0; EDGE_FRAME];
        self.sine.fill(&mut samples[..self.codec.frame_samples()]);
        self.encode(timestamp, &samples)
    }

    /// Builds the next packet, with the samples that `fill` writes. The tone does not advance.
    pub fn audio_packet(&mut self, timestamp: u32, fill: impl FnOnce(&mut [i16])) -> Vec<u8> {
        let mut samples = [0; EDGE_FRAME];
        fill(&mut samples[..self.codec.frame_samples()]);
        self.encode(timestamp, &samples)
    }

    fn encode(&mut self, timestamp: u32, samples: &[i16]) -> Vec<u8> {
        let mut payload = [0; Codec::FRAME_OCTETS];
        let length = self.encoder.encode(samples, &mut payload);
        self.packet(self.codec.payload_type(), timestamp, &payload[..length])
    }

    /// Sends one datagram.
    #[track_caller]
    pub fn send(&self, packet: &[u8], to: SocketAddr) {
        self.socket.send_to(packet, to).expect("loopback takes it");
    }

    /// Sends the next 20 ms of the tone, in a stream without pauses.
    #[track_caller]
    pub fn send_tone(&mut self, to: SocketAddr) {
        let packet = self.tone_packet(self.timestamp());
        self.send(&packet, to);
    }

    /// Returns a datagram that has already arrived, without decoding it.
    pub fn try_receive(&mut self) -> Option<Vec<u8>> {
        let mut buffer = [0; 1500];
        let length = self.socket.recv(&mut buffer).ok()?;
        self.packets_received += 1;
        Some(buffer[..length].to_vec())
    }

    /// Decodes a payload of 20 ms, and appends it to the received audio.
    pub fn hear(&mut self, payload: &[u8]) {
        let mut samples = [0; EDGE_FRAME];
        let decoded = self.decoder.decode(payload, &mut samples);
        self.heard.extend_from_slice(decoded);
    }

    /// Decodes all packets that have arrived as audio.
    ///
    /// # Panics
    /// On a datagram that is not RTP.
    pub fn listen(&mut self) {
        while let Some(datagram) = self.try_receive() {
            let packet = RtpPacket::parse(&datagram).expect("the sender speaks RTP");
            self.hear(packet.payload);
        }
    }

    /// Returns how many datagrams [`Self::listen`] and [`Self::try_receive`] have read.
    pub fn packets_received(&self) -> usize {
        self.packets_received
    }

    /// Returns the received audio.
    pub fn heard(&self) -> &[i16] {
        &self.heard
    }

    /// Discards the received audio. Packets that wait in the socket stay.
    pub fn clear_heard(&mut self) {
        self.heard.clear();
    }

    /// Discards the received audio except for the last samples.
    pub fn keep_last_heard(&mut self, samples: usize) {
        let older = self.heard.len().saturating_sub(samples);
        self.heard.drain(..older);
    }

    /// Returns the level difference in decibels between two tones in the received audio.
    pub fn louder(&self, wanted: f32, unwanted: f32) -> f32 {
        tone::louder(&self.heard, wanted, unwanted, self.codec.sample_rate())
    }

    /// Returns the power of a frequency in the received audio: a quarter of the squared amplitude.
    pub fn power(&self, hertz: f32) -> f32 {
        tone::power(&self.heard, hertz, self.codec.sample_rate())
    }

    /// Returns the level of the received audio, in decibels below the maximum.
    pub fn level_below_max(&self) -> u8 {
        level_below(&self.heard)
    }

    /// Returns the magnitude of the loudest received sample.
    pub fn loudest(&self) -> u16 {
        let magnitudes = self.heard.iter().map(|sample| sample.unsigned_abs());
        magnitudes.max().unwrap_or(0)
    }
}

fn nonblocking_socket(host: IpAddr) -> UdpSocket {
    let socket = UdpSocket::bind((host, 0)).expect("a socket");
    socket.set_nonblocking(true).expect("a socket");
    socket
}
