//! BYEs that wait for their responses. Their calls are over already, or go on with another peer.
//!
//! Each BYE is found by its *token*, the `u64` that the SIP stack returns with its response. Besides answering
//! challenges, a BYE may be sent anew in two ways:
//!
//! - A BYE to a registered phone *follows* the phone: it is sent again when the phone registers over a new flow.
//! - A BYE to a peer that has acknowledged the call is *repeated* with a higher CSeq after a timeout or a 500. A
//!   *standby*, a gateway that has tried to take the call over, may have used the lower ones.
//!
//! If a BYE does not get through, the record of its call gets the notice `bye-undelivered`.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_dispatch::carrier_paths::Suspicion;
use tandem_model::{CallId, ReasonCode};
use tandem_sip_io::Locals;
use tandem_sip_proto::digest::Login;
use tandem_sip_proto::{ClientTx, Dialog, DialogClient, DialogRequest, Endpoint, Failure, Message};
use tokio::sync::oneshot;
use tracing::Span;

use crate::login::CallSource;
use crate::phone_route::PhoneRoute;
use crate::saved_call::SKIPPED_REQUESTS;
use crate::services::Services;
use crate::token::Token;
use crate::trunks::path_probes::unanswered;

/// Maximum number of pending BYEs. Further ones are sent, too, but challenges to them are not answered.
const MAX_PENDING: usize = 16_384;

/// How long a BYE waits for its phone to register again: timer F (RFC 3261 §17.1.2.2).
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(32);
/// How often such a BYE looks for a new binding.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(250);
/// How often a BYE is sent anew after timer F. With three, it outlasts an outage of two minutes.
const MAX_REPETITIONS: u8 = 3;
/// How far a repeated BYE raises its CSeq. It is more than the standbys of a call can use up in failed take-overs
/// within `max_outage`.
pub(crate) const MAX_SKIPPED_REQUESTS: u32 = 256 * SKIPPED_REQUESTS;

/// The parts of a call that its BYE keeps.
pub(crate) struct PendingBye {
    call: CallId,
    dialog: Dialog,
    requests: DialogClient,
    origin: Option<CallSource>,
    /// Present if the peer is the phone of an account.
    follower: Option<Box<Follower>>,
    /// Present if the peer has acknowledged the call, and so has no forged address.
    repeater: Option<Box<Repeater>>,
    /// The id of the call's saved copy. If this process fails, another one sends the BYE from that copy.
    copy: Option<CallId>,
    /// Ends with the response.
    _span: Span,
}

/// Repeats a BYE over the new flow of a phone that was between two connections when its call ended.
struct Follower {
    route: PhoneRoute,
    bye: DialogRequest,
    until: Instant,
    /// Whether the last BYE has failed, so that no response is to come.
    has_failed: bool,
}

/// Repeats a BYE that has not ended its dialog. A carrier without session timers would charge for the call for hours.
struct Repeater {
    bye: DialogRequest,
    repetitions: u8,
}

impl PendingBye {
    pub(crate) fn new(
        call: CallId,
        dialog: Dialog,
        requests: DialogClient,
        origin: Option<CallSource>,
        span: Span,
    ) -> Self {
        Self {
            call,
            dialog,
            requests,
            origin,
            follower: None,
            repeater: None,
            copy: None,
            _span: span,
        }
    }

    /// Has this BYE sent again if the phone registers over another flow before it has responded.
    pub(crate) fn follow(&mut self, route: PhoneRoute, bye: DialogRequest, now: Instant) {
        self.follower = Some(Box::new(Follower {
            route,
            bye,
            until: now + FOLLOW_TIMEOUT,
            has_failed: false,
        }));
    }

    /// Has this BYE sent again if it times out, or is refused as out of order.
    pub(crate) fn insist(&mut self, bye: DialogRequest) {
        self.repeater = Some(Box::new(Repeater {
            bye,
            repetitions: 0,
        }));
    }

    /// Has this BYE remove its copy when it is answered or given up.
    pub(crate) fn set_copy(&mut self, copy: Option<CallId>) {
        self.copy = copy;
    }

