//! REFER from a peer (RFC 3515).

use tandem_catalog::{Command, Event};
use tandem_model::{
    AllowedAddress, InboundTrunkSpec, OutboundTrunkSpec, PhoneNumber, ReasonCode, TrunkOptions,
};
use tandem_sip_proto::Message;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, field};

/// Two phones: the caller has a call, and may refer the gateway to the target.
struct Scene {
    bench: Bench,
    caller: ScriptedDialog,
    target: ScriptedDialog,
}

impl Scene {
    fn new() -> Self {
        Self::with_trunk(|_, _| {})
    }

    /// A scene whose outbound trunk, which leads to the target, is changed by `adjust`.
    fn with_trunk(adjust: impl FnOnce(&mut OutboundTrunkSpec, &Bench)) -> Self {
        let bench = Bench::new();
        let target = ScriptedDialog::new(&bench);
        let mut outbound = OutboundTrunkSpec {
            address: target.address().to_string().into(),
            numbers: vec![PhoneNumber::new("+4930111")],
            ..OutboundTrunkSpec::default()
        };
        adjust(&mut outbound, &bench);
        let made = bench.execute(Command::CreateOutboundTrunk(Box::new(outbound)));
        let outbound = made.events.iter().find_map(Event::outbound_trunk);
        let options = TrunkOptions {
            refer_trunk: outbound.map(|trunk| trunk.id.clone()),
            ..TrunkOptions::default()
        };
        bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            allowed_addresses: vec![AllowedAddress::try_new("127.0.0.1").expect("an address")],
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        })));
        let mut caller = ScriptedDialog::new(&bench);
        caller.call("");
        Self {
            bench,
            caller,
            target,
        }
    }

    /// The next NOTIFY to the caller: the status line, and whether the subscription ends.
    fn next_notify(&self) -> (String, bool) {
        let notify = self.caller.expect_request("NOTIFY");
        self.caller.answer(&notify, 200, "", "");
        let event = field(&notify, "Event");
        assert!(
            event == "refer" || event.starts_with("refer;id="),
            "{event}"
        );
        assert!(field(&notify, "Content-Type").starts_with("message/sipfrag"));
        let line = String::from_utf8_lossy(notify.body()).trim().to_owned();
        let state = field(&notify, "Subscription-State");
        (line, state.starts_with("terminated"))
    }

    /// Waits for the INVITE to the target.
    fn invite(&self) -> Message {
        self.target.expect_request("INVITE")
    }

    fn contact(&self) -> String {
        format!("Contact: <sip:bob@{}>\r\n", self.target.address())
    }

    /// Answers as the target, and waits for the ACK.
    fn answer(&self, invite: &Message) {
        let lines = format!("{}Content-Type: application/sdp\r\n", self.contact());
        self.target.answer_as(invite, (200, "t1"), &lines, SDP);
        self.target.expect_request("ACK");
    }
}

const TO: &str = "Refer-To: <sip:+4930333@elsewhere.example>\r\n";

#[test]
fn refer_connects_target_and_hangs_up_caller() {
    let scene = Scene::new();
    let accepted = scene.caller.ask("REFER", 2, TO, "");
    assert_eq!(accepted.status(), 202);
    assert!(accepted.header_by_text(b"Refer-Sub").is_none());
    assert_eq!(
        scene.next_notify(),
        ("SIP/2.0 100 Trying".to_owned(), false)
    );
    let invite = scene.invite();
    // Calls over this trunk may not go to other hosts, so the user part is called over the trunk.
    let uri = format!("sip:+4930333@{}", scene.target.address());
    assert_eq!(invite.request_uri(), uri.as_bytes());
    let again = scene.caller.ask("REFER", 3, TO, "");
    assert_eq!(again.status(), 491);
    scene
        .target
        .answer_as(&invite, (180, "t1"), &scene.contact(), "");
    assert_eq!(
        scene.next_notify(),
        ("SIP/2.0 180 Ringing".to_owned(), false)
    );
    scene.answer(&invite);
    assert_eq!(scene.next_notify(), ("SIP/2.0 200 OK".to_owned(), true));
    assert_eq!(
        scene.caller.expect_bye(),
        "SIP;cause=200;text=\"transferred\""
    );
    assert_eq!(scene.bench.ended().reason, Some(ReasonCode::Transferred));
    scene.bench.participant_named("sip_+4930333");
    let transfers = scene.bench.ended().details.transfers;
    let statuses: Vec<_> = transfers.iter().map(|transfer| transfer.status).collect();
    assert_eq!(statuses, [Some(200), Some(491)]);
    assert_eq!(&*transfers[0].target, "sip:+4930333@elsewhere.example");
}

