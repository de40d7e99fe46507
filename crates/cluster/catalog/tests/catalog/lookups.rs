//! Look-ups and projections that follow random changes must agree with a reading of all objects.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tandem_catalog::{
    Change, Event, ListedNumbers, NamedKind, Object, ObjectId, ProjectCatalog, Projection,
};
use tandem_model::{
    Account, AccountId, AccountSpec, DispatchRule, DispatchRuleId, DispatchRuleSpec, InboundTrunk,
    InboundTrunkSpec, MediaEncryption, NumberSearch, PhoneNumber, RoomOptions, RuleAttributes,
    RuleKind, RuleScope, Stamps, TrunkId,
};

/// Numbers of several lengths and spellings, a user, a prefix and a range.
const ENTRIES: [&str; 8] = [
    "+4930100",
    "4930100",
    "+49301001",
    "+1004930",
    "200",
    "desk",
    "+4930*",
    "+4930100..+4930119",
];
const NAMES: [&str; 5] = ["", "sales", "Sales", "sales ", "support"];

/// A small random generator with a seed, so that failures are reproducible.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) as usize % sides
    }

    fn numbers(&mut self) -> Vec<PhoneNumber> {
        (0..self.roll(3))
            .map(|_| match self.roll(4) {
                0 => PhoneNumber::new(ENTRIES[self.roll(ENTRIES.len())]),
                _ => PhoneNumber::new(&format!("+4930{}", self.roll(1_200))),
            })
            .collect()
    }

    /// There are enough ids for the catalog's trees to have several levels.
    fn event(&mut self) -> Event {
        let id = self.roll(400) as u128;
        let name = NAMES[self.roll(NAMES.len())];
        let object = match self.roll(3) {
            0 => Object::InboundTrunk(Arc::new(InboundTrunk {
                id: TrunkId::from_random(id),
                stamps: Stamps::default(),
                spec: InboundTrunkSpec {
                    name: name.into(),
                    numbers: self.numbers(),
                    ..InboundTrunkSpec::default()
                },
            })),
            1 => Object::Account(Arc::new(Account {
                id: AccountId::from_random(id),
                stamps: Stamps::default(),
                spec: AccountSpec {
                    user: format!("{name}{id}").as_str().into(),
                    ..AccountSpec::default()
                },
            })),
            _ => {
                let scope = RuleScope {
                    trunk_ids: (0..self.roll(3))
                        .map(|_| TrunkId::from_random(self.roll(3) as u128))
                        .collect(),
                    inbound_numbers: Vec::new(),
                    numbers: self.numbers(),
                };
                rule(id, name, scope)
            }
        };
        match self.roll(4) {
            0 => deletion(&object),
            _ => Event::created(object),
        }
    }
}

fn deletion(object: &Object) -> Event {
    let change = Change::new(Some(object.clone()), None);
    change.expect("an object").event()
}

