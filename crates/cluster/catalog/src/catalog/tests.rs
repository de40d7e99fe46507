//! Indexes that follow changes must equal those that are built from the final objects.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use tandem_model::{
    DispatchRuleSpec, InboundTrunkSpec, MediaEncryption, NumberDiff, OutboundTrunkSpec, PinTag,
    RoomOptions, RuleAttributes, RuleKind, RuleScope, Sealed, SealedPin, Stamps, TrunkOptions,
};

use super::*;
use crate::{ClusterCatalog, ProjectEvent};

/// Two spellings of a number and of an extension, a user, a short code like a prefix, and ranges with a common stem.
const ENTRIES: &[&str] = &[
    "+4930100",
    "4930100",
    "+4930101",
    "200",
    "+200",
    "desk",
    "+4940*",
    "4940*",
    "+4950100..+4950119",
    "+4950110..+4950129",
];

fn numbers(max_len: usize) -> impl Strategy<Value = Vec<PhoneNumber>> {
    vec(select(ENTRIES).prop_map(PhoneNumber::new), 0..=max_len)
}

fn trunk_id() -> impl Strategy<Value = TrunkId> {
    (0..2_u128).prop_map(TrunkId::from_random)
}

prop_compose! {
    fn inbound()(id in trunk_id(), called in numbers(6), callers in numbers(2), is_idle in prop::bool::weighted(0.2)) -> Event {
        let spec = InboundTrunkSpec {
            numbers: called,
            allowed_numbers: callers,
            options: TrunkOptions { is_idle, ..TrunkOptions::default() }.boxed(),
            ..InboundTrunkSpec::default()
        };
        Event::InboundTrunkUpdated(Arc::new(InboundTrunk { id, stamps: Stamps::default(), spec }))
    }
}

fn outbound(numbers: Vec<PhoneNumber>) -> Event {
    Event::OutboundTrunkUpdated(Arc::new(OutboundTrunk {
        id: TrunkId::from_random(2),
        stamps: Stamps::default(),
        spec: OutboundTrunkSpec {
            numbers,
            ..OutboundTrunkSpec::default()
        },
        is_guarded: false,
    }))
}

prop_compose! {
    fn rule()(trunk_ids in vec(trunk_id(), 0..3), called in numbers(6), callers in numbers(2), has_pin in prop::bool::weighted(0.2)) -> Event {
        let spec = DispatchRuleSpec {
            name: "".into(),
            metadata: "".into(),
            kind: RuleKind::Random { room_prefix: "".into() },
            pin: has_pin.then(|| SealedPin { tag: PinTag([1; 16]), sealed: Sealed::new(b"1") }),
            scope: RuleScope { trunk_ids, inbound_numbers: callers, numbers: called },
            hide_phone_number: false,
            attributes: RuleAttributes::default(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        };
        let id = DispatchRuleId::from_random(0);
        Event::DispatchRuleUpdated(Arc::new(DispatchRule { id, stamps: Stamps::default(), spec }))
    }
}

fn project_id() -> ProjectId {
    ProjectId::from_random(1)
}

fn reservation(numbers: Vec<PhoneNumber>) -> Event {
    Event::Project(ProjectEvent::Set(Arc::new(Project {
        id: project_id(),
        stamps: Stamps::default(),
        first_key: ApiKeyId::from_random(0),
        spec: ProjectSpec {
            numbers,
            ..ProjectSpec::default()
        },
    })))
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        4 => inbound(),
        4 => rule(),
        2 => numbers(6).prop_map(outbound),
        2 => numbers(3).prop_map(reservation),
        1 => trunk_id().prop_map(Event::InboundTrunkDeleted),
    ]
}

proptest! {
    #[test]
    fn updated_indexes_equal_rebuilt_ones(events in vec(event(), 1..16)) {
        let cluster = ClusterCatalog::restored(Revision::ZERO, [reservation(Vec::new())].into_iter().chain(events));
        let own = cluster.of_project(project_id()).expect("a project");
        let project = reservation(own.project().expect("a project").spec.numbers.clone());
        let rebuilt_cluster = ClusterCatalog::restored(Revision::ZERO, [project].into_iter().chain(own.objects().map(Event::created)));
        let rebuilt = rebuilt_cluster.of_project(project_id()).expect("a project");

        assert_eq!(own.trunk_claims, rebuilt.trunk_claims);
        assert_eq!(own.rule_claims, rebuilt.rule_claims);
        assert_eq!(own.inbound_numbers, rebuilt.inbound_numbers);
        assert_eq!(own.outbound_numbers, rebuilt.outbound_numbers);
        assert_eq!(own.rule_numbers, rebuilt.rule_numbers);
        assert_eq!(own.lookup, rebuilt.lookup);
        assert_eq!(own.reserved, rebuilt.reserved);
        for number in ENTRIES.iter().chain(&["+4940100", "+4950105", "+4950115", "+4950125"]) {
            assert_eq!(cluster.projects().of_number(number), rebuilt_cluster.projects().of_number(number));
            assert_eq!(cluster.projects().with_extension(number), rebuilt_cluster.projects().with_extension(number));
        }
    }
}

#[test]
fn scattered_edits_give_a_small_difference() {
    let before: Vec<_> = (0..1_000)
        .map(|number: u32| PhoneNumber::new(&number.to_string()))
        .collect();
    let mut after = before.clone();
    after.push(PhoneNumber::new("last"));
    after[500] = PhoneNumber::new("middle");
    after.remove(0);
    let diff = NumberDiff::new(&before, &after);
    assert_eq!(diff.removed, [&before[0], &before[500]]);
    assert_eq!(diff.added, [&after[499], &after[999]]);
}
