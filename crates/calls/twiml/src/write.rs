//! Writes verbs as a document, in which they travel to other nodes.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use tandem_model::{
    ConferenceEventKind, Fallback, MachinePolicy, PhoneNumber, StatusEvent, StreamFormat,
    StreamSides, StreamSpec,
};
use tandem_ssml::Segment;

use crate::url_table::UrlTable;
use crate::{
    Address, Callee, Conference, Conversation, Dial, DialOptions, Gather, Play, Prompt, Record,
    RecordingEvent, RecordingSource, RecordingSpec, Refer, SpeechInput, StatusCallback, Target,
    Verb, WaitAudio,
};

/// A document with these verbs. All its URLs are absolute.
#[must_use]
pub fn write(verbs: &[Verb]) -> String {
    write_with(verbs, UrlTable::Off)
}

/// The document from which [`parse_saved`](crate::parse_saved) reads these verbs again.
///
/// It equals that of [`write()`], unless its URLs repeat more than 16 KiB of each other. The verbs from there on have abbreviated
/// URLs.
#[must_use]
pub fn write_saved(verbs: &[Verb]) -> String {
    write_with(verbs, UrlTable::new())
}

/// The text of a document in which each `<Redirect>` to the rule `old` leads to `new`. All else stays as its author has
/// written it. So does a name with character references, or with blanks after `rule:`.
#[must_use]
pub fn rename_rule(document: &str, old: &str, new: &str) -> String {
    const END: &str = "</Redirect>";
    let target = |name| format!("{}{}", Fallback::RULE_PREFIX, escape(name));
    let old = target(old);
    document
        .split_inclusive(END)
        .map(|part| {
            part.strip_suffix(END)
                .and_then(|part| part.trim_end().strip_suffix(&old))
                .filter(|start| start.trim_end().ends_with('>'))
                .map_or_else(
                    || part.to_owned(),
                    |start| [start, &target(new), END].concat(),
                )
        })
        .collect()
}

fn write_with(verbs: &[Verb], mut urls: UrlTable) -> String {
    let mut content = String::new();
    let mut abbreviated = String::new();
    for one in verbs {
        let element = verb(one, &mut urls);
        if urls.entries().is_empty() {
            content += &element;
        } else {
            abbreviated += &element;
        }
    }
    if !abbreviated.is_empty() {
        content += &Tag::new("Abbreviated")
            .with_entries(&urls)
            .around(&abbreviated);
    }
    Tag::new("Response").around(&content)
}

fn verb(verb: &Verb, urls: &mut UrlTable) -> String {
    match verb {
        Verb::Connect { stream, action } => Tag::new("Connect")
            .with_action(action.as_ref(), urls)
            .around(&stream_in(Tag::new("Stream"), stream, urls)),
        Verb::Conversation { settings, action } => Tag::new("Connect")
            .with_action(action.as_ref(), urls)
            .around(&conversation(settings)),
        Verb::Start(stream) => Tag::new("Start").around(&side_stream(stream, urls)),
        Verb::Stop(name) => Tag::new("Stop").around(&Tag::new("Stream").with("name", name).empty()),
        Verb::StartRecording(spec) => Tag::new("Start").around(&recording(spec, urls)),
        Verb::StopRecording => Tag::new("Stop").around(&Tag::new("Recording").empty()),
        Verb::Play(settings) => play(settings, urls),
        Verb::SendKeys(keys) => Tag::new("Play").with("digits", keys).empty(),
        Verb::Gather(settings) => gather(settings, urls),
        Verb::Record(settings) => record(settings, urls),
        Verb::Dial(settings) => dial(settings, urls),
        Verb::Conference(settings) => conference(settings, urls),
        Verb::Refer(settings) => refer(settings, urls),
        Verb::Pause(length) => Tag::new("Pause").with_seconds("length", *length).empty(),
        Verb::Reject(486) => Tag::new("Reject").with("reason", "busy").empty(),
        Verb::Reject(_) => Tag::new("Reject").empty(),
        Verb::Hangup => Tag::new("Hangup").empty(),
        Verb::Redirect(target) => Tag::new("Redirect")
            .with("method", target.method.as_str())
            .around_text(&urls.text(&target.url)),
        Verb::Continue(name) => {
            Tag::new("Redirect").around_text(&Fallback::Rule(name.clone()).to_string())
        }
        Verb::LeaveMenu => Tag::new("LeaveMenu").empty(),
        Verb::Unsupported => Tag::new("Enqueue").empty(),
        Verb::Screen => Tag::new("Screen").empty(),
        Verb::End => Tag::new("End").empty(),
    }
}

