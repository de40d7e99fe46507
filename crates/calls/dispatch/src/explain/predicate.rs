//! Compares a call with one trunk or rule.
//!
//! The trunk or rule is the *subject* of the comparison, and each of its conditions is a *predicate*. The predicates
//! that the call fails are its *mismatches*. Their weights add up to a *distance*, by which an explanation finds the
//! subject that was most likely meant for the call.

use std::net::IpAddr;
use std::rc::Rc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    ACCOUNTS_TRUNK, AllowedAddress, CallerPattern, PhoneNumber, RuleDirection, TrunkId, attribute,
    normalize,
};

use super::subject::Subject;
use super::text::{MAX_VALUES, list, near_miss, quoted, shortened};
use crate::formats::NormalizedNumbers;
use crate::options::{Caller, rejection};
use crate::{Attempt, PinInput};

/// A condition of a trunk or rule that a call does not meet.
#[derive(Clone, PartialEq, Eq)]
pub struct FailedPredicate {
    /// A stable code, such as `other-number`.
    pub code: &'static str,
    /// The field of the trunk or rule, as the API names it.
    pub field: &'static str,
    /// The first values of the field, the nearest first. Empty for a PIN.
    pub expected: Vec<String>,
    /// The call's value. Empty for a PIN.
    pub actual: String,
    /// The mismatch in words.
    pub text: String,
    /// The change that meets this condition.
    pub remedy: String,
}

/// The ways in which a call can miss a trunk or rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Mismatch {
    Outbound,
    Idle,
    TargetOnly,
    NoTrunk,
    Trunk,
    Number,
    Source,
    Caller,
    /// The list of allowed callers contains the called number. Operators often mistake `inbound_numbers` for the list
    /// of their own numbers.
    CalledAmongCallers,
    CallerPattern,
    Pin,
}

/// The values of a call that trunks and rules are compared with.
#[derive(Clone)]
pub(super) struct CallValues<'a> {
    pub(super) catalog: &'a ProjectCatalog,
    pub(super) call: Attempt<'a>,
    pub(super) numbers: NormalizedNumbers<'a>,
    pub(super) trunk: Option<&'a TrunkId>,
    /// Whether the call has a trunk or needs none.
    pub(super) reaches_rules: bool,
}

impl CallValues<'_> {
    pub(super) fn called(&self) -> &str {
        as_dialled(self.call.called, &self.numbers.called)
    }

    pub(super) fn caller(&self) -> &str {
        as_dialled(self.call.caller, &self.numbers.caller)
    }

    pub(super) fn source(&self) -> IpAddr {
        self.call.source.to_canonical()
    }
}

/// The spelling that users recognise, unless the format of a trunk has changed the number.
fn as_dialled<'a>(dialled: &'a str, compared: &'a str) -> &'a str {
    if normalize(dialled) == compared {
        dialled
    } else {
        compared
    }
}

/// Whether a list has this normalised number.
pub(super) fn has(numbers: &[PhoneNumber], wanted: &str) -> bool {
    numbers.iter().any(|number| number.normalized() == wanted)
}

/// Whether the called numbers of a trunk or rule have this normalised number, also within a prefix or a range.
fn serves(entries: &[PhoneNumber], called: &str) -> bool {
    entries.is_empty() || entries.iter().any(|entry| entry.covers(called))
}

fn nearest<'a>(numbers: &'a [PhoneNumber], wanted: &str) -> Option<(&'a str, &'static str)> {
    numbers
        .iter()
        .find_map(|number| Some((number.as_str(), near_miss(&number.normalized(), wanted)?)))
}

/// The value of a call that a list lacks.
#[derive(Clone, Copy)]
struct Actual<'a> {
    /// Names the value in a sentence.
    noun: &'static str,
    value: &'a str,
}

/// A trunk or rule with all its mismatches. Texts are made only on demand, as most comparisons are discarded.
pub(super) struct Comparison<'a> {
    pub(super) subject: Subject<'a>,
    pub(super) values: Rc<CallValues<'a>>,
    pub(super) mismatches: Vec<Mismatch>,
}

