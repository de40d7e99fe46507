//! Outgoing calls over a faulty network, to our own callee.

use std::time::{Duration, Instant};

use tandem_sip_proto::{
    Dialog, Endpoint, EndpointConfig, Event, Flow, HostName, Invitation, Limits, Message, Method,
    Refused, Reply, Transport, Uac, UacEvent, UacPolicy,
};

use super::callee::Callee;
use super::linger_limit;
use super::link::{Conditions, End, Link, Rng};
use crate::endpoint::rig::udp;

const CALLS: usize = 6;
const SEEDS: u64 = 300;
const MAX_STEPS: usize = 20_000;

/// A call and its outcome.
struct Call {
    uac: Uac,
    begins_at: Option<Instant>,
    cancels_at: Option<Instant>,
    hangs_up_after: Duration,
    hangs_up_at: Option<Instant>,
    dialog: Option<Dialog>,
    refused: Vec<Refused>,
    answers: usize,
}

struct Simulation {
    now: Instant,
    link: Link,
    endpoint: Endpoint,
    calls: Vec<Call>,
    far: Endpoint,
    callee: Callee,
}

#[derive(Default, Debug)]
struct Sum {
    answered: usize,
    cancelled: usize,
    refused: usize,
    silent: usize,
    never_ended: usize,
}

fn invitation(rng: &mut Rng, index: usize) -> Invitation {
    let status = [200, 200, 200, 302, 486, 603][rng.below(6) as usize];
    let after = [0, rng.below(400), rng.below(8_000)][rng.below(3) as usize];
    let hangs_up = u8::from(rng.happens(30));
    let uri = format!("sip:{status}-{after}-{hangs_up}@192.0.2.1");
    Invitation {
        to: format!("<{uri}>").into(),
        uri: uri.into(),
        from: "<sip:tandem@192.0.2.10>".to_owned(),
        call_id: format!("call-{index}"),
        local_tag: format!("t{index}"),
        headers: Vec::new(),
        body: Some(("application/sdp", "v=0\r\n".into())),
        host: HostName::default(),
    }
}

fn config(seed: u64) -> EndpointConfig {
    EndpointConfig {
        seed,
        ..EndpointConfig::default()
    }
}

fn far_flow() -> Flow {
    Flow::new(Transport::Udp, udp().peer, udp().local)
}

impl Simulation {
    fn new(seed: u64, conditions: Conditions) -> Self {
        let now = Instant::now();
        let mut rng = Rng(seed);
        let calls = (0..CALLS).map(|index| {
            let invitation = invitation(&mut rng, index);
            let token = u64::try_from(index).expect("a small number");
            let uac = Uac::new(invitation, UacPolicy::default(), token, seed);
            let begins_at = now + Duration::from_millis(rng.below(2_000));
            let cancel = Duration::from_millis(rng.below(4_000));
            Call {
                uac: uac.expect("an invitation"),
                begins_at: Some(begins_at),
                cancels_at: rng.happens(30).then(|| begins_at + cancel),
                hangs_up_after: Duration::from_millis(rng.below(6_000)),
                hangs_up_at: None,
                dialog: None,
                refused: Vec::new(),
                answers: 0,
            }
        });
        let calls = calls.collect();
        Self {
            now,
            link: Link::new(rng, conditions),
            endpoint: Endpoint::new(config(seed)),
            calls,
            far: Endpoint::new(config(!seed)),
            callee: Callee::default(),
        }
    }

    fn run(&mut self) {
        for _ in 0..MAX_STEPS {
            let schedule = self.calls.iter().flat_map(|call| {
                [
                    call.begins_at,
                    call.cancels_at,
                    call.hangs_up_at,
                    call.uac.poll_timeout(),
                ]
            });
            let next = [
                self.link.poll_timeout(),
                self.callee.poll_timeout(),
                self.endpoint.poll_timeout(),
                self.far.poll_timeout(),
            ];
            let Some(at) = schedule.chain(next).flatten().min() else {
                return;
            };
            self.now = self.now.max(at);
            self.step();
        }
        panic!("the simulation does not end");
    }

    fn step(&mut self) {
        let now = self.now;
        for call in &mut self.calls {
            call.act(&mut self.endpoint, now);
        }
        self.callee.handle_timeout(&mut self.far, now);
        self.endpoint.handle_timeout(now);
        self.far.handle_timeout(now);
        self.settle();
        while let Some((to, octets)) = self.link.take_due(now) {
            let message = Message::parse(octets, &Limits::default()).expect("it reads");
            match to {
                End::Caller => self.endpoint.handle_message(message, udp(), now),
                End::Callee => self.far.handle_message(message, far_flow(), now),
            }
            self.settle();
        }
    }

    fn settle(&mut self) {
        loop {
            while let Some(transmit) = self.endpoint.poll_transmit() {
                self.link.send(End::Callee, &transmit.bytes, self.now);
            }
            while let Some(transmit) = self.far.poll_transmit() {
                self.link.send(End::Caller, &transmit.bytes, self.now);
            }
            if let Some(event) = self.far.poll_event() {
                self.callee.handle_event(event, &mut self.far, self.now);
            } else if let Some(event) = self.endpoint.poll_event() {
                self.handle_event(event);
            } else {
                return;
            }
        }
    }