fn side_stream(stream: &StreamSpec, urls: &mut UrlTable) -> String {
    let tag = Tag::new("Stream");
    let tag = match stream.listen {
        None => tag.with("bidirectional", true),
        Some(StreamSides::Inbound) => tag,
        Some(StreamSides::Outbound) => tag.with("track", "outbound_track"),
        Some(StreamSides::Both) => tag.with("track", "both_tracks"),
    };
    stream_in(tag, stream, urls)
}

fn stream_in(tag: Tag, stream: &StreamSpec, urls: &mut UrlTable) -> String {
    let mut tag = tag
        .with("url", stream.url.as_str())
        .with("name", &stream.name)
        .with_optional(
            "statusCallback",
            stream.status_url.clone().map(|url| urls.text(&url.into())),
        )
        .with_optional("addedBy", stream.added_by.as_ref());
    if let StreamFormat::Pcm(rate) = stream.format {
        tag = tag.with("format", "pcm").with("sampleRate", rate);
    }
    tag.around(&parameters(&stream.parameters))
}

fn parameters(parameters: &BTreeMap<Box<str>, Box<str>>) -> String {
    parameters
        .iter()
        .map(|(name, value)| {
            Tag::new("Parameter")
                .with("name", name)
                .with("value", value)
                .empty()
        })
        .collect()
}

fn conversation(settings: &Conversation) -> String {
    let events = [
        settings.reports_speakers.then_some("speaker-events"),
        settings.reports_tokens.then_some("tokens-played"),
    ];
    let sensitivity = Conversation::SENSITIVITIES
        .into_iter()
        .find_map(|(name, length)| (settings.min_voice == Some(length)).then_some(name));
    let languages = settings.voices.iter().map(|(code, voice)| {
        Tag::new("Language")
            .with("code", code)
            .with("voice", voice)
            .empty()
    });
    Tag::new("ConversationRelay")
        .with("url", settings.url.as_str())
        .with("welcomeGreeting", settings.greeting.as_str())
        .with(
            "welcomeGreetingInterruptible",
            settings.greeting_interrupted_by.as_str(),
        )
        .with("interruptible", settings.interrupted_by.as_str())
        .with(
            "reportInputDuringAgentSpeech",
            settings.reported_during_reply.as_str(),
        )
        .with("dtmfDetection", settings.reports_dtmf)
        .with(
            "events",
            Vec::from_iter(events.into_iter().flatten()).join(" "),
        )
        .with("preemptible", settings.is_preemptible)
        .with_optional(
            "speechTimeout",
            settings.pause.as_ref().map(Duration::as_millis),
        )
        .with_optional("interruptSensitivity", sensitivity)
        .with("hints", &settings.hints)
        .with("transcriptionLanguage", &settings.transcription_language)
        .with_optional("ttsLanguage", settings.tts_language.as_ref())
        .around(&String::from_iter(
            languages.chain([parameters(&settings.parameters)]),
        ))
}

