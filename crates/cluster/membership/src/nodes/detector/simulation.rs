//! A cluster of [`Detector`]s on a simulated network. Equal seeds give equal runs.
//!
//! The network is that of `tests/regions`: three regions with round trips of 90, 160 and 240 ms, and 1 % loss between
//! them. Messages pass through their real encoding. TCP, TLS and HTTP/2 are modelled by their delays and their headers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use prost::Message;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_consensus::NodeId;
use tandem_peers::{Link, Links};

use super::{Detector, ListedMember, MemberList, TICK};
use crate::nodes::heartbeat::tests::heartbeat;
use crate::nodes::report::{Outcome, Request};
use crate::nodes::{Heartbeat, Incarnation, NodeState, from_wire, to_wire};

pub(super) const EU: usize = 0;
pub(super) const AP: usize = 2;
const ROUND_TRIPS_MS: [[u64; 3]; 3] = [[1, 90, 240], [90, 1, 160], [240, 160, 1]];
const LOSS: f64 = 0.01;
/// TCP repeats a lost packet after this time and a round trip.
const RETRANSMISSION: Duration = Duration::from_millis(200);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// HTTP/2 gives a silent connection up after this time, and an unused one is closed after it.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(3);
/// The headers of IP, TCP, TLS, HTTP/2 and gRPC for one message, and the ACK of the opposite one.
const MESSAGE_OVERHEAD: usize = 170;
/// The bytes that each side sends to open a connection with mutual TLS.
const HANDSHAKE_BYTES: usize = 2_000;
/// No condition of a test takes longer.
const DEADLINE: Duration = Duration::from_secs(20);

/// Node 1 is in eu, node 2 in us, node 3 in ap, and so on in turn.
pub(super) fn region_of(node: NodeId) -> usize {
    usize::try_from((node + 2) % 3).expect("below 3")
}

