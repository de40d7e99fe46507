//! Remembers the requests that have changed nothing; see `unchanged.rs`.

use std::convert::Infallible;

use openraft::error::{ClientWriteError, RaftError};
use tandem_model::EventId;
use tokio::time::timeout;

use super::Consensus;
use crate::lead::not_leader;
use crate::submit::{NotApplied, SubmitError, Unknown};
use crate::types::Group;
use crate::unchanged::UnchangedRequest;

impl Consensus {
    /// Writes a log entry, so that every node remembers a request that has changed nothing. It makes no revision, and so
    /// need not wait for the decider. Every node remembers the newest 65,536.
    ///
    /// # Errors
    /// As [`Self::submit`]. Only the leader can write.
    pub async fn record_unchanged(
        &self,
        request: UnchangedRequest,
    ) -> Result<(), SubmitError<Infallible>> {
        let context = &self.context;
        context.check_writable().map_err(SubmitError::NotApplied)?;
        let write = context.raft.client_write(Group::from_unchanged(request));
        match timeout(context.confirm_timeout(), write).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward)))) => {
                Err(SubmitError::NotApplied(not_leader(&forward)))
            }
            Ok(Err(RaftError::APIError(_))) => Err(SubmitError::Unknown(Unknown::LeadLost)),
            Ok(Err(RaftError::Fatal(_))) => Err(SubmitError::NotApplied(NotApplied::Stopped)),
            Err(_) => Err(SubmitError::Unknown(Unknown::NoQuorum)),
        }
    }

    /// The request with this id, if this node has applied the entry of [`Self::record_unchanged`].
    #[must_use]
    pub fn unchanged_request(&self, event_id: &EventId) -> Option<UnchangedRequest> {
        self.published.unchanged(event_id)
    }
}
