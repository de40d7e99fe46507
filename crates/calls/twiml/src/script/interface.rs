//! Inputs and outputs of a `Script`, which runs the TwiML verbs of one call. A *stream* carries the call's audio over a
//! WebSocket to a *bot*.

use strum::IntoStaticStr;
use tandem_model::{ConferenceEventKind, ConferenceRole, ReasonCode, StreamSpec, Transcript};

use crate::{
    Conversation, ConversationCommand, ConversationOutcome, ConversationReport, Dial, DialAnswer,
    Document, ListenSpec, Prompt, RecordingSpec, Refer, ReferOutcome, ReferStatuses, SipResponse,
    Skipped, Target,
};

/// Tells the streams of one script apart, also those that have ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StreamId(pub(super) u32);

/// Work for the gateway. Actions are carried out in the order in which they are returned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// Send the voice webhook, then call [`Script::handle_document`](super::Script::handle_document).
    Fetch(Target, Trigger),
    /// Send the same request, and ignore its response.
    Notify(Target, Trigger),
    /// Drop the pending request.
    CancelFetch,
    /// Connect to a bot, then call [`Script::handle_stream_end`](super::Script::handle_stream_end).
    StartStream {
        /// Names the stream from now on.
        id: StreamId,
        /// The bot.
        stream: Box<StreamSpec>,
        /// Whether the stream already ran at another gateway, from which this one has taken the call over.
        is_continued: bool,
    },
    /// Close a stream.
    StopStream(StreamId),
    /// Connect to the application of a `<ConversationRelay>` and send `setup`, then call
    /// [`Script::handle_conversation`](super::Script::handle_conversation) for each event.
    OpenConversation(Box<Conversation>),
    /// Send a message to that application.
    ReportConversation(ConversationReport),
    /// Close its socket. Follows every [`Self::OpenConversation`].
    CloseConversation,
    /// Synthesise a text that is played next.
    Prepare(Prompt),
    /// Play a prompt, then call [`Script::handle_prompt_end`](super::Script::handle_prompt_end).
    Play {
        /// The audio.
        prompt: Prompt,
        /// Whether its verb has played it before, so that a file need not be fetched again.
        is_repeat: bool,
        /// A text that follows, and can be prepared meanwhile.
        next: Option<Prompt>,
    },
    /// Stop the prompt. Its end is not reported.
    StopPlaying,
    /// Recognise the caller's speech, also during prompts, and call [`Script::handle_listening`](super::Script::handle_listening)
    /// for each event. A second one changes the settings, and keeps the pending results.
    Listen(Box<ListenSpec>),
    /// Stop listening, and drop the pending results.
    StopListening,
    /// Send these keys to the peer.
    SendKeys(Box<str>),
    /// Begin a recording. If it fails or is stopped by others, call
    /// [`Script::handle_recording_end`](super::Script::handle_recording_end).
    StartRecording(RecordingScope, Box<RecordingSpec>),
    /// End a recording, if it runs.
    StopRecording(RecordingScope),
    /// Move the call to the room of the conference with this name, then call
    /// [`Script::handle_conference`](super::Script::handle_conference) for each change.
    JoinConference(Box<str>, ConferenceRole),
    /// Move the call from its conference to a room of its own.
    LeaveConference,
    /// Send a status callback of the conference.
    ReportConference(Box<ConferenceReport>),
    /// Call a second party, then call [`Script::handle_dial_end`](super::Script::handle_dial_end).
    Dial(Box<Dial>),
    /// End the call to the second party, if it is still there. Follows every [`Self::Dial`].
    CancelDial,
    /// Transfer the peer, or follow a transfer that it has accepted before a take-over. Then call
    /// [`Script::handle_refer`](super::Script::handle_refer) for each change. A REFER cannot be withdrawn, so no action cancels it.
    Refer(Box<Refer>),
    /// Start or stop the ringback for a caller whose callee is being screened.
    Ringback(bool),
    /// With `true`, keep the room from this callee. With `false`, connect it, and tell its caller.
    Screen(bool),
    /// With `true`, the script talks with the caller, so the music and the timeout of a wait policy pause.
    Attend(bool),
    /// Answer the call, if it still rings.
    Answer,
    /// Add a notice to the call's record.
    Notice(ReasonCode),
    /// Name a part of a document in the call's record.
    Skip(Skipped),
    /// Note in the call's timeline that this verb begins, such as `<Say>`.
    NoteVerb(&'static str),
    /// Note that this verb will not run, because an earlier one has left its document.
    NoteUnreached(&'static str),
    /// Let the call continue at the dispatch rule with this name or id. If that fails, do as for [`Self::Fail`].
    Continue(Box<str>),
    /// The same for the target of this key in the rule's menu. `None` after silence or a wrong key.
    LeaveMenu(Option<char>),
    /// Turn to the rule's fallback. Without one, end the call with this reason.
    Fail(ReasonCode),
    /// End the call.
    End {
        /// For a call that still rings; 400 to 699.
        status: u16,
        /// For the record.
        reason: ReasonCode,
    },
}

/// The cause of a request for a document, with the fields that it adds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Trigger {
    /// The voice URL, a `<Redirect>`, or the `action` of a `<Connect><Stream>`.
    Redirect,
    /// The `waitUrl` of a conference.
    Wait,
    /// The `action` of a `<Gather>`, with its `Digits`.
    Gather(Box<str>),
    /// The `action` of a `<Gather>` that takes speech, with its `SpeechResult`; `None` without any input.
    Speech(Option<Transcript>),
    /// The `action` of a `<Record>`, with its `Digits`: the finishing key, `hangup`, or nothing.
    Record(Box<str>),
    /// The same after a hang-up, with the `RecordingUrl` of the message that a former gateway has recorded.
    SavedRecord(Box<str>),
    /// The `action` of a `<Dial>`, with the callee if it was connected, and its response if it got an INVITE.
    Dial(DialOutcome, Option<DialAnswer>, Option<Box<SipResponse>>),
    /// The `action` of a `<Refer>`.
    Refer(ReferOutcome, ReferStatuses),
    /// The `action` of a `<Connect><ConversationRelay>`.
    Conversation(Box<ConversationOutcome>),
    /// The same after a hang-up, for the session of a former gateway. Its id and its duration are unknown.
    SavedConversation,
}

