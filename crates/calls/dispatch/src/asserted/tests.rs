use tandem_model::{
    AccountId, AllowedAddress, CountryCode, InboundTrunkSpec, PinInput, Stamps, TrunkId,
    TrunkOptions,
};

use super::*;

const ALL: &str = "P-Asserted-Identity: \"Ann\" <tel:+4930111222;verstat=TN-Validation-Passed>\n\
                   Diversion: <sip:+4930333444@h>;reason=no-answer";

fn trunk(network: &str) -> InboundTrunk {
    let options = TrunkOptions {
        number_country: CountryCode::try_new("DE").ok(),
        ..TrunkOptions::default()
    };
    InboundTrunk {
        id: TrunkId::from_random(1),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            allowed_addresses: vec![AllowedAddress::try_new(network).expect("a network")],
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        },
    }
}

fn call() -> Attempt<'static> {
    Attempt {
        called: "+4930555",
        caller: "+4930111222",
        source: [192, 0, 2, 7].into(),
        pin: PinInput::NotAsked,
        authenticated: None,
        account: None,
        is_private: false,
    }
}

fn fields(lines: &str) -> impl Iterator<Item = (&[u8], &[u8])> {
    let fields = lines.lines().filter_map(|line| line.split_once(": "));
    fields.map(|(name, value)| (name.as_bytes(), value.as_bytes()))
}

/// The attributes of a call from the trunk's carrier, as `name=value` without `sip.`.
fn asserted(lines: &str, is_hidden: bool) -> String {
    let trunk = trunk("192.0.2.0/24");
    let attributes = asserted_attributes(
        fields(lines),
        &call(),
        Some(&trunk),
        CallsWithoutTrunk::Refuse,
        is_hidden,
    );
    let pairs = attributes
        .iter()
        .map(|(name, value)| format!("{}={value}", &name[4..]));
    pairs.collect::<Vec<_>>().join(" ")
}

#[test]
fn asserted_caller() {
    for (lines, expected) in [
        (
            "p-asserted-identity: \"Lee, Ann\" <sip:ann@h>, <tel:030111222>",
            "assertedName=Lee, Ann assertedNumber=+4930111222",
        ),
        (
            "P-Asserted-Identity: <sip:+4930111222;verstat=TN-Validation-Failed@h;user=phone>",
            "assertedNumber=+4930111222 verstat=TN-Validation-Failed",
        ),
        (
            "f: <sip:1@h;verstat=No-TN-Validation>;tag=1",
            "verstat=No-TN-Validation",
        ),
        (
            "Remote-Party-ID: <sip:101@h>;party=calling;screen=yes;privacy=off",
            "assertedNumber=101",
        ),
        ("Remote-Party-ID: <sip:101@h>;screen=yes;privacy=full", ""),
        ("Remote-Party-ID: <sip:101@h>;screen=no", ""),
        ("P-Preferred-Identity: <sip:101@h>", ""),
        ("P-Asserted-Identity: <sip:", ""),
    ] {
        assert_eq!(asserted(lines, false), expected, "{lines}");
    }
}

#[test]
fn last_forwarding() {
    for (lines, expected) in [
        (
            "Diversion: <sip:030333444@h>;reason=\"User-Busy\"\nDiversion: <sip:1@h>;reason=unknown",
            "forwardReason=user-busy forwardedFrom=+4930333444",
        ),
        (
            "Diversion: <sip:1@h>;reason=away;privacy=full",
            "forwardReason=away",
        ),
        (
            "History-Info: <sip:1@h>;index=1, <sip:2@h;cause=302>;index=1.1\n\
             History-Info: <sip:3@h;cause=408>;index=1.1.1, <sip:line@h>;index=1.1.1.1;rc=1.1.1",
            "forwardReason=no-answer forwardedFrom=2",
        ),
        (
            "History-Info: <sip:1@h>;index=1, <sip:desk@h>;index=1.1;rc=1, <sip:3@h>;index=1.2;mp=1",
            "forwardedFrom=1",
        ),
        (
            "History-Info: <sip:1@h>;index=1, <sip:2@h>;index=1.1",
            "forwardedFrom=1",
        ),
        (
            "History-Info: <sip:1@h>;index=1, <sip:1@proxy>;index=1.1",
            "",
        ),
        (
            "History-Info: <sip:1@h?Privacy=history>;index=1, <sip:2@h;cause=486>;index=1.1",
            "forwardReason=user-busy",
        ),
        (
            "Privacy: history\nHistory-Info: <sip:1@h>;index=1, <sip:2@h>;index=1.1",
            "",
        ),
    ] {
        assert_eq!(asserted(lines, false), expected, "{lines}");
    }
}

#[test]
fn hidden_call_shows_no_number() {
    assert_eq!(
        asserted(ALL, true),
        "forwardReason=no-answer verstat=TN-Validation-Passed"
    );
}

#[test]
fn only_a_known_carrier_is_believed() {
    let dev = CallsWithoutTrunk::Dev { admits_all: true };
    let count =
        |call: &Attempt<'_>, trunk| asserted_attributes(fields(ALL), call, trunk, dev, false).len();
    let listing = trunk("192.0.2.7");
    let open = trunk("0.0.0.0/0");
    let account = AccountId::from_random(1);
    let of_phone = Attempt {
        account: Some(&account),
        ..call()
    };
    assert_eq!(count(&call(), Some(&listing)), 5);
    assert_eq!(count(&call(), Some(&open)), 0);
    assert_eq!(count(&call(), None), 0);
    assert_eq!(count(&of_phone, Some(&listing)), 0);

    let local = Attempt {
        source: [127, 0, 0, 1].into(),
        ..call()
    };
    assert_eq!(count(&local, None), 5);
    assert_eq!(count(&local, Some(&open)), 0);
    for setting in [CallsWithoutTrunk::FromLoopback, CallsWithoutTrunk::Accept] {
        assert!(asserted_attributes(fields(ALL), &local, None, setting, false).is_empty());
    }
}
