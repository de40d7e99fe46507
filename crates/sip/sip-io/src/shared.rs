use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

use tandem_sip_proto::Counters;

use crate::Config;
use crate::bound::Bound;
use crate::names::PeerNames;
use crate::peer_projects::PeerProjects;
use crate::unread::ReadUntil;

/// State of all SIP threads.
pub(crate) struct Shared {
    pub(crate) config: Config,
    /// The sockets of the listeners. The first thread reads them, and all threads send datagrams.
    pub(crate) sockets: Vec<(Bound, SocketAddr)>,
    pub(crate) names: PeerNames,
    pub(crate) projects: PeerProjects,
    pub(crate) stop: AtomicBool,
    /// Set by the first thread.
    pub(crate) read_until: Mutex<ReadUntil>,
    pub(crate) snapshots: Arc<[Mutex<Snapshot>]>,
}

/// Counts from the SIP threads, updated once a second.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Snapshot {
    /// Counters of the transaction layer.
    pub counters: Counters,
    /// Active server transactions.
    pub servers: usize,
    /// Active client transactions.
    pub clients: usize,
    /// Open TCP and TLS connections.
    pub connections: usize,
    /// Datagrams that were dropped because of the share of their source.
    pub limited_datagrams: u64,
    /// Connections that were closed for the same reason.
    pub limited_connections: u64,
}
