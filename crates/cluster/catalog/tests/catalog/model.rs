//! Compares random commands with a model without an index: both must accept the same commands and store the same
//! objects.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use tandem_catalog::{
    ClusterCatalog, Command, DispatchRuleUpdate, Event, InboundTrunkUpdate, ListChange,
};
use tandem_model::{
    DispatchRuleId, DispatchRuleSpec, InboundTrunkSpec, MediaConfig, PhoneNumber, TrunkId,
    TrunkOptions,
};

use crate::support::{Harness, inbound, numbers, pin, rule};

/// Few values, so that conflicts are frequent; some are spellings of one number.
const NUMBERS: [&str; 6] = ["+1", "1", "(1)", "+2", "+3", "bob"];
const TRUNKS: [&str; 3] = ["ST_a", "ST_b", "ST_c"];

#[derive(Clone, Debug)]
enum Step {
    CreateTrunk(InboundTrunkSpec),
    ReplaceTrunk(usize, InboundTrunkSpec),
    ChangeNumbers(usize, ListChange<PhoneNumber>),
    DeleteTrunk(usize),
    CreateRule(DispatchRuleSpec),
    ReplaceRule(usize, DispatchRuleSpec),
    ChangeTrunks(usize, ListChange<TrunkId>),
    DeleteRule(usize),
}

/// The catalog as two plain maps; a conflict is found by comparing all objects.
#[derive(Default)]
struct Model {
    trunks: BTreeMap<TrunkId, InboundTrunkSpec>,
    rules: BTreeMap<DispatchRuleId, DispatchRuleSpec>,
}

impl Model {
    fn takes_trunk(&self, own: Option<&TrunkId>, spec: &InboundTrunkSpec) -> bool {
        let mut others = self.trunks.iter().filter(|(id, _)| Some(*id) != own);
        others.all(|(_, other)| trunk_keys(other).is_disjoint(&trunk_keys(spec)))
    }

    fn takes_rule(&self, own: Option<&DispatchRuleId>, spec: &DispatchRuleSpec) -> bool {
        let mut others = self.rules.iter().filter(|(id, _)| Some(*id) != own);
        others.all(|(_, other)| rule_keys(other).is_disjoint(&rule_keys(spec)))
    }
}

fn spellings(numbers: &[PhoneNumber]) -> Vec<String> {
    if numbers.is_empty() {
        return vec!["any".to_owned()];
    }
    numbers
        .iter()
        .map(|number| format!("is {}", number.normalized()))
        .collect()
}

fn trunk_keys(spec: &InboundTrunkSpec) -> BTreeSet<String> {
    if spec.options.as_ref().is_some_and(|options| options.is_idle) {
        return BTreeSet::new();
    }
    let callers = spellings(&spec.allowed_numbers);
    let of = |called: String| {
        callers
            .iter()
            .map(move |caller| format!("{called} from {caller}"))
    };
    spellings(&spec.numbers).into_iter().flat_map(of).collect()
}

fn rule_keys(spec: &DispatchRuleSpec) -> BTreeSet<String> {
    let mut trunks: Vec<_> = spec
        .scope
        .trunk_ids
        .iter()
        .map(ToString::to_string)
        .collect();
    if trunks == ["none"] {
        return BTreeSet::new();
    }
    if trunks.is_empty() {
        trunks.push("any".to_owned());
    }
    let pin = spec.pin.as_ref().map(|pin| pin.tag.0);
    let mut keys = BTreeSet::new();
    for trunk in &trunks {
        for caller in spellings(&spec.scope.inbound_numbers) {
            for called in spellings(&spec.scope.numbers) {
                keys.insert(format!("{pin:?} {trunk} {caller} {called}"));
            }
        }
    }
    keys
}

fn nth<K: Clone, V>(map: &BTreeMap<K, V>, index: usize) -> Option<K> {
    map.keys().nth(index % map.len().max(1)).cloned()
}

/// The list after a change; values with the same `key` are equal.
fn changed<T: Clone>(list: &[T], change: &ListChange<T>, key: impl Fn(&T) -> String) -> Vec<T> {
    if change.clear || !change.set.is_empty() {
        return change.set.clone();
    }
    let has = |list: &[T], value: &T| list.iter().any(|other| key(other) == key(value));
    let mut list: Vec<T> = list.to_vec();
    list.retain(|value| !has(&change.remove, value));
    for value in &change.add {
        if !has(&list, value) {
            list.push(value.clone());
        }
    }
    list
}

