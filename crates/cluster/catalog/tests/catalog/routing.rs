//! Routing rules, and numbers that move between trunks.

use tandem_catalog::{Command, Event, RoutingRuleUpdate, RuleSwitches};
use tandem_model::{DispatchRuleId, PhoneNumber, RuleDirection, TrunkId};

use crate::support::{Harness, inbound, numbers, outbound, rule};

const ONE: &str = "+4930111";
const TWO: &str = "+4930222";

fn update(called: &[&str]) -> Box<RoutingRuleUpdate> {
    Box::new(RoutingRuleUpdate {
        name: Some("r".into()),
        numbers: Some(numbers(called)),
        ..RoutingRuleUpdate::default()
    })
}

fn created(harness: &mut Harness, direction: RuleDirection, called: &[&str]) -> DispatchRuleId {
    let events = harness.accepts(&Command::CreateRoutingRule(direction, update(called)));
    match events.as_slice() {
        [Event::DispatchRuleCreated(rule)] => rule.id.clone(),
        other => panic!("{other:?}"),
    }
}

fn trunks_of(harness: &Harness, id: &DispatchRuleId) -> Vec<TrunkId> {
    let rule = harness
        .catalog
        .default_project()
        .dispatch_rule(id)
        .expect("a rule");
    rule.spec.scope.trunk_ids.clone()
}

#[test]
fn routing_rule_gets_trunks_of_its_numbers() {
    let mut harness = Harness::default();
    let first = harness.inbound(inbound(&[ONE], &[]));
    let second = harness.inbound(inbound(&["4930222"], &[]));
    let out = harness.outbound(outbound(&[ONE]));
    let incoming = created(&mut harness, RuleDirection::Inbound, &[ONE, TWO]);
    assert_eq!(trunks_of(&harness, &incoming), [first.clone(), second]);
    let outgoing = created(&mut harness, RuleDirection::Outbound, &[ONE]);
    assert_eq!(trunks_of(&harness, &outgoing), [out]);

    let change = Command::UpdateRoutingRule(incoming.clone(), update(&[ONE]));
    harness.accepts(&change);
    assert_eq!(trunks_of(&harness, &incoming), [first]);
    assert!(harness.accepts(&change).is_empty(), "it changes nothing");
    let unknown = Command::UpdateRoutingRule(incoming, update(&["+4930999"]));
    assert!(harness.refuses(&unknown).contains("+4930999"));
    // The other direction's trunks do not count.
    let elsewhere = Command::UpdateRoutingRule(outgoing, update(&[TWO]));
    assert!(harness.refuses(&elsewhere).contains(TWO));
}

#[test]
fn inbound_number_belongs_to_one_rule() {
    let mut harness = Harness::default();
    let trunk = harness.inbound(inbound(&[ONE, TWO], &[]));
    let theirs = harness.rule(rule(None, &[trunk.as_str()], &["+1555"], &[TWO]));
    let ours = created(&mut harness, RuleDirection::Inbound, &[ONE]);
    let again = Command::CreateRoutingRule(RuleDirection::Inbound, update(&["4930111"]));
    assert!(harness.refuses(&again).contains(ours.as_str()));
    let taken = Command::CreateRoutingRule(RuleDirection::Inbound, update(&[TWO]));
    assert!(harness.refuses(&taken).contains(theirs.as_str()));
    let conflict =
        Command::CreateDispatchRule(Box::new(rule(None, &[trunk.as_str()], &[], &[ONE])));
    assert!(harness.refuses(&conflict).contains(ours.as_str()));
}

