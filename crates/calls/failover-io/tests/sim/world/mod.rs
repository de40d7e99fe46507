//! Nodes that run the real protocol in simulated time, and the checks of the invariants.

mod copies;
mod races;
mod requests;
mod rooms;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use rand::SeedableRng as _;
use rand::rngs::StdRng;
use tandem_failover::{
    Config, CopyMap, Decision, Members, NodeId, Outgoing, Output, Process, Protocol, Report,
    Request, Survey, Topic,
};
use tandem_model::{AnchoredClock, CallId, Residency};

use self::copies::Deletions;
pub(crate) use self::races::Race;
use self::races::Races;
use self::requests::Requests;
use self::rooms::Instance;
use crate::calls::{Call, Calls, Manner, Sbc};
use crate::clocks;
use crate::detector::{Detector, PROBE_INTERVAL, Probe};
use crate::floating::{FLOATING_IP, floating_ips};
use crate::gateway::{Context, Gateway, SavedState};
use crate::network::{Network, RegionId, peers_of, region_name, region_of, round_trip};
use crate::wire::{self, Disk, Method, Packet, Release};

const TICK: Duration = Duration::from_millis(50);
/// How often calls look for their rooms.
const ROOM_TICK: Duration = Duration::from_millis(500);
/// The most time between two writes to the disk while calls last.
const DISK_REFRESH: Duration = Duration::from_secs(1);
/// Enough for the longest pause, the attempts until `max_outage`, and the timeout of a bridge.
const SETTLE_TIME: Duration = Duration::from_secs(100);

pub(crate) fn is_gateway(node: NodeId) -> bool {
    node % 10 != 5
}

pub(crate) struct World {
    pub(crate) random: StdRng,
    pub(crate) network: Network,
    pub(crate) calls: Calls,
    seed: u64,
    is_traced: bool,
    has_floating_ip: bool,
    began_at: Instant,
    now: Instant,
    hosts: BTreeMap<NodeId, Host>,
    /// By their time, and then in the order in which they were scheduled.
    events: BTreeMap<(Instant, u64), (Process, Event)>,
    /// Numbers events, requests and incarnations.
    serial: u64,
    /// The calls whose last copy was destroyed by a fault, so that no node knows of them.
    erased_calls: BTreeSet<CallId>,
    /// The oldest first.
    rooms: Vec<Instance>,
    follows_rooms_at: Instant,
    requests: Requests,
    deletions: Deletions,
    races: Races,
    /// The node that has last begun a take-over.
    pub(crate) successor: Option<NodeId>,
}

struct Host {
    node: Option<Node>,
    release: Release,
    refuses_connections: bool,
    /// Whether the node acknowledges copies, and does not keep them.
    drops_copies: bool,
    disk: Disk,
    /// The calls on the disk while the node does not run.
    left_on_disk: CopyMap,
}

impl Host {
    fn new(now: Instant) -> Self {
        Self {
            node: None,
            release: Release::Current,
            refuses_connections: false,
            drops_copies: false,
            disk: Disk::new(now),
            left_on_disk: CopyMap::new(),
        }
    }
}

struct Node {
    process: Process,
    protocol: Protocol,
    gateway: Gateway,
    floating_ips: Vec<IpAddr>,
    detectors: BTreeMap<NodeId, Detector>,
    probes_at: Instant,
    wakes_at: Instant,
    /// The requests without an outcome, by their numbers.
    requests: BTreeMap<u64, (NodeId, Purpose)>,
    /// The surveys that wait for their probes, by the numbers of their requests.
    testimonies: BTreeMap<u64, Testimony>,
}

enum Purpose {
    Protocol(Topic),
    Probe { testimony: u64 },
}

struct Testimony {
    requester: Process,
    survey: Survey,
    open_probes: usize,
    replies: Vec<(NodeId, Report)>,
}

enum Event {
    Tick,
    Request {
        from: Process,
        number: u64,
        sent_at: Instant,
        packet: Packet,
    },
    /// A reply, an error or a timeout. Only the first outcome of a request counts.
    Outcome {
        number: u64,
        reply: Option<Packet>,
    },
    Bye(CallId),
}

/// The life of nodes and calls.
impl World {
    pub(crate) fn new(seed: u64, layout: &[NodeId]) -> Self {
        Self::with_network(seed, layout, Network::default())
    }

