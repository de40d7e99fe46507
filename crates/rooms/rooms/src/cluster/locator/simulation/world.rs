//! Nodes with rooms and callers, which do what their locators say.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use prost::Message;
use rand::rngs::StdRng;
use rand::seq::IteratorRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_model::{Residency, RoomConfig, RoomName, RoomSid, Timestamp};
use tandem_room::{HaltedRecordings, SavedRoom};
use tandem_wire::internal as wire;

use super::super::fixtures::node;
use super::super::{
    Goal, Location, Locator, OwnRooms, Purpose, RoomNode, RoomNodeState, Search, Step,
};
use super::network::{NODES, Network};
use crate::cluster::{from_wire, to_wire};
use crate::hosted_room::MovingRoom;
use crate::instance::Instance;

/// The mean time between two verdicts of a node's failure detector.
const DETECTION: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// A caller whose node hears nothing of its host for longer than this looks for its room again.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(1500);

type Event = Box<dyn FnOnce(&mut World)>;
/// Takes the result of a search.
type Then = Box<dyn FnOnce(&mut World, Location)>;
/// Sends the reply to a request; `None` stands for an error status.
type Reply<R> = Box<dyn FnOnce(&mut World, Option<R>)>;

/// How often the races have happened that tests are named after.
#[derive(Default, Debug)]
pub(super) struct Races {
    /// A search has learnt that another node is about to open the room.
    pub(super) rival_claims: usize,
    /// A node was asked for a room that no node had, because it was on its way.
    pub(super) searches_during_a_move: usize,
    /// A search has begun at a node that is cut off from the first owner of the name, and does not know that yet.
    pub(super) searches_behind_a_cut: usize,
    /// A node has not answered a search in time.
    pub(super) unanswered_searches: usize,
}

pub(super) struct World {
    pub(super) network: Network,
    /// Rooms that a caller has opened.
    pub(super) openings: usize,
    pub(super) merges: usize,
    pub(super) reports: usize,
    pub(super) races: Races,
    seed: u64,
    random: StdRng,
    began_at: Instant,
    now: Instant,
    /// By time, then in the order of their scheduling.
    events: BTreeMap<(Instant, u64), Event>,
    next_id: u64,
    /// The running nodes.
    nodes: BTreeMap<u64, Node>,
    callers: BTreeMap<u64, Caller>,
}

struct Node {
    locator: Locator,
    rooms: BTreeMap<RoomName, Room>,
    /// Rooms on their way to another node. Their callers still hear each other here, and so do not look for them.
    leaving: BTreeSet<RoomName>,
    incarnation: u64,
}

struct Room {
    created_at: Timestamp,
    residency: Residency,
    gateway_by_caller: BTreeMap<u64, u64>,
}

struct Caller {
    gateway: u64,
    goal: Goal,
    /// `None` while it searches.
    host: Option<u64>,
    has_entered: bool,
}

impl OwnRooms for BTreeMap<RoomName, Room> {
    fn instance(&self, room: &RoomName) -> Option<Instance> {
        self.get(room).map(|room| Instance {
            created_at: room.created_at,
            residency: room.residency.clone(),
            entry_nodes: room.gateway_by_caller.values().copied().collect(),
            participants: room.gateway_by_caller.len() as u32,
            max_participants: 0,
        })
    }
}

fn is_inside(id: u64, residency: &Residency) -> bool {
    residency.allows(node(id).region.as_ref())
}

fn decode<M: Message + Default>(bytes: &[u8]) -> M {
    M::decode(bytes).expect("the receiver can decode it")
}

/// Time and messages.
impl World {
    pub(super) fn new(seed: u64) -> Self {
        // Only differences from this instant are used.
        let now = Instant::now();
        let mut world = Self {
            network: Network::default(),
            openings: 0,
            merges: 0,
            reports: 0,
            races: Races::default(),
            seed,
            random: StdRng::seed_from_u64(seed),
            began_at: now,
            now,
            events: BTreeMap::new(),
            next_id: 0,
            nodes: BTreeMap::new(),
            callers: BTreeMap::new(),
        };
        world.heal();
        world.run_for(2 * DETECTION);
        world
    }

