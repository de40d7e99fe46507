//! Limits the encoded size of a project's objects and policy tests, which every node holds in memory.

use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, DailyWrites, Envelope, Event, ProjectCatalog, Refusal};
use tandem_consensus::encoded_len;
use tandem_pools::{BudgetKind, ProjectBudget};

/// Checks the changes of one project.
///
/// Measuring 10,000 objects for each change would be slow. Objects grow only by the bytes that their project writes to
/// the log, so they are measured again only when these could have taken them to the limit.
#[derive(Default)]
pub(crate) struct ObjectBudget {
    last: Option<Measurement>,
}

struct Measurement {
    object_bytes: u64,
    written: DailyWrites,
}

impl ObjectBudget {
    /// Rejects an envelope that makes the objects larger than their limit, unless they were at least as large before.
    pub(crate) fn check(
        &mut self,
        cluster: &ClusterCatalog,
        envelope: &Envelope,
    ) -> Result<(), Refusal> {
        let own = cluster.view_or_closed(envelope.actor.project);
        let limits = own.project().map(|project| &project.spec.limits);
        let budget = ProjectBudget::new(BudgetKind::Objects, limits);
        let limit = budget.max_bytes();
        let written = cluster
            .log_usage()
            .today(own.project_id(), envelope.recorded_at);
        let added = envelope.events.iter().map(encoded_len).sum::<usize>() as u64;
        if self
            .upper_bound(written)
            .is_some_and(|bound| bound + added <= limit)
        {
            return Ok(());
        }
        let before = object_bytes(&own);
        self.last = Some(Measurement {
            object_bytes: before,
            written,
        });
        let after = object_bytes(&own.assuming(&envelope.events));
        if after <= limit.max(before) {
            return Ok(());
        }
        let megabytes = budget.megabytes();
        let text = format!(
            "the project's objects would have {after} bytes, and its limit object_megabytes is {megabytes}: \
             shorten their metadata and lists, delete some, or ask the operator"
        );
        Err(Refusal::invalid("object_megabytes", text))
    }

    /// The most bytes that the objects can have now; `None` without a measurement of the same day.
    fn upper_bound(&self, written: DailyWrites) -> Option<u64> {
        let last = self
            .last
            .as_ref()
            .filter(|last| last.written.day == written.day)?;
        Some(
            last.object_bytes
                + written
                    .change_bytes
                    .checked_sub(last.written.change_bytes)?,
        )
    }
}

fn object_bytes(catalog: &ProjectCatalog) -> u64 {
    catalog
        .objects()
        .map(Event::created)
        .chain([Event::PolicyTestsSet(Arc::clone(catalog.policy_tests()))])
        .map(|event| encoded_len(&event) as u64)
        .sum()
}
