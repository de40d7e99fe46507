//! The problems of a call's application that its record keeps, also where traces are off or have expired.

use tandem_model::{ApplicationStep, ReasonCode};

/// The most skipped parts of TwiML that a record names.
const MAX_SKIPPED: usize = 8;

/// The failed requests and the skipped TwiML of a call. Takes no allocation until it has one of them.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct ApplicationRecord(Option<Box<Problems>>);

#[derive(Clone, PartialEq, Eq, Default, Debug)]
struct Problems {
    skipped: Vec<Box<str>>,
    failures: Vec<ApplicationStep>,
}

impl ApplicationRecord {
    /// Restores a record from its [`Self::skipped`] and [`Self::failures`].
    #[must_use]
    pub fn new(skipped: Vec<Box<str>>, failures: Vec<ApplicationStep>) -> Self {
        let has_problems = !skipped.is_empty() || !failures.is_empty();
        Self(has_problems.then(|| Box::new(Problems { skipped, failures })))
    }

    /// The first parts of the call's TwiML that had no effect, such as `<Enqueue>` or `<Dial ringTone>`.
    #[must_use]
    pub fn skipped(&self) -> &[Box<str>] {
        self.0
            .as_ref()
            .map_or(&[], |problems| problems.skipped.as_slice())
    }

    /// The latest failure for each reason code and kind of step, oldest first, without documents.
    #[must_use]
    pub fn failures(&self) -> &[ApplicationStep] {
        self.0
            .as_ref()
            .map_or(&[], |problems| problems.failures.as_slice())
    }

    /// The latest failure that has caused this end or notice.
    #[must_use]
    pub fn failure(&self, reason: ReasonCode) -> Option<&ApplicationStep> {
        self.failures()
            .iter()
            .rfind(|step| step.reason == Some(reason))
    }

    /// Ignores a part that is already listed, and all after the first eight.
    pub fn add_skipped(&mut self, part: Box<str>) {
        let skipped = &mut self.0.get_or_insert_default().skipped;
        if skipped.len() < MAX_SKIPPED && !skipped.contains(&part) {
            skipped.push(part);
        }
    }

    /// Replaces an earlier failure of the same kind and reason, which bounds the list.
    pub fn add_failure(&mut self, mut step: ApplicationStep) {
        step.document = Box::default();
        let failures = &mut self.0.get_or_insert_default().failures;
        failures.retain(|earlier| earlier.kind != step.kind || earlier.reason != step.reason);
        failures.push(step);
    }
}