impl<'a> Comparison<'a> {
    pub(super) fn new(subject: Subject<'a>, values: Rc<CallValues<'a>>) -> Self {
        let called = &values.numbers.called;
        let mut mismatches = Vec::new();
        let mut note = |mismatch, applies: bool| mismatches.extend(applies.then_some(mismatch));
        note(Mismatch::Idle, subject.is_idle());
        if let Subject::Rule(rule) = subject {
            note(
                Mismatch::Outbound,
                rule.direction() == RuleDirection::Outbound,
            );
            note(Mismatch::TargetOnly, rule.spec.is_target_only());
            let ids = subject.trunk_ids();
            let is_for_accounts = ids.iter().any(|id| id.as_str() == ACCOUNTS_TRUNK);
            match values.trunk {
                _ if is_for_accounts && values.call.account.is_some() => {}
                Some(trunk) => note(Mismatch::Trunk, !ids.is_empty() && !ids.contains(trunk)),
                None => note(Mismatch::NoTrunk, !ids.is_empty() || !values.reaches_rules),
            }
        }
        note(Mismatch::Number, !serves(subject.numbers(), called));
        let peer = Caller::new(&values.numbers, values.call.source);
        note(
            Mismatch::Source,
            rejection(peer, subject.sources(), &[]).is_some(),
        );
        // A list of callers only counts as that mistake if all its numbers are the operator's own. Any other list
        // restricts callers on purpose, and the remedy must not empty it.
        let is_own = |number: &PhoneNumber| {
            number.normalized() == *called
                || values
                    .catalog
                    .inbound_trunks_of_number(number)
                    .next()
                    .is_some()
        };
        let of_callers = if has(subject.callers(), called) && subject.callers().iter().all(is_own) {
            Mismatch::CalledAmongCallers
        } else {
            Mismatch::Caller
        };
        note(of_callers, !peer.passes(subject.callers()));
        note(
            Mismatch::CallerPattern,
            rejection(peer, &[], subject.caller_patterns()).is_some(),
        );
        if let Subject::Rule(rule) = subject {
            let pin = rule.spec.pin.as_ref();
            let wanted = pin.map_or(PinInput::Skipped, |pin| PinInput::Entered(pin.tag));
            note(
                Mismatch::Pin,
                ![PinInput::NotAsked, wanted].contains(&values.call.pin),
            );
        }
        Self {
            subject,
            values,
            mismatches,
        }
    }

    /// The [`Self::distance`] of an object that only has unrelated numbers.
    pub(super) const OTHER_NUMBER: u32 = 6;

    /// How unlikely it is that the subject was meant for the call; 0 is the nearest. Typical slips of an operator count
    /// least.
    pub(super) fn distance(&self) -> u32 {
        let weight = |mismatch: &Mismatch| match mismatch {
            Mismatch::NoTrunk => 0,
            Mismatch::Pin | Mismatch::CalledAmongCallers => 1,
            Mismatch::Number if self.near_number(*mismatch).is_some() => 1,
            Mismatch::Trunk if self.missing_trunk().is_some() => 1,
            Mismatch::Source | Mismatch::Caller | Mismatch::CallerPattern => 2,
            Mismatch::Number | Mismatch::Trunk => Self::OTHER_NUMBER,
            Mismatch::Idle | Mismatch::TargetOnly | Mismatch::Outbound => 2 * Self::OTHER_NUMBER,
        };
        self.mismatches.iter().map(weight).sum()
    }

    fn near_number(&self, mismatch: Mismatch) -> Option<(&'a str, &'static str)> {
        let numbers = &self.values.numbers;
        if mismatch == Mismatch::Number {
            nearest(self.subject.numbers(), &numbers.called)
        } else if mismatch == Mismatch::Caller {
            nearest(self.subject.callers(), &numbers.caller)
        } else {
            None
        }
    }

