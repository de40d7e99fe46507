//! Entries of the trunk index: one for each pair of a caller and a called number that a trunk serves.
//!
//! An entry also caches the trunk's rules, if they are few. A *probe* holds the hashes of one rule's numbers and PIN,
//! so that a call is compared without reading the rule.

use std::sync::Arc;

use tandem_model::{CallScope, Combinations, InboundTrunk, NumberBlock, TrunkId};

use crate::Outcome;
use crate::PinInput;
use crate::candidate::{Candidate, Digests, Found, Probe};
use crate::key::{Key, Numbers};
use crate::options::{Caller, rejection};
use crate::rule_set::{FEW, Few, merged};
use crate::sources::Sources;
use crate::stub::{needs_stub, trunk_stub};
use crate::trie::{Keyed, Trie};

/// A trunk with more entries than this keeps its rules without called numbers in `Rules` only, not in each entry.
const FEW_ENTRIES: usize = 4;

/// A trunk with its allowed sources, prepared for look-ups.
pub(crate) struct TrunkFilter {
    pub(crate) trunk: Arc<InboundTrunk>,
    pub(crate) key: Key,
    sources: Sources,
    /// Whether the trunk's entries may also cache its rules without called numbers; see `FEW_ENTRIES`.
    pub(crate) has_few_entries: bool,
    /// Whether its entries may cache the rules that name their called number. The entry of a prefix or a range serves
    /// many numbers. With many callers, each change of a rule would rebuild an entry for every one of them.
    pub(crate) caches_number_rules: bool,
    /// Takes the place of a large trunk in its entries; see `stub.rs`.
    stub: Option<Arc<Self>>,
}

/// A trunk for one pair of numbers: the part of an index entry that does not depend on the number of probes.
#[derive(Clone)]
pub(crate) struct EntryBase {
    key: Key,
    trunk_filter: Arc<TrunkFilter>,
    /// The rules in this entry, best first.
    rules: Few,
    /// One bit for each rule: [`Candidate::must_be_read`].
    must_be_read: u16,
    /// Whether `trunk_filter` is a stub. The trunk may then get any restriction later, so all three are set below.
    has_stub: bool,
    /// Whether `rules` has all rules that name the called number.
    has_number_rules: bool,
    /// Whether `rules` has all rules that name no called number.
    has_trunk_rules: bool,
    /// Whether the trunk has a list of allowed sources.
    restricts_sources: bool,
    /// Whether the trunk has patterns of allowed callers.
    restricts_callers: bool,
    /// Whether the trunk requires digest credentials.
    requires_credentials: bool,
}

/// An index entry: a trunk for one pair of numbers, with a probe for each of its rules.
///
/// Nearly every match reads only this one block of memory: with a million rules, cache misses take most of the time.
#[derive(Clone)]
#[repr(align(64))]
pub(crate) struct TrunkEntry<const PROBES: usize> {
    base: EntryBase,
    /// The probes of `rules`, in the same order.
    probes: [Probe; PROBES],
}

/// A borrowed index entry of either size.
#[derive(Clone, Copy)]
pub(crate) struct TrunkMatch<'m> {
    base: &'m EntryBase,
    trunk_filter: &'m TrunkFilter,
    probes: &'m [Probe],
}

impl<const PROBES: usize> Keyed for TrunkEntry<PROBES> {
    fn key(&self) -> Key {
        self.base.key
    }
}

impl Keyed for Arc<TrunkFilter> {
    fn key(&self) -> Key {
        self.key
    }
}

impl TrunkFilter {
    /// Prepares a trunk with this key.
    pub(crate) fn new(trunk: &Arc<InboundTrunk>, key: Key) -> Self {
        let spec = &trunk.spec;
        let entries = spec.numbers.len().max(1) * spec.allowed_numbers.len().max(1);
        let has_blocks = spec
            .numbers
            .iter()
            .chain(&spec.allowed_numbers)
            .any(|number| NumberBlock::of(number).is_some());
        Self {
            trunk: Arc::clone(trunk),
            key,
            sources: Sources::new(&spec.allowed_addresses),
            has_few_entries: entries <= FEW_ENTRIES && !has_blocks,
            caches_number_rules: spec.allowed_numbers.len() <= FEW_ENTRIES && !has_blocks,
            stub: None,
        }
    }

    /// Gives a large trunk a stub: that of its `old` version, if there is one.
    pub(crate) fn with_stub(mut self, old: Option<&Self>) -> Self {
        if CallScope::from_trunk(&self.trunk.spec).is_some_and(needs_stub) {
            let new_stub = || Arc::new(Self::new(&Arc::new(trunk_stub(&self.trunk)), self.key));
            self.stub = Some(
                old.and_then(|old| old.stub.clone())
                    .unwrap_or_else(new_stub),
            );
        }
        self
    }

    /// The pairs of numbers whose entries may cache a rule with these combinations.
    pub(crate) fn entries_caching<'a>(
        &'a self,
        rule: &Combinations<'a>,
    ) -> Option<Combinations<'a>> {
        let served = CallScope::from_trunk(&self.trunk.spec)?;
        if self.has_few_entries {
            return Some(served.combinations());
        }
        let callers = CallScope {
            called: &[],
            ..served
        };
        self.caches_number_rules.then(|| Combinations {
            called: rule.called.clone(),
            ..callers.combinations()
        })
    }

    /// Whether the entries of the trunk's `old` version are valid for this one.
    pub(crate) fn keeps_entries_of(&self, old: &Self) -> bool {
        self.stub.is_some()
            && old.stub.is_some()
            && self.caches_number_rules == old.caches_number_rules
    }
}

