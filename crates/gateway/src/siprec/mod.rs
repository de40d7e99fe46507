//! Sends the audio of calls to an external recorder, as a session recording client (RFC 7866).
//!
//! A recording session never passes an input to its call, so a failing recorder cannot harm the call.
//!
//! An owner is a number that the SIP stack returns with each response or failure of a request. Each session has its
//! own.

mod metadata;
mod session;

use std::collections::HashMap;
use std::time::Instant;

use ahash::RandomState;
use slotmap::SparseSecondaryMap;
use tandem_model::{CallId, RECORDING_ATTRIBUTE, ReasonCode};
use tandem_sip_io::LookupResult;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Deadlines, Endpoint, Event, Message};
use tandem_telemetry::instruments;

use self::session::RecordingSession;
use crate::gateway::{Gateway, GatewayCommand};
use crate::live::{LiveCall, Side, Slot};
use crate::next_hop::MAX_TARGETS;

/// The upper half of the owner of each session (see [`crate::outgoing::owner`]).
const OWNER_KIND: u64 = 6;
const TAG_PREFIX: &str = "siprec-";

/// The recorder of a gateway.
#[derive(Clone, Debug)]
pub struct SiprecConfig {
    /// The recorder's SIP URI.
    pub uri: String,
    /// Whether calls are recorded even if neither rule nor trunk requests it.
    pub records_all: bool,
    /// Whether the streams must be encrypted.
    pub has_srtp: bool,
}

/// The recording sessions of a gateway. Each has two RTP ports, which bounds their number.
#[derive(Default)]
pub(crate) struct RecordingSessions {
    by_owner: HashMap<u64, Box<RecordingSession>, RandomState>,
    /// Kept after a failure, too: a call has one session.
    owner_by_call: SparseSecondaryMap<Slot, u64>,
    deadlines: Deadlines<u64>,
    count: u32,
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

impl RecordingSessions {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.deadlines.earliest()
    }

    /// The session of a request from a recorder.
    fn owner_of(&self, request: &Message) -> Option<u64> {
        if self.by_owner.is_empty() {
            return None;
        }
        let tag = str::from_utf8(request.to().ok()?.tag()?).ok()?;
        let (owner, _) = tag.strip_prefix(TAG_PREFIX)?.split_once('-')?;
        owner
            .parse()
            .ok()
            .filter(|owner| self.by_owner.contains_key(owner))
    }
}

/// Our tag in the dialog of a session.
fn local_tag(owner: u64) -> String {
    format!("{TAG_PREFIX}{owner}-{:x}", rand::random::<u64>())
}

impl Gateway {
    /// Looks up the recorder, if the call is to be recorded. [`Self::invite_recorder`] follows.
    pub(crate) fn begin_siprec(&mut self, slot: Slot) {
        let (Some(config), Some(call)) = (&self.config.siprec, self.calls.get(slot)) else {
            return;
        };
        if self.siprec.owner_by_call.contains_key(slot)
            || !(config.records_all || self.wants_siprec(call))
        {
            return;
        }
        self.siprec.count = self.siprec.count.wrapping_add(1);
        self.siprec
            .owner_by_call
            .insert(slot, OWNER_KIND << 32 | u64::from(self.siprec.count));
        let (Some(resolver), Ok(recorder)) = (&self.resolver, Destination::of_uri(&config.uri))
        else {
            return self.report_siprec(&call.id, Outcome::Unreachable);
        };
        let (id, command_sender) = (call.id.clone(), self.command_sender.clone());
        resolver.look_up(recorder, move |found| {
            if command_sender
                .post(GatewayCommand::Recorder(id, found))
                .is_err()
            {
                tracing::error!("a call is not recorded: the gateway is too busy");
            }
        });
    }

    /// Whether the rule or the trunk of a call requests a recording.
    fn wants_siprec(&self, call: &LiveCall) -> bool {
        let catalog = self.services.plane.catalog();
        let rule = match &call.side {
            Side::Inbound(inbound) => Some(&inbound.rule),
            Side::Outbound(outbound) => outbound
                .request
                .rule
                .as_ref()
                .and_then(|id| catalog.dispatch_rule(id)),
        };
        let attributes = match &call.side {
            Side::Inbound(inbound) => &inbound.rule.spec.attributes,
            Side::Outbound(outbound) => &outbound.request.participant.attributes,
        };
        let options = rule.and_then(|rule| rule.spec.options.as_ref());
        let room = rule.and_then(|rule| rule.spec.room.config.as_ref());
        options.is_some_and(|options| options.recording)
            || attributes
                .get(RECORDING_ATTRIBUTE)
                .is_some_and(|value| &**value == "true")
            || room.is_some_and(|room| room.egress.is_some())
            || call.options().is_some_and(|options| options.recording)
    }

