//! Answers that lack the part of some nodes, and how they say so.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_tasks::lock;

use crate::{ApiError, Code};

/// The most ids in a warning. Clients limit the size of headers.
const MAX_NAMED: usize = 16;

/// The nodes that one request has needed and not reached. Clones share them.
///
/// Every method that gathers from other nodes notes them here, so that none can forget to tell its client.
#[derive(Clone, Default, Debug)]
pub struct MissingNodes(Arc<Mutex<BTreeSet<u64>>>);

impl MissingNodes {
    /// Notes nodes whose part of the answer is missing.
    pub fn add(&self, nodes: impl IntoIterator<Item = u64>) {
        self.locked().extend(nodes);
    }

    /// Their ids.
    #[must_use]
    pub fn ids(&self) -> BTreeSet<u64> {
        self.locked().clone()
    }

    /// Their number, for the field `unreachable_nodes`.
    #[must_use]
    pub fn count(&self) -> u32 {
        u32::try_from(self.locked().len()).unwrap_or(u32::MAX)
    }

    /// The warning of a partial answer. It is a header, because LiveKit's messages have no field for it.
    pub(crate) fn warning(&self) -> Option<String> {
        let named = self.named()?;
        let count = self.count();
        Some(format!(
            "partial answer: {count} of the nodes did not answer (unreachable: {named}): see `tandem cluster status`"
        ))
    }

    /// Adds the key `unreachable_nodes` to `not_found`, because one of these nodes may have the object.
    pub(crate) fn qualify(&self, error: ApiError) -> ApiError {
        match self.named() {
            Some(named) if error.code == Code::NotFound => error.with("unreachable_nodes", named),
            Some(_) | None => error,
        }
    }

    fn named(&self) -> Option<String> {
        let nodes = self.locked();
        let ids: Vec<_> = nodes.iter().take(MAX_NAMED).map(u64::to_string).collect();
        (!ids.is_empty()).then(|| ids.join(", "))
    }

    fn locked(&self) -> MutexGuard<'_, BTreeSet<u64>> {
        lock(&self.0)
    }
}
