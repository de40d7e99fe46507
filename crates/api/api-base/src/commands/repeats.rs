//! The state in which a write looks up the names that it has in place of ids.
//!
//! The first attempt of a write, or a later write, may delete or rename the object. So a repeat looks at the state before
//! its first attempt. It then makes the same command, which the log answers with the first result.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_control_plane::{ExecuteError, JournalError};
use tandem_model::Project;

use super::Commands;
use crate::ApiError;
use crate::context::Context;

impl Commands {
    /// The catalog before the first attempt of a write. Unless the write is a repeat, that is the latest one.
    ///
    /// # Errors
    /// For a repeat, if this node cannot read that part of the history.
    pub async fn catalog_before(&self, context: &Context) -> Result<Arc<ProjectCatalog>, ApiError> {
        self.plane
            .catalog_before(context.event_id.as_ref())
            .await
            .map_err(|error| self.history_error(context, error))
    }

    /// The project that the first attempt of a write has changed, as it was before. `None` unless the write is a repeat.
    ///
    /// # Errors
    /// As [`Self::catalog_before`].
    pub async fn project_before(
        &self,
        context: &Context,
    ) -> Result<Option<Arc<Project>>, ApiError> {
        self.plane
            .project_before(context.event_id.as_ref())
            .await
            .map_err(|error| self.history_error(context, error))
    }

    /// After a compaction, a repeat with a name gets the same error as one with an id.
    fn history_error(&self, context: &Context, error: JournalError) -> ApiError {
        context
            .event_id
            .as_ref()
            .filter(|_| matches!(error, JournalError::Compacted { .. }))
            .and_then(|id| self.plane.recorded_at(id).or(self.plane.unchanged_at(id)))
            .map_or_else(
                || error.into(),
                |revision| ExecuteError::ReceiptDropped(revision).into(),
            )
    }
}
