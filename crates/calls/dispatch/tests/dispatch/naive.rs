//! Compares the matcher with a linear one, written after LiveKit's behaviour and the differences in `NOTES.md`.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_catalog::{
    Actor, ClusterCatalog, Command, Draft, Event, Facts, Object, ProjectCatalog, Projection,
    decide, plan,
};
use tandem_dispatch::directory::{NumberDirectory, NumberIndex};
use tandem_dispatch::{
    Attempt, CallPathInput, CallsWithoutTrunk, Matcher, PinInput, Refusal, Routing, Verdict,
};
use tandem_model::{
    AllowedAddress, CallerPattern, DispatchRule, DispatchRuleId, DispatchRuleSpec, EventId,
    InboundTrunk, InboundTrunkSpec, MediaEncryption, PhoneNumber, PinTag, RoomName, RoomOptions,
    RuleDirection, RuleKind, RuleOptions, RuleScope, Sealed, SealedPin, Stamps, Timestamp, TrunkId,
    TrunkOptions, normalize,
};

/// A small random generator with a seed, so that failures are reproducible.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).expect("31 bits") % sides
    }

    fn pick<'a, T>(&mut self, all: &'a [T]) -> &'a T {
        let index = self.roll(all.len());
        &all[index]
    }

    /// Picks none, one, two or all numbers of a pool.
    fn some(&mut self, pool: &[&str]) -> Vec<PhoneNumber> {
        if self.roll(6) == 0 {
            return pool.iter().map(|one| PhoneNumber::new(one)).collect();
        }
        (0..self.roll(3))
            .map(|_| PhoneNumber::new(self.pick::<&str>(pool)))
            .collect()
    }
}

const CALLED: [&str; 5] = ["+1900", "1900", "+1901", "(190) 2", "help"];
const CALLERS: [&str; 5] = ["+1555", "1555", "+1556", "anna", ""];
const NETWORKS: [&str; 4] = ["10.0.0.0/8", "10.1.0.0/16", "192.0.2.7", "2001:db8::/32"];
const PATTERNS: [&str; 4] = ["+15*", "1555", "*6", "an*"];
const SOURCES: [&str; 6] = [
    "10.1.2.3",
    "10.9.9.9",
    "192.0.2.7",
    "2001:db8::1",
    "127.0.0.9",
    "::1",
];
const SETTINGS: [CallsWithoutTrunk; 3] = [
    CallsWithoutTrunk::Refuse,
    CallsWithoutTrunk::FromLoopback,
    CallsWithoutTrunk::Accept,
];

fn pin(number: u8) -> SealedPin {
    SealedPin {
        tag: PinTag([number; 16]),
        sealed: Sealed::new([number]),
    }
}

fn networks(dice: &mut Dice) -> Vec<AllowedAddress> {
    (0..dice.roll(3))
        .map(|_| AllowedAddress::try_new(dice.pick::<&str>(&NETWORKS)).expect("a network"))
        .collect()
}

fn patterns(dice: &mut Dice) -> Vec<CallerPattern> {
    (0..dice.roll(3))
        .map(|_| CallerPattern::try_new(dice.pick::<&str>(&PATTERNS)).expect("a pattern"))
        .collect()
}

fn trunk_options(dice: &mut Dice) -> Option<Box<TrunkOptions>> {
    let options = TrunkOptions {
        is_idle: dice.roll(8) == 0,
        allowed_callers: patterns(dice),
        ..TrunkOptions::default()
    };
    if dice.roll(3) == 0 {
        options.boxed()
    } else {
        None
    }
}

fn rule_options(dice: &mut Dice) -> Option<Box<RuleOptions>> {
    let direction = match dice.roll(8) {
        0 => RuleDirection::Outbound,
        _ => RuleDirection::Inbound,
    };
    let options = RuleOptions {
        direction,
        is_idle: dice.roll(8) == 0,
        allowed_callers: patterns(dice),
        allowed_addresses: networks(dice),
        priority: u16::try_from(dice.roll(3)).expect("small"),
        ..RuleOptions::default()
    };
    if dice.roll(3) == 0 {
        options.boxed()
    } else {
        None
    }
}

