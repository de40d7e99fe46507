//! Bounds the bytes that one project keeps. The store of each kind of data counts them, because only it knows their cost.

use tandem_model::ProjectLimits;

use crate::BudgetKind;

/// The most bytes of one kind of data that a project may have now.
#[derive(Clone, Copy, Debug)]
pub struct ProjectBudget {
    megabytes: u32,
    disk_share_bytes: Option<u64>,
}

/// One of the two limits of a [`ProjectBudget`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BudgetLimit {
    /// The project's setting, which has this value.
    Megabytes(u32),
    /// The project's share of the free disk space.
    DiskShare,
}

impl ProjectBudget {
    /// Reads the setting for `kind`. `limits` is `None` for the default project, which has none.
    #[must_use]
    pub fn new(kind: BudgetKind, limits: Option<&ProjectLimits>) -> Self {
        Self {
            megabytes: limits.map_or(0, |limits| kind.megabytes(limits)),
            disk_share_bytes: None,
        }
    }

    /// Also limits the data to a share of the disk. `bytes` is `None` if the disk cannot be measured.
    #[must_use]
    pub fn with_disk_share(mut self, bytes: Option<u64>) -> Self {
        self.disk_share_bytes = bytes;
        self
    }

    /// The project's setting; 0 means no limit.
    #[must_use]
    pub fn megabytes(self) -> u32 {
        self.megabytes
    }

    /// The smaller of the two limits; `u64::MAX` if there is none.
    #[must_use]
    pub fn max_bytes(self) -> u64 {
        ProjectLimits::bytes(self.megabytes).min(self.disk_share_bytes.unwrap_or(u64::MAX))
    }

    /// The limit that decides [`Self::max_bytes`].
    #[must_use]
    pub fn smaller_limit(self) -> BudgetLimit {
        if self.max_bytes() < ProjectLimits::bytes(self.megabytes) {
            return BudgetLimit::DiskShare;
        }
        BudgetLimit::Megabytes(self.megabytes)
    }

    /// The limit that a total of `bytes` exceeds. If it exceeds both, that is the setting.
    #[must_use]
    pub fn exceeded_limit(self, bytes: u64) -> Option<BudgetLimit> {
        if bytes > ProjectLimits::bytes(self.megabytes) {
            return Some(BudgetLimit::Megabytes(self.megabytes));
        }
        (bytes > self.max_bytes()).then_some(BudgetLimit::DiskShare)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn setting_is_named_before_the_disk_share() {
        let budget = ProjectBudget::new(BudgetKind::Log, Some(&ProjectLimits::default()))
            .with_disk_share(Some(1_000));
        assert_eq!(
            [1_000, 1_001, 50 << 20, (50 << 20) + 1].map(|bytes| budget.exceeded_limit(bytes)),
            [
                None,
                Some(BudgetLimit::DiskShare),
                Some(BudgetLimit::DiskShare),
                Some(BudgetLimit::Megabytes(50))
            ]
        );
    }

    #[test]
    fn smaller_limit_decides() {
        let budget = ProjectBudget::new(BudgetKind::Webhooks, Some(&ProjectLimits::default()));
        for (share, bytes, limit) in [
            (None, 32 << 20, BudgetLimit::Megabytes(32)),
            (Some(32 << 20), 32 << 20, BudgetLimit::Megabytes(32)),
            (Some(1_000), 1_000, BudgetLimit::DiskShare),
        ] {
            let budget = budget.with_disk_share(share);
            assert_eq!((budget.max_bytes(), budget.smaller_limit()), (bytes, limit));
        }
    }

    #[test]
    fn default_project_has_no_limit() {
        let budget = ProjectBudget::new(BudgetKind::Objects, None);
        assert_eq!(budget.exceeded_limit(u64::MAX), None);
    }
}
