//! Matches an inbound call in two steps: first its trunk, then the best dispatch rule.
//!
//! Both are looked up by hashes of the caller and the called number, once for each *shape*: each combination of exact
//! number and wildcard.
//!
//! The trunk index has one *entry* for each pair of numbers that a trunk serves. An entry also caches the trunk's rules
//! if they are few, so a change of a rule rebuilds entries (see `trunk_entry.rs`). A trunk may also list a *block* of
//! called numbers: a prefix or a range. A block is indexed by its *stems*, the leading digits that its numbers share.
//!
//! Start at `decide`. Calls from accounts take another path, in `matcher/dial_plan.rs`.

mod dial_plan;
mod lent;
mod reading;
mod rule_search;

use std::net::IpAddr;
use std::sync::Arc;

use tandem_catalog::{Event, ProjectCatalog};
use tandem_model::{
    CallScope, Combinations, DispatchRule, InboundTrunk, InboundTrunkSpec, Revision, TrunkId,
};

use crate::candidate::Found;
use crate::considered::Recorder;
use crate::formats::{Formats, NormalizedNumbers, NumberHeaders, next_count};
use crate::key::{Hasher, Key, Numbers, Shape, Shapes};
use crate::listed_networks::ListedNetworks;
use crate::map::Map;
use crate::options::{Caller, takes_calls};
use crate::rule_set::RuleSet;
use crate::rules::Rules;
use crate::stem_forms::StemForms;
use crate::trie::Trie;
use crate::trunk_entry::{EntryBase, TrunkEntry, TrunkFilter, TrunkMatch};
use crate::trunk_index::TrunkIndex;
use crate::trunkless::WithoutTrunk;
use crate::{
    Attempt, CallsWithoutTrunk, Considered, Decision, Match, Outcome, PinInput, Refusal, Verdict,
};

pub use reading::CallNumbers;

/// An indexed view of the catalog. Cloning it is cheap: clones share the index.
#[derive(Clone)]
pub struct Matcher {
    revision: Revision,
    hasher: Arc<Hasher>,
    trunks: Trie<Arc<TrunkFilter>>,
    /// The entries of trunks, by called number and caller. Trunks with the same pair of numbers admit different
    /// sources.
    trunk_index: TrunkIndex,
    trunk_shapes: Shapes,
    /// These entries cache no rules.
    lent_trunks: Vec<TrunkEntry<0>>,
    /// For each called number, how many of its trunks have `allowed_numbers`.
    restricted: Map<u32>,
    formats: Formats,
    number_headers: NumberHeaders,
    /// Of the called numbers of trunks.
    stem_forms: StemForms,
    /// Of the called numbers of rules.
    rule_stem_forms: StemForms,
    /// Of the callers of trunks and rules.
    caller_stem_forms: StemForms,
    listed: ListedNetworks,
    rules: Rules,
    /// For the accounts, the countries of their trunks, and the reserved numbers.
    catalog: ProjectCatalog,
    calls_without_trunk: CallsWithoutTrunk,
}

impl Default for Matcher {
    fn default() -> Self {
        Self::new()
    }
}

impl Matcher {
    /// A matcher for an empty catalog.
    #[must_use]
    pub fn new() -> Self {
        Self {
            revision: Revision::ZERO,
            hasher: Arc::new(Hasher::new()),
            trunks: Trie::default(),
            trunk_index: TrunkIndex::default(),
            trunk_shapes: Shapes::default(),
            lent_trunks: Vec::new(),
            restricted: Map::default(),
            formats: Formats::default(),
            number_headers: NumberHeaders::default(),
            stem_forms: StemForms::default(),
            rule_stem_forms: StemForms::default(),
            caller_stem_forms: StemForms::default(),
            listed: ListedNetworks::default(),
            rules: Rules::default(),
            catalog: ProjectCatalog::default(),
            calls_without_trunk: CallsWithoutTrunk::default(),
        }
    }

    /// Sets whether calls without a trunk may enter; by default they are refused.
    #[must_use]
    pub fn with_calls_without_trunk(mut self, setting: CallsWithoutTrunk) -> Self {
        self.calls_without_trunk = setting;
        self
    }

