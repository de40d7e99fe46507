//! The links between nodes, and between nodes and peers.

use std::collections::BTreeSet;
use std::time::Duration;

use rand::Rng as _;
use rand::rngs::StdRng;
use tandem_failover::NodeId;
use tandem_model::Region;

/// The tens of a host's id. The peers of a region are at its host 9.
pub(crate) type RegionId = u64;

pub(crate) fn region_of(host: NodeId) -> RegionId {
    host / 10
}

pub(crate) fn peers_of(region: RegionId) -> NodeId {
    region * 10 + 9
}

pub(crate) fn region_name(region: RegionId) -> Region {
    Region::try_new(&format!("r{region}")).expect("a region")
}

pub(crate) fn round_trip(one: NodeId, other: NodeId) -> Duration {
    let regions = [region_of(one), region_of(other)];
    Duration::from_millis(match regions {
        [1, 2] | [2, 1] => 90,
        [2, 3] | [3, 2] => 160,
        [1, 3] | [3, 1] => 240,
        _ => 1,
    })
}

#[derive(Default)]
pub(crate) struct Network {
    /// Senders, each with a receiver that gets nothing from it.
    cuts: BTreeSet<[NodeId; 2]>,
    /// The share of messages between nodes that are lost; as many are late.
    loss: f64,
    sent: usize,
    /// The hosts that have the floating address. Its packets go to the last, which has announced it most recently.
    pub(crate) holders: Vec<NodeId>,
    /// A host that has been told that it has the address, before any packets go there.
    pub(crate) early_holder: Option<NodeId>,
}

impl Network {
    pub(crate) fn cut(&mut self, from: NodeId, to: NodeId) {
        self.cuts.insert([from, to]);
    }

    pub(crate) fn set_loss(&mut self, loss: f64) {
        self.loss = loss;
    }

    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
        self.loss = 0.0;
    }

    pub(crate) fn cuts(&self) -> usize {
        self.cuts.len()
    }

    pub(crate) fn connects(&self, one: NodeId, other: NodeId) -> bool {
        !self.cuts.contains(&[one, other]) && !self.cuts.contains(&[other, one])
    }

    /// Whether a host takes itself for a holder of the floating address.
    pub(crate) fn reports_address(&self, host: NodeId) -> bool {
        self.holders.contains(&host) || self.early_holder == Some(host)
    }

    /// The host that gets the packets for the floating address.
    pub(crate) fn route(&self) -> Option<NodeId> {
        self.holders.last().copied()
    }

    /// The time that a message takes; `None` if it is lost.
    pub(crate) fn carry(
        &mut self,
        from: NodeId,
        to: NodeId,
        random: &mut StdRng,
    ) -> Option<Duration> {
        self.sent += 1;
        if self.cuts.contains(&[from, to]) || random.random_bool(self.loss) {
            return None;
        }
        // The tasks of a node run in any order, so a message may overtake another that takes a shorter way.
        let scheduling = Duration::from_micros(random.random_range(0..10_000));
        let mut delay = round_trip(from, to) / 2 + scheduling;
        if random.random_bool(self.loss) {
            delay += Duration::from_millis(random.random_range(200..3000));
        }
        Some(delay)
    }

    /// The number of messages so far.
    pub(crate) fn sent(&self) -> usize {
        self.sent
    }
}
