use std::sync::Arc;

use rand::rngs::StdRng;
use rand::seq::SliceRandom as _;
use rand::{Rng as _, SeedableRng as _};
use tandem_catalog::{ClusterCatalog, Envelope, Event, ProjectEvent};
use tandem_model::{
    AllowedAddress, ApiKeyId, Expectation, InboundTrunk, InboundTrunkSpec, PhoneNumber, PinInput,
    PinTag, PolicyTest, Project, ProjectId, ProjectSpec, Sealed, Stamps, TrunkId,
};

use super::runs::{Run, runs};
use crate::codec::stored::MAX_CHAIN_LENGTH;
use crate::codec::{DecodeError, Outline, StoredEnvelope, encode, sample};
use crate::schema::field_type;
use crate::types::Record;

fn number(index: usize) -> PhoneNumber {
    PhoneNumber::new(&format!("+1510{index:07}"))
}

fn address(index: usize) -> AllowedAddress {
    AllowedAddress::try_new(&format!("10.0.{}.{}", index / 256, index % 256)).expect("an address")
}

fn text(words: usize) -> Box<str> {
    Vec::from_iter((0..words).map(|index| format!("<Say>Grüße {index}</Say>")))
        .concat()
        .into()
}

fn large_spec() -> InboundTrunkSpec {
    let mut spec = InboundTrunkSpec {
        metadata: text(300),
        numbers: (0..300).map(number).collect(),
        allowed_addresses: (0..300).map(address).collect(),
        ..InboundTrunkSpec::default()
    };
    spec.headers.literal = (0..100)
        .map(|index| (format!("X-{index}").into(), text(1)))
        .collect();
    spec.headers.literal.insert("X-Long".into(), text(150));
    spec
}

fn trunk(spec: &InboundTrunkSpec) -> Event {
    Event::InboundTrunkUpdated(Arc::new(InboundTrunk {
        id: TrunkId::from_random(1),
        stamps: Stamps::default(),
        spec: spec.clone(),
    }))
}

fn project(numbers: usize) -> Event {
    Event::Project(ProjectEvent::Set(Arc::new(Project {
        id: ProjectId::from_random(1),
        stamps: Stamps::default(),
        first_key: ApiKeyId::from_random(1),
        spec: ProjectSpec {
            numbers: (0..numbers).map(number).collect(),
            ..ProjectSpec::default()
        },
    })))
}

/// The first test has a PIN.
fn policy_tests(count: usize, tag: u8) -> Event {
    let test = |index| PolicyTest {
        name: "test".into(),
        from: number(0),
        to: number(index),
        source: "192.0.2.1".parse().expect("an address"),
        pin: if index == 0 {
            PinInput::Entered(PinTag([tag; 16]))
        } else {
            PinInput::NotAsked
        },
        is_authenticated: false,
        is_private: false,
        at: None,
        keys: "".into(),
        region: None,
        expect: Expectation::default(),
    };
    Event::PolicyTestsSet((0..count).map(test).collect())
}

fn envelope(events: impl Into<Vec<Event>>) -> Envelope {
    Envelope {
        events: events.into(),
        ..sample()
    }
}

fn catalog_with(event: Event) -> ClusterCatalog {
    let mut catalog = ClusterCatalog::default();
    catalog.apply(&envelope([event]));
    catalog
}

/// Encodes an envelope as the leader does, and applies it as a follower does.
#[track_caller]
fn store(catalog: &mut ClusterCatalog, envelope: &Envelope) -> Record {
    let whole = encode(envelope);
    let bytes = StoredEnvelope::with_deltas(field_type, envelope, &whole, catalog)
        .map_or(whole, |stored| stored.encode());
    let record = Record::decode(bytes).expect("decodable");
    assert_eq!(record.apply_to(catalog).as_deref(), Ok(envelope));
    record
}

fn edit_list<T>(list: &mut Vec<T>, value: T, random: &mut StdRng) {
    let position = random.random_range(0..list.len());
    match random.random_range(0..4) {
        0 => list.insert(position, value),
        1 => list[position] = value,
        2 => list.rotate_left(position),
        _ => drop(list.remove(position)),
    }
}

