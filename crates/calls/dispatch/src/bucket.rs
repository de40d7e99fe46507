//! A *bucket* has the rules of a large `RuleSet` that name the same caller and called number, and so can only be told
//! apart by their PINs. A *candidate* is one rule for one such pair of numbers.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use tandem_model::PinTag;

use crate::PinInput;
use crate::candidate::{Candidate, Ranked};

/// The rules for one pair of numbers. Their PINs differ, because the catalog refuses a second rule with the same PIN.
#[derive(Clone)]
pub(crate) struct Bucket {
    /// The best candidate, stored inline: most calls need no PIN, and most buckets hold one rule.
    best: Candidate,
    /// All candidates if there are several, as for a conference bridge with many PINs.
    all: Option<Arc<Several>>,
}

#[derive(Clone)]
struct Several {
    ranked: OrdSet<Ranked>,
    by_pin: OrdMap<Option<PinTag>, Candidate>,
}

impl Bucket {
    /// Adds a candidate to the bucket.
    pub(crate) fn with(bucket: Option<Self>, candidate: Candidate) -> Self {
        let Some(bucket) = bucket else {
            return Self {
                best: candidate,
                all: None,
            };
        };
        let mut all = bucket.all.unwrap_or_else(|| {
            let mut several = Several {
                ranked: OrdSet::new(),
                by_pin: OrdMap::new(),
            };
            several.insert(bucket.best);
            Arc::new(several)
        });
        Arc::make_mut(&mut all).insert(candidate);
        let best = all.ranked.get_min().expect("one was just put in");
        Self {
            best: best.0.clone(),
            all: Some(all),
        }
    }

    /// Removes a candidate; `None` if the bucket is empty then.
    pub(crate) fn without(bucket: Option<Self>, candidate: &Candidate) -> Option<Self> {
        let mut bucket = bucket?;
        let Some(all) = &mut bucket.all else {
            return (!bucket.best.is(candidate)).then_some(bucket);
        };
        let several = Arc::make_mut(all);
        several.remove(candidate);
        let best = several.ranked.get_min()?.0.clone();
        let all = (several.ranked.len() > 1).then_some(bucket.all).flatten();
        Some(Self { best, all })
    }

    /// The best candidate in this state of the PIN dialogue.
    pub(crate) fn best(&self, pin: PinInput) -> Option<&Candidate> {
        let wanted = match pin {
            PinInput::NotAsked => return Some(&self.best),
            PinInput::Skipped => None,
            PinInput::Entered(tag) => Some(tag),
        };
        match &self.all {
            None => (self.best.pin() == wanted).then_some(&self.best),
            Some(all) => all.by_pin.get(&wanted),
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.all.as_ref().map_or(1, |all| all.ranked.len())
    }

    /// All candidates, best first.
    pub(crate) fn candidates(&self) -> impl Iterator<Item = &Candidate> {
        let alone = self.all.is_none().then_some(&self.best);
        let all = self.all.iter().flat_map(|all| all.ranked.iter());
        alone.into_iter().chain(all.map(|ranked| &ranked.0))
    }
}

impl Several {
    fn insert(&mut self, candidate: Candidate) {
        self.ranked.insert(Ranked(candidate.clone()));
        self.by_pin.insert(candidate.pin(), candidate);
    }

    fn remove(&mut self, candidate: &Candidate) {
        self.ranked.remove(&Ranked(candidate.clone()));
        let of_pin = self.by_pin.get(&candidate.pin());
        // Another rule may have taken the PIN already, if both change in one envelope.
        if of_pin.is_some_and(|other| other.is(candidate)) {
            self.by_pin.remove(&candidate.pin());
        }
    }
}
