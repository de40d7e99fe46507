//! The instructions of a document, and their attributes.

use std::time::Duration;

use strum::{EnumString, IntoStaticStr};
use tandem_model::{
    CallId, CallbackUrl, ConferenceEventKind, ConferenceRole, HttpMethod, MachinePolicy,
    PhoneNumber, StatusEvent, StreamSides, StreamSpec, Timestamp,
};
use tandem_ssml::SpokenText;

use crate::{Conversation, ListenSpec, ReferStatuses};

/// One instruction of a document.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verb {
    /// `<Connect><Stream>`: a bot talks with the caller. The next verb waits for its end.
    Connect {
        /// The bot.
        stream: StreamSpec,
        /// Is asked for the next document, which replaces the remaining verbs.
        action: Option<Target>,
    },
    /// `<Connect><ConversationRelay>`: an application talks with the caller in text. The next verb waits for its end.
    Conversation {
        /// The application and its attributes.
        settings: Box<Conversation>,
        /// Is told the outcome, and asked for the next document.
        action: Option<Target>,
    },
    /// `<Start><Stream>`: a stream runs beside the following verbs.
    Start(StreamSpec),
    /// `<Stop><Stream>`: ends the stream with this name or sid.
    Stop(Box<str>),
    /// `<Start><Recording>`: the call is recorded beside the following verbs.
    StartRecording(RecordingSpec),
    /// `<Stop><Recording>`.
    StopRecording,
    /// `<Say>`, or `<Play>` with a URL.
    Play(Play),
    /// `<Play digits>`: sends these keys. `w` is a pause of half a second.
    SendKeys(Box<str>),
    /// `<Gather>`: takes the caller's keys or speech.
    Gather(Box<Gather>),
    /// `<Record>`: takes a voicemail.
    Record(Box<Record>),
    /// `<Dial>`: a second party is called. The next verb waits for the end of that call.
    Dial(Box<Dial>),
    /// `<Dial><Conference>`: the next verb waits until the caller has left the conference.
    Conference(Box<Conference>),
    /// `<Refer>`: the peer is asked to call another party itself. The next verb runs only if that fails.
    Refer(Box<Refer>),
    /// `<Pause>`. It does not answer a ringing call.
    Pause(Duration),
    /// `<Reject reason="busy">` is 486, and every other `<Reject>` 603.
    Reject(u16),
    /// `<Hangup>`.
    Hangup,
    /// `<Redirect>`: the document at this URL replaces the remaining verbs.
    Redirect(Target),
    /// `<Redirect>rule:NAME</Redirect>`: the call continues at the dispatch rule with this name or id.
    Continue(Box<str>),
    /// The caller has pressed none of the keys of its rule's menu. Not in TwiML.
    LeaveMenu,
    /// A verb that would connect the caller and is not supported, such as `<Enqueue>`. It counts as a party that has failed.
    Unsupported,
    /// Begins the *screening* of a `<Dial>`'s callee: documents that it hears alone, and can decline the call by. Not in TwiML.
    Screen,
    /// The end of a document. It hangs up, or connects a screened callee. Not in TwiML.
    End,
}

/// A URL of an application, and the method by which it is asked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Target {
    /// The absolute URL.
    pub url: CallbackUrl,
    /// POST by default.
    pub method: HttpMethod,
}

/// A URL that is told of these events.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StatusCallback<Event> {
    /// The application.
    pub target: Target,
    /// The chosen events, or Twilio's default for them.
    pub events: Vec<Event>,
}

/// Audio for the caller.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Prompt {
    /// A text to speak.
    Text(SpokenText),
    /// WAV or MP3.
    File(CallbackUrl),
    /// The built-in music.
    Music,
    /// The built-in beep.
    Beep,
}

/// A prompt, and how often it is played.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Play {
    /// The audio.
    pub prompt: Prompt,
    /// 1 to [`Self::MAX_TIMES`].
    pub times: u16,
}

/// A verb that can be nested in `<Gather>`, or fill the wait for a conference.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Cue {
    /// `<Say>` or `<Play>`.
    Play(Play),
    /// `<Pause>`.
    Pause(Duration),
}

/// The settings of `<Gather>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Gather {
    /// The nested verbs. The first key stops them.
    pub cues: Vec<Cue>,
    /// Gets the input. `None` in a document without a URL of its own, which then goes on with its next verb.
    pub action: Option<Target>,
    /// `numDigits`; 1 to [`Self::MAX_KEYS`], which is the default.
    pub max_keys: usize,
    /// `finishOnKey`; `#` by default, and empty for none.
    pub finish_keys: Box<str>,
    /// The time for the first key or word after the last cue, and for each further key; 5 s by default.
    pub timeout: Duration,
    /// `actionOnEmptyResult`.
    pub reports_empty: bool,
    /// `None` unless `input` names `speech`.
    pub speech: Option<SpeechInput>,
    /// The keys that have a target in the menu of the call's rule. Empty in TwiML.
    pub menu_keys: Box<str>,
}

