use std::time::{Duration, Instant};

use tandem_model::{CallId, ProjectId};

use super::queue::Queue;
use super::waiters::Waiter;

const MINUTE: Duration = Duration::from_secs(60);

fn ms(count: u64) -> Duration {
    Duration::from_millis(count)
}

fn waiter(number: u64, since: Instant) -> Waiter<u64> {
    Waiter {
        call: CallId::try_new(format!("SCL_{number}")).expect("an id"),
        node: 1,
        one_way: Duration::ZERO,
        since,
        is_urgent: false,
        reply: number,
    }
}

fn queue(rate: u32, calls: u64, start: Instant) -> Queue<u64> {
    let mut queue = Queue::new(start);
    queue.set_rate(rate);
    for number in 0..calls {
        assert_eq!(queue.push(waiter(number, start), MINUTE), Ok(()));
    }
    queue
}

/// Runs 300 calls at 10 a second. Returns the times of their INVITEs in milliseconds.
fn invites(one_way: u64, delay: impl Fn(u64) -> u64) -> Vec<u64> {
    let start = Instant::now();
    let mut queue = queue(10, 0, start);
    for number in 0..300 {
        let mut waiter = waiter(number, start);
        waiter.one_way = ms(one_way);
        assert_eq!(queue.push(waiter, MINUTE), Ok(()));
    }
    let mut sent = Vec::new();
    let mut ends: Vec<(u64, CallId)> = Vec::new();
    for time in 0..60_000 {
        for (_, call) in ends.extract_if(.., |(at, _)| *at <= time) {
            queue.end(&call, true, start + ms(time));
        }
        while let Some((call, number)) = queue.grant(start + ms(time)) {
            let sent_at = time + one_way + delay(number);
            sent.push(sent_at);
            ends.push((sent_at + one_way, call));
        }
    }
    sent.sort_unstable();
    assert_eq!(sent.len(), 300);
    assert!(sent.windows(11).all(|calls| calls[10] - calls[0] > 1_000));
    sent
}

#[test]
fn uneven_delays_cause_no_burst() {
    invites(0, |number| number * 137 % 700);
}

#[test]
fn far_node_reaches_the_rate() {
    let sent = invites(120, |_| 240);
    assert!(sent[299] < 32_000, "{}", sent[299]);
}

#[test]
fn full_queue_takes_only_urgent_calls() {
    let start = Instant::now();
    let mut queue = queue(2, 120, start);
    assert_eq!(queue.push(waiter(120, start), MINUTE), Err(120));
    let mut urgent = waiter(121, start + ms(5));
    urgent.is_urgent = true;
    assert_eq!(queue.push(urgent, MINUTE), Ok(()));
    assert_eq!(queue.grant(start).map(|(_, number)| number), Some(121));
}

#[test]
fn unused_turn_goes_to_the_next_call() {
    let start = Instant::now();
    let mut queue = queue(1, 2, start);
    let (call, _) = queue.grant(start).expect("the first turn");
    assert!(queue.grant(start).is_none());
    queue.end(&call, false, start);
    assert!(queue.grant(start).is_some());
}

#[test]
fn unreported_turn_expires() {
    let start = Instant::now();
    let mut queue = queue(1, 2, start);
    assert!(queue.grant(start).is_some());
    assert!(queue.grant(start + ms(3_000)).is_none());
    assert!(queue.grant(start + ms(4_010)).is_some());
}

#[test]
fn projects_take_turns_at_a_lent_trunk() {
    let start = Instant::now();
    let mut queue = queue(2, 0, start);
    let [ann, bob] = [1, 2].map(ProjectId::from_random);
    let mut push = |project: ProjectId, number: u64| {
        let mut waiter = waiter(number, start);
        waiter.call = CallId::from_random(number.into()).in_project(project);
        waiter.is_urgent = project == bob;
        queue.push(waiter, MINUTE).is_ok()
    };
    assert_eq!((0..500).filter(|number| push(bob, *number)).count(), 120);
    assert_eq!((500..1000).filter(|number| push(ann, *number)).count(), 60);
    let granted = [0, 1000, 2000, 3000].map(|time| {
        let (call, number) = queue.grant(start + ms(time)).expect("a turn");
        queue.end(&call, true, start + ms(time));
        number
    });
    assert_eq!(granted, [0, 500, 1, 501]);
}
