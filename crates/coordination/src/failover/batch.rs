//! The copy of a call, and the batches in which changes of copies are stored and sent.

use std::collections::HashMap;

use bytes::Bytes;
use tandem_model::CallId;

pub(super) type CopyMap = HashMap<CallId, CallCopy>;

/// The last saved state of a call.
#[derive(Clone, Default)]
pub(super) struct CallCopy {
    pub(super) epoch: u32,
    /// The epoch in which `facts` were saved.
    pub(super) saved_epoch: u32,
    pub(super) facts: Bytes,
}

/// Changes of an owner's calls, for its disk or its standby.
#[derive(Default)]
pub(super) struct Batch {
    /// Whether the batch replaces all earlier ones.
    pub(super) is_first: bool,
    pub(super) saved: Vec<(CallId, CallCopy)>,
    pub(super) ended: Vec<CallId>,
}

impl Batch {
    pub(super) fn apply(self, copies: &mut CopyMap) {
        if self.is_first {
            copies.clear();
        }
        copies.extend(self.saved);
        for id in &self.ended {
            copies.remove(id);
        }
    }
}

pub(super) fn epochs(copies: &CopyMap) -> Vec<(CallId, u32)> {
    copies
        .iter()
        .map(|(id, copy)| (id.clone(), copy.epoch))
        .collect()
}
