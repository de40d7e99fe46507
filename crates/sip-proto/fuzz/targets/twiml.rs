//! TwiML documents. Their verbs must survive the copy of a call, and must come to an end.
#![no_main]

use std::time::Instant;

use libfuzzer_sys::fuzz_target;
use tandem_model::WebhookUrl;
use tandem_twiml::{Script, ScriptChange, parse, write};

fuzz_target!(|text: &str| {
    let base = WebhookUrl::try_new("https://bot.test/voice").expect("a URL");
    let Ok(verbs) = parse(text, Some(&base)) else {
        return;
    };
    let written = write(&verbs);
    // Written verbs have all their attributes, and so may exceed the limits.
    if written.len() < 1_000 {
        assert_eq!(parse(&written, None).map(|again| again.len()), Ok(verbs.len()));
    }
    let mut script = Script::default();
    assert_eq!(script.change(ScriptChange::Replace(verbs)), Ok(()));
    while script.poll_action(Instant::now()).is_some() {}
});
