//! A callee over UDP: answers each INVITE with 180 and 200, and sends a BYE some time after the ACK.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use crate::histogram::Histogram;
use crate::sip::{Dialog, Incoming, MAX_DATAGRAM, Socket, T1, T2};

/// The maximum wait for the socket, and so the maximum delay of a BYE.
const MAX_WAIT: Duration = Duration::from_millis(2);

/// Answers calls, and ends each a fixed time after its ACK.
pub struct Callee {
    socket: Socket,
    hold: Duration,
    calls: HashMap<String, Call>,
    /// The times at which a 200 or a BYE must be sent or repeated.
    due: BinaryHeap<Reverse<(Instant, String)>>,
    ended: usize,
    setup: Histogram,
    retransmitted: u64,
}

/// One call.
struct Call {
    began: Instant,
    stage: Stage,
    /// The time of the next message, and the interval after it.
    next: (Instant, Duration),
    /// The 200, the BYE, and their destination.
    ok: String,
    bye: String,
    peer: SocketAddr,
}

/// The next event that a call waits for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// The ACK. The 200 is repeated until then (RFC 3261 §13.3.1.4).
    Answered,
    /// The end of its duration.
    Confirmed,
    /// The response to the BYE, which is repeated until then.
    Leaving,
    /// Nothing: the call has ended.
    Over,
}

impl Callee {
    /// Opens a socket on the loopback. Each call ends `hold` after its ACK.
    ///
    /// # Errors
    /// If the socket cannot be opened.
    pub fn new(hold: Duration) -> io::Result<Self> {
        Ok(Self {
            socket: Socket::bind(Ipv4Addr::LOCALHOST.into())?,
            hold,
            calls: HashMap::new(),
            due: BinaryHeap::new(),
            ended: 0,
            setup: Histogram::default(),
            retransmitted: 0,
        })
    }

    /// The address of the socket.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.socket.address
    }

    /// The number of calls whose BYE was answered.
    #[must_use]
    pub fn ended(&self) -> usize {
        self.ended
    }

    /// The times from INVITE to ACK.
    #[must_use]
    pub fn setup(&self) -> &Histogram {
        &self.setup
    }

    /// The number of retransmitted INVITEs, 200s and BYEs.
    #[must_use]
    pub fn retransmitted(&self) -> u64 {
        self.retransmitted
    }

    /// Handles messages that arrive within two milliseconds, and sends messages that are due.
    pub fn poll(&mut self) {
        self.socket.wait(MAX_WAIT);
        let mut buffer = [0; MAX_DATAGRAM];
        while let Some((count, source)) = self.socket.receive(&mut buffer) {
            if let Some(message) = Incoming::parse(&buffer[..count]) {
                self.handle(&message, source);
            }
        }
        let now = Instant::now();
        while let Some(Reverse((at, _))) = self.due.peek() {
            if *at > now {
                break;
            }
            if let Some(Reverse((at, id))) = self.due.pop() {
                self.advance(id, at, now);
            }
        }
    }

    fn handle(&mut self, message: &Incoming<'_>, source: SocketAddr) {
        let Some(id) = message.header("Call-ID", "i") else {
            return;
        };
        let now = Instant::now();
        match message.status {
            None if message.is_cseq("INVITE") => {
                let contact = format!("Contact: <sip:callee@{}>\r\n", self.socket.address);
                let ok = message.answer("200 OK", Dialog::TAG, &contact, SDP);
                self.socket.send(
                    &message.answer("180 Ringing", Dialog::TAG, &contact, ""),
                    source,
                );
                self.socket.send(&ok, source);
                self.begin(id, message, ok, source, now);
            }
            None if message.is_cseq("ACK") => {
                let call = self.calls.get_mut(id);
                if let Some(call) = call.filter(|call| call.stage == Stage::Answered) {
                    call.stage = Stage::Confirmed;
                    self.setup.add(now - call.began);
                    self.wake(id.to_owned(), now + self.hold, T1);
                }
            }
            Some(_) if message.is_cseq("BYE") => {
                let call = self.calls.get_mut(id);
                if let Some(call) = call.filter(|call| call.stage != Stage::Over) {
                    call.stage = Stage::Over;
                    self.ended += 1;
                }
            }
            // The node hangs up first, or sends another request.
            None => self.socket.send(&message.ok(), source),
            Some(_) => {}
        }
    }

    fn begin(
        &mut self,
        id: &str,
        invite: &Incoming<'_>,
        ok: String,
        peer: SocketAddr,
        now: Instant,
    ) {
        if self.calls.contains_key(id) {
            self.retransmitted += 1;
            return;
        }
        let mut dialog = Dialog::new(self.socket.address);
        if dialog.accept(invite).is_err() {
            return;
        }
        let call = Call {
            began: now,
            stage: Stage::Answered,
            next: (now, T1),
            ok,
            bye: dialog.request("BYE", "", "", ""),
            peer,
        };
        self.calls.insert(id.to_owned(), call);
        self.wake(id.to_owned(), now + T1, T1 * 2);
    }

    /// Schedules the next message of a call. If that is repeated, `interval` follows.
    fn wake(&mut self, id: String, at: Instant, interval: Duration) {
        if let Some(call) = self.calls.get_mut(&id) {
            call.next = (at, interval.min(T2));
            self.due.push(Reverse((at, id)));
        }
    }

    /// Sends the message of a call that is due: the BYE, or a repeated 200 or BYE.
    fn advance(&mut self, id: String, at: Instant, now: Instant) {
        let Some(call) = self.calls.get_mut(&id).filter(|call| call.next.0 == at) else {
            return;
        };
        let stage = call.stage;
        let interval = call.next.1;
        let peer = call.peer;
        let text = match stage {
            Stage::Over => return,
            Stage::Answered => call.ok.clone(),
            Stage::Confirmed | Stage::Leaving => {
                call.stage = Stage::Leaving;
                call.bye.clone()
            }
        };
        self.retransmitted += u64::from(stage != Stage::Confirmed);
        self.socket.send(&text, peer);
        self.wake(id, now + interval, interval * 2);
    }
}

/// The callee sends no audio, and the node's audio goes to a closed port (RFC 863).
const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                   m=audio 9 RTP/AVP 0\r\na=rtpmap:0 PCMU/8000\r\n";