    pub(super) fn run_for(&mut self, time: Duration) {
        let end = self.now + time;
        while let Some(next) = self.events.first_entry().filter(|next| next.key().0 <= end) {
            self.now = next.key().0;
            next.remove()(self);
        }
        self.now = end;
        self.assert_residency();
    }

    fn new_id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id
    }

    /// Runs an event at a node, unless its present process has ended by then.
    fn after(&mut self, delay: Duration, id: u64, event: impl FnOnce(&mut Self) + 'static) {
        let Some(process) = self.process(id) else {
            return;
        };
        let key = (self.now + delay, self.new_id());
        let guarded = move |world: &mut Self| {
            if world.process(id) == Some(process) {
                event(world);
            }
        };
        self.events.insert(key, Box::new(guarded));
    }

    fn process(&self, id: u64) -> Option<u64> {
        Some(self.nodes.get(&id)?.incarnation)
    }

    fn node(&mut self, id: u64) -> &mut Node {
        self.nodes.get_mut(&id).expect("the node runs")
    }

    /// Lets the node `to` serve a request. Both messages travel as bytes. `done` gets the reply, or `None` after an error
    /// or `timeout`.
    fn request<Q: Message + Default, R: Message + Default + 'static>(
        &mut self,
        [from, to]: [u64; 2],
        timeout: Duration,
        request: &Q,
        serve: impl FnOnce(&mut Self, Q, Reply<R>) + 'static,
        done: impl FnOnce(&mut Self, Option<R>) + 'static,
    ) {
        let done = std::rc::Rc::new(std::cell::Cell::new(Some(done)));
        let finish = move |world: &mut Self, answer: Option<Vec<u8>>| {
            if let Some(done) = done.take() {
                done(world, answer.as_deref().map(decode));
            }
        };
        let give_up = finish.clone();
        self.after(timeout, from, move |world| give_up(world, None));
        let requester = self.process(from);
        let reply = move |world: &mut Self, answer: Option<R>| {
            let answer = answer.as_ref().map(R::encode_to_vec);
            let delay = world.network.transmit(to, from, &mut world.random);
            if let Some(delay) = delay.filter(|_| world.process(from) == requester) {
                world.after(delay, from, move |world| finish(world, answer));
            }
        };
        if let Some(delay) = self.network.transmit(from, to, &mut self.random) {
            let request = request.encode_to_vec();
            self.after(delay, to, move |world| {
                serve(world, decode(&request), Box::new(reply))
            });
        }
    }
}

/// Nodes and their faults.
impl World {
    pub(super) fn crash(&mut self, id: u64) {
        self.nodes.remove(&id);
        let lost = self
            .callers
            .iter()
            .filter(|(_, caller)| caller.gateway == id);
        for caller in lost.map(|(caller, _)| *caller).collect::<Vec<_>>() {
            self.hang_up(caller);
        }
    }

    pub(super) fn restart(&mut self, id: u64) {
        self.crash(id);
        let mut locator = Locator::new(id);
        // Without verdicts, all members count as ready.
        locator.set_nodes(NODES.map(node).into());
        let started = Node {
            locator,
            rooms: BTreeMap::new(),
            leaving: BTreeSet::new(),
            incarnation: self.new_id(),
        };
        self.nodes.insert(id, started);
        self.detect(id);
    }

