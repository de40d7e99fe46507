//! The replication to a gateway whose link is congested, while no further change would mend it.

use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::Retention;
use tandem_model::Revision;
use tokio::time::sleep;

use crate::net::{Event, Layout};
use crate::schedule::add_gateway;
use crate::simulated;
use crate::simulation::{GATEWAY, Simulation, Stop};

const SECOND: Duration = Duration::from_secs(1);

/// One voter, and a gateway that has revision 1.
async fn cluster(seed: u64, retention: Retention) -> Arc<Simulation> {
    let simulation = Simulation::new(seed, Layout::OneRegion, retention);
    simulation.create_cluster(1).await;
    add_gateway(&simulation).await;
    simulation.write_at_leader(0).await;
    sleep(SECOND).await;
    simulation
}

fn congest(simulation: &Simulation) {
    simulation.net.change(|now| now.congested.extend([GATEWAY]));
}

/// Ends the congestion, and returns the gateway's revision a second later. That is too early for the leader's restart of
/// a stalled replication.
async fn relieve(simulation: &Simulation) -> Revision {
    simulation.net.change(|now| now.congested.clear());
    sleep(SECOND).await;
    simulation.node(GATEWAY).expect("it runs").status().revision
}

#[test]
fn abandoned_stream_takes_no_entries_from_its_successor() {
    for seed in 1..=8 {
        simulated(seed, async {
            let simulation = cluster(seed, Retention::default()).await;
            congest(&simulation);
            simulation.write_at_leader(1).await;
            // The first stream times out, and its successor waits beside it.
            sleep(6 * SECOND).await;
            simulation.write_at_leader(2).await;
            let before = simulation.net.count(Event::AbandonedStreamRead);
            assert_eq!(relieve(&simulation).await, Revision(3), "seed {seed}");
            assert!(simulation.net.count(Event::AbandonedStreamRead) > before);
            // Only an entry that the successor has sent is acknowledged.
            let leader = simulation.node(1).expect("it runs").status();
            assert_eq!(leader.lag_of(GATEWAY), Some(0), "seed {seed}");
            simulation.stop_all().await;
        });
    }
}

#[test]
fn slow_or_idle_member_keeps_its_stream() {
    simulated(1, async {
        let simulation = cluster(1, Retention::default()).await;
        let streams = simulation.net.count(Event::StreamOfEntries(GATEWAY));
        for write in 1..=5 {
            congest(&simulation);
            simulation.write_at_leader(write).await;
            // Longer than a member may stay at one entry, and shorter than the timeout of a request.
            sleep(Duration::from_millis(4_800)).await;
            let leader = simulation.node(1).expect("it runs").status();
            assert_eq!(leader.lag_of(GATEWAY), Some(1));
            assert_eq!(relieve(&simulation).await, Revision(write + 1));
        }
        sleep(60 * SECOND).await;
        let now = simulation.net.count(Event::StreamOfEntries(GATEWAY));
        assert_eq!(now, streams);
        simulation.stop_all().await;
    });
}

#[test]
fn long_snapshot_is_sent_once() {
    let retention = Retention {
        snapshot_after: 5,
        kept: 1,
    };
    simulated(1, async {
        let simulation = cluster(1, retention).await;
        simulation.stop(GATEWAY, Stop::Crash).await;
        for write in 1..20 {
            simulation.write_at_leader(write).await;
            sleep(SECOND).await;
        }
        congest(&simulation);
        simulation.start(GATEWAY).await;
        sleep(120 * SECOND).await;
        assert_eq!(relieve(&simulation).await, Revision(20));
        assert_eq!(simulation.net.count(Event::SnapshotTransfer(GATEWAY)), 1);
        simulation.stop_all().await;
    });
}
