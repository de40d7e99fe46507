//! The carriers that the operator has lent to a project: inbound trunks, outbound trunks and route sets.
//!
//! The project's catalog has copies of them, with the project's own numbers in place of the operator's. They can be looked
//! up like the project's objects, but are not among them, so exports, drafts and rollbacks leave them out.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tandem_model::{
    ForwardingStyle, HeaderRules, InboundTrunk, NumberBlock, OutboundTrunk, PhoneNumber,
    ProjectSpec, RouteSet, TrunkId,
};

use crate::Object;

/// One project's copies of the operator's carriers.
#[derive(Clone, Default, Debug)]
pub(crate) struct LentCarriers {
    /// Also has the ids of missing objects, because a later event of the same envelope may create them.
    ids: BTreeSet<TrunkId>,
    inbound_trunks: BTreeMap<TrunkId, Arc<InboundTrunk>>,
    outbound_trunks: BTreeMap<TrunkId, Arc<OutboundTrunk>>,
    route_sets: BTreeMap<TrunkId, Arc<RouteSet>>,
}

impl LentCarriers {
    /// Copies the project's carriers, and all targets of the route sets among them. `find` looks in the operator's objects.
    pub(crate) fn new(project: &ProjectSpec, find: impl Fn(&TrunkId) -> Option<Object>) -> Self {
        let mut lent = Self::default();
        let mut pending = project.carriers.clone();
        while let Some(id) = pending.pop() {
            if !lent.ids.insert(id.clone()) {
                continue;
            }
            match find(&id) {
                Some(Object::InboundTrunk(trunk)) => {
                    lent.inbound_trunks.insert(id, inbound_copy(trunk, project));
                }
                Some(Object::OutboundTrunk(trunk)) => {
                    lent.outbound_trunks
                        .insert(id, outbound_copy(trunk, project));
                }
                Some(Object::RouteSet(mut set)) => {
                    pending.extend(set.spec.target_ids().cloned());
                    Arc::make_mut(&mut set).spec.metadata = Box::default();
                    lent.route_sets.insert(id, set);
                }
                _ => {}
            }
        }
        lent
    }

    /// The copies for the project's clients. Carriers often recognise the operator's account by a header.
    pub(crate) fn redacted(&self) -> Self {
        let mut lent = self.clone();
        for trunk in lent.inbound_trunks.values_mut() {
            if trunk.spec.headers != HeaderRules::default() {
                Arc::make_mut(trunk).spec.headers = HeaderRules::default();
            }
        }
        for trunk in lent.outbound_trunks.values_mut() {
            if trunk.spec.headers != HeaderRules::default() {
                Arc::make_mut(trunk).spec.headers = HeaderRules::default();
            }
        }
        lent
    }

    /// Whether a change of the operator's object with this id makes the copies outdated.
    pub(crate) fn depends_on(&self, id: &TrunkId) -> bool {
        self.ids.contains(id)
    }

    pub(crate) fn contains(&self, id: &str) -> bool {
        self.outbound_trunks.contains_key(id)
            || self.inbound_trunks.contains_key(id)
            || self.route_sets.contains_key(id)
    }

    pub(crate) fn inbound_trunks(&self) -> &BTreeMap<TrunkId, Arc<InboundTrunk>> {
        &self.inbound_trunks
    }

    pub(crate) fn outbound_trunks(&self) -> &BTreeMap<TrunkId, Arc<OutboundTrunk>> {
        &self.outbound_trunks
    }

    pub(crate) fn route_sets(&self) -> &BTreeMap<TrunkId, Arc<RouteSet>> {
        &self.route_sets
    }
}

/// The operator's trunk, which accepts only the project's reserved numbers.
fn inbound_copy(mut trunk: Arc<InboundTrunk>, project: &ProjectSpec) -> Arc<InboundTrunk> {
    let spec = &mut Arc::make_mut(&mut trunk).spec;
    spec.numbers.clone_from(&project.numbers);
    spec.metadata = Box::default();
    // A trunk without numbers would accept every number.
    spec.options.get_or_insert_default().is_idle = project.numbers.is_empty();
    trunk
}

/// The operator's trunk with the project's numbers, and without a way to show any other.
fn outbound_copy(mut trunk: Arc<OutboundTrunk>, project: &ProjectSpec) -> Arc<OutboundTrunk> {
    let spec = &mut Arc::make_mut(&mut trunk).spec;
    spec.numbers = caller_ids(&project.numbers);
    spec.metadata = Box::default();
    let options = spec.options.get_or_insert_default();
    let forwarding = &mut options.profile.get_or_insert_default().forwarding;
    // The other styles put the original caller into From, and a project can make up any caller.
    if *forwarding != Some(ForwardingStyle::Off) {
        *forwarding = Some(ForwardingStyle::DisplayName);
    }
    trunk
}

/// The numbers that a call shows if it has none of its own. Without any, not even an emergency call could go out.
fn caller_ids(reserved: &[PhoneNumber]) -> Vec<PhoneNumber> {
    let mut numbers = Vec::with_capacity(reserved.len());
    numbers.extend(reserved.iter().filter_map(first_number));
    if !numbers.is_empty() {
        return numbers;
    }
    // Prefixes are the last resort, because the length of their numbers is a guess.
    reserved
        .iter()
        .filter_map(NumberBlock::of)
        .filter_map(|block| {
            Some(PhoneNumber::first_with_prefix(
                block.stems().first()?.digits(),
            ))
        })
        .collect()
}

/// A number itself, or the first one of a range. A prefix has none.
fn first_number(entry: &PhoneNumber) -> Option<PhoneNumber> {
    let Some(block) = NumberBlock::of(entry) else {
        return Some(entry.clone());
    };
    let stem = block.stems().first()?;
    let length = stem.length()?;
    Some(PhoneNumber::new(&format!("+{:0<length$}", stem.digits())))
}
