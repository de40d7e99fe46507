use std::time::Duration;

use tandem_http_client::HttpClient;
use tandem_pools::Pool;
use tandem_rooms::Cluster;
use tandem_rtp_io::Media;
use tandem_signing::SigningKeys;

/// The limits of a node's streams.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StreamLimits {
    /// The most streams at once. Default: 10,000.
    pub max_streams: usize,
    /// How long a bot may take from the DNS look-up to the end of the handshake. Default: 5 s.
    pub connect_timeout: Duration,
    /// How long a bot may take to answer a ping. Default: 40 s, so that it may be busy for 30 s.
    pub stall_timeout: Duration,
}

impl Default for StreamLimits {
    fn default() -> Self {
        Self {
            max_streams: 10_000,
            connect_timeout: Duration::from_secs(5),
            stall_timeout: Duration::from_secs(40),
        }
    }
}

impl StreamLimits {
    /// How long the bot's host may take to acknowledge data. It ends before the wait for a pong, so that a host that
    /// has vanished can be distinguished from a program that does not read. The kernel also counts the time for which such a program
    /// keeps its window closed, so it cannot be much shorter.
    pub(crate) fn ack_timeout(&self) -> Duration {
        self.stall_timeout * 4 / 5
    }
}

/// The handles and settings that all streams of a node use.
pub(crate) struct Context {
    pub(crate) limits: StreamLimits,
    pub(crate) http: HttpClient,
    pub(crate) keys: SigningKeys,
    pub(crate) rooms: Cluster,
    pub(crate) media: Media,
    pub(crate) capacity: Pool,
}
