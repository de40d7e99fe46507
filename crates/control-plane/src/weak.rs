use std::sync::{Arc, Weak};

use crate::ControlPlane;
use crate::control_plane::Inner;

/// A handle that does not keep the control plane alive, for the parts that the control plane itself holds.
#[derive(Clone)]
pub struct WeakControlPlane(Weak<Inner>);

impl WeakControlPlane {
    /// `None` once the node has stopped.
    #[must_use]
    pub fn upgrade(&self) -> Option<ControlPlane> {
        ControlPlane::upgrade(&self.0)
    }
}

impl ControlPlane {
    /// Makes a weak handle.
    #[must_use]
    pub fn downgrade(&self) -> WeakControlPlane {
        WeakControlPlane(Arc::downgrade(&self.inner))
    }
}
