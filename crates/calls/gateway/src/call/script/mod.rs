//! Runs the script of a call: its TwiML, its media streams, and the calls of `<Dial>`.
//!
//! [`Script`] is the state machine that decides on the next action. `drive.rs` has `actions.rs` carry those out, after the
//! outputs of the call's state machine. The first verbs come from the attributes of the call's rule or request, and an
//! API client may replace them. A *stream* is a WebSocket to a *bot*, which either talks with the peer or only listens.

mod actions;
mod application;
pub(super) mod conference;
mod conversation;
pub(super) mod dial;
mod fields;
mod first_document;
mod listening;
mod prompts;
mod recordings;
pub(super) mod refer;
mod streams;
mod transcription;
mod webhook;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Instant;

use tandem_audio::Sound;
use tandem_model::{
    AllowedDestinations, AnchoredClock, Attributes, Digits, ReasonCode, RoomName, StreamSpec,
    Timestamp, attribute,
};
use tandem_outbound::ScriptState;
use tandem_tasks::lock;
use tandem_twiml::{
    Action, ConversationBudget, Cookies, Document, RecordingScope, Script, ScriptChange,
    ScriptError, Verb,
};
use tandem_usage::CallOwner;

use self::application::Application;
use self::conference::ConferenceReporter;
use self::conversation::ConversationSocket;
use self::first_document::FirstDocument;
use self::listening::Listening;
use self::prompts::Prompter;
use self::recordings::CallRecordings;
use self::refer::PendingRefer;
use self::streams::CallStreams;
use self::webhook::VoiceWebhook;
use super::hold::CallHold;
use super::media::CallMedia;
use super::node::LocalNode;
use super::options::CallProfile;
use super::{CallContext, LiveCall, Side};
use crate::callbacks::Fields;
use crate::command::ScriptEvent;
use crate::saved_call::SavedScript;
use crate::services::Services;
use crate::timeline::{SpokenWords, Timeline};

/// The most keys that a caller dials ahead: one for each level of menus.
const MAX_EARLY_KEYS: usize = 8;

/// Refuses verbs that cannot run with the limits of their owner.
pub(super) type DocumentCheck =
    fn(CallProfile<'_>, &Document, &CallOwner, LocalNode<'_>) -> Result<(), ScriptError>;

/// The script of one call. Most calls have none.
#[derive(Default)]
pub(crate) struct CallScript {
    first: FirstDocument,
    is_active: bool,
    /// Whether the timeline may show the digits of documents. Once masked, they stay so.
    digits: Digits,
    /// Outlasts the verbs, for the last status callback. Most calls never need it.
    words: OnceLock<SpokenWords>,
    /// The keys that the caller has dialled on its way to a menu. Like all keys, they are not saved.
    early_keys: VecDeque<char>,
    running: Option<Box<Running>>,
}

#[derive(Default)]
struct Running {
    script: Script,
    /// The API client that has last replaced the verbs. Its key signs, and its limits apply to `<Dial>`.
    owner: Option<CallOwner>,
    /// The owner of the verbs that go on while their replacement is fetched, and after it has failed.
    former_owner: Option<CallOwner>,
    cookies: Arc<Mutex<Cookies>>,
    webhook: VoiceWebhook,
    streams: CallStreams,
    conversation: Option<ConversationSocket>,
    /// `None` before the first conversation.
    conversation_budget: Option<Arc<Mutex<ConversationBudget>>>,
    prompter: Prompter,
    listening: Listening,
    recordings: CallRecordings,
    conference: ConferenceReporter,
    refer: Option<PendingRefer>,
    /// Whether only the last requests of the script remain.
    has_call_ended: bool,
    /// Those requests. They wait until it is known that no other gateway continues the call.
    last_reports: Vec<Action>,
}

impl CallScript {
    /// The script of a call that another process has answered. `has_begun` if the call's rule must not be read again.
    pub(super) fn restore(saved: Option<SavedScript>, has_begun: bool) -> Self {
        let words = if saved.as_ref().is_some_and(|saved| saved.has_listened) {
            OnceLock::from(SpokenWords::unknown())
        } else {
            OnceLock::new()
        };
        let running = saved.map(|saved| Running {
            script: Script::resumed(saved.verbs),
            owner: saved.owner,
            cookies: Arc::new(Mutex::new(saved.cookies)),
            ..Running::default()
        });
        Self {
            first: if has_begun || running.is_some() {
                FirstDocument::Taken
            } else {
                FirstDocument::Unread
            },
            is_active: false,
            // The caller may have entered a secret at the former gateway.
            digits: Digits::Masked,
            words,
            early_keys: VecDeque::new(),
            running: running.map(Box::new),
        }
    }

