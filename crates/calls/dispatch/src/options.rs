//! Allow-lists of rules, for callers and sources.

use std::net::IpAddr;

use tandem_model::list_entry::{WITHHELD, is_withheld};
use tandem_model::{
    AllowedAddress, CallScope, CallerPattern, DispatchRule, PhoneNumber, RuleOptions,
};

use crate::Outcome;
use crate::formats::NormalizedNumbers;

/// The caller of an inbound call.
#[derive(Clone, Copy)]
pub(crate) struct Caller<'a> {
    /// The normalised number.
    pub(crate) number: &'a str,
    pub(crate) source: IpAddr,
    is_withheld: bool,
}

impl<'a> Caller<'a> {
    /// A caller who asks for privacy withholds the number, even if the carrier passes it on (RFC 5079 §3).
    pub(crate) fn new(numbers: &'a NormalizedNumbers<'_>, source: IpAddr) -> Self {
        Self {
            number: &numbers.caller,
            source,
            is_withheld: numbers.is_private || is_withheld(&numbers.caller),
        }
    }

    /// The other texts under which lists have this caller. Nearly all callers have none.
    pub(crate) fn aliases(self) -> impl Iterator<Item = String> + use<> {
        let international = self
            .number
            .strip_prefix("+00")
            .map(|digits| format!("+{digits}"));
        let withheld = (self.is_withheld && self.number != WITHHELD).then(|| WITHHELD.to_owned());
        international.into_iter().chain(withheld)
    }

    /// Whether a list of callers admits this one. The index gives the same result without reading the list.
    pub(crate) fn passes(self, entries: &[PhoneNumber]) -> bool {
        let is_listed = |text: &str| entries.iter().any(|entry| entry.covers(text));
        entries.is_empty()
            || is_listed(self.number)
            || self.aliases().any(|alias| is_listed(&alias))
    }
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
    // A pattern for names, such as `an*`, must not admit every withheld caller.
    let takes = |pattern: &CallerPattern| {
        pattern.takes(caller.number)
            || caller
                .aliases()
                .any(|alias| (alias != WITHHELD || !pattern.is_wild()) && pattern.takes(&alias))
    };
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
