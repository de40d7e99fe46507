//! BYEs of the gateway, and the responses of peers.

use std::time::Duration;

use tandem_gateway::GatewayCommand;
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{HeaderName, Message, Method};
use tokio::sync::oneshot;

use crate::dialogs::bench::{Bench, ScriptedDialog};

const CHALLENGE: &str = "Proxy-Authenticate: Digest realm=\"pbx\", nonce=\"n1\", qop=\"auth\"\r\n";

/// Whether a BYE has the digest response of the user `u` with this password.
fn has_credentials(bye: &Message, password: &str) -> bool {
    let value = bye.header(HeaderName::ProxyAuthorization);
    let credentials = value.and_then(|value| Credentials::parse(value).ok());
    let method = Method::Bye.as_bytes();
    credentials.is_some_and(|one| one.prove("u", "pbx", password, method))
}

#[test]
fn challenged_bye_during_shutdown() {
    let bench = Bench::new();
    bench.require_password("p");
    let mut phone = ScriptedDialog::new(&bench);
    assert_eq!(phone.call_as("", "p").status(), 200);
    bench.hang_up_all();
    let bye = phone.expect_request("BYE");
    let (done, mut is_done) = oneshot::channel();
    let posted = bench.commands.post(GatewayCommand::AwaitByes(done));
    posted.expect("the gateway accepts commands");
    phone.answer(&bye, 407, CHALLENGE, "");
    let again = phone.expect_request("BYE");
    assert!(has_credentials(&again, "p"), "{again:?}");
    assert!(is_done.try_recv().is_err(), "it has no answer yet");
    phone.answer(&again, 200, "", "");
    is_done.blocking_recv().expect("all BYEs are answered");
}

#[test]
fn bye_during_a_hand_over_ends_the_billed_time() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let mut confirmed = None;
    bench.during_hand_over(|| {
        assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
        confirmed = Some(tandem_telemetry::now());
    });
    assert!(bench.ended().times.ended <= confirmed);
}

#[test]
fn challenged_bye_without_credentials() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.hang_up_all();
    let bye = phone.expect_request("BYE");
    phone.answer(&bye, 407, CHALLENGE, "");
    let (done, is_done) = oneshot::channel();
    let posted = bench.commands.post(GatewayCommand::AwaitByes(done));
    posted.expect("the gateway accepts commands");
    is_done.blocking_recv().expect("nothing more can be done");
}

#[test]
fn unanswered_bye() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.hang_up_all();
    phone.expect_request("BYE");
    let (done, mut is_done) = oneshot::channel();
    let posted = bench.commands.post(GatewayCommand::AwaitByes(done));
    posted.expect("the gateway accepts commands");
    bench.advance_clock(Duration::from_secs(1));
    assert!(is_done.try_recv().is_err(), "the BYE is repeated");
}