    pub(super) fn save(&mut self, now: Instant) -> Option<SavedScript> {
        let has_speech_input = self.has_speech_input();
        let running = self.running.as_mut()?;
        running.recordings.update(&mut running.script, now);
        Some(SavedScript {
            verbs: running.script.save(now),
            owner: running.owner.clone(),
            cookies: lock(&running.cookies).clone(),
            // The application may get the first words before the standby gets the next copy.
            has_listened: running.listening.is_active() || has_speech_input,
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
        if self.first.is_parsing() {
            self.first = FirstDocument::Taken;
        }
        if let Some(running) = &mut self.running {
            running.script.handle_move();
        }
    }

    /// The call has another rule, whose verbs it reads next. Its recording and its listeners stay.
    pub(super) fn restart(&mut self) {
        self.first = FirstDocument::Unread;
        if let Some(running) = &mut self.running {
            running.owner = None;
            running.former_owner = None;
        }
    }

    /// Whether the verbs of the call's rule or request have been read.
    pub(super) fn has_begun(&self) -> bool {
        self.first.is_taken()
    }

    /// Takes a key of the peer. Streams that talk get it from the room.
    pub(super) fn handle_key(&mut self, key: char, now: Instant) {
        if let Some(running) = &mut self.running {
            running.streams.send_key(key);
            running.recordings.handle_key(key);
            running.script.handle_key(key, now);
        }
    }

    /// Keeps a key that the caller dials after its PIN, or between two rules, for the menu that may follow.
    pub(super) fn keep_early_key(&mut self, key: char) {
        // Callers often repeat the key that ends a PIN, and do not mean it as a choice.
        if !self.has_begun() && key != '#' && self.early_keys.len() < MAX_EARLY_KEYS {
            self.early_keys.push_back(key);
        }
    }

    /// The call has come to something other than a menu, so a later menu must not get those keys.
    pub(super) fn forget_early_keys(&mut self) {
        self.early_keys.clear();
    }

    fn pass_early_key(&mut self, now: Instant) {
        if let Some(running) = &mut self.running
            && running.script.is_in_menu()
            && let Some(key) = self.early_keys.pop_front()
        {
            running.script.handle_key(key, now);
        }
    }

    /// The peer enters a secret, which the application may repeat in any later document.
    pub(super) fn handle_secret(&mut self) {
        self.digits = Digits::Masked;
    }

    /// Takes a key of another participant, which may pause a recording.
    pub(super) fn handle_key_of_room(&self, key: char) {
        if let Some(running) = &self.running {
            running.recordings.handle_key(key);
        }
    }

    /// Whether [`Self::poll_pause`] and [`Self::follow_pause`] have anything to do.
    pub(super) fn shares_pause(&self) -> bool {
        self.running
            .as_ref()
            .is_some_and(|running| !running.has_call_ended && running.recordings.shares_pause())
    }

    /// Whether the call must be paused for the script's recordings, or may be resumed. `None` if they just follow it.
    pub(super) fn poll_pause(&mut self) -> Option<bool> {
        self.running.as_mut()?.recordings.poll_pause()
    }

    pub(super) fn follow_room(&self, room: &RoomName) {
        if let Some(running) = &self.running {
            running.recordings.follow_room(room);
        }
    }

    /// Passes the pause of the call to the script's recordings, also to the next one.
    pub(super) fn follow_pause(&mut self, is_paused: bool) {
        if let Some(running) = &mut self.running {
            running.recordings.follow_call(is_paused);
        }
    }

    /// Adds the pause of the script's recordings to the attributes with which the call enters a room. Its former room may
    /// not have learned of it yet.
    pub(super) fn carry_pause(&mut self, attributes: &mut Attributes) {
        if let Some(running) = &mut self.running
            && running.recordings.has_pause()
        {
            attributes.insert(attribute::RECORDING_PAUSED.into(), "true".into());
        }
    }

    /// The leg has played the prompt with this sequence number to its end.
    pub(super) fn handle_playback_end(&mut self, sequence: u32, now: Instant) {
        if let Some(running) = &mut self.running
            && running.prompter.is_current(sequence)
        {
            running.script.handle_prompt_end(Ok(()), now);
        }
    }

    /// Ends the verbs, the streams and the recordings. Returns whether the call has a script.
    pub(super) fn stop(&mut self) -> bool {
        let Some(running) = &mut self.running else {
            return false;
        };
        running.has_call_ended = true;
        let actions = std::mem::take(&mut running.script).finish().into_iter();
        let is_report =
            |action: &Action| matches!(action, Action::Notify(..) | Action::ReportConference(_));
        running.last_reports.extend(actions.filter(is_report));
        running.webhook.abandon();
        running.listening.cancel();
        running.conversation = None;
        running.refer = None;
        running.recordings.stop(RecordingScope::Call);
        running.recordings.stop(RecordingScope::Verb);
        std::mem::take(&mut running.streams).stop_all();
        true
    }

    /// Whether the application may know words of the caller.
    pub(super) fn has_speech_input(&self) -> bool {
        self.words.get().is_some_and(|words| !words.is_empty())
    }

    /// The words that the call's timeline must not show.
    pub(super) fn words(&self, side: &Side) -> SpokenWords {
        let inherited = || match side
            .request()
            .map(|request| &request.participant.attributes)
        {
            Some(own) if own.contains_key(attribute::AFTER_SPEECH) => SpokenWords::unknown(),
            Some(_) | None => SpokenWords::default(),
        };
        self.words.get_or_init(inherited).clone()
    }

    /// Whether the call is in its room, and its first verbs are still being parsed. That takes milliseconds.
    pub(super) fn is_parsing(&self) -> bool {
        self.first.is_parsing()
    }

    pub(super) fn is_screening(&self) -> bool {
        self.running
            .as_ref()
            .is_some_and(|running| running.script.is_screening())
    }

    pub(super) fn state(&self) -> ScriptState {
        let running = self.running.as_ref();
        let streams = running.iter().flat_map(|running| running.script.streams());
        let recording = running.and_then(|running| running.recordings.id_of(RecordingScope::Call));
        ScriptState {
            streams: streams.cloned().collect(),
            recording: recording.map(String::from),
        }
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.running.as_ref()?.script.poll_timeout()
    }

    /// Takes the verbs and the listener of a rule or a request, if the verbs are ready.
    fn begin(&mut self, call: CallProfile<'_>, services: &Services) {
        let FirstDocument::Ready(document) = &mut self.first else {
            return;
        };
        let of_policy = document.take().map(|document| *document);
        self.first = FirstDocument::Taken;
        if call
            .side
            .rule()
            .is_none_or(|rule| rule.spec.attributes.menu_policy().is_none())
        {
            self.forget_early_keys();
        }
        let mut verbs = Vec::new();
        match call.stream() {
            Some(stream) if stream.listen.is_some() => self.add_listener(stream, call, services),
            Some(stream) => verbs.push(Verb::Connect {
                stream,
                action: None,
            }),
            None => {}
        }
        if of_policy.is_some() || !verbs.is_empty() {
            let mut document = of_policy.unwrap_or_default();
            document.verbs.splice(..0, verbs);
            // Verbs are never refused.
            let _ = self
                .running()
                .script
                .change(ScriptChange::Replace(document));
        }
    }

    /// A call that has come from another rule may have this listener already, or too many.
    fn add_listener(&mut self, stream: StreamSpec, call: CallProfile<'_>, services: &Services) {
        let script = &mut self.running().script;
        let is_running = script
            .streams()
            .any(|other| other.url == stream.url && other.listen == stream.listen);
        if !is_running && script.change(ScriptChange::AddStream(stream)).is_err() {
            services.notice(call.id, ReasonCode::TooManyStreams);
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
        let running = self.running.as_ref();
        let Some(mut of_change) = running.and_then(|running| running.owner.clone()) else {
            return call.call_owner();
        };
        narrow(&mut of_change, call);
        of_change
    }

    fn timeline(&self, call: CallProfile<'_>, services: &Services) -> Timeline {
        services
            .timeline(call.id, call.side.sip_call_id())
            .with_digits(self.digits)
            .with_words(self.words(call.side))
    }

    fn application(&self, call: CallProfile<'_>, services: &Services) -> Application {
        let cookies = self
            .running
            .as_ref()
            .map(|running| Arc::clone(&running.cookies));
        Application {
            call: call.id.clone(),
            traceparent: call.traceparent(),
            signer: services
                .callbacks
                .keys()
                .signer(call.id.project(), Some(&self.owner(call).key)),
            cookies: cookies.unwrap_or_default(),
            callbacks: services.callbacks.clone(),
            timeline: self.timeline(call, services),
        }
    }
}

/// A script with a read-only view of its call: all that it needs to carry out its own actions.
pub(super) struct ScriptRunner<'a> {
    script: &'a mut CallScript,
    call: CallProfile<'a>,
    media: &'a CallMedia,
    hold: &'a CallHold,
    clock: AnchoredClock,
    /// The time of the call's end, by its clock.
    ended: Option<Timestamp>,
    /// Whether another process has answered the call.
    is_resumed: bool,
    services: &'a Services,
    node: LocalNode<'a>,
    now: Instant,
}

impl LiveCall {
    pub(super) fn script_runner<'a>(
        &'a mut self,
        node: LocalNode<'a>,
        now: Instant,
    ) -> ScriptRunner<'a> {
        ScriptRunner {
            // `profile` would borrow the script too.
            call: CallProfile {
                id: &self.id,
                slot: self.slot,
                side: &self.side,
                info: &self.info,
                flow: self.peer.flow(),
                is_answered: self.is_answered(),
                span: self.spans.call(),
            },
            script: &mut self.script,
            media: &self.media,
            hold: &self.hold,
            clock: self.parts.details.clock(),
            ended: self.parts.details.ended(),
            is_resumed: self.parts.details.is_resumed(),
            services: node.services,
            node,
            now,
        }
    }
}

