//! Reads the forms that place and change a call.
//!
//! A form is the URL-encoded body of a request. A new call becomes a request of LiveKit's `CreateSIPParticipant`. The
//! *verbs* of a call are the steps of its TwiML script, such as `<Say>`.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_api_base::ApiError;
use tandem_model::{
    MachineDetection, MachinePolicy, PhoneNumber, StatusEvent, StreamSides, attribute,
};
use tandem_settings::write_duration;
use tandem_twiml::{
    Address, Document, RecordingEvent, RecordingSource, RecordingSpec, StatusCallback, Target, Verb,
};
use tandem_wire::livekit::CreateSipParticipantRequest;

use crate::error::TwilioCode;
use crate::form::{Form, wrong};

/// How long the callee may ring, in seconds, and Twilio's default.
const TIMEOUTS_S: RangeInclusive<u64> = 1..=600;
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a call may last, in seconds.
const TIME_LIMITS_S: RangeInclusive<u64> = 1..=86_400;

/// A change of a live call.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Update {
    /// `Status=completed` ends it in any state.
    Complete,
    /// `Status=canceled` ends it unless it is answered.
    Cancel,
    /// `Url` or `Twiml` gives it other verbs.
    Replace(Document),
}

/// The source of a call's verbs.
enum Instructions {
    Url(Target),
    Twiml { text: String, document: Document },
}

impl Instructions {
    fn into_document(self) -> Document {
        match self {
            Self::Url(target) => vec![Verb::Redirect(target)].into(),
            Self::Twiml { document, .. } => document,
        }
    }
}

/// The request for a new call, without its trunk and its room. `sip_call_to` is `To` as it was sent, for [`callee`].
pub(crate) fn new_call(form: &mut Form) -> Result<CreateSipParticipantRequest, ApiError> {
    let missing = || TwilioCode::MissingTo.with_text("To is missing: send the number to call");
    let to = form.take("To").ok_or_else(missing)?;
    let from = form.take("From").ok_or_else(|| {
        TwilioCode::MissingFrom.with_text("From is missing: send a number of an outbound trunk")
    })?;
    let timeout = form.take_seconds("Timeout", TIMEOUTS_S)?;
    let time_limit = form.take_seconds("TimeLimit", TIME_LIMITS_S)?;
    // `W` is a pause of a second, and `w` of half a second.
    let dtmf = form
        .take("SendDigits")
        .unwrap_or_default()
        .replace('W', "ww");
    let mut attributes = voice_attributes(form)?;
    // As at Twilio. A menu that takes keys would always be a machine.
    if dtmf.is_empty() {
        attributes.extend(
            machine_policy(form)?
                .iter()
                .flat_map(MachinePolicy::to_attributes),
        );
    }
    Ok(CreateSipParticipantRequest {
        sip_call_to: to,
        sip_number: from,
        dtmf,
        ringing_timeout: Some(write_duration(timeout.unwrap_or(DEFAULT_TIMEOUT))),
        max_call_duration: time_limit.map(write_duration),
        participant_attributes: attributes,
        ..CreateSipParticipantRequest::default()
    })
}

pub(crate) fn update(form: &mut Form) -> Result<Update, ApiError> {
    match form.take("Status").as_deref() {
        Some("completed") => return Ok(Update::Complete),
        Some("canceled") => return Ok(Update::Cancel),
        Some(other) => return Err(wrong("Status", other, "write completed or canceled")),
        None => {}
    }
    match instructions(form)? {
        Some(instructions) => Ok(Update::Replace(instructions.into_document())),
        None => {
            Err(TwilioCode::InvalidParameter
                .with_text("the form is empty: send Status, Url or Twiml"))
        }
    }
}

