use std::net::SocketAddr;
use std::time::{Duration, SystemTime};

use tandem_model::ApplicationStep;
use tandem_sip_proto::Flow;

/// The records of one `Call-ID`, oldest first.
#[derive(Clone, PartialEq, Debug)]
pub struct Captured {
    /// Messages, media events, and the steps of the application.
    pub entries: Vec<Entry>,
    /// The number of dropped records. They came after the first ones.
    pub left_out: u32,
}

/// An event with its time.
#[derive(Clone, PartialEq, Debug)]
pub struct Entry {
    pub at: SystemTime,
    pub event: TraceEvent,
}

/// A message, a media event, or a step of the application.
#[derive(Clone, PartialEq, Debug)]
pub enum TraceEvent {
    /// A SIP message was received or sent.
    Message(SipMessage),
    /// The state of the call's media changed.
    Media(MediaFact),
    /// A request to the call's application has ended, or a verb has begun.
    Application(Box<ApplicationStep>),
}

/// A received or sent message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SipMessage {
    pub direction: Direction,
    /// The addresses and transport of the message.
    pub flow: Flow,
    /// The message, with masked secrets.
    pub octets: Vec<u8>,
    /// Whether the same octets went in the same direction before.
    pub is_retransmission: bool,
}

/// The direction of a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Direction {
    /// From the peer.
    Received,
    /// To the peer.
    Sent,
}

/// A media event of a call.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum MediaFact {
    /// Offer and answer are complete (RFC 3264).
    Agreed {
        /// The name of the codec in `rtpmap`.
        codec: &'static str,
        /// Our RTP address.
        local: SocketAddr,
        /// The peer's RTP address in its description.
        remote: SocketAddr,
        /// The direction from our side: `sendrecv`, `sendonly`, `recvonly` or `inactive`.
        direction: &'static str,
        /// Whether the media is encrypted by SRTP.
        is_encrypted: bool,
    },
    /// The real source of the peer's media is known.
    Latched {
        /// The source address.
        peer: SocketAddr,
    },
    /// No media is sent, because the peer's RTP address is in a refused network.
    Withheld {
        /// The peer's RTP address in its description.
        remote: SocketAddr,
    },
    /// Packets from this source are not the peer's, and are dropped.
    Foreign {
        /// The source address.
        source: SocketAddr,
    },
    /// A DTMF key was received. The digit is not recorded.
    Key,
    /// The media leg was closed.
    Closed(Quality),
    /// Packets arrived after the media leg was closed, and were dropped.
    AfterEnd {
        /// The source of the last packet.
        source: SocketAddr,
        /// The number of packets.
        packets: u64,
    },
}

/// Audio quality of a call.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct Quality {
    /// Received RTP packets.
    pub received: u64,
    /// Sent RTP packets.
    pub sent: u64,
    /// Lost RTP packets (RFC 3550 §A.3).
    pub lost: u64,
    /// The last interarrival jitter (RFC 3550 §A.8).
    pub jitter: Duration,
    /// The estimated mean opinion score, 1 to 4.5; `None` if no packets were received.
    pub mos: Option<f32>,
}
