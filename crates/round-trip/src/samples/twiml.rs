//! Samples of the verbs that a call may have to save. Their values are within the limits of the parser.

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_model::{
    ConferenceEventKind, ConferenceRole, MachineDetection, MachinePolicy, StatusEvent,
    StreamFormat, StreamSides, StreamSpec, WebhookUrl,
};
use tandem_twiml::*;

use super::status;
use crate::{Sample, Sampler, fill, samples};

samples! { s,
    enum Verb {
        Connect { stream: StreamSpec { listen: None, ..s.any() }, action },
        Conversation { settings: conversation(s), action },
        Start(s.any()), Stop(s.any()), StartRecording(s.any()), StopRecording, Play(s.any()), SendKeys("1w#".into()),
        Gather(s.any()), Record(s.any()), Dial(s.any()), Conference(s.any()), Refer(s.any()), Pause(seconds(s, 0..=600)),
        Reject(s.pick(&[486, 603])), Hangup, Redirect(s.any()), Continue(s.any()), LeaveMenu, Unsupported, Screen, End,
    }
    struct Target { url, method }
    struct StreamSpec { url, name, format, listen, parameters, status_url, added_by }
    enum StreamFormat { Twilio, Pcm(s.pick(&[8_000, 16_000])) }
    enum StreamSides { Inbound, Outbound, Both }

    // Music and beeps are parts of other verbs.
    struct Play {
        prompt: s.maybe(|s| Prompt::File(s.any())).unwrap_or_else(|| Prompt::Text(spoken_text(s))),
        times: s.within(1..=Play::MAX_TIMES),
    }
    enum Cue { Play(s.any()), Pause(seconds(s, 0..=600)) }
    struct Gather {
        cues, action, max_keys: s.within(1..=Gather::MAX_KEYS), finish_keys: keys(s), timeout: seconds(s, 0..=600),
        reports_empty, speech, menu_keys: keys(s),
    }
    struct SpeechInput { listen, barges_in, accepts_keys }
    struct ListenSpec {
        language, hints, pause: seconds(s, 2..=10), max_length: seconds(s, 1..=10),
        // No attribute sets it.
        min_voice: ListenSpec::default().min_voice,
    }

    struct Record {
        action, timeout: seconds(s, 0..=600), finish_keys: keys(s), max_length: seconds(s, 1..=600), plays_beep,
        recording: RecordingSpec {
            sides: StreamSides::Inbound, is_dual: false, transcribe_callback: s.any(),
            ..recording(s, RecordingSource::Record)
        },
        recording_url,
    }
    struct RecordingSpec {
        source: s.pick(&[RecordingSource::OutboundApi, RecordingSource::StartApi, RecordingSource::StartVerb]),
        sides, is_dual, is_paused, status,
        // Only `<Record>` has one.
        transcribe_callback: None,
    }
    enum RecordingEvent { InProgress, Completed, Absent }

    struct Dial {
        callees: s.any::<[Callee; 2]>().into(), is_sequential, caller_id, timeout: seconds(s, 1..=600), options, answer,
        response,
    }
    struct DialOptions {
        action, time_limit: seconds(s, 1..=600), ends_on_star, recording: s.maybe(|s| recording(s, RecordingSource::Dial)),
    }
    struct DialAnswer { call, at }
    struct SipResponse { sip_call_id, status: status(s), custom_fields }
    struct Callee { address, keys: keys(s), screening, status, machine }
    enum Address {
        Number(s.any()), Account(s.any()),
        Sip { user, server: "pbx.test:5070".into(), needs_tls, headers: Vec::from_iter(s.maybe(|s| ("X-Case".into(), s.any()))) },
    }
    enum StatusEvent { Initiated, Ringing, Answered, Completed }
    type MachinePolicy = {
        let target: Option<Target> = s.any();
        fill!(s, MachinePolicy {
            detection, method: target.as_ref().map(|target| target.method).unwrap_or_default(),
            url: target.map(|target| target.url),
            // Only a call of the API waits for the result.
            delays_script: false,
        })
    };
    struct MachineDetection {
        awaits_message_end, timeout: seconds(s, MachineDetection::TIMEOUTS_S),
        speech_threshold: Duration::from_millis(s.within(MachineDetection::SPEECH_THRESHOLDS_MS)),
        speech_end_threshold: Duration::from_millis(s.within(MachineDetection::SPEECH_END_THRESHOLDS_MS)),
        silence_timeout: Duration::from_millis(s.within(MachineDetection::SILENCE_TIMEOUTS_MS)),
    }

    type Conference = {
        let status: Option<StatusCallback<_>> = s.any();
        let can_record: bool = s.any();
        let mut options: DialOptions = s.any();
        if can_record {
            options.recording = Some(recording(s, RecordingSource::Conference));
        }
        let role = fill!(s, ConferenceRole {
            starts, ends, is_muted, beeps_on_enter, beeps_on_exit, can_report: status.is_some(), can_record: can_record,
            max_participants: s.within(2..=250),
        });
        Self { name: s.any(), role, wait: s.any(), status, options }
    };
    type ConferenceEventKind = s.pick(&[Self::Start, Self::End, Self::Join, Self::Leave]);
    enum WaitAudio { Music, Silence, Url(s.any()) }
    struct Refer { uri: format!("sip:{}@pbx.test", s.any::<u16>()).into(), action, statuses }
    struct ReferStatuses { refer: status(s), notify: status(s) }

    type Cookies = {
        let mut cookies = Self::default();
        for (url, name, value) in s.any::<Vec<(WebhookUrl, u16, String)>>() {
            cookies.set(&url, &format!("c{name}={value}"));
        }
        cookies
    };
}

