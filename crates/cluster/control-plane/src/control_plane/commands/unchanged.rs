//! Keeps the repeat of a request that has changed nothing from overwriting a later change.

use tandem_consensus::{SubmitError, UnchangedRequest};
use tandem_model::{EventId, Revision};

use super::{ControlPlane, ExecuteError, Receipt, Request};

impl ControlPlane {
    /// [`Self::request`] with a client's idempotency key, which is remembered even if the command changes nothing. `digest`
    /// stands for the content of the client's request.
    ///
    /// # Errors
    /// As [`Self::execute`].
    pub async fn request_once(
        &self,
        request: Request,
        digest: &str,
    ) -> Result<Receipt, ExecuteError> {
        let receipt = self.request(request).await?;
        if !receipt.envelope.events.is_empty() {
            return Ok(receipt);
        }
        let event_id = receipt.envelope.event_id.clone();
        let tag = self.vault().pin_tag(digest);
        if let Some(first) = self.consensus().unchanged_request(&event_id) {
            let revision = first.revision;
            if self.vault().retag(first.tag) != tag {
                return Err(ExecuteError::NameTaken(revision));
            }
            return Ok(Receipt {
                revision,
                ..receipt
            });
        }
        // The client has no answer yet, so it cannot tell a change in the meantime from one before its request.
        let unchanged = UnchangedRequest {
            event_id,
            revision: receipt.revision,
            tag,
        };
        match self.consensus().record_unchanged(unchanged).await {
            Ok(()) => Ok(receipt),
            Err(SubmitError::Refused(never)) => match never {},
            Err(SubmitError::NotApplied(cause)) => Err(ExecuteError::NotApplied(cause)),
            Err(SubmitError::Unknown(cause)) => Err(ExecuteError::Unknown(cause)),
        }
    }

    /// The revision at which a request of [`Self::request_once`] has changed nothing. Only the newest are known.
    #[must_use]
    pub fn unchanged_at(&self, event_id: &EventId) -> Option<Revision> {
        Some(self.consensus().unchanged_request(event_id)?.revision)
    }
}
