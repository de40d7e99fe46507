//! Converts the settings of a media stream to its message. A *media stream* connects the audio of a call or a room to a
//! bot over a WebSocket.

use tandem_model::{StreamFormat, StreamSides, StreamSpec};
use tandem_wire::admin::MediaStream;

/// The rate of µ-law, in Hz.
const TWILIO_RATE: u32 = 8_000;

/// `call` is empty for the stream of a room. Parameters are left out, because bots take their tokens from them.
pub(super) fn stream(spec: &StreamSpec, call: &str) -> MediaStream {
    let (format, sample_rate) = match spec.format {
        StreamFormat::Twilio => ("twilio", TWILIO_RATE),
        StreamFormat::Pcm(rate) => ("pcm", rate),
    };
    let url = spec.url.handshake().without_tokens();
    MediaStream {
        name: spec.name.to_string(),
        call_id: call.to_owned(),
        url: url.as_str().replacen("http", "ws", 1),
        format: format.to_owned(),
        sample_rate,
        listen: spec
            .listen
            .map(StreamSides::as_str)
            .unwrap_or_default()
            .to_owned(),
    }
}