impl<Event: Sample> Sample for StatusCallback<Event> {
    fn sample(s: &mut Sampler) -> Self {
        Self {
            target: s.any(),
            events: s.any::<[Event; 2]>().into(),
        }
    }
}

fn seconds(s: &mut Sampler, range: RangeInclusive<u64>) -> Duration {
    Duration::from_secs(s.within(range))
}

fn keys(s: &mut Sampler) -> Box<str> {
    s.pick(&["", "#", "1*"]).into()
}

fn recording(s: &mut Sampler, source: RecordingSource) -> RecordingSpec {
    RecordingSpec { source, ..s.any() }
}

fn spoken_text(s: &mut Sampler) -> SpokenText {
    let digits: u16 = s.any();
    let markup = format!("Press <say-as interpret-as='digits'>{digits}</say-as><break/>now");
    SpokenText::from_markup(&markup, s.maybe(|_| "de-DE"), s.maybe(|_| "alice"))
}

/// Its fields are private, so it comes from a document with every attribute.
fn conversation(s: &mut Sampler) -> Box<Conversation> {
    let [dtmf, preemptible]: [bool; 2] = s.any();
    let [greeting, reply, reported] = [(); 3].map(|()| s.pick(&["none", "dtmf", "speech", "any"]));
    let events = s.pick(&["", "speaker-events", "tokens-played"]);
    let sensitivity = s.pick(&["", "low", "high"]);
    let pause = s.within(0..5_000);
    let document = format!(
        r#"<Response><Connect><ConversationRelay url="wss://bot.test" welcomeGreeting="A &amp; B" hints="a, b"
             welcomeGreetingInterruptible="{greeting}" interruptible="{reply}" reportInputDuringAgentSpeech="{reported}"
             dtmfDetection="{dtmf}" preemptible="{preemptible}" events="{events}" speechTimeout="{pause}"
             interruptSensitivity="{sensitivity}" ttsLanguage="de-DE" transcriptionLanguage="fr-FR" voice="alice">
           <Language code="es-ES" voice="man"/><Parameter name="a" value=" b"/></ConversationRelay></Connect></Response>"#
    );
    let Some(Verb::Conversation { settings, .. }) =
        parse(&document, None).expect("valid").verbs.pop()
    else {
        panic!("the document has no conversation");
    };
    settings
}
