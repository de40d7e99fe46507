//! Lists the numbers of a project, each with its trunks and with the rules that can take its calls.
//!
//! The matcher answers for one call, and its index has only hashes, so it cannot list the rules for all callers and PINs.
//! The directory sorts the catalog's rules in the matcher's order. `tests/dispatch/naive.rs` checks that both agree.

mod index;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use tandem_catalog::{ObjectId, ProjectCatalog};
use tandem_model::{ACCOUNTS_TRUNK, DispatchRule, InboundTrunk, NumberBlock, PhoneNumber, TrunkId};

pub use self::index::{ANY_NUMBER, NumberIndex};
use self::index::{Owner, spelling};
use crate::candidate::{precedence, standing};
use crate::formats::NormalizedNumbers;
use crate::{BuiltInRule, CallsWithoutTrunk, Matcher, Refusal, Routing};

/// A source that only a trunk for all sources admits.
const UNLISTED_SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::BROADCAST);
/// For a trunk with at least one in so many numbers, reading the index in order is faster than sorting the trunk's own.
const LARGE_TRUNK_SHARE: usize = 8;

/// The numbers of one catalog.
pub struct NumberDirectory<'a> {
    catalog: &'a ProjectCatalog,
    matcher: &'a Matcher,
    index: &'a NumberIndex,
}

/// The calls to one number through one trunk.
pub struct NumberEntry<'a> {
    /// Empty without a trunk, and [`ACCOUNTS_TRUNK`] for the calls of the project's phones.
    pub trunk_id: &'a str,
    /// In the order in which they are tried. Rules that lose every call to a rule for all callers are left out.
    pub rules: Vec<&'a DispatchRule>,
    /// The verdict on a call that none of them takes. `None` if the last rule takes all remaining calls.
    pub refusal: Option<Refusal>,
}

impl<'a> NumberDirectory<'a> {
    /// `index` must have followed the catalog of `routing`.
    #[must_use]
    pub fn new(routing: &'a Routing, index: &'a NumberIndex) -> Self {
        Self {
            catalog: routing.catalog(),
            matcher: routing.matcher(),
            index,
        }
    }

