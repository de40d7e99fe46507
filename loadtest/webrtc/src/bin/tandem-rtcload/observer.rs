//! The view that a measurement has of one caller or participant.

use std::time::SystemTime;

use rtc::rtp::Packet;
use tandem_rtp_proto::Codec;

/// The codecs that a participant offers, in the order of LiveKit's SDKs.
pub const CODECS: [Codec; 4] = [Codec::Opus, Codec::G722, Codec::Pcmu, Codec::Pcma];

pub trait Observer: Send + 'static {
    /// Called right before the frame with this index in [`crate::speech::FRAMES`] is sent.
    fn sending(&mut self, _frame: usize) {}

    fn received(&mut self, codec: Codec, packet: &Packet, arrived_at: SystemTime);
}

/// The codec of a payload type in the generator's offers; `None` for RTCP and telephone events.
pub fn codec_of(packet: &Packet) -> Option<Codec> {
    let mut codecs = CODECS.into_iter();
    codecs.find(|codec| codec.payload_type() == packet.header.payload_type)
}
