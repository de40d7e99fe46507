//! Decides how many requests one owner may have at a server, like the congestion window of TCP (RFC 5681).

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

/// A response within the timeout divided by this is *instant*. Its time is mostly noise, which hides a queue.
const INSTANT_DIVISOR: u32 = 50;

/// The settings of all windows at one server.
#[derive(Clone, Copy)]
pub(super) struct Policy {
    pub(super) min_size: usize,
    /// The time that a requester waits for a response.
    pub(super) timeout: Duration,
}

/// The requests of one owner.
pub(super) struct Window {
    policy: Policy,
    size: usize,
    in_flight: usize,
    /// The times of the responses within the last timeout, oldest first.
    responses: VecDeque<Instant>,
    /// The shortest response time so far, which stands for that of an idle server.
    fastest: Duration,
}

impl Window {
    pub(super) fn new(policy: Policy) -> Self {
        Self {
            policy,
            size: policy.min_size,
            in_flight: 0,
            responses: VecDeque::new(),
            fastest: policy.timeout,
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.in_flight >= self.size
    }

    pub(super) fn is_empty(&self) -> bool {
        self.in_flight == 0
    }

    pub(super) fn acquire(&mut self) {
        self.in_flight += 1;
    }

    pub(super) fn release(&mut self) {
        self.in_flight -= 1;
    }

    pub(super) fn handle_response(&mut self, latency: Duration, now: Instant) {
        self.responses.retain(|at| now - *at < self.policy.timeout);
        self.responses.push_back(now);
        self.fastest = self.fastest.min(latency);
        // Only responses prove capacity, because the requests in flight may all be in the server's queue. A response early in
        // this request's time may have been computed before it.
        let served = self
            .responses
            .iter()
            .filter(|at| now - **at <= latency * 3 / 4)
            .count();
        // The window grows only if the server works on many requests at once. That it keeps up is not enough, because the
        // owner's next requests may be far slower.
        let has_not_queued = latency <= self.fastest + self.fastest / 4;
        let is_instant = latency < self.policy.timeout / INSTANT_DIVISOR;
        if has_not_queued && !is_instant {
            self.size = self.size.max(2 * served);
        } else if latency > self.policy.timeout / 2 {
            self.shrink();
        }
    }

    pub(super) fn shrink(&mut self) {
        self.size = self.policy.min_size.max(self.size / 2);
    }
}
