use tandem_model::{
    Forwarded, ForwardingReason, ForwardingStyle, IdentityHeader, NumberFormat, Preset,
    PrivacyStyle, Registration, SipTransport, TrunkOptions, TrunkProfile,
};

use super::*;

const CALLER: &str = "+12125550111";

fn trunk(profile: TrunkProfile) -> OutboundTrunkSpec {
    let options = TrunkOptions {
        profile: profile.boxed(),
        ..TrunkOptions::default()
    };
    OutboundTrunkSpec {
        address: "c.test".into(),
        numbers: ["+15105550100", "+15105550101"]
            .map(PhoneNumber::new)
            .into(),
        options: Some(Box::new(options)),
        ..OutboundTrunkSpec::default()
    }
}

fn line(profile: TrunkProfile) -> OutboundTrunkSpec {
    let mut line = trunk(profile);
    line.auth.username = "4930111".into();
    line.options.as_mut().expect("options").registration = Some(Registration::default());
    line
}

fn forwarding(style: ForwardingStyle) -> TrunkProfile {
    TrunkProfile {
        forwarding: Some(style),
        ..TrunkProfile::default()
    }
}

fn withheld() -> CallOrigin {
    CallOrigin {
        evidence: tandem_model::Evidence::default(),
        is_withheld: true,
        forwarded: None,
    }
}

fn forwarded(caller: Option<&str>) -> CallOrigin {
    CallOrigin {
        evidence: tandem_model::Evidence::default(),
        is_withheld: false,
        forwarded: Some(Forwarded {
            caller: caller.map(PhoneNumber::new),
            called: PhoneNumber::new("+15105550101"),
            reason: ForwardingReason::NoAnswer,
        }),
    }
}

