//! The limits that the configuration gives an API key.

use tandem_model::UsageLimits;

/// Limits of one API key. The default has none.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct KeyLimits {
    /// Destinations and volume of the key's calls, in the whole cluster.
    pub usage: UsageLimits,
    /// The ids of the trunks that its calls may use; empty for all, and for trunks inside requests.
    pub trunks: Vec<String>,
    /// Refuses its changes of the catalog, by which calls could escape `usage`, its changes of the cluster, and backups.
    pub denies_changes: bool,
    /// Requests to this node; 0 for no limit.
    pub requests_per_second: u32,
    /// HTTP, WebSocket and gRPC connections to this node; 0 for no limit.
    pub connections: u32,
}