    /// The first node has the address, and calls start there at that address.
    pub(crate) fn with_floating_address(seed: u64, layout: &[NodeId]) -> Self {
        let mut network = Network::default();
        network.holders.push(layout[0]);
        Self::with_network(seed, layout, network)
    }

    fn with_network(seed: u64, layout: &[NodeId], network: Network) -> Self {
        let now = Instant::now();
        let mut world = Self {
            random: StdRng::seed_from_u64(seed),
            has_floating_ip: network.route().is_some(),
            network,
            calls: Calls::default(),
            seed,
            is_traced: std::env::var_os("SIM_TRACE").is_some(),
            began_at: now,
            now,
            hosts: layout.iter().map(|node| (*node, Host::new(now))).collect(),
            events: BTreeMap::new(),
            serial: 0,
            erased_calls: BTreeSet::new(),
            rooms: Vec::new(),
            follows_rooms_at: now,
            requests: Requests::default(),
            deletions: Deletions::default(),
            races: Races::default(),
            successor: None,
        };
        for &node in layout {
            world.start(node);
        }
        world.run_for(2 * PROBE_INTERVAL);
        world
    }

    pub(crate) fn members(&self) -> Vec<NodeId> {
        self.hosts.keys().copied().collect()
    }

    pub(crate) fn is_awake(&self, id: NodeId) -> bool {
        self.running(id)
            .is_some_and(|node| node.wakes_at <= self.now)
    }

    /// Starts a node with its disk, unless it runs.
    pub(crate) fn start(&mut self, id: NodeId) {
        if self.running(id).is_some() {
            return;
        }
        let process = Process {
            node: id,
            incarnation: self.next_serial(),
        };
        let others = self.members().into_iter().filter(|other| *other != id);
        let mut node = Node {
            process,
            protocol: Protocol::new(process, Config::default()),
            gateway: Gateway::new(process, self.now),
            floating_ips: floating_ips(id, self.has_floating_ip),
            detectors: others
                .map(|other| (other, Detector::new(id, other, self.has_floating_ip)))
                .collect(),
            probes_at: self.now,
            wakes_at: self.now,
            requests: BTreeMap::new(),
            testimonies: BTreeMap::new(),
        };
        node.pass_members();
        let host = self.hosts.get_mut(&id).expect("a member");
        node.protocol.recover(host.disk.read(self.now), self.now);
        host.left_on_disk.clear();
        host.node = Some(node);
        self.schedule(Duration::ZERO, process, Event::Tick);
    }

    pub(crate) fn stop(&mut self, id: NodeId, refuses_connections: bool) {
        let known = self.known_calls();
        let host = self.hosts.get_mut(&id).expect("a member");
        if host.node.take().is_some() {
            host.refuses_connections = refuses_connections;
            host.left_on_disk = host.disk.read(self.now).copies().clone();
        }
        self.note_erased(&known);
    }

    /// Lets a node exchange the messages of release 0.4.0.
    pub(crate) fn downgrade(&mut self, id: NodeId) {
        self.hosts.get_mut(&id).expect("a member").release = Release::Former;
    }

    pub(crate) fn pause(&mut self, id: NodeId, duration: Duration) {
        let now = self.now;
        if let Some(node) = self.running_mut(id) {
            node.wakes_at = node.wakes_at.max(now + duration);
        }
    }

    /// Removes a node for good, unless it runs or is the last one.
    pub(crate) fn remove(&mut self, id: NodeId) {
        if self.running(id).is_some() || self.hosts.len() == 1 {
            return;
        }
        let known = self.known_calls();
        self.hosts.remove(&id);
        self.note_erased(&known);
        for node in self
            .hosts
            .values_mut()
            .filter_map(|host| host.node.as_mut())
        {
            node.detectors.remove(&id);
            node.pass_members();
        }
    }

    pub(crate) fn start_call(
        &mut self,
        node: NodeId,
        regions: &[RegionId],
        manner: Manner,
    ) -> CallId {
        let process = self.running(node).expect("a running node").process;
        let id = self.calls.add(Call {
            host: peers_of(region_of(node)),
            began_at: self.now,
            transit_times: BTreeMap::new(),
            residency: Residency::within(regions.iter().copied().map(region_name)),
            manner,
            has_bot: false,
            bridge: None,
            sbc: None,
            is_floating: self.network.route() == Some(node),
            follows: process,
            sends_to: Some(process),
            offers: 0,
            sequence: 1,
            accepted_sequence: 1,
            is_over: false,
            reporters: Vec::new(),
            unheard_reporters: BTreeSet::new(),
        });
        self.trace(format_args!(
            "{id} starts at {node}, within {regions:?}: {manner:?}"
        ));
        self.with_gateway(node, |gateway, cx| gateway.answer(&id, cx));
        self.advance(node);
        id
    }

