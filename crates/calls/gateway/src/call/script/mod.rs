//! Runs the script of a call: its media streams, its TwiML, and the calls of `<Dial>`.
//!
//! [`Script`] is the state machine that decides on the next action. `drive.rs` carries out its actions, after the
//! outputs of the call's state machine. The first verbs come from the attributes of the call's rule or request, and an
//! API client may replace them. A *stream* is a WebSocket to a *bot*, which either talks with the peer or only listens.

pub(super) mod dial;
mod fields;
mod streams;
mod webhook;

use std::time::Instant;

use tandem_model::{AllowedDestinations, CallId, ReasonCode, StreamSpec, VoicePolicy};
use tandem_telemetry::instruments;
use tandem_twiml::{
    Action, DialOutcome, Script, ScriptChange, ScriptError, StreamEnd, StreamId, Target, Verb,
};
use tandem_usage::CallOwner;

use self::streams::CallStreams;
use self::webhook::VoiceWebhook;
use super::node::LocalNode;
use super::options::CallProfile;
use super::{CallContext, LiveCall, Side};
use crate::command::ScriptEvent;
use crate::saved_call::SavedScript;
use crate::services::Services;

/// The script of one call. Most calls have none.
#[derive(Default)]
pub(crate) struct CallScript {
    /// Whether the attributes of the call's rule or request have been read.
    has_begun: bool,
    is_active: bool,
    running: Option<Box<Running>>,
}

#[derive(Default)]
struct Running {
    script: Script,
    /// The API client that has last replaced the verbs. Its key signs, and its limits apply to `<Dial>`.
    owner: Option<CallOwner>,
    webhook: VoiceWebhook,
    streams: CallStreams,
}

impl CallScript {
    /// The script of a call that another process has answered. `has_begun` if the call's rule must not be read again.
    pub(super) fn resumed(saved: Option<SavedScript>, has_begun: bool) -> Self {
        let running = saved.map(|saved| Running {
            script: Script::resumed(saved.verbs),
            owner: saved.owner,
            ..Running::default()
        });
        Self {
            has_begun: has_begun || running.is_some(),
            is_active: false,
            running: running.map(Box::new),
        }
    }

    pub(super) fn save(&self, now: Instant) -> Option<SavedScript> {
        let running = self.running.as_ref()?;
        Some(SavedScript {
            verbs: running.script.save(now),
            owner: running.owner.clone(),
        })
    }

    /// The call is answered, and its audio flows, so that bots may greet.
    pub(super) fn handle_active(&mut self) {
        self.is_active = true;
        if let Some(running) = &mut self.running {
            running.script.handle_active();
            running.streams.begin();
        }
    }

    /// The call has moved to another room, or to its fallback.
    pub(super) fn handle_move(&mut self) {
        if let Some(running) = &mut self.running {
            running.script.handle_move();
        }
    }

    /// Passes a key of the peer to the streams that only listen. The others get it from the room.
    pub(super) fn handle_key(&self, key: char) {
        if let Some(running) = &self.running {
            running.streams.send_key(key);
        }
    }

    pub(super) fn streams(&self) -> Vec<StreamSpec> {
        let streams = self
            .running
            .iter()
            .flat_map(|running| running.script.streams());
        streams.cloned().collect()
    }

    pub(super) fn cancel_fetch(&mut self) {
        self.running().webhook.cancel();
    }

    pub(super) fn stop_stream(&mut self, id: StreamId, call: &CallId, services: &Services) {
        self.running().streams.stop(id, call, services);
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.running.as_ref()?.script.poll_timeout()
    }

    /// Takes the verbs and the listener of a rule or a request.
    fn begin(&mut self, call: CallProfile<'_>) {
        self.has_begun = true;
        let mut verbs = Vec::new();
        match call.stream() {
            // The first stream of a call is never refused.
            Some(stream) if stream.listen.is_some() => {
                let _ = self
                    .running()
                    .script
                    .change(ScriptChange::AddStream(stream));
            }
            Some(stream) => verbs.push(Verb::Connect {
                stream,
                action: None,
            }),
            None => {}
        }
        let of_policy = call.voice_policy().and_then(first_verbs);
        if of_policy.is_some() || !verbs.is_empty() {
            verbs.extend(of_policy.unwrap_or_default());
            // Verbs are never refused.
            let _ = self.running().script.change(ScriptChange::Replace(verbs));
        }
    }

    /// The running script, which is created if the call has none yet.
    fn running(&mut self) -> &mut Running {
        self.running.get_or_insert_with(|| {
            let mut running = Box::<Running>::default();
            if self.is_active {
                running.script.handle_active();
                running.streams.begin();
            }
            running
        })
    }

    /// The API client whose key signs the requests of the script, and whose limits apply to `<Dial>`.
    pub(super) fn owner(&self, call: CallProfile<'_>) -> CallOwner {
        let of_call = call.call_owner();
        let running = self.running.as_ref();
        let Some(mut of_change) = running.and_then(|running| running.owner.clone()) else {
            return of_call;
        };
        // New verbs do not free a call from the destinations of its inbound trunk, or of the token that has placed it.
        if of_call.narrowed != AllowedDestinations::default() {
            of_change.narrowed = of_call.narrowed;
        }
        of_change
    }
}

