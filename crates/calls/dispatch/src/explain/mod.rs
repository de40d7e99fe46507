//! Explains a decision of the matcher: every predicate that each trunk and rule fails, the cause, and a remedy.
//!
//! The matcher's index only finds objects that have the numbers of a call. Most rejected calls miss these numbers, so
//! an explanation also compares the call with the other objects of the catalog. The verdict is always the matcher's.

mod account;
mod call_path;
mod candidate;
mod policies;
mod predicate;
mod remedy;
mod search;
mod subject;
mod text;

pub use candidate::Candidate;
pub use predicate::FailedPredicate;
pub use text::{label, list, quoted};

use predicate::Mismatch;
use search::Search;
use tandem_model::InboundTrunk;

use crate::{Attempt, BuiltInRule, Refusal, Routed, Routing, Verdict};

/// A decision in words. The texts contain phone numbers, and must not be logged.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Explanation {
    /// The outcome, with the values that decided it.
    pub cause: String,
    /// The steps that let the call enter a room; empty if it does.
    pub remedy: String,
    /// Up to [`crate::MAX_CONSIDERED`] trunks, then as many rules; of each kind the chosen one first, then the nearest.
    pub candidates: Vec<Candidate>,
    /// The number of trunks and rules that are not listed.
    pub left_out: usize,
}

impl Routing {
    /// Explains the decision that this routing has made on a call. Can take milliseconds with a large catalog.
    #[must_use]
    pub fn explain(&self, call: &Attempt<'_>, routed: &Routed) -> Explanation {
        let search = Search::new(self, call, routed);
        let compared = search.trunks.iter().chain(&search.rules);
        let candidates: Vec<_> = compared.map(|one| Candidate::new(one, routed)).collect();
        let (cause, remedy) =
            account::refusal(&search).unwrap_or_else(|| (cause(&search), remedy::remedy(&search)));
        let stored = candidates
            .iter()
            .filter(|candidate| BuiltInRule::of(&candidate.id).is_none());
        Explanation {
            cause,
            remedy,
            left_out: self.catalog().inbound_object_count() - stored.count(),
            candidates,
        }
    }
}

fn cause(search: &Search<'_>) -> String {
    let routed = search.routed;
    let admitted = match routed.trunk() {
        Some(trunk) => format!(
            "Trunk {} admits the call{}",
            label(trunk.id.as_str(), &trunk.spec.name),
            choice_by_source(search, trunk),
        ),
        None => "The call needs no trunk (sip.calls_without_trunk)".to_owned(),
    };
    let admitted = account::admission(search).unwrap_or(admitted);
    match &routed.decision.verdict {
        Verdict::Enter(_) => routed
            .path()
            .map(|path| call_path::cause(search, path, &admitted))
            .unwrap_or_default(),
        Verdict::AskPin(rule) => {
            let rule = label(rule.id.as_str(), &rule.spec.name);
            format!("{admitted}, and rule {rule} asks for a PIN.")
        }
        Verdict::Challenge => {
            format!("{admitted} only with digest credentials, and answers 407 without them.")
        }
        Verdict::Refuse(Refusal::WrongPin) => {
            format!("{admitted}, but no rule that matches it has the dialled PIN.")
        }
        Verdict::Refuse(_) if search.needs_trunk() => format!(
            "No inbound trunk admits the call from {} at {} to {}. {}",
            quoted(search.call.caller),
            search.call.source.to_canonical(),
            quoted(search.call.called),
            nearest_miss(&search.trunks, "inbound trunk"),
        ),
        Verdict::Refuse(_) => format!(
            "{admitted}, but no dispatch rule takes it. {}",
            nearest_miss(&search.rules, "dispatch rule"),
        ),
    }
}

/// Names the source if only that has chosen `trunk` over another one; otherwise empty.
fn choice_by_source(search: &Search<'_>, trunk: &InboundTrunk) -> String {
    let spec = &trunk.spec;
    let has_peer = search.trunks.iter().any(|other| {
        other.mismatches == [Mismatch::Source]
            && other.subject.numbers().is_empty() == spec.numbers.is_empty()
            && other.subject.callers().is_empty() == spec.allowed_numbers.is_empty()
    });
    if has_peer && !spec.allowed_addresses.is_empty() {
        format!(" by its source {}", search.values.source())
    } else {
        String::new()
    }
}

fn nearest_miss(compared: &[predicate::Comparison<'_>], kind: &str) -> String {
    match compared.first() {
        Some(nearest) => format!("The nearest is {}: {}.", nearest.subject, nearest.text()),
        None => format!("No {kind} exists."),
    }
}
