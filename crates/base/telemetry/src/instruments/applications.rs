//! How applications serve their calls, by dispatch rule.

use std::collections::BTreeSet;
use std::sync::Mutex;

use metrics::counter;
use tandem_model::Blame;
use tandem_tasks::lock;

use super::metric;

/// The most pairs of a rule and an application with series of their own, in the order of their first calls.
const MAX_APPLICATIONS: usize = 500;
/// Both labels of all further pairs.
const OTHER: &str = "other";

/// The labels so far. They last as long as the process, because the recorder cannot remove a series.
static KNOWN: Mutex<BTreeSet<Labels>> = Mutex::new(BTreeSet::new());

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Labels {
    rule: String,
    application: String,
}

impl Labels {
    fn new(rule: &str, application: &str) -> Self {
        Self {
            rule: rule.to_owned(),
            application: application.to_owned(),
        }
    }

    fn bounded(self) -> Self {
        let mut known = lock(&KNOWN);
        if known.contains(&self) {
            return self;
        }
        if known.len() >= MAX_APPLICATIONS {
            return Self::new(OTHER, OTHER);
        }
        known.insert(self.clone());
        self
    }
}

/// Records an ended call that has had an application. `rule` is the id of its dispatch rule, or empty.
pub fn application_call(rule: &str, application: &str, blame: Blame) {
    let labels = Labels::new(rule, application).bounded();
    let calls = |outcome: &'static str| counter!(metric::APPLICATION_CALLS, "rule" => labels.rule.clone(), "application" => labels.application.clone(), "outcome" => outcome);
    let has_failed = blame == Blame::Application;
    // Both series exist from the first call on, so that a later failure is an increase.
    calls("failed").increment(u64::from(has_failed));
    calls("served").increment(u64::from(!has_failed));
}
