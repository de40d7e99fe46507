use std::time::{Duration, Instant};

use bytes::Bytes;

use super::Timing;

/// The INVITE server transaction (RFC 3261 §17.2.1, as updated by RFC 6026).
///
/// Also retransmits a 2xx until its ACK arrives (§13.3.1.4), which is not part of the transaction but needs the same
/// clock.
pub(crate) struct ServerInvite {
    state: State,
    is_reliable: bool,
}

enum State {
    /// No final response yet. At `trying_at`, 100 is sent automatically.
    Proceeding {
        last: Option<Bytes>,
        trying_at: Option<Instant>,
    },
    /// The INVITE was rejected. Timer G retransmits the response, timer H gives up.
    Completed {
        response: Bytes,
        timer_g: Option<(Instant, Duration)>,
        timer_h: Instant,
    },
    /// The rejection was acknowledged. Timer I absorbs retransmissions of the ACK.
    Confirmed {
        timer_i: Instant,
    },
    /// The INVITE was accepted. The 2xx is retransmitted until its ACK arrives; timer L ends the transaction.
    Accepted {
        unconfirmed: Option<Unconfirmed>,
        timer_l: Instant,
    },
    Terminated,
}

struct Unconfirmed {
    response: Bytes,
    again_at: Instant,
    interval: Duration,
    is_rare: bool,
}

impl Unconfirmed {
    /// Schedules the next retransmission.
    fn postpone(&mut self, timing: &Timing, now: Instant) {
        self.interval = if self.is_rare {
            self.interval * RARE_GROWTH
        } else {
            (self.interval * 2).min(timing.t2)
        };
        self.again_at = now + self.interval;
    }
}

/// The growth of the interval between rare retransmissions. A 2xx is then sent four times in 64·T1 instead of eleven
/// times.
const RARE_GROWTH: u32 = 4;

/// The action that is due.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum ServerDue {
    Nothing,
    /// Send 100, as the transaction user has not responded yet.
    Trying,
    /// Retransmit this response.
    Repeat(Bytes),
    /// A 2xx was never acknowledged.
    AckTimedOut,
    /// A rejection was never acknowledged.
    RefusalUnconfirmed,
}

impl ServerInvite {
    pub(crate) fn new(is_reliable: bool, timing: &Timing, now: Instant) -> Self {
        let trying_at = Some(now + timing.trying);
        Self {
            state: State::Proceeding {
                last: None,
                trying_at,
            },
            is_reliable,
        }
    }

    /// The response to a retransmitted INVITE.
    pub(crate) fn repeated(&self) -> Option<Bytes> {
        match &self.state {
            State::Proceeding { last, .. } => last.clone(),
            State::Completed { response, .. } => Some(response.clone()),
            // RFC 6026 §7.1: retransmitted INVITEs are absorbed; the 2xx has its own timer.
            State::Confirmed { .. } | State::Accepted { .. } | State::Terminated => None,
        }
    }

    /// Records a response. Returns `false` if a final response was sent before, so that this one must not be sent.
    pub(crate) fn respond(
        &mut self,
        status: u16,
        response: Bytes,
        timing: &Timing,
        now: Instant,
    ) -> bool {
        let State::Proceeding { last, trying_at } = &mut self.state else {
            return false;
        };
        match status {
            100..200 => {
                *last = Some(response);
                *trying_at = None;
            }
            200..300 => {
                // A 2xx is retransmitted on every transport, because a later hop may use UDP (§13.3.1.4).
                let unconfirmed = Some(Unconfirmed {
                    response,
                    again_at: now + timing.t1,
                    interval: timing.t1,
                    is_rare: false,
                });
                self.state = State::Accepted {
                    unconfirmed,
                    timer_l: now + timing.timeout(),
                };
            }
            _ => {
                // Challenges are not retransmitted by timer, so that a forged source address receives only one response
                // per request (RFC 3261 §26.3.2.4). If a challenge is lost, the caller repeats its INVITE, unless a 100
                // has stopped that.
                let is_challenge = matches!(status, 401 | 407) && last.is_none();
                let repeats = !self.is_reliable && !is_challenge;
                let timer_g = repeats.then_some((now + timing.t1, timing.t1));
                self.state = State::Completed {
                    response,
                    timer_g,
                    timer_h: now + timing.timeout(),
                };
            }
        }
        true
    }

