use tandem_model::CallId;

/// The reply of one node to a survey.
#[derive(Default)]
pub(super) struct Report {
    /// Whether the owner answers the node, or is the node.
    pub(super) is_alive: bool,
    /// The last term in which the node was the owner's standby; 0 if it never was.
    pub(super) term: u64,
    /// Calls whose peers have responded to the node in a later epoch.
    pub(super) superseded: Vec<CallId>,
    /// Calls that the node has a copy of, or has tried to take over.
    pub(super) claimed: Vec<CallId>,
}