fn trunk_spec(dice: &mut Dice) -> InboundTrunkSpec {
    let mut spec = InboundTrunkSpec {
        numbers: dice.some(&CALLED),
        allowed_numbers: dice.some(&CALLERS[..4]),
        allowed_addresses: networks(dice),
        options: trunk_options(dice),
        ..InboundTrunkSpec::default()
    };
    if dice.roll(5) == 0 {
        spec.auth.username = "u".into();
        spec.auth.password = Some(Sealed::new(b"p"));
    }
    spec
}

fn rule_spec(dice: &mut Dice, trunks: &[TrunkId]) -> DispatchRuleSpec {
    let rooms = ["a", "b", "c"];
    let kind = match dice.roll(4) {
        0 => RuleKind::Direct {
            room_name: RoomName::try_new(dice.pick::<&str>(&rooms)).expect("a name"),
        },
        1 => RuleKind::Individual {
            room_prefix: (*dice.pick::<&str>(&rooms)).into(),
            no_randomness: false,
        },
        2 => RuleKind::Callee {
            room_prefix: (*dice.pick::<&str>(&rooms)).into(),
            randomize: false,
        },
        _ => RuleKind::Random {
            room_prefix: (*dice.pick::<&str>(&rooms)).into(),
        },
    };
    let trunk_ids = match trunks {
        [] => Vec::new(),
        trunks => (0..dice.roll(3))
            .map(|_| dice.pick(trunks).clone())
            .collect(),
    };
    DispatchRuleSpec {
        name: "".into(),
        metadata: "".into(),
        kind,
        pin: (dice.roll(2) == 0).then(|| pin(u8::try_from(dice.roll(3)).expect("small"))),
        scope: RuleScope {
            trunk_ids,
            inbound_numbers: dice.some(&CALLERS[..4]),
            numbers: dice.some(&CALLED),
        },
        hide_phone_number: false,
        attributes: tandem_model::RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: rule_options(dice),
    }
}

fn command(dice: &mut Dice, catalog: &ProjectCatalog) -> Command {
    let trunks: Vec<TrunkId> = catalog
        .inbound_trunks()
        .map(|trunk| trunk.id.clone())
        .collect();
    let rules: Vec<_> = catalog
        .dispatch_rules()
        .map(|rule| rule.id.clone())
        .collect();
    match dice.roll(8) {
        0 | 1 => Command::CreateInboundTrunk(Box::new(trunk_spec(dice))),
        2 if !trunks.is_empty() => {
            Command::ReplaceInboundTrunk(dice.pick(&trunks).clone(), Box::new(trunk_spec(dice)))
        }
        3 if trunks.len() > 4 => Command::DeleteTrunk(dice.pick(&trunks).clone()),
        4 if rules.len() > 8 => Command::DeleteDispatchRule(dice.pick(&rules).clone()),
        5 if !rules.is_empty() => Command::ReplaceDispatchRule(
            dice.pick(&rules).clone(),
            Box::new(rule_spec(dice, &trunks)),
        ),
        _ => Command::CreateDispatchRule(Box::new(rule_spec(dice, &trunks))),
    }
}

fn has(numbers: &[PhoneNumber], one: &str) -> bool {
    numbers
        .iter()
        .any(|number| number.normalized() == normalize(one))
}

fn has_source(sources: &[AllowedAddress], attempt: &Attempt<'_>) -> bool {
    sources.is_empty() || sources.iter().any(|source| source.contains(attempt.source))
}

fn has_caller(patterns: &[CallerPattern], attempt: &Attempt<'_>) -> bool {
    let caller = normalize(attempt.caller);
    patterns.is_empty() || patterns.iter().any(|pattern| pattern.takes(&caller))
}

