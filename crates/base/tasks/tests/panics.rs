//! Planted panics. They are recorded for the whole process, so this file has a single test.

use std::future::pending;
use std::time::Duration;

use tandem_tasks::{
    CriticalPanic, TaskGroup, catch_panic, count_panics, critical_panic, panic_count, supervise,
};
use tokio::time::{Instant, sleep};

const GRACE: Duration = Duration::from_secs(30);

async fn planted_panic() {
    panic!("planted");
}

#[tokio::test(start_paused = true)]
async fn only_a_critical_panic_stops_the_node() {
    count_panics();
    let group = TaskGroup::current();
    group.spawn_transient("request", planted_panic());
    group.spawn_transient_graceful("callback", planted_panic());
    group.spawn("listener", async {
        assert_eq!(catch_panic("datagram", planted_panic()).await, None);
    });
    group.spawn_graceful("aborted", pending()).abort();
    tokio::spawn(planted_panic());
    assert_eq!(supervise(GRACE, sleep(2 * GRACE)).await, Ok(()));
    assert_eq!(panic_count(), 4);

    let began = Instant::now();
    let first = CriticalPanic { task: "sweeper" };
    group.spawn("sweeper", planted_panic());
    assert_eq!(supervise(GRACE, critical_panic()).await, Err(first));
    assert_eq!(began.elapsed(), Duration::ZERO);

    // A shutdown that hangs is given up, and the error still names the first task.
    group.spawn_graceful("writer", planted_panic());
    assert_eq!(supervise(GRACE, pending::<()>()).await, Err(first));
    assert_eq!(began.elapsed(), GRACE);
}