    /// Lets two calls end together.
    pub(crate) fn bridge(&mut self, caller: &CallId, callee: &CallId) {
        self.trace(format_args!("{caller} talks with {callee}"));
        for id in [caller, callee] {
            self.calls.get(id).bridge = Some(caller.clone());
        }
    }

    pub(crate) fn hang_up(&mut self, id: &CallId) {
        self.trace(format_args!("the peer of {id} hangs up"));
        let call = self.calls.get(id);
        let was_over = std::mem::replace(&mut call.is_over, true);
        let Some(gateway) = self.receiver_of_bye(id).filter(|_| !was_over) else {
            return;
        };
        let call = self.calls.get(id);
        // A gateway that has not learnt of the move takes the end for its own, and the new one cannot know that.
        if gateway != call.follows {
            call.unheard_reporters.extend([gateway, call.follows]);
        }
        self.schedule(Duration::ZERO, gateway, Event::Bye(id.clone()));
    }

    /// The process that handles a BYE of the peer. A gateway without the call passes it on.
    fn receiver_of_bye(&mut self, id: &CallId) -> Option<Process> {
        let &mut Call {
            host,
            follows,
            sbc,
            is_floating,
            ..
        } = self.calls.get(id);
        let first = match sbc {
            _ if is_floating => self.network.route()?,
            Some(Sbc::KeepsContact(first)) => first,
            Some(Sbc::Latches) | None => {
                return self.network.connects(host, follows.node).then_some(follows);
            }
        };
        // With its first node gone for good, the call ends by its media timeout.
        let node = self
            .running(first)
            .filter(|_| self.network.connects(host, first))?;
        if node.gateway.has(id) {
            return Some(node.process);
        }
        let is_passed = first == follows.node || self.network.connects(first, follows.node);
        is_passed.then_some(follows)
    }

    pub(crate) fn hang_up_all(&mut self) {
        for id in self.calls.ids() {
            self.hang_up(&id);
        }
    }

    /// Offers all calls of a node to another gateway. The protocol alone must tell the former primary the outcome.
    pub(crate) fn hand_over(&mut self, from: NodeId, to: NodeId) {
        let are_ready = self.is_awake(from) && self.is_awake(to) && self.network.connects(from, to);
        if !are_ready || !is_gateway(to) {
            return;
        }
        for id in self.calls.ids() {
            let now = self.now;
            let primary = self.running_mut(from).expect("a running node");
            let process = primary.process;
            let Some(copy) = primary.protocol.offer(&id, to) else {
                continue;
            };
            primary.gateway.freeze(&id, now);
            let (process, id, copy) = wire::offer(process, id, copy, now);
            self.with_gateway(to, |gateway, cx| {
                if let Some(orphan) = cx.protocol.adopt(&id, copy, process) {
                    gateway.resume(&orphan, cx);
                }
            });
        }
    }

    #[expect(
        clippy::print_stdout,
        reason = "the trace is for the reader of a failed seed"
    )]
    pub(crate) fn trace(&self, text: fmt::Arguments<'_>) {
        if self.is_traced {
            println!("{:7.3} {text}", (self.now - self.began_at).as_secs_f64());
        }
    }
}

