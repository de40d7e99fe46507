//! Reads the journal: past revisions of the catalog, changes as they happen, and backups.

use std::io;
use std::sync::Arc;

use tandem_catalog::{Cut, Envelope, Event, ProjectCatalog, ProjectEvent};
use tandem_consensus::history::History;
use tandem_consensus::{Backup, JournalError};
use tandem_model::{EventId, Project, ProjectScope, Revision};
use tandem_tasks::run_blocking;

use super::ControlPlane;
use crate::Changes;

impl ControlPlane {
    /// The last cut that this node's journal has finished. It follows the catalog's cut with a delay.
    #[must_use]
    pub fn journal_cut(&self) -> Cut {
        self.consensus().journal_cut()
    }

    /// Runs a query on a thread that may wait for the disk.
    ///
    /// # Errors
    /// The errors of the query, and [`JournalError`] if the disk fails or this node is still fetching its journal.
    pub async fn read_history<T, E>(
        &self,
        query: impl FnOnce(&History) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E>
    where
        T: Send + 'static,
        E: From<JournalError> + Send + 'static,
    {
        let consensus = self.consensus().clone();
        let project = self.project;
        let read = run_blocking(move || query(&consensus.history()?.of_project(project))).await;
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
    ) -> Result<Arc<ProjectCatalog>, JournalError> {
        // The catalog is read first. In the other order, the event could be applied between the two reads, and the
        // repeat would get a catalog that already contains it.
        let latest = self.catalog();
        let base = event_id.and_then(|id| match self.recorded_at(id) {
            Some(revision) => Some(Revision(revision.0 - 1)),
            None => self.unchanged_at(id),
        });
        match base {
            Some(revision) => self.catalog_at(revision).await,
            None => Ok(latest),
        }
    }

    /// The project that a recorded write has changed, as it was before that write. `None` for any other write.
    ///
    /// # Errors
    /// As [`Self::read_history`].
    pub async fn project_before(
        &self,
        event_id: Option<&EventId>,
    ) -> Result<Option<Arc<Project>>, JournalError> {
        let Some(revision) = event_id.and_then(|id| self.recorded_at(id)) else {
            return Ok(None);
        };
        let recorded = self.history(revision, 1).await?;
        let event = recorded
            .first()
            .and_then(|(_, envelope)| envelope.events.first());
        let Some(Event::Project(ProjectEvent::Set(project))) = event else {
            return Ok(None);
        };
        let id = project.id;
        self.read_history(move |history| history.project_at(id, Revision(revision.0 - 1)))
            .await
    }

    /// The revision of an event that this node has applied. Only the newest events are known.
    #[must_use]
    pub fn recorded_at(&self, event_id: &EventId) -> Option<Revision> {
        self.consensus().recorded_at(event_id)
    }

    /// The catalog with the objects of a revision. Its PIN tags are those of the vault key in use.
    ///
    /// # Errors
    /// As [`Self::read_history`]; [`JournalError::Missing`] also if this node has not applied the revision.
    pub async fn catalog_at(
        &self,
        revision: Revision,
    ) -> Result<Arc<ProjectCatalog>, JournalError> {
        let present = self.catalog();
        if revision == present.revision() {
            return Ok(present);
        }
        if revision > present.revision() {
            let first = present.revision().next();
            let last = revision;
            return Err(JournalError::Missing { first, last });
        }
        let vault = self.vault().clone();
        let read = move |history: &History| {
            let catalog = history.catalog_at(revision)?;
            let retagged = vault.resealing(history.rotations(), &catalog, |resealing| {
                resealing.retagged_catalog()
            });
            Ok(Arc::new(retagged.unwrap_or(catalog)))
        };
        self.read_history(read).await
    }

    /// Up to `limit` recorded envelopes from a revision on, in order.
    ///
    /// # Errors
    /// [`JournalError`] if the disk fails or has data of a later release.
    pub async fn history(
        &self,
        from: Revision,
        limit: usize,
    ) -> Result<Vec<(Revision, Envelope)>, JournalError> {
        let consensus = self.inner.consensus.clone();
        let read = run_blocking(move || consensus.journal(from, limit)).await;
        read.unwrap_or_else(|error| Err(JournalError::Disk(io::Error::other(error))))
    }

    /// Streams the recorded envelopes of these projects from a revision on, which may be in the future. Revision 0
    /// stands for the oldest envelope that is kept.
    #[must_use]
    pub fn changes(&self, projects: ProjectScope, from: Revision) -> Changes {
        Changes::new(self.consensus(), projects, from)
    }

    /// Makes a backup of the log up to the applied revision. Secrets stay sealed.
    ///
    /// # Errors
    /// [`JournalError::Missing`] while this node has not fetched the whole journal yet, and
    /// [`JournalError::Compacting`] while it carries out a long compaction. Use another node then.
    pub async fn backup(&self) -> Result<Backup, JournalError> {
        self.consensus().backup().await
    }
}
