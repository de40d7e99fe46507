//! Locators of three regions in one thread and in simulated time. One seed decides the callers and the faults.
//!
//! The locators are those of production, and so is the encoding of their messages. The network, the failure detector,
//! the rooms and their callers are models.
//! `SIM_SEED=7` runs one seed, and `SIM_SEEDS=1000` more of them.

mod network;
mod world;

use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_model::{Residency, RoomName};

use super::fixtures::{name, within};
use super::search::Purpose;
use network::NODES;
use world::World;

/// The seeds of CI.
const SEEDS: u64 = 40;
/// Long enough for the failure detector, a failed report and a chain of merges, but shorter than the renewal of a lease:
/// healing must not depend on that.
const HEALING: Duration = Duration::from_secs(15);
/// The round trip between the regions 1 and 3, and the most that near requests and jitter add.
const ONE_FAR_TRIP: Duration = Duration::from_millis(240 + 40);

fn seeds() -> std::ops::Range<u64> {
    let number = |key| {
        std::env::var(key)
            .ok()
            .map(|text| text.parse().expect("a number"))
    };
    match number("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..number("SIM_SEEDS").unwrap_or(SEEDS),
    }
}

fn names(count: usize) -> Vec<RoomName> {
    let names = (0..count).map(|number| name(&format!("room-{number}")));
    names.collect()
}

fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn inject_fault(world: &mut World, random: &mut StdRng) {
    let node = *NODES.choose(random).expect("a node");
    let other = *NODES.choose(random).expect("a node");
    match random.random_range(0..8) {
        0 => world.network.cut_regions(node / 10, other / 10),
        1 => world.network.cut_one_way(node, other),
        2 => world.network.set_loss(random.random_range(0.0..0.2)),
        3 => world
            .network
            .slow_down(node / 10, secs(random.random_range(1..4))),
        4 => world.crash(node),
        5 => world.restart(node),
        6 => world.drain(node),
        _ => world.network.heal(),
    }
}

#[test]
fn one_room_for_a_name_after_healing() {
    let names = names(6);
    let mut merges = 0;
    for seed in seeds() {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = World::new(seed);
        for _ in 0..150 {
            let node = *NODES.choose(&mut random).expect("a node");
            let room = names.choose(&mut random).expect("a name");
            match random.random_range(0..10) {
                0 => inject_fault(&mut world, &mut random),
                1 => world.move_room(node, room),
                2 | 3 => world.hang_up_one(),
                // Only two names are bound, so that the others can always merge.
                4 if names[..2].contains(room) => {
                    world.call(node, room, within(&[node / 10]), Purpose::Open);
                }
                _ => world.call(node, room, Residency::ANYWHERE, Purpose::Open),
            }
            world.run_for(Duration::from_millis(random.random_range(0..600)));
        }
        world.heal();
        world.run_for(HEALING);
        world.assert_settled();
        merges += world.merges;

        // After the leases of the faulty time have expired, every node still finds every room.
        world.run_for(secs(70));
        world.assert_all_found();
        world.hang_up_all();
        world.run_for(secs(25));
        let sent = world.reports;
        world.run_for(secs(120));
        assert_eq!(world.reports, sent, "seed {seed}: idle nodes report");
    }
    assert!(merges > 0 || seeds().count() == 1, "no fault split a room");
}

#[test]
fn simultaneous_callers_open_one_room() {
    let mut races = 0;
    for seed in seeds() {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = World::new(seed);
        let names = names(5);
        for room in &names {
            for _ in 0..6 {
                let node = *NODES.choose(&mut random).expect("a node");
                world.call(node, room, Residency::ANYWHERE, Purpose::Open);
                world.run_for(Duration::from_millis(
                    random.random_range(0..3_u64).pow(2) * 30,
                ));
            }
        }
        world.run_for(secs(5));
        world.assert_settled();
        assert_eq!(world.openings, names.len(), "seed {seed}");
        races += world.races.rival_claims;
    }
    assert!(races > 0, "no two nodes claimed one name");
}

