//! Runs the protocol of failover in a simulated world with faults. See `docs/explanations/simulation.md`.
//!
//! `SIM_SEED` runs one seed, `SIM_SEEDS` sets their number, and `SIM_TRACE` prints the events.

mod calls;
mod clocks;
mod detector;
mod faults;
mod floating;
mod gateway;
mod network;
mod protection;
mod wire;
mod world;

use std::time::Duration;

use calls::Sbc;
use faults::{Fault, Mix};
use tandem_failover::NodeId;
use tandem_model::CallId;
use world::{Race, World};

/// The seeds of CI.
const SEEDS: u64 = 24;
/// The tens of a node's id give its region. Node 15 is no gateway, and so only a witness.
const PAIRS: &[NodeId] = &[11, 12, 15, 21, 22, 31, 32];
const LAYOUTS: [&[NodeId]; 5] = [
    PAIRS,
    &[11, 21, 31],
    &[11, 12, 13],
    &[11, 12],
    &[11, 12, 21, 31],
];

fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn setting(name: &str) -> Option<u64> {
    let value = std::env::var(name).ok()?;
    Some(value.parse().expect("a number"))
}

/// A world whose gateway 31 has calls with every kind of residency, with peers that accept a re-INVITE.
fn world_with_calls() -> World {
    let mut world = World::new(1, PAIRS);
    for regions in [&[][..], &[3], &[1, 3]] {
        world.start_call(31, regions, calls::Manner::Accepts);
    }
    world.run_for(seconds(2));
    world
}

/// Runs seeds that are known to meet a race. A change of the protocol's timing may shift their faults.
fn run_race(race: Race, mix: Mix, seeds: &[u64]) {
    let has_race = |seed: &u64| run_mix(*seed, mix).races().contains_key(&race);
    let missed: Vec<&u64> = seeds.iter().filter(|seed| !has_race(seed)).collect();
    assert!(
        missed.is_empty(),
        "the seeds {missed:?} no longer meet {race:?}: take others from the output of the tests named random_faults"
    );
}

#[expect(clippy::print_stdout, reason = "it shows which seeds meet a race")]
fn run_mix(seed: u64, mix: Mix) -> World {
    let layout = LAYOUTS[usize::try_from(seed).expect("a small seed") % LAYOUTS.len()];
    let mut world = if mix == Mix::Addresses {
        World::with_floating_address(seed, layout)
    } else {
        World::new(seed, layout)
    };
    faults::run_schedule(&mut world, mix);
    world.heal_and_check();
    println!("{mix:?}, seed {seed}: {:?}", world.races());
    world
}

#[test]
fn random_faults() {
    run_seeds(Mix::Full);
}

#[test]
fn random_faults_of_single_calls() {
    run_seeds(Mix::Plain);
}

#[test]
fn random_faults_behind_sbcs() {
    run_seeds(Mix::Sbcs);
}

fn run_seeds(mix: Mix) {
    for_each_seed(|seed| drop(run_mix(seed, mix)));
}

fn for_each_seed(run: impl Fn(u64) + std::panic::RefUnwindSafe) {
    let seeds = match setting("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..setting("SIM_SEEDS").unwrap_or(SEEDS),
    };
    let has_failed = |seed: &u64| std::panic::catch_unwind(|| run(*seed)).is_err();
    let failed: Vec<u64> = seeds.filter(has_failed).collect();
    assert!(failed.is_empty(), "these seeds have failed: {failed:?}");
}

#[test]
fn new_primary_ends_no_call_that_an_uninformed_party_has_taken() {
    run_race(Race::RivalOutOfReach, Mix::Sbcs, &[323]);
    run_race(Race::RivalOutOfReach, Mix::Plain, &[626]);
}

#[test]
fn standby_ends_no_call_that_a_silent_one_behind_it_continues() {
    run_race(Race::RivalOutOfReach, Mix::Full, &[176, 209, 223]);
}

#[test]
fn isolated_standby_ends_no_call_that_its_restarted_primary_continues() {
    run_race(Race::PrimaryOutOfReach, Mix::Plain, &[2, 293]);
}

#[test]
fn two_standbys_that_both_count_as_first_report_one_end() {
    run_race(Race::BothFirst, Mix::Plain, &[44, 56, 80]);
}

