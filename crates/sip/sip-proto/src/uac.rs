//! Outgoing calls.
//!
//! The *token* is a number chosen by the transaction user. The endpoint repeats it in the events of each request, so
//! that they can be routed back here.
//!
//! A *target* is one address that the INVITE can be sent to; targets are tried in order. An *attempt* is one INVITE
//! transaction. A challenge, a 422, or a refusal that another *form* of the INVITE may cure starts a new attempt at the
//! same target. Forms differ in their SDP offer and their optional content: see `fallbacks`.

mod event;
mod fallbacks;
mod forking;

use std::collections::VecDeque;
use std::net::IpAddr;
use std::time::{Duration, Instant};

pub use event::{Answered, Refused, RefusedBy, Silence, TriedTarget, UacEvent};
use fallbacks::Fallbacks;
pub use fallbacks::{InviteForm, OptionalContent};
pub use forking::{ForkTarget, ForkingUac};

use bytes::Bytes;

use crate::contacts::is_identity;
use crate::digest::{DigestClient, DigestRefusal, Login, add_credentials};
use crate::session_timer::{self, SessionExpires};
use crate::{
    ClientTx, Contacts, Dialog, Endpoint, Failure, Flow, HeaderName, Invitation, InvitationError,
    Message, Method, OutgoingRequest,
};

/// The most early dialogs that are tracked per call. Responses of further forks only report progress.
const MAX_EARLY: usize = 8;
/// The size of header fields and body above which a datagram may be fragmented: 1,300 octets (RFC 3261 §18.1.1), less the
/// start line and Via.
const MAX_UNFRAGMENTED: usize = 1_100;
/// How long an INVITE in fragments may stay without any response: four transmissions. A server that is merely slow must have
/// responded by then, because its answer would be hung up afterwards.
const FRAGMENTS_TIMEOUT: Duration = Duration::from_secs(4);

/// How a call handles rejections, challenges and silent targets.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UacPolicy {
    /// The credentials for challenges.
    pub login: Option<Login>,
    /// Statuses after which the next target is tried (RFC 3263 §4.3); 503 by default. Timeouts and transport errors
    /// always have this effect.
    pub failover: Vec<u16>,
    /// How long to wait for the first response before the next target is tried; 1.2 s by default, which allows for one
    /// retransmission. The last target has 64·T1. A target that did not respond is tried last for a minute.
    pub response_timeout: Duration,
    /// The maximum time until the call is answered, across all targets; 3 min by default. Then the call is cancelled.
    pub ringing: Duration,
    /// The number of redirections to follow, at most 5. 0 by default: a 3xx counts as a rejection.
    pub redirections: u8,
    /// See [`OutgoingRequest::max_forwards`].
    pub max_forwards: Option<u8>,
}

impl Default for UacPolicy {
    fn default() -> Self {
        Self {
            login: None,
            failover: vec![503],
            response_timeout: Duration::from_millis(1200),
            ringing: Duration::from_secs(180),
            redirections: 0,
            max_forwards: None,
        }
    }
}

/// An outgoing call until it is answered or refused (RFC 3261 §13.2). Handles failover between targets, challenges,
/// redirections, early dialogs, reliable provisional responses (RFC 3262) and CANCEL.
///
/// Pass it the [`Event::Response`](crate::Event::Response)s and [`Event::ClientFailed`](crate::Event::ClientFailed)s of
/// its token, and drain [`Self::poll_event`] after each method. After [`UacEvent::Answered`] or [`UacEvent::Refused`]
/// it can be dropped: the endpoint handles late responses. To drop it earlier, call [`Self::cancel`] first.
pub struct Uac {
    invitation: Invitation,
    fallbacks: Fallbacks,
    policy: UacPolicy,
    token: u64,
    features: &'static str,
    targets: VecDeque<Flow>,
    digest: Option<DigestClient>,
    sequence: u32,
    /// Random; generates cnonces.
    seed: u64,
    attempt: Option<Attempt>,
    /// The targets that were sent the INVITE, oldest first. The given targets and the limit of redirections bound the
    /// list.
    tried: Vec<TriedTarget>,
    redirections: u8,
    /// When [`UacPolicy::ringing`] has elapsed.
    ends_at: Option<Instant>,
    is_over: bool,
    events: VecDeque<UacEvent>,
}

