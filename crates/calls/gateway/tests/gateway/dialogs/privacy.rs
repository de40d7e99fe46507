//! Callers that request privacy (RFC 3323, RFC 3325).

use tandem_catalog::Command;
use tandem_model::{AllowedAddress, HeaderRules, InboundTrunkSpec, IncludeHeaders};

use crate::dialogs::bench::{Bench, ScriptedDialog};

#[test]
fn privacy_hides_caller() {
    for (line, is_hidden) in [
        ("Privacy: id\r\n", true),
        ("Privacy: none;ID\r\n", true),
        ("Privacy: critical; header\r\n", true),
        ("Privacy: none\r\n", false),
        ("", false),
    ] {
        let bench = Bench::new();
        let mut phone = ScriptedDialog::new(&bench);
        phone.call(line);
        let participant = bench.participant();
        assert_eq!(&*participant.identity != "sip_ann", is_hidden, "{line}");
        assert_eq!(
            participant.attributes.contains_key("sip.hostname"),
            !is_hidden,
            "{line}"
        );
        assert_eq!(
            participant.attributes.contains_key("sip.phoneNumber"),
            !is_hidden,
            "{line}"
        );
    }
}

#[test]
fn hidden_number_is_in_no_attribute() {
    let bench = Bench::new();
    let mapped = ["From", "Contact", "Remote-Party-ID", "X-Caller"];
    let headers = HeaderRules {
        include: IncludeHeaders::All,
        to_attributes: mapped.map(|name| (name.into(), name.into())).into(),
        ..HeaderRules::default()
    };
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        headers,
        allowed_addresses: vec![AllowedAddress::try_new("127.0.0.1").expect("an address")],
        ..InboundTrunkSpec::default()
    })));
    let mut phone = ScriptedDialog::new(&bench);
    phone.user = "+14155550142".to_owned();
    phone.call(
        "Privacy: id\r\nRemote-Party-ID: <sip:+14155550142@h>\r\nX-Caller: 4155550142\r\nX-Case: 7\r\n",
    );
    let participant = bench.participant();
    let attributes = format!("{:?}", participant.attributes);
    assert!(!attributes.contains("5550142"), "{attributes}");
    assert_eq!(&*participant.attributes["sip.h.x-case"], "7");
    assert!(participant.attributes["sip.h.via"].contains("z9hG4bK"));
    assert!(
        !participant.attributes["sip.h.via"].contains("INVITE"),
        "the branch is shown"
    );
    let pseudonym = bench.plane.vault().pseudonym_key().pseudonym(&phone.user);
    assert_eq!(*participant.identity, format!("sip_{pseudonym}"));
}
