//! Sends the audio of calls to an external recorder, as a session recording client (RFC 7866).
//!
//! A recording session never passes an input to its call, so a failing recorder cannot harm the call. Each session is
//! found by its *token*: a [`Token`] packed into a `u64`, which the SIP stack returns with each response.

mod metadata;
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

use self::session::RecordingSession;
use crate::command::GatewayCommand;
use crate::config::{GatewayConfig, SiprecConfig};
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
    /// Kept until the call ends, also after a failure: a call has one session.
    token_by_call: HashMap<CallId, u64, RandomState>,
    deadlines: Deadlines<u64>,
    count: u32,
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
            token_by_call: HashMap::default(),
            deadlines: Deadlines::default(),
            count: 0,
        }
    }

    /// Looks up the recorder for a call, once. [`Self::invite`] follows.
    pub(crate) fn begin(
        &mut self,
        call: &CallId,
        config: &SiprecConfig,
        resolver: Option<&Resolver>,
    ) {
        if self.token_by_call.contains_key(call) {
            return;
        }
        tracing::debug!(%call, "a SIPREC session begins");
        self.count = self.count.wrapping_add(1);
        self.token_by_call
            .insert(call.clone(), Token::Recording(self.count).pack());
        let (Some(resolver), Ok(recorder)) = (resolver, Destination::of_uri(&config.uri)) else {
            return self.report(call, Outcome::Unreachable);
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
        let token = self.token_by_call.get(id).copied();
        // `withhold` has ended the session during the look-up.
        if call.is_some() && token.is_none() {
            return;
        }
        let (Some(call), Some(token), Some(flow)) = (call, token, targets.first()) else {
            return self.report(id, Outcome::Unreachable);
        };
        let Some(mut session) = RecordingSession::new(self, call, token, *flow) else {
            return self.report(id, Outcome::NoPort);
        };
        if let Some(invite) = session.invite() {
            invite.place(targets, endpoint, now);
        }
        self.by_token.insert(token, Box::new(session));
        self.drive(token, endpoint, now, |_, _| {});
    }

    /// Ends the session of a call that has ended.
    pub(crate) fn end(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        if let Some(&token) = self.token_by_call.get(call) {
            self.drive(token, endpoint, now, |session, endpoint| {
                session.close(endpoint, now)
            });
            self.token_by_call.remove(call);
        }
    }

    /// Ends the session of a call whose audio the recorder must no longer get, and notes that in the call's record.
    pub(crate) fn withhold(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        let Some(&token) = self.token_by_call.get(call) else {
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
        self.drive(token, endpoint, now, |session, endpoint| {
            session.handle_response(tx, response, flow, endpoint, now);
        });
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
            self.drive(token, endpoint, now, |session, endpoint| {
                session.deadline = None;
                if let Some(invite) = session.invite() {
                    invite.handle_timeout(endpoint, now);
                }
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
        let next = session.invite().and_then(|invite| invite.poll_timeout());
        self.deadlines
            .set(token, std::mem::replace(&mut session.deadline, next), next);
        if let Some(outcome) = outcome
            && let Some(session) = self.by_token.remove(&token)
        {
            self.report(&session.call, outcome);
        }
    }

    fn report(&self, call: &CallId, outcome: Outcome) {
        instruments::siprec_session(match outcome {
            Outcome::Completed => "completed",
            Outcome::Unreachable => "unreachable",
            Outcome::Refused(_) => "refused",
            Outcome::BadMedia => "bad-media",
            Outcome::Interrupted => "interrupted",
            Outcome::NoPort => "no-port",
        });
        if outcome != Outcome::Completed {
            tracing::warn!(%call, ?outcome, "the SIPREC recorder missed all or part of a call");
            let calls = self.services.plane.calls();
            calls.update(call, |record| record.notice(ReasonCode::SiprecFailed));
            // The search among ended calls is linear, so running calls skip it.
            if !self.token_by_call.contains_key(call) {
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
    NoPort,
}

/// Our tag in the dialog of a session.
fn local_tag(token: u64) -> String {
    format!("{TAG_PREFIX}{token}-{:x}", rand::random::<u64>())
}
