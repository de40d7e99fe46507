use std::time::Instant;

use bytes::Bytes;
use tandem_sip_proto::{Flow, Message};
use tandem_sip_trace::Capture;

/// Records messages, if a capture is configured.
pub(crate) struct TraceSink(pub(crate) Option<Capture>);

impl TraceSink {
    pub(crate) fn received(&self, message: &Message, flow: Flow, now: Instant) {
        if let Some(capture) = &self.0 {
            capture.received(message, flow, now);
        }
    }

    pub(crate) fn sent(&self, octets: &Bytes, flow: Flow) {
        if let Some(capture) = &self.0 {
            capture.sent(octets, flow, Instant::now());
        }
    }
}
