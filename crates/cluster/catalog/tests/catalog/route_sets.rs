//! Route sets: their fields, their references, and the deletion of their targets.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{Change, Command, Draft, Object, ObjectId, Rollback};
use tandem_model::{
    AccountOptions, AccountSpec, Attributes, PrefixRoute, RouteSet, RouteSetSpec, RouteTarget,
    Stamps, TrunkId,
};

use crate::support::{Harness, inbound, outbound, rule, sealed};

fn id(text: &str) -> TrunkId {
    TrunkId::try_new(text).expect("an id")
}

fn route(prefix: &str, targets: &[&TrunkId]) -> PrefixRoute {
    let targets = targets.iter().map(|id| RouteTarget {
        id: (*id).clone(),
        priority: 0,
        weight: 1,
    });
    PrefixRoute {
        prefix: prefix.into(),
        targets: targets.collect(),
    }
}

fn spec(routes: Vec<PrefixRoute>) -> Box<RouteSetSpec> {
    Box::new(RouteSetSpec {
        routes,
        ..RouteSetSpec::default()
    })
}

fn over(target: &TrunkId) -> Box<RouteSetSpec> {
    spec(vec![route("", &[target])])
}

fn create(harness: &mut Harness, target: &TrunkId) -> TrunkId {
    let events = harness.accepts(&Command::CreateRouteSet(over(target)));
    events[0].route_set().expect("a set").id.clone()
}

fn object(own: &str, target: &TrunkId) -> Object {
    Object::RouteSet(Arc::new(RouteSet {
        id: id(own),
        stamps: Stamps::default(),
        spec: *over(target),
    }))
}

fn apply(put: Vec<Object>, delete: Vec<ObjectId>) -> Command {
    Command::Apply(Box::new(Draft {
        put,
        delete,
        webhook_key: None,
    }))
}

fn with_trunk() -> (Harness, TrunkId) {
    let mut harness = Harness::default();
    let trunk = harness.outbound(outbound(&["+4930111"]));
    (harness, trunk)
}

#[track_caller]
fn assert_refused(harness: &mut Harness, command: &Command, expected: &str) {
    let text = harness.refuses(command);
    assert!(text.contains(expected), "{text}");
}

#[test]
fn invalid_sets() {
    let (mut harness, trunk) = with_trunk();
    let inbound = harness.inbound(inbound(&["+4930222"], &[]));
    let mut weightless = over(&trunk);
    weightless.routes[0].targets[0].weight = 0;
    let mut hasty = over(&trunk);
    hasty.attempt_timeout = Some(Duration::from_millis(10));
    let twice = |prefix| spec(vec![route(prefix, &[&trunk]); 2]);
    for (spec, expected) in [
        (spec(Vec::new()), "routes is empty"),
        (twice("+49"), "the route for +49 is defined twice"),
        (twice(""), "the default route is defined twice"),
        (spec(vec![route("49", &[&trunk])]), "prefix is \"49\""),
        (spec(vec![route("+", &[&trunk])]), "prefix is \"+\""),
        (spec(vec![route("+49", &[])]), "has 0 targets"),
        (spec(vec![route("", &[&trunk, &trunk])]), "twice"),
        (over(&id("gone")), "has the id gone"),
        (over(&inbound), inbound.as_str()),
        (weightless, "weight 0"),
        (hasty, "attempt_timeout is 10ms"),
    ] {
        assert_refused(&mut harness, &Command::CreateRouteSet(spec), expected);
    }
}

#[test]
fn equal_replace_records_nothing() {
    let (mut harness, trunk) = with_trunk();
    let set = create(&mut harness, &trunk);
    assert_eq!(
        harness.accepts(&Command::ReplaceRouteSet(set, over(&trunk))),
        []
    );
}

#[test]
fn loops_of_every_length() {
    let (mut harness, trunk) = with_trunk();
    let innermost = create(&mut harness, &trunk);
    let mut outer = innermost.clone();
    for depth in 1..=RouteSet::MAX_DEPTH {
        let replace = Command::ReplaceRouteSet(innermost.clone(), over(&outer));
        assert_refused(&mut harness, &replace, "loop");
        if depth < RouteSet::MAX_DEPTH {
            outer = create(&mut harness, &outer);
        }
    }
}

