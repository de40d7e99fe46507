//! The gateway's interface to failover: it saves and ends copies here, and background tasks carry them on.
//!
//! A *copy* is the saved state of a call, from which another process can continue it. The *driver* sends copies to
//! other gateways, and the *writer* puts them on disk. An *orphan* is a call that this process is taking over; it is
//! *contested* while another process may still carry it.

use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock};
use std::thread::Thread;
use std::time::{Duration, Instant};

use tandem_failover::{
    Barrier, CallCopy, CallProtection, Config, End, NodeId, Orphan, Ownership, Process, Protocol,
    Saved,
};
use tandem_model::CallId;
use tandem_tasks::lock;
use tokio::sync::Notify;

use crate::Standing;
use crate::backlogs::Backlogs;
use crate::purge::{NotPurged, Purges};

/// The maximum size of a call's saved state, so that each batch fits into a gRPC message.
const MAX_STATE_OCTETS: usize = 1 << 20;

/// The copies of this node's calls, and those that it holds for other nodes. Only [`Self::purge`] waits for I/O.
pub struct CallCopies {
    protocol: Mutex<Protocol>,
    /// Unset while failover is off. The node is then only a witness.
    config: OnceLock<Config>,
    /// Wakes the driver.
    changed: Notify,
    /// The writer of the journal.
    writer: OnceLock<Thread>,
    /// Calls of this node's last process whose ends this process or another node reports.
    continued: Mutex<HashSet<CallId>>,
    standing: Mutex<Standing>,
    /// The version of the protocol when the writer has begun its last write.
    written_version: AtomicU64,
    is_writing: AtomicBool,
    purges: Purges,
    backlogs: Backlogs,
}

impl CallCopies {
    pub(crate) fn new(process: Process) -> Self {
        Self {
            protocol: Mutex::new(Protocol::new(process, Config::default())),
            config: OnceLock::new(),
            changed: Notify::new(),
            writer: OnceLock::new(),
            continued: Mutex::default(),
            standing: Mutex::default(),
            written_version: AtomicU64::new(0),
            is_writing: AtomicBool::new(false),
            purges: Purges::default(),
            backlogs: Backlogs::new(),
        }
    }