fn play(play: &Play, urls: &mut UrlTable) -> String {
    match &play.prompt {
        Prompt::Text(text) => Tag::new("Say")
            .with("loop", play.times)
            .around(&String::from_iter(text.segments().iter().map(segment))),
        Prompt::File(url) => Tag::new("Play")
            .with("loop", play.times)
            .around_text(&urls.text(url)),
        // These belong to other verbs, which play them again.
        Prompt::Music | Prompt::Beep => String::new(),
    }
}

fn segment(segment: &Segment) -> String {
    let attributes = segment.attributes();
    if attributes.is_empty() {
        return escape(segment.text());
    }
    attributes
        .into_iter()
        .fold(Tag::new("say-as"), |tag, (name, value)| {
            tag.with(name, value)
        })
        .around_text(&segment.text())
}

fn gather(gather: &Gather, urls: &mut UrlTable) -> String {
    let cues = String::from_iter(
        gather
            .cues
            .iter()
            .map(|cue| verb(&cue.clone().into(), urls)),
    );
    gather
        .speech
        .as_ref()
        .map_or_else(|| Tag::new("Gather"), speech_gather_tag)
        .with_action(gather.action.as_ref(), urls)
        .with("numDigits", gather.max_keys)
        .with("finishOnKey", &gather.finish_keys)
        .with_seconds("timeout", gather.timeout)
        .with("actionOnEmptyResult", gather.reports_empty)
        .with_optional(
            "menuKeys",
            Some(&gather.menu_keys).filter(|keys| !keys.is_empty()),
        )
        .around(&cues)
}

fn speech_gather_tag(speech: &SpeechInput) -> Tag {
    let input = if speech.accepts_keys {
        "dtmf speech"
    } else {
        "speech"
    };
    Tag::new("Gather")
        .with("input", input)
        .with("bargeIn", speech.barges_in)
        .with("language", &speech.listen.language)
        .with("hints", &speech.listen.hints)
        .with("speechTimeout", speech.listen.pause.as_secs_f64())
        .with_seconds("maxSpeechTime", speech.listen.max_length)
}

fn record(record: &Record, urls: &mut UrlTable) -> String {
    Tag::new("Record")
        .with_action(record.action.as_ref(), urls)
        .with_seconds("timeout", record.timeout)
        .with("finishOnKey", &record.finish_keys)
        .with_seconds("maxLength", record.max_length)
        .with("playBeep", record.plays_beep)
        .with_optional("recordingUrl", record.recording_url.as_deref())
        .with_optional(
            "transcribeCallback",
            record
                .recording
                .transcribe_callback
                .as_ref()
                .map(|url| urls.text(url)),
        )
        .with_recording(&record.recording, urls)
        .empty()
}

fn recording(spec: &RecordingSpec, urls: &mut UrlTable) -> String {
    Tag::new("Recording")
        .with("source", spec.source.as_str())
        .with("track", sides(spec))
        .with("channels", if spec.is_dual { "dual" } else { "mono" })
        .with_recording(spec, urls)
        .empty()
}

fn sides(spec: &RecordingSpec) -> &'static str {
    match spec.sides {
        StreamSides::Inbound => "inbound",
        StreamSides::Outbound => "outbound",
        StreamSides::Both => "both",
    }
}

fn refer(refer: &Refer, urls: &mut UrlTable) -> String {
    Tag::new("Refer")
        .with_action(refer.action.as_ref(), urls)
        .with_optional("referStatus", refer.statuses.refer)
        .with_optional("notifyStatus", refer.statuses.notify)
        .around(&Tag::new("Sip").around_text(&refer.uri))
}

