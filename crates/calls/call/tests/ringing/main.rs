//! Runs the cores of ringing among simulated phones. See `docs/explanations/simulation.md`.
//!
//! `SIM_SEED` runs one seed, and `SIM_SEEDS` sets their number.

mod legs;
mod task;
mod world;

use std::collections::BTreeSet;

use world::World;

/// The seeds of CI.
const SEEDS: u64 = 200;
const EVENTS_PER_SEED: usize = 1000;

/// The races that the seeds of CI must reach.
const RACES: [&str; 3] = [
    "an answer to an earlier attempt",
    "an answer crosses the caller's end",
    "a failure that nobody awaits",
];

#[test]
fn every_leg_ends_exactly_once() {
    let seeds = match setting("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..setting("SIM_SEEDS").unwrap_or(SEEDS),
    };
    let has_seeds_of_ci = seeds.start == 0 && seeds.end >= SEEDS;
    let mut reached = BTreeSet::new();
    let mut failed = Vec::new();
    for seed in seeds {
        match std::panic::catch_unwind(|| run(seed)) {
            Ok(races) => reached.extend(races),
            Err(_) => failed.push(seed),
        }
    }
    assert!(failed.is_empty(), "these seeds have failed: {failed:?}");
    if has_seeds_of_ci {
        assert_eq!(reached, BTreeSet::from(RACES));
    }
}

fn run(seed: u64) -> BTreeSet<&'static str> {
    let mut world = World::new(seed);
    for _ in 0..EVENTS_PER_SEED {
        world.step();
    }
    world.settle_and_check()
}

fn setting(name: &str) -> Option<u64> {
    let value = std::env::var(name).ok()?;
    Some(value.parse().expect("a number"))
}
