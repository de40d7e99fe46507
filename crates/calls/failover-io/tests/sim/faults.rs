//! The faults, and their random schedule.

use std::time::Duration;

use rand::Rng as _;
use rand::seq::IndexedRandom as _;
use tandem_failover::NodeId;
use tandem_model::CallId;

use crate::calls::{Manner, Sbc};
use crate::floating::may_get_address;
use crate::network::{RegionId, peers_of, region_of};
use crate::world::{World, is_gateway};

/// The faults of one schedule take about 30 s, which is less than `max_outage`.
const STEPS: usize = 30;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// `kill -9`: the machine refuses connections.
    Kill(NodeId),
    PowerOff(NodeId),
    Restart(NodeId),
    Pause(NodeId, Duration),
    /// `cluster remove`, for a node that is down.
    Remove(NodeId),
    LoseRegion(RegionId),
    /// A region is cut off together with its peers.
    CutRegion(RegionId),
    CutLink(RegionId, RegionId),
    /// A node reaches neither other nodes nor peers.
    Isolate(NodeId),
    /// A node reaches no other node, but still its peers.
    LoseCluster(NodeId),
    CutOneWay(NodeId, NodeId),
    Loss,
    Heal,
    HandOver(NodeId, NodeId),
    /// The floating address leaves all other hosts, and goes to this one.
    MoveAddress(NodeId),
    /// This host gets the floating address and its packets, and the others keep the address.
    ShareAddress(NodeId),
    RemoveAddress,
}

impl Fault {
    pub(crate) fn inject(self, world: &mut World) {
        world.trace(format_args!("{self:?}"));
        let cuts = world.network.cuts();
        match self {
            Self::Kill(node) => world.stop(node, true),
            Self::PowerOff(node) => world.stop(node, false),
            Self::Restart(node) => world.start(node),
            Self::Pause(node, duration) => world.pause(node, duration),
            Self::Remove(node) => world.remove(node),
            Self::LoseRegion(region) => {
                for node in world.members() {
                    if region_of(node) == region {
                        world.stop(node, false);
                    }
                }
            }
            Self::CutRegion(region) => cut(world, |one, other| {
                region_of(one) == region && region_of(other) != region
            }),
            Self::CutLink(first, second) => cut(world, |one, other| {
                region_of(one) == first && region_of(other) == second
            }),
            Self::Isolate(node) => cut(world, |one, _| one == node),
            Self::LoseCluster(node) => {
                let members = world.members();
                cut(world, |one, other| one == node && members.contains(&other));
            }
            Self::CutOneWay(from, to) => world.network.cut(from, to),
            Self::Loss => world.network.set_loss(0.1),
            Self::Heal => world.network.heal(),
            Self::HandOver(from, to) => world.hand_over(from, to),
            Self::MoveAddress(node) => world.network.holders = vec![node],
            Self::ShareAddress(node) => world.network.holders.push(node),
            Self::RemoveAddress => world.network.holders.clear(),
        }
        world.observe_links(cuts);
    }

    fn random(world: &mut World) -> Self {
        let members = world.members();
        let [one, other] = [(); 2].map(|()| *members.choose(&mut world.random).expect("a member"));
        let pause = Duration::from_millis(world.random.random_range(300..20_000));
        match world.random.random_range(0..20) {
            0 | 1 => Self::Kill(one),
            2 => Self::PowerOff(one),
            3..=6 => Self::Restart(one),
            7 | 8 => Self::Pause(one, pause),
            9 => Self::Remove(one),
            10 => Self::LoseRegion(region_of(one)),
            11 => Self::CutRegion(region_of(one)),
            12 => Self::CutLink(region_of(one), region_of(other)),
            13 => Self::Isolate(one),
            14 => Self::CutOneWay(one, other),
            15 => Self::Loss,
            16 | 17 => Self::Heal,
            _ => Self::HandOver(one, other),
        }
    }
}

/// Cuts both directions between all pairs of hosts that `is_meant`.
fn cut(world: &mut World, is_meant: impl Fn(NodeId, NodeId) -> bool) {
    let mut hosts = world.members();
    hosts.extend([1, 2, 3].map(peers_of));
    for &one in &hosts {
        for &other in hosts.iter().filter(|other| is_meant(one, **other)) {
            world.network.cut(one, other);
            world.network.cut(other, one);
        }
    }
}

