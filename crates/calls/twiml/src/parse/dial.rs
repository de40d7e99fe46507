//! `<Dial>`, with its callees or its conference.

use std::time::Duration;

use percent_encoding::percent_decode_str;
use tandem_model::{
    ACCOUNTS_TRUNK, CallId, ConferenceEventKind, ConferenceRole, InvalidNumber, MachineDetection,
    MachinePolicy, PhoneNumber, StatusEvent, Timestamp, combine_fields,
};

use super::{Element, InvalidTwiml, MAX_SECONDS, recordings};
use crate::{
    Address, Callee, Conference, Dial, DialAnswer, DialOptions, RecordingSource, SipResponse, Verb,
    WaitAudio,
};

/// The most callees of one `<Dial>`, as at Twilio.
const MAX_CALLEES: usize = 10;
/// How long a callee may ring, in seconds.
const MAX_TIMEOUT_S: u64 = 600;
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);
const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(14_400);
/// The longest name of a conference, in bytes. With a prefix and an API key, it is the name of a room.
const MAX_CONFERENCE_NAME_LEN: usize = 128;
/// The most calls of a conference, as at Twilio.
const MAX_PARTICIPANTS: u32 = 250;
/// The longest query of a `<Sip>`, in bytes, as at Twilio.
const MAX_HEADERS_LEN: usize = 1_024;
const STATUS_CALLBACK: [&str; 3] = [
    "statusCallback",
    "statusCallbackMethod",
    "statusCallbackEvent",
];

pub(super) fn dial(dial: Element<'_>) -> Result<Verb, InvalidTwiml> {
    // A caller that still rings is always answered together with its callee.
    dial.allow(&["answerOnBridge"]);
    let time_limit = dial.seconds("timeLimit", 1..=MAX_SECONDS);
    let options = DialOptions {
        action: dial.action()?,
        time_limit: time_limit.unwrap_or(DEFAULT_TIME_LIMIT),
        ends_on_star: dial.flag("hangupOnStar").unwrap_or(false),
        recording: recordings::of_attribute(dial, RecordingSource::Dial)?,
    };
    let timeout = dial.seconds("timeout", 1..=MAX_TIMEOUT_S);
    let caller_id = dial
        .attribute("callerId")
        .map(|text| match PhoneNumber::read(text) {
            // Applications pass on the caller as they have got it, such as client:ann.
            Err(InvalidNumber::Character(..) | InvalidNumber::Empty) => Ok(PhoneNumber::new(text)),
            read => read.map_err(|fault| {
                dial.fault(format!("callerId is no phone number, because {fault}"))
            }),
        })
        .transpose()?;
    if let Some(element) = dial.child("Conference") {
        return Ok(Verb::Conference(Box::new(conference(element, options)?)));
    }
    let callees = callees(dial)?;
    if callees.is_empty() {
        return Ok(Verb::Unsupported);
    }
    Ok(Verb::Dial(Box::new(Dial {
        callees,
        is_sequential: dial.flag("sequential").unwrap_or(false),
        caller_id,
        timeout: timeout.unwrap_or(DEFAULT_TIMEOUT),
        options,
        answer: saved_answer(dial),
        response: saved_response(dial),
    })))
}

fn saved_answer(dial: Element<'_>) -> Option<DialAnswer> {
    let dial = Some(dial).filter(|dial| dial.is_saved())?;
    let unix_nanos = dial.number("answeredAt", 0..=u64::MAX)?;
    Some(DialAnswer {
        call: CallId::try_new(dial.attribute("answeredBy")?).ok()?,
        at: Timestamp { unix_nanos },
    })
}

fn saved_response(dial: Element<'_>) -> Option<Box<SipResponse>> {
    let dial = Some(dial).filter(|dial| dial.is_saved())?;
    Some(Box::new(SipResponse {
        sip_call_id: decoded(dial.raw("sipCallId")?),
        status: dial.number("sipStatus", 100..=699),
        custom_fields: decoded(dial.raw("sipFields")?),
    }))
}