    /// Which calls may enter without a trunk.
    #[must_use]
    pub fn calls_without_trunk(&self) -> CallsWithoutTrunk {
        self.calls_without_trunk
    }

    /// Indexes a whole catalog.
    #[must_use]
    pub fn from_catalog(catalog: &ProjectCatalog) -> Self {
        let mut matcher = Self::new();
        // Rules first: then each trunk's entries are made only once.
        for rule in catalog.dispatch_rules() {
            matcher.put_rule(rule);
        }
        for trunk in catalog.inbound_trunks() {
            matcher.put_trunk(trunk);
        }
        matcher.share_catalog(catalog);
        matcher.revision = catalog.revision();
        matcher
    }

    /// Updates the index with the events of one revision of the catalog, and adopts that revision.
    /// [`Self::share_catalog`] must follow. Events of the vault are ignored here, because their effect can only be
    /// read from the catalog: for those, pass the result of [`ProjectCatalog::inbound_changes_to`] instead.
    pub fn apply(&mut self, revision: Revision, events: &[Event]) {
        for event in events {
            match event {
                Event::InboundTrunkCreated(trunk) | Event::InboundTrunkUpdated(trunk) => {
                    self.put_trunk(trunk)
                }
                Event::InboundTrunkDeleted(id) => self.take_trunk(id),
                Event::DispatchRuleCreated(rule) | Event::DispatchRuleUpdated(rule) => {
                    self.put_rule(rule)
                }
                Event::DispatchRuleDeleted(id) => self.take_rule(id.as_str()),
                Event::OutboundTrunkCreated(_)
                | Event::OutboundTrunkUpdated(_)
                | Event::OutboundTrunkDeleted(_)
                | Event::RouteSetCreated(_)
                | Event::RouteSetUpdated(_)
                | Event::RouteSetDeleted(_)
                | Event::CountryRouteSet(_)
                | Event::CountryRouteDeleted(_)
                | Event::Trust(_)
                | Event::WebhookCreated(_)
                | Event::WebhookUpdated(_)
                | Event::WebhookDeleted(_)
                | Event::Joining(_)
                | Event::Vault(_)
                | Event::AccountCreated(_)
                | Event::AccountUpdated(_)
                | Event::AccountDeleted(_)
                | Event::Audited(_)
                | Event::TokensRevoked(_)
                | Event::HistoryCompacted(_)
                | Event::Guard(_)
                | Event::Project(_)
                | Event::InProject(..)
                | Event::ApiKey(_)
                | Event::PolicyTestsSet(_)
                | Event::WebhookKeySet(_) => {}
            }
        }
        self.revision = revision;
    }

    pub(crate) fn catalog(&self) -> &ProjectCatalog {
        &self.catalog
    }

    /// The catalog revision of the index.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The number of inbound trunks and of rules.
    #[must_use]
    pub fn len(&self) -> (usize, usize) {
        (self.trunks.len(), self.rules.len())
    }

    /// Whether any trunk has this address in its `allowed_addresses`, other than by a prefix of length 0.
    #[must_use]
    pub fn lists_source(&self, source: IpAddr) -> bool {
        self.listed.contains(source)
    }

    pub(crate) fn listed_networks(&self) -> &ListedNetworks {
        &self.listed
    }