/// Whether the script may run now: in the call's room, and for a callee after the answer.
pub(super) fn may_run(call: &LiveCall) -> bool {
    let is_reached = call.script.is_active || matches!(call.side, Side::Inbound(_));
    is_reached && call.closing.is_none() && call.participant.id().is_some()
}

impl ScriptRunner<'_> {
    /// The next action of a script that [`may_run`].
    pub(super) fn poll_action(&mut self) -> Option<Action> {
        let Self {
            call, node, now, ..
        } = *self;
        if matches!(self.script.first, FirstDocument::Unread) {
            self.script.first = FirstDocument::read(call, node);
        }
        if !self.script.first.is_taken() {
            self.script.begin(call, node.services);
        }
        self.script.pass_early_key(now);
        let of_change = self.script.running.as_ref()?.owner.as_ref();
        let key = of_change.map_or(call.api_key(), |owner| &owner.key);
        // Every action passes here, so none runs with rights that its key has lost.
        let is_revoked = node.services.callbacks.keys().has_ended(key);
        let running = self.script.running();
        if is_revoked {
            running.script.handle_revocation();
        }
        let direction = self.media.stream().map(|stream| stream.direction);
        running.script.handle_hold(self.hold.is_held(direction));
        running.recordings.bind_to(&call.info.residency);
        running.recordings.update(&mut running.script, now);
        while let Some(event) = running.listening.poll_event() {
            running.script.handle_listening(event, now);
        }
        let action = running.script.poll_action(now);
        // The `action` of a verb is asked in the same run of actions that ends its recording.
        if action.is_none() && !running.has_call_ended {
            running.recordings.take_result();
        }
        action
    }

    /// Closes the streams and recordings of an ended call. If `is_reported_here`, it also sends the script's last
    /// requests, and returns the fields of the call's recording.
    pub(super) fn end(&mut self, is_reported_here: bool) -> Option<Fields> {
        if let Some(running) = &self.script.running {
            running.streams.judge_messages(self.call.id, self.services);
        }
        let recording = (self.script.stop() && is_reported_here).then(|| {
            for action in std::mem::take(&mut self.script.running().last_reports) {
                self.carry_out(action);
            }
            self.script.running().recordings.take_result_of_call()
        });
        self.script.running = None;
        recording
    }
}

