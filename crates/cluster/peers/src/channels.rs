//! The connections of a node, by address.

use std::sync::{Arc, Mutex};
use std::time::Instant;

use tandem_tasks::lock;
use tandem_trust::Trust;
use tonic::Status;
use tonic::transport::{Channel, Endpoint, Error};

use crate::connector::connect_lazy;
use crate::pool::{Pool, Tasks};
use crate::{PeerChannel, Purpose, Sender, status};

/// The HTTP/2 flow-control window. It holds a batch of log entries on a connection with high latency.
const WINDOW_BYTES: u32 = 4 << 20;

/// Connections to other nodes, opened by the first request and again after a failure. Clones share them.
///
/// Only the log uses this directly, because it also sends requests to nodes that are not members yet. All others use
/// [`Peers`](crate::Peers).
#[derive(Clone)]
pub struct Channels {
    trust: Option<Trust>,
    pool: Arc<Mutex<Pool>>,
}

impl Channels {
    /// Uses plain text without a [`Trust`], else TLS.
    #[must_use]
    pub fn new(trust: Option<Trust>) -> Self {
        Self {
            trust,
            pool: Arc::default(),
        }
    }

    pub(crate) fn trust(&self) -> Option<&Trust> {
        self.trust.as_ref()
    }

    /// Changes when [`Self::channel`] begins to return a connection with newer certificates. A stream that must not break
    /// should then be opened again, because the other node will soon refuse the former ones.
    #[must_use]
    pub fn generation(&self, address: &str, purpose: Purpose) -> u64 {
        lock(&self.pool).generation_in_use(address, purpose)
    }

    /// The connection to an address, `host:port`. Ask for it anew for each request, because a channel that is kept also
    /// keeps its connection open. Must be called within the runtime.
    ///
    /// # Errors
    /// `UNAVAILABLE` if the address is invalid.
    pub fn channel(
        &self,
        address: &str,
        purpose: Purpose,
        sender: &Sender,
    ) -> Result<PeerChannel, Status> {
        let now = Instant::now();
        let mut pool = lock(&self.pool);
        pool.follow_generation(self.trust().map_or(0, Trust::generation), now);
        let channel = pool
            .channel(address, purpose, now, |tasks| {
                self.open(address, purpose, tasks)
            })
            .map_err(|error| {
                status::no_channel(format!("{address:?} cannot be called: {error}"))
            })?;
        Ok(PeerChannel::new(channel, sender.clone()))
    }

    fn open(&self, address: &str, purpose: Purpose, tasks: Tasks) -> Result<Channel, Error> {
        let endpoint = Endpoint::from_shared(format!("http://{address}"))?
            .http2_keep_alive_interval(purpose.ping_interval())
            .keep_alive_timeout(purpose.ping_timeout())
            .keep_alive_while_idle(purpose.pings_while_idle())
            .initial_stream_window_size(WINDOW_BYTES)
            .initial_connection_window_size(WINDOW_BYTES)
            .executor(tasks);
        Ok(connect_lazy(
            &endpoint,
            address,
            purpose.connect_timeout(),
            self.trust(),
        ))
    }

    pub(crate) fn is_open(&self, address: &str, purpose: Purpose) -> bool {
        lock(&self.pool).is_open(address, purpose)
    }

    pub(crate) fn close_idle(&self, is_needed: impl Fn(&str) -> bool) {
        lock(&self.pool).close_idle(Instant::now(), is_needed);
    }
}
