//! Copies of the audio of a call (*leg*), separately for the received and the sent direction. A *fork* sends its copy
//! as RTP to an external recorder. A *tap* gives its copy as frames to a program, such as a bot that only listens.

use std::sync::Arc;
use std::time::Instant;

use tandem_rtp_proto::sdp::{AudioStream, OpusPreferences};
use tandem_rtp_proto::{Codec, RtpPacket};

use crate::Reservation;
use crate::input::Payload;
use crate::reception::Reception;
use crate::sender::{Destination, PacketTap, RtpSender};
use crate::srtp_context::SrtpContext;
use crate::stream::{Tap, TapSide};
use crate::transcoder::Transcoder;

/// The most taps on one direction of a leg. Each decodes the audio by itself.
pub(crate) const MAX_TAPS: usize = 32;

/// A recorder's stream, and the port that it is sent from.
pub struct ForkTarget {
    pub port: Arc<Reservation>,
    pub stream: AudioStream,
}

/// The copies of a leg's audio, for a recorder and for taps. Most legs have none, and then need only a pointer.
#[derive(Default)]
pub(crate) struct Forks(Option<Box<[Copies; 2]>>);

/// The copies of one direction.
#[derive(Default)]
struct Copies {
    fork: Option<Box<Fork>>,
    taps: Vec<Tap>,
}

/// Copies one direction of a call into a stream without gaps, in the recorder's codec.
///
/// The copy is made from packets, because a gateway does not decode audio that it forwards or relays.
struct Fork {
    target: ForkTarget,
    reception: Option<Reception>,
    decoder: Transcoder,
    encoder: Transcoder,
    sender: RtpSender,
    secure: Option<SrtpContext>,
}

impl Forks {
    /// Starts, changes or ends the recorder's copies: first that of the received audio, then that of the sent audio.
    pub(crate) fn set(&mut self, targets: [Option<ForkTarget>; 2]) {
        for (copies, target) in self.0.get_or_insert_default().iter_mut().zip(targets) {
            // A changed stream begins anew, with another SSRC.
            let running = copies.fork.take();
            copies.fork = target.map(|target| {
                running
                    .filter(|fork| fork.target.stream == target.stream)
                    .unwrap_or_else(|| Box::new(Fork::new(target)))
            });
        }
    }

    pub(crate) fn add(&mut self, side: TapSide, tap: Tap) {
        let taps = &mut self.0.get_or_insert_default()[index_of(side)].taps;
        if taps.len() < MAX_TAPS {
            taps.push(tap);
        } else {
            tracing::warn!("a listening stream gets no audio: its call already has {MAX_TAPS}");
        }
    }

    /// The receiver of one direction's packets; `None` if the leg has never had a copy.
    pub(crate) fn side(&mut self, side: TapSide) -> Option<&mut dyn PacketTap> {
        Some(&mut self.0.as_mut()?[index_of(side)])
    }

    /// Whether the leg has never had a copy.
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub(crate) fn has_taps(&self) -> bool {
        let sides = self.0.as_deref();
        sides.is_some_and(|sides| sides.iter().any(|copies| !copies.taps.is_empty()))
    }

    /// Processes 20 ms of each copy.
    pub(crate) fn tick(&mut self, now: Instant) {
        for copies in self.0.as_deref_mut().into_iter().flatten() {
            if let Some(fork) = &mut copies.fork {
                fork.send_frame(now);
            }
            copies.taps.retain(|tap| !tap.has_ended());
            copies.taps.iter_mut().for_each(|tap| tap.tick(now));
        }
    }

    /// Wakes the readers of the taps.
    pub(crate) fn flush(&mut self) {
        for copies in self.0.as_deref_mut().into_iter().flatten() {
            copies.taps.iter_mut().for_each(Tap::flush);
        }
    }
}

fn index_of(side: TapSide) -> usize {
    match side {
        TapSide::Received => 0,
        TapSide::Sent => 1,
    }
}

impl PacketTap for Copies {
    fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if let Some(fork) = &mut self.fork {
            fork.push(codec, packet, now);
        }
        for tap in &mut self.taps {
            tap.push(codec, packet, now);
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
        let input = self.reception.as_mut()?.next_frame(now);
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