    /// Sends the INVITE, unless the call has ended during the look-up.
    pub(crate) fn invite_recorder(
        &mut self,
        id: &CallId,
        found: LookupResult,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let targets: Vec<_> = found.into_iter().flatten().take(MAX_TARGETS).collect();
        let slot = self.slot_by_id.get(id.as_str());
        let call = slot.and_then(|slot| {
            self.calls
                .get(*slot)
                .zip(self.siprec.owner_by_call.get(*slot).copied())
        });
        let (Some((call, owner)), Some(flow)) = (call, targets.first()) else {
            return self.report_siprec(id, Outcome::Unreachable);
        };
        let Some(mut session) = RecordingSession::new(self, call, owner, *flow) else {
            return self.report_siprec(id, Outcome::NoPort);
        };
        if let Some(invite) = session.invite() {
            invite.place(targets, endpoint, now);
        }
        self.siprec.by_owner.insert(owner, Box::new(session));
        self.drive_siprec(owner, endpoint, now, |_, _| {});
    }

    /// Ends the session of a call that has ended.
    pub(crate) fn end_siprec(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        if let Some(owner) = self.siprec.owner_by_call.remove(slot) {
            self.drive_siprec(owner, endpoint, now, |session, endpoint| {
                session.close(endpoint, now)
            });
        }
    }

    /// Handles an event that belongs to a session. Returns any other event.
    pub(crate) fn take_siprec_event(
        &mut self,
        event: Event,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Event> {
        if let Event::Request { tx, message, flow } = &event
            && let Some(owner) = self.siprec.owner_of(message)
        {
            self.drive_siprec(owner, endpoint, now, |session, endpoint| {
                session.handle_request((*tx, *flow), message, endpoint, now)
            });
        } else if let Event::Response {
            tx,
            owner,
            message,
            flow,
        } = &event
            && owner >> 32 == OWNER_KIND
        {
            self.drive_siprec(*owner, endpoint, now, |session, endpoint| {
                session.handle_response((*tx, *flow), message.clone(), endpoint, now)
            });
        } else if let Event::ClientFailed { tx, owner, failure } = event
            && owner >> 32 == OWNER_KIND
        {
            self.drive_siprec(owner, endpoint, now, |session, endpoint| {
                session.handle_failure(tx, failure, endpoint, now)
            });
        } else {
            return Some(event);
        }
        None
    }

    pub(crate) fn siprec_due(&mut self, endpoint: &mut Endpoint, now: Instant) {
        while let Some((_, owner)) = self.siprec.deadlines.pop_due(now) {
            self.drive_siprec(owner, endpoint, now, |session, endpoint| {
                session.deadline = None;
                if let Some(invite) = session.invite() {
                    invite.handle_timeout(endpoint, now);
                }
            });
        }
    }

    /// Passes an input to a session, then sets its timer or removes it.
    fn drive_siprec(
        &mut self,
        owner: u64,
        endpoint: &mut Endpoint,
        now: Instant,
        input: impl FnOnce(&mut RecordingSession, &mut Endpoint),
    ) {
        let Some(session) = self.siprec.by_owner.get_mut(&owner) else {
            return;
        };
        input(session, endpoint);
        let outcome = session.poll_outcome(endpoint, now);
        let next = session.invite().and_then(|invite| invite.poll_timeout());
        self.siprec
            .deadlines
            .set(owner, std::mem::replace(&mut session.deadline, next), next);
        if let Some(outcome) = outcome
            && let Some(session) = self.siprec.by_owner.remove(&owner)
        {
            self.report_siprec(&session.call, outcome);
        }
    }

    fn report_siprec(&self, call: &CallId, outcome: Outcome) {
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
            if !self.slot_by_id.contains_key(call.as_str()) {
                calls.notice_after_end(call, ReasonCode::SiprecFailed);
            }
        }
    }
}
