//! Splits share callers between rules or agents.

use tandem_dispatch::{
    Attempt, CallPathInput, CallTime, PinInput, Routing, RuleLinks, SplitCall, choose_target,
    policy_tests, with_chosen_agent,
};
use tandem_model::{
    AgentDispatch, AgentSplitTarget, CallId, DispatchRule, Expectation, Fallback, HeaderRules,
    IncludeHeaders, PhoneNumber, PolicyTest, Region, RuleOptions, Split,
};

use crate::call_paths::{call, routing, rule, with_options};

const CALLERS: usize = 10_000;

fn number(index: usize) -> String {
    format!("+1415555{index:04}")
}

/// The rule `main` forwards to a split of the rules `a`, `b` and `c`.
fn forwarding(split: &str) -> Routing {
    let target = format!("rule:{split}");
    let main = rule("main", &[("route.forward", &target)]);
    routing([main, rule("a", &[]), rule("b", &[]), rule("c", &[])])
}

/// The name of the last rule.
fn side(routing: &Routing, caller: &str, input: &CallPathInput) -> String {
    let routed = routing.route(&Attempt { caller, ..call() }, input, |_| true);
    routed.last_rule().expect("a rule").spec.name.to_string()
}

fn sides(routing: &Routing, region: &str) -> Vec<String> {
    let input = CallPathInput::default().in_region(Region::try_new(region).ok());
    (0..CALLERS)
        .map(|index| side(routing, &number(index), &input))
        .collect()
}

/// Checks a share to 2 points.
#[track_caller]
fn assert_share(sides: &[String], name: &str, percent: usize) {
    let count = sides.iter().filter(|side| *side == name).count();
    let error = count.abs_diff(percent * sides.len() / 100);
    assert!(error <= sides.len() / 50, "{name} gets {count}");
}

fn caller(number: &str) -> SplitCall<'_> {
    SplitCall {
        caller: number,
        id: None,
        region: None,
    }
}

fn with_agents(weights: &[(&str, u32)]) -> DispatchRule {
    let mut main = rule("main", &[]);
    main.spec.room.agent_split = weights
        .iter()
        .enumerate()
        .map(|(index, &(name, weight))| AgentSplitTarget {
            agent: AgentDispatch {
                agent_name: name.into(),
                metadata: index.to_string().into(),
                ..AgentDispatch::default()
            },
            weight,
        })
        .collect();
    main
}

fn agent(rule: &DispatchRule, number: &str, former: Option<&str>) -> AgentDispatch {
    let chosen = with_chosen_agent(rule, caller(number), former).expect("a split");
    chosen.spec.room.config.expect("a room").agents[0].clone()
}

#[test]
fn nine_to_one_in_live_calls_and_dry_runs() {
    let routing = forwarding("a=9,b=1");
    let sides = sides(&routing, "");
    assert_share(&sides, "b", 10);

    let main = routing.catalog().target_rule("main").expect("a rule");
    let target = Fallback::Rule("a=9,b=1".into());
    for (index, side) in sides.iter().enumerate() {
        // Another carrier may leave out the plus sign.
        let number = number(index);
        let chosen = choose_target(routing.catalog(), main, &target, caller(&number[1..]));
        assert_eq!(
            chosen.expect("a side").to_string(),
            format!("rule:SDR_{side}")
        );
    }
}

/// The nodes of two releases must agree. The expected sides were computed by a separate program.
#[test]
fn sides_never_change() {
    assert_eq!(
        sides(&forwarding("a=1,b=1,c=2"), "")[..32].concat(),
        "cbbbbccbbccccccacbcbcbbcbcabccbc"
    );
}

#[test]
fn higher_weight_moves_callers_only_to_its_share() {
    let before = sides(&forwarding("a=5,b=1,c=4"), "");
    for (split, raised) in [("a=5,b=3,c=4", "b"), ("c=4,b=1,a=6", "a")] {
        let after = sides(&forwarding(split), "");
        assert_ne!(before, after);
        let mut pairs = before.iter().zip(&after);
        assert!(pairs.all(|(before, after)| before == after || after == raised));
    }
}

#[test]
fn new_name_moves_no_caller() {
    let mut renamed = rule("b", &[]);
    renamed.spec.name = "next".into();
    let main = rule("main", &[("route.forward", "rule:a=1,next=1")]);
    let after = sides(&routing([main, rule("a", &[]), renamed]), "");
    let before = sides(&forwarding("a=1,b=1"), "");
    assert_eq!(after.concat().replace("next", "b"), before.concat());
}

#[test]
fn second_split_is_independent() {
    let routing = routing([
        rule("main", &[("route.forward", "rule:a=1,b=1")]),
        rule("a", &[("route.forward", "rule:b=1,c=1")]),
        rule("b", &[]),
        rule("c", &[]),
    ]);
    assert_share(&sides(&routing, ""), "c", 25);
}

#[test]
fn one_region_goes_first() {
    let routing = forwarding("a=9,b=1@eu,a=0@ap,c=1@ap");
    assert_eq!(sides(&routing, "eu"), sides(&forwarding("a=9,b=1"), "us"));
    for (region, name) in [("us", "a"), ("", "a"), ("ap", "c")] {
        assert!(sides(&routing, region).iter().all(|side| side == name));
    }
}

#[test]
fn withheld_callers_are_not_one_caller() {
    let routing = forwarding("a=9,b=1");
    for caller in ["", "Anonymous", "0000000000", "+266696687"] {
        let sides: Vec<_> = (0..4_000)
            .map(|random| CallPathInput::default().with_call_id(CallId::from_random(random)))
            .map(|input| side(&routing, caller, &input))
            .collect();
        assert_share(&sides, "b", 10);
    }
}