/// An INVITE without final response.
struct Attempt {
    tx: ClientTx,
    invite: OutgoingRequest,
    flow: Flow,
    sent_at: Instant,
    has_response: bool,
    has_progress: bool,
    /// Whether the progress was 180. With 183, carriers also announce their own refusals.
    has_rung: bool,
    /// When the next target is tried, unless there is a response.
    until: Option<Instant>,
    early: Vec<EarlyDialog>,
}

/// A dialog created by a provisional response.
struct EarlyDialog {
    dialog: Dialog,
    /// The RSeq that was acknowledged last.
    rseq: Option<u32>,
    /// The transaction of the last PRACK.
    prack: Option<ClientTx>,
}

impl Uac {
    /// Creates a call; [`Self::place`] starts it. Its requests carry `token`; `seed` must be random.
    ///
    /// # Errors
    /// [`InvitationError`].
    pub fn new(
        invitation: Invitation,
        policy: UacPolicy,
        token: u64,
        seed: u64,
    ) -> Result<Self, InvitationError> {
        invitation.check()?;
        Ok(Self {
            digest: policy.login.clone().map(DigestClient::new),
            invitation,
            fallbacks: Fallbacks::default(),
            policy,
            token,
            features: "",
            targets: VecDeque::new(),
            sequence: 0,
            seed,
            attempt: None,
            tried: Vec::new(),
            redirections: 0,
            ends_at: None,
            is_over: false,
            events: VecDeque::new(),
        })
    }

    /// Appends feature parameters to the Contact of the INVITE (RFC 3840 §9), such as `;+sip.src`.
    #[must_use]
    pub fn with_features(self, features: &'static str) -> Self {
        Self { features, ..self }
    }

    /// Adds SDP offers, of which the next is sent whenever a callee refuses one with 415, 488 or 606 before it rings.
    #[must_use]
    pub fn with_further_offers(mut self, offers: Vec<Bytes>) -> Self {
        self.fallbacks.set_further_offers(offers);
        self
    }

    /// Adds content to the INVITE. If a callee refuses that before it rings, or the last target cannot be
    /// reached with it, the INVITE is sent again without it. Content that could inject a field is never sent.
    #[must_use]
    pub fn with_optional(mut self, content: OptionalContent) -> Self {
        self.fallbacks.set_optional(content, &self.invitation);
        self
    }

    /// Continues behind this CSeq number of an earlier INVITE with the same Call-ID. A server that receives both would
    /// otherwise refuse the second as a merged request (RFC 3261 §8.2.2.2).
    #[must_use]
    pub fn after_sequence(self, sequence: u32) -> Self {
        Self { sequence, ..self }
    }

    /// Sets the token of later requests.
    pub fn set_token(&mut self, token: u64) {
        self.token = token;
    }

    /// The Request-URI of the next INVITE.
    #[must_use]
    pub fn uri(&self) -> &[u8] {
        &self.invitation.uri
    }

    /// The value of From, without the tag.
    #[must_use]
    pub fn from(&self) -> &str {
        &self.invitation.from
    }

    /// Sends the INVITE to the first target; the others are used for failover. Targets that did not respond recently
    /// are tried last. Without targets, the call fails with 503.
    pub fn place(&mut self, mut targets: Vec<Flow>, endpoint: &mut Endpoint, now: Instant) {
        endpoint
            .unresponsive_targets()
            .prefer_reachable(&mut targets, now);
        self.targets = targets.into();
        self.ends_at.get_or_insert(now + self.policy.ringing);
        self.try_next(endpoint, now, |_| Refused {
            status: 503,
            message: None,
            cause: RefusedBy::Failure(Failure::Unreachable),
        });
    }

