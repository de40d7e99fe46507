use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_wire::internal::rooms_client::RoomsClient;
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};

use super::locator::RoomNode;

/// Time without an answer to a keep-alive ping until the connection is closed and its relayed participants are lost.
/// Longer than `RELAY_TIMEOUT`, because a busy node that still sends audio is not lost.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);
/// Interval of keep-alive pings on an idle connection.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// How long an unused connection stays open. The other node pings it, so an idle node must not keep one.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// Connects to other nodes.
pub trait Dial: Send + Sync + 'static {
    /// The endpoint of a node. It is connected on first use, and reconnected when it is lost.
    ///
    /// # Errors
    /// A description of what is wrong with the node's address.
    fn endpoint(&self, node: &RoomNode) -> Result<Endpoint, String>;

    /// Adds metadata to a request for `node`, such as the name of the cluster.
    fn introduce(&self, node: u64, metadata: &mut MetadataMap);
}

/// Connects without TLS and adds no metadata: for tests, and for nodes on one machine.
#[derive(Clone, Copy, Debug)]
pub struct PlainDial;

impl Dial for PlainDial {
    fn endpoint(&self, node: &RoomNode) -> Result<Endpoint, String> {
        let uri = format!("http://{}", node.address);
        Endpoint::from_shared(uri).map_err(|error| error.to_string())
    }

    fn introduce(&self, _: u64, _: &mut MetadataMap) {}
}

/// One connection for each node, opened by the first request.
pub(crate) struct Connections {
    pub(crate) dial: Box<dyn Dial>,
    by_node: Mutex<HashMap<u64, Connection, RandomState>>,
}

struct Connection {
    address: String,
    channel: Channel,
    used_at: Instant,
}

impl Connections {
    pub(crate) fn new(dial: Box<dyn Dial>) -> Self {
        Self {
            dial,
            by_node: Mutex::default(),
        }
    }

    pub(crate) fn close_idle(&self) {
        let mut connections = self.by_node.lock().unwrap_or_else(PoisonError::into_inner);
        connections.retain(|_, connection| connection.used_at.elapsed() < IDLE_TIMEOUT);
    }

    /// Whether a connection to a node is open, or being opened.
    pub(crate) fn has(&self, node: u64) -> bool {
        let connections = self.by_node.lock().unwrap_or_else(PoisonError::into_inner);
        connections.contains_key(&node)
    }

    /// A client for a node. Must be called within the Tokio runtime.
    pub(crate) fn client(&self, node: &RoomNode) -> Result<RoomsClient<Channel>, String> {
        let mut connections = self.by_node.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(connection) = connections.get_mut(&node.id)
            && connection.address == node.address
        {
            connection.used_at = Instant::now();
            return Ok(RoomsClient::new(connection.channel.clone()));
        }
        let endpoint = self.dial.endpoint(node)?;
        let channel = endpoint
            .connect_timeout(super::REQUEST_TIMEOUT)
            .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .tcp_nodelay(true)
            .connect_lazy();
        let connection = Connection {
            address: node.address.clone(),
            channel: channel.clone(),
            used_at: Instant::now(),
        };
        connections.insert(node.id, connection);
        Ok(RoomsClient::new(channel))
    }
}
