//! Lets projects take turns at a server whose capacity is unknown.
//!
//! A server's own queue knows no owners. So an owner sends only as many requests as the server has shown that it can
//! work on at once, and its other requests wait here, where they delay nobody else.

#[cfg(test)]
mod tests;
mod window;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_model::PoolOwner;
use tandem_tasks::{Spawner, lock};
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, timeout};

use self::window::{Policy, Window};

/// How long an owner without requests is remembered.
const MAX_IDLE_TIME: Duration = Duration::from_secs(600);

/// The requests of all owners to a server. Clones share them.
///
/// The owners in the default project wait only if another project has sent a request in the last ten minutes.
#[derive(Clone)]
pub struct Turns(Arc<Shared>);

struct Shared {
    policy: Policy,
    tasks: Spawner,
    owners: Mutex<Owners>,
}

#[derive(Default)]
struct Owners {
    /// Bounded by the projects, keys and rules that were active within [`MAX_IDLE_TIME`].
    entries: HashMap<PoolOwner, Entry>,
    last_customer_at: Option<Instant>,
}

struct Entry {
    window: Window,
    used_at: Instant,
    released: Arc<Notify>,
}

/// The right to send one request.
#[must_use = "dropping it gives the turn up"]
pub struct Turn {
    turns: Turns,
    owner: PoolOwner,
}

impl Turns {
    /// Each owner may always have `min_requests` under way. `timeout` is the time that a requester waits for a response.
    #[must_use]
    pub fn new(min_requests: usize, timeout: Duration, tasks: Spawner) -> Self {
        let policy = Policy {
            min_size: min_requests.max(1),
            timeout,
        };
        Self(Arc::new(Shared {
            policy,
            tasks,
            owners: Mutex::default(),
        }))
    }

    /// Waits until the owner may send a request. The requester limits the time.
    pub async fn acquire(&self, owner: &PoolOwner) -> Turn {
        let released = self.with_entry(owner, |entry| Arc::clone(&entry.released));
        loop {
            // Before the attempt, so that no release is missed.
            let next_release = released.notified();
            if lock(&self.0.owners).try_acquire(owner, self.0.policy) {
                return Turn {
                    turns: self.clone(),
                    owner: owner.clone(),
                };
            }
            next_release.await;
        }
    }

    fn with_entry<T>(&self, owner: &PoolOwner, change: impl FnOnce(&mut Entry) -> T) -> T {
        change(lock(&self.0.owners).entry(owner, self.0.policy))
    }
}

impl Owners {
    fn try_acquire(&mut self, owner: &PoolOwner, policy: Policy) -> bool {
        if !owner.project().is_default() {
            self.last_customer_at = Some(Instant::now());
        }
        let is_shared = self
            .last_customer_at
            .is_some_and(|at| at.elapsed() < MAX_IDLE_TIME);
        let window = &mut self.entry(owner, policy).window;
        if is_shared && window.is_full() {
            return false;
        }
        window.acquire();
        true
    }

    fn entry(&mut self, owner: &PoolOwner, policy: Policy) -> &mut Entry {
        if self.entries.get(owner).is_none_or(Entry::is_expired) {
            self.entries.retain(|_, entry| !entry.is_expired());
        }
        let entry = self.entries.entry(owner.clone()).or_insert_with(|| Entry {
            window: Window::new(policy),
            used_at: Instant::now(),
            released: Arc::default(),
        });
        entry.used_at = Instant::now();
        entry
    }
}

impl Entry {
    fn is_expired(&self) -> bool {
        self.window.is_empty() && self.used_at.elapsed() >= MAX_IDLE_TIME
    }
}

impl Turn {
    /// Sends a request, and returns its result; `None` after the timeout, and at shutdown.
    ///
    /// The request keeps its turn and goes on if this future is dropped. Most servers finish a cancelled request, so an owner
    /// could otherwise fill their queue by hanging up.
    pub async fn run<T: Send + 'static, E: Send + 'static>(
        self,
        request: impl Future<Output = Result<T, E>> + Send + 'static,
    ) -> Option<Result<T, E>> {
        let (sender, result) = oneshot::channel();
        let tasks = self.turns.0.tasks.clone();
        tasks.spawn_transient("request to a shared server", async move {
            // The requester may have stopped waiting.
            let _ = sender.send(self.measure(request).await);
        });
        result.await.ok().flatten()
    }

    async fn measure<T, E>(
        self,
        request: impl Future<Output = Result<T, E>>,
    ) -> Option<Result<T, E>> {
        let Self { turns, owner } = &self;
        let sent_at = Instant::now();
        let result = timeout(turns.0.policy.timeout, request).await.ok();
        turns.with_entry(owner, |entry| match &result {
            Some(Ok(_)) => entry.window.handle_response(sent_at.elapsed(), Instant::now()),
            // An error is quick at any load, so it says nothing about the server's capacity.
            Some(Err(_)) => {}
            None => {
                tracing::debug!(project = %owner.project(), "a timeout halves an owner's requests to a server");
                entry.window.shrink();
            }
        });
        result
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        self.turns.with_entry(&self.owner, |entry| {
            entry.window.release();
            entry.released.notify_waiters();
        });
    }
}