/// Passes the result of a task, or an event of a stream, to the script.
pub(super) fn handle_event(
    call: &mut LiveCall,
    event: ScriptEvent,
    check: DocumentCheck,
    cx: &mut CallContext<'_>,
) {
    match (event, &mut call.script.running) {
        (ScriptEvent::Announcement(speech), _) => {
            let sound = speech.map(|speech| prompts::sound_of(&speech, &call.id, cx.services));
            let sound = sound.inspect_err(|reason| cx.services.notice(&call.id, *reason));
            call.hold
                .handle_announcement(sound.unwrap_or_else(|_| Sound::please_hold()));
        }
        (ScriptEvent::Parsed(document), _) => {
            if call.script.first.is_parsing() {
                call.script.first = FirstDocument::Ready(Some(Box::new(document)));
            }
        }
        (_, None) => return,
        (ScriptEvent::Document(request, document), Some(running)) => {
            if running.webhook.finish(request) {
                handle_document(call, document, check, cx);
            }
        }
        (ScriptEvent::Stream(id, event), Some(running)) => {
            if let Some(end) = running
                .streams
                .handle_event(id, event, &call.id, cx.services)
            {
                running.script.handle_stream_end(id, end, cx.now);
            }
        }
        (ScriptEvent::Conversation, Some(running)) => {
            if let Some(socket) = &running.conversation {
                socket.deliver(&mut running.script, cx.now);
            }
        }
        (ScriptEvent::Prompt(sequence, loaded), Some(running)) => {
            let started = running.prompter.handle_loaded(
                sequence,
                loaded,
                &call.id,
                &call.media,
                cx.services,
            );
            match started {
                Ok(Some(length)) => running.script.handle_prompt_start(length, cx.now),
                Ok(None) => {}
                Err(reason) => running.script.handle_prompt_end(Err(reason), cx.now),
            }
        }
        (ScriptEvent::Voice(generation, event), Some(running)) => {
            running
                .listening
                .handle_voice(generation, event, &call.info.residency, cx.node())
        }
        (ScriptEvent::Transcription(request, result), Some(running)) => {
            running.listening.handle_result(request, result)
        }
        // `poll_action` asks the recordings.
        (ScriptEvent::RecordingChanged, Some(_)) => {}
    }
    call.drive(cx);
}