    /// Normalised numbers, blocks as they were written, and [`ANY_NUMBER`], in ascending order from `first` on.
    ///
    /// `search` is a normalised number or a part of one. It selects the numbers with its digits, and the blocks that have it.
    /// With a `trunk_id`, numbers for which [`Self::trunk_ids`] lacks that trunk may be left out. Empty texts select all.
    #[must_use]
    pub fn numbers(
        &self,
        search: &'a str,
        trunk_id: &str,
        first: &'a str,
    ) -> Box<dyn Iterator<Item = Arc<str>> + 'a> {
        if search.is_empty()
            && let Some(mut few) = self.few_numbers(trunk_id, first)
        {
            return Box::new(few.split_off(first).into_iter());
        }
        Box::new(self.index.numbers.found_by(search, first).map(Arc::from))
    }

    /// Includes the numbers from `first` on that have an entry for a trunk; `None` if these may be a large share of all.
    fn few_numbers(&self, trunk_id: &str, first: &str) -> Option<BTreeSet<Arc<str>>> {
        let max = self.index.numbers.count() / LARGE_TRUNK_SHARE;
        let few: Vec<_> = if trunk_id == ACCOUNTS_TRUNK {
            let keys = self.index.rules.keys_from((trunk_id.into(), first.into()));
            keys.take_while(|(trunk, _)| &**trunk == trunk_id)
                .map(|(_, number)| Arc::clone(number))
                .take(max + 1)
                .collect()
        } else {
            let id = TrunkId::try_new(trunk_id).ok()?;
            let Some(trunk) = self.catalog.inbound_trunk(&id) else {
                return Some(BTreeSet::new());
            };
            let listed = Some(&trunk.spec.numbers).filter(|all| (1..=max).contains(&all.len()))?;
            let in_blocks = listed
                .iter()
                .filter_map(NumberBlock::of)
                .flat_map(|block| block.stems().to_vec())
                .map(|stem| format!("+{}", stem.digits()))
                .flat_map(|prefix| self.index.numbers.starting_with(&prefix, first));
            let all = listed.iter().map(spelling).chain(in_blocks.map(Arc::from));
            all.take(max + 1).collect()
        };
        (few.len() <= max).then(|| few.into_iter().collect())
    }

    /// The trunks that have an entry for one of [`Self::numbers`]; see [`NumberEntry::trunk_id`].
    #[must_use]
    pub fn trunk_ids(&self, number: &str) -> BTreeSet<&'a str> {
        let mut trunks: BTreeSet<&'a str> = self
            .trunks_of(number)
            .map(|trunk| trunk.id.as_str())
            .collect();
        if self.has_rule(ACCOUNTS_TRUNK, number) {
            trunks.insert(ACCOUNTS_TRUNK);
        }
        if trunks.is_empty() && self.expects_calls(number) {
            trunks.insert("");
        }
        trunks
    }

    /// Whether another trunk lists a number or block in the same form, so that the source of a call may choose between them.
    #[must_use]
    pub fn has_several_trunks(&self, number: &str) -> bool {
        self.trunks_listing(number).nth(1).is_some()
    }

    /// The trunks that list a number, those with a block that has it, and those for any number.
    fn trunks_of(&self, number: &str) -> impl Iterator<Item = &'a InboundTrunk> {
        let is_listed = self.trunks_listing(number).next().is_some();
        // The entry of a wider trunk already says where a number goes that is only named by another trunk.
        let wider = self
            .index
            .numbers
            .blocks_with(number)
            .into_iter()
            .chain([ANY_NUMBER])
            .flat_map(|entry| self.trunks_listing(entry))
            .filter(move |trunk| !is_listed || self.has_own_rule(trunk.id.as_str(), number));
        self.trunks_listing(number)
            .chain(wider)
            .filter(move |trunk| self.gets_calls(trunk, number))
    }

    /// The trunks that list a number or block in exactly this form.
    fn trunks_listing(&self, entry: &str) -> impl Iterator<Item = &'a InboundTrunk> + use<'a> {
        let catalog = self.catalog;
        self.index.numbers.owners(entry).map_while(move |owner| {
            let Owner::Object(ObjectId::InboundTrunk(id)) = owner else {
                return None;
            };
            catalog.inbound_trunk(id).map(Arc::as_ref)
        })
    }

    fn has_own_rule(&self, trunk: &str, number: &str) -> bool {
        self.has_rule(trunk, number) || self.has_rule("", number) || self.has_account(number)
    }

    fn has_rule(&self, trunk: &str, number: &str) -> bool {
        self.listing(trunk, number).next().is_some()
    }

    fn has_account(&self, number: &str) -> bool {
        self.catalog.accounts().by_number(number).is_some()
    }

    /// Asks the matcher whether another trunk takes the calls from all sources of this one, as a lent trunk may.
    fn gets_calls(&self, trunk: &InboundTrunk, number: &str) -> bool {
        let spec = &trunk.spec;
        let has_patterns = spec
            .options
            .as_ref()
            .is_some_and(|options| !options.allowed_callers.is_empty());
        // No single call stands for a pattern of callers, or for many numbers.
        if has_patterns
            || number == ANY_NUMBER
            || NumberBlock::of(&PhoneNumber::new(number)).is_some()
        {
            return true;
        }
        let call = NormalizedNumbers {
            caller: spec
                .allowed_numbers
                .first()
                .map(PhoneNumber::normalized)
                .unwrap_or_default(),
            called: number.into(),
            is_private: false,
        };
        spec.allowed_addresses
            .iter()
            .flat_map(|allowed| [allowed.network().network(), allowed.network().broadcast()])
            .chain(spec.allowed_addresses.is_empty().then_some(UNLISTED_SOURCE))
            .any(|source| {
                let chosen = self.matcher.trunk_of(&call, source).ok().flatten();
                // A trunk for some callers leaves the other callers to this one.
                chosen.is_none_or(|chosen| {
                    chosen.id == trunk.id || !chosen.spec.allowed_numbers.is_empty()
                })
            })
    }

    /// Whether a number that no trunk accepts deserves an entry. The extensions of phones need no trunk.
    fn expects_calls(&self, number: &str) -> bool {
        if number == ANY_NUMBER {
            return self.admits_without_trunk() && self.has_rule("", number);
        }
        !(self.has_account(number) && PhoneNumber::new(number).is_extension())
    }

    fn admits_without_trunk(&self) -> bool {
        self.matcher.calls_without_trunk() != CallsWithoutTrunk::Refuse
    }

    /// The entry for one of [`Self::trunk_ids`].
    #[must_use]
    pub fn entry(&self, trunk_id: &'a str, number: &str) -> NumberEntry<'a> {
        let has_trunk = !trunk_id.is_empty();
        let mut rules = if has_trunk || self.admits_without_trunk() {
            reachable(self.candidates(trunk_id, number))
        } else {
            Vec::new()
        };
        let mut refusal = last_refusal(&rules, has_trunk);
        if refusal == Some(Refusal::NoRule) && self.has_account(number) {
            rules.push(Arc::as_ref(BuiltInRule::Account.rule()));
            refusal = None;
        }
        NumberEntry {
            trunk_id,
            rules,
            refusal,
        }
    }

    /// All rules for a trunk and a number, best first.
    fn candidates(&self, trunk: &str, number: &str) -> Vec<&'a DispatchRule> {
        let mut blocks = Vec::from_iter(self.index.numbers.blocks_with(number));
        blocks.sort_by_cached_key(|block| {
            Reverse(
                NumberBlock::of(&PhoneNumber::new(block)).and_then(|block| block.form_with(number)),
            )
        });
        let mut rules = Vec::new();
        for (width, entry) in [number].into_iter().chain(blocks).enumerate() {
            let listing = self.listing(trunk, entry).chain(self.listing("", entry));
            rules.extend(listing.map(|rule| (width, rule)));
        }
        let general = self
            .listing(trunk, ANY_NUMBER)
            .chain(self.listing("", ANY_NUMBER));
        rules.extend(general.map(|rule| (0, rule)));
        rules.sort_by(|(width, one), (other_width, other)| {
            (standing(one), width)
                .cmp(&(standing(other), other_width))
                .then_with(|| precedence(one, other))
        });
        let mut seen = BTreeSet::new();
        rules
            .into_iter()
            .map(|(_, rule)| rule)
            .filter(|rule| seen.insert(&rule.id))
            .collect()
    }

    /// The rules that list exactly this trunk and this number.
    fn listing(
        &self,
        trunk: &str,
        number: &str,
    ) -> impl Iterator<Item = &'a DispatchRule> + use<'a> {
        let catalog = self.catalog;
        self.index
            .rules
            .get((trunk.into(), number.into()))
            .filter_map(move |id| catalog.dispatch_rule(id).map(Arc::as_ref))
    }
}