/// Empty if no child is supported, as for `<Queue>`.
fn callees(dial: Element<'_>) -> Result<Vec<Callee>, InvalidTwiml> {
    let mut callees = Vec::new();
    if !dial.text().is_empty() || dial.children().next().is_none() {
        callees.push(Callee {
            address: Address::Number(number(dial, dial.text())?),
            keys: Box::default(),
            screening: None,
            status: None,
            machine: None,
        });
    }
    let nouns = dial
        .children()
        .filter(|child| matches!(child.name(), "Number" | "Client" | "Sip"));
    for noun in nouns.take(MAX_CALLEES - callees.len()) {
        callees.push(callee(noun)?);
    }
    Ok(callees)
}

fn callee(noun: Element<'_>) -> Result<Callee, InvalidTwiml> {
    noun.accept();
    let text = noun.child("Identity").unwrap_or(noun).text();
    let address = match noun.name() {
        "Number" => Address::Number(number(noun, text)?),
        "Client" if text.is_empty() => return Err(noun.fault("write the user of an account")),
        "Client" => Address::Account(text.into()),
        _ => parse_address(text).map_err(|remedy| noun.fault(remedy))?,
    };
    let parse_event = |name: &str| StatusEvent::parse(name).ok();
    Ok(Callee {
        address,
        keys: noun.keys("sendDigits")?,
        screening: noun.optional_target("url", "method")?,
        status: noun.status_callback(STATUS_CALLBACK, parse_event, &[StatusEvent::Completed])?,
        machine: machine(noun)?,
    })
}

fn machine(noun: Element<'_>) -> Result<Option<MachinePolicy>, InvalidTwiml> {
    let Some(defaults) = noun.value("machineDetection", MachineDetection::of_twilio_mode) else {
        return Ok(None);
    };
    let millis = |name, range, default| {
        noun.number(name, range)
            .map_or(default, Duration::from_millis)
    };
    let timeout = noun.seconds("machineDetectionTimeout", MachineDetection::TIMEOUTS_S);
    let target = noun.optional_target("amdStatusCallback", "amdStatusCallbackMethod")?;
    Ok(Some(MachinePolicy {
        detection: MachineDetection {
            timeout: timeout.unwrap_or(defaults.timeout),
            speech_threshold: millis(
                "machineDetectionSpeechThreshold",
                MachineDetection::SPEECH_THRESHOLDS_MS,
                defaults.speech_threshold,
            ),
            speech_end_threshold: millis(
                "machineDetectionSpeechEndThreshold",
                MachineDetection::SPEECH_END_THRESHOLDS_MS,
                defaults.speech_end_threshold,
            ),
            silence_timeout: millis(
                "machineDetectionSilenceTimeout",
                MachineDetection::SILENCE_TIMEOUTS_MS,
                defaults.silence_timeout,
            ),
            ..defaults
        },
        method: target
            .as_ref()
            .map(|target| target.method)
            .unwrap_or_default(),
        url: target.map(|target| target.url),
        delays_script: false,
    }))
}

fn number(element: Element<'_>, text: &str) -> Result<PhoneNumber, InvalidTwiml> {
    PhoneNumber::read(text).map_err(|fault| {
        if matches!(fault, InvalidNumber::Character(..) | InvalidNumber::Empty) {
            return element.fault("write a phone number, with + and its country code");
        }
        element.fault(fault)
    })
}