/// `None` if the policy only asks for status callbacks.
fn first_verbs(policy: VoicePolicy) -> Option<Vec<Verb>> {
    if let Some(url) = policy.url {
        let method = policy.method;
        return Some(vec![Verb::Redirect(Target { url, method })]);
    }
    // Rules and requests with malformed TwiML have been refused.
    Some(tandem_twiml::parse(&policy.twiml?, None).unwrap_or_default())
}

/// Whether the script of a call may run now: in its room, and for a callee after the answer.
pub(super) fn may_run(call: &LiveCall) -> bool {
    let is_reached = call.script.is_active || matches!(call.side, Side::Inbound(_));
    is_reached && call.closing.is_none() && call.participant.id().is_some()
}

/// The next action of a call's script.
pub(super) fn poll_action(
    call: &mut LiveCall,
    services: &Services,
    now: Instant,
) -> Option<Action> {
    if !may_run(call) {
        return None;
    }
    if !call.script.has_begun {
        lend(call, CallScript::begin);
    }
    let of_change = call.script.running.as_ref()?.owner.as_ref();
    let key = of_change.map_or(call.profile().api_key(), |owner| &owner.key);
    // Every action passes here, so none runs with rights that its key has lost.
    let is_revoked = services.callbacks.keys().has_ended(key);
    let script = &mut call.script.running().script;
    if is_revoked {
        script.handle_revocation();
    }
    script.poll_action(now)
}

/// Asks the application for TwiML. [`ScriptEvent::Document`] follows.
pub(super) fn fetch(
    call: &mut LiveCall,
    target: Target,
    dialled: Option<DialOutcome>,
    node: LocalNode<'_>,
) {
    tracing::debug!(call = %call.id, url = ?target.url, "a script asks for TwiML");
    lend(call, |script, call| {
        let key = script.owner(call).key;
        let fields = fields::of_webhook(call, &key, dialled, node.services);
        let webhook = &mut script.running().webhook;
        webhook.send(target, &fields, &key, call, node);
    });
}

/// Passes the result of a request, or an event of a stream, to the script.
pub(crate) fn handle_event(call: &mut LiveCall, event: ScriptEvent, cx: &mut CallContext<'_>) {
    let Some(running) = &mut call.script.running else {
        return;
    };
    match event {
        ScriptEvent::Document(request, document) => {
            if running.webhook.finish(request) {
                running.script.handle_document(document);
            }
        }
        ScriptEvent::Stream(id, event) => {
            let end = running
                .streams
                .handle_event(id, event, &call.id, cx.services);
            if let Some(end) = end {
                running.script.handle_stream_end(id, end, cx.now);
            }
        }
    }
    call.drive(cx);
}

/// Changes the script of a call for an API client, whose limits are those of `owner`.
pub(crate) fn change(
    call: &mut LiveCall,
    change: ScriptChange,
    owner: Option<CallOwner>,
    cx: &mut CallContext<'_>,
) -> Result<(), ScriptError> {
    // A frozen call is being handed to another gateway, which would run the script that it was saved with.
    if !call.script.has_begun || !may_run(call) || call.failover.is_frozen() {
        return Err(ScriptError::NotInProgress);
    }
    let running = call.script.running();
    let replaces_verbs = matches!(change, ScriptChange::Replace(_));
    running.script.change(change)?;
    tracing::debug!(call = %call.id, replaces_verbs, "an API client has changed a script");
    if replaces_verbs {
        running.owner = owner;
    }
    call.drive(cx);
    Ok(())
}

/// Closes the streams of an ended call, and drops its pending request.
pub(super) fn end(call: &mut LiveCall, node: LocalNode<'_>) {
    if let Some(running) = call.script.running.take() {
        running.streams.stop_all(&call.id, node.services);
    }
}

pub(super) fn start_stream(
    call: &mut LiveCall,
    id: StreamId,
    stream: StreamSpec,
    is_continued: bool,
    node: LocalNode<'_>,
) {
    let leg = call.media.leg();
    let key = call.script.owner(call.profile()).key;
    let request = leg.and_then(|leg| {
        streams::request(
            call.profile(),
            stream,
            leg,
            key,
            is_continued,
            node.services,
        )
    });
    let running = call.script.running();
    match request {
        Some(request) => running.streams.start(id, request, call.slot, node),
        None => {
            let end = StreamEnd::Failed(ReasonCode::Internal);
            running.script.handle_stream_end(id, end, Instant::now());
        }
    }
}

pub(super) fn note(call: &LiveCall, reason: ReasonCode, node: LocalNode<'_>) {
    instruments::script_fault(reason.code());
    node.services.notice(&call.id, reason);
}

/// Runs `work` on the script of a call, with a view of the rest.
fn lend(call: &mut LiveCall, work: impl FnOnce(&mut CallScript, CallProfile<'_>)) {
    let mut script = std::mem::take(&mut call.script);
    work(&mut script, call.profile());
    call.script = script;
}