    /// Decides a call.
    #[must_use]
    pub fn evaluate(&self, attempt: &Attempt<'_>) -> Match<'_> {
        self.decide(attempt, &mut ())
    }

    /// Decides a call, and lists the candidates.
    #[must_use]
    pub fn explain(&self, attempt: &Attempt<'_>) -> (Match<'_>, Considered) {
        let mut considered = Considered::default();
        let decision = self.decide(attempt, &mut considered);
        (decision, considered)
    }

    fn decide<R: Recorder>(&self, attempt: &Attempt<'_>, recorder: &mut R) -> Match<'_> {
        let numbers = self.compared_numbers(attempt);
        if let Some(account) = attempt.account {
            return self.decide_for_account(account, attempt, &numbers, recorder);
        }
        let (call, caller) = self.keys(&numbers, attempt.source);
        let (verdict, trunk) = match self.find_trunk(call, &numbers.called, caller, recorder) {
            Err(refusal) => (Verdict::Refuse(refusal), None),
            Ok(Some(trunk)) if trunk.needs_credentials(attempt.authenticated) => {
                (Verdict::Challenge, Some(trunk))
            }
            Ok(None) if !self.calls_without_trunk.admits(attempt.source) => {
                if let Some(rules) = self.rules.without_trunks().filter(|_| R::IS_RECORDING) {
                    rules.record(call, None, caller, attempt.pin, &mut WithoutTrunk(recorder));
                }
                (Verdict::Refuse(Refusal::NoTrunk), None)
            }
            Ok(trunk) => {
                let rule = self.find_rule(
                    trunk,
                    &self.rule_query(call, &numbers.called, caller, attempt.pin),
                    recorder,
                );
                let verdict = self.verdict(rule, trunk.is_some(), attempt.pin);
                (self.or_direct_inward(verdict, &numbers.called), trunk)
            }
        };
        Decision {
            verdict,
            trunk: trunk.map(TrunkMatch::trunk),
            revision: self.revision,
        }
    }

    fn keys<'n>(
        &self,
        numbers: &'n NormalizedNumbers<'_>,
        source: IpAddr,
    ) -> (Numbers, Caller<'n>) {
        let call = self
            .hasher
            .numbers(Some(&numbers.caller), Some(&numbers.called));
        (call, Caller::new(numbers, source))
    }

    /// The numbers of a call with each other key that a list may have for its caller, the narrowest first.
    fn caller_variants(&self, call: Numbers, caller: Caller<'_>) -> Vec<Numbers> {
        let variant = |key: String| self.hasher.with_caller(call, &key);
        let mut variants: Vec<_> = caller.aliases().map(variant).collect();
        variants.extend(self.caller_stem_forms.keys_of(caller.number).map(variant));
        for alias in caller.aliases() {
            variants.extend(self.caller_stem_forms.keys_of(&alias).map(variant));
        }
        variants
    }

    /// The keys under which the trunks of a call are indexed: those that name the called number, then those with a block
    /// that has it, the narrowest first, then those for any number. In each group, those that name the caller come first.
    fn trunk_keys(
        &self,
        call: Numbers,
        called: &str,
        callers: &[Numbers],
    ) -> impl Iterator<Item = Key> {
        let shapes = self.trunk_shapes;
        let keys = move |numbers: Numbers, names_called: bool| {
            shapes
                .present()
                .filter(move |shape| shape.names_called() == names_called)
                .flat_map(move |shape| {
                    let callers = if shape.names_caller() { callers } else { &[] };
                    std::iter::once(numbers)
                        .chain(
                            callers
                                .iter()
                                .map(move |other| numbers.with_caller_of(*other)),
                        )
                        .map(move |numbers| numbers.key(shape))
                })
        };
        self.called_as(call, called)
            .flat_map(move |numbers| keys(numbers, true))
            .chain(keys(call, false))
    }

    /// The hashed numbers of a call, followed by one variant for each stem that could contain the called number. In a
    /// variant, the stem replaces the called number.
    fn called_as(&self, call: Numbers, called: &str) -> impl Iterator<Item = Numbers> {
        let stems = self.stem_forms.keys_of(called);
        let in_stems = stems.map(move |stem| self.hasher.with_called(call, &stem));
        std::iter::once(call).chain(in_stems)
    }

    /// Finds the first trunk of [`Self::trunk_keys`] that admits a call. `Ok(None)` means that no trunk serves the
    /// called number, and `Err` that its trunks refuse this source or caller.
    fn find_own_trunk<R: Recorder>(
        &self,
        call: Numbers,
        called: &str,
        caller: Caller<'_>,
        recorder: &mut R,
    ) -> Result<Option<TrunkMatch<'_>>, Refusal> {
        let mut chosen = None;
        let mut is_source_refused = false;
        let mut is_caller_refused = false;
        let callers = self.caller_variants(call, caller);
        for key in self.trunk_keys(call, called, &callers) {
            let mut has_trunk = false;
            let mut is_source_known = false;
            for trunk in self.trunk_index.get(key, &self.trunks) {
                let outcome = match (trunk.rejection(caller), chosen) {
                    (Some(outcome), _) => outcome,
                    (None, None) => Outcome::Chosen,
                    (None, Some(_)) => Outcome::Outranked,
                };
                if R::IS_RECORDING {
                    recorder.trunk(&trunk.trunk().id, outcome);
                }
                has_trunk = true;
                is_source_known |= outcome != Outcome::SourceNotAllowed;
                is_caller_refused |= outcome == Outcome::CallerNotAllowed;
                chosen = chosen.or((outcome == Outcome::Chosen).then_some(trunk));
                // Only an explanation needs the trunks that are outranked.
                if chosen.is_some() && !R::IS_RECORDING {
                    return Ok(chosen);
                }
            }
            // If the trunk of this source bars the caller, the trunks of other sources do not change the reason.
            is_source_refused |= has_trunk && !is_source_known;
        }
        if chosen.is_none() && is_source_refused {
            return Err(Refusal::SourceNotAllowed);
        }
        // A trunk with `allowed_numbers` is only indexed under these callers, so the search above misses it for others.
        // Their calls must be refused, and not fall through to rules without trunks.
        let is_listed =
            |numbers: Numbers| self.restricted.get(numbers.key(Shape::Called)).is_some();
        let is_restricted =
            || self.restricted.len() > 0 && self.called_as(call, called).any(is_listed);
        if chosen.is_none() && (is_caller_refused || is_restricted()) {
            Err(Refusal::CallerNotAllowed)
        } else {
            Ok(chosen)
        }
    }