fn rule(id: u128, name: &str, scope: RuleScope) -> Object {
    Object::DispatchRule(Arc::new(DispatchRule {
        id: DispatchRuleId::from_random(id),
        stamps: Stamps::default(),
        spec: DispatchRuleSpec {
            name: name.into(),
            metadata: "".into(),
            kind: RuleKind::Random {
                room_prefix: "".into(),
            },
            pin: None,
            scope,
            hide_phone_number: false,
            attributes: RuleAttributes::default(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        },
    }))
}

/// Calls `check` with a series of catalogs, which sometimes returns to an earlier one.
fn follow_changes(mut check: impl FnMut(&ProjectCatalog, &mut Dice)) {
    for seed in 1..=3 {
        let mut dice = Dice(seed);
        let mut history = vec![ProjectCatalog::default()];
        for _ in 0..30 {
            let base = history.len() - 1 - usize::from(history.len() > 1 && dice.roll(5) == 0);
            let count = [1, 3, 200][dice.roll(3)];
            let catalog = history[base].assuming(&Vec::from_iter((0..count).map(|_| dice.event())));
            check(&catalog, &mut dice);
            history.push(catalog);
        }
    }
}

#[test]
fn projection_gets_exactly_the_changes() {
    let mut projection = Projection::<BTreeMap<ObjectId, Object>>::default();
    follow_changes(|catalog, _| {
        let copy = projection.follow(catalog, |copy, difference| {
            for change in &difference.changes {
                assert_ne!(change.before, change.after);
                assert_eq!(copy.remove(&change.id), change.before);
                copy.extend(change.after.clone().map(|object| (object.id(), object)));
            }
        });
        assert!(copy.values().cloned().eq(catalog.objects()));
    });
}

#[test]
fn listed_numbers_equal_those_of_all_objects() {
    let mut projection = Projection::<ListedNumbers>::default();
    follow_changes(|catalog, dice| {
        let listed = projection.follow(catalog, |listed, difference| {
            drop(listed.update(difference))
        });
        let mut all = BTreeMap::new();
        for object in catalog.objects() {
            for number in object.numbers() {
                all.entry(number.normalized().into_owned())
                    .or_insert_with(|| object.clone());
            }
        }
        let set = listed.set();
        assert_eq!(set.count(), all.len());
        for (number, first) in &all {
            let spelling = listed.spelling(number).expect("listed");
            assert!(first.numbers().contains(&spelling), "{number}");
            let rule = catalog
                .rules_of_number(&spelling)
                .next()
                .map(|rule| &rule.id);
            assert_eq!(listed.first_rule(number).map(|(id, _)| id), rule);
        }
        let first = ["", "+49305", "+4930100"][dice.roll(3)];
        let ahead = all
            .keys()
            .map(String::as_str)
            .filter(|number| *number >= first);
        for part in [
            "", "4930100", "+4930100", "+4930110", "100", "desk", "+4930",
        ] {
            let containing = ahead.clone().filter(|number| number.contains(part));
            assert!(
                set.containing(part, first).eq(containing),
                "{part} from {first}"
            );
            let starting = ahead.clone().filter(|number| number.starts_with(part));
            assert!(
                set.starting_with(part, first).eq(starting),
                "{part} from {first}"
            );
            let matches = NumberSearch(part).matcher();
            let found = ahead
                .clone()
                .filter(|number| matches(&PhoneNumber::new(number)));
            assert!(set.found_by(part, first).eq(found), "{part} from {first}");
        }
    });
}

#[test]
fn names_and_references_equal_those_of_all_objects() {
    follow_changes(|catalog, dice| {
        let name = NAMES[1 + dice.roll(NAMES.len() - 1)];
        for &kind in NamedKind::ALL {
            let named = catalog
                .objects()
                .filter(|object| object.id().kind() == kind.as_str() && object.name() == name);
            assert!(catalog.named(kind, name).eq(named), "{kind:?} {name:?}");
        }
        let trunk = TrunkId::from_random(dice.roll(3) as u128);
        let users = catalog
            .dispatch_rules()
            .filter(|rule| rule.spec.scope.trunk_ids.contains(&trunk));
        assert!(
            catalog
                .users_of(trunk.as_str())
                .eq(users.cloned().map(Object::DispatchRule))
        );
    });
}

#[test]
fn typing_errors_are_found_without_reading_all_names() {
    let others = (0..2_000).map(|id| rule(id, &format!("desk {id}"), RuleScope::default()));
    let catalog = ProjectCatalog::default().assuming(&Vec::from_iter(others.map(Event::created)));
    let last = catalog.dispatch_rules().next_back().expect("a rule");
    let mut renamed = DispatchRule::clone(last);
    renamed.spec.name = "Night-Süd".into();
    let catalog = catalog.assuming(&[Event::DispatchRuleUpdated(Arc::new(renamed))]);

    for text in [
        "night-süd",
        "Nihgt-Süd",
        "ight-Süd",
        "Night-Südd",
        "Night_Süd",
    ] {
        let similar = catalog.similarly_named(NamedKind::DispatchRule, text);
        let names = BTreeSet::from_iter(similar.iter().map(Object::name));
        assert!(names.contains("Night-Süd"), "{text}");
        assert!(names.len() < 250, "{text}");
    }
}
