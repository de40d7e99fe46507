//! The calls that an inbound trunk or a dispatch rule matches, and the difference between two versions of it.
//!
//! The catalog and the matcher each have an index entry for every combination of trunk, caller and called number.
//! [`CallScope::difference`] tells both which entries a change adds or removes.

use std::borrow::Cow;

use crate::list_entry::NONE;
use crate::{
    DispatchRuleSpec, InboundTrunkSpec, NumberBlock, PhoneNumber, RuleDirection, TrunkId,
    missing_numbers, number_keys,
};

/// The lists by which an object selects calls. An empty list is the wildcard.
#[derive(Clone, Copy, Default)]
pub struct CallScope<'a> {
    /// Empty in the scope of a trunk.
    pub trunks: &'a [TrunkId],
    /// Single numbers, prefixes and ranges.
    pub callers: &'a [PhoneNumber],
    /// Single numbers, prefixes and ranges.
    pub called: &'a [PhoneNumber],
}

/// Every combination of one value of each list. The lists are sorted, and have no duplicates. `None` is the wildcard,
/// which only equals another wildcard.
#[derive(PartialEq, Eq)]
pub struct Combinations<'a> {
    /// Ids of inbound trunks.
    pub trunks: Vec<Option<&'a TrunkId>>,
    /// Normalized numbers and stems.
    pub callers: Vec<Option<Cow<'a, str>>>,
    /// Normalized numbers and stems; see [`number_keys`].
    pub called: Vec<Option<Cow<'a, str>>>,
}

impl<'a> CallScope<'a> {
    /// `None` for a trunk that matches no call, because it is idle or has lost its last caller.
    #[must_use]
    pub fn from_trunk(spec: &'a InboundTrunkSpec) -> Option<Self> {
        let is_idle = spec.options.as_ref().is_some_and(|options| options.is_idle);
        (!is_idle)
            .then_some(Self {
                trunks: &[],
                callers: &spec.allowed_numbers,
                called: &spec.numbers,
            })
            .filter(Self::has_calls)
    }

    /// `None` for a rule that has lost its last number, caller or trunk, for one that is only a target, and for a rule of outbound calls.
    #[must_use]
    pub fn from_rule(spec: &'a DispatchRuleSpec) -> Option<Self> {
        let is_active = spec
            .options
            .as_ref()
            .is_none_or(|options| options.direction == RuleDirection::Inbound && !options.is_idle);
        (is_active && !spec.is_target_only())
            .then_some(Self {
                trunks: &spec.scope.trunk_ids,
                callers: &spec.scope.inbound_numbers,
                called: &spec.scope.numbers,
            })
            .filter(Self::has_calls)
    }

    fn has_calls(&self) -> bool {
        !matches!(self.callers, [only] if only.is_none())
            && !matches!(self.trunks, [only] if only.as_str() == NONE)
    }

    /// All combinations of the scope.
    #[must_use]
    pub fn combinations(self) -> Combinations<'a> {
        Combinations {
            trunks: self.trunk_keys(),
            callers: self.caller_keys(),
            called: self.called_keys(),
        }
    }

    /// The combinations that `scope` has and `other` lacks, in at most three parts that do not overlap. `None` has no
    /// combinations.
    #[must_use]
    pub fn difference(scope: Option<Self>, other: Option<Self>) -> Vec<Combinations<'a>> {
        match (scope, other) {
            (None, _) => Vec::new(),
            (Some(scope), None) => vec![scope.combinations()],
            (Some(scope), Some(other)) => scope.without(other),
        }
    }

    /// The keys of a whole list of numbers are only built if another list has changed, as all of them are in the
    /// result then.
    fn without(self, other: Self) -> Vec<Combinations<'a>> {
        let mut parts = Vec::new();
        let trunks = except(self.trunk_keys(), &other.trunk_keys());
        let common_trunks = except(self.trunk_keys(), &trunks);
        let callers = missing_keys(self.callers, other.callers);
        let called = missing_keys(self.called, other.called);
        if !called.is_empty() {
            parts.push(Combinations {
                trunks: common_trunks.clone(),
                callers: except(self.caller_keys(), &callers),
                called,
            });
        }
        if !callers.is_empty() {
            parts.push(Combinations {
                trunks: common_trunks,
                callers,
                called: self.called_keys(),
            });
        }
        if !trunks.is_empty() {
            parts.push(Combinations {
                trunks,
                ..self.combinations()
            });
        }
        parts
    }

    fn trunk_keys(self) -> Vec<Option<&'a TrunkId>> {
        or_wildcard(distinct(self.trunks))
    }

    fn caller_keys(self) -> Vec<Option<Cow<'a, str>>> {
        keys(self.callers)
    }

    fn called_keys(self) -> Vec<Option<Cow<'a, str>>> {
        keys(self.called)
    }
}

fn keys(list: &[PhoneNumber]) -> Vec<Option<Cow<'_, str>>> {
    or_wildcard(distinct(number_keys(list)))
}

/// The keys of `list` that `other` lacks.
fn missing_keys<'a>(
    list: &'a [PhoneNumber],
    other: &'a [PhoneNumber],
) -> Vec<Option<Cow<'a, str>>> {
    if list.is_empty() != other.is_empty() {
        return keys(list);
    }
    let is_block = |entry: &&PhoneNumber| NumberBlock::of(entry).is_some();
    let entries = missing_numbers(list, other);
    let has_blocks = entries.iter().any(is_block);
    let keys = distinct(number_keys(entries));
    if !has_blocks {
        return keys;
    }
    // Different ranges may have stems in common.
    except(keys, &distinct(number_keys(other.iter().filter(is_block))))
}

fn distinct<T: Ord>(values: impl IntoIterator<Item = T>) -> Vec<Option<T>> {
    let mut values: Vec<_> = values.into_iter().map(Some).collect();
    values.sort_unstable();
    values.dedup();
    values
}

fn or_wildcard<T>(values: Vec<Option<T>>) -> Vec<Option<T>> {
    if values.is_empty() {
        vec![None]
    } else {
        values
    }
}

/// `excluded` must be sorted.
fn except<T: Ord>(mut values: Vec<T>, excluded: &[T]) -> Vec<T> {
    values.retain(|value| excluded.binary_search(value).is_err());
    values
}
