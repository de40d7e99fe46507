//! Gives the lists of inbound trunks and rules the form in which they are stored, and compared with calls.
//!
//! Numbers are stored in E.164 where the trunks tell their country. An emptied list has the entry `none`, except for the
//! called numbers: their object becomes *idle*.

use tandem_model::list_entry::{WITHHELD, is_anonymous};
use tandem_model::{
    AllowedAddress, AllowedDestinations, DispatchRuleSpec, InboundTrunk, InboundTrunkSpec,
    NumberBlock, PhoneNumber, ReceivedFormat, RuleDirection, TrunkOptionsUpdate, missing_numbers,
};

use crate::list_change::{change_filter, drop_needless_none};
use crate::numbers::shared_prefix;
use crate::{ClusterCatalog, Envelope, Event, ListChange, Object, ProjectCatalog};

/// The most trunks from which a rule for all trunks takes its country, so that the time of a write does not grow with the catalog.
const MAX_SAMPLED_TRUNKS: usize = 256;
/// A trunk with more numbers is only searched through the index, which has no prefixes and ranges.
const MAX_SCANNED_NUMBERS: usize = 64;

pub(crate) fn normalize_trunk(spec: &mut InboundTrunkSpec) {
    let format = ReceivedFormat::of(spec.options.as_deref());
    format.rewrite(&mut spec.numbers);
    rewrite_callers(format, &mut spec.allowed_numbers);
    drop_needless_none(&mut spec.allowed_numbers);
    drop_needless_none(&mut spec.allowed_addresses);
    if let Some(is_idle) = take_idleness(&mut spec.numbers) {
        let update = TrunkOptionsUpdate {
            is_idle: Some(is_idle),
            ..TrunkOptionsUpdate::default()
        };
        update.apply_to(&mut spec.options);
    }
}

/// `catalog` has the rule's trunks, and is only asked if the rule has a number that may be national.
pub(crate) fn normalize_rule<'c>(
    spec: &mut DispatchRuleSpec,
    catalog: impl FnOnce() -> &'c ProjectCatalog,
) {
    drop_needless_none(&mut spec.scope.trunk_ids);
    drop_needless_none(&mut spec.scope.inbound_numbers);
    let mut entries = spec.scope.numbers.iter().chain(&spec.scope.inbound_numbers);
    let mut format = ReceivedFormat::default();
    if entries.any(PhoneNumber::may_be_national) {
        let catalog = catalog();
        format = rule_format(catalog, spec);
        let mut numbers = std::mem::take(&mut spec.scope.numbers);
        rewrite_called(catalog, spec, &mut numbers);
        spec.scope.numbers = numbers;
    }
    rewrite_callers(format, &mut spec.scope.inbound_numbers);
    if let Some(is_idle) = take_idleness(&mut spec.scope.numbers) {
        set_rule_idle(spec, is_idle);
    }
}

pub(crate) fn set_rule_idle(spec: &mut DispatchRuleSpec, is_idle: bool) {
    let mut options = spec.options.take().unwrap_or_default();
    options.is_idle = is_idle;
    spec.options = options.boxed();
}

/// Whether an object with these called numbers is idle, which then replaces `none`. An empty list does not tell.
fn take_idleness(numbers: &mut Vec<PhoneNumber>) -> Option<bool> {
    if numbers.is_empty() {
        return None;
    }
    numbers.retain(|number| !number.is_none());
    Some(numbers.is_empty())
}

/// Writes the called numbers of a rule in E.164. A rule for all trunks also takes the calls of phones, whose outside numbers
/// are compared as they were dialled, so there only the numbers of trunks change.
pub(crate) fn rewrite_called(
    catalog: &ProjectCatalog,
    spec: &DispatchRuleSpec,
    entries: &mut [PhoneNumber],
) {
    let format = rule_format(catalog, spec);
    if !spec.scope.trunk_ids.is_empty() {
        return format.rewrite(entries);
    }
    let trunks = rule_trunks(catalog, spec);
    for entry in entries {
        let Some(number) = format.entry_in_e164(entry) else {
            continue;
        };
        let accepts = |trunk: &&InboundTrunk| {
            let listed = &trunk.spec.numbers;
            listed.is_empty()
                || catalog.may_list_number(&trunk.id, &number)
                || listed
                    .iter()
                    .take(MAX_SCANNED_NUMBERS)
                    .any(|one| one.covers(number.as_str()))
        };
        if NumberBlock::of(&number).is_some() || trunks.iter().any(accepts) {
            *entry = number;
        }
    }
}

/// The matcher reads `00` as `+` in every caller, and knows a withheld number under one word.
pub(crate) fn rewrite_callers(format: ReceivedFormat<'_>, callers: &mut [PhoneNumber]) {
    format.rewrite(callers);
    let abroad = ReceivedFormat {
        international_prefix: "00",
        country: None,
    };
    for caller in callers {
        let text = caller.as_str();
        if !text.is_empty() && is_anonymous(text) {
            *caller = PhoneNumber::new(WITHHELD);
        } else if let Some(rewritten) = abroad
            .entry_in_e164(caller)
            .filter(|one| !one.is_extension())
        {
            *caller = rewritten;
        }
    }
}