/// The invariants. Those of the residency and of durations are checked where copies and calls arrive.
impl World {
    pub(crate) fn heal_and_check(&mut self) {
        self.trace(format_args!("all heals"));
        self.network.heal();
        for node in self.members() {
            self.start(node);
        }
        self.run_for(SETTLE_TIME);
        self.check_protection();
        let seed = self.seed;
        for ((id, call), carriers) in self.calls.iter().zip(self.carriers_of_calls()) {
            let context = format!("seed {seed}, {id} at {carriers:?}: {call:?}");
            assert!(carriers.len() <= 1, "several primaries: {context}");
            if let [carrier] = carriers[..] {
                assert!(
                    self.has_other_party(id, call),
                    "alone in its bridge: {context}"
                );
                assert_eq!(
                    carrier, call.follows.node,
                    "the peer is elsewhere: {context}"
                );
                assert_eq!(call.sends_to, Some(call.follows), "deaf: {context}");
                assert!(
                    self.are_unheard(call, &call.reporters),
                    "a false end: {context}"
                );
            }
        }
        self.hang_up_all();
        let has_sbc = self.calls.iter().any(|(_, call)| call.sbc.is_some());
        // A BYE to a node that has been removed is lost, and the call then ends by its media timeout.
        self.run_for(Duration::from_secs(if has_sbc { 20 } else { 3 }));
        for (id, call) in self.calls.iter() {
            let context = format!("seed {seed}, {id}: {call:?}");
            assert!(
                !call.reporters.is_empty() || self.erased_calls.contains(id),
                "no end: {context}"
            );
            let earlier = &call.reporters[..call.reporters.len().saturating_sub(1)];
            assert!(self.are_unheard(call, earlier), "several ends: {context}");
        }
        assert!(self.is_idle(), "seed {seed}: copies or requests remain");
    }

    fn has_other_party(&self, id: &CallId, call: &Call) -> bool {
        let other = self
            .calls
            .iter()
            .find(|(other, one)| *other != id && one.bridge == call.bridge);
        call.bridge.is_none() || other.is_some_and(|(id, other)| self.carries(other.follows, id))
    }

    /// Whether the news of these reports of an end can have been lost: each reporter has failed, or was out of reach for a
    /// node that then tried the call.
    fn are_unheard(&self, call: &Call, reporters: &[Process]) -> bool {
        reporters
            .iter()
            .all(|process| !self.runs(*process) || call.unheard_reporters.contains(process))
    }

    /// Notes the reporters of a call's end that a node cannot ask as it tries the call.
    fn note_unheard(&mut self, node: NodeId, id: &CallId) {
        for reporter in self.calls.get(id).reporters.clone() {
            if !self.network.connects(node, reporter.node) || !self.is_awake(reporter.node) {
                self.calls.get(id).unheard_reporters.insert(reporter);
            }
        }
    }

    /// The calls that are on a disk, or in the memory of a process. A primary that its peer has left does not count,
    /// nor does its disk.
    fn known_calls(&mut self) -> BTreeSet<CallId> {
        let mut known = BTreeSet::new();
        for id in self.members() {
            let mut here = self.claimed_at(id);
            let host = &self.hosts[&id];
            for (call, copy) in host.disk.read(self.now).copies() {
                let accepted = self.calls.get(call).accepted_sequence;
                if SavedState::read(&copy.saved.state)
                    .is_none_or(|state| state.sequence >= accepted)
                {
                    here.insert(call.clone());
                }
            }
            if let Some(node) = &host.node {
                here.retain(|id| {
                    !node.gateway.carries(id) || self.calls.get(id).follows == node.process
                });
            }
            known.extend(here);
        }
        known
    }

    /// The calls in the memory of a node, as their primary or as a standby.
    fn claimed_at(&mut self, id: NodeId) -> BTreeSet<CallId> {
        // No epoch is later than this one, so a node claims exactly the calls that it has.
        let ids = self.calls.ids().into_iter();
        let request = Request::Survey(Survey {
            epochs: ids.map(|id| (id, u32::MAX)).collect(),
            ..Survey::default()
        });
        let now = self.now;
        let report = self.running_mut(id).map(|node| {
            node.protocol
                .handle_request(request, now)
                .expect("a report")
        });
        report
            .into_iter()
            .flat_map(|report| report.claimed)
            .collect()
    }

    fn note_erased(&mut self, known_before: &BTreeSet<CallId>) {
        let known = self.known_calls();
        self.erased_calls
            .extend(known_before.difference(&known).cloned());
    }

    pub(crate) fn carriers_of_calls(&self) -> Vec<Vec<NodeId>> {
        let carriers = |id| {
            let nodes = self.members().into_iter();
            nodes
                .filter(|node| self.running(*node).is_some_and(|node| node.gateway.has(id)))
                .collect()
        };
        self.calls.iter().map(|(id, _)| carriers(id)).collect()
    }

    pub(crate) fn is_idle(&self) -> bool {
        let mut nodes = self.hosts.values().filter_map(|host| host.node.as_ref());
        nodes.all(|node| {
            node.protocol.poll_timeout(self.now).is_none() && node.protocol.watched().is_empty()
        })
    }
}

