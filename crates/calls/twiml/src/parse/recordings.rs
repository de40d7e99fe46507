//! `<Record>`, `<Start><Recording>`, and the attribute `record` of `<Dial>` and `<Conference>`.

use std::time::Duration;

use tandem_model::{CallbackUrl, StreamSides};

use super::{Element, InvalidTwiml, MAX_SECONDS};
use crate::{Record, RecordingEvent, RecordingSource, RecordingSpec, Verb};

const DEFAULT_SILENCE: Duration = Duration::from_secs(5);
const DEFAULT_MAX_LENGTH: Duration = Duration::from_secs(3_600);

pub(super) fn record(record: Element<'_>) -> Result<Verb, InvalidTwiml> {
    let timeout = record.seconds("timeout", 0..=MAX_SECONDS);
    let max_length = record.seconds("maxLength", 1..=MAX_SECONDS);
    let recording_url = record.is_saved().then(|| record.attribute("recordingUrl"));
    Ok(Verb::Record(Box::new(Record {
        action: record.action_or_document()?,
        timeout: timeout.unwrap_or(DEFAULT_SILENCE),
        finish_keys: record.finish_keys("1234567890*#"),
        max_length: max_length.unwrap_or(DEFAULT_MAX_LENGTH),
        plays_beep: record.flag("playBeep").unwrap_or(true),
        recording: RecordingSpec {
            sides: StreamSides::Inbound,
            transcribe_callback: transcribe_callback(record),
            ..spec(record, RecordingSource::Record)?
        },
        recording_url: recording_url.flatten().map(Box::from),
    })))
}

/// As at Twilio, the callback implies `transcribe`. Without a callback, `transcribe` is skipped, because no text is stored.
fn transcribe_callback(record: Element<'_>) -> Option<CallbackUrl> {
    // A wrong URL must not cost the message itself.
    let Some(url) = record.value("transcribeCallback", |text| {
        record.url(text).ok().filter(|_| !text.is_empty())
    }) else {
        record.value("transcribe", |text| {
            text.eq_ignore_ascii_case("false").then_some(())
        });
        return None;
    };
    record.flag("transcribe").unwrap_or(true).then_some(url)
}

/// The `<Recording>` in a `<Start>`.
pub(super) fn started(recording: Element<'_>) -> Result<RecordingSpec, InvalidTwiml> {
    recording.allow(&["name"]);
    // `source` is not Twilio's. The REST API starts its recordings by this verb.
    let source = recording.value("source", |text| {
        use RecordingSource::{OutboundApi, StartApi, StartVerb};
        [OutboundApi, StartApi, StartVerb]
            .into_iter()
            .find(|source| source.as_str() == text)
    });
    let sides = recording.value("track", RecordingSpec::parse_sides);
    let is_dual = recording.value("channels", RecordingSpec::parse_channels);
    Ok(RecordingSpec {
        sides: sides.unwrap_or(StreamSides::Both),
        is_dual: is_dual.unwrap_or(true),
        ..spec(recording, source.unwrap_or(RecordingSource::StartVerb))?
    })
}

/// The recording that a `<Dial>` or a `<Conference>` asks for.
pub(super) fn of_attribute(
    element: Element<'_>,
    source: RecordingSource,
) -> Result<Option<RecordingSpec>, InvalidTwiml> {
    let is_dual = element.value("record", |text| {
        match text.to_ascii_lowercase().trim_start_matches("record-from-") {
            "false" | "do-not-record" => Some(None),
            "true" | "answer" | "ringing" | "start" => Some(Some(false)),
            "answer-dual" | "ringing-dual" => Some(Some(true)),
            _ => None,
        }
    });
    let sides = element.value("recordingTrack", RecordingSpec::parse_sides);
    let spec = spec(element, source)?;
    Ok(is_dual.flatten().map(|is_dual| RecordingSpec {
        sides: sides.unwrap_or(StreamSides::Both),
        is_dual,
        ..spec
    }))
}

fn spec(element: Element<'_>, source: RecordingSource) -> Result<RecordingSpec, InvalidTwiml> {
    element.value("trim", |text| (text == "do-not-trim").then_some(()));
    let names = [
        "recordingStatusCallback",
        "recordingStatusCallbackMethod",
        "recordingStatusCallbackEvent",
    ];
    Ok(RecordingSpec {
        is_paused: element.is_saved() && element.flag("paused") == Some(true),
        status: element.status_callback(
            names,
            RecordingEvent::parse,
            &[RecordingEvent::Completed],
        )?,
        ..RecordingSpec::new(source)
    })
}
