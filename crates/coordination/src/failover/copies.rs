//! The gateway's interface to failover: it saves and ends copies here, and background tasks carry them on.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::Thread;

use bytes::Bytes;
use tandem_model::CallId;
use tokio::sync::Notify;

use super::batch::CopyMap;
use super::held::HeldCopies;
use super::own::{OwnCopies, Place};
use super::take_overs::{TakeOver, TakeOvers};
use super::{Orphan, Process};

/// The maximum size of a call's saved state (its facts), so that each batch fits into a gRPC message.
const MAX_FACTS_OCTETS: usize = 1 << 20;

/// The copies of this node's calls, and those that it holds for other nodes. No method waits for I/O.
#[derive(Default)]
pub struct CallCopies {
    own: Mutex<OwnCopies>,
    /// Locked before `own`.
    standby: Mutex<StandbyState>,
    /// Wakes the replicator.
    changed: Notify,
    /// The writer of the journal.
    writer: OnceLock<Thread>,
    pub(super) survey_requested: Notify,
    /// Calls of this node's last process whose ends another process reports. Unset while failover is off.
    continued: OnceLock<HashSet<CallId>>,
}

/// Under one lock, so that a survey finds each call either held or taken over.
#[derive(Default)]
pub(super) struct StandbyState {
    pub(super) held: HeldCopies,
    pub(super) take_overs: TakeOvers,
}

impl CallCopies {
    /// Whether [`Failover`](super::Failover) runs. Takes no lock.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        self.continued.get().is_some()
    }

    /// Replaces the facts of a call. They are encrypted before they leave this process. A call with more than 1 MiB
    /// keeps its earlier facts.
    pub fn save(&self, id: &CallId, facts: Bytes) {
        if facts.len() > MAX_FACTS_OCTETS {
            tracing::warn!(call = %id, "a call is too large to be copied: shorten its attributes");
        } else if self.own().save(id, facts) {
            self.wake();
        }
    }

    /// Removes the copies of a call, so that no process continues it.
    pub fn end(&self, id: &CallId) {
        self.own().remove(id);
        self.wake();
    }

    /// Notes that the peer of an orphan has responded to this process. The former owner must drop the call.
    pub fn confirm(&self, id: &CallId) {
        tracing::debug!(call = %id, "take-over confirmed by the peer");
        self.standby().take_overs.confirm(id);
    }

    /// Asks the other nodes soon which calls they have taken over. [`Resume::fence`](super::Resume::fence) follows.
    pub fn request_survey(&self) {
        self.survey_requested.notify_one();
    }

    /// Leaves an orphan to its former owner.
    pub fn give_back(&self, id: &CallId) {
        tracing::debug!(call = %id, "call left to its former owner");
        self.standby().take_overs.forget(id);
    }

    /// Whether a call of this node's last process was taken over, by this process or by another node.
    #[must_use]
    pub fn is_continued(&self, id: &str) -> bool {
        self.continued.get().is_some_and(|calls| calls.contains(id))
    }

    pub(super) fn enable(&self, continued: HashSet<CallId>) {
        self.continued.get_or_init(|| continued);
    }

    /// Makes this process the owner of calls in their next epoch, unless it has taken them over before.
    pub(super) fn adopt(
        &self,
        take_overs: &mut TakeOvers,
        copies: CopyMap,
        rival: Option<Process>,
    ) -> Vec<Orphan> {
        let mut orphans = Vec::new();
        for (id, mut copy) in copies {
            if take_overs.after(&id, copy.epoch).is_some() {
                continue;
            }
            copy.epoch = copy.epoch.saturating_add(1);
            tracing::debug!(call = %id, epoch = copy.epoch, from = rival.map(|rival| rival.node), "taking over call");
            take_overs.insert(
                id.clone(),
                TakeOver {
                    epoch: copy.epoch,
                    rival,
                },
            );
            // Copied before the re-INVITE succeeds, because this process may fail, too.
            self.own().insert(&id, copy.clone());
            orphans.push(Orphan {
                id,
                facts: copy.facts,
                take_overs: copy.epoch.saturating_sub(copy.saved_epoch),
            });
        }
        self.wake();
        orphans
    }

    /// Waits until the standby may lack a change.
    pub(super) async fn changed(&self) {
        if self.own().is_up_to_date(Place::Standby) {
            self.changed.notified().await;
        }
    }

    /// Names the thread that each change unparks.
    pub(super) fn set_writer(&self, thread: Thread) {
        self.writer.get_or_init(|| thread);
    }

    pub(super) fn own(&self) -> MutexGuard<'_, OwnCopies> {
        self.own.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn standby(&self) -> MutexGuard<'_, StandbyState> {
        self.standby.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn wake(&self) {
        self.changed.notify_one();
        self.writer.get().into_iter().for_each(Thread::unpark);
    }
}
