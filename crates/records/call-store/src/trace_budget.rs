//! Limits the traces that one customer stores. Its peers choose the number and the size of their messages.

use std::time::Instant;

use tandem_limits::{Rate, RecentMap, TokenBucket};
use tandem_model::ProjectId;

/// Limits the work of reading and compressing traces, which comes before their size is known.
const TRACES: Rate = Rate::per_second(150, 500);
/// KiB of compressed traces. That of an ordinary call has one or two.
const KIB: Rate = Rate::per_second(200, 4_096);
/// The most projects whose rates are remembered. A busy one is always among the latest.
const MAX_PROJECTS: usize = 4_096;

/// The rates of all customers. The default project has none.
pub(crate) struct TraceBudget(RecentMap<ProjectId, Buckets>);

#[derive(Default)]
struct Buckets {
    traces: TokenBucket,
    kib: TokenBucket,
}

impl TraceBudget {
    pub(crate) fn new() -> Self {
        Self(RecentMap::new(MAX_PROJECTS))
    }

    /// Whether another trace of the project may wait for its last messages.
    pub(crate) fn take_place(&mut self, project: ProjectId, now: Instant) -> bool {
        project.is_default() || self.0.entry(project).traces.take(TRACES, now)
    }

    /// Whether a complete trace of this size may be stored.
    pub(crate) fn take_bytes(&mut self, project: ProjectId, len: usize, now: Instant) -> bool {
        let kib = u32::try_from(len.div_ceil(1024)).unwrap_or(u32::MAX);
        project.is_default() || self.0.entry(project).kib.take_many(kib, KIB, now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_traces_use_up_only_their_own_budget() {
        let mut budget = TraceBudget::new();
        let now = Instant::now();
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let stored = [bob, ann, ProjectId::DEFAULT].map(|project| {
            (0..100)
                .filter(|_| budget.take_bytes(project, 64 << 10, now))
                .count()
        });
        assert_eq!(stored, [64, 64, 100]);
    }
}
