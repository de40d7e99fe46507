//! TwiML documents. Their verbs must survive the copy of a call, and must come to an end.

use std::time::Instant;

use tandem_model::{ApplicationStep, CallbackUrl, Digits, StepKind};
use tandem_ssml::{SpokenText, Voices};
use tandem_twiml::{Cookies, RetryPolicy, Script, ScriptChange, parse, parse_saved, write_saved};

pub(super) fn run(octets: &[u8]) {
    let Ok(text) = str::from_utf8(octets) else {
        return;
    };
    speak(text);
    let step = ApplicationStep {
        url: text.into(),
        document: text.into(),
        ..ApplicationStep::new(StepKind::VoiceUrl)
    };
    assert!(!step.redacted(Digits::Masked).url.contains(char::is_control));
    let base = CallbackUrl::try_new("https://bot.test/voice").expect("a URL");
    Cookies::default().set(base.endpoint(), text);
    if let Ok(url) = CallbackUrl::try_new(text) {
        assert_eq!(CallbackUrl::try_new(&url.to_string()).as_ref(), Ok(&url));
        assert!(!RetryPolicy::of_document(&url).timeout.is_zero());
    }
    let Ok(document) = parse(text, Some(&base)) else {
        return;
    };
    let saved = parse_saved(&write_saved(&document.verbs));
    assert_eq!(saved.map(|verbs| verbs.len()), Some(document.verbs.len()));

    let mut script = Script::default();
    script.handle_active();
    assert_eq!(script.change(ScriptChange::Replace(document)), Ok(()));
    let now = Instant::now();
    for key in ['1', '#', '*'] {
        while script.poll_action(now).is_some() {}
        script.handle_key(key, now);
        script.handle_prompt_end(Ok(()), now);
    }
}

/// A reply of a `<ConversationRelay>` may have any markup, and the built-in voice must get only ASCII.
fn speak(markup: &str) {
    let voices = Voices::<()>::default();
    for part in SpokenText::from_markup(markup, None, None).parts() {
        for phrase in part.phrases() {
            assert!(voices.built_in_wording(phrase).text().is_ascii());
        }
    }
}