    /// Turns the result of the search for a rule into a verdict. `has_trunk` only chooses the refusal if no rule was found.
    fn verdict<'m>(
        &'m self,
        rule: Result<Option<Found<'m>>, Refusal>,
        has_trunk: bool,
        pin: PinInput,
    ) -> Verdict<&'m Arc<DispatchRule>> {
        let whole = |found| self.rules.resolve(&self.hasher, found);
        match (rule, pin) {
            (Err(refusal), _) => Verdict::Refuse(refusal),
            (Ok(Some(found)), PinInput::NotAsked) if found.has_pin => Verdict::AskPin(whole(found)),
            (Ok(Some(found)), _) => Verdict::Enter(whole(found)),
            (Ok(None), PinInput::Skipped | PinInput::Entered(_)) => {
                Verdict::Refuse(Refusal::WrongPin)
            }
            (Ok(None), PinInput::NotAsked) if has_trunk => Verdict::Refuse(Refusal::NoRule),
            (Ok(None), PinInput::NotAsked) => Verdict::Refuse(Refusal::NoTrunk),
        }
    }
}

/// Maintenance of the index.
impl Matcher {
    fn put_trunk(&mut self, trunk: &Arc<InboundTrunk>) {
        let key = self.hasher.id(trunk.id.as_str());
        let old = self.trunks.get(key).cloned();
        let new = Arc::new(TrunkFilter::new(trunk, key).with_stub(old.as_deref()));
        self.index_trunk(old.as_ref(), Some(&new));
        self.trunks.insert(new);
    }

    /// Removes a trunk from the index.
    fn take_trunk(&mut self, id: &TrunkId) {
        let key = self.hasher.id(id.as_str());
        let old = self.trunks.get(key).cloned();
        self.index_trunk(old.as_ref(), None);
        self.trunks.remove(key);
    }

    /// Replaces the entries and counts of a trunk, while `trunks` still has the `old` version. `None` stands for a
    /// missing trunk.
    fn index_trunk(&mut self, old: Option<&Arc<TrunkFilter>>, new: Option<&Arc<TrunkFilter>>) {
        let keeps_entries = old
            .zip(new)
            .is_some_and(|(old, new)| new.keeps_entries_of(old));
        if let Some(old) = old {
            self.index_difference(old, new.filter(|_| keeps_entries), false);
        }
        if let Some(new) = new {
            self.index_difference(new, old.filter(|_| keeps_entries), true);
        }
        let specs = [old, new].map(|filter| filter.map(|filter| &filter.trunk.spec));
        let [old, new] = specs.map(|spec| spec.map_or(&[][..], |spec| &spec.numbers));
        self.stem_forms.replace(old, new);
        let [old, new] = specs.map(|spec| spec.map_or(&[][..], |spec| &spec.allowed_numbers));
        self.caller_stem_forms.replace(old, new);
    }