/// Phones put the host that they have called behind the number that they transfer to.
#[test]
fn numbers_at_this_node_are_called_over_the_trunk() {
    let scene = Scene::new();
    let gateway = scene.bench.address;
    let to = format!("Refer-To: <sip:+4930333@{gateway}>\r\n");
    assert_eq!(scene.caller.ask("REFER", 2, &to, "").status(), 202);
    let invite = scene.invite();
    let uri = format!("sip:+4930333@{}", scene.target.address());
    assert_eq!(invite.request_uri(), uri.as_bytes());
    scene.answer(&invite);
}

#[test]
fn failed_refer_keeps_call() {
    let scene = Scene::new();
    for (number, event) in [(2, "refer"), (3, "refer;id=3")] {
        assert_eq!(scene.caller.ask("REFER", number, TO, "").status(), 202);
        let trying = scene.caller.expect_request("NOTIFY");
        scene.caller.answer(&trying, 200, "", "");
        assert_eq!(field(&trying, "Event"), event);
        let invite = scene.invite();
        scene.target.answer_as(&invite, (486, "t1"), "", "");
        scene.target.expect_request("ACK");
        assert_eq!(
            scene.next_notify(),
            ("SIP/2.0 486 Busy Here".to_owned(), true)
        );
    }
    assert_eq!(scene.caller.ask("UPDATE", 4, "", SDP).status(), 200);
}

#[test]
fn new_peer_is_not_told_of_the_former_target() {
    let mut scene = Scene::new();
    assert_eq!(scene.caller.ask("REFER", 2, TO, "").status(), 202);
    scene.next_notify();
    let former = scene.invite();
    let mut successor = ScriptedDialog::new(&scene.bench);
    successor.call(&format!("{}\r\n", scene.caller.replaces()));
    scene.caller.expect_bye();
    scene.caller = successor;
    let to = "Refer-To: <sip:+4930444@elsewhere.example>\r\n";
    assert_eq!(scene.caller.ask("REFER", 2, to, "").status(), 202);
    assert_eq!(scene.next_notify().0, "SIP/2.0 100 Trying");
    let latest = scene.invite();

    scene
        .target
        .answer_as(&former, (180, "t0"), &scene.contact(), "");
    scene.target.answer_as(&former, (486, "t0"), "", "");
    scene.target.expect_request("ACK");
    scene.answer(&latest);

    assert_eq!(scene.next_notify(), ("SIP/2.0 200 OK".to_owned(), true));
}

#[test]
fn call_that_cannot_begin_frees_its_quota() {
    let scene = Scene::with_trunk(|trunk, bench| {
        // The gateway does not call itself, so this trunk has no address.
        trunk.address = bench.address.to_string().into();
        let mut options = TrunkOptions::default();
        options.limits.quota.concurrent_calls = 1;
        trunk.options = options.boxed();
    });
    for number in [2, 3] {
        assert_eq!(scene.caller.ask("REFER", number, TO, "").status(), 202);
        assert_eq!(scene.next_notify().0, "SIP/2.0 100 Trying");
        assert_eq!(scene.next_notify().0, "SIP/2.0 503 Service Unavailable");
    }
}

#[test]
fn refer_without_subscription() {
    let scene = Scene::new();
    let lines = format!("{TO}Refer-Sub: false\r\nRequire: norefersub\r\n");
    let accepted = scene.caller.ask("REFER", 2, &lines, "");
    assert_eq!(
        (accepted.status(), field(&accepted, "Refer-Sub").as_str()),
        (202, "false")
    );
    let invite = scene.invite();
    scene.answer(&invite);
    let next = scene.caller.expect("a request", Message::is_request);
    assert_eq!(next.method().as_bytes(), b"BYE");
    scene.caller.answer(&next, 200, "", "");
}

