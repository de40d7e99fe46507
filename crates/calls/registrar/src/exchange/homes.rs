//! Chooses the *homes* of each shard: the nodes, two in each region, that keep its records.
//!
//! A *record* has the registrations and calls of one account. A *shard* is a fixed part of all accounts, by a hash of
//! their ids.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::{SHARDS, hash};

/// With two, a region still finds its phones while one home has failed unnoticed, or has just started.
const HOMES_PER_REGION: usize = 2;

/// A node of the cluster, as this node sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Member {
    pub node: u64,
    /// Empty for a node without a region. All such nodes count as one region.
    pub region: String,
    pub state: MemberState,
}

/// Whether a member takes part in the exchange.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MemberState {
    /// It answers, as far as this node knows.
    Up,
    /// It is stopped, silent or cut off.
    Away,
}

/// The homes of each shard, by rendezvous hashing: a node that comes or goes moves only its own shards.
pub(super) struct Homes(Vec<Vec<u64>>);

impl Homes {
    pub(super) fn among(members: &[Member]) -> Self {
        let mut regions: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
        for member in members
            .iter()
            .filter(|member| member.state == MemberState::Up)
        {
            regions.entry(&member.region).or_default().push(member.node);
        }
        let of_shard = |shard| {
            let mut homes = Vec::new();
            for nodes in regions.values_mut() {
                nodes.sort_by_cached_key(|node| Reverse(hash::weight(*node, shard)));
                homes.extend(nodes.iter().take(HOMES_PER_REGION));
            }
            homes
        };
        Self((0..SHARDS).map(of_shard).collect())
    }

    pub(super) fn includes(&self, shard: usize, node: u64) -> bool {
        self.0[shard].contains(&node)
    }
}
