//! Lent carriers, the names of projects, and the rights of a project's first key.

use std::sync::Arc;

use tandem_catalog::{
    Actor, Command, Draft, Event, KeyCommand, ObjectId, OperatorKey, ProjectCommand, ProjectEvent,
    ProjectUpdate, Refusal, RunningCalls, decide,
};
use tandem_model::{
    AccountOptions, AccountSpec, ApiKeyForm, ApiKeySpec, PrefixRoute, Project, ProjectId,
    ProjectState, Role, RouteSetSpec, RouteTarget, Timestamp, TrunkId,
};

use crate::support::{Harness, facts, inbound, numbers, outbound, sealed};
use crate::webhooks;

fn create_project(harness: &mut Harness, number: &str, carriers: &[&TrunkId]) -> Project {
    let settings = ProjectUpdate {
        name: Some("ann".into()),
        numbers: Some(numbers(&[number])),
        carriers: Some(carriers.iter().map(|id| (*id).clone()).collect()),
        ..ProjectUpdate::default()
    };
    let command = ProjectCommand::Create(Box::new(settings), sealed("secret"), ApiKeyForm::LiveKit);
    let events = harness.accepts(&Command::Project(command));
    let Event::Project(ProjectEvent::Set(project)) = &events[0] else {
        panic!("{events:?}");
    };
    Project::clone(project)
}

fn update(project: &Project, settings: ProjectUpdate) -> Command {
    Command::Project(ProjectCommand::Update(project.id, Box::new(settings)))
}

fn close(project: &Project) -> Command {
    update(
        project,
        ProjectUpdate {
            state: Some(ProjectState::Closed),
            ..ProjectUpdate::default()
        },
    )
}

/// Decides and applies a command of the project's first key.
fn submit(harness: &mut Harness, project: &Project, command: &Command) -> Result<(), Refusal> {
    let mut facts = facts(1_000);
    facts.actor = Actor::new(project.first_key.as_str());
    facts.actor.project = project.id;
    let envelope = decide(&harness.catalog, command, facts)?;
    harness.catalog.apply(&envelope);
    Ok(())
}

fn set_over(id: &TrunkId) -> RouteSetSpec {
    let targets = vec![RouteTarget {
        id: id.clone(),
        priority: 0,
        weight: 1,
    }];
    RouteSetSpec {
        routes: vec![PrefixRoute {
            prefix: "".into(),
            targets,
        }],
        ..RouteSetSpec::default()
    }
}

fn account_over(id: &TrunkId) -> Command {
    let options = AccountOptions {
        outbound_trunk: Some(id.clone()),
        ..AccountOptions::default()
    };
    Command::CreateAccount(Box::new(AccountSpec {
        user: "101".into(),
        password: Some(sealed("password")),
        options: Some(Box::new(options)),
        ..AccountSpec::default()
    }))
}

#[test]
fn lent_route_set_brings_its_current_trunks() {
    let mut harness = Harness::default();
    let first = harness.outbound(outbound(&["+4930111"]));
    let second = harness.outbound(outbound(&["+4930112"]));
    let events = harness.accepts(&Command::CreateRouteSet(Box::new(set_over(&first))));
    let set = &events[0].route_set().expect("a set").id;
    let ann = create_project(&mut harness, "+14155550100", &[set]);
    assert!(submit(&mut harness, &ann, &account_over(&first)).is_err());
    assert!(submit(&mut harness, &ann, &Command::DeleteRouteSet(set.clone())).is_err());
    submit(&mut harness, &ann, &account_over(set)).expect("accepted");
    harness.refuses(&Command::DeleteRouteSet(set.clone()));

    harness.accepts(&Command::ReplaceRouteSet(
        set.clone(),
        Box::new(set_over(&second)),
    ));
    let catalog = harness.catalog.of_project(ann.id).expect("a project");
    assert!(catalog.is_lent(&second) && !catalog.is_lent(&first));
}

#[test]
fn draft_of_the_operator_reaches_its_borrowers() {
    let mut harness = Harness::default();
    let first = harness.outbound(outbound(&["+4930111"]));
    let second = harness.outbound(outbound(&["+4930112"]));
    let events = harness.accepts(&Command::CreateRouteSet(Box::new(set_over(&first))));
    let set = &events[0].route_set().expect("a set").id;
    let ann = create_project(&mut harness, "+14155550100", &[set]);
    let before = harness.catalog.clone();
    let events = harness.accepts(&Command::ReplaceRouteSet(
        set.clone(),
        Box::new(set_over(&second)),
    ));

    let draft = before.default_project().assuming(&events);
    let drafted = before.with_default_project(Arc::new(draft));

    let catalog = drafted.of_project(ann.id).expect("a project");
    assert!(catalog.is_lent(&second) && !catalog.is_lent(&first));
}

#[test]
fn unknown_project_has_nothing_of_the_operator() {
    let mut harness = Harness::default();
    harness.outbound(outbound(&["+4930111"]));
    let unknown = ProjectId::from_random(1);

    assert!(harness.catalog.of_project(unknown).is_none());
    let view = harness.catalog.view_or_closed(unknown);
    assert_eq!(view.object_count(), 0);
    assert_eq!(view.revision(), harness.catalog.revision());
    assert_eq!(
        view.project().map(|project| project.spec.state),
        Some(ProjectState::Closed)
    );
}