    /// Retransmits the 2xx less often; see [`crate::Reply::repeated_rarely`].
    pub(crate) fn repeat_rarely(&mut self) {
        if let State::Accepted {
            unconfirmed: Some(waiting),
            ..
        } = &mut self.state
        {
            waiting.is_rare = true;
        }
    }

    /// Handles the ACK of a rejection.
    pub(crate) fn acknowledge(&mut self, timing: &Timing, now: Instant) {
        if let State::Completed { .. } = self.state {
            let linger = if self.is_reliable {
                Duration::ZERO
            } else {
                timing.t4
            };
            self.state = State::Confirmed {
                timer_i: now + linger,
            };
        }
    }

    /// Handles the ACK of a 2xx. Returns `true` for the first one.
    pub(crate) fn confirm(&mut self) -> bool {
        match &mut self.state {
            State::Accepted { unconfirmed, .. } => unconfirmed.take().is_some(),
            State::Proceeding { .. } | State::Completed { .. } => false,
            State::Confirmed { .. } | State::Terminated => false,
        }
    }

    /// The last response, if it is still stored.
    pub(crate) fn last_response(&self) -> Option<&Bytes> {
        match &self.state {
            State::Proceeding { last, .. } => last.as_ref(),
            State::Completed { response, .. } => Some(response),
            State::Accepted { unconfirmed, .. } => {
                unconfirmed.as_ref().map(|waiting| &waiting.response)
            }
            State::Confirmed { .. } | State::Terminated => None,
        }
    }

    pub(crate) fn is_proceeding(&self) -> bool {
        matches!(self.state, State::Proceeding { .. })
    }

    pub(crate) fn is_terminated(&self) -> bool {
        matches!(self.state, State::Terminated)
    }

