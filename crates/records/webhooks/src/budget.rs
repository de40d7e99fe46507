//! The space for the webhook events of one project at this node.

use tandem_disk::Space;
use tandem_model::ProjectLimits;
use tandem_pools::{BudgetKind, BudgetLimit, ProjectBudget};

/// The journal grows to four times its content before it is compacted, and the snapshot is a fifth copy.
const COPIES_ON_DISK: u64 = 5;
/// The least budget, because events must flow while the disk is full.
const MIN_OCTETS: u64 = 1 << 20;

/// The budget of a project's deliveries and subjects together. `space` is `None` if the disk cannot be measured.
pub(crate) fn project_budget(limits: &ProjectLimits, space: Option<Space>) -> ProjectBudget {
    let share = space.map(|space| MIN_OCTETS.max(space.project_share(0) / COPIES_ON_DISK));
    ProjectBudget::new(BudgetKind::Webhooks, Some(limits)).with_disk_share(share)
}

/// The error of a dropped delivery, which names the smaller limit.
pub(crate) fn drop_error(budget: ProjectBudget) -> String {
    let limit = match budget.smaller_limit() {
        BudgetLimit::Megabytes(megabytes) => format!("webhook_megabytes, which is {megabytes}"),
        BudgetLimit::DiskShare => "its share of the node's free disk space".to_owned(),
    };
    format!(
        "dropped, because the project's waiting events exceed {limit}: repair the receiver, or ask the operator"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_disk_lowers_the_budget() {
        let megabytes = [100_000_u64, 500, 0].map(|free| {
            let space = Space {
                free_bytes: free << 20,
                total_bytes: free << 20,
            };
            project_budget(&ProjectLimits::default(), Some(space)).max_bytes() >> 20
        });
        assert_eq!(megabytes, [32, 9, 1]);
    }
}
