use tandem_model::{Residency, Timestamp};

/// A summary of a room on one node. If two nodes have a room of the same name, their summaries decide whether the rooms
/// merge, and which one stays.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Instance {
    pub(crate) created_at: Timestamp,
    pub(crate) residency: Residency,
    /// The other nodes through which participants are connected.
    pub(crate) entry_nodes: Vec<u64>,
    pub(crate) participants: u32,
    /// 0 for no limit.
    pub(crate) max_participants: u32,
}
