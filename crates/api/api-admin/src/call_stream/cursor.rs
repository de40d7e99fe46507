//! A reader's position in the events of each node, and the decision whether it has missed any.
//!
//! A *reader* is a client of `WatchCalls`. Each node numbers its call events consecutively, and marks them with a
//! random *process* id that changes at a restart. The positions for all nodes are the client's resume token. A *gap*
//! tells the client that it may have missed events of one node, and why.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use tandem_api_base::ApiError;
use tandem_api_base::paging::{read_token, write_token};
use tandem_wire::admin::{CallEventPosition, CallGap};

/// The process and the number of a node's next event. A tuple keeps the token short.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Next(u64, u64);

/// The progress of one reader.
pub(super) struct Cursor {
    next_by_node: BTreeMap<u64, Next>,
    /// Not in the token, so that a client that resumes is told again.
    unreachable: BTreeSet<u64>,
    /// False until a new stream has its first positions. Earlier events are not missing from it.
    has_begun: bool,
}

impl Cursor {
    /// An empty token gives the cursor of a new stream.
    pub(super) fn read(token: &str) -> Result<Self, ApiError> {
        let next_by_node = read_token("resume_token", token)?;
        Ok(Self {
            has_begun: next_by_node.is_some(),
            next_by_node: next_by_node.unwrap_or_default(),
            unreachable: BTreeSet::new(),
        })
    }

    pub(super) fn token(&self) -> String {
        write_token(&self.next_by_node)
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun
    }

    pub(super) fn begin(&mut self) {
        self.has_begun = true;
    }

    pub(super) fn unreachable_nodes(&self) -> u32 {
        u32::try_from(self.unreachable.len()).unwrap_or(u32::MAX)
    }

    /// `None` for a node that has never answered.
    pub(super) fn position(&self, node: u64) -> Option<CallEventPosition> {
        let Next(process, number) = *self.next_by_node.get(&node)?;
        Some(CallEventPosition { process, number })
    }

    /// Moves the node's position past the `count` events that begin at `start`. Returns a gap if events before them
    /// were missed.
    pub(super) fn advance(
        &mut self,
        node: u64,
        start: CallEventPosition,
        count: usize,
    ) -> Option<CallGap> {
        self.unreachable.remove(&node);
        let next = Next(start.process, start.number + count as u64);
        match self.next_by_node.insert(node, next) {
            None => self.has_begun.then(|| gap(node, "joined")),
            Some(Next(process, _)) if process != start.process => Some(gap(node, "restarted")),
            Some(Next(_, expected)) => (start.number > expected).then(|| CallGap {
                lost_events: Some(start.number - expected),
                ..gap(node, "overrun")
            }),
        }
    }

    /// Returns a gap once for each outage. The position stays, because the node may return with its events.
    pub(super) fn fail(&mut self, node: u64) -> Option<CallGap> {
        let is_new = self.unreachable.insert(node);
        is_new.then(|| gap(node, "unreachable"))
    }

    /// Forgets the nodes that are no longer members, and returns a gap for each.
    pub(super) fn keep_members(&mut self, is_member: impl Fn(u64) -> bool) -> Vec<CallGap> {
        let known = self.next_by_node.keys().chain(&self.unreachable).copied();
        let removed: BTreeSet<_> = known.filter(|node| !is_member(*node)).collect();
        self.next_by_node.retain(|node, _| !removed.contains(node));
        self.unreachable.retain(|node| !removed.contains(node));
        removed
            .into_iter()
            .map(|node| gap(node, "removed"))
            .collect()
    }
}

fn gap(node_id: u64, reason: &str) -> CallGap {
    CallGap {
        node_id,
        reason: reason.to_owned(),
        lost_events: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(process: u64, number: u64) -> CallEventPosition {
        CallEventPosition { process, number }
    }

    /// A resumed cursor that expects event 5 of process 70 at node 1.
    fn resumed() -> Cursor {
        let mut new = Cursor::read("").expect("no token");
        assert_eq!(new.advance(1, at(70, 5), 0), None);
        Cursor::read(&new.token()).expect("its own token")
    }

    #[test]
    fn restart_is_a_gap_even_at_the_expected_number() {
        let mut cursor = resumed();
        assert_eq!(cursor.advance(1, at(71, 5), 2), Some(gap(1, "restarted")));
        assert_eq!(cursor.advance(1, at(71, 7), 1), None);
    }

    #[test]
    fn outage_is_reported_once_and_keeps_the_position() {
        let mut cursor = resumed();
        assert_eq!(cursor.fail(1), Some(gap(1, "unreachable")));
        assert_eq!(cursor.fail(1), None);
        assert_eq!(cursor.position(1), Some(at(70, 5)));
        assert_eq!(cursor.advance(1, at(70, 5), 1), None);
        assert_eq!(cursor.unreachable_nodes(), 0);
    }

    #[test]
    fn changes_of_members_are_gaps() {
        let mut cursor = resumed();
        assert_eq!(cursor.advance(2, at(80, 9), 0), Some(gap(2, "joined")));
        assert_eq!(cursor.keep_members(|node| node == 2), [gap(1, "removed")]);
        assert_eq!(cursor.keep_members(|node| node == 2), []);
    }
}