    pub(super) fn drain(&mut self, id: u64) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.locator.set_draining(true);
        }
    }

    pub(super) fn heal(&mut self) {
        self.network.heal();
        for id in NODES {
            match self.nodes.get_mut(&id) {
                Some(node) => node.locator.set_draining(false),
                None => self.restart(id),
            }
        }
    }

    /// The failure detector. It is right, but late, and each node at its own time.
    fn detect(&mut self, id: u64) {
        let delay = DETECTION.mul_f64(self.random.random_range(0.5..1.5));
        self.after(delay, id, move |world| {
            let verdicts = NODES.map(|other| world.verdict(id, other));
            world.node(id).locator.set_nodes(verdicts.into());
            world.report(id);
            world.check_callers(id);
            world.detect(id);
        });
    }

    fn verdict(&self, id: u64, other: u64) -> RoomNode {
        let round_trip = self.network.round_trip(id, other);
        let state = match self.nodes.get(&other) {
            _ if round_trip.is_none() => RoomNodeState::Silent,
            None => RoomNodeState::Stopped,
            Some(node) if node.locator.view().is_draining() => RoomNodeState::Draining,
            Some(_) => RoomNodeState::Ready,
        };
        RoomNode {
            round_trip: round_trip.unwrap_or_default(),
            state,
            incarnation: self.process(other).unwrap_or(0),
            ..node(other)
        }
    }

    /// Sends the reports that are due. The failure detector's turns stand in for the locator's timer.
    fn report(&mut self, id: u64) {
        let now = self.now;
        loop {
            let node = self.node(id);
            let Some((to, report)) = node.locator.poll_report(&node.rooms, now) else {
                return;
            };
            self.reports += 1;
            self.request(
                [id, to],
                REQUEST_TIMEOUT,
                &to_wire::report(&report),
                move |world, request, reply| {
                    let report = from_wire::report(id, request).expect("a valid report");
                    let now = world.now;
                    let node = world.node(to);
                    let receipt = node.locator.accept_report(&report, &node.rooms, now);
                    reply(world, Some(to_wire::receipt(&receipt)));
                    world.report(to);
                },
                move |world, reply| {
                    let receipt =
                        reply.map(|reply| from_wire::receipt(reply).expect("a valid receipt"));
                    let now = world.now;
                    for room in world.node(id).locator.report_done(to, report, receipt, now) {
                        world.evacuate(id, &room);
                    }
                    world.report(id);
                },
            );
        }
    }

    fn room_changed(&mut self, id: u64, room: &RoomName) {
        let now = self.now;
        let node = self.node(id);
        node.locator.room_changed(room, &node.rooms, now);
        self.report(id);
    }

    fn evacuate(&mut self, id: u64, name: &RoomName) {
        let Some(room) = self.node(id).rooms.remove(name) else {
            return;
        };
        self.merges += 1;
        self.room_changed(id, name);
        for caller in room.gateway_by_caller.into_keys() {
            self.enter(caller, Vec::new());
        }
    }

    /// Asks the best other node whether it would adopt a room, as a draining node does.
    pub(super) fn move_room(&mut self, id: u64, name: &RoomName) {
        let node = self.nodes.get(&id);
        let Some(node) = node.filter(|node| node.rooms.contains_key(name)) else {
            return;
        };
        let view = node.locator.view();
        let candidates = view.candidates(name, &node.rooms[name].residency);
        let Some(to) = candidates.first().map(|node| node.id) else {
            return;
        };
        let question = to_wire::can_adopt(name, &node.rooms[name].residency);
        let name = name.clone();
        self.request(
            [id, to],
            REQUEST_TIMEOUT,
            &question,
            move |world, request, reply| {
                let expected = from_wire::name(&request.room).expect("a valid name");
                let now = world.now;
                let node = world.node(to);
                let is_free = !node.rooms.contains_key(&expected);
                if is_free {
                    node.locator.expect_room(&expected, now);
                }
                reply(world, is_free.then_some(wire::Done {}));
            },
            move |world, reply| {
                if reply.is_some() {
                    world.hand_over(id, to, name);
                }
            },
        );
    }

    /// Gives a room up, and sends it. If it does not arrive, its callers will notice that they have lost it.
    fn hand_over(&mut self, id: u64, to: u64, name: RoomName) {
        let now = self.now;
        let node = self.node(id);
        let Some(room) = node.rooms.remove(&name) else {
            return;
        };
        node.leaving.insert(name.clone());
        node.locator.room_moved(&name, to, now);
        let moving = MovingRoom {
            name: name.clone(),
            saved: SavedRoom {
                sid: RoomSid::from_random(0),
                created_at: room.created_at,
                config: RoomConfig::default(),
                residency: room.residency,
                dispatches: Vec::new(),
                jobs: Vec::new(),
                recordings: Vec::new(),
                halted_recordings: HaltedRecordings::default(),
            },
            participants: Vec::new(),
            has_been_entered: true,
            is_recorded: false,
        };
        self.request(
            [id, to],
            REQUEST_TIMEOUT,
            &to_wire::moving_room(&moving),
            move |world, request, reply| {
                let moving = from_wire::moving_room(request).expect("a valid room");
                let room = Room {
                    created_at: moving.saved.created_at,
                    residency: moving.saved.residency,
                    // Callers are models, and follow their room without a message.
                    gateway_by_caller: room.gateway_by_caller,
                };
                world.adopt(id, to, &moving.name, room);
                reply(world, Some(wire::Done {}));
            },
            move |world, _| {
                world.node(id).leaving.remove(&name);
                world.room_changed(id, &name);
            },
        );
    }

    fn is_moving(&self, room: &RoomName) -> bool {
        self.nodes.values().any(|node| node.leaving.contains(room))
            && self.hosts_of(room).is_empty()
    }

    fn adopt(&mut self, from: u64, id: u64, name: &RoomName, mut room: Room) {
        // Callers may have hung up meanwhile, or may have found another room.
        let former = self.nodes.get(&from).and_then(|node| node.rooms.get(name));
        room.gateway_by_caller.retain(|caller, _| {
            let is_back = former.is_some_and(|room| room.gateway_by_caller.contains_key(caller));
            !is_back
                && self
                    .callers
                    .get(caller)
                    .is_some_and(|one| one.host == Some(from))
        });
        let is_free = !self.node(id).rooms.contains_key(name);
        if room.gateway_by_caller.is_empty() || !is_free || !is_inside(id, &room.residency) {
            return;
        }
        for caller in room.gateway_by_caller.keys() {
            self.callers.get_mut(caller).expect("a caller").host = Some(id);
        }
        self.node(id).rooms.insert(name.clone(), room);
        self.room_changed(id, name);
    }
}

