//! Every list of numbers takes the same entries, and matches them alike.

use std::sync::Arc;

use tandem_catalog::{
    Actor, ClusterCatalog, Command, DispatchRuleUpdate, Envelope, Event, Facts, ListChange, Object,
    Refusal, decide, has_new_list_entries, number_warnings,
};
use tandem_dispatch::{Attempt, Matcher, PinInput, Verdict};
use tandem_model::{
    AllowedAddress, AllowedDestinations, Attributes, CountryCode, DialledNumber, DispatchRule,
    DispatchRuleId, DispatchRuleSpec, EventId, InboundTrunkSpec, MediaEncryption, PhoneNumber,
    PinTag, RoomName, RoomOptions, RuleKind, RuleOptions, RuleScope, Sealed, SealedPin, Stamps,
    Timestamp, TrunkId, TrunkOptions, attribute,
};

const OWN: &str = "+493023125000";

/// Country, calling code, national prefix, and the first digits of a number that has four more.
const COUNTRIES: [(&str, &str, &str, &str); 30] = [
    ("AR", "54", "0", "114321"),
    ("AT", "43", "0", "664123"),
    ("AU", "61", "0", "29876"),
    ("BE", "32", "0", "47012"),
    ("BR", "55", "0", "113456"),
    ("CA", "1", "", "416555"),
    ("CH", "41", "0", "44668"),
    ("CN", "86", "0", "106552"),
    ("CZ", "420", "", "60112"),
    ("DE", "49", "0", "171392"),
    ("DK", "45", "", "3212"),
    ("EG", "20", "0", "100123"),
    ("ES", "34", "", "91234"),
    ("FI", "358", "0", "41234"),
    ("FR", "33", "0", "19900"),
    ("GB", "44", "0", "207946"),
    ("HU", "36", "06", "20123"),
    ("IE", "353", "0", "85012"),
    ("IN", "91", "0", "812345"),
    ("IT", "39", "", "061234"),
    ("JP", "81", "0", "31234"),
    ("KR", "82", "0", "102000"),
    ("MX", "52", "", "551234"),
    ("NL", "31", "0", "20123"),
    ("NO", "47", "", "2123"),
    ("PL", "48", "", "51234"),
    ("RU", "7", "8", "495123"),
    ("SE", "46", "0", "70123"),
    ("US", "1", "", "415555"),
    ("ZA", "27", "0", "71123"),
];

#[derive(Default)]
struct World {
    catalog: ClusterCatalog,
    matcher: Matcher,
    count: u128,
}

impl World {
    fn decide(&mut self, command: &Command) -> Result<Envelope, Refusal> {
        self.count += 1;
        let facts = Facts {
            event_id: EventId::from_random(self.count),
            random: self.count,
            recorded_at: Timestamp::default(),
            actor: Actor::new("test"),
            comment: "".into(),
            expected_revision: None,
        };
        decide(&self.catalog, command, facts)
    }

    fn apply(&mut self, envelope: &Envelope) {
        self.catalog.apply(envelope);
        self.matcher
            .apply(self.catalog.revision(), &envelope.events);
    }

    fn run(&mut self, command: &Command) -> Result<(), Refusal> {
        let envelope = self.decide(command)?;
        self.apply(&envelope);
        Ok(())
    }

    fn trunk(
        &mut self,
        country: &str,
        called: &[&str],
        callers: &[&str],
    ) -> Result<TrunkId, Refusal> {
        let options = TrunkOptions {
            number_country: CountryCode::try_new(country).ok(),
            ..TrunkOptions::default()
        };
        self.run(&Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            numbers: entries(called),
            allowed_numbers: entries(callers),
            allowed_addresses: vec![AllowedAddress::try_new("192.0.2.7").expect("an address")],
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        })))?;
        Ok(TrunkId::from_random(self.count))
    }

    fn rule(&mut self, spec: DispatchRuleSpec) -> Result<DispatchRuleId, Refusal> {
        self.run(&Command::CreateDispatchRule(Box::new(spec)))?;
        Ok(DispatchRuleId::from_random(self.count))
    }

    /// The name of the rule that takes a call, or else the verdict.
    fn route(&self, caller: &str, called: &str) -> String {
        let attempt = Attempt {
            called,
            caller,
            source: [192, 0, 2, 7].into(),
            pin: PinInput::NotAsked,
            authenticated: None,
            is_private: false,
            account: None,
        };
        let name = |matcher: &Matcher| match matcher.evaluate(&attempt).verdict {
            Verdict::Enter(rule) => rule.spec.name.to_string(),
            other @ (Verdict::Challenge | Verdict::AskPin(_) | Verdict::Refuse(_)) => {
                other.code().to_owned()
            }
        };
        let followed = name(&self.matcher);
        assert_eq!(
            followed,
            name(&Matcher::from_catalog(self.catalog.default_project()))
        );
        followed
    }
}