    /// Follows a redirection to this contact, whose addresses are `targets`.
    ///
    /// # Errors
    /// [`InvitationError`] if the contact is not a valid URI. Another contact can then be tried.
    pub fn redirect(
        &mut self,
        contact: &[u8],
        targets: Vec<Flow>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), InvitationError> {
        let old = std::mem::replace(&mut self.invitation.uri, contact.to_owned());
        if let Err(error) = self.invitation.check() {
            self.invitation.uri = old;
            return Err(error);
        }
        self.place(targets, endpoint, now);
        Ok(())
    }

    /// Adds the Identity fields of [`Contacts::identities`] to later INVITEs. Earlier ones stay, because the signature of a
    /// forwarding only counts together with that of the caller (RFC 8946 §4.2). With a value that could inject a field, nothing
    /// changes.
    pub fn add_identities(&mut self, mut values: Vec<Vec<u8>>) {
        let mut signed = self.invitation.clone();
        let earlier = signed.headers.iter();
        for (_, known) in earlier.filter(|(name, _)| is_identity(name.as_bytes())) {
            values.retain(|value| value != known);
        }
        let fields = values
            .into_iter()
            .map(|value| ("Identity".to_owned(), value));
        signed.headers.extend(fields);
        if signed.check().is_ok() {
            self.invitation = signed;
        }
    }

    /// Fails a redirected call instead of following the redirection.
    pub fn give_up(&mut self, message: Message) {
        self.end(Refused {
            status: message.status(),
            message: Some(message),
            cause: RefusedBy::Peer,
        });
    }

    /// Cancels the call. The CANCEL is sent as soon as RFC 3261 §9.1 allows. A 2xx that arrives nevertheless is
    /// answered with ACK and BYE.
    pub fn cancel(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.cancel_with(487, RefusedBy::Us, endpoint, now);
    }

    fn cancel_with(
        &mut self,
        status: u16,
        cause: RefusedBy,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(attempt) = self.attempt.take() {
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
            self.set_status(Some(status));
        }
        self.end(Refused {
            status,
            message: None,
            cause,
        });
    }

    /// Sends the ACK with the SDP answer, if the INVITE had no offer.
    pub fn acknowledge(
        &mut self,
        answered: &Answered,
        answer: (&'static str, Bytes),
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(attempt) = self.attempt.take() {
            let (mut ack, to) = answered.dialog.ack(answered.sequence);
            let (content_type, body) = answer;
            ack = ack.with_body(content_type, body);
            endpoint.acknowledge(attempt.tx, answered.dialog.remote_tag(), &ack, to);
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
        }
    }

    /// The early dialog with this remote tag.
    pub fn early(&mut self, remote_tag: &[u8]) -> Option<&mut Dialog> {
        let mut early = self.attempt.iter_mut().flat_map(|one| &mut one.early);
        let found = early.find(|one| one.dialog.has_remote_tag(remote_tag))?;
        Some(&mut found.dialog)
    }

    /// Whether there is an early dialog with this remote tag.
    #[must_use]
    pub fn has_early(&self, remote_tag: &[u8]) -> bool {
        let mut early = self.attempt.iter().flat_map(|attempt| &attempt.early);
        early.any(|one| one.dialog.has_remote_tag(remote_tag))
    }

    /// The next event; `None` if there are no more.
    pub fn poll_event(&mut self) -> Option<UacEvent> {
        self.events.pop_front()
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        if self.is_over {
            return None;
        }
        let until = self.attempt.as_ref().and_then(|attempt| attempt.until);
        [until, self.ends_at].into_iter().flatten().min()
    }

    /// Tries the next target if the current one does not respond, or cancels a call that was not answered in time.
    pub fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if self.poll_timeout().is_none_or(|at| at > now) {
            return;
        }
        if self.ends_at.is_some_and(|at| at <= now) {
            self.cancel_with(408, RefusedBy::NoAnswer, endpoint, now);
        } else if !self.wait_for_new_connection(endpoint, now) {
            self.handle_failure_of_attempt(Failure::Timeout, endpoint, now);
        }
    }

