//! Lists the *candidates* of a decision for `tandem explain`: the trunks and rules that the matcher has found under the
//! numbers of a call, each with the reason why it was chosen or not.

use strum::Display;
use tandem_model::{DispatchRuleId, TrunkId};

/// The maximum number of listed candidates, for trunks and for rules; the others are only counted.
pub const MAX_CONSIDERED: usize = 32;

/// The candidates of a decision: trunks in the order of the search, rules with the chosen one first.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Considered {
    /// Trunks of the called number, then trunks without numbers.
    pub trunks: Vec<(TrunkId, Outcome)>,
    /// Rules of the trunk, then rules without trunks.
    pub rules: Vec<(DispatchRuleId, Outcome)>,
    /// The number of candidates beyond [`MAX_CONSIDERED`].
    pub others: usize,
}

/// The result for one candidate.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Display)]
#[strum(serialize_all = "kebab-case")]
pub enum Outcome {
    /// The candidate was chosen.
    Chosen,
    /// The candidate admits only other source addresses.
    SourceNotAllowed,
    /// The candidate admits only other callers.
    CallerNotAllowed,
    /// A better candidate was chosen.
    Outranked,
    /// The rule has another PIN, or none.
    OtherPin,
    /// The call belongs to no trunk, and this node refuses such calls.
    TrunkRequired,
}

/// Receives the candidates of a decision, so that one matcher serves the live path and *explain*.
pub(crate) trait Recorder {
    /// Whether the matcher reports candidates that it did not choose.
    const IS_RECORDING: bool;

    fn trunk(&mut self, id: &TrunkId, outcome: Outcome);
    fn rule(&mut self, id: &DispatchRuleId, outcome: Outcome);
    fn others(&mut self, count: usize);
}

/// Records nothing, for the live path.
impl Recorder for () {
    const IS_RECORDING: bool = false;

    fn trunk(&mut self, _: &TrunkId, _: Outcome) {}
    fn rule(&mut self, _: &DispatchRuleId, _: Outcome) {}
    fn others(&mut self, _: usize) {}
}

impl Recorder for Considered {
    const IS_RECORDING: bool = true;

    fn trunk(&mut self, id: &TrunkId, outcome: Outcome) {
        if self.trunks.iter().any(|(known, _)| known == id) {
            return;
        }
        if self.trunks.len() < MAX_CONSIDERED {
            self.trunks.push((id.clone(), outcome));
        } else {
            self.others += 1;
        }
    }

    fn rule(&mut self, id: &DispatchRuleId, outcome: Outcome) {
        // A rule is found once for each prefix or range that could have the call's numbers.
        if self.rules.iter().any(|(known, _)| known == id) {
            return;
        }
        if self.rules.len() < MAX_CONSIDERED {
            self.rules.push((id.clone(), outcome));
        } else {
            self.others += 1;
        }
    }

    fn others(&mut self, count: usize) {
        self.others += count;
    }
}
