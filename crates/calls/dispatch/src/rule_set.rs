//! A set of dispatch rules that can be searched by the numbers of a call: a sorted list while it is small, and a hash
//! map beyond that. Its items are *candidates*: a rule has one for each pair of a caller and a called number that it
//! lists. The *shape* of a pair says which of the two numbers are wildcards.

use std::sync::Arc;

use tandem_model::DispatchRule;

use crate::bucket::Bucket;
use crate::candidate::{Candidate, Found};
use crate::considered::Recorder;
use crate::key::{Numbers, Shapes};
use crate::map::Map;
use crate::options::{Caller, rule_rejection};

use crate::{MAX_CONSIDERED, Outcome, PinInput, Refusal};

/// The maximum number of candidates for a linear search; larger sets are indexed.
pub(crate) const FEW: usize = 16;

/// A contiguous list of rules, best first.
pub(crate) type Few = Arc<[Candidate]>;

/// The two sets in which a call's rule is sought: the trunk's rules that name the called number, and those that name
/// none.
pub(crate) type RuleSets<'m> = [Option<&'m RuleSet>; 2];

/// The rules of one trunk, or the rules without trunks, for each pair of numbers that they name.
#[derive(Clone)]
pub(crate) enum RuleSet {
    Few(Few),
    Many(Arc<Many>),
}

/// Rules by their numbers, where there are too many for a linear search.
#[derive(Clone, Default)]
pub(crate) struct Many {
    shapes: Shapes,
    by_numbers: Map<Bucket>,
}

impl RuleSet {
    /// Adds a candidate to the set.
    pub(crate) fn with(set: Option<Self>, candidate: Candidate) -> Self {
        let few = match set {
            None => return Self::Few(Arc::new([candidate])),
            Some(Self::Few(few)) => few,
            Some(Self::Many(mut many)) => {
                Arc::make_mut(&mut many).insert(candidate);
                return Self::Many(many);
            }
        };
        if few.len() < FEW {
            let at = few.partition_point(|other| other.order(&candidate).is_lt());
            let (before, after) = few.split_at(at);
            let all = before.iter().cloned().chain([candidate]);
            return Self::Few(all.chain(after.iter().cloned()).collect());
        }
        let mut many = Many::default();
        few.iter().for_each(|one| many.insert(one.clone()));
        many.insert(candidate);
        Self::Many(Arc::new(many))
    }

    /// The rules of a small set; `None` for a large one. No set counts as an empty one.
    pub(crate) fn few(set: Option<&Self>) -> Option<Few> {
        match set {
            None => Some(Few::default()),
            Some(Self::Few(few)) => Some(Few::clone(few)),
            Some(Self::Many(_)) => None,
        }
    }

    /// Removes a candidate; `None` if the set is empty then.
    pub(crate) fn without(set: Option<Self>, candidate: &Candidate) -> Option<Self> {
        match set? {
            Self::Few(few) => {
                let rest = few.iter().filter(|one| !one.is(candidate)).cloned();
                let rest: Arc<[Candidate]> = rest.collect();
                (!rest.is_empty()).then_some(Self::Few(rest))
            }
            Self::Many(mut many) => {
                Arc::make_mut(&mut many).remove(candidate);
                (many.by_numbers.len() > 0).then_some(Self::Many(many))
            }
        }
    }

