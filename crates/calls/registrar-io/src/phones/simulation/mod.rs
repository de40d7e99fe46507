//! The exchange between nodes, in a deterministic simulation.

mod cluster;

use std::collections::{BTreeMap, BTreeSet};

use cluster::Cluster;
use tandem_registrar::{Binding, Lookup, Presence};

const ACCOUNTS: u64 = 4;
/// Seeds of the usual run. `SIM_SEEDS` sets another number.
const SEEDS: u64 = 12;
/// An expiry travels as the time that is left, so each hop makes it later by its delay, which is at most 1.5 s here.
const MAX_EXPIRY_DRIFT_NANOS: u64 = 6_000_000_000;

/// Waits for a look-up, as a call does.
fn find(cluster: &mut Cluster, node: u64, account: usize) -> Presence {
    while cluster.look_up(node, account) == Lookup::Waiting {
        cluster.run(1);
    }
    cluster.presence(node, account)
}

/// The last acknowledged writes.
#[derive(Default)]
struct Expected {
    /// By account and URI; a removed binding stays.
    bindings: BTreeMap<(usize, String), Binding>,
    messages: BTreeMap<usize, u32>,
}

impl Expected {
    /// Lets a phone or a client do something at a running node.
    fn act(&mut self, cluster: &mut Cluster, node: u64) {
        let account = cluster.random(ACCOUNTS) as usize;
        let phone = cluster.random(2);
        cluster.look_up(node, account);
        let expires_s = match cluster.random(5) {
            0 => return,
            1 => {
                let new = cluster.random(1000) as u32;
                self.messages.insert(account, new);
                return cluster.set_messages(node, account, new);
            }
            2 => 0,
            _ => 3600,
        };
        let Some(binding) = cluster.register(node, account, phone, expires_s) else {
            return;
        };
        let key = (account, binding.uri().to_owned());
        // A node that is cut off can only remove the version that it knows.
        if self
            .bindings
            .get(&key)
            .is_none_or(|known| known.version() < binding.version())
        {
            self.bindings.insert(key, binding);
        }
    }

    fn check(&self, cluster: &mut Cluster, seed: u64) {
        let accounts = 0..ACCOUNTS as usize;
        for node in 0..cluster.size {
            for account in accounts.clone() {
                cluster.look_up(node, account);
            }
        }
        for (node, account) in
            (0..cluster.size).flat_map(|node| accounts.clone().map(move |account| (node, account)))
        {
            let mut found = find(cluster, node, account);
            found
                .bindings
                .sort_by_key(|binding| binding.uri().to_owned());
            let own = self
                .bindings
                .iter()
                .filter(|((owner, _), _)| *owner == account);
            let live: Vec<_> = own
                .map(|(_, binding)| binding.clone())
                .filter(|binding| !binding.is_removed)
                .collect();
            for (copy, original) in found.bindings.iter_mut().zip(&live) {
                let drift = copy
                    .expires_at
                    .unix_nanos
                    .checked_sub(original.expires_at.unix_nanos);
                if drift.is_some_and(|drift| drift <= MAX_EXPIRY_DRIFT_NANOS) {
                    copy.expires_at = original.expires_at;
                }
            }
            assert_eq!(
                found.bindings, live,
                "seed {seed}, node {node}, account {account}"
            );
            let messages = self.messages.get(&account).copied().unwrap_or_default();
            assert_eq!(
                found.messages.new, messages,
                "seed {seed}, node {node}, account {account}"
            );
        }
    }
}

fn inject_fault(cluster: &mut Cluster, node: u64) {
    let other = cluster.random(cluster.size);
    let size = cluster.size;
    let region_of = |member: u64| (0..size).filter(move |one| one % 3 == member % 3);
    match cluster.random(8) {
        0 | 1 => cluster.crash(node),
        2 => region_of(node).for_each(|one| cluster.crash(one)),
        3 => cluster.cuts.extend([(node, other)]),
        4 => {
            let pairs = region_of(node).flat_map(|one| region_of(other).map(move |two| (one, two)));
            cluster.cuts.extend(pairs);
        }
        5 => cluster.loss_percent = cluster.random(40),
        _ => cluster.cuts.clear(),
    }
}

