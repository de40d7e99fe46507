//! The feed of ended calls, as a billing program reads it.

use std::time::Duration;
use std::{fs, io, thread};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until, wait_until};

use super::{
    ANNA, ANSWERED, BERT, answered_call, column, ended, failure, json_lines, operator,
    refused_call, restart,
};
use crate::commands::User;
use crate::hostile::foreign_source;

const FEED: &str = "call feed --cursor cursor -o jsonl";
const PACKET_INTERVAL: Duration = Duration::from_millis(20);

/// The lines of the next run that prints any.
fn next_items(user: &User) -> Value {
    json_lines(&until("the feed has an item", || {
        Some(user.run(FEED)).filter(|printed| !printed.is_empty())
    }))
}

#[test]
fn cursor_outlives_a_restart() {
    let user = operator();
    ended(&user, &answered_call(user.node.sip, ANNA, ""));
    let mut listed = json_lines(&user.run("call list -o jsonl"));
    listed[0]["kind"] = json!("ended");
    assert_eq!(next_items(&user), listed);

    let refused = ended(&user, &refused_call(user.node.sip, BERT));
    let user = restart(user, "TERM");
    assert_eq!(column(&next_items(&user), "call_id"), [refused]);
    for format in ["table", "json", "csv", "jsonl"] {
        assert_eq!(user.run(&FEED.replace("jsonl", format)), "");
    }
}

#[test]
fn erasure_follows_the_record() {
    let user = operator();
    let id = ended(&user, &answered_call(user.node.sip, ANNA, ""));
    assert_eq!(column(&next_items(&user), "from"), [ANNA]);

    user.run(&format!("call erase --number {ANNA}"));
    let items = next_items(&user);
    assert_eq!(column(&items, "kind"), ["erased"]);
    assert_eq!(column(&items, "call_id"), [id]);
    assert!(!items.to_string().contains(ANNA));
    assert!(!user.run("call feed --cursor new -o jsonl").contains(ANNA));
}

#[test]
fn live_call_comes_after_later_ones() {
    let user = operator();
    let mut anna = Phone::new(user.node.sip, ANNA, ANSWERED, Codec::Pcmu, 440.0);
    anna.invite(1, "");
    anna.answered(1);
    refused_call(user.node.sip, BERT);
    assert_eq!(column(&next_items(&user), "from"), [BERT]);
    anna.bye();
    assert_eq!(column(&next_items(&user), "from"), [ANNA]);
}

#[test]
fn correction_follows_the_record() {
    let user = operator();
    let mut anna = Phone::new(user.node.sip, ANNA, ANSWERED, Codec::Pcmu, 440.0);
    anna.call();
    let port = anna.media_target();
    let mut late = foreign_source();
    anna.bye();
    // Packets count as late from half a second after the end, so the reader has the first record by then.
    thread::scope(|scope| {
        let reader = scope.spawn(|| {
            wait_until("the feed has the amended record", || {
                user.run(FEED).contains("media-after-end")
            });
        });
        while !reader.is_finished() {
            late.send_tone(port);
            thread::sleep(PACKET_INTERVAL);
        }
    });
}

#[test]
fn broken_pipe_skips_no_call() {
    let user = operator();
    let id = ended(&user, &answered_call(user.node.sip, ANNA, ""));
    let (reader, pipe) = io::pipe().expect("a pipe");
    drop(reader);
    user.command(FEED).stdout(pipe).output().expect("it runs");
    assert_eq!(column(&next_items(&user), "call_id"), [id]);
}

#[test]
fn unusable_cursor_is_named_and_kept() {
    let user = operator();
    user.run(FEED);
    let error = failure(&user, &format!("{FEED} --all-projects"), 1);
    assert!(error.contains("another project"), "{error}");

    let path = user.folder.path().join("cursor");
    fs::write(&path, "notes").expect("written");
    let error = failure(&user, FEED, 1);
    assert!(error.contains("/cursor: cursor is damaged"), "{error}");
    assert_eq!(fs::read_to_string(path).expect("read"), "notes");
}