/// Reads `sip:user@host:port;parameters?headers`. The trunk chooses the transport, so the parameters are dropped. Only a
/// demand for TLS is kept, by `sips:` or `transport=tls`.
///
/// # Errors
/// The remedy, if the URI lacks its user or its host, demands TLS of an account, or has a header field other than `X-` and `User-to-User`.
pub fn parse_address(uri: &str) -> Result<Address, String> {
    let malformed = || "write an address such as sip:user@pbx.example.com".to_owned();
    let (uri, query) = uri.split_once('?').unwrap_or((uri, ""));
    let rest = uri
        .strip_prefix("sip:")
        .or_else(|| uri.strip_prefix("sips:"));
    let (user, server) = rest
        .and_then(|rest| rest.split_once('@'))
        .ok_or_else(malformed)?;
    let mut parts = server.split(';');
    let server = parts.next().unwrap_or_default();
    let needs_tls =
        uri.starts_with("sips:") || parts.any(|part| part.eq_ignore_ascii_case("transport=tls"));
    let user = decoded(user);
    if user.is_empty() || server.is_empty() {
        return Err(malformed());
    }
    if server == ACCOUNTS_TRUNK {
        if needs_tls {
            return Err(
                "write sip:USER@accounts, because each phone chooses its own transport".to_owned(),
            );
        }
        return Ok(Address::Account(user));
    }
    let headers = query
        .split('&')
        .filter(|field| !field.is_empty())
        .map(|field| field.split_once('=').unwrap_or((field, "")))
        .map(|(name, value)| (decoded(name), decoded(value)));
    let headers = Vec::from_iter(headers);
    let length: usize = headers
        .iter()
        .map(|(name, value)| name.len() + value.len())
        .sum();
    if length > MAX_HEADERS_LEN
        || !headers
            .iter()
            .all(|(name, value)| is_custom_header(name, value))
    {
        return Err(format!(
            "write only header fields that begin with X-, or User-to-User, in at most {MAX_HEADERS_LEN} bytes"
        ));
    }
    let user = match PhoneNumber::read(&user) {
        Ok(user) => user,
        // In an address, `nan` is a user and no missing value.
        Err(InvalidNumber::Placeholder) if user.chars().all(char::is_alphabetic) => {
            PhoneNumber::new(&user)
        }
        Err(_) => return Err(malformed()),
    };
    Ok(Address::Sip {
        user,
        server: server.into(),
        needs_tls,
        headers: combine_fields(headers),
    })
}

fn decoded(text: &str) -> Box<str> {
    percent_decode_str(text).decode_utf8_lossy().into()
}

/// Any other field could change the route or the identity of the call.
fn is_custom_header(name: &str, value: &str) -> bool {
    let name = name.to_ascii_lowercase();
    (name.starts_with("x-") || name == "user-to-user")
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
        && !value.contains(char::is_control)
}

fn conference(element: Element<'_>, mut options: DialOptions) -> Result<Conference, InvalidTwiml> {
    let name = element.text();
    if !(1..=MAX_CONFERENCE_NAME_LEN).contains(&name.len()) {
        return Err(element.fault(format!(
            "write a name of 1 to {MAX_CONFERENCE_NAME_LEN} bytes"
        )));
    }
    let parse_event = |name: &str| {
        ConferenceEventKind::parse(name).filter(|kind| *kind != ConferenceEventKind::Beep)
    };
    let default_events = [ConferenceEventKind::Start, ConferenceEventKind::End];
    let status = element.status_callback(STATUS_CALLBACK, parse_event, &default_events)?;
    // A call has one recording for a verb, and that of the `<Dial>` has the whole conference too.
    if options.recording.is_none() {
        options.recording = recordings::of_attribute(element, RecordingSource::Conference)?;
    }
    let source = options.recording.as_ref().map(|recording| recording.source);
    let (beeps_on_enter, beeps_on_exit) = element.value("beep", beeps).unwrap_or((true, true));
    let max_participants = element.number("maxParticipants", 2..=MAX_PARTICIPANTS);
    Ok(Conference {
        name: name.into(),
        role: ConferenceRole {
            starts: element.flag("startConferenceOnEnter").unwrap_or(true),
            ends: element.flag("endConferenceOnExit").unwrap_or(false),
            is_muted: element.flag("muted").unwrap_or(false),
            beeps_on_enter,
            beeps_on_exit,
            can_report: status.is_some(),
            can_record: source == Some(RecordingSource::Conference),
            max_participants: max_participants.unwrap_or(MAX_PARTICIPANTS),
        },
        wait: match element.optional_target("waitUrl", "waitMethod")? {
            Some(target) => WaitAudio::Url(target),
            None if element.raw("waitUrl").is_some() => WaitAudio::Silence,
            None => WaitAudio::Music,
        },
        status,
        options,
    })
}

/// Whether there is a beep when the call joins, and when it leaves.
fn beeps(text: &str) -> Option<(bool, bool)> {
    match &*text.to_ascii_lowercase() {
        "true" => Some((true, true)),
        "false" => Some((false, false)),
        "onenter" => Some((true, false)),
        "onexit" => Some((false, true)),
        _ => None,
    }
}
