//! Bounds how fast the nodes of one token or join secret can write to the log.
//!
//! The number of members has its own bound, but a node can join and leave, or change its address, for ever.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_health::{Check, Incident};
use tandem_limits::{Rate, RecentMap, TokenBucket};
use tandem_model::JoinTokenId;
use tandem_tasks::lock;

use crate::enrolment::error::JoinError;

/// A join takes two units: one to enrol, and one to become a member. So the burst lets the largest cluster start at once,
/// and then three nodes can join in a minute.
const RATE: Rate = Rate::one_per(Duration::from_secs(10), 2_000);
/// Twice the number of tokens in the catalog, so that none of these is forgotten.
const MAX_BUDGETS: usize = 2_000;

/// The budgets of this node as a leader. The founder of the cluster has no token.
pub(super) struct ChangeBudgets(Mutex<RecentMap<Option<JoinTokenId>, TokenBucket>>);

impl ChangeBudgets {
    pub(super) fn new() -> Self {
        Self(Mutex::new(RecentMap::new(MAX_BUDGETS)))
    }

    /// Takes one unit, before a change is recorded for a node of this token.
    pub(super) fn take(&self, token: Option<&JoinTokenId>, now: Instant) -> Result<(), JoinError> {
        if lock(&self.0).entry(token.cloned()).take(RATE, now) {
            return Ok(());
        }
        let name = token.map_or("the first node", JoinTokenId::as_str);
        let text =
            format!("the nodes of {name} join or change their addresses too often, and must wait");
        Incident::new(Check::LimitReached, name)
            .with_remedy("Look in `tandem history` for nodes that keep joining. If they are not yours, revoke that token or secret.")
            .raise(&text);
        Err(JoinError::Unavailable(text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endless_joins_use_up_only_their_own_budget() {
        let budgets = ChangeBudgets::new();
        let [leaked, other] = [1, 2].map(JoinTokenId::from_random);
        let start = Instant::now();
        let granted = |token, now| {
            (0..9_999)
                .filter(|_| budgets.take(Some(token), now).is_ok())
                .count()
        };

        assert_eq!(granted(&leaked, start), 2_000);
        assert_eq!(granted(&leaked, start + Duration::from_secs(60)), 6);
        assert_eq!(granted(&other, start), 2_000);
    }
}
