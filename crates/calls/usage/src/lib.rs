//! Counts the calls of accounts, of API keys, and of trunks with a quota, over the whole cluster and without the Raft log.
//!
//! Each node counts its own calls, and the sum decides. `router.rs` says which nodes are sent a change.

mod budget;
mod count;
mod exchange;
mod fetch;
mod file;
mod from_wire;
mod informed;
mod ledger;
mod owner_codec;
#[cfg(test)]
mod round_trip_tests;
mod router;
mod sender;
#[cfg(test)]
mod tests;
mod to_wire;

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use tandem_membership::nodes::Nodes;
use tandem_model::{ACCOUNTS_TRUNK, CallId, ProjectId, SpeechUsage};
use tandem_tasks::{Spawner, lock};
use tandem_telemetry::instruments;
use tokio::sync::Notify;

pub use budget::{Budget, CallOwner, Denied, QuotaOwner};
pub use count::Totals;
pub use exchange::UsageService;
use fetch::Fetcher;
use file::UsageFile;
use ledger::Ledger;
use sender::Sender;

/// The first call of an API key or account to a destination.
#[derive(Clone, Copy, Debug)]
pub struct NewDestination<'a> {
    /// The API key or account.
    pub owner: &'a QuotaOwner,
    /// As in [`tandem_model::DialledNumber::destination`].
    pub destination: &'a str,
    /// The call that is placed, redirected or transferred there.
    pub call: &'a CallId,
}

type Observer = Box<dyn Fn(NewDestination<'_>) + Send + Sync>;

/// The counts of the cluster, as this node knows them.
pub struct Usage {
    nodes: Arc<Nodes>,
    ledger: Mutex<Ledger>,
    /// Whether any live call is counted. Spares the other calls the lock.
    has_calls: AtomicBool,
    /// Wakes the task that informs the other nodes.
    changed: Notify,
    fetcher: tokio::sync::Mutex<Fetcher>,
    file: UsageFile,
    observer: OnceLock<Observer>,
}

impl Usage {
    /// Reads the saved counts from `dir`, which must exist, and starts the tasks that save and exchange them.
    pub async fn start(nodes: Arc<Nodes>, dir: &Path, tasks: &Spawner) -> Arc<Self> {
        let usage = Arc::new(Self::open(nodes, dir.join("usage")).await);
        tasks.spawn_graceful(
            "writer of usage",
            Arc::clone(&usage).keep_saved(tasks.stopping()),
        );
        if usage.nodes.plane().cluster().is_some() {
            let sender = Sender::new(Arc::clone(&usage));
            tasks.spawn_graceful("sender of usage", sender.run(tasks.stopping()));
        }
        usage
    }

    /// Counts a new call, unless it is counted already. Never waits: calls that other nodes have admitted within the
    /// last round trip may be missing from the sum.
    ///
    /// # Errors
    /// [`Denied`], with the first limit that is reached. The call is not counted then.
    pub fn admit(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        if budgets.is_empty() {
            return Ok(());
        }
        self.change(|ledger, now| ledger.admit(call, budgets, now))
    }

    /// Checks the budgets for which a call is not counted yet, without counting it.
    ///
    /// # Errors
    /// [`Denied`], with the first limit that is reached.
    pub fn check(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        if budgets.is_empty() {
            return Ok(());
        }
        let ledger = self.ledger();
        ledger.check(&ledger.uncounted(call, budgets), 1, now_ms())
    }

    /// Moves an unanswered call to other budgets. It stays among the day's calls of the former ones, and counts once for
    /// those that it keeps.
    ///
    /// # Errors
    /// [`Denied`], with the first limit that is reached. The call keeps its former budgets then.
    pub fn reroute(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        self.change(|ledger, now| ledger.reroute(call, budgets, now))
    }

    /// Goes on counting an answered call that another process has admitted.
    pub fn resume(&self, call: &CallId, budgets: &[Budget]) {
        if !budgets.is_empty() {
            self.change(|ledger, now| ledger.resume(call, budgets, now));
        }
    }

    /// Counts an unanswered call as live. Another gateway has admitted it, and counted it for the day.
    pub fn adopt(&self, call: &CallId, budgets: &[Budget]) {
        self.change(|ledger, now| ledger.adopt(call, budgets, now));
    }

    /// Begins to count the minutes of a call.
    pub fn answer(&self, call: &CallId) {
        self.change_call(call, Ledger::answer);
    }

    /// Stops counting a call.
    pub fn end(&self, call: &CallId) {
        self.change_call(call, Ledger::end);
    }

    /// Takes back the admission of a call that has not begun.
    pub fn cancel(&self, call: &CallId) {
        self.change_call(call, Ledger::cancel);
    }

    /// Counts work of the speech recogniser or of a speech server for a project's daily limits.
    pub fn add_speech(&self, project: ProjectId, usage: SpeechUsage) {
        self.change(|ledger, now| ledger.add_speech(&QuotaOwner::Project(project), usage, now));
    }

    /// Remembers a destination, and reports it if the owner has never called it.
    pub fn note_destination(&self, called: NewDestination<'_>) {
        let NewDestination {
            owner,
            destination,
            call,
        } = called;
        if !self
            .ledger()
            .add_destination(&owner.stored_name(), destination)
        {
            return;
        }
        tracing::info!(owner = %owner, destination, %call, "the first call to a destination");
        let label = match owner {
            QuotaOwner::Key(key) => key,
            // A series for each account would be too many.
            QuotaOwner::Account(_) | QuotaOwner::Trunk(_) | QuotaOwner::Project(_) => {
                ACCOUNTS_TRUNK
            }
        };
        instruments::new_destination(label, 1);
        if let Some(observer) = self.observer.get() {
            observer(called);
        }
        self.changed.notify_one();
        self.file.hurry();
    }

    /// Sets the receiver of new destinations, which runs on a SIP thread and must not block. Only the first receiver is
    /// kept.
    pub fn observe(&self, observer: impl Fn(NewDestination<'_>) + Send + Sync + 'static) {
        self.observer.get_or_init(|| Box::new(observer));
    }

    /// The sum over all nodes. Below half of an owner's limits it may lack calls of other nodes, unless
    /// [`Self::refresh`] has just run.
    #[must_use]
    pub fn totals(&self, owner: &QuotaOwner) -> Totals {
        self.ledger().totals(owner, now_ms())
    }

    /// The destinations that a key or account has ever called.
    #[must_use]
    pub fn destinations_of(&self, owner: &QuotaOwner) -> Vec<String> {
        self.ledger().destinations_of(&owner.stored_name())
    }

    fn change_call(&self, call: &CallId, change: fn(&mut Ledger, &CallId, u64)) {
        if self.has_calls.load(Ordering::Relaxed) {
            self.change(|ledger, now| change(ledger, call, now));
        }
    }

    fn change<T>(&self, change: impl FnOnce(&mut Ledger, u64) -> T) -> T {
        let mut ledger = self.ledger();
        let before = ledger.changes();
        let outcome = change(&mut ledger, now_ms());
        self.has_calls.store(ledger.has_calls(), Ordering::Relaxed);
        if ledger.changes() != before {
            self.changed.notify_one();
        }
        outcome
    }

    fn ledger(&self) -> MutexGuard<'_, Ledger> {
        lock(&self.ledger)
    }
}

/// Unix time in milliseconds, the unit of all times in this crate.
fn now_ms() -> u64 {
    tandem_telemetry::now().unix_nanos / 1_000_000
}
