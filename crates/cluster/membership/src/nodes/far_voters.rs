//! Warns about voters that are too far apart for Raft's timeouts.

use std::collections::BTreeSet;

use tandem_consensus::{NodeId, Status};
use tandem_peers::Links;

/// The voters that the log has warned about, so that it does so once.
#[derive(Default)]
pub(super) struct FarVoters(BTreeSet<NodeId>);

impl FarVoters {
    pub(super) fn check(&mut self, status: &Status, links: &Links) {
        let votes = |node| {
            status
                .members
                .get(&node)
                .is_some_and(|member| member.is_voter)
        };
        self.0.retain(|node| status.members.contains_key(node));
        for &node in status.members.keys() {
            let round_trip = links.steady_round_trip(node).unwrap_or_default();
            let limit = status.max_round_trip;
            let is_too_far = votes(node) && votes(status.node_id) && round_trip > limit;
            if is_too_far && self.0.insert(node) {
                tracing::warn!(
                    node,
                    ?round_trip,
                    ?limit,
                    "a voter is too far away for the timeouts: {}",
                    remedy(status)
                );
            } else if !is_too_far && self.0.remove(&node) {
                tracing::debug!(node, ?round_trip, "link suits the timeouts again");
            }
        }
    }
}

fn remedy(status: &Status) -> &'static str {
    if status.is_slow {
        "take its vote with `tandem cluster demote`"
    } else {
        "set cluster.timing = \"regions\" on all voters"
    }
}
