use std::time::{Duration, Instant};

use bytes::Bytes;

use super::{ClientDue, Timing};

/// The INVITE client transaction (RFC 3261 §17.1.1, as updated by RFC 6026 §7.2).
pub(crate) struct ClientInvite {
    state: State,
    is_reliable: bool,
}

enum State {
    /// No response yet. Timer A retransmits the INVITE, timer B gives up.
    Calling {
        request: Bytes,
        timer_a: Option<(Instant, Duration)>,
        timer_b: Instant,
    },
    /// A provisional response has arrived. The user decides how long to wait; after a CANCEL, the limit is 64·T1
    /// (§9.1).
    Proceeding {
        give_up_at: Option<Instant>,
    },
    /// The INVITE was rejected. Until timer D, retransmissions of the response are answered with the ACK.
    Completed {
        ack: Bytes,
        timer_d: Instant,
    },
    /// A 2xx has arrived. Until timer M, retransmissions and the 2xx of other forks may follow.
    Accepted {
        timer_m: Instant,
    },
    Terminated,
}

/// The effect of a response.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum InviteResponse {
    Ignored,
    Provisional,
    /// Any 2xx, including retransmissions.
    Success,
    /// The first 3xx to 6xx: pass its ACK to [`ClientInvite::completed`].
    Refused,
    /// A retransmission of that response: send this ACK again.
    RefusedAgain(Bytes),
}

impl ClientInvite {
    pub(crate) fn new(request: Bytes, is_reliable: bool, timing: &Timing, now: Instant) -> Self {
        Self {
            state: State::Calling {
                request,
                timer_a: (!is_reliable).then_some((now + timing.t1, timing.t1)),
                timer_b: now + timing.timeout(),
            },
            is_reliable,
        }
    }

    /// The transaction of an INVITE that another process has sent.
    pub(crate) fn proceeding(is_reliable: bool) -> Self {
        Self {
            state: State::Proceeding { give_up_at: None },
            is_reliable,
        }
    }

    pub(crate) fn handle_response(
        &mut self,
        status: u16,
        timing: &Timing,
        now: Instant,
    ) -> InviteResponse {
        match &self.state {
            State::Calling { .. } if status < 200 => {
                self.state = State::Proceeding { give_up_at: None };
                InviteResponse::Provisional
            }
            State::Proceeding { .. } if status < 200 => InviteResponse::Provisional,
            State::Calling { .. } | State::Proceeding { .. } if status < 300 => {
                self.state = State::Accepted {
                    timer_m: now + timing.timeout(),
                };
                InviteResponse::Success
            }
            State::Calling { .. } | State::Proceeding { .. } => InviteResponse::Refused,
            State::Completed { ack, .. } if status >= 300 => {
                InviteResponse::RefusedAgain(ack.clone())
            }
            State::Accepted { .. } if (200..300).contains(&status) => InviteResponse::Success,
            State::Completed { .. } | State::Accepted { .. } | State::Terminated => {
                InviteResponse::Ignored
            }
        }
    }

    /// Records the ACK of a rejection, which has been sent.
    pub(crate) fn completed(&mut self, ack: Bytes, timing: &Timing, now: Instant) {
        // Timer D only absorbs retransmissions, which a reliable transport does not have.
        let linger = if self.is_reliable {
            Duration::ZERO
        } else {
            timing.timeout()
        };
        self.state = State::Completed {
            ack,
            timer_d: now + linger,
        };
    }

    /// Stops timer A. Responses are still accepted until timer B.
    pub(crate) fn stop_retransmissions(&mut self) {
        if let State::Calling { timer_a, .. } = &mut self.state {
            *timer_a = None;
        }
    }

