use tandem_model::{Residency, Timestamp};

/// A room on one node, as far as it matters beside a room of the same name on another.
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