    /// Gives the target its whole time to respond to an INVITE that was sent again on a new connection, and returns whether
    /// any is left. The callee would otherwise ring through this target and through the next one.
    fn wait_for_new_connection(&mut self, endpoint: &Endpoint, now: Instant) -> bool {
        let Some(attempt) = &mut self.attempt else {
            return false;
        };
        attempt.until = endpoint
            .resent_at(attempt.tx)
            .map(|at| at + self.policy.response_timeout)
            .filter(|until| *until > now);
        attempt.until.is_some()
    }

    /// Handles the failure of one of its requests.
    pub fn handle_failure(
        &mut self,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if !self.is_over && self.is_current_attempt(tx) {
            self.handle_failure_of_attempt(failure, endpoint, now);
        }
    }

    fn handle_failure_of_attempt(
        &mut self,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        // The size of the optional content may be the cause: firewalls drop fragments, and servers close the connection.
        if self.targets.is_empty() && !self.has_rung() && self.fallbacks.drop_optional() {
            return self.repeat_unanswered(endpoint, now);
        }
        if let Some(attempt) = self.attempt.as_ref().filter(|one| !one.has_response) {
            endpoint.unresponsive_targets().insert(&attempt.flow, now);
        }
        self.set_status(Some(failure.status()));
        self.try_next(endpoint, now, |_| Refused {
            status: failure.status(),
            message: None,
            cause: RefusedBy::Failure(failure),
        });
    }

    /// Sets the final status of the current target.
    fn set_status(&mut self, status: Option<u16>) {
        if let Some(current) = self.tried.last_mut() {
            current.status = status;
        }
    }

    fn is_current_attempt(&self, tx: ClientTx) -> bool {
        self.attempt
            .as_ref()
            .is_some_and(|attempt| attempt.tx == tx)
    }

    /// The position of the early dialog whose last PRACK is this transaction.
    fn dialog_of_prack(&self, tx: ClientTx) -> Option<usize> {
        let early = &self.attempt.as_ref()?.early;
        early.iter().position(|one| one.prack == Some(tx))
    }

    /// Handles a response to one of its requests.
    pub fn handle_response(
        &mut self,
        tx: ClientTx,
        message: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.is_over {
            return;
        }
        if let Some(index) = self.dialog_of_prack(tx) {
            return self.handle_prack_response(index, &message, endpoint, now);
        }
        if !self.is_current_attempt(tx) {
            return;
        }
        if let Some(attempt) = &mut self.attempt {
            attempt.has_response = true;
            endpoint.unresponsive_targets().remove(&attempt.flow);
        }
        if message.status() >= 200 {
            self.set_status(Some(message.status()));
        }
        match message.status() {
            // A 100 shows that the target is alive, but says nothing about the callee.
            0..=100 => self.stop_failover(),
            101..=199 => self.handle_progress(message, flow, endpoint, now),
            200..=299 => self.handle_answer(&message, flow, endpoint, now),
            300..=399 if self.redirections < self.policy.redirections.min(5) => {
                self.redirections += 1;
                self.attempt = None;
                let contacts = Contacts::of(&message);
                self.events
                    .push_back(UacEvent::Redirected { message, contacts });
            }
            401 | 407 => self.handle_challenge(message, endpoint, now),
            422 if self.raise_interval(&message) => self.repeat(endpoint, now),
            status if self.advance_form(status) => {
                // The next INVITE may be challenged anew.
                if let Some(digest) = &mut self.digest {
                    digest.accepted();
                }
                self.repeat(endpoint, now);
            }
            403 if self.refuses_credentials(&message) => self.end(Refused {
                status: 403,
                message: Some(message),
                cause: RefusedBy::Digest(DigestRefusal::Rejected),
            }),
            status if self.policy.failover.contains(&status) => {
                self.try_next(endpoint, now, |_| Refused {
                    status,
                    message: Some(message),
                    cause: RefusedBy::Peer,
                });
            }
            _ => self.give_up(message),
        }
    }

