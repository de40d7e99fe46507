use std::time::{Duration, Instant};

use bytes::Bytes;
use rtc::datachannel::data_channel::DataChannel;
use rtc::datachannel::message::Message;
use rtc::datachannel::message::message_channel_ack::DataChannelAck;
use rtc::datachannel::message::message_channel_open::{
    CHANNEL_PRIORITY_NORMAL, ChannelType, DataChannelOpen,
};
use rtc::sctp::{PayloadProtocolIdentifier as Protocol, StreamId};
use rtc::shared::marshal::{Marshal as _, Unmarshal as _};
use tandem_rtp_proto::sdp::DtlsRole;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::Budget;
use crate::sctp::{Sctp, SctpMessage};

/// The labels of LiveKit's data channels.
pub(crate) const LABELS: [(&str, Channel); 2] =
    [("_reliable", Channel::Reliable), ("_lossy", Channel::Lossy)];
/// The most octets of messages that wait for a slow client.
pub(crate) const MAX_BUFFERED: usize = 8 << 20;
/// When more octets than this wait for a client, the clients that send to it are slowed down.
const CONGESTED: usize = 512 << 10;
/// The octets of a slowed sender count this many times against its budget, for `SLOW_TIME`. The sender is never
/// stopped, because one receiver must not block the messages for all others.
const SLOW_FACTOR: usize = 32;
const SLOW_TIME: Duration = Duration::from_secs(1);
/// The most octets of messages that wait for a client to open its channel.
pub(crate) const MAX_EARLY: usize = 256 << 10;
/// The most channels that a client may open during its connection. LiveKit's clients open three.
const MAX_OPENED: u8 = 64;
/// The octets of messages that a client may send in a second, and the time for which it may send them at once.
const OCTETS_PER_SECOND: u32 = 2 << 20;
const BURST: Duration = Duration::from_millis(250);
/// A shorter message counts as this many octets, which allows 1,000 messages a second.
const MIN_COST: usize = 2 << 10;

/// A data channel of LiveKit's clients.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Channel {
    /// Every message arrives, in order.
    Reliable,
    /// Messages may be lost.
    Lossy,
}

/// The data channels of a connection (RFC 8831, RFC 8832).
pub(crate) struct Channels {
    /// `None` until DTLS is established.
    pub(crate) sctp: Option<Box<Sctp>>,
    /// The SCTP stream id for the first channel, while this side still has to open the channels. `None` afterwards, and
    /// if the client opens them.
    to_request: Option<StreamId>,
    /// Channels that wait for the client's acknowledgement.
    requested: Vec<(StreamId, Channel)>,
    open: Vec<(StreamId, Channel)>,
    /// Counts the channels that the client has opened.
    opened: u8,
    /// Reliable messages from before the client opened its channel.
    early: Vec<Bytes>,
    early_octets: usize,
    budget: Budget,
    slow_until: Instant,
    /// The client's messages are left unread until then.
    resumes_at: Instant,
}

impl Channels {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            sctp: None,
            to_request: None,
            requested: Vec::new(),
            open: Vec::new(),
            opened: 0,
            early: Vec::new(),
            early_octets: 0,
            slow_until: now,
            resumes_at: now,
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
        let Some(first) = self.to_request.take_if(|_| sctp.established().is_some()) else {
            return;
        };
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
            if sctp
                .established()
                .is_some_and(|association| association.open_stream(id, Protocol::Binary).is_ok())
            {
                set_up(
                    sctp,
                    id,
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
        let stream = self
            .open
            .iter()
            .find(|(_, other)| *other == channel)
            .map(|(id, _)| *id);
        match stream.zip(self.sctp.as_mut()) {
            Some((stream, sctp)) if sctp.buffered() + octets.len() <= MAX_BUFFERED => {
                sctp.send(stream, Protocol::Binary, &octets, now);
            }
            // A lossy message may be lost, and would be stale when the channel opens.
            None if channel == Channel::Lossy => {}
            None if self.early_octets + octets.len() <= MAX_EARLY => {
                // An empty message takes memory, too.
                self.early_octets += octets.len().max(size_of::<Bytes>());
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
                .spend((octets.len() * factor).max(MIN_COST), now);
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
        let Some(sctp) = self.sctp.as_mut().filter(|_| self.opened < MAX_OPENED) else {
            return webrtc_limited(WebrtcLimit::DataBuffer);
        };
        self.opened += 1;
        set_up(
            sctp,
            id,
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

    /// Whether messages reach the client more slowly than they are sent.
    pub(crate) fn is_congested(&self) -> bool {
        self.sctp
            .as_ref()
            .is_some_and(|sctp| sctp.buffered() > CONGESTED)
    }

    /// Reads the client's messages more slowly for a while.
    pub(crate) fn slow_down(&mut self, now: Instant) {
        self.slow_until = now + SLOW_TIME;
    }

    /// Leaves the client's messages unread until a time.
    pub(crate) fn pause(&mut self, until: Instant) {
        self.resumes_at = self.resumes_at.max(until);
    }

    fn paused_until(&self, now: Instant) -> Option<Instant> {
        let ordered = Some(self.resumes_at).filter(|at| now < *at);
        self.budget.overdrawn_until(now).max(ordered)
    }

    pub(crate) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let sctp = self.sctp.as_ref()?.poll_timeout();
        sctp.into_iter().chain(self.paused_until(now)).min()
    }
}

/// Sends the first message of a channel, and gives its stream the requested reliability.
fn set_up(
    sctp: &mut Sctp,
    stream: StreamId,
    request: &DataChannelOpen,
    first: &Message,
    now: Instant,
) {
    let Ok(octets) = first.marshal() else { return };
    sctp.send(stream, Protocol::Dcep, &octets.freeze(), now);
    let (is_unordered, reliability) = DataChannel::get_reliability_params(request.channel_type);
    if let Some(mut stream) = sctp.stream(stream) {
        // Fails only if the stream is closed.
        let _ =
            stream.set_reliability_params(is_unordered, reliability, request.reliability_parameter);
    }
}
