//! Limits the requests that strangers can make a node send to its OpenID Connect provider.
//!
//! A *step* is one request to `/v1/sign-in/{step}`, which needs no token. A *source* is a client's address, or its IPv6
//! /64.

use std::net::IpAddr;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_api_base::{ApiError, Code};
use tandem_limits::{Rate, RecentMap, Source, TokenBucket};
use tandem_model::ProjectId;
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_tasks::lock;

/// The steps of one source, which may be the proxy of a whole company.
const RATE: Rate = Rate::per_second(5, 50);

/// The delay of a step beyond that rate. A refusal would let a stranger shut out all other clients of a proxy.
const DELAY: Duration = Duration::from_secs(1);
/// The most sources whose rates are remembered.
const MAX_SOURCES: usize = 10_000;
/// The most steps in progress, of all sources.
const MAX_OPEN_STEPS: usize = 128;

pub(super) struct Budget {
    sources: Mutex<RecentMap<Source, TokenBucket>>,
    open_steps: Pool,
}

impl Default for Budget {
    fn default() -> Self {
        Self {
            sources: RecentMap::new(MAX_SOURCES).into(),
            open_steps: Pool::new(PoolKind::SignIns, MAX_OPEN_STEPS),
        }
    }
}

impl Budget {
    /// Admits a step for as long as the permit lives. Fails with `resource_exhausted`.
    pub(super) async fn take(
        &self,
        client: Option<IpAddr>,
        step: &str,
    ) -> Result<Permit, ApiError> {
        let source = client.map(Source::from);
        // Before the permit is taken, or waiting junk would hold all permits of its proxy.
        let is_within_rate = |source| lock(&self.sources).entry(source).take(RATE, Instant::now());
        if !source.is_none_or(is_within_rate) {
            tokio::time::sleep(DELAY).await;
        }
        let owner = source
            .map(|source| format!("{source} {step}"))
            .unwrap_or_default();
        // A person has no project before the sign-in.
        let owner = ProjectId::DEFAULT.pool_owner(&owner);
        self.open_steps.try_acquire(&owner).ok_or_else(|| {
            let text = "there are too many sign-ins at this node: try again shortly";
            ApiError::new(Code::ResourceExhausted, text)
        })
    }
}