fn dial(dial: &Dial, urls: &mut UrlTable) -> String {
    let answer = dial.answer.as_ref();
    let response = dial.response.as_deref();
    // The callee has chosen these texts, and XML cannot carry every character.
    let encoded = |text| utf8_percent_encode(text, NON_ALPHANUMERIC);
    dial_tag(&dial.options, urls)
        .with_seconds("timeout", dial.timeout)
        .with("sequential", dial.is_sequential)
        .with_optional("callerId", dial.caller_id.as_ref().map(PhoneNumber::as_str))
        .with_optional("answeredBy", answer.map(|answer| &answer.call))
        .with_optional("answeredAt", answer.map(|answer| answer.at.unix_nanos))
        .with_optional(
            "sipCallId",
            response.map(|response| encoded(&response.sip_call_id)),
        )
        .with_optional("sipStatus", response.and_then(|response| response.status))
        .with_optional(
            "sipFields",
            response.map(|response| encoded(&response.custom_fields)),
        )
        .around(&String::from_iter(
            dial.callees.iter().map(|one| callee(one, urls)),
        ))
}

fn dial_tag(options: &DialOptions, urls: &mut UrlTable) -> Tag {
    Tag::new("Dial")
        .with_action(options.action.as_ref(), urls)
        .with_seconds("timeLimit", options.time_limit)
        .with("hangupOnStar", options.ends_on_star)
        .with_record(options, RecordingSource::Dial, urls)
}

fn callee(callee: &Callee, urls: &mut UrlTable) -> String {
    let (name, text) = match &callee.address {
        Address::Number(number) => ("Number", number.as_str().to_owned()),
        Address::Account(user) => ("Client", user.to_string()),
        Address::Sip {
            user,
            server,
            needs_tls,
            headers,
        } => {
            let scheme = if *needs_tls { "sips" } else { "sip" };
            let encoded = |text| utf8_percent_encode(text, NON_ALPHANUMERIC);
            let fields = headers
                .iter()
                .map(|(name, value)| format!("{}={}", encoded(name), encoded(value)));
            let query = Vec::from_iter(fields).join("&");
            (
                "Sip",
                format!("{scheme}:{}@{server}?{query}", encoded(user.as_str())),
            )
        }
    };
    Tag::new(name)
        .with("sendDigits", &callee.keys)
        .with_target("url", "method", callee.screening.as_ref(), urls)
        .with_callback(
            "statusCallback",
            callee.status.as_ref(),
            StatusEvent::as_str,
            urls,
        )
        .with_machine(callee.machine.as_ref(), urls)
        .around_text(&text)
}

fn conference(conference: &Conference, urls: &mut UrlTable) -> String {
    let role = conference.role;
    let beep = match (role.beeps_on_enter, role.beeps_on_exit) {
        (true, true) => "true",
        (true, false) => "onEnter",
        (false, true) => "onExit",
        (false, false) => "false",
    };
    let tag = Tag::new("Conference")
        .with("startConferenceOnEnter", role.starts)
        .with("endConferenceOnExit", role.ends)
        .with("muted", role.is_muted)
        .with("beep", beep)
        .with("maxParticipants", role.max_participants)
        .with_callback(
            "statusCallback",
            conference.status.as_ref(),
            ConferenceEventKind::as_str,
            urls,
        )
        .with_record(&conference.options, RecordingSource::Conference, urls);
    let tag = match &conference.wait {
        WaitAudio::Music => tag,
        WaitAudio::Silence => tag.with("waitUrl", ""),
        WaitAudio::Url(target) => tag.with_target("waitUrl", "waitMethod", Some(target), urls),
    };
    dial_tag(&conference.options, urls).around(&tag.around_text(&conference.name))
}

/// An element without its content.
struct Tag {
    name: &'static str,
    attributes: String,
}

impl Tag {
    fn new(name: &'static str) -> Self {
        Self {
            name,
            attributes: String::new(),
        }
    }

    fn with(mut self, name: &str, value: impl Display) -> Self {
        self.attributes += &format!(" {name}=\"{}\"", escape(&value.to_string()));
        self
    }