#[test]
fn primary_ends_no_call_that_a_crashed_standby_has_on_its_disk() {
    run_race(Race::EndOfCallOnDisk, Mix::Full, &[51, 66, 189]);
}

#[test]
fn cut_during_an_attempt_ends_no_call() {
    run_race(Race::CutDuringAttempt, Mix::Plain, &[29, 33]);
}

#[test]
fn paused_node_ends_no_call_that_its_restarted_primary_took_back() {
    run_race(Race::PausedAttempt, Mix::Full, &[32, 101]);
}

#[test]
fn failed_attempt_leaves_the_next_node_its_turn() {
    run_race(Race::NextTurn, Mix::Plain, &[25, 31, 35]);
}

#[test]
fn healing_partition_ends_a_call_once() {
    run_race(Race::HealDuringAttempt, Mix::Plain, &[34, 37]);
}

#[test]
fn latched_audio_that_returns_ends_no_moved_call() {
    let (mut world, id) = world_behind(Sbc::Latches);
    world.calls.get(&id).has_bot = true;
    Fault::LoseCluster(11).inject(&mut world);
    world.run_for(seconds(30));
    // The former primary loses its bot and the audio, and gets the audio back before the news of the move.
    Fault::Isolate(11).inject(&mut world);
    world.run_for(seconds(7));
    world.network.heal();
    world.run_for(seconds(5));
    assert!(world.races().contains_key(&Race::LatchedToFormerPrimary));
    assert_eq!(world.calls.ends(), [0]);
    world.heal_and_check();
}

#[test]
fn attempt_on_a_disk_ends_no_call_that_its_restarted_primary_took_back() {
    run_race(Race::AttemptOnDisk, Mix::Full, &[26, 91, 98]);
}

#[test]
fn standbys_with_one_epoch_end_a_call_once() {
    run_race(Race::SameEpoch, Mix::Full, &[25, 27, 41]);
}

#[test]
fn request_is_not_acknowledged_by_a_standby_that_has_missed_its_gateway() {
    run_race(Race::RequestAfterMove, Mix::Full, &[107, 231, 298]);
}

#[test]
fn peer_that_is_out_of_reach_for_a_while_is_tried_again() {
    for fault in [Fault::Kill(31), Fault::PowerOff(31), Fault::LoseRegion(3)] {
        let mut world = World::new(1, PAIRS);
        world.start_call(31, &[], calls::Manner::Accepts);
        world.run_for(seconds(2));
        for node in world.members() {
            world.network.cut(node, network::peers_of(3));
        }
        fault.inject(&mut world);
        world.run_for(seconds(30));
        world.network.heal();
        world.run_for(seconds(15));
        assert_ne!(world.calls.followed_nodes(), [31], "{fault:?}");
        assert_eq!(world.calls.ends(), [0], "{fault:?}");
        world.heal_and_check();
    }
}

#[test]
fn isolated_region_ends_its_calls() {
    let mut world = world_with_calls();
    Fault::CutRegion(3).inject(&mut world);
    world.run_for(seconds(10));
    for id in world.calls.ids() {
        world.request(&id, true);
    }
    world.run_for(seconds(3));
    assert_eq!(world.calls.ends(), [1, 1, 1]);
    assert_eq!(world.acknowledged_requests(), 3);
    world.heal_and_check();
}

#[test]
fn isolated_gateway_acknowledges_nothing() {
    for (delay, is_end) in [(0, false), (0, true), (5, false), (5, true)] {
        let mut world = World::new(1, PAIRS);
        let id = world.start_call(31, &[], calls::Manner::Deaf);
        world.run_for(seconds(2));
        Fault::Isolate(31).inject(&mut world);
        world.run_for(seconds(delay));
        world.request(&id, is_end);
        world.run_for(seconds(4));
        assert_eq!(world.acknowledged_requests(), 0);
    }
}

#[test]
fn restarted_standby_remembers_its_take_overs() {
    let mut world = World::new(1, &[11, 12, 13]);
    let id = world.start_call(11, &[], calls::Manner::Accepts);
    world.run_for(seconds(2));
    Fault::Isolate(11).inject(&mut world);
    world.run_for(seconds(3));
    world.hang_up(&id);
    world.run_for(seconds(1));
    for node in [12, 13] {
        Fault::Kill(node).inject(&mut world);
        Fault::Restart(node).inject(&mut world);
    }
    world.run_for(seconds(30));
    world.network.heal();
    world.run_for(seconds(30));
    assert_eq!(world.calls.ends(), [1]);
}

