//! Session timers (RFC 4028), which end a call whose peer has vanished.

use std::time::{Duration, Instant};

use crate::cursor::{Cursor, HeaderError, Params, number, trim};
use crate::registrant::retry_after;
use crate::{HeaderName, Message, Method, glare_wait};

/// The shortest interval that is accepted, in seconds (RFC 4028 §4).
pub const MIN_SE_S: u32 = 90;

/// The longest interval that a 422 can make us request, in seconds: a day.
pub const MAX_SE_S: u32 = 86_400;

/// The longest wait before a refused refresh is repeated, unless the peer specifies one.
const MAX_RETRY_WAIT: Duration = Duration::from_secs(60);

/// The side that refreshes a session.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Refresher {
    /// The sender of the request in which the interval was negotiated.
    Uac,
    /// The receiver of that request.
    Uas,
}

/// The value of Session-Expires.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SessionExpires {
    /// The interval in seconds.
    pub interval_s: u32,
    /// The side that refreshes, if specified.
    pub refresher: Option<Refresher>,
}

impl SessionExpires {
    /// Parses the value.
    ///
    /// # Errors
    /// [`HeaderError`] if the interval is not a number.
    pub fn parse(value: &[u8]) -> Result<Self, HeaderError> {
        let mut cursor = Cursor::new(trim(value));
        let interval_s = number(cursor.take_while(|octet| octet.is_ascii_digit()))
            .ok_or(HeaderError("Session-Expires is not a number of seconds"))?;
        let params = Params::parse(&mut cursor)?;
        let refresher = match params.get(b"refresher").flatten() {
            Some(name) if name.eq_ignore_ascii_case(b"uac") => Some(Refresher::Uac),
            Some(name) if name.eq_ignore_ascii_case(b"uas") => Some(Refresher::Uas),
            Some(_) | None => None,
        };
        Ok(Self {
            interval_s,
            refresher,
        })
    }

    /// The Session-Expires of a message; `None` if it is missing or malformed.
    #[must_use]
    pub fn of(message: &Message) -> Option<Self> {
        let long = message.header_by_text(b"Session-Expires");
        let value = long.or_else(|| message.header_by_text(b"x"))?;
        Self::parse(value).ok()
    }

    /// The value to write.
    #[must_use]
    pub fn value(&self) -> String {
        match self.refresher {
            None => self.interval_s.to_string(),
            Some(Refresher::Uac) => format!("{};refresher=uac", self.interval_s),
            Some(Refresher::Uas) => format!("{};refresher=uas", self.interval_s),
        }
    }
}

/// The Min-SE of a message in seconds; [`MIN_SE_S`] if there is none. After a 422, the request must be repeated with at
/// least this interval (RFC 4028 §7.3).
#[must_use]
pub fn min_se(message: &Message) -> u32 {
    let value = message
        .header_by_text(b"Min-SE")
        .map(|value| value.split(|octet| *octet == b';').next());
    let interval = value.flatten().and_then(|text| number(trim(text)));
    interval.unwrap_or(MIN_SE_S).max(MIN_SE_S)
}

/// The session timer of one side of a call. If this side refreshes the session, the timer also decides when and how to
/// repeat a refused refresh.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SessionTimer {
    /// The negotiated interval.
    interval_s: u32,
    /// The interval that the next refresh requests.
    asked_s: u32,
    /// Whether this side sends the refreshes.
    is_refresher: bool,
    /// When the session was last negotiated or refreshed.
    since: Instant,
    /// When the next refresh or the expiry is due.
    at: Instant,
    method: RefreshMethod,
    /// Refusals after `since` that led to another method or interval. Only the first few are retried at once.
    retries_at_once: u8,
    /// Refusals after `since` that had neither a status with a known remedy nor `Retry-After`.
    plain_refusals: u8,
    /// Whether a refresh is waiting for its response.
    is_refreshing: bool,
}

/// The request that refreshes a session (RFC 4028 §7.4).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum RefreshMethod {
    /// An UPDATE without an offer.
    Update,
    /// A re-INVITE that repeats the current offer.
    #[default]
    Invite,
}

impl RefreshMethod {
    /// Chooses UPDATE if the message lists it in `Allow`.
    #[must_use]
    pub fn of(message: &Message) -> Self {
        let mut methods = message.list(HeaderName::Allow);
        if methods.any(|method| method == Method::Update.as_bytes()) {
            Self::Update
        } else {
            Self::Invite
        }
    }

