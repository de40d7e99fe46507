//! Lists the calls that an inbound trunk or a dispatch rule matches, so that conflicts can be found.
//!
//! A *claim* is one combination of PIN, trunk, caller and called number. An object's *scope* is the set of its claims.
//! Two rules conflict if they share a claim, and two trunks if they also share a source. An *idle* trunk or rule has lost its last number, and
//! claims nothing.

use std::convert::Infallible;

use tandem_model::{CallScope, Combinations, DispatchRuleSpec, InboundTrunkSpec, PinTag, TrunkId};

use crate::hash_index::hash_of;

/// The calls that an object claims. The default has none, like a missing object.
#[derive(Clone, Copy, Default)]
pub(crate) struct Scope<'a> {
    pin: Option<PinTag>,
    calls: Option<CallScope<'a>>,
}

/// One combination, borrowed from its [`Scope`].
#[derive(Clone, Copy)]
pub(crate) struct Claim<'a> {
    /// Hash of the four values; equal claims of any two objects have equal hashes.
    pub(crate) hash: u64,
    pin: Option<PinTag>,
    trunk: Option<&'a TrunkId>,
    /// Normalized, as numbers are compared.
    pub(crate) caller: Option<&'a str>,
    called: Option<&'a str>,
}

impl<'a> Scope<'a> {
    /// The maximum number of claims of one object: each takes an entry in the index of every node.
    pub(crate) const MAX_CLAIMS: usize = 100_000;
    /// A blocklist is long by nature, so an object may instead have this many claims for each caller.
    const CLAIMS_PER_CALLER: usize = 4;
    /// The most callers that count for [`Self::CLAIMS_PER_CALLER`].
    const MAX_CALLERS: usize = 250_000;

    /// The maximum number of claims of this object.
    pub(crate) fn max_claims(self) -> usize {
        let callers = self.calls.map_or(0, |calls| calls.callers.len());
        Self::MAX_CLAIMS.max(callers.min(Self::MAX_CALLERS) * Self::CLAIMS_PER_CALLER)
    }

    /// The claims of a trunk: its called numbers from its callers.
    pub(crate) fn of_trunk(spec: &'a InboundTrunkSpec) -> Self {
        Self {
            pin: None,
            calls: CallScope::from_trunk(spec),
        }
    }

    /// The claims of a rule: its PIN on its trunks, callers and called numbers.
    pub(crate) fn of_rule(spec: &'a DispatchRuleSpec) -> Self {
        Self {
            pin: spec.pin.as_ref().map(|pin| pin.tag),
            calls: CallScope::from_rule(spec),
        }
    }

    /// The number of claims.
    pub(crate) fn count(self) -> usize {
        self.calls.map(CallScope::combinations).map_or(0, |all| {
            all.trunks
                .len()
                .saturating_mul(all.callers.len())
                .saturating_mul(all.called.len())
        })
    }

    /// Passes each claim that `other` lacks to `visit`, until that returns a value.
    pub(crate) fn find_outside<T>(
        self,
        other: Self,
        mut visit: impl FnMut(Claim<'_>) -> Option<T>,
    ) -> Option<T> {
        CallScope::difference(self.calls, other.calls.filter(|_| self.pin == other.pin))
            .iter()
            .find_map(|part| find_claim(self.pin, part, &mut visit))
    }

    /// Passes each claim that `other` lacks to `visit`.
    pub(crate) fn for_each_outside(self, other: Self, mut visit: impl FnMut(Claim<'_>)) {
        self.find_outside(other, |claim| {
            visit(claim);
            None::<Infallible>
        });
    }

    pub(crate) fn contains(self, claim: Claim<'_>) -> bool {
        self.pin == claim.pin
            && self.calls.map(CallScope::combinations).is_some_and(|all| {
                all.trunks.contains(&claim.trunk)
                    && all
                        .callers
                        .iter()
                        .any(|mine| mine.as_deref() == claim.caller)
                    && all
                        .called
                        .iter()
                        .any(|mine| mine.as_deref() == claim.called)
            })
    }
}

/// Each value is hashed only once, so that the cost of a claim does not depend on the length of the texts.
fn find_claim<T>(
    pin: Option<PinTag>,
    part: &Combinations<'_>,
    visit: &mut impl FnMut(Claim<'_>) -> Option<T>,
) -> Option<T> {
    let pin_hash = hash_of(&pin);
    let callers: Vec<u64> = part.callers.iter().map(hash_of).collect();
    let called: Vec<u64> = part.called.iter().map(hash_of).collect();
    for trunk in &part.trunks {
        let trunk_hash = hash_of(trunk);
        for (caller, caller_hash) in part.callers.iter().zip(&callers) {
            for (called, called_hash) in part.called.iter().zip(&called) {
                let found = visit(Claim {
                    hash: hash_of(&(pin_hash, trunk_hash, *caller_hash, *called_hash)),
                    pin,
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
