//! `<ConversationRelay>`.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use super::{Element, InvalidTwiml};
use crate::Conversation;
use crate::conversation::{InputKinds, Token};

/// The range of `speechTimeout`, in milliseconds.
const PAUSES: RangeInclusive<u64> = 600..=5_000;
/// The attributes that choose Twilio's suppliers. Here the node's settings do that.
const SUPPLIERS: [&str; 3] = ["ttsProvider", "transcriptionProvider", "speechModel"];
/// The attributes that tune those suppliers, or name other products of Twilio.
const TUNING: [&str; 6] = [
    "intelligenceService",
    "conversationConfiguration",
    "profanityFilter",
    "elevenlabsTextNormalization",
    "deepgramSmartFormat",
    "eotThreshold",
];
const EVENTS: [&str; 2] = ["speaker-events", "tokens-played"];

pub(super) fn settings(relay: Element<'_>) -> Result<Conversation, InvalidTwiml> {
    relay.allow(&SUPPLIERS);
    relay.allow(&TUNING);
    // These need a streaming recogniser, so `true` is listed as skipped.
    for name in ["partialPrompts", "ignoreBackchannel"] {
        relay.value(name, |text| {
            text.eq_ignore_ascii_case("false").then_some(())
        });
    }
    let kinds = |name, default| relay.value(name, InputKinds::parse).unwrap_or(default);
    let language = relay.attribute("language");
    let tts_language = relay.attribute("ttsLanguage").or(language);
    let transcription_language = relay.attribute("transcriptionLanguage").or(language);
    let events = events(relay);
    let [reports_speakers, reports_tokens] = EVENTS.map(|event| events.contains(&event));
    Ok(Conversation {
        url: relay.socket_url()?,
        parameters: relay.parameters()?,
        greeting: Token::new(relay.attribute("welcomeGreeting").unwrap_or_default()),
        greeting_interrupted_by: kinds("welcomeGreetingInterruptible", InputKinds::Any),
        interrupted_by: kinds("interruptible", InputKinds::Any),
        reported_during_reply: kinds("reportInputDuringAgentSpeech", InputKinds::None),
        reports_dtmf: relay.flag("dtmfDetection").unwrap_or(false),
        reports_speakers,
        reports_tokens,
        is_preemptible: relay.flag("preemptible").unwrap_or(false),
        pause: pause(relay),
        min_voice: relay.value("interruptSensitivity", min_voice),
        hints: relay.attribute("hints").unwrap_or_default().into(),
        transcription_language: transcription_language
            .unwrap_or(Conversation::DEFAULT_LANGUAGE)
            .into(),
        tts_language: tts_language.map(Box::from),
        voices: voices(relay, tts_language),
    })
}

/// An unknown event makes its attribute count as skipped, and the known ones still apply.
fn events(relay: Element<'_>) -> Vec<&str> {
    let mut events = Vec::new();
    // `debug` is the former name.
    for name in ["events", "debug"] {
        relay.value(name, |text| {
            let mut names = text.split([' ', ',']).filter(|name| !name.is_empty());
            events.extend(names.clone());
            names.all(|name| EVENTS.contains(&name)).then_some(())
        });
    }
    events
}

fn pause(relay: Element<'_>) -> Option<Duration> {
    relay.value("speechTimeout", |text| (text == "auto").then_some(()));
    relay
        .number("speechTimeout", PAUSES)
        .map(Duration::from_millis)
}

fn min_voice(sensitivity: &str) -> Option<Duration> {
    Conversation::SENSITIVITIES
        .into_iter()
        .find_map(|(name, length)| name.eq_ignore_ascii_case(sensitivity).then_some(length))
}

/// The attribute `voice` belongs to the first language, so that an English voice does not go on to read German.
fn voices(relay: Element<'_>, first_language: Option<&str>) -> BTreeMap<String, Box<str>> {
    let mut voices = BTreeMap::new();
    let mut add = |code: &str, element: Element<'_>| {
        if let Some(voice) = element.attribute("voice") {
            voices.insert(code.to_ascii_lowercase(), voice.into());
        }
    };
    add(
        first_language.unwrap_or(Conversation::DEFAULT_LANGUAGE),
        relay,
    );
    for language in relay.children().filter(|child| child.name() == "Language") {
        language.accept();
        language.allow(&SUPPLIERS);
        if let Some(code) = language.attribute("code") {
            add(code, language);
        }
    }
    voices
}
