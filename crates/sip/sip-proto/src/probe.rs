//! Checks the health of a target by sending OPTIONS at an interval (RFC 3261 §11).
//!
//! The *token* is a number chosen by the transaction user. The endpoint repeats it in the events of each request, so
//! that they can be routed back here.

use std::time::{Duration, Instant};

use crate::dialog::contact;
use crate::{ClientTx, Endpoint, Flow, HostName, Message, Method, OutgoingRequest};

/// How long to wait for a response. Three lost datagrams are retransmitted in this time.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// The first request is sent at a random time within this period.
const FIRST_WITHIN: Duration = Duration::from_secs(1);

/// The health of a target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Health {
    /// Not known yet: the first request has no result.
    Unknown,
    /// The last request was answered with any status except 503.
    Up,
    /// The last request was answered with 503, got no response, or could not be sent.
    Down,
}

/// Sends OPTIONS to one target at an interval. Each wait is shortened by up to a tenth at random, so that many probes
/// do not send at once.
///
/// Pass it the [`Event::Response`](crate::Event::Response)s and [`Event::ClientFailed`](crate::Event::ClientFailed)s of
/// its token, and the time.
#[derive(Debug)]
pub struct Probe {
    target: Flow,
    /// The Request-URI.
    uri: String,
    /// The host name of this node in Via and Contact.
    host: HostName,
    token: u64,
    call_id: String,
    interval: Duration,
    sequence: u32,
    /// Random; generates the tag and the waits.
    seed: u64,
    open: Option<(ClientTx, Instant)>,
    next: Instant,
    health: Health,
    status: Option<u16>,
    round_trip: Option<Duration>,
}

impl Probe {
    /// Creates a probe that sends its first request within a second. Its requests carry `token`; `call_id` must be
    /// globally unique and `seed` random.
    #[must_use]
    pub fn new(
        target: Flow,
        uri: String,
        interval: Duration,
        token: u64,
        call_id: String,
        seed: u64,
        now: Instant,
    ) -> Self {
        let mut probe = Self {
            target,
            uri,
            host: HostName::default(),
            token,
            call_id,
            interval,
            sequence: 0,
            seed,
            open: None,
            next: now,
            health: Health::Unknown,
            status: None,
            round_trip: None,
        };
        probe.next = now + probe.shortened(FIRST_WITHIN, 1000);
        probe
    }

    /// Sets the host name in Via and Contact.
    #[must_use]
    pub fn with_host_name(self, host: HostName) -> Self {
        Self { host, ..self }
    }

    #[must_use]
    pub fn target(&self) -> &Flow {
        &self.target
    }

    /// The Request-URI.
    #[must_use]
    pub fn uri(&self) -> &str {
        &self.uri
    }

    #[must_use]
    pub fn interval(&self) -> Duration {
        self.interval
    }

    #[must_use]
    pub fn health(&self) -> Health {
        self.health
    }

    /// The last final status; `None` if the last request got no response.
    #[must_use]
    pub fn status(&self) -> Option<u16> {
        self.status
    }

    /// The round-trip time of the last answered request; `None` after a timeout.
    #[must_use]
    pub fn round_trip(&self) -> Option<Duration> {
        self.round_trip
    }

    /// Whether a request is waiting for its response.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.open.is_some()
    }

    /// Whether the next request would be sent now.
    #[must_use]
    pub fn is_due(&self, now: Instant) -> bool {
        self.open.is_none() && self.next <= now
    }

    /// Delays the next request, to limit the number of open requests of many probes.
    pub fn postpone(&mut self, until: Instant) {
        self.next = self.next.max(until);
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Instant {
        self.open.map_or(self.next, |(_, at)| at + RESPONSE_TIMEOUT)
    }

    /// Sends the next request, or gives up on the open one, if its time has come.
    pub fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        match self.open {
            Some((tx, at)) if at + RESPONSE_TIMEOUT <= now => {
                endpoint.release(tx, now);
                self.record_result(None, None, now);
            }
            Some(_) => {}
            None if self.next <= now => self.send_options(endpoint, now),
            None => {}
        }
    }

    /// Handles a response to one of its requests.
    pub fn handle_response(&mut self, tx: ClientTx, message: &Message, now: Instant) {
        let status = message.status();
        let asked = self.open.filter(|(open, _)| *open == tx);
        if let Some((_, at)) = asked.filter(|_| status >= 200) {
            let round_trip = now.saturating_duration_since(at);
            self.record_result(Some(status), Some(round_trip), now);
        }
    }

    /// Handles the failure of one of its requests.
    pub fn handle_failure(&mut self, tx: ClientTx, now: Instant) {
        if self.open.is_some_and(|(open, _)| open == tx) {
            self.record_result(None, None, now);
        }
    }

    /// Gives up the open request. Do not call [`Self::handle_timeout`] afterwards.
    pub fn stop(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some((tx, _)) = self.open.take() {
            endpoint.release(tx, now);
        }
    }

    /// Like [`Self::stop`], and ends the retransmissions of the open request too.
    pub fn withdraw(&mut self, endpoint: &mut Endpoint) {
        if let Some((tx, _)) = self.open.take() {
            endpoint.forget_request(tx);
        }
    }

    fn record_result(&mut self, status: Option<u16>, round_trip: Option<Duration>, now: Instant) {
        self.open = None;
        self.health = match status {
            // Any other status, even a refusal of OPTIONS, shows that the target serves requests.
            None | Some(503) => Health::Down,
            Some(_) => Health::Up,
        };
        self.status = status;
        self.round_trip = round_trip.or(self.round_trip.filter(|_| status.is_some()));
        self.next = now + self.shortened(self.interval, 100);
    }

    /// Sends a request now, without waiting for its time.
    pub fn send_options(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.sequence += 1;
        let own = contact(self.target, false, &self.host);
        let headers = [
            ("From", format!("{own};tag={:016x}", self.seed)),
            ("To", format!("<{}>", self.uri)),
            ("Call-ID", self.call_id.clone()),
            ("CSeq", format!("{} OPTIONS", self.sequence)),
            ("Contact", own),
            ("Accept", "application/sdp".to_owned()),
        ];
        let headers = headers.map(|(name, value)| (name.to_owned(), value.into_bytes()));
        let request = OutgoingRequest::new(Method::Options, self.uri.clone(), headers.into());
        let request = request.of(self.token).with_host_name(self.host.clone());
        let tx = endpoint.request(&request, self.target, now);
        self.open = Some((tx, now));
    }

    /// Shortens a duration at random, by up to this many thousandths.
    fn shortened(&mut self, time: Duration, thousandths: u64) -> Duration {
        self.seed = self
            .seed
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        // The low bits of a linear congruential generator have short periods.
        let less = (self.seed >> 33) % (thousandths + 1);
        time * u32::try_from(1000 - less).unwrap_or(1000) / 1000
    }
}