/// The settings of a `<Gather>` that takes speech.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SpeechInput {
    /// `language`, `hints`, `speechTimeout` and `maxSpeechTime`.
    pub listen: ListenSpec,
    /// `bargeIn`: speech stops the nested verbs. Otherwise the caller is only heard after them.
    pub barges_in: bool,
    /// Whether `input` names `dtmf` too.
    pub accepts_keys: bool,
}

/// The settings of `<Record>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Record {
    /// Is told the recording, as for [`Gather::action`].
    pub action: Option<Target>,
    /// The silence that ends the recording; 5 s by default, and zero for none.
    pub timeout: Duration,
    /// `finishOnKey`; all keys by default.
    pub finish_keys: Box<str>,
    /// `maxLength`; an hour by default.
    pub max_length: Duration,
    /// `playBeep`.
    pub plays_beep: bool,
    /// The recording of the caller alone.
    pub recording: RecordingSpec,
    /// `None` until a recording has begun. It is saved, so that another gateway can tell `action` of the message.
    pub recording_url: Option<Box<str>>,
}

/// A recording of the audio that a call receives and is sent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecordingSpec {
    /// The verb or request that has asked for it.
    pub source: RecordingSource,
    /// The directions that are recorded.
    pub sides: StreamSides,
    /// The caller is on the left channel, and all others on the right.
    pub is_dual: bool,
    /// Whether it begins paused, as after the take-over of a paused one.
    pub is_paused: bool,
    /// `recordingStatusCallback`.
    pub status: Option<StatusCallback<RecordingEvent>>,
    /// `transcribeCallback` of a `<Record>`, which gets the text by POST. `None` for no transcription.
    pub transcribe_callback: Option<CallbackUrl>,
}

/// Twilio's field `RecordingSource`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "PascalCase")]
pub enum RecordingSource {
    /// `Record=true` of a new call.
    #[strum(serialize = "OutboundAPI")]
    OutboundApi,
    /// `POST Calls/{sid}/Recordings.json`.
    #[strum(serialize = "StartCallRecordingAPI")]
    StartApi,
    /// `<Start><Recording>`.
    #[strum(serialize = "StartCallRecordingTwiML")]
    StartVerb,
    /// `<Dial record>`.
    #[strum(serialize = "DialVerb")]
    Dial,
    /// `<Conference record>`.
    Conference,
    /// `<Record>`.
    #[strum(serialize = "RecordVerb")]
    Record,
}

/// A step of a recording that a status callback reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum RecordingEvent {
    /// It has begun.
    InProgress,
    /// Its file can be downloaded.
    Completed,
    /// It has no file.
    Absent,
}

/// The attributes of `<Dial>` that apply to callees and to a conference alike.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DialOptions {
    /// Is asked for the next document, which replaces the remaining verbs.
    pub action: Option<Target>,
    /// `timeLimit`, from the answer; four hours by default.
    pub time_limit: Duration,
    /// `hangupOnStar`.
    pub ends_on_star: bool,
    /// `record` of the `<Dial>`, or else of its `<Conference>`.
    pub recording: Option<RecordingSpec>,
}

/// The settings of a `<Dial>` that calls somebody.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dial {
    /// 1 to 10 parties. The first to answer is connected.
    pub callees: Vec<Callee>,
    /// They ring one after the other, and not together.
    pub is_sequential: bool,
    /// The number to show. The outbound trunk must list it.
    pub caller_id: Option<PhoneNumber>,
    /// How long a callee rings; 30 s by default.
    pub timeout: Duration,
    /// The other attributes.
    pub options: DialOptions,
    /// `None` until a callee has answered. A saved `<Dial>` that has it calls nobody again.
    pub answer: Option<DialAnswer>,
    /// `None` until a callee has answered, or all have failed.
    pub response: Option<Box<SipResponse>>,
}

/// The final response that has decided a `<Dial>`, for Twilio's fields `DialSip…`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SipResponse {
    /// The `Call-ID` of the call to the callee.
    pub sip_call_id: Box<str>,
    /// `None` if the call has ended without one.
    pub status: Option<u16>,
    /// Its `X-` and `User-to-User` fields, as lines `name:value`.
    pub custom_fields: Box<str>,
}

