//! Dry runs, replays and policy tests follow a call from rule to rule.

use std::sync::Arc;

use tandem_catalog::{Draft, Object, ProjectCatalog, Projection, plan};
use tandem_dispatch::directory::NumberIndex;
use tandem_dispatch::{
    Attempt, CallPathInput, CallTime, CallsWithoutTrunk, Matcher, PinInput, Routed, Routing,
    RuleLinks, policy_tests,
};
use tandem_model::{
    AllowedAddress, Attributes, DispatchRule, DispatchRuleId, DispatchRuleSpec, Expectation,
    InboundTrunk, InboundTrunkSpec, MediaEncryption, PhoneNumber, PinTag, PolicyTest, Residency,
    RoomOptions, RuleExit, RuleHop, RuleKind, RuleOptions, RuleScope, Sealed, SealedPin, Stamps,
    Timestamp, TrunkId,
};

const NUMBER: &str = "+4930100";
/// Monday, 2027-03-29 09:00 in Berlin, the day after its clocks have gone forward.
const OPENING: Timestamp = at(1_806_303_600);
/// One second earlier.
const NIGHT: Timestamp = at(1_806_303_599);
const PIN: PinTag = PinTag([1; 16]);

const fn at(unix_seconds: u64) -> Timestamp {
    Timestamp {
        unix_nanos: unix_seconds * 1_000_000_000,
    }
}

/// The rule `main` has the number, and all others are only targets. Each names its rooms after itself.
pub(crate) fn rule(name: &str, attributes: &[(&str, &str)]) -> DispatchRule {
    let is_first = name == "main";
    let attributes: Attributes = attributes
        .iter()
        .copied()
        .chain((!is_first).then_some(("target_only", "true")))
        .map(|(name, value)| (format!("tandem.{name}").into(), value.into()))
        .collect();
    DispatchRule {
        id: DispatchRuleId::try_new(format!("SDR_{name}").as_str()).expect("an id"),
        stamps: Stamps::default(),
        spec: DispatchRuleSpec {
            name: name.into(),
            metadata: "".into(),
            kind: RuleKind::Random {
                room_prefix: name.into(),
            },
            pin: None,
            scope: RuleScope {
                trunk_ids: Vec::new(),
                inbound_numbers: Vec::new(),
                numbers: Vec::from_iter(is_first.then(|| PhoneNumber::new(NUMBER))),
            },
            hide_phone_number: false,
            attributes: attributes.into(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        },
    }
}

fn with_pin(mut rule: DispatchRule) -> DispatchRule {
    rule.spec.pin = Some(SealedPin {
        tag: PIN,
        sealed: Sealed::new([1]),
    });
    rule
}

pub(crate) fn with_options(mut rule: DispatchRule, options: RuleOptions) -> DispatchRule {
    rule.spec.options = options.boxed();
    rule
}

pub(crate) fn routing(rules: impl IntoIterator<Item = DispatchRule>) -> Routing {
    let draft = Draft {
        put: rules
            .into_iter()
            .map(Arc::new)
            .map(Object::DispatchRule)
            .collect(),
        ..Draft::default()
    };
    let planned = plan(&ProjectCatalog::default(), &draft, Timestamp::default()).expect("valid");
    let matcher = Matcher::new().with_calls_without_trunk(CallsWithoutTrunk::Accept);
    Routing::new(Arc::default(), Arc::new(matcher)).with_catalog(planned.catalog)
}

/// `by_hand` is the value of `tandem.hours.override`.
fn company(by_hand: &str) -> Routing {
    routing([
        rule(
            "main",
            &[
                ("hours.open", "Mo-Fr 09:00-17:00"),
                ("hours.time_zone", "Europe/Berlin"),
                ("hours.closed", "rule:night"),
                ("hours.override", by_hand),
                ("route.forward", "rule:menu"),
            ],
        ),
        rule(
            "menu",
            &[
                ("menu.prompt", "Press 1."),
                ("menu.key.1", "rule:sales"),
                ("menu.key.2", "agent:support"),
                ("menu.key.3", "rule:board"),
                ("menu.key.4", "rule:busy"),
                ("menu.key.*", "rule:menu"),
            ],
        ),
        rule(
            "sales",
            &[
                ("ring.accounts", "ann"),
                ("wait.timeout", "1m"),
                ("wait.fallback", "rule:night"),
            ],
        ),
        rule(
            "night",
            &[(
                "voice.twiml",
                "<Response><Redirect>rule:board</Redirect></Response>",
            )],
        ),
        with_pin(rule("board", &[])),
        rule("busy", &[("route.refuse", "486")]),
    ])
}

pub(crate) fn call() -> Attempt<'static> {
    Attempt {
        called: NUMBER,
        caller: "+4940200",
        source: [192, 0, 2, 7].into(),
        pin: PinInput::NotAsked,
        authenticated: None,
        is_private: false,
        account: None,
    }
}

