//! The requests to one member: when the next one leaves, and when an answer is overdue.
//!
//! A *probe* asks a member for its heartbeat again and again. The member *holds* each request for a moment before it
//! answers, so that the end of its process breaks an open request. A `Pace` sets that time and the timeouts.

use std::time::{Duration, Instant};

use crate::nodes::HEARTBEAT_INTERVAL;

/// The round trips that a far member gets on top of [`Pace::grace`]: TCP needs about two for each packet that is lost,
/// and a new TLS connection four.
const ROUND_TRIPS: u32 = 5;
/// The time that both nodes get to compute the handshake of a new connection.
const HANDSHAKE: Duration = Duration::from_millis(250);
/// The time after which TCP repeats a lost SYN (RFC 6298 §2.1). It is only granted between regions.
const SYN_TIMEOUT: Duration = Duration::from_secs(1);
/// Assumed for a member in another region until its round trip is known.
const FAR_ROUND_TRIP: Duration = Duration::from_millis(250);
/// The pause after a failed request. It doubles up to [`Pace::max_retry`].
const FIRST_RETRY: Duration = Duration::from_millis(10);
/// A pause that ends with the next tick of the failure detector.
const NEXT_TICK: Duration = Duration::from_nanos(1);

/// How intensely a member is probed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Pace {
    /// How long the member holds each request, and so the time between two heartbeats.
    pub(super) hold: Duration,
    /// How late an answer may be, beside the round trips.
    pub(super) grace: Duration,
    /// The longest pause after a failed request.
    pub(super) max_retry: Duration,
}

impl Pace {
    /// For a member that shares a call or a room with this node. The grace outlasts one retransmission of TCP, which
    /// takes at least 200 ms.
    pub(super) const CLOSE: Self = Self {
        hold: Duration::from_millis(150),
        grace: Duration::from_millis(450),
        max_retry: HEARTBEAT_INTERVAL,
    };
    /// The same for a member in another region. The grace outlasts two retransmissions in a row, which at 1 % loss happen
    /// several times an hour.
    pub(super) const CLOSE_AND_FAR: Self = Self {
        hold: Self::CLOSE.hold,
        ..Self::SMALL
    };
    /// For a member of a small cluster.
    pub(super) const SMALL: Self = Self {
        hold: HEARTBEAT_INTERVAL,
        grace: Duration::from_millis(750),
        max_retry: HEARTBEAT_INTERVAL,
    };
    /// The same for a member that is near, and so needs no more grace than [`Self::CLOSE`]. Its silence is noticed as soon,
    /// with half of the requests. A member with news still answers after [`HEARTBEAT_INTERVAL`].
    pub(super) const SMALL_AND_NEAR: Self = Self {
        hold: Duration::from_millis(500),
        grace: Duration::from_millis(500),
        ..Self::SMALL
    };
    /// For a neighbour in a large cluster. With the longest round trip the hold stays below a second, after which HTTP/2
    /// would add a ping.
    pub(super) const NEIGHBOUR: Self = Self {
        hold: Duration::from_millis(750),
        ..Self::SMALL
    };
    /// For a member that is probed only until it answers.
    pub(super) const CHECK: Self = Self {
        hold: Duration::ZERO,
        ..Self::SMALL
    };
    /// For a member that is away, and whose return its neighbours will report.
    pub(super) const AWAY: Self = Self {
        max_retry: Duration::from_secs(5),
        ..Self::CHECK
    };
}

/// How far a member is from this node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Distance {
    /// `None` before the first measurement in the member's region.
    pub(super) round_trip: Option<Duration>,
    pub(super) is_other_region: bool,
}

/// The requests to one member. At most one is open.
#[derive(Debug)]
pub(super) struct Probe {
    /// The time until the next request; `None` while one is open.
    pause: Option<Duration>,
    wait: Option<Wait>,
    /// Answers since the last failure. Without one, the connection may still have to be opened.
    answers: u32,
    /// Failures since the last answer.
    failures: u32,
    /// Whether a reason to ask has come up since the last request left, so that its answer may be too old.
    is_doubted: bool,
}

/// The wait for an answer. It goes on over failed requests.
#[derive(Clone, Copy, Debug)]
struct Wait {
    since: Instant,
    hold: Duration,
    /// Only the time in which this node was running.
    elapsed: Duration,
}