    fn other(self) -> Self {
        match self {
            Self::Update => Self::Invite,
            Self::Invite => Self::Update,
        }
    }
}

/// The action that is due.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SessionDue {
    /// Refresh the session with [`SessionTimer::asked`]. Report the outcome to [`SessionTimer::refreshed`] or
    /// [`SessionTimer::refused`], or to [`SessionTimer::postpone`] if the request cannot be sent now.
    Refresh(RefreshMethod),
    /// The session was not refreshed: end the call with BYE (RFC 4028 §10).
    Expired,
}

/// How to answer the Session-Expires of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SessionAnswer {
    /// The request has no Session-Expires.
    None,
    /// The interval is too short: answer 422 with this Min-SE.
    TooSmall(u32),
    /// Add this Session-Expires to the 2xx, and also `Require: timer` if the peer refreshes.
    Agreed(SessionExpires, SessionTimer),
}

impl SessionTimer {
    /// How many refused refreshes are repeated immediately; further ones wait. The count restarts when a refresh
    /// succeeds.
    const RETRIES_AT_ONCE: u8 = 2;

    /// The timer negotiated by a 2xx to our INVITE (RFC 4028 §7.2); `None` without Session-Expires.
    #[must_use]
    pub fn of_response(response: &Message, now: Instant) -> Option<Self> {
        let agreed = SessionExpires::of(response)?;
        let is_refresher = agreed.refresher != Some(Refresher::Uas);
        Some(Self::new(agreed.interval_s, is_refresher, now))
    }

    /// Evaluates an INVITE or UPDATE from the peer (RFC 4028 §9). If no refresher is specified, the peer refreshes if
    /// it supports session timers.
    #[must_use]
    pub fn of_request(request: &Message, now: Instant) -> SessionAnswer {
        let Some(asked) = SessionExpires::of(request) else {
            return SessionAnswer::None;
        };
        if asked.interval_s < MIN_SE_S {
            return SessionAnswer::TooSmall(MIN_SE_S);
        }
        let is_able = request
            .list(HeaderName::Supported)
            .any(|tag| tag.eq_ignore_ascii_case(b"timer"));
        let refresher = match asked.refresher {
            Some(refresher) => refresher,
            None if is_able => Refresher::Uac,
            None => Refresher::Uas,
        };
        let agreed = SessionExpires {
            refresher: Some(refresher),
            ..asked
        };
        let timer = Self::new(asked.interval_s, refresher == Refresher::Uas, now);
        SessionAnswer::Agreed(agreed, timer)
    }

    /// The timer negotiated by our own 2xx with this Session-Expires.
    #[must_use]
    pub fn of_answer(agreed: SessionExpires, now: Instant) -> Self {
        let is_refresher = agreed.refresher == Some(Refresher::Uas);
        Self::new(agreed.interval_s, is_refresher, now)
    }

    /// Continues the timer of another process, from its [`Self::asked`]. The time of the last refresh is unknown, so a
    /// refresher sends the next one soon.
    #[must_use]
    pub fn resumed(asked: SessionExpires, now: Instant) -> Self {
        let mut timer = Self::new(
            asked.interval_s,
            asked.refresher != Some(Refresher::Uas),
            now,
        );
        if timer.is_refresher {
            timer.at = now + timer.usual_wait();
        }
        timer
    }

    /// Handles an INVITE or UPDATE from the peer that has no Session-Expires. If this side refreshes, the timer
    /// restarts, as the peer is alive. Otherwise the timer ends, as the peer no longer requests it (RFC 4028 §9).
    #[must_use]
    pub fn heard(self, now: Instant) -> Option<Self> {
        self.is_refresher
            .then(|| Self::new(self.interval_s, true, now).by(self.method))
    }

    /// Sets the preferred refresh method.
    #[must_use]
    pub fn by(self, method: RefreshMethod) -> Self {
        Self { method, ..self }
    }

    /// The timer negotiated by a 2xx to our refresh; `None` without Session-Expires.
    #[must_use]
    pub fn refreshed(self, response: &Message, now: Instant) -> Option<Self> {
        Some(Self::of_response(response, now)?.by(self.method))
    }

