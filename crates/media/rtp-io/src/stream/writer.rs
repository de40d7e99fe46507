use tandem_audio::{Decoder, Encoder, PcmFrame, RateConverter};
use tandem_rtp_proto::Codec;

use super::{FrameSink, MAX_FRAME_LEN, PCMU_SILENCE, StreamAudio};

/// Gives frames of 20 ms to a program's `FrameSink`, converted to the encoding and rate that the program wants.
pub(super) struct FrameWriter {
    audio: StreamAudio,
    converter: RateConverter,
    /// Created with the first payload that is not in the sink's encoding.
    decoder: Option<Box<Decoder>>,
    /// Frames were written since the last flush.
    needs_flush: bool,
}

impl FrameWriter {
    pub(super) fn new(audio: StreamAudio) -> Self {
        Self {
            audio,
            converter: RateConverter::default(),
            decoder: None,
            needs_flush: false,
        }
    }

    pub(super) fn audio(&self) -> StreamAudio {
        self.audio
    }

    /// Writes 20 ms in [`StreamAudio::codec`]; `None` is silence.
    pub(super) fn write_payload(&mut self, sink: &dyn FrameSink, payload: Option<&[u8]>) {
        let Some(payload) = payload else {
            return self.write_silence(sink);
        };
        if self.audio == StreamAudio::Pcmu {
            return self.write(sink, payload);
        }
        let codec = self.audio.codec();
        let decoder = self
            .decoder
            .get_or_insert_with(|| Box::new(Decoder::without_concealment(codec)));
        let frame = PcmFrame::written_by(|samples| decoder.decode(payload, samples));
        self.write_samples(sink, frame);
    }

    /// Writes 20 ms at any rate.
    pub(super) fn write_samples(&mut self, sink: &dyn FrameSink, mut frame: PcmFrame) {
        self.converter.convert(&mut frame, self.audio.rate());
        match self.audio {
            StreamAudio::Pcmu => {
                let mut payload = [0; Codec::FRAME_OCTETS];
                // G.711 has no state, so a new encoder continues the stream.
                Encoder::new(Codec::Pcmu).encode(&frame, &mut payload);
                self.write(sink, &payload);
            }
            StreamAudio::Linear(_) => {
                let mut octets = [0; MAX_FRAME_LEN];
                for (pair, sample) in octets.as_chunks_mut().0.iter_mut().zip(frame.iter()) {
                    *pair = sample.to_le_bytes();
                }
                self.write(sink, &octets[..self.audio.frame_len()]);
            }
        }
    }

    pub(super) fn write_silence(&mut self, sink: &dyn FrameSink) {
        let silence: &[u8] = match self.audio {
            StreamAudio::Pcmu => &[PCMU_SILENCE; Codec::FRAME_OCTETS],
            StreamAudio::Linear(_) => &[0; MAX_FRAME_LEN],
        };
        self.write(sink, &silence[..self.audio.frame_len()]);
    }

    /// Wakes the reader of the sink, if frames were written since the last call.
    pub(super) fn flush(&mut self, sink: &dyn FrameSink) {
        if std::mem::take(&mut self.needs_flush) {
            sink.flush();
        }
    }

    fn write(&mut self, sink: &dyn FrameSink, audio: &[u8]) {
        self.needs_flush = true;
        sink.frame(audio);
    }
}
