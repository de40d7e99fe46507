//! TwiML documents. Their verbs must survive the copy of a call, and must come to an end.

use std::time::Instant;

use tandem_model::WebhookUrl;
use tandem_twiml::{Script, ScriptChange, parse, write};

pub(super) fn run(octets: &[u8]) {
    let Ok(text) = str::from_utf8(octets) else {
        return;
    };
    let base = WebhookUrl::try_new("https://bot.test/voice").expect("a URL");
    let Ok(verbs) = parse(text, Some(&base)) else {
        return;
    };
    let written = write(&verbs);
    // Written verbs have all their attributes, and so may exceed the limits.
    if written.len() < 1_000 {
        assert_eq!(
            parse(&written, None).map(|again| again.len()),
            Ok(verbs.len())
        );
    }
    let mut script = Script::default();
    assert_eq!(script.change(ScriptChange::Replace(verbs)), Ok(()));
    while script.poll_action(Instant::now()).is_some() {}
}
