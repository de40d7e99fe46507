//! Tracks which nodes have received all of this node's usage counts, so that the counts are sent again only to the
//! others.

use std::collections::BTreeMap;

use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;

/// Some nodes, each with its present process.
pub(crate) type Processes = BTreeMap<NodeId, Incarnation>;

/// The processes that have received all counts, and every change since then.
#[derive(Default)]
pub(crate) struct Informed(Processes);

impl Informed {
    /// Notes that all other processes may have missed a change.
    pub(crate) fn retain(&mut self, reached: &Processes) {
        self.0
            .retain(|node, known| reached.get(node) == Some(known));
    }

    /// Notes that these processes have received all counts.
    pub(crate) fn note_catch_up(&mut self, reached: Processes) {
        self.0.extend(reached);
    }

    /// Notes that a node may lack a count that was not sent to all.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.0.remove(&node);
    }

    /// Those of `processes` that may lack a count. A restarted node may have lost what it had received.
    pub(crate) fn lacking(&self, mut processes: Processes) -> Processes {
        processes.retain(|node, present| self.0.get(node) != Some(present));
        processes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_new_restarted_and_missed_nodes_lack_counts() {
        let processes = |nodes: &[(NodeId, u64)]| -> Processes {
            nodes
                .iter()
                .map(|(node, run)| (*node, Incarnation(*run)))
                .collect()
        };
        let mut informed = Informed::default();
        informed.note_catch_up(processes(&[(1, 1), (2, 1), (3, 1)]));
        informed.retain(&processes(&[(1, 1), (2, 1), (4, 1)]));
        let lacking = informed.lacking(processes(&[(1, 1), (2, 2), (3, 1), (4, 1)]));
        assert_eq!(lacking, processes(&[(2, 2), (3, 1), (4, 1)]));
    }
}