#[test]
fn witness_remembers_a_moved_call_that_has_ended() {
    let mut world = World::new(1, PAIRS);
    let id = world.start_call(21, &[], calls::Manner::Accepts);
    world.run_for(seconds(2));
    // The far standby takes the call over, and the near one hears nothing of it.
    Fault::Isolate(22).inject(&mut world);
    Fault::PowerOff(21).inject(&mut world);
    world.run_for(seconds(15));
    let [successor] = world.calls.followed_nodes()[..] else {
        panic!("there is one call");
    };
    assert_ne!(successor, 21);
    world.hang_up(&id);
    world.run_for(seconds(2));
    Fault::PowerOff(successor).inject(&mut world);
    world.network.heal();
    world.run_for(seconds(150));
    assert_eq!(world.calls.ends(), [1]);
}

#[test]
fn paused_standby_ends_no_call_that_its_silent_primary_took_back() {
    let mut world = World::new(1, &[11, 12]);
    world.start_call(11, &[], calls::Manner::Accepts);
    world.run_for(seconds(2));
    Fault::PowerOff(11).inject(&mut world);
    world.run_for(seconds(5));
    assert_eq!(world.calls.followed_nodes(), [12]);
    // Longer than the media timeout, which then fires before the notice of the restarted node is read.
    Fault::Pause(12, seconds(20)).inject(&mut world);
    Fault::Restart(11).inject(&mut world);
    world.run_for(seconds(30));
    assert_eq!(world.calls.followed_nodes(), [11]);
    assert_eq!(world.calls.ends(), [0]);
}

#[test]
fn standby_does_not_count_its_own_absence() {
    let mut world = World::new(1, &[11, 12, 15]);
    let id = world.start_call(11, &[], calls::Manner::Accepts);
    world.run_for(seconds(2));
    Fault::Isolate(12).inject(&mut world);
    world.run_for(seconds(5));
    world.hang_up(&id);
    world.run_for(seconds(65));
    Fault::Pause(11, seconds(20)).inject(&mut world);
    world.network.heal();
    world.run_for(seconds(30));
    assert_eq!(world.calls.ends(), [1]);
}

#[test]
fn isolated_region_gives_up_no_call_of_another() {
    let mut world = World::new(1, PAIRS);
    let id = world.start_call(31, &[], calls::Manner::Accepts);
    world.run_for(seconds(2));
    Fault::CutRegion(2).inject(&mut world);
    world.hang_up(&id);
    // The peer now answers the standby, with 481.
    world.calls.get(&id).host = network::peers_of(2);
    world.run_for(seconds(90));
    assert_eq!(world.calls.ends(), [1]);
    world.heal_and_check();
}

#[test]
fn restarted_primary_hangs_up_a_lost_call_behind_nat() {
    let mut world = World::new(1, PAIRS);
    let id = world.start_call(31, &[], calls::Manner::Deaf);
    world.run_for(seconds(2));
    Fault::PowerOff(31).inject(&mut world);
    world.run_for(seconds(75));
    assert_eq!(world.calls.ends(), [1]);
    assert!(!world.calls.get(&id).is_over);
    Fault::Restart(31).inject(&mut world);
    world.run_for(seconds(5));
    assert!(world.calls.get(&id).is_over);
    world.heal_and_check();
}

#[test]
fn refused_call_of_a_crashed_primary_ends_soon() {
    let mut world = World::new(1, PAIRS);
    world.start_call(31, &[], calls::Manner::Refuses);
    world.run_for(seconds(2));
    Fault::Kill(31).inject(&mut world);
    world.run_for(seconds(2));
    assert_eq!(world.calls.ends(), [1]);
    world.heal_and_check();
}

#[test]
fn silent_host_is_replaced_within_two_seconds() {
    let mut world = world_with_calls();
    Fault::PowerOff(31).inject(&mut world);
    world.run_for(seconds(2));
    assert_eq!(world.calls.followed_nodes(), [32, 32, 32]);
    world.heal_and_check();
}

