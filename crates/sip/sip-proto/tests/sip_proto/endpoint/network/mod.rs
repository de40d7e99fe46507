//! Many calls over a network that loses, duplicates, delays and reorders messages. Some invariants must always hold.

mod callee;
mod caller;
mod link;
mod outbound;
mod simulation;

use std::time::Duration;

use link::Conditions;
use simulation::{Outcome, Simulation};
use tandem_sip_proto::{Timing, Transport};

/// Simulations per test.
const SEEDS: u64 = 300;

/// How long state may remain after the user's last action: 64·T1 for an ACK or late retransmissions, then T4 for
/// retransmissions of the ACK.
fn linger_limit() -> Duration {
    let timing = Timing::default();
    timing.t1 * 64 + timing.t4 + Duration::from_secs(1)
}

/// Runs all simulations, and returns the sum of their outcomes.
fn run(conditions: Conditions, transport: Transport) -> Outcome {
    let mut sum = Outcome::default();
    for seed in 0..SEEDS {
        let mut simulation = Simulation::new(seed, conditions, transport);
        simulation.run();
        let faults = simulation.faults(linger_limit());
        assert!(
            faults.is_empty(),
            "seed {seed}, {conditions:?}: {faults:#?}"
        );
        sum.add(&simulation.outcome());
    }
    assert!(sum.requests > SEEDS as usize * 6, "{sum:?}");
    sum
}

#[test]
fn udp_without_loss() {
    let conditions = Conditions {
        loss: 0,
        duplication: 0,
        shortest_delay: 0,
        longest_delay: 20,
    };
    let outcome = run(conditions, Transport::Udp);
    assert_eq!((outcome.unanswered, outcome.unconfirmed), (0, 0));
    assert_eq!(outcome.repeated_by_us, 0, "{outcome:?}");
}

#[test]
fn tcp_without_loss() {
    let conditions = Conditions {
        loss: 0,
        duplication: 0,
        shortest_delay: 10,
        longest_delay: 10,
    };
    let outcome = run(conditions, Transport::Tcp);
    assert_eq!((outcome.unanswered, outcome.unconfirmed), (0, 0));
    assert_eq!(outcome.repeated_by_us, 0, "{outcome:?}");
}

#[test]
fn duplicates_and_reordering() {
    let conditions = Conditions {
        loss: 0,
        duplication: 30,
        shortest_delay: 0,
        longest_delay: 400,
    };
    let outcome = run(conditions, Transport::Udp);
    assert_eq!((outcome.unanswered, outcome.unconfirmed), (0, 0));
}

#[test]
fn light_loss() {
    let conditions = Conditions {
        loss: 5,
        duplication: 5,
        shortest_delay: 0,
        longest_delay: 200,
    };
    let outcome = run(conditions, Transport::Udp);
    assert_eq!((outcome.unanswered, outcome.unconfirmed), (0, 0));
}

#[test]
fn moderate_loss() {
    let conditions = Conditions {
        loss: 30,
        duplication: 10,
        shortest_delay: 0,
        longest_delay: 400,
    };
    let outcome = run(conditions, Transport::Udp);
    // A round trip fails with a probability of 0.3 or 0.51, and each request is sent several times.
    assert!(outcome.unanswered * 100 <= outcome.requests, "{outcome:?}");
    assert!(outcome.repeated_by_us > 0);
}

#[test]
fn heavy_loss() {
    let conditions = Conditions {
        loss: 90,
        duplication: 0,
        shortest_delay: 0,
        longest_delay: 100,
    };
    let outcome = run(conditions, Transport::Udp);
    assert!(
        outcome.unanswered > 0 && outcome.unconfirmed > 0,
        "{outcome:?}"
    );
}
