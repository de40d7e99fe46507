//! Rules that lead to each other: their names, their deletion and their loops.

use tandem_catalog::{Command, DispatchRuleUpdate};
use tandem_model::{Attributes, DispatchRuleId, DispatchRuleSpec};

use crate::support::{Harness, numbers, outbound, pin, rule};

const PROMPT: (&str, &str) = ("menu.prompt", "Press 1.");

fn attributes(settings: &[(&str, &str)]) -> Attributes {
    settings
        .iter()
        .map(|(key, value)| (format!("tandem.{key}").into(), (*value).into()))
        .collect()
}

fn target(name: &str, settings: &[(&str, &str)]) -> DispatchRuleSpec {
    let settings = [settings, &[("target_only", "true")]].concat();
    DispatchRuleSpec {
        name: name.into(),
        attributes: attributes(&settings).into(),
        ..rule(None, &[], &[], &[])
    }
}

fn create(spec: DispatchRuleSpec) -> Command {
    Command::CreateDispatchRule(Box::new(spec))
}

fn set(id: &DispatchRuleId, settings: &[(&str, &str)]) -> Command {
    let update = DispatchRuleUpdate {
        attributes: attributes(settings),
        ..DispatchRuleUpdate::default()
    };
    Command::UpdateDispatchRule(id.clone(), Box::new(update))
}

fn rename(id: &DispatchRuleId, name: &str) -> Command {
    let update = DispatchRuleUpdate {
        name: Some(name.into()),
        ..DispatchRuleUpdate::default()
    };
    Command::UpdateDispatchRule(id.clone(), Box::new(update))
}

fn value(harness: &Harness, id: &DispatchRuleId, key: &str) -> String {
    let catalog = harness.catalog.default_project();
    let rule = catalog.dispatch_rule(id).expect("stored");
    rule.spec.attributes[&*format!("tandem.{key}")].to_string()
}

/// Each way to name the rule `night`, with the attribute that has the name last.
const REFERENCES: [&[(&str, &str)]; 7] = [
    &[("hours.closed", "rule:night")],
    &[("route.forward", "rule:night")],
    &[PROMPT, ("menu.key.#", "rule:night")],
    &[
        PROMPT,
        ("menu.key.1", "agent:a"),
        ("menu.otherwise", "rule:night"),
    ],
    &[("ring.accounts", "ann"), ("ring.fallback", "rule:night")],
    &[("wait.timeout", "1s"), ("wait.fallback", "rule:night")],
    &[(
        "voice.twiml",
        "<Response><Say>rule:day</Say><Redirect>rule:night</Redirect></Response>",
    )],
];

#[test]
fn target_must_exist_follows_its_name_and_cannot_be_deleted() {
    for settings in REFERENCES {
        let (key, text) = settings[settings.len() - 1];
        let mut harness = Harness::default();
        let refusal = harness.refuses(&create(target("day", settings)));
        assert!(
            refusal.contains(key) && refusal.contains("create that rule first"),
            "{refusal}"
        );
        let night = harness.rule(target("night", &[]));
        let day = harness.rule(target("day", settings));

        harness.accepts(&rename(&night, "late"));
        assert_eq!(value(&harness, &day, key), text.replace("night", "late"));
        let refusal = harness.refuses(&Command::DeleteDispatchRule(night.clone()));
        assert!(refusal.contains("(\"day\") uses it"), "{refusal}");
        harness.accepts(&rename(&night, ""));
        assert_eq!(
            value(&harness, &day, key),
            text.replace("night", night.as_str())
        );
        harness.refuses(&Command::DeleteDispatchRule(night.clone()));

        harness.accepts(&Command::DeleteDispatchRule(day));
        harness.accepts(&Command::DeleteDispatchRule(night));
    }
}

#[test]
fn rules_of_a_split_are_kept_like_single_targets() {
    for settings in REFERENCES {
        let (key, text) = settings[settings.len() - 1];
        let text = text.replace("rule:night", "rule:old=9,night=0,night=1@eu");
        let settings = [&settings[..settings.len() - 1], &[(key, text.as_str())]].concat();
        let mut harness = Harness::default();
        harness.rule(target("old", &[]));
        let refusal = harness.refuses(&create(target("day", &settings)));
        assert!(refusal.contains("\"rule:night\", but no rule"), "{refusal}");
        let night = harness.rule(target("night", &[]));
        let day = harness.rule(target("day", &settings));

        harness.accepts(&rename(&night, "late=1"));
        assert_eq!(value(&harness, &day, key), text.replace("night", "late=1"));
        let refusal = harness.refuses(&Command::DeleteDispatchRule(night.clone()));
        assert!(refusal.contains("(\"day\") uses it"), "{refusal}");
        harness.accepts(&rename(&night, "late, at night"));
        assert_eq!(
            value(&harness, &day, key),
            text.replace("night", night.as_str())
        );

        let result = harness.submit(&set(&night, &[("route.forward", "rule:day")]));
        assert_eq!(result.is_ok(), key == "menu.key.#", "{key}");
    }
}