fn parties(
    trunk: &OutboundTrunkSpec,
    origin: &CallOrigin,
    called: &str,
    change: impl FnOnce(&mut OutboundCall<'_>),
) -> Parties {
    let mut call = OutboundCall {
        called: &PhoneNumber::new(called),
        calling: &trunk.numbers[0],
        display_name: None,
        to_user: None,
        origin,
        is_emergency: false,
        home: trunk.home_country(),
        gateway_host: "g.test",
    };
    change(&mut call);
    Parties::of(call, trunk)
}

/// From, and then the other fields.
fn caller(trunk: &OutboundTrunkSpec, origin: &CallOrigin) -> Vec<String> {
    let parties = parties(trunk, origin, "+14155550123", |_| {});
    let fields = parties
        .fields
        .iter()
        .map(|(name, value)| format!("{name}: {value}"));
    std::iter::once(parties.from.clone())
        .chain(fields)
        .collect()
}

const OWN_FROM: &str = r#""+15105550100" <sip:+15105550100@g.test>"#;
const CALLER_FROM: &str = r#""+12125550111" <sip:+12125550111@g.test>"#;
const ANONYMOUS_FROM: &str = r#""Anonymous" <sip:anonymous@anonymous.invalid>"#;
const ASSERTED: &str = "P-Asserted-Identity: <sip:+15105550100@g.test>";
const DIVERSION: &str = "Diversion: <sip:+15105550101@g.test>;reason=no-answer;counter=1";

#[test]
fn plain_trunk_adds_nothing() {
    assert_eq!(
        caller(&trunk(TrunkProfile::default()), &CallOrigin::default()),
        [OWN_FROM]
    );
}

#[test]
fn format_prefix_and_proxy() {
    let mut trunk = trunk(TrunkProfile {
        number_format: Some(NumberFormat::Plain),
        caller_format: Some(NumberFormat::National),
        tech_prefix: "77#".into(),
        user_phone: true,
        outbound_proxy: "p.test:5070".into(),
        ..TrunkProfile::default()
    });
    trunk.transport = SipTransport::Tcp;
    let origin = CallOrigin::default();
    let found = parties(&trunk, &origin, "+4930123456", |_| {});
    assert_eq!(
        found.request_uri,
        "sip:77%234930123456@c.test;transport=tcp;user=phone"
    );
    assert_eq!(found.to, format!("<{}>", found.request_uri));
    assert_eq!(
        caller(&trunk, &origin),
        [
            r#""5105550100" <sip:5105550100@g.test;transport=tcp;user=phone>"#,
            "Route: <sip:p.test:5070;transport=tcp;lr>"
        ]
    );
    let named = parties(&trunk, &origin, "alice", |_| {});
    assert_eq!(named.request_uri, "sip:alice@c.test;transport=tcp");
}

#[test]
fn setting_wins_over_preset() {
    let uri = |number_format| {
        let profile = TrunkProfile {
            preset: Some(Preset::Vonage),
            number_format,
            ..TrunkProfile::default()
        };
        parties(
            &trunk(profile),
            &CallOrigin::default(),
            "+4930123456",
            |_| {},
        )
        .request_uri
    };
    assert_eq!(uri(None), "sip:4930123456@c.test");
    assert_eq!(uri(Some(NumberFormat::Unchanged)), "sip:+4930123456@c.test");
}

#[test]
fn registered_line_names_its_account() {
    let origin = CallOrigin::default();
    let from = r#""+15105550100" <sip:4930111@c.test>"#;
    let asserted = "P-Asserted-Identity: <sip:+15105550100@c.test>";
    assert_eq!(
        caller(&line(TrunkProfile::default()), &origin),
        [from, asserted]
    );
    let by_number = TrunkProfile {
        from_user: TrunkProfile::NUMBER.into(),
        ..TrunkProfile::default()
    };
    assert_eq!(
        caller(&line(by_number), &origin),
        [r#""+15105550100" <sip:+15105550100@c.test>"#]
    );
    assert_eq!(
        caller(&line(TrunkProfile::default()), &withheld()),
        [
            r#""Anonymous" <sip:4930111@c.test>"#,
            asserted,
            "Privacy: id"
        ]
    );
}

#[test]
fn withheld_number() {
    let plain = trunk(TrunkProfile::default());
    assert_eq!(
        caller(&plain, &withheld()),
        [ANONYMOUS_FROM, ASSERTED, "Privacy: id"]
    );
    let by_header = trunk(TrunkProfile {
        privacy: Some(PrivacyStyle::Header),
        identity_header: Some(IdentityHeader::Off),
        always_withhold: true,
        ..TrunkProfile::default()
    });
    assert_eq!(
        caller(&by_header, &forwarded(Some(CALLER))),
        [r#""Anonymous" <sip:+15105550100@g.test>"#, "Privacy: id"]
    );
    let emergency = parties(&by_header, &withheld(), "911", |call| {
        call.is_emergency = true
    });
    assert_eq!(emergency.from, OWN_FROM);
    assert_eq!(emergency.fields, [("Priority", "emergency".to_owned())]);
}

#[test]
fn custom_fields_win_but_cannot_reveal_a_number() {
    let mut trunk = trunk(TrunkProfile::default());
    let custom = [("p-asserted-identity", "<tel:+1>"), ("privacy", "none")];
    let custom = custom.map(|(name, value)| (name.into(), value.into()));
    trunk.headers.literal.extend(custom);
    assert_eq!(caller(&trunk, &withheld()), [ANONYMOUS_FROM, "Privacy: id"]);
    assert!(parties(&trunk, &withheld(), "1", |_| {}).overrides("privacy"));
    assert!(!parties(&trunk, &CallOrigin::default(), "1", |_| {}).overrides("privacy"));
}

#[test]
fn forwarding_styles() {
    let history = "History-Info: <sip:+15105550101@g.test>;index=1, <sip:+14155550123@c.test;cause=408>;index=1.1;mp=1";
    let table: [(ForwardingStyle, &[&str]); 5] = [
        (
            ForwardingStyle::DisplayName,
            &[r#""+12125550111" <sip:+15105550100@g.test>"#],
        ),
        (ForwardingStyle::Diversion, &[CALLER_FROM, DIVERSION]),
        (ForwardingStyle::HistoryInfo, &[CALLER_FROM, history]),
        (ForwardingStyle::From, &[CALLER_FROM, ASSERTED]),
        (ForwardingStyle::Off, &[OWN_FROM]),
    ];
    for (style, expected) in table {
        assert_eq!(
            caller(&trunk(forwarding(style)), &forwarded(Some(CALLER))),
            expected
        );
    }
}

#[test]
fn forwarded_caller_without_a_public_number() {
    let trunk = trunk(forwarding(ForwardingStyle::Diversion));
    assert_eq!(
        caller(&trunk, &forwarded(None)),
        [ANONYMOUS_FROM, ASSERTED, DIVERSION, "Privacy: id"]
    );
    assert_eq!(caller(&trunk, &forwarded(Some("101"))), [OWN_FROM]);
}

#[test]
fn line_asserts_a_forwarded_caller() {
    assert_eq!(
        caller(
            &line(forwarding(ForwardingStyle::Diversion)),
            &forwarded(Some(CALLER))
        ),
        [
            r#""+12125550111" <sip:4930111@c.test>"#,
            "P-Asserted-Identity: <sip:+12125550111@c.test>",
            "Diversion: <sip:+15105550101@c.test>;reason=no-answer;counter=1"
        ]
    );
}

#[test]
fn names_and_numbers_are_escaped() {
    let found = parties(
        &trunk(TrunkProfile::default()),
        &forwarded(Some(CALLER)),
        "1",
        |call| {
            call.display_name = Some(r#"a"b\c"#);
        },
    );
    assert_eq!(
        found.from,
        r#""a\"b\\c +12125550111" <sip:+15105550100@g.test>"#
    );
    assert_eq!(escaped("+49 30>@#"), "+49%2030%3E%40%23");
}

fn with_format(format: NumberFormat) -> OutboundTrunkSpec {
    trunk(TrunkProfile {
        number_format: Some(format),
        ..TrunkProfile::default()
    })
}

#[test]
fn country_of_the_request_does_not_change_the_number() {
    let mut requested = with_format(NumberFormat::E164);
    let stored = requested.home_country();
    requested.destination_country = CountryCode::try_new("MX").ok();
    let parties = parties(&requested, &CallOrigin::default(), "2125550123", |call| {
        call.home = stored
    });
    assert_eq!(parties.request_uri, "sip:+12125550123@c.test");
}

#[test]
fn country_of_the_caller_reads_numbers_but_does_not_write_them() {
    let national = with_format(NumberFormat::National);
    let parties = parties(&national, &CallOrigin::default(), "2072345678", |call| {
        call.home = None
    });
    assert_eq!(parties.request_uri, "sip:0012072345678@c.test");
}

#[test]
fn withheld_call_has_no_referrer() {
    let trunk = trunk(TrunkProfile::default());
    assert!(parties(&trunk, &withheld(), "1", |_| {}).overrides("Referred-By"));
}

#[test]
fn forwarding_off_hides_the_first_callers_name() {
    let trunk = trunk(forwarding(ForwardingStyle::Off));
    let parties = parties(&trunk, &forwarded(Some(CALLER)), "1", |call| {
        call.display_name = Some(CALLER)
    });
    assert_eq!(parties.from, "\"+15105550100\" <sip:+15105550100@g.test>");
}