/// Like [`change_filter`]. `rewrite` gives the list and the change one spelling, so that any spelling removes an entry.
pub(crate) fn change_numbers(
    list: &mut Vec<PhoneNumber>,
    change: Option<&ListChange<PhoneNumber>>,
    rewrite: impl Fn(&mut [PhoneNumber]),
) {
    let Some(mut change) = change.cloned() else {
        return;
    };
    rewrite(list);
    rewrite(&mut change.add);
    rewrite(&mut change.remove);
    change_filter(list, Some(&change));
}

/// The inbound trunks whose calls a rule may take.
pub(crate) fn rule_trunks<'a>(
    catalog: &'a ProjectCatalog,
    spec: &DispatchRuleSpec,
) -> Vec<&'a InboundTrunk> {
    let ids = &spec.scope.trunk_ids;
    if spec
        .options
        .as_ref()
        .is_some_and(|options| options.direction == RuleDirection::Outbound)
    {
        return Vec::new();
    }
    if ids.is_empty() {
        return catalog
            .inbound_trunks()
            .chain(catalog.lent_inbound_trunks())
            .take(MAX_SAMPLED_TRUNKS)
            .map(AsRef::as_ref)
            .collect();
    }
    ids.iter()
        .filter_map(|id| catalog.inbound_trunk(id))
        .map(AsRef::as_ref)
        .collect()
}

/// The international prefix and the country, as far as all trunks of a rule have the same.
pub(crate) fn rule_format<'a>(
    catalog: &'a ProjectCatalog,
    spec: &DispatchRuleSpec,
) -> ReceivedFormat<'a> {
    let mut countries = rule_trunks(catalog, spec)
        .into_iter()
        .map(|trunk| ReceivedFormat::of(trunk.spec.options.as_deref()).country);
    let first = countries.next().flatten();
    ReceivedFormat {
        international_prefix: shared_prefix(
            spec.scope
                .trunk_ids
                .iter()
                .map(|id| catalog.trunk_prefix(id)),
        ),
        country: first.filter(|_| countries.all(|country| country == first)),
    }
}

/// Whether an envelope adds an entry that release 0.4.0 cannot read, or with which it would match no call. It reads `none`
/// among callers and trunks as a name, so such a list stays closed there.
#[must_use]
pub fn has_new_list_entries(before: &ClusterCatalog, envelope: &Envelope) -> bool {
    envelope.events.iter().any(|event| {
        let (project, event) = if let Event::InProject(project, inner) = event {
            (*project, &**inner)
        } else {
            (envelope.actor.project, event)
        };
        if let Event::ApiKey(change) = event {
            return change
                .key()
                .spec
                .limits
                .usage
                .destinations
                .has_none_or_range();
        }
        event.object().is_some_and(|object| {
            let stored = before
                .of_project(project)
                .and_then(|own| own.object(&object.id()));
            let former = stored
                .as_ref()
                .map(lists_without_blocks)
                .unwrap_or_default();
            is_unreadable(&object)
                || std::iter::zip(lists_without_blocks(&object), former).any(|(list, former)| {
                    missing_numbers(list, former)
                        .into_iter()
                        .any(|entry| NumberBlock::of(entry).is_some())
                })
        })
    })
}

/// The lists in which release 0.4.0 has no prefixes and ranges.
fn lists_without_blocks(object: &Object) -> [&[PhoneNumber]; 2] {
    match object {
        Object::InboundTrunk(trunk) => [&trunk.spec.allowed_numbers, &[]],
        Object::DispatchRule(rule) => [&rule.spec.scope.inbound_numbers, &rule.spec.scope.numbers],
        Object::OutboundTrunk(_)
        | Object::RouteSet(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_)
        | Object::Account(_) => [&[], &[]],
    }
}

fn is_unreadable(object: &Object) -> bool {
    let (addresses, destinations) = match object {
        Object::InboundTrunk(trunk) => (
            &trunk.spec.allowed_addresses[..],
            trunk
                .spec
                .options
                .as_ref()
                .map(|options| &options.limits.destinations),
        ),
        Object::OutboundTrunk(trunk) => (
            &[][..],
            trunk
                .spec
                .options
                .as_ref()
                .map(|options| &options.limits.destinations),
        ),
        Object::DispatchRule(rule) => (
            rule.spec
                .options
                .as_ref()
                .map_or(&[][..], |options| &options.allowed_addresses),
            None,
        ),
        Object::Account(account) => {
            let options = account.spec.options();
            (
                &options.allowed_addresses[..],
                Some(&options.allowed_destinations),
            )
        }
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) => return false,
    };
    addresses.iter().any(AllowedAddress::is_none)
        || destinations.is_some_and(AllowedDestinations::has_none_or_range)
}
