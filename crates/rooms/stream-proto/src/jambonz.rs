//! The text messages that Tandem sends to a bot, in the form of jambonz's verb `listen`.

use serde_json::json;
use tandem_model::StreamSides;

use crate::playout::ReturnedMark;
use crate::{Message, StreamInfo};

/// The first message. The parameters stand beside the call's facts, as jambonz's `metadata` does, and cannot replace them.
pub(crate) fn metadata(info: &StreamInfo, rate: u32) -> Message {
    let is_stereo = info.listen == Some(StreamSides::Both);
    let mut metadata = json!(info.custom_parameters());
    metadata["callSid"] = info.call_sid().into();
    metadata["accountSid"] = json!(info.account);
    metadata["streamSid"] = json!(info.sid);
    metadata["sampleRate"] = rate.into();
    metadata["mixType"] = if is_stereo { "stereo" } else { "mono" }.into();
    if let Some(call) = &info.call {
        let direction = if call.is_outbound {
            "outbound"
        } else {
            "inbound"
        };
        metadata["direction"] = direction.into();
        metadata["from"] = json!(call.from);
        metadata["to"] = json!(call.to);
    }
    Message::json(&metadata)
}

pub(crate) fn key(key: char) -> Message {
    Message::json(&json!({"event": "dtmf", "dtmf": key}))
}

pub(crate) fn mark(mark: &ReturnedMark) -> Message {
    let event = if mark.is_cleared {
        "cleared"
    } else {
        "playout"
    };
    Message::json(&json!({"type": "mark", "data": {"name": mark.name, "event": event}}))
}
