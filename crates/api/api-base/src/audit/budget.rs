//! Limits the audit entries that one API key or person causes at this node, because the log keeps them for ever.

use std::collections::HashMap;

/// The entries of a period that tell the subjects of a key's tokens apart. The key's holder can invent subjects.
const MAX_DETAILED: u32 = 20;
/// All entries of a period: five recordings a second.
const MAX_ENTRIES: u32 = 1_500;

/// How many requests one entry stands for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Grouping {
    /// The accesses of one subject to one recording, within minutes.
    BySubject,
    /// The accesses of one key to one recording, within a day.
    ByKey,
}

/// The entries of each key in the current period. Only valid keys get here, which bounds the map.
#[derive(Default)]
pub(super) struct AuditBudget {
    period: u64,
    entries: HashMap<Box<str>, u32>,
}

impl AuditBudget {
    /// Counts a new entry. `None` if the key must wait for the next period.
    pub(super) fn take(&mut self, key: &str, period: u64) -> Option<Grouping> {
        if self.period != period {
            *self = Self {
                period,
                ..Self::default()
            };
        }
        let count = self.entries.entry(key.into()).or_default();
        let grouping = match *count {
            ..MAX_DETAILED => Grouping::BySubject,
            MAX_DETAILED..MAX_ENTRIES => Grouping::ByKey,
            MAX_ENTRIES.. => return None,
        };
        *count += 1;
        Some(grouping)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn audit_entries_of_a_key_are_bounded() {
        let mut budget = AuditBudget::default();
        let taken: Vec<_> = (0..3_000)
            .filter_map(|_| budget.take("greedy", 1))
            .collect();
        assert_eq!(taken.len(), 1_500);
        assert_eq!(taken[19..21], [Grouping::BySubject, Grouping::ByKey]);
        assert_eq!(budget.take("other", 1), Some(Grouping::BySubject));
        assert_eq!(budget.take("greedy", 2), Some(Grouping::BySubject));
    }
}
