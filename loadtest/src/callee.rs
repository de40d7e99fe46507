//! A callee over UDP: answers each INVITE with 180 and 200, and sends a BYE some time after the ACK.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsFd as _;
use std::time::{Duration, Instant};

use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::socket::{setsockopt, sockopt};
use nix::sys::time::TimeSpec;

use crate::histogram::Histogram;
use crate::text::Incoming;

/// The first retransmission interval (RFC 3261 §17.1.1.1).
const T1: Duration = Duration::from_millis(500);
/// The maximum retransmission interval of a 200 or a BYE (RFC 3261 §17.1.2.2).
const T2: Duration = Duration::from_secs(4);
/// The maximum wait for the socket, and so the maximum delay of a BYE.
const MAX_WAIT: Duration = Duration::from_millis(2);
/// The maximum length of a datagram.
const MAX_DATAGRAM: usize = 65_535;
/// The size of the socket's receive buffer in octets.
const RECEIVE_BUFFER: usize = 4 << 20;
/// The callee's tag in all dialogs.
const TAG: &str = "callee";

/// Answers calls, and ends each a fixed time after its ACK.
pub struct Callee {
    socket: UdpSocket,
    local: SocketAddr,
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
        let socket = UdpSocket::bind("127.0.0.1:0")?;
        socket.set_nonblocking(true)?;
        // Datagrams that do not fit are lost, and each loss delays a call by half a second.
        setsockopt(&socket, sockopt::RcvBuf, &RECEIVE_BUFFER)?;
        Ok(Self {
            local: socket.local_addr()?,
            socket,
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
        self.local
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
        let mut sockets = [PollFd::new(self.socket.as_fd(), PollFlags::POLLIN)];
        // Even after an error, waiting messages are read.
        let _ = ppoll(&mut sockets, Some(TimeSpec::from(MAX_WAIT)), None);
        let mut buffer = [0; MAX_DATAGRAM];
        while let Ok((count, source)) = self.socket.recv_from(&mut buffer) {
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
                let contact = format!("Contact: <sip:callee@{}>\r\n", self.local);
                let ok = message.answer("200 OK", TAG, &contact, SDP);
                self.send(&message.answer("180 Ringing", TAG, &contact, ""), source);
                self.send(&ok, source);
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
            None => self.send(&message.ok(), source),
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
        let field = |name, compact| invite.header(name, compact).unwrap_or_default();
        let from = field("From", "f");
        let to = field("To", "t");
        let target = invite.contact().unwrap_or_default();
        let bye = format!(
            "BYE {target} SIP/2.0\r\nVia: SIP/2.0/UDP {};branch=z9hG4bKb{};rport\r\nMax-Forwards: 70\r\n\
             From: {to};tag={TAG}\r\nTo: {from}\r\nCall-ID: {id}\r\nCSeq: 1 BYE\r\nContent-Length: 0\r\n\r\n",
            self.local,
            self.calls.len(),
        );
        let call = Call {
            began: now,
            stage: Stage::Answered,
            next: (now, T1),
            ok,
            bye,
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
        self.send(&text, peer);
        self.wake(id, now + interval, interval * 2);
    }

    fn send(&self, text: &str, to: SocketAddr) {
        // Errors are ignored, because lost messages are retransmitted.
        let _ = self.socket.send_to(text.as_bytes(), to);
    }
}

/// The callee sends no audio, and the node's audio goes to a closed port (RFC 863).
const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                   m=audio 9 RTP/AVP 0\r\na=rtpmap:0 PCMU/8000\r\n";