#[test]
fn field_and_attribute_give_a_caller_the_same_agent() {
    let by_field = with_agents(&[("old", 9), ("paused", 0), ("new", 1)]);
    let by_attribute = rule("main", &[("route.agents", "new=1,old=9")]);
    let [one, other] = [&by_field, &by_attribute].map(|rule| {
        Vec::from_iter((0..CALLERS).map(|n| agent(rule, &number(n), None).agent_name.to_string()))
    });
    assert_share(&one, "new", 10);
    assert_eq!(one, other);

    // A call that moves to another gateway keeps its agent, unless the rule has dropped it.
    for rule in [&by_field, &by_attribute] {
        for (index, own) in one.iter().enumerate().take(50) {
            let kept = |former| agent(rule, &number(index), Some(former)).agent_name;
            assert_eq!((&*kept("new"), &*kept("gone")), ("new", own.as_str()));
        }
    }
}

#[test]
fn one_agent_may_have_two_shares() {
    let rule = with_agents(&[("desk", 3), ("desk", 1)]);
    let metadata = (0..CALLERS).map(|n| agent(&rule, &number(n), None).metadata.to_string());
    assert_share(&Vec::from_iter(metadata), "1", 25);
}

#[test]
fn policy_test_without_a_number_must_pass_on_every_side() {
    let failures = |split: &str, from: &str, region: &str| {
        let test = PolicyTest {
            name: "test".into(),
            from: PhoneNumber::new(from),
            to: PhoneNumber::new(call().called),
            source: call().source,
            pin: PinInput::NotAsked,
            is_authenticated: false,
            is_private: false,
            at: None,
            keys: "".into(),
            region: Region::try_new(region).ok(),
            expect: Expectation {
                target: "rule:a".into(),
                ..Expectation::default()
            },
        };
        policy_tests::run(&forwarding(split), &test).1.concat()
    };
    let got_b = "expected target rule:a, got rule:b";
    assert_eq!(failures("a=65535,b=1", "+4940", ""), "");
    assert_eq!(failures("a=65535,b=1", "", ""), got_b);
    assert_eq!(failures("a=1,b=0", "", ""), "");
    assert_eq!(failures("a=1,b=1@eu", "", ""), "");
    assert_eq!(failures("a=1,b=1@eu", "", "eu"), got_b);
}

#[test]
fn links_and_causes_name_the_shares() {
    let routing = routing([
        rule("main", &[("route.forward", "rule:a=9,b=1@eu")]),
        rule(
            "a",
            &[("menu.prompt", "Hi."), ("menu.key.1", "rule:b=1,c=2")],
        ),
        rule("b", &[]),
        rule("c", &[]),
    ]);
    let main = routing.catalog().target_rule("main").expect("a rule");
    let links: Vec<_> = RuleLinks::from_rule(routing.catalog(), main)
        .map(|link| {
            format!(
                "{} {}",
                link.next_rule().expect("a rule").spec.name,
                link.condition()
            )
        })
        .collect();
    assert_eq!(
        links,
        [
            "a 100% of callers, 90% in eu",
            "b 10% of callers in eu",
            "b key 1: 33.33% of callers",
            "c key 1: 66.67% of callers",
        ]
    );

    let input =
        CallPathInput::from_keys(CallTime::WhileOpen, "1").in_region(Region::try_new("us").ok());
    let cause = routing
        .explain(&call(), &routing.route(&call(), &input, |_| true))
        .cause;
    assert!(
        cause.contains("side of the split \"a=9,b=1@eu\" in the region us."),
        "{cause}"
    );
    assert!(cause.contains("side of the split \"b=1,c=2\"."), "{cause}");
}

#[test]
fn malformed_splits_name_the_remedy() {
    for (text, remedy) in [
        ("a=9,b", "old=9,new=1"),
        ("a=9,", "old=9,new=1"),
        ("a=90%,b=10%", "old=9,new=1"),
        ("a=65536,b=1", "up to 65535"),
        ("a=9,b=1@", "for one region"),
        ("a=0,b=0", "above 0"),
        ("a=1@eu", "without a region"),
        ("a=1,a=0@eu", "in the region eu"),
        ("a=9,a=1", "only once"),
        (&*["a=1"; 33].join(","), "at most 32"),
    ] {
        let error = Split::from_target(text).expect_err(text).to_string();
        assert!(error.contains(remedy), "{text}: {error}");
    }
}

#[test]
fn target_adds_its_mapping_of_headers() {
    let mapping = |include, pairs: [(&str, &str); 2]| RuleOptions {
        headers: HeaderRules {
            include,
            to_attributes: pairs
                .map(|(header, name)| (header.into(), name.into()))
                .into(),
            literal: [(pairs[1].0.into(), "sent".into())].into(),
            ..HeaderRules::default()
        },
        ..RuleOptions::default()
    };
    let first = mapping(IncludeHeaders::X, [("X-Id", "id"), ("X-Old", "case")]);
    let second = mapping(
        IncludeHeaders::None,
        [("X-New", "case"), ("X-Team", "team")],
    );
    let routing = routing([
        with_options(rule("main", &[("route.forward", "rule:a")]), first),
        with_options(rule("a", &[]), second),
    ]);
    let routed = routing.route(&call(), &CallPathInput::default(), |_| true);
    let options = routed
        .last_rule()
        .and_then(|rule| rule.spec.options.as_ref());
    let headers = &options.expect("options").headers;
    assert_eq!(headers.include, IncludeHeaders::X);
    let sent = Vec::from_iter(headers.literal.keys().map(|name| &**name));
    assert_eq!(sent, ["X-Old", "X-Team"]);
    let mapped = Vec::from_iter(headers.to_attributes.keys().map(|header| &**header));
    assert_eq!(mapped, ["X-Id", "X-New", "X-Team"]);
}
