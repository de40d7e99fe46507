//! The messages that Tandem sends to a bot, in the form of Twilio's Media Streams.
//!
//! Counters and times are strings. OpenAI's transport stops filling gaps if `timestamp` is a number.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tandem_model::StreamSides;

use crate::encoding::FRAME_MILLIS;
use crate::{Message, StreamInfo, Track};

/// Room for a `media` message with one frame, in bytes.
const MEDIA_CAPACITY: usize = 416;

/// Writes and numbers the messages of one stream.
pub(crate) struct TwilioWriter {
    /// The `streamSid` as a JSON string, with its quotes.
    quoted_sid: String,
    sid: Box<str>,
    /// The last `sequenceNumber`.
    sequence: u64,
    inbound_chunks: u64,
    outbound_chunks: u64,
}

impl TwilioWriter {
    pub(crate) fn new(sid: &str) -> Self {
        Self {
            quoted_sid: Value::from(sid).to_string(),
            sid: sid.into(),
            sequence: 0,
            inbound_chunks: 0,
            outbound_chunks: 0,
        }
    }

    pub(crate) fn connected() -> Message {
        Message::json(&json!({"event": "connected", "protocol": "Call", "version": "1.0.0"}))
    }

    pub(crate) fn start(&mut self, info: &StreamInfo) -> Message {
        let tracks: &[&str] = match info.listen {
            None | Some(StreamSides::Inbound) => &["inbound"],
            Some(StreamSides::Outbound) => &["outbound"],
            Some(StreamSides::Both) => &["inbound", "outbound"],
        };
        let start = json!({
            "streamSid": info.sid,
            "callSid": info.call_sid(),
            "accountSid": info.account,
            "tracks": tracks,
            "mediaFormat": {"encoding": "audio/x-mulaw", "sampleRate": 8000, "channels": 1},
            "customParameters": info.custom_parameters(),
        });
        self.event("start", &start)
    }

    /// Written by hand, with one allocation, because a media thread calls it for every frame.
    pub(crate) fn media(&mut self, track: Track, frame: &[u8]) -> Message {
        let (name, chunks) = match track {
            Track::Inbound => ("inbound", &mut self.inbound_chunks),
            Track::Outbound => ("outbound", &mut self.outbound_chunks),
        };
        let timestamp = *chunks * FRAME_MILLIS;
        *chunks += 1;
        self.sequence += 1;

        let mut digits = itoa::Buffer::new();
        let mut text = String::with_capacity(MEDIA_CAPACITY);
        text.push_str(r#"{"event":"media","sequenceNumber":""#);
        text.push_str(digits.format(self.sequence));
        text.push_str(r#"","streamSid":"#);
        text.push_str(&self.quoted_sid);
        text.push_str(r#","media":{"track":""#);
        text.push_str(name);
        text.push_str(r#"","chunk":""#);
        text.push_str(digits.format(*chunks));
        text.push_str(r#"","timestamp":""#);
        text.push_str(digits.format(timestamp));
        text.push_str(r#"","payload":""#);
        STANDARD.encode_string(frame, &mut text);
        text.push_str(r#""}}"#);
        Message::Text(text)
    }

    pub(crate) fn key(&mut self, key: char) -> Message {
        // Twilio names the track differently here than in `media`.
        self.event("dtmf", &json!({"track": "inbound_track", "digit": key}))
    }

    pub(crate) fn mark(&mut self, name: &str) -> Message {
        self.event("mark", &json!({"name": name}))
    }

    pub(crate) fn stop(&mut self, info: &StreamInfo) -> Message {
        let stop = json!({"accountSid": info.account, "callSid": info.call_sid()});
        self.event("stop", &stop)
    }

    /// The body of each event is in the field with its name.
    fn event(&mut self, event: &str, body: &Value) -> Message {
        self.sequence += 1;
        Message::json(&json!({
            "event": event,
            "sequenceNumber": self.sequence.to_string(),
            "streamSid": self.sid,
            event: body,
        }))
    }
}
