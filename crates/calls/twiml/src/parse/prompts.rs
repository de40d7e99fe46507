//! `<Say>`, `<Play>`, `<Pause>` and `<Gather>`.

use std::time::Duration;

use tandem_ssml::{SpokenText, SsmlBuilder};

use super::element::Content;
use super::{DEFAULT_PAUSE, Element, InvalidTwiml, MAX_SECONDS};
use crate::{Gather, ListenSpec, Play, Prompt, SpeechInput, Verb};

const DEFAULT_GATHER_TIMEOUT: Duration = Duration::from_secs(5);

/// Reads `<Say>`, `<Play>` or `<Pause>`. `None` for a `<Say>` without a text.
pub(super) fn verb(element: Element<'_>) -> Result<Option<Verb>, InvalidTwiml> {
    element.accept();
    match element.name() {
        "Say" => Ok(say(element)),
        "Play" => play(element).map(Some),
        _ => {
            let length = element.seconds("length", 0..=MAX_SECONDS);
            Ok(Some(Verb::Pause(length.unwrap_or(DEFAULT_PAUSE))))
        }
    }
}

pub(super) fn gather(gather: Element<'_>) -> Result<Verb, InvalidTwiml> {
    let mut cues = Vec::new();
    let is_cue = |child: &Element<'_>| {
        matches!(child.name(), "Say" | "Pause")
            || (child.name() == "Play" && !child.text().is_empty())
    };
    for child in gather.children().filter(is_cue) {
        cues.extend(verb(child)?.and_then(Verb::into_cue));
    }
    let max_keys = gather.number("numDigits", 1..=Gather::MAX_KEYS);
    let timeout = gather
        .seconds("timeout", 0..=MAX_SECONDS)
        .unwrap_or(DEFAULT_GATHER_TIMEOUT);
    let menu_keys = gather.is_saved().then(|| gather.attribute("menuKeys"));
    Ok(Verb::Gather(Box::new(Gather {
        cues,
        action: gather.action_or_document()?,
        max_keys: max_keys.unwrap_or(Gather::MAX_KEYS),
        finish_keys: gather.finish_keys("#"),
        timeout,
        reports_empty: gather.flag("actionOnEmptyResult").unwrap_or(false),
        speech: speech_input(gather, timeout),
        menu_keys: menu_keys.flatten().unwrap_or_default().into(),
    })))
}

/// `None` for a `<Gather>` that takes only keys. Its attributes for speech are read all the same, because templates write them.
fn speech_input(gather: Element<'_>, timeout: Duration) -> Option<SpeechInput> {
    // These choose and tune Twilio's suppliers.
    gather.allow(&["speechModel", "enhanced", "profanityFilter"]);
    let default = ListenSpec::default();
    let pause = gather
        .value("speechTimeout", speech_timeout)
        .unwrap_or(timeout);
    let max_length = gather.seconds("maxSpeechTime", 1..=ListenSpec::MAX_LENGTH.as_secs());
    let listen = ListenSpec {
        language: gather
            .attribute("language")
            .map_or(default.language, Box::from),
        hints: gather.attribute("hints").unwrap_or_default().into(),
        pause: pause.clamp(ListenSpec::AUTO_PAUSE, ListenSpec::MAX_LENGTH),
        max_length: max_length.unwrap_or(default.max_length),
        min_voice: default.min_voice,
    };
    gather.depends_on("input");
    let inputs = gather.value("input", |text| {
        let text = text.to_ascii_lowercase();
        let is_known = text
            .split([' ', ','])
            .all(|name| matches!(name, "dtmf" | "speech" | ""));
        is_known.then_some(text)
    })?;
    inputs.contains("speech").then(|| SpeechInput {
        listen,
        barges_in: gather.flag("bargeIn").unwrap_or(true),
        accepts_keys: inputs.contains("dtmf"),
    })
}

fn speech_timeout(text: &str) -> Option<Duration> {
    if text.eq_ignore_ascii_case("auto") {
        return Some(ListenSpec::AUTO_PAUSE);
    }
    Duration::try_from_secs_f64(text.parse().ok()?).ok()
}

fn say(say: Element<'_>) -> Option<Verb> {
    let mut builder = SsmlBuilder::default();
    say.value("language", |tag| builder.set("lang", tag).then_some(()));
    say.value("voice", |name| builder.set("name", name).then_some(()));
    let times = times(say);
    read_ssml(say, &mut builder);
    let text = SpokenText::from(builder);
    (!text.is_empty()).then(|| {
        let prompt = Prompt::Text(text);
        Verb::Play(Play { prompt, times })
    })
}

fn read_ssml(parent: Element<'_>, builder: &mut SsmlBuilder) {
    for content in parent.content() {
        match content {
            Content::Text(text) => builder.text(text),
            Content::Element(element) => {
                if builder.open(element.name()) {
                    element.accept();
                    element.offer_attributes(|name, value| builder.set(name, value));
                }
                read_ssml(element, builder);
                builder.close();
            }
        }
    }
}

fn play(play: Element<'_>) -> Result<Verb, InvalidTwiml> {
    if !play.text().is_empty() {
        let prompt = Prompt::File(play.url(play.text())?);
        let times = times(play);
        return Ok(Verb::Play(Play { prompt, times }));
    }
    match play.keys("digits")? {
        keys if keys.is_empty() => Err(play.fault("write the URL of a file, or add digits")),
        keys => Ok(Verb::SendKeys(keys)),
    }
}

fn times(element: Element<'_>) -> u16 {
    match element.number("loop", 0..=Play::MAX_TIMES) {
        Some(0) => Play::MAX_TIMES,
        times => times.unwrap_or(1),
    }
}