#[test]
fn chain_cannot_grow_at_either_end() {
    let (mut harness, trunk) = with_trunk();
    let innermost = create(&mut harness, &trunk);
    let mut outer = innermost.clone();
    for _ in 1..RouteSet::MAX_DEPTH {
        outer = create(&mut harness, &outer);
    }
    assert_refused(
        &mut harness,
        &Command::CreateRouteSet(over(&outer)),
        "nested",
    );
    let other = create(&mut harness, &trunk);
    assert_refused(
        &mut harness,
        &Command::ReplaceRouteSet(innermost, over(&other)),
        "nested",
    );
}

#[test]
fn draft_is_checked_in_its_final_state() {
    let (mut harness, trunk) = with_trunk();
    let looped = vec![object("a", &id("b")), object("b", &id("a"))];
    assert_refused(&mut harness, &apply(looped, Vec::new()), "loop");
    harness.accepts(&apply(
        vec![object("a", &id("b")), object("b", &trunk)],
        Vec::new(),
    ));
    harness.accepts(&apply(
        vec![object("b", &id("a")), object("a", &trunk)],
        Vec::new(),
    ));
    let taken = vec![object(trunk.as_str(), &id("a"))];
    assert_refused(&mut harness, &apply(taken, Vec::new()), "choose another id");
}

#[test]
fn used_trunk_cannot_be_deleted() {
    let (mut harness, trunk) = with_trunk();
    let set = create(&mut harness, &trunk);
    let key = ObjectId::OutboundTrunk(trunk.clone());
    let undo = Rollback::Objects {
        changes: Change::new(harness.catalog.default_project().object(&key), None)
            .into_iter()
            .collect(),
        force: true,
    };
    for command in [
        Command::DeleteTrunk(trunk),
        apply(Vec::new(), vec![key.clone()]),
        Command::Rollback(undo),
    ] {
        assert_refused(&mut harness, &command, set.as_str());
    }
    assert_refused(
        &mut harness,
        &Command::DeleteTrunk(set.clone()),
        "is a route set",
    );
    harness.accepts(&apply(Vec::new(), vec![key, ObjectId::RouteSet(set)]));
    assert_eq!(harness.catalog.default_project().object_count(), 0);
}

fn create_account(trunk: &TrunkId) -> Command {
    let options = AccountOptions {
        outbound_trunk: Some(trunk.clone()),
        ..AccountOptions::default()
    };
    Command::CreateAccount(Box::new(AccountSpec {
        user: "ann".into(),
        password: Some(sealed("secret")),
        options: Some(Box::new(options)),
        ..AccountSpec::default()
    }))
}

#[test]
fn trunk_of_an_account_cannot_be_deleted() {
    let (mut harness, trunk) = with_trunk();
    harness.accepts(&create_account(&trunk));
    assert_refused(&mut harness, &Command::DeleteTrunk(trunk), "uses it");
}

#[test]
fn outbound_trunk_has_no_block_of_numbers() {
    let create = Command::CreateOutboundTrunk(Box::new(outbound(&["+49301234*"])));
    assert_refused(&mut Harness::default(), &create, "single numbers");
}

#[test]
fn used_set_cannot_be_deleted() {
    let (mut harness, trunk) = with_trunk();
    let [of_set, of_account, of_rule, unused] = [(); 4].map(|()| create(&mut harness, &trunk));
    create(&mut harness, &of_set);
    harness.accepts(&create_account(&of_account));
    let mut waiting = rule(None, &[], &[], &[]);
    let attributes = [
        ("tandem.wait.timeout", "30s"),
        ("tandem.wait.fallback", "number:+4930333"),
        ("tandem.wait.trunk", of_rule.as_str()),
    ];
    let attributes: Attributes = attributes
        .into_iter()
        .map(|(key, value)| (key.into(), value.into()))
        .collect();
    waiting.attributes = attributes.into();
    harness.rule(waiting);

    for (set, user) in [
        (of_set, "route_set"),
        (of_account, "account"),
        (of_rule, "dispatch_rule"),
    ] {
        assert_refused(&mut harness, &Command::DeleteRouteSet(set), user);
    }
    harness.accepts(&Command::DeleteRouteSet(unused));
}

#[test]
fn rollback_of_everything_restores_set_and_trunk() {
    let (mut harness, trunk) = with_trunk();
    let set = create(&mut harness, &trunk);
    let earlier = Rollback::Everything(harness.catalog.default_project().objects().collect());
    harness.accepts(&Command::Rollback(Rollback::Everything(Vec::new())));
    assert_eq!(harness.catalog.default_project().object_count(), 0);
    harness.accepts(&Command::Rollback(earlier));
    assert_eq!(
        harness
            .catalog
            .default_project()
            .route_set(&set)
            .expect("restored")
            .spec,
        *over(&trunk)
    );
}