/// Searches and callers.
impl World {
    fn locate(&mut self, id: u64, goal: Goal, then: Then) {
        let now = self.now;
        let view = self.nodes[&id].locator.view();
        let is_cut_off = view.first(&goal.room).is_some_and(|first| {
            first.is_reachable() && self.network.round_trip(id, first.id).is_none()
        });
        self.races.searches_behind_a_cut += usize::from(is_cut_off);
        let search = self.node(id).locator.begin_search(goal, now);
        self.step(id, search, then);
    }

    fn step(&mut self, id: u64, mut search: Search, then: Then) {
        let now = self.now;
        match search.next_step(now) {
            Step::Ask {
                node: to,
                query,
                timeout,
            } => self.request(
                [id, to],
                timeout,
                &to_wire::query(&query),
                move |world, request, reply| {
                    let query = from_wire::query(id, request).expect("a valid query");
                    world.races.searches_during_a_move += usize::from(world.is_moving(&query.room));
                    let now = world.now;
                    let node = world.node(to);
                    let answer = node.locator.answer(&query, &node.rooms, now);
                    reply(world, Some(to_wire::answer(answer)));
                },
                move |world, reply| {
                    if let Some(answer) = reply.map(from_wire::answer) {
                        let has_rival = answer.claimant.is_some_and(|node| node != id)
                            || (answer.is_claiming && to != id);
                        world.races.rival_claims += usize::from(has_rival);
                        search.answered(to, answer);
                    } else {
                        world.races.unanswered_searches += 1;
                        search.failed(to, world.now);
                    }
                    world.step(id, search, then);
                },
            ),
            Step::Delegate {
                node: to,
                goal,
                timeout,
            } => self.request(
                [id, to],
                timeout,
                &to_wire::goal(&goal),
                move |world, request, reply| {
                    let goal = from_wire::goal(request).expect("a valid goal");
                    if !world.node(to).locator.view().opens_rooms() {
                        return reply(world, None);
                    }
                    let then = move |world: &mut Self, location| {
                        reply(world, to_wire::location(to, location));
                    };
                    world.locate(to, goal, Box::new(then));
                },
                move |world, reply| {
                    match reply.map(from_wire::location) {
                        Some(location) => search.placed(location),
                        None => search.failed(to, world.now),
                    }
                    world.step(id, search, then);
                },
            ),
            Step::Pause(pause) => self.after(pause, id, move |world| world.step(id, search, then)),
            Step::Done(location) => {
                let node = self.node(id);
                node.locator.end_search(&search, &node.rooms, now);
                then(self, location);
            }
        }
    }

