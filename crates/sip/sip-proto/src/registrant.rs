//! Registers this node at a registrar (RFC 3261 §10.2).
//!
//! The *token* is a number chosen by the transaction user. The endpoint repeats it in the events of each request, so
//! that they can be routed back here.
//!
//! A *target* is one address of the registrar. In a *take-over*, this node replaces the Contacts that other nodes have
//! registered for the same account.

mod take_over;

use std::time::{Duration, Instant};

use self::take_over::TakeOver;
use crate::cursor::number;
use crate::dialog::contact_of;
use crate::digest::{DigestClient, Login, add_credentials};
use crate::{
    ClientTx, Endpoint, Flow, HeaderName, HostName, Message, Method, NameAddr, OutgoingRequest, Uri,
};

/// How long to wait for a response from one target.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// The wait after the first failure. Each further failure doubles it.
const FIRST_WAIT: Duration = Duration::from_secs(2);
/// The longest wait after a temporary failure, and the shortest one after a rejection.
const MAX_WAIT: Duration = Duration::from_secs(300);
/// The longest `Retry-After` that is respected, in seconds.
const MAX_RETRY_AFTER_S: u32 = 3600;
/// The longest `Min-Expires` that is accepted, in seconds: a day.
const MAX_EXPIRES_S: u32 = 86_400;

/// The most entries of a Service-Route that are used.
const MAX_SERVICE_ROUTE: usize = 8;

/// A registration to create, and its registrar.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Binding {
    /// The Request-URI: the registrar's domain as a SIP URI without user.
    pub registrar: String,
    /// The address-of-record as a SIP URI, used in To and From.
    pub record: String,
    /// The user part of our Contact.
    pub user: String,
    /// The value of the parameter `line` in our Contact, which tells apart the calls of bindings with the same user. It must
    /// need no escapes. Empty for no parameter.
    pub line: String,
    /// The requested duration in seconds. The registrar may grant less.
    pub expires_s: u32,
    /// The credentials for challenges.
    pub login: Option<Login>,
    /// The host name of this node in Via and Contact.
    pub host: HostName,
}

