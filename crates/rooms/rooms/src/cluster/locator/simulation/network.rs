//! The links between the simulated nodes. The tens of an id are the node's region.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use rand::Rng as _;
use rand::rngs::StdRng;

pub(super) const NODES: [u64; 9] = [11, 12, 13, 21, 22, 23, 31, 32, 33];

#[derive(Default)]
pub(super) struct Network {
    /// Sender and receiver.
    cuts: BTreeSet<[u64; 2]>,
    /// The share of messages between regions that are lost.
    loss: f64,
    /// Added to each message that enters or leaves a region.
    delay_by_region: BTreeMap<u64, Duration>,
}

impl Network {
    pub(super) fn cut_regions(&mut self, one: u64, other: u64) {
        let of = |region| NODES.into_iter().filter(move |node| node / 10 == region);
        for from in of(one) {
            for to in of(other) {
                self.cut_one_way(from, to);
                self.cut_one_way(to, from);
            }
        }
    }

    pub(super) fn cut_one_way(&mut self, from: u64, to: u64) {
        if from != to {
            self.cuts.insert([from, to]);
        }
    }

    pub(super) fn set_loss(&mut self, loss: f64) {
        self.loss = loss;
    }

    pub(super) fn slow_down(&mut self, region: u64, delay: Duration) {
        self.delay_by_region.insert(region, delay);
    }

    pub(super) fn heal(&mut self) {
        *self = Self::default();
    }

    /// `None` if either direction is cut.
    pub(super) fn round_trip(&self, one: u64, other: u64) -> Option<Duration> {
        Some(self.delay(one, other)? + self.delay(other, one)?)
    }

    /// The time that one message takes; `None` if it is lost.
    pub(super) fn transmit(&self, from: u64, to: u64, random: &mut StdRng) -> Option<Duration> {
        let is_lost = from / 10 != to / 10 && random.random_bool(self.loss);
        let delay = self.delay(from, to).filter(|_| !is_lost)?;
        Some(delay.mul_f64(random.random_range(1.0..1.1)))
    }

    fn delay(&self, from: u64, to: u64) -> Option<Duration> {
        if self.cuts.contains(&[from, to]) {
            return None;
        }
        let regions = [from.min(to) / 10, from.max(to) / 10];
        let millis = match regions {
            [1, 2] => 45,
            [2, 3] => 80,
            [1, 3] => 120,
            _ => return Some(Duration::from_micros(if from == to { 0 } else { 500 })),
        };
        let added = regions
            .iter()
            .filter_map(|region| self.delay_by_region.get(region));
        Some(Duration::from_millis(millis) + added.sum::<Duration>())
    }
}
