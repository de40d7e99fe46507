//! A node knows when it has lost the majority, and does not take an election for that.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::{Consensus, Decided, ForwardError, NodeId, Retention, Undecided};
use tokio::time::{Instant, sleep};

use crate::net::Layout;
use crate::simulated;
use crate::simulation::{Simulation, Stop};

/// The layouts, each with the time after which a node counts as isolated.
const TIMEOUTS: [(Layout, Duration); 2] = [
    (Layout::OneRegion, Duration::from_secs(3)),
    (Layout::Continents, Duration::from_millis(7_500)),
];
const SECOND: Duration = Duration::from_secs(1);
const STEP: Duration = Duration::from_millis(50);

/// Five voters whose leader has led for longer than any of the timeouts. The seed must not prefer a region.
async fn settled(seed: u64, layout: Layout) -> (Arc<Simulation>, NodeId) {
    let simulation = Simulation::new(seed, layout, Retention::default());
    simulation.create_cluster(5).await;
    simulation.write_at_leader(0).await;
    sleep(20 * SECOND).await;
    let leader = simulation.write_at_leader(1).await;
    (simulation, leader)
}

/// Checks for some time that exactly these nodes are isolated.
async fn assert_isolated(simulation: &Simulation, expected: &[NodeId], time: Duration) {
    let end = Instant::now() + time;
    while Instant::now() < end {
        for id in simulation.ids() {
            if let Some(node) = simulation.node(id) {
                assert_eq!(node.is_isolated(), expected.contains(&id), "node {id}");
            }
        }
        sleep(STEP).await;
    }
}

/// Forwards a write that no leader answers.
async fn unanswered_write(node: &Consensus) -> Result<(), ForwardError> {
    let first = Undecided::NotApplied(String::new());
    let hang = pending::<Result<Decided<()>, Undecided>>;
    let forwarding = node.forwarding();
    forwarding.write(60 * SECOND, first, hang, |_| hang()).await
}

#[test]
fn minority_with_the_former_leader_is_isolated() {
    for (layout, timeout) in TIMEOUTS {
        simulated(1, async {
            let (simulation, leader) = settled(1, layout).await;
            let follower = leader % 5 + 1;
            let minority = [leader, follower];
            simulation.net.change(|conditions| {
                for other in (1..=5).filter(|id| !minority.contains(id)) {
                    for id in minority {
                        conditions.cut.extend([(id, other), (other, id)]);
                    }
                }
            });

            let node = simulation.node(follower).expect("it runs");
            let cut_at = Instant::now();
            let early = unanswered_write(&node).await;
            assert!(
                matches!(early, Err(ForwardError::Undecided(Undecided::Unknown(_)))),
                "{early:?}"
            );
            assert!(cut_at.elapsed().abs_diff(timeout) <= SECOND);

            sleep(SECOND).await;
            // Long enough for the former leader to resume its heartbeats several times.
            assert_isolated(&simulation, &minority, 30 * SECOND).await;
            assert!(node.status().write_obstacle.is_some());
            let began = Instant::now();
            let late = unanswered_write(&node).await;
            assert!(
                matches!(late, Err(ForwardError::Undecided(Undecided::NotApplied(_)))),
                "{late:?}"
            );
            assert_eq!(began.elapsed(), Duration::ZERO);

            simulation.net.change(|conditions| conditions.cut.clear());
            sleep(10 * SECOND).await;
            assert_isolated(&simulation, &[], SECOND).await;
            drop(node);
            simulation.stop_all().await;
        });
    }
}

#[test]
fn elections_isolate_no_node() {
    for (layout, timeout) in TIMEOUTS {
        for seed in 1..4 {
            simulated(seed, async {
                let (simulation, first) = settled(seed, layout).await;
                let next = first % 5 + 1;
                let transfer = simulation.at(first, async |node| node.transfer_leader(next).await);
                let (moved, ()) =
                    tokio::join!(transfer, assert_isolated(&simulation, &[], timeout));
                assert_eq!(moved, Some(Ok(())));

                simulation.stop(next, Stop::PowerCut).await;
                assert_isolated(&simulation, &[], 2 * timeout).await;
                simulation.stop_all().await;
            });
        }
    }
}