/// The events, and the adapter of the protocol.
impl World {
    pub(crate) fn run_for(&mut self, duration: Duration) {
        let end = self.now + duration;
        while let Some(entry) = self
            .events
            .first_entry()
            .filter(|entry| entry.key().0 <= end)
        {
            self.now = entry.key().0;
            let (process, event) = entry.remove();
            if self.now >= self.follows_rooms_at {
                self.follows_rooms_at = self.now + ROOM_TICK;
                self.follow_rooms();
                self.observe_state();
            }
            let Some(node) = self
                .running(process.node)
                .filter(|node| node.process == process)
            else {
                continue;
            };
            if node.wakes_at > self.now {
                self.schedule(node.wakes_at - self.now, process, event);
            } else {
                self.handle(process, event);
            }
        }
        self.now = end;
    }

    fn handle(&mut self, process: Process, event: Event) {
        let id = process.node;
        match event {
            Event::Tick => {
                self.schedule(TICK, process, Event::Tick);
                let has_news = self.detect_failures(id);
                let now = self.now;
                if !has_news && self.node(id).protocol.poll_timeout(now).is_none() {
                    return;
                }
                // The gateway comes first, because after a pause its timers may fire before any message is read.
                self.with_gateway(id, Gateway::advance);
            }
            Event::Request {
                from,
                number,
                sent_at,
                packet,
            } => {
                let method = packet.method;
                let host = &self.hosts[&id];
                let mut request = host.release.read_request(from.node, packet, self.now);
                if let Request::Store { batch, .. } = &mut request
                    && host.drops_copies
                {
                    batch.saved.clear();
                }
                self.note_arrival(process, &request, sent_at);
                self.handle_request(id, from, number, method, request);
            }
            Event::Outcome { number, reply } => {
                let Some((other, purpose)) = self.node(id).requests.remove(&number) else {
                    return;
                };
                let report = reply.map(|packet| self.hosts[&id].release.read_reply(packet));
                self.handle_outcome(id, other, &purpose, report);
            }
            Event::Bye(call) => self.with_gateway(id, |gateway, cx| gateway.handle_bye(&call, cx)),
        }
        self.advance(id);
    }

    fn detect_failures(&mut self, id: NodeId) -> bool {
        let now = self.now;
        if now < self.node(id).probes_at {
            return false;
        }
        self.node(id).probes_at = now + PROBE_INTERVAL;
        let mut has_changed = false;
        for other in self.members().into_iter().filter(|other| *other != id) {
            let is_connected = self.network.connects(id, other);
            let probe = match self.running(other) {
                Some(node) if is_connected && self.is_awake(other) => Probe::Answered {
                    incarnation: node.process.incarnation,
                },
                None if is_connected && self.hosts[&other].refuses_connections => Probe::Refused,
                Some(_) | None => Probe::Unanswered,
            };
            has_changed |= self
                .node(id)
                .detectors
                .get_mut(&other)
                .expect("a member")
                .handle(&probe);
        }
        if has_changed {
            self.node(id).pass_members();
        }
        has_changed
    }

    fn advance(&mut self, id: NodeId) {
        let now = self.now;
        let held_ip = self.network.reports_address(id).then_some(FLOATING_IP);
        self.node(id).protocol.set_held_ips(held_ip.as_slice(), now);
        self.node(id).protocol.advance(now);
        while let Some(output) = self.node(id).protocol.poll_output() {
            self.carry_out(id, output);
        }
        let host = self.hosts.get_mut(&id).expect("a member");
        let protocol = &mut host.node.as_mut().expect("a running node").protocol;
        let is_refresh_due = protocol.own_calls() > 0 && now >= host.disk.written_at + DISK_REFRESH;
        if !protocol.is_disk_up_to_date() || is_refresh_due {
            host.disk.write(protocol.next_disk_batch(), now);
        }
        let process = self.node(id).process;
        self.follow_requests(process);
    }

