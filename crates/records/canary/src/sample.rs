//! Compares the share of failed calls in two samples.

/// The evidence that an undo needs. Chance reaches it about once in 100,000 guards, however often they look.
pub(crate) const MIN_EVIDENCE: f64 = 12.0;
/// A rise by this share of all calls is always tolerated.
const MIN_TOLERANCE: f64 = 0.01;

/// Some calls, and the failed ones among them.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Sample {
    /// Includes calls that have not ended yet.
    pub calls: u64,
    /// At most `calls`.
    pub failed: u64,
}

impl Sample {
    /// A call may fail at two rules, or before it is counted, so `failed` can be the larger number.
    pub(crate) fn new(calls: u64, failed: u64) -> Self {
        Self {
            calls: calls.max(failed),
            failed,
        }
    }

    /// 0 without calls.
    pub(crate) fn share(self) -> f64 {
        self.failed as f64 / self.calls.max(1) as f64
    }

    /// How strongly the samples show that the share has risen by more than it may drift: the logarithm of the likelihood
    /// ratio, as in a G-test. Chance reaches a value of x in fewer than one of e^x comparisons.
    pub(crate) fn evidence_of_rise(self, before: Self) -> f64 {
        let former = before.share();
        // A share may double, but a high one cannot.
        let tolerance = former.min((1.0 - former) / 3.0).max(MIN_TOLERANCE);
        let present = self.share() - tolerance;
        if present <= former || before.calls == 0 {
            return 0.0;
        }
        let [former_calls, calls] = [before.calls as f64, self.calls as f64];
        let common = (former * former_calls + present * calls) / (former_calls + calls);
        former_calls * divergence(former, common) + calls * divergence(present, common)
    }
}

/// Like [`Sample::evidence_of_rise`], for fewer calls than were `expected` from the rate of `former` calls.
pub(crate) fn evidence_of_fewer(actual: f64, expected: f64, former: f64) -> f64 {
    if actual >= expected {
        return 0.0;
    }
    let all = former + actual;
    all * divergence(actual / all, expected / (former + expected))
}

/// The Kullback-Leibler divergence of two shares. `expected` is above 0 and below 1.
fn divergence(observed: f64, expected: f64) -> f64 {
    let term = |observed: f64, expected: f64| {
        if observed > 0.0 {
            observed * (observed / expected).ln()
        } else {
            0.0
        }
    };
    term(observed, expected) + term(1.0 - observed, 1.0 - expected)
}