    /// Sends the INVITE to the same target again.
    fn repeat(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(attempt) = self.attempt.take() {
            self.invite(attempt.flow, endpoint, now);
        }
    }

    /// Gives up an INVITE without a final response, and sends it again in its current form.
    fn repeat_unanswered(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(attempt) = &self.attempt {
            endpoint.stop_retransmissions(attempt.tx);
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
        }
        self.repeat(endpoint, now);
    }

    /// Switches to the next form of the INVITE after a refusal, and returns whether it did. It does not if the callee
    /// has rung, or if the status leads to a further target, which gets the current form first.
    fn advance_form(&mut self, status: u16) -> bool {
        let has_next_target = self.policy.failover.contains(&status) && !self.targets.is_empty();
        !has_next_target && !self.has_rung() && self.fallbacks.advance(status)
    }

    fn has_rung(&self) -> bool {
        self.attempt.as_ref().is_some_and(|one| one.has_rung)
    }

    fn has_progress(&self) -> bool {
        self.attempt.as_ref().is_some_and(|one| one.has_progress)
    }

    /// Whether a 403 answers our credentials, as FreeSWITCH's does for a wrong password. With `Reason` it has another cause.
    fn refuses_credentials(&self, forbidden: &Message) -> bool {
        let fields = self.attempt.iter().flat_map(|one| &one.invite.headers);
        let mut names = fields.map(|(name, _)| HeaderName::of(name.as_bytes()));
        let has_credentials = names.any(|name| {
            matches!(
                name,
                HeaderName::Authorization | HeaderName::ProxyAuthorization
            )
        });
        has_credentials && !self.has_progress() && forbidden.header(HeaderName::Reason).is_none()
    }

    /// The target has responded: wait for its final response before trying another target.
    fn stop_failover(&mut self) {
        if let Some(attempt) = &mut self.attempt {
            attempt.until = None;
        }
    }

    fn handle_progress(
        &mut self,
        message: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.stop_failover();
        let Some(attempt) = &mut self.attempt else {
            return;
        };
        attempt.has_progress = true;
        attempt.has_rung |= message.status() == 180;
        let to = message.to().ok();
        let tag = to.and_then(|to| to.tag()).unwrap_or_default().to_vec();
        let known = attempt
            .early
            .iter()
            .position(|one| one.dialog.has_remote_tag(&tag));
        let index = match known {
            Some(index) => Some(index),
            // Only a response with a tag in To creates an early dialog (RFC 3261 §12.1).
            None if tag.is_empty() || attempt.early.len() >= MAX_EARLY => None,
            None => Dialog::uac(&attempt.invite, &message, flow)
                .ok()
                .map(|dialog| dialog.with_refused_networks(endpoint.refused_networks()))
                .map(|mut dialog| {
                    dialog.follow_hop_among(addresses(&self.tried, &self.targets));
                    attempt.early.push(EarlyDialog {
                        dialog,
                        rseq: None,
                        prack: None,
                    });
                    attempt.early.len() - 1
                }),
        };
        // Without a tag it cannot be acknowledged, but it still shows that the callee rings.
        if let Some(rseq) = required_rseq(&message).filter(|_| !tag.is_empty()) {
            let Some(index) = index else { return };
            let early = &mut attempt.early[index];
            // RFC 3262 §4: ignore retransmissions, and responses that arrive out of order.
            if early.rseq.is_some_and(|last| rseq != last.wrapping_add(1)) {
                return;
            }
            early.rseq = Some(rseq);
            // The callee has accepted the INVITE and every earlier PRACK, so this one may be challenged anew.
            if let Some(digest) = &mut self.digest {
                digest.accepted();
            }
            self.send_prack(index, endpoint, now);
        }
        self.events.push_back(UacEvent::Progress(message));
    }

