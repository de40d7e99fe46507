//! Dispatch rules in the form in which the matcher compares them with a call.
//!
//! A rule lists callers and called numbers, and an empty list stands for any number. The index has one *candidate* for
//! each pair of a caller and a called number of the rule. The *shape* of a pair says which of its two numbers are
//! wildcards. A *digest* is a hash of a pair, and the *tag* of a PIN is a keyed hash of the PIN.

use std::cmp::{Ordering, Reverse};
use std::num::NonZeroU64;
use std::sync::Arc;

use tandem_model::{DispatchRule, PinTag, RuleKind};

use crate::PinInput;
use crate::key::{Numbers, Shape};

/// A rule for one of its pairs of numbers. The fields that a match compares are copied from the rule, because reading
/// the rule itself costs a cache miss.
#[derive(Clone)]
pub(crate) struct Candidate {
    pub(crate) numbers: Numbers,
    /// Half of the PIN's tag. The tag is a keyed hash, so 64 bits are enough to rule out collisions in practice.
    pin: Option<NonZeroU64>,
    /// Whether the rule has a list of allowed callers or sources.
    pub(crate) is_restricted: bool,
    /// Whether `rule` only stands for a large rule; see `stub.rs`.
    pub(crate) is_stub: bool,
    pub(crate) rule: Arc<DispatchRule>,
}

impl Candidate {
    pub(crate) fn new(numbers: Numbers, rule: &Arc<DispatchRule>, is_stub: bool) -> Self {
        Self {
            numbers,
            pin: rule.spec.pin.as_ref().map(|pin| half(pin.tag)),
            is_restricted: rule
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.is_restricted()),
            is_stub,
            rule: Arc::clone(rule),
        }
    }

    /// Whether a match needs more than the candidate's [`Probe`].
    pub(crate) fn must_be_read(&self) -> bool {
        self.is_restricted || self.is_stub
    }

    /// The tag of the rule's PIN.
    pub(crate) fn pin(&self) -> Option<PinTag> {
        self.rule.spec.pin.as_ref().map(|pin| pin.tag)
    }

    /// Whether the rule matches in this state of the PIN dialogue.
    pub(crate) fn fits(&self, pin: PinInput) -> bool {
        fits(self.pin, pin)
    }

    /// Whether both are the same rule for the same pair of numbers.
    pub(crate) fn is(&self, other: &Self) -> bool {
        self.numbers == other.numbers && self.rule.id == other.rule.id
    }

    /// LiveKit's order of rules: first the rules that name more numbers, then rules with a PIN, then direct before
    /// individual before callee, then by room name, then by id. A rule's own priority counts before its kind.
    pub(crate) fn order(&self, other: &Self) -> Ordering {
        let key = |one: &Self| (one.numbers.shape().wildcard_count(), one.pin.is_none());
        key(self)
            .cmp(&key(other))
            .then_with(|| rank(&self.rule).cmp(&rank(&other.rule)))
    }

    /// Whether this candidate, which a wider entry has matched, still comes before that of a `narrower` one.
    pub(crate) fn beats(&self, narrower: &Self) -> bool {
        let key = |one: &Self| {
            (
                one.numbers.shape(),
                one.pin.is_none(),
                one.rule.spec.priority(),
            )
        };
        key(self) != key(narrower) && self.order(narrower).is_lt()
    }
}

/// The rule that a search found.
#[derive(Clone, Copy)]
pub(crate) struct Found<'m> {
    pub(crate) candidate: &'m Candidate,
    /// Whether the rule has a PIN.
    pub(crate) has_pin: bool,
    /// A copy of [`Candidate::must_be_read`], which saves most calls a cache miss.
    pub(crate) must_be_read: bool,
}

impl<'m> Found<'m> {
    pub(crate) fn new(candidate: &'m Candidate) -> Self {
        Self {
            candidate,
            has_pin: candidate.pin.is_some(),
            must_be_read: candidate.must_be_read(),
        }
    }

