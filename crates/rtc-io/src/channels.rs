use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use rtc::data_channel::{RTCDataChannelId, RTCDataChannelInit};
use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::message::RTCMessage;
use rtc::sansio::Protocol as _;
use rtc::shared::error::Error;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::{Budget, Channel};

/// The labels of LiveKit's data channels.
const LABELS: [(&str, Channel); 2] = [("_reliable", Channel::Reliable), ("_lossy", Channel::Lossy)];
/// The most octets of messages that wait for a slow client.
const MAX_BUFFERED: usize = 8 << 20;
/// From this many waiting octets on, their senders are slowed down.
const CONGESTED: usize = 512 << 10;
/// The octets of a slowed sender count this many times, for this long. It is never stopped, because one receiver must
/// not block the messages for all others.
const SLOW_FACTOR: usize = 32;
const SLOW_TIME: Duration = Duration::from_secs(1);
/// The most octets of messages that wait for a client to open its channel.
const MAX_EARLY: usize = 256 << 10;
/// The octets of messages that a client may send in a second, and the time for which it may send them at once.
const OCTETS_PER_SECOND: u32 = 2 << 20;
const BURST: Duration = Duration::from_millis(250);
/// A shorter message counts as this many octets, which allows 1,000 messages a second.
const LEAST_COST: usize = 2 << 10;

/// The data channels of a connection.
pub(crate) struct Channels {
    open: Vec<(RTCDataChannelId, Channel)>,
    /// Reliable messages from before the client opened its channel.
    early: Vec<Bytes>,
    early_octets: usize,
    budget: Budget,
    slow_until: Instant,
    /// The last poll found a message, so SCTP may hold more.
    may_have_backlog: bool,
}

impl Channels {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            open: Vec::new(),
            early: Vec::new(),
            early_octets: 0,
            may_have_backlog: false,
            slow_until: now,
            budget: Budget::new(OCTETS_PER_SECOND, BURST, now),
        }
    }

    pub(crate) fn open(
        &mut self,
        connection: &mut RTCPeerConnection,
        id: RTCDataChannelId,
        now: Instant,
    ) {
        let Some(channel) = connection.data_channel(id) else {
            return;
        };
        if let Some((_, kind)) = LABELS.iter().find(|(label, _)| *label == channel.label()) {
            self.open.retain(|(_, other)| other != kind);
            self.open.push((id, *kind));
            if *kind == Channel::Reliable {
                for message in std::mem::take(&mut self.early) {
                    self.send(connection, Channel::Reliable, message, now);
                }
            }
        }
    }

    /// Sends a message, unless the client is too slow. Reliable ones wait until it has opened the channel, because
    /// others may talk to it as soon as it has joined.
    pub(crate) fn send(
        &mut self,
        connection: &mut RTCPeerConnection,
        kind: Channel,
        octets: Bytes,
        now: Instant,
    ) {
        let open = self.open.iter().find(|(_, other)| *other == kind);
        match open.and_then(|(id, _)| connection.data_channel(*id)) {
            Some(mut channel) if channel.outstanding_bytes() + octets.len() <= MAX_BUFFERED => {
                if let Err(error) = channel.send(now, BytesMut::from(octets)) {
                    tracing::debug!(%error, "a message for a WebRTC client was dropped");
                }
            }
            None if kind == Channel::Lossy => {}
            None if self.early_octets + octets.len() <= MAX_EARLY => {
                self.early_octets += octets.len();
                self.early.push(octets);
            }
            Some(_) | None => webrtc_limited(WebrtcLimit::DataBuffer),
        }
    }

    /// The next message of the client. Messages beyond its budget stay in SCTP, whose flow control slows it down.
    pub(crate) fn poll(
        &mut self,
        connection: &mut RTCPeerConnection,
        now: Instant,
    ) -> Option<(Channel, Bytes)> {
        while self.paused_until(now).is_none() {
            // Only `poll_read`, which costs more, fetches messages from SCTP. The caller has taken all media before.
            let read = match self.may_have_backlog {
                true => connection.poll_read(),
                false => connection.poll_data_read(),
            };
            self.may_have_backlog = read.is_some();
            let RTCMessage::DataChannelMessage(id, message) = read?.message else {
                continue;
            };
            let factor = if now < self.slow_until {
                SLOW_FACTOR
            } else {
                1
            };
            self.budget
                .spend((message.data.len() * factor).max(LEAST_COST), now);
            if self.paused_until(now).is_some() {
                webrtc_limited(WebrtcLimit::DataRate);
            }
            if let Some((_, kind)) = self.open.iter().find(|(other, _)| *other == id) {
                return Some((*kind, message.data.freeze()));
            }
        }
        None
    }

    /// Whether messages reach the client more slowly than they are sent.
    pub(crate) fn is_congested(&self, connection: &mut RTCPeerConnection) -> bool {
        self.open.iter().any(|(id, _)| {
            connection
                .data_channel(*id)
                .is_some_and(|channel| channel.outstanding_bytes() > CONGESTED)
        })
    }

    /// Whether the reliable channel is open, and the other side has acknowledged all its messages.
    pub(crate) fn is_delivered(&self, connection: &mut RTCPeerConnection) -> bool {
        let open = self
            .open
            .iter()
            .find(|(_, kind)| *kind == Channel::Reliable);
        open.and_then(|(id, _)| connection.data_channel(*id))
            .is_some_and(|channel| channel.outstanding_bytes() == 0)
    }

    /// Reads the client's messages more slowly for a while.
    pub(crate) fn slow_down(&mut self, now: Instant) {
        self.slow_until = now + SLOW_TIME;
    }

    pub(crate) fn paused_until(&self, now: Instant) -> Option<Instant> {
        self.budget.overdrawn_until(now)
    }
}

/// Creates the channels, which is up to the side that offers.
pub(crate) fn create_channels(connection: &mut RTCPeerConnection) -> Result<(), Error> {
    for (label, channel) in LABELS {
        let options = match channel {
            Channel::Reliable => RTCDataChannelInit::default(),
            Channel::Lossy => RTCDataChannelInit {
                ordered: false,
                max_retransmits: Some(0),
                ..Default::default()
            },
        };
        connection.create_data_channel(label, Some(options))?;
    }
    Ok(())
}
