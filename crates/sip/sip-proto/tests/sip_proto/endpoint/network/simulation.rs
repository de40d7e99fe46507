use std::time::{Duration, Instant};

use tandem_sip_proto::{Endpoint, EndpointConfig, Flow, Limits, Message, Transport};

use super::callee::Callee;
use super::caller::{Caller, Plan};
use super::link::{Conditions, End, Link, Rng};
use crate::endpoint::rig::{tcp, udp};

/// Calls per simulation.
const CALLS: usize = 6;
/// More steps than any simulation needs. One that exceeds them never ends.
const MAX_STEPS: usize = 20_000;

/// A simulation of a caller, a network, an endpoint and its user.
pub(crate) struct Simulation {
    now: Instant,
    start: Instant,
    link: Link,
    caller: Caller,
    endpoint: Endpoint,
    callee: Callee,
    flow: Flow,
    /// When calls begin.
    schedule: Vec<(Instant, Plan)>,
}

/// The outcome of all requests.
#[derive(Clone, Default, Debug)]
pub(crate) struct Outcome {
    pub(crate) requests: usize,
    pub(crate) unanswered: usize,
    pub(crate) unconfirmed: usize,
    pub(crate) repeated_by_us: u64,
}

impl Outcome {
    pub(crate) fn add(&mut self, other: &Self) {
        self.requests += other.requests;
        self.unanswered += other.unanswered;
        self.unconfirmed += other.unconfirmed;
        self.repeated_by_us += other.repeated_by_us;
    }
}

fn plan(rng: &mut Rng) -> Plan {
    let statuses = [200, 200, 200, 302, 407, 486, 503, 603];
    let status = statuses[usize::try_from(rng.below(8)).expect("a small number")];
    Plan {
        status,
        answer_after_ms: [0, rng.below(400), rng.below(8_000)][rng.below(3) as usize],
        cancel_after_ms: rng.happens(30).then(|| rng.below(3_000)),
        hang_up_after_ms: rng.happens(60).then(|| rng.below(5_000)),
    }
}

impl Simulation {
    pub(crate) fn new(seed: u64, conditions: Conditions, transport: Transport) -> Self {
        let start = Instant::now();
        let mut rng = Rng(seed);
        let schedule = (0..CALLS)
            .map(|_| {
                let at = start + Duration::from_millis(rng.below(2_000));
                (at, plan(&mut rng))
            })
            .collect();
        let config = EndpointConfig {
            seed,
            ..EndpointConfig::default()
        };
        Self {
            now: start,
            start,
            link: Link::new(rng, conditions),
            caller: Caller::new(transport),
            endpoint: Endpoint::new(config),
            callee: Callee::default(),
            flow: match transport {
                Transport::Udp => udp(),
                Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => tcp(7),
            },
            schedule,
        }
    }

    /// Runs until no deadlines and messages are left.
    pub(crate) fn run(&mut self) {
        for _ in 0..MAX_STEPS {
            let next = [
                self.link.poll_timeout(),
                self.caller.poll_timeout(),
                self.callee.poll_timeout(),
                self.endpoint.poll_timeout(),
                self.schedule.iter().map(|(at, _)| *at).min(),
            ];
            let Some(at) = next.into_iter().flatten().min() else {
                return;
            };
            self.now = self.now.max(at);
            self.step();
        }
        panic!("the simulation does not end");
    }

    fn step(&mut self) {
        let now = self.now;
        let (due, later) = self
            .schedule
            .iter()
            .copied()
            .partition(|(at, _)| *at <= now);
        self.schedule = later;
        for (_, plan) in Vec::from_iter::<Vec<(Instant, Plan)>>(due) {
            self.caller.call(plan, now);
            self.caller.probe(now);
        }
        self.caller.handle_timeout(now);
        self.callee.handle_timeout(&mut self.endpoint, now);
        self.endpoint.handle_timeout(now);
        self.settle();
        while let Some((to, octets)) = self.link.take_due(now) {
            match to {
                End::Caller => self.caller.receive(&octets, now),
                End::Callee => {
                    let message = Message::parse(octets, &Limits::default());
                    let message = message.expect("a caller's message reads");
                    self.endpoint.handle_message(message, self.flow, now);
                }
            }
            self.settle();
        }
    }

    fn settle(&mut self) {
        loop {
            while let Some(transmit) = self.endpoint.poll_transmit() {
                self.link.send(End::Caller, &transmit.bytes, self.now);
            }
            let Some(event) = self.endpoint.poll_event() else {
                break;
            };
            self.callee
                .handle_event(event, &mut self.endpoint, self.now);
        }
        while let Some(octets) = self.caller.poll_transmit() {
            self.link.send(End::Callee, &octets, self.now);
        }
    }

    pub(crate) fn outcome(&self) -> Outcome {
        Outcome {
            requests: self.caller.transactions.len(),
            unanswered: self.unanswered().count(),
            unconfirmed: self.callee.unconfirmed,
            repeated_by_us: self.endpoint.counters().retransmissions_out,
        }
    }

    fn unanswered(&self) -> impl Iterator<Item = &String> {
        self.caller
            .transactions
            .iter()
            .filter(|(_, transaction)| transaction.finals.is_empty())
            .map(|(key, _)| key)
    }

    /// Violations of the invariants that hold on any network.
    pub(crate) fn faults(&self, linger_limit: Duration) -> Vec<String> {
        let mut faults = Vec::new();
        for (key, transaction) in &self.caller.transactions {
            if transaction.finals.len() > 1 {
                faults.push(format!("{key} got different final responses"));
            }
        }
        for key in self.unanswered() {
            let branch = key.split(' ').next().unwrap_or_default();
            if !self.link.losses.contains(branch) {
                faults.push(format!("{key} lost nothing and got no final response"));
            }
        }
        let reported = self.callee.reported.iter();
        for (key, count) in reported.filter(|(_, count)| **count != 1) {
            faults.push(format!("{key} was reported {count} times"));
        }
        for (what, counts) in [
            ("cancelled", &self.callee.cancelled),
            ("settled", &self.callee.settled),
        ] {
            for (tx, count) in counts.iter().filter(|(_, count)| **count > 1) {
                faults.push(format!("{tx:?} was {what} {count} times"));
            }
        }
        for (tx, count) in self.callee.ended.iter().filter(|(_, count)| **count != 1) {
            faults.push(format!("{tx:?} ended {count} times"));
        }
        let held = (self.endpoint.held(), self.endpoint.held_octets());
        if held != ((0, 0), 0) {
            faults.push(format!("{held:?} is held for ever"));
        }
        let byes_lost = self
            .unanswered()
            .filter(|key| key.ends_with(" BYE"))
            .count();
        if self.callee.open_calls() > byes_lost {
            faults.push(format!(
                "{} calls were never ended",
                self.callee.open_calls()
            ));
        }
        let acted_at = self.callee.acted_at.unwrap_or(self.start);
        if self.now - acted_at > linger_limit && self.link.losses.is_empty() {
            faults.push(format!(
                "rest came {:?} after the last act",
                self.now - acted_at
            ));
        }
        faults
    }
}