    pub(crate) fn is_restricted(self) -> bool {
        self.must_be_read && self.candidate.is_restricted
    }

    pub(crate) fn is_stub(self) -> bool {
        self.must_be_read && self.candidate.is_stub
    }

    /// The rule or its stub.
    pub(crate) fn rule(self) -> &'m Arc<DispatchRule> {
        &self.candidate.rule
    }
}

/// Decides whether a candidate matches a call, in less than half the size of the candidate.
#[derive(Clone, Copy, Default)]
pub(crate) struct Probe {
    digest: u64,
    pin: Option<NonZeroU64>,
}

impl Probe {
    pub(crate) fn new(candidate: &Candidate) -> Self {
        Self {
            digest: candidate.numbers.digest(),
            pin: candidate.pin,
        }
    }

    /// Whether the candidate has a PIN.
    pub(crate) fn has_pin(&self) -> bool {
        self.pin.is_some()
    }

    /// Whether the candidate admits a call with these digests.
    pub(crate) fn admits(&self, call: &Digests) -> bool {
        call.0.contains(&self.digest)
    }

    /// Whether the candidate matches in this state of the PIN dialogue.
    pub(crate) fn fits(&self, pin: PinInput) -> bool {
        fits(self.pin, pin)
    }
}

/// The digests that the numbers of a rule can have if the rule admits a call: one for each shape.
pub(crate) struct Digests([u64; 4]);

impl Digests {
    pub(crate) fn new(call: Numbers) -> Self {
        Self(Shape::ALL.map(|shape| call.key(shape).0))
    }
}

/// Whether a rule with this PIN, or without one, matches in this state of the PIN dialogue.
fn fits(wanted: Option<NonZeroU64>, pin: PinInput) -> bool {
    match pin {
        PinInput::NotAsked => true,
        PinInput::Skipped => wanted.is_none(),
        PinInput::Entered(tag) => wanted == Some(half(tag)),
    }
}

/// Half of a tag, never zero.
fn half(tag: PinTag) -> NonZeroU64 {
    let [.., a, b, c, d, e, f, g, h] = tag.0;
    NonZeroU64::new(u64::from_le_bytes([a, b, c, d, e, f, g, h])).unwrap_or(NonZeroU64::MIN)
}

/// The order in which the matcher tries two rules that both match a call; the lesser one wins. Rules that name a trunk come
/// first, and the rest is the order of their candidates.
#[must_use]
pub fn precedence(one: &DispatchRule, other: &DispatchRule) -> Ordering {
    standing(one)
        .cmp(&standing(other))
        .then_with(|| rank(one).cmp(&rank(other)))
}

/// The first criteria of [`precedence`]. If these are equal, an exact number comes before a prefix or a range.
pub(crate) fn standing(rule: &DispatchRule) -> impl Ord + use<> {
    let scope = &rule.spec.scope;
    (
        scope.trunk_ids.is_empty(),
        u8::from(scope.numbers.is_empty()) + u8::from(scope.inbound_numbers.is_empty()),
        rule.spec.pin.is_none(),
        Reverse(rule.spec.priority()),
    )
}

/// The last criteria of the order, where the smallest value wins: higher priority, then kind, room name or prefix, and
/// id.
fn rank(rule: &DispatchRule) -> (Reverse<u16>, u8, &str, &str) {
    let (kind, room) = match &rule.spec.kind {
        RuleKind::Direct { room_name } => (0, room_name.as_str()),
        RuleKind::Individual { room_prefix, .. } => (1, &**room_prefix),
        RuleKind::Callee { room_prefix, .. } => (2, &**room_prefix),
        RuleKind::Random { room_prefix } => (3, &**room_prefix),
    };
    (Reverse(rule.spec.priority()), kind, room, rule.id.as_str())
}

/// Compares candidates by [`Candidate::order`], for sorted sets.
#[derive(Clone)]
pub(crate) struct Ranked(pub(crate) Candidate);

impl PartialEq for Ranked {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Ranked {}

impl PartialOrd for Ranked {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Ranked {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.order(&other.0)
    }
}
