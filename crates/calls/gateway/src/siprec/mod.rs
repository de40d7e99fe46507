//! Sends the audio of calls to an external recorder, as a session recording client (RFC 7866).
//!
//! A recording session never passes an input to its call, so a failing recorder cannot harm the call. Each session is
//! found by its *token*: a [`Token`] packed into a `u64`, which the SIP stack returns with each response. A call has one
//! session at a time. One that fails is followed by another, with a new token.

mod metadata;
mod retries;
pub(crate) mod session;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use ahash::RandomState;
use tandem_model::{CallId, ProjectId, ReasonCode};
use tandem_rtp_io::LegId;
use tandem_sip_io::{CommandSender, LookupResult, Resolver};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{ClientTx, Deadlines, Endpoint, Failure, Flow, Message};
use tandem_telemetry::instruments;

use self::retries::Retries;
use self::session::RecordingSession;
use crate::command::GatewayCommand;
use crate::config::GatewayConfig;
use crate::services::Services;
use crate::sip::next_hop::MAX_TARGETS;
use crate::sip::request::IncomingRequest;
use crate::token::Token;

const TAG_PREFIX: &str = "siprec-";

/// The facts of a call that its recorder gets.
pub(crate) struct RecordedCall<'a> {
    pub(crate) id: &'a CallId,
    pub(crate) leg: Option<LegId>,
    pub(crate) flow: Flow,
    /// `None` if the number is hidden.
    pub(crate) peer_number: Option<&'a str>,
    pub(crate) own_number: &'a str,
}

/// The recording sessions of a gateway. Each has two RTP ports, which bounds their number.
pub(crate) struct RecordingSessions {
    config: Arc<GatewayConfig>,
    services: Services,
    command_sender: CommandSender<GatewayCommand>,
    by_token: HashMap<u64, Box<RecordingSession>, RandomState>,
    /// Kept until the call ends, also after its last session has failed.
    by_call: HashMap<CallId, CallSessions, RandomState>,
    /// The calls that wait for their next session, by the token of the failed one, with their entries in `deadlines`.
    waiting: HashMap<u64, (CallId, Instant), RandomState>,
    resolver: Option<Resolver>,
    deadlines: Deadlines<u64>,
    count: u32,
}

#[derive(Default)]
struct CallSessions {
    /// That of the call's latest session.
    token: u64,
    retries: Retries,
}

impl RecordingSessions {
    pub(crate) fn new(
        config: Arc<GatewayConfig>,
        services: Services,
        command_sender: CommandSender<GatewayCommand>,
    ) -> Self {
        Self {
            config,
            services,
            command_sender,
            by_token: HashMap::default(),
            by_call: HashMap::default(),
            waiting: HashMap::default(),
            resolver: None,
            deadlines: Deadlines::default(),
            count: 0,
        }
    }

    /// Begins the first session of a call, once.
    pub(crate) fn begin(&mut self, call: &CallId, resolver: Option<&Resolver>, now: Instant) {
        if !self.by_call.contains_key(call) {
            self.resolver = resolver.cloned();
            self.look_up(call, now);
        }
    }

    /// Looks up the recorder for a call's next session. [`Self::invite`] follows.
    fn look_up(&mut self, call: &CallId, now: Instant) {
        tracing::debug!(%call, "a SIPREC session begins");
        self.count = self.count.wrapping_add(1);
        self.by_call.entry(call.clone()).or_default().token = Token::Recording(self.count).pack();
        let config = self.config.siprec.as_ref();
        let recorder = config.and_then(|config| Destination::of_uri(&config.uri).ok());
        let (Some(resolver), Some(recorder)) = (&self.resolver, recorder) else {
            return self.finish(call, Outcome::Unreachable, now);
        };
        let id = call.clone();
        let command_sender = self.command_sender.clone();
        // The recorder is the operator's, so a project cannot avoid it by using up its own share of look-ups.
        resolver.look_up(ProjectId::DEFAULT, recorder, move |found| {
            command_sender.reply(GatewayCommand::Recorder(id, found));
        });
    }

    /// Sends the INVITE. `call` is `None` if the call has ended during the look-up.
    pub(crate) fn invite(
        &mut self,
        id: &CallId,
        call: Option<&RecordedCall<'_>>,
        found: LookupResult,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let targets: Vec<_> = found.into_iter().flatten().take(MAX_TARGETS).collect();
        let of_call = self.by_call.get(id);
        // `withhold` has ended the session during the look-up.
        if call.is_some() && of_call.is_none() {
            return;
        }
        let (Some(call), Some(of_call), Some(flow)) = (call, of_call, targets.first()) else {
            return self.finish(id, Outcome::Unreachable, now);
        };
        let (token, expects_heartbeats) = (of_call.token, of_call.retries.expects_heartbeats());
        let Some(mut session) = RecordingSession::new(self, call, token, *flow, expects_heartbeats)
        else {
            return self.finish(id, Outcome::NoPort, now);
        };
        if let Some(invite) = session.invite() {
            invite.place(targets, endpoint, now);
        }
        self.by_token.insert(token, Box::new(session));
        self.drive(token, endpoint, now, |_, _| {});
    }