    /// Acknowledges the last reliable response of the early dialog at this position.
    fn send_prack(&mut self, index: usize, endpoint: &mut Endpoint, now: Instant) {
        let Some(attempt) = &mut self.attempt else {
            return;
        };
        let early = &mut attempt.early[index];
        let Some(rseq) = early.rseq else { return };
        let rack = format!("{rseq} {} INVITE", attempt.invite.sequence());
        let (prack, to) = early.dialog.request(Method::Prack, &[("RAck", &rack)]);
        let uri = prack.uri.clone();
        let mut prack = prack.of(self.token);
        add_credentials(self.digest.as_mut(), &mut prack, &uri);
        early.prack = Some(endpoint.request(&prack, to, now));
    }

    /// Repeats a challenged PRACK with credentials (RFC 3262 §9). After any other failure the call rings on, and the callee
    /// decides whether it rejects the INVITE (RFC 3262 §3).
    fn handle_prack_response(
        &mut self,
        index: usize,
        response: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        // On a copy, because a refusal forgets the realm, whose credentials the BYE may still need.
        if matches!(response.status(), 401 | 407)
            && let Some(mut digest) = self.digest.clone()
            && digest.take_challenge(response, self.next_cnonce()).is_ok()
        {
            self.digest = Some(digest);
            self.send_prack(index, endpoint, now);
        }
    }

    fn next_cnonce(&mut self) -> u64 {
        self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        self.seed
    }

    fn handle_answer(
        &mut self,
        message: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(mut attempt) = self.attempt.take() else {
            return;
        };
        let sequence = attempt.invite.sequence();
        let to = message.to().ok();
        let tag = to.and_then(|to| to.tag()).unwrap_or_default();
        let early = attempt
            .early
            .iter()
            .position(|one| one.dialog.has_remote_tag(tag));
        let dialog = match early.map(|index| attempt.early.swap_remove(index).dialog) {
            // The early dialog continues, because its CSeq numbers may have advanced by PRACK or UPDATE.
            Some(mut dialog) => {
                dialog.confirm(message);
                dialog.follow_connection(flow);
                Ok(dialog)
            }
            None => Dialog::uac(&attempt.invite, message, flow)
                .map(|dialog| dialog.with_refused_networks(endpoint.refused_networks())),
        };
        let Ok(mut dialog) = dialog else {
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
            return self.end(Refused {
                status: message.status(),
                message: Some(message.clone()),
                cause: RefusedBy::BrokenAnswer,
            });
        };
        dialog.follow_hop_among(addresses(&self.tried, &self.targets));
        if attempt.invite.body.is_some() {
            let (ack, to) = dialog.ack(sequence);
            endpoint.acknowledge(attempt.tx, dialog.remote_tag(), &ack, to);
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
        }
        if let Some(digest) = &mut self.digest {
            digest.accepted();
        }
        self.is_over = true;
        self.events.push_back(UacEvent::Answered(Box::new(Answered {
            message: message.clone(),
            dialog,
            flow,
            tx: attempt.tx,
            sequence,
            digest: self.digest.clone(),
        })));
        // The ACK must carry our SDP answer, so `acknowledge` still needs the attempt.
        if self.invitation.body.is_none() {
            self.attempt = Some(attempt);
        }
    }

    fn handle_challenge(&mut self, message: Message, endpoint: &mut Endpoint, now: Instant) {
        let cnonce = self.next_cnonce();
        let outcome = match &mut self.digest {
            None => Err(DigestRefusal::NoLogin),
            Some(digest) => digest.take_challenge(&message, cnonce),
        };
        match (outcome, self.attempt.take()) {
            (Ok(()), Some(attempt)) => self.invite(attempt.flow, endpoint, now),
            (Ok(()), None) => {}
            (Err(refusal), _) => self.end(Refused {
                status: message.status(),
                message: Some(message),
                cause: RefusedBy::Digest(refusal),
            }),
        }
    }