#[test]
fn name_outranks_a_split() {
    let mut harness = Harness::default();
    let forward = |text| target("day", &[("route.forward", text)]);
    let refusal = harness.refuses(&create(forward("rule:tier=1,other")));
    assert!(refusal.contains("nor a valid split"), "{refusal}");
    let tier = harness.rule(target("tier=1", &[]));
    let day = harness.rule(forward("rule:tier=1"));

    let refusal = harness.refuses(&Command::DeleteDispatchRule(tier.clone()));
    assert!(refusal.contains("(\"day\") uses it"), "{refusal}");
    harness.accepts(&rename(&tier, "gold"));
    assert_eq!(value(&harness, &day, "route.forward"), "rule:gold");
}

#[test]
fn name_of_a_target_stays_unique() {
    let mut harness = Harness::default();
    let night = harness.rule(target("night", &[]));
    harness.rule(target("other", &[]));
    harness.rule(target("other", &[]));
    harness.rule(target("day", REFERENCES[0]));

    for command in [
        create(target("night", &[])),
        rename(&night, "other"),
        create(target("third", &[("route.forward", "rule:other")])),
    ] {
        assert!(harness.refuses(&command).contains("several rules"));
    }
}

#[test]
fn loop_needs_an_action_of_the_caller() {
    for settings in REFERENCES {
        let mut harness = Harness::default();
        let night = harness.rule(target("night", &[]));
        harness.rule(target("day", settings));
        harness.rule(target("dusk", &[("hours.closed", "rule:day")]));

        let result = harness.submit(&set(&night, &[("route.forward", "rule:dusk")]));

        if settings.iter().any(|(key, _)| *key == "menu.key.#") {
            result.expect("a key is an action");
        } else {
            let text = result.expect_err("a loop").to_string();
            assert!(
                text.contains("\"dusk\" by tandem.hours.closed, to \"day\""),
                "{text}"
            );
        }
    }
}

#[test]
fn pin_is_an_action_until_it_is_removed() {
    let mut harness = Harness::default();
    let mut night = target("night", &[("route.forward", "rule:night")]);
    night.pin = Some(pin(1, "sealed"));
    let id = harness.rule(night.clone());

    night.pin = None;
    let refusal = harness.refuses(&Command::ReplaceDispatchRule(id, Box::new(night)));

    assert!(refusal.contains("loop"), "{refusal}");
}

#[test]
fn menu_that_repeats_itself_is_renamed_in_one_event() {
    let mut harness = Harness::default();
    let id = harness.rule(target("main", &[PROMPT, ("menu.key.9", "rule:main")]));

    assert_eq!(harness.accepts(&rename(&id, "start")).len(), 1);
    assert_eq!(value(&harness, &id, "menu.key.9"), "rule:start");
    harness.accepts(&Command::DeleteDispatchRule(id));
}

#[test]
fn target_cannot_forward_to_the_dialled_number() {
    let mut harness = Harness::default();
    let mut pbx = crate::support::inbound(&[], &[]);
    pbx.allowed_addresses = crate::support::addresses(&["10.0.0.7"]);
    let pbx = harness.inbound(pbx);
    let carrier = harness.outbound(outbound(&["+4930100"]));
    let night = harness.rule(DispatchRuleSpec {
        name: "night".into(),
        ..rule(None, &[pbx.as_str()], &[], &[])
    });
    let day = harness.rule(target("day", REFERENCES[0]));
    let dial_through = set(
        &night,
        &[
            ("route.forward", "number:dialled"),
            ("route.trunk", carrier.as_str()),
        ],
    );

    assert!(
        harness
            .refuses(&dial_through)
            .contains("cannot be a target")
    );
    harness.accepts(&Command::DeleteDispatchRule(day));
    harness.accepts(&dial_through);
    let refusal = harness.refuses(&create(target("day", REFERENCES[0])));
    assert!(refusal.contains("cannot be a target"), "{refusal}");
}

#[test]
fn rule_that_is_only_a_target_claims_and_selects_no_calls() {
    let mut harness = Harness::default();
    harness.rule(rule(None, &[], &[], &[]));
    harness.rule(target("night", &[]));
    let mut with_number = target("day", &[]);
    with_number.scope.numbers = numbers(&["+4930100"]);

    assert!(
        harness
            .refuses(&create(with_number))
            .contains("tandem.target_only")
    );
}
