//! Lists the numbers of a project, each with its trunks and with the rules that can take its calls.
//!
//! The matcher answers for one call, and its index has only hashes, so it cannot list the rules for all callers and PINs.
//! The directory sorts the catalog's rules in the matcher's order. `tests/dispatch/naive.rs` checks that both agree.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    ACCOUNTS_TRUNK, DispatchRule, InboundTrunk, NumberBlock, PhoneNumber, StemForm, TrunkId,
};

use crate::candidate::precedence;
use crate::formats::NormalizedNumbers;
use crate::options::takes_calls;
use crate::{BuiltInRule, CallsWithoutTrunk, Matcher, Refusal, Routing};

/// Stands for all numbers that have no entry of their own.
pub const ANY_NUMBER: &str = "*";
/// A source that only a trunk for all sources admits.
const UNLISTED_SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::BROADCAST);

/// Rules by the called number that they list, or under [`ANY_NUMBER`].
type RulesByNumber<'a> = HashMap<String, Vec<&'a DispatchRule>>;

/// The numbers of one catalog. Making it takes time in proportion to the catalog.
pub struct NumberDirectory<'a> {
    catalog: &'a ProjectCatalog,
    matcher: &'a Matcher,
    /// Each number and block that the project names, with the trunks that list it in that form.
    numbers: BTreeMap<String, Vec<&'a InboundTrunk>>,
    /// The trunks with blocks, by the keys of their stems.
    blocks: HashMap<String, Vec<&'a InboundTrunk>>,
    stem_forms: BTreeSet<StemForm>,
    /// By the id of a trunk. The empty id has the rules for all trunks.
    rules: HashMap<&'a str, RulesByNumber<'a>>,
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
    /// Collects the numbers of own and lent trunks, of rules and of accounts, and the reserved ones.
    #[must_use]
    pub fn new(routing: &'a Routing) -> Self {
        let catalog = routing.catalog();
        let mut directory = Self {
            catalog,
            matcher: routing.matcher(),
            numbers: BTreeMap::new(),
            blocks: HashMap::new(),
            stem_forms: BTreeSet::new(),
            rules: HashMap::new(),
        };
        for trunk in catalog
            .inbound_trunks()
            .chain(catalog.lent_inbound_trunks())
        {
            directory.add_trunk(trunk);
        }
        for rule in catalog.dispatch_rules().filter(|rule| takes_calls(rule)) {
            directory.add_rule(rule);
        }
        let reserved = catalog
            .project()
            .into_iter()
            .flat_map(|project| &project.spec.numbers);
        let of_accounts = catalog
            .accounts()
            .iter()
            .filter_map(|account| account.spec.number.as_ref());
        for number in reserved.chain(of_accounts) {
            directory.numbers.entry(spelling(number)).or_default();
        }
        directory
    }

    fn add_trunk(&mut self, trunk: &'a InboundTrunk) {
        let spec = &trunk.spec;
        if spec.options.as_ref().is_some_and(|options| options.is_idle) {
            return;
        }
        for number in spellings(&spec.numbers) {
            self.numbers.entry(number).or_default().push(trunk);
        }
        for block in spec.numbers.iter().filter_map(NumberBlock::of) {
            for stem in block.stems() {
                self.stem_forms.insert(stem.form());
                self.blocks.entry(stem.key()).or_default().push(trunk);
            }
        }
    }

    fn add_rule(&mut self, rule: &'a DispatchRule) {
        let scope = &rule.spec.scope;
        let trunks: BTreeSet<_> = scope
            .trunk_ids
            .iter()
            .map(TrunkId::as_str)
            .chain(scope.trunk_ids.is_empty().then_some(""))
            .collect();
        for number in spellings(&scope.numbers) {
            for &trunk in &trunks {
                let rules = self.rules.entry(trunk).or_default();
                rules.entry(number.clone()).or_default().push(rule);
            }
            self.numbers.entry(number).or_default();
        }
    }

    /// Normalised numbers, blocks as they were written, and [`ANY_NUMBER`], in ascending order.
    pub fn numbers(&self) -> impl Iterator<Item = &str> {
        self.numbers.keys().map(String::as_str)
    }

    /// The most rules for any number that one trunk has. The time for each entry grows with them.
    #[must_use]
    pub fn general_rule_count(&self) -> usize {
        self.rules
            .keys()
            .map(|trunk| self.listing(trunk, ANY_NUMBER).len())
            .max()
            .unwrap_or(0)
    }

    /// The trunks that have an entry for one of [`Self::numbers`]; see [`NumberEntry::trunk_id`].
    #[must_use]
    pub fn trunk_ids(&self, number: &str) -> BTreeSet<&'a str> {
        let mut trunks: BTreeSet<&'a str> = self
            .trunks_of(number)
            .map(|trunk| trunk.id.as_str())
            .collect();
        if !self.listing(ACCOUNTS_TRUNK, number).is_empty() {
            trunks.insert(ACCOUNTS_TRUNK);
        }
        if trunks.is_empty() && self.expects_calls(number) {
            trunks.insert("");
        }
        trunks
    }

    /// The trunks that list a number, those with a block that has it, and those for any number.
    fn trunks_of(&self, number: &str) -> impl Iterator<Item = &'a InboundTrunk> {
        let in_blocks = self
            .stem_forms
            .iter()
            .filter_map(move |form| self.blocks.get(&form.key_of(number)?));
        let listing = self.numbers.get(number).into_iter().flatten();
        let is_listed = listing.clone().next().is_some();
        // The entry of a wider trunk already says where a number goes that is only named by another trunk.
        let wider = in_blocks
            .chain(self.numbers.get(ANY_NUMBER))
            .flatten()
            .filter(move |trunk| !is_listed || self.has_own_rule(trunk.id.as_str(), number));
        listing
            .chain(wider)
            .copied()
            .filter(move |trunk| self.gets_calls(trunk, number))
    }

    fn has_own_rule(&self, trunk: &str, number: &str) -> bool {
        !self.listing(trunk, number).is_empty()
            || !self.listing("", number).is_empty()
            || self.has_account(number)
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
            return self.admits_without_trunk() && !self.listing("", number).is_empty();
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
        let mut rules = [
            self.listing(trunk, number),
            self.listing(trunk, ANY_NUMBER),
            self.listing("", number),
            self.listing("", ANY_NUMBER),
        ]
        .concat();
        rules.sort_by(|one, other| precedence(one, other));
        rules.dedup_by(|one, other| one.id == other.id);
        rules
    }

    /// The rules that list exactly this trunk and this number.
    fn listing(&self, trunk: &str, number: &str) -> &[&'a DispatchRule] {
        self.rules
            .get(trunk)
            .and_then(|rules| rules.get(number))
            .map(Vec::as_slice)
            .unwrap_or_default()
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

fn spellings(numbers: &[PhoneNumber]) -> BTreeSet<String> {
    numbers
        .iter()
        .map(spelling)
        .chain(numbers.is_empty().then(|| ANY_NUMBER.to_owned()))
        .collect()
}

fn spelling(number: &PhoneNumber) -> String {
    match NumberBlock::of(number) {
        Some(_) => number.as_str().to_owned(),
        None => number.normalized().into_owned(),
    }
}