impl Probe {
    /// A probe whose first request leaves after `delay`.
    pub(super) fn after(delay: Duration) -> Self {
        Self {
            pause: Some(delay),
            wait: None,
            answers: 0,
            failures: 0,
            is_doubted: false,
        }
    }

    /// Has a request leave now, or after the open one.
    pub(super) fn hurry(&mut self) {
        self.is_doubted = true;
        self.pause = self.pause.map(|_| Duration::ZERO);
    }

    /// Has a request leave now, in place of the open one.
    pub(super) fn restart(&mut self) {
        self.pause = Some(Duration::ZERO);
        self.wait = None;
    }

    /// Notes that the member has answered some other request of this node.
    pub(super) fn excuse(&mut self) {
        if let Some(wait) = &mut self.wait {
            wait.elapsed = Duration::ZERO;
            self.hurry();
        }
    }

    pub(super) fn is_open(&self) -> bool {
        self.pause.is_none()
    }

    pub(super) fn is_due(&self) -> bool {
        self.pause == Some(Duration::ZERO)
    }

    /// Whether the probe still waits to send its first request, and nothing has hurried it.
    pub(super) fn is_unused(&self) -> bool {
        !self.is_open() && !self.is_doubted && self.answers == 0 && self.failures == 0
    }

    /// Whether the member may hold the open request for longer than `hold` from now.
    pub(super) fn is_held_longer(&self, hold: Duration) -> bool {
        self.wait
            .is_some_and(|wait| wait.hold > wait.elapsed + hold)
    }

    /// Whether a single check is complete. It takes three answers to measure the round trip: the first includes the
    /// opening of the connection, and one may include a lost packet.
    pub(super) fn is_satisfied(&self) -> bool {
        self.answers >= 3 && !self.is_doubted
    }

    pub(super) fn advance_pause(&mut self, step: Duration) {
        self.pause = self.pause.map(|pause| pause.saturating_sub(step));
    }

    pub(super) fn advance_wait(&mut self, step: Duration) {
        if let Some(wait) = &mut self.wait {
            wait.elapsed += step;
        }
    }

    /// Opens a request, and returns for how long the member is to hold it.
    pub(super) fn send(&mut self, pace: Pace, now: Instant) -> Duration {
        // The first request, and each after a failure, is answered at once, so that the member soon has a verdict.
        let hold = if self.answers == 0 {
            Duration::ZERO
        } else {
            pace.hold
        };
        self.pause = None;
        self.is_doubted = false;
        self.wait.get_or_insert(Wait {
            since: now,
            hold,
            elapsed: Duration::ZERO,
        });
        hold
    }

    pub(super) fn handle_answer(&mut self) {
        // A member with a lot of gossip answers at once, and must not make this node ask in a tight loop.
        let is_instant = self.wait.take().is_none_or(|wait| wait.elapsed.is_zero());
        self.pause = Some(if is_instant {
            NEXT_TICK
        } else {
            Duration::ZERO
        });
        self.answers = self.answers.saturating_add(1);
        self.failures = 0;
    }

    pub(super) fn handle_failure(&mut self, max_retry: Duration) {
        let backoff = FIRST_RETRY.saturating_mul(2_u32.saturating_pow(self.failures));
        self.pause = Some(if self.is_doubted {
            NEXT_TICK
        } else {
            backoff.min(max_retry)
        });
        self.answers = 0;
        self.failures = self.failures.saturating_add(1);
    }

    /// When the missing answer was requested, if it is overdue. `distance` is only called for a late answer.
    pub(super) fn overdue_since(
        &self,
        pace: Pace,
        distance: impl FnOnce() -> Distance,
    ) -> Option<Instant> {
        let wait = self.wait?;
        let delay = wait.elapsed.checked_sub(wait.hold + pace.grace)?;
        let is_cold = self.answers == 0;
        (delay >= distance().allowance(is_cold)).then_some(wait.since)
    }
}

impl Distance {
    /// The time that the network may add to an answer.
    fn allowance(self, is_cold: bool) -> Duration {
        let assumed = self.is_other_region.then_some(FAR_ROUND_TRIP);
        let mut allowance = ROUND_TRIPS * self.round_trip.or(assumed).unwrap_or_default();
        if is_cold {
            allowance += HANDSHAKE;
        }
        if is_cold && self.is_other_region {
            allowance += SYN_TIMEOUT;
        }
        allowance
    }
}