    fn with_optional(self, name: &str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.with(name, value),
            None => self,
        }
    }

    fn with_seconds(self, name: &str, time: Duration) -> Self {
        self.with(name, time.as_secs())
    }

    fn with_action(self, action: Option<&Target>, urls: &mut UrlTable) -> Self {
        self.with_target("action", "method", action, urls)
    }

    fn with_target(
        self,
        url: &str,
        method: &str,
        target: Option<&Target>,
        urls: &mut UrlTable,
    ) -> Self {
        self.with_optional(url, target.map(|target| urls.text(&target.url)))
            .with_optional(method, target.map(|target| target.method.as_str()))
    }

    fn with_entries(self, urls: &UrlTable) -> Self {
        urls.entries()
            .iter()
            .enumerate()
            .fold(self, |tag, (index, entry)| {
                tag.with(&format!("url{index}"), entry)
            })
    }

    fn with_machine(self, policy: Option<&MachinePolicy>, urls: &mut UrlTable) -> Self {
        let Some(MachinePolicy {
            detection,
            url,
            method,
            ..
        }) = policy
        else {
            return self;
        };
        let target = url.clone().map(|url| Target {
            url,
            method: *method,
        });
        self.with("machineDetection", detection.twilio_mode())
            .with("machineDetectionTimeout", detection.timeout.as_secs())
            .with(
                "machineDetectionSpeechThreshold",
                detection.speech_threshold.as_millis(),
            )
            .with(
                "machineDetectionSpeechEndThreshold",
                detection.speech_end_threshold.as_millis(),
            )
            .with(
                "machineDetectionSilenceTimeout",
                detection.silence_timeout.as_millis(),
            )
            .with_target(
                "amdStatusCallback",
                "amdStatusCallbackMethod",
                target.as_ref(),
                urls,
            )
    }

    fn with_callback<Event: Copy>(
        self,
        name: &str,
        callback: Option<&StatusCallback<Event>>,
        name_of: fn(Event) -> &'static str,
        urls: &mut UrlTable,
    ) -> Self {
        let Some(callback) = callback else {
            return self;
        };
        let events = Vec::from_iter(callback.events.iter().copied().map(name_of));
        self.with_target(name, &format!("{name}Method"), Some(&callback.target), urls)
            .with(&format!("{name}Event"), events.join(" "))
    }

    /// Adds the attribute `record`, if this element has asked for the recording of the `<Dial>`.
    fn with_record(
        self,
        options: &DialOptions,
        source: RecordingSource,
        urls: &mut UrlTable,
    ) -> Self {
        let Some(spec) = options
            .recording
            .as_ref()
            .filter(|spec| spec.source == source)
        else {
            return self;
        };
        let suffix = if spec.is_dual { "-dual" } else { "" };
        self.with("record", format!("record-from-answer{suffix}"))
            .with("recordingTrack", sides(spec))
            .with_recording(spec, urls)
    }

    fn with_recording(self, spec: &RecordingSpec, urls: &mut UrlTable) -> Self {
        self.with_optional("paused", spec.is_paused.then_some(true))
            .with_callback(
                "recordingStatusCallback",
                spec.status.as_ref(),
                RecordingEvent::as_str,
                urls,
            )
    }

    fn empty(self) -> String {
        self.around("")
    }

    fn around_text(self, text: &impl Display) -> String {
        self.around(&escape(&text.to_string()))
    }

    fn around(self, content: &str) -> String {
        let Self { name, attributes } = self;
        format!("<{name}{attributes}>{content}</{name}>")
    }
}

fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            // A parser turns white space in an attribute into a blank (XML 1.0 §3.3.3).
            '\t' => escaped += "&#9;",
            '\n' => escaped += "&#10;",
            '\r' => escaped += "&#13;",
            '"' => escaped += "&#34;",
            '&' => escaped += "&#38;",
            '<' => escaped += "&#60;",
            '>' => escaped += "&#62;",
            // XML has no way to write these (XML 1.0 §2.2).
            '\0'..' ' | '\u{fffe}' | '\u{ffff}' => escaped.push(char::REPLACEMENT_CHARACTER),
            _ => escaped.push(letter),
        }
    }
    escaped
}