    /// Limits the wait for the final response, because a CANCEL has been sent (§9.1).
    pub(crate) fn cancelled(&mut self, timing: &Timing, now: Instant) {
        if let State::Proceeding { give_up_at } = &mut self.state {
            give_up_at.get_or_insert(now + timing.timeout());
        }
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) -> ClientDue {
        match &mut self.state {
            State::Calling { timer_b: at, .. }
            | State::Proceeding {
                give_up_at: Some(at),
            } if *at <= now => {
                self.state = State::Terminated;
                ClientDue::TimedOut
            }
            State::Calling {
                request,
                timer_a: Some((at, interval)),
                ..
            } if *at <= now => {
                // Unlike timer E, timer A has no cap at T2 (RFC 3261 §17.1.1.2).
                *interval *= 2;
                *at = now + *interval;
                ClientDue::Repeat(request.clone())
            }
            State::Completed { timer_d: at, .. } | State::Accepted { timer_m: at }
                if *at <= now =>
            {
                self.state = State::Terminated;
                ClientDue::Nothing
            }
            State::Calling { .. } | State::Proceeding { .. } | State::Completed { .. } => {
                ClientDue::Nothing
            }
            State::Accepted { .. } | State::Terminated => ClientDue::Nothing,
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        match &self.state {
            State::Calling {
                timer_a, timer_b, ..
            } => Some(timer_a.map_or(*timer_b, |(at, _)| at.min(*timer_b))),
            State::Proceeding { give_up_at } => *give_up_at,
            State::Completed { timer_d: at, .. } | State::Accepted { timer_m: at } => Some(*at),
            State::Terminated => None,
        }
    }

    /// Whether there was no response yet.
    pub(crate) fn is_calling(&self) -> bool {
        matches!(self.state, State::Calling { .. })
    }

    /// Whether there were only provisional responses.
    pub(crate) fn is_proceeding(&self) -> bool {
        matches!(self.state, State::Proceeding { .. })
    }

    pub(crate) fn is_terminated(&self) -> bool {
        matches!(self.state, State::Terminated)
    }

    /// The size of the stored message.
    pub(crate) fn octets(&self) -> usize {
        match &self.state {
            State::Calling { request, .. } => request.len(),
            State::Completed { ack, .. } => ack.len(),
            State::Proceeding { .. } | State::Accepted { .. } | State::Terminated => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine(is_reliable: bool, now: Instant) -> ClientInvite {
        let invite = Bytes::from_static(b"INVITE");
        ClientInvite::new(invite, is_reliable, &Timing::default(), now)
    }

    /// Runs the machine to its end. Returns the actions with their times in milliseconds.
    fn run(machine: &mut ClientInvite, start: Instant) -> Vec<(u128, ClientDue)> {
        let mut log = Vec::new();
        while let Some(at) = machine.poll_timeout() {
            let due = machine.handle_timeout(at);
            if due != ClientDue::Nothing {
                log.push(((at - start).as_millis(), due));
            }
        }
        log
    }

    #[test]
    fn timers_a_and_b() {
        let now = Instant::now();
        let log = run(&mut machine(false, now), now);
        let times: Vec<_> = log.iter().map(|(at, _)| *at).collect();
        assert_eq!(times, [500, 1500, 3500, 7500, 15500, 31500, 32000]);
        assert_eq!(log.last().map(|(_, due)| due), Some(&ClientDue::TimedOut));
        let log = run(&mut machine(true, now), now);
        assert_eq!(log, [(32_000, ClientDue::TimedOut)]);
    }

    #[test]
    fn provisional_response_stops_all_timers() {
        let now = Instant::now();
        let timing = Timing::default();
        let mut machine = machine(false, now);
        for status in [100, 180] {
            let response = machine.handle_response(status, &timing, now);
            assert_eq!(response, InviteResponse::Provisional);
        }
        assert_eq!(machine.poll_timeout(), None);
        machine.cancelled(&timing, now);
        assert_eq!(run(&mut machine, now), [(32_000, ClientDue::TimedOut)]);
    }

    #[test]
    fn rejection_acknowledged_until_timer_d() {
        let now = Instant::now();
        let timing = Timing::default();
        let mut machine = machine(false, now);
        assert_eq!(
            machine.handle_response(486, &timing, now),
            InviteResponse::Refused
        );
        let ack = Bytes::from_static(b"ACK");
        machine.completed(ack.clone(), &timing, now);
        assert_eq!(
            machine.handle_response(486, &timing, now),
            InviteResponse::RefusedAgain(ack)
        );
        for status in [180, 200] {
            let response = machine.handle_response(status, &timing, now);
            assert_eq!(response, InviteResponse::Ignored, "{status}");
        }
        assert_eq!(machine.poll_timeout(), Some(now + Duration::from_secs(32)));
        assert_eq!(run(&mut machine, now), []);
        assert!(machine.is_terminated());
    }

    #[test]
    fn all_2xx_reported_until_timer_m() {
        let now = Instant::now();
        let timing = Timing::default();
        let mut machine = machine(false, now);
        machine.handle_response(180, &timing, now);
        for _ in 0..3 {
            assert_eq!(
                machine.handle_response(200, &timing, now),
                InviteResponse::Success
            );
        }
        for status in [180, 486] {
            let response = machine.handle_response(status, &timing, now);
            assert_eq!(response, InviteResponse::Ignored, "{status}");
        }
        assert_eq!(machine.poll_timeout(), Some(now + Duration::from_secs(32)));
        assert_eq!(run(&mut machine, now), []);
    }
}