fn round_trip(one: NodeId, other: NodeId) -> Duration {
    Duration::from_millis(ROUND_TRIPS_MS[region_of(one)][region_of(other)])
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Power {
    Running,
    /// The process has ended, and the machine refuses connections.
    Killed,
    /// The machine answers nothing.
    Off,
}

pub(super) struct Host {
    pub(super) detector: Detector,
    pub(super) links: Links,
    pub(super) heartbeat: Heartbeat,
    pub(super) sent_bytes: usize,
    power: Power,
    started_at: Duration,
    /// The id of the open request to each member.
    open: BTreeMap<NodeId, u64>,
    /// When each connection was used last.
    connections: BTreeMap<NodeId, Duration>,
    held: BTreeMap<u64, Exchange>,
}

/// A request on its way.
#[derive(Clone, Copy)]
struct Exchange {
    id: u64,
    client: NodeId,
    server: NodeId,
    /// As the server decodes it.
    request: Request,
    /// The time that the request and its answer have spent on the network.
    transit: Duration,
}

enum Event {
    Tick(NodeId),
    Arrival(Exchange),
    EndOfHold(Exchange),
    End(Exchange, Outcome),
}

pub(super) struct Simulation {
    size: NodeId,
    hosts: BTreeMap<NodeId, Host>,
    /// The two regions whose link is down.
    pub(super) cut: Option<[usize; 2]>,
    /// Each node that has ever held another one to be away, with that other one.
    pub(super) alarms: BTreeSet<(NodeId, NodeId)>,
    pub(super) lost_packets: usize,
    /// How often a node has got a report of its earlier process, with a higher version than its own.
    pub(super) outranked_restarts: usize,
    events: BTreeMap<(Duration, u64), Event>,
    random: StdRng,
    serial: u64,
    epoch: Instant,
    now: Duration,
}

impl Simulation {
    /// Starts nodes 1 to `size`, of which the first three vote.
    pub(super) fn new(size: NodeId, seed: u64) -> Self {
        let mut simulation = Self {
            size,
            hosts: BTreeMap::new(),
            cut: None,
            alarms: BTreeSet::new(),
            lost_packets: 0,
            outranked_restarts: 0,
            events: BTreeMap::new(),
            random: StdRng::seed_from_u64(seed),
            serial: 0,
            epoch: Instant::now(),
            now: Duration::ZERO,
        };
        for node in 1..=size {
            simulation.start(node);
            let phase = TICK.mul_f64(simulation.random.random());
            simulation.schedule(phase, Event::Tick(node));
        }
        simulation
    }

    /// Starts a new process of a node.
    pub(super) fn start(&mut self, node: NodeId) {
        let listed = |member| ListedMember {
            address: String::new(),
            region: region_of(member).to_string(),
            is_voter: member <= 3,
        };
        let members = (1..=self.size).map(|member| (member, listed(member)));
        let member_list = MemberList::new(node, members.collect());
        let links = Links::default();
        links.set_members(member_list.regions());
        let incarnation = Incarnation(self.random.random_range(1..u64::MAX));
        let mut detector = Detector::new(node, incarnation);
        detector.set_member_list(member_list);
        let host = Host {
            detector,
            links,
            heartbeat: Heartbeat {
                incarnation,
                ..heartbeat()
            },
            sent_bytes: 0,
            power: Power::Running,
            started_at: self.now,
            open: BTreeMap::new(),
            connections: BTreeMap::new(),
            held: BTreeMap::new(),
        };
        self.hosts.insert(node, host);
    }

    pub(super) fn stop(&mut self, node: NodeId, power: Power) {
        let host = self.host(node);
        host.power = power;
        for exchange in std::mem::take(&mut host.held).into_values() {
            self.fail(exchange, CONNECTION_TIMEOUT);
        }
    }

    pub(super) fn host(&mut self, node: NodeId) -> &mut Host {
        self.hosts.get_mut(&node).expect("a member")
    }

    pub(super) fn running(&self) -> impl Iterator<Item = (NodeId, &Host)> {
        self.hosts
            .iter()
            .map(|(node, host)| (*node, host))
            .filter(|(_, host)| host.power == Power::Running)
    }

    pub(super) fn run(&mut self, time: Duration) {
        let end = self.now + time;
        while let Some(next) = self.events.first_entry().filter(|next| next.key().0 <= end) {
            self.now = next.key().0;
            let event = next.remove();
            self.handle(event);
        }
        self.now = end;
    }

    /// Runs until a condition holds for each running node, and returns the time that this took.
    #[track_caller]
    pub(super) fn until_all(&mut self, holds: impl Fn(NodeId, &Detector) -> bool) -> Duration {
        let began = self.now;
        loop {
            let mut hosts = self.running();
            let last = hosts.find(|(node, host)| !holds(*node, &host.detector));
            let Some((node, _)) = last else {
                return self.now - began;
            };
            assert!(self.now < began + DEADLINE, "node {node} still differs");
            drop(hosts);
            self.run(TICK);
        }
    }

    /// Runs until each node holds exactly those members to be alive that it can reach.
    #[track_caller]
    pub(super) fn until_verdicts_are_right(&mut self) -> Duration {
        let running: BTreeSet<NodeId> = self.running().map(|(node, _)| node).collect();
        let cut = self.cut;
        self.until_all(|node, detector| {
            detector.member_list().others().all(|other| {
                let is_alive = running.contains(&other) && !is_cut(cut, node, other);
                let verdict = detector.liveness(other);
                verdict.is_some_and(|verdict| (verdict.state == NodeState::Alive) == is_alive)
            })
        })
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Tick(node) => self.tick(node),
            Event::Arrival(exchange) => self.arrive(exchange),
            Event::EndOfHold(exchange) => self.answer(exchange.server, exchange.id),
            Event::End(exchange, outcome) => self.end(exchange, outcome),
        }
    }

    fn tick(&mut self, node: NodeId) {
        self.schedule(TICK, Event::Tick(node));
        let now = self.now;
        let instant = self.epoch + now;
        let host = self.host(node);
        if host.power == Power::Running {
            host.heartbeat.uptime = now - host.started_at;
            host.detector.tick(&host.heartbeat, &host.links, instant);
            self.act(node);
        }
    }

    /// Does what the adapter does after each change of the detector.
    fn act(&mut self, node: NodeId) {
        let instant = self.epoch + self.now;
        let host = self.hosts.get_mut(&node).expect("a member");
        for other in host.detector.take_changed() {
            let verdict = host.detector.liveness(other);
            if verdict.is_some_and(|verdict| verdict.state != NodeState::Alive) {
                self.alarms.insert((node, other));
            }
        }
        let urgent = host.detector.last_urgent();
        let has_gossip = |held: &&Exchange| {
            let cursor = held.request.gossip_after;
            cursor.is_some_and(|cursor| cursor.lacks(urgent))
        };
        let held = host.held.values();
        let early: Vec<u64> = held.filter(has_gossip).map(|held| held.id).collect();
        let requests = host.detector.take_requests(instant);
        for id in early {
            self.answer(node, id);
        }
        for (server, request) in requests {
            self.send(node, server, request);
        }
    }

    fn send(&mut self, client: NodeId, server: NodeId, request: Request) {
        let (received, bytes) = over_wire(&to_wire::request(request));
        let now = self.now;
        self.serial += 1;
        let mut exchange = Exchange {
            id: self.serial,
            client,
            server,
            request: from_wire::request(client, &received),
            transit: self.one_way(client, server),
        };
        let host = self.host(client);
        host.open.insert(server, exchange.id);
        host.sent_bytes += bytes;
        let used_at = host.connections.insert(server, now);
        if used_at.is_none_or(|at| now - at >= CONNECTION_TIMEOUT) {
            let is_syn_lost = self.is_lost(client, server) || self.is_lost(server, client);
            if is_syn_lost || !self.is_served(exchange) {
                self.fail(exchange, CONNECT_TIMEOUT);
                return;
            }
            self.host(client).sent_bytes += HANDSHAKE_BYTES;
            self.host(server).sent_bytes += HANDSHAKE_BYTES;
            exchange.transit += 3 * round_trip(client, server);
        }
        self.schedule(exchange.transit, Event::Arrival(exchange));
    }

    fn arrive(&mut self, exchange: Exchange) {
        if !self.is_served(exchange) {
            self.fail(exchange, CONNECTION_TIMEOUT);
            return;
        }
        let host = self.host(exchange.server);
        host.detector.handle_request(&exchange.request);
        host.held.insert(exchange.id, exchange);
        self.schedule(exchange.request.hold, Event::EndOfHold(exchange));
        self.act(exchange.server);
    }

    fn answer(&mut self, server: NodeId, id: u64) {
        let Some(mut exchange) = self.host(server).held.remove(&id) else {
            return;
        };
        if !self.is_served(exchange) {
            self.fail(exchange, CONNECTION_TIMEOUT);
            return;
        }
        let host = self.host(server);
        let answer = host
            .detector
            .answer(&exchange.request, host.heartbeat.clone());
        let (received, bytes) = over_wire(&to_wire::answer(&answer, exchange.request.hold));
        host.sent_bytes += bytes;
        let answer = from_wire::answer(&received).expect("a valid answer");
        let way_back = self.one_way(server, exchange.client);
        exchange.transit += way_back;
        let outcome = Outcome::Answered(Box::new(answer));
        self.schedule(way_back, Event::End(exchange, outcome));
    }

    /// Ends a request without an answer: at once if the machine refuses it, else after a timeout.
    fn fail(&mut self, exchange: Exchange, timeout: Duration) {
        let client = exchange.client;
        let server = exchange.server;
        self.host(client).connections.remove(&server);
        let round_trip = round_trip(client, server);
        if self.host(server).power == Power::Killed && !is_cut(self.cut, client, server) {
            self.schedule(2 * round_trip, Event::End(exchange, Outcome::Refused));
        } else {
            self.schedule(timeout + round_trip, Event::End(exchange, Outcome::Failed));
        }
    }

    fn end(&mut self, exchange: Exchange, outcome: Outcome) {
        let instant = self.epoch + self.now;
        let client = exchange.client;
        let host = self.hosts.get_mut(&client).expect("a member");
        if host.power != Power::Running || host.open.get(&exchange.server) != Some(&exchange.id) {
            return;
        }
        if let Outcome::Answered(answer) = &outcome {
            let own = host.detector.gossip.of(client);
            let is_outranked = answer.gossip.iter().any(|(node, report)| {
                *node == client && own.is_some_and(|own| own.version < report.version)
            });
            self.outranked_restarts += usize::from(is_outranked);
            let link = Link {
                round_trip: exchange.transit,
                clock_skew_us: 0,
            };
            host.links.add(exchange.server, link);
        }
        host.detector
            .handle_outcome(exchange.server, outcome, instant);
        self.act(client);
    }

    fn is_served(&self, exchange: Exchange) -> bool {
        self.hosts[&exchange.server].power == Power::Running
            && !is_cut(self.cut, exchange.client, exchange.server)
    }

    fn is_lost(&mut self, from: NodeId, to: NodeId) -> bool {
        let is_lost = region_of(from) != region_of(to) && self.random.random_bool(LOSS);
        self.lost_packets += usize::from(is_lost);
        is_lost
    }

    fn one_way(&mut self, from: NodeId, to: NodeId) -> Duration {
        let round_trip = round_trip(from, to);
        let mut time = round_trip / 2;
        let mut backoff = RETRANSMISSION + round_trip;
        while self.is_lost(from, to) {
            time += backoff;
            backoff *= 2;
        }
        time
    }

    fn schedule(&mut self, delay: Duration, event: Event) {
        self.serial += 1;
        self.events.insert((self.now + delay, self.serial), event);
    }
}

/// A message as its receiver decodes it, and the bytes that it costs.
fn over_wire<M: Message + Default>(message: &M) -> (M, usize) {
    let bytes = message.encode_to_vec();
    let received = M::decode(&*bytes).expect("the receiver can decode it");
    (received, MESSAGE_OVERHEAD + bytes.len())
}

fn is_cut(cut: Option<[usize; 2]>, one: NodeId, other: NodeId) -> bool {
    let ends = [region_of(one), region_of(other)];
    cut.is_some_and(|cut| cut.iter().all(|region| ends.contains(region)))
}