    /// Whether [`Failover`](crate::Failover) runs. Takes no lock.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        self.config.get().is_some()
    }

    /// Replaces the state of a call. It is encrypted before it leaves this process, and goes only to nodes
    /// within its residency. A call with more than 1 MiB keeps its earlier state.
    pub fn save(&self, id: &CallId, saved: Saved) {
        if saved.state.len() > MAX_STATE_OCTETS {
            tracing::warn!(call = %id, "a call is too large to be copied: shorten its attributes");
        } else if self.protocol().save(id, saved) {
            self.backlogs.add(self.is_clustered());
            self.wake();
        }
    }

    /// Removes the copies of a call, so that no process continues it. A contested orphan is given back instead.
    pub fn end(&self, id: &CallId) -> End {
        let end = self.protocol().end(id);
        self.backlogs.add(self.is_clustered());
        self.wake();
        end
    }

    /// Waits until the journal on disk has only the present states of calls, and none of a call that has ended.
    ///
    /// # Errors
    /// [`NotPurged`] after 3 s. The writer goes on trying.
    pub async fn purge(&self) -> Result<(), NotPurged> {
        if !self.is_enabled() {
            return Ok(());
        }
        let request = self.purges.request();
        self.wake_writer();
        self.purges.wait_for(request).await
    }

    pub(crate) fn purges(&self) -> &Purges {
        &self.purges
    }

    pub(crate) fn backlogs(&self) -> &Backlogs {
        &self.backlogs
    }

    /// See [`Protocol::saved`].
    #[must_use]
    pub fn saved(&self, id: &CallId) -> Option<Saved> {
        self.protocol().saved(id)
    }

    /// See [`Protocol::close_dialog`].
    pub fn close_dialog(&self, id: &CallId) {
        self.protocol().close_dialog(id, Instant::now());
    }

    /// See [`Protocol::has_left_address`].
    #[must_use]
    pub fn has_left_address(&self, id: &CallId) -> bool {
        self.protocol().has_left_address(id)
    }

    /// See [`Protocol::note_audio`].
    pub fn note_audio(&self, id: &CallId) {
        self.protocol().note_audio(id);
    }

    /// Replaces the floating addresses that this node has. Their calls follow.
    pub fn set_held_ips(&self, ips: &[IpAddr]) {
        self.protocol().set_held_ips(ips, Instant::now());
        self.changed.notify_one();
    }

    /// Copies the BYE that is about to be sent in a call. Returns the id for [`Self::end_bye`]; `None` if the call has no copy.
    #[must_use]
    pub fn save_bye(&self, call: &CallId) -> Option<CallId> {
        let bye = CallId::from_random(rand::random());
        let is_saved = self.protocol().save_bye(call, &bye);
        self.wake();
        is_saved.then_some(bye)
    }

    /// See [`Protocol::end_bye`].
    pub fn end_bye(&self, bye: &CallId) {
        self.protocol().end_bye(bye);
        self.wake();
    }

    /// Notes that the peer of an orphan has accepted this process. The former primary is told to drop the call.
    pub fn confirm(&self, id: &CallId) {
        tracing::debug!(call = %id, "take-over confirmed by the peer");
        self.protocol().confirm(id);
        self.wake();
    }

    /// See [`Protocol::may_former_primary_send`].
    #[must_use]
    pub fn may_former_primary_send(&self, id: &CallId) -> bool {
        self.protocol().may_former_primary_send(id)
    }

    /// How long after a failure calls are still continued.
    #[must_use]
    pub fn max_outage(&self) -> Duration {
        self.config.get().copied().unwrap_or_default().max_outage
    }

    /// How long a floating address may take to reach its next host.
    #[must_use]
    pub fn address_timeout(&self) -> Duration {
        self.config
            .get()
            .copied()
            .unwrap_or_default()
            .address_timeout
    }

    /// Notes that the peer of an orphan has refused a re-INVITE.
    pub fn note_refusal(&self, id: &CallId) {
        self.protocol().note_refusal(id);
    }

    /// Leaves an orphan to its former primary.
    pub fn give_back(&self, id: &CallId) {
        tracing::debug!(call = %id, "call left to its former primary");
        self.protocol().give_back(id);
        self.wake();
    }

    /// Asks the nodes that may have taken a call over. [`Resume::fence`](crate::Resume::fence) follows.
    pub fn question(&self, id: &CallId) {
        self.protocol().question(id, Instant::now());
        self.wake();
    }

    /// Whether a call still belongs to this process.
    #[must_use]
    pub fn ownership(&self, id: &CallId) -> Ownership {
        self.protocol().ownership(id, Instant::now())
    }

    /// Notes whether this node still belongs to its cluster.
    pub fn set_standing(&self, standing: Standing) {
        *lock(&self.standing) = standing;
    }

    /// Whether this node still belongs to its cluster.
    #[must_use]
    pub fn standing(&self) -> Standing {
        *lock(&self.standing)
    }

    /// Whether another process could continue a call of this one from its copies.
    #[must_use]
    pub fn is_copied(&self, id: &CallId) -> bool {
        self.protocol().is_copied(id)
    }

    /// See [`Protocol::protection_of`].
    #[must_use]
    pub fn protection_of(&self, id: &CallId) -> CallProtection {
        self.protocol().protection_of(id, Instant::now())
    }

    /// Whether failover reports the end of a call of this node's last process, here or at another node.
    #[must_use]
    pub fn is_continued(&self, id: &str) -> bool {
        lock(&self.continued).contains(id)
    }

    /// See [`Protocol::barrier`].
    pub(crate) fn barrier(&self, id: &CallId) -> Barrier {
        self.protocol().barrier(id, Instant::now())
    }

    /// [`Protocol::has_passed`], and the same for the disk.
    pub(crate) fn has_passed(&self, id: &CallId, barrier: Barrier, is_closed: bool) -> bool {
        let protocol = self.protocol();
        // Not every version has a change for the disk. And a busy gateway always has some that the disk lacks.
        let is_idle = protocol.is_disk_up_to_date() && !self.is_writing.load(Ordering::Relaxed);
        let is_written = is_idle || self.written_version.load(Ordering::Relaxed) >= barrier.version;
        is_written && protocol.has_passed(id, barrier, is_closed, Instant::now())
    }

    /// Runs a write to the disk. The protocol counts a batch as written as soon as it has handed the batch out, so
    /// `has_passed` must know of a write that is under way.
    pub(crate) fn while_writing<T>(&self, write: impl FnOnce() -> T) -> T {
        self.is_writing.store(true, Ordering::Relaxed);
        let version = self.protocol().version();
        let result = write();
        // After a failure there is no journal, so it has nothing outdated either.
        self.written_version.store(version, Ordering::Relaxed);
        self.is_writing.store(false, Ordering::Relaxed);
        result
    }

    /// See [`Protocol::offer`].
    pub(crate) fn offer(&self, id: &CallId, target: NodeId) -> Option<CallCopy> {
        let copy = self.protocol().offer(id, target);
        self.wake();
        copy
    }

    /// See [`Protocol::adopt`].
    pub(crate) fn adopt(&self, id: &CallId, copy: CallCopy, primary: Process) -> Option<Orphan> {
        let orphan = self.protocol().adopt(id, copy, primary);
        self.wake();
        orphan
    }

    pub(crate) fn enable(&self, protocol: Protocol, config: Config) {
        *self.protocol() = protocol;
        self.config.get_or_init(|| config);
    }

    pub(crate) fn add_continued(&self, calls: impl IntoIterator<Item = CallId>) {
        lock(&self.continued).extend(calls);
    }

    /// Waits until the protocol has had an input.
    pub(crate) async fn changed(&self) {
        self.changed.notified().await;
    }

    /// Names the thread that each change unparks.
    pub(crate) fn set_writer(&self, thread: Thread) {
        self.writer.get_or_init(|| thread);
    }

    pub(crate) fn protocol(&self) -> MutexGuard<'_, Protocol> {
        lock(&self.protocol)
    }

    fn is_clustered(&self) -> bool {
        self.config.get().is_some_and(|config| config.is_clustered)
    }

    pub(crate) fn wake(&self) {
        // The changes of a single node concern only its disk.
        if self.is_clustered() {
            self.changed.notify_one();
        }
        self.wake_writer();
    }

    pub(crate) fn wake_writer(&self) {
        self.writer.get().into_iter().for_each(Thread::unpark);
    }
}
