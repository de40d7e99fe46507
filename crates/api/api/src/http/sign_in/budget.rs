//! Limits the requests that strangers can make a node send to its OpenID Connect provider.
//!
//! A *step* is one request to `/v1/sign-in/{step}`, which needs no token. A *source* is a client's address, or its IPv6
//! /64.

use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Instant;

use tandem_api_base::{ApiError, Code};
use tandem_limits::{Rate, RecentMap, Source, TokenBucket};
use tandem_tasks::lock;
use tokio::sync::{Semaphore, SemaphorePermit};

/// The steps of one source, which may be the proxy of a whole company.
const RATE: Rate = Rate::per_second(5, 50);
/// The most sources whose rates are remembered.
const MAX_SOURCES: usize = 10_000;
/// The most steps in progress, of all sources.
const MAX_OPEN_STEPS: usize = 128;

pub(super) struct Budget {
    sources: Mutex<RecentMap<Source, TokenBucket>>,
    open_steps: Semaphore,
}

impl Default for Budget {
    fn default() -> Self {
        Self {
            sources: RecentMap::new(MAX_SOURCES).into(),
            open_steps: Semaphore::new(MAX_OPEN_STEPS),
        }
    }
}

impl Budget {
    /// Admits a step for as long as the permit lives. Fails with `resource_exhausted`.
    pub(super) fn take(&self, client: Option<IpAddr>) -> Result<SemaphorePermit<'_>, ApiError> {
        // After a panic, at worst one step is miscounted.
        let mut sources = lock(&self.sources);
        let is_within_rate = client.is_none_or(|client| {
            let bucket = sources.entry(Source::from(client));
            bucket.take(RATE, Instant::now())
        });
        let permit = self.open_steps.try_acquire().ok();
        permit.filter(|_| is_within_rate).ok_or_else(|| {
            let text = "there are too many sign-ins at this node: try again shortly";
            ApiError::new(Code::ResourceExhausted, text)
        })
    }
}
