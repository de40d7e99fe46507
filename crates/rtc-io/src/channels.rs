use std::time::{Duration, Instant};

use bytes::Bytes;
use rtc::datachannel::data_channel::DataChannel;
use rtc::datachannel::message::Message;
use rtc::datachannel::message::message_channel_ack::DataChannelAck;
use rtc::datachannel::message::message_channel_open::{
    CHANNEL_PRIORITY_NORMAL, ChannelType, DataChannelOpen,
};
use rtc::sctp::{PayloadProtocolIdentifier as Protocol, Stream, StreamId};
use rtc::shared::marshal::{Marshal as _, Unmarshal as _};
use tandem_rtp_proto::sdp::DtlsRole;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::sctp::{Sctp, SctpMessage};
use crate::{Budget, Channel};

/// The labels of LiveKit's data channels.
pub(crate) const LABELS: [(&str, Channel); 2] =
    [("_reliable", Channel::Reliable), ("_lossy", Channel::Lossy)];
/// The most octets of messages that wait for a slow client.
pub(crate) const MAX_BUFFERED: usize = 8 << 20;
/// From this many waiting octets on, their senders are slowed down.
const CONGESTED: usize = 512 << 10;
/// The octets of a slowed sender count this many times, for this long. It is never stopped, because one receiver must
/// not block the messages for all others.
const SLOW_FACTOR: usize = 32;
const SLOW_TIME: Duration = Duration::from_secs(1);
/// The most octets of messages that wait for a client to open its channel.
pub(crate) const MAX_EARLY: usize = 256 << 10;
/// The octets of messages that a client may send in a second, and the time for which it may send them at once.
const OCTETS_PER_SECOND: u32 = 2 << 20;
const BURST: Duration = Duration::from_millis(250);
/// A shorter message counts as this many octets, which allows 1,000 messages a second.
const LEAST_COST: usize = 2 << 10;

/// The data channels of a connection (RFC 8831, RFC 8832).
pub(crate) struct Channels {
    /// `None` until DTLS is established.
    pub(crate) sctp: Option<Box<Sctp>>,
    /// The stream of the first channel, until this side has requested the channels.
    to_request: Option<StreamId>,
    /// Channels that wait for the client's acknowledgement.
    requested: Vec<(StreamId, Channel)>,
    open: Vec<(StreamId, Channel)>,
    /// Reliable messages from before the client opened its channel.
    early: Vec<Bytes>,
    early_octets: usize,
    budget: Budget,
    slow_until: Instant,
}