/// The refusal by a rule's allow-lists.
fn rejection(rule: &DispatchRule, attempt: &Attempt<'_>) -> Option<Refusal> {
    let options = rule.spec.options.as_ref()?;
    if !has_source(&options.allowed_addresses, attempt) {
        return Some(Refusal::SourceNotAllowed);
    }
    (!has_caller(&options.allowed_callers, attempt)).then_some(Refusal::CallerNotAllowed)
}

/// The trunk of a call, by a linear search.
fn naive_trunk<'a>(
    catalog: &'a ProjectCatalog,
    attempt: &Attempt<'_>,
) -> Result<Option<&'a Arc<InboundTrunk>>, Refusal> {
    let of_number = |trunk: &&Arc<InboundTrunk>| {
        trunk.spec.numbers.is_empty() || has(&trunk.spec.numbers, attempt.called)
    };
    let of_caller = |trunk: &&Arc<InboundTrunk>| {
        trunk.spec.allowed_numbers.is_empty() || has(&trunk.spec.allowed_numbers, attempt.caller)
    };
    let admits = |trunk: &&Arc<InboundTrunk>| {
        let callers = trunk.spec.options.as_ref();
        has_source(&trunk.spec.allowed_addresses, attempt)
            && callers.is_none_or(|options| has_caller(&options.allowed_callers, attempt))
    };
    let is_awake = |trunk: &&Arc<InboundTrunk>| {
        !trunk
            .spec
            .options
            .as_ref()
            .is_some_and(|options| options.is_idle)
    };
    let candidates: Vec<_> = catalog
        .inbound_trunks()
        .filter(is_awake)
        .filter(of_number)
        .filter(of_caller)
        .collect();
    // The more specific trunk wins; in LiveKit this would be an ambiguity.
    let best = candidates
        .iter()
        .filter(|trunk| admits(trunk))
        .min_by_key(|trunk| {
            (
                trunk.spec.numbers.is_empty(),
                trunk.spec.allowed_numbers.is_empty(),
            )
        });
    let restricts = |trunk: &Arc<InboundTrunk>| {
        !trunk.spec.allowed_numbers.is_empty() && has(&trunk.spec.numbers, attempt.called)
    };
    // Of equally specific trunks, only the one for the call's source counts.
    let shape = |trunk: &InboundTrunk| {
        [&trunk.spec.numbers, &trunk.spec.allowed_numbers].map(Vec::is_empty)
    };
    let lacks_source = |trunk: &InboundTrunk| {
        !candidates.iter().any(|other| {
            shape(other) == shape(trunk) && has_source(&other.spec.allowed_addresses, attempt)
        })
    };
    match best {
        Some(trunk) => Ok(Some(trunk)),
        None if candidates.iter().any(|trunk| lacks_source(trunk)) => {
            Err(Refusal::SourceNotAllowed)
        }
        None if !candidates.is_empty() => Err(Refusal::CallerNotAllowed),
        None if catalog.inbound_trunks().any(restricts) => Err(Refusal::CallerNotAllowed),
        None => Ok(None),
    }
}

