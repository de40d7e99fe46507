//! How long each node has been away, as far as one leader has seen it.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_consensus::NodeId;

/// The most time that one round of the sweeper adds to an absence. A leader that was suspended has heard nobody, and
/// that says nothing about the others.
const MAX_STEP: Duration = Duration::from_secs(1);

/// Counts only time that this node has watched as the leader of one term. No wall clock takes part.
#[derive(Default)]
pub(super) struct Absences {
    term: u64,
    away_for: BTreeMap<NodeId, Duration>,
}

impl Absences {
    /// Notes the nodes that are away in a round, `elapsed` after the one before. All others begin anew.
    pub(super) fn observe(
        &mut self,
        term: u64,
        elapsed: Duration,
        away: impl Iterator<Item = NodeId>,
    ) {
        if term != self.term {
            self.term = term;
            self.away_for.clear();
        }
        let step = elapsed.min(MAX_STEP);
        let extended = |node| self.away_for.get(&node).map(|before| *before + step);
        self.away_for = away
            .map(|node| (node, extended(node).unwrap_or_default()))
            .collect();
    }

    /// Zero for a node that is present.
    pub(super) fn of(&self, node: NodeId) -> Duration {
        self.away_for.get(&node).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Node 2 has been away for 9 s of term 1.
    fn absences() -> Absences {
        let mut absences = Absences::default();
        for _ in 0..10 {
            absences.observe(1, SECOND, [2].into_iter());
        }
        assert_eq!(absences.of(2), 9 * SECOND);
        absences
    }

    #[test]
    fn one_sign_of_life_ends_an_absence() {
        let mut absences = absences();
        absences.observe(1, SECOND, [].into_iter());
        absences.observe(1, SECOND, [2].into_iter());
        assert_eq!(absences.of(2), Duration::ZERO);
    }

    #[test]
    fn new_term_counts_anew() {
        let mut absences = absences();
        absences.observe(2, SECOND, [2].into_iter());
        assert_eq!(absences.of(2), Duration::ZERO);
    }

    #[test]
    fn pause_of_the_leader_does_not_count() {
        let mut absences = absences();
        absences.observe(1, 3_600 * SECOND, [2].into_iter());
        assert_eq!(absences.of(2), 10 * SECOND);
    }
}
