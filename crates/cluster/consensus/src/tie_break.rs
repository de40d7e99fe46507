//! Lets only one of two nodes that time out together pass the pre-vote.
//!
//! Raft avoids split votes by random timeouts, which must be far longer than a round trip. Between continents they are
//! not: every third election would split, and some several times in a row. A refused pre-vote changes no state, so this
//! rule cannot harm safety.

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use tandem_tasks::lock;
use tokio::time::Instant;

use crate::peers::wire::VoteRequest;
use crate::types::NodeId;

/// The candidate that this node has last supported in a pre-vote, which may be the node itself.
#[derive(Default)]
pub(crate) struct TieBreak(Mutex<Option<(Candidate, Instant)>>);

#[derive(Clone, Copy)]
struct Candidate {
    node: NodeId,
    /// The term and index of its last entry.
    last: Option<(u64, u64)>,
}

impl TieBreak {
    /// Notes a pre-vote that this node has sent or granted.
    pub(crate) fn support(&self, request: &VoteRequest) {
        *self.supported() = Some((Candidate::of(request), Instant::now()));
    }

    /// Whether a pre-vote must be refused in favour of a rival that this node has supported within `window`. The
    /// candidate with the higher node id loses, unless its log is more up to date.
    ///
    /// The window must be shorter than the election timeout. A candidate that cannot win would otherwise block the others
    /// for ever.
    pub(crate) fn loses(&self, request: &VoteRequest, window: Duration) -> bool {
        let candidate = Candidate::of(request);
        self.supported().is_some_and(|(rival, at)| {
            at.elapsed() < window && candidate.node > rival.node && candidate.last <= rival.last
        })
    }

    fn supported(&self) -> MutexGuard<'_, Option<(Candidate, Instant)>> {
        lock(&self.0)
    }
}

impl Candidate {
    fn of(request: &VoteRequest) -> Self {
        Self {
            node: request.vote.unwrap_or_default().node_id,
            last: request.last.map(|last| (last.term, last.index)),
        }
    }
}