/// The rule of a call, by a linear search.
fn naive_rule<'a>(
    catalog: &'a ProjectCatalog,
    trunk: Option<&Arc<InboundTrunk>>,
    attempt: &Attempt<'_>,
) -> Result<Option<&'a Arc<DispatchRule>>, Refusal> {
    let fits = |rule: &&Arc<DispatchRule>| {
        let options = rule.spec.options.clone().unwrap_or_default();
        if options.direction == RuleDirection::Outbound || options.is_idle {
            return false;
        }
        let scope = &rule.spec.scope;
        let pin = rule.spec.pin.as_ref().map(|pin| pin.tag);
        (scope.inbound_numbers.is_empty() || has(&scope.inbound_numbers, attempt.caller))
            && (scope.numbers.is_empty() || has(&scope.numbers, attempt.called))
            && match attempt.pin {
                PinInput::NotAsked => true,
                PinInput::Skipped => pin.is_none(),
                PinInput::Entered(tag) => pin == Some(tag),
            }
    };
    let priority = |rule: &&Arc<DispatchRule>| {
        let (base, room) = match &rule.spec.kind {
            RuleKind::Direct { room_name } => (0, room_name.as_str().to_owned()),
            RuleKind::Individual { room_prefix, .. } => (1, room_prefix.to_string()),
            RuleKind::Callee { room_prefix, .. } => (2, room_prefix.to_string()),
            RuleKind::Random { room_prefix } => (3, room_prefix.to_string()),
        };
        let scope = &rule.spec.scope;
        let open = if rule.spec.pin.is_none() { 100 } else { 0 };
        let any = 1000
            * (u32::from(scope.inbound_numbers.is_empty()) + u32::from(scope.numbers.is_empty()));
        let own = rule
            .spec
            .options
            .as_ref()
            .map_or(0, |options| options.priority);
        (
            open + any,
            std::cmp::Reverse(own),
            base,
            room,
            rule.id.clone(),
        )
    };
    let specific = |rule: &&Arc<DispatchRule>| {
        trunk.is_some_and(|trunk| rule.spec.scope.trunk_ids.contains(&trunk.id))
    };
    let open = |rule: &&Arc<DispatchRule>| rule.spec.scope.trunk_ids.is_empty();
    let fitting: Vec<_> = catalog.dispatch_rules().filter(fits).collect();
    let mut specific: Vec<_> = fitting.iter().copied().filter(specific).collect();
    let mut open: Vec<_> = fitting.iter().copied().filter(open).collect();
    specific.sort_by_key(priority);
    open.sort_by_key(priority);
    let in_order = || specific.iter().chain(&open).copied();
    match in_order().find(|rule| rejection(rule, attempt).is_none()) {
        Some(rule) => Ok(Some(rule)),
        None => in_order()
            .find_map(|rule| rejection(rule, attempt))
            .map_or(Ok(None), Err),
    }
}

fn naive(catalog: &ProjectCatalog, setting: CallsWithoutTrunk, attempt: &Attempt<'_>) -> Verdict {
    let trunk = match naive_trunk(catalog, attempt) {
        Err(refusal) => return Verdict::Refuse(refusal),
        Ok(trunk) => trunk,
    };
    let may_lack_trunk = match setting {
        CallsWithoutTrunk::Refuse => false,
        CallsWithoutTrunk::FromLoopback => attempt.source.is_loopback(),
        CallsWithoutTrunk::Dev { admits_all } => admits_all || attempt.source.is_loopback(),
        CallsWithoutTrunk::Accept => true,
    };
    if trunk.is_none() && !may_lack_trunk {
        return Verdict::Refuse(Refusal::NoTrunk);
    }
    if trunk.is_some_and(|trunk| {
        trunk.spec.auth.password.is_some() && attempt.authenticated != Some(&trunk.id)
    }) {
        return Verdict::Challenge;
    }
    let rule = match naive_rule(catalog, trunk, attempt) {
        Err(refusal) => return Verdict::Refuse(refusal),
        Ok(rule) => rule,
    };
    match (rule, attempt.pin) {
        (Some(rule), PinInput::NotAsked) if rule.spec.pin.is_some() => {
            Verdict::AskPin(Arc::clone(rule))
        }
        (Some(rule), _) => Verdict::Enter(Arc::clone(rule)),
        (None, PinInput::NotAsked) if trunk.is_some() => Verdict::Refuse(Refusal::NoRule),
        (None, PinInput::NotAsked) => Verdict::Refuse(Refusal::NoTrunk),
        (None, PinInput::Skipped | PinInput::Entered(_)) => Verdict::Refuse(Refusal::WrongPin),
    }
}

