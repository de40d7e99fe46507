//! Reads the results of tests from the output of nextest, and of the runner in `tests/kit`.

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Passed,
    /// The test passed only when it ran again.
    Repeated,
    Failed,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct TestResult {
    /// The binary of a Rust test, such as `tandem-node::scenarios`.
    pub(crate) binary: Option<String>,
    pub(crate) name: String,
    pub(crate) outcome: Outcome,
    pub(crate) seconds: f64,
}

impl TestResult {
    /// `None` if the line reports no result.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        Self::from_kit(line).or_else(|| Self::from_nextest(line))
    }

    /// Reads `test NAME ... ok, a figure (12.3 s)`.
    fn from_kit(line: &str) -> Option<Self> {
        let (name, rest) = line.strip_prefix("test ")?.split_once(" ... ")?;
        let (result, seconds) = rest.strip_suffix(" s)")?.rsplit_once(" (")?;
        let outcome = match result.split(',').next()? {
            "ok" => Outcome::Passed,
            "FLAKY" => Outcome::Repeated,
            "FAILED" => Outcome::Failed,
            _ => return None,
        };
        Some(Self {
            binary: None,
            name: name.to_owned(),
            outcome,
            seconds: seconds.parse().ok()?,
        })
    }

    /// Reads `TRY 2 PASS [  12.300s] (  7/2400) BINARY NAME`.
    fn from_nextest(line: &str) -> Option<Self> {
        let (status, rest) = line.split_once(" [")?;
        let (seconds, rest) = rest.split_once("s] ")?;
        let status: Vec<_> = status.split_whitespace().collect();
        let outcome = match status[..] {
            ["PASS" | "LEAK"] => Outcome::Passed,
            ["TRY", _, "PASS" | "LEAK"] | ["FLAKY", _] => Outcome::Repeated,
            // A test that is still running has `>` before its time, and does not get here.
            [word] | ["TRY", _, word] if !word.contains(char::is_lowercase) => Outcome::Failed,
            _ => return None,
        };
        let mut words = rest.split_whitespace().rev();
        Some(Self {
            name: words.next()?.to_owned(),
            binary: Some(words.next()?.to_owned()),
            outcome,
            seconds: seconds.trim().parse().ok()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_of_both_runners() {
        for (line, outcome) in [
            ("test a::b ... ok (1.5 s)", Outcome::Passed),
            ("test a::b ... ok, 3 ms (median) (1.5 s)", Outcome::Passed),
            ("test a::b ... FLAKY (1.5 s)", Outcome::Repeated),
            ("test a::b ... FAILED (1.5 s)", Outcome::Failed),
            (
                "        PASS [   1.500s] (  7/99) x::y a::b",
                Outcome::Passed,
            ),
            (
                "  TRY 2 PASS [   1.500s] (  7/99) x::y a::b",
                Outcome::Repeated,
            ),
            (
                "   FLAKY 2/3 [   1.500s] (  7/99) x::y a::b",
                Outcome::Repeated,
            ),
            (
                "  TRY 3 FAIL [   1.500s] (  7/99) x::y a::b",
                Outcome::Failed,
            ),
            (
                "     SIGSEGV [   1.500s] (  7/99) x::y a::b",
                Outcome::Failed,
            ),
        ] {
            let result = TestResult::parse(line).expect(line);

            assert_eq!(
                (&result.name[..], result.outcome, result.seconds),
                ("a::b", outcome, 1.5),
                "{line}"
            );
        }
    }

    #[test]
    fn other_lines_are_no_results() {
        for line in [
            "        SLOW [>120.000s] (───────) x::y a::b",
            "     Summary [ 201.512s] 1650 tests run: 1647 passed, 3 failed",
            "    test a::b ... FAILED",
            "test result: ok. 0 passed",
        ] {
            assert_eq!(TestResult::parse(line), None, "{line}");
        }
    }
}