fn edit_text(text: &mut Box<str>, random: &mut StdRng) {
    let mut letters = Vec::from_iter(text.chars());
    edit_list(&mut letters, 'ö', random);
    *text = String::from_iter(letters).into();
}

fn edit_spec(spec: &mut InboundTrunkSpec, random: &mut StdRng) {
    let index = random.random_range(0..600);
    let headers = &mut spec.headers.literal;
    match random.random_range(0..7) {
        0 => edit_list(&mut spec.numbers, number(index), random),
        1 => edit_list(&mut spec.allowed_addresses, address(index), random),
        2 => edit_text(&mut spec.metadata, random),
        3 => edit_text(headers.get_mut("X-Long").expect("a header"), random),
        4 => drop(headers.insert(format!("X-{index}").into(), "new".into())),
        5 => drop(headers.pop_first()),
        _ => spec.name = index.to_string().into(),
    }
}

#[test]
fn random_small_changes_are_small_and_exact() {
    let mut random = StdRng::seed_from_u64(1);
    let mut spec = large_spec();
    let mut catalog = catalog_with(trunk(&spec));
    for round in 0..100 {
        for _ in 0..=round % 5 {
            edit_spec(&mut spec, &mut random);
        }
        let record = store(&mut catalog, &envelope([trunk(&spec)]));
        assert!(
            record.bytes.len() < 1_000,
            "round {round}: {}",
            record.bytes.len()
        );
        assert!(record.whole_bytes() > 15_000);
    }
}

#[test]
fn scattered_edits_of_repetitive_text_are_small() {
    let line = |index| {
        format!("<Say voice='alice' language='en-GB'>Please hold the line, caller {index}</Say>")
    };
    let former = Vec::from_iter((0..500).map(line)).concat();
    let new = former.replace("00<", "00, thank you<");
    let [former, new] = [former, new].map(|text| {
        trunk(&InboundTrunkSpec {
            metadata: text.into(),
            ..InboundTrunkSpec::default()
        })
    });
    assert!(
        store(&mut catalog_with(former), &envelope([new]))
            .bytes
            .len()
            < 400
    );
}

#[test]
fn runs_rebuild_any_sequence_and_use_no_item_twice() {
    let mut random = StdRng::seed_from_u64(2);
    for round in 0..5_000 {
        let [former, new] = [(); 2].map(|()| {
            let length = random.random_range(0..30);
            Vec::from_iter((0..length).map(|_| random.random_range(0..2_u8)))
        });
        let mut unused = Vec::from_iter(former.iter().copied().map(Some));
        let mut built = Vec::new();
        for run in runs(&former, &new, 1 + round % 12) {
            match run {
                Run::Kept(range) => built.extend(unused[range].iter_mut().filter_map(Option::take)),
                Run::Added(range) => built.extend_from_slice(&new[range]),
            }
        }
        assert_eq!(built, new);
    }
}

/// A quadratic search would take minutes.
#[test]
fn long_shuffled_lists_are_compared() {
    for distinct in [2, 100_000] {
        let former = Vec::from_iter((0..100_000).map(|index| index % distinct));
        let mut new = former.clone();
        new.shuffle(&mut StdRng::seed_from_u64(3));
        assert!(
            runs(&former, &new, 1)
                .iter()
                .all(|run| matches!(run, Run::Kept(_)))
        );
    }
}

#[test]
fn small_and_replaced_objects_stay_whole() {
    for (former, new) in [(0..20, 0..21), (0..300, 300..600)] {
        let [former, new] = [former, new].map(|indexes| {
            trunk(&InboundTrunkSpec {
                numbers: indexes.map(number).collect(),
                ..InboundTrunkSpec::default()
            })
        });
        let change = envelope([new]);
        assert_eq!(
            store(&mut catalog_with(former), &change).bytes,
            encode(&change)
        );
    }
}