/// Ends sorted rules at the first one that takes every call.
fn reachable(mut rules: Vec<&DispatchRule>) -> Vec<&DispatchRule> {
    let Some(index) = rules.iter().position(|rule| takes_every_call(rule)) else {
        return rules;
    };
    let outranked = rules.split_off(index + 1);
    // Once a rule has asked for a PIN, the caller can dial that of any rule.
    if rules.iter().any(|rule| rule.spec.pin.is_some()) {
        rules.splice(
            index..index,
            outranked.into_iter().filter(|rule| rule.spec.pin.is_some()),
        );
    }
    rules
}

fn takes_every_call(rule: &DispatchRule) -> bool {
    rule.spec.pin.is_none() && !rule.spec.selects_callers()
}

/// The verdict on a caller whom none of the rules names, and who knows no PIN.
fn last_refusal(rules: &[&DispatchRule], has_trunk: bool) -> Option<Refusal> {
    if rules.last().is_some_and(|rule| takes_every_call(rule)) {
        return None;
    }
    if rules.iter().any(|rule| !rule.spec.selects_callers()) {
        return Some(Refusal::WrongPin);
    }
    let allow_lists = rules
        .iter()
        .filter(|rule| rule.spec.scope.inbound_numbers.is_empty())
        .find_map(|rule| rule.spec.options.as_deref());
    Some(match allow_lists {
        Some(lists) if lists.allowed_addresses.is_empty() => Refusal::CallerNotAllowed,
        Some(_) => Refusal::SourceNotAllowed,
        None if has_trunk => Refusal::NoRule,
        None => Refusal::NoTrunk,
    })
}
