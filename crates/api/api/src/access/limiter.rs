//! The rates and connections of sources and API keys.
//!
//! A *source* is a client's address, or its IPv6 /64. A request with a valid token counts for its source and its key.
//! Any other request counts for its source, at a separate rate. A source that keeps sending forged tokens is first
//! delayed, and then locked out.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_api_base::Handles;
use tandem_api_base::events::queue::EventQueue;
use tandem_api_base::key_lookup::KeyLookup;
use tandem_call_log::{CallObserver as _, LockoutEvent};
use tandem_limits::{Lockout, Penalty, Rate, RecentMap, Source, TokenBucket, TrustedProxies};
use tandem_model::{ApiKeyId, ProjectId};
use tandem_tasks::lock;
use tandem_tcp_io::Connection;
use tandem_telemetry::instruments;

use super::callers::Callers;
use super::credentials::{Credentials, Verifier};
use super::key_shares::KeyShares;
use super::rate::exceeds;
use crate::config::ApiConfig;
use crate::config::access::ClientLimits;

/// The most sources whose rates are remembered.
const MAX_SOURCES: usize = 50_000;
/// The longest delay of a forged token. Each waiting request holds a connection.
const MAX_DELAY: Duration = Duration::from_millis(200);
/// The most reports of lock-outs, so that many sources cannot flood the receivers of webhooks.
const REPORTS: Rate = Rate::per_second(1, 20);

/// A limit refuses a request.
pub(super) struct Limited {
    /// `source`, `key` or `lockout`.
    pub(super) limit: &'static str,
    pub(super) text: String,
    pub(super) retry_after: Duration,
}

/// Counts the requests at all ports of the API.
pub(crate) struct Limiter {
    pub(super) verifier: Verifier,
    pub(super) key_lookup: KeyLookup,
    pub(super) proxies: TrustedProxies,
    limits: ClientLimits,
    keys: KeyShares,
    /// Separate from `anonymous`, so that strangers behind a proxy use up nothing of its other clients. For the same
    /// reason, a source has a rate in each project.
    authenticated: Mutex<RecentMap<(ProjectId, Source), TokenBucket>>,
    anonymous: Mutex<RecentMap<Source, TokenBucket>>,
    lockout: Mutex<Lockout>,
    reports: Mutex<TokenBucket>,
    events: EventQueue,
}

impl Limiter {
    pub(crate) fn new(
        config: &ApiConfig,
        handles: &Handles,
        callers: Callers,
        events: EventQueue,
    ) -> Arc<Self> {
        Arc::new(Self {
            verifier: Verifier::new(config, callers),
            proxies: config.access.trusted_proxies.clone(),
            limits: config.access.clients,
            key_lookup: handles.key_lookup.clone(),
            keys: KeyShares::new(handles),
            authenticated: RecentMap::new(MAX_SOURCES).into(),
            anonymous: RecentMap::new(MAX_SOURCES).into(),
            lockout: Lockout::new(config.access.clients.lockout).into(),
            reports: Mutex::default(),
            events,
        })
    }

    /// Counts a request, and returns the time that it must wait.
    pub(super) fn admit(
        &self,
        credentials: &Credentials,
        source: Source,
        connection: &Connection,
    ) -> Result<Duration, Limited> {
        let delay = match credentials {
            // A valid token passes even during a lock-out, so that a stranger cannot lock out the other clients of a
            // proxy.
            Credentials::Valid(key) => {
                return self
                    .admit_key(key, source, connection)
                    .map(|()| Duration::ZERO);
            }
            Credentials::Missing => Duration::ZERO,
            Credentials::Forged => self.count_failure(source)?,
        };
        let limit = self.limits.anonymous_requests_per_second;
        if exceeds(limit, |rate, now| {
            lock(&self.anonymous).entry(source).take(rate, now)
        }) {
            return Err(reached("source", "anonymous_requests_per_second", limit));
        }
        Ok(delay)
    }

    fn admit_key(&self, key: &str, source: Source, connection: &Connection) -> Result<(), Limited> {
        let limit = self.limits.requests_per_second;
        if exceeds(limit, |rate, now| {
            lock(&self.authenticated)
                .entry((ApiKeyId::project_of(key), source))
                .take(rate, now)
        }) {
            return Err(reached("source", "requests_per_second", limit));
        }
        self.keys
            .admit(key, connection)
            .map_err(|limit| reached("key", limit.field, limit.value))?;
        self.keys
            .admit_to_project(key)
            .map_err(|limit| reached("project", "requests_per_second", limit))?;
        // From now on, the connections of strangers cannot evict this one.
        connection.verify();
        Ok(())
    }

    /// Failures count for their source and never for the key that they name, or any stranger could lock out a key.
    fn count_failure(&self, source: Source) -> Result<Duration, Limited> {
        instruments::auth_failed("api");
        let mut lockout = lock(&self.lockout);
        let now = Instant::now();
        // The user is empty, so all failures of a source share one count.
        let penalty = lockout.penalty(source, b"", now);
        if lockout.record_failure(source, b"", now).is_some() {
            self.report_lockout(source, now);
        }
        match penalty {
            Penalty::None => Ok(Duration::ZERO),
            Penalty::Delay(delay) => Ok(delay.min(MAX_DELAY)),
            Penalty::Locked(retry_after) => Err(Limited {
                limit: "lockout",
                text: "too many invalid tokens from this address: check the API key and secret"
                    .to_owned(),
                retry_after,
            }),
        }
    }

    fn report_lockout(&self, source: Source, now: Instant) {
        instruments::locked_out("api");
        if lock(&self.reports).take(REPORTS, now) {
            tracing::warn!("a source of invalid tokens is locked out");
            self.events.locked_out(&LockoutEvent {
                source: source.to_string(),
                interface: "api",
                user: None,
                duration: self.limits.lockout.duration,
            });
        }
    }
}

fn reached(limit: &'static str, field: &str, value: u32) -> Limited {
    Limited {
        limit,
        text: format!("this {limit} has reached its limit {field} = {value}: try again later"),
        retry_after: Duration::from_secs(1),
    }
}
