//! Standbys keep the copies of live calls, get lost ones again, and are counted truthfully.

use std::time::Duration;

use rand::Rng as _;
use rand::seq::IndexedRandom as _;
use tandem_failover::{Coverage, NodeId};

use crate::calls::Manner;
use crate::faults::Fault;
use crate::network::region_of;
use crate::world::{Race, World, is_gateway};
use crate::{PAIRS, for_each_seed, seconds, world_with_calls};

/// Stalls random nodes for 0.2 to 3 s, and then fails a gateway or its region. All calls must go on.
fn survive_stalls(seed: u64, former_release: &[NodeId]) -> World {
    let mut world = World::new(seed, PAIRS);
    for &node in former_release {
        world.downgrade(node);
    }
    for &node in PAIRS.iter().filter(|node| is_gateway(**node)) {
        world.start_call(node, &[], Manner::Accepts);
    }
    for _ in 0..20 {
        let pause = Duration::from_millis(world.random.random_range(100..2000));
        world.run_for(pause);
        let node = *PAIRS.choose(&mut world.random).expect("a node");
        let longest = *[1000, 3000].choose(&mut world.random).expect("a length");
        let stall = Duration::from_millis(world.random.random_range(200..longest));
        Fault::Pause(node, stall).inject(&mut world);
    }
    world.run_for(seconds(12));
    world.check_protection();
    let gateway = world.calls.followed_nodes()[0];
    let faults = [Fault::Kill(gateway), Fault::LoseRegion(region_of(gateway))];
    let fault = *faults.choose(&mut world.random).expect("a fault");
    fault.inject(&mut world);
    world.run_for(seconds(6));
    for carriers in world.carriers_of_calls() {
        assert_eq!(
            carriers.len(),
            1,
            "seed {seed}: a call is lost by {fault:?}"
        );
    }
    assert_eq!(world.calls.ends(), [0; 6], "seed {seed}");
    world
}

#[test]
fn random_stalls_lose_no_call() {
    for_each_seed(|seed| drop(survive_stalls(seed, &[])));
}

#[test]
#[should_panic = "has deleted its copy of the live call"]
fn stalls_delete_copies_in_the_former_release() {
    for seed in 0..100 {
        survive_stalls(seed, PAIRS);
    }
}

/// A survey passes a standby, a witness and a primary, and one of them with the current release is enough.
#[test]
fn relayed_survey_deletes_no_copy_during_an_upgrade() {
    for former_release in [
        &[][..],
        &[11],
        &[12],
        &[15],
        &[11, 12],
        &[11, 15],
        &[12, 15],
    ] {
        let world = stall_primary(former_release);
        assert!(world.races().contains_key(&Race::RelayedSurvey));
    }
}

#[test]
#[should_panic = "has deleted its copy of the live call"]
fn relayed_survey_deletes_copies_in_the_former_release() {
    stall_primary(&[11, 12, 15]);
}

/// The standby does not hear its primary for a moment, and asks a witness.
fn stall_primary(former_release: &[NodeId]) -> World {
    let mut world = World::new(1, &[11, 12, 15]);
    for &node in former_release {
        world.downgrade(node);
    }
    world.start_call(11, &[], Manner::Accepts);
    // The witness must happen to reply before the primary's own reply and its next batch arrive.
    for millis in (450..750).step_by(2) {
        world.run_for(seconds(2));
        Fault::Pause(11, Duration::from_millis(millis)).inject(&mut world);
    }
    world.run_for(seconds(2));
    assert_eq!(world.held_calls(12), 1, "{former_release:?}");
    world
}

#[test]
fn lost_copies_are_sent_again() {
    let mut world = World::new(1, PAIRS);
    for _ in 0..200 {
        world.start_call(31, &[], Manner::Accepts);
    }
    world.run_for(seconds(2));
    for standby in [32, 21, 21] {
        world.lose_copies(standby, 31);
        assert_eq!(world.held_calls(standby), 0);
        world.run_for(seconds(1));
        assert_eq!(world.held_calls(standby), 200);
    }
    Fault::LoseRegion(3).inject(&mut world);
    world.run_for(seconds(5));
    assert_eq!(world.calls.followed_nodes(), [21; 200]);
}

#[test]
fn protection_names_the_standbys_that_can_continue_a_call() {
    let mut world = world_with_calls();
    let standbys = |world: &mut World| {
        let ids = world.calls.ids().into_iter();
        ids.map(|id| world.protection_of(&id).standbys)
            .collect::<Vec<_>>()
    };
    assert_eq!(standbys(&mut world), [&[32, 21, 11][..], &[32], &[32, 11]]);
    // The call that must not leave its region has no far standby, and that is no fault.
    world.run_for(seconds(10));
    let far = Coverage {
        is_working: true,
        unprotected: 1,
        overdue: 0,
    };
    assert_eq!(world.protection(31).far_standby, far);

    Fault::Pause(32, seconds(10)).inject(&mut world);
    world.run_for(Duration::from_millis(1600));
    assert_eq!(standbys(&mut world), [&[21, 11][..], &[], &[11]]);
    assert_eq!(world.protection(31).standby.unprotected, 1);
    world.run_for(seconds(7));
    assert_eq!(world.protection(31).standby.overdue, 0);
}

#[test]
fn call_is_overdue_while_its_running_standby_keeps_no_copy() {
    let mut world = World::new(1, &[11, 12, 15]);
    let id = world.start_call(11, &[], Manner::Accepts);
    world.set_drops_copies(12, true);
    world.run_for(seconds(4));
    assert!(world.protection_of(&id).standbys.is_empty());
    assert_eq!(world.protection(11).standby.overdue, 0);
    world.run_for(seconds(2));
    let overdue = Coverage {
        is_working: false,
        unprotected: 1,
        overdue: 1,
    };
    assert_eq!(world.protection(11).standby, overdue);

    world.set_drops_copies(12, false);
    world.run_for(seconds(2));
    assert_eq!(world.protection_of(&id).standbys, [12]);
    assert!(world.protection(11).standby.is_working);
}