fn put_trunk(
    model: &mut Model,
    harness: &mut Harness,
    id: &TrunkId,
    spec: InboundTrunkSpec,
    command: &Command,
) {
    let takes = model.takes_trunk(Some(id), &spec);
    assert_eq!(harness.submit(command).is_ok(), takes, "{command:?}");
    if takes {
        model.trunks.insert(id.clone(), spec);
    }
}

fn put_rule(
    model: &mut Model,
    harness: &mut Harness,
    id: &DispatchRuleId,
    spec: DispatchRuleSpec,
    command: &Command,
) {
    let takes = model.takes_rule(Some(id), &spec);
    assert_eq!(harness.submit(command).is_ok(), takes, "{command:?}");
    if takes {
        model.rules.insert(id.clone(), spec);
    }
}

fn run(model: &mut Model, harness: &mut Harness, step: Step) {
    match step {
        Step::CreateTrunk(spec) => {
            let takes = model.takes_trunk(None, &spec);
            let result = harness.submit(&Command::CreateInboundTrunk(Box::new(spec.clone())));
            assert_eq!(result.is_ok(), takes, "{spec:?}");
            if let Ok([Event::InboundTrunkCreated(trunk)]) = result.as_deref() {
                model.trunks.insert(trunk.id.clone(), spec);
            }
        }
        Step::CreateRule(spec) => {
            let takes = model.takes_rule(None, &spec);
            let result = harness.submit(&Command::CreateDispatchRule(Box::new(spec.clone())));
            assert_eq!(result.is_ok(), takes, "{spec:?}");
            if let Ok([Event::DispatchRuleCreated(rule)]) = result.as_deref() {
                model.rules.insert(rule.id.clone(), spec);
            }
        }
        Step::ReplaceTrunk(index, mut spec) => {
            if let Some(id) = nth(&model.trunks, index) {
                let command = Command::ReplaceInboundTrunk(id.clone(), Box::new(spec.clone()));
                spec.options = model.trunks[&id]
                    .options
                    .clone()
                    .filter(|_| spec.numbers.is_empty());
                put_trunk(model, harness, &id, spec, &command);
            }
        }
        Step::ReplaceRule(index, spec) => {
            if let Some(id) = nth(&model.rules, index) {
                let command = Command::ReplaceDispatchRule(id.clone(), Box::new(spec.clone()));
                put_rule(model, harness, &id, spec, &command);
            }
        }
        Step::ChangeNumbers(index, change) => {
            if let Some(id) = nth(&model.trunks, index) {
                let mut spec = model.trunks[&id].clone();
                let was_closed = !spec.numbers.is_empty() || spec.options.is_some();
                spec.numbers = changed(&spec.numbers, &change, |number| {
                    number.normalized().into_owned()
                });
                let options = TrunkOptions {
                    is_idle: was_closed && spec.numbers.is_empty() && !change.clear,
                    ..TrunkOptions::default()
                };
                spec.options = options.boxed();
                let update = InboundTrunkUpdate {
                    numbers: Some(change),
                    ..InboundTrunkUpdate::default()
                };
                let command = Command::UpdateInboundTrunk(id.clone(), Box::new(update));
                put_trunk(model, harness, &id, spec, &command);
            }
        }
        Step::ChangeTrunks(index, change) => {
            if let Some(id) = nth(&model.rules, index) {
                let mut spec = model.rules[&id].clone();
                let mut trunks = changed(&spec.scope.trunk_ids, &change, ToString::to_string);
                trunks.retain(|id| id.as_str() != "none");
                if trunks.is_empty() && !spec.scope.trunk_ids.is_empty() && !change.clear {
                    trunks.push(TrunkId::try_new("none").expect("an id"));
                }
                spec.scope.trunk_ids = trunks;
                let update = DispatchRuleUpdate {
                    trunk_ids: Some(change),
                    ..DispatchRuleUpdate::default()
                };
                let command = Command::UpdateDispatchRule(id.clone(), Box::new(update));
                put_rule(model, harness, &id, spec, &command);
            }
        }
        Step::DeleteTrunk(index) => {
            if let Some(id) = nth(&model.trunks, index) {
                model.trunks.remove(&id);
                harness.accepts(&Command::DeleteTrunk(id));
            }
        }
        Step::DeleteRule(index) => {
            if let Some(id) = nth(&model.rules, index) {
                model.rules.remove(&id);
                harness.accepts(&Command::DeleteDispatchRule(id));
            }
        }
    }
}

fn some_numbers() -> impl Strategy<Value = Vec<&'static str>> {
    vec(select(NUMBERS.to_vec()), 0..3)
}