    /// Handles the refusal of a refresh, and schedules the next one.
    ///
    /// - After 491, wait as RFC 3261 §14.1 says.
    /// - After 405, 488 and similar statuses, use the other method immediately.
    /// - After 422, request a longer interval immediately.
    /// - After other statuses, wait for `Retry-After`. Without it, every second refusal changes the method: some peers
    ///   answer each UPDATE with 403, and accept a re-INVITE.
    ///
    /// `owns_call_id` tells whether this side created the Call-ID; `random` spreads the retries after 491.
    ///
    /// Returns `true` if the session is over, because the peer does not know it (481) or does not respond (408). Other
    /// refusals are ignored if the peer has refreshed the session in the meantime.
    #[must_use]
    pub fn refused(
        &mut self,
        response: &Message,
        owns_call_id: bool,
        random: u64,
        now: Instant,
    ) -> bool {
        if matches!(response.status(), 408 | 481) {
            return true;
        }
        if !std::mem::take(&mut self.is_refreshing) {
            return false;
        }
        let usual = self.usual_wait();
        let wait = match response.status() {
            491 => glare_wait(owns_call_id, random),
            422 if self.raise(min_se(response)) => self.next_wait(usual),
            400 | 405 | 406 | 415 | 420 | 488 | 501 | 606 => {
                self.method = self.method.other();
                self.next_wait(usual)
            }
            _ => match retry_after(response) {
                Duration::ZERO => {
                    self.plain_refusals = self.plain_refusals.wrapping_add(1);
                    if self.plain_refusals.is_multiple_of(2) {
                        self.method = self.method.other();
                    }
                    usual
                }
                wait => wait,
            },
        };
        // Even after a long Retry-After, one more attempt is made before the session ends.
        let last_try = self.ends_at() - usual;
        self.at = if now < last_try {
            (now + wait).min(last_try)
        } else {
            self.ends_at()
        };
        false
    }

    /// Reschedules a refresh that could not be sent, because another offer is pending or the peer is unreachable.
    pub fn postpone(&mut self, now: Instant) {
        if std::mem::take(&mut self.is_refreshing) {
            self.at = (now + self.usual_wait()).min(self.ends_at());
        }
    }

    /// Whether a refresh is waiting for its response. `false` if the peer has refreshed the session since.
    #[must_use]
    pub fn is_refreshing(&self) -> bool {
        self.is_refreshing
    }

    #[must_use]
    pub fn method(&self) -> RefreshMethod {
        self.method
    }

    /// The wait before the next refresh, unless the peer specifies one.
    fn usual_wait(&self) -> Duration {
        (self.interval() / 8).min(MAX_RETRY_WAIT)
    }

    /// Requests the interval of a 422 from now on. Returns `false` if it is not longer than before, or longer than a
    /// day. The end of the session does not change until the peer agrees.
    fn raise(&mut self, least_s: u32) -> bool {
        let is_longer = least_s > self.asked().interval_s && least_s <= MAX_SE_S;
        if is_longer {
            self.asked_s = least_s;
        }
        is_longer
    }

    /// The wait before a refresh with another method or interval. The first ones are sent immediately, to keep the
    /// session alive.
    fn next_wait(&mut self, usual: Duration) -> Duration {
        self.retries_at_once = self.retries_at_once.saturating_add(1);
        if self.retries_at_once <= Self::RETRIES_AT_ONCE {
            Duration::ZERO
        } else {
            usual
        }
    }

    /// When the session ends if no refresh succeeds.
    fn ends_at(&self) -> Instant {
        self.since + 2 * self.interval()
    }

    fn interval(&self) -> Duration {
        Duration::from_secs(self.interval_s.into())
    }

    /// The refresher acts after half the interval. The other side ends the session 32 s before the interval is over, or
    /// a third of it if that is shorter (§10).
    fn new(interval_s: u32, is_refresher: bool, now: Instant) -> Self {
        let interval_s = interval_s.max(MIN_SE_S);
        let interval = Duration::from_secs(interval_s.into());
        let wait = if is_refresher {
            interval / 2
        } else {
            interval - (interval / 3).min(Duration::from_secs(32))
        };
        Self {
            interval_s,
            asked_s: interval_s,
            is_refresher,
            since: now,
            at: now + wait,
            method: RefreshMethod::default(),
            retries_at_once: 0,
            plain_refusals: 0,
            is_refreshing: false,
        }
    }