    fn handle_event(&mut self, event: Event) {
        let endpoint = &mut self.endpoint;
        let now = self.now;
        match event {
            Event::Response {
                tx,
                token,
                message,
                flow,
            } => {
                let call = &mut self.calls[token as usize];
                call.uac.handle_response(tx, message, flow, endpoint, now);
                call.drain(now);
            }
            Event::ClientFailed { tx, token, failure } => {
                let call = &mut self.calls[token as usize];
                call.uac.handle_failure(tx, failure, endpoint, now);
                call.drain(now);
            }
            Event::Request { tx, message, .. } => {
                let mut status = 481;
                for call in &mut self.calls {
                    let dialog = call.dialog.as_mut();
                    if dialog.is_some_and(|dialog| dialog.accept(&message).is_ok()) {
                        call.dialog = None;
                        call.hangs_up_at = None;
                        status = 200;
                    }
                }
                endpoint.respond(tx, &Reply::new(status), now);
            }
            // The answer to a call that has been cancelled.
            Event::Declined { .. } => {}
            Event::Cancelled { .. }
            | Event::Accepted { .. }
            | Event::AckTimedOut { .. }
            | Event::ServerFailed { .. } => panic!("the callee places no calls"),
        }
    }

    /// Violations of the invariants that hold on any network.
    fn faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        for (index, call) in self.calls.iter().enumerate() {
            if call.answers + call.refused.len() != 1 {
                let refusals = call.refused.len();
                faults.push(format!(
                    "{index}: {} answers, {refusals} refusals",
                    call.answers
                ));
            }
        }
        for (name, endpoint) in [("near", &self.endpoint), ("far", &self.far)] {
            let held = (endpoint.held(), endpoint.held_octets());
            if held != ((0, 0), 0) {
                faults.push(format!("{held:?} is held for ever at the {name} end"));
            }
        }
        let is_perfect = self.link.losses.is_empty();
        if is_perfect && (self.callee.open_calls() > 0 || self.callee.unconfirmed > 0) {
            faults.push("nothing was lost, and a call was not ended or confirmed".to_owned());
        }
        if is_perfect && self.now - self.callee.acted_at.unwrap_or(self.now) > linger_limit() {
            faults.push("rest came late".to_owned());
        }
        faults
    }
}

impl Call {
    fn act(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let is_due = |at: &mut Option<Instant>| at.take_if(|at| *at <= now).is_some();
        if is_due(&mut self.begins_at) {
            self.uac.place(vec![udp()], endpoint, now);
        }
        if is_due(&mut self.cancels_at) && self.answers + self.refused.len() == 0 {
            self.uac.cancel(endpoint, now);
        }
        if is_due(&mut self.hangs_up_at)
            && let Some(mut dialog) = self.dialog.take()
        {
            let (bye, flow) = dialog.request(Method::Bye, &[]);
            endpoint.request(&bye, flow, now);
        }
        self.uac.handle_timeout(endpoint, now);
        self.drain(now);
    }

    fn drain(&mut self, now: Instant) {
        while let Some(event) = self.uac.poll_event() {
            match event {
                UacEvent::Progress(_) => {}
                UacEvent::Answered(answered) => {
                    self.answers += 1;
                    self.dialog = Some(answered.dialog);
                    self.hangs_up_at = Some(now + self.hangs_up_after);
                }
                UacEvent::Refused(refused) => self.refused.push(refused),
                UacEvent::Redirected { .. } => panic!("none is followed"),
            }
        }
    }
}

fn run(conditions: Conditions) -> Sum {
    let mut sum = Sum::default();
    for seed in 0..SEEDS {
        let mut simulation = Simulation::new(seed, conditions);
        simulation.run();
        let faults = simulation.faults();
        assert!(
            faults.is_empty(),
            "seed {seed}, {conditions:?}: {faults:#?}"
        );
        for call in &simulation.calls {
            sum.answered += call.answers;
            for refused in &call.refused {
                match refused.status {
                    487 => sum.cancelled += 1,
                    408 => sum.silent += 1,
                    _ => sum.refused += 1,
                }
            }
        }
        sum.never_ended += simulation.callee.open_calls();
    }
    sum
}

fn conditions(loss: u64, duplication: u64, longest_delay: u64) -> Conditions {
    Conditions {
        loss,
        duplication,
        shortest_delay: 0,
        longest_delay,
    }
}

#[test]
fn calls_without_loss() {
    let sum = run(conditions(0, 0, 20));
    assert_eq!((sum.silent, sum.never_ended), (0, 0), "{sum:?}");
    assert!(
        sum.answered > 500 && sum.cancelled > 100 && sum.refused > 300,
        "{sum:?}"
    );
}

#[test]
fn duplicates_and_reordering() {
    let sum = run(conditions(0, 30, 400));
    assert_eq!((sum.silent, sum.never_ended), (0, 0), "{sum:?}");
}

#[test]
fn moderate_loss() {
    let sum = run(conditions(20, 10, 400));
    let calls = CALLS * usize::try_from(SEEDS).expect("a small number");
    assert!(
        sum.silent * 100 <= calls && sum.never_ended * 100 <= calls,
        "{sum:?}"
    );
}

#[test]
fn heavy_loss() {
    let sum = run(conditions(90, 0, 100));
    assert!(sum.silent > 100, "{sum:?}");
}