    /// Raises the session interval to the Min-SE of a 422 (RFC 4028 §7.3). Returns `false` if that is not longer than
    /// before.
    fn raise_interval(&mut self, refusal: &Message) -> bool {
        let headers = &mut self.invitation.headers;
        let least = session_timer::min_se(refusal);
        let mut session_expires = headers
            .iter_mut()
            .filter(|(name, _)| name.eq_ignore_ascii_case("Session-Expires"));
        let Some((_, value)) = session_expires.next() else {
            return false;
        };
        let Ok(asked) = SessionExpires::parse(value) else {
            return false;
        };
        if least <= asked.interval_s || least > session_timer::MAX_SE_S {
            return false;
        }
        let raised = SessionExpires {
            interval_s: least,
            ..asked
        };
        *value = raised.value().into();
        headers.retain(|(name, _)| !name.eq_ignore_ascii_case("Min-SE"));
        headers.push(("Min-SE".to_owned(), least.to_string().into()));
        true
    }

    /// Tries the next target. Fails with `refused` if there is none, or if the call has already rung at the current
    /// one.
    fn try_next(
        &mut self,
        endpoint: &mut Endpoint,
        now: Instant,
        refused: impl FnOnce(&Self) -> Refused,
    ) {
        let has_progress = self.has_progress();
        if let Some(attempt) = self.attempt.take() {
            endpoint.stop_retransmissions(attempt.tx);
            endpoint.release_call(attempt.tx, self.digest.as_ref(), now);
        }
        match self.targets.pop_front().filter(|_| !has_progress) {
            Some(flow) => {
                self.tried.push(TriedTarget {
                    peer: flow.peer,
                    started: now,
                    status: None,
                });
                self.invite(flow, endpoint, now);
            }
            None => {
                let refused = refused(self);
                self.end(refused);
            }
        }
    }

    fn invite(&mut self, flow: Flow, endpoint: &mut Endpoint, now: Instant) {
        // Each attempt is a new transaction, and one with credentials needs a higher number (RFC 3261 §22.2).
        self.sequence += 1;
        self.set_status(None);
        let mut invite = self.fallbacks.apply(&self.invitation).invite(
            self.sequence,
            flow,
            self.token,
            self.features,
        );
        invite.max_forwards = self.policy.max_forwards;
        let uri = invite.uri.clone();
        add_credentials(self.digest.as_mut(), &mut invite, &uri);
        let tx = endpoint.request(&invite, flow, now);
        // The last target gets the whole timeout of its transaction, unless the INVITE may be fragmented and can be
        // sent again without its optional content.
        let timeout = if !self.targets.is_empty() {
            Some(self.policy.response_timeout)
        } else {
            (self.fallbacks.has_optional() && is_fragmented(&invite, flow))
                .then_some(FRAGMENTS_TIMEOUT)
        };
        self.attempt = Some(Attempt {
            tx,
            invite,
            flow,
            sent_at: now,
            has_response: false,
            has_progress: false,
            has_rung: false,
            until: timeout.map(|timeout| now + timeout),
            early: Vec::new(),
        });
    }

    fn end(&mut self, refused: Refused) {
        self.attempt = None;
        if !std::mem::replace(&mut self.is_over, true) {
            self.events.push_back(UacEvent::Refused(refused));
        }
    }
}

/// The addresses of all targets of a call. Its Contact and its routes may lead to any of them.
fn addresses(tried: &[TriedTarget], further: &VecDeque<Flow>) -> impl Iterator<Item = IpAddr> {
    let tried = tried.iter().map(|target| target.peer.ip());
    tried.chain(further.iter().map(|flow| flow.peer.ip()))
}

fn is_fragmented(invite: &OutgoingRequest, flow: Flow) -> bool {
    let fields = invite
        .headers
        .iter()
        .map(|(name, value)| name.len() + value.len());
    let body = invite.body.iter().map(|(_, body)| body.len());
    !flow.transport.is_reliable() && fields.chain(body).sum::<usize>() > MAX_UNFRAGMENTED
}

/// The RSeq of a reliable provisional response, which must be acknowledged (RFC 3262 §4).
fn required_rseq(message: &Message) -> Option<u32> {
    let is_required = message
        .list(HeaderName::Require)
        .any(|tag| tag.eq_ignore_ascii_case(b"100rel"));
    let rseq = message.header_by_text(b"RSeq").filter(|_| is_required)?;
    crate::cursor::number(rseq)
}
