//! Counts the metadata in each project's rooms on this node.
//!
//! A room measures itself after every change, so all metadata counts, however it came in. Only the requests of
//! applications and new participants are checked: a call or room that comes from another node is never turned away.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};

use tandem_model::{ProjectId, ProjectLimits};
use tandem_pools::{BudgetKind, ProjectBudget};
use tandem_room::MetadataLimit;
use tandem_tasks::lock;

/// A participant up to this size always fits, so that a full budget stops no ordinary call or agent.
const SMALL_PARTICIPANT_BYTES: usize = 8 << 10;

type LimitsOf = dyn Fn(ProjectId) -> Option<ProjectLimits> + Send + Sync;

/// The limits and the usage of all projects but the default one.
#[derive(Default)]
pub(crate) struct MetadataBudget {
    limits_of: OnceLock<Box<LimitsOf>>,
    /// Bounded by the number of projects.
    bytes_by_project: Mutex<HashMap<ProjectId, usize>>,
}

/// The part of one room in its project's budget, until this is dropped.
pub(crate) struct MetadataCharge {
    budget: Arc<MetadataBudget>,
    project: ProjectId,
    bytes: usize,
}

impl MetadataBudget {
    pub(crate) fn set_limits(&self, limits_of: Box<LimitsOf>) {
        self.limits_of.get_or_init(|| limits_of);
    }

    /// An empty charge; `None` for the default project, whose rooms need not be measured.
    pub(crate) fn charge(self: &Arc<Self>, project: ProjectId) -> Option<MetadataCharge> {
        (!project.is_default()).then(|| MetadataCharge {
            budget: Arc::clone(self),
            project,
            bytes: 0,
        })
    }

    pub(crate) fn limit(&self, project: ProjectId) -> MetadataLimit {
        MetadataLimit {
            megabytes: self.budget(project).megabytes(),
        }
    }

    fn budget(&self, project: ProjectId) -> ProjectBudget {
        let limits = self
            .limits_of
            .get()
            .and_then(|limits_of| limits_of(project));
        ProjectBudget::new(BudgetKind::Metadata, limits.as_ref())
    }

    /// Checks that a project may add `growth` bytes. A change that adds none passes, so that the project can clean up.
    pub(crate) fn check(&self, project: ProjectId, growth: usize) -> Result<(), MetadataLimit> {
        let budget = self.budget(project);
        let used = lock(&self.bytes_by_project)
            .get(&project)
            .copied()
            .unwrap_or(0);
        if growth == 0 || (used + growth) as u64 <= budget.max_bytes() {
            return Ok(());
        }
        tracing::debug!(%project, used, growth, "metadata is rejected: its project is at its limit");
        Err(MetadataLimit {
            megabytes: budget.megabytes(),
        })
    }

    /// [`Self::check`] for a participant, with its bytes before and after a change.
    pub(crate) fn check_participant(
        &self,
        project: ProjectId,
        before: usize,
        after: usize,
    ) -> Result<(), MetadataLimit> {
        if after <= SMALL_PARTICIPANT_BYTES {
            return Ok(());
        }
        self.check(project, after.saturating_sub(before))
    }
}

impl MetadataCharge {
    pub(crate) fn set(&mut self, bytes: usize) {
        if bytes == self.bytes {
            return;
        }
        let mut bytes_by_project = lock(&self.budget.bytes_by_project);
        let used = bytes_by_project.entry(self.project).or_default();
        *used = *used - self.bytes + bytes;
        self.bytes = bytes;
    }
}

impl Drop for MetadataCharge {
    fn drop(&mut self) {
        self.set(0);
    }
}