#[test]
fn lost_region_is_replaced_within_the_residency() {
    let mut world = world_with_calls();
    Fault::LoseRegion(3).inject(&mut world);
    world.run_for(seconds(5));
    assert_eq!(world.calls.followed_nodes(), [21, 31, 11]);
    world.run_for(seconds(10));
    assert_eq!(world.calls.ends(), [0, 0, 0]);
    for node in [31, 32] {
        Fault::Remove(node).inject(&mut world);
    }
    world.run_for(seconds(3));
    assert_eq!(world.calls.ends(), [0, 1, 0]);
    world.heal_and_check();
}

#[test]
fn broken_link_and_isolated_region_take_nothing_away() {
    for (fault, duration) in [
        (Fault::CutLink(2, 3), 70),
        (Fault::CutRegion(3), 70),
        (Fault::CutRegion(3), 20),
        (Fault::CutRegion(3), 25),
    ] {
        let mut world = world_with_calls();
        fault.inject(&mut world);
        world.run_for(seconds(duration));
        world.network.heal();
        world.run_for(seconds(10));
        assert_eq!(world.calls.followed_nodes(), [31, 31, 31], "{fault:?}");
        assert_eq!(world.calls.ends(), [0, 0, 0], "{fault:?}");
        world.heal_and_check();
    }
}

#[test]
fn paused_node_keeps_the_calls_that_do_not_move() {
    for pause in [1, 5, 30] {
        let mut world = World::new(pause, PAIRS);
        world.start_call(11, &[], calls::Manner::Refuses);
        world.start_call(11, &[], calls::Manner::Deaf);
        world.run_for(seconds(1));
        Fault::Pause(11, seconds(pause)).inject(&mut world);
        world.run_for(seconds(pause + 10));
        assert_eq!(world.carriers_of_calls(), [[11], [11]]);
        assert_eq!(world.calls.ends(), [0, 0]);
        world.heal_and_check();
    }
}

#[test]
fn idle_gateways_send_nothing() {
    let mut world = world_with_calls();
    world.hang_up_all();
    world.run_for(seconds(2));
    let sent = world.network.sent();
    world.run_for(seconds(30));
    assert_eq!(world.network.sent(), sent);
    assert!(world.is_idle());
}

/// A world with one call at gateway 11, behind this SBC.
fn world_behind(sbc: Sbc) -> (World, CallId) {
    let mut world = World::new(1, &[11, 12, 13]);
    let id = world.start_call(11, &[], calls::Manner::Accepts);
    world.calls.get(&id).sbc = Some(sbc);
    world.run_for(seconds(2));
    (world, id)
}

#[test]
fn latching_peer_follows_a_hand_over_with_one_offer() {
    let (mut world, id) = world_behind(Sbc::Latches);
    Fault::HandOver(11, 12).inject(&mut world);
    world.run_for(seconds(10));
    let call = world.calls.get(&id);
    assert_eq!(call.sends_to.map(|process| process.node), Some(12));
    assert_eq!(call.offers, 1);
}

#[test]
fn latching_peer_is_heard_when_the_partition_heals() {
    let (mut world, id) = world_behind(Sbc::Latches);
    Fault::LoseCluster(11).inject(&mut world);
    world.run_for(seconds(30));
    let call = world.calls.get(&id);
    assert_eq!(call.follows.node, 12);
    assert_eq!(call.sends_to.map(|process| process.node), Some(11));
    world.network.heal();
    world.run_for(seconds(5));
    let call = world.calls.get(&id);
    assert_eq!(call.sends_to, Some(call.follows));
    assert_eq!(world.calls.ends(), [0]);
    world.heal_and_check();
}

#[test]
fn call_that_stays_deaf_is_ended() {
    let (mut world, id) = world_behind(Sbc::Latches);
    Fault::LoseCluster(11).inject(&mut world);
    world.run_for(seconds(70));
    assert!(world.calls.get(&id).is_over);
    assert_eq!(world.calls.ends(), [1]);
}

#[test]
fn bye_at_the_first_contact_ends_a_moved_call() {
    let (mut world, id) = world_behind(Sbc::KeepsContact(11));
    Fault::HandOver(11, 12).inject(&mut world);
    world.run_for(seconds(2));
    world.hang_up(&id);
    world.run_for(seconds(1));
    assert_eq!(world.calls.ends(), [1]);
    world.heal_and_check();
}
