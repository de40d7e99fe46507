//! A caller for many calls over UDP, with INVITE, ACK and BYE only. It follows re-INVITEs to other servers.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{AudioStream, Encryption, Policy, Session};
use tandem_rtp_proto::srtp::{Seed, Suite};

use crate::histogram::Histogram;
use crate::pump::Redirect;
use crate::sip::{Dialog, Incoming, MAX_DATAGRAM, Response, Socket, T1, TIMER_B, filled};

/// The maximum wait for the socket.
const MAX_WAIT: Duration = Duration::from_millis(5);

/// The calls to place.
#[derive(Clone, Debug)]
pub struct CallPlan {
    /// The server's address.
    pub target: SocketAddr,
    /// The number of calls.
    pub calls: usize,
    /// Calls per second.
    pub rate: u32,
    /// The maximum number of concurrent calls. The next call waits until another ends.
    pub max_concurrent: usize,
    /// The called number. `{room}` and `{call}` are replaced by numbers, optionally with a width as in `{room:07}`.
    pub to: String,
    /// The caller's number, in the same form.
    pub from: String,
    /// Calls per room.
    pub per_room: usize,
    /// The offered codec, in addition to telephone events.
    pub codec: Codec,
    /// The SRTP suite; `None` without encryption.
    pub suite: Option<Suite>,
}

/// Places, keeps and ends calls.
pub struct Uac {
    plan: CallPlan,
    socket: Socket,
    /// A number that distinguishes the calls of this run from those of others.
    run: u64,
    calls: Vec<Call>,
    /// The times of retransmissions. Entries of requests that have been answered since are skipped.
    resends: BinaryHeap<Reverse<(Instant, usize)>>,
    /// Answered calls in order, with the time of the answer.
    answered: VecDeque<(Instant, usize)>,
    /// The number of calls whose INVITE or BYE has no final response yet.
    open: usize,
    setup: Histogram,
    retransmitted: u64,
    /// The number of BYEs that have got a 2xx.
    hung_up: usize,
    redirects: Vec<Redirect>,
}

/// Calls per second between the first INVITE and the last.
#[derive(Clone, Copy, Default, Debug, serde::Serialize)]
pub struct Throughput {
    /// Less than the plan's rate if the generator was too slow.
    pub placed: f64,
    /// Calls whose BYE was answered in that time.
    pub completed: f64,
}

/// One call.
struct Call {
    state: State,
    session: Session,
    dialog: Dialog,
    /// The local address for audio.
    rtp: SocketAddr,
    /// The destination of requests: the plan's target, or the source of the last re-INVITE.
    peer: SocketAddr,
    was_answered: bool,
    /// The INVITE, and later the BYE.
    request: String,
    began: Instant,
    resend: Option<(Instant, Duration)>,
}

/// The state of a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum State {
    /// Not placed yet.
    Idle,
    /// The INVITE has no response yet.
    Calling,
    /// A provisional response has arrived.
    Proceeding,
    /// The 200 has arrived.
    Answered,
    /// The BYE was sent.
    Leaving,
    /// The BYE was answered.
    Ended,
    /// The server sent a BYE.
    Dropped,
    /// The call failed with this final status; 408 stands for no response.
    Failed(u16),
}

impl Uac {
    /// Prepares one call for each local RTP address.
    ///
    /// # Errors
    /// If the socket cannot be opened.
    pub fn new(plan: CallPlan, rtp: &[SocketAddr]) -> io::Result<Self> {
        let socket = Socket::bind(rtp.first().map_or(plan.target.ip(), SocketAddr::ip))?;
        let run = rand::random();
        let now = Instant::now();
        let call = |(index, rtp): (usize, &SocketAddr)| {
            let mut session = Session::new(plan.policy(), seed(index));
            // A new session can always make an offer.
            let offer = session.offer(*rtp).unwrap_or_default();
            let [from, to] = [&plan.from, &plan.to]
                .map(|number| filled(number, index / plan.per_room.max(1), index));
            let mut dialog = Dialog::new(socket.address);
            dialog.call(format!("{index}@{run:x}"), &from, &to, plan.target);
            Call {
                state: State::Idle,
                session,
                request: dialog.request("INVITE", "", "application/sdp", &offer),
                dialog,
                rtp: *rtp,
                peer: plan.target,
                was_answered: false,
                began: now,
                resend: None,
            }
        };
        let calls = rtp.iter().take(plan.calls).enumerate().map(call).collect();
        Ok(Self {
            plan,
            socket,
            run,
            calls,
            resends: BinaryHeap::new(),
            answered: VecDeque::new(),
            open: 0,
            setup: Histogram::default(),
            retransmitted: 0,
            hung_up: 0,
            redirects: Vec::new(),
        })
    }

    /// Places all calls at the plan's rate, and waits until each has been answered or has failed.
    pub fn place_all(&mut self) {
        let start = Instant::now();
        let mut placed = 0;
        while placed < self.calls.len() || self.open > 0 {
            while placed < self.calls.len() && self.due(start, placed) <= Instant::now() {
                self.place(placed);
                placed += 1;
            }
            self.wait(self.due(start, placed));
        }
    }

