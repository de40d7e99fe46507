//! Suspects that follow changes must equal those of a check of every object.

use std::cell::Cell;
use std::sync::Arc;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_catalog::{Event, Projection};
use tandem_model::{
    Account, AccountId, AccountSpec, DispatchRuleId, InboundTrunkSpec, OutboundTrunk,
    OutboundTrunkSpec, PhoneNumber, Residency, Stamps, TrunkOptions, attribute,
};
use tandem_settings::read_rule;
use tandem_wire::livekit as wire;

use super::*;
use crate::warnings::{catalog_problems, references};

const TRUNKS: [&str; 3] = ["a", "b", "c"];
const NUMBERS: [&str; 4] = ["+4930100", "4930100", "+4930101", "+4940100"];
const USERS: [&str; 3] = ["ann", "bob", "+200"];
const REGIONS: [&str; 2] = ["eu", "us"];

fn needs_of(object: &Object, catalog: &ProjectCatalog) -> Vec<Need> {
    let mut problems = catalog_problems(object, catalog);
    let mut needs = Vec::new();
    if let Object::DispatchRule(rule) = object {
        problems.extend(references::unknown_accounts(rule, catalog));
        needs.extend(
            rule.residency()
                .regions()
                .iter()
                .cloned()
                .map(Need::Gateway),
        );
    }
    needs.extend(problems.first().map(|_| Need::Repair));
    needs
}

fn deletion(object: &Object) -> Event {
    let change = Change::new(Some(object.clone()), None);
    change.expect("an object").event()
}

fn some(rng: &mut StdRng, pool: &[&str]) -> Vec<String> {
    let chosen = pool.iter().filter(|_| rng.random_bool(0.35));
    chosen.map(ToString::to_string).collect()
}

