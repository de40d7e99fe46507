//! A `<ConversationRelay>`. Each line is a message of its application, or else names an event of the call by its first letter.

use std::time::{Duration, Instant};

use tandem_model::Transcript;
use tandem_twiml::{
    ConversationCommand, ConversationEvent, ListenEvent, Script, ScriptChange, parse,
};

const DOCUMENT: &str =
    "<Response><Connect><ConversationRelay url='ws://bot.test'/></Connect></Response>";
const TICK: Duration = Duration::from_millis(200);

pub(super) fn run(octets: &[u8]) {
    let mut script = Script::default();
    let mut now = Instant::now();
    let document = parse(DOCUMENT, None).expect("valid");
    assert_eq!(script.change(ScriptChange::Replace(document)), Ok(()));
    script.handle_active();
    while script.poll_action(now).is_some() {}
    script.handle_conversation(ConversationEvent::Opened, now);
    for line in String::from_utf8_lossy(octets).lines() {
        now += TICK;
        match ConversationCommand::parse(line) {
            Ok(command) => script.handle_conversation(ConversationEvent::Command(command), now),
            Err(_) => handle_event(&mut script, line, now),
        }
        while script.poll_action(now).is_some() {}
        // A timer that stays due would keep its SIP thread busy.
        assert!(script.poll_timeout().is_none_or(|due| due > now));
    }
}

fn handle_event(script: &mut Script, line: &str, now: Instant) {
    match line.chars().next() {
        Some('b') => script.handle_listening(ListenEvent::Began, now),
        Some('v') => script.handle_listening(ListenEvent::BargeIn, now),
        Some('e') => script.handle_listening(ListenEvent::Ended, now),
        Some('c') => script.handle_listening(ListenEvent::Empty, now),
        Some('t') => script.handle_listening(ListenEvent::Text(Transcript::new(line, None)), now),
        Some('k') => script.handle_key('1', now),
        Some('h') => script.handle_hold(line == "hold"),
        Some('s') => script.handle_prompt_start(3 * TICK, now),
        _ => script.handle_prompt_end(Ok(()), now),
    }
}
