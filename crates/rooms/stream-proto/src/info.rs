use std::collections::BTreeMap;

use tandem_model::{StreamFormat, StreamSides};

/// The facts that a bot is told at the start of its stream.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StreamInfo {
    /// The `streamSid`.
    pub sid: Box<str>,
    /// The `accountSid`: the name of the API key that has signed the handshake.
    pub account: Box<str>,
    /// The form of the messages.
    pub format: StreamFormat,
    /// The audio that the stream gets if it only listens; `None` if the bot talks.
    pub listen: Option<StreamSides>,
    /// The application's own parameters.
    pub parameters: BTreeMap<Box<str>, Box<str>>,
    /// `None` for a stream that belongs to a room, and not to a call.
    pub call: Option<CallInfo>,
}

/// The call of a stream.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CallInfo {
    /// The `callSid`.
    pub id: Box<str>,
    /// The number of the caller.
    pub from: Box<str>,
    /// The number of the callee.
    pub to: Box<str>,
    /// Whether Tandem has placed the call.
    pub is_outbound: bool,
    /// Whether a former gateway of the call has had this stream.
    pub is_continued: bool,
}

impl StreamInfo {
    /// Pipecat refuses a stream without a `callSid`, so one without a call repeats its own id.
    pub(crate) fn call_sid(&self) -> &str {
        self.call.as_ref().map_or(&self.sid, |call| &call.id)
    }

    /// The parameters with those of the call. Twilio's `start` has no numbers, so Pipecat looks for them here. An
    /// application may set other numbers.
    pub(crate) fn custom_parameters(&self) -> BTreeMap<&str, &str> {
        let own = self.parameters.iter();
        let mut all = BTreeMap::from_iter(own.map(|(name, value)| (&**name, &**value)));
        if let Some(call) = &self.call {
            all.entry("from_number").or_insert(&call.from);
            all.entry("to_number").or_insert(&call.to);
            if call.is_continued {
                all.insert("continued", "true");
            }
        }
        all
    }
}