impl Binding {
    fn contact(&self, flow: Flow) -> String {
        let contact = contact_of(&self.user, flow, false, &self.host);
        if self.line.is_empty() {
            return contact;
        }
        format!("{};line={}>", contact.trim_end_matches('>'), self.line)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RegistrationState {
    /// No attempt has succeeded or failed yet.
    Trying,
    /// Granted and not expired.
    Registered,
    /// Not registered, or expired. Attempts continue.
    Failed,
    /// The removal has been sent.
    Removing,
    /// Removed, or the removal failed. Nothing more is sent.
    Removed,
}

/// Creates, refreshes and removes one registration. Refreshes are sent after four fifths of the granted time.
///
/// Pass it the [`Event::Response`](crate::Event::Response)s and [`Event::ClientFailed`](crate::Event::ClientFailed)s of
/// its token, and the time. If a target does not respond or answers with 408 or 5xx, the next one is tried. After the
/// last one there is a wait of up to five minutes.
#[derive(Debug)]
pub struct Registrant {
    binding: Binding,
    token: u64,
    call_id: String,
    tag: String,
    targets: Vec<Flow>,
    /// The index of the current target.
    at: usize,
    digest: Option<DigestClient>,
    sequence: u32,
    /// The requested duration; raised by a 423.
    expires_s: u32,
    /// Random; generates cnonces, the tag and the waits.
    seed: u64,
    open: Option<Open>,
    state: RegistrationState,
    status: Option<u16>,
    /// When the registration expires.
    until: Option<Instant>,
    /// The Service-Route (RFC 3608) of the last successful registration.
    service_route: Vec<Vec<u8>>,
    failures: u32,
    /// When the next REGISTER is due.
    next: Option<Instant>,
    /// `None` once this node's Contact has replaced those of other nodes.
    take_over: Option<TakeOver>,
}

/// The REGISTER that waits for its final response.
#[derive(Debug)]
struct Open {
    tx: ClientTx,
    flow: Flow,
    gives_up_at: Instant,
}

impl Registrant {
    /// Creates a registration, which starts once it has targets. Its requests carry `token`; `call_id` must be globally
    /// unique and `seed` random.
    #[must_use]
    pub fn new(binding: Binding, token: u64, call_id: String, seed: u64) -> Self {
        Self {
            digest: binding.login.clone().map(DigestClient::new),
            expires_s: binding.expires_s,
            binding,
            token,
            call_id,
            tag: format!("{seed:016x}"),
            targets: Vec::new(),
            at: 0,
            sequence: 0,
            seed,
            open: None,
            state: RegistrationState::Trying,
            status: None,
            until: None,
            service_route: Vec::new(),
            failures: 0,
            next: None,
            take_over: None,
        }
    }

    #[must_use]
    pub fn binding(&self) -> &Binding {
        &self.binding
    }

    #[must_use]
    pub fn state(&self, now: Instant) -> RegistrationState {
        let is_over = self.until.is_some_and(|until| until <= now);
        if self.state == RegistrationState::Registered && is_over {
            return RegistrationState::Failed;
        }
        self.state
    }

    /// The last final status; `None` if the last request got no response.
    #[must_use]
    pub fn status(&self) -> Option<u16> {
        self.status
    }

    /// When the registration expires; `None` if there is none.
    #[must_use]
    pub fn until(&self) -> Option<Instant> {
        self.until
    }

    /// Consecutive failures since the last success.
    #[must_use]
    pub fn failures(&self) -> u32 {
        self.failures
    }

    #[must_use]
    pub fn targets(&self) -> &[Flow] {
        &self.targets
    }

    /// The address with which this node is registered, and the values of Route for requests of the registered user (RFC 3608
    /// §6.1). `None` without a registration.
    #[must_use]
    pub fn registered_route(&self, now: Instant) -> Option<(&Flow, &[Vec<u8>])> {
        let is_registered = self.state(now) == RegistrationState::Registered;
        let target = self.targets.get(self.at).filter(|_| is_registered)?;
        Some((target, &self.service_route))
    }

    /// Sets the addresses of the registrar, most preferred first. The current target stays in use if it is still among
    /// them.
    pub fn set_targets(&mut self, targets: Vec<Flow>, now: Instant) {
        let current = self.targets.get(self.at).copied();
        let kept =
            current.and_then(|flow| targets.iter().position(|target| is_same(target, &flow)));
        let had_none = self.targets.is_empty();
        self.at = kept.unwrap_or(0);
        self.targets = targets;
        let is_lost = had_none || (kept.is_none() && self.open.is_none());
        if is_lost && !self.targets.is_empty() && !self.is_ending() {
            self.next = Some(now);
        }
    }

    /// This node's Contact, without `expires`; `None` without a target.
    #[must_use]
    pub fn contact(&self) -> Option<String> {
        let flow = *self.targets.get(self.at)?;
        Some(self.binding.contact(flow))
    }

    /// Registers at once, and removes the `former` Contacts of other nodes in the same request (RFC 3261 §10.2.2). So a
    /// registrar that allows one Contact always has one. The state is `Trying` until the outcome.
    pub fn take_over(&mut self, former: Vec<String>, endpoint: &mut Endpoint, now: Instant) {
        if self.is_ending() {
            return;
        }
        self.release_open(endpoint, now);
        self.take_over = Some(TakeOver::new(former));
        self.state = RegistrationState::Trying;
        self.until = None;
        self.next = Some(now);
    }

    /// Ends without a request, because another node has replaced this one's Contact. At a registrar that keeps one
    /// Contact for each account, a removal could remove the new one.
    pub fn abandon(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.release_open(endpoint, now);
        self.state = RegistrationState::Removed;
        self.until = None;
        self.next = None;
    }

    /// Removes the registration from the registrar.
    pub fn remove(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if self.is_ending() {
            return;
        }
        // A pending REGISTER may have succeeded, although its response has not arrived.
        let may_be_there = self.until.is_some() || self.open.is_some();
        self.release_open(endpoint, now);
        self.next = None;
        self.take_over = None;
        self.state = RegistrationState::Removing;
        if may_be_there && !self.targets.is_empty() {
            self.send(endpoint, now);
        } else {
            self.state = RegistrationState::Removed;
        }
    }

    fn is_ending(&self) -> bool {
        use RegistrationState::{Failed, Registered, Removed, Removing, Trying};
        match self.state {
            Removing | Removed => true,
            Trying | Registered | Failed => false,
        }
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        let gives_up_at = self.open.as_ref().map(|open| open.gives_up_at);
        [gives_up_at, self.next].into_iter().flatten().min()
    }

    /// Handles all deadlines that have passed.
    pub fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let is_late = |open: &Open| open.gives_up_at <= now;
        if self.open.as_ref().is_some_and(is_late) {
            self.release_open(endpoint, now);
            self.status = None;
            return self.target_failed(endpoint, now);
        }
        if self.open.is_none() && self.next.is_some_and(|at| at <= now) {
            self.next = None;
            self.send(endpoint, now);
        }
    }

    /// Handles the failure of one of its requests.
    pub fn handle_failure(&mut self, tx: ClientTx, endpoint: &mut Endpoint, now: Instant) {
        if self.open.take_if(|open| open.tx == tx).is_some() {
            self.status = None;
            self.target_failed(endpoint, now);
        }
    }

    /// Handles a response to one of its requests.
    pub fn handle_response(
        &mut self,
        tx: ClientTx,
        message: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let status = message.status();
        if status < 200 {
            return;
        }
        let Some(open) = self.open.take_if(|open| open.tx == tx) else {
            return;
        };
        self.status = Some(status);
        if self.continue_take_over(message, now) {
            return;
        }
        match status {
            200..=299 => self.handle_success(message, &open.flow, now),
            401 | 407 if self.answer_challenge(message) => self.send(endpoint, now),
            423 if self.adopt_min_expires(message) => self.send(endpoint, now),
            408 | 500..=599 => {
                let at_least = retry_after(message);
                self.target_failed(endpoint, now);
                self.wait_at_least(at_least, now);
            }
            // The registrar has rejected the request itself. Neither another target nor a quick retry would change
            // that.
            _ => {
                let at_least = retry_after(message).max(MAX_WAIT);
                self.record_failure(now);
                self.wait_at_least(at_least, now);
            }
        }
    }

    /// Returns whether the response calls for another request of a take-over, which is then scheduled.
    fn continue_take_over(&mut self, message: &Message, now: Instant) -> bool {
        let status = message.status();
        let is_answer = matches!(status, 200..=499) && !matches!(status, 401 | 407 | 408 | 423);
        let Some(take_over) = self.take_over.as_mut().filter(|_| is_answer) else {
            return false;
        };
        let Some(wait) = take_over.handle_answer(message) else {
            return false;
        };
        // Each request may be challenged anew.
        if let Some(digest) = &mut self.digest {
            digest.accepted();
        }
        self.next = Some(now + wait);
        true
    }

    fn answer_challenge(&mut self, message: &Message) -> bool {
        let cnonce = self.random();
        let digest = self.digest.as_mut();
        digest.is_some_and(|digest| digest.take_challenge(message, cnonce).is_ok())
    }

    /// Adopts the `Min-Expires` of a 423 (RFC 3261 §10.2.8). Returns `false` unless the value is higher than before,
    /// which prevents a loop.
    fn adopt_min_expires(&mut self, message: &Message) -> bool {
        let least = message.header_by_text(b"Min-Expires");
        let least = least.and_then(|value| number(value.trim_ascii()));
        let raised = least.filter(|least| {
            *least > self.expires_s && *least <= MAX_EXPIRES_S && !self.is_ending()
        });
        self.expires_s = raised.unwrap_or(self.expires_s);
        raised.is_some()
    }

    fn handle_success(&mut self, message: &Message, flow: &Flow, now: Instant) {
        if let Some(digest) = &mut self.digest {
            digest.accepted();
        }
        if self.is_ending() {
            self.until = None;
            self.state = RegistrationState::Removed;
            return;
        }
        let granted_s = self.granted_s(message, flow);
        if granted_s == 0 {
            self.until = None;
            return self.record_failure(now);
        }
        self.state = RegistrationState::Registered;
        self.service_route = service_route(message);
        self.failures = 0;
        self.take_over = None;
        self.until = Some(now + Duration::from_secs(granted_s.into()));
        // Four fifths of the time, which leaves the rest for retries.
        self.next = Some(now + Duration::from_millis(u64::from(granted_s) * 800));
    }

    /// The granted duration: from our Contact in the response, else from Expires, else as requested (RFC 3261 §10.2.4).
    fn granted_s(&self, message: &Message, flow: &Flow) -> u32 {
        let seconds = |value: &[u8]| number(value.trim_ascii());
        let expires = message.list(HeaderName::Contact).find_map(|value| {
            let contact = NameAddr::parse(value).ok()?;
            let expires = contact.param(b"expires").flatten();
            self.is_ours(contact.uri(), flow).then_some(expires)?
        });
        let expires = expires.or_else(|| message.header_by_text(b"Expires"));
        let granted = expires.and_then(seconds).unwrap_or(self.expires_s);
        granted.min(MAX_EXPIRES_S)
    }

    fn is_ours(&self, uri: Uri<'_>, flow: &Flow) -> bool {
        let port = uri.port().unwrap_or(flow.transport.default_port());
        uri.user_decoded() == self.binding.user
            && (uri.ip() == Some(flow.advertised.ip()) || self.binding.host.is(uri.host()))
            && port == flow.advertised.port()
    }

    /// Tries the next target, or waits after the last one.
    fn target_failed(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.at += 1;
        if self.at < self.targets.len() {
            return self.send(endpoint, now);
        }
        self.at = 0;
        self.record_failure(now);
    }

    fn record_failure(&mut self, now: Instant) {
        if self.is_ending() {
            self.state = RegistrationState::Removed;
            self.until = None;
            return;
        }
        // The limit of challenges holds for one attempt. Otherwise an account that was suspended for a while would never
        // register again.
        self.digest = self.binding.login.clone().map(DigestClient::new);
        self.failures = self.failures.saturating_add(1);
        if self.until.is_none_or(|until| until <= now) {
            self.until = None;
            self.state = RegistrationState::Failed;
        }
        // The exponent is bounded, so that the shift cannot overflow.
        let doubled = FIRST_WAIT.saturating_mul(1 << (self.failures - 1).min(16));
        let longest = doubled.min(MAX_WAIT);
        // Between half of the wait and all of it, so that registrations that failed together do not retry together.
        let part = u32::try_from(500 + self.random() % 501).unwrap_or(1000);
        let wait = longest * part / 1000;
        self.next = Some(now + wait);
    }

    fn wait_at_least(&mut self, least: Duration, now: Instant) {
        if self.open.is_none() && !self.is_ending() {
            self.next = self.next.map(|next| next.max(now + least));
        }
    }

    /// Gives up the open request.
    fn release_open(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(open) = self.open.take() {
            endpoint.release(open.tx, now);
        }
    }

    fn send(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let Some(flow) = self.targets.get(self.at).copied() else {
            return;
        };
        self.sequence += 1;
        // An expiry of 0 removes the binding (RFC 3261 §10.2.2).
        let expires_s = if self.is_ending() { 0 } else { self.expires_s };
        let Binding {
            registrar,
            record,
            host,
            ..
        } = &self.binding;
        let contact = self.binding.contact(flow);
        let (contacts, expires_s) = match &mut self.take_over {
            Some(take_over) => take_over.next_request(&contact, expires_s),
            None => (vec![format!("{contact};expires={expires_s}")], expires_s),
        };
        let headers = [
            ("From", format!("<{record}>;tag={}", self.tag)),
            ("To", format!("<{record}>")),
            ("Call-ID", self.call_id.clone()),
            ("CSeq", format!("{} REGISTER", self.sequence)),
            ("Expires", expires_s.to_string()),
            // Allows proxies on the path to the registrar to stay on it (RFC 3327 §5.1).
            ("Supported", "path".to_owned()),
        ];
        let contacts = contacts.into_iter().map(|contact| ("Contact", contact));
        let headers = headers
            .into_iter()
            .chain(contacts)
            .map(|(name, value)| (name.to_owned(), value.into_bytes()));
        let request = OutgoingRequest::new(Method::Register, registrar.clone(), headers.collect());
        let mut request = request.of(self.token).with_host_name(host.clone());
        let uri = request.uri.clone();
        add_credentials(self.digest.as_mut(), &mut request, &uri);
        let tx = endpoint.request(&request, flow, now);
        self.open = Some(Open {
            tx,
            flow,
            gives_up_at: now + RESPONSE_TIMEOUT,
        });
    }

    fn random(&mut self) -> u64 {
        self.seed = self
            .seed
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        // The low bits of a linear congruential generator have short periods.
        self.seed >> 33
    }
}

/// The valid entries of Service-Route, in their order (RFC 3608 §5).
fn service_route(response: &Message) -> Vec<Vec<u8>> {
    let fields = response.all_headers();
    fields
        .filter(|(name, _)| name.eq_ignore_ascii_case(b"Service-Route"))
        .flat_map(|(_, value)| NameAddr::list(value).flatten())
        .filter(|entry| entry.uri().is_sip())
        .map(|entry| [b"<", &*entry.uri().as_target(), b">"].concat())
        .filter(|value| !value.iter().any(u8::is_ascii_control))
        .take(MAX_SERVICE_ROUTE)
        .collect()
}

fn is_same(one: &Flow, other: &Flow) -> bool {
    (one.transport, one.peer, one.name) == (other.transport, other.peer, other.name)
}

/// The `Retry-After` of a response; zero if there is none.
pub(crate) fn retry_after(message: &Message) -> Duration {
    let value = message.header_by_text(b"Retry-After").unwrap_or_default();
    let digits = value.split(|octet| !octet.is_ascii_digit()).next();
    let seconds = digits.and_then(number).unwrap_or_default();
    Duration::from_secs(seconds.min(MAX_RETRY_AFTER_S).into())
}