fn entries(texts: &[&str]) -> Vec<PhoneNumber> {
    texts
        .iter()
        .map(|text| PhoneNumber::read_entry(text).expect(text))
        .collect()
}

fn rule(name: &str, called: &[&str], callers: &[&str]) -> DispatchRuleSpec {
    DispatchRuleSpec {
        name: name.into(),
        metadata: "".into(),
        kind: RuleKind::Direct {
            room_name: RoomName::try_new(name).expect("a name"),
        },
        pin: None,
        scope: RuleScope {
            trunk_ids: Vec::new(),
            inbound_numbers: entries(callers),
            numbers: entries(called),
        },
        hide_phone_number: false,
        attributes: Attributes::new().into(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: None,
    }
}

fn blocklist(callers: &[&str]) -> DispatchRuleSpec {
    let options = RuleOptions {
        priority: 100,
        ..RuleOptions::default()
    };
    DispatchRuleSpec {
        attributes: Attributes::from([(attribute::ROUTE_REFUSE.into(), "603".into())]).into(),
        options: options.boxed(),
        ..rule("blocked", &[], callers)
    }
}

/// A German trunk, and a rule `desk` for its number.
fn office() -> World {
    let mut world = World::default();
    world.trunk("DE", &[OWN], &[]).expect("valid");
    world.rule(rule("desk", &[OWN], &[])).expect("valid");
    world
}

fn change_callers(id: &DispatchRuleId, add: &[&str], remove: &[&str]) -> Command {
    let update = DispatchRuleUpdate {
        inbound_numbers: Some(ListChange {
            set: Vec::new(),
            add: entries(add),
            remove: entries(remove),
            clear: false,
        }),
        ..DispatchRuleUpdate::default()
    };
    Command::UpdateDispatchRule(id.clone(), Box::new(update))
}

/// The usual spellings of a number, and of a prefix and a range that have it. The second part says whether it is national.
fn spellings(code: &str, prefix: &str, national: &str, separator: &str) -> Vec<(String, bool)> {
    let (area, rest) = national.split_at(3);
    let (middle, end) = rest.split_at(rest.len() - 2);
    let grouped = [area, middle, end].join(separator);
    let mut texts = vec![
        (format!("+{code}{national}"), false),
        (format!("+{code}{separator}{grouped}"), false),
        (format!("'+{code} ({area}) {middle}-{end}"), false),
        (format!("\u{202a}+{code} {grouped}\u{202c}"), false),
        (format!("tel:+{code}-{area}-{rest}"), false),
        (format!("+{code} {area} {middle}*"), false),
        (
            format!("+{code} {area} {middle}00..+{code} {area} {middle}99"),
            false,
        ),
        (format!("00{code} {grouped}"), true),
        (format!("{prefix}{grouped}"), true),
        (format!("({prefix}{area}) {rest}"), true),
        (format!("{prefix}{area}/{rest}"), true),
    ];
    if prefix == "0" {
        texts.push((format!("+{code} (0){grouped}"), false));
        texts.push((format!("00{code} (0){grouped}"), true));
        texts.push((format!("0{area} {middle}*"), true));
        texts.push((format!("0{area} {middle}00..0{area} {middle}99"), true));
    }
    texts
}

#[test]
fn numbers_of_thirty_countries_match_in_every_list() {
    let mut seed = 121_u64;
    for (country, code, prefix, start) in COUNTRIES {
        for separator in [" ", "-", ".", "\u{a0}", "\u{2011}"] {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let end = (seed >> 33) % 10_000;
            let national = format!("{start}{end:04}");
            let number = format!("+{code}{national}");
            let other = format!("+{code}{start}{:04}", (end + 5_000) % 10_000);
            for (text, is_national) in spellings(code, prefix, &national, separator) {
                let entry = &[text.as_str()][..];
                // The entry is in turn the trunk's number, its caller, the rule's number, and its caller.
                for place in 0..4 {
                    let list = |at| if at == place { entry } else { &[] };
                    let mut world = World::default();
                    world.trunk(country, list(0), list(1)).expect(&text);
                    world.rule(rule("desk", list(2), list(3))).expect(&text);
                    for sent in [&number, &format!("{prefix}{national}")] {
                        assert_eq!(
                            world.route(sent, sent),
                            "desk",
                            "{text:?} at {place} in {country}"
                        );
                    }
                    assert_ne!(
                        world.route(&other, &other),
                        "desk",
                        "{text:?} at {place} in {country}"
                    );
                }
                // Without a country, a caller either matches or is refused.
                let mut world = World::default();
                world.trunk("", &[&other], &[]).expect("valid");
                match world.rule(rule("desk", &[], entry)) {
                    Ok(_) => assert_eq!(
                        world.route(&number, &other),
                        "desk",
                        "{text:?} in {country}"
                    ),
                    Err(refusal) => assert!(is_national, "{refusal}"),
                }
                match AllowedDestinations::try_new(entry) {
                    Ok(list) => {
                        let check = |number| list.check(&DialledNumber::new(number, None)).is_ok();
                        assert_eq!([check(&number), check(&other)], [true, false], "{text:?}");
                    }
                    Err(error) => assert!(is_national, "{error}"),
                }
            }
        }
    }
}

#[test]
fn withheld_callers_in_all_spellings() {
    let mut world = office();
    world.rule(blocklist(&["Restricted"])).expect("valid");
    for caller in [
        "",
        "anonymous",
        "Anonymous",
        "unavailable",
        "+266696687",
        "0000000000",
    ] {
        assert_eq!(world.route(caller, OWN), "blocked", "{caller}");
    }
    assert_eq!(world.route("+491713920012", OWN), "desk");
}

#[test]
fn narrowest_entry_wins() {
    let mut world = World::default();
    world.trunk("", &["+4930*"], &[]).expect("valid");
    for (name, entry) in [
        ("a", "+49301*"),
        ("b", "+493012300..+493012399"),
        ("c", "+493012345"),
    ] {
        world.rule(rule(name, &[entry], &[])).expect("valid");
    }
    let rules =
        ["+493019", "+493012346", "+493012345", "+49302"].map(|called| world.route("+431", called));
    assert_eq!(rules, ["a", "b", "c", "no-rule"]);
}

#[test]
fn emptied_blocklists_block_nobody() {
    let mut world = office();
    for _ in 0..2 {
        let id = world.rule(blocklist(&["+491713920012"])).expect("valid");
        world
            .run(&change_callers(&id, &["+1900*"], &["0171 3920012"]))
            .expect("valid");
        assert_eq!(world.route("0019005550100", OWN), "blocked");
        world
            .run(&change_callers(&id, &[], &["+1900*"]))
            .expect("valid");
        for caller in ["+491713920012", "+19005550100", "none", ""] {
            assert_eq!(world.route(caller, OWN), "desk", "{caller}");
        }
    }
}

#[test]
fn blocklist_comes_before_a_pin() {
    let mut world = World::default();
    let trunk = world.trunk("DE", &[OWN], &[]).expect("valid");
    let mut bridge = rule("bridge", &[OWN], &[]);
    bridge.scope.trunk_ids = vec![trunk];
    bridge.pin = Some(SealedPin {
        tag: PinTag([7; 16]),
        sealed: Sealed([7].into()),
    });
    world.rule(bridge).expect("valid");
    world.rule(blocklist(&["+1900*"])).expect("valid");
    assert_eq!(world.route("+19005550100", OWN), "blocked");
    assert_eq!(world.route("+14155550100", OWN), "ask-pin");
}

#[test]
fn stored_mistakes_are_named_and_block_no_change() {
    let mut world = office();
    let mut spec = blocklist(&["0171 3920012"]);
    spec.scope.numbers = vec![PhoneNumber::new("4.93023E+11")];
    assert!(
        world
            .rule(spec.clone())
            .expect_err("new")
            .to_string()
            .contains("scientific")
    );
    let stored = Arc::new(DispatchRule {
        id: DispatchRuleId::from_random(99),
        stamps: Stamps::default(),
        spec,
    });
    let mut envelope = world.decide(&Command::All(Vec::new())).expect("empty");
    envelope.events = vec![Event::DispatchRuleCreated(Arc::clone(&stored))];
    world.apply(&envelope);
    let warnings = number_warnings(
        &Object::DispatchRule(Arc::clone(&stored)),
        world.catalog.default_project(),
    );
    assert!(
        warnings[0].contains("4.93023E+11") && warnings[1].contains("+491713920012"),
        "{warnings:?}"
    );
    world
        .run(&change_callers(&stored.id, &["+431234567"], &[]))
        .expect("valid");
}

#[test]
fn only_new_prefixes_wait_for_an_upgrade() {
    let mut world = office();
    let id = world.rule(blocklist(&["+1900*"])).expect("valid");
    for (add, remove, waits) in [
        ("+1901*", "+431", true),
        ("+431234567", "+431", false),
        ("none", "+1900*", false),
    ] {
        let envelope = world
            .decide(&change_callers(&id, &[add], &[remove]))
            .expect("valid");
        assert_eq!(
            has_new_list_entries(&world.catalog, &envelope),
            waits,
            "{add}"
        );
    }
}

#[test]
fn long_blocklist_gains_a_caller() {
    let mut world = office();
    let mut spec = blocklist(&[]);
    spec.scope.inbound_numbers = (0..100_000)
        .map(|index| PhoneNumber::new(&format!("+49171{index:07}")))
        .collect();
    let id = world.rule(spec).expect("valid");
    world
        .run(&change_callers(&id, &["0172 3920012"], &[]))
        .expect("valid");
    assert_eq!(world.route("+491723920012", OWN), "blocked");
}