/// The callee that has answered a `<Dial>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DialAnswer {
    /// Its call.
    pub call: CallId,
    /// The time of the answer, by the wall clock, which other processes share.
    pub at: Timestamp,
}

/// One party of a `<Dial>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Callee {
    /// Where it is called.
    pub address: Address,
    /// `sendDigits`, as [`Verb::SendKeys`].
    pub keys: Box<str>,
    /// `url`: the first document of its [screening](Verb::Screen).
    pub screening: Option<Target>,
    /// `statusCallback`.
    pub status: Option<StatusCallback<StatusEvent>>,
    /// `machineDetection`, with `amdStatusCallback`.
    pub machine: Option<MachinePolicy>,
}

/// The address of a [`Callee`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Address {
    /// A number, as text or in `<Number>`. It is called over an outbound trunk.
    Number(PhoneNumber),
    /// The phones of an account: `<Client>USER</Client>` or `<Sip>sip:USER@accounts</Sip>`.
    Account(Box<str>),
    /// Any other `<Sip>`. It is called over the outbound trunk that has its server.
    Sip {
        /// The user part, without escapes.
        user: PhoneNumber,
        /// The host, with its port if the URI has one.
        server: Box<str>,
        /// The URI has `sips:` or `transport=tls`, so only a trunk with TLS may carry the call (RFC 3261 §26.2.2).
        needs_tls: bool,
        /// The `X-` and `User-to-User` fields of the URI's query.
        headers: Vec<(Box<str>, Box<str>)>,
    },
}

/// The settings of `<Refer>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refer {
    /// A `sip`, `sips` or `tel` URI of printable ASCII, without angle brackets. The first two may have header fields.
    pub uri: Box<str>,
    /// Is told the outcome. After a failure, its document replaces the remaining verbs.
    pub action: Option<Target>,
    /// Empty until the verb runs. A saved `<Refer>` that [is accepted](ReferStatuses::is_accepted) sends no second REFER.
    pub statuses: ReferStatuses,
}

/// The settings of `<Dial><Conference>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Conference {
    /// Calls with the same name meet.
    pub name: Box<str>,
    /// The attributes that the room decides by.
    pub role: ConferenceRole,
    /// `waitUrl`.
    pub wait: WaitAudio,
    /// `statusCallback`.
    pub status: Option<StatusCallback<ConferenceEventKind>>,
    /// The attributes of the `<Dial>`.
    pub options: DialOptions,
}

/// The audio that a caller hears until its conference starts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum WaitAudio {
    /// The built-in music, by default.
    Music,
    /// `waitUrl=""`.
    Silence,
    /// A file, or TwiML with cues.
    Url(Target),
}

impl Verb {
    /// The texts of a `<Say>`, also inside a `<Gather>`, or the greeting of a `<ConversationRelay>`.
    #[must_use]
    pub fn spoken_texts(&self) -> Vec<SpokenText> {
        if let Self::Play(Play {
            prompt: Prompt::Text(text),
            ..
        }) = self
        {
            return vec![text.clone()];
        }
        if let Self::Conversation { settings, .. } = self {
            return vec![
                settings.spoken(settings.greeting.as_str(), settings.tts_language.as_deref()),
            ];
        }
        let Self::Gather(gather) = self else {
            return Vec::new();
        };
        gather
            .cues
            .iter()
            .flat_map(|cue| Self::from(cue.clone()).spoken_texts())
            .collect()
    }

    /// The name or id of the rule at which the verb lets the call continue.
    #[must_use]
    pub fn rule(&self) -> Option<&str> {
        let Self::Continue(name) = self else {
            return None;
        };
        Some(name)
    }

    /// Whether the verb turns the caller's speech into text.
    #[must_use]
    pub fn needs_recogniser(&self) -> bool {
        matches!(self, Self::Conversation { .. })
            || matches!(self, Self::Gather(gather) if gather.speech.is_some())
            || matches!(self, Self::Record(record) if record.recording.transcribe_callback.is_some())
    }