    /// The best candidate for a call with these numbers.
    pub(crate) fn best(&self, call: Numbers, pin: PinInput) -> Option<Found<'_>> {
        let best = match self {
            Self::Few(few) => few
                .iter()
                .find(|one| one.numbers.admit(call) && one.fits(pin)),
            Self::Many(many) => many.best(call, pin),
        };
        best.map(Found::new)
    }

    /// The candidates without a PIN for a call with these numbers. A bucket has at most one, so its PINs are not read.
    pub(crate) fn without_pin(&self, call: Numbers) -> Vec<&Candidate> {
        match self {
            Self::Few(few) => few
                .iter()
                .filter(|one| one.numbers.admit(call) && one.fits(PinInput::Skipped))
                .collect(),
            Self::Many(many) => many
                .buckets(call)
                .filter_map(|bucket| bucket.best(PinInput::Skipped))
                .collect(),
        }
    }

    fn candidates(&self, call: Numbers) -> Vec<&Candidate> {
        let mut candidates: Vec<_> = match self {
            Self::Few(few) => few.iter().collect(),
            Self::Many(many) => many.buckets(call).flat_map(Bucket::candidates).collect(),
        };
        candidates.retain(|candidate| candidate.numbers.admit(call));
        candidates
    }

    /// Reports all candidates for a call with these numbers except the best one.
    pub(crate) fn record(
        &self,
        call: Numbers,
        best: Option<&DispatchRule>,
        caller: Caller<'_>,
        pin: PinInput,
        recorder: &mut impl Recorder,
    ) {
        let mut record = |candidate: &Candidate| {
            let outcome = match (rule_rejection(&candidate.rule, caller), best) {
                (_, Some(best)) if best.id == candidate.rule.id => return,
                (Some(outcome), _) => outcome,
                (None, Some(_)) if pin == PinInput::NotAsked => Outcome::Outranked,
                (None, Some(_) | None) => Outcome::OtherPin,
            };
            recorder.rule(&candidate.rule.id, outcome);
        };
        match self {
            Self::Few(few) => few
                .iter()
                .filter(|one| one.numbers.admit(call))
                .for_each(record),
            Self::Many(many) => {
                let mut others = 0;
                for bucket in many.buckets(call) {
                    bucket
                        .candidates()
                        .take(MAX_CONSIDERED)
                        .for_each(&mut record);
                    others += bucket.len().saturating_sub(MAX_CONSIDERED);
                }
                recorder.others(others);
            }
        }
    }
}

/// Merges two lists of rules in order.
pub(crate) fn merged(one: Few, other: Few) -> Few {
    if other.is_empty() {
        return one;
    }
    if one.is_empty() {
        return other;
    }
    let mut all: Vec<_> = one.iter().chain(&*other).cloned().collect();
    all.sort_by(Candidate::order);
    all.into()
}

/// The best rule of these sets that admits the caller. If `refusal` is empty, the first rule that rejects the caller
/// sets it.
#[cold]
pub(crate) fn best_admitting<'m>(
    sets: RuleSets<'m>,
    call: Numbers,
    caller: Caller<'_>,
    pin: PinInput,
    refusal: &mut Option<Refusal>,
) -> Option<Found<'m>> {
    let mut candidates: Vec<_> = sets
        .into_iter()
        .flatten()
        .flat_map(|set| set.candidates(call))
        .collect();
    candidates.retain(|candidate| candidate.fits(pin));
    candidates.sort_unstable_by(|one, other| one.order(other));
    let admits = |one: &&Candidate| {
        let outcome = rule_rejection(&one.rule, caller);
        if let Some(outcome) = outcome {
            refusal.get_or_insert(if outcome == Outcome::SourceNotAllowed {
                Refusal::SourceNotAllowed
            } else {
                Refusal::CallerNotAllowed
            });
        }
        outcome.is_none()
    };
    candidates.into_iter().find(admits).map(Found::new)
}

impl Many {
    fn insert(&mut self, candidate: Candidate) {
        let numbers = candidate.numbers;
        let shape = numbers.shape();
        self.shapes.update_count(shape, true);
        self.by_numbers.alter(numbers.key(shape), |bucket| {
            Some(Bucket::with(bucket, candidate))
        });
    }

    fn remove(&mut self, candidate: &Candidate) {
        let numbers = candidate.numbers;
        let shape = numbers.shape();
        self.shapes.update_count(shape, false);
        self.by_numbers.alter(numbers.key(shape), |bucket| {
            Bucket::without(bucket, candidate)
        });
    }

    fn buckets(&self, call: Numbers) -> impl Iterator<Item = &Bucket> {
        let shapes = self.shapes.present();
        shapes.filter_map(move |shape| self.by_numbers.get(call.key(shape)))
    }

    fn best(&self, call: Numbers, pin: PinInput) -> Option<&Candidate> {
        let mut best: Option<(u8, &Candidate)> = None;
        for shape in self.shapes.present() {
            let wildcards = shape.wildcard_count();
            // Shapes come in the order of their wildcards, and a rule with fewer of them always wins.
            if best.is_some_and(|(others, _)| others < wildcards) {
                break;
            }
            let bucket = self.by_numbers.get(call.key(shape));
            let Some(found) = bucket.and_then(|bucket| bucket.best(pin)) else {
                continue;
            };
            if best.is_none_or(|(_, other)| found.order(other).is_lt()) {
                best = Some((wildcards, found));
            }
        }
        best.map(|(_, candidate)| candidate)
    }
}
