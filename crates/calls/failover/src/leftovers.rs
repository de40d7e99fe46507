//! Keeps the calls of a node's last process on its disk until they are continued or ended, in case this process fails too.
//!
//! This process replaces the journal that the last one has left. So the *recovered* copies, which it has read from
//! there, are added to its own batches for the disk.

use std::collections::BTreeSet;

use tandem_model::CallId;

use crate::Batch;
use crate::held::Replica;
use crate::own::{OwnCall, OwnCalls};

/// The calls of the last process that this one has written to its own journal.
#[derive(Default)]
pub(crate) struct Leftovers(BTreeSet<CallId>);

impl Leftovers {
    /// Adds the changes of `recovered` to a batch for the disk.
    pub(crate) fn add_to(
        &mut self,
        batch: &mut Batch,
        recovered: Option<&Replica>,
        own: &OwnCalls,
    ) {
        let is_left =
            |id: &CallId| recovered.is_some_and(|replica| replica.copies().contains_key(id));
        let is_own = |id: &CallId| own.get(id).is_some_and(OwnCall::is_copied);
        batch.ended.retain(|id| !is_left(id));
        let settled = self.0.extract_if(.., |id| !is_left(id));
        batch.ended.extend(settled.filter(|id| !is_own(id)));
        let Some(replica) = recovered else {
            return;
        };
        if batch.is_first {
            self.0 = replica.copies().keys().cloned().collect();
            let left = replica.copies().iter().filter(|(id, _)| !is_own(id));
            batch
                .saved
                .extend(left.map(|(id, copy)| (id.clone(), copy.clone())));
        }
        // The standbys of this process never get these calls, so their versions say nothing about them.
        batch.version = u64::MAX;
        batch.is_complete = false;
        for node in replica.line() {
            if !batch.line.contains(node) {
                batch.line.push(*node);
            }
        }
    }

    pub(crate) fn is_up_to_date(&self, recovered: Option<&Replica>) -> bool {
        // A recovered replica only shrinks.
        self.0.len() == recovered.map_or(0, |replica| replica.copies().len())
    }
}