    fn end(self, services: &Services) {
        if let Some(copy) = &self.copy {
            services.replication.copies().end_bye(copy);
        }
    }

    fn report_undelivered(&self, services: &Services) {
        // A caller that has never confirmed its call may not exist.
        if self.repeater.is_some() {
            // The record is live until the call's media leg has closed.
            services.notice(&self.call, ReasonCode::ByeUndelivered);
            let calls = services.plane.calls();
            calls.notice_after_end(&self.call, ReasonCode::ByeUndelivered);
        }
    }

    /// Whether the first attempt is still unanswered. A shutdown waits only for that.
    fn awaits_response(&self) -> bool {
        let has_failed = self.follower.as_ref().is_some_and(|one| one.has_failed);
        let is_repeated = self
            .repeater
            .as_ref()
            .is_some_and(|one| one.repetitions > 0);
        !has_failed && !is_repeated
    }

    /// Sends the BYE above the CSeq numbers that standbys may have used (RFC 3261 §12.2.2). Returns whether it was sent.
    fn repeat_ahead(&mut self, endpoint: &mut Endpoint, now: Instant) -> bool {
        let repeater = self.repeater.as_mut();
        let Some(repeater) = repeater.filter(|one| one.repetitions < MAX_REPETITIONS) else {
            return false;
        };
        tracing::debug!(call = %self.call, "a BYE is sent again");
        repeater.repetitions += 1;
        self.dialog.skip(MAX_SKIPPED_REQUESTS);
        let bye = repeater.bye.clone();
        let sent = self.requests.ask(&mut self.dialog, bye, endpoint, now);
        sent.is_ok()
    }

    /// Looks for a new flow of the phone. Returns `false` when the BYE is given up.
    fn keep_following(&mut self, endpoint: &mut Endpoint, now: Instant) -> bool {
        let Some(follower) = &mut self.follower else {
            return true;
        };
        if now >= follower.until {
            return false;
        }
        // The look-up keeps the bindings current, now that the call has ended.
        if !follower.route.is_looking_up()
            && follower.route.follow(&mut self.dialog, follower.has_failed)
        {
            self.repeat(endpoint, now);
        }
        true
    }

    fn repeat(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(follower) = &mut self.follower {
            let sent = self
                .requests
                .ask(&mut self.dialog, follower.bye.clone(), endpoint, now);
            follower.has_failed = sent.is_err();
        }
    }
}

/// All pending BYEs, by their tokens.
pub(crate) struct PendingByes {
    services: Services,
    by_token: HashMap<u64, PendingBye, RandomState>,
    count: u32,
    /// When the BYEs that follow their phones are examined next; `None` without any.
    follows_at: Option<Instant>,
    /// Notified when no BYE is pending any more.
    waiters: Vec<oneshot::Sender<()>>,
}

impl PendingByes {
    pub(crate) fn new(services: Services) -> Self {
        Self {
            services,
            by_token: HashMap::default(),
            count: 0,
            follows_at: None,
            waiters: Vec::new(),
        }
    }

    /// Notifies the waiter when no BYE is pending any more.
    pub(crate) fn notify_when_done(&mut self, waiter: oneshot::Sender<()>) {
        self.waiters.push(waiter);
        self.notify_waiters();
    }

    /// Whether a BYE of this call still waits for its response.
    pub(crate) fn is_pending(&self, call: &CallId) -> bool {
        self.by_token.values().any(|pending| pending.call == *call)
    }

    fn remove(&mut self, token: u64) {
        if let Some(pending) = self.by_token.remove(&token) {
            pending.end(&self.services);
        }
        self.notify_waiters();
    }

    fn notify_waiters(&mut self) {
        if !self.waiters.is_empty() && !self.by_token.values().any(PendingBye::awaits_response) {
            for waiter in self.waiters.drain(..) {
                // The shutdown may have given up waiting.
                let _ = waiter.send(());
            }
        }
    }

