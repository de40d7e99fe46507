//! Sends reliable provisional responses (RFC 3262).

use std::time::{Duration, Instant};

use crate::cursor::number;
use crate::{HeaderName, Message, Timing};

/// RFC 3262 §3: the first retransmission follows after T1, and the response is given up after 64·T1.
const TIMING: Timing = Timing::STANDARD;
/// The highest initial RSeq (RFC 3262 §3: below 2^31).
const MAX_FIRST_RSEQ: u32 = u32::MAX >> 2;

/// Numbers and retransmits the provisional responses to an INVITE that requires `100rel`. Only one response is open at
/// a time: the next one must wait for its PRACK.
///
/// Call [`Self::handle_timeout`] at [`Self::poll_timeout`], and [`Self::settle`] when the final response is sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reliable {
    /// The CSeq number of the INVITE.
    sequence: u32,
    rseq: u32,
    open: Option<Open>,
}

/// A response that has not been acknowledged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Open {
    again_at: Instant,
    wait: Duration,
    gives_up_at: Instant,
}

/// The action that is due.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReliableDue {
    /// Retransmit the last response unchanged.
    Repeat,
    /// No PRACK arrived: reject the INVITE (RFC 3262 §3).
    GaveUp,
}

impl Reliable {
    /// `None` if the INVITE does not require `100rel`. `random` determines the first RSeq.
    #[must_use]
    pub fn of(invite: &Message, random: u32) -> Option<Self> {
        let mut required = invite.list(HeaderName::Require);
        let is_required = required.any(|tag| tag.eq_ignore_ascii_case(b"100rel"));
        let sequence = invite.cseq().ok().filter(|_| is_required)?.sequence;
        Some(Self {
            sequence,
            rseq: random % MAX_FIRST_RSEQ,
            open: None,
        })
    }

    /// Assigns the RSeq of a response that is sent now. `None` while the last response is not acknowledged.
    pub fn next(&mut self, now: Instant) -> Option<u32> {
        if self.open.is_some() {
            return None;
        }
        self.rseq += 1;
        self.open = Some(Open {
            again_at: now + TIMING.t1,
            wait: TIMING.t1,
            gives_up_at: now + TIMING.timeout(),
        });
        Some(self.rseq)
    }

    /// The RSeq of the last response.
    #[must_use]
    pub fn last(&self) -> u32 {
        self.rseq
    }

    /// Whether a PRACK acknowledges the last response, for the first time or again. Answer 481 otherwise.
    pub fn confirm(&mut self, prack: &Message) -> bool {
        let rack = prack.header_by_text(b"RAck").unwrap_or_default();
        let mut parts = rack
            .split(u8::is_ascii_whitespace)
            .filter(|part| !part.is_empty());
        let numbers = [parts.next(), parts.next()].map(|part| part.and_then(number));
        let is_it = numbers == [Some(self.rseq), Some(self.sequence)]
            && parts.next() == Some(b"INVITE")
            && parts.next().is_none();
        if is_it {
            self.open = None;
        }
        is_it
    }

    /// Stops all retransmissions because the final response was sent. A late PRACK is still accepted.
    pub fn settle(&mut self) {
        self.open = None;
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.open.map(|open| open.again_at.min(open.gives_up_at))
    }

    /// Returns the action that is due, if any.
    pub fn handle_timeout(&mut self, now: Instant) -> Option<ReliableDue> {
        let open = self.open.as_mut()?;
        if open.gives_up_at <= now {
            self.open = None;
            return Some(ReliableDue::GaveUp);
        }
        if open.again_at > now {
            return None;
        }
        // Unlike that of a 2xx, this interval has no cap at T2 (RFC 3262 §3).
        open.wait *= 2;
        open.again_at = now + open.wait;
        Some(ReliableDue::Repeat)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    fn message(method: &str, lines: &str) -> Message {
        let text = format!(
            "{method} sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
             To: <sip:b@b>\r\nCall-ID: 1\r\nCSeq: 7 {method}\r\n{lines}Content-Length: 0\r\n\r\n"
        );
        Message::parse(text.into(), &Limits::default()).expect("a request")
    }

    #[test]
    fn retransmission_until_prack() {
        let now = Instant::now();
        let at = |ms| now + Duration::from_millis(ms);
        assert_eq!(Reliable::of(&message("INVITE", "k: 100rel\r\n"), 9), None);
        let invite = message("INVITE", "Require: timer, 100REL\r\n");
        let mut reliable = Reliable::of(&invite, u32::MAX).expect("required");
        let first = reliable.next(now).expect("none is out");
        assert!((1..1 << 31).contains(&first));
        assert_eq!(reliable.next(now), None, "one at a time");
        for (ms, due) in [
            (499, None),
            (500, Some(ReliableDue::Repeat)),
            (1499, None),
            (1500, Some(ReliableDue::Repeat)),
            (3500, Some(ReliableDue::Repeat)),
        ] {
            assert_eq!(reliable.handle_timeout(at(ms)), due, "{ms}");
        }
        for rack in [
            format!("{} 7 INVITE", first + 1),
            format!("{first} 8 INVITE"),
            format!("{first} 7 UPDATE"),
            format!("{first} 7"),
            format!("{first} 7 INVITE x"),
            "x".to_owned(),
        ] {
            let prack = message("PRACK", &format!("RAck: {rack}\r\n"));
            assert!(!reliable.confirm(&prack), "{rack}");
        }
        let prack = message("PRACK", &format!("RAck: {first}  7 INVITE\r\n"));
        assert!(reliable.confirm(&prack) && reliable.confirm(&prack));
        assert_eq!(reliable.poll_timeout(), None);
        assert_eq!(reliable.next(at(4000)), Some(first + 1));
        assert!(!reliable.confirm(&prack), "that was the one before");
        assert_eq!(
            reliable.handle_timeout(at(36_000)),
            Some(ReliableDue::GaveUp)
        );
        assert_eq!(reliable.poll_timeout(), None);
    }
}