#[test]
fn callers_during_a_move_open_no_second_room() {
    let mut races = 0;
    for seed in seeds() {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = World::new(seed);
        let names = names(5);
        for room in &names {
            // Only a node of another region is left for this room, so it is on its way for a long time.
            world.call(31, room, Residency::ANYWHERE, Purpose::Open);
        }
        world.run_for(secs(1));
        for node in NODES.into_iter().filter(|node| node / 10 == 3) {
            world.drain(node);
        }
        world.run_for(secs(4));
        for room in &names {
            world.move_room(31, room);
            for _ in 0..8 {
                world.call(11, room, Residency::ANYWHERE, Purpose::Open);
                world.run_for(Duration::from_millis(random.random_range(0..80)));
            }
        }
        world.run_for(secs(5));
        world.assert_settled();
        assert!(names.iter().all(|room| world.hosts_of(room) != [31]));
        assert_eq!(world.openings, names.len(), "seed {seed}");
        races += world.races.searches_during_a_move;
    }
    assert!(races > 0, "no caller came during a move");
}

#[test]
fn chosen_name_costs_one_far_round_trip() {
    let mut world = World::new(0);
    for room in names(30) {
        world.call(31, &room, Residency::ANYWHERE, Purpose::Open);
        world.run_for(ONE_FAR_TRIP);
        assert_eq!(world.hosts_of(&room), [31]);
    }
}

#[test]
fn generated_name_costs_no_far_round_trip() {
    let mut world = World::new(0);
    world.drain(31);
    for room in names(30) {
        world.call(31, &room, Residency::ANYWHERE, Purpose::OpenGenerated);
        world.run_for(Duration::from_millis(20));
        assert!(matches!(world.hosts_of(&room)[..], [32 | 33]));
    }
}

#[test]
fn rooms_are_found_around_a_broken_link() {
    let mut world = World::new(0);
    let names = names(30);
    for room in &names {
        world.call(21, room, Residency::ANYWHERE, Purpose::Open);
    }
    world.run_for(secs(1));
    world.network.cut_regions(1, 3);
    // At once, and so before the failure detector has a verdict.
    for room in &names {
        world.call(11, room, Residency::ANYWHERE, Purpose::Open);
        world.call(31, room, Residency::ANYWHERE, Purpose::Open);
    }
    world.run_for(secs(1));
    assert!(world.races.searches_behind_a_cut > 0, "{:?}", world.races);
    world.assert_settled();
    assert_eq!(world.openings, names.len());
}

#[test]
fn neighbours_meet_while_their_region_is_cut_off() {
    let mut world = World::new(0);
    world.network.cut_regions(1, 2);
    world.network.cut_regions(1, 3);
    let names = names(30);
    for room in &names {
        for node in [11, 12, 13] {
            world.call(node, room, Residency::ANYWHERE, Purpose::Open);
        }
    }
    world.run_for(Duration::from_millis(1500));
    assert!(world.races.unanswered_searches > 0, "{:?}", world.races);
    assert!(world.races.rival_claims > 0, "{:?}", world.races);
    world.assert_settled();
    assert_eq!(world.openings, names.len());
}

#[test]
fn callers_of_a_lost_host_open_the_room_once() {
    let mut world = World::new(0);
    let names = names(30);
    for room in &names {
        for node in [21, 11, 12, 31] {
            world.call(node, room, Residency::ANYWHERE, Purpose::Open);
            world.run_for(secs(1));
        }
    }
    world.crash(21);
    world.run_for(secs(10));
    assert!(world.races.rival_claims > 0, "{:?}", world.races);
    world.assert_settled();
    assert_eq!(world.openings, 2 * names.len());
    for room in &names {
        assert!(matches!(world.hosts_of(room)[..], [11 | 12 | 31]));
    }
}