/// The predicates of an explanation are computed apart from the index, and must agree with it.
fn check_explanation(routing: &Routing, attempt: &Attempt<'_>) {
    let routed = routing.retrace(attempt, Timestamp::default(), &[]);
    let explanation = routing.explain(attempt, &routed);
    let is_challenged = routed.decision.verdict == Verdict::Challenge;
    for candidate in &explanation.candidates {
        let agrees = match candidate.outcome {
            "chosen" => candidate.failed.is_empty(),
            "not-reached" => is_challenged,
            _ => !candidate.detail.is_empty(),
        };
        assert!(
            agrees,
            "{attempt:?}: {} {}",
            candidate.id, explanation.cause
        );
    }
    assert_eq!(explanation.remedy.is_empty(), routed.status() == 200);
}

/// An index that has followed the changes equals a new one, and finds all numbers of each trunk.
fn check_number_index(routing: &Routing, index: &NumberIndex) {
    let catalog = routing.catalog();
    assert_eq!(
        index,
        Projection::default().follow(catalog, NumberIndex::update)
    );
    let directory = NumberDirectory::new(routing, index);
    for trunk in catalog.inbound_trunks().map(|trunk| trunk.id.as_str()) {
        let is_of_trunk = |number: &Arc<str>| directory.trunk_ids(number).contains(trunk);
        let of_all = directory.numbers("", "", "").filter(is_of_trunk);
        assert!(
            directory
                .numbers("", trunk, "")
                .filter(is_of_trunk)
                .eq(of_all)
        );
    }
}

/// The first rule in the directory that fits a call is the one that the matcher chooses.
fn check_directory(routing: &Routing, index: &NumberIndex, attempt: &Attempt<'_>) {
    let routed = routing.route(attempt, &CallPathInput::default(), |_| true);
    let Some(trunk) = routed.trunk() else {
        return;
    };
    let directory = NumberDirectory::new(routing, index);
    let number = normalize(attempt.called);
    if has(&trunk.spec.numbers, attempt.called) {
        assert!(
            directory.trunk_ids(&number).contains(trunk.id.as_str()),
            "{attempt:?}"
        );
    }
    let entry = directory.entry(trunk.id.as_str(), &number);
    let listed = entry.rules.into_iter().find(|rule| {
        let callers = &rule.spec.scope.inbound_numbers;
        let tag = rule.spec.pin.as_ref().map(|pin| pin.tag);
        let fits_pin = match routed.pin {
            PinInput::NotAsked => true,
            PinInput::Skipped => tag.is_none(),
            PinInput::Entered(entered) => tag == Some(entered),
        };
        // A caller who was not asked for a PIN passes the rules whose PINs only other callers can dial.
        let is_passed = tag.is_some()
            && routed
                .rule()
                .is_some_and(|chosen| chosen.spec.pin.is_none());
        fits_pin
            && !is_passed
            && (callers.is_empty() || has(callers, attempt.caller))
            && rejection(rule, attempt).is_none()
    });
    assert_eq!(listed, routed.rule(), "{attempt:?}");
}