    fn carry_out(&mut self, id: NodeId, output: Output) {
        match output {
            Output::Send(outgoing) => {
                let Outgoing {
                    node,
                    topic,
                    timeout,
                    request,
                } = *outgoing;
                self.send(id, node, request, timeout, Purpose::Protocol(topic));
            }
            Output::Resume(orphan) => {
                self.trace(format_args!(
                    "{id} tries {}, {} epochs on: {:?}",
                    orphan.id, orphan.take_overs, orphan.approach
                ));
                self.note_unheard(id, &orphan.id);
                let process = self.node(id).process;
                self.observe_attempt(process, &orphan);
                self.successor = Some(id);
                self.with_gateway(id, |gateway, cx| gateway.resume(&orphan, cx));
            }
            Output::ReportLost(call) => {
                self.trace(format_args!("{id} reports {} as lost", call.id));
                self.with_gateway(id, |gateway, cx| gateway.report_lost(&call, cx));
            }
            Output::Advise(call, advice) => {
                self.trace(format_args!("{id} advises {call}: {advice:?}"));
                self.with_gateway(id, |gateway, cx| gateway.advise(&call, advice, cx));
            }
            Output::Fence { superseded, lease } => {
                self.with_gateway(id, |gateway, cx| gateway.fence(&superseded, lease, cx));
            }
            Output::Log(decision) => {
                self.trace(format_args!("{id}: {decision:?}"));
                if let Decision::CopyDropped {
                    call,
                    primary,
                    reason,
                } = decision
                {
                    let standby = self.node(id).process;
                    self.note_deletion(standby, primary, call, reason);
                }
            }
        }
    }

    fn send(
        &mut self,
        id: NodeId,
        to: NodeId,
        request: Request,
        timeout: Duration,
        purpose: Purpose,
    ) {
        if let Request::Store { batch, .. } = &request {
            for (call, copy) in &batch.saved {
                let is_allowed = self
                    .calls
                    .get(call)
                    .residency
                    .allows(Some(&region_name(region_of(to))));
                assert!(
                    is_allowed || !copy.has_state(),
                    "seed {}: {call} is copied to {to}",
                    self.seed
                );
            }
        }
        let number = self.next_serial();
        let from = self.node(id).process;
        self.node(id).requests.insert(number, (to, purpose));
        self.schedule(
            timeout,
            from,
            Event::Outcome {
                number,
                reply: None,
            },
        );
        let Some(delay) = self.network.carry(id, to, &mut self.random) else {
            return;
        };
        if let Some(receiver) = self.running(to).map(|node| node.process) {
            let packet = self.hosts[&id].release.write_request(request, self.now);
            self.schedule(
                delay,
                receiver,
                Event::Request {
                    from,
                    number,
                    sent_at: self.now,
                    packet,
                },
            );
        } else if self
            .hosts
            .get(&to)
            .is_none_or(|host| host.refuses_connections)
        {
            self.schedule(
                round_trip(id, to),
                from,
                Event::Outcome {
                    number,
                    reply: None,
                },
            );
        }
    }

    fn note_arrival(&mut self, receiver: Process, request: &Request, sent_at: Instant) {
        let Request::Store { batch, .. } = request else {
            return;
        };
        self.check_deletions(receiver, batch, sent_at);
        // The clock of a call stands still while its copy is on its way.
        for (id, copy) in &batch.saved {
            let call = self.calls.get(id);
            call.note_transit(copy.epoch, self.now - sent_at);
        }
    }

    fn wall_clock(&self, id: NodeId) -> AnchoredClock {
        clocks::wall_clock(self.seed, id, self.began_at)
    }

    fn handle_request(
        &mut self,
        id: NodeId,
        from: Process,
        number: u64,
        method: Method,
        request: Request,
    ) {
        let now = self.now;
        let Request::Survey(survey) = request else {
            let node = self.node(id);
            let standby = node.process;
            let report = node.protocol.handle_request(request.clone(), now).ok();
            if let (Request::Store { batch, .. }, Some(_)) = (&request, &report) {
                self.requests.note_stored(standby, batch);
                self.observe_requests(from);
            }
            return self.reply(id, from, number, method, report);
        };
        let is_primary = survey.primary == self.node(id).process;
        if is_primary && self.is_relayed(from, number) && survey.asker.is_some() {
            self.count(Race::RelayedSurvey);
        }
        let mut open_probes = 0;
        for &probed in &survey.probes {
            let node = self.node(id);
            if let Some(detector) = node.detectors.get(&probed) {
                let timeout =
                    node.protocol
                        .probe_timeout(survey.primary, probed, &detector.member, now);
                let probe = Request::Survey(survey.probe(probed));
                self.send(
                    id,
                    probed,
                    probe,
                    timeout,
                    Purpose::Probe { testimony: number },
                );
                open_probes += 1;
            }
        }
        let testimony = Testimony {
            requester: from,
            survey,
            open_probes,
            replies: Vec::new(),
        };
        self.node(id).testimonies.insert(number, testimony);
        self.testify_if_ready(id, number);
    }

