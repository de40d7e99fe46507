//! Conflicts between trunks and between rules.

use std::sync::Arc;

use tandem_catalog::{
    Command, DispatchRuleUpdate, Draft, InboundTrunkUpdate, ListChange, Object, Refusal,
};
use tandem_model::{InboundTrunk, InboundTrunkSpec, RuleKind, Stamps, TrunkId};

use crate::support::{self, Harness, inbound, numbers, outbound, pin, rule};

/// Called and calling numbers.
type Lists<'a> = (&'a [&'a str], &'a [&'a str]);

fn trunks_conflict(one: Lists<'_>, other: Lists<'_>) -> Option<String> {
    let mut harness = Harness::default();
    let first = harness.inbound(inbound(one.0, one.1));
    let second = Command::CreateInboundTrunk(Box::new(inbound(other.0, other.1)));
    match harness.submit(&second) {
        Ok(_) => None,
        Err(Refusal::Conflict { other, text }) => {
            assert_eq!(other, first.as_str());
            Some(text.replace(first.as_str(), "ST_1"))
        }
        Err(refusal) => panic!("{refusal}"),
    }
}

#[test]
fn trunks_conflict_on_called_and_calling_number() {
    let conflicting = |rest: &str| {
        Some(format!(
            "Conflicting inbound SIP Trunks: \"<new>\" and \"ST_1\", using the same number(s) {rest}"
        ))
    };
    let cases: [(Lists<'_>, Lists<'_>, _); 13] = [
        (
            (&["+1"], &[]),
            (&["+1"], &[]),
            conflicting("[\"+1\"] without AllowedNumbers set"),
        ),
        (
            (&["+1"], &[]),
            (&["1"], &[]),
            conflicting("[\"1\"] without AllowedNumbers set"),
        ),
        (
            (&["+1"], &[]),
            (&["(1)", "+2"], &[]),
            conflicting("[\"1\"] without AllowedNumbers set"),
        ),
        ((&["+1"], &[]), (&["+2"], &[]), None),
        (
            (&[], &[]),
            (&[], &[]),
            conflicting("<any> without AllowedNumbers set"),
        ),
        ((&[], &[]), (&["+1"], &[]), None),
        ((&["+1"], &[]), (&["+1"], &["+49"]), None),
        ((&["+1"], &["+49"]), (&["+1"], &["+33"]), None),
        (
            (&["+1"], &["+49"]),
            (&["+1"], &["+33", "49"]),
            conflicting("[\"+1\"] and AllowedNumber \"49\""),
        ),
        (
            (&[], &["+49"]),
            (&[], &["+49"]),
            conflicting("<any> and AllowedNumber \"+49\""),
        ),
        (
            (&["bob"], &[]),
            (&["bob"], &[]),
            conflicting("[\"bob\"] without AllowedNumbers set"),
        ),
        ((&["bob"], &[]), (&["Bob"], &[]), None),
        ((&["+1", "1"], &[]), (&["+2"], &[]), None),
    ];
    for (one, other, expected) in cases {
        assert_eq!(trunks_conflict(one, other), expected, "{one:?} {other:?}");
    }
}

#[test]
fn credentials_do_not_prevent_conflicts() {
    let mut harness = Harness::default();
    harness.inbound(inbound(&["+1"], &[]));
    let mut spec = inbound(&["+1"], &[]);
    spec.auth = support::auth("bob", Some("x"));
    harness.refuses(&Command::CreateInboundTrunk(Box::new(spec)));
    harness.outbound(outbound(&["+1"]));
    harness.outbound(outbound(&["+1"]));
}

fn from(sources: &[&str], called: &[&str]) -> InboundTrunkSpec {
    InboundTrunkSpec {
        allowed_addresses: support::addresses(sources),
        auth: support::auth("bob", Some("x")),
        ..inbound(called, &[])
    }
}

#[test]
fn trunks_share_numbers_if_their_sources_do_not_overlap() {
    let cases: [(&[&str], &[&str], bool); 8] = [
        (&["192.0.2.1"], &["192.0.2.2"], true),
        (&["10.0.0.0/9", "11.0.0.1"], &["10.128.0.0/9"], true),
        (&["0.0.0.0/0"], &["2001:db8::/32"], true),
        (&["192.0.2.1"], &[], false),
        (&["192.0.2.1"], &["192.0.2.1"], false),
        (&["10.0.0.0/8", "10.0.0.1"], &["9.0.0.1", "10.9.0.1"], false),
        (&["192.0.2.1"], &["::ffff:192.0.2.1"], false),
        (&["192.0.2.1"], &["::/0"], false),
    ];
    for (one, other, is_accepted) in cases {
        for (called, [first, second]) in [(&["+1"][..], [one, other]), (&[], [other, one])] {
            let mut harness = Harness::default();
            harness.inbound(from(first, called));
            let second = Command::CreateInboundTrunk(Box::new(from(second, called)));
            assert_eq!(
                harness.submit(&second).is_ok(),
                is_accepted,
                "{one:?} {other:?}"
            );
        }
    }
}

#[test]
fn new_sources_are_checked_for_all_numbers() {
    let mut harness = Harness::default();
    let one = harness.inbound(from(&["192.0.2.1"], &["+1"]));
    let two = harness.inbound(from(&["192.0.2.2"], &["+1"]));
    for sources in [&["192.0.2.0/24"][..], &[]] {
        harness.refuses(&Command::ReplaceInboundTrunk(
            two.clone(),
            Box::new(from(sources, &["+1"])),
        ));
    }

    let draft = |sources: [&str; 2]| {
        let put = [&one, &two].into_iter().zip(sources).map(|(id, source)| {
            Object::InboundTrunk(Arc::new(InboundTrunk {
                id: id.clone(),
                stamps: Stamps::default(),
                spec: from(&[source], &["+1"]),
            }))
        });
        Command::Apply(Box::new(Draft {
            put: put.collect(),
            ..Draft::default()
        }))
    };
    harness.refuses(&draft(["192.0.2.3", "192.0.2.3"]));
    harness.refuses(&draft(["192.0.2.2", "192.0.2.2"]));
    assert_eq!(harness.accepts(&draft(["192.0.2.2", "192.0.2.1"])).len(), 2);
}

#[test]
fn updated_trunk_conflicts_with_others() {
    let mut harness = Harness::default();
    let one = harness.inbound(inbound(&["+1"], &[]));
    let two = harness.inbound(inbound(&["+2", "2"], &[]));
    let renamed = InboundTrunkUpdate {
        name: Some("renamed".into()),
        ..InboundTrunkUpdate::default()
    };
    harness.accepts(&Command::UpdateInboundTrunk(two.clone(), Box::new(renamed)));
    let add = ListChange {
        set: vec![],
        add: numbers(&["+1"]),
        remove: vec![],
        clear: false,
    };
    let stolen = InboundTrunkUpdate {
        numbers: Some(add),
        ..InboundTrunkUpdate::default()
    };
    let text = harness.refuses(&Command::UpdateInboundTrunk(two.clone(), Box::new(stolen)));
    let (later, earlier) = if one > two {
        (&one, &two)
    } else {
        (&two, &one)
    };
    assert!(text.starts_with(&format!(
        "Conflicting inbound SIP Trunks: \"{later}\" and \"{earlier}\", using the same number(s) ["
    )));
    harness.refuses(&Command::ReplaceInboundTrunk(
        two.clone(),
        Box::new(inbound(&["1"], &[])),
    ));

    // The numbers of changed and deleted trunks are free again.
    harness.accepts(&Command::ReplaceInboundTrunk(
        one,
        Box::new(inbound(&["+3"], &[])),
    ));
    harness.inbound(inbound(&["+1"], &[]));
    harness.accepts(&Command::DeleteTrunk(two));
    harness.inbound(inbound(&["+2"], &[]));
}

#[test]
fn rules_conflict_on_pin_trunk_caller_and_called_number() {
    let one = || Some(pin(1, "one"));
    let one_again = || Some(pin(1, "sealed again"));
    let two = || Some(pin(2, "two"));
    let cases = [
        (rule(None, &[], &[], &[]), rule(None, &[], &[], &[]), true),
        (
            rule(one(), &[], &[], &[]),
            rule(one_again(), &[], &[], &[]),
            true,
        ),
        (
            rule(one(), &[], &[], &[]),
            rule(two(), &[], &[], &[]),
            false,
        ),
        (rule(one(), &[], &[], &[]), rule(None, &[], &[], &[]), false),
        (
            rule(None, &["a"], &[], &[]),
            rule(None, &[], &[], &[]),
            false,
        ),
        (
            rule(None, &["a"], &[], &[]),
            rule(None, &["b", "a"], &[], &[]),
            true,
        ),
        (
            rule(None, &["a"], &[], &[]),
            rule(None, &["b"], &[], &[]),
            false,
        ),
        (
            rule(None, &["a"], &["+49"], &[]),
            rule(None, &["a"], &[], &[]),
            false,
        ),
        (
            rule(None, &["a"], &["+49"], &[]),
            rule(None, &["a"], &["49", "+33"], &[]),
            true,
        ),
        (
            rule(None, &["a"], &[], &["+1"]),
            rule(None, &["a"], &[], &["+2", "1"]),
            true,
        ),
        (
            rule(None, &["a"], &["+49"], &["+1"]),
            rule(None, &["a"], &["+49"], &["+2"]),
            false,
        ),
        (
            rule(None, &["a"], &["+49"], &["+1"]),
            rule(None, &["a"], &["+1"], &["+49"]),
            false,
        ),
        (
            rule(one(), &["a"], &["+49"], &["+1"]),
            rule(one_again(), &["a"], &["+49"], &["+1"]),
            true,
        ),
    ];
    for (number, (first, second, conflicts)) in cases.into_iter().enumerate() {
        let mut harness = Harness::default();
        let id = harness.rule(first);
        let shared = match second.scope.numbers.len() {
            0 | 1 => "",
            _ => ", using the same number(s) [\"1\"]",
        };
        let result = harness.submit(&Command::CreateDispatchRule(Box::new(second)));
        let text = format!(
            "Dispatch rule for the same trunk, inbound number, number, and PIN combination already exists in \
             dispatch rule \"{id}\" \"<blank name>\"{shared}"
        );
        let expected = conflicts.then(|| Refusal::Conflict {
            other: id.to_string(),
            text,
        });
        assert_eq!(result.err(), expected, "case {number}");
    }
}

#[test]
fn kind_room_and_name_do_not_prevent_conflicts() {
    let mut harness = Harness::default();
    let mut spec = rule(None, &[], &[], &[]);
    spec.name = "front desk".into();
    let id = harness.rule(spec.clone());
    spec.kind = RuleKind::Callee {
        room_prefix: "x".into(),
        randomize: true,
    };
    let text = harness.refuses(&Command::CreateDispatchRule(Box::new(spec)));
    assert!(text.ends_with(&format!("dispatch rule \"{id}\" \"front desk\"")));
}

#[test]
fn updated_rule_conflicts_with_others() {
    let mut harness = Harness::default();
    let one = harness.rule(rule(None, &["a"], &[], &[]));
    let two = harness.rule(rule(None, &["b"], &[], &[]));
    let take = |trunk: &str| {
        let update = DispatchRuleUpdate {
            trunk_ids: Some(ListChange {
                set: vec![TrunkId::try_new(trunk).expect("an id")],
                add: vec![],
                remove: vec![],
                clear: false,
            }),
            ..DispatchRuleUpdate::default()
        };
        Command::UpdateDispatchRule(two.clone(), Box::new(update))
    };
    assert!(harness.refuses(&take("a")).contains(one.as_str()));
    harness.accepts(&take("c"));
    harness.rule(rule(None, &["b"], &[], &[]));
    harness.accepts(&Command::DeleteDispatchRule(one));
    harness.accepts(&take("a"));
}

#[test]
fn combinations_per_object_are_limited() {
    let many: Vec<String> = (0..317).map(|number| number.to_string()).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    let mut harness = Harness::default();
    let text = harness.refuses(&Command::CreateDispatchRule(Box::new(rule(
        None,
        &[],
        &many,
        &many,
    ))));
    assert_eq!(
        text,
        "trunk_ids x inbound_numbers x numbers have 100489 combinations, and the maximum is 100000: split the object \
         into several"
    );
    harness.refuses(&Command::CreateInboundTrunk(Box::new(inbound(
        &many, &many,
    ))));
    harness.rule(rule(None, &[], &many[1..], &many[1..]));
}
