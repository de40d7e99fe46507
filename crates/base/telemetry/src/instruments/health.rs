//! The metric of the health checks.

use metrics::gauge;
use tandem_health::{Check, Problem};

use super::{as_f64, metric};

/// Sets the series of all checks, from all problems that this node has now.
pub fn health(problems: &[Problem]) {
    for check in Check::ALL {
        let of_check = problems.iter().filter(|problem| problem.check == *check);
        let severity = check.severity().name();
        gauge!(metric::HEALTH_CHECK, "check" => check.name(), "severity" => severity)
            .set(as_f64(of_check.count()));
    }
}
