//! Lists the calls that an inbound trunk or a dispatch rule matches, so that conflicts can be found.
//!
//! A *claim* is one combination of PIN, trunk, caller and called number. An object's *scope* is the set of its claims.
//! Two trunks, or two rules, conflict if they share a claim. An *idle* trunk or rule has lost its last number, and
//! claims nothing.

use std::borrow::Cow;
use std::convert::Infallible;
use std::hash::{DefaultHasher, Hash, Hasher};

use tandem_model::{
    DispatchRuleSpec, InboundTrunkSpec, PhoneNumber, PinTag, RuleDirection, TrunkId, number_keys,
};

/// The calls that an object claims: every combination of one value of each list. `None` is the wildcard, which only
/// equals another wildcard.
pub(crate) struct Scope<'a> {
    pin: Option<PinTag>,
    trunks: Vec<Option<&'a TrunkId>>,
    callers: Vec<Option<Cow<'a, str>>>,
    called: Vec<Option<Cow<'a, str>>>,
}

/// One combination, borrowed from its [`Scope`].
#[derive(Clone, Copy)]
pub(crate) struct Claim<'a> {
    /// Hash of the four values; equal claims of any two objects have equal hashes.
    pub(crate) hash: u64,
    trunk: Option<&'a TrunkId>,
    /// Normalized, as numbers are compared.
    pub(crate) caller: Option<&'a str>,
    called: Option<&'a str>,
}

impl<'a> Scope<'a> {
    /// The maximum number of claims of one object: each takes an entry in the index of every node.
    pub(crate) const MAX_CLAIMS: usize = 100_000;

    /// The claims of a trunk: its called numbers from its callers.
    pub(crate) fn of_trunk(spec: &'a InboundTrunkSpec) -> Self {
        Self {
            pin: None,
            trunks: vec![None],
            callers: numbers(&spec.allowed_numbers),
            called: match &spec.options {
                // No value at all, not even the wildcard, so that an idle trunk has no claims.
                Some(options) if options.is_idle => Vec::new(),
                _ => distinct(number_keys(&spec.numbers).into_iter()),
            },
        }
    }

    /// The claims of a rule: its PIN on its trunks, callers and called numbers.
    pub(crate) fn of_rule(spec: &'a DispatchRuleSpec) -> Self {
        Self {
            pin: spec.pin.as_ref().map(|pin| pin.tag),
            trunks: or_wildcard(spec.scope.trunk_ids.iter()),
            callers: numbers(&spec.scope.inbound_numbers),
            called: match &spec.options {
                Some(options)
                    if options.is_idle || options.direction == RuleDirection::Outbound =>
                {
                    Vec::new()
                }
                _ => numbers(&spec.scope.numbers),
            },
        }
    }

    /// The number of claims.
    pub(crate) fn count(&self) -> usize {
        self.trunks
            .len()
            .saturating_mul(self.callers.len())
            .saturating_mul(self.called.len())
    }

    /// Passes each claim to `visit` until that returns a value. Each value is hashed only once, so that the cost of a
    /// claim does not depend on the length of the texts.
    pub(crate) fn find<T>(&self, mut visit: impl FnMut(Claim<'_>) -> Option<T>) -> Option<T> {
        let pin = hash_of(&self.pin);
        let callers: Vec<u64> = self.callers.iter().map(hash_of).collect();
        let called: Vec<u64> = self.called.iter().map(hash_of).collect();
        for trunk in &self.trunks {
            let trunk_hash = hash_of(trunk);
            for (caller, caller_hash) in self.callers.iter().zip(&callers) {
                for (called, called_hash) in self.called.iter().zip(&called) {
                    let found = visit(Claim {
                        hash: hash_of(&(pin, trunk_hash, *caller_hash, *called_hash)),
                        trunk: *trunk,
                        caller: caller.as_deref(),
                        called: called.as_deref(),
                    });
                    if found.is_some() {
                        return found;
                    }
                }
            }
        }
        None
    }

    /// Passes each claim to `visit`.
    pub(crate) fn for_each(&self, mut visit: impl FnMut(Claim<'_>)) {
        self.find(|claim| {
            visit(claim);
            None::<Infallible>
        });
    }

    /// Whether this scope also has the given claim of `other`.
    pub(crate) fn shares(&self, other: &Scope<'_>, claim: Claim<'_>) -> bool {
        self.pin == other.pin
            && self.trunks.contains(&claim.trunk)
            && self
                .callers
                .iter()
                .any(|mine| mine.as_deref() == claim.caller)
            && self
                .called
                .iter()
                .any(|mine| mine.as_deref() == claim.called)
    }
}

/// Normalized numbers without duplicates.
fn numbers(numbers: &[PhoneNumber]) -> Vec<Option<Cow<'_, str>>> {
    distinct(numbers.iter().map(PhoneNumber::normalized))
}

fn distinct<'a>(keys: impl ExactSizeIterator<Item = Cow<'a, str>>) -> Vec<Option<Cow<'a, str>>> {
    let mut numbers = or_wildcard(keys);
    if numbers.len() > 1 {
        numbers.sort_unstable();
        numbers.dedup();
    }
    numbers
}

fn or_wildcard<T>(values: impl ExactSizeIterator<Item = T>) -> Vec<Option<T>> {
    if values.len() == 0 {
        return vec![None];
    }
    values.map(Some).collect()
}

/// Uses no random key, so that hashes are equal on every node and in every run. A collision costs a comparison and
/// never changes the result.
fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
