//! Whether a node still belongs to the cluster that has the copies of its calls.

/// No member answers a node that is not one itself, so its calls stay [`Ownership::InDoubt`](crate::Ownership::InDoubt).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Standing {
    /// As far as the node knows.
    #[default]
    Member,
    /// The cluster has removed the node, and continues its calls or reports their ends.
    Removed,
    /// The cluster does not answer, and another one has taken its place, such as one that was restored from a backup. That
    /// one knows nothing of the node's calls.
    ClusterReplaced,
}
