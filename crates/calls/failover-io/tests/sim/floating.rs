//! Calls at a floating address, which the gateways of region 1 share.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use rand::Rng as _;
use rand::seq::IndexedRandom;
use tandem_failover::NodeId;

use crate::calls::Manner;
use crate::faults::{Fault, Mix};
use crate::network::region_of;
use crate::world::{Race, World, is_gateway};
use crate::{for_each_seed, run_race, run_seeds, seconds};

pub(crate) const FLOATING_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 100));

pub(crate) fn may_get_address(node: NodeId) -> bool {
    region_of(node) == 1 && is_gateway(node)
}

/// The addresses that a node lists, in a world with or without the floating one.
pub(crate) fn floating_ips(node: NodeId, has_floating_ip: bool) -> Vec<IpAddr> {
    Vec::from_iter((has_floating_ip && may_get_address(node)).then_some(FLOATING_IP))
}

/// A world whose gateway 11 has the address, and a call there with each kind of peer.
fn world_with_calls(seed: u64) -> World {
    let mut world = World::with_floating_address(seed, &[11, 12, 13, 21]);
    for manner in [Manner::Accepts, Manner::Refuses, Manner::Deaf] {
        world.start_call(11, &[], manner);
    }
    world.run_for(seconds(2));
    world
}

#[test]
fn random_faults() {
    run_seeds(Mix::Addresses);
}

#[test]
fn call_at_two_hosts_with_the_address_ends_once() {
    run_race(Race::TwoAtAddress, Mix::Addresses, &[28, 57, 58, 64, 85]);
}

/// Unlike [`random_faults`], these leave a way to every peer, so no call may end.
#[test]
fn random_moves_lose_no_call() {
    for_each_seed(|seed| {
        let mut world = world_with_calls(seed);
        let mut holder = 11;
        for _ in 0..4 {
            let faults = [
                Fault::Kill(holder),
                Fault::PowerOff(holder),
                Fault::Pause(holder, seconds(3)),
                Fault::Isolate(holder),
                Fault::RemoveAddress,
                Fault::Heal,
            ];
            faults
                .choose(&mut world.random)
                .expect("a fault")
                .inject(&mut world);
            let others: Vec<NodeId> = (11..=13).filter(|node| *node != holder).collect();
            let failed = holder;
            for _ in 0..2 {
                let delay = *[0, 30, 300, 1900, 2100, 6000]
                    .choose(&mut world.random)
                    .expect("a delay");
                world.run_for(Duration::from_millis(delay));
                holder = *others.choose(&mut world.random).expect("a node");
                let moves = [Fault::MoveAddress(holder), Fault::ShareAddress(holder)];
                moves
                    .choose(&mut world.random)
                    .expect("a move")
                    .inject(&mut world);
            }
            world.run_for(seconds(12));
            assert_eq!(
                world.calls.followed_nodes()[1..],
                [holder; 2],
                "seed {seed}"
            );
            world.network.heal();
            Fault::Restart(failed).inject(&mut world);
            world.run_for(seconds(4));
        }
        assert_eq!(world.calls.ends(), [0; 3], "seed {seed}");
        world.heal_and_check();
    });
}

/// A cloud moves the mapping of a public address up to 20 s late. It may report the move at once, and the former holder may
/// never learn of it.
#[test]
fn late_mappings_move_no_call_elsewhere() {
    for_each_seed(|seed| {
        let mut world = world_with_calls(seed);
        let mut holder = 11;
        for _ in 0..3 {
            let former = holder;
            let faults = [Fault::Kill(former), Fault::PowerOff(former), Fault::Heal];
            let fault = *faults.choose(&mut world.random).expect("a fault");
            fault.inject(&mut world);
            holder = 11 + (former - 11 + world.random.random_range(1..=2)) % 3;
            world.network.early_holder = world.random.random_bool(0.5).then_some(holder);
            let delay = world.random.random_range(0..=20_000);
            world.run_for(Duration::from_millis(delay));
            assert_eq!(world.calls.followed_nodes(), [former; 3], "seed {seed}");

            let moves = [Fault::MoveAddress(holder), Fault::ShareAddress(holder)];
            let mapping = *moves.choose(&mut world.random).expect("a move");
            mapping.inject(&mut world);
            world.run_for(seconds(1));
            assert_eq!(world.calls.followed_nodes(), [holder; 3], "seed {seed}");

            world.network.early_holder = None;
            Fault::MoveAddress(holder).inject(&mut world);
            world.network.heal();
            Fault::Restart(former).inject(&mut world);
            world.run_for(seconds(4));
        }
        assert_eq!(world.calls.ends(), [0; 3], "seed {seed}");
        world.heal_and_check();
    });
}

