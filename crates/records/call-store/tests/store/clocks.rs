//! A node whose clock differs from those of other hosts.

use std::time::{Duration, Instant};

use tandem_call_store::CallName;
use tandem_model::AnchoredClock;
use tandem_test_kit::until_async;

use crate::records::call;
use crate::support::Node;

const HOUR: Duration = Duration::from_hours(1);

fn clock_behind_by(lag: Duration) -> AnchoredClock {
    AnchoredClock::new(tandem_telemetry::now().saturating_sub(lag), Instant::now())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_size_limits_records_while_the_clock_is_in_doubt() {
    let node = Node::start(None).await;
    (0..3_000).for_each(|number| node.end(&call(number)));
    node.reader().await;
    node.clock.note_database(clock_behind_by(HOUR));
    let node = node
        .restart_after(|config| {
            config.retention.calls = Duration::from_secs(1);
            config.retention.max_bytes = Some(1_000_000);
        })
        .await;
    // Unlike a search, this read also sees expired calls.
    let stored = async || {
        let mut reader = node.reader().await;
        reader.calls_of_number("15550100".to_owned()).await.len()
    };
    until_async("the oldest calls are deleted", async || {
        (stored().await < 3_000).then_some(())
    })
    .await;
    // Each further entry waits for a round of the applier, which also does a step of the sweep.
    for number in 3_000..3_005 {
        node.end(&call(number));
        assert!(stored().await > 500);
    }

    node.clock.note_database(clock_behind_by(Duration::ZERO));
    until_async("all calls are deleted", async || {
        (stored().await == 0).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn estimated_end_of_a_moved_call_is_by_its_own_clock() {
    let node = Node::start(None).await;
    let now = tandem_telemetry::now();
    let mut moved = call(1);
    moved.set_clock(now.saturating_add(HOUR), now);
    node.calls.resume(moved.clone());
    let node = node.restart().await;
    let abandoned = node.store().abandoned(Duration::MAX).await;
    let closed = node.store().close_abandoned(abandoned, Vec::new()).await;
    closed.unwrap();

    let mut reader = node.reader().await;
    let stored = reader.find(CallName::Id(moved.id.as_str())).await.unwrap();
    let ended = stored.record.times.ended.unwrap();
    assert!(ended.abs_diff(now.saturating_add(HOUR)) < Duration::from_secs(60));
}