fn handle_document(
    call: &mut LiveCall,
    mut document: Result<Document, ReasonCode>,
    check: DocumentCheck,
    cx: &CallContext<'_>,
) {
    if call.script.running().script.awaits_replacement() {
        let owner = call.script.owner(call.profile());
        document = document.and_then(|document| {
            match check(call.profile(), &document, &owner, cx.node()) {
                Ok(()) => Ok(document),
                Err(ScriptError::DialDenied(reason)) => Err(reason),
                Err(_) => Err(ReasonCode::DialFailed),
            }
        });
        if !document.as_ref().is_ok_and(Document::is_complete) {
            let running = call.script.running();
            running.owner = running.former_owner.take();
        }
    }
    call.script
        .running()
        .script
        .handle_document(document, cx.now);
}

/// Changes the script of a call for an API client, whose limits are those of `owner`. `check` may refuse new verbs.
pub(super) fn change(
    call: &mut LiveCall,
    change: ScriptChange,
    owner: Option<CallOwner>,
    check: DocumentCheck,
    cx: &mut CallContext<'_>,
) -> Result<(), ScriptError> {
    // The client may know that the call is in progress, so it is not refused. This happens at most once in a call.
    if call.script.is_parsing() {
        call.script.first = FirstDocument::read_now(call.profile());
        call.drive(cx);
    }
    // A frozen call is being handed to another gateway, which would run the script that it was saved with.
    if !call.script.first.is_taken() || !may_run(call) || call.failover.is_frozen() {
        return Err(ScriptError::NotInProgress);
    }
    if let ScriptChange::Replace(document) = &change {
        let mut narrowed = owner.clone().unwrap_or_default();
        narrow(&mut narrowed, call.profile());
        check(call.profile(), document, &narrowed, cx.node())?;
    }
    let running = call.script.running();
    let replaces_verbs = matches!(change, ScriptChange::Replace(_));
    let starts_recording = matches!(change, ScriptChange::StartRecording(_));
    if !running.script.awaits_replacement() {
        running.former_owner.clone_from(&running.owner);
    }
    running.script.change(change)?;
    tracing::debug!(call = %call.id, replaces_verbs, "an API client has changed a script");
    if replaces_verbs {
        running.owner = owner;
    }
    call.drive(cx);
    if starts_recording && call.script.state().recording.is_none() {
        return Err(ScriptError::RecordingFailed);
    }
    Ok(())
}

/// New verbs do not free a call from the destinations of its inbound trunk, or of the token that has placed it.
fn narrow(owner: &mut CallOwner, call: CallProfile<'_>) {
    let of_call = call.call_owner().narrowed;
    if of_call != AllowedDestinations::default() {
        owner.narrowed = of_call;
    }
}