/// An event of [`Action::OpenConversation`].
pub enum ConversationEvent {
    /// The session has got this id.
    Connecting(Box<str>),
    /// The application has accepted the WebSocket.
    Opened,
    /// The application has sent a valid message.
    Command(ConversationCommand),
    /// The application has exceeded its [`ConversationBudget`](crate::ConversationBudget). No command follows.
    OverBudget,
    /// The application has sent an invalid message. Reported once.
    DroppedMessage,
    /// The socket was closed cleanly.
    Closed,
    /// The socket could not be opened, or has failed.
    Failed(ReasonCode),
}

/// The two recordings that a call can have at a time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RecordingScope {
    /// It runs beside the verbs.
    Call,
    /// It ends with its `<Dial>` or `<Record>`.
    Verb,
}

/// A status callback of a conference.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConferenceReport {
    /// The application.
    pub target: Target,
    /// The name of the conference.
    pub name: Box<str>,
    /// The event; never a beep.
    pub kind: ConferenceEventKind,
    /// The id of the call that has caused it; `None` for the reporting call.
    pub call: Option<Box<str>>,
    /// Orders the events of the conference.
    pub sequence: u32,
}

/// How a stream has ended by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StreamEnd {
    /// The bot has closed it cleanly.
    Finished,
    /// The bot or its connection has failed.
    Failed(ReasonCode),
    /// Its participant was removed from the room.
    Removed,
}

/// How the call of a `<Dial>` has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum DialOutcome {
    /// The callee has answered, and has hung up.
    Completed,
    /// The callee is busy, or has declined.
    Busy,
    /// The callee has not answered in time.
    NoAnswer,
    /// The callee could not be called, or the conference could not be entered.
    Failed,
    /// The caller or an API client has ended the `<Dial>` before the answer.
    Canceled,
    /// The caller has been in a conference.
    Answered,
}

/// A request of an API client for a running call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ScriptChange {
    /// End the current verb, and run these in place of the remaining ones. A URL is one `<Redirect>`.
    Replace(Document),
    /// Start a stream beside the verbs. Its end does not end the call.
    AddStream(StreamSpec),
    /// Close the stream with this name or sid. The call stays in its room.
    RemoveStream(Box<str>),
    /// Record the call beside its verbs.
    StartRecording(RecordingSpec),
}

/// Why a [`ScriptChange`] is refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ScriptError {
    /// The call is in no room yet, is ending, or is moving to another gateway.
    #[error("the call is not in progress: try again when it has been answered")]
    NotInProgress,
    /// Another stream of the call has the name.
    #[error("the call has a stream with this name: choose another one")]
    NameTaken,
    /// No stream of the call has the name.
    #[error("the call has no stream with this name")]
    UnknownStream,
    /// The call has as many streams as it may.
    #[error("the call has too many streams: remove one first")]
    TooManyStreams,
    /// A recording runs beside the verbs already.
    #[error("the call is being recorded: stop that recording first")]
    AlreadyRecorded,
    /// The recording could not begin.
    #[error(
        "the node cannot record now: look at the notices in the call's record, or into the node's log"
    )]
    RecordingFailed,
    /// No callee of a `<Dial>` can be called.
    #[error(
        "a <Dial> has no account or outbound trunk for its callees: set tandem.voice.trunk, or for <Sip> create a trunk with that address"
    )]
    NoRoute,
    /// The limits of the requester or of the trunk forbid all callees of a `<Dial>`, or the target of a `<Refer>`.
    #[error("a <Dial> or <Refer> may not call its target ({0}). {remedy}", remedy = .0.remedy())]
    DialDenied(ReasonCode),
}

impl DialOutcome {
    /// The value of Twilio's field `DialCallStatus`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
