use std::net::SocketAddr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use tandem_sip_proto::Transport;

use crate::Fault;

/// The trace in the node's response.
pub(super) struct Trace {
    /// The record of the call; null for messages outside a call.
    pub(super) call: Value,
    pub(super) sip_call_id: String,
    pub(super) node: String,
    pub(super) left_out: u64,
    pub(super) messages: Vec<TracedMessage>,
    /// Media events, each with the number of messages before it.
    pub(super) facts: Vec<(usize, SystemTime, Value)>,
}

/// A SIP message of the trace.
pub(super) struct TracedMessage {
    pub(super) at: SystemTime,
    pub(super) is_sent: bool,
    pub(super) transport: Transport,
    pub(super) local: SocketAddr,
    pub(super) peer: SocketAddr,
    pub(super) octets: Vec<u8>,
    pub(super) is_retransmission: bool,
}

impl TracedMessage {
    /// Source and destination.
    pub(super) fn endpoints(&self) -> (SocketAddr, SocketAddr) {
        match self.is_sent {
            true => (self.local, self.peer),
            false => (self.peer, self.local),
        }
    }
}

impl Trace {
    pub(super) fn read(answer: &Value) -> Result<Self, Fault> {
        let mut trace = Self {
            call: answer.get("call").cloned().unwrap_or_default(),
            sip_call_id: text(answer, "sip_call_id").to_owned(),
            node: text(answer, "node_id").to_owned(),
            left_out: answer
                .get("left_out")
                .and_then(Value::as_u64)
                .unwrap_or_default(),
            messages: Vec::new(),
            facts: Vec::new(),
        };
        let entries = answer.get("entries").and_then(Value::as_array);
        for entry in entries.into_iter().flatten() {
            let at = text(entry, "unix_nanos").parse().unwrap_or(0);
            let at = UNIX_EPOCH + Duration::from_nanos(at);
            if let Some(message) = entry.get("message").filter(|one| one.is_object()) {
                let message = traced_message(message, at);
                let broken =
                    || Fault::Input("the node's answer contains no SIP messages".to_owned());
                trace.messages.push(message.ok_or_else(broken)?);
            } else if let Some(fact) = entry.get("media") {
                trace.facts.push((trace.messages.len(), at, fact.clone()));
            }
        }
        Ok(trace)
    }

    /// Time of the first entry.
    pub(super) fn began(&self) -> SystemTime {
        let messages = self.messages.iter().map(|message| message.at);
        let facts = self.facts.iter().map(|(_, at, _)| *at);
        messages.chain(facts).min().unwrap_or(UNIX_EPOCH)
    }
}

pub(super) fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value.get(key).and_then(Value::as_str).unwrap_or_default()
}

fn traced_message(message: &Value, at: SystemTime) -> Option<TracedMessage> {
    let is = |key: &str| message.get(key).and_then(Value::as_bool).unwrap_or(false);
    Some(TracedMessage {
        at,
        is_sent: is("sent"),
        transport: Transport::of(text(message, "transport").as_bytes())?,
        local: text(message, "local").parse().ok()?,
        peer: text(message, "peer").parse().ok()?,
        octets: STANDARD.decode(text(message, "octets")).ok()?,
        is_retransmission: is("is_retransmission"),
    })
}
