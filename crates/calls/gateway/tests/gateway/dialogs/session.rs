//! Session timers (RFC 4028).

use std::time::Duration;

use tandem_model::ReasonCode;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, field};

const EXPIRED: &str = "SIP;cause=200;text=\"session-expired\"";

#[test]
fn missing_refresh_ends_call() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    let answer = phone.call("Session-Expires: 90;refresher=uac\r\nSupported: timer\r\n");
    assert_eq!(field(&answer, "Session-Expires"), "90;refresher=uac");
    assert_eq!(field(&answer, "Require"), "timer");
    bench.advance_clock(Duration::from_secs(50));
    let answer = phone.ask(
        "UPDATE",
        2,
        "Session-Expires: 90;refresher=uac\r\nSupported: timer\r\n",
        "",
    );
    assert_eq!(
        (answer.status(), field(&answer, "Session-Expires").as_str()),
        (200, "90;refresher=uac")
    );
    bench.advance_clock(Duration::from_secs(50));
    let answer = phone.ask("OPTIONS", 3, "", "");
    assert_eq!(answer.status(), 200);
    bench.advance_clock(Duration::from_secs(20));
    assert_eq!(phone.expect_bye(), EXPIRED);
    assert_eq!(bench.ended().reason, Some(ReasonCode::SessionExpired));
}

#[test]
fn gateway_refreshes() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone
        .call("Session-Expires: 90;refresher=uas\r\nSupported: timer\r\nAllow: INVITE, UPDATE\r\n");
    for _ in 0..2 {
        bench.advance_clock(Duration::from_secs(46));
        let update = phone.expect_request("UPDATE");
        assert_eq!(field(&update, "Session-Expires"), "90;refresher=uac");
        phone.answer(&update, 200, "Session-Expires: 90;refresher=uac\r\n", "");
    }
    // The peer wants a longer interval.
    bench.advance_clock(Duration::from_secs(46));
    let update = phone.expect_request("UPDATE");
    phone.answer(&update, 422, "Min-SE: 600\r\n", "");
    let update = phone.expect_request("UPDATE");
    assert_eq!(field(&update, "Session-Expires"), "600;refresher=uac");
    // The peer does not know the call any more.
    phone.answer(&update, 481, "", "");
    assert_eq!(phone.expect_bye(), EXPIRED);
}

const OURS: &str = "Session-Expires: 90;refresher=uac\r\n";

/// A call whose session the gateway refreshes by UPDATE every 45 s.
fn refreshed_call(bench: &Bench) -> ScriptedDialog {
    let mut phone = ScriptedDialog::new(bench);
    phone
        .call("Session-Expires: 90;refresher=uas\r\nSupported: timer\r\nAllow: INVITE, UPDATE\r\n");
    phone
}

#[test]
fn refused_refreshes_are_repeated() {
    let bench = Bench::new();
    let phone = refreshed_call(&bench);
    for (wait, refusal, lines) in [
        (46, 491, ""),
        (3, 500, "Retry-After: 9\r\n"),
        (10, 503, "Retry-After: 1\r\n"),
        (2, 405, ""),
    ] {
        bench.advance_clock(Duration::from_secs(wait));
        let update = phone.expect_request("UPDATE");
        phone.answer(&update, refusal, lines, "");
    }
    let invite = phone.expect_request("INVITE");
    let lines = format!("{OURS}Content-Type: application/sdp\r\n");
    phone.answer(&invite, 200, &lines, SDP);
    phone.expect_request("ACK");
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    assert_eq!(bench.ended().reason, Some(ReasonCode::CallerHangup));
}

#[test]
fn ten_intervals_with_every_second_refresh_refused() {
    let bench = Bench::new();
    let phone = refreshed_call(&bench);
    let mut passed = 0;
    while passed < 10 * 90 {
        for (wait, status, lines) in [(46, 503, ""), (12, 200, OURS)] {
            bench.advance_clock(Duration::from_secs(wait));
            passed += wait;
            let update = phone.expect_request("UPDATE");
            phone.answer(&update, status, lines, "");
        }
    }
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    assert_eq!(bench.ended().reason, Some(ReasonCode::CallerHangup));
}

#[test]
fn refresh_by_reinvite() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("Session-Expires: 90;refresher=uas\r\nSupported: timer\r\nAllow: INVITE, ACK\r\n");
    bench.advance_clock(Duration::from_secs(46));
    let invite = phone.expect_request("INVITE");
    assert!(invite.body().starts_with(b"v=0"));
    // The peer sends a re-INVITE at the same time.
    let answer = phone.ask("INVITE", 2, "", SDP);
    assert_eq!(answer.status(), 491);
    let lines = "Session-Expires: 90;refresher=uac\r\nContent-Type: application/sdp\r\n";
    phone.answer(&invite, 200, lines, SDP);
    phone.expect_request("ACK");
    assert_eq!(phone.ask("BYE", 3, "", "").status(), 200);
    assert_eq!(bench.ended().reason, Some(ReasonCode::CallerHangup));
}

#[test]
fn session_interval_is_negotiated() {
    let bench = Bench::new();
    let phone = ScriptedDialog::new(&bench);
    let answer = phone.ask("INVITE", 1, "Session-Expires: 89\r\n", SDP);
    assert_eq!(
        (answer.status(), field(&answer, "Min-SE").as_str()),
        (422, "90")
    );
    assert_eq!(
        field(&answer, "Reason"),
        "SIP;cause=422;text=\"session-too-short\""
    );
    let mut phone = ScriptedDialog::new(&bench);
    let answer = phone.call("k: timer\r\nRequire: timer\r\n");
    assert_eq!(field(&answer, "Session-Expires"), "1800;refresher=uac");
    let answer = phone.ask("UPDATE", 2, "Session-Expires: 60\r\n", "");
    assert_eq!(
        (answer.status(), field(&answer, "Min-SE").as_str()),
        (422, "90")
    );
    let mut phone = ScriptedDialog::new(&bench);
    assert_eq!(field(&phone.call(""), "Session-Expires"), "");
}
