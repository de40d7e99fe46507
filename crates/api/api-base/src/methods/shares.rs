//! Gives the requests of each customer's project a share of this node's memory and processor.
//!
//! A limit on their rate is not enough, because one request can cost as much as a million others.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tandem_model::ProjectId;
use tandem_tasks::{ProcessorShare, lock};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{Method, ServedBy, Serving};
use crate::auth::Caller;
use crate::error::RETRY_DELAY;
use crate::request::Request;
use crate::{ApiError, Code};

/// The bodies of one project's unanswered requests.
const MAX_OPEN_BYTES: u32 = 64 << 20;
/// One project's unanswered writes. They are a quarter of those that the leader serves for one node at once.
const MAX_OPEN_WRITES: u32 = 256;

/// The shares of the projects that have sent a request. The number of projects bounds them.
#[derive(Default)]
pub(super) struct RequestShares(Mutex<HashMap<ProjectId, Share>>);

#[derive(Clone)]
struct Share {
    open_bytes: Arc<Semaphore>,
    processor: ProcessorShare,
}

impl RequestShares {
    /// Counts a client's request until the permit is dropped. The operator's requests need no permit.
    ///
    /// # Errors
    /// `resource_exhausted` while too many requests of the project are unanswered.
    pub(super) fn admit(
        &self,
        method: &Method,
        request: &Request,
    ) -> Result<Option<OwnedSemaphorePermit>, ApiError> {
        let Some(share) = self.share(&request.context.caller) else {
            return Ok(None);
        };
        let min_bytes = if method.served_by == ServedBy::Leader {
            MAX_OPEN_BYTES / MAX_OPEN_WRITES
        } else {
            0
        };
        let bytes = u32::try_from(request.body.len())
            .unwrap_or(u32::MAX)
            .clamp(min_bytes, MAX_OPEN_BYTES);
        let permit = share.open_bytes.try_acquire_many_owned(bytes);
        permit.map(Some).map_err(|_| {
            let text = "too many changes or large requests of this project are unanswered: send fewer at once";
            ApiError::new(Code::ResourceExhausted, text).retry_after(RETRY_DELAY)
        })
    }

    /// Makes a handler run within the processor share of the caller's project.
    pub(super) fn confine<'a>(&self, caller: &Caller, serving: Serving<'a>) -> Serving<'a> {
        match self.share(caller) {
            Some(share) => Box::pin(async move { share.processor.run(serving).await }),
            None => serving,
        }
    }

    fn share(&self, caller: &Caller) -> Option<Share> {
        // The operator must be able to look into a project that overloads itself.
        if caller.project().is_default() || caller.acts_in_all_projects() {
            return None;
        }
        let new = || Share {
            open_bytes: Arc::new(Semaphore::new(MAX_OPEN_BYTES as usize)),
            processor: ProcessorShare::default(),
        };
        Some(
            lock(&self.0)
                .entry(caller.project())
                .or_insert_with(new)
                .clone(),
        )
    }
}
