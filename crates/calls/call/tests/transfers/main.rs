//! A simulation of one conversation whose calls are transferred, replaced, hung up and taken over in a random order.
//!
//! The state machines are those of production. The gateway, the room's bridge and the peers are models.
//! `SIM_SEED` runs one seed, `SIM_SEEDS` sets their number, and `SIM_TRACE` prints the events.

mod leg;
mod world;

use std::collections::BTreeSet;

use self::world::World;

/// The seeds of CI.
const SEEDS: u64 = 2_000;

/// Rare races that the seeds of CI must reach, or else the simulation says nothing about them.
const RACES: [&str; 11] = [
    "a hang-up ends a transfer",
    "requesters share an outcome",
    "a REFER is repeated",
    "a transferred peer stays",
    "a take-over ends a transfer",
    "a new peer ends a transfer",
    "a take-over leaves a target behind",
    "a ringing call is picked up",
    "a consultation is dialled again",
    "a target fails after the BYE",
    "a BYE crosses the failure",
];

#[test]
fn random_transfers() {
    let seeds = match setting("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..setting("SIM_SEEDS").unwrap_or(SEEDS),
    };
    let has_seeds_of_ci = seeds.start == 0 && seeds.end >= SEEDS;
    let mut reached = BTreeSet::new();
    let mut failed = Vec::new();
    for seed in seeds {
        match std::panic::catch_unwind(|| World::new(seed).run()) {
            Ok(races) => reached.extend(races),
            Err(_) => failed.push(seed),
        }
    }
    assert!(failed.is_empty(), "these seeds have failed: {failed:?}");
    if has_seeds_of_ci {
        assert_eq!(reached, BTreeSet::from(RACES));
    }
}

fn setting(name: &str) -> Option<u64> {
    Some(std::env::var(name).ok()?.parse().expect("a number"))
}