    /// Ends all calls at the plan's rate, and waits until each BYE is answered.
    pub fn end_all(&mut self) {
        let start = Instant::now();
        let mut ended = 0;
        while ended < self.calls.len() || self.open > 0 {
            while ended < self.calls.len() && self.due(start, ended) <= Instant::now() {
                self.end(ended);
                ended += 1;
            }
            self.wait(self.due(start, ended));
        }
    }

    /// Places all calls at the plan's rate, ends each `hold` after its answer, and waits until each BYE is answered.
    pub fn churn(&mut self, hold: Duration) -> Throughput {
        let mut throughput = Throughput::default();
        let start = Instant::now();
        let mut placed = 0;
        while placed < self.calls.len() || self.open > 0 || !self.answered.is_empty() {
            let now = Instant::now();
            let most = self.plan.max_concurrent;
            while placed < self.calls.len()
                && self.due(start, placed) <= now
                && self.open + self.answered.len() < most
            {
                self.place(placed);
                placed += 1;
                if placed == self.calls.len() {
                    throughput = self.throughput(start.elapsed());
                }
            }
            while let Some((at, index)) = self.answered.front().copied() {
                if at + hold > now {
                    break;
                }
                self.answered.pop_front();
                self.end(index);
            }
            let leaves = self.answered.front().map(|(at, _)| *at + hold);
            let is_full = self.open + self.answered.len() >= most;
            let next = if is_full {
                now + MAX_WAIT
            } else {
                self.due(start, placed)
            };
            self.wait(leaves.map_or(next, |leaves| leaves.min(next)));
        }
        throughput
    }

    fn throughput(&self, elapsed: Duration) -> Throughput {
        let per_second = |calls| f64::from(index_u32(calls)) / elapsed.as_secs_f64();
        let completed = self.states().filter(|state| *state == State::Ended);
        Throughput {
            placed: per_second(self.calls.len()),
            completed: per_second(completed.count()),
        }
    }

    /// The time at which a call is due at the plan's rate.
    fn due(&self, start: Instant, index: usize) -> Instant {
        start + Duration::from_secs(1) / self.plan.rate.max(1) * index_u32(index)
    }

    /// Waits for messages until this time, and handles them.
    fn wait(&mut self, until: Instant) {
        let left = until.saturating_duration_since(Instant::now());
        self.socket.wait(left.min(MAX_WAIT));
        self.poll();
    }

    /// Handles received messages, and repeats requests that are due. Call this every few milliseconds during calls.
    pub fn poll(&mut self) {
        let mut buffer = [0; MAX_DATAGRAM];
        while let Some((count, source)) = self.socket.receive(&mut buffer) {
            if let Some(message) = Incoming::parse(&buffer[..count]) {
                self.handle(&message, source);
            }
        }
        let now = Instant::now();
        while let Some(Reverse((at, index))) = self.resends.peek().copied() {
            if at > now {
                break;
            }
            self.resends.pop();
            if self.calls[index].resend.is_some_and(|(due, _)| due == at) {
                self.resend(index, now);
            }
        }
    }

    /// The state of each call.
    pub fn states(&self) -> impl Iterator<Item = State> {
        self.calls.iter().map(|call| call.state)
    }

    /// The negotiated audio stream of each call; `None` for calls that were not answered.
    pub fn streams(&self) -> impl Iterator<Item = Option<AudioStream>> {
        let answered = self.calls.iter();
        answered.map(|call| {
            let agreed = call.session.agreed().copied();
            agreed.filter(|_| call.state == State::Answered)
        })
    }

    /// The times from INVITE to 200.
    #[must_use]
    pub fn setup(&self) -> &Histogram {
        &self.setup
    }

    /// The number of retransmitted requests.
    #[must_use]
    pub fn retransmitted(&self) -> u64 {
        self.retransmitted
    }

    /// The indexes of the calls whose INVITE has got no 2xx.
    #[must_use]
    pub fn unanswered(&self) -> Vec<usize> {
        (0..self.calls.len())
            .filter(|index| !self.calls[*index].was_answered)
            .collect()
    }

    /// The number of calls that are now at another server than the plan's target.
    #[must_use]
    pub fn moved(&self) -> usize {
        self.calls
            .iter()
            .filter(|call| call.peer != self.plan.target)
            .count()
    }

    /// The number of calls whose BYE has got a 2xx.
    #[must_use]
    pub fn hung_up(&self) -> usize {
        self.hung_up
    }

    /// The addresses for audio that re-INVITEs have offered since the last call of this method, oldest first.
    pub fn take_redirects(&mut self) -> Vec<Redirect> {
        std::mem::take(&mut self.redirects)
    }

    fn place(&mut self, index: usize) {
        self.request(index, State::Calling);
    }

    fn end(&mut self, index: usize) {
        let call = &mut self.calls[index];
        if call.state == State::Answered {
            call.request = call.dialog.request("BYE", "", "", "");
            self.request(index, State::Leaving);
        }
    }