    pub(super) fn call(
        &mut self,
        gateway: u64,
        room: &RoomName,
        residency: Residency,
        purpose: Purpose,
    ) {
        if !self.nodes.contains_key(&gateway) {
            return;
        }
        let caller = Caller {
            gateway,
            goal: Goal {
                residency,
                ..Goal::new(room, purpose)
            },
            host: None,
            has_entered: false,
        };
        let id = self.new_id();
        self.callers.insert(id, caller);
        self.enter(id, Vec::new());
    }

    fn enter(&mut self, id: u64, avoided: Vec<u64>) {
        let Some(caller) = self.callers.get_mut(&id) else {
            return;
        };
        caller.host = None;
        let gateway = caller.gateway;
        let goal = Goal {
            avoided: avoided.clone(),
            ..caller.goal.clone()
        };
        let then = move |world: &mut Self, location| match location {
            Location::Here => world.admit(id, gateway, avoided),
            Location::Elsewhere(host) => world.admit(id, host, avoided),
            Location::Outside(host) => world.refuse(id, host, avoided),
            Location::Unreachable(_) | Location::Nowhere => world.retry(id, gateway),
        };
        self.locate(gateway, goal, Box::new(then));
    }

    fn retry(&mut self, id: u64, gateway: u64) {
        self.after(RETRY_PAUSE, gateway, move |world| {
            world.enter(id, Vec::new())
        });
    }

    /// Takes no time: the request to enter decides nothing about placement.
    fn admit(&mut self, id: u64, host: u64, avoided: Vec<u64>) {
        let Some(caller) = self.callers.get(&id) else {
            return;
        };
        let gateway = caller.gateway;
        let Goal {
            room: name,
            residency,
            ..
        } = caller.goal.clone();
        let now = self.now;
        let node = self.nodes.get_mut(&host);
        let Some(node) = node.filter(|node| {
            node.rooms.contains_key(&name) || host == gateway || node.locator.may_open(&name, now)
        }) else {
            return self.retry(id, gateway);
        };
        let is_new = !node.rooms.contains_key(&name);
        let room = node.rooms.entry(name.clone()).or_insert_with(|| Room {
            created_at: Timestamp {
                unix_nanos: (now - self.began_at).as_nanos() as u64,
            },
            residency: residency.clone(),
            gateway_by_caller: BTreeMap::new(),
        });
        // As a real room does, it checks the gateways, and trusts the search for its own node.
        let common = room.residency.intersection(&residency).filter(|common| {
            let mut gateways = room.gateway_by_caller.values().chain([&gateway]);
            gateways.all(|gateway| is_inside(*gateway, common))
        });
        let Some(common) = common else {
            return self.refuse(id, host, avoided);
        };
        room.residency = common;
        room.gateway_by_caller.insert(id, gateway);
        let caller = self.callers.get_mut(&id).expect("a caller");
        caller.host = Some(host);
        caller.has_entered = true;
        caller.goal.purpose = Purpose::Open;
        if is_new {
            self.openings += 1;
            self.room_changed(host, &name);
        }
    }

    fn refuse(&mut self, id: u64, host: u64, mut avoided: Vec<u64>) {
        let goes_on = |caller: &Caller| caller.has_entered && caller.gateway != host;
        if self.callers.get(&id).is_some_and(goes_on) && !avoided.contains(&host) {
            avoided.push(host);
            self.enter(id, avoided);
        } else {
            self.callers.remove(&id);
        }
    }