fn dial(routing: &Routing, time: Timestamp, keys: &str) -> Routed {
    let input = CallPathInput::from_keys(CallTime::At(time), keys);
    routing.route(&call(), &input, |_| true)
}

/// The exits, and then the room, or the outcome with its status.
fn summary(routed: &Routed) -> String {
    let end = routed.room.clone();
    let end = end.unwrap_or_else(|| format!("{} {}", routed.outcome(), routed.status()));
    let exits = routed.hops().iter().map(|hop| hop.exit.to_string());
    Vec::from_iter(exits.chain([end])).join(" ")
}

fn cause(routing: &Routing, routed: &Routed) -> String {
    routing.explain(&call(), routed).cause
}

#[test]
fn hours_and_keys_choose_the_path() {
    let routing = company("");
    for (time, keys, expected) in [
        (NIGHT, "1", "closed night_*"),
        (OPENING, "", "forward menu_*"),
        (OPENING, "1", "forward key-1 sales_*"),
        (OPENING, "2", "forward key-2 menu_*"),
        (OPENING, "3", "forward key-3 ask-pin 200"),
        (OPENING, "4", "forward key-4 refused-by-rule 486"),
        (OPENING, "*11", "forward key-* key-1 sales_*"),
        (OPENING, "991", "forward key-1 sales_*"),
        (OPENING, "9991", "forward no-menu-choice 480"),
    ] {
        assert_eq!(summary(&dial(&routing, time, keys)), expected, "{keys}");
    }
}

#[test]
fn wrong_key_leads_to_otherwise() {
    let menu = [
        ("menu.prompt", "Press 1."),
        ("menu.key.1", "room:one"),
        ("menu.otherwise", "room:desk"),
    ];
    let routed = dial(&routing([rule("main", &menu)]), OPENING, "91");
    assert_eq!(summary(&routed), "otherwise desk");
}

#[test]
fn cause_names_a_missing_key_and_voicemail() {
    let mailbox = "<Response><Say>Hello</Say><Record/></Response>";
    let menu = [("menu.prompt", "Press 1."), ("menu.key.1", "rule:box")];
    let routing = routing([
        rule("main", &menu),
        rule("box", &[("voice.twiml", mailbox)]),
    ]);
    let cause = cause(&routing, &dial(&routing, OPENING, "71"));
    for expected in ["(main) has no key 7.", "reaches voicemail"] {
        assert!(cause.contains(expected), "{expected}: {cause}");
    }
}

#[test]
fn remedy_skips_a_rule_that_rejects() {
    let remedy = |attributes, called, network: &str| {
        let trunk = InboundTrunk {
            id: TrunkId::from_random(1),
            stamps: Stamps::default(),
            spec: InboundTrunkSpec {
                numbers: vec![PhoneNumber::new("+49301*")],
                allowed_addresses: vec![AllowedAddress::try_new(network).expect("a network")],
                ..InboundTrunkSpec::default()
            },
        };
        let routing = routing([rule("main", attributes)]);
        let draft = Draft {
            put: vec![Object::InboundTrunk(Arc::new(trunk))],
            ..Draft::default()
        };
        let planned = plan(routing.catalog(), &draft, Timestamp::default()).expect("valid");
        let routing = routing.with_catalog(planned.catalog);
        let other = Attempt { called, ..call() };
        let routed = routing.route(&other, &CallPathInput::default(), |_| true);
        routing.explain(&other, &routed).remedy
    };
    // All lack a rule. The second also lacks a trunk, and the third has one that does not admit its source.
    for (called, network) in [
        ("+4930101", "192.0.2.0/24"),
        ("+4930201", "192.0.2.0/24"),
        ("+4930101", "198.51.100.0/24"),
    ] {
        let usual = remedy(&[], called, network);
        assert!(usual.contains("SDR_main"), "{usual}");
        let remedy = remedy(&[("route.refuse", "486")], called, network);
        assert!(
            remedy.contains("reate a dispatch rule") && !remedy.contains("SDR_main"),
            "{remedy}"
        );
    }
}

