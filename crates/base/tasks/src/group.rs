//! Tasks that stop together.
//!
//! At shutdown, an ordinary task (`spawn`) is aborted at once. A *graceful* task (`spawn_graceful`) gets some time to
//! finish first.
//!
//! Both are *critical*: their panic stops the node. A task for one request, connection or call must be spawned as
//! *transient* instead, so that a single peer cannot stop the node.

use std::collections::HashMap;
use std::ops::Deref;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt as _;
use tokio::runtime::Handle;
use tokio::task::{AbortHandle, Id, JoinError, JoinSet};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::lock;
use crate::panics::{catch_panic, stop_on_panic};

/// Owns tasks that stop together. Shut a group down before the groups whose tasks it uses.
///
/// It derefs to its [`Spawner`], which is all that the users of a group get.
#[must_use = "dropping it aborts the tasks"]
pub struct TaskGroup(Spawner);

/// Adds tasks to a [`TaskGroup`], from any thread.
#[derive(Clone)]
pub struct Spawner(Arc<Shared>);

struct Shared {
    /// SIP threads have no runtime of their own.
    runtime: Handle,
    stopping: CancellationToken,
    abortable: Mutex<Tasks>,
    graceful: Mutex<Tasks>,
}

#[derive(Default)]
struct Tasks {
    set: JoinSet<()>,
    names: HashMap<Id, &'static str>,
}

impl TaskGroup {
    /// An empty group on the current runtime.
    ///
    /// # Panics
    /// Outside a tokio runtime.
    pub fn current() -> Self {
        Self::on(Handle::current())
    }

    /// An empty group on this runtime.
    pub fn on(runtime: Handle) -> Self {
        Self(Spawner(Arc::new(Shared {
            runtime,
            stopping: CancellationToken::new(),
            abortable: Mutex::default(),
            graceful: Mutex::default(),
        })))
    }

    /// Aborts the ordinary tasks, and gives the graceful ones `grace` to finish. When it returns, every task has dropped
    /// what it held.
    pub async fn shutdown(self, grace: Duration) {
        let shared = &self.0.0;
        shared.stopping.cancel();
        take(&shared.abortable).set.shutdown().await;
        let mut graceful = take(&shared.graceful);
        if timeout(grace, graceful.join_all()).await.is_err() {
            tracing::debug!(tasks = ?graceful.names.values(), "tasks have not finished in time, and are aborted");
            graceful.set.shutdown().await;
        }
    }

    /// [`Self::shutdown`] without a time limit, for tasks that write their last changes to the disk.
    pub async fn finish(self) {
        self.shutdown(Duration::MAX).await;
    }
}

impl Deref for TaskGroup {
    type Target = Spawner;

    fn deref(&self) -> &Spawner {
        &self.0
    }
}

impl Drop for TaskGroup {
    fn drop(&mut self) {
        // Tasks may hold spawners, so the sets would otherwise keep themselves alive.
        let shared = &self.0.0;
        shared.stopping.cancel();
        drop(take(&shared.abortable));
        drop(take(&shared.graceful));
    }
}

impl Spawner {
    /// Runs a task until it ends or the group shuts down. After the shutdown, the task is dropped at once.
    ///
    /// The task may return, but its panic stops the node.
    pub fn spawn(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        self.spawn_abortable(name, stop_on_panic(name, task).map(drop));
    }

    /// Like [`Self::spawn`], for one request, connection or call. A panic ends only this task.
    pub fn spawn_transient(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) {
        self.spawn_abortable(name, catch_panic(name, task).map(drop));
    }

    /// Runs a task that the shutdown waits for. It must end soon by itself, or watch [`Self::stopping`].
    ///
    /// Its panic stops the node.
    pub fn spawn_graceful(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> AbortHandle {
        let task = stop_on_panic(name, task).map(drop);
        lock(&self.0.graceful).spawn(name, task, &self.0.runtime)
    }

    /// Like [`Self::spawn_graceful`], for one request, connection or call. A panic ends only this task.
    pub fn spawn_transient_graceful(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> AbortHandle {
        let task = catch_panic(name, task).map(drop);
        lock(&self.0.graceful).spawn(name, task, &self.0.runtime)
    }

    fn spawn_abortable(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        let mut tasks = lock(&self.0.abortable);
        if !self.0.stopping.is_cancelled() {
            tasks.spawn(name, task, &self.0.runtime);
        }
    }

    /// The runtime of the group's tasks.
    #[must_use]
    pub fn runtime(&self) -> &Handle {
        &self.0.runtime
    }

    /// A token that is cancelled when the shutdown begins.
    #[must_use]
    pub fn stopping(&self) -> CancellationToken {
        self.0.stopping.clone()
    }
}

impl Tasks {
    fn spawn(
        &mut self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
        runtime: &Handle,
    ) -> AbortHandle {
        // A `JoinSet` keeps finished tasks until they are joined.
        while let Some(outcome) = self.set.try_join_next_with_id() {
            self.forget(outcome);
        }
        let handle = self.set.spawn_on(task, runtime);
        self.names.insert(handle.id(), name);
        handle
    }

    async fn join_all(&mut self) {
        while let Some(outcome) = self.set.join_next_with_id().await {
            self.forget(outcome);
        }
    }

    fn forget(&mut self, outcome: Result<(Id, ()), JoinError>) {
        let id = outcome.map_or_else(|error| error.id(), |(id, ())| id);
        self.names.remove(&id);
    }
}

/// Empties a set, so that its tasks are awaited and dropped outside the lock.
fn take(tasks: &Mutex<Tasks>) -> Tasks {
    std::mem::take(&mut *lock(tasks))
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use tokio::sync::oneshot;
    use tokio::time::{Instant, sleep};

    use super::*;

    const GRACE: Duration = Duration::from_secs(5);

    /// Never ends, and holds a reference meanwhile.
    async fn hold<T>(_held: T) {
        pending().await
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_waits_only_for_graceful_tasks() {
        let group = TaskGroup::current();
        let held = Arc::new(());
        group.spawn("loop", hold(Arc::clone(&held)));
        let stopping = group.stopping();
        group.spawn_graceful("writer", async move {
            stopping.cancelled().await;
            sleep(Duration::from_secs(1)).await;
        });
        let began = Instant::now();
        group.shutdown(GRACE).await;
        assert_eq!(began.elapsed(), Duration::from_secs(1));
        assert_eq!(Arc::strong_count(&held), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn late_tasks_are_aborted() {
        let group = TaskGroup::current();
        let spawner = Spawner::clone(&group);
        let held = Arc::new(());
        group.spawn_graceful("stuck", hold(Arc::clone(&held)));
        let began = Instant::now();
        group.shutdown(GRACE).await;
        spawner.spawn("after the shutdown", hold(Arc::clone(&held)));
        assert_eq!(began.elapsed(), GRACE);
        assert_eq!(Arc::strong_count(&held), 1);
    }

    #[tokio::test]
    async fn drop_aborts_a_task_that_holds_its_spawner() {
        let group = TaskGroup::current();
        let (sender, dropped) = oneshot::channel::<()>();
        group.spawn("cycle", hold((Spawner::clone(&group), sender)));
        drop(group);
        assert!(dropped.await.is_err());
    }
}
