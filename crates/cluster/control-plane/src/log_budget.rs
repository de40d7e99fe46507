//! Limits the bytes that a project adds to the log in a day, because every node keeps them for ever.

use tandem_catalog::{ClusterCatalog, DailyWrites, Envelope, Event, KeyEvent, Refusal};
use tandem_disk::Space;
use tandem_model::{ProjectId, Timestamp};
use tandem_pools::{BudgetKind, BudgetLimit, ProjectBudget};

/// A change is on the disk in Raft's log, in the journal and in the snapshot.
const COPIES: u64 = 3;
/// The bookkeeping that is possible each day however full the disk is: deleting a recording needs an audit entry.
const MIN_BOOKKEEPING_BYTES: u64 = 1 << 20;
/// The changes that are possible each day on a disk that other data has filled, such as another project's call records.
const MIN_CHANGE_BYTES: u64 = 1 << 20;
/// The free space that only the operator's changes may use. Call records and recordings stop before it.
const OPERATOR_RESERVE_BYTES: u64 = 16 << 20;

/// The budget of one project at one moment.
pub(crate) struct LogBudget {
    written: DailyWrites,
    budget: ProjectBudget,
}

impl LogBudget {
    /// Without `space`, only the project's limit applies.
    pub(crate) fn new(
        cluster: &ClusterCatalog,
        project: ProjectId,
        now: Timestamp,
        space: Option<Space>,
    ) -> Self {
        let written = cluster.log_usage().today(project, now);
        let on_disk = (written.change_bytes + written.bookkeeping_bytes) * COPIES;
        let limits = cluster
            .projects()
            .get(project)
            .map(|project| &project.spec.limits);
        Self {
            written,
            budget: ProjectBudget::new(BudgetKind::Log, limits)
                .with_disk_share(space.map(|space| disk_share(space, on_disk))),
        }
    }

    /// Rejects an envelope that does not fit into the rest of the budget.
    pub(crate) fn check(&self, envelope: &Envelope) -> Result<(), Refusal> {
        if envelope.events.iter().all(is_always_recorded) {
            return Ok(());
        }
        if envelope.is_bookkeeping() {
            return self.check_bookkeeping();
        }
        let bytes = tandem_consensus::encode(envelope).len() as u64;
        self.check_total(self.written.change_bytes + bytes)
    }

    /// Audit entries and revoked tokens have a budget of their own, so that changes cannot block an erasure.
    pub(crate) fn check_bookkeeping(&self) -> Result<(), Refusal> {
        if self.written.bookkeeping_bytes < MIN_BOOKKEEPING_BYTES {
            return Ok(());
        }
        self.check_total(self.written.bookkeeping_bytes)
    }

    fn check_total(&self, bytes: u64) -> Result<(), Refusal> {
        let cause = match self.budget.exceeded_limit(bytes) {
            None => return Ok(()),
            Some(BudgetLimit::Megabytes(megabytes)) => {
                format!("its limit log_megabytes_per_day is {megabytes}")
            }
            Some(BudgetLimit::DiskShare) => {
                "that is more than its share of the free disk space".to_owned()
            }
        };
        let text = format!(
            "the project would write {bytes} bytes to the log today, and {cause}: try again after midnight (UTC), or ask the operator"
        );
        Err(Refusal::LogBudget { text })
    }
}

/// The bytes of envelopes that fit into the project's share of the disk.
fn disk_share(space: Space, used_bytes: u64) -> u64 {
    if space.free_bytes < OPERATOR_RESERVE_BYTES {
        return 0;
    }
    MIN_CHANGE_BYTES.max(space.project_share(used_bytes) / COPIES)
}

/// A customer must be able to lock a thief out who has used up the budget. Each deletion or revocation follows a
/// creation, which bounds them. An audit entry was checked before its action, and that action is done. A guard
/// starts only with a change, and must be able to end.
fn is_always_recorded(event: &Event) -> bool {
    let is_deletion = event.object_id().is_some() && event.object().is_none();
    is_deletion
        || matches!(
            event,
            Event::ApiKey(KeyEvent::Revoked(_)) | Event::Audited(_) | Event::Guard(_)
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn budget(free_megabytes: u64) -> LogBudget {
        let space = Space {
            free_bytes: free_megabytes << 20,
            total_bytes: 500 << 20,
        };
        LogBudget::new(
            &ClusterCatalog::default(),
            ProjectId::from_random(1),
            Timestamp::default(),
            Some(space),
        )
    }

    #[test]
    fn small_disk_shrinks_the_log_budget() {
        assert!(budget(500).check_total(15 << 20).is_ok());
        assert!(budget(500).check_total(16 << 20).is_err());
        assert!(budget(25).check_total(1 << 20).is_ok());
        assert!(budget(15).check_total(1).is_err());
        assert!(budget(15).check_bookkeeping().is_ok());
    }
}