    pub(crate) fn handle_timeout(&mut self, timing: &Timing, now: Instant) -> ServerDue {
        match &mut self.state {
            State::Proceeding { trying_at, .. } if trying_at.is_some_and(|at| at <= now) => {
                *trying_at = None;
                ServerDue::Trying
            }
            State::Completed { timer_h, .. } if *timer_h <= now => {
                self.state = State::Terminated;
                ServerDue::RefusalUnconfirmed
            }
            State::Completed {
                response,
                timer_g: Some((at, interval)),
                ..
            } if *at <= now => {
                *interval = (*interval * 2).min(timing.t2);
                *at = now + *interval;
                ServerDue::Repeat(response.clone())
            }
            State::Confirmed { timer_i } if *timer_i <= now => {
                self.state = State::Terminated;
                ServerDue::Nothing
            }
            State::Accepted {
                unconfirmed,
                timer_l,
            } if *timer_l <= now => {
                let never_confirmed = unconfirmed.is_some();
                self.state = State::Terminated;
                if never_confirmed {
                    ServerDue::AckTimedOut
                } else {
                    ServerDue::Nothing
                }
            }
            State::Accepted {
                unconfirmed: Some(waiting),
                ..
            } if waiting.again_at <= now => {
                waiting.postpone(timing, now);
                ServerDue::Repeat(waiting.response.clone())
            }
            State::Proceeding { .. } | State::Completed { .. } | State::Confirmed { .. } => {
                ServerDue::Nothing
            }
            State::Accepted { .. } | State::Terminated => ServerDue::Nothing,
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        match &self.state {
            State::Proceeding { trying_at, .. } => *trying_at,
            State::Completed {
                timer_g, timer_h, ..
            } => Some(timer_g.map_or(*timer_h, |(at, _)| at.min(*timer_h))),
            State::Confirmed { timer_i } => Some(*timer_i),
            State::Accepted {
                unconfirmed,
                timer_l,
            } => Some(
                unconfirmed
                    .as_ref()
                    .map_or(*timer_l, |waiting| waiting.again_at.min(*timer_l)),
            ),
            State::Terminated => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs the machine to its end. Returns the actions with their times in milliseconds.
    fn run(machine: &mut ServerInvite, start: Instant) -> Vec<(u128, ServerDue)> {
        let mut log = Vec::new();
        while let Some(at) = machine.poll_timeout() {
            let due = machine.handle_timeout(&Timing::default(), at);
            if due != ServerDue::Nothing {
                log.push(((at - start).as_millis(), due));
            }
        }
        log
    }

    #[test]
    fn rejection_retransmitted_by_timer_g() {
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        assert!(machine.respond(404, Bytes::from_static(b"404"), &Timing::default(), now));
        assert!(
            !machine.respond(200, Bytes::new(), &Timing::default(), now),
            "one final response"
        );
        let log = run(&mut machine, now);
        let times: Vec<_> = log.iter().map(|(at, _)| *at).collect();
        assert_eq!(
            times,
            [
                500, 1500, 3500, 7500, 11500, 15500, 19500, 23500, 27500, 31500, 32000
            ]
        );
        assert_eq!(log.last(), Some(&(32_000, ServerDue::RefusalUnconfirmed)));
        assert!(machine.is_terminated());
    }

    #[test]
    fn challenge_sent_once_per_request() {
        for status in [401, 407] {
            let now = Instant::now();
            let mut machine = ServerInvite::new(false, &Timing::default(), now);
            machine.respond(status, Bytes::from_static(b"who?"), &Timing::default(), now);
            assert_eq!(machine.repeated().as_deref(), Some(&b"who?"[..]));
            assert_eq!(
                run(&mut machine, now),
                [(32_000, ServerDue::RefusalUnconfirmed)]
            );
        }
    }

    #[test]
    fn challenge_repeated_after_100() {
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        machine.respond(100, Bytes::from_static(b"100"), &Timing::default(), now);
        machine.respond(407, Bytes::from_static(b"407"), &Timing::default(), now);
        assert!(run(&mut machine, now).len() > 1);
    }

    #[test]
    fn acknowledged_rejection_ends_after_timer_i() {
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        machine.respond(404, Bytes::from_static(b"404"), &Timing::default(), now);
        assert!(machine.repeated().is_some());
        machine.acknowledge(&Timing::default(), now);
        assert_eq!(machine.poll_timeout(), Some(now + Duration::from_secs(5)));
        assert_eq!(machine.repeated(), None);
        assert_eq!(run(&mut machine, now), []);
    }

    #[test]
    fn success_retransmitted_until_ack() {
        for is_reliable in [false, true] {
            let now = Instant::now();
            let mut machine = ServerInvite::new(is_reliable, &Timing::default(), now);
            machine.respond(200, Bytes::from_static(b"200"), &Timing::default(), now);
            assert_eq!(
                machine.repeated(),
                None,
                "RFC 6026: a repeated INVITE is absorbed"
            );
            let log = run(&mut machine, now);
            let times: Vec<_> = log.iter().map(|(at, _)| *at).collect();
            assert_eq!(times[..4], [500, 1500, 3500, 7500]);
            assert_eq!(log.last(), Some(&(32_000, ServerDue::AckTimedOut)));
        }
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        machine.respond(200, Bytes::from_static(b"200"), &Timing::default(), now);
        assert!(machine.confirm());
        assert!(!machine.confirm());
        assert_eq!(run(&mut machine, now), []);
    }

    #[test]
    fn rare_retransmissions_of_2xx() {
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        machine.respond(200, Bytes::from_static(b"200"), &Timing::default(), now);
        machine.repeat_rarely();
        let log = run(&mut machine, now);
        let times: Vec<_> = log.iter().map(|(at, _)| *at).collect();
        assert_eq!(times, [500, 2_500, 10_500, 32_000]);
        assert_eq!(log[3].1, ServerDue::AckTimedOut);
    }

    #[test]
    fn trying_sent_once() {
        let now = Instant::now();
        let mut machine = ServerInvite::new(false, &Timing::default(), now);
        assert_eq!(run(&mut machine, now), [(200, ServerDue::Trying)]);
        assert!(machine.is_proceeding());
    }
}
