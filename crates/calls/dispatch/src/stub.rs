//! Keeps the index entries of a large trunk or rule valid while the object changes.
//!
//! The entries of a small object point to it, which saves each call a look-up, and every change rebuilds them all.
//! The entries of a large object point to a *stub*: a copy without the lists, which later versions share. A call then looks up
//! the current version by its id, and a change touches only the entries that it adds or removes.

use tandem_model::{
    CallScope, DispatchRule, DispatchRuleSpec, InboundTrunk, InboundTrunkSpec, RuleScope,
};

/// The largest product of an object's lists without a stub. Rebuilding so many entries costs less than recording the change.
const MAX_DIRECT_ENTRIES: usize = 64;

pub(crate) fn needs_stub(scope: CallScope<'_>) -> bool {
    let entries = [scope.trunks.len(), scope.callers.len(), scope.called.len()]
        .into_iter()
        .map(|len| len.max(1))
        .fold(1, usize::saturating_mul);
    entries > MAX_DIRECT_ENTRIES
}

/// The stub has no settings, because the current trunk is looked up before any of them is read.
pub(crate) fn trunk_stub(trunk: &InboundTrunk) -> InboundTrunk {
    InboundTrunk {
        id: trunk.id.clone(),
        stamps: trunk.stamps,
        spec: InboundTrunkSpec::default(),
    }
}

pub(crate) fn rule_stub(rule: &DispatchRule) -> DispatchRule {
    let mut stub = rule.clone();
    stub.spec.scope = RuleScope::default();
    stub
}

/// Whether a rule still has the settings by which its stub is ranked and admits callers.
pub(crate) fn is_stub_current(stub: &DispatchRuleSpec, rule: &DispatchRuleSpec) -> bool {
    stub.kind == rule.kind && stub.pin == rule.pin && stub.options == rule.options
}