    /// The packed token of the next BYE. Each BYE has its own.
    pub(crate) fn next_token(&mut self) -> u64 {
        self.count = self.count.wrapping_add(1);
        Token::Bye(self.count).pack()
    }

    /// Sends a BYE whose requests have a token from [`Self::next_token`].
    pub(crate) fn send(
        &mut self,
        token: u64,
        mut pending: PendingBye,
        bye: DialogRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let sent = pending
            .requests
            .ask(&mut pending.dialog, bye, endpoint, now);
        if sent.is_err() || self.by_token.len() >= MAX_PENDING {
            return pending.end(&self.services);
        }
        if pending.follower.is_some() {
            self.follows_at.get_or_insert(now + FOLLOW_INTERVAL);
        }
        self.by_token.insert(token, pending);
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.follows_at
    }

    /// Sends BYEs again whose phones have registered over a new flow.
    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if self.follows_at.is_none_or(|at| at > now) {
            return;
        }
        let given_up = self
            .by_token
            .extract_if(|_, pending| !pending.keep_following(endpoint, now));
        for (_, pending) in given_up {
            pending.report_undelivered(&self.services);
            pending.end(&self.services);
        }
        let has_followers = self
            .by_token
            .values()
            .any(|pending| pending.follower.is_some());
        self.follows_at = has_followers.then(|| now + FOLLOW_INTERVAL);
        self.notify_waiters();
    }

    /// A BYE got a response. A challenge is answered, within the bounds of [`tandem_sip_proto::digest::DigestClient`]. After
    /// a first 500 it is repeated, and any other final response ends the dialog.
    pub(crate) fn handle_response(
        &mut self,
        token: u64,
        tx: ClientTx,
        response: Message,
        login_for: impl FnOnce(&CallSource, &Message) -> Option<Login>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(pending) = self.by_token.get_mut(&token) else {
            return;
        };
        if let Some(origin) = &pending.origin
            && pending.requests.has_no_login()
            && let Some(login) = login_for(origin, &response)
        {
            pending.requests.log_in(login);
        }
        let status = response.status();
        let may_be_out_of_order = status == 500 && pending.awaits_response();
        let outcome =
            pending
                .requests
                .handle_response(tx, response, &mut pending.dialog, endpoint, now);
        if outcome.is_none() {
            return;
        }
        if may_be_out_of_order && pending.repeat_ahead(endpoint, now) {
            return self.notify_waiters();
        }
        // With these, a proxy says that it has not reached the peer.
        if matches!(status, 408 | 503 | 504) {
            pending.report_undelivered(&self.services);
        }
        self.remove(token);
    }

    /// The reason to check the path of a BYE that has got no response. `None` for a phone, and for a peer that may be forged.
    pub(crate) fn suspicion(&self, token: u64, locals: &Locals) -> Option<Suspicion> {
        let pending = self.by_token.get(&token)?;
        if pending.follower.is_some() || pending.repeater.is_none() {
            return None;
        }
        let flow = pending.dialog.request_flow();
        unanswered(flow, pending.call.project(), None, locals)
    }

    /// A BYE got no response, although its transaction has repeated it.
    pub(crate) fn handle_failure(
        &mut self,
        token: u64,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        // Repetitions leave half of the room to first attempts.
        let may_repeat = failure == Failure::Timeout && self.by_token.len() < MAX_PENDING / 2;
        let Some(pending) = self.by_token.get_mut(&token) else {
            return;
        };
        if pending.requests.handle_failure(tx, failure).is_none() {
            return;
        }
        if let Some(follower) = &mut pending.follower {
            follower.has_failed = true;
            if follower.route.fall_back(&mut pending.dialog) {
                pending.repeat(endpoint, now);
            }
        } else {
            // Already before the repetitions, because the peer has kept the call up for half a minute by now.
            pending.report_undelivered(&self.services);
            if !may_repeat || !pending.repeat_ahead(endpoint, now) {
                return self.remove(token);
            }
        }
        self.notify_waiters();
    }
}