    /// The element as its author has written it. `None` for a verb that is not in TwiML, or is listed as skipped.
    pub(crate) fn element(&self) -> Option<&'static str> {
        Some(match self {
            Self::Connect { .. } => "<Connect>",
            Self::Conversation { .. } => "<ConversationRelay>",
            Self::Start(_) | Self::StartRecording(_) => "<Start>",
            Self::Stop(_) | Self::StopRecording => "<Stop>",
            Self::Play(play) => play.element()?,
            Self::SendKeys(_) => "<Play digits>",
            Self::Gather(_) => "<Gather>",
            Self::Record(_) => "<Record>",
            Self::Dial(_) => "<Dial>",
            Self::Conference(_) => "<Conference>",
            Self::Refer(_) => "<Refer>",
            Self::Pause(_) => "<Pause>",
            Self::Reject(_) => "<Reject>",
            Self::Hangup => "<Hangup>",
            Self::Redirect(_) | Self::Continue(_) => "<Redirect>",
            Self::Unsupported | Self::LeaveMenu | Self::Screen | Self::End => return None,
        })
    }

    /// Whether the verb can give the caller something to hear, so that the call is worth keeping for it.
    pub(crate) fn is_audible(&self) -> bool {
        self.needs_answer()
            || matches!(
                self,
                Self::Connect { .. }
                    | Self::Conversation { .. }
                    | Self::Dial(_)
                    | Self::Redirect(_)
                    | Self::Continue(_)
            )
    }

    /// Whether the verb answers a ringing call, and waits until its audio flows.
    pub(crate) fn needs_answer(&self) -> bool {
        matches!(
            self,
            Self::Play(_)
                | Self::SendKeys(_)
                | Self::Gather(_)
                | Self::Record(_)
                | Self::Conference(_)
                | Self::Refer(_)
        )
    }

    /// Whether the verb may run in a screening. A callee that could dial would evade the limits of its caller.
    pub(crate) fn may_screen(&self) -> bool {
        matches!(
            self,
            Self::Play(_)
                | Self::SendKeys(_)
                | Self::Gather(_)
                | Self::Pause(_)
                | Self::Redirect(_)
                | Self::Reject(_)
                | Self::Hangup
                | Self::End
        )
    }

    pub(crate) fn into_cue(self) -> Option<Cue> {
        if let Self::Pause(length) = self {
            return Some(Cue::Pause(length));
        }
        let Self::Play(play) = self else { return None };
        Some(Cue::Play(play))
    }
}

impl From<Cue> for Verb {
    fn from(cue: Cue) -> Self {
        match cue {
            Cue::Play(play) => Self::Play(play),
            Cue::Pause(length) => Self::Pause(length),
        }
    }
}

impl Play {
    /// The count that `loop="0"` stands for, as at Twilio.
    pub const MAX_TIMES: u16 = 1_000;

    /// `None` for a built-in sound.
    pub(crate) fn element(&self) -> Option<&'static str> {
        match self.prompt {
            Prompt::Text(_) => Some("<Say>"),
            Prompt::File(_) => Some("<Play>"),
            Prompt::Music | Prompt::Beep => None,
        }
    }
}

impl Gather {
    /// The most keys of one `<Gather>`.
    pub const MAX_KEYS: usize = 128;
}

impl Dial {
    /// Whether the caller waits for a screening after the answer.
    #[must_use]
    pub fn is_screened(&self) -> bool {
        self.callees.iter().any(|callee| callee.screening.is_some())
    }
}

impl Refer {
    /// The value of `Refer-To`. Without brackets, the parameters of a SIP URI would be those of the field (RFC 3261 §20).
    #[must_use]
    pub fn refer_to(&self) -> String {
        if self.uri.starts_with("tel:") {
            self.uri.to_string()
        } else {
            format!("<{}>", self.uri)
        }
    }
}

/// Whether the server of an [`Address::Sip`] is the address of a trunk. Either may leave out the port 5060.
#[must_use]
pub fn is_same_server(server: &str, trunk_address: &str) -> bool {
    server
        .trim_end_matches(":5060")
        .eq_ignore_ascii_case(trunk_address.trim_end_matches(":5060"))
}

impl RecordingSpec {
    /// Both directions in one channel, without a status callback.
    #[must_use]
    pub fn new(source: RecordingSource) -> Self {
        Self {
            source,
            sides: StreamSides::Both,
            is_dual: false,
            is_paused: false,
            status: None,
            transcribe_callback: None,
        }
    }

    /// Reads Twilio's name of the recorded directions: `inbound`, `outbound` or `both`.
    #[must_use]
    pub fn parse_sides(text: &str) -> Option<StreamSides> {
        match text {
            "inbound" => Some(StreamSides::Inbound),
            "outbound" => Some(StreamSides::Outbound),
            "both" => Some(StreamSides::Both),
            _ => None,
        }
    }

    /// Reads Twilio's name of the channels, `mono` or `dual`, as [`Self::is_dual`].
    #[must_use]
    pub fn parse_channels(text: &str) -> Option<bool> {
        ["mono", "dual"].contains(&text).then_some(text == "dual")
    }
}

impl RecordingSource {
    /// Twilio's name.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl RecordingEvent {
    /// Twilio's name, which is also the value of `RecordingStatus`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Reads [`Self::as_str`].
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}
