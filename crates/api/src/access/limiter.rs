//! The rates and connections of sources and API keys.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_api_base::events::queue::EventQueue;
use tandem_call_log::{CallObserver as _, LockoutEvent};
use tandem_limits::{Lockout, Penalty, Rate, RecentMap, Source, TokenBucket};
use tandem_tcp_io::Connection;
use tandem_telemetry::instruments;
use tokio::sync::Semaphore;

use super::credentials::{Credentials, Verifier};
use crate::config::ApiConfig;
use crate::config::access::ClientLimits;

/// The most sources whose rates are remembered.
const MAX_SOURCES: usize = 50_000;
/// A client may save up the requests of this many seconds.
const BURST_SECONDS: u32 = 2;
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
    limits: ClientLimits,
    keys: BTreeMap<String, KeyShare>,
    /// Separate from `anonymous`, so that strangers behind a proxy use up nothing of its other clients.
    authenticated: Mutex<RecentMap<Source, TokenBucket>>,
    anonymous: Mutex<RecentMap<Source, TokenBucket>>,
    lockout: Mutex<Lockout>,
    reports: Mutex<TokenBucket>,
    events: EventQueue,
}

struct KeyShare {
    requests_per_second: u32,
    requests: Mutex<TokenBucket>,
    most_connections: u32,
    connections: Arc<Semaphore>,
}

impl Limiter {
    pub(crate) fn new(config: &ApiConfig, events: EventQueue) -> Arc<Self> {
        let keys = config.access.keys.iter().map(|(key, limits)| {
            let share = KeyShare {
                requests_per_second: limits.requests_per_second,
                requests: Mutex::default(),
                most_connections: limits.connections,
                connections: Arc::new(Semaphore::new(limits.connections as usize)),
            };
            (key.clone(), share)
        });
        Arc::new(Self {
            verifier: Verifier::new(config),
            limits: config.access.clients,
            keys: keys.collect(),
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
        connection: &Connection,
    ) -> Result<Duration, Limited> {
        let source = connection.source();
        let delay = match credentials {
            // A valid token passes even during a lock-out, so that a stranger cannot lock out the other clients of a
            // proxy.
            Credentials::Valid(key) => {
                return self.admit_key(key, connection).map(|()| Duration::ZERO);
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

    fn admit_key(&self, key: &str, connection: &Connection) -> Result<(), Limited> {
        let limit = self.limits.requests_per_second;
        if exceeds(limit, |rate, now| {
            lock(&self.authenticated)
                .entry(connection.source())
                .take(rate, now)
        }) {
            return Err(reached("source", "requests_per_second", limit));
        }
        if let Some(share) = self.keys.get(key) {
            if share.most_connections > 0 && !connection.hold_permit(&share.connections) {
                return Err(reached("key", "connections", share.most_connections));
            }
            if exceeds(share.requests_per_second, |rate, now| {
                lock(&share.requests).take(rate, now)
            }) {
                return Err(reached(
                    "key",
                    "requests_per_second",
                    share.requests_per_second,
                ));
            }
        }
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

fn exceeds(per_second: u32, take: impl FnOnce(Rate, Instant) -> bool) -> bool {
    per_second > 0
        && !take(
            Rate::per_second(per_second, per_second.saturating_mul(BURST_SECONDS)),
            Instant::now(),
        )
}

fn reached(limit: &'static str, field: &str, value: u32) -> Limited {
    Limited {
        limit,
        text: format!("this {limit} has reached its limit {field} = {value}: try again later"),
        retry_after: Duration::from_secs(1),
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // After a panic, at worst one request is miscounted.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