    /// An id in `trunk_ids` that no inbound trunk has.
    fn missing_trunk(&self) -> Option<&'a TrunkId> {
        let mut ids = self.subject.trunk_ids().iter();
        ids.find(|id| {
            id.as_str() != ACCOUNTS_TRUNK && self.values.catalog.inbound_trunk(id).is_none()
        })
    }

    pub(super) fn failed(&self) -> impl Iterator<Item = FailedPredicate> {
        self.mismatches
            .iter()
            .map(|mismatch| self.describe(*mismatch))
    }

    /// The texts of all mismatches.
    pub(super) fn text(&self) -> String {
        let texts: Vec<_> = self.failed().map(|failed| failed.text).collect();
        texts.join("; ")
    }

    fn describe(&self, mismatch: Mismatch) -> FailedPredicate {
        let subject = self.subject;
        let values = &self.values;
        let numbers =
            |numbers: &'a [PhoneNumber]| numbers.iter().map(PhoneNumber::as_str).collect();
        let not_listed =
            |code, field, listed, actual| self.not_listed(mismatch, code, field, listed, actual);
        let source = values.source().to_string();
        let caller = Actual {
            noun: "caller",
            value: values.caller(),
        };
        match mismatch {
            Mismatch::Outbound => without_values(
                "outbound",
                "outbound",
                "it is a rule for outbound calls",
                "create a rule for inbound calls".to_owned(),
            ),
            Mismatch::Idle => without_values(
                "idle",
                "numbers",
                "it has lost its last number, and takes no call",
                format!("add {} to numbers of {subject}", quoted(values.called())),
            ),
            Mismatch::TargetOnly => without_values(
                "target-only",
                "attributes",
                "it is only a target of other rules, and matches no call by itself",
                format!(
                    "remove the attribute {} of {subject}",
                    attribute::TARGET_ONLY
                ),
            ),
            Mismatch::NoTrunk => without_values(
                "trunk-required",
                "trunk_ids",
                "no trunk admits the call",
                "let an inbound trunk admit the call".to_owned(),
            ),
            Mismatch::Pin => self.other_pin(),
            Mismatch::Trunk => self.other_trunk(),
            Mismatch::Number => not_listed(
                "other-number",
                "numbers",
                numbers(subject.numbers()),
                Actual {
                    noun: "called number",
                    value: values.called(),
                },
            ),
            Mismatch::Source => {
                let listed = subject
                    .sources()
                    .iter()
                    .map(AllowedAddress::as_str)
                    .collect();
                not_listed(
                    "source-not-allowed",
                    "allowed_addresses",
                    listed,
                    Actual {
                        noun: "source address",
                        value: &source,
                    },
                )
            }
            Mismatch::CallerPattern => {
                let listed = subject
                    .caller_patterns()
                    .iter()
                    .map(CallerPattern::as_str)
                    .collect();
                not_listed("caller-not-allowed", "allowed_callers", listed, caller)
            }
            Mismatch::Caller => not_listed(
                "caller-not-allowed",
                subject.callers_field(),
                numbers(subject.callers()),
                caller,
            ),
            Mismatch::CalledAmongCallers => self.called_among_callers(),
        }
    }

    fn called_among_callers(&self) -> FailedPredicate {
        let mut failed = self.describe(Mismatch::Caller);
        failed.text += ", which is a list of callers but has the called number";
        failed.remedy = format!(
            "move the values of {0} to numbers and write [\"any\"] in {0} of {1}",
            failed.field, self.subject
        );
        failed
    }

    fn other_pin(&self) -> FailedPredicate {
        let (text, remedy) = match self.subject {
            Subject::Rule(rule) if rule.spec.pin.is_some() => (
                "the caller did not dial its PIN",
                format!("dial the PIN of {}, then #", self.subject),
            ),
            Subject::Rule(_) | Subject::Trunk(_) => (
                "it has no PIN, and the caller dialled one",
                format!("dial # alone for {}", self.subject),
            ),
        };
        without_values("other-pin", "pin", text, remedy)
    }

    fn other_trunk(&self) -> FailedPredicate {
        let listed = self
            .subject
            .trunk_ids()
            .iter()
            .map(TrunkId::as_str)
            .collect();
        let actual = Actual {
            noun: "call's trunk",
            value: self.values.trunk.map_or("", TrunkId::as_str),
        };
        let mut failed =
            self.not_listed(Mismatch::Trunk, "other-trunk", "trunk_ids", listed, actual);
        if let Some(id) = self.missing_trunk() {
            failed.text += &match self.values.catalog.outbound_trunk(id) {
                Some(_) => format!(", and {id} is an outbound trunk"),
                None => format!(", and trunk {id} was deleted or never existed"),
            };
        }
        failed
    }

    fn not_listed(
        &self,
        mismatch: Mismatch,
        code: &'static str,
        field: &'static str,
        mut listed: Vec<&str>,
        actual: Actual<'_>,
    ) -> FailedPredicate {
        let mut hint = String::new();
        if let Some((near, difference)) = self.near_number(mismatch) {
            listed.sort_by_key(|value| *value != near);
            hint = format!(", and differs from {} only {difference}", quoted(near));
        }
        let noun = actual.noun;
        let value = quoted(actual.value);
        FailedPredicate {
            code,
            field,
            text: format!(
                "the {noun} {value} is not in {field} [{}]{hint}",
                list(&listed)
            ),
            remedy: format!("add {value} to {field} of {}", self.subject),
            expected: listed
                .into_iter()
                .take(MAX_VALUES)
                .map(str::to_owned)
                .collect(),
            actual: shortened(actual.value),
        }
    }
}

fn without_values(
    code: &'static str,
    field: &'static str,
    text: &str,
    remedy: String,
) -> FailedPredicate {
    FailedPredicate {
        code,
        field,
        expected: Vec::new(),
        actual: String::new(),
        text: text.to_owned(),
        remedy,
    }
}
