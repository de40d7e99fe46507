use ogg::{PacketWriteEndInfo, PacketWriter};

use super::FileEncoder;
use super::opus_stream::{OpusStream, SILENT_PACKET};
use crate::SampleRate;
use crate::timeline::Frame;

/// Granule positions count samples at 48 kHz, whatever the rate of the encoder (RFC 7845 §4).
const FRAME_GRANULES: u64 = 960;
/// The delay of the encoder in samples at 48 kHz, which players skip (RFC 7845 §4.2).
const PRE_SKIP: u16 = 312;

/// The comment header with a vendor and no comments (RFC 7845 §5.2).
const OPUS_TAGS: &[u8] = b"OpusTags\x06\0\0\0Tandem\0\0\0\0";

/// Encodes Opus in Ogg (RFC 7845).
///
/// Each channel is a stream of its own. Coupled stereo would let one speaker leak into the other's channel.
pub(super) struct OggOpus {
    streams: Vec<OpusStream>,
    writer: PacketWriter<'static, Vec<u8>>,
    serial: u32,
    header: Vec<u8>,
    /// The last packet is held back, because the writer must learn with it whether a page or the stream ends.
    held: Option<Vec<u8>>,
    /// Samples at 48 kHz up to the end of the held packet.
    granule_position: u64,
}

impl OggOpus {
    pub(super) fn new(channels: u8, rate: SampleRate) -> Self {
        let mut ogg = Self {
            streams: (0..channels).map(|_| OpusStream::new(rate)).collect(),
            writer: PacketWriter::new(Vec::new()),
            serial: rand::random(),
            header: Vec::new(),
            held: None,
            granule_position: 0,
        };
        for packet in [opus_head(channels, rate), OPUS_TAGS.to_vec()] {
            ogg.held = Some(packet);
            ogg.write_held(PacketWriteEndInfo::EndPage);
        }
        ogg.header = std::mem::take(ogg.writer.inner_mut());
        ogg
    }

    /// Writes the held packet, and holds the packets of all channels, joined into one. All but the last state their
    /// length (RFC 7845 §3, RFC 6716 Appendix B).
    fn hold(&mut self, mut packets: Vec<Vec<u8>>) {
        self.write_held(PacketWriteEndInfo::NormalPacket);
        for packet in packets.iter_mut().rev().skip(1) {
            // Lengths below 252 take one byte (RFC 6716 §3.2.1).
            let length = u8::try_from(packet.len() - 1).expect("at most 160 octets");
            packet.insert(1, length);
        }
        self.held = Some(packets.concat());
        self.granule_position += FRAME_GRANULES;
    }

    fn write_held(&mut self, end: PacketWriteEndInfo) {
        if let Some(packet) = self.held.take() {
            self.writer
                .write_packet(packet, self.serial, end, self.granule_position)
                .expect("a vector takes all octets");
        }
    }
}

impl FileEncoder for OggOpus {
    fn add(&mut self, frame: &Frame) {
        let channels = self.streams.iter_mut().zip(frame);
        let packets = channels
            .map(|(stream, voices)| stream.encode(voices))
            .collect();
        self.hold(packets);
    }

    fn take(&mut self, is_last: bool) -> Vec<u8> {
        if is_last {
            // The last page needs a packet, even if all audio is written.
            self.hold(vec![SILENT_PACKET.to_vec(); self.streams.len()]);
            self.write_held(PacketWriteEndInfo::EndStream);
        } else {
            self.write_held(PacketWriteEndInfo::EndPage);
        }
        std::mem::take(self.writer.inner_mut())
    }

    fn header(&self) -> Vec<u8> {
        self.header.clone()
    }
}

/// The identification header (RFC 7845 §5.1).
fn opus_head(channels: u8, rate: SampleRate) -> Vec<u8> {
    let version = 1;
    let output_gain = 0_i16;
    // The mapping family; for stereo also the numbers of streams and of coupled ones, and the stream of each channel.
    let mapping: &[u8] = if channels == 1 {
        &[0]
    } else {
        &[1, 2, 0, 0, 1]
    };
    [
        &b"OpusHead"[..],
        &[version, channels],
        &PRE_SKIP.to_le_bytes(),
        &rate.hertz().to_le_bytes(),
        &output_gain.to_le_bytes(),
        mapping,
    ]
    .concat()
}