impl EntryBase {
    /// Makes the entry of a trunk for the pair of numbers behind `key`. The rules are those that name the called number
    /// (`of_number`), and those that name none (`of_trunk`) if there is room for both; `None` if they are kept
    /// elsewhere.
    pub(crate) fn new(
        key: Key,
        trunk_filter: &Arc<TrunkFilter>,
        of_number: Option<Few>,
        of_trunk: Option<Few>,
    ) -> Self {
        let count = |few: &Option<Few>| few.as_ref().map_or(0, |few| few.len());
        let both_fit = count(&of_number) + count(&of_trunk) <= FEW;
        let of_trunk = of_trunk.filter(|_| both_fit);
        let has_number_rules = of_number.is_some();
        let has_trunk_rules = of_trunk.is_some();
        let rules = merged(of_number.unwrap_or_default(), of_trunk.unwrap_or_default());
        let bit = |(at, rule): (usize, &Candidate)| u16::from(rule.must_be_read()) << at;
        let spec = &trunk_filter.trunk.spec;
        let options = spec.options.as_ref();
        let has_stub = trunk_filter.stub.is_some();
        Self {
            key,
            trunk_filter: Arc::clone(trunk_filter.stub.as_ref().unwrap_or(trunk_filter)),
            has_stub,
            must_be_read: rules.iter().enumerate().map(bit).sum(),
            rules,
            has_number_rules,
            has_trunk_rules,
            restricts_sources: has_stub || !spec.allowed_addresses.is_empty(),
            restricts_callers: has_stub
                || options.is_some_and(|options| !options.allowed_callers.is_empty()),
            requires_credentials: has_stub || spec.auth.password.is_some(),
        }
    }

    pub(crate) fn key(&self) -> Key {
        self.key
    }

    pub(crate) fn with_key(self, key: Key) -> Self {
        Self { key, ..self }
    }

    /// Of a large trunk, only the id may be read.
    pub(crate) fn trunk(&self) -> &TrunkFilter {
        &self.trunk_filter
    }

    /// The rules in this entry.
    pub(crate) fn rules(&self) -> &[Candidate] {
        &self.rules
    }
}

impl<const PROBES: usize> TrunkEntry<PROBES> {
    /// Adds the probes. There must be no more rules than `PROBES`.
    pub(crate) fn new(base: EntryBase) -> Self {
        let mut probes = [Probe::default(); PROBES];
        for (probe, rule) in probes.iter_mut().zip(base.rules()) {
            *probe = Probe::new(rule);
        }
        Self { base, probes }
    }

    pub(crate) fn as_match(&self) -> TrunkMatch<'_> {
        TrunkMatch {
            base: &self.base,
            trunk_filter: &self.base.trunk_filter,
            probes: &self.probes,
        }
    }
}

impl<'m> TrunkMatch<'m> {
    pub(crate) fn base(self) -> &'m EntryBase {
        self.base
    }

    /// Replaces a stub by the current version of its trunk.
    pub(crate) fn resolve(mut self, trunks: &'m Trie<Arc<TrunkFilter>>) -> Option<Self> {
        if self.base.has_stub {
            self.trunk_filter = trunks.get(self.trunk_key())?.as_ref();
        }
        Some(self)
    }

    pub(crate) fn trunk(self) -> &'m Arc<InboundTrunk> {
        &self.trunk_filter.trunk
    }

    pub(crate) fn trunk_key(self) -> Key {
        self.trunk_filter.key
    }

    /// Whether the entry has all rules of the trunk that name the called number.
    pub(crate) fn has_number_rules(self) -> bool {
        self.base.has_number_rules
    }

    /// Whether the entry has all rules of the trunk that name no called number.
    pub(crate) fn has_trunk_rules(self) -> bool {
        self.base.has_trunk_rules
    }

    /// The best rule in this entry for a call with these numbers.
    pub(crate) fn best(self, call: Numbers, pin: PinInput) -> Option<Found<'m>> {
        let rules = self.base.rules();
        let digests = Digests::new(call);
        let mut probes = self.probes.iter().zip(rules).enumerate();
        let fits = |probe: &Probe| probe.admits(&digests) && probe.fits(pin);
        let (at, (probe, candidate)) = probes.find(|(_, (probe, _))| fits(probe))?;
        Some(Found {
            candidate,
            has_pin: probe.has_pin(),
            must_be_read: self.base.must_be_read & 1 << at != 0,
        })
    }

    /// The reason why the trunk rejects a caller; `None` if it admits the caller.
    pub(crate) fn rejection(self, caller: Caller<'_>) -> Option<Outcome> {
        let base = self.base;
        if base.restricts_sources && !self.trunk_filter.sources.admit(caller.source) {
            return Some(Outcome::SourceNotAllowed);
        }
        if !base.restricts_callers {
            // Reading the trunk costs a cache miss.
            return None;
        }
        let options = self.trunk().spec.options.as_ref()?;
        rejection(caller, &[], &options.allowed_callers)
    }

    pub(crate) fn needs_credentials(self, authenticated: Option<&TrunkId>) -> bool {
        self.base.requires_credentials
            && (!self.base.has_stub || self.trunk().spec.auth.password.is_some())
            && authenticated != Some(&self.trunk().id)
    }
}