fn a_trunk() -> impl Strategy<Value = InboundTrunkSpec> {
    (some_numbers(), some_numbers()).prop_map(|(called, callers)| inbound(&called, &callers))
}

fn a_rule() -> impl Strategy<Value = DispatchRuleSpec> {
    let trunks = vec(select(TRUNKS.to_vec()), 0..3);
    (0..3_u8, trunks, some_numbers(), some_numbers()).prop_map(
        |(digits, trunks, callers, called)| {
            let pin = (digits > 0).then(|| pin(digits, "seal"));
            let mut spec = rule(pin, &trunks, &callers, &called);
            spec.media = Some(MediaConfig::default());
            spec
        },
    )
}

fn a_change<T: Clone + std::fmt::Debug + 'static>(
    value: impl Strategy<Value = T> + Clone + 'static,
) -> impl Strategy<Value = ListChange<T>> {
    let some = || vec(value.clone(), 1..3);
    let change = |set, add, remove, clear| ListChange {
        set,
        add,
        remove,
        clear,
    };
    prop_oneof![
        some().prop_map(move |set| change(set, vec![], vec![], false)),
        some().prop_map(move |add| change(vec![], add, vec![], false)),
        (some(), some()).prop_map(move |(add, remove)| change(vec![], add, remove, false)),
        Just(change(vec![], vec![], vec![], true)),
    ]
}

fn a_step() -> impl Strategy<Value = Step> {
    let number = select(numbers(&NUMBERS));
    let trunk = select(TRUNKS.to_vec()).prop_map(|text| TrunkId::try_new(text).expect("an id"));
    let index = 0..100_usize;
    prop_oneof![
        3 => a_trunk().prop_map(Step::CreateTrunk),
        1 => (index.clone(), a_trunk()).prop_map(|(index, spec)| Step::ReplaceTrunk(index, spec)),
        1 => (index.clone(), a_change(number)).prop_map(|(index, change)| Step::ChangeNumbers(index, change)),
        1 => index.clone().prop_map(Step::DeleteTrunk),
        4 => a_rule().prop_map(Step::CreateRule),
        1 => (index.clone(), a_rule()).prop_map(|(index, spec)| Step::ReplaceRule(index, spec)),
        1 => (index.clone(), a_change(trunk)).prop_map(|(index, change)| Step::ChangeTrunks(index, change)),
        1 => index.prop_map(Step::DeleteRule),
    ]
}

fn assert_same(catalog: &ClusterCatalog, model: &Model) {
    let trunks = catalog.default_project().inbound_trunks();
    let trunks: BTreeMap<_, _> = trunks
        .map(|trunk| (trunk.id.clone(), trunk.spec.clone()))
        .collect();
    assert_eq!(trunks, model.trunks);
    let rules = catalog.default_project().dispatch_rules();
    let rules: BTreeMap<_, _> = rules
        .map(|rule| (rule.id.clone(), rule.spec.clone()))
        .collect();
    assert_eq!(rules, model.rules);
}

fn assert_equal(one: &ClusterCatalog, other: &ClusterCatalog) {
    assert_eq!(one.revision(), other.revision());
    assert!(
        one.default_project()
            .inbound_trunks()
            .eq(other.default_project().inbound_trunks())
    );
    assert!(
        one.default_project()
            .dispatch_rules()
            .eq(other.default_project().dispatch_rules())
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn indexed_catalog_matches_linear_model(steps in vec(a_step(), 1..80)) {
        let mut model = Model::default();
        let mut harness = Harness::default();
        for step in steps {
            run(&mut model, &mut harness, step);
        }
        assert_same(&harness.catalog, &model);

        let mut folded = ClusterCatalog::default();
        for envelope in &harness.recorded {
            folded.apply(envelope);
        }
        assert_equal(&folded, &harness.catalog);

        // The catalog of a snapshot has the same index: it refuses and accepts the same commands as the first one.
        let trunks = folded.default_project().inbound_trunks().cloned().map(Event::InboundTrunkCreated);
        let rules = folded.default_project().dispatch_rules().cloned().map(Event::DispatchRuleCreated);
        harness.catalog = ClusterCatalog::restored(folded.revision(), trunks.chain(rules));
        assert_equal(&folded, &harness.catalog);
        for spec in model.rules.values() {
            harness.refuses(&Command::CreateDispatchRule(Box::new(spec.clone())));
        }
        for spec in model.trunks.values() {
            harness.refuses(&Command::CreateInboundTrunk(Box::new(spec.clone())));
        }
    }
}
