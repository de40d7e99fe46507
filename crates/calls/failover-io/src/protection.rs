//! Tells the operator how well the calls of this gateway are protected.

use tandem_failover::{Coverage, Protection};
use tandem_health::{Check, Incident};
use tandem_telemetry::instruments;

/// Sets the metrics, and raises or resolves the health check.
pub(crate) fn report(protection: Protection) {
    report_place("standby", "no standby", protection.standby);
    report_place(
        "other-region",
        "no standby in another region",
        protection.far_standby,
    );
}

fn report_place(place: &'static str, lack: &str, coverage: Coverage) {
    instruments::failover_protected(place, coverage.is_working);
    instruments::failover_unprotected_calls(place, coverage.unprotected);
    let incident = Incident::new(Check::CallsUnprotected, place);
    if coverage.overdue == 0 {
        incident.resolve();
    } else {
        // Without their number, so that it stays one problem.
        incident.raise(format_args!(
            "answered calls of this gateway have {lack}, although such a gateway is running"
        ));
    }
}
