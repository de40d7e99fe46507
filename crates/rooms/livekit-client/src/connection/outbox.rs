//! The queue of messages for the reliable data channel to the LiveKit server. Messages wait here until the channel is
//! open.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};
use webrtc::data_channel::{DataChannel, RTCDataChannelState};

use super::log_failure;

/// The most bytes that wait for the channel to open, or for the next flush.
const MAX_QUEUED: usize = 256 << 10;
/// The most bytes that the server has not acknowledged.
const MAX_UNACKNOWLEDGED: usize = 8 << 20;

pub(super) struct SendQueue {
    channel: Arc<dyn DataChannel>,
    queued: Vec<Bytes>,
    queued_octets: usize,
    /// Whether the channel is open, and the server has acknowledged all messages.
    is_delivered: bool,
}

impl SendQueue {
    pub(super) fn new(channel: Arc<dyn DataChannel>) -> Self {
        Self {
            channel,
            queued: Vec::new(),
            queued_octets: 0,
            is_delivered: false,
        }
    }

    /// Queues a message, unless too many wait.
    pub(super) fn push(&mut self, octets: Bytes) {
        if self.queued_octets + octets.len() > MAX_QUEUED {
            return webrtc_limited(WebrtcLimit::DataBuffer);
        }
        self.queued_octets += octets.len();
        self.queued.push(octets);
        self.is_delivered = false;
    }

    pub(super) fn is_delivered(&self) -> bool {
        self.is_delivered
    }

    pub(super) async fn flush(&mut self) {
        // This runs after each audio packet, and each question to the channel takes the library's lock.
        if self.is_delivered {
            return;
        }
        if !matches!(
            self.channel.ready_state().await,
            Ok(RTCDataChannelState::Open)
        ) {
            return;
        }
        let Ok(mut unacknowledged) = self.channel.outstanding_bytes().await else {
            return;
        };
        self.queued_octets = 0;
        for message in self.queued.drain(..) {
            if unacknowledged + message.len() > MAX_UNACKNOWLEDGED {
                webrtc_limited(WebrtcLimit::DataBuffer);
                continue;
            }
            unacknowledged += message.len();
            log_failure(self.channel.send(BytesMut::from(message)).await);
        }
        self.is_delivered = unacknowledged == 0;
    }
}