#[test]
fn refer_continues_after_bye() {
    let scene = Scene::new();
    assert_eq!(scene.caller.ask("REFER", 2, TO, "").status(), 202);
    assert_eq!(scene.caller.ask("BYE", 3, "", "").status(), 200);
    let invite = scene.invite();
    scene.answer(&invite);
    scene.bench.participant_named("sip_+4930333");
}

#[test]
fn attended_transfer() {
    let scene = Scene::new();
    let to = format!(
        "Refer-To: <sip:bob@{}?Replaces=c2%3Bto-tag%3D7%3Bfrom-tag%3D8&Require=replaces&X-Case=a%20b&Route=%3Csip:x%3E>\r\n\
         Referred-By: <sip:ann@example.test>\r\n",
        scene.target.address()
    );
    assert_eq!(scene.caller.ask("REFER", 2, &to, "").status(), 202);
    let invite = scene.invite();
    let uri = format!("sip:bob@{}", scene.target.address());
    assert_eq!(invite.request_uri(), uri.as_bytes());
    assert_eq!(field(&invite, "Replaces"), "c2;to-tag=7;from-tag=8");
    assert_eq!(field(&invite, "Referred-By"), "<sip:ann@example.test>");
    assert_eq!(field(&invite, "Require"), "replaces");
    assert_eq!(field(&invite, "X-Case"), "a b");
    assert_eq!(
        field(&invite, "Route"),
        "",
        "the peer does not route our calls"
    );
    scene.answer(&invite);
}

/// The provider does not know the call to be replaced.
#[test]
fn attended_transfer_between_calls_of_this_node() {
    let scene = Scene::new();
    let mut other = ScriptedDialog::new(&scene.bench);
    other.user = "bob".to_owned();
    other.call("");
    let replaces = other.replaces().replace(": ", "=");
    let (name, value) = replaces.split_once('=').expect("a field");
    let value = value.replace(';', "%3B").replace('=', "%3D");
    let gateway = scene.bench.address;
    let to = format!("Refer-To: <sip:{gateway}?{name}={value}>\r\n");
    assert_eq!(scene.caller.ask("REFER", 2, &to, "").status(), 202);
    assert_eq!(other.expect_bye(), "SIP;cause=200;text=\"replaced\"");
    while !scene.next_notify().1 {}
    assert_eq!(
        scene.caller.expect_bye(),
        "SIP;cause=200;text=\"transferred\""
    );
}

#[test]
fn refused_refer() {
    let scene = Scene::new();
    for (number, lines) in [
        (2, ""),
        (3, "Refer-To: <sip:a@b>\r\nRefer-To: <sip:c@d>\r\n"),
        (4, "Refer-To: <sip:a@b;method=BYE>\r\n"),
        (5, "Refer-To: <sip:elsewhere.example>\r\n"),
        (6, "Refer-To: nonsense\r\n"),
    ] {
        let answer = scene.caller.ask("REFER", number, lines, "");
        assert_eq!(answer.status(), 400, "{lines}");
    }
    // Without a trunk, a REFER is refused.
    let bench = Bench::new();
    let mut caller = ScriptedDialog::new(&bench);
    caller.call("");
    let answer = caller.ask("REFER", 2, TO, "");
    assert_eq!(
        (answer.status(), field(&answer, "Reason").as_str()),
        (603, "SIP;cause=603;text=\"refer-refused\"")
    );
    assert_eq!(
        ScriptedDialog::new(&bench).ask("REFER", 1, TO, "").status(),
        405
    );
}

#[test]
fn refer_to_premium_number_is_refused() {
    let scene = Scene::new();
    for (cseq, to) in (2..).zip(["tel:+19005550123", "sip:09001234567@elsewhere.example"]) {
        let refused = scene
            .caller
            .ask("REFER", cseq, &format!("Refer-To: <{to}>\r\n"), "");
        assert_eq!(refused.status(), 403);
        assert!(field(&refused, "Reason").contains("premium-destination"));
    }
}
