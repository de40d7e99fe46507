//! The facts in an entry about the copies of its file at other nodes.

use serde::{Deserialize, Serialize};

/// Says where else a finished file is. It is empty for a recording in a bucket, and on a single node.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Replication {
    /// `None` at the node that has made the recording.
    pub origin: Option<Origin>,
    /// The node that last got the file from this one, or sent it here.
    pub replica: Option<Replica>,
}

/// The node that has made a recording.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    pub node: u64,
    /// The path of the file at that node.
    pub location: String,
}

/// A node with a copy.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Replica {
    pub node: u64,
    /// The random id of its database of call records, which changes when it loses its disk.
    pub database: u64,
}

impl Replication {
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