#[test]
fn index_agrees_with_linear_matcher() {
    let mut calls = 0;
    let mut kinds = std::collections::BTreeMap::<&str, usize>::new();
    for seed in 1..=50 {
        let mut dice = Dice(seed);
        let setting = *dice.pick(&SETTINGS);
        let mut cluster = ClusterCatalog::default();
        let mut matcher = Matcher::new().with_calls_without_trunk(setting);
        let mut routing = Routing::new(Arc::default(), Arc::new(matcher.clone()));
        let mut projection = Projection::default();
        for _ in 0..60 {
            let facts = Facts {
                event_id: EventId::from_random(1),
                random: (u128::from(dice.0) << 64) | dice.roll(1 << 30) as u128,
                recorded_at: Timestamp::default(),
                actor: Actor::new("test"),
                comment: "".into(),
                expected_revision: None,
            };
            let command = command(&mut dice, cluster.default_project());
            let Ok(envelope) = decide(&cluster, &command, facts) else {
                continue;
            };
            cluster.apply(&envelope);
            let catalog = Arc::clone(cluster.default_project());
            matcher.apply(catalog.revision(), &envelope.events);
            let rebuilt = Matcher::from_catalog(&catalog).with_calls_without_trunk(setting);
            routing = routing.with_catalog(Arc::clone(&catalog));
            let numbers = projection.follow(&catalog, NumberIndex::update);
            check_number_index(&routing, numbers);
            for index in 0..60 {
                let called = *dice.pick(&CALLED);
                let caller = *dice.pick(&CALLERS);
                let source: IpAddr = dice.pick::<&str>(&SOURCES).parse().expect("an address");
                let pin = match dice.roll(4) {
                    0 => PinInput::Skipped,
                    1 => {
                        PinInput::Entered(PinTag([u8::try_from(dice.roll(4)).expect("small"); 16]))
                    }
                    _ => PinInput::NotAsked,
                };
                let trunks: Vec<_> = catalog.inbound_trunks().map(|trunk| &trunk.id).collect();
                let authenticated =
                    (!trunks.is_empty() && dice.roll(2) == 0).then(|| *dice.pick(&trunks));
                let attempt = Attempt {
                    called,
                    caller,
                    source,
                    pin,
                    authenticated,
                    is_private: false,
                    account: None,
                };
                let expected = naive(&catalog, setting, &attempt);
                let (explained, considered) = matcher.explain(&attempt);
                assert_eq!(
                    matcher.evaluate(&attempt).cloned().verdict,
                    expected,
                    "seed {seed}: {attempt:?}"
                );
                assert_eq!(
                    rebuilt.evaluate(&attempt).cloned().verdict,
                    expected,
                    "seed {seed}, rebuilt: {attempt:?}"
                );
                assert_eq!(
                    explained.cloned().verdict,
                    expected,
                    "seed {seed}, explained: {attempt:?}"
                );
                let chosen = considered
                    .rules
                    .iter()
                    .filter(|(_, outcome)| *outcome == tandem_dispatch::Outcome::Chosen);
                let takes_rule = matches!(expected, Verdict::Enter(_) | Verdict::AskPin(_));
                assert_eq!(
                    chosen.count(),
                    usize::from(takes_rule),
                    "seed {seed}: {attempt:?}"
                );
                assert_eq!(
                    routing
                        .retrace(&attempt, Timestamp::default(), &[])
                        .decision
                        .verdict,
                    expected,
                    "seed {seed}"
                );
                if index == 0 {
                    check_explanation(&routing, &attempt);
                    check_directory(&routing, numbers, &attempt);
                }
                *kinds.entry(expected.code()).or_default() += 1;
                calls += 1;
            }
        }
    }
    assert!(calls >= 100_000, "{calls} calls");
    assert_eq!(kinds.len(), 8, "every verdict was reached: {kinds:?}");
}

#[test]
fn numbers_of_a_small_trunk_are_found_without_the_others() {
    let trunk = |id, numbers: Vec<String>| {
        Event::InboundTrunkCreated(Arc::new(InboundTrunk {
            id: TrunkId::from_random(id),
            stamps: Stamps::default(),
            spec: InboundTrunkSpec {
                numbers: numbers.iter().map(|text| PhoneNumber::new(text)).collect(),
                ..InboundTrunkSpec::default()
            },
        }))
    };
    let many = (0..500).map(|index| format!("+4930{index:03}")).collect();
    let few = vec!["+493049*".to_owned(), "4940100".to_owned()];
    let catalog = ProjectCatalog::default().assuming(&[trunk(1, many), trunk(2, few)]);
    let routing = Routing::new(Arc::default(), Arc::new(Matcher::new())).with_catalog(catalog);
    let mut projection = Projection::default();
    let index = projection.follow(routing.catalog(), NumberIndex::update);
    let directory = NumberDirectory::new(&routing, index);
    let small = TrunkId::from_random(2);

    // The block, the ten numbers in it, and the single number.
    assert_eq!(directory.numbers("", small.as_str(), "").count(), 12);
    let last = Vec::from_iter(directory.numbers("", small.as_str(), "+4930499"));
    assert_eq!(last, ["+4930499", "+4940100"].map(Arc::from));
}

