//! Ends streams and WebSockets when their API key ends.
//!
//! A token is verified only when a stream begins. So each stream holds a *lease*, which watches the key, and ends when
//! the key is revoked, expires or loses the needed role. Only the keys that are stored in the replicated log can end;
//! those of the configuration cannot.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::{Stream, StreamExt as _, stream};
use tandem_control_plane::StoredKeys;
use tandem_model::{ApiKeyId, ProjectId, Role, Timestamp};
use tokio::time::sleep;

use super::ring::KeyUseError;
use super::uses::{KeyUses, OpenUse};

/// The longest wait for an expiry before the wall clock is read again. It may have been set in the meantime.
const CLOCK_INTERVAL: Duration = Duration::from_secs(60);

/// Gives out a [`KeyLease`] for each stream.
#[derive(Clone)]
pub struct KeyLeases {
    stored: StoredKeys,
    uses: KeyUses,
}

/// The right of a stream to go on. While it exists, its key counts as in use.
#[derive(Clone)]
pub struct KeyLease {
    stored: StoredKeys,
    used: Arc<OpenUse>,
    least_role: Role,
    /// Whether the log had the key when the stream began.
    was_stored: bool,
    /// Whether the stream may show other projects than that of its key.
    needs_all_projects: bool,
}

impl KeyLeases {
    #[must_use]
    pub fn new(stored: StoredKeys, uses: KeyUses) -> Self {
        Self { stored, uses }
    }

    /// The lease of a stream that needs this role. It never ends for a name that is no key of the log.
    #[must_use]
    pub fn lease(&self, key: &str, least_role: Role) -> KeyLease {
        KeyLease {
            stored: self.stored.clone(),
            used: Arc::new(self.uses.open(key)),
            least_role,
            was_stored: self.stored.get(key).is_some(),
            needs_all_projects: false,
        }
    }
}

impl KeyLease {
    /// If the key acts in all projects, the lease also ends when it no longer does.
    #[must_use]
    pub fn in_all_projects(mut self) -> Self {
        let key = self.stored.get(self.used.key());
        self.needs_all_projects = key.is_some_and(|key| key.spec.all_projects);
        self
    }

    /// For a project other than the key's own, the lease also ends unless the key acts in all projects.
    #[must_use]
    pub fn in_project(mut self, project: ProjectId) -> Self {
        self.needs_all_projects = ApiKeyId::project_of(self.used.key()) != project;
        self
    }

    /// Waits until the key is revoked, has expired, or has lost the role. If that is so, the first poll completes.
    pub async fn ended(&self) -> KeyUseError {
        let mut stored = self.stored.clone();
        loop {
            match self.check() {
                Ok(None) => stored.changed().await,
                Ok(Some(expires_at)) => tokio::select! {
                    () = stored.changed() => {}
                    () = sleep(time_until(expires_at).min(CLOCK_INTERVAL)) => {}
                },
                Err(fault) => {
                    tracing::debug!(
                        key = self.used.key(),
                        ?fault,
                        "a stream ends with its API key"
                    );
                    return fault;
                }
            }
        }
    }

    /// Whether [`Self::ended`] would complete at once.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.check().is_err()
    }

    /// Breaks a download off when the key ends. The error shows the client that its file is incomplete.
    pub fn bound<T, S>(self, parts: S) -> impl Stream<Item = io::Result<T>> + use<T, S>
    where
        S: Stream<Item = io::Result<T>>,
    {
        stream::try_unfold((Box::pin(parts), self), |(mut parts, lease)| async move {
            lease.check().map_err(io::Error::other)?;
            let part = parts.next().await.transpose()?;
            Ok(part.map(|part| (part, (parts, lease))))
        })
    }

    /// The expiry of the key, if it has one.
    fn check(&self) -> Result<Option<Timestamp>, KeyUseError> {
        match self.stored.get(self.used.key()) {
            Some(key) => {
                KeyUseError::check(&key, self.least_role)?;
                if self.needs_all_projects && !key.acts_in_all_projects() {
                    return Err(KeyUseError::Confined);
                }
                Ok(key.spec.expires_at)
            }
            // The log forgets only revoked keys, and a snapshot can skip the revision that had this one.
            None if self.was_stored => Err(KeyUseError::Revoked),
            None => Ok(None),
        }
    }
}

fn time_until(time: Timestamp) -> Duration {
    Duration::from_nanos(
        time.unix_nanos
            .saturating_sub(tandem_telemetry::now().unix_nanos),
    )
}