    /// Sends the request of a call, and schedules its retransmission.
    fn request(&mut self, index: usize, state: State) {
        let now = Instant::now();
        self.open += 1;
        let call = &mut self.calls[index];
        call.state = state;
        call.began = now;
        self.socket.send(&call.request, call.peer);
        self.repeat_after(index, now, T1);
    }

    fn repeat_after(&mut self, index: usize, now: Instant, interval: Duration) {
        self.calls[index].resend = Some((now + interval, interval));
        self.resends.push(Reverse((now + interval, index)));
    }

    /// Ends the transaction, after its final response or a timeout.
    fn close(&mut self, index: usize, state: State) {
        self.open -= 1;
        let call = &mut self.calls[index];
        call.state = state;
        call.resend = None;
    }

    fn resend(&mut self, index: usize, now: Instant) {
        let call = &self.calls[index];
        let began = call.began;
        let state = call.state;
        let Some((_, interval)) = call.resend else {
            return;
        };
        if now - began > TIMER_B {
            return self.close(index, State::Failed(408));
        }
        self.repeat_after(index, now, interval * 2);
        // A ringing call keeps its timeout, because a stateless server never repeats a lost 200.
        if state == State::Proceeding {
            return;
        }
        self.retransmitted += 1;
        let call = &self.calls[index];
        self.socket.send(&call.request, call.peer);
    }

    fn handle(&mut self, message: &Incoming<'_>, source: SocketAddr) {
        let Some(index) = message
            .call(self.run)
            .filter(|index| *index < self.calls.len())
        else {
            return;
        };
        match message.status {
            Some(status) if message.is_cseq("INVITE") => {
                self.on_invite_answer(index, status, message)
            }
            Some(status) if message.is_cseq("BYE") && status >= 200 => {
                if self.calls[index].state == State::Leaving {
                    self.hung_up += usize::from(status < 300);
                    self.close(index, State::Ended);
                }
            }
            Some(_) => {}
            None if message.is_cseq("ACK") => {}
            None if message.is_cseq("INVITE") => self.on_reinvite(index, message, source),
            None => {
                if message.is_cseq("BYE") && self.calls[index].state == State::Answered {
                    self.calls[index].state = State::Dropped;
                }
                self.socket.send(&message.ok(), source);
            }
        }
    }

    fn on_reinvite(&mut self, index: usize, invite: &Incoming<'_>, source: SocketAddr) {
        let call = &mut self.calls[index];
        let reject = |status| invite.answer(status, "", "", "");
        if !matches!(call.state, State::Answered | State::Leaving) {
            return self.socket.send(&reject("481 Call Does Not Exist"), source);
        }
        let Ok(stream) = call.session.take_offer(invite.body().as_bytes()) else {
            return self.socket.send(&reject("488 Not Acceptable Here"), source);
        };
        // An offer that was taken always has an answer.
        let answer = call.session.answer(call.rtp).unwrap_or_default();
        let contact = call.dialog.contact_line();
        self.socket
            .send(&invite.answer("200 OK", "", &contact, &answer), source);
        self.redirects.push(Redirect {
            local: call.rtp,
            remote: stream.remote,
        });
        call.dialog.follow(invite);
        let has_moved = call.peer != source;
        call.peer = source;
        // The former server may have failed before it has read the BYE.
        if has_moved && call.state == State::Leaving {
            call.request = call.dialog.request("BYE", "", "", "");
            self.socket.send(&call.request, source);
        }
    }

    fn on_invite_answer(&mut self, index: usize, status: u16, message: &Incoming<'_>) {
        let call = &mut self.calls[index];
        if status < 200 {
            if call.state == State::Calling {
                call.state = State::Proceeding;
            }
            return;
        }
        let is_first = call.state.is_open();
        if is_first && status < 300 {
            call.was_answered = true;
            self.setup.add(call.began.elapsed());
            // A call with an unusable answer has no stream, which its user counts.
            let _ = call.session.take_answer(message.body().as_bytes());
            self.answered.push_back((Instant::now(), index));
        }
        if let Some(ack) = call.dialog.take(&Response::of(message, status)) {
            self.socket.send(&ack, self.plan.target);
        }
        match status {
            _ if !is_first => {}
            200..300 => self.close(index, State::Answered),
            _ => self.close(index, State::Failed(status)),
        }
    }
}

impl CallPlan {
    fn policy(&self) -> Policy {
        Policy {
            codecs: vec![self.codec],
            encryption: match self.suite {
                Some(_) => Encryption::Require,
                None => Encryption::Disable,
            },
            suites: self.suite.into_iter().collect(),
            ..Policy::default()
        }
    }
}

/// Seeds the SRTP keys of a call: different for each call, but predictable, as the calls are only a test.
fn seed(index: usize) -> Seed {
    let mut octets = [7; 32];
    octets[..8].copy_from_slice(&index.to_be_bytes());
    Seed(octets)
}

impl State {
    fn is_open(self) -> bool {
        matches!(self, Self::Calling | Self::Proceeding)
    }
}

fn index_u32(index: usize) -> u32 {
    u32::try_from(index).unwrap_or(u32::MAX)
}
