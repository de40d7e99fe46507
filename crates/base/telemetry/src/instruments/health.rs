//! The metric of the health checks.

use metrics::{Unit, describe_gauge, gauge};
use tandem_health::{Check, Problem};

use super::as_f64;

const CHECKS: &str = "tandem_health_check";

pub(super) fn describe() {
    describe_gauge!(
        CHECKS,
        Unit::Count,
        "Problems that this node knows of, by health check; 0 while the check passes"
    );
}

/// Sets the series of all checks, from all problems that this node has now.
pub fn health(problems: &[Problem]) {
    for check in Check::ALL {
        let of_check = problems.iter().filter(|problem| problem.check == *check);
        let severity = check.severity().name();
        gauge!(CHECKS, "check" => check.name(), "severity" => severity)
            .set(as_f64(of_check.count()));
    }
}