impl Channels {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            sctp: None,
            to_request: None,
            requested: Vec::new(),
            open: Vec::new(),
            early: Vec::new(),
            early_octets: 0,
            slow_until: now,
            budget: Budget::new(OCTETS_PER_SECOND, BURST, now),
        }
    }

    /// Starts SCTP. The side that offers opens the channels.
    pub(crate) fn start(&mut self, role: DtlsRole, is_offering: bool, now: Instant) {
        self.sctp = Some(Box::new(Sctp::new(role, now)));
        // The DTLS server has the odd streams (RFC 8832 §6).
        self.to_request = is_offering.then_some((role == DtlsRole::Server).into());
    }

    pub(crate) fn receive(&mut self, packet: Bytes, now: Instant) {
        let Some(sctp) = &mut self.sctp else { return };
        sctp.receive(packet, now);
        let Some((association, first)) = sctp.established().zip(self.to_request) else {
            return;
        };
        self.to_request = None;
        for (id, (label, channel)) in (first..).step_by(2).zip(LABELS) {
            let request = DataChannelOpen {
                channel_type: match channel {
                    Channel::Reliable => ChannelType::Reliable,
                    Channel::Lossy => ChannelType::PartialReliableRexmitUnordered,
                },
                priority: CHANNEL_PRIORITY_NORMAL,
                reliability_parameter: 0,
                label: label.into(),
                protocol: Vec::new(),
            };
            if let Ok(stream) = association.open_stream(id, Protocol::Binary) {
                set_up(
                    stream,
                    &request,
                    &Message::DataChannelOpen(request.clone()),
                    now,
                );
                self.requested.push((id, channel));
            }
        }
    }

    /// Sends a message, unless the client is too slow. Reliable ones wait until it has opened the channel, because
    /// others may talk to it as soon as it has joined.
    pub(crate) fn send(&mut self, channel: Channel, octets: Bytes, now: Instant) {
        let may_wait = self.early_octets + octets.len() <= MAX_EARLY;
        match self.stream(channel) {
            Some(mut stream) if buffered(&stream) + octets.len() <= MAX_BUFFERED => {
                if let Err(error) = stream.write_sctp(now, &octets, Protocol::Binary) {
                    tracing::debug!(%error, "a message for a WebRTC client was dropped");
                }
            }
            None if channel == Channel::Lossy => {}
            None if may_wait => {
                self.early_octets += octets.len();
                self.early.push(octets);
            }
            Some(_) | None => webrtc_limited(WebrtcLimit::DataBuffer),
        }
    }

    /// The next message of the client. Messages beyond its budget stay in SCTP, whose flow control slows it down.
    pub(crate) fn poll(&mut self, now: Instant) -> Option<(Channel, Bytes)> {
        while self.paused_until(now).is_none() {
            let SctpMessage {
                stream,
                protocol,
                octets,
            } = self.sctp.as_mut()?.poll_message()?;
            let factor = if now < self.slow_until {
                SLOW_FACTOR
            } else {
                1
            };
            self.budget
                .spend((octets.len() * factor).max(LEAST_COST), now);
            if self.paused_until(now).is_some() {
                webrtc_limited(WebrtcLimit::DataRate);
            }
            // A message on a requested channel may overtake its acknowledgement (RFC 8832 §6).
            let acknowledged = self
                .requested
                .extract_if(.., |(id, _)| *id == stream)
                .next();
            if let Some((id, channel)) = acknowledged {
                self.add(id, channel, now);
            }
            if protocol == Protocol::Dcep {
                self.accept(stream, octets, now);
            } else if let Some((_, channel)) = self.open.iter().find(|(id, _)| *id == stream) {
                return Some((*channel, octets));
            }
        }
        None
    }

    /// Acknowledges a channel that the client opens. Clients wait for all of theirs, even if no message is read from them.
    fn accept(&mut self, id: StreamId, mut message: Bytes, now: Instant) {
        let Ok(Message::DataChannelOpen(request)) = Message::unmarshal(&mut message) else {
            return;
        };
        let Some(stream) = self.sctp.as_mut().and_then(|sctp| sctp.stream(id)) else {
            return;
        };
        if buffered(&stream) > 0 {
            // A client that never reads must not collect acknowledgements here.
            return;
        }
        set_up(
            stream,
            &request,
            &Message::DataChannelAck(DataChannelAck),
            now,
        );
        self.open.retain(|(other, _)| *other != id);
        if let Some((_, channel)) = LABELS
            .iter()
            .find(|(label, _)| label.as_bytes() == request.label)
        {
            self.add(id, *channel, now);
        }
    }

    fn add(&mut self, id: StreamId, channel: Channel, now: Instant) {
        self.open.retain(|(_, other)| *other != channel);
        self.open.push((id, channel));
        if channel == Channel::Reliable {
            self.early_octets = 0;
            for message in std::mem::take(&mut self.early) {
                self.send(channel, message, now);
            }
        }
    }

    fn stream(&mut self, channel: Channel) -> Option<Stream<'_>> {
        let (id, _) = self.open.iter().find(|(_, other)| *other == channel)?;
        self.sctp.as_mut()?.stream(*id)
    }

    /// Whether messages reach the client more slowly than they are sent.
    pub(crate) fn is_congested(&mut self) -> bool {
        let mut channels = LABELS.into_iter().map(|(_, channel)| channel);
        channels.any(|channel| {
            self.stream(channel)
                .is_some_and(|stream| buffered(&stream) > CONGESTED)
        })
    }

    /// Reads the client's messages more slowly for a while.
    pub(crate) fn slow_down(&mut self, now: Instant) {
        self.slow_until = now + SLOW_TIME;
    }

    fn paused_until(&self, now: Instant) -> Option<Instant> {
        self.budget.overdrawn_until(now)
    }

    pub(crate) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let sctp = self.sctp.as_ref()?.poll_timeout();
        sctp.into_iter().chain(self.paused_until(now)).min()
    }
}

/// Sends the first message of a channel, and gives its stream the requested reliability.
fn set_up(mut stream: Stream<'_>, request: &DataChannelOpen, first: &Message, now: Instant) {
    let (is_unordered, reliability) = DataChannel::get_reliability_params(request.channel_type);
    let result = first
        .marshal()
        .and_then(|octets| stream.write_sctp(now, &octets.freeze(), Protocol::Dcep))
        .and_then(|_| {
            stream.set_reliability_params(is_unordered, reliability, request.reliability_parameter)
        });
    if let Err(error) = result {
        tracing::debug!(%error, "a data channel could not be opened");
    }
}

/// The octets that the client has not acknowledged.
fn buffered(stream: &Stream<'_>) -> usize {
    stream.buffered_amount().unwrap_or_default()
}