    /// Ends the session of a call that has ended.
    pub(crate) fn end(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        if let Some(&CallSessions { token, .. }) = self.by_call.get(call) {
            self.drive(token, endpoint, now, |session, endpoint| {
                session.close(endpoint, now)
            });
            self.by_call.remove(call);
            if let Some((_, at)) = self.waiting.remove(&token) {
                self.deadlines.set(token, Some(at), None);
            }
        }
    }

    /// Ends the session of a call whose audio the recorder must no longer get, and notes that in the call's record.
    pub(crate) fn withhold(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        let Some(&CallSessions { token, .. }) = self.by_call.get(call) else {
            return;
        };
        self.services.notice(call, ReasonCode::OutsideRegions);
        if let Some(session) = self.by_token.get_mut(&token) {
            session.withhold();
        }
        self.end(call, endpoint, now);
    }

    /// Answers a request of a recorder. Returns `false` for any other request.
    pub(crate) fn take_request(
        &mut self,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let Some(token) = self.token_of(request.message) else {
            return false;
        };
        self.drive(token, endpoint, now, |session, endpoint| {
            session.handle_request(request.tx, request.message, request.flow, endpoint, now);
        });
        true
    }

    pub(crate) fn handle_response(
        &mut self,
        token: u64,
        tx: ClientTx,
        response: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let mut confirmed = None;
        self.drive(token, endpoint, now, |session, endpoint| {
            let status = response.status();
            if !session.is_heartbeat(tx) {
                session.handle_response(tx, response, flow, endpoint, now);
            } else if status >= 200 && session.handle_heartbeat(status, endpoint, now) {
                confirmed = Some(session.call.clone());
            }
        });
        if let Some(of_call) = confirmed.and_then(|call| self.by_call.get_mut(&call)) {
            of_call.retries.reset();
        }
    }

    pub(crate) fn handle_failure(
        &mut self,
        token: u64,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.drive(token, endpoint, now, |session, endpoint| {
            session.handle_failure(tx, failure, endpoint, now);
        });
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.deadlines.earliest()
    }

    /// The session of a request from a recorder.
    fn token_of(&self, request: &Message) -> Option<u64> {
        if self.by_token.is_empty() {
            return None;
        }
        let tag = str::from_utf8(request.to().ok()?.tag()?).ok()?;
        let (token, _) = tag.strip_prefix(TAG_PREFIX)?.split_once('-')?;
        token
            .parse()
            .ok()
            .filter(|token| self.by_token.contains_key(token))
    }

    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        while let Some((_, token)) = self.deadlines.pop_due(now) {
            if let Some((call, _)) = self.waiting.remove(&token) {
                self.look_up(&call, now);
            }
            self.drive(token, endpoint, now, |session, endpoint| {
                session.deadline = None;
                session.handle_timeout(endpoint, now);
            });
        }
    }

    /// Passes an input to a session, then sets its timer or removes it.
    fn drive(
        &mut self,
        token: u64,
        endpoint: &mut Endpoint,
        now: Instant,
        input: impl FnOnce(&mut RecordingSession, &mut Endpoint),
    ) {
        let Some(session) = self.by_token.get_mut(&token) else {
            return;
        };
        input(session, endpoint);
        let outcome = session.poll_outcome(endpoint, now);
        let next = session.poll_timeout().filter(|_| outcome.is_none());
        self.deadlines
            .set(token, std::mem::replace(&mut session.deadline, next), next);
        if let Some(outcome) = outcome
            && let Some(session) = self.by_token.remove(&token)
        {
            self.finish(&session.call, outcome, now);
        }
    }

    /// Reports the end of a session, and plans the next one if its call goes on.
    fn finish(&mut self, call: &CallId, outcome: Outcome, now: Instant) {
        self.report(call, outcome);
        if let Some(of_call) = self.by_call.get_mut(call)
            && let Some(delay) = of_call.retries.next_delay(outcome)
        {
            self.waiting
                .insert(of_call.token, (call.clone(), now + delay));
            self.deadlines.set(of_call.token, None, Some(now + delay));
        }
    }

    fn report(&self, call: &CallId, outcome: Outcome) {
        instruments::siprec_session(match outcome {
            Outcome::Completed => "completed",
            Outcome::Unreachable => "unreachable",
            Outcome::Refused(_) => "refused",
            Outcome::BadMedia => "bad-media",
            Outcome::Interrupted | Outcome::Silent => "interrupted",
            Outcome::NoPort => "no-port",
        });
        if outcome != Outcome::Completed {
            tracing::warn!(%call, ?outcome, "the SIPREC recorder missed all or part of a call");
            let calls = self.services.plane.calls();
            calls.update(call, |record| record.notice(ReasonCode::SiprecFailed));
            // The search among ended calls is linear, so running calls skip it.
            if !self.by_call.contains_key(call) {
                calls.notice_after_end(call, ReasonCode::SiprecFailed);
            }
        }
    }
}

/// How a session has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Outcome {
    Completed,
    Unreachable,
    Refused(u16),
    BadMedia,
    Interrupted,
    /// A heartbeat has failed.
    Silent,
    NoPort,
}

/// Our tag in the dialog of a session.
fn local_tag(token: u64) -> String {
    format!("{TAG_PREFIX}{token}-{:x}", rand::random::<u64>())
}
