//! New names of trunks, accounts and projects.

use tandem_catalog::{AccountUpdate, Command, Event, ProjectCommand, ProjectUpdate};
use tandem_model::{AccountSpec, ApiKeyForm, Attributes, InboundTrunkSpec, PhoneNumber};

use crate::support::{Harness, inbound, rule, sealed};

fn trunk(name: &str, called: &[&str]) -> InboundTrunkSpec {
    InboundTrunkSpec {
        name: name.into(),
        ..inbound(called, &[])
    }
}

#[test]
fn trunk_cannot_take_the_name_of_another() {
    let mut harness = Harness::default();
    harness.inbound(trunk("Berlin", &["+4930100"]));
    let paris = harness.inbound(trunk("Paris", &["+3310100"]));
    let twin = harness.inbound(trunk("Berlin", &["+4930200"]));

    let renamed = Box::new(trunk("Berlin", &["+3310100"]));
    let text = harness.refuses(&Command::ReplaceInboundTrunk(paris, renamed));
    assert!(text.contains("which another inbound trunk has"), "{text}");
    let edited = Box::new(trunk("Berlin", &["+4930300"]));
    harness.accepts(&Command::ReplaceInboundTrunk(twin, edited));
}

#[test]
fn conflict_names_only_the_shared_number_and_its_trunk() {
    let mut harness = Harness::default();
    harness.inbound(trunk("Berlin", &["+4930100", "+4930101"]));
    let pasted = Box::new(trunk("New", &["+4930200", "+4930101", "+4930201"]));
    let text = harness.refuses(&Command::CreateInboundTrunk(pasted));
    assert!(text.contains("number(s) [\"+4930101\"] without"), "{text}");
    assert!(text.ends_with("is the trunk \"Berlin\")"), "{text}");

    harness.rule(rule(None, &[], &[], &["+4930101"]));
    let pasted = Box::new(rule(None, &[], &[], &["+4930200", "+4930101"]));
    let text = harness.refuses(&Command::CreateDispatchRule(pasted));
    assert!(text.ends_with("number(s) [\"+4930101\"]"), "{text}");
}

#[test]
fn rules_follow_the_user_and_the_number_of_an_account() {
    let mut harness = Harness::default();
    let events = harness.accepts(&Command::CreateAccount(Box::new(AccountSpec {
        user: "ann".into(),
        number: Some(PhoneNumber::new("101")),
        password: Some(sealed("password")),
        ..AccountSpec::default()
    })));
    let ann = events.iter().find_map(Event::account).expect("created");
    let attributes = |group: &str, fallback: &str| -> Attributes {
        [("accounts", group), ("fallback", fallback)]
            .into_iter()
            .map(|(key, value)| (format!("tandem.ring.{key}").into(), value.into()))
            .collect()
    };
    let mut spec = rule(None, &[], &[], &[]);
    spec.attributes = attributes("joann,ann,bob", "account:101").into();
    let id = harness.rule(spec);

    let update = AccountUpdate {
        user: Some("anna".into()),
        number: Some(Some(PhoneNumber::new("102"))),
        ..AccountUpdate::default()
    };
    harness.accepts(&Command::UpdateAccount(ann.id.clone(), Box::new(update)));

    let stored = harness.catalog.default_project().dispatch_rule(&id);
    assert_eq!(
        stored.expect("stored").spec.attributes.to_map(),
        attributes("joann,anna,bob", "account:102")
    );
}

#[test]
fn project_needs_a_name_that_finds_it() {
    let named = |name: &str| {
        Box::new(ProjectUpdate {
            name: Some(name.into()),
            ..ProjectUpdate::default()
        })
    };
    let create = |name| {
        let command = ProjectCommand::Create(named(name), sealed("secret"), ApiKeyForm::LiveKit);
        Command::Project(command)
    };
    let mut harness = Harness::default();
    let events = harness.accepts(&create("ann"));
    let id = events[0].project().expect("created").id;
    for name in ["", " ", "default", " Default"] {
        assert!(harness.refuses(&create(name)).starts_with("name is"));
        let rename = Command::Project(ProjectCommand::Update(id, named(name)));
        assert!(harness.refuses(&rename).starts_with("name is"));
    }
}
