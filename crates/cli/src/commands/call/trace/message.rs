//! The trace of a call, with parsed addresses and times.

use std::net::SocketAddr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tandem_sip_proto::Transport;
use tandem_wire::admin::trace_entry::What;
use tandem_wire::admin::{ApplicationStep, Call, CallTrace, MediaFact, SipMessage};

use crate::CliError;

/// The trace in the node's response.
pub(super) struct Trace {
    /// `None` for messages outside a call.
    pub(super) call: Option<Call>,
    pub(super) sip_call_id: String,
    pub(super) node: u64,
    pub(super) left_out: u32,
    pub(super) messages: Vec<TracedMessage>,
    pub(super) media_events: Vec<MediaEvent>,
    pub(super) steps: Vec<TracedStep>,
}

/// A step of the call's application.
pub(super) struct TracedStep {
    pub(super) at: SystemTime,
    pub(super) step: ApplicationStep,
}

/// A media event of the trace.
pub(super) struct MediaEvent {
    pub(super) at: SystemTime,
    /// Its place among the messages.
    pub(super) messages_before: usize,
    pub(super) fact: MediaFact,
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
    /// `None` if the transport or an address is unreadable.
    fn from_wire(message: &SipMessage, at: SystemTime) -> Option<Self> {
        Some(Self {
            at,
            is_sent: message.sent,
            transport: Transport::of(message.transport.as_bytes())?,
            local: message.local.parse().ok()?,
            peer: message.peer.parse().ok()?,
            octets: message.octets.clone(),
            is_retransmission: message.is_retransmission,
        })
    }

    /// Source and destination.
    pub(super) fn endpoints(&self) -> (SocketAddr, SocketAddr) {
        if self.is_sent {
            (self.local, self.peer)
        } else {
            (self.peer, self.local)
        }
    }
}

impl Trace {
    pub(super) fn from_wire(trace: &CallTrace) -> Result<Self, CliError> {
        let mut messages = Vec::new();
        let mut media_events = Vec::new();
        let mut steps = Vec::new();
        for entry in &trace.entries {
            let at = UNIX_EPOCH + Duration::from_nanos(entry.unix_nanos);
            match &entry.what {
                Some(What::Message(message)) => {
                    let broken =
                        || CliError::Input("the node's answer contains no SIP messages".to_owned());
                    messages.push(TracedMessage::from_wire(message, at).ok_or_else(broken)?);
                }
                Some(What::Media(fact)) => media_events.push(MediaEvent {
                    at,
                    messages_before: messages.len(),
                    fact: fact.clone(),
                }),
                Some(What::Application(step)) => steps.push(TracedStep {
                    at,
                    step: step.clone(),
                }),
                // A kind of entry that only a newer node knows.
                None => {}
            }
        }
        Ok(Self {
            call: trace.call.clone(),
            sip_call_id: trace.sip_call_id.clone(),
            node: trace.node_id,
            left_out: trace.left_out,
            messages,
            media_events,
            steps,
        })
    }

    /// Time of the first entry.
    pub(super) fn began(&self) -> SystemTime {
        let messages = self.messages.iter().map(|message| message.at);
        let events = self.media_events.iter().map(|event| event.at);
        let steps = self.steps.iter().map(|step| step.at);
        messages
            .chain(events)
            .chain(steps)
            .min()
            .unwrap_or(UNIX_EPOCH)
    }
}