#[test]
fn removed_values_are_not_stored() {
    let mut spec = large_spec();
    let mut catalog = catalog_with(trunk(&spec));
    let removed = spec.numbers.remove(7);
    spec.allowed_addresses.clear();
    let record = store(&mut catalog, &envelope([trunk(&spec)]));
    assert!(record.bytes.len() < 300);
    assert!(!String::from_utf8_lossy(&record.bytes).contains(removed.as_str()));
}

#[test]
fn projects_and_their_objects_have_deltas() {
    let mut catalog = catalog_with(project(300));
    assert!(store(&mut catalog, &envelope([project(301)])).bytes.len() < 300);

    let mut spec = large_spec();
    let mut change = envelope([trunk(&spec), policy_tests(100, 0)]);
    change.actor.project = ProjectId::from_random(1);
    store(&mut catalog, &change);
    spec.numbers.pop();
    change.events = vec![trunk(&spec), policy_tests(101, 0)];
    assert!(store(&mut catalog, &change).bytes.len() < 600);
}

#[test]
fn object_may_change_twice_in_an_envelope() {
    let mut spec = large_spec();
    let mut catalog = catalog_with(trunk(&spec));
    let [first, second] = [700, 701].map(|index| {
        spec.numbers.push(number(index));
        trunk(&spec)
    });
    let record = store(&mut catalog, &envelope([first, policy_tests(1, 0), second]));
    let events = Outline::of(&record.bytes).expect("an outline").events;
    assert_eq!(
        Vec::from_iter(events.iter().map(|event| event.is_delta)),
        [true, false, true]
    );
    assert_eq!(
        events[2].object.expect("an object").1,
        TrunkId::from_random(1).as_str().as_bytes()
    );
}

#[test]
fn secrets_are_not_taken_from_the_former_version() {
    let with_password = |key: u8| {
        let mut spec = large_spec();
        spec.auth.password = Some(Sealed(vec![key; 500].into()));
        trunk(&spec)
    };
    for (in_journal, resealed) in [
        (with_password(1), with_password(2)),
        (policy_tests(100, 1), policy_tests(100, 2)),
    ] {
        let change = envelope([resealed.clone()]);
        let record = store(&mut catalog_with(resealed), &change);
        assert!(record.partial().events.is_empty());
        assert_eq!(
            record.apply_to(&mut catalog_with(in_journal)).as_deref(),
            Ok(&change)
        );
    }
}

#[test]
fn wrong_former_version_is_detected() {
    let mut spec = large_spec();
    let former = trunk(&spec);
    let mut later = Arc::clone(former.inbound_trunk().expect("a trunk"));
    Arc::make_mut(&mut later).stamps.updated_at.unix_nanos += 1;
    spec.numbers.push(number(700));
    let record = store(&mut catalog_with(former), &envelope([trunk(&spec)]));

    for wrong in [project(0), trunk(&spec), Event::InboundTrunkUpdated(later)] {
        assert_eq!(
            record.apply_to(&mut catalog_with(wrong)),
            Err(DecodeError::WrongFormerVersion)
        );
    }
}

#[test]
fn damaged_deltas_cause_no_panic() {
    let mut spec = large_spec();
    let catalog = catalog_with(trunk(&spec));
    spec.allowed_addresses.remove(7);
    spec.metadata = text(301);
    let record = store(&mut catalog.clone(), &envelope([trunk(&spec)]));
    for position in 0..record.bytes.len() {
        for bit in [0x01, 0x08, 0x80] {
            let mut damaged = record.bytes.to_vec();
            damaged[position] ^= bit;
            if let Ok(result) = crate::decode_after(&catalog, damaged.into()) {
                assert!(encode(&result).len() <= record.whole_bytes());
            }
        }
    }
}

#[test]
fn long_chain_ends_with_the_whole_object() {
    let event = trunk(&InboundTrunkSpec {
        metadata: text(60),
        ..InboundTrunkSpec::default()
    });
    let change = envelope([event]);
    let mut catalog = ClusterCatalog::default();
    let whole = (0..MAX_CHAIN_LENGTH + 5)
        .filter(|_| !store(&mut catalog, &change).partial().events.is_empty());
    assert_eq!(Vec::from_iter(whole), [0, MAX_CHAIN_LENGTH + 1]);
}
