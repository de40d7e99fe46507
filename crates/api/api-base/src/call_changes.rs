//! Acknowledges a change of a call only when a failure of its gateway cannot undo it.
//!
//! For failover, other nodes keep *copies* of a live call, and continue it if its gateway fails. A change that has not
//! reached the copies would then be lost. To *flush* a change is to wait until they have it.

use std::sync::Arc;

use futures::future::try_join_all;
use tandem_failover_io::{NotCopied, Replication};
use tandem_model::CallId;
use tandem_outbound::{CallChange, LocalGateway};
use tandem_rooms::{ChangedCall, ChangedCalls};

use crate::{ApiError, Code, Handles};

/// Waits for the copies of calls.
#[derive(Clone)]
pub struct CallChanges {
    gateway: Arc<LocalGateway>,
    replication: Arc<Replication>,
}

impl CallChanges {
    /// Takes the handles that it needs.
    #[must_use]
    pub fn new(handles: &Handles) -> Self {
        Self {
            gateway: Arc::clone(handles.outbound.gateway()),
            replication: Arc::clone(&handles.replication),
        }
    }

    /// Ends a live call of this node in any state, and waits until no other node can continue it.
    ///
    /// # Errors
    /// `unavailable` if the gateway is too busy; also as [`Self::flush`].
    pub async fn hang_up(&self, call: &CallId) -> Result<(), ApiError> {
        self.gateway
            .hang_up(call)
            .map_err(|busy| ApiError::new(Code::Unavailable, busy.to_string()))?;
        Ok(self.replication.flush(None, call, CallChange::End).await?)
    }

    /// Waits until the copies of a call of this node have its present script, streams and room.
    ///
    /// # Errors
    /// As [`Self::flush`].
    pub async fn flush_saved_state(&self, call: &CallId) -> Result<(), ApiError> {
        Ok(self
            .replication
            .flush(None, call, CallChange::Facts)
            .await?)
    }

    /// Waits until the copies of all these calls have their changes.
    ///
    /// # Errors
    /// `unavailable` with the reason `not-copied`, within 5 s. The change has been made all the same.
    pub async fn flush(&self, calls: ChangedCalls) -> Result<(), ApiError> {
        let flush = async |call: ChangedCall| {
            let change = call
                .version
                .map_or(CallChange::End, CallChange::Participant);
            self.replication.flush(call.gateway, &call.id, change).await
        };
        try_join_all(calls.0.into_iter().map(flush)).await?;
        Ok(())
    }
}

impl From<NotCopied> for ApiError {
    fn from(error: NotCopied) -> Self {
        Self::new(Code::Unavailable, error.to_string()).with("reason", "not-copied")
    }
}
