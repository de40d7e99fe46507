//! Lists as in LiveKit's API: ordered by ascending ID, beginning after `after_id`. The page's `limit`
//! is ignored, as in LiveKit's server.

use std::sync::Arc;

use tandem_catalog::{NamedKind, Object, ProjectCatalog, Property};
use tandem_model::{
    DispatchRule, InboundTrunk, NumberBlock, OutboundTrunk, PhoneNumber, TrunkId, normalize,
};
use tandem_wire::livekit::Pagination;

/// A filter with more numbers or trunks reads all objects instead, because each value may find the same ones again.
const MAX_LOOKUPS: usize = 16;

/// Whether an object comes after the page's `after_id`.
pub(crate) fn is_after_cursor(page: Option<&Pagination>, id: &str) -> bool {
    page.is_none_or(|page| id > page.after_id.as_str())
}

/// The inbound trunks that a list with these filters may have, by ascending ID.
pub(crate) fn inbound_candidates(
    catalog: &ProjectCatalog,
    ids: &[String],
    numbers: &[String],
) -> Vec<Arc<InboundTrunk>> {
    let numbers = numbers_to_look_up(numbers);
    let lent = catalog.lent_inbound_trunks().cloned();
    let mut found: Vec<_> = if !ids.is_empty() {
        trunk_ids(ids)
            .filter_map(|id| catalog.inbound_trunk(&id))
            .cloned()
            .collect()
    } else if !numbers.is_empty() {
        let general = catalog
            .objects_with(Property::AcceptsUnlisted)
            .filter_map(|trunk| catalog.inbound_trunk(&trunk_id(&trunk)?));
        let listing = numbers
            .iter()
            .flat_map(|number| catalog.inbound_trunks_of_number(number));
        listing.chain(general).cloned().chain(lent).collect()
    } else {
        catalog.inbound_trunks().cloned().chain(lent).collect()
    };
    found.sort_by(|one, other| one.id.cmp(&other.id));
    found.dedup_by(|one, other| one.id == other.id);
    found
}

/// Like [`inbound_candidates`].
pub(crate) fn outbound_candidates(
    catalog: &ProjectCatalog,
    ids: &[String],
    numbers: &[String],
) -> Vec<Arc<OutboundTrunk>> {
    let numbers = numbers_to_look_up(numbers);
    let lent = catalog.lent_trunks().cloned();
    let mut found: Vec<_> = if !ids.is_empty() {
        trunk_ids(ids)
            .filter(|id| !catalog.is_lent_indirectly(id))
            .filter_map(|id| catalog.outbound_trunk(&id))
            .cloned()
            .collect()
    } else if !numbers.is_empty() {
        let general = catalog
            .objects_with(Property::ShowsAnyNumber)
            .filter_map(|trunk| catalog.outbound_trunk(&trunk_id(&trunk)?));
        let listing = numbers
            .iter()
            .flat_map(|number| catalog.outbound_trunks_of_number(number));
        listing.chain(general).cloned().chain(lent).collect()
    } else {
        catalog.outbound_trunks().cloned().chain(lent).collect()
    };
    found.sort_by(|one, other| one.id.cmp(&other.id));
    found.dedup_by(|one, other| one.id == other.id);
    found
}

/// Like [`inbound_candidates`].
pub(crate) fn rule_candidates(
    catalog: &ProjectCatalog,
    ids: &[String],
    trunks: &[String],
) -> Vec<Arc<DispatchRule>> {
    let mut found: Vec<_> = if !ids.is_empty() {
        ids.iter()
            .filter_map(|id| catalog.with_id(NamedKind::DispatchRule, id)?.into_rule())
            .collect()
    } else if (1..=MAX_LOOKUPS).contains(&trunks.len()) {
        let general = catalog.rules_with(Property::ForAllTrunks).cloned();
        let users = trunks.iter().flat_map(|trunk| catalog.users_of(trunk));
        users.filter_map(Object::into_rule).chain(general).collect()
    } else {
        catalog.dispatch_rules().cloned().collect()
    };
    found.sort_by(|one, other| one.id.cmp(&other.id));
    found.dedup_by(|one, other| one.id == other.id);
    found
}

/// Empty if they are too many to look up.
fn numbers_to_look_up(texts: &[String]) -> Vec<PhoneNumber> {
    let few = texts.iter().filter(|_| texts.len() <= MAX_LOOKUPS);
    few.map(|text| PhoneNumber::new(text)).collect()
}

fn trunk_ids(texts: &[String]) -> impl Iterator<Item = TrunkId> {
    texts.iter().filter_map(|text| TrunkId::try_new(text).ok())
}

fn trunk_id(trunk: &Object) -> Option<TrunkId> {
    TrunkId::try_new(trunk.id().as_str()).ok()
}

/// Whether a list of IDs contains this one; an empty list stands for all.
pub(crate) fn matches_ids(ids: &[String], id: &str) -> bool {
    ids.is_empty() || ids.iter().any(|other| other == id)
}

/// Whether two lists have a number in common; an empty list stands for all numbers.
pub(crate) fn numbers_overlap<'a>(
    filter: &[String],
    stored: impl Iterator<Item = &'a str>,
) -> bool {
    let mut stored = stored.peekable();
    if filter.is_empty() || stored.peek().is_none() {
        return true;
    }
    let mut stored = stored.map(normalize);
    stored.any(|number| filter.iter().any(|filter| normalize(filter) == number))
}

/// Whether a prefix or a range of an inbound trunk has one of the filter's numbers.
pub(crate) fn is_in_block(filter: &[String], stored: &[PhoneNumber]) -> bool {
    let mut blocks = stored.iter().filter_map(NumberBlock::of);
    blocks.any(|block| {
        filter
            .iter()
            .any(|number| block.contains(&normalize(number)))
    })
}
