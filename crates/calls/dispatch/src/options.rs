//! Allow-lists of rules, for callers and sources.

use std::net::IpAddr;

use tandem_model::{AllowedAddress, CallScope, CallerPattern, DispatchRule, RuleOptions};

use crate::Outcome;

/// The caller of an inbound call.
#[derive(Clone, Copy)]
pub(crate) struct Caller<'a> {
    /// The normalised number.
    pub(crate) number: &'a str,
    pub(crate) source: IpAddr,
}

/// The reason why a list rejects a caller; `None` if it admits the caller. Empty lists admit every caller.
pub(crate) fn rejection(
    caller: Caller<'_>,
    sources: &[AllowedAddress],
    callers: &[CallerPattern],
) -> Option<Outcome> {
    let takes_source = |source: &AllowedAddress| source.contains(caller.source);
    if !sources.is_empty() && !sources.iter().any(takes_source) {
        return Some(Outcome::SourceNotAllowed);
    }
    let takes = |pattern: &CallerPattern| pattern.takes(caller.number);
    (!callers.is_empty() && !callers.iter().any(takes)).then_some(Outcome::CallerNotAllowed)
}

/// The reason why a rule rejects a caller; `None` if it admits the caller.
pub(crate) fn rule_rejection(rule: &DispatchRule, caller: Caller<'_>) -> Option<Outcome> {
    let options = rule.spec.options.as_deref()?;
    let RuleOptions {
        allowed_addresses,
        allowed_callers,
        ..
    } = options;
    rejection(caller, allowed_addresses, allowed_callers)
}

/// Whether a rule can take calls and belongs in the index. Rules for outbound calls, idle rules and those that are only
/// targets cannot.
#[must_use]
pub fn takes_calls(rule: &DispatchRule) -> bool {
    CallScope::from_rule(&rule.spec).is_some()
}
