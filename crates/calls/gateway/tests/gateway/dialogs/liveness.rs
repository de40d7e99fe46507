//! Peers that send no media.

use std::time::Duration;

use tandem_gateway::{CallCommand, GatewayCommand, Slot};
use tandem_model::ReasonCode;
use tandem_rtp_io::MediaEvent;

use crate::dialogs::bench::{Bench, ScriptedDialog, post_and_wait};

const SILENCE: Duration = Duration::from_secs(15);
/// The slot of the first call: `slotmap` begins with version 1 and index 1.
const FIRST_CALL: u64 = (1 << 32) | 1;

/// Reports to the gateway that the media leg of the first call is silent.
fn report_silence(bench: &Bench) {
    report(bench, MediaEvent::Silent(SILENCE));
}

/// Reports an event of the first call's media leg, and waits until the gateway has handled it.
fn report(bench: &Bench, event: MediaEvent) {
    let command = GatewayCommand::Call(Slot::of(FIRST_CALL), CallCommand::Media(event));
    post_and_wait(&bench.commands, command);
}

#[test]
fn silent_peer_that_answers_is_kept() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    // Requests of the peer replace a check while they are recent.
    bench.advance_clock(SILENCE);
    for status in [200, 405, 500] {
        report_silence(&bench);
        let options = phone.expect_request("OPTIONS");
        assert!(options.to().expect("To").tag().is_some());
        phone.answer(&options, status, "", "");
        bench.advance_clock(SILENCE);
        assert_eq!(bench.plane.calls().live(), 1, "{status}");
    }
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    let record = bench.ended();
    assert_eq!(record.reason, Some(ReasonCode::CallerHangup));
    assert_eq!(record.notices, [ReasonCode::NoMedia]);
}

#[test]
fn silent_peer_that_does_not_answer() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.advance_clock(SILENCE);
    report_silence(&bench);
    phone.expect_request("OPTIONS");
    bench.advance_clock(Duration::from_secs(9));
    assert_eq!(phone.expect_bye(), "SIP;cause=200;text=\"media-timeout\"");
    assert_eq!(bench.ended().reason, Some(ReasonCode::MediaTimeout));
}

#[test]
fn peer_that_has_forgotten_the_call() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.advance_clock(SILENCE);
    report_silence(&bench);
    let options = phone.expect_request("OPTIONS");
    phone.answer(&options, 481, "", "");
    assert_eq!(phone.expect_bye(), "SIP;cause=200;text=\"media-timeout\"");
}

#[test]
fn media_that_returns_ends_the_check() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.advance_clock(SILENCE);
    report_silence(&bench);
    phone.expect_request("OPTIONS");
    report(&bench, MediaEvent::Returned);
    bench.advance_clock(Duration::from_secs(9));
    assert_eq!(bench.plane.calls().live(), 1);
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
}