    /// The Session-Expires for a refresh. Roles are relative to the request, so the sender of the refresh is the UAC.
    #[must_use]
    pub fn asked(&self) -> SessionExpires {
        let refresher = if self.is_refresher {
            Refresher::Uac
        } else {
            Refresher::Uas
        };
        SessionExpires {
            interval_s: self.asked_s,
            refresher: Some(refresher),
        }
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Instant {
        self.at
    }

    /// Returns the action that is due, if any.
    pub fn handle_timeout(&mut self, now: Instant) -> Option<SessionDue> {
        if self.at > now {
            return None;
        }
        if !self.is_refresher || now >= self.ends_at() {
            return Some(SessionDue::Expired);
        }
        // No further action until the refresh has an outcome.
        self.at = self.ends_at();
        self.is_refreshing = true;
        Some(SessionDue::Refresh(self.method))
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::Limits;

    fn message(start: &str, lines: &str) -> Message {
        let text = format!(
            "{start}\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:b@b>;tag=2\r\n\
             Call-ID: 1\r\nCSeq: 1 UPDATE\r\n{lines}Content-Length: 0\r\n\r\n"
        );
        Message::parse(Bytes::from(text), &Limits::default()).expect("a message")
    }

    fn ok(value: &str) -> Message {
        message("SIP/2.0 200 OK", &format!("Session-Expires: {value}\r\n"))
    }

    /// Runs a timer of 90 s against a peer, for this many intervals or until the session ends. `answer` creates the
    /// response to a refresh from its number and method. Returns the time of each refresh and of the end, in seconds.
    fn run(
        intervals: u32,
        answer: impl Fn(usize, RefreshMethod) -> Message,
    ) -> (Vec<(u64, RefreshMethod)>, Option<u64>) {
        let start = Instant::now();
        let since = |at: Instant| (at - start).as_secs();
        let first = SessionTimer::of_response(&ok("90;refresher=uac"), start);
        let mut timer = first.expect("a timer").by(RefreshMethod::Update);
        let mut refreshes = Vec::new();
        loop {
            let now = timer.poll_timeout();
            if now >= start + intervals * Duration::from_secs(90) {
                return (refreshes, None);
            }
            let Some(SessionDue::Refresh(method)) = timer.handle_timeout(now) else {
                return (refreshes, Some(since(now)));
            };
            refreshes.push((since(now), method));
            let response = answer(refreshes.len(), method);
            if response.status() == 200 {
                timer = timer.refreshed(&response, now).expect("a timer");
            } else if timer.refused(&response, true, 0, now) {
                return (refreshes, Some(since(now)));
            }
        }
    }

    #[test]
    fn call_with_every_second_refresh_refused() {
        for refusal in [
            "491 Request Pending",
            "500 Server Error",
            "503 Busy",
            "403 No",
        ] {
            let (refreshes, end) = run(10, |number, _| match number % 2 {
                0 => ok("90;refresher=uac"),
                _ => message(&format!("SIP/2.0 {refusal}"), ""),
            });
            assert_eq!(end, None, "{refusal}");
            assert!(refreshes.len() > 20, "{refusal}: {refreshes:?}");
        }
    }

    #[test]
    fn refused_refreshes_end_session() {
        let (refreshes, end) = run(10, |_, _| message("SIP/2.0 403 No", ""));
        assert_eq!(end, Some(180));
        assert!(refreshes.len() > 5, "{refreshes:?}");
        for status in ["408 Timeout", "481 Gone"] {
            let (_, end) = run(10, |_, _| message(&format!("SIP/2.0 {status}"), ""));
            assert_eq!(end, Some(45), "{status}");
        }
    }

    #[test]
    fn next_refresh_after_a_refusal() {
        use RefreshMethod::{Invite, Update};
        for (refusal, lines, expected) in [
            ("491 Pending", "", (47, Update)),
            (
                "503 Busy",
                "Retry-After: 7 (soon);duration=60\r\n",
                (52, Update),
            ),
            ("500 Error", "Retry-After: 20\r\n", (65, Update)),
            // One more attempt is made before the session ends.
            ("503 Busy", "Retry-After: 3600\r\n", (168, Update)),
            ("500 Error", "", (56, Update)),
            ("405 No", "", (45, Invite)),
            ("501 No", "", (45, Invite)),
            ("488 No", "", (45, Invite)),
            ("415 No", "", (45, Invite)),
            ("422 Small", "Min-SE: 600\r\n", (45, Update)),
            // The interval is long enough already.
            ("422 Small", "Min-SE: 90\r\n", (56, Update)),
        ] {
            let (refreshes, _) = run(3, |number, _| match number {
                1 => message(&format!("SIP/2.0 {refusal}"), lines),
                _ => ok("90;refresher=uac"),
            });
            assert_eq!(refreshes[1], expected, "{refusal} {lines}");
            // The method that succeeded stays in use.
            assert_eq!(refreshes[2].1, expected.1, "{refusal} {lines}");
        }
    }

    #[test]
    fn peer_that_refuses_only_one_method() {
        for refused in [RefreshMethod::Update, RefreshMethod::Invite] {
            let (refreshes, end) = run(10, |_, method| {
                if method == refused {
                    message("SIP/2.0 403 No", "")
                } else {
                    ok("90;refresher=uac")
                }
            });
            assert_eq!(end, None, "{refused:?}: {refreshes:?}");
        }
    }

    #[test]
    fn growing_min_se_causes_no_loop() {
        let (refreshes, end) = run(10, |number, _| {
            message("SIP/2.0 422 Small", &format!("Min-SE: {}\r\n", 90 + number))
        });
        assert!(end.is_some() && refreshes.len() < 40, "{refreshes:?}");
    }

    #[test]
    fn deadlines_of_a_session() {
        let now = Instant::now();
        let ours = SessionTimer::of_response(&ok("1800;refresher=uac"), now);
        let mut ours = ours.expect("a timer");
        let at = ours.poll_timeout();
        assert_eq!((at - now).as_secs(), 900);
        assert_eq!(ours.handle_timeout(at - Duration::from_millis(1)), None);
        let refresh = SessionDue::Refresh(RefreshMethod::Invite);
        assert_eq!(ours.handle_timeout(at), Some(refresh));
        // By then, the transaction has reported the timeout.
        assert_eq!((ours.poll_timeout() - now).as_secs(), 3600);
        ours.postpone(at);
        assert_eq!(ours.poll_timeout(), at + MAX_RETRY_WAIT);
        let theirs = SessionTimer::of_response(&ok("90;refresher=UAS"), now);
        let mut theirs = theirs.expect("a timer");
        assert_eq!((theirs.poll_timeout() - now).as_secs(), 60);
        let at = theirs.poll_timeout();
        assert_eq!(theirs.handle_timeout(at), Some(SessionDue::Expired));
    }

    #[test]
    fn request_without_a_session_timer() {
        let now = Instant::now();
        let agreed = |refresher| SessionExpires {
            interval_s: 600,
            refresher: Some(refresher),
        };
        let ours = SessionTimer::of_answer(agreed(Refresher::Uas), now);
        let theirs = SessionTimer::of_answer(agreed(Refresher::Uac), now);
        let later = now + Duration::from_secs(100);
        let due =
            |timer: Option<SessionTimer>| timer.map(|timer| (timer.poll_timeout() - now).as_secs());
        assert_eq!(
            (due(ours.heard(later)), due(theirs.heard(later))),
            (Some(400), None)
        );
    }

    #[test]
    fn session_expires_of_requests() {
        let judge = |lines: &str| {
            let request = message("UPDATE sip:a@b SIP/2.0", lines);
            match SessionTimer::of_request(&request, Instant::now()) {
                SessionAnswer::None => "none".to_owned(),
                SessionAnswer::TooSmall(least) => format!("422 {least}"),
                SessionAnswer::Agreed(agreed, _) => agreed.value(),
            }
        };
        for (lines, expected) in [
            ("", "none"),
            ("Session-Expires: many\r\n", "none"),
            ("Session-Expires: 89\r\n", "422 90"),
            (
                "Session-Expires: 90\r\nSupported: timer\r\n",
                "90;refresher=uac",
            ),
            ("Session-Expires: 600\r\n", "600;refresher=uas"),
            (
                "Session-Expires: 600 ; refresher=uas\r\nk: timer\r\n",
                "600;refresher=uas",
            ),
        ] {
            assert_eq!(judge(lines), expected, "{lines}");
        }
        let refused = message("SIP/2.0 422 Small", "Min-SE: 3600;x=y\r\n");
        assert_eq!(min_se(&refused), 3600);
    }
}
