//! The ways of carriers and PBXs: their numbers, their assertions, and the targets of transfers that they accept.

use std::time::Duration;

use tandem_catalog::Command;
use tandem_model::{
    AllowedAddress, CallId, CountryCode, DispatchRuleSpec, HeaderRules, InboundTrunkSpec,
    IncludeHeaders, PhoneNumber, RuleScope, TrunkOptions,
};
use tandem_outbound::{Originate as _, TransferError, TransferRequest, Transferred};
use tandem_usage::CallOwner;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, field, rule};

const ASSERTIONS: &str = "P-Asserted-Identity: \"Ann\" <tel:01711234567;verstat=TN-Validation-Passed>\r\n\
                          Diversion: <sip:0401234567@h>;reason=no-answer\r\n\
                          Diversion: <sip:0891234567@h>\r\n";

/// A bench with a German trunk for a block of numbers and the user `room`, and a rule for `numbers`.
fn bench(network: &str, numbers: &[&str]) -> Bench {
    let scope = RuleScope {
        numbers: numbers
            .iter()
            .map(|number| PhoneNumber::new(number))
            .collect(),
        ..RuleScope::default()
    };
    let bench = Bench::with_rule(DispatchRuleSpec { scope, ..rule() });
    let options = TrunkOptions {
        number_country: CountryCode::try_new("DE").ok(),
        ..TrunkOptions::default()
    };
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        numbers: ["+4930123*", "room"].map(PhoneNumber::new).into(),
        allowed_addresses: vec![AllowedAddress::try_new(network).expect("a network")],
        headers: HeaderRules {
            include: IncludeHeaders::All,
            ..HeaderRules::default()
        },
        options: options.boxed(),
        ..InboundTrunkSpec::default()
    })));
    bench
}

#[test]
fn forwarded_call_is_routed_by_its_request_uri() {
    let bench = bench("127.0.0.1", &["+49301234567"]);
    let mut carrier = ScriptedDialog::new(&bench);
    carrier.user = "01711234567".to_owned();
    let invite = carrier.request("INVITE", 1, ASSERTIONS, SDP);
    let invite = invite.replace("INVITE sip:room", "INVITE sip:0301234567");
    carrier.send(&invite.replace("To: <sip:room", "To: <sip:0401234567"));
    let participant = bench.participant_named("sip_+491711234567");
    for (name, value) in [
        ("sip.trunkPhoneNumber", "+49301234567"),
        ("sip.assertedNumber", "+491711234567"),
        ("sip.assertedName", "Ann"),
        ("sip.forwardedFrom", "+49401234567"),
        ("sip.forwardReason", "no-answer"),
        ("sip.verstat", "TN-Validation-Passed"),
        (
            "sip.h.diversion",
            "<sip:0401234567@h>;reason=no-answer, <sip:0891234567@h>",
        ),
    ] {
        assert_eq!(&*participant.attributes[name], value);
    }
}

#[test]
fn assertions_need_a_known_carrier_and_respect_privacy() {
    for (network, privacy, has_verstat) in [("0.0.0.0/0", "none", false), ("127.0.0.1", "id", true)]
    {
        let bench = bench(network, &[]);
        let mut carrier = ScriptedDialog::new(&bench);
        carrier.call(&format!("{ASSERTIONS}Privacy: {privacy}\r\n"));
        let attributes = bench.participant().attributes;
        assert_eq!(attributes.contains_key("sip.verstat"), has_verstat);
        for name in [
            "sip.assertedNumber",
            "sip.assertedName",
            "sip.forwardedFrom",
        ] {
            assert!(!attributes.contains_key(name), "{name}");
        }
    }
}

/// Transfers a caller to a `tel` URI. `refuse` gets the first REFER, and the second one is answered with `status`.
fn transfer_to_tel(
    refuse: impl FnOnce(&ScriptedDialog),
    status: u16,
) -> Result<Transferred, TransferError> {
    let bench = Bench::new();
    let mut pbx = ScriptedDialog::new(&bench);
    pbx.call("");
    let call = CallId::try_new(&bench.participant().attributes["sip.callID"]).expect("an id");
    // The response shows that the gateway has read the ACK.
    pbx.ask("OPTIONS", 2, "", "");
    let outcome = bench.originator.transfer(TransferRequest {
        call,
        to: "tel:+4930333444".into(),
        headers: vec![("X-Case".into(), "7".into())],
        timeout: Duration::from_secs(30),
        dialtone: None,
        owner: CallOwner::default(),
    });
    refuse(&pbx);
    let refer = pbx.expect_request("REFER");
    let expected = format!("<sip:+4930333444@{};user=phone>", pbx.address());
    assert_eq!(field(&refer, "Refer-To"), expected);
    assert_eq!(field(&refer, "X-Case"), "7");
    pbx.answer(&refer, status, "", "");
    if status == 202 {
        pbx.ask("BYE", 4, "", "");
    }
    bench.block_on(outcome)
}

fn answer_refer(pbx: &ScriptedDialog, status: u16) {
    let refer = pbx.expect_request("REFER");
    assert_eq!(field(&refer, "Refer-To"), "tel:+4930333444");
    pbx.answer(&refer, status, "", "");
}

#[test]
fn refused_tel_uri_is_repeated_as_sip_uri() {
    for status in [400, 416] {
        let outcome = transfer_to_tel(|pbx| answer_refer(pbx, status), 202);
        assert_eq!(outcome.ok(), Some(Transferred::CallEnded));
    }
}

#[test]
fn tel_uri_that_fails_by_notify_is_repeated() {
    let refuse = |pbx: &ScriptedDialog| {
        answer_refer(pbx, 202);
        let lines =
            "Event: refer\r\nSubscription-State: terminated\r\nContent-Type: message/sipfrag\r\n";
        pbx.send(&pbx.request("NOTIFY", 3, lines, "SIP/2.0 416 Unsupported URI Scheme\r\n"));
    };
    assert_eq!(
        transfer_to_tel(refuse, 202).ok(),
        Some(Transferred::CallEnded)
    );
}

#[test]
fn transfer_is_repeated_only_once() {
    let outcome = transfer_to_tel(|pbx| answer_refer(pbx, 400), 404);
    assert!(
        matches!(outcome, Err(TransferError::Status { status: 404, .. })),
        "{outcome:?}"
    );
}