#[test]
fn loop_through_a_menu_is_bounded() {
    let routing = company("");
    let keys = "*".repeat(RuleExit::MAX_PER_CALL);
    assert_eq!(dial(&routing, OPENING, &keys[1..]).outcome(), "enter");
    assert_eq!(dial(&routing, OPENING, &keys).outcome(), "too-many-rules");
}

#[test]
fn target_checks_its_pin() {
    let routing = company("");
    let input = CallPathInput::from_keys(CallTime::WhileOpen, "3");
    for (pin, expected) in [
        (PinInput::Entered(PIN), "board_*"),
        (PinInput::Entered(PinTag([2; 16])), "wrong-pin 403"),
        (PinInput::Skipped, "wrong-pin 403"),
    ] {
        let routed = routing.route(&Attempt { pin, ..call() }, &input, |_| true);
        assert_eq!(summary(&routed), format!("forward key-3 {expected}"));
    }
}

#[test]
fn target_in_other_regions_is_not_reached() {
    let within = |region: &str| RuleOptions {
        residency: Residency::from_names(&[region.to_owned()]).expect("a region"),
        ..RuleOptions::default()
    };
    let routing = routing([
        with_options(rule("main", &[("route.forward", "rule:far")]), within("eu")),
        with_options(rule("far", &[]), within("us")),
    ]);
    assert_eq!(summary(&dial(&routing, OPENING, "")), "outside-regions 503");
}

#[test]
fn recorded_call_keeps_the_room_of_its_menu() {
    let recorded = RuleOptions {
        recording: true,
        ..RuleOptions::default()
    };
    let menu = rule(
        "main",
        &[("menu.prompt", "Hi."), ("menu.key.1", "rule:next")],
    );
    let routing = routing([with_options(menu, recorded), rule("next", &[])]);
    assert_eq!(summary(&dial(&routing, OPENING, "1")), "key-1 main_*");
}

#[test]
fn cause_says_why_the_call_leaves_each_rule() {
    for (by_hand, time, keys, expected) in [
        (
            "",
            NIGHT,
            "",
            "to rule:night, because it is closed on Mon 2027-03-29 08:59 Europe/Berlin",
        ),
        (
            "closed",
            OPENING,
            "",
            "to rule:night, because it is closed by hand.",
        ),
        ("open", NIGHT, "", "(main) is opened by hand."),
        (
            "",
            OPENING,
            "",
            "(main) is open on Mon 2027-03-29 09:00 Europe/Berlin.",
        ),
        (
            "",
            OPENING,
            "",
            "says \"Press 1.\". From there, calls can go on to rule:menu (key *), or to rule:sales (key 1)",
        ),
        (
            "",
            OPENING,
            "1",
            "(menu) passes the call on to rule:sales, because the caller presses 1.",
        ),
        (
            "",
            OPENING,
            "1",
            "\"ann\" ring. If none answers, they ring again for up to 1m.",
        ),
        ("", OPENING, "3", "(board) asks for a PIN."),
        ("", OPENING, "4", "(busy) refuses it with 486."),
    ] {
        let routing = company(by_hand);
        let cause = cause(&routing, &dial(&routing, time, keys));
        assert!(cause.contains(expected), "{expected}: {cause}");
    }
}