fn machine_policy(form: &mut Form) -> Result<Option<MachinePolicy>, ApiError> {
    let mode = form.take_with(
        "MachineDetection",
        MachineDetection::of_twilio_mode,
        "write Enable or DetectMessageEnd",
    )?;
    let Some(mut detection) = mode else {
        return Ok(None);
    };
    let timeout = form.take_seconds("MachineDetectionTimeout", MachineDetection::TIMEOUTS_S)?;
    detection.timeout = timeout.unwrap_or(detection.timeout);
    for (name, range, time) in [
        (
            "MachineDetectionSpeechThreshold",
            MachineDetection::SPEECH_THRESHOLDS_MS,
            &mut detection.speech_threshold,
        ),
        (
            "MachineDetectionSpeechEndThreshold",
            MachineDetection::SPEECH_END_THRESHOLDS_MS,
            &mut detection.speech_end_threshold,
        ),
        (
            "MachineDetectionSilenceTimeout",
            MachineDetection::SILENCE_TIMEOUTS_MS,
            &mut detection.silence_timeout,
        ),
    ] {
        *time = form.take_millis(name, range)?.unwrap_or(*time);
    }
    let mut policy = MachinePolicy {
        detection,
        delays_script: form.take_flag("AsyncAmd")? != Some(true),
        ..MachinePolicy::default()
    };
    if !policy.delays_script
        && let Some(target) = form.take_target(
            "AsyncAmdStatusCallback",
            "AsyncAmdStatusCallbackMethod",
            TwilioCode::InvalidStatusCallback,
        )?
    {
        policy.url = Some(target.url);
        policy.method = target.method;
    }
    Ok(Some(policy))
}

/// Reads `To`: a number or a `sip:` address.
pub(crate) fn callee(to: &str) -> Result<Address, ApiError> {
    // The trunk would get any other address as the user part of its URI.
    if to.contains([':', '@']) {
        return tandem_twiml::parse_address(to).map_err(|remedy| {
            TwilioCode::InvalidTo.with_text(format!(
                "To is not a SIP address that can be called: {remedy}"
            ))
        });
    }
    match PhoneNumber::read(to) {
        Ok(number) => Ok(Address::Number(number)),
        Err(error) => {
            Err(TwilioCode::InvalidTo.with_text(format!("To is not a phone number: {error}")))
        }
    }
}

/// The settings of a recording, without the field that asks for it.
pub(crate) fn recording(
    form: &mut Form,
    source: RecordingSource,
) -> Result<RecordingSpec, ApiError> {
    let is_dual = form.take_with(
        "RecordingChannels",
        RecordingSpec::parse_channels,
        "write mono or dual",
    )?;
    let sides = form.take_with(
        "RecordingTrack",
        RecordingSpec::parse_sides,
        "write inbound, outbound or both",
    )?;
    let target = form.take_target(
        "RecordingStatusCallback",
        "RecordingStatusCallbackMethod",
        TwilioCode::InvalidStatusCallback,
    )?;
    let mut events = form.take_events("RecordingStatusCallbackEvent", RecordingEvent::parse);
    if events.is_empty() {
        events.push(RecordingEvent::Completed);
    }
    Ok(RecordingSpec {
        sides: sides.unwrap_or(StreamSides::Both),
        is_dual: is_dual.unwrap_or(false),
        status: target.map(|target| StatusCallback { target, events }),
        ..RecordingSpec::new(source)
    })
}

/// `Url` comes before `Twiml`, as at Twilio.
fn instructions(form: &mut Form) -> Result<Option<Instructions>, ApiError> {
    if let Some(target) = form.take_target("Url", "Method", TwilioCode::InvalidUrl)? {
        return Ok(Some(Instructions::Url(target)));
    }
    let Some(text) = form.take("Twiml") else {
        return Ok(None);
    };
    let document = tandem_twiml::parse(&text, None)
        .map_err(|error| TwilioCode::InvalidTwiml.with_text(format!("Twiml: {error}")))?;
    for part in &document.skipped {
        // Without it the document would end, and hang up on a caller who was promised a transfer.
        if part.is_essential() {
            let text = format!(
                "Twiml: {part} is not supported: docs/applications/twilio.md lists the verbs"
            );
            return Err(TwilioCode::InvalidTwiml.with_text(text));
        }
        form.warn(&part.to_string());
    }
    Ok(Some(Instructions::Twiml { text, document }))
}