/// Random numbers, mostly behind so many others that the object is indexed through a stub.
fn long_list(dice: &mut Dice, owner: u128) -> Vec<PhoneNumber> {
    let len = if dice.roll(6) == 0 { 0 } else { 65 };
    (0..len)
        .map(|index| PhoneNumber::new(&format!("+2{owner}{index}")))
        .chain(dice.some(&CALLED))
        .collect()
}

/// Some of two trunks and two rules, which may take each other's numbers.
fn draft_of_large_objects(dice: &mut Dice, catalog: &ProjectCatalog) -> Draft {
    let trunks = [0, 1].map(TrunkId::from_random);
    let stamps = Stamps::default();
    let mut draft = Draft::default();
    for owner in 0..2 {
        let id = TrunkId::from_random(owner);
        let mut spec = trunk_spec(dice);
        spec.numbers = long_list(dice, owner);
        draft.put.push(Object::InboundTrunk(Arc::new(InboundTrunk {
            id,
            stamps,
            spec,
        })));

        let id = DispatchRuleId::from_random(owner);
        let mut spec = rule_spec(dice, &trunks);
        spec.scope.numbers = long_list(dice, owner);
        // Other settings give the rule a new stub.
        if let Some(stored) = catalog.dispatch_rule(&id).filter(|_| dice.roll(3) > 0) {
            spec = DispatchRuleSpec {
                scope: spec.scope,
                ..stored.spec.clone()
            };
        }
        draft.put.push(Object::DispatchRule(Arc::new(DispatchRule {
            id,
            stamps,
            spec,
        })));
    }
    draft.put.retain(|_| dice.roll(3) > 0);
    if dice.roll(10) == 0 {
        draft
            .delete
            .extend(draft.put.pop().map(|object| object.id()));
    }
    draft
}

#[test]
fn large_objects_follow_their_changes() {
    let mut dice = Dice(1);
    let mut catalog = ProjectCatalog::default();
    let mut matcher = Matcher::new();
    let mut entered = 0;
    for step in 0..300 {
        let draft = draft_of_large_objects(&mut dice, &catalog);
        let Ok(planned) = plan(&catalog, &draft, Timestamp::default()) else {
            continue;
        };
        catalog = planned.catalog;
        matcher.apply(catalog.revision(), &planned.events);
        for called in CALLED.into_iter().chain(["+200", "+210"]) {
            for caller in CALLERS {
                let attempt = Attempt {
                    called,
                    caller,
                    source: dice.pick::<&str>(&SOURCES).parse().expect("an address"),
                    pin: PinInput::NotAsked,
                    authenticated: None,
                    is_private: false,
                    account: None,
                };
                let found = matcher.evaluate(&attempt);
                let trunk = naive_trunk(&catalog, &attempt).ok().flatten();
                let verdict = naive(&catalog, CallsWithoutTrunk::Refuse, &attempt);
                assert_eq!(found.trunk, trunk, "step {step}: {attempt:?}");
                assert_eq!(found.cloned().verdict, verdict, "step {step}: {attempt:?}");
                entered += usize::from(matches!(verdict, Verdict::Enter(_) | Verdict::AskPin(_)));
            }
        }
    }
    assert!(entered >= 100, "{entered} calls found a rule");
}
