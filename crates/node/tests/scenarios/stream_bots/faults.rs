//! Bad bots: each ends with its reason code, and disturbs no other call.

use std::net::TcpListener;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, BotStream, Phone, free_port, talk_until, wait_until};

use super::{BOT_TONE, CALLER_TONE, Desk, ended_call, expect_conversation, is_bye, rule};
use crate::metrics::value;
use crate::waiting::expect_notice;

type Misdeed = fn(&BotStream);

/// Calls a bot, and returns the phone without waiting for the bot.
fn call(desk: &Desk, number: &str, url: &str) -> Phone {
    desk.call(number, Codec::Pcmu, &json!({"tandem.stream.url": url}))
}

/// Expects that the call to `number` ends with `reason`, and that the metric has counted one more such stream.
fn expect_failure(desk: &Desk, number: &str, reason: &str, call: impl FnOnce() -> Phone) {
    let series = format!("tandem_streams_ended_total{{outcome=\"{reason}\"}}");
    let before = value(&desk.node, &series).unwrap_or(0.0);
    let phone = call();
    phone.answer_ok(&phone.expect("BYE", is_bye));
    let ended = ended_call(desk.node.http, number);
    assert_eq!(ended["reason"], reason, "call {number}");
    let blame = match reason {
        "too-many-streams" => "node",
        _ => "application",
    };
    assert_eq!(ended["blame"], blame, "call {number}");
    assert_eq!(value(&desk.node, &series), Some(before + 1.0));
}

#[test]
fn bot_that_cannot_be_reached() {
    let desk = Desk::with_limits("connect_timeout = '300ms'");
    let mute = TcpListener::bind("127.0.0.1:0").expect("a port");
    for (number, server, reason) in [
        (
            "1",
            format!("ws://127.0.0.1:{}", free_port()),
            "stream-unreachable",
        ),
        (
            "2",
            format!("ws://{}", mute.local_addr().expect("an address")),
            "stream-unreachable",
        ),
        (
            "3",
            format!("ws://{}/none", desk.node.http),
            "stream-unreachable",
        ),
        (
            "4",
            format!("wss://{}", desk.node.http),
            "stream-unreachable",
        ),
        ("5", "ws://127.0.0.2".to_owned(), "url-forbidden"),
    ] {
        expect_failure(&desk, number, reason, || call(&desk, number, &server));
    }
}

#[test]
fn bot_with_only_unknown_messages_is_blamed() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    for (number, also_speaks, blame) in [("1", false, "application"), ("2", true, "nobody")] {
        let phone = call(&desk, number, bot.url());
        let stream = bot.stream();
        stream.send_json(&json!({"event": "audio", "data": "AAAA"}));
        if also_speaks {
            stream.play(&[0x20; 160]);
        }
        stream.close(1000);
        phone.answer_ok(&phone.expect("BYE", is_bye));
        assert_eq!(ended_call(desk.node.http, number)["blame"], blame);
    }
}

#[test]
fn bad_messages_end_only_their_own_call() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    let mut bystander = call(&desk, "100", bot.url());
    let good_stream = bot.stream();
    // Single invalid messages of a working bot are dropped.
    (0..9).for_each(|_| good_stream.send_text("{"));
    let misdeeds: [(&str, Misdeed); 8] = [
        ("stream-bad-message", |stream| {
            (0..10).for_each(|_| stream.send_text("{\"event\":"))
        }),
        ("stream-bad-message", |stream| {
            (0..10).for_each(|_| {
                stream.send_json(&json!({"event": "media", "media": {"payload": "!"}}))
            })
        }),
        ("stream-bad-message", |stream| {
            (0..10).for_each(|_| stream.send_binary(&[0; 160]))
        }),
        ("stream-bad-message", |stream| {
            stream.send_text(&" ".repeat(3 << 20))
        }),
        ("stream-overflow", |stream| {
            (0..6).for_each(|_| stream.play(&vec![0x20; 60 * 8_000]))
        }),
        ("stream-overflow", |stream| {
            stream.play(&vec![0x20; 60 * 8_000]);
            (0..15_001).for_each(|_| stream.mark("a"));
        }),
        ("stream-lost", |stream| stream.close(1011)),
        ("stream-lost", |stream| stream.close(1001)),
    ];
    for (number, (reason, misbehave)) in misdeeds.into_iter().enumerate() {
        let number = number.to_string();
        let mut kept = None;
        expect_failure(&desk, &number, reason, || {
            let phone = call(&desk, &number, bot.url());
            misbehave(kept.insert(bot.stream()));
            phone
        });
    }
    expect_conversation(&mut bystander, &good_stream);
}

#[test]
fn bot_that_never_reads() {
    let desk = Desk::with_limits("stall_timeout = '1s'");
    let bot = Bot::start();
    let mut kept = None;
    expect_failure(&desk, "100", "stream-stalled", || {
        let phone = call(&desk, "100", bot.url());
        kept.insert(bot.stream()).stop_reading();
        phone
    });
}

#[test]
fn bot_that_vanishes() {
    // The kernel needs half a second more than its timeout, which must still end before the wait for a pong.
    let desk = Desk::with_limits("stall_timeout = '4s'");
    let bot = Bot::start();
    let mut kept = None;
    expect_failure(&desk, "100", "stream-lost", || {
        let phone = call(&desk, "100", bot.url());
        kept.insert(bot.stream()).vanish();
        phone
    });
}

#[test]
fn node_limits_its_streams() {
    let desk = Desk::with_limits("max_streams = 1");
    let bot = Bot::start();
    let first = call(&desk, "1", bot.url());
    let stream = bot.stream();
    expect_failure(&desk, "2", "too-many-streams", || {
        call(&desk, "2", bot.url())
    });

    first.bye();
    stream.expect_close();
    wait_until("the place is free", || {
        value(&desk.node, "tandem_streams_active") == Some(0.0)
    });
    let _third = call(&desk, "3", bot.url());
    bot.stream().expect("start");
}

#[test]
fn failed_bot_leads_to_the_fallback() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    desk.node
        .sip_api("CreateSIPDispatchRule", &rule("200", &json!({})));
    let mut person = Phone::new(desk.node.sip, "bert", "200", Codec::Pcmu, BOT_TONE);
    person.call();
    let attributes = json!({
        "tandem.stream.url": bot.url(), "tandem.wait.timeout": "10m", "tandem.wait.fallback": "room:200",
    });
    let mut caller = desk.call("100", Codec::Pcmu, &attributes);
    let stream = bot.stream();
    stream.expect("start");
    drop(stream);

    expect_notice(desk.node.http, "stream-lost");
    talk_until(
        "the caller hears the person",
        &mut [&mut caller, &mut person],
        |phones| phones[0].loudest() > 1_000 && phones[0].louder(BOT_TONE, CALLER_TONE) >= 20.0,
    );
}

#[test]
fn ringing_caller_of_an_unreachable_bot_is_refused() {
    let desk = Desk::start();
    let url = format!("ws://127.0.0.1:{}", free_port());
    desk.node.sip_api(
        "CreateSIPDispatchRule",
        &rule("100", &json!({"tandem.stream.url": url})),
    );
    let mut phone = Phone::new(desk.node.sip, "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.invite(1, "");
    let refusal = phone.expect_status(480);
    phone.acknowledge(&refusal, 1);
    assert_eq!(
        ended_call(desk.node.http, "100")["reason"],
        "stream-unreachable"
    );
}