/// The hops of a caller who has pressed 1, and has waited in vain.
fn overflow(routing: &Routing) -> Vec<RuleHop> {
    let mut hops = dial(routing, OPENING, "1").hops().to_vec();
    let id = |name| routing.catalog().target_rule(name).expect(name).id.clone();
    hops.push(RuleHop {
        time: OPENING,
        rule: id("sales"),
        rule_name: "sales".into(),
        exit: RuleExit::Wait,
        target: "rule:night".into(),
        next_rule: Some(id("night")),
    });
    hops
}

#[test]
fn replay_repeats_keys_and_waits() {
    let input = CallPathInput::from_record(OPENING, &overflow(&company("")));
    let replay = |by_hand| summary(&company(by_hand).route(&call(), &input, |_| true));
    assert_eq!(replay(""), "forward key-1 wait night_*");
    assert_eq!(replay("closed"), "closed night_*");
}

#[test]
fn record_outranks_the_rules() {
    let routing = company("closed");
    let mut hops = overflow(&company(""));
    let routed = routing.retrace(&call(), OPENING, &hops);
    assert_eq!(summary(&routed), "forward key-1 wait night_*");

    // A rule that was created during the call is not in the catalog that has admitted it.
    hops[2].next_rule = Some(DispatchRuleId::from_random(1));
    let cause = cause(&routing, &routing.retrace(&call(), OPENING, &hops));
    assert!(cause.ends_with("attends to the caller in time."), "{cause}");
}

#[test]
fn policy_tests_ignore_closing_by_hand() {
    let routing = company("closed");
    let failures = |at, keys: &str, target: &str| {
        let test = PolicyTest {
            name: "test".into(),
            from: PhoneNumber::new(call().caller),
            to: PhoneNumber::new(NUMBER),
            source: call().source,
            pin: PinInput::NotAsked,
            is_authenticated: false,
            is_private: false,
            at,
            keys: keys.into(),
            region: None,
            expect: Expectation {
                rule: "main".into(),
                target: target.into(),
                ..Expectation::default()
            },
        };
        policy_tests::run(&routing, &test).1.concat()
    };
    assert_eq!(failures(None, "1", "rule:sales"), "");
    assert_eq!(failures(Some(OPENING), "2", "agent:support"), "");
    assert_eq!(failures(Some(NIGHT), "", "rule:SDR_night"), "");
    assert_eq!(
        failures(None, "2", "rule:SDR_menu"),
        "expected target rule:SDR_menu, got agent:support"
    );
}

#[test]
fn links_are_listed_breadth_first_and_once() {
    let routing = company("");
    let first = routing.catalog().target_rule("main").expect("a rule");
    let links: Vec<_> = RuleLinks::from_rule(routing.catalog(), first)
        .map(|link| {
            let kind = link.destination().kind().name();
            format!("{}: {}: {kind}", link.rule().spec.name, link.condition())
        })
        .collect();
    assert_eq!(
        links,
        [
            "main: outside Mo-Fr 09:00-17:00 (Europe/Berlin): twiml",
            "main: always: menu",
            "night: by the TwiML: room",
            "menu: key *: menu",
            "menu: key 1: phone",
            "menu: key 2: agent",
            "menu: key 3: room",
            "menu: key 4: rejection",
            "sales: after 1m: twiml",
        ]
    );
}

#[test]
fn rules_on_the_path_are_no_misses() {
    let routing = company("");
    let candidates = routing
        .explain(&call(), &dial(&routing, NIGHT, ""))
        .candidates;
    let outcome = |name| Some(candidates.iter().find(|one| one.name == name)?.outcome);
    assert_eq!(
        ["main", "night", "sales"].map(outcome),
        ["chosen", "on-the-path", "target-only"].map(Some)
    );
}

#[test]
fn target_takes_no_call_by_itself() {
    let routing = routing([rule("night", &[])]);
    let routed = dial(&routing, OPENING, "");
    assert_eq!(routed.status(), 404);
    let candidates = routing.explain(&call(), &routed).candidates;
    let outcomes = Vec::from_iter(candidates.iter().map(|candidate| candidate.outcome));
    assert_eq!(outcomes, ["target-only"]);
    let mut projection = Projection::default();
    let numbers = projection.follow(routing.catalog(), NumberIndex::update);
    assert_eq!(*numbers, NumberIndex::default());
}
