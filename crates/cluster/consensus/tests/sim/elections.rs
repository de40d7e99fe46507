//! The log lines about elections.

use std::cell::RefCell;
use std::io;
use std::time::Duration;

use tandem_consensus::Retention;
use tokio::time::sleep;
use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;

use crate::net::Layout;
use crate::simulated;
use crate::simulation::{Simulation, Stop};

// The subscriber also gets the events of other tests, which run on other threads.
thread_local!(static LOG: RefCell<String> = const { RefCell::new(String::new()) });

struct ThreadLog;

impl io::Write for ThreadLog {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        LOG.with_borrow_mut(|log| log.push_str(&String::from_utf8_lossy(bytes)));
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn each_node_logs_a_new_leader_once() {
    let lines = tracing_subscriber::fmt::layer()
        .with_ansi(false)
        .with_writer(|| ThreadLog);
    tracing_subscriber::registry()
        .with(lines)
        .with(Targets::new().with_target("tandem_consensus::elections", Level::INFO))
        .init();
    simulated(1, async {
        let simulation = Simulation::new(1, Layout::OneRegion, Retention::default());
        simulation.create_cluster(3).await;
        let former = simulation.write_at_leader(0).await;
        simulation.stop(former, Stop::Crash).await;
        let leader = simulation.write_at_leader(1).await;
        sleep(Duration::from_secs(10)).await;

        let term = simulation.node(leader).expect("it runs").status().term;
        let log = LOG.take();
        let candidacy = format!("this node stands for election term={term}\n");
        assert!(log.contains(&candidacy), "{log}");
        let result = format!("a leader is elected term={term} leader={leader}\n");
        assert_eq!(log.matches(&result).count(), 2, "{log}");
        simulation.stop_all().await;
    });
}