/// The participant attributes `tandem.voice.*`, which tell the gateway the call's script and its status callback.
fn voice_attributes(form: &mut Form) -> Result<BTreeMap<String, String>, ApiError> {
    let mut values = Vec::new();
    let mut add_target = |url, method, target: Target| {
        values.push((url, target.url.to_string()));
        values.push((method, target.method.as_str().to_owned()));
    };
    let missing = || TwilioCode::InvalidUrl.with_text("Url is missing: send Url or Twiml");
    let instructions = instructions(form)?.ok_or_else(missing)?;
    let is_recorded = form.take_flag("Record")?;
    let mut twiml = None;
    match instructions {
        _ if is_recorded == Some(true) => {
            let start = Verb::StartRecording(recording(form, RecordingSource::OutboundApi)?);
            twiml = Some(tandem_twiml::write(
                &[vec![start], instructions.into_document().verbs].concat(),
            ));
        }
        Instructions::Url(target) => {
            add_target(attribute::VOICE_URL, attribute::VOICE_METHOD, target)
        }
        Instructions::Twiml { text, .. } => twiml = Some(text),
    }
    if let Some(target) =
        form.take_target("FallbackUrl", "FallbackMethod", TwilioCode::InvalidUrl)?
    {
        add_target(
            attribute::VOICE_FALLBACK_URL,
            attribute::VOICE_FALLBACK_METHOD,
            target,
        );
    }
    if let Some(target) = form.take_target(
        "StatusCallback",
        "StatusCallbackMethod",
        TwilioCode::InvalidStatusCallback,
    )? {
        add_target(
            attribute::VOICE_STATUS_URL,
            attribute::VOICE_STATUS_METHOD,
            target,
        );
        let events = form.take_events("StatusCallbackEvent", |name| StatusEvent::parse(name).ok());
        let names = Vec::from_iter(events.into_iter().map(StatusEvent::as_str));
        values.push((attribute::VOICE_STATUS_EVENTS, names.join(" ")));
    }
    values.extend(twiml.map(|text| (attribute::VOICE_TWIML, text)));
    let attributes = values
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    Ok(attributes.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn form(body: &str) -> Form {
        Form::decode(body.as_bytes()).expect("a form")
    }

    #[test]
    fn fields_of_a_new_call() {
        let mut form = form(
            "To=%2B4930222&From=100&Url=http://a.test/v&Twiml=x&SendDigits=1W2&TimeLimit=9&Trim=x\
             &StatusCallback=http://a.test/s&StatusCallbackEvent=ringing&StatusCallbackEvent=answered+busy+completed",
        );
        let request = new_call(&mut form).expect("valid");
        let attributes = &request.participant_attributes;

        assert_eq!(request.dtmf, "1ww2");
        assert_eq!(request.ringing_timeout.map(|time| time.seconds), Some(60));
        assert_eq!(request.max_call_duration.map(|time| time.seconds), Some(9));
        assert_eq!(attributes["tandem.voice.url"], "http://a.test/v");
        assert_eq!(
            attributes["tandem.voice.status_events"],
            "ringing answered completed"
        );
        assert_eq!(
            form.take_warnings(),
            [
                "StatusCallbackEvent busy is ignored",
                "Twiml is ignored",
                "Trim is ignored"
            ]
        );
    }

    #[test]
    fn wrong_callees() {
        for to in ["+493O", "client:anna", "a@b", "sip:b", "sip:a@b?Route=c"] {
            let error = callee(to).expect_err(to);
            assert_eq!(error.meta["twilio_code"], "21211", "{to}");
        }
    }

    #[test]
    fn codes_of_wrong_calls() {
        for (body, code) in [
            ("From=1&Url=http://a.test", "21201"),
            ("To=2&Url=http://a.test", "21213"),
            ("To=2&From=1", "21205"),
            ("To=2&From=1&Url=ftp://a.test", "21205"),
            ("To=2&From=1&Twiml=<Dial/>", "12100"),
            ("To=2&From=1&Twiml=<Response><Enqueue/></Response>", "12100"),
            ("To=2&From=1&Url=http://a.test&Timeout=0", "20001"),
            ("To=2&From=1&Url=http://a.test&StatusCallback=a", "21609"),
        ] {
            let error = new_call(&mut form(body)).expect_err(body);
            assert_eq!(error.meta["twilio_code"], code, "{body}");
        }
    }
}
