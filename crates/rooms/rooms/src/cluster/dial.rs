use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_tasks::lock;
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
    /// A channel to a node, with the settings of `endpoint`. It is connected on first use, and reconnected when it is
    /// lost.
    fn channel(&self, node: &RoomNode, endpoint: &Endpoint) -> Channel;

    /// Increases when earlier channels must get no more requests, such as after a change of certificates.
    fn generation(&self) -> u64;

    /// Adds metadata to a request for `node`, such as the name of the cluster.
    fn introduce(&self, node: u64, metadata: &mut MetadataMap);
}

/// Connects without TLS and adds no metadata: for tests, and for nodes on one machine.
#[derive(Clone, Copy, Debug)]
pub struct PlainDial;

impl Dial for PlainDial {
    fn channel(&self, _: &RoomNode, endpoint: &Endpoint) -> Channel {
        endpoint.connect_lazy()
    }

    fn generation(&self) -> u64 {
        0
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
    generation: u64,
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
        let mut connections = lock(&self.by_node);
        connections.retain(|_, connection| connection.used_at.elapsed() < IDLE_TIMEOUT);
    }

    /// Whether a connection to a node is open, or being opened.
    pub(crate) fn has(&self, node: u64) -> bool {
        let connections = lock(&self.by_node);
        connections.contains_key(&node)
    }

    /// A client for a node. Must be called within the Tokio runtime.
    pub(crate) fn client(&self, node: &RoomNode) -> Result<RoomsClient<Channel>, String> {
        let mut connections = lock(&self.by_node);
        let generation = self.dial.generation();
        if let Some(connection) = connections.get_mut(&node.id)
            && connection.address == node.address
            && connection.generation == generation
        {
            connection.used_at = Instant::now();
            return Ok(RoomsClient::new(connection.channel.clone()));
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", node.address))
            .map_err(|error| error.to_string())?
            .connect_timeout(super::REQUEST_TIMEOUT)
            .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .tcp_nodelay(true);
        let channel = self.dial.channel(node, &endpoint);
        let connection = Connection {
            address: node.address.clone(),
            generation,
            channel: channel.clone(),
            used_at: Instant::now(),
        };
        connections.insert(node.id, connection);
        Ok(RoomsClient::new(channel))
    }
}
