//! Past revisions of the catalog.

use std::io;
use std::sync::Arc;

pub use tandem_consensus::history::{Entry, Filter, History, ObjectKey, ObjectKind, Order};
use tandem_model::{EventId, Revision};
use tandem_provisioning::Catalog;
use tokio::task::spawn_blocking;

use crate::{ControlPlane, JournalError};

impl ControlPlane {
    /// Runs a query on a thread that may wait for the disk.
    ///
    /// # Errors
    /// Those of the query, and [`JournalError`] if the disk fails or this node is still fetching its journal.
    pub async fn read_history<T, E>(
        &self,
        query: impl FnOnce(&History) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E>
    where
        T: Send + 'static,
        E: From<JournalError> + Send + 'static,
    {
        let consensus = self.consensus().clone();
        let read = spawn_blocking(move || query(&consensus.history()?)).await;
        read.map_err(|error| JournalError::Disk(io::Error::other(error)))?
    }

    /// The catalog on which a write is based: the latest, or for the repeat of a recorded write, the one before it. The
    /// repeat would otherwise be refused for its own effect.
    ///
    /// # Errors
    /// As [`Self::read_history`].
    pub async fn catalog_before(
        &self,
        event_id: Option<&EventId>,
    ) -> Result<Arc<Catalog>, JournalError> {
        // In this order, because the event may be applied in between.
        let latest = self.catalog();
        match event_id.and_then(|id| self.consensus().recorded_at(id)) {
            Some(revision) => self.catalog_at(Revision(revision.0 - 1)).await,
            None => Ok(latest),
        }
    }

    /// The catalog with the objects of a revision.
    ///
    /// # Errors
    /// As [`Self::read_history`]; [`JournalError::Missing`] also if this node has not applied the revision.
    pub async fn catalog_at(&self, revision: Revision) -> Result<Arc<Catalog>, JournalError> {
        let present = self.catalog();
        if revision == present.revision() {
            return Ok(present);
        }
        if revision > present.revision() {
            let (first, last) = (present.revision().next(), revision);
            return Err(JournalError::Missing { first, last });
        }
        self.read_history(move |history| history.catalog_at(revision).map(Arc::new))
            .await
    }
}