/// The features of a schedule beside single calls and single faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Mix {
    /// Nothing. The seeds that have found a fault in this way depend on that.
    Plain,
    /// Bots, conversations of two calls, requests of API clients, and failures of nodes that are taking calls over.
    Full,
    /// SBCs before most peers, and gateways that lose their cluster while they still reach those.
    Sbcs,
    /// A floating address that moves late, twice, to two hosts, and not at all.
    Addresses,
}

/// Starts and ends calls, and injects faults between them.
pub(crate) fn run_schedule(world: &mut World, mix: Mix) {
    for step in 0..STEPS {
        match (start_call(world), mix) {
            (Some(id), Mix::Full) => add_other_party(world, &id),
            (Some(id), Mix::Sbcs) => add_sbc(world, &id),
            (Some(_), Mix::Plain | Mix::Addresses) | (None, _) => {}
        }
        if world.random.random_bool(0.3)
            && let Some(id) = world.calls.ids().choose(&mut world.random)
        {
            world.hang_up(id);
        }
        if mix == Mix::Full
            && let Some(id) = world.calls.ids().choose(&mut world.random)
        {
            let is_end = world.random.random_bool(0.2);
            world.request(id, is_end);
        }
        if mix == Mix::Addresses && world.random.random_bool(0.3) {
            move_address(world);
        }
        let pause = Duration::from_millis(world.random.random_range(10..2000));
        world.run_for(pause);
        if step >= 4 && world.random.random_bool(0.4) {
            let fault = if mix == Mix::Sbcs && world.random.random_bool(0.2) {
                Fault::LoseCluster(*world.members().choose(&mut world.random).expect("a member"))
            } else {
                Fault::random(world)
            };
            fault.inject(world);
            if mix == Mix::Full && world.random.random_bool(0.2) {
                strike_successor(world);
            }
        }
    }
}

fn move_address(world: &mut World) {
    let mut nodes = world.members();
    nodes.retain(|node| may_get_address(*node));
    let fault = match (
        nodes.choose(&mut world.random),
        world.random.random_range(0..6),
    ) {
        (Some(&node), 0..3) => Fault::MoveAddress(node),
        (Some(&node), 3..5) => Fault::ShareAddress(node),
        _ => Fault::RemoveAddress,
    };
    fault.inject(world);
}

/// Starts a call at a random node, if that is a gateway and awake.
fn start_call(world: &mut World) -> Option<CallId> {
    let node = *world.members().choose(&mut world.random).expect("a member");
    if !is_gateway(node) || !world.is_awake(node) {
        return None;
    }
    let home = region_of(node);
    let residencies = [vec![], vec![], vec![home], vec![home, home % 3 + 1]];
    let regions = residencies.choose(&mut world.random).expect("a residency");
    let manners = [
        Manner::Accepts,
        Manner::Accepts,
        Manner::Refuses,
        Manner::Deaf,
    ];
    let manner = *manners.choose(&mut world.random).expect("a manner");
    Some(world.start_call(node, regions, manner))
}

/// Gives a call a bot, a second call, or nobody.
fn add_other_party(world: &mut World, id: &CallId) {
    match world.random.random_range(0..3) {
        0 => world.calls.get(id).has_bot = true,
        1 => {
            if let Some(callee) = start_call(world) {
                world.bridge(id, &callee);
            }
        }
        _ => {}
    }
}

fn add_sbc(world: &mut World, id: &CallId) {
    let call = world.calls.get(id);
    let sbcs = [
        None,
        Some(Sbc::Latches),
        Some(Sbc::KeepsContact(call.follows.node)),
    ];
    call.sbc = *sbcs.choose(&mut world.random).expect("a kind");
}

/// Fails the next node that begins a take-over, if one does within 2 s.
fn strike_successor(world: &mut World) {
    world.successor = None;
    for _ in 0..40 {
        world.run_for(Duration::from_millis(50));
        if let Some(node) = world.successor {
            let delay = Duration::from_millis(world.random.random_range(0..200));
            world.run_for(delay);
            let pause = Duration::from_secs(3);
            let faults = [
                Fault::Kill(node),
                Fault::PowerOff(node),
                Fault::Pause(node, pause),
            ];
            let fault = *faults.choose(&mut world.random).expect("a fault");
            return fault.inject(world);
        }
    }
}