#[test]
fn project_cannot_probe_the_settings_of_another() {
    let mut harness = Harness::default();
    let ann = create_project(&mut harness, "+14155550100", &[]);
    let bob = create_project(&mut harness, "+14155550101", &[]);
    let without_effect = update(&bob, ProjectUpdate::default());

    let refusal = submit(&mut harness, &ann, &without_effect).expect_err("refused");

    assert!(refusal.to_string().contains("whole cluster"), "{refusal}");
}

#[test]
fn carrier_in_use_stays() {
    let mut harness = Harness::default();
    let incoming = harness.inbound(inbound(&[], &[]));
    let trunk = harness.outbound(outbound(&["+4930111"]));
    let ann = create_project(&mut harness, "+14155550100", &[&incoming, &trunk]);
    submit(&mut harness, &ann, &account_over(&trunk)).expect("accepted");
    let pruning = Draft {
        delete: vec![ObjectId::OutboundTrunk(trunk.clone())],
        ..Draft::default()
    };
    let withdrawal = ProjectUpdate {
        carriers: Some(Vec::new()),
        ..ProjectUpdate::default()
    };
    for command in [
        Command::DeleteTrunk(incoming),
        Command::DeleteTrunk(trunk.clone()),
        Command::Apply(Box::new(pruning)),
        update(&ann, withdrawal),
    ] {
        let text = harness.refuses(&command);
        assert!(text.contains(&ann.id.to_string()), "{text}");
    }
    harness.accepts(&close(&ann));
    harness.accepts(&Command::DeleteTrunk(trunk));
}

#[test]
fn every_reservation_gives_a_caller_id() {
    for (reserved, shown) in [
        ("+44 20 7946 0123", "+442079460123"),
        ("+1 415 555 0200..+1 415 555 0249", "+14155550200"),
        ("+1 415 555 01*", "+14155550100"),
    ] {
        let mut harness = Harness::default();
        let id = harness.outbound(outbound(&["+4930111"]));
        let ann = create_project(&mut harness, reserved, &[&id]);
        let catalog = harness.catalog.of_project(ann.id).expect("a project");
        let trunk = catalog.outbound_trunk(&id).expect("lent");
        assert_eq!(trunk.spec.numbers, numbers(&[shown]), "{reserved}");
        assert!(catalog.has_reserved(&trunk.spec.numbers[0]));
    }
}

#[test]
fn name_finds_visible_and_open_projects() {
    let mut harness = Harness::default();
    let old = create_project(&mut harness, "+14155550100", &[]);
    let new = create_project(&mut harness, "+14155550101", &[]);
    let projects = harness.catalog.projects();
    assert_eq!(projects.named("ann", |_| true).len(), 2);
    assert_eq!(projects.named("ann", |id| id == old.id), [old.id]);
    harness.accepts(&close(&old));
    assert_eq!(harness.catalog.projects().named("ann", |_| true), [new.id]);
}

#[test]
fn former_name_finds_no_project() {
    let mut harness = Harness::default();
    let ann = create_project(&mut harness, "+14155550100", &[]);
    let renamed = ProjectUpdate {
        name: Some("anna".into()),
        ..ProjectUpdate::default()
    };
    harness.accepts(&update(&ann, renamed));
    let named = |harness: &Harness, name| harness.catalog.projects().named(name, |_| true);
    assert!(named(&harness, "ann").is_empty());
    harness.accepts(&close(&ann));
    assert_eq!(named(&harness, "anna"), [ann.id]);
    harness.catalog.forget_ended(Timestamp {
        unix_nanos: u64::MAX,
    });
    assert!(named(&harness, "anna").is_empty());
    assert!(named(&harness, "").is_empty());
}

#[test]
fn webhook_of_a_project_counts_until_it_is_closed() {
    let mut harness = Harness::default();
    let ann = create_project(&mut harness, "+14155550100", &[]);
    assert!(!harness.catalog.has_any_webhook());
    let spec = webhooks::spec("https://a.example/x", webhooks::STARTED);
    let create = Command::CreateWebhook(spec, webhooks::key("one"));
    submit(&mut harness, &ann, &create).expect("accepted");
    assert!(harness.catalog.has_any_webhook());
    harness.accepts(&close(&ann));
    assert!(!harness.catalog.has_any_webhook());
}

#[test]
fn first_key_manages_only_lower_roles() {
    let mut harness = Harness::default();
    let ann = create_project(&mut harness, "+14155550100", &[]);
    let create = |spec| KeyCommand::Create(Box::new(spec), sealed("secret"), ApiKeyForm::LiveKit);
    let mut is_accepted = |command| submit(&mut harness, &ann, &Command::ApiKey(command)).is_ok();
    let accepted = Role::ALL.map(|role| is_accepted(create(ApiKeySpec::new(role, ""))));
    assert_eq!(accepted, [true, true, false, false]);
    assert!(!is_accepted(create(ApiKeySpec {
        signs: true,
        ..ApiKeySpec::new(Role::Application, "")
    })));
    assert!(!is_accepted(KeyCommand::Revoke(
        ann.first_key.clone(),
        RunningCalls::Keep,
        OperatorKey::Exists
    )));
}