    fn handle_outcome(
        &mut self,
        id: NodeId,
        other: NodeId,
        purpose: &Purpose,
        report: Option<Report>,
    ) {
        let now = self.now;
        match *purpose {
            Purpose::Protocol(topic) => self
                .node(id)
                .protocol
                .handle_reply(other, topic, report, now),
            Purpose::Probe { testimony: number } => {
                let testimony = self
                    .node(id)
                    .testimonies
                    .get_mut(&number)
                    .expect("a testimony");
                testimony.open_probes -= 1;
                testimony
                    .replies
                    .extend(report.map(|report| (other, report)));
                self.testify_if_ready(id, number);
            }
        }
    }

    fn testify_if_ready(&mut self, id: NodeId, number: u64) {
        let now = self.now;
        let node = self.node(id);
        if node.testimonies[&number].open_probes > 0 {
            return;
        }
        let testimony = node.testimonies.remove(&number).expect("a testimony");
        let primary = testimony.survey.primary;
        let report = node
            .protocol
            .handle_request(Request::Survey(testimony.survey), now);
        let Ok(mut report) = report else {
            return self.reply(id, testimony.requester, number, Method::Survey, None);
        };
        for (probed, reply) in testimony.replies {
            report.add_probe(primary, probed, reply);
        }
        self.reply(
            id,
            testimony.requester,
            number,
            Method::Survey,
            Some(report),
        );
    }

    /// Whether a witness waits for the reply to this request.
    fn is_relayed(&self, from: Process, number: u64) -> bool {
        let open = self
            .running(from.node)
            .and_then(|node| node.requests.get(&number));
        matches!(open, Some((_, Purpose::Probe { .. })))
    }

    fn reply(
        &mut self,
        id: NodeId,
        to: Process,
        number: u64,
        method: Method,
        report: Option<Report>,
    ) {
        if let Some(delay) = self.network.carry(id, to.node, &mut self.random) {
            let reply = report.map(|report| self.hosts[&id].release.write_reply(method, &report));
            self.schedule(delay, to, Event::Outcome { number, reply });
        }
    }

    fn with_gateway(&mut self, id: NodeId, work: impl FnOnce(&mut Gateway, &mut Context<'_>)) {
        let wall_clock = self.wall_clock(id);
        let host = self.hosts.get_mut(&id).expect("a member");
        let node = host.node.as_mut().expect("a running node");
        let mut cx = Context {
            protocol: &mut node.protocol,
            calls: &mut self.calls,
            network: &self.network,
            wall_clock,
            now: self.now,
        };
        work(&mut node.gateway, &mut cx);
    }

    fn schedule(&mut self, delay: Duration, process: Process, event: Event) {
        let key = (self.now + delay, self.next_serial());
        self.events.insert(key, (process, event));
    }

    fn next_serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    fn runs(&self, process: Process) -> bool {
        let node = self.running(process.node);
        node.is_some_and(|node| node.process == process)
    }

    /// Whether a process is awake, and the peer of the call has accepted it.
    fn carries(&self, process: Process, id: &CallId) -> bool {
        let node = self
            .running(process.node)
            .filter(|node| node.process == process);
        self.is_awake(process.node) && node.is_some_and(|node| node.gateway.carries(id))
    }

    fn running(&self, id: NodeId) -> Option<&Node> {
        self.hosts.get(&id)?.node.as_ref()
    }

    fn running_mut(&mut self, id: NodeId) -> Option<&mut Node> {
        self.hosts.get_mut(&id)?.node.as_mut()
    }

    fn node(&mut self, id: NodeId) -> &mut Node {
        self.running_mut(id).expect("a running node")
    }
}

impl Node {
    fn pass_members(&mut self) {
        let detectors = self.detectors.iter();
        self.protocol.set_members(Members {
            region: Some(region_name(region_of(self.process.node))),
            floating_ips: self.floating_ips.clone(),
            others: detectors
                .map(|(node, detector)| (*node, detector.member.clone()))
                .collect(),
        });
    }
}
