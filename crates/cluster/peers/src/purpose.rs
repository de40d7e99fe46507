//! The kinds of connections to a node, and their timeouts.

use std::time::Duration;

/// The purpose of a connection. Each purpose has its own connection, so that requests do not queue behind those of
/// another.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Purpose {
    /// Entries of the log.
    Log,
    /// Heartbeats and votes.
    Heartbeat,
    /// Snapshots and the journal.
    Transfer,
    /// The requests of all other services.
    Bulk,
    /// Searches for rooms, and a stream for each relayed participant.
    Rooms,
    /// The control of WebRTC connections on the other node. Its clients must join again if this connection breaks.
    WebRtc,
    /// The streams of agent workers in a large cluster. They reach every node and are mostly idle, so pings are rare.
    Workers,
}

impl Purpose {
    /// The timeout of TCP's handshake.
    pub(crate) fn connect_timeout(self) -> Duration {
        match self {
            // These requests are repeated anyway.
            Self::Heartbeat | Self::Log | Self::Transfer => Duration::from_secs(1),
            // A phone call may be waiting. This outlasts one lost SYN, which TCP repeats after a second (RFC 6298
            // §2.1).
            Self::Bulk | Self::WebRtc | Self::Workers => Duration::from_millis(1_500),
            Self::Rooms => Duration::from_secs(2),
        }
    }

    /// The interval between HTTP/2 pings, by which a broken link is noticed.
    pub(crate) fn ping_interval(self) -> Duration {
        if self == Self::Workers {
            Duration::from_secs(10)
        } else {
            Duration::from_secs(1)
        }
    }

    /// Whether a connection without a stream is pinged too. Every gateway may have one to the rooms of every other node.
    pub(crate) fn pings_while_idle(self) -> bool {
        self != Self::Rooms
    }

    /// How long a ping may stay unanswered before the connection is closed.
    pub(crate) fn ping_timeout(self) -> Duration {
        match self {
            Self::Heartbeat | Self::Bulk => Duration::from_secs(2),
            // Longer than the timeout of relayed audio, because a busy node that still sends audio is not lost.
            Self::Rooms => Duration::from_secs(5),
            // These may be full of data, and TCP may need several retransmissions in a row.
            Self::Log | Self::Transfer | Self::Workers => Duration::from_secs(6),
            Self::WebRtc => Duration::from_secs(8),
        }
    }

    /// How long a connection stays after the last request for it.
    pub(crate) fn idle_timeout(self) -> Duration {
        match self {
            // Heartbeats either follow each other within a second or two, or have ended.
            Self::Heartbeat => Duration::from_secs(3),
            Self::Log | Self::Transfer | Self::Bulk | Self::WebRtc | Self::Workers => {
                Duration::from_secs(10)
            }
            // Longer, because a phone caller would notice the delay of opening a new connection.
            Self::Rooms => Duration::from_secs(30),
        }
    }
}