    /// Adds or removes one version of a trunk, except under the keys that the `other` version also has.
    fn index_difference(
        &mut self,
        trunk_filter: &Arc<TrunkFilter>,
        other: Option<&Arc<TrunkFilter>>,
        is_added: bool,
    ) {
        let spec = &trunk_filter.trunk.spec;
        let other = other.map(|other| &other.trunk.spec);
        let served = CallScope::difference(
            CallScope::from_trunk(spec),
            other.and_then(CallScope::from_trunk),
        );
        for numbers in self.hasher.pairs(&served) {
            if is_added {
                self.put_entry(trunk_filter, numbers);
            } else {
                self.trunk_index.remove(numbers.own_key(), trunk_filter.key);
            }
            self.trunk_shapes.update_count(numbers.shape(), is_added);
        }
        let restricted =
            CallScope::difference(restricted_scope(spec), other.and_then(restricted_scope));
        for numbers in self.hasher.pairs(&restricted) {
            self.restricted.alter(numbers.key(Shape::Called), |count| {
                next_count(count, is_added)
            });
        }
        self.count_settings(&trunk_filter.trunk, is_added);
    }

    /// Counts the settings that are needed before the trunk of a call is known.
    fn count_settings(&mut self, trunk: &InboundTrunk, is_added: bool) {
        self.formats.update_count(trunk, is_added);
        self.number_headers.update_count(trunk, is_added);
        self.listed
            .update_count((), &trunk.spec.allowed_addresses, is_added);
    }

    fn put_rule(&mut self, rule: &Arc<DispatchRule>) {
        self.replace_rule(rule.id.as_str(), takes_calls(rule).then_some(rule));
    }

    fn take_rule(&mut self, id: &str) {
        self.replace_rule(id, None);
    }

    fn replace_rule(&mut self, id: &str, rule: Option<&Arc<DispatchRule>>) {
        let key = self.hasher.id(id);
        let old = self.rules.get(key).cloned();
        let changed = self.rules.replace(&self.hasher, key, old.as_ref(), rule);
        for part in &changed {
            self.refresh_entries(part);
        }
        let [old, new] = [old.as_ref(), rule].map(|rule| {
            rule.and_then(|rule| CallScope::from_rule(&rule.spec))
                .unwrap_or_default()
        });
        self.rule_stem_forms.replace(old.called, new.called);
        self.caller_stem_forms.replace(old.callers, new.callers);
    }

    /// Rebuilds the trunk entries that cache the rules of these combinations.
    fn refresh_entries(&mut self, changed: &Combinations<'_>) {
        for id in changed.trunks.iter().flatten() {
            let Some(trunk_filter) = self.trunks.get(self.hasher.id(id.as_str())).cloned() else {
                continue;
            };
            let caching = trunk_filter.entries_caching(changed);
            for numbers in self.hasher.pairs(caching.as_slice()) {
                if self.trunk_index.has(numbers.own_key(), trunk_filter.key) {
                    self.put_entry(&trunk_filter, numbers);
                }
            }
        }
    }

    /// Inserts or rebuilds the trunk's entry for one pair of numbers, with the rules that it can cache.
    fn put_entry(&mut self, trunk_filter: &Arc<TrunkFilter>, numbers: Numbers) {
        let of_number = || self.rules.of_number(trunk_filter.key, numbers);
        let of_number = (numbers.names_called() && trunk_filter.caches_number_rules)
            .then(of_number)
            .and_then(RuleSet::few);
        let of_trunk = || self.rules.of_trunk(trunk_filter.key);
        let of_trunk = trunk_filter
            .has_few_entries
            .then(of_trunk)
            .and_then(RuleSet::few);
        let key = numbers.own_key();
        self.trunk_index
            .put(EntryBase::new(key, trunk_filter, of_number, of_trunk));
    }
}

/// The called numbers that a trunk lists, if it accepts only some callers.
fn restricted_scope(spec: &InboundTrunkSpec) -> Option<CallScope<'_>> {
    let is_restricted = !spec.numbers.is_empty() && !spec.allowed_numbers.is_empty();
    is_restricted.then(|| CallScope {
        called: &spec.numbers,
        ..CallScope::default()
    })
}