/// Runs 90 s of faults, which is longer than a node keeps a record that it does not need. Returns the number of
/// late batches.
fn simulate(seed: u64) -> usize {
    let mut cluster = Cluster::new(12, ACCOUNTS, seed);
    let mut expected = Expected::default();
    for _ in 0..450 {
        let node = cluster.random(cluster.size);
        match cluster.random(20) {
            0 => inject_fault(&mut cluster, node),
            1..8 if !cluster.is_running(node) => cluster.start(node),
            1..4 => expected.act(&mut cluster, node),
            4..8 => cluster.store(node),
            8..12 => cluster.observe(node),
            _ => {}
        }
        cluster.run(2);
    }
    cluster.heal();
    expected.check(&mut cluster, seed);
    // Nodes start from disks of any age, and no removed binding returns.
    (0..cluster.size).for_each(|node| cluster.crash(node));
    cluster.heal();
    expected.check(&mut cluster, seed);
    cluster.late_batches
}

#[test]
fn every_node_finds_the_latest_state_after_healing() {
    let seeds = std::env::var("SIM_SEEDS").map_or(SEEDS, |text| text.parse().expect("a number"));
    let late_batches: usize = (0..seeds).map(simulate).sum();
    assert!(late_batches > 0 || seeds < SEEDS, "no batch came late");
}

#[test]
fn register_reaches_two_nodes_in_each_region_and_idle_nodes_are_silent() {
    for size in [9, 30] {
        let mut cluster = Cluster::new(size, 1, 0);
        cluster.receivers.clear();
        cluster.register(0, 0, 0, 3600);
        cluster.run(20);
        let reached: BTreeSet<_> = cluster
            .receivers
            .drain(..)
            .filter(|node| *node != 0)
            .collect();
        assert!((5..=6).contains(&reached.len()), "{reached:?}");
        cluster.run(700);
        assert_eq!(cluster.receivers, [0_u64; 0]);
    }
}

#[test]
fn region_finds_its_phones_while_cut_off_and_without_one_node() {
    for failed in [3, 6, 9] {
        let mut cluster = Cluster::new(15, 1, 0);
        // No failure detector has noticed anything yet.
        let pairs = (0..15).flat_map(|one| (0..15).map(move |other| (one, other)));
        cluster.cuts = pairs.filter(|(one, other)| one % 3 != other % 3).collect();
        cluster.crash(failed);
        cluster.register(0, 0, 0, 3600);
        cluster.run(2);
        assert!(find(&mut cluster, 12, 0).is_registered());
    }
}

#[test]
fn wanted_record_follows_changes_and_is_dropped_later() {
    let mut cluster = Cluster::new(12, 1, 0);
    for node in 0..12 {
        find(&mut cluster, node, 0);
    }
    cluster.set_messages(0, 0, 3);
    cluster.run(5);
    let holders = |cluster: &mut Cluster| {
        (0..12)
            .filter(|node| cluster.presence(*node, 0).messages.new == 3)
            .count()
    };
    assert_eq!(holders(&mut cluster), 12);
    cluster.run(700);
    assert_eq!(holders(&mut cluster), 6);
}

#[test]
fn any_gateway_takes_the_keep_alive_of_a_stranded_phone() {
    for heir in 1..12 {
        let mut cluster = Cluster::new(12, 1, 0);
        cluster.register(0, 0, 0, 3600);
        cluster.run(5);
        cluster.crash(0);
        (1..12).for_each(|node| cluster.observe(node));
        cluster.run(10);
        cluster.keep_alive(heir);
        cluster.run(10);
        assert_eq!(find(&mut cluster, 1, 0).bindings[0].node, heir);
    }
}
