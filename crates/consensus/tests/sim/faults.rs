//! Injects random faults, chosen by the seed.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rand::Rng;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use tandem_consensus::{Member, NodeId, Role};
use tokio::time::{Instant, sleep, timeout};

use crate::disk;
use crate::net::Conditions;
use crate::simulation::Simulation;

/// Duration of the faults.
const FAULT_TIME: Duration = Duration::from_secs(52);

/// Timeout of an operator for a membership change.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(3);

pub(crate) async fn inject_faults(simulation: &Arc<Simulation>, rng: &mut StdRng) {
    let end = Instant::now() + FAULT_TIME;
    while Instant::now() < end {
        inject_fault(simulation, rng).await;
        sleep(Duration::from_millis(rng.random_range(200..4_000))).await;
        if rng.random_bool(0.7) {
            heal(simulation).await;
            sleep(Duration::from_millis(rng.random_range(0..2_000))).await;
        }
    }
    heal(simulation).await;
}

/// Ends all faults: links and disks work, and killed nodes run again.
pub(crate) async fn heal(simulation: &Arc<Simulation>) {
    simulation
        .net
        .change(|conditions| *conditions = Conditions::default());
    for (_, disk) in simulation.disks() {
        disk.set(disk::State::Works);
    }
    for id in simulation.broken() {
        simulation.kill(id).await;
    }
    for id in simulation.down() {
        simulation.start(id).await;
    }
}

async fn inject_fault(simulation: &Arc<Simulation>, rng: &mut StdRng) {
    let ids = simulation.ids();
    let Some(victim) = ids.choose(rng).copied() else {
        return;
    };
    let victim = match simulation.leader() {
        Some(leader) if rng.random_bool(0.4) => leader,
        Some(_) | None => victim,
    };
    match rng.random_range(0..13) {
        0 => cut(simulation, victim, &ids, true, true),
        1 => cut(simulation, victim, &ids, true, false),
        2 => cut(simulation, victim, &ids, false, true),
        3 => {
            let side: BTreeSet<NodeId> = ids
                .iter()
                .copied()
                .filter(|_| rng.random_bool(0.5))
                .collect();
            let across = |a: &NodeId, b: &NodeId| side.contains(a) != side.contains(b);
            let links = ids.iter().flat_map(|a| ids.iter().map(move |b| (*a, *b)));
            let links: Vec<_> = links.filter(|(a, b)| across(a, b)).collect();
            simulation
                .net
                .change(|conditions| conditions.cut.extend(links));
        }
        4 => {
            let (delay, loss) = (rng.random_range(5..150), rng.random_range(0.0..0.15));
            simulation.net.change(|conditions| {
                conditions.delay_ms = delay;
                conditions.loss = loss;
            });
        }
        5 => simulation
            .net
            .change(|conditions| conditions.duplicates = 0.2),
        6 => simulation.kill(victim).await,
        7 => {
            simulation.kill(victim).await;
            sleep(Duration::from_millis(rng.random_range(0..1_000))).await;
            simulation.start(victim).await;
        }
        8 => {
            simulation.disk(victim, disk::State::Stalled);
            simulation.net.change(|conditions| {
                conditions.paused.insert(victim);
            });
        }
        9 => simulation.disk(victim, disk::State::Failed),
        10 => isolate_behind_bridge(simulation, victim),
        _ => {
            // The change may be refused or have an unknown result, as for an operator. The next change starts from the
            // present membership.
            let _ = timeout(MEMBERSHIP_TIMEOUT, change_members(simulation, rng, victim)).await;
        }
    }
}

/// Leaves `victim` one link, to a bridge, and cuts another node off. Of five voters, the remaining two need the bridge's
/// vote, which it refuses for as long as a leading victim sends heartbeats.
pub(crate) fn isolate_behind_bridge(simulation: &Simulation, victim: NodeId) {
    let mut others = simulation.ids();
    others.retain(|id| *id != victim);
    if let [_bridge, lost, rest @ ..] = &others[..] {
        cut(simulation, *lost, &simulation.ids(), true, true);
        cut(simulation, victim, rest, true, true);
    }
}

fn cut(simulation: &Simulation, victim: NodeId, ids: &[NodeId], sends: bool, takes: bool) {
    simulation.net.change(|conditions| {
        for other in ids.iter().filter(|id| **id != victim) {
            if sends {
                conditions.cut.insert((victim, *other));
            }
            if takes {
                conditions.cut.insert((*other, victim));
            }
        }
    });
}

async fn change_members(simulation: &Arc<Simulation>, rng: &mut StdRng, victim: NodeId) {
    let Some(leader) = simulation.leader().and_then(|id| simulation.node(id)) else {
        return;
    };
    let status = leader.status();
    if status.state != Role::Leader {
        return;
    }
    let voters = status
        .members
        .values()
        .filter(|member| member.is_voter)
        .count();
    let is_voter = status.members.get(&victim).map(|member| member.is_voter);
    // The next change checks the result. The invariants must hold in any case.
    let _ = match (rng.random_range(0..4), is_voter) {
        (0, _) if simulation.ids().len() < 6 => {
            let id = simulation.next_id();
            simulation.start(id).await;
            leader.add_learner(id, Member::default()).await
        }
        (0 | 1, Some(true)) => leader.transfer_leader(victim).await,
        (_, Some(false)) => leader.promote(victim).await,
        (2, Some(true)) if voters > 3 => leader.demote(victim).await,
        (3, Some(true)) if voters > 3 => leader.remove(victim).await,
        (_, Some(true)) => leader.transfer_leader(victim).await,
        (_, None) => leader.add_learner(victim, Member::default()).await,
    };
}
