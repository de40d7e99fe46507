use std::time::Instant;

use bytes::{Bytes, BytesMut};
use rtc::data_channel::{RTCDataChannelId, RTCDataChannelInit};
use rtc::peer_connection::RTCPeerConnection;
use rtc::shared::error::Error;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use super::log_failure;
use crate::channels::{LABELS, MAX_BUFFERED, MAX_EARLY};

/// The reliable messages for a server.
pub(super) struct Outbox {
    channel: RTCDataChannelId,
    /// Messages that wait for the channel; `None` once it is open.
    early: Option<Vec<Bytes>>,
    early_octets: usize,
}

impl Outbox {
    /// Creates LiveKit's data channels, which is up to the side that offers.
    pub(super) fn new(connection: &mut RTCPeerConnection) -> Result<Self, Error> {
        let [(reliable, _), (lossy, _)] = LABELS;
        let channel = connection.create_data_channel(reliable, None)?.id();
        let options = RTCDataChannelInit {
            ordered: false,
            max_retransmits: Some(0),
            ..Default::default()
        };
        connection.create_data_channel(lossy, Some(options))?;
        Ok(Self {
            channel,
            early: Some(Vec::new()),
            early_octets: 0,
        })
    }

    /// Called for each channel that has opened.
    pub(super) fn open(
        &mut self,
        connection: &mut RTCPeerConnection,
        id: RTCDataChannelId,
        now: Instant,
    ) {
        for message in self
            .early
            .take_if(|_| id == self.channel)
            .unwrap_or_default()
        {
            self.send(connection, message, now);
        }
    }

    /// Sends a message, unless too many wait.
    pub(super) fn send(&mut self, connection: &mut RTCPeerConnection, octets: Bytes, now: Instant) {
        match (&mut self.early, connection.data_channel(self.channel)) {
            (Some(early), _) if self.early_octets + octets.len() <= MAX_EARLY => {
                self.early_octets += octets.len();
                early.push(octets);
            }
            (None, Some(mut channel))
                if channel.outstanding_bytes() + octets.len() <= MAX_BUFFERED =>
            {
                log_failure(channel.send(now, BytesMut::from(octets)));
            }
            _ => webrtc_limited(WebrtcLimit::DataBuffer),
        }
    }

    /// Whether the channel is open, and the server has acknowledged all messages.
    pub(super) fn is_delivered(&self, connection: &mut RTCPeerConnection) -> bool {
        let channel = connection.data_channel(self.channel);
        self.early.is_none() && channel.is_some_and(|channel| channel.outstanding_bytes() == 0)
    }
}
