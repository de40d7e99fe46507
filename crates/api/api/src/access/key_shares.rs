//! Counts the requests and connections of each API key, whose limits may change at any time.
//!
//! A key's *share* is its use of this node: a token bucket for its requests, and a semaphore with one permit for each
//! connection that it may have.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tandem_api_base::Handles;
use tandem_api_base::keys::{KeyUses, LimitsByKey};
use tandem_control_plane::ControlPlane;
use tandem_limits::TokenBucket;
use tandem_model::{ApiKeyId, ProjectId};
use tandem_tasks::lock;
use tandem_tcp_io::Connection;
use tokio::sync::Semaphore;

use super::rate::exceeds;

/// The shares of the keys that have a limit of requests or connections.
pub(super) struct KeyShares {
    limits: LimitsByKey,
    uses: KeyUses,
    shares: Mutex<HashMap<String, Share>>,
    plane: ControlPlane,
    /// Bounded by the number of projects.
    requests_of_projects: Mutex<HashMap<ProjectId, TokenBucket>>,
}

/// The limit that refuses a request.
pub(super) struct ReachedLimit {
    pub(super) field: &'static str,
    pub(super) value: u32,
}

struct Share {
    requests: TokenBucket,
    connections: Arc<Semaphore>,
    /// All permits of `connections`, free or held.
    permits: usize,
}

impl KeyShares {
    /// Counts a request for the project of its key. The error is the project's limit of requests in a second.
    pub(super) fn admit_to_project(&self, key: &str) -> Result<(), u32> {
        let id = ApiKeyId::project_of(key);
        let catalog = self.plane.cluster_catalog();
        let Some(project) = catalog.projects().get(id) else {
            return Ok(());
        };
        let per_second = project.spec.limits.requests_per_second;
        let mut requests = lock(&self.requests_of_projects);
        if exceeds(per_second, |rate, now| {
            requests.entry(id).or_default().take(rate, now)
        }) {
            return Err(per_second);
        }
        Ok(())
    }

    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            limits: handles.key_limits.clone(),
            uses: handles.key_uses.clone(),
            shares: Mutex::default(),
            plane: handles.plane.clone(),
            requests_of_projects: Mutex::default(),
        }
    }

    /// Counts a request with valid credentials. A name that is no API key has no limits.
    pub(super) fn admit(&self, key: &str, connection: &Connection) -> Result<(), ReachedLimit> {
        let limits = self.limits.read(key, |limits| {
            (limits.requests_per_second, limits.connections)
        });
        let Some((per_second, max_connections)) = limits else {
            return Ok(());
        };
        self.uses.note(key);
        if per_second == 0 && max_connections == 0 {
            return Ok(());
        }
        // After a panic, at worst one request is miscounted.
        let mut shares = lock(&self.shares);
        if !shares.contains_key(key) {
            // Drops the shares of keys that no longer exist, so that this map is bounded by the number of keys.
            shares.retain(|name, _| self.limits.read(name, |_| ()).is_some());
        }
        let share = shares.entry(key.to_owned()).or_insert_with(Share::new);
        if max_connections > 0 && !share.hold(connection, max_connections as usize) {
            return Err(ReachedLimit {
                field: "connections",
                value: max_connections,
            });
        }
        if exceeds(per_second, |rate, now| share.requests.take(rate, now)) {
            return Err(ReachedLimit {
                field: "requests_per_second",
                value: per_second,
            });
        }
        Ok(())
    }
}

impl Share {
    fn new() -> Self {
        Self {
            requests: TokenBucket::default(),
            connections: Arc::new(Semaphore::new(0)),
            permits: 0,
        }
    }

    /// Counts a connection for the key until it closes. Returns `false` if `limit` other connections count already.
    fn hold(&mut self, connection: &Connection, limit: usize) -> bool {
        if self.permits < limit {
            self.connections.add_permits(limit - self.permits);
            self.permits = limit;
        }
        // Connections above a lowered limit stay open. Their permits are forgotten as they return.
        self.permits -= self.connections.forget_permits(self.permits - limit);
        connection.hold_permit(&self.connections)
    }
}
