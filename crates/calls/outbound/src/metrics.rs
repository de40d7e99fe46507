//! Counts how outbound calls were placed: in the first region of their route, in a later one, or not at all.

use tandem_dispatch::placement::{Placed, PlacementReason};

/// Receives counts for the node's metrics.
pub trait PlacementMetrics: Send + Sync + 'static {
    /// Called once for each new request for an outbound call, with its placement.
    fn placed(&self, placed: CallPlaced);
}

/// Ignores all counts.
impl PlacementMetrics for () {
    fn placed(&self, _placed: CallPlaced) {}
}

/// The result of placing an outbound call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallPlaced {
    /// A gateway of the first region took the call.
    Chosen,
    /// A gateway of a later region took the call.
    FellBack,
    /// No gateway took the call.
    Nowhere,
}

impl CallPlaced {
    pub(crate) fn of(placed: &Placed) -> Self {
        // A region that only the request prefers may not exist, which is no reason to alert operators.
        let regions = placed
            .steps
            .iter()
            .filter(|step| step.reason != PlacementReason::Preferred)
            .count();
        match (&placed.outcome, regions) {
            (Err(_), _) => Self::Nowhere,
            (Ok(_), 0 | 1) => Self::Chosen,
            (Ok(_), _) => Self::FellBack,
        }
    }
}