fn one(rng: &mut StdRng, pool: &[&'static str]) -> &'static str {
    pool.choose(rng).expect("not empty")
}

fn residency(rng: &mut StdRng) -> Residency {
    let regions = some(rng, &REGIONS).into_iter();
    Residency::within(regions.map(|name| Region::try_new(&name).expect("a region")))
}

fn trunk(id: &str, numbers: &[String], options: TrunkOptions) -> Object {
    Object::InboundTrunk(Arc::new(InboundTrunk {
        id: TrunkId::try_new(id).expect("an id"),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            numbers: numbers.iter().map(|text| PhoneNumber::new(text)).collect(),
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        },
    }))
}

fn rule(id: u128, mut info: wire::SipDispatchRuleInfo, residency: Residency) -> Object {
    let kind = wire::sip_dispatch_rule::Rule::DispatchRuleIndividual(Default::default());
    info.rule = Some(wire::SipDispatchRule { rule: Some(kind) });
    let mut spec = read_rule(info).expect("a rule");
    spec.options.get_or_insert_default().residency = residency;
    Object::DispatchRule(Arc::new(DispatchRule {
        id: DispatchRuleId::from_random(id),
        stamps: Stamps::default(),
        spec,
    }))
}

fn random_object(rng: &mut StdRng) -> Object {
    match rng.random_range(0..8) {
        0..3 => {
            let numbers = some(rng, &[&NUMBERS[..], &["+4930*"]].concat());
            let options = TrunkOptions {
                is_idle: numbers.is_empty() && rng.random_bool(0.5),
                // Mostly the same, because other regions make all rules of the trunk outdated.
                residency: if rng.random_bool(0.2) {
                    residency(rng)
                } else {
                    Residency::ANYWHERE
                },
                ..TrunkOptions::default()
            };
            trunk(one(rng, &TRUNKS), &numbers, options)
        }
        3 => Object::OutboundTrunk(Arc::new(OutboundTrunk {
            id: TrunkId::try_new("out").expect("an id"),
            stamps: Stamps::default(),
            spec: OutboundTrunkSpec::default(),
            is_guarded: false,
        })),
        4 => Object::Account(Arc::new(Account {
            id: AccountId::from_random(0),
            stamps: Stamps::default(),
            spec: AccountSpec {
                user: one(rng, &USERS[..2]).into(),
                number: rng.random_bool(0.5).then(|| PhoneNumber::new("200")),
                ..AccountSpec::default()
            },
        })),
        _ => {
            let attributes = match rng.random_range(0..4) {
                0 => vec![(attribute::RING_ACCOUNTS, one(rng, &USERS))],
                1 => vec![
                    (attribute::ROUTE_FORWARD, "number:+4930999"),
                    (attribute::ROUTE_TRUNK, "out"),
                ],
                _ => Vec::new(),
            };
            let info = wire::SipDispatchRuleInfo {
                trunk_ids: some(rng, &TRUNKS),
                numbers: some(rng, &NUMBERS),
                attributes: attributes
                    .into_iter()
                    .map(|(name, value)| (name.into(), value.into()))
                    .collect(),
                ..Default::default()
            };
            rule(rng.random_range(0..12), info, residency(rng))
        }
    }
}

#[test]
fn followed_suspects_equal_a_full_check() {
    for seed in 0..60 {
        let mut rng = StdRng::seed_from_u64(seed);
        let mut catalog = ProjectCatalog::default();
        let mut projection = Projection::<Suspects>::default();
        for _ in 0..100 {
            let object = random_object(&mut rng);
            let event = if rng.random_bool(0.2) {
                deletion(&object)
            } else {
                Event::created(object)
            };
            catalog = catalog.assuming(&[event]);
            if rng.random_bool(0.3) {
                continue;
            }
            let gateways = some(&mut rng, &REGIONS);
            let is_met = |need: &Need| matches!(need, Need::Gateway(region) if gateways.iter().any(|one| one == region.as_str()));
            let suspects = projection.follow(&catalog, |suspects, difference| {
                suspects.update(difference, needs_of)
            });

            let broken = catalog
                .objects()
                .filter(|object| !needs_of(object, &catalog).iter().all(is_met))
                .map(|object| object.id());
            assert_eq!(
                suspects.broken(is_met, usize::MAX),
                broken.collect(),
                "seed {seed}"
            );
            let open = catalog
                .inbound_trunks()
                .filter(|trunk| is_open_to_all(&trunk.spec));
            assert!(
                suspects.open_trunks().eq(open.map(|trunk| &trunk.id)),
                "seed {seed}"
            );
        }
    }
}

#[test]
fn change_checks_only_its_dependents() {
    let numbers = Vec::from_iter((0..1_000).map(|index| format!("+4930{index:05}")));
    let rule_of = |index: u128| {
        let info = wire::SipDispatchRuleInfo {
            trunk_ids: vec!["a".into()],
            numbers: vec![numbers[index as usize].clone()],
            ..Default::default()
        };
        rule(index, info, Residency::ANYWHERE)
    };
    let with_numbers = |numbers| Event::created(trunk("a", numbers, TrunkOptions::default()));
    let mut catalog = ProjectCatalog::default();
    let mut projection = Projection::<Suspects>::default();
    let mut checks_and_broken = |events: &[Event]| {
        catalog = catalog.assuming(events);
        let checks = Cell::new(0);
        let suspects = projection.follow(&catalog, |suspects, difference| {
            suspects.update(difference, |object, catalog| {
                checks.set(checks.get() + 1);
                needs_of(object, catalog)
            });
        });
        (checks.get(), suspects.broken(|_| false, 20).len())
    };
    let all = (0..1_000)
        .map(rule_of)
        .map(Event::created)
        .chain([with_numbers(&numbers)]);

    assert_eq!(checks_and_broken(&Vec::from_iter(all)), (1_001, 0));
    assert_eq!(checks_and_broken(&[]), (0, 0));
    // Both versions of the trunk, and the rule that loses its number.
    assert_eq!(checks_and_broken(&[with_numbers(&numbers[1..])]), (3, 1));
    assert_eq!(checks_and_broken(&[deletion(&rule_of(0))]), (1, 0));
}
