use std::sync::Arc;
use std::time::Instant;

use tandem_rtp_proto::sdp::{AudioStream, OpusPreferences};
use tandem_rtp_proto::{Codec, RtpPacket};

use crate::Reservation;
use crate::input::Payload;
use crate::reception::Reception;
use crate::sender::{Destination, PacketTap, RtpSender};
use crate::srtp_context::SrtpContext;
use crate::transcoder::Transcoder;

/// A recorder's stream, and the port that it is sent from.
pub struct ForkTarget {
    pub port: Arc<Reservation>,
    pub stream: AudioStream,
}

/// The copies of a leg's audio for a recorder.
#[derive(Default)]
pub(crate) struct Forks {
    pub(crate) received: Option<Box<Fork>>,
    pub(crate) sent: Option<Box<Fork>>,
}

/// Copies one direction of a call into a stream without gaps, in the recorder's codec.
///
/// The copy is made from packets, because a gateway does not decode audio that it forwards or relays.
pub(crate) struct Fork {
    target: ForkTarget,
    reception: Option<Reception>,
    decoder: Transcoder,
    encoder: Transcoder,
    sender: RtpSender,
    secure: Option<SrtpContext>,
}

impl Forks {
    /// Starts, changes or ends each copy.
    pub(crate) fn set(&mut self, [received, sent]: [Option<ForkTarget>; 2]) {
        for (fork, target) in [(&mut self.received, received), (&mut self.sent, sent)] {
            // A changed stream begins anew, with another SSRC.
            let running = fork.take();
            *fork = target.map(|target| {
                running
                    .filter(|fork| fork.target.stream == target.stream)
                    .unwrap_or_else(|| Box::new(Fork::new(target)))
            });
        }
    }

    /// Sends the next 20 ms of each copy.
    pub(crate) fn tick(&mut self, now: Instant) {
        for fork in self.received.iter_mut().chain(&mut self.sent) {
            fork.send_frame(now);
        }
    }
}

impl Fork {
    fn new(target: ForkTarget) -> Self {
        let stream = target.stream;
        Self {
            target,
            reception: None,
            decoder: Transcoder::new(stream.codec, stream.opus),
            encoder: Transcoder::new(stream.codec, stream.opus),
            sender: RtpSender::new(&stream),
            secure: stream.srtp.map(SrtpContext::new),
        }
    }

    fn send_frame(&mut self, now: Instant) {
        let payload = self.next_payload(now);
        let to = Destination::Peer {
            socket: &self.target.port.socket,
            batch: None,
            peer: self.target.stream.remote,
            protector: self.secure.as_mut().map(|secure| &mut secure.protector),
            tap: None,
        };
        self.sender.send(to, payload.as_deref());
    }

    fn next_payload(&mut self, now: Instant) -> Option<Payload> {
        let input = self.reception.as_mut()?.jitter.pop(now).into();
        if self.decoder.codec() == self.encoder.codec() {
            return self.decoder.forward(&input);
        }
        let voice = self.decoder.decode(&input, self.encoder.rate())?;
        Some(self.encoder.encode_for_peer(voice))
    }
}

impl PacketTap for Fork {
    fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if codec != self.decoder.codec() {
            self.decoder.change(codec, OpusPreferences::default());
            self.reception = None;
        }
        let reception = self
            .reception
            .get_or_insert_with(|| Reception::new(codec, packet, now));
        reception.count(packet, now);
        reception
            .jitter
            .push(packet.header.timestamp, packet.payload, now);
    }
}