/// Gateway 12 has sent the re-INVITE. The address then comes to that gateway, or to a third one.
#[test]
fn only_a_deaf_call_returns_to_its_address() {
    for holder in [12, 13] {
        let mut world = World::with_floating_address(1, &[11, 12, 13, 21]);
        let heard = world.start_call(11, &[], Manner::Accepts);
        let deaf = world.start_call(11, &[], Manner::Firewalled);
        world.run_for(seconds(2));
        Fault::Kill(11).inject(&mut world);
        world.run_for(seconds(30));
        assert_eq!(world.calls.followed_nodes(), [12; 2]);
        assert!(!world.calls.get(&deaf).is_floating);

        Fault::MoveAddress(holder).inject(&mut world);
        world.run_for(Duration::from_millis(300));
        assert_eq!(world.calls.followed_nodes(), [12, holder]);
        assert!(world.calls.get(&deaf).is_floating);
        assert!(!world.calls.get(&heard).is_floating);
        world.heal_and_check();
    }
}

#[test]
fn calls_do_not_wait_for_the_address_of_a_lost_region() {
    let mut world = World::with_floating_address(1, &[11, 12, 21, 31]);
    world.start_call(11, &[], Manner::Accepts);
    world.run_for(seconds(2));
    for node in [11, 12] {
        Fault::PowerOff(node).inject(&mut world);
    }
    world.run_for(seconds(5));
    assert_eq!(world.calls.followed_nodes(), [21]);
    world.heal_and_check();
}

#[test]
fn calls_follow_at_once_without_a_witness() {
    let mut world = world_with_calls(1);
    for node in [11, 12, 21] {
        Fault::PowerOff(node).inject(&mut world);
    }
    Fault::MoveAddress(13).inject(&mut world);
    world.run_for(Duration::from_millis(200));
    assert_eq!(world.calls.followed_nodes(), [13; 3]);
    world.heal_and_check();
}

#[test]
fn rejected_reinvite_leaves_the_call_to_a_late_address() {
    let mut world = world_with_calls(1);
    Fault::Kill(11).inject(&mut world);
    world.run_for(seconds(40));
    Fault::MoveAddress(13).inject(&mut world);
    world.run_for(Duration::from_millis(300));
    assert_eq!(world.calls.followed_nodes(), [12, 13, 13]);
    assert_eq!(world.calls.ends(), [0; 3]);
    world.heal_and_check();
}

#[test]
fn reinvite_stands_in_for_an_address_that_never_arrives() {
    for fault in [Fault::Kill(11), Fault::PowerOff(11), Fault::RemoveAddress] {
        let mut world = world_with_calls(1);
        fault.inject(&mut world);
        world.run_for(seconds(24));
        assert_eq!(world.calls.followed_nodes(), [11; 3], "{fault:?}");
        world.run_for(seconds(3));
        assert_eq!(world.calls.followed_nodes(), [12, 11, 11], "{fault:?}");
        world.run_for(seconds(90));
        assert_eq!(world.calls.ends(), [0, 1, 1], "{fault:?}");
        world.heal_and_check();
    }
}

#[test]
fn address_without_packets_takes_no_call() {
    for fault in [Fault::Isolate(12), Fault::Heal] {
        let mut world = world_with_calls(1);
        fault.inject(&mut world);
        Fault::ShareAddress(12).inject(&mut world);
        Fault::ShareAddress(11).inject(&mut world);
        world.run_for(seconds(90));
        world.network.heal();
        world.run_for(seconds(10));
        assert_eq!(world.carriers_of_calls(), [[11]; 3], "{fault:?}");
        assert_eq!(world.calls.ends(), [0; 3], "{fault:?}");
        world.heal_and_check();
    }
}

#[test]
fn address_that_returns_during_a_partition_ends_calls_once() {
    let mut world = world_with_calls(1);
    Fault::LoseCluster(11).inject(&mut world);
    Fault::MoveAddress(12).inject(&mut world);
    world.run_for(Duration::from_millis(300));
    Fault::MoveAddress(11).inject(&mut world);
    world.run_for(seconds(1));
    world.hang_up_all();
    world.run_for(seconds(5));
    world.heal_and_check();
    assert_eq!(world.calls.ends(), [1; 3]);
}
