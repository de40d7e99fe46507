//! Data about each member, which the log replicates to all nodes.

/// A member of the cluster, as stored in the membership entries of the log.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Member {
    /// Address of the node-to-node service, as `host:port`; empty in a cluster of one.
    pub address: String,
    /// Address of the API, as `host:port`.
    pub http: String,
    /// The region of the node; empty if it has none.
    pub region: String,
    /// The configured roles.
    pub roles: Roles,
}

/// The configured roles of a node.
///
/// `voter` is only a request: a node gets its vote when it is promoted.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Roles {
    /// The node should vote.
    pub voter: bool,
    /// The node handles calls.
    pub gateway: bool,
    /// The node runs rooms.
    pub rooms: bool,
}