#[test]
fn replace_keeps_options_and_idle_state() {
    let mut harness = Harness::default();
    let trunk = harness.inbound(inbound(&[ONE], &[]));
    let id = created(&mut harness, RuleDirection::Inbound, &[ONE]);
    let tags = RoutingRuleUpdate {
        tags: Some(vec!["t".into()]),
        switches: RuleSwitches {
            recording: Some(true),
            ..RuleSwitches::default()
        },
        ..RoutingRuleUpdate::default()
    };
    harness.accepts(&Command::UpdateRoutingRule(id.clone(), Box::new(tags)));
    let replace = Box::new(rule(None, &[trunk.as_str()], &[], &[ONE]));
    harness.accepts(&Command::ReplaceDispatchRule(id.clone(), replace));
    let stored = harness
        .catalog
        .default_project()
        .dispatch_rule(&id)
        .expect("a rule");
    let options = stored.spec.options.clone().expect("options");
    assert!(options.recording && options.tags == ["t".into()]);

    let is_idle = |harness: &Harness| {
        let stored = harness
            .catalog
            .default_project()
            .inbound_trunk(&trunk)
            .expect("a trunk");
        stored
            .spec
            .options
            .as_ref()
            .is_some_and(|options| options.is_idle)
    };
    harness.accepts(&Command::DetachNumber(PhoneNumber::new(ONE)));
    assert!(is_idle(&harness));
    // A client that reads the trunk without its options and writes it back must not open it to every number.
    let stored = harness
        .catalog
        .default_project()
        .inbound_trunk(&trunk)
        .expect("a trunk")
        .spec
        .clone();
    let mut seen = inbound(&[], &[]);
    seen.allowed_addresses = stored.allowed_addresses;
    seen.name = "renamed".into();
    harness.accepts(&Command::ReplaceInboundTrunk(trunk.clone(), Box::new(seen)));
    assert!(is_idle(&harness));
    let named = inbound(&[TWO], &[]);
    harness.accepts(&Command::ReplaceInboundTrunk(
        trunk.clone(),
        Box::new(named),
    ));
    assert!(!is_idle(&harness));
}

#[test]
fn trunk_change_updates_rules_in_same_envelope() {
    let mut harness = Harness::default();
    harness.inbound(inbound(&[ONE, TWO], &[]));
    let ours = created(&mut harness, RuleDirection::Inbound, &[ONE]);
    harness.accepts(&Command::DetachNumber(PhoneNumber::new(ONE)));
    let create = Command::CreateInboundTrunk(Box::new(inbound(&[ONE], &[])));
    let events = harness.accepts(&create);
    let [
        Event::InboundTrunkCreated(trunk),
        Event::DispatchRuleUpdated(rule),
    ] = events.as_slice()
    else {
        panic!("{events:?}");
    };
    assert_eq!(rule.id, ours);
    assert!(trunks_of(&harness, &ours).contains(&trunk.id));

    let released = harness.accepts(&Command::ReleaseNumber(PhoneNumber::new(ONE)));
    assert_eq!(released.len(), 2, "{released:?}");
    let rule = harness
        .catalog
        .default_project()
        .dispatch_rule(&ours)
        .expect("a rule");
    assert!(rule.spec.scope.numbers.is_empty());
    assert!(
        rule.spec
            .options
            .as_ref()
            .is_some_and(|options| options.is_idle)
    );
    assert!(
        harness
            .accepts(&Command::ReleaseNumber(PhoneNumber::new(ONE)))
            .is_empty()
    );
}

#[test]
fn commands_are_all_or_nothing() {
    let mut harness = Harness::default();
    let create = |called: &[&str]| Command::CreateInboundTrunk(Box::new(inbound(called, &[])));
    let both = harness.accepts(&Command::All(vec![create(&[ONE]), create(&[TWO])]));
    assert_eq!((both.len(), harness.recorded.len()), (2, 1));
    // The second command is decided against the result of the first.
    let clash = Command::All(vec![create(&["+1"]), create(&["1"])]);
    assert!(
        harness
            .refuses(&clash)
            .contains("Conflicting inbound SIP Trunks")
    );
    assert_eq!(
        harness.catalog.default_project().inbound_trunks().count(),
        2
    );
}