    /// Lets the callers of a gateway enter again if they have lost their room.
    fn check_callers(&mut self, gateway: u64) {
        let mut lost = Vec::new();
        for (id, caller) in &self.callers {
            let Some(host) = caller.host.filter(|_| caller.gateway == gateway) else {
                continue;
            };
            let round_trip = self.network.round_trip(gateway, host);
            let is_inside = self.nodes.get(&host).is_some_and(|node| {
                let room = node.rooms.get(&caller.goal.room);
                node.leaving.contains(&caller.goal.room)
                    || room.is_some_and(|room| room.gateway_by_caller.contains_key(id))
            });
            if !is_inside || round_trip.is_none_or(|time| time > MAX_ROUND_TRIP) {
                lost.push(*id);
            }
        }
        for id in lost {
            self.leave(id);
            self.enter(id, Vec::new());
        }
    }

    fn leave(&mut self, id: u64) {
        let caller = &self.callers[&id];
        let name = caller.goal.room.clone();
        let Some(host) = caller.host.filter(|host| self.nodes.contains_key(host)) else {
            return;
        };
        let rooms = &mut self.node(host).rooms;
        let Some(room) = rooms.get_mut(&name) else {
            return;
        };
        room.gateway_by_caller.remove(&id);
        if room.gateway_by_caller.is_empty() {
            rooms.remove(&name);
            self.room_changed(host, &name);
        }
    }

    fn hang_up(&mut self, id: u64) {
        self.leave(id);
        self.callers.remove(&id);
    }

    pub(super) fn hang_up_one(&mut self) {
        if let Some(id) = self.callers.keys().copied().choose(&mut self.random) {
            self.hang_up(id);
        }
    }

    pub(super) fn hang_up_all(&mut self) {
        while !self.callers.is_empty() {
            self.hang_up_one();
        }
    }
}

/// The invariants.
impl World {
    pub(super) fn hosts_of(&self, room: &RoomName) -> Vec<u64> {
        let hosts = self
            .nodes
            .iter()
            .filter(|(_, node)| node.rooms.contains_key(room));
        hosts.map(|(id, _)| *id).collect()
    }

    /// Holds at all times.
    fn assert_residency(&self) {
        for (id, node) in &self.nodes {
            for room in node.rooms.values() {
                let seed = self.seed;
                assert!(
                    is_inside(*id, &room.residency),
                    "seed {seed}: a room on node {id} is outside"
                );
            }
        }
    }

    /// Every caller is in a room, and a name has two rooms only if the audio of one must not reach the other.
    pub(super) fn assert_settled(&self) {
        let seed = self.seed;
        for caller in self.callers.values() {
            let name = &caller.goal.room;
            let host = caller
                .host
                .unwrap_or_else(|| panic!("seed {seed}: a caller has no room"));
            for other in self
                .hosts_of(name)
                .into_iter()
                .filter(|other| *other != host)
            {
                let rooms = [host, other].map(|id| &self.nodes[&id].rooms[name]);
                let gateways = rooms
                    .iter()
                    .flat_map(|room| room.gateway_by_caller.values());
                let mut nodes = gateways.copied().chain([host, other]);
                let must_stay_apart =
                    nodes.any(|id| rooms.iter().any(|room| !is_inside(id, &room.residency)));
                assert!(
                    must_stay_apart,
                    "seed {seed}: {} is on {host} and {other}",
                    name.as_str()
                );
            }
        }
    }

    pub(super) fn assert_all_found(&mut self) {
        let mut names: Vec<_> = self
            .callers
            .values()
            .map(|caller| caller.goal.room.clone())
            .collect();
        names.sort();
        names.dedup();
        for name in names {
            for id in NODES {
                let hosts = self.hosts_of(&name);
                let check = move |world: &mut Self, location| {
                    let is_host = |host: &u64| {
                        location == Location::Elsewhere(*host)
                            || (location == Location::Here && *host == id)
                    };
                    assert!(
                        hosts.iter().any(is_host),
                        "seed {}: node {id} finds {location:?}",
                        world.seed
                    );
                };
                self.locate(id, Goal::new(&name, Purpose::LookUp), Box::new(check));
            }
        }
        self.run_for(2 * REQUEST_TIMEOUT);
    }
}
