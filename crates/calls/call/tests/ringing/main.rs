//! Runs the cores of ringing among simulated phones. See `docs/explanations/simulation.md`.
//!
//! `SIM_SEED` runs one seed, and `SIM_SEEDS` sets their number.

mod legs;
mod task;
mod world;

use world::World;

/// The seeds of CI.
const SEEDS: u64 = 200;
const EVENTS_PER_SEED: usize = 1000;

#[test]
fn every_leg_ends_exactly_once() {
    let seeds = match setting("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..setting("SIM_SEEDS").unwrap_or(SEEDS),
    };
    let has_failed = |seed: &u64| std::panic::catch_unwind(|| run(*seed)).is_err();
    let failed: Vec<u64> = seeds.filter(has_failed).collect();
    assert!(failed.is_empty(), "these seeds have failed: {failed:?}");
}

fn run(seed: u64) {
    let mut world = World::new(seed);
    for _ in 0..EVENTS_PER_SEED {
        world.step();
    }
    world.settle_and_check();
}

fn setting(name: &str) -> Option<u64> {
    let value = std::env::var(name).ok()?;
    Some(value.parse().expect("a number"))
}
