/// The most connections of a node.
pub const MAX_PEERS: usize = 10_000;

/// Identifies a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct PeerId(pub u64);
